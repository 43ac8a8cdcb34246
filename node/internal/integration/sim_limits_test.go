package integration

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/internal/limitedsitestest"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/site/sitehealth"
	"fengsui/node/soc/triage"
)

// These are the counties of a mixedTree.
const (
	ordinaryCounty    = "440106"
	offlineCounty     = limitedsitestest.Offline
	oneWayCounty      = limitedsitestest.OneWay
	weeklyCounty      = limitedsitestest.Weekly
	nonBlockingCounty = limitedsitestest.NonBlocking
)

const (
	cannotReceive = limitedsitestest.CannotReceive
	arrivesInWeek = limitedsitestest.ArrivesInWeek
)

// mixedTree is a province with one city, whose counties each have another limit. Every county has delivered one alert
// about a compromised host.
type mixedTree struct {
	*sim
	province, city *simNode
	counties       map[string]*simNode
}

func runInMixedTree(t *testing.T, test func(m *mixedTree)) {
	t.Helper()
	bubble(t, func(s *sim) {
		m := &mixedTree{sim: s, province: s.add("440000", "n1", ""), counties: map[string]*simNode{}}
		m.city = m.province.childWithFolders("440100")
		for _, site := range []string{ordinaryCounty, offlineCounty, nonBlockingCounty} {
			m.counties[site] = m.city.child(site)
		}
		oneWay := m.city.childByFiles(oneWayCounty, true, m.city.joinToken(oneWayCounty))
		defer oneWay.stop()
		weekly := m.city.childByFiles(weeklyCounty, false, m.city.joinToken(weeklyCounty))
		defer weekly.stop()
		weekly.county.off()
		weekly.county.cfg.Folders.Silence = 192 * time.Hour
		weekly.county.on()
		m.counties[oneWayCounty] = oneWay.county
		m.counties[weeklyCounty] = weekly.county

		for _, county := range m.counties {
			county.ready()
			county.raiseAlert(alertcodec.Known{}.Label(newCheckIn(netip.MustParseAddr("10.1.0.1"), evidence.Conclusive)))
		}
		m.counties[nonBlockingCounty].wantOutput("enforce method", "none --yes")
		s.settled()
		m.awaitLimits()
		m.province.awaitOutput("compromised list", "--subtree", "5 of 5 hosts")

		weekly.setGateway(true, nil) // the stick has left
		m.counties[offlineCounty].off()
		m.province.shows(offlineCounty, "offline", func(s api.TopologySite) bool { return s.Link == "offline" })
		test(m)
	})
}

func (m *mixedTree) awaitLimits() {
	for site, want := range map[string]api.SiteLimits{
		ordinaryCounty:    {},
		offlineCounty:     {},
		oneWayCounty:      {ByFiles: true, OneWay: true, Delay: 10 * time.Minute},
		weeklyCounty:      {ByFiles: true, Delay: 192 * time.Hour},
		nonBlockingCounty: {DeclinesBlocking: true},
	} {
		m.province.shows(site, fmt.Sprintf("%+v", want), func(s api.TopologySite) bool {
			return s.Health.Reported && s.Limits == want
		})
	}
}

// groupAt returns the ID of the alert group of a county.
func (m *mixedTree) groupAt(site string) string {
	var listing triage.Listing
	m.province.operatorDesk().call("", "GET /triage/groups?scope="+site, nil, &listing)
	if len(listing.Groups) == 0 {
		m.t.Fatalf("the province lists no group of %s", site)
	}
	return string(listing.Groups[0].ID)
}

func TestEveryFeatureKnowsTheLimitsOfASite(t *testing.T) {
	runInMixedTree(t, func(m *mixedTree) {
		m.province.wantOutput("topology show", "", "by files, one-way", "by files, within 192 hours", "does not block, by choice")
		m.checkRollouts()
		m.checkOrders()
		m.checkBlockListAtNonBlockingCounty()
		m.checkDecisions()
		m.checkExports()
	})
}

func (m *mixedTree) checkRollouts() {
	p := m.province
	const waves = " --observe 5s --limit cpu=1e9 --yes"
	refused := p.runCommand("policy issue", "ruleset base - --canary "+oneWayCounty+waves, quietRule)
	healthWants(m.t, "a roll-out without a usable canary", refused, "error: no canary can be watched")

	canaries := fmt.Sprintf("--canary %s --canary %s --canary %s", oneWayCounty, weeklyCounty, ordinaryCounty)
	sure(0, p.runCommand("policy issue", "ruleset base - --share 80 "+canaries+waves, quietRule).err)
	p.wantOutput("policy status", "ruleset base --wait", "finished", ordinaryCounty+" 1 1 applied",
		oneWayCounty+" 3 - issued", cannotReceive, weeklyCounty+" 3 - issued", arrivesInWeek, "no wave waits for it")
	p.wantOutput("policy list", "", "4 applied, 2 issued, 1 unknown")
}

func (m *mixedTree) checkOrders() {
	p := m.province
	for site, want := range map[string]struct{ answer, status string }{
		oneWayCounty:      {cannotReceive, "NOT IN FORCE: " + cannotReceive},
		weeklyCounty:      {arrivesInWeek, "not confirmed: "},
		nonBlockingCounty: {"has chosen not to block", "NOT IN FORCE: not enforced here, by choice"},
		offlineCounty:     {"is offline, and gets this when it is back", "block 203.0.113.7"},
	} {
		group := m.groupAt(site)
		result := p.wantOutput("triage act", "block "+group+" --address 203.0.113.7 --yes", want.answer)
		if strings.Contains(result.stderr, "the block is ordered") {
			m.t.Errorf("the block at %s reads as ordered: %s", site, result)
		}
		p.awaitOutput("triage show", group, want.status)
	}
}

func (m *mixedTree) checkBlockListAtNonBlockingCounty() {
	p, county := m.province, m.counties[nonBlockingCounty]
	sure(0, p.runCommand("policy issue", "blocklist camp - --yes --site "+nonBlockingCounty, "192.0.2.0/24\n").err)
	p.awaitOutput("policy status", "blocklist camp", nonBlockingCounty+" - - declined")
	p.wantOutput("policy status", "blocklist camp --wait", "not enforced here, by choice")
	county.healthSays(sitehealth.BlockLists, "ok", "")
	healthWants(m.t, "the county's doctor", county.healthFinding("parts"), api.Met+": ")
	if states := sure(county.node.policy.PolicyStatus(m.t.Context(), "", "blocklist", "camp")).Policy.States; states["refused"] > 0 {
		m.t.Errorf("the county counts its choice as a refusal: %v", states)
	}
	drift := sure(p.node.policy.Rollouts().Drift(m.t.Context()))
	if slices.ContainsFunc(drift.Findings, func(f api.DriftFinding) bool { return f.Site == nonBlockingCounty }) {
		m.t.Errorf("the choice counts as drift: %+v", drift.Findings)
	}

	// A county that has not chosen is still warned about, until it chooses.
	sure(0, p.runCommand("policy issue", "blocklist other - --yes --site "+ordinaryCounty, "192.0.2.0/24\n").err)
	p.healthSays("sites", "degraded", "cannot block: "+ordinaryCounty+";")
	p.wantOutput("topology actions", "", "cannot block (degraded); sites: 1\n"+ordinaryCounty+"/n1 since ")
	blocks := moduleOf[*blockingmod.Module](m.counties[ordinaryCounty].node).Service
	sure(blocks.Choose(m.t.Context(), blocking.Choice{Method: blocking.None}))
	p.healthSays("sites", "ok", "")
}

func (m *mixedTree) checkDecisions() {
	p := m.province
	p.wantOutput("compromised summary", "", "median time to containment at least ")
	for _, host := range p.listHosts() {
		switch id := string(host.ID); host.Site {
		case oneWayCounty:
			p.wantOutput("compromised act", "clean "+id, cannotReceive)
			p.wantOutput("compromised show", id, cannotReceive)
		case ordinaryCounty:
			if result := p.wantOutput("compromised act", "clean "+id); strings.Contains(result.String(), "warning") {
				m.t.Errorf("a decision that arrives at once has a warning: %s", result)
			}
		}
	}
}

func (m *mixedTree) checkExports() {
	p := m.province
	for range 11 { // a page has 5,000 rows
		m.counties[ordinaryCounty].detect(460)
		m.pass(time.Second)
	}
	m.until("the alerts at the province", func() error { return p.holds(ordinaryCounty) })
	total := strings.TrimSpace(p.wantOutput("query", "* --scope subtree --count --partial").stdout)

	const copied = "only what " + offlineCounty + " " + oneWayCounty + " " + weeklyCounty + " had delivered"
	export := p.runCommand("query", "* --scope subtree --all --format jsonl --deadline 20s --partial", "")
	healthWants(m.t, "the export's warning", export.stderr, copied)
	sites := map[string]bool{}
	rows := 0
	for line := range strings.Lines(export.stdout) {
		var row map[string]string
		sure(0, json.Unmarshal([]byte(line), &row))
		sites[row["fengsui.site"]] = true
		rows++
	}
	if export.err != nil || fmt.Sprint(rows) != total || rows <= 5000 || len(sites) < len(m.counties) {
		m.t.Errorf("the export has %d rows of %v and ends with %v, want %s rows of all counties", rows, sites, export.err, total)
	}

	strict := p.runCommand("query", "* --scope "+oneWayCounty+" --all --format csv", "")
	records, err := csv.NewReader(strings.NewReader(strict.stdout)).ReadAll()
	if err != nil || len(records) < 2 || strict.err == nil {
		m.t.Errorf("a strict export has %d records (%v) and ends with %v, want its rows and an error", len(records), err, strict.err)
	}
}

func TestARolloutPassesACountyWhoseFilesTravelQuickly(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.childWithFolders("440100")
		l := city.childByFiles("440106", false, city.joinToken("440106"))
		defer l.stop()
		province.shows("440106", "linked by files", func(s api.TopologySite) bool { return s.Limits.ByFiles })
		// The county applies the version, and answers no query for longer than the gate allows a silent node.
		province.rollOut(quietRule, &api.RolloutPlan{ObservationPeriod: 2 * time.Minute})
		province.seesBase("finished applied:1 applied:1 applied:1")
	})
}

func TestANodeWithoutTheFoldersIsNamed(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		n1 := province.childWithFolders("440100")
		l := n1.childByFiles("440106", true, n1.joinToken("440106"))
		defer l.stop()
		n2 := n1.peer("n2")
		s.until("two voters", func() error { return n1.has(2) })
		n3 := n1.peer("n3")
		s.until("three voters", func() error { return n1.has(3) })

		const lacking = "folders.from_children is set at other nodes, but not at n2 n3"
		n1.healthSays(sitehealth.Settings, "degraded", lacking)
		n2.healthSays(sitehealth.Settings, "degraded", lacking)
		healthWants(s.t, "the doctor", n1.healthFinding("parts"), api.Missing, lacking)
		province.awaitOutput("topology actions", "440100", lacking)
		for _, n := range []*simNode{n1, n2, n3} {
			if since := sure(n.node.tree.View()).Since; !since.IsZero() && since.Before(n.node.Started) {
				s.t.Errorf("%s shows its own link since %s, before it started", n.cfg.Node, since)
			}
		}

		// The only node with the folders is gone, and a restart has made n2 forget its settings.
		n1.crash()
		n2.off()
		n2.on()
		const unread = "440106 sends files, but folders.from_children is not set at n2"
		n2.healthSays(sitehealth.Settings, "degraded", unread)
		n2.wantOutput("folder status", "", unread)
		n2.wantOutput("topology show", "440106", "by files, one-way")

		for _, n := range []*simNode{n2, n3} {
			n.off()
			n.cfg.Folders = n1.cfg.Folders
			n.on()
		}
		n2.healthSays(sitehealth.Settings, "ok", "")
		l.county.detect(3)
		s.until("the county's alerts", func() error { return province.holds("440106") })
	})
}

func TestLostFilesAreAskedForByOneTime(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440000", "n1", "").childWithFolders("440100")
		l := city.childByFiles("440106", true, city.joinToken("440106"))
		defer l.stop()
		l.county.detect(3)
		s.settled()
		l.setGateway(true, nil)
		l.county.detect(3)
		s.pass(3 * time.Minute) // the first two repetitions are lost too, and the last is far away
		l.takeFiles()
		l.setGateway(false, nil)
		city.awaitOutput("folder status", "", "records/al")
		status := city.wantOutput("folder status", "", "fengsui folder resend 440100 --since ")
		_, args, _ := strings.Cut(status.stdout, "fengsui folder resend ")
		args, _, _ = strings.Cut(args, "\n")
		l.county.wantOutput("folder resend", args, "it will be in the next files")
		s.pass(5 * filesEvery)
		city.wantOutput("folder status", "", "nothing is missing")
		sure(0, city.holds("440106"))
	})
}
