package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// privateSystem makes the writes of a script vanish with its mount namespace. An empty /run hides the machine's systemd
// from the package's scripts.
const privateSystem = `set -eu
mount -t tmpfs none /run
for dir in etc usr var; do
	mkdir /run/$dir.upper /run/$dir.work
	mount -t overlay none -o lowerdir=/$dir,upperdir=/run/$dir.upper,workdir=/run/$dir.work /$dir
done
`

func TestRemovingAPackageRemovesItsTables(t *testing.T) {
	r := newRoom(t, "")
	testenv.Root(t)
	testenv.Programs(t, "nft", "unshare", "dpkg", "rpm")
	r.pack("$E2E_BINARY", "1.0.0", "deb rpm")
	for _, c := range []struct{ install, reinstall, remove string }{
		{`dpkg -i "$USB"/*.deb`, `dpkg -i "$USB"/*.deb`, "dpkg --purge fengsui"},
		{
			`rpm --dbpath /run/rpm -i "$USB"/*.rpm`,
			`rpm --dbpath /run/rpm --reinstall "$USB"/*.rpm`,
			"rpm --dbpath /run/rpm -e fengsui",
		},
	} {
		script := filepath.Join(t.TempDir(), "script")
		lines := []string{
			privateSystem,
			c.install,
			"nft 'add table inet filter; add table inet fengsui; add table inet fengsui_isolation'",
			c.reinstall,
			"echo upgraded: $(nft list tables).",
			c.remove,
			"echo removed: $(nft list tables).",
		}
		if err := os.WriteFile(script, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
		out := r.host("unshare --mount --net --pid --fork --mount-proc sh " + script)
		for _, want := range []string{
			"upgraded: table inet filter table inet fengsui table inet fengsui_isolation.",
			"removed: table inet filter.",
		} {
			if !strings.Contains(out, want) {
				t.Errorf("%s: want %q in:\n%s", c.remove, want, out)
			}
		}
	}
}
