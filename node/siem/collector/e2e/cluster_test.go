package e2e_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// cli runs a command at the node and returns what it prints.
func (n *node) cli(args ...string) ([]byte, error) {
	cmd := exec.Command(n.binary, args...)
	cmd.Env = append(os.Environ(), "FENGSUI_DATA="+n.data)
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%s: %w: %s", args[0], err, exit.Stderr)
	}
	return out, err
}

func (n *node) must(args ...string) []byte {
	n.t.Helper()
	out, err := n.cli(args...)
	if err != nil {
		n.t.Fatal(err)
	}
	return out
}

// configure makes a node, and returns a function that sets the end of its configuration.
func (n *node) configure(args ...string) func(text string) {
	n.must(append([]string{"node", "init", "--data", n.data, "--listen", free(n.t)}, args...)...)
	file := filepath.Join(n.data, "fengsui.yaml")
	base, err := os.ReadFile(file)
	return func(text string) {
		if err := errors.Join(err, os.WriteFile(file, []byte(string(base)+"\n"+text+"\n"), 0o600)); err != nil {
			n.t.Fatal(err)
		}
	}
}

// killable starts the program, and returns what kills it together with its engines.
func killable(t *testing.T, name string, args ...string) (kill func()) {
	cmd := exec.Command(program(t), args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	run(t, name, cmd)
	kill = sync.OnceFunc(func() { syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) })
	t.Cleanup(kill)
	return kill
}

// tally is what a search finds of the lines with a word.
type tally struct {
	lines    int
	complete bool
	answer   string
}

func (n *node) tally(word, function string) (found tally, err error) {
	out, err := n.cli("query", word+" | stats "+function+" lines", "--in", "logs", "--scope", "site", "--json", "--partial")
	var r struct {
		Complete bool
		Events   []map[string]string
	}
	if err == nil {
		err = json.Unmarshal(out, &r)
	}
	if len(r.Events) == 1 {
		found.lines, _ = strconv.Atoi(r.Events[0]["lines"])
	}
	found.complete, found.answer = r.Complete, string(out)
	return found, err
}

// groupLines is how many lines share a word: as many as the engine can tell apart in its memory.
const groupLines = 50_000

// sendLogs posts numbered lines at a rate until stop is called. Each is sent once, so that any double is the node's.
func sendLogs(t *testing.T, address string, rate int) (acknowledged *atomic.Int64, stop func()) {
	const senders = 4
	acknowledged = &atomic.Int64{}
	batch, done, began := max(1, rate/20), make(chan struct{}), time.Now()
	var next atomic.Int64
	var running sync.WaitGroup
	for range senders {
		running.Go(func() {
			for client := (http.Client{Timeout: patience}); ; {
				first := int(next.Add(int64(batch))) - batch
				select {
				case <-done:
					return
				case <-time.After(time.Until(began.Add(time.Duration(first) * time.Second / time.Duration(rate)))):
				}
				var body []byte
				for i := first; i < first+batch; i++ {
					body = fmt.Appendf(body,
						"<38>1 - web%02d app - - - clusterproof group%d line %d: GET /portal/item/%d from 10.6.%d.%d "+
							"answered 200 in %d ms\n", i%40, i/groupLines, i, i*7919%100003, i>>8&255, i&255, i%900)
				}
				answer, err := client.Post("http://"+address+"/", "text/plain", bytes.NewReader(body))
				if err != nil {
					t.Errorf("send logs: %v", err)
					return
				}
				io.Copy(io.Discard, answer.Body)
				if answer.Body.Close(); answer.StatusCode/100 == 2 {
					acknowledged.Add(int64(batch))
				} else if answer.StatusCode != http.StatusTooManyRequests {
					t.Errorf("send logs: %s", answer.Status)
					return
				}
			}
		})
	}
	stop = sync.OnceFunc(func() { close(done); running.Wait() })
	t.Cleanup(stop)
	return acknowledged, stop
}

// CLUSTER_RATE is the lines a second, and CLUSTER_PHASE the seconds' worth of them between two steps. From 20 on, the
// node's journal has let go of what the killed storage node lost before that is back.
func TestStorageNodeIsAddedAndAnotherKilledUnderLoad(t *testing.T) {
	n := &node{t: t, binary: program(t), data: filepath.Join(t.TempDir(), "node")}
	rate, _ := strconv.Atoi(cmp.Or(os.Getenv("CLUSTER_RATE"), "500"))
	seconds, _ := strconv.Atoi(cmp.Or(os.Getenv("CLUSTER_PHASE"), "2"))
	dir, input, metrics, nodes := t.TempDir(), free(t), free(t), []string{free(t), free(t), free(t)}
	n.must("store", "key", dir+"/key")
	serve := func(i int) (kill func()) {
		return killable(t, fmt.Sprint("storage", i), "store", "serve", "--dir", fmt.Sprint(dir, "/", i),
			"--key", dir+"/key", "--listen", nodes[i])
	}
	set := n.configure("--site", "440000", "--node", "n1")
	list := func(count int) {
		set(fmt.Sprintf("metrics: {listen: %q}\ninputs: [{type: http, listen: %q, tls: false}]\nstore: {key_file: %s/key, nodes: ['%s']}",
			metrics, input, dir, strings.Join(nodes[:count], "', '")))
	}
	up := func(want int) {
		t.Helper()
		wait(t, fmt.Sprint(want, " storage nodes"), func() error {
			if out, err := n.cli("store", "nodes", "-o", "jsonl"); bytes.Count(out, []byte(`"up":true`)) != want {
				return fmt.Errorf("%s: %w", out, err)
			}
			return nil
		})
	}
	kill := serve(0)
	serve(1)
	list(2)
	killable(t, "node", "node", "run", "--data", n.data)
	up(2)

	began := time.Now()
	acknowledged, stop := sendLogs(t, input, rate)
	phase := func() {
		t.Helper()
		for range seconds {
			enough := acknowledged.Load() + int64(rate)
			for limit := time.Now().Add(patience); acknowledged.Load() < enough; <-time.After(10 * time.Millisecond) {
				if time.Now().After(limit) {
					t.Fatal("logs are no longer acknowledged")
				}
			}
		}
	}
	phase()
	killAdded := serve(2)
	list(3)
	n.must("node", "reload")
	up(3)
	phase()
	kill()
	before, err := n.tally("clusterproof", "count()")
	if err != nil || before.complete || before.lines == 0 || !strings.Contains(before.answer, nodes[0]) {
		t.Fatalf("the answer right after the kill is not partial: %+v, %v", before, err)
	}
	wait(t, "degraded health", func() error {
		answer, err := (&http.Client{Timeout: patience}).Get("http://" + metrics + "/healthz")
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		if text, _ := io.ReadAll(answer.Body); !bytes.Contains(text, []byte("degraded")) ||
			!bytes.Contains(text, []byte("storage node "+nodes[0]+" is down")) {
			return errors.New(string(text))
		}
		return nil
	})
	phase()
	wait(t, "new lines at the other storage nodes", func() error {
		if now, err := n.tally("clusterproof", "count()"); now.lines < before.lines+rate/2 {
			return fmt.Errorf("%+v: %w", now, err)
		}
		return nil
	})
	serve(0)
	up(3)
	phase()
	stop()
	elapsed, sent := time.Since(began), int(acknowledged.Load())

	var found tally
	wait(t, "whole answer", func() (err error) {
		if found, err = n.tally("clusterproof", "count()"); err != nil || !found.complete || found.lines < sent {
			return fmt.Errorf("%d acknowledged, found %+v: %w", sent, found, err)
		}
		return nil
	})
	distinct := 0
	for group := range int(elapsed.Seconds()+1)*rate/groupLines + 1 {
		some, err := n.tally(fmt.Sprint("group", group), "count_uniq(event.original)")
		if distinct += some.lines; err != nil {
			t.Fatal(err)
		}
	}
	if found.lines != sent || distinct != sent {
		t.Errorf("%d acknowledged, %d distinct, found %+v", sent, distinct, found)
	}
	killAdded()
	rest, err := n.tally("clusterproof", "count()")
	if err != nil || rest.complete || rest.lines >= found.lines {
		t.Errorf("the added storage node has nothing: %+v, %v", rest, err)
	}
	t.Logf("%.0f lines a second for %.0f s: %d acknowledged, %d found, %d distinct; %d on the added storage node",
		float64(sent)/elapsed.Seconds(), elapsed.Seconds(), sent, found.lines, distinct, found.lines-rest.lines)
}

func TestPullingInputMovesWhenItsNodeIsKilled(t *testing.T) {
	binary := program(t)
	t.Parallel() // it mostly waits
	files, input := sshServer(t)
	var nodes [3]*node
	var kill func()
	state := func(i int, want string) {
		t.Helper()
		check := func() error {
			out, err := nodes[i].cli("node", "status", "--json")
			var s struct{ Inputs []struct{ State string } }
			if json.Unmarshal(out, &s); len(s.Inputs) != 1 || s.Inputs[0].State != want {
				return fmt.Errorf("%+v: %w", s, err)
			}
			return nil
		}
		// a takeover uses up most of one patience
		for limit := time.Now().Add(patience); check() != nil && time.Now().Before(limit); {
			<-time.After(time.Second)
		}
		wait(t, fmt.Sprintf("input %s at n%d", want, i), check)
	}
	for i := range nodes {
		nodes[i] = &node{t: t, binary: binary, data: filepath.Join(t.TempDir(), "node")}
		args, text := []string{
			"--site", "440000", "--node", "n0",
		}, "inputs:\n"+strings.Replace(input, "every: 1s", "every: 1s, failover: true", 1)
		if i > 0 {
			args = []string{
				"--invite",
				write(t, "token", string(nodes[0].must("node", "invite", fmt.Sprint("n", i))), 0o600),
			}
		}
		if i == 2 {
			text = "" // it only votes
		}
		nodes[i].configure(args...)(text)
		if end := killable(t, fmt.Sprint("n", i), "node", "run", "--data", nodes[i].data); i == 0 {
			kill = end
			state(0, "running")
		}
	}
	state(1, "standby")
	wait(t, "three voters", func() error {
		out, err := nodes[0].cli("node", "status", "--json")
		if bytes.Count(bytes.ReplaceAll(out, []byte(" "), nil), []byte(`"voter":true`)) < 3 {
			return fmt.Errorf("fewer: %w", err)
		}
		return nil
	})
	log, err := os.Create(files + "/app.log")
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	taken := func(i int, word string) int {
		out, _ := nodes[i].cli("store", "tail", "--last", "1000", "--stop", "--json", word)
		return bytes.Count(out, []byte("\n"))
	}
	add := func(word string) {
		for i := range 50 {
			fmt.Fprintf(log, "%s line %d\n", word, i)
		}
	}
	read := func(i int, word string) {
		t.Helper()
		wait(t, fmt.Sprintf("lines %s at n%d", word, i), func() error {
			if n := taken(i, word); n != 50 {
				return fmt.Errorf("it has %d", n)
			}
			return nil
		})
	}
	add("first")
	read(0, "first")
	observed := func(i int) int64 {
		out, _ := nodes[i].cli("node", "status", "--json")
		var s struct {
			Limits []struct {
				Key  string
				Used int64
			}
		}
		_ = json.Unmarshal(out, &s) // asked again
		for _, l := range s.Limits {
			if l.Key == "limits.observations" {
				return l.Used
			}
		}
		return 0
	}
	wait(t, "n1 gets positions", func() error { // copying to a node begins up to five seconds after it has joined
		if owner, standby := observed(0), observed(1); owner == 0 || standby != owner {
			return fmt.Errorf("it has %d of %d bytes of observations", standby, owner)
		}
		return nil
	})
	add("second") // a later look, so the position behind the first lines is old
	read(0, "second")
	kill()
	add("third")
	state(1, "running")
	read(1, "third")
	killable(t, "n0-again", "node", "run", "--data", nodes[0].data)
	state(1, "standby")
	state(0, "running")
	add("fourth")
	read(0, "fourth")
	if again := [3]int{taken(1, "first"), taken(0, "third"), taken(1, "fourth")}; again != [3]int{} {
		t.Errorf("lines were read twice: %v", again)
	}
}
