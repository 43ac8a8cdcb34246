package response

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/acts"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/response/driver"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders/orderstest"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

const (
	county                   = "440106"
	attacker, server, parent = "203.0.113.9", "10.0.0.8", "10.9.9.9"
	approving                = "city information office"

	// A firewall that keeps objects, and rules that name them.
	twoSteps = `
via: agent
acts:
  block:
    do: [send: "add object-${address}", send: "add rule-${address}"]
    check: {send: list, present: "rule-${address}"}
    undo: [send: "delete rule-${address}", send: "delete object-${address}"]
  isolate:
    lease: 1m
    do: [send: "add lease-${address} ${seconds}s"]
    check: {send: list, present: "lease-${address}"}
    undo: [send: "delete lease-${address}"]
`
)

var (
	officer = cases.Caller{Person: cases.Person{Name: "zhou"}, Staff: true}
	leader  = cases.Caller{Person: cases.Person{Name: "chen"}, Staff: true, Roles: []string{approving}}
	library = sync.OnceValue(func() *activeplan.Service { return must(activeplan.Open("testdata/plan.yaml")) })
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// site is a desk and cases on real ledgers; its alerts, its audit and one firewall are in memory.
type site struct {
	*Service
	t     testing.TB
	cases *cases.Engine
	stop  func()

	mu            sync.Mutex
	groups        []triage.Group
	told          []string // audit, alarms and notices
	entries       map[string]time.Time
	list          blocking.DeviceList
	listIsUnknown bool
	isolations    []blockstate.Order
	addresses     map[string]netip.Addr // by host name
	fault         func(command string) (skip bool, err error)
}

func (s *site) locked() func() {
	s.mu.Lock()
	return s.mu.Unlock
}

func (*site) Units(identity.Site, ...string) []cases.Unit { return nil }
func (*site) Asset(identity.Site, string) cases.Asset     { return cases.Asset{} }
func (*site) HasHolder(role string) bool                  { return role == approving }
func (*site) Append(context.Context, [][]byte) error      { return nil }

func (*site) Read(_ context.Context, from uint64, _ func(uint64, []byte) bool) (uint64, error) {
	return from, nil
}

func (s *site) List(context.Context, triage.Person, triage.Filter) (triage.Listing, error) {
	defer s.locked()()
	return triage.Listing{Groups: s.groups}, nil
}

func newSite(t testing.TB) *site {
	s, cards, quiet := &site{t: t, entries: map[string]time.Time{}}, docstoretest.New(t), slog.New(slog.DiscardHandler)
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()})
	s.cases = cases.New(cases.Config{
		Log:         &acts.Log{Site: county, Ledger: table.Handle, Sealer: cards.Sealer, Logger: quiet, Lasting: true},
		Vault:       archive.New(filepath.Join(t.TempDir(), "cases.db"), s, cards.Sealer),
		Plans:       library(),
		Directory:   s,
		Jobs:        &background.Runner{},
		WaitApplied: cards.WaitApplied,
		ClockOffset: func() time.Duration { return 0 },
		Mask:        strings.Clone,
		Tree:        func() (cases.Tree, error) { return cases.Tree{Sites: []identity.Site{county}}, nil },
		Alerts: func(_ context.Context, group string) (cases.Hop, identity.Site, error) {
			return cases.Hop{
				At:          time.Now(),
				Source:      attacker,
				Target:      server,
				Description: "attack",
				Group:       group,
			}, county, nil
		},
	})
	tell := func(line string) { defer s.locked()(); s.told = append(s.told, line) }
	standing := orderstest.New(t, county, nil, nil)
	s.start(Config{
		Site:      county,
		Docs:      cards,
		Jobs:      &background.Runner{},
		Logger:    quiet,
		Agents:    s.firewall,
		Incidents: s.cases,
		Alerts:    s,
		HasHolder: s.HasHolder,
		Inside:    netip.Addr.IsPrivate,
		Plan:      func() *plan.Plan { return library().InForce().Plan },
		LastAlert: func() (string, error) { defer s.locked()(); return fmt.Sprint(len(s.groups)), nil },
		AddressOf: func(name string) netip.Addr { defer s.locked()(); return s.addresses[name] },
		Blockable: func(a netip.Addr, _ bool) error {
			return map[string]error{parent: errors.New("it is the parent")}[a.String()]
		},
		Standing:        standing,
		Give:            standing.Record,
		DeviceList:      func() (blocking.DeviceList, bool) { defer s.locked()(); return s.list, !s.listIsUnknown },
		Isolations:      func() ([]blockstate.Order, bool) { defer s.locked()(); return s.isolations, true },
		Records:         s.cases.KeyedRecords,
		UnitAt:          func(address string) string { return map[string]string{server: "档案馆"}[address] },
		NeedsTwoPersons: func() bool { return false },
		FromLogs:        func(context.Context, *triage.Group) bool { return false },
		LacksHandshake:  func(_ context.Context, g *triage.Group) bool { return g.Detector == "midstream" },
		Resolve:         func(context.Context, string) ([]netip.Addr, error) { return nil, errors.New("no such host") },
		Audit:           func(_ context.Context, _, what string) { tell("audit " + what) },
		Raise:           func(a *alert.Alert) { tell("alarm " + a.Rule) },
		Notify: func(_ context.Context, m ...notify.Message) error {
			tell("notice to " + m[0].To[0].Role)
			return nil
		},
	})
	t.Cleanup(func() { s.stop(); _ = s.cases.Vault.Close() })
	return s
}

func (s *site) start(cfg Config) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	s.Service, s.stop = New(cfg), func() { cancel(); running.Wait() }
	running.Go(func() { _ = s.Run(ctx) })
}

func withFirewall(t *testing.T, test func(*testing.T, *site)) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.add("border", Device{Text: twoSteps, Exempt: []string{"198.51.100.0/24"}})
		test(t, s)
	})
}

func (s *site) add(name string, v Device) Device {
	v.Head = docstore.Head{ID: name, Version: v.Version}
	return must(s.SetDevice(s.t.Context(), v, true))
}

func (s *site) firewall(_ context.Context, words []string) (string, error) {
	defer s.locked()()
	if s.fault != nil {
		if skip, err := s.fault(strings.Join(words, " ")); skip || err != nil {
			return "ok", err
		}
	}
	if words[0] == "list" {
		return s.listing(), nil
	}
	switch _, there := s.entries[words[1]]; {
	case len(words) == 3:
		s.entries[words[1]] = time.Now().Add(must(time.ParseDuration(words[2])))
	case there == (words[0] == "add"):
		return "", driver.ErrRefused
	case there:
		delete(s.entries, words[1])
	default:
		s.entries[words[1]] = time.Time{}
	}
	return "ok", nil
}

func (s *site) listing() string {
	var names []string
	for name, until := range s.entries {
		if until.IsZero() || until.After(time.Now()) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

// fails has commands with a prefix fail; without an error they are answered "ok" and not carried out.
func (s *site) fails(prefix string, err error) {
	defer s.locked()()
	s.fault = func(command string) (bool, error) {
		if strings.HasPrefix(command, prefix) {
			return true, err
		}
		return false, nil
	}
}

func (s *site) mend() { defer s.locked()(); s.fault = nil }

const blocked, isolated = "object-" + attacker + " rule-" + attacker, "lease-" + server

// after lets time pass, and expects what the firewall holds.
func (s *site) after(d time.Duration, want string) {
	s.t.Helper()
	<-time.After(d)
	synctest.Wait()
	defer s.locked()()
	if got := s.listing(); got != want {
		s.t.Fatalf("the firewall holds %q, want %q\n%s", got, want, strings.Join(s.told, "\n"))
	}
}

func (s *site) wasTold(times int, text string) {
	s.t.Helper()
	defer s.locked()()
	if all := strings.Join(s.told, "\n"); strings.Count(all, text) != times {
		s.t.Errorf("want %d × %q in:\n%s", times, text, all)
	}
}

func (s *site) ask(act, target string, d time.Duration) string {
	return must(s.Submit(s.t.Context(), officer, Request{
		Action:   act,
		Target:   target,
		Duration: d,
		Reason:   "a test",
	}))[0].ID
}

func (s *site) lift(id string) { must(s.Lift(s.t.Context(), id, Lifting{Reason: "enough"})) }

func (s *site) alert(detector string, level int, source, target string) {
	defer s.locked()()
	s.groups = append(s.groups, triage.Group{
		ID:       "g",
		GroupKey: triage.GroupKey{Detector: detector, Source: source, Target: target},
		Level:    level,
		Count:    1,
		Last:     time.Now(),
	})
}

// reaches waits for an order, "" for the first of the board, to be in a state.
func (s *site) reaches(id string, want State) *Order {
	s.t.Helper()
	o := &Order{}
	for patience := time.After(time.Minute); ; {
		changed := s.orders.Watch()
		if all := must(s.Overview(Filter{})).Orders; id == "" && len(all) > 0 {
			id = all[0].ID
		}
		if id != "" {
			o = must(s.Order(id))
		}
		if o.State == want {
			return o
		} else if !o.isOpen() {
			s.t.Fatalf("want %s: %s", want, auditText(o, o.Exchanges))
		}
		select {
		case <-changed:
		case <-patience:
			s.t.Fatalf("not yet %s: %s", want, auditText(o, o.Exchanges))
		}
	}
}

func refused(t testing.TB, err error, why string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), why) {
		t.Errorf("got %v, want %q", err, why)
	}
}

func second[T any](_ T, err error) error { return err }
