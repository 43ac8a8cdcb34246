// Package fsmtest checks that a table meets the requirements of the replicated state machine: the same commands give
// the same state and results on every replica, a refusal has no effect, a snapshot loses nothing, and replays change
// nothing. Every table's test calls RoundTrip with commands that cover all its kinds.
//
// The package is for tests only and runs no cluster. Call its functions from the test's goroutine.
package fsmtest

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"fengsui/federation/fsm"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// Open opens a state with the given tables in a new temporary directory, closed with the test.
func Open(t testing.TB, specs ...fsm.Spec) *fsm.FSM {
	t.Helper()
	return open(t, t.TempDir(), specs...)
}

func open(t testing.TB, dir string, specs ...fsm.Spec) *fsm.FSM {
	t.Helper()
	f, err := fsm.Open(dir, specs)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := f.Close(); err != nil {
			t.Errorf("closing the state: %v", err)
		}
	})
	return f
}

// Entry encodes commands as the log entry with the given index (term 1).
func Entry(t testing.TB, index uint64, cmds ...ledger.Command) *raft.Log {
	t.Helper()
	data, err := fsm.EncodeEntry(cmds)
	if err != nil {
		t.Fatal(err)
	}
	return &raft.Log{Index: index, Term: 1, Type: raft.LogCommand, Data: data}
}

// Apply applies each command as a separate entry, continuing from f's last applied index, and returns the results. It
// fails the test if the state machine stops.
func Apply(t testing.TB, f *fsm.FSM, cmds ...ledger.Command) []ledger.Result {
	t.Helper()
	index, _ := f.Applied()
	var results []ledger.Result
	for i := range cmds {
		results = append(results, apply(t, f, Entry(t, index+1+uint64(i), cmds[i]))...)
	}
	return results
}

func apply(t testing.TB, f *fsm.FSM, logs ...*raft.Log) []ledger.Result {
	t.Helper()
	var results []ledger.Result
	for i, r := range f.ApplyBatch(logs) {
		switch r := r.(type) {
		case []ledger.Result:
			results = append(results, r...)
		case error:
			t.Fatalf("entry %d: %v", logs[i].Index, r)
		}
	}
	return results
}

// Hash returns the digest of f's tables.
func Hash(t testing.TB, f *fsm.FSM) [32]byte {
	t.Helper()
	sum, err := f.Hash()
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// Snapshot returns a snapshot of f as it would be stored.
func Snapshot(t testing.TB, f *fsm.FSM) []byte {
	t.Helper()
	snap, err := f.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snap.Release()
	var s sink
	if err := snap.Persist(&s); err != nil {
		t.Fatal(err)
	}
	return s.Bytes()
}

// sink is a raft.SnapshotSink in memory.
type sink struct{ bytes.Buffer }

func (*sink) ID() string    { return "in memory" }
func (*sink) Close() error  { return nil }
func (*sink) Cancel() error { return errors.New("snapshot cancelled") }

// Restore puts a snapshot into f.
func Restore(t testing.TB, f *fsm.FSM, snapshot []byte) {
	t.Helper()
	if err := f.Restore(io.NopCloser(bytes.NewReader(snapshot))); err != nil {
		t.Fatal(err)
	}
}

// RoundTrip applies the commands, one per entry, and checks that
//   - a refused command changes nothing,
//   - applying them in one transaction, or many per entry, gives the same state and results,
//   - replaying all of them, twice and after a restart, changes nothing,
//   - restoring a snapshot over another state, or an empty one, gives the same state,
//   - no buckets are created besides those of the given tables.
//
// It returns the results for the caller to check.
func RoundTrip(t *testing.T, spec fsm.Spec, cmds ...ledger.Command) []ledger.Result {
	t.Helper()
	return RoundTripWith(t, []fsm.Spec{spec}, cmds...)
}

// RoundTripWith is like RoundTrip, for a table that reads other tables or issues follow-up commands to them.
func RoundTripWith(t *testing.T, specs []fsm.Spec, cmds ...ledger.Command) []ledger.Result {
	t.Helper()
	if len(cmds) == 0 {
		t.Fatal("fsmtest: no commands given")
	}
	dir := t.TempDir()
	f := open(t, dir, specs...)
	var results []ledger.Result
	var logs []*raft.Log
	for i := range cmds {
		before := Hash(t, f)
		l := Entry(t, uint64(i)+1, cmds[i])
		logs = append(logs, l)
		r := apply(t, f, l)
		if panicked(r[0]) {
			t.Fatalf("command %d: %v", i, r[0].Err)
		}
		if r[0].Err != nil && Hash(t, f) != before {
			t.Fatalf("command %d (kind %d) was refused (%v) but changed the state", i, cmds[i].Kind, r[0].Err)
		}
		results = append(results, r...)
	}
	want := Hash(t, f)
	assertOnlyOwnBuckets(t, f, specs)

	oneTransaction := Open(t, specs...)
	assertSameResults(t, "all in one transaction", results, apply(t, oneTransaction, logs...), want, oneTransaction)
	packed := Open(t, specs...)
	assertSameResults(t, "many in one entry", results, apply(t, packed, packEntries(t, cmds)...), want, packed)

	snapshot := Snapshot(t, f)
	for range 2 {
		f.ApplyBatch(logs)
		assertHash(t, "replayed", want, f)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	again := open(t, dir, specs...)
	assertHash(t, "restarted", want, again)
	again.ApplyBatch(logs)
	assertHash(t, "restarted and replayed", want, again)

	empty := Open(t, specs...)
	Restore(t, empty, snapshot)
	assertHash(t, "snapshot restored into nothing", want, empty)
	empty.ApplyBatch(logs)
	assertHash(t, "snapshot restored, then replayed", want, empty)
	half := Open(t, specs...)
	apply(t, half, logs[:(len(logs)+1)/2]...)
	Restore(t, half, snapshot)
	assertHash(t, "snapshot restored over a part", want, half)
	if !bytes.Equal(Snapshot(t, half), snapshot) {
		t.Fatal("a snapshot of the restored state differs from the snapshot it came from")
	}
	return results
}

// packEntries groups commands into entries, filling each as a proposer would.
func packEntries(t testing.TB, cmds []ledger.Command) []*raft.Log {
	t.Helper()
	var logs []*raft.Log
	for len(cmds) > 0 {
		n, size := 0, 0
		for n < len(cmds) && n < fsm.EntryCommandsMax {
			size += fsm.EncodedLen(&cmds[n])
			// An entry always takes its first command, however large.
			if n > 0 && size > fsm.EntryBytesTarget {
				break
			}
			n++
		}
		logs = append(logs, Entry(t, uint64(len(logs))+1, cmds[:n]...))
		cmds = cmds[n:]
	}
	return logs
}

func assertSameResults(t testing.TB, scenario string, want, got []ledger.Result, hash [32]byte, f *fsm.FSM) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%s: %d results, want %d", scenario, len(got), len(want))
	}
	for i := range want {
		// With a nil target, errors.Is matches only a nil error.
		if !bytes.Equal(got[i].Value, want[i].Value) || !errors.Is(got[i].Err, want[i].Err) {
			t.Fatalf("%s: command %d answered (%x, %v), one by one it was (%x, %v)", scenario, i, got[i].Value,
				got[i].Err, want[i].Value, want[i].Err)
		}
	}
	assertHash(t, scenario, hash, f)
}

// assertOnlyOwnBuckets fails the test if a table has used its bucket's transaction to create another top-level bucket.
func assertOnlyOwnBuckets(t testing.TB, f *fsm.FSM, specs []fsm.Spec) {
	t.Helper()
	err := f.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(bucket []byte, _ *bbolt.Bucket) error {
			own := func(s fsm.Spec) bool { return s.Name == string(bucket) }
			// A name that starts with a zero byte belongs to the state machine itself.
			if bucket[0] != 0 && !slices.ContainsFunc(specs, own) {
				t.Errorf("the table made a bucket of its own at the top: %q", bucket)
			}
			return nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
}

func assertHash(t testing.TB, scenario string, want [32]byte, f *fsm.FSM) {
	t.Helper()
	if got := Hash(t, f); got != want {
		t.Fatalf("%s: the state differs: hash %x, want %x", scenario, got[:6], want[:6])
	}
}
