package testenv

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Server is the directory into which deploy/unpack has unpacked a server's Debian packages. Servers are never
// installed.
type Server string

// Unpacked marks a test that needs the named server, and returns its directory under .cache/servers in the checkout. It
// skips the test if the server is missing.
func Unpacked(t testing.TB, name string) Server {
	t.Helper()
	System(t, "the server "+name) // skips the test if system tests are switched off
	s := Server(filepath.Join(findCheckout(t), ".cache", "servers", name))
	if _, err := os.Stat(s.Runner()); err != nil {
		t.Skipf("needs the server %s, which is not unpacked (deploy/unpack %[1]s)", name)
	}
	return s
}

// Runner is a script that runs its arguments with the server's programs and libraries on the search paths.
func (s Server) Runner() string { return filepath.Join(string(s), "run") }

// Command prepares a run of one of the server's programs. The process is the program itself, so signals reach it.
func (s Server) Command(program string, args ...string) *exec.Cmd {
	return exec.Command(s.Runner(), append([]string{program}, args...)...)
}

// WorldAccessible returns the server in a directory that other users can enter. It makes a copy if the checkout is in a
// private directory.
func (s Server) WorldAccessible(t testing.TB) Server {
	t.Helper()
	accessible := true
	for dir := string(s); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		info, err := os.Stat(dir)
		accessible = accessible && err == nil && info.Mode()&0o001 != 0
	}
	if accessible {
		return s
	}
	dir, err := os.MkdirTemp("", "fengsui-server") // another user cannot enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	// Try hard links first, and fall back to a real copy.
	const script = `{ cp -al "$0/." "$1" || cp -a --remove-destination "$0/." "$1"; } && chmod 755 "$1"`
	if out, err := exec.Command("sh", "-c", script, string(s), dir).CombinedOutput(); err != nil {
		t.Fatalf("copy %s: %v: %.500s", s, err, out)
	}
	return Server(dir)
}
