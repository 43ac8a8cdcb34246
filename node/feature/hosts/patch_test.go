package hosts

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/protocol"
)

func TestAHostInstallsOnlyWhatItsOwnerHasPinned(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		m, deb := s.machine("web", protocol.DoPatch), must(os.ReadFile(agenttest.Deb(t, "portal", "1.1")))
		m.Patches.Pins = ""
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
		push("1.0", "vendor's signature")
		m.Patches.Pins = s.pin("")
		s.restart(m)
		push("1.0", "has not pinned")
		s.pin(fmt.Sprintf("%x  portal.deb", sha256.Sum256(deb)))
		push("1.1", "")
	})
}
