package sandbox

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"fengsui/internal/testenv"
)

func TestMain(m *testing.M) {
	Enter()
	switch append(os.Args, "")[1] {
	case "self", "glutton":
		if err := Self(Limits{Memory: 512 << 20}); err != nil {
			panic(err)
		}
		if os.Args[1] == "glutton" {
			runtime.KeepAlive(make([]byte, 1<<30))
		}
		runtime.GC()
		fallthrough
	case "try":
		_, read := os.ReadFile("/etc/passwd")
		_, dial := net.Dial("tcp", os.Args[2])
		pid, _ := strconv.Atoi(os.Args[3])
		fmt.Printf("read %v, dial %v, signal %v, start %v", read == nil, dial == nil, syscall.Kill(pid, 0) == nil,
			exec.Command("true").Run() == nil)
		syscall.Exit(0)
	case "climb":
		nested := exec.Command("true")
		nested.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER}
		_, keys := unix.KeyctlGetKeyringID(unix.KEY_SPEC_USER_KEYRING, false)
		_, local := os.Stat("/usr/local/etc")
		fmt.Printf("namespace %v, keys %v, local %v", nested.Run() == nil, keys == nil, local == nil)
		syscall.Exit(0)
	case "user":
		cmd, _ := Command(context.Background(), Limits{}, "sh",
			"-c", "grep CapEff /proc/self/status; test -e /etc/passwd || echo hidden")
		out, err := cmd.CombinedOutput()
		fmt.Print(string(out), err)
		syscall.Exit(0)
	}
	os.Exit(m.Run())
}

func TestAChildReachesNothing(t *testing.T) {
	testenv.System(t, "namespaces")
	inside, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer inside.Close()
	addr, pid := inside.Addr().String(), strconv.Itoa(os.Getpid())
	cell, err := Command(t.Context(), Limits{}, os.Args[0], "try", addr, pid)
	if err != nil {
		t.Fatal(err)
	}
	user := SelfCommand(t.Context(), "user")
	if os.Geteuid() == 0 {
		user.SysProcAttr.Credential = &syscall.Credential{Uid: 4242, Gid: 4242}
	}
	for want, cmd := range map[string]*exec.Cmd{
		"read true, dial true, signal true, start true":     SelfCommand(t.Context(), "try", addr, pid),
		"read false, dial false, signal false, start true":  cell,
		"read false, dial false, signal false, start false": SelfCommand(t.Context(), "self", addr, pid),
		"CapEff:\t0000000000000000\nhidden\n<nil>":          user,
	} {
		if out, err := cmd.CombinedOutput(); string(out) != want {
			t.Errorf("%v: %q, %v; want %q", cmd.Args[1:], out, err, want)
		}
	}
	if out, err := SelfCommand(t.Context(), "glutton", addr,
		pid).CombinedOutput(); err == nil || strings.HasPrefix(string(out), "read") {
		t.Errorf("a child got a gigabyte: %s", out)
	}
}

func TestACellOffersNoFoothold(t *testing.T) {
	cell, err := Command(t.Context(), Limits{}, os.Args[0], "climb")
	if err != nil {
		t.Fatal(err)
	}
	if out, err := cell.CombinedOutput(); string(out) != "namespace false, keys false, local false" {
		t.Errorf("%s, %v", out, err)
	}
}

func TestASandboxStartsOnlySoManyProcesses(t *testing.T) {
	testenv.System(t, "namespaces")
	testenv.Programs(t, "dash") // gives up at the first fork that fails
	const script = `ulimit -H -p; i=0; while [ $i -lt 20 ]; do sleep 60 & i=$((i+1)); done; echo all started`
	for l, want := range map[int64]string{0: fmt.Sprint(tasksMax, "\nall started"), 10: "Cannot fork"} {
		cmd, err := Command(t.Context(), Limits{Tasks: l}, "dash", "-c", script)
		if err != nil {
			t.Fatal(err)
		}
		if out, err := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("with a limit of %d: %q, %v; want %q", l, out, err, want)
		}
	}
}
