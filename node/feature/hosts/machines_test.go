package hosts

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/feature/agent"
	"fengsui/node/feature/agent/protocol"
)

func TestOnlyMachinesThatTakeTurnsAreClones(t *testing.T) {
	var many []string
	for i := range 3 * maxMachines {
		many = append(many, fmt.Sprint("r", i, "@", i+1))
	}
	// A check-in is RUN@ADDRESS, where ~ marks the address of a translator. A duration is a pause.
	for name, c := range map[string]struct {
		checkIns string
		want     int
	}{
		"restarts":                      {"a@1 b@1 c@1 c@1", 0},
		"a new address":                 {"a@1 a@2 a@2", 0},
		"a restart at a new address":    {"a@1 b@2 c@1", 0},
		"there and back":                {"a@1 a@2 a@1 1m a@2 1m a@1 1m a@2 1m a@1 1m a@2 1m a@1", 0},
		"a pool of translators":         {"a@~1 a@~2 a@~1 a@~2 a@~1 a@~2 a@~1 a@~2", 0},
		"an old agent that moves":       {"@1 @2 @1 @1", 0},
		"two clones":                    {"a@1 b@2 a@1", 2},
		"one of them restarts":          {"a@1 b@2 a@1 c@2 a@1 c@2", 2},
		"one of them has gone":          {"a@1 b@2 a@1 10m a@1 10m a@1", 0},
		"an address is verified late":   {"a@1 b@~2 a@1 b@2 a@1 b@~2 a@1", 2},
		"behind one translator":         {"a@~1 b@~1 a@~1", 2},
		"copies of a running machine":   {"a@1 a@2 a@1 a@2 a@1 a@2 a@1", 2},
		"old agents":                    {"@1 @2 @1 @2 @1 @2 @1", 2},
		"more clones than are recorded": {strings.Join(many, " ") + " r0@1", maxMachines},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *site) {
				web := s.puppet("web")
				for step := range strings.FieldsSeq(c.checkIns) {
					if pause, err := time.ParseDuration(step); err == nil {
						pass(pause)
						continue
					}
					run, address, _ := strings.Cut(step, "@")
					web.from = "10.9.0." + strings.TrimPrefix(address, "~")
					findings := &protocol.Findings{}
					findings.Inventory.Addresses = []string{"10.9.0." + address}
					web.say(protocol.Report{Run: run, Findings: findings})
					pass(time.Second)
				}
				if got := must(s.Host("web")).Clones; len(got) != c.want || len(must(s.ListClones())) != min(c.want, 1) {
					t.Errorf("got the clones %v, want %d", got, c.want)
				}
			})
		})
	}
}

func TestAnIsolationDoesNotSpreadToALaterClone(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		original := s.machine("web", protocol.DoIsolate)
		clone := &computer{Options: original.Options, stop: func() {}}
		clone.Data, clone.Firewall = t.TempDir(), &wall{}
		clone.Dial = func(_ context.Context, _ agent.Home, key *gmcrypto.PrivateKey, _ string) (net.Conn, error) {
			return s.dialFrom("198.51.100.8", key)
		}
		s.ok(os.CopyFS(clone.Data, os.DirFS(original.Data)))
		s.ok(os.Chmod(clone.Data+"/key", 0o600))
		s.ok(s.Isolate(t.Context(), "web", isolationFor(time.Hour)))
		pass(10 * time.Second)
		s.restart(clone)

		h := s.is("web", Isolated)
		if want := []string{"198.51.100.7", "198.51.100.8"}; !slices.Equal(h.Clones, want) || clone.Firewall.Isolated() {
			t.Fatalf("got the clones %v, and the second isolated: %v; want %v, false", h.Clones, clone.Firewall.Isolated(), want)
		}
		for _, isolate := range []func(context.Context, string, Isolation) error{s.Isolate, s.Hold} {
			err := isolate(t.Context(), "web", isolationFor(time.Hour))
			if err == nil || !strings.Contains(err.Error(), "198.51.100.7, 198.51.100.8") {
				t.Errorf("isolating both: got %v, want a refusal with their addresses", err)
			}
		}
		s.ok(s.Release(t.Context(), "web", "wang"))
		s.wantEnd(original, time.Time{})
		s.is("web", Online)
	})
}
