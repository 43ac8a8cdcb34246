package fsm_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"fengsui/internal/testenv"
)

const (
	pageBytes      = 4096
	redoFirstBytes = 3 * pageBytes // the header
)

// disk is the content of a state's directory.
type disk struct{ state, redo []byte }

func readDisk(t *testing.T, dir string) (d disk) {
	t.Helper()
	var err error
	if d.state, err = os.ReadFile(filepath.Join(dir, "state.db")); err != nil {
		t.Fatal(err)
	}
	d.state = d.state[:len(bytes.TrimRight(d.state, "\x00"))/pageBytes*pageBytes+pageBytes]
	if d.redo, err = os.ReadFile(filepath.Join(dir, "state.db.redo")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return d
}

func (d disk) write(t *testing.T, dir string) string {
	t.Helper()
	state := filepath.Join(dir, "state.db")
	if err := errors.Join(os.WriteFile(state, d.state, 0o600), os.Truncate(state, 16<<20),
		os.WriteFile(state+".redo", d.redo, 0o600)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// checkpoint is the header of the redo file; nil when the state has been flushed.
func (d disk) checkpoint() []byte {
	if !bytes.HasPrefix(d.redo, []byte("FSUIREDO")) {
		return nil
	}
	return d.redo[:redoFirstBytes]
}

// writtenBack is what a power cut may leave of a file: each page in any version since the last flush.
func writtenBack(rng *rand.Rand, versions [][]byte) []byte {
	out := make([]byte, len(versions[len(versions)-1]))
	for at := 0; at < len(out); at += pageBytes {
		if v := versions[rng.IntN(len(versions))]; at < len(v) {
			copy(out[at:at+pageBytes], v[at:])
		}
	}
	return out
}

// metaDamages are ways in which a meta page may be found after a power cut.
var metaDamages = []struct {
	name   string
	damage func(rng *rand.Rand, page []byte)
}{
	{"a changed bit in its record", func(rng *rand.Rand, page []byte) { page[16+rng.IntN(64)] ^= 1 << rng.IntN(8) }},
	{"a changed bit in its header", func(rng *rand.Rand, page []byte) { page[rng.IntN(16)] ^= 1 << rng.IntN(8) }},
	{"a changed bit in its padding", func(rng *rand.Rand, page []byte) { page[80+rng.IntN(pageBytes-80)] ^= 1 }},
	{"a torn record", func(rng *rand.Rand, page []byte) { clear(page[24+rng.IntN(48):]) }},
	{"zeros", func(_ *rand.Rand, page []byte) { clear(page) }},
}

// damageMetas damages the first, the second or both meta pages. Consecutive turns go through all combinations.
func damageMetas(rng *rand.Rand, state []byte, turn int) (what string) {
	pages := [][]int{{0}, {1}, {0, 1}}[turn%3]
	kind := metaDamages[turn%len(metaDamages)]
	for _, id := range pages {
		kind.damage(rng, state[id*pageBytes:(id+1)*pageBytes])
	}
	return fmt.Sprintf("meta pages %v with %s", pages, kind.name)
}

func openIn(t *testing.T, dir string, specs ...fsm.Spec) *fsm.FSM {
	t.Helper()
	f, err := fsm.Open(dir, specs)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

// opensAs checks that the directory opens with the given digest, and leaves no redo file.
func opensAs(t *testing.T, what, dir string, want [32]byte, specs ...fsm.Spec) {
	t.Helper()
	f := openIn(t, dir, specs...)
	if f.SetAsideReason() != nil || fsmtest.Hash(t, f) != want {
		index, _ := f.Applied()
		t.Fatalf("%s: another state, at entry %d; set aside: %v", what, index, f.SetAsideReason())
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "state.db.redo")); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("%s: the redo file stays: %v", what, err)
	}
}

func TestAPowerCutLosesNoEntryThatWasApplied(t *testing.T) {
	testenv.Slow(t)
	rng := rand.New(rand.NewPCG(1, 2))
	dir, after := t.TempDir(), t.TempDir()
	f := openIn(t, dir, twoTables()...)
	last, before := readDisk(t, dir), fsmtest.Hash(t, f)
	var versions [][]byte
	var checkpoints, large, torn int
	for step, index := 0, uint64(1); step < 150; step++ {
		logs := crashLogs(t, index, 1+rng.Uint64N(3))
		switch step % 60 {
		case 20:
			logs[0] = fsmtest.Entry(t, index, command(fsm.KindMark, ""))
			logs = logs[:1]
		case 50:
			logs[0] = fsmtest.Entry(t, index, put("large", strings.Repeat("v", 200<<10)))
		case 51:
			logs[0] = fsmtest.Entry(t, index, command(kindDelete, "large"))
		}
		index += uint64(len(logs))
		if f.ApplyBatch(logs); f.Err() != nil {
			t.Fatal(f.Err())
		}
		now, want := readDisk(t, dir), fsmtest.Hash(t, f)
		switch {
		case now.checkpoint() == nil:
			versions, large = nil, large+1
		case !bytes.Equal(now.checkpoint(), last.checkpoint()):
			versions, checkpoints = [][]byte{last.state}, checkpoints+1
		default: // the cut comes while the record is written
			cut := disk{writtenBack(rng, versions), bytes.Clone(now.redo)}
			for at := 0; ; at++ {
				if cut.redo[at] != last.redo[at] {
					cut.redo[at] = last.redo[at]
					break
				}
			}
			opensAs(t, fmt.Sprint("a torn record in step ", step), cut.write(t, after), before, twoTables()...)
			torn++
		}
		versions = append(versions, now.state)
		opensAs(t, fmt.Sprint("after step ", step), disk{writtenBack(rng, versions), now.redo}.write(t, after), want,
			twoTables()...)
		if now.checkpoint() != nil {
			cut := disk{writtenBack(rng, versions), now.redo}
			what := damageMetas(rng, cut.state, step)
			opensAs(t, fmt.Sprint(what, " after step ", step), cut.write(t, after), want, twoTables()...)
		}
		last, before = now, want
	}
	if checkpoints < 5 || large != 2 || torn < 100 {
		t.Errorf("%d checkpoints, %d large transactions, %d torn records", checkpoints, large, torn)
	}
}

// crashed is the directory of a state that applied three entries and was not closed.
func crashed(t *testing.T) (d disk, sum [32]byte) {
	t.Helper()
	dir := t.TempDir()
	f := openIn(t, dir, kvSpec())
	for _, key := range []string{"a", "b", "c"} {
		fsmtest.Apply(t, f, put(key, "1"))
	}
	return readDisk(t, dir), fsmtest.Hash(t, f)
}

func TestAReleaseWithMoreTablesRecovers(t *testing.T) {
	d, want := crashed(t)
	dir := d.write(t, t.TempDir())
	opensAs(t, "with another table", dir, want, twoTables()...)
	if got := fsmtest.Apply(t, openIn(t, dir, twoTables()...),
		chain{Key: "k", Then: []chain{otherPut("at=1")}}.command()); got[0].Err != nil {
		t.Fatal(got[0].Err)
	}
}

// An earlier release knows nothing of the redo file, and reuses the pages of its checkpoint.
func TestARedoFileThatTheStateHasOutlivedIsIgnored(t *testing.T) {
	d, _ := crashed(t)
	dir := d.write(t, t.TempDir())
	db, err := bbolt.Open(filepath.Join(dir, "state.db"), 0o600, &bbolt.Options{NoFreelistSync: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"d", "e"} {
		if err := db.Update(func(tx *bbolt.Tx) error {
			return tx.Bucket([]byte(kvSpec().Name)).Put([]byte(key), []byte("1"))
		}); err != nil {
			t.Fatal(err)
		}
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	want := fsmtest.Hash(t, openIn(t, disk{state: readDisk(t, dir).state}.write(t, t.TempDir()), kvSpec()))
	outlived := readDisk(t, dir)
	opensAs(t, "written by an earlier release", dir, want, kvSpec())

	// The valid page is later than any commit of the redo file, so damage to the other does not make the state ours.
	older := 0
	if binary.NativeEndian.Uint64(outlived.state[64:]) > binary.NativeEndian.Uint64(outlived.state[pageBytes+64:]) {
		older = pageBytes
	}
	clear(outlived.state[older : older+pageBytes])
	f := openIn(t, outlived.write(t, t.TempDir()), kvSpec())
	if fsmtest.Hash(t, f) != want || f.Stats().IgnoredCheckpoints != 1 {
		t.Errorf("with a damaged meta page: %+v", f.Stats())
	}
}

func TestARedoFileIsNotAppliedToAnOlderCopy(t *testing.T) {
	dir := t.TempDir()
	f := openIn(t, dir, kvSpec())
	fsmtest.Apply(t, f, put("a", "1"))
	older, want := readDisk(t, dir), fsmtest.Hash(t, f)
	fsmtest.Apply(t, f, put("large", strings.Repeat("v", 200<<10)))
	fsmtest.Apply(t, f, put("b", "1"))
	opensAs(t, "an older copy", disk{older.state, readDisk(t, dir).redo}.write(t, t.TempDir()), want, kvSpec())
}

func TestASecondOpenDoesNotRollBackARunningState(t *testing.T) {
	dir := t.TempDir()
	f := openIn(t, dir, kvSpec())
	fsmtest.Apply(t, f, put("a", "1"))
	before := readDisk(t, dir)
	if _, err := fsm.Open(dir,
		[]fsm.Spec{kvSpec()}); err == nil || !strings.Contains(err.Error(), "in use by another process") {
		t.Fatalf("a second Open: %v", err)
	}
	if now := readDisk(t, dir); !bytes.Equal(now.state, before.state) || !bytes.Equal(now.redo, before.redo) {
		t.Fatal("it has changed the files")
	}
}

func TestARestoreEndsTheCheckpoint(t *testing.T) {
	dir := t.TempDir()
	f := openIn(t, dir, kvSpec())
	fsmtest.Apply(t, f, put("a", "1"))
	snapshot := fsmtest.Snapshot(t, f)
	fsmtest.Apply(t, f, put("b", "1"))
	fsmtest.Restore(t, f, snapshot)
	if readDisk(t, dir).redo != nil {
		t.Fatal("the redo file of the old state stays")
	}
	f.ApplyBatch([]*raft.Log{fsmtest.Entry(t, 2, put("c", "1"))})
	opensAs(t, "after a restore", readDisk(t, dir).write(t, t.TempDir()), fsmtest.Hash(t, f), kvSpec())
}

func TestTheRedoFileCanBeAvoided(t *testing.T) {
	dir := t.TempDir()
	f := openIn(t, dir, kvSpec())
	for _, avoid := range []bool{true, false, true} {
		f.AvoidRedo(avoid)
		fsmtest.Apply(t, f, put("a", "1"))
		if used := readDisk(t, dir).checkpoint() != nil; used == avoid {
			t.Errorf("avoided: %t, used: %t", avoid, used)
		}
	}
}
