package hostsmod

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/hosts"
	"fengsui/node/module/command"
)

func TestChangesSayWhichAreAcceptedAndHowManyMoreThereAre(t *testing.T) {
	f := func(kept, waiting, accepted int, last string) {
		t.Helper()
		h := &hosts.Host{
			Row:     hosts.Row{UnreviewedChanges: waiting},
			Changes: []integrity.Change{{Path: "/bin/sh", What: "content", Package: "dash"}},
		}
		for i := range kept {
			h.Changes = append(h.Changes, integrity.Change{
				Path: fmt.Sprint("/www/", i),
				What: "added",
				At:   time.Date(2026, 12, 22, 20, 9, 0, 0, time.UTC),
			})
		}
		lines := changeLines(command.Env{}, h)
		if n := strings.Count(fmt.Sprint(lines...), "(accepted)"); n != accepted || lines[len(lines)-1] != last {
			t.Errorf("%d accepted in %q", n, lines)
		}
	}
	f(2, 0, 2, "2026-12-23 04:09:00.000 /www/1: added (accepted)")
	f(2, 2, 0, "- /bin/sh: content dash")
	f(14, 3, 6, "5 more changes, 0 of them not accepted; --json lists the latest 15")
	f(14, 14, 0, "5 more changes, 4 of them not accepted; --json lists the latest 15")
	f(14, 500, 0, "491 more changes, 490 of them not accepted; --json lists the latest 15")
}
