package hosts

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"fengsui/node/feature/agent/protocol"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/blocking/orders/orderstest"
)

func isolationFor(duration time.Duration) Isolation {
	return Isolation{Until: time.Now().Add(duration), Reason: "web shell", By: "wang"}
}

func (s *site) listActiveOrders() []*orders.Order {
	return slices.DeleteFunc(slices.Clone(must(s.cfg.Orders.List())), func(o *orders.Order) bool { return !o.IsActive(time.Now()) })
}

// wantEnd checks that the kernel, the host's row and its place agree on an end. The zero time means no isolation.
func (s *site) wantEnd(m *computer, want time.Time) {
	s.t.Helper()
	pass(10 * time.Second)
	var inKernel, atPlace time.Time
	if m.Firewall.Isolated() {
		inKernel = time.Now().Add(m.Firewall.Remaining())
	}
	for _, p := range must(s.ListPlaces(nil)) {
		if p.State == blockstate.InForce {
			atPlace = p.Until
		}
	}
	inRow := must(s.Host("web")).IsolatedUntil
	if !inKernel.Equal(want) || !inRow.Equal(want) || !atPlace.Equal(want) {
		s.t.Fatalf("got the ends %v in the kernel, %v in the row and %v at the place, want %v", inKernel, inRow, atPlace, want)
	}
}

// storeAsOldNode changes the document of the host web as release 0.7.0 does.
func (s *site) storeAsOldNode(edit func(*Member)) {
	s.ok(s.updateMember(s.t.Context(), "web", "test", func(m *Member) error {
		edit(m)
		return nil
	}))
}

func TestAnAgentFollowsItsOrder(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", protocol.DoIsolate)
		first := isolationFor(time.Hour)
		s.ok(s.Isolate(t.Context(), "web", first))
		s.wantEnd(m, first.Until)
		if stored := must(s.members.Get("web")).Isolation; stored != nil {
			t.Errorf("the host's document has %+v, want only an order", stored)
		}

		s.cut.Store(true)
		extension := orders.Change{Verb: orders.Extend, Until: time.Now().Add(2 * time.Hour)}
		must(s.cfg.Orders.Commit(t.Context(), extension, s.listActiveOrders()...))
		s.wantEnd(m, first.Until)
		s.cut.Store(false)
		pass(time.Minute)
		s.wantEnd(m, extension.Until)

		shorter := isolationFor(10 * time.Minute)
		s.ok(s.Isolate(t.Context(), "web", shorter))
		s.wantEnd(m, shorter.Until)

		s.cut.Store(true)
		must(s.cfg.Orders.Commit(t.Context(), orders.Change{Verb: orders.Lift}, s.listActiveOrders()...))
		s.wantEnd(m, shorter.Until)
		s.is("web", Releasing)
		s.cut.Store(false)
		pass(time.Minute)
		s.wantEnd(m, time.Time{})
		s.is("web", Online)
		s.alarmed()
	})
}

func TestAHoldOutlastsAnOrder(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", protocol.DoIsolate)
		hold, order := isolationFor(time.Hour), isolationFor(time.Minute)
		s.ok(s.Hold(t.Context(), "web", hold))
		s.wantEnd(m, hold.Until)
		s.ok(s.Isolate(t.Context(), "web", order))
		s.wantEnd(m, order.Until)
		pass(time.Minute)
		s.wantEnd(m, hold.Until)
		s.ok(s.Release(t.Context(), "web", "wang"))
		s.wantEnd(m, time.Time{})
	})
}

func TestAForgottenIsolationShowsAndCanBeEnded(t *testing.T) {
	for name, hadEarlierOrder := range map[string]bool{"the first": false, "after one that expires": true} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *site) {
				m := s.machine("web", protocol.DoIsolate)
				if hadEarlierOrder {
					s.ok(s.Isolate(t.Context(), "web", isolationFor(time.Minute)))
					pass(10 * time.Second)
				}
				// The site takes an order that its backup lacks, and is restored.
				useOrders := func(store *orders.Store) {
					m.stop()
					s.stop()
					s.cfg.Orders = store
					s.stop = s.start(s.Run)
					s.restart(m)
				}
				backup := s.cfg.Orders
				useOrders(orderstest.New(t, s.cfg.Site, nil, nil))
				forgotten := isolationFor(day)
				s.ok(s.Isolate(t.Context(), "web", forgotten))
				pass(10 * time.Second)
				useOrders(backup)
				pass(5 * time.Minute)
				s.wantEnd(m, forgotten.Until)
				if !s.is("web", Isolated).Forgotten {
					t.Error("the isolation is not marked as forgotten")
				}
				s.ok(s.Release(t.Context(), "web", "wang"))
				s.is("web", Releasing)
				s.wantEnd(m, time.Time{})
				s.is("web", Online)
			})
		})
	}
}

func TestAnOldAgentThatOutlastsItsOrderIsStillShownAsIsolated(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		web := s.puppet("web")
		report := protocol.Report{Condition: protocol.Condition{Allows: []string{protocol.DoIsolate}}}
		checkIn := func() protocol.Answer { return must(web.visit(protocol.Hello{Host: "web"}, report)) }
		checkIn()
		s.ok(s.Isolate(t.Context(), "web", isolationFor(time.Minute)))
		report.Condition.Isolated = true
		report.Outcome = &protocol.Outcome{Order: s.is("web", Isolating).Isolation.orderID()}
		checkIn()
		pass(2 * time.Minute)
		if checkIn().Order != nil || !s.is("web", Isolated).Forgotten {
			t.Error("the isolation is ended, or not marked as forgotten")
		}
	})
}

func TestAStoredIsolationBecomesOneOrder(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", protocol.DoIsolate)
		stored := isolationFor(time.Hour)
		stored.Since, stored.Allow = time.Now(), []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
		// The second pass is that of a migration which was interrupted before it had changed the document.
		for range 2 {
			s.storeAsOldNode(func(m *Member) { m.Isolation = &stored })
			s.wantEnd(m, stored.Until)
			all := must(s.cfg.Orders.List())
			if len(all) != 1 || all[0].By.Name != "wang" || all[0].Allow != "10.20.0.0/24" || len(all[0].History) != 1 {
				t.Fatalf("got the orders %+v, want the stored isolation once", all)
			}
			if left := must(s.members.Get("web")).Isolation; left != nil {
				t.Fatalf("the document still has %+v", left)
			}
		}
		s.ok(s.Release(t.Context(), "web", "wang"))
		s.storeAsOldNode(func(m *Member) { m.Isolation = &stored })
		s.wantEnd(m, time.Time{})
	})
}

func TestAnOldNodeSharesIsolationsThroughTheDocument(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		s.hasOldNodes.Store(true)
		m := s.machine("web", protocol.DoIsolate)
		for _, release := range []func(){
			func() { s.storeAsOldNode((*Member).endIsolation) },
			func() { s.ok(s.Release(t.Context(), "web", "wang")) },
		} {
			order := isolationFor(time.Hour)
			s.ok(s.Isolate(t.Context(), "web", order))
			s.wantEnd(m, order.Until)
			copied := must(s.members.Get("web"))
			if !copied.hasUserIsolation() || s.statusOf(copied).outcome(copied.Isolation.orderID()) == nil {
				t.Fatalf("an old node reads %+v, want the isolation that the agent has answered", copied.Isolation)
			}
			release()
			s.wantEnd(m, time.Time{})
			if len(s.listActiveOrders()) > 0 || must(s.members.Get("web")).Isolation.isActive() {
				t.Fatal("the order or its copy has outlived the release")
			}
		}
	})
}
