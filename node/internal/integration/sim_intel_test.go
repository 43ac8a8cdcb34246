package integration

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/intel/claim"
	"fengsui/capture/packettest"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/ingest"
)

func (n *simNode) intel() *threatintelmod.Module { return moduleOf[*threatintelmod.Module](n.node) }

// intelShare adds an indicator by hand and marks it for the sites above. After an error it may have been committed all
// the same; repeating it is harmless.
func (n *simNode) intelShare(value string) error {
	_, err := n.intel().Service.Decide(n.s.t.Context(), threatintel.Decision{
		Act:   threatintel.Add,
		Claim: claim.Claim{Value: value},
		Share: true,
	})
	return err
}

// intelLists checks that the reports from below at n are just these, once each. Each is written "ORIGIN VALUE".
func (n *simNode) intelLists(want ...string) error {
	page, err := n.intel().Sharing.Candidates(sharing.CandidateFilter{Limit: 1000})
	var have []string
	for _, c := range page.Rows {
		for _, r := range c.Reports {
			if r.Origin != n.node.Site {
				have = append(have, r.Origin.String()+" "+c.Value)
			}
		}
	}
	if slices.Sort(have); err == nil && !slices.Equal(have, slices.Sorted(slices.Values(want))) {
		err = fmt.Errorf("%s/%s lists %q, want %q", n.cfg.Site, n.cfg.Node, have, want)
	}
	return err
}

func (n *simNode) intelAwait(want ...string) {
	n.s.t.Helper()
	n.s.until("the candidates", func() error { return n.intelLists(want...) })
}

// intelKnows waits until the library says so of a value: "", "active" or "active, alert only".
func (n *simNode) intelKnows(value, want string) {
	n.s.t.Helper()
	n.s.until(value+" at "+n.cfg.Site, func() error {
		e := append(n.intel().Service.Lookup(value), threatintel.Entry{})[0]
		return sameText(e.State+map[bool]string{true: ", alert only"}[e.AlertOnly], want, nil)
	})
}

// intelGroup waits for a group of alerts from an address.
func (n *simNode) intelGroup(detector, source string) (found triage.Group) {
	n.s.t.Helper()
	n.s.until("an alert of "+detector, func() error {
		list, err := n.node.triage().Service.List(n.s.t.Context(), triage.Person{}, triage.Filter{Limit: 100})
		for _, found = range list.Groups {
			if found.Detector == detector && found.Source == source {
				return nil
			}
		}
		return fmt.Errorf("%d others, %w", len(list.Groups), err)
	})
	return found
}

// intelMeets lets a node see a connection from an address, and reports whether a rule that blocks on any alert would
// act on the hit.
func (n *simNode) intelMeets(address string) (blocks bool) {
	c, path := packettest.NewCapture(), filepath.Join(n.s.dir, "meet.pcap")
	c.Now = time.Now()
	c.TCP(netip.MustParseAddrPort(address+":40000"), netip.MustParseAddrPort("10.1.1.1:80")).Handshake().Close()
	sure(0, os.WriteFile(path, c.Pcap(binary.LittleEndian, false), 0o600))
	sure(n.node.sensor.Service.Wait(n.s.t.Context(),
		sure(n.node.sensor.Service.Start(n.s.t.Context(), api.ReplayRequest{Path: path})).ID))
	g := n.intelGroup(alert.Intel, address)
	return (&plan.AlertSelector{Level: 4}).Matches(g.Level, g.Count, g.Detector, g.Rule, g.Category)
}

func (s *sim) intelWithin(limit time.Duration, what string, began time.Time) {
	s.t.Helper()
	if s.t.Logf("%s: %v", what, time.Since(began)); time.Since(began) > limit {
		s.t.Errorf("%s: want at most %v", what, limit)
	}
}

func TestIntelGoesUpIsAdoptedAndGoesDown(t *testing.T) {
	bubble(t, func(s *sim) {
		const x, y, z = "203.0.113.1", "203.0.113.2", "203.0.113.3"
		ctx, province := s.t.Context(), s.add("440000", "n1", "")
		city, other := province.child("440100"), province.child("440300")
		county, sister, far := city.child("440106"), city.child("440111"), other.child("440305")
		s.pass(5 * time.Second)
		above, here := province.operatorDesk(), county.operatorDesk()
		above.call(api.CodeBadRequest, "PUT /intel/sharing", sharing.SharingRules{Sites: 1}, nil)
		above.call("", "PUT /intel/sharing", sharing.SharingRules{Sites: 2, Trusted: []string{"440106"}}, nil)

		began := time.Now()
		sure(0, county.intelShare(x))
		city.intelAwait("440106 " + x)
		province.intelAwait("440106 " + x)
		s.intelWithin(2*time.Second, "listed at city and province", began)
		far.intelKnows(x, "active, alert only")
		if far.intelMeets(x) {
			s.t.Error("one trusted site has had an address blocked")
		}
		s.intelWithin(5*time.Second, "an alert in a county of another city", began)
		var found []threatintel.Finding
		city.operatorDesk().call("", "POST /intel/lookup", threatintelmod.IntelValues{Values: []string{x + ":80"}},
			&found)
		if c := found[0].Candidates; len(c) != 1 || c[0].Reports[0].Origin != "440106" {
			s.t.Errorf("the lookup at the city: %+v", found)
		}

		// A city and its counties are one witness; a county of another city is the second. A private address is never
		// adopted.
		for _, n := range []*simNode{sister, city} {
			sure(0, n.intelShare(y))
		}
		sure(0, county.intelShare("10.9.8.7"))
		all := []string{"440106 " + x, "440111 " + y, "440100 " + y, "440106 10.9.8.7"}
		province.intelAwait(all...)
		s.pass(2 * time.Second)
		province.intelKnows(y, "")
		province.intelKnows("10.9.8.7", "")
		above.call(api.CodeBadRequest, "POST /intel/candidates",
			threatintelmod.CandidateDecision{Key: "10.9.8.7", Act: "adopt"}, nil)
		sure(0, far.intelShare(y))
		if other.intelKnows(y, "active"); !other.intelMeets(y) {
			s.t.Error("two independent sites are not enough for a block")
		}
		sure(far.intel().Sharing.Unshare(ctx, y))
		other.intelKnows(y, "")
		above.call("", "POST /intel/candidates", threatintelmod.CandidateDecision{Key: y, Act: "adopt"}, nil)
		other.intelKnows(y, "active")
		above.call("", "POST /intel/candidates", threatintelmod.CandidateDecision{Key: x, Act: "reject"}, nil)
		far.intelKnows(x, "")

		// A relay passes a county's record off as its own.
		sure(city.node.records.Reader.TypeReader(wire.ClassIntel, sharing.RecordType)(ctx, 1, 1,
			func(_ identity.Site, body []byte) {
				r := journal.Record{
					ID:    city.node.Intake.NewID(),
					Type:  sharing.RecordType,
					Parts: []journal.Part{{Tag: journal.TagEvent, Data: slices.Clone(body)}},
				}
				city.node.Intake.Offer(ingest.Record{Class: wire.ClassIntel, Record: r})
			}))
		if g := province.intelGroup(alert.Collection, ""); g.Rule != sharing.RuleForged || g.Entity != "site:440100" {
			s.t.Errorf("the alert on the forgery: %+v", g)
		}

		red := threatintel.Decision{
			Act:   threatintel.Add,
			Claim: claim.Claim{Value: z, Profile: claim.Profile{TLP: claim.Red}},
			Share: true,
		}
		here.call(api.CodeBadRequest, "POST /intel", red, nil)
		city.off()
		sure(0, county.intelShare(z))
		s.pass(10 * time.Second)
		city.on()
		city.intelAwait("440106 "+x, "440111 "+y, "440106 10.9.8.7", "440106 "+z)
		began = time.Now()
		province.intelAwait(append(all, "440106 "+z)...)
		s.intelWithin(2*time.Second, "from the city to the province after an outage", began)

		intelLessons(province, county, far)
	})
}

func intelLessons(province, county, far *simNode) {
	has := func(n *simNode, want string) {
		n.s.until("the lessons of "+n.cfg.Site, func() error {
			page, err := n.intel().Sharing.Lessons(sharing.CandidateFilter{Text: "WEB 电话"})
			l := append(page.Rows, sharing.LessonEntry{})[0]
			return sameText(strings.TrimSpace(l.State+" "+l.Advice), want, err)
		})
	}
	above, here := province.operatorDesk(), county.operatorDesk()
	above.call("", "PUT /intel/sharing", sharing.SharingRules{}, nil)
	lesson := sharing.Lesson{
		Case:   county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"}),
		Advice: "电话 13812345678",
	}
	here.call(api.CodeBadRequest, "POST /lessons", lesson, nil)
	county.enterCase(lesson.Case, cases.Dismissed, "outcome", "false alarm", "reason", "a test")
	here.call("", "POST /lessons", lesson, nil)
	has(province, "new 电话 138****5678")
	has(far, "")
	above.call("", "POST /lessons/decisions", threatintelmod.CandidateDecision{Key: lesson.Case, Act: "adopt"}, nil)
	has(far, "received 电话 138****5678")
	sure(0, county.intel().Sharing.RemoveLesson(county.s.t.Context(), lesson.Case))
	has(far, "")
}

func TestIntelOfFindingsAndImportsGoesUp(t *testing.T) {
	bubble(t, func(s *sim) {
		ctx, city := s.t.Context(), s.add("440100", "n1", "")
		county, digest := city.child("440106"), strings.Repeat("ab", 32)
		county.ready()
		library := county.intel().Service
		sure(0, library.SetSource(ctx, threatintel.Source{Name: "secret", Kind: threatintel.KindFile, Private: true},
			true))
		sure(library.Import(ctx, threatintel.Import{Source: "secret", Content: []byte("203.0.113.9\n")}))
		county.operatorDesk().call(api.CodeBadRequest,
			"POST /intel/shared", threatintelmod.IntelShare{Source: "secret"}, nil)
		sure(library.Import(ctx, threatintel.Import{
			Source:  "notice",
			Content: []byte("bad.example\n203.0.113.9\n"),
			Share:   true,
		}))
		raise := func(detector, source string, severity int, indicator string) {
			county.node.Alerts.Raise(&alert.Alert{
				Detector:  detector,
				Rule:      "r",
				Msg:       "attack",
				Severity:  severity,
				Indicator: indicator,
				Proto:     "TCP",
				Target:    alert.SideDestination,
				Src:       netip.MustParseAddrPort(source + ":40000"),
				Dst:       netip.MustParseAddrPort("10.1.1.1:22"),
			})
		}
		raise("decoy", "203.0.113.5", 1, "")
		raise("decoy", "203.0.113.6", 2, "") // a mere connection
		raise("decoy", "203.0.113.9", 1, "") // in a private source
		raise("decoy", "10.2.2.2", 1, "")
		raise("file", "203.0.113.8", 1, digest)
		raise("sigma", "203.0.113.7", 1, "")
		desk := county.node.triage().Service
		decide := func(verb triage.Verb, id triage.ID) []triage.Receipt {
			return sure(desk.Decide(ctx, desk.Caller(ctx), triage.Decision{
				Verb:   verb,
				Groups: []triage.ID{id},
				Text:   "because",
			})).Done
		}
		block := decide(triage.Block, county.intelGroup("sigma", "203.0.113.7").ID)
		city.intelAwait("440106 bad.example", "440106 203.0.113.5", "440106 203.0.113.7", "440106 "+digest)
		evidence := sure(city.intel().Sharing.Candidates(sharing.CandidateFilter{
			Text: "203.0.113.5",
		})).Rows[0].Reports[0].Evidence
		if g := city.intelGroup("decoy",
			"203.0.113.5"); evidence.Basis != sharing.BasisHoneypot || evidence.Alert != string(g.ID) {
			s.t.Errorf("the evidence is %+v, the alerts are %s", evidence, g.ID)
		}

		s.pass(time.Second)
		sure(desk.Undo(ctx, desk.Caller(ctx), block))
		decide(triage.MarkFalsePositive, triage.ID(evidence.Alert))
		sure(0, library.RemoveSource(ctx, "notice"))
		city.intelAwait("440106 " + digest)
		raise("decoy", "203.0.113.5", 1, "")
		s.pass(2 * time.Second)
		sure(0, city.intelLists("440106 "+digest))
	})
}

func TestIntelOutlivesLeadersAndRestores(t *testing.T) {
	bubble(t, func(s *sim) {
		const x, y, z = "203.0.113.1", "203.0.113.2", "203.0.113.3"
		ctx, to := s.t.Context(), filepath.Join(s.dir, "copies")
		city, key := s.root("440100")
		county, sister := city.child("440106"), city.child("440111")
		nodes := []*simNode{county, county.peer("n2"), county.peer("n3")}
		s.until("three voters", func() error { return county.has(3) })
		sure(0, city.intel().Sharing.SetRules(ctx, sharing.SharingRules{Trusted: []string{"440106"}}))
		sure(city.node.backups().Backup(ctx, api.BackupRequest{To: to}))
		sure(0, county.intelShare(x))
		sister.intelKnows(x, "active, alert only")
		sure(0, county.intelShare(y))
		county.crash()
		s.until("a new leader", func() error { return nodes[1].intelShare(z) })
		city.intelAwait("440106 "+x, "440106 "+y, "440106 "+z)
		sister.intelKnows(z, "active, alert only")

		city.off()
		sure(nodes[1].intel().Sharing.Unshare(ctx, x))
		anew := s.machine("440100", "n2")
		anew.cfg.Listen = city.cfg.Listen
		sure(node.Restore(ctx, anew.cfg, node.RestoreOptions{
			From:     to,
			Key:      key,
			Logger:   s.log,
			Progress: func(string) {},
		}))
		anew.on()
		anew.intelAwait("440106 "+y, "440106 "+z)
		sister.intelKnows(x, "")
		sister.intelKnows(y, "active, alert only")
	})
}
