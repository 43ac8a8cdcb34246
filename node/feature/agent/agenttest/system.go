// Package agenttest creates a fake system root in a directory for tests, with packages that the real dpkg can install
// there.
package agenttest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"fengsui/internal/testenv"
)

// Write puts files, by their paths, under root.
func Write(t testing.TB, root string, mode os.FileMode, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), mode); err != nil {
			t.Fatal(err)
		}
	}
}

func control(name, version string) string {
	return fmt.Sprintf("Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: a test\nDescription: of a test\n",
		name, version)
}

// System returns the root of a Debian 12 with one package, which owns /usr/sbin/NAME.
func System(t testing.TB, name, version string) string {
	t.Helper()
	testenv.Root(t) // skips the test unless it runs as root; packages are installed only into the test's directory
	testenv.Programs(t, "dpkg")
	root := t.TempDir()
	Write(t, root, 0o644, map[string]string{
		"etc/os-release":                      "ID=debian\nVERSION_ID=\"12\"\nPRETTY_NAME=\"Debian 12\"\n",
		"usr/sbin/" + name:                    version,
		"var/log/dpkg.log":                    "",
		"var/lib/dpkg/status":                 control(name, version) + "Status: install ok installed\n",
		"var/lib/dpkg/info/" + name + ".list": "/usr/sbin/" + name + "\n",
	})
	return root
}

// Deb builds a package like the one that System installs, and returns its path.
func Deb(t testing.TB, name, version string) string {
	t.Helper()
	tree := filepath.Join(t.TempDir(), name)
	Write(t, tree, 0o644, map[string]string{"DEBIAN/control": control(name, version), "usr/sbin/" + name: version})
	if out, err := exec.CommandContext(t.Context(), "dpkg-deb", "-Znone",
		"--build", tree).CombinedOutput(); err != nil {
		t.Fatalf("dpkg-deb: %v: %s", err, out)
	}
	return tree + ".deb"
}
