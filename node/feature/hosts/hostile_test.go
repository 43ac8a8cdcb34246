package hosts

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/inventory"
	"fengsui/node/feature/agent/protocol"
)

func TestAHostCannotSwellItsStatusUntilNobodysIsWritten(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		for i := range 25 {
			must(s.Announce(t.Context(), Notice{
				Kind:          protocol.DoPatch,
				Name:          "portal",
				TargetVersion: fmt.Sprint("2.", i),
				Severity:      "low",
			}, nil))
		}
		swollen := serving()
		// six bytes each in JSON
		swollen.Ports = slices.Repeat([]inventory.Port{{Transport: strings.Repeat("<", 512)}}, maxPorts)
		s.puppet("liar").say(protocol.Report{Findings: portal("1.0", swollen)})
		s.puppet("honest").say(protocol.Report{})
		pass(3 * batchDelay)
		if _, written, err := s.statuses.Get(s.cfg.Site, "honest"); !written {
			t.Errorf("the honest host's status is not written: %v", err)
		}
	})
}

func TestAHostThatIgnoresItsIsolationAlarmsOnce(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		web := s.puppet("web")
		comes := func(times int) {
			for range times {
				must(web.visit(protocol.Hello{Host: "web"},
					protocol.Report{Condition: protocol.Condition{Allows: []string{protocol.DoIsolate}}}))
				pass(time.Minute)
			}
		}
		comes(1)
		s.ok(s.Isolate(t.Context(), "web", Isolation{Until: time.Now().Add(time.Hour), Reason: "web shell"}))
		pass(10 * time.Minute) // it has not heard yet
		comes(2)
		s.alarmed()
		comes(8)
		s.alarmed("isolation-lost host:web")
	})
}

func TestNoSecretLeavesAHostAsASample(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m := s.machine("web", protocol.Samples)
		s.cut.Store(true)
		agenttest.Write(t, m.RootDir, 0o600, map[string]string{"etc/shadow": "secret"})
		agenttest.Write(t, m.RootDir, 0o755, map[string]string{
			"usr/sbin/private/backup.sh": "secret",
			"usr/sbin/up/shadow":         "bait",
			"usr/sbin/miner":             "#!/bin/sh",
		})
		s.ok(os.Chmod(m.RootDir+"/usr/sbin/private", 0o700))
		s.restart(m)
		s.ok(os.RemoveAll(m.RootDir + "/usr/sbin/up"))
		s.ok(os.Symlink("../../etc", m.RootDir+"/usr/sbin/up"))
		s.cut.Store(false)
		pass(time.Minute)
		if m.stop(); !slices.Equal(s.samples, []string{"/usr/sbin/miner"}) {
			t.Errorf("sent: %q", s.samples)
		}
	})
}

func TestLinkageEndsOnlyItsOwnIsolation(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		ctx, i := t.Context(), Isolation{Until: time.Now().Add(time.Hour), Reason: "web shell"}
		s.machine("web", protocol.DoIsolate)
		then := func(err error, state string, held bool) {
			t.Helper()
			s.ok(err)
			pass(10 * time.Second)
			if s.is("web", state); must(s.IsHeld("web")) != held {
				t.Fatalf("%s, and held is %v", state, !held)
			}
		}
		then(s.Hold(ctx, "web", i), Isolated, true)
		then(s.ReleaseHold(ctx, "web"), Online, false)
		then(errors.Join(s.Hold(ctx, "web", i), s.Isolate(ctx, "web", i)), Isolated, true)
		then(s.ReleaseHold(ctx, "web"), Isolated, false)
		then(s.Hold(ctx, "web", Isolation{Until: time.Now().Add(time.Second), Reason: "to cut it short"}), Isolated,
			false) // the hold has ended, and the order stands
		then(s.ReleaseHold(ctx, "web"), Isolated, false)
	})
}
