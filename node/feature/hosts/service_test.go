package hosts

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/feature/agent"
	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/inventory"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/agent/software"
	"fengsui/node/siem/blocking/orders/orderstest"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// patch announces portal 1.1 with a file that holds that package.
func (s *site) patch(holds string) *Update {
	deb := must(os.ReadFile(agenttest.Deb(s.t, holds, "1.1")))
	s.pin(fmt.Sprintf("%x", sha256.Sum256(deb)))
	return must(s.Announce(s.t.Context(), Notice{
		Kind:          protocol.DoPatch,
		Name:          "portal",
		TargetVersion: "1.1",
		Severity:      "critical",
		System:        "debian",
	}, bytes.NewReader(deb)))
}

func read(path ...string) string {
	text, _ := os.ReadFile(filepath.Join(path...))
	return string(text)
}

// L-5.3-e1.
func TestUpdatesGoToTwoHostsFirst(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		all := []*computer{
			s.machine("a", "patch", "library"),
			s.machine("b", "patch", "library"),
			s.machine("c", "patch", "library"),
			s.machine("unwilling"),
		}
		has := func(want ...string) {
			t.Helper()
			for i, m := range all {
				if got := read(m.RootDir, "usr/sbin/portal") + read(m.Libraries, "daily.cvd"); got != want[i] {
					t.Fatalf("host %d has %q, want %q; %+v", i, got, want[i], must(s.Updates())[1])
				}
			}
		}
		patch := s.patch("portal")
		pass(time.Second)
		notice := Notice{Kind: protocol.DoLibrary, Name: "daily.cvd", TargetVersion: "27500", Severity: "medium"}
		library := must(s.Announce(t.Context(), notice, strings.NewReader(" viruses")))
		pass(10 * time.Second)
		has("1.0", "1.0", "1.0", "1.0")
		s.ok(errors.Join(s.Push(t.Context(), patch.ID, []string{"c"}, 20*time.Second),
			s.Push(t.Context(), library.ID, nil, 20*time.Second)))
		pass(15 * time.Second)
		has("1.1 viruses", "1.0 viruses", "1.1", "1.0")
		pass(30 * time.Second)
		has("1.1 viruses", "1.1 viruses", "1.1 viruses", "1.0")
		if p := must(s.Updates())[1]; p.State != ReleasedToAll || p.Done != 3 || p.Declined != 1 {
			t.Errorf("progress: %+v", p)
		}
		if h := s.is("b", Online); h.MissingUpdates != 0 || h.Libraries[0].Version != "27500" ||
			h.Changes[0].Package != "portal" {
			t.Errorf("after both: %+v", h)
		}
		s.alarmed() // a file that its package has replaced is none
		notice.TargetVersion = "9000"
		if _, err := s.Announce(t.Context(), notice, strings.NewReader("old")); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("an older library: %v", err)
		}
	})
}

func TestAPatchThatIsSomethingElseIsInstalledNowhere(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("a", "patch")
		s.ok(s.Push(t.Context(), s.patch("backdoor").ID, nil, 0))
		pass(10 * time.Second)
		if p := must(s.Updates())[0]; p.State != Halted || !strings.Contains(p.HaltReason, "the file holds") ||
			read(m.RootDir, "usr/sbin/backdoor") != "" {
			t.Errorf("%+v", p)
		}
		s.alarmed("update-halted host:a")
	})
}

func portal(version string, programs ...inventory.Program) *protocol.Findings {
	return &protocol.Findings{
		Inventory: inventory.Inventory{
			System:   "debian 12",
			Format:   software.Deb,
			Packages: []software.Package{{Name: "portal", Version: version}},
			Programs: programs,
		},
	}
}

func serving() inventory.Program {
	return inventory.Program{
		Path:     "/usr/sbin/portal",
		Packages: []string{"portal"},
		Ports:    []inventory.Port{{Number: 443, Transport: "tcp"}},
	}
}

func TestATrialThatDoesHarmGoesNoFurther(t *testing.T) {
	for why, after := range map[string]*protocol.Findings{
		"does not have the new version": portal("1.0", serving()),
		"no longer serves port 443":     portal("1.1"),
		"fallen silent":                 nil,
	} {
		play(t, func(t *testing.T, s *site) {
			first, other := s.puppet("first"), s.puppet("other")
			first.say(protocol.Report{Findings: portal("1.0", serving())})
			u := s.patch("portal")
			s.ok(s.Push(t.Context(), u.ID, nil, 0))
			done := &protocol.Outcome{Order: u.ID + "/1"}
			if after != nil {
				first.say(protocol.Report{Findings: after, Outcome: done})
			}
			pass(17 * time.Minute)
			if p := must(s.Updates())[0]; p.State != Halted || !strings.Contains(p.HaltReason, why) ||
				other.say(protocol.Report{Findings: portal("1.0")}).Order != nil {
				t.Errorf("want it halted as %q: %+v", why, p)
			}
			if _, err := other.visit(protocol.Hello{Host: "other", Fetch: done.Order}, nil); err == nil {
				t.Error("a host without the order is given its file")
			}
		})
	}
}

// L-5.3-e2.
func TestScoresFollowWhatIsInUse(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		web, other, stale, foreign := s.puppet("web"), s.puppet("other"), serving(), portal("1.0", serving())
		stale.Stale, foreign.Inventory.System = stale.Packages, "kylin v10"
		s.patch("portal")
		other.say(protocol.Report{Findings: foreign})
		for i, step := range []struct {
			found *protocol.Findings
			alarm []string
		}{
			{portal("1.0"), nil},
			{portal("1.0", inventory.Program{Packages: []string{"portal"}}), nil},
			{portal("1.0", serving()), []string{"weakness-in-use host:web"}},
			{portal("1.1", stale), nil},
			{portal("1.1", serving()), nil},
		} {
			web.say(protocol.Report{Findings: step.found})
			s.alarmed(step.alarm...)
			if lacks := s.is("web", Online).MissingUpdates; len(s.surveys["web"].Findings) != lacks ||
				lacks != min(4-i, 1) {
				t.Errorf("it lacks %d, and the survey is %+v", lacks, s.surveys["web"])
			}
			pass(time.Minute)
		}
		trend := func(of string, points []Point, want ...int) {
			if !slices.EqualFunc(points, want, func(p Point, score int) bool { return p.Score == score }) {
				t.Errorf("trend of %s: %v, want %v", of, points, want)
			}
		}
		trend("web", s.is("web", Online).Trend, 85, 70, 55, 100)
		trend("a host of another system", s.is("other", Online).Trend, 100)

		city := must(Open(Config{
			Site:         "440100",
			Docs:         docstoretest.New(t),
			Observations: lwwstoretest.New(t, "440100"),
			Orders:       orderstest.New(t, "440100", nil, nil),
		}))
		lwwstoretest.Join(t, s.cfg.Observations, city.cfg.Observations)
		pass(time.Minute)
		trend("the fleet, seen from above", must(city.Overview()).Below[0].Trend, 88, 77, 66, 100)
	})
}

func TestATrendIsBounded(t *testing.T) {
	var trend []Point
	now := time.Unix(1e9, 0)
	for i := range 1000 {
		now = now.Add(5 * time.Hour)
		trend = extendTrend(trend, now, i%2)
	}
	for i := range 100 {
		trend = extendTrend(trend, now, i)
	}
	if len(trend) < trendDays || len(trend) > trendDays+maxPointsToday+1 || now.Sub(trend[0].At) < trendDays*day {
		t.Errorf("%d points, the first %v old", len(trend), now.Sub(trend[0].At))
	}
}

// L-4.2-e.
func TestAChangedFileAlarmsAndATouchedOneDoesNot(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", protocol.Samples)
		before := s.is("web", Online).Score
		agenttest.Write(t, m.RootDir, 0o644, map[string]string{"usr/sbin/portal": "1.0", "tmp/unwatched": "x"})
		s.restart(m)
		s.alarmed()
		agenttest.Write(t, m.RootDir, 0o755, map[string]string{
			"usr/sbin/portal": "trojan",
			"usr/sbin/miner":  "#!/bin/sh",
		})
		s.restart(m)
		s.alarmed("file-changed host:web")
		if h := s.is("web", Online); h.Score != before-10 || !slices.Equal(s.samples, []string{"/usr/sbin/miner"}) {
			t.Errorf("score %d from %d, samples %q", h.Score, before, s.samples)
		}
		if s.ok(s.AcceptChanges(t.Context(), "web", 1)); s.is("web", Online).UnreviewedChanges != 1 {
			t.Error("a change is accepted that nobody has seen")
		}
	})
}

func TestASitesOwnBaselineReachesItsHosts(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		s.machine("web")
		s.ok(s.SetBaseline(t.Context(),
			OwnChecks{
				Text: "skip: [clock]\nchecks:\n- {id: kylin, severity: high, title: {en: Kylin}, files: [/etc/os-release], has: ^ID=kylin}",
			}))
		pass(10 * time.Second)
		if b := must(s.Baseline()); b.Failing["kylin"] != 1 || b.Failing["clock"] != 0 ||
			must(s.Hosts(Filter{FailedCheck: "kylin"})).Total != 1 {
			t.Errorf("failing: %v", b.Failing)
		}
		if b := must(s.Baseline()); b.Checked["kylin"] != 1 || b.Checked["selinux"] != 0 {
			t.Errorf("a host without SELinux is checked for %v", b.Checked)
		}
	})
}

func TestAMistypedWatchReachesTheSite(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web")
		m.Watch = append(m.Watch, "/nonexistent-www")
		s.restart(m)
		if faults := s.is("web", Online).Agent.Faults; len(faults) != 1 ||
			!strings.HasSuffix(faults[0], ": /nonexistent-www") {
			t.Errorf("faults: %q", faults)
		}
	})
}

func TestIsolationAndTheWaysBack(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", "isolate")
		order := func() error {
			return s.Isolate(t.Context(), "web", Isolation{Until: time.Now().Add(2 * time.Minute), Reason: "web shell"})
		}
		then := func(err error, state string, walled bool) {
			t.Helper()
			s.ok(err)
			pass(10 * time.Second)
			if s.is("web", state); m.Firewall.Isolated() != walled {
				t.Fatalf("%s, and the firewall says %v", state, !walled)
			}
		}
		then(order(), Isolated, true)
		then(s.Release(t.Context(), "web", "wang"), Online, false)

		then(order(), Isolated, true)
		s.cut.Store(true)
		m.stop()
		s.ok(m.Firewall.Release()) // a reboot without a line
		s.restart(m)
		then(nil, Isolated, true)
		pass(2 * time.Minute)
		then(nil, Online, false) // the end that the agent reported has passed
		s.cut.Store(false)
		s.restart(m)
		s.alarmed()

		then(order(), Isolated, true)
		then(agent.Release(m.Data, m.Firewall), IsolationLost, false)
		s.alarmed("isolation-lost host:web")

		m.stop()
		s.ok(order()) // the site still believes that it may
		m.Allow = nil
		s.restart(m)
		then(nil, IsolationLost, false)
		if h := s.is("web", IsolationLost); !strings.Contains(h.IsolationError, "does not allow") ||
			!errors.Is(order(), docstore.ErrInvalid) {
			t.Errorf("against the owner's will: %q", h.IsolationError)
		}
	})
}

func TestTheSiteHearsOfAGapInAnIsolation(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", "isolate")
		s.ok(s.Isolate(t.Context(), "web", Isolation{Until: time.Now().Add(time.Hour), Reason: "web shell"}))
		pass(10 * time.Second)
		s.ok(m.Firewall.Release()) // a firewall reload
		pass(10 * time.Second)
		faults := s.is("web", Isolated).Agent.Faults
		if len(faults) != 1 || !strings.HasPrefix(faults[0], "keep the isolation: it was interrupted between") {
			t.Errorf("faults: %q", faults)
		}
	})
}

func TestAMonthWithoutALine(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", "isolate")
		s.cut.Store(true)
		s.ok(s.Isolate(t.Context(), "web", Isolation{Until: time.Now().Add(day), Reason: "long over"}))
		pass(time.Hour)
		s.is("web", Silent)
		s.alarmed("agent-silent host:web")
		s.stop() // its rounds would only cost time
		agenttest.Write(t, m.RootDir, 0o755, map[string]string{"usr/sbin/miner": "came and went"})
		pass(15 * day)
		s.ok(os.Remove(filepath.Join(m.RootDir, "usr/sbin/miner")))
		s.restart(m)
		pass(15 * day)
		s.cut.Store(false)
		pass(2 * time.Minute)
		if h := s.is("web", Online); len(h.Changes) != 2 || time.Since(h.Changes[1].At) < 19*day ||
			m.Firewall.Isolated() {
			t.Errorf("changes %v, isolated %v", h.Changes, m.Firewall.Isolated())
		}
	})
}

func TestKeysAreRenewedAndRevoked(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web")
		s.stop()
		for _, dark := range []time.Duration{61 * day, 365 * day} {
			thief := puppet{s, "web", must(gmcrypto.LoadKey(filepath.Join(m.Data, "key"), nil)), "198.51.100.7"}
			m.stop()
			if pass(dark); thief.say(protocol.Report{}).Accepted != (dark < keyExpiryAge) {
				t.Errorf("after %v the key is good for the wrong things", dark)
			}
			s.restart(m)
			if _, err := thief.visit(protocol.Hello{Host: "web"},
				nil); err == nil || time.Until(s.is("web", Online).KeyUntil) < 89*day {
				t.Fatalf("after %v the old key still opens: %v", dark, err)
			}
		}
		s.ok(s.Revoke(t.Context(), "web", "taken over"))
		if pass(time.Minute); time.Since(s.is("web", Revoked).Seen) < time.Minute {
			t.Error("a revoked host is heard")
		}
		m.stop()
		if agent.Enrol(t.Context(), s.dial, m.Data, "web", s.token()) == nil {
			t.Error("a revoked host enrols again")
		}
		s.ok(s.Remove(t.Context(), "web"))
		s.puppet("web")
		s.is("web", Waiting)
	})
}

func TestAHostSpeaksOnlyForItself(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		old, used, victim, liar := s.token(), s.token(), s.puppet("victim"), s.puppet("liar")
		must(victim.visit(protocol.Hello{Host: "second", Invitation: used.Secret}, nil))
		refused := func(what string, hello protocol.Hello, report any) {
			t.Helper()
			before := s.Refused()
			if _, err := liar.visit(hello, report); err == nil || s.Refused() != before+1 {
				t.Errorf("%s: %v, counted %d", what, err, s.Refused()-before)
			}
		}
		refused("another's name", protocol.Hello{Host: "victim"}, protocol.Report{})
		refused("enrolling over another", protocol.Hello{Host: "victim", Invitation: old.Secret}, nil)
		refused("an address for a name", protocol.Hello{Host: "10.0.0.9", Invitation: old.Secret}, nil)
		refused("a used token", protocol.Hello{Host: "third", Invitation: used.Secret}, nil)
		refused("no report", protocol.Hello{Host: "liar"}, "text")
		refused("a bomb", protocol.Hello{Host: "liar"}, map[string]any{"changes": make([]struct{}, 110_000)})
		pass(61 * time.Minute)
		refused("an old token", protocol.Hello{Host: "third", Invitation: old.Secret}, nil)

		found := &protocol.Findings{
			Inventory: inventory.Inventory{
				OS:        "\x1b[2J" + strings.Repeat("x", 9000),
				Addresses: []string{"10.0.0.9"},
				Programs:  make([]inventory.Program, 900),
			},
		}
		liar.say(protocol.Report{
			Findings: found,
			Changes:  []integrity.Change{{At: time.Now().AddDate(900, 0, 0)}},
			Outcome:  &protocol.Outcome{Order: "made up"},
		})
		h := s.is("liar", Online)
		if len(h.OS) > 600 || strings.Contains(h.OS, "\x1b") || len(h.Inventory.Programs) != 500 ||
			h.Changes[0].At.After(time.Now()) {
			t.Errorf("not tamed: %.40q, %d programs, %v", h.OS, len(h.Inventory.Programs), h.Changes)
		}
		if _, err := s.Host("10.0.0.9"); err == nil || s.surveys["liar"].Covered[0].Address != "" {
			t.Error("an address is believed that the host does not come from")
		}
		for range checkInBurst - 1 {
			liar.say(protocol.Report{})
		}
		refused("a flood", protocol.Hello{Host: "liar"}, nil)
		s.is("victim", Waiting)
		victim.say(protocol.Report{
			Findings: &protocol.Findings{Inventory: inventory.Inventory{Addresses: []string{"198.51.100.7"}}},
		})
		if h := s.is("198.51.100.7", Online); h.Name != "victim" {
			t.Errorf("its address finds %s", h.Name)
		}
	})
}
