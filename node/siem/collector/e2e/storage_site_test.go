package e2e_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// refillTimeout is how long a refill may take. It includes the time until a storage node has written what it took.
const refillTimeout = 6 * time.Minute

// storageSite is a site of one node with storage nodes, each a process of its own.
type storageSite struct {
	*node
	dir, input, metrics string
	addresses           []string
	running             map[string]*exec.Cmd
	writeConfig         func(text string)
}

// newStorageSite starts some storage nodes. The site's node is configured by useStorage, and started by startNode.
func newStorageSite(t *testing.T, storageNodes int) *storageSite {
	s := &storageSite{
		node:    &node{t: t, binary: program(t), data: filepath.Join(t.TempDir(), "node")},
		running: map[string]*exec.Cmd{},
	}
	s.dir, s.input, s.metrics = t.TempDir(), free(t), free(t)
	s.must("store", "key", s.dir+"/key")
	for i := range storageNodes {
		s.addresses = append(s.addresses, free(t))
		s.startStorage(i)
	}
	s.writeConfig = s.configure("--site", "440000", "--node", "n1")
	return s
}

func (s *storageSite) useStorage(first, mirror []string) {
	firstList, _ := json.Marshal(first)
	mirrorList, _ := json.Marshal(append([]string{}, mirror...))
	s.writeConfig(fmt.Sprintf("metrics: {listen: %q}\ninputs: [{type: http, listen: %q, tls: false}]\nstore: {key_file: %s/key, nodes: %s, mirror_nodes: %s}",
		s.metrics, s.input, s.dir, firstList, mirrorList))
}

func (s *storageSite) start(name string, args ...string) {
	cmd := exec.Command(s.binary, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	run(s.t, name, cmd)
	s.running[name] = cmd
}

// stop sends a signal to a program, and waits for its end. SIGKILL also goes to its engines.
func (s *storageSite) stop(name string, signal syscall.Signal) {
	cmd := s.running[name]
	pid := cmd.Process.Pid
	if signal == syscall.SIGKILL {
		pid = -pid
	}
	_ = syscall.Kill(pid, signal) // it may have ended by itself
	_ = cmd.Wait()                // a signal is no clean exit
}

func (s *storageSite) startNode() { s.start("node", "node", "run", "--data", s.data) }

func storageName(i int) string { return fmt.Sprint("storage", i) }

func (s *storageSite) storageDir(i int) string { return filepath.Join(s.dir, storageName(i)) }

func (s *storageSite) startStorage(i int) {
	s.start(storageName(i), "store", "serve", "--dir", s.storageDir(i), "--key", s.dir+"/key",
		"--listen", s.addresses[i])
}

func (s *storageSite) await(what string, ready func() error) {
	s.t.Helper()
	waitUpTo(s.t, refillTimeout, time.Second, what, ready)
}

// deleteDir removes a directory in which a running program may still be making files.
func (s *storageSite) deleteDir(dir string) {
	s.t.Helper()
	wait(s.t, "deletion of "+dir, func() error { return os.RemoveAll(dir) })
}

// awaitComplete waits until this many storage nodes are up and belong to a complete copy.
func (s *storageSite) awaitComplete(want int) {
	s.t.Helper()
	s.await(fmt.Sprint(want, " storage nodes in complete copies"), func() error {
		out, err := s.cli("store", "nodes", "-o", "jsonl")
		if bytes.Count(out, []byte(`"complete":true`)) != want {
			return fmt.Errorf("%s: %w", out, err)
		}
		return nil
	})
}

// post sends numbered lines with a word, in batches that the storage nodes share.
func (s *storageSite) post(word string, lines int) {
	s.t.Helper()
	s.postInBatches(word, lines, 250)
}

func (s *storageSite) postInBatches(word string, lines, batch int) {
	s.t.Helper()
	for first := 0; first < lines; first += batch {
		var body bytes.Buffer
		for i := first; i < min(first+batch, lines); i++ {
			fmt.Fprintf(&body, "<38>1 - web01 app - - - %s line %d\n", word, i)
		}
		answer, err := (&http.Client{Timeout: refillTimeout}).Post("http://"+s.input+"/", "text/plain", &body)
		if err != nil {
			s.t.Fatal(err)
		}
		if err := answer.Body.Close(); err != nil || answer.StatusCode/100 != 2 {
			s.t.Fatalf("send logs: %s, %v", answer.Status, err)
		}
	}
}

// logAccount is the row of node status for logs.
type logAccount struct {
	Class                        string
	Taken, Stored, Waiting, Lost int
}

func (s *storageSite) logAccount() (logAccount, error) {
	out, err := s.cli("node", "status", "--json")
	var status struct {
		Events struct{ Classes []logAccount }
	}
	err = errors.Join(err, json.Unmarshal(out, &status))
	for _, account := range status.Events.Classes {
		if account.Class == "logs" {
			return account, nil
		}
	}
	return logAccount{}, fmt.Errorf("the status has no logs: %w", err)
}

// awaitStored waits until the node counts this many logs as stored, and has none waiting.
func (s *storageSite) awaitStored(want int) {
	s.t.Helper()
	s.await(fmt.Sprint(want, " stored logs"), func() error {
		account, err := s.logAccount()
		if err != nil || account.Stored != want || account.Waiting != 0 {
			return fmt.Errorf("%+v: %w", account, err)
		}
		return nil
	})
}

// completeCount waits for an answer that calls itself complete, and returns its number.
func (s *storageSite) completeCount(word, function string) int {
	s.t.Helper()
	var found tally
	s.await("complete answer", func() (err error) {
		found, err = s.tally(word, function)
		if err != nil || !found.complete {
			return fmt.Errorf("%+v: %w", found, err)
		}
		return nil
	})
	return found.lines
}

// checkEachOnce fails unless the first complete answer has each line with the word once.
func (s *storageSite) checkEachOnce(word string, want int) {
	s.t.Helper()
	found := s.completeCount(word, "count()")
	distinct := s.completeCount(word, "count_uniq(event.original)")
	if found != want || distinct != want {
		s.t.Fatalf("%s: %d acknowledged, %d found, %d distinct", word, want, found, distinct)
	}
}

func (s *storageSite) health() string {
	s.t.Helper()
	answer, err := (&http.Client{Timeout: refillTimeout}).Get("http://" + s.metrics + "/healthz")
	if err != nil {
		s.t.Fatal(err)
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(answer.Body) // a cut answer fails the caller's check
	return string(text)
}

// checkFails runs a command that must end with exit code 1 and print a text.
func (s *storageSite) checkFails(want string, args ...string) {
	s.t.Helper()
	out, err := s.cli(args...)
	exit, failed := errors.AsType[*exec.ExitError](err)
	if !failed || exit.ExitCode() != 1 || !strings.Contains(string(out)+string(exit.Stderr), want) {
		s.t.Errorf("%v: want exit code 1 and %q, got %v\n%s", args, want, err, out)
	}
}

// checkVerified fails unless store verify passes, and finds this many logs on the storage nodes.
func (s *storageSite) checkVerified(logs int) {
	s.t.Helper()
	want := fmt.Sprintf("%[1]d of %[1]d logs are on the storage nodes", logs)
	if out, err := s.cli("store", "verify"); err != nil || !bytes.Contains(out, []byte(want)) {
		s.t.Errorf("store verify: want %q, got %v\n%s", want, err, out)
	}
}
