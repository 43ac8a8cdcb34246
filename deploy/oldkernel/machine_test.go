//go:build linux

package main

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync"
	"syscall"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

const (
	binaryVariable = "E2E_BINARY"
	waitTimeout    = 2 * time.Minute
	ownAddress     = "10.30.0.1"
	peerAddress    = "10.30.0.2"
)

// The test program is also the command, which the tests start through a link named oldkernel.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "oldkernel" {
		main()
		return
	}
	os.Exit(m.Run())
}

// machine is a set of namespaces with a web server, and a cable (eth0) to a peer. In its shell commands, `fengsui` is
// the real program on an old kernel.
type machine struct {
	t   *testing.T
	dir string
}

// onMachine runs the calling test again as the first process of new namespaces, and calls test there. All that the
// test starts ends with that process.
func onMachine(t *testing.T, kernel string, test func(*machine)) {
	t.Helper()
	if os.Getenv(binaryVariable) == "" {
		t.Skip("needs the built program (make e2e NAME=old-kernels)")
	}
	testenv.Root(t)
	testenv.Programs(t, "ip", "nft", "curl")
	if os.Getpid() == 1 {
		test(newMachine(t, kernel))
		return
	}
	t.Parallel()
	self := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", "^"+t.Name()+"$")
	self.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWPID | syscall.CLONE_NEWNET,
		Unshareflags: syscall.CLONE_NEWNS, // Go also makes all mounts private
		Pdeathsig:    syscall.SIGKILL,
	}
	out, err := self.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
}

func newMachine(t *testing.T, kernel string) *machine {
	m := &machine{t: t, dir: t.TempDir()}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", m.dir+":"+os.Getenv("PATH"))
	t.Setenv("FENGSUI_DATA", filepath.Join(m.dir, "node"))
	t.Setenv("FENGSUI_LANG", "en")
	m.run(fmt.Sprintf(`
		mount -t proc proc /proc
		mount -t tmpfs run /run
		ln -s %q oldkernel
		printf '#!/bin/sh\nexec oldkernel %s "$%s" "$@"\n' >fengsui && chmod +x fengsui
		ip link set lo up
		ip netns add peer
		ip link add eth0 up type veth peer name eth0 netns peer
		ip address add %s/24 dev eth0
		ip -n peer link set eth0 up
		ip -n peer address add %s/24 dev eth0`, self, kernel, binaryVariable, ownAddress, peerAddress))
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", ownAddress+":80")
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{
		Listener: listener,
		Config:   &http.Server{Handler: http.NotFoundHandler(), ReadHeaderTimeout: waitTimeout},
	}
	server.Start()
	t.Cleanup(server.Close)
	return m
}

func (m *machine) command(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-ec", script) //nolint:noctx // the namespace ends it
	cmd.Dir = m.dir
	return cmd
}

// run runs a script that must succeed, and returns its output.
func (m *machine) run(script string) string {
	m.t.Helper()
	out, err := m.command(script).CombinedOutput()
	if err != nil {
		m.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// await repeats a script, whatever its exit code, until its output matches a regular expression.
func (m *machine) await(script, pattern string) {
	m.t.Helper()
	want := regexp.MustCompile(pattern)
	ticker := time.NewTicker(500 * time.Millisecond)
	defer ticker.Stop()
	for deadline := time.Now().Add(waitTimeout); ; <-ticker.C {
		out, err := m.command(script).CombinedOutput()
		if want.Match(out) {
			m.t.Logf("%s: %s", script, want.Find(out))
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("%s does not print %q: %v\n%s\n%s", script, pattern, err, out, m.run("tail -n 30 *.log"))
		}
	}
}

// start runs a command in the background, with its output in NAME.log. stop ends it and waits.
func (m *machine) start(name, command string) (stop func()) {
	m.t.Helper()
	cmd := m.command(fmt.Sprintf("%s >>%s.log 2>&1", command, name))
	if err := cmd.Start(); err != nil {
		m.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
			m.t.Errorf("stop the %s: %v", name, err)
		}
		if err := cmd.Wait(); err != nil {
			m.t.Errorf("the %s has ended with %v", name, err)
		}
	})
	m.t.Cleanup(stop)
	return stop
}

// awaitPeer waits until a request of the peer to the web server is answered, or until it is not.
func (m *machine) awaitPeer(answered bool) {
	m.t.Helper()
	status := "000"
	if answered {
		status = "404"
	}
	m.await("ip netns exec peer curl --noproxy '*' -s -m 1 -o /dev/null -w '%{http_code}' http://"+ownAddress, status)
}
