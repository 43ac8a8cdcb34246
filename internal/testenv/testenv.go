// Package testenv lets a test declare its requirements beyond Go: other programs, servers, root or namespaces.
//
// Such a test is skipped if a requirement is missing. `make test` always skips all of them, even for root. `make
// test-system` runs them, and treats a skip as a failure. The package also finds outside data, and seeds random inputs.
package testenv

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Variable is the environment variable that `make test` sets to "off" to skip system tests, and .ci/run to "required".
// It has no FENGSUI_ prefix, because a node rejects unknown variables with that prefix.
const Variable = "SYSTEM_TESTS"

// System marks a system test. needs describes its requirement, such as "namespaces".
func System(t testing.TB, needs string) {
	t.Helper()
	if os.Getenv(Variable) == "off" {
		t.Skip("needs " + needs)
	}
}

// IsSystemRequired reports whether the machine must grant what system tests need, such as the right to capture.
func IsSystemRequired() bool { return os.Getenv(Variable) == "required" }

// Slow marks a test that `make test` leaves to `make test-all`, unless its package has changed.
func Slow(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("is slow: make test-all runs it")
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

// Go prepares a run of the go command with the flags of the shipped program, so that it reuses the build cache.
func Go(t testing.TB, verb string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), "go", append([]string{verb, "-trimpath"}, args...)...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	return cmd
}

// DependOn makes the test's cached result depend on the source of the packages and of all that they import from this
// module. A test needs it if another process, such as the go command, reads source that the test does not import.
func DependOn(t testing.TB, packages ...string) {
	t.Helper()
	const format = `{{if and .Module .Module.Main}}{{.Dir}}{{"\n"}}{{.Module.GoMod}}{{end}}`
	out, err := Go(t, "list", append([]string{"-deps", "-test", "-f", format}, packages...)...).Output()
	if err != nil {
		t.Fatalf("list the imports of %v: %v", packages, err)
	}
	// The go command records what a test opens. For a directory, that includes the sizes and times of its files.
	for path := range strings.Lines(string(out)) {
		f, err := os.Open(strings.TrimSuffix(path, "\n"))
		if err != nil {
			t.Fatal(err)
		}
		f.Close()
	}
}
