package software

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
	"fengsui/node/feature/agent/agenttest"
)

func TestVersionsRise(t *testing.T) {
	for format, rising := range map[Format]string{
		Deb: "0.9 1.0~~ 1.0~rc1 1.0 1.0-1~bpo1 1.0-1 1.0-1+deb12u2 1.0-1+deb12u10 1.0a 1.0+x 1.0.1 1.10 99999999999999999999999 1:0.1",
		RPM: "1.0~rc1-1 1.0-1 1.0-1.el7 1.0-1.el7_9 1.0-2.p01.ky10 1.0-10 1.0^git1-1 1.0a-1 1.0.1-1 1.10-1 1:0.1-1",
	} {
		list := strings.Fields(rising)
		for i, a := range list {
			for j, b := range list {
				if got := format.Compare(a, b); got != cmp.Compare(i, j) {
					t.Errorf("%s: %s against %s: %d", format, a, b, got)
				}
			}
		}
	}
}

func FuzzCompare(f *testing.F) {
	f.Add("1:1.0~a^b-1", "1.0-01")
	f.Fuzz(func(t *testing.T, a, b string) {
		for _, format := range []Format{Deb, RPM} {
			if format.Compare(a, b) != -format.Compare(b, a) || format.Compare(a, a) != 0 {
				t.Errorf("%s has no order for %q and %q", format, a, b)
			}
		}
	})
}

// upgrades wants a system with portal 1.0-1.
func upgrades(t *testing.T, root string, build func(t testing.TB, name, version string) string) {
	m, newer := Find(root), build(t, "portal", "1.1-1")
	if content, _ := os.ReadFile(newer); FormatOf(content) != m.Format {
		t.Errorf("the file is not taken for %q", m.Format)
	}
	for _, c := range []struct{ file, name, version, refusal string }{
		{newer, "portal", "2.0-1", "the file holds"},
		{build(t, "other", "1.1-1"), "other", "1.1-1", "nothing new"},
		{newer, "portal", "1.1-1", ""},
		{newer, "portal", "1.1-1", "not older"},
	} {
		if err := m.Upgrade(t.Context(), c.file, c.name, c.version); (err == nil) != (c.refusal == "") ||
			err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s %s: %v, want %q", c.name, c.version, err, c.refusal)
		}
	}
	if owners, err := m.Owners(t.Context(),
		[]string{
			"/sbin/portal", "/bin/x",
		}); err != nil || owners["/sbin/portal"] != "portal" || owners["/bin/x"] != "" {
		t.Errorf("owners: %v, %v", owners, err)
	}
}

func TestDpkg(t *testing.T) { upgrades(t, agenttest.System(t, "portal", "1.0-1"), agenttest.Deb) }

func TestRPM(t *testing.T) {
	testenv.Root(t) // packages are installed into a directory of the test
	testenv.Programs(t, "rpmbuild")
	do := func(command ...string) {
		if err := runCommand(t.Context(), command, func([]byte) {}); err != nil {
			t.Fatal(err)
		}
	}
	build := func(t testing.TB, name, version string) string {
		dir := t.TempDir()
		agenttest.Write(t, dir, 0o644, map[string]string{
			"spec": "Name: " + name + "\nVersion: " + strings.TrimSuffix(version, "-1") +
				"\nRelease: 1\nSummary: s\nLicense: none\nBuildArch: noarch\n%description\n%files\n/usr/sbin/" + name +
				"\n",
			"tree/usr/sbin/" + name: version,
		})
		do("rpmbuild", "-bb", "--nodeps", "--define", "_topdir "+dir, "--dbpath", dir, "--buildroot", dir+"/tree",
			dir+"/spec")
		return filepath.Join(dir, "RPMS/noarch", name+"-"+version+".noarch.rpm")
	}
	root := t.TempDir()
	do("rpm", "--root", root, "--dbpath", "/var/lib/rpm", "--install", build(t, "portal", "1.0-1"))
	upgrades(t, root, build)
}
