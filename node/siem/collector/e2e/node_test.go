// Package e2e_test plays the senders of logs that Debian has against a node: `make e2e NAME=logs`.
package e2e_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// patience is how long anything may take on a machine that does other work as well.
const patience = 30 * time.Second

// node is a running node of the program under test.
type node struct {
	t      *testing.T
	binary string
	data   string
	at     map[string]string // where each input listens
}

// program names what is played against. Only the make target does, and it unpacks the senders and servers.
func program(t *testing.T) string {
	t.Helper()
	binary := os.Getenv("E2E_BINARY")
	if binary == "" {
		t.Skip("`make e2e NAME=logs` names the program to play against")
	}
	return binary
}

// open makes and starts a node with these inputs.
func open(t *testing.T, inputs string) *node {
	t.Helper()
	binary := program(t)
	n := &node{t: t, binary: binary, data: filepath.Join(t.TempDir(), "node"), at: map[string]string{}}
	if out, err := exec.Command(binary, "node", "init", "--data", n.data, "--site", "440000", "--node", "n1",
		"--listen", "127.0.0.1:0").CombinedOutput(); err != nil {
		t.Fatalf("init: %v\n%s", err, out)
	}
	f, err := os.OpenFile(filepath.Join(n.data, "fengsui.yaml"), os.O_APPEND|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = f.WriteString("\ninputs:\n" + inputs)
	}
	if err != nil {
		t.Fatal(err)
	}
	f.Close()
	run(t, "node", exec.Command(binary, "node", "run", "--data", n.data))
	wait(t, "the node's inputs", func() error {
		out, err := exec.Command(binary, "node", "status", "--data", n.data, "--json").Output()
		var s struct {
			Inputs []struct {
				Name, State string
				Listens     []string
			}
		}
		if err == nil {
			err = json.Unmarshal(out, &s)
		}
		for _, in := range s.Inputs {
			if in.State == "waiting" {
				return fmt.Errorf("%s waits", in.Name)
			}
			if len(in.Listens) > 0 {
				n.at[in.Name] = in.Listens[0]
			}
		}
		if listeners := strings.Count(inputs, "listen:"); len(n.at) < listeners {
			return fmt.Errorf("%d of %d inputs listen", len(n.at), listeners)
		}
		return err
	})
	return n
}

// port is where an input listens, without the address.
func (n *node) port(input string) string {
	_, port, err := net.SplitHostPort(n.at[input])
	if err != nil {
		n.t.Fatalf("input %s: %v", input, err)
	}
	return port
}

// find returns the first event of an input that holds a word.
func (n *node) find(t *testing.T, input, word string) map[string]any {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, n.binary, "store", "tail", "--data", n.data, "--last", "1000000", "--json", word,
		"fengsui.collector:="+input)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Wait() }() // it is told to stop
	defer cancel()
	lines := bufio.NewReader(out)
	line, err := lines.ReadBytes('\n')
	if err != nil {
		t.Fatalf("no event of input %s holds %s", input, word)
	}
	var e map[string]any
	if err := json.Unmarshal(line, &e); err != nil {
		t.Fatal(err)
	}
	return e
}

// run starts a program that lives as long as the test. What it says is shown when the test fails.
func run(t *testing.T, name string, cmd *exec.Cmd) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		t.Fatalf("start %s: %v", name, err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		timer := time.AfterFunc(patience, func() { _ = cmd.Process.Kill() })
		_ = cmd.Wait()
		timer.Stop()
		if text, err := os.ReadFile(log.Name()); err == nil && t.Failed() {
			t.Logf("%s said:\n%s", name, text[max(0, len(text)-4000):])
		}
	})
}

// wait returns when ready does without an error.
func wait(t *testing.T, what string, ready func() error) {
	t.Helper()
	waitUpTo(t, patience, 100*time.Millisecond, what, ready)
}

// waitUpTo is wait with a time limit and an interval of its own.
func waitUpTo(t *testing.T, timeout, interval time.Duration, what string, ready func() error) {
	t.Helper()
	limit := time.After(timeout)
	for {
		err := ready()
		if err == nil {
			return
		}
		select {
		case <-limit:
			t.Fatalf("no %s in %v: %v", what, timeout, err)
		case <-time.After(interval):
		}
	}
}

// free returns an address nobody listens at.
func free(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

// write puts text into a new file of the test.
func write(t *testing.T, name, text string, mode os.FileMode) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), mode); err != nil {
		t.Fatal(err)
	}
	return path
}
