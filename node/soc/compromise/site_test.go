package compromise

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/capture/place"
	"fengsui/cascade/acts"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/clockguard"
	"fengsui/node/soc/decisionlog"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const (
	city        = "440100"
	county      = "440106"
	otherCounty = "440111"

	workstation = "10.0.0.5"
	server      = "10.0.0.80"
	outsider    = "203.0.113.9"

	testHistoryBytes = 1 << 20
)

// testSite is a Service with real triage, acts and storage, whose alerts and host identities the test supplies.
type testSite struct {
	*Service
	t        *testing.T
	store    *lwwstore.Store
	triage   *triage.Service
	log      *decisionlog.Log
	follower *follower
	alerts   []triage.Group
	hosts    fakeHosts
	messages []Notice
	raised   []*alert.Alert
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// advance moves the simulated clock of the test's synctest bubble.
func advance(d time.Duration) { <-time.After(d) }

func newTestSite(t *testing.T, site identity.Site) *testSite {
	s := &testSite{t: t, store: lwwstoretest.New(t, site)}
	s.hosts = fakeHosts{addresses: map[string]string{}, takenOver: map[string]time.Time{}}
	logger := slog.New(slog.DiscardHandler)
	open := func(kinds []uint16, table fsm.Table) *acts.Log {
		handle := fsmtest.OpenTable(t, fsm.Spec{Name: "acts", Kinds: kinds, Table: table}).Handle
		return &acts.Log{Site: site, Ledger: handle, Sealer: must(gmcrypto.NewSealer(make([]byte, 16))), Logger: logger}
	}
	log := &decisionlog.Log{
		History:    &decisionlog.History{Expiring: open(acts.Kinds(), acts.NewTableWithQuota(testHistoryBytes))},
		Lasting:    open(acts.LastingKinds(), acts.NewLastingTable()),
		Neighbours: func() ([]identity.Site, error) { return nil, nil },
	}
	log.Lasting.Lasting = true
	s.log = log
	s.triage = triage.New(triage.Config{
		Site: site, Logger: logger, Log: log, Alerts: &fakeFeed{site: s}, WaitApplied: func(context.Context) {},
	})
	s.Service = must(New(Config{
		Site:   site,
		Tree:   &topology.Lineage{},
		Logger: logger,
		Clock:  (*clockguard.Guard)(nil),
		Storage: Storage{
			Reported: lwwstore.NewCollection[*record](s.store,
				lwwstore.Options{Name: "reported", ReplicateUp: true, MaxKeysPerOrigin: MaxStoredKeys}),
			Derived:  lwwstore.NewCollection[*record](s.store, lwwstore.Options{Name: "derived", MaxKeysPerOrigin: MaxStoredKeys}),
			Progress: lwwstore.NewCollection[time.Time](s.store, lwwstore.Options{Name: "progress", MaxKeysPerOrigin: 1}),
		},
		Log:          log,
		Triage:       s.triage,
		Hosts:        &s.hosts,
		FlushHosts:   func() error { return nil },
		Notifier:     s,
		Raise:        func(a *alert.Alert) { s.raised = append(s.raised, a) },
		WaitApplied:  func(context.Context) {},
		NewFeed:      func(func(identity.Site) bool) AlertFeed { return &fakeFeed{site: s} },
		Directories:  func() (directories, error) { return nil, nil },
		EachOpenCase: func(context.Context, func(Case)) error { return nil },
		Locate:       func(netip.Addr) (place.Place, bool) { return place.Place{}, false },
		Sites:        func() (map[identity.Site]bool, error) { return nil, nil },
	}))
	s.follower = s.newFollower()
	return s
}

func (s *testSite) IsDutyRoomReachable() bool { return true }

func (s *testSite) Send(_ context.Context, messages ...Notice) error {
	s.messages = append(s.messages, messages...)
	return nil
}

type fakeFeed struct {
	site *testSite
	read int
}

func (f *fakeFeed) CountUnread() uint64 { return 0 }

func (f *fakeFeed) ReadNew(_ context.Context, _ time.Time, visit func(*triage.Group)) (time.Time, error) {
	for _, g := range f.site.alerts[f.read:] {
		f.read++
		visit(&g)
	}
	return time.Time{}, nil
}

func (f *fakeFeed) ReadNewest(context.Context, time.Time, func(*triage.Group)) error {
	return nil // ReadNew never leaves a backlog
}

func (f *fakeFeed) Gather(context.Context, time.Duration) {}

func (f *fakeFeed) Stored(context.Context, triage.Selection, time.Time, time.Time, int, func(*triage.Group)) error {
	return triage.ErrNoStore
}

type fakeHosts struct {
	addresses map[string]string    // by host name
	takenOver map[string]time.Time // when an address went to another host
	version   uint64
}

func (h *fakeHosts) join(name, address string) {
	h.addresses[name] = address
	h.version++
}

func (h *fakeHosts) Version() uint64 { return h.version }

func (h *fakeHosts) SubjectAt(address netip.Addr, at time.Time) hostmap.Subject {
	if since := h.takenOver[address.String()]; !at.Before(since) {
		return hostmap.Subject{Address: address, Since: since}
	}
	return hostmap.Subject{Address: address}
}

func (h *fakeHosts) SubjectOf(ref hostmap.Reference) hostmap.Subject {
	if ref.Address.IsValid() {
		return h.SubjectAt(ref.Address, ref.At)
	}
	return hostmap.Subject{Name: ref.Name}
}

func (h *fakeHosts) Identify(subject hostmap.Subject) hostmap.Host {
	for name, text := range h.addresses {
		if address := netip.MustParseAddr(text); name == subject.Name || address == subject.Address {
			links := []hostmap.HostLink{{Address: address, Name: name}}
			return hostmap.Host{Key: name, Name: name, Address: address, Links: links}
		}
	}
	return hostmap.Host{Key: fmt.Sprint(subject), Name: subject.Name, Address: subject.Address}
}

// newAlert returns an alert from traffic. Addresses in 10.0.0.0/8 are the site's own.
func newAlert(title, proof string, stage correlate.Stage, attacker, victim string) triage.Group {
	g := triage.Group{
		GroupKey: triage.GroupKey{Detector: alert.Signature, Rule: title, Source: attacker, Target: victim},
		Level:    int(alert.High),
		Msg:      title,
		Stage:    stage,
		Count:    1,
	}
	g.Attacker = attacker
	g.AttackerInside = strings.HasPrefix(attacker, "10.")
	g.Victim = victim
	g.VictimInside = strings.HasPrefix(victim, "10.")
	g.Proof = evidence.MustParseProof(proof)
	g.Proves = g.Proof.Strongest()
	return g
}

// newLogAlert returns an alert from the Windows log of a host.
func newLogAlert(title, proof string, stage correlate.Stage, host string) triage.Group {
	g := newAlert(title, proof, stage, "", "")
	g.Detector = alert.Sigma
	g.Category = "windows"
	g.Host = host
	g.Entity = "host:" + host
	return g
}

func checkIn(victim string) triage.Group {
	return newAlert("STRRAT check-in", "trojan victim:conclusive", correlate.Control, outsider, victim)
}

func tunnel(victim string) triage.Group {
	return newAlert("DNS tunnel", "tunnel victim:suspicious", correlate.Control, outsider, victim)
}

func scan(attacker, victim string) triage.Group {
	return newAlert("Port scan", "attacking attacker:suspicious", correlate.Reconnaissance, attacker, victim)
}

func remoteExecution(attacker, victim string) triage.Group {
	return newAlert("Remote service", "remote_execution", correlate.Movement, attacker, victim)
}

// raise commits alerts a second after the last ones, and lets the Service read them. It returns the last one's group.
func (s *testSite) raise(alerts ...triage.Group) (id triage.ID) {
	s.t.Helper()
	advance(time.Second)
	for _, g := range alerts {
		if g.Origin == "" {
			g.Origin = s.cfg.Site
		}
		g.Received = time.Now()
		if g.Detector != alert.Lead || g.Last.IsZero() { // a lead has the time of its contact
			g.Last = g.Received
		}
		g.First = g.Last
		s.alerts = append(s.alerts, g)
		id = g.ComputeID()
	}
	if err := s.follower.pass(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	return id
}

func (s *testSite) officer() triage.Person { return triage.Person{Site: s.cfg.Site, Name: "officer"} }

func (s *testSite) decide(verb Verb, ref string) HostDecisionResult {
	s.t.Helper()
	advance(time.Second)
	result, err := s.Decide(s.t.Context(), s.officer(), ref, HostDecisionRequest{Verb: verb})
	if err != nil {
		s.t.Fatal(err)
	}
	return result
}

func (s *testSite) story(ref string) HostStory {
	s.t.Helper()
	story, err := s.HostStory(s.t.Context(), ref, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	return story
}

// expectHosts compares all hosts, closed ones too, with lines of the form "label certainty state".
func (s *testSite) expectHosts(want ...string) {
	s.t.Helper()
	list := must(s.List(s.t.Context(), HostFilter{States: []string{"open", "contained", "cleaned", "false"}}, nil))
	var got []string
	for _, h := range list.Hosts {
		got = append(got, fmt.Sprintf("%s %s %s", h.Label().EN, h.Certainty, h.State))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the hosts are %q, want %q", got, want)
	}
}
