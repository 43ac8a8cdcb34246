package detect

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/capture/source"
	"fengsui/internal/testenv"
)

// offloadEnv says what a process of TestOffloading is: "wire" has a network of its own, "peer" another one, with a
// server.
const offloadEnv = "FENGSUI_TEST_OFFLOAD"

// child runs a test of this program in network namespaces of its own.
func child(t *testing.T, role, test string, flags uintptr) *exec.Cmd {
	t.Helper()
	cmd := exec.Command("/proc/self/exe", "-test.run", "^"+test+"$", "-test.v", "-test.timeout", "2m")
	cmd.Env = append(os.Environ(), offloadEnv+"="+role)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: flags, Pdeathsig: syscall.SIGKILL}
	if flags&syscall.CLONE_NEWUSER != 0 {
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}}
	}
	return cmd
}

// TestOffloading: on a wire with the kernel's ordinary offloading, where checksums are left to the card and segments
// are merged, every attack is seen, also when the clock is set back by an hour amid a flow.
func TestOffloading(t *testing.T) {
	testenv.System(t, "namespaces")
	testenv.Programs(t, "ip")
	cmd := child(t, "wire", "TestInsideOffloading", syscall.CLONE_NEWUSER|syscall.CLONE_NEWNET)
	out, err := cmd.CombinedOutput()
	if err != nil && cmd.ProcessState == nil {
		if testenv.IsSystemRequired() {
			t.Fatal(err)
		}
		t.Skipf("no namespaces here: %v", err)
	}
	if err != nil || !strings.Contains(string(out), "--- PASS: TestInsideOffloading") {
		t.Errorf("%v\n%s", err, out)
	}
}

func ip(t *testing.T, args string) {
	t.Helper()
	if out, err := exec.Command("ip", strings.Fields(args)...).CombinedOutput(); err != nil {
		t.Fatalf("ip %s: %v: %s", args, err, out)
	}
}

// TestOffloadPeer is the server at the other end of the wire.
func TestOffloadPeer(t *testing.T) {
	if os.Getenv(offloadEnv) != "peer" {
		t.Skip("runs inside TestOffloading")
	}
	_, _ = io.ReadAll(os.Stdin) // until the wire's end has been given to us
	ip(t, "link set lo up")
	ip(t, "addr add 10.9.0.2/24 dev fs1")
	ip(t, "link set fs1 up")
	l, err := net.Listen("tcp", "10.9.0.2:80")
	if err != nil {
		t.Fatal(err)
	}
	fmt.Println("listening")
	filler := strings.Repeat("nothing to see here ", 20_000)
	err = http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { //nolint:gosec // a test's server
		_, _ = io.WriteString(w, filler+"uid=0(root)") // who hangs up is the client's business
	}))
	t.Fatal(err) // it is killed before
}

// setBack sets the clock back by an hour after some frames.
type setBack struct {
	source.Source
	after   uint64
	largest int
	sound   int
}

func (s *setBack) Run(ctx context.Context, emit func(*source.Frame) error) error {
	return s.Source.Run(ctx, func(f *source.Frame) error {
		if f.Number > s.after {
			f.Time = f.Time.Add(-time.Hour)
		}
		s.largest = max(s.largest, len(f.Data))
		if f.Sound {
			s.sound++
		}
		return emit(f)
	})
}

func TestInsideOffloading(t *testing.T) {
	if os.Getenv(offloadEnv) != "wire" {
		t.Skip("runs inside TestOffloading")
	}
	ip(t, "link add fs0 type veth peer name fs1")
	peer := child(t, "peer", "TestOffloadPeer", syscall.CLONE_NEWNET)
	stdin, err := peer.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := peer.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := peer.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = peer.Process.Kill() }()
	ip(t, fmt.Sprintf("link set fs1 netns %d", peer.Process.Pid))
	ip(t, "addr add 10.9.0.1/24 dev fs0")
	ip(t, "link set fs0 up")
	_ = stdin.Close()
	// the rest of what it prints does not matter
	for said := bufio.NewScanner(stdout); !strings.HasPrefix(said.Text(), "listening"); {
		if !said.Scan() {
			t.Fatalf("the peer says %q: %v", said.Text(), said.Err())
		}
	}
	const requests = 20
	rules := filepath.Join(t.TempDir(), "live.rules")
	if err := os.WriteFile(rules,
		[]byte(`alert http any any -> any any (msg:"asked"; http.uri; content:"/evil-marker"; sid:1;)
alert tcp any 80 -> any any (msg:"answered"; flow:established,to_client; content:"uid=0"; sid:2;)
`), 0o600); err != nil {
		t.Fatal(err)
	}
	s := &settings{rules: []string{rules}, externalNet: "any", iface: "fs0", workers: 1, validateChecksums: true}
	set, _, err := load(s)
	if err != nil {
		t.Fatal(err)
	}
	var out, log lines
	j, err := newJob(s, set, nil, &out, &log)
	if err != nil {
		t.Fatal(err)
	}
	src := &setBack{Source: source.Live("fs0", 1, source.LiveOptions{})[0], after: 200}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- j.newWorker().run(ctx, src) }()
	knock := time.NewTicker(50 * time.Millisecond)
	defer knock.Stop()
	for src.Counters().Frames == 0 { // until the ring is open
		if c, err := net.Dial("tcp", "10.9.0.2:81"); err == nil {
			_ = c.Close()
		}
		<-knock.C
	}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	patience := 1200 // ticks for all requests; a busy machine takes its time
	for i := range requests {
		r, err := client.Get("http://10.9.0.2/evil-marker")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			t.Fatal(err)
		}
		_ = r.Body.Close()
		// The kernel drops packets if the worker falls behind, so the next request waits for it.
		for ; patience > 0 && strings.Count(out.String(), "answered") <= i; patience-- {
			<-knock.C
		}
	}
	stop()
	if err := <-done; err != nil {
		t.Error(err)
	}
	for _, what := range []string{"asked", "answered"} {
		if n := strings.Count(out.String(), what); n != requests {
			t.Errorf("%d of %d alerts %q\n%s", n, requests, what, log.String())
		}
	}
	if src.largest < 10_000 || src.sound == 0 {
		t.Errorf("the wire does not offload: the largest packet had %d bytes, %d had their checksum left open",
			src.largest, src.sound)
	}
	t.Logf("packets of up to %d bytes, %d without a checksum", src.largest, src.sound)
}
