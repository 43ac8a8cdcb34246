package evidence

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/source"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/sealfile"
)

// bench raises 350 alerts a second of its own clock, each in a flow of its own.
type bench struct {
	t       *testing.T
	cfg     StoreConfig
	store   *Store
	rec     *Recorder
	now     time.Time
	clock   time.Time // the store's
	n       uint64
	decided Decisions
	open    bool // flows do not end
	early   bool
}

func vault(t testing.TB) Vault {
	key, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	return sealfile.Vault{Sealer: key}
}

func newBench(t *testing.T, cfg StoreConfig) *bench {
	b := &bench{t: t, cfg: cfg, now: start, clock: start, decided: Decisions{Closed: map[string]time.Time{}}}
	b.cfg.Dir, b.cfg.Limits.RingBytes = t.TempDir(), 1<<16
	b.cfg.Hooks = &Hooks{
		Now:       func() time.Time { return b.clock },
		Decisions: func() (Decisions, error) { return b.decided, nil },
	}
	b.restart()
	t.Cleanup(b.stop)
	return b
}

func (b *bench) stop() {
	if b.store != nil {
		b.store.Release(b.rec)
		if err := b.store.Close(); err != nil {
			b.t.Error(err)
		}
	}
}

func (b *bench) restart() {
	b.stop()
	var err error
	if b.store, err = NewStore(b.cfg); err != nil {
		b.t.Fatal(err)
	}
	b.rec = b.store.NewRecorder()
}

func (b *bench) packet(flowID uint64, text string) {
	b.rec.Frame(&source.Frame{Time: b.now, Data: []byte(text), OrigLen: len(text), Link: packet.LinkRaw})
	b.rec.Packet(&packet.Packet{}, &flow.Flow{ID: flowID}, flow.ToServer)
}

func (b *bench) request(level Level, rule, src string) Request {
	b.n++
	b.now = b.now.Add(time.Second / 350)
	b.packet(b.n, "attack")
	q := Request{
		FlowID: b.n,
		Time:   b.now,
		Level:  level,
		Kind:   rule,
		Source: src,
		Group:  rule + " " + src,
		Early:  b.early,
	}
	binary.BigEndian.PutUint64(q.ID[8:], b.n)
	return q
}

func (b *bench) alert(level Level, rule, src string) string {
	name := b.rec.Cut(b.request(level, rule, src))
	if !b.open {
		b.rec.FlowEnd(&flow.Flow{ID: b.n})
		b.store.Flush()
	}
	return name
}

func (b *bench) read(name string) ([]byte, error) {
	r, err := b.store.Open(name)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}

func (b *bench) has(what string, names ...string) {
	b.t.Helper()
	for i, name := range names {
		if data, err := b.read(name); err != nil || !bytes.Contains(data, []byte("attack")) {
			b.t.Errorf("%s, file %d: %v", what, i, err)
		}
	}
}

func (b *bench) lacks(name string, cause Cause) {
	b.t.Helper()
	var missing *MissingError
	if _, err := b.read(name); !errors.As(err, &missing) || missing.Cause != cause || !errors.Is(err, fs.ErrNotExist) {
		b.t.Errorf("%s: %#v, want the cause %d", name, err, cause)
	}
}

func (b *bench) bounded() Stats {
	b.t.Helper()
	st := b.store.Stats()
	files, _ := filepath.Glob(filepath.Join(b.cfg.Dir, "*.pcapng*"))
	if st.Files != uint64(len(files)) || st.Bytes > st.BytesMax || st.Files > st.FilesMax {
		b.t.Errorf("%d files on the disk, %+v", len(files), st)
	}
	return st
}

const small = 128 * blockBytes

func TestAFloodDisplacesNobodyElse(t *testing.T) {
	random := rand.New(rand.NewPCG(29, 3))
	pick := func(n int) string { return fmt.Sprint(random.IntN(n)) }
	for name, flood := range map[string]func(*bench){
		"one rule":         func(b *bench) { b.alert(Low, "scan", pick(1e9)) },
		"one source":       func(b *bench) { b.alert(Medium, pick(1e9), "scanner") },
		"one group":        func(b *bench) { b.alert(High, "scan", "scanner") },
		"the same rule":    func(b *bench) { b.alert(Low, "policy", "scanner") },
		"a critical rule":  func(b *bench) { b.alert(Critical, "worm", pick(1e9)) },
		"the same source":  func(b *bench) { b.alert(Low, pick(1e9), "attacker") },
		"every low source": func(b *bench) { b.alert(Low, pick(12), pick(1e9)) },
	} {
		for _, cfg := range []StoreConfig{{BytesMax: small}, {FilesMax: 128}} {
			t.Run(name, func(t *testing.T) {
				b := newBench(t, cfg)
				others := []string{b.alert(Low, "policy", "pc1"), b.alert(Medium, "login", "pc2")}
				for range 3 {
					others = append(others, b.alert(Critical, "ETERNALBLUE", "attacker"))
				}
				for i := range 700 {
					if flood(b); i == 350 {
						others = append(others, b.alert(High, "webshell", "pc3"))
					}
				}
				b.has("of the others", others...)
				if st := b.bounded(); st.Removed+st.NoRoom < 500 || st.Displaced > 0 || st.Refused+st.Lost > 0 {
					t.Errorf("%+v", st)
				}
			})
		}
	}
}

// The mix of a looped capture: every group is new, so all are open and only protected files are left.
func TestTheLimitHoldsWhenAllIsProtected(t *testing.T) {
	b, random := newBench(t, StoreConfig{BytesMax: small}), rand.New(rand.NewPCG(29, 4))
	first := b.alert(Critical, "ETERNALBLUE", "attacker")
	kept := []string{first}
	for i := range 2100 {
		level := Level(1 + random.IntN(4))
		name := b.alert(level, fmt.Sprint(level, random.IntN(20)), fmt.Sprint(i))
		if _, err := b.read(name); err == nil {
			kept = append(kept, name)
		}
	}
	b.has("of an open group", kept...)
	if st := b.bounded(); st.Removed > 0 || st.NoRoom < 1900 || st.Files < 120 ||
		st.Levels[0].Files <= st.Levels[3].Files {
		t.Errorf("%+v", st)
	}
}

func TestTheOrderOfGivingWay(t *testing.T) {
	b := newBench(t, StoreConfig{FilesMax: 16})
	incident := b.alert(Low, "incident", "a")
	closedCritical, closedLow := b.alert(Critical, "closed", "c"), b.alert(Low, "closed", "d")
	reopened, low := b.alert(Medium, "reopened", "e"), b.alert(Low, "open", "f")
	first, middle, newest := b.alert(High, "open", "b"), b.alert(High, "open", "b"), b.alert(High, "open", "b")
	b.decided = Decisions{Incidents: []string{"incident a"}, Closed: map[string]time.Time{
		"incident a": start, "closed c": start, "closed d": start, "reopened e": start.Add(-time.Second),
	}}
	b.crowd(Critical, 6)
	for _, name := range []string{closedLow, middle, closedCritical, newest} {
		b.has("before its turn", name)
		b.crowd(Critical, 1)
		b.lacks(name, Evicted)
	}
	b.crowd(Critical, 10)
	if b.has("protected", incident, low, reopened, first); b.bounded().Displaced > 0 {
		t.Errorf("%+v", b.store.Stats())
	}
}

func TestAnIncidentAboutAFloodLeavesRoom(t *testing.T) {
	b := newBench(t, StoreConfig{BytesMax: small})
	b.decided.Incidents = []string{"scan scanner", "shell attacker"}
	kept := []string{b.alert(Low, "policy", "pc1"), b.alert(Low, "scan", "scanner")}
	if err := b.store.Review(); err != nil {
		t.Fatal(err)
	}
	for range 10 {
		kept = append(kept, b.alert(Low, "shell", "attacker"))
	}
	for range 400 {
		b.alert(Low, "scan", "scanner")
	}
	b.has("beside the flood", append(kept, b.alert(Medium, "login", "pc2"))...)
	if st := b.bounded(); st.NoRoom == 0 || st.Removed > 0 {
		t.Errorf("no warning: %+v", st)
	}
}

func TestRanksSurviveARestart(t *testing.T) {
	b := newBench(t, StoreConfig{FilesMax: 16, Vault: vault(t)})
	old := b.alert(Critical, "of an earlier release", "a")
	if err := os.Remove(filepath.Join(b.cfg.Dir, IndexFile)); err != nil {
		t.Fatal(err)
	}
	b.restart()
	critical, incident := b.alert(Critical, "ETERNALBLUE", "attacker"), b.alert(Low, "incident", "b")
	b.decided.Incidents = []string{"incident b"}
	if err := b.store.Review(); err != nil {
		t.Fatal(err)
	}
	b.decided.Incidents = nil // closed and archived
	b.alert(Low, "first", "c")
	lost := b.alert(Low, "first", "c")
	for range 20 {
		b.alert(Low, "first", "c")
	}
	b.has("a file without a rank outlasts low ones", old)
	b.lacks(lost, Flooded)
	before := b.store.Stats().Levels

	// The power goes in the middle of a frame.
	index, err := os.OpenFile(filepath.Join(b.cfg.Dir, IndexFile), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := index.Write([]byte{99, 0, 0, 0, 1}); errors.Join(err, index.Close()) != nil {
		t.Fatal(err)
	}
	b.restart()
	if after := b.store.Stats().Levels; after != before || !after[3].RemovedUpTo.Equal(start) ||
		!after[0].RemovedUpTo.IsZero() {
		t.Errorf("levels %+v, before %+v", after, before)
	}
	b.lacks(lost, Unknown)
	b.crowd(High, 16)
	b.lacks(old, Evicted)

	// With a lower limit nothing goes before the decisions are known.
	b.cfg.FilesMax = 2
	if b.restart(); b.store.Stats().Levels[1].Files != 12 {
		t.Errorf("%+v", b.store.Stats())
	}
	if err := b.store.Review(); err != nil || b.bounded().Files != 2 || b.store.Stats().Displaced != 13 {
		t.Errorf("%v, %+v", err, b.store.Stats())
	}
	b.has("after restarts", critical, incident)
}

func TestTheIndexIsBounded(t *testing.T) {
	x, one := index{
		dir:   t.TempDir(),
		vault: vault(t),
	}, []fileInfo{{id: [16]byte{1}, at: 2, origin: origin{3, 4, 5, High}, blocks: 6, incident: true}}
	for range 3000 {
		if err := x.add(one, false, 1, func() []fileInfo { return nil }); err != nil {
			t.Fatal(err)
		}
	}
	n := 0
	if err := x.read(func(f fileInfo) {
		if n++; f != one[0] {
			t.Fatalf("%+v", f)
		}
	}); err != nil || n == 0 || n > 1100 {
		t.Errorf("%d records, %v", n, err)
	}
}

// plain is a vault that does not encrypt, so that the fuzzer reaches the records.
type plain struct{ Vault }

func (plain) Unseal(r io.Reader, _ string) (io.Reader, error) { return r, nil }

func FuzzIndex(f *testing.F) {
	f.Add(appendRecord([]byte{recordBytes, 0, 0, 0}, fileInfo{id: [16]byte{1}, blocks: 1, origin: origin{1, 1, 1, 9}}))
	f.Add([]byte{255, 255, 255, 255})
	f.Fuzz(func(t *testing.T, data []byte) {
		x := index{dir: t.TempDir(), vault: plain{}}
		if err := os.WriteFile(x.path(), data, 0o600); err != nil {
			t.Fatal(err)
		}
		var files []fileInfo
		if err := x.read(func(f fileInfo) { files = append(files, f) }); err != nil {
			t.Fatal(err)
		}
		if r := newRanking(files, small, 8, Decisions{},
			start).sortForEviction(); len(r.order) != len(files) || len(files) > len(data)/recordBytes {
			t.Errorf("%d of %d files are ranked", len(r.order), len(files))
		}
	})
}

func TestAFloodLeavesOpenCutsToOthers(t *testing.T) {
	b := newBench(t, StoreConfig{Limits: Limits{Open: 32, Short: 32}})
	b.open = true
	for i := range 350 {
		b.alert(Low, "scan", fmt.Sprint(i))
	}
	b.lacks(Name([16]byte{14: 1, 15: 350 - 256}), TooMany)
	var names []string
	for level := Low; level >= Critical; level-- {
		names = append(names, b.alert(level, fmt.Sprint(level), "attacker"))
		b.packet(b.n, "the answer")
	}
	b.lacks(names[0], Recording)
	var worm []string
	for i := range 200 {
		worm = append(worm, b.alert(Critical, "worm", fmt.Sprint(i)))
	}
	b.rec.Close()
	b.store.Flush()
	b.has("critical alerts", worm...)
	for i, name := range names {
		if data, err := b.read(name); !bytes.Contains(data, []byte("the answer")) {
			t.Errorf("alert %d lacks what followed it: %v", i, err)
		}
	}
	if st := b.store.Stats(); st.Refused != 350-64 || st.LastNotKept.IsZero() || b.rec.longQuota.used != 0 ||
		len(b.rec.longQuota.usedByHolder) != 0 {
		t.Errorf("%+v, %+v", st, b.rec.longQuota)
	}
}

func TestTheDefaultsKeepAll350AlertsASecond(t *testing.T) {
	b := newBench(t, StoreConfig{})
	for i := range 350 * 65 {
		q := b.request(Low, "scan", fmt.Sprint(i))
		long, ok := b.rec.admit(&q)
		if !ok {
			t.Fatalf("alert %d is refused", i)
		}
		if long {
			b.rec.longQuota.add(q.origin(), 1)
		}
	}
	if st := b.store.Stats(); st.FilesMax*blockBytes < st.BytesMax {
		t.Errorf("the number of files is the limit: %+v", st)
	}
}

func TestASlowDiskLosesTheFloodOnly(t *testing.T) {
	b := newBench(t, StoreConfig{Queue: 32})
	b.open = true
	alert := func(level Level, rule, src string) string {
		defer func() { b.rec.FlowEnd(&flow.Flow{ID: b.n}) }()
		return b.alert(level, rule, src)
	}
	b.store.dirMu.Lock() // the disk stands still
	var last string
	for i := range 350 {
		last = alert(High, "scan", fmt.Sprint(i))
	}
	others := []string{alert(Low, "policy", "pc1"), alert(Critical, "ETERNALBLUE", "attacker")}
	b.store.dirMu.Unlock()
	b.store.Flush()
	b.has("of the others", others...)
	b.lacks(last, DiskSlow)
	if err := os.Remove(b.store.filePath(others[0])); err != nil {
		t.Fatal(err)
	}
	b.lacks(others[0], Vanished)
}

func TestALiveAlertHasItsPacketsAfterASecond(t *testing.T) {
	b := newBench(t, StoreConfig{})
	b.open, b.early = true, true
	name := b.alert(High, "shell", "attacker")
	b.lacks(name, Recording)
	b.now = b.now.Add(time.Second)
	b.packet(b.n, "later")
	b.store.Flush()
	b.has("after a second", name)
	b.now = b.now.Add(30 * time.Second)
	b.packet(b.n, "too late")
	b.store.Flush()
	if data, _ := b.read(name); !bytes.Contains(data, []byte("later")) || bytes.Contains(data, []byte("too late")) ||
		b.bounded().Written != 1 {
		t.Errorf("%q, %+v", data, b.store.Stats())
	}
}

func TestADraftTakesAFileOnlyWhenItIsKept(t *testing.T) {
	b := newBench(t, StoreConfig{})
	for _, ended := range []bool{false, true} {
		b.rec.Draft(b.request(High, "repeat", "a")).Discard()
		d := b.rec.Draft(b.request(High, "first", "a"))
		if b.packet(b.n, "the answer"); ended {
			b.rec.FlowEnd(&flow.Flow{ID: b.n})
		}
		name := d.Keep()
		b.rec.FlowEnd(&flow.Flow{ID: b.n})
		b.store.Flush()
		if data, err := b.read(name); !bytes.Contains(data, []byte("the answer")) {
			t.Errorf("%q, %v", data, err)
		}
	}
	if st := b.bounded(); st.Files != 2 || st.Cuts != 2 || b.rec.openCount != 0 || len(b.rec.openCuts) != 0 {
		t.Errorf("%+v, %d open", st, b.rec.openCount)
	}
}

// BenchmarkRank ranks the most files that the largest default holds.
func BenchmarkRank(b *testing.B) {
	files := make([]fileInfo, 1<<20)
	for i := range files {
		files[i] = fileInfo{
			blocks: 1,
			origin: origin{uint64(i/2 + 1), uint32(i%500 + 1), uint32(i/8 + 1), Level(i/2%4 + 1)},
		}
	}
	b.ReportAllocs()
	for b.Loop() {
		newRanking(files, 4<<30, len(files), Decisions{}, start).sortForEviction()
	}
}
