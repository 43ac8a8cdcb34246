package cli

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/auth/enrol"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/format"
)

// killed is a node that takes logs over HTTP and is killed again and again.
type killed struct {
	t       *testing.T
	program string
	data    string
	url     string
	cmd     *exec.Cmd
	kill    func() // kills the running node and its engines

	mu    sync.Mutex
	acked map[string]bool // lines for which a sender has its yes
	sent  int
}

// TestNothingAcknowledgedIsLost kills a node at 20 random moments while four senders push logs, every other time with
// the engines of its store. Every line that was acknowledged is in the journal, and at last in the store, once.
func TestNothingAcknowledgedIsLost(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node 21 times")
	}
	k := newKilled(t)
	random := testenv.Random(t)
	for round := range 20 {
		k.start()
		senders, ctx := sync.WaitGroup{}, t.Context()
		for range 4 {
			senders.Go(func() { k.send(ctx) })
		}
		<-time.After(time.Duration(random.IntN(400)) * time.Millisecond)
		if round%2 == 0 {
			k.killNodeAlone()
		} else {
			k.kill()
		}
		senders.Wait() // each ends when nobody answers
	}
	k.start()
	t.Logf("%d of %d lines were acknowledged", len(k.acked), k.sent)
	if len(k.acked) < 100 {
		t.Errorf("only %d lines were acknowledged: this shows nothing", len(k.acked))
	}
	taken := k.inJournal()
	k.compare("the journal", taken)
	k.stored()
	k.compare("the store", k.inStore())
	if err := k.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := k.cmd.Wait(); err != nil {
		t.Errorf("the node ends with %v", err)
	}
}

func newKilled(t *testing.T) *killed {
	t.Helper()
	dir := t.TempDir()
	k := &killed{t: t, program: filepath.Join(dir, "fengsui"), data: filepath.Join(dir, "d"), acked: map[string]bool{}}
	self, err := os.Executable()
	if err == nil {
		err = os.Link(self, k.program) // by that name it is the program: see TestMain
	}
	if err != nil {
		t.Skipf("the program cannot be made here: %v", err)
	}
	udp, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	k.url = "http://" + tcp.Addr().String() + "/"
	inputs := fmt.Sprintf("\ninputs:\n  - type: http\n    name: push\n    listen: %s\n    tls: false\n", tcp.Addr())
	if err := errors.Join(udp.Close(), tcp.Close()); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command(k.program, "node", "init", "--data", k.data, "--site", "440000", "--node", "n1",
		"--listen", udp.LocalAddr().String()).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	f, err := os.OpenFile(filepath.Join(k.data, "fengsui.yaml"), os.O_APPEND|os.O_WRONLY, 0)
	if err == nil {
		_, err = f.WriteString(inputs)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// start returns when the node takes logs.
func (k *killed) start() {
	k.t.Helper()
	k.cmd = exec.Command(k.program, "node", "run", "--data", k.data)
	k.kill = testenv.StartKillable(k.t, k.cmd)
	k.until("the node takes logs", func() bool {
		c, err := net.Dial("tcp", strings.Trim(k.url, "htp:/"))
		return err == nil && c.Close() == nil
	})
}

// killNodeAlone leaves the engines to write their last rows, possibly while the next node starts.
func (k *killed) killNodeAlone() {
	_ = k.cmd.Process.Kill()
	_ = k.cmd.Wait() // it was killed
}

func (k *killed) until(what string, is func() bool) {
	k.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !is(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			k.t.Fatalf("waited in vain until %s", what)
		}
	}
}

// send pushes three lines after the other until nobody answers.
func (k *killed) send(ctx context.Context) {
	client := http.Client{Transport: &http.Transport{}, Timeout: time.Minute}
	defer client.CloseIdleConnections()
	for {
		k.mu.Lock()
		var lines []string
		for range 3 {
			k.sent++
			lines = append(lines, fmt.Sprintf("line-%d-of-many", k.sent))
		}
		k.mu.Unlock()
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, k.url,
			strings.NewReader(strings.Join(lines, "\n")+"\n"))
		if err != nil {
			k.t.Error(err)
			return
		}
		r.Header.Set("Content-Type", "text/plain")
		answer, err := client.Do(r)
		if err != nil {
			return
		}
		_, err = io.Copy(io.Discard, answer.Body)
		_ = answer.Body.Close()
		if answer.StatusCode/100 != 2 {
			k.t.Errorf("the node answers %s", answer.Status)
			return
		}
		if err != nil {
			return
		}
		k.mu.Lock()
		for _, l := range lines {
			k.acked[l] = true
		}
		k.mu.Unlock()
	}
}

func (k *killed) inJournal() map[string]int {
	k.t.Helper()
	found := map[string]int{}
	cred, err := enrol.Load(k.data, nil)
	if err != nil {
		k.t.Fatal(err)
	}
	err = wal.Follow(k.t.Context(), filepath.Join(k.data, format.EventsDir), cred.Sealer, 1<<40, false,
		func(b *event.Batch) error {
			var e event.Event
			for i := range b.Len() {
				b.Event(i, &e)
				found[e.Text(event.EventOriginal)]++
			}
			return nil
		})
	if err != nil {
		k.t.Fatal(err)
	}
	return found
}

// stored returns when the store is safe with everything.
func (k *killed) stored() {
	k.t.Helper()
	c := api.NewClient(filepath.Join(k.data, api.SocketName))
	k.until("the store has everything", func() bool {
		s, err := c.Status(k.t.Context())
		if err != nil {
			return false
		}
		waiting := uint64(1)
		for _, a := range s.Events.Classes {
			if a.Class == "logs" && a.Taken > 0 {
				waiting = a.Waiting
			}
			if !a.Balanced || a.Refused+a.Missed > 0 {
				k.t.Fatalf("%+v", a)
			}
		}
		return waiting == 0
	})
}

func (k *killed) inStore() map[string]int {
	k.t.Helper()
	client := http.Client{
		Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			dir, err := os.Open(filepath.Join(k.data, "store", "logs")) // a socket's path may not be long
			if err != nil {
				return nil, err
			}
			defer dir.Close()
			return (&net.Dialer{}).DialContext(ctx, "unix", fmt.Sprintf("/proc/self/fd/%d/engine.sock", dir.Fd()))
		}},
	}
	answer, err := client.PostForm("http://engine/select/logsql/query",
		url.Values{"query": {"* | fields event.original"}})
	if err != nil {
		k.t.Fatal(err)
	}
	defer answer.Body.Close()
	found := map[string]int{}
	for s := bufio.NewScanner(answer.Body); s.Scan(); {
		var row struct {
			Line string `json:"event.original"`
		}
		if err := json.Unmarshal(s.Bytes(), &row); err != nil {
			k.t.Fatal(err)
		}
		found[row.Line]++
	}
	return found
}

func (k *killed) compare(where string, found map[string]int) {
	k.t.Helper()
	lost, twice := 0, 0
	for line := range k.acked {
		if found[line] == 0 {
			lost++
		}
	}
	for _, n := range found {
		if n > 1 {
			twice++
		}
	}
	if lost+twice > 0 {
		k.t.Errorf("%s lacks %d of %d acknowledged lines, and has %d of %d more than once", where, lost, len(k.acked),
			twice, len(found))
	}
}
