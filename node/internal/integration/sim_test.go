package integration

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto/identity"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/siem/blocking"
	"fengsui/node/storage/ingest"
)

// sim is a tree of sites in one process, on a network and with a clock of its own: minutes pass as fast as the machine
// computes. A seed repeats the faults, not the order in which goroutines meet them.
type sim struct {
	t     *testing.T
	rng   *rand.Rand
	net   *linktest.Network
	dir   string
	log   *slog.Logger
	nodes []*simNode

	historyBytes     uint64 // quota of the expiring log of acts; 0 for the default
	firewallCapacity int    // if it is not 0, new machines get a simFirewall

	engine *simEngine // if it is set, new machines store their events there

	oneWayCuts sync.Map // holds each [2]string of sender and receiver whose packets are lost

	rollBack *rollBack // nil outside TestTrees

	raised int
	expect map[string][]uint32 // what the detectors of each site raised, by signature
}

// simNode is one node of a sim: a machine that can be switched off and on.
type simNode struct {
	s      *sim
	cfg    config.Config
	node   *Node // nil while it is off
	socket *linktest.Socket

	firewall *simFirewall
	hardware *simHardware // of the running node

	isDiskFull atomic.Bool

	handler http.Handler // of node, made when the first command is run
}

func newSim(t *testing.T, seed uint64) *sim {
	s := &sim{
		t:      t,
		rng:    rand.New(rand.NewPCG(seed, 7)),
		net:    linktest.NewNetwork(seed),
		dir:    t.TempDir(),
		expect: map[string][]uint32{},
		log:    slog.New(slog.DiscardHandler),
	}
	if os.Getenv("FENGSUI_TEST_LOG") != "" {
		s.log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	return s
}

// add makes a machine, gives it a place in the tree and switches it on; token "" makes a root.
func (s *sim) add(site, node, token string) *simNode {
	s.t.Helper()
	n := s.enrol(site, node, token, "")
	n.on()
	return n
}

// machine is an empty data directory with an address.
func (s *sim) machine(site, node string) *simNode {
	n := &simNode{s: s, cfg: *config.Default()}
	n.cfg.Site, n.cfg.Node, n.cfg.FoldWindow = site, node, 0
	n.cfg.Data = filepath.Join(s.dir, fmt.Sprintf("%s-%s-%d", site, node, len(s.nodes)))
	n.cfg.Listen = netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, 0, byte(len(s.nodes) + 1)}), 7430).String()
	if s.firewallCapacity > 0 {
		n.firewall = &simFirewall{capacity: s.firewallCapacity}
		n.cfg.Enforce.Namespace = config.NamespacePrivate // the real machine's addresses do not matter
	}
	if s.engine != nil {
		n.cfg.Store.URL = s.engine.addMachine(n)
	}
	s.nodes = append(s.nodes, n)
	return n
}

// enrol is add without switching on; addr "" is an address of its own.
func (s *sim) enrol(site, name, token, addr string) *simNode {
	s.t.Helper()
	n := s.machine(site, name)
	if addr != "" {
		n.cfg.Listen = addr
	}
	n.listen()
	err := node.Init(s.t.Context(), n.cfg, node.InitOptions{
		Token:     token,
		NoBuiltin: true,
		Logger:    s.log.With("node", site+"/"+name, "init", true),
		Socket:    n.socket,
	})
	if err != nil {
		s.t.Fatalf("init %s/%s: %v", site, name, err)
	}
	n.silence()
	return n
}

func (n *simNode) listen() {
	n.s.t.Helper()
	var err error
	if n.socket, err = n.s.net.Listen(n.cfg.Listen); err != nil {
		n.s.t.Fatal(err)
	}
}

func (n *simNode) silence() {
	if err := n.socket.Close(); err != nil {
		n.s.t.Error(err)
	}
}

// on starts the node.
func (n *simNode) on(more ...lifecycle.Service) {
	n.s.t.Helper()
	n.listen()
	var firewall blocking.Firewall
	if n.firewall != nil {
		firewall = n.firewall
	}
	n.hardware = newSimHardware(n)
	opened, err := open(&n.cfg, node.Options{
		Firewall:        firewall,
		Logger:          n.s.log.With("node", n.cfg.Site+"/"+n.cfg.Node),
		Version:         "test",
		Socket:          n.hardware,
		Raft:            n.configureRaft,
		PasswordHashKiB: 64,
		HistoryBytes:    n.s.historyBytes,
	})
	if err != nil {
		n.s.t.Fatalf("open %s/%s: %v", n.cfg.Site, n.cfg.Node, err)
	}
	opened.mesh.Disk.Simulate(n.hardware)
	opened.Lifecycle.Add(more...)
	opened.Start()
	n.node = opened
	n.handler = nil
}

// inMemory makes Raft cheaper to simulate: an idle leader repeats itself less often, and files that lie in memory are
// not allocated far ahead. States are compared more often, for a test's minutes are few.
func inMemory(c *cluster.Config) {
	c.Timing.Commit = 250 * time.Millisecond
	c.SegmentBytes, c.FreeBytesMin = 256<<10, 1<<20
	c.CompareEvery = 20 * time.Second
}

func (n *simNode) configureRaft(c *cluster.Config) {
	inMemory(c)
	c.MeasureFreeSpace = func(dir string) (uint64, error) {
		if n.isDiskFull.Load() {
			return 0, nil
		}
		return durable.FreeSpace(dir)
	}
}

// off stops the node in order.
func (n *simNode) off() {
	n.s.t.Helper()
	if n.node == nil {
		return
	}
	n.hardware.repair()
	if err := n.node.Stop(); err != nil {
		n.s.t.Errorf("stop %s/%s: %v", n.cfg.Site, n.cfg.Node, err)
	}
	n.node = nil
	n.silence()
}

func (s *sim) end() {
	for i := len(s.nodes) - 1; i >= 0; i-- {
		s.nodes[i].off()
	}
	s.pass(time.Minute) // probes of gossip that were under way end by their own timers
}

// pass lets simulated time go by.
func (s *sim) pass(d time.Duration) { <-time.After(d) }

// until lets time pass until f succeeds.
func (s *sim) until(what string, f func() error) {
	s.t.Helper()
	var last error
	for deadline := time.Now().Add(5 * time.Minute); time.Now().Before(deadline); s.pass(50 * time.Millisecond) {
		if last = f(); last == nil {
			return
		}
	}
	s.t.Fatalf("waited too long for %s: %v", what, last)
}

// ready waits until the site of n commits.
func (n *simNode) ready() {
	n.s.t.Helper()
	n.s.until("a leader of "+n.cfg.Site, func() error {
		if _, ok := n.node.Cluster.Leader(); !ok {
			return errors.New("none")
		}
		return nil
	})
}

// invite makes a token at n.
func (n *simNode) invite(r api.InviteRequest) string {
	n.s.t.Helper()
	n.ready()
	r.TTL = time.Hour
	inv, err := n.node.tree.Invite(n.s.t.Context(), r)
	if err != nil {
		n.s.t.Fatalf("invite at %s: %v", n.cfg.Site, err)
	}
	return inv.Token
}

// child makes the first node of a site below n.
func (n *simNode) child(site string) *simNode {
	n.s.t.Helper()
	return n.s.add(site, "n1", n.invite(api.InviteRequest{Purpose: "site", Site: site, Approve: true}))
}

// peer makes a further node of n's site.
func (n *simNode) peer(node string) *simNode {
	n.s.t.Helper()
	return n.s.add(n.cfg.Site, node, n.invite(api.InviteRequest{Purpose: "node", Name: node}))
}

// detect lets the node's detectors raise alerts, as many as count, without waiting for what becomes of them.
func (n *simNode) detect(count int) {
	n.s.t.Helper()
	for range count {
		n.raiseAlert(&alert.Alert{
			Time:     time.Now(),
			Detector: "signature",
			Msg:      "simulated",
			Severity: 1 + n.s.rng.IntN(4),
		})
	}
}

// raiseAlert gives an alert an ID and a signature of its own, and offers it to the node.
func (n *simNode) raiseAlert(a *alert.Alert) {
	n.s.t.Helper()
	n.s.raised++
	a.SID = uint32(n.s.raised)
	binary.BigEndian.PutUint64(a.ID[:], n.s.rng.Uint64())
	binary.BigEndian.PutUint64(a.ID[8:], uint64(n.s.raised))
	class, r, err := alertrecord.Encode(a, n.node.Site, n.cfg.Node, time.Now())
	if err != nil {
		n.s.t.Fatal(err)
	}
	if !n.node.Intake.Offer(ingest.Record{Class: class, Record: r}) {
		n.s.t.Errorf("%s/%s shed an alert", n.cfg.Site, n.cfg.Node)
	}
	n.s.expect[n.cfg.Site] = append(n.s.expect[n.cfg.Site], a.SID)
}

// alerts lists the alerts of origin at n by signature, sorted.
func (n *simNode) alerts(origin string) ([]uint32, error) {
	var have []uint32
	f := api.AlertFilter{Origin: origin, Limit: 1000}
	for {
		page, err := n.node.records.Reader.Alerts(n.s.t.Context(), f)
		if err != nil {
			return nil, err
		}
		for _, a := range page.Alerts {
			n.s.expectRollBackAlert(origin, &a)
			have = append(have, a.SID)
		}
		if f.After = page.Next; page.Next == "" {
			break
		}
	}
	slices.Sort(have)
	return have, nil
}

// holds compares the alerts of origin at n with what its detectors raised: each is there once.
func (n *simNode) holds(origin string) error {
	have, err := n.alerts(origin)
	if err != nil {
		return err
	}
	if want := n.s.expect[origin]; !slices.Equal(have, want) {
		return fmt.Errorf("%s/%s holds %d alerts of %s, %d were raised; the nodes' own: %q", n.cfg.Site, n.cfg.Node, len(have), origin,
			len(want), n.listPlatformAlerts(origin))
	}
	return nil
}

// listPlatformAlerts describes the alerts that a site has raised about itself.
func (n *simNode) listPlatformAlerts(origin string) (list []string) {
	for _, a := range sure(n.node.records.Reader.Alerts(n.s.t.Context(), api.AlertFilter{Origin: origin, Limit: 1000})).Alerts {
		if a.SID == 0 {
			list = append(list, fmt.Sprintf("%s %s: %s", a.Time.Format(time.TimeOnly), a.Rule, a.Msg))
		}
	}
	return list
}

// settled waits until every node that is on holds every alert of its site and of those below, exactly once, and the
// nodes of a site hold the same state.
func (s *sim) settled() {
	s.t.Helper()
	raised := s.raised
	var checks []func() error
	for _, n := range s.nodes {
		for origin := range s.expect {
			if n.node != nil && n.node.Lineage.Contains(n.node.Site, identity.Site(origin)) {
				checks = append(checks, func() error { return n.holds(origin) })
			}
		}
	}
	for _, check := range checks { // one after the other: reading all of a site's alerts is most of what a check costs
		s.until("every alert in every place", check)
	}
	s.until("one state a site", s.agree)
	var errs error
	for _, check := range checks { // what came late may have come twice
		errs = errors.Join(errs, check())
	}
	// A site has reported its roll-back meanwhile, and that alert must arrive too.
	if s.raised != raised {
		s.settled()
	} else if errs != nil {
		s.t.Errorf("not for long: %v", errs)
	}
}

// agree compares the states of the nodes of each site.
func (s *sim) agree() error {
	states := map[string][32]byte{}
	for _, n := range s.nodes {
		if n.node == nil {
			continue
		}
		sum, err := n.node.mesh.State.Hash()
		if err != nil {
			return err
		}
		if other, seen := states[n.cfg.Site]; seen && other != sum {
			return fmt.Errorf("the nodes of %s hold different states", n.cfg.Site)
		}
		states[n.cfg.Site] = sum
	}
	return nil
}
