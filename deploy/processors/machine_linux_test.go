package processors

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"syscall"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

const (
	// waitTimeout allows for an emulated processor on a busy machine.
	waitTimeout = 10 * time.Minute

	parentSite    = "440100"
	childSite     = "440106"
	parentAddress = "10.30.0.1"
)

// runIsolated runs the calling test again as the first process of new namespaces, and calls test there. The test reaches
// no other machine, and all that it starts ends with it.
func runIsolated(t *testing.T, test func()) {
	if os.Getenv("E2E_BINARY") == "" || os.Getenv("E2E_CROSS") == "" || runtime.GOARCH != "amd64" {
		t.Skip("needs the programs for x86-64 and for the emulated processor (make e2e NAME=arm64, loong64 or riscv64)")
	}
	testenv.Root(t)
	if os.Getpid() == 1 {
		if err := syscall.Mount("proc", "/proc", "proc", 0, ""); err != nil {
			t.Fatal(err)
		}
		test()
		return
	}
	self := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", "^"+t.Name()+"$")
	self.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWPID | syscall.CLONE_NEWNET,
		Unshareflags: syscall.CLONE_NEWNS, // Go also makes all mounts private
		Pdeathsig:    syscall.SIGKILL,
	}
	var output bytes.Buffer
	self.Stdout = io.MultiWriter(&output, t.Output())
	self.Stderr = self.Stdout
	if err := self.Run(); err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(output.Bytes(), []byte("--- PASS: "+t.Name()+" ")) {
		t.Fatal("the test was skipped in its namespaces, want it to pass")
	}
}

// machine runs shell scripts in a folder that holds the sample capture and rules. In them, `fengsui` is the build for
// the machine's processor.
type machine struct {
	t       *testing.T
	execute func(script string) (output string, err error)
}

// newLocalMachine returns a machine on this kernel, on which the given shell words start the program.
func newLocalMachine(t *testing.T, program string) machine {
	dir := t.TempDir()
	m := machine{t: t, execute: func(script string) (string, error) {
		cmd := exec.Command("sh", "-ec", fmt.Sprintf("fengsui() { %s \"$@\"; }\n%s", program, script)) //nolint:noctx // the namespace ends it
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "FENGSUI_DATA="+dir+"/node", "FENGSUI_LANG=en")
		out, err := cmd.CombinedOutput()
		return string(out), err
	}}
	if err := os.CopyFS(dir, os.DirFS("../../node/infra/sampledata")); err != nil {
		t.Fatal(err)
	}
	return m
}

// startParent starts a site on x86-64, which issues the sample rules.
func startParent(t *testing.T) machine {
	parent := newLocalMachine(t, `"$E2E_BINARY"`)
	parent.run("ip link set lo up; ip address add " + parentAddress + " dev lo")
	parent.run("fengsui node init --site " + parentSite + " --node n1 --listen " + parentAddress + ":7400")
	parent.startNode()
	parent.run("fengsui policy issue ruleset sample demo.rules")
	return parent
}

// enrolBelow creates the machine's node, with the given flags of `node init`.
func (m machine) enrolBelow(parent machine, flags string) {
	m.t.Helper()
	token := parent.run("fengsui site invite " + childSite + " --approve 2>/dev/null")
	m.run("printf %s '" + token + "' | fengsui node init --invite - --timeout 5m " + flags)
}

// startNode runs a local machine's node until the test ends.
func (m machine) startNode() {
	m.t.Helper()
	m.run("(exec >node.log 2>&1; fengsui node run || true; touch stopped) &")
	m.t.Cleanup(func() {
		if m.t.Failed() {
			m.t.Log(m.run("tail -n 50 node.log"))
		}
	})
	status := m.await("fengsui node status", `(?s)process (\d+)\nstate +running.* [1-9]\d* signatures`)
	m.t.Cleanup(func() {
		m.run("kill " + status[1])
		m.await("ls", `(?m)^stopped$`)
	})
}

// run runs a script that must succeed, and returns its output.
func (m machine) run(script string) string {
	m.t.Helper()
	output, err := m.execute(script)
	if err != nil {
		m.t.Fatalf("%s: %v\n%s", script, err, output)
	}
	return output
}

// await repeats a script, whatever its exit code, until its output matches a pattern. It returns the match and its groups.
func (m machine) await(script, pattern string) []string {
	m.t.Helper()
	want := regexp.MustCompile(pattern)
	ticker := time.NewTicker(2 * time.Second)
	defer ticker.Stop()
	for start := time.Now(); ; <-ticker.C {
		output, err := m.execute(script)
		if match := want.FindStringSubmatch(output); match != nil {
			m.t.Logf("%s: %.80q after %v", script, match[0], time.Since(start).Round(time.Second))
			return match
		}
		if time.Since(start) > waitTimeout {
			m.t.Fatalf("%s: want output that matches %q, got (error: %v)\n%s", script, pattern, err, output)
		}
	}
}
