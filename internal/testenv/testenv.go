// Package testenv lets a test say what it needs of the machine beyond Go: other programs, servers, root or namespaces.
//
// Such a test skips where something is missing. `make test` skips all of them, whoever runs it; `make test-system` runs
// them, and there a skip is a failure.
package testenv

import (
	"os"
	"os/exec"
	"testing"
)

// Variable is set to "off" by `make test`. It does not begin with FENGSUI_: a node refuses such variables that it does not know.
const Variable = "SYSTEM_TESTS"

// System marks a test that needs what the words say, such as "namespaces".
func System(t testing.TB, needs string) {
	t.Helper()
	if os.Getenv(Variable) == "off" {
		t.Skip("needs " + needs)
	}
}

// Root marks a test that needs root.
func Root(t testing.TB) {
	t.Helper()
	System(t, "root")
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
}

// Programs marks a test that runs these programs from PATH.
func Programs(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		System(t, name)
		if _, err := exec.LookPath(name); err != nil {
			t.Skipf("needs %s, which is not installed (make debian)", name)
		}
	}
}

// Go prepares a run of the go command with the flags of the shipped program, so that it finds its packages compiled.
func Go(t testing.TB, verb string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), "go", append([]string{verb, "-trimpath"}, args...)...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	return cmd
}
