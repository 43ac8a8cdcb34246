package e2e_test

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// CLUSTER_RATE is the lines a second, and CLUSTER_PHASE the seconds' worth of them between two steps.
func TestStorageNodeLossUnderLoadWithTwoCopies(t *testing.T) {
	rate, _ := strconv.Atoi(cmp.Or(os.Getenv("CLUSTER_RATE"), "500"))
	seconds, _ := strconv.Atoi(cmp.Or(os.Getenv("CLUSTER_PHASE"), "2"))
	s := newStorageSite(t, 3)
	s.useStorage(s.addresses[:2], s.addresses[2:])
	s.startNode()
	s.awaitComplete(3)

	began := time.Now()
	acknowledged, stop := sendLogs(t, s.input, rate)
	awaitMoreLines := func() int {
		t.Helper()
		enough := acknowledged.Load() + int64(rate*seconds)
		s.await("acknowledged lines", func() error {
			if now := acknowledged.Load(); now < enough {
				return fmt.Errorf("%d of %d", now, enough)
			}
			return nil
		})
		return int(enough)
	}
	early := awaitMoreLines()
	s.await("search result with the early lines", func() error {
		if found := s.completeCount("clusterproof", "count()"); found < early {
			return fmt.Errorf("%d of %d", found, early)
		}
		return nil
	})

	s.deleteDir(s.storageDir(0))
	s.awaitComplete(1)
	awaitMoreLines()
	during, err := s.tally("clusterproof", "count()")
	if err != nil || !during.complete || during.lines < early {
		t.Errorf("with one storage node gone, want a complete answer with at least %d lines: %+v, %v", early, during,
			err)
	}
	if health := s.health(); !strings.Contains(health, "degraded") {
		t.Errorf("health with one storage node gone: %s", health)
	}
	s.stop(storageName(0), syscall.SIGKILL)
	s.startStorage(0)
	awaitMoreLines()
	stop()
	elapsed, sent := time.Since(began), int(acknowledged.Load())

	checkEachOnce := func(where string) {
		t.Helper()
		found, distinct := s.completeCount("clusterproof", "count()"), 0
		for group := range int(elapsed.Seconds()+1)*rate/groupLines + 1 {
			distinct += s.completeCount(fmt.Sprint("group", group), "count_uniq(event.original)")
		}
		t.Logf("%s: %d acknowledged, %d found, %d distinct", where, sent, found, distinct)
		if found != sent || distinct != sent {
			t.Fail()
		}
	}
	t.Logf("%.0f lines a second for %.0f s", float64(sent)/elapsed.Seconds(), elapsed.Seconds())
	s.awaitStored(sent)
	s.awaitComplete(3)
	s.stop(storageName(2), syscall.SIGKILL)
	checkEachOnce("the refilled copy alone")
	// Until the node has noticed the kill, its old state would pass for the return of the storage node.
	s.awaitComplete(2)
	s.startStorage(2)
	s.awaitComplete(3)
	s.checkVerified(sent)
	s.stop(storageName(1), syscall.SIGKILL)
	checkEachOnce("the second copy alone")
	if alerts := s.must("alert", "list", "--json"); bytes.Contains(alerts, []byte("store-lost-events")) {
		t.Errorf("a loss is reported: %s", alerts)
	}
}

func TestStorageNodeLossIsRefilledFromTheJournal(t *testing.T) {
	s := newStorageSite(t, 2)
	t.Parallel() // it mostly waits
	s.useStorage(s.addresses, nil)
	s.startNode()
	s.awaitComplete(2)
	s.post("first", 5500)
	s.awaitStored(5500)

	s.stop(storageName(0), syscall.SIGTERM)
	s.checkFails("could not be counted", "store", "verify")
	s.deleteDir(s.storageDir(0))
	s.startStorage(0)
	s.checkEachOnce("first", 5500)

	s.stop(storageName(1), syscall.SIGTERM)
	snapshot := filepath.Join(s.dir, "snapshot")
	if out, err := exec.Command("cp", "-a", s.storageDir(1), snapshot).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	s.startStorage(1)
	s.awaitComplete(2)
	s.post("second", 3000)
	s.awaitStored(8500)
	s.stop(storageName(1), syscall.SIGKILL)
	s.deleteDir(s.storageDir(1))
	if err := os.Rename(snapshot, s.storageDir(1)); err != nil {
		t.Fatal(err)
	}
	s.startStorage(1)
	s.checkEachOnce("second", 3000)
	s.checkEachOnce("first", 5500)

	s.stop(storageName(0), syscall.SIGKILL)
	s.useStorage(s.addresses[1:], nil)
	s.must("node", "reload")
	s.checkEachOnce("second", 3000)
	s.checkEachOnce("first", 5500)
	s.checkVerified(8500)

	s.checkFails("the events on the storage nodes are not backed up", "store", "backup", "--to", t.TempDir())
	s.stop("node", syscall.SIGTERM)
	s.checkFails("the storage nodes were not checked", "store", "verify")
	s.must("store", "verify", "--local")
}

// emptyJournal leaves a stopped node as it is when newer events have pushed the old ones out of its journal.
func (s *storageSite) emptyJournal() {
	s.t.Helper()
	files, err := filepath.Glob(filepath.Join(s.data, "events", "[0-9]*"))
	if err != nil || len(files) == 0 {
		s.t.Fatalf("find the journal: %v, %v", files, err)
	}
	for _, file := range files {
		s.deleteDir(file)
	}
}

func TestStorageNodeLossBeyondTheJournalIsReported(t *testing.T) {
	s := newStorageSite(t, 1)
	t.Parallel() // it mostly waits
	s.useStorage(s.addresses, nil)
	s.startNode()
	s.awaitComplete(1)
	s.post("older", 2000)
	s.awaitStored(2000)
	s.checkVerified(2000)
	s.stop("node", syscall.SIGTERM)
	s.emptyJournal()
	s.startNode()
	s.awaitComplete(1)
	s.post("newer", 3500)
	s.awaitStored(5500)

	s.stop(storageName(0), syscall.SIGKILL)
	s.deleteDir(s.storageDir(0))
	s.startStorage(0)
	s.await("partial answer with the refilled lines", func() error {
		found, err := s.tally("newer", "count()")
		if found.complete && found.lines < 3500 {
			t.Fatalf("got %+v, want no complete answer while lines are missing", found)
		}
		if found.complete || found.lines != 3500 || !strings.Contains(found.answer, `"gaps"`) {
			return fmt.Errorf("%+v: %w", found, err)
		}
		return nil
	})
	s.checkFails("", "query", "older", "--in", "logs", "--count", "--strict")
	s.awaitComplete(0)
	want := logAccount{Class: "logs", Taken: 5500, Stored: 3500, Lost: 2000}
	if account, err := s.logAccount(); err != nil || account != want {
		t.Errorf("status: %+v, %v; want %+v", account, err, want)
	}
	const problem = "the storage nodes have lost 2000 logs between"
	if health := s.health(); !strings.Contains(health, problem) {
		t.Errorf("health: %s", health)
	}
	s.await("alert", func() error {
		if out, err := s.cli("alert", "list", "--json"); !bytes.Contains(out, []byte("store-lost-events")) ||
			!bytes.Contains(out, []byte("has lost 2000 logs")) {
			return fmt.Errorf("%s: %w", out, err)
		}
		return nil
	})
	s.checkFails("logs between", "store", "verify")
	if out, _ := s.cli("store", "verify"); bytes.Contains(out, []byte("which is stopped")) {
		t.Errorf("store verify calls the running node stopped: %s", out)
	}

	_, _ = s.cli("store", "verify", "--mend", "--yes") // it reports the loss once more
	s.must("store", "verify")
	if health := s.health(); strings.Contains(health, problem) {
		t.Errorf("health after the loss was accepted: %s", health)
	}
	s.awaitComplete(1)
}

func TestStorageNodeLossIsCoveredByACopyThatWasAddedLater(t *testing.T) {
	s := newStorageSite(t, 2)
	t.Parallel() // it mostly waits
	s.useStorage(s.addresses[:1], nil)
	s.startNode()
	s.awaitComplete(1)
	s.post("before", 2000)
	s.awaitStored(2000)
	s.stop("node", syscall.SIGTERM)
	s.emptyJournal()

	s.useStorage(s.addresses[:1], s.addresses[1:])
	s.startNode()
	s.awaitComplete(2)
	s.stop(storageName(0), syscall.SIGKILL)
	s.deleteDir(s.storageDir(0))
	s.checkEachOnce("before", 2000)
	s.post("during", 1000)
	s.awaitStored(3000)
	s.checkEachOnce("during", 1000)

	s.awaitComplete(1)
	s.startStorage(0)
	s.awaitComplete(2)
	s.stop(storageName(1), syscall.SIGKILL)
	s.checkEachOnce("before", 2000)
	s.checkEachOnce("during", 1000)
}

func TestStorageNodeLossOfTheWholeFirstCopy(t *testing.T) {
	s := newStorageSite(t, 2)
	t.Parallel() // it mostly waits
	s.useStorage(s.addresses[:1], s.addresses[1:])
	s.startNode()
	s.awaitComplete(2)
	s.post("before", 1000)
	s.awaitStored(1000)
	s.stop(storageName(0), syscall.SIGKILL)
	s.post("during", 1000)
	s.awaitStored(2000)

	s.stop("node", syscall.SIGTERM)
	s.useStorage(s.addresses[1:], nil)
	s.startNode()
	s.awaitComplete(1)
	s.post("after", 1000)
	s.awaitStored(3000)
	for _, word := range []string{"before", "during", "after"} {
		s.checkEachOnce(word, 1000)
	}
	s.checkVerified(3000)
}

// Each node refills only its own events, but searches at any node cover those of all.
func TestStorageNodeLossInASiteOfTwoNodes(t *testing.T) {
	s := newStorageSite(t, 2)
	t.Parallel() // it mostly waits
	s.useStorage(s.addresses[:1], s.addresses[1:])
	s.startNode()
	s.awaitComplete(2)

	other := &storageSite{
		node:    &node{t: t, binary: s.binary, data: filepath.Join(t.TempDir(), "node")},
		running: map[string]*exec.Cmd{},
	}
	other.dir, other.input, other.metrics = s.dir, free(t), free(t)
	other.writeConfig = other.configure("--invite", write(t, "token", string(s.must("node", "invite", "n2")), 0o600))
	other.useStorage(s.addresses[:1], s.addresses[1:])
	other.startNode()
	other.awaitComplete(2)
	s.post("first", 1000)
	other.post("second", 1500)
	s.awaitStored(1000)
	other.awaitStored(1500)

	s.stop(storageName(0), syscall.SIGKILL)
	s.deleteDir(s.storageDir(0))
	s.checkEachOnce("second", 1500)
	s.awaitComplete(1)
	other.awaitComplete(1)
	s.startStorage(0)
	s.awaitComplete(2)
	other.awaitComplete(2)
	s.stop(storageName(1), syscall.SIGKILL)
	s.checkEachOnce("second", 1500)
	other.checkEachOnce("first", 1000)
}
