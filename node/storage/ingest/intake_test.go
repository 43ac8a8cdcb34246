package ingest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

var errPermanent = errors.New("never")

// plain is a Sealer that does not seal.
type plain struct{}

func (plain) Seal(dst, p, _ []byte) []byte          { return append(dst, p...) }
func (plain) Open(dst, p, _ []byte) ([]byte, error) { return append(dst, p...), nil }

// site takes batches as the journal's table does, and can be told to fail.
type site struct {
	t     testing.TB
	codec *journal.Codec

	mu     sync.Mutex
	fail   error
	late   bool // commits, but answers with the error
	refuse bool // refuses the next batch for good
	marks  map[string]journal.Mark
	seen   map[string]int
	calls  int
	lost   uint64 // gaps in the books
}

func newSite(t testing.TB) *site {
	t.Helper()
	c, err := journal.NewCodec()
	if err != nil {
		t.Fatal(err)
	}
	return &site{t: t, codec: c, marks: map[string]journal.Mark{}, seen: map[string]int{}}
}

func (s *site) append(ctx context.Context, batches [][]byte) (answers []journal.Answer, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls++
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if s.fail != nil && !s.late {
		return nil, s.fail
	}
	for _, body := range batches {
		f, err := journal.DecodeFormed(body)
		if err != nil {
			s.t.Errorf("offered: %v", err)
			return nil, errPermanent
		}
		if s.refuse && f.Records > 0 {
			s.refuse = false
			return answers, errPermanent
		}
		key := string(f.Process[:]) + f.Class.Word()
		mark, verdict := s.marks[key].Take(f.Number)
		if verdict == journal.Early {
			return append(answers, journal.Answer{Verdict: verdict, First: uint64(mark) + 1}), nil
		}
		s.marks[key] = mark
		answers = append(answers, journal.Answer{Verdict: verdict})
		if verdict == journal.Taken {
			s.lost += uint64(f.Lost)
		}
		if verdict == journal.Recognised || f.Records == 0 {
			continue
		}
		records, err := s.codec.Unpack(f.Sealed)
		if err != nil {
			s.t.Error(err)
		}
		for _, r := range records {
			s.seen[r.ID.String()]++
		}
	}
	if s.late {
		return nil, s.fail
	}
	return answers, nil
}

func (s *site) set(err error, late bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fail, s.late = err, late
}

// check wants n records, each once.
func (s *site) check(n int) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, times := range s.seen {
		if times != 1 {
			s.t.Errorf("record %s is %d times in the ledger", id, times)
		}
	}
	if len(s.seen) != n {
		s.t.Errorf("the ledger has %d records, want %d", len(s.seen), n)
	}
}

func spool(t testing.TB, dir string, most int64) *Spool {
	t.Helper()
	sp, err := OpenSpool(dir, most, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return sp
}

// start runs an intake; the returned function stops it. What is offered before goes into its first proposals.
func (s *site) start(sp *Spool, before ...func(*Intake)) (*Intake, func()) {
	s.t.Helper()
	in, err := New(Config{
		Site:        "440106",
		Codec:       s.codec,
		Sealer:      plain{},
		Append:      s.append,
		IsPermanent: func(err error) bool { return errors.Is(err, errPermanent) },
		Spool:       sp,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	for _, offer := range before {
		offer(in)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- in.Run(ctx) }()
	return in, func() {
		cancel()
		if err := <-done; err != nil {
			s.t.Error(err)
		}
		if sp != nil {
			if err := sp.Close(); err != nil {
				s.t.Error(err)
			}
		}
	}
}

func record(in *Intake, class wire.Class) Record {
	return Record{
		class,
		journal.Record{
			ID:    in.NewID(),
			Type:  "alert",
			Parts: []journal.Part{{Tag: journal.TagEvent, Data: []byte("ET MALWARE canary")}},
		},
	}
}

func TestRecordsAreRetriedUntilTheLedgerAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.set(errors.New("unknown outcome"), true)
		in, stop := s.start(nil)
		job := &Job{}
		for range 100 {
			if err := in.Put(t.Context(), record(in, wire.ClassAlert), job); err != nil {
				t.Error(err)
			}
		}
		time.AfterFunc(5*time.Second, func() { s.set(nil, false) })
		if err := job.Wait(t.Context()); err != nil {
			t.Error(err)
		}
		if put, committed := job.Counts(); put != 100 || committed != 100 || in.Stats().Committed != 100 {
			t.Errorf("put %d, committed %d", put, committed)
		}
		s.check(100)
		if s.calls > 50 {
			t.Errorf("%d proposals", s.calls)
		}
		stop()
	})
}

// A leader change of two seconds at a busy county sheds nothing: what has no answer in a tenth of a second is on disk.
func TestNothingIsShedBesideAnEmptySpool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.set(errors.New("no leader"), false)
		in, stop := s.start(spool(t, t.TempDir(), 0))
		const n = 200 * 60
		for range 200 { // 6 000 a second
			<-time.After(10 * time.Millisecond)
			for range 60 {
				in.Offer(record(in, wire.ClassAlert))
			}
		}
		if st := in.Stats(); st.Shed != 0 || st.Spooled < n*9/10 {
			t.Errorf("without a leader: %+v", st)
		}
		s.set(nil, false)
		<-time.After(5 * time.Second)
		if st := in.Stats(); st.Committed != n || st.Spooled != 0 || st.Queued != 0 || st.Waiting {
			t.Errorf("with a leader again: %+v", st)
		}
		s.check(n)
		stop()
	})
}

// What an earlier process left is offered again under its own numbers, whether it had been taken or not.
func TestRestartWithASpool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, dir := newSite(t), t.TempDir()
		s.set(errors.New("no answer"), true) // all of it is committed, and nobody hears
		in, stop := s.start(spool(t, dir, 0))
		for range 50 {
			in.Offer(record(in, wire.ClassAlert))
			<-time.After(50 * time.Millisecond)
		}
		s.set(errors.New("no leader"), false)
		for range 50 {
			in.Offer(record(in, wire.ClassAlert))
			in.Offer(record(in, wire.ClassAlarm))
		}
		<-time.After(time.Second)
		stop()
		s.set(nil, false)
		in, stop = s.start(spool(t, dir, 0))
		in.Offer(record(in, wire.ClassAlert))
		<-time.After(5 * time.Second)
		s.check(151)
		if st := in.Stats(); st.Spooled != 0 {
			t.Errorf("%+v", st)
		}
		stop()
		if files, _ := filepath.Glob(filepath.Join(dir, "*.seg")); len(files) != 0 {
			t.Errorf("left over: %v", files)
		}
	})
}

func TestBadRecordsAndBatchesStandAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		in, stop := s.start(spool(t, t.TempDir(), 0))
		for i := range 256 {
			r := record(in, wire.ClassAlert)
			if i == 7 {
				r.Type = ""
			}
			if in.Offer(r) == (i == 7) {
				t.Errorf("record %d", i)
			}
		}
		<-time.After(time.Second)
		s.check(255)
		s.mu.Lock()
		s.refuse = true
		s.mu.Unlock()
		// the ledger refuses the batch: its number is spent, and the next one is taken
		in.Offer(record(in, wire.ClassAlert))
		<-time.After(time.Second)
		in.Offer(record(in, wire.ClassAlert))
		<-time.After(time.Second)
		s.check(256)
		if st := in.Stats(); st.Refused != 2 || st.Committed != 256 {
			t.Errorf("%+v", st)
		}
		stop()
	})
}

func TestFullSpoolShedsAndCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.set(errors.New("no leader"), false)
		in, stop := s.start(spool(t, t.TempDir(), 20_000))
		taken := 0
		for range 200 {
			for range 100 {
				if in.Offer(record(in, wire.ClassAlert)) {
					taken++
				}
			}
			<-time.After(50 * time.Millisecond)
		}
		st := in.Stats()
		if st.Shed == 0 || uint64(taken)+st.Shed != 20_000 || st.Spooled == 0 || st.Queued > QueueDefault {
			t.Errorf("taken %d, %+v", taken, st)
		}
		if st.Unspooled == 0 || st.Unspooled > uint64(st.Queued) || st.Stall == nil ||
			st.Stall.Err.Error() != "no leader" || time.Since(st.Stall.Since) < 9*time.Second {
			t.Errorf("does not say what is at stake and why: %+v, %+v", st, st.Stall)
		}
		s.set(nil, false)
		<-time.After(10 * time.Second)
		if st := in.Stats(); st.Unspooled != 0 || st.Stall != nil || s.lost != st.Shed {
			t.Errorf("with a leader again: %+v, and %d in the books", st, s.lost)
		}
		s.check(taken)
		stop()
	})
}

// The disk is full, the ledger takes nothing, and the process is killed: the next one tells the books what was in
// memory alone, once, and nothing of what the ledger had taken without being heard.
func TestKilledWithAFullDisk(t *testing.T) {
	for name, heard := range map[string]bool{"nothing was taken": true, "all was taken and nobody heard": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, dir := newSite(t), t.TempDir()
				s.set(errors.New("no answer"), !heard)
				const n = 300
				in, stop := s.start(spool(t, dir, 500), func(in *Intake) {
					for i := range n {
						in.Offer(record(in, []wire.Class{wire.ClassAlert, wire.ClassAlarm}[i%2]))
					}
				})
				<-time.After(3 * time.Second)
				st := in.Stats()
				if st.Unspooled == 0 || st.Unspooled+st.Spooled != n {
					t.Fatalf("%+v", st)
				}
				left := t.TempDir() // what the disk has at this moment
				if err := os.CopyFS(left, os.DirFS(dir)); err != nil {
					t.Fatal(err)
				}
				stop()
				s.set(nil, false)
				want := st.Unspooled
				if !heard {
					want = 0
				}
				for range 2 { // the second start finds nothing more to say
					_, stop = s.start(spool(t, left, 0))
					<-time.After(5 * time.Second)
					stop()
					if s.lost != want {
						t.Errorf("the books say that %d are lost, want %d", s.lost, want)
					}
				}
				s.check(int(n - want))
			})
		})
	}
}

func FuzzExposures(f *testing.F) {
	dir := f.TempDir()
	x, err := openUnspooledFile(filepath.Join(dir, unspooledFileName))
	if err != nil {
		f.Fatal(err)
	}
	if err := errors.Join(x.write([]unspooledBatch{{wire.ClassAlert, journal.Process{1}, 7, 8}}),
		x.close()); err != nil {
		f.Fatal(err)
	}
	b, err := os.ReadFile(filepath.Join(dir, unspooledFileName))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b[:unspooledHalfBytes])
	f.Add(b[unspooledHalfBytes:])
	f.Fuzz(func(t *testing.T, b []byte) {
		if list, _, ok := parseUnspooled(b); ok && len(list) > unspooledEntriesMax+len(b) {
			t.Errorf("%d exposures in %d bytes", len(list), len(b))
		}
	})
}

// A damaged segment loses what is damaged, and holds nothing up.
func TestDamagedSpool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, dir := newSite(t), t.TempDir()
		s.set(errors.New("no leader"), false)
		in, stop := s.start(spool(t, dir, 0))
		for range 10 {
			in.Offer(record(in, wire.ClassAlert))
			<-time.After(200 * time.Millisecond)
		}
		stop()
		files, err := filepath.Glob(filepath.Join(dir, "*.seg"))
		if err != nil || len(files) != 1 {
			t.Fatal(files, err)
		}
		b, err := os.ReadFile(files[0])
		if err != nil {
			t.Fatal(err)
		}
		b[len(b)/2] ^= 1
		if err := os.WriteFile(files[0], b, 0o600); err != nil {
			t.Fatal(err)
		}
		s.set(nil, false)
		sp := spool(t, dir, 0)
		in, stop = s.start(sp)
		<-time.After(5 * time.Second)
		in.Offer(record(in, wire.ClassAlert))
		<-time.After(time.Second)
		s.mu.Lock()
		n := len(s.seen)
		s.mu.Unlock()
		if n < 4 || n > 10 {
			t.Errorf("%d records of a half damaged spool", n)
		}
		if st := in.Stats(); st.Damaged != 1 || st.Spooled != 0 {
			t.Errorf("%+v", st)
		}
		if _, err := os.Stat(filepath.Join(dir, "quarantine", filepath.Base(files[0]))); err != nil {
			t.Error(err)
		}
		stop()
	})
}

func FuzzSpool(f *testing.F) {
	f.Add([]byte{0, 0, 0, 4, 1, 2, 3, 4, 0, 0, 0, 1})
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "00000001.seg"), b, 0o600); err != nil {
			t.Fatal(err)
		}
		s := newSite(t)
		in, stop := s.start(spool(t, dir, 0))
		in.Offer(record(in, wire.ClassAlert))
		if err := in.Drain(t.Context()); err != nil {
			t.Error(err)
		}
		stop()
	})
}
