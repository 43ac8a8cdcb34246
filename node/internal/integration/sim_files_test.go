package integration

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/ferry"
	"fengsui/cascade/ferry/ferrytest"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/soc/cases"
)

// filesEvery is the round of the simulated folders.
const filesEvery = 2 * time.Second

// fileLink is a county that reaches its parent through a gateway.
type fileLink struct {
	*sim
	parent, county *simNode
	stop           func()

	mu       sync.Mutex
	up, down ferrytest.Gateway
	isHalted bool
}

func (s *sim) makeFolder() string { return sure(os.MkdirTemp(s.dir, "folder")) }

// childWithFolders is child for a site that takes files from the sites below.
func (n *simNode) childWithFolders(site string) *simNode {
	child := n.s.enrol(site, "n1", n.joinToken(site), "")
	child.cfg.Folders.FromChildren = n.s.makeFolder()
	child.cfg.Folders.ToChildren = n.s.makeFolder()
	child.cfg.Folders.Every = filesEvery
	child.on()
	return child
}

// peerWithFolders is peer for a site whose nodes share their folders.
func (n *simNode) peerWithFolders(name string) *simNode {
	peer := n.s.enrol(n.cfg.Site, name, n.invite(api.InviteRequest{Purpose: "node", Name: name}), "")
	peer.cfg.Folders = n.cfg.Folders
	peer.on()
	return peer
}

// childByFiles enrols a county through folders, and starts it and a faultless gateway. The caller must call stop.
func (n *simNode) childByFiles(site string, oneWay bool, token string) *fileLink {
	s := n.s
	l := &fileLink{sim: s, parent: n, county: s.machine(site, "n1")}
	l.up = ferrytest.Gateway{From: s.makeFolder(), To: n.cfg.Folders.FromChildren}
	l.down = ferrytest.Gateway{From: filepath.Join(n.cfg.Folders.ToChildren, site), To: l.county.cfg.Data}
	l.county.cfg.Folders.ToParent = l.up.From
	l.county.cfg.Folders.Every = filesEvery
	if !oneWay {
		l.openWayDown()
	}
	stopped := make(chan struct{})
	var carrying sync.WaitGroup
	l.stop = func() {
		close(stopped)
		carrying.Wait()
	}
	carrying.Go(func() {
		for task.Sleep(s.t.Context(), time.Second) {
			select {
			case <-stopped:
				return
			default:
				l.carry()
			}
		}
	})
	l.county.joinWants(token, "")
	l.county.on()
	return l
}

func (l *fileLink) carry() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isHalted {
		return
	}
	if err := errors.Join(l.up.Carry(), l.down.Carry()); err != nil {
		l.t.Error(err)
	}
}

// openWayDown gives the county a folder for its parent's files, from its next start on.
func (l *fileLink) openWayDown() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down.To = l.makeFolder()
	l.county.cfg.Folders.FromParent = l.down.To
}

// setGateway halts or resumes the gateway, with faults if chance is not nil. It returns the faults so far.
func (l *fileLink) setGateway(halted bool, chance *rand.Rand) ferrytest.Faults {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.isHalted = halted
	l.up.Chance = chance
	l.down.Chance = chance
	faults := l.up.Faults
	faults.Add(l.down.Faults)
	return faults
}

// takeFiles waits until the county has written files, and takes them from the halted gateway.
func (l *fileLink) takeFiles() (files [][]byte) {
	l.until("a file", func() error {
		err := l.up.Take(func(_ string, data []byte) error {
			files = append(files, data)
			return nil
		})
		if len(files) == 0 {
			return errors.New("none")
		}
		return err
	})
	return files
}

// shown returns the link as the parent's topology shows it.
func (l *fileLink) shown() (site api.TopologySite, link api.FileLink) {
	for s := range sure(l.parent.node.tree.View()).All() {
		if s.Site == l.county.cfg.Site && s.Files != nil {
			return s, *s.Files
		}
	}
	return site, link
}

// checkMissing loses some more alerts, lets a single later file through, and compares the parent's account with what it
// really lacks. It leaves the gateway halted. Both sites must be running.
func (l *fileLink) checkMissing() api.FileLink {
	site := l.county.cfg.Site
	l.setGateway(true, nil)
	l.county.ready()
	l.county.detect(3)
	l.until("the alerts in the county's ledger", func() error { return l.county.holds(site) })
	l.pass(2 * filesEvery)
	l.takeFiles()
	lostBefore := time.Now()
	l.pass(time.Millisecond)
	files := l.takeFiles()
	sure(0, l.up.Put("later.fsx", files[len(files)-1]))
	var link api.FileLink
	l.until("the later file", func() error {
		if _, link = l.shown(); link.AsOf.Before(lostBefore) {
			return fmt.Errorf("%+v", link)
		}
		return nil
	})
	shown := 0
	for _, item := range link.Missing {
		if name, ranges, _ := strings.Cut(item, ":"); name == "records/alert" || name == "records/alarm" {
			shown += int(sure(ferry.ParseRanges(ranges)).Count())
		}
	}
	// Reading comes first, because it adds the alert about a roll-back to those that are expected.
	arrived := sure(l.parent.alerts(site))
	if lacking := len(l.expect[site]) - len(arrived); shown != lacking {
		l.t.Errorf("the parent lacks %d alerts, and shows %d as missing: %+v", lacking, shown, link)
	}
	return link
}

// finish checks a link after a story. A one-way link then gets a way down, because the tree's other checks expect the
// county to know what was decided above it.
func (l *fileLink) finish() {
	link := l.checkMissing()
	if link.OneWay && len(link.Missing) > 0 {
		sure(l.county.node.tree.Resend(api.ResendRequest{Site: l.parent.cfg.Site, Ranges: link.Missing}))
	}
	l.setGateway(false, nil)
	l.until("nothing to be missing", func() error {
		if _, link := l.shown(); len(link.Missing) > 0 {
			return fmt.Errorf("%+v", link)
		}
		return l.parent.holds(l.county.cfg.Site)
	})
	if link.OneWay {
		l.county.off()
		l.openWayDown()
		l.county.on()
	}
}

// awaitNotice waits until the parent names a file with the given outcome and reason.
func (l *fileLink) awaitNotice(file, outcome, reason string) {
	l.t.Helper()
	l.until(file+" to be "+outcome, func() error {
		status := sure(l.parent.node.tree.Folders())
		if !slices.ContainsFunc(status.Notices, func(n api.FileNotice) bool {
			return strings.Contains(n.File, file) && n.Outcome == outcome && strings.Contains(n.Reason, reason)
		}) {
			return fmt.Errorf("%+v", status)
		}
		return nil
	})
}

func TestFoldersOfAOneWayCountyReachTheProvince(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province := s.add("440000", "n1", "")
		city := province.childWithFolders("440100")
		token := city.invite(api.InviteRequest{Purpose: "site", Site: "440106"})
		var approving sync.WaitGroup
		approving.Go(func() {
			(&fileLink{sim: s, parent: city}).awaitNotice("request", "waiting", "fengsui site approve 440106")
			sure(city.node.tree.Decide(t.Context(), "440106", "approved", ""))
		})
		l := city.childByFiles("440106", true, token)
		defer l.stop()
		approving.Wait()
		county := l.county
		incident := county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"})
		county.detect(20)
		s.settled()
		province.awaitCase(incident)
		s.until("the county's health at the city", func() error {
			if site, link := l.shown(); site.Link != "online" || !site.Health.Reported || !link.OneWay {
				return fmt.Errorf("%+v", site)
			}
			return nil
		})
		if p := county.node.tree.ParentStatus(); !p.Connected || p.Files == nil {
			t.Errorf("the county complains: %+v", p)
		}
		_, err := county.node.tree.SetParentAddresses(t.Context(), "", []string{city.cfg.Listen})
		if api.CodeOf(err) != api.CodeRefused {
			t.Errorf("an address of the parent is accepted, and would never be called: %v", err)
		}
		answer := sure(province.node.tree.Hub.Ask(t.Context(), &wire.Query{
			Id: make([]byte, wire.IDBytes), Asker: "440000", Scope: "440000", Subtree: true,
			RemainingMs: 2000, Limit: 10, BudgetBytes: 1 << 20,
		}))
		last := answer.Sites[len(answer.Sites)-1]
		if last.GetCompleteness() != wire.Offline || !strings.Contains(last.String(), "files") {
			t.Errorf("the query says of the county: %v", last)
		}

		// More holes than a stream has branches: later files wait, and nothing is doubled when the holes are filled.
		l.setGateway(true, nil)
		var files [][]byte
		for range 20 {
			county.raiseAlert(&alert.Alert{Time: time.Now(), Detector: "signature", Msg: "simulated", Severity: 1})
			s.pass(filesEvery)
			files = append(files, l.takeFiles()...)
		}
		for _, parity := range []int{1, 0} {
			for i := parity; i < len(files); i += 2 {
				sure(0, l.up.Put(fmt.Sprint("file", i), files[i]))
			}
			s.pass(2 * filesEvery)
		}
		sure(0, l.up.Put("replayed", files[0]))
		l.awaitNotice("replayed", "repeated", "")
		s.settled()
		if link := l.checkMissing(); link.MissingRecords == 0 {
			t.Errorf("nothing is shown as missing: %+v", link)
		}
		l.setGateway(false, nil)
		s.settled()
		joinExports(county, city, province)

		// The county goes on encrypting to the city's old key.
		oldKey := city.node.Cred.SiteKey().Public()
		city.loseANode()
		s.until("a new key of the city", func() error { return city.hasOtherKeyThan(oldKey) })
		county.detect(5)
		s.settled()

		sure(city.node.tree.Decide(t.Context(), "440106", "revoked", "stolen"))
		l.awaitNotice("440106-440100-", "refused", "440106 was revoked")
	})
}

func TestAOneWayLinkCallsNothingDelivered(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440000", "n1", "").childWithFolders("440100")
		token := city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true})
		l := city.childByFiles("440106", true, token)
		defer l.stop()
		l.setGateway(true, nil)
		l.county.detect(3)
		s.pass(2 * 360 * filesEvery) // until the last repetition
		l.county.awaitOutput("ledger reconcile", "", "3 produced, 3 written, 0 shed, 0 pending")
		for _, stream := range sure(l.county.node.records.Balance(s.t.Context())).Streams {
			if stream.Delivered > 0 {
				s.t.Errorf("got %+v, want nothing delivered", stream)
			}
		}
	})
}

func TestFoldersCarryPoliciesAndKeysForASiteOfThreeNodes(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province := s.add("440000", "n1", "")
		city := province.childWithFolders("440100")
		l := city.childByFiles("440106", false, city.joinToken("440106"))
		defer l.stop()
		first := l.county
		second := first.peerWithFolders("n2")
		s.until("two voters", func() error { return first.has(2) })
		third := first.peerWithFolders("n3")
		s.until("three voters", func() error { return first.has(3) })

		// The second version needs several chunks.
		for _, padding := range []int{0, 20_000} {
			rules := strings.Repeat("# a line of comment\n", padding) +
				"alert tcp any any -> any any (msg:\"x\"; sid:7;)\n"
			request := api.PolicyRequest{Kind: "ruleset", Name: "base", Body: []byte(rules)}
			sure(province.node.policy.Issue(t.Context(), request))
		}
		s.until("the policy's state at the province", func() error {
			status, err := province.node.policy.PolicyStatus(t.Context(), "440000", "ruleset", "base")
			applied := 0
			for _, n := range status.Nodes {
				if n.Site == "440106" && n.Version == 2 && n.State == "applied" {
					applied++
				}
			}
			if applied != 3 {
				return fmt.Errorf("%+v, %w", status.Nodes, err)
			}
			return nil
		})
		ref := sure(province.node.tree.Blobs.Put(strings.NewReader("indicators")))
		s.until("a blob of the province", func() error {
			s.pass(filesEvery)
			body, err := third.node.tree.Blobs.Bytes(t.Context(), ref)
			return sameText(string(body), "indicators", err)
		})

		// The node that has read and written the files is stolen. Another takes over, and the site changes its key.
		oldKey := first.node.Cred.SiteKey().Public()
		first.detect(10)
		s.settled()
		first.crash()
		s.until("the node to be removed", func() error {
			_, err := second.node.tree.RemoveNode(t.Context(), "n1", "stolen")
			return err
		})
		s.until("a new key of the county", func() error { return third.hasOtherKeyThan(oldKey) })
		second.detect(10)
		s.settled()
		s.nodes = slices.DeleteFunc(s.nodes, func(n *simNode) bool { return n == first })
		s.until("books that balance", s.balanced)
	})
}

func TestFoldersTakeTurnsWithTheNetwork(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440000", "n1", "").childWithFolders("440100")
		county := city.child("440106")
		county.detect(10)
		s.settled()

		l := &fileLink{sim: s, parent: city, county: county}
		l.up = ferrytest.Gateway{From: s.makeFolder(), To: city.cfg.Folders.FromChildren}
		county.off()
		county.cfg.Folders.ToParent = l.up.From
		county.cfg.Folders.Every = filesEvery
		county.on()
		l.checkMissing()
		// The incident's file is lost, and a later one arrives. The network must not resume after the later one.
		lost := county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "lost"})
		s.pass(filesEvery)
		l.takeFiles()
		county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "later"})
		county.detect(10)
		s.pass(filesEvery)
		sure(0, l.up.Carry())
		s.pass(filesEvery)

		county.off()
		county.cfg.Folders.ToParent = ""
		county.on()
		s.settled()
		city.awaitCase(lost)
		s.until("books that balance", s.balanced)
		s.until("the link of files to be forgotten", func() error {
			if links := sure(city.node.tree.Folders()).Links; len(links) > 0 {
				return fmt.Errorf("%+v", links)
			}
			return nil
		})
	})
}

// loseANode adds a node to a site of one and removes it, which makes the site replace its key.
func (n *simNode) loseANode() {
	spare := n.peerWithFolders("spare")
	n.s.until("two voters", func() error { return n.has(2) })
	sure(n.node.tree.RemoveNode(n.s.t.Context(), "spare", "stolen"))
	spare.crash()
}

func (n *simNode) hasOtherKeyThan(old *gmcrypto.PublicKey) error {
	if fault := n.node.tree.Keys.LastError(); fault != "" || n.node.Cred.SiteKey().Public().Equal(old) {
		return fmt.Errorf("not yet: %q", fault)
	}
	return nil
}
