package inventory

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"fengsui/node/feature/agent/agenttest"
)

func TestWhatIsInUse(t *testing.T) {
	root, proc := agenttest.System(t, "portal", "1.0"), t.TempDir()
	socket := func(local, state, inode string) string {
		return "0: " + local + " 00000000:0000 " + state + " 0:0 0:0 0 0 0 " + inode + "\n"
	}
	agenttest.Write(t, proc, 0o644, map[string]string{
		"net/tcp": socket("00000000:01BB", "0A", "1") + socket("7F00007F:0019", "0A", "2") +
			socket("0A00000A:0050", "01", "3") + "torn\n",
		"7/maps": "400000-401000 r-xp 0 fe:00 1   " + root + "/usr/sbin/portal (deleted)\n", "7/fd/0": "",
		"8/maps": "400000-401000 r--p 0 fe:00 1   " + root + "/usr/sbin/portal\n", "9/maps": "",
	})
	for link, target := range map[string]string{
		"7/exe":  root + "/usr/sbin/portal (deleted)",
		"7/fd/1": "socket:[1]",
		"7/fd/2": "socket:[2]",
		"7/fd/3": "socket:[3]",
		"8/exe":  root + "/bin/backup",
		"9/exe":  "/elsewhere",
	} {
		if err := os.Symlink(target, filepath.Join(proc, link)); err != nil {
			t.Fatal(err)
		}
	}
	inv, err := (&Collector{Root: root, Proc: proc}).Collect(t.Context())
	const want = "debian 12 [{portal 1.0 all}] [{/bin/backup [] [] []} {/usr/sbin/portal [{443 tcp}] [portal] [portal]}]"
	if got := fmt.Sprintf("%s %v %v", inv.System, inv.Packages, inv.Programs); err != nil || got != want {
		t.Errorf("%s, %v\nwant %s", got, err, want)
	}
}
