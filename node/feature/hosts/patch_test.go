package hosts

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/protocol"
)

func TestAHostInstallsOnlyWhatItsOwnerHasPinned(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m, deb := s.machine("web", protocol.DoPatch), must(os.ReadFile(agenttest.Deb(t, "portal", "1.1")))
		m.Patches.Pins = filepath.Join(t.TempDir(), "pins")
		s.ok(os.WriteFile(m.Patches.Pins, nil, 0o600))
		s.restart(m)
		u := must(s.Announce(t.Context(), Notice{
			Kind:          protocol.DoPatch,
			Name:          "portal",
			TargetVersion: "1.1",
			Severity:      "low",
		},
			bytes.NewReader(deb)))
		push := func(installed, why string) {
			t.Helper()
			s.ok(s.Push(t.Context(), u.ID, nil, 0))
			pass(30 * time.Second)
			if got, u := string(must(os.ReadFile(m.RootDir+"/usr/sbin/portal"))),
				must(s.updates.Get(u.ID)); got != installed || !strings.Contains(u.HaltReason, why) {
				t.Fatalf("%s is installed; the update: %+v", got, u)
			}
		}
		push("1.0", "has not pinned")
		s.ok(os.WriteFile(m.Patches.Pins, fmt.Appendf(nil, "%x  portal.deb\n", sha256.Sum256(deb)), 0o600))
		push("1.1", "")
	})
}
