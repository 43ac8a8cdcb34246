package wal

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
)

func open(t testing.TB, cfg Config) *Journal {
	t.Helper()
	if cfg.FreeMin == 0 {
		cfg.FreeMin = 1
	}
	j, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = j.Close() })
	return j
}

// batch makes events whose kinds are their names: of traffic, unless they begin with "log".
func batch(names ...string) *event.Batch {
	var b event.Batch
	var e event.Event
	for _, name := range names {
		e.Reset(name, time.Unix(1, 0))
		if strings.HasPrefix(name, "log") {
			e.Class = event.ClassLog
		}
		e.Str(event.Message, "what "+name+" says")
		b.Add(&e)
	}
	return &b
}

func add(t testing.TB, j *Journal, names ...string) {
	t.Helper()
	if err := j.Append(t.Context(), batch(names...)); err != nil {
		t.Fatal(err)
	}
}

func reader(t testing.TB, j *Journal, cfg ReaderConfig) *Reader {
	t.Helper()
	r, err := j.Reader(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close() })
	return r
}

// rest reads everything there is: the kinds of each batch, joined.
func rest(t testing.TB, r *Reader) (kinds string, at Position) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // what is there is read, and nothing waited for
	var b event.Batch
	var e event.Event
	last := uint64(0)
	for at = r.settled; ; {
		p, err := r.Next(ctx, &b)
		if errors.Is(err, context.Canceled) {
			return strings.TrimSpace(kinds), at
		}
		if err != nil {
			t.Fatal(err)
		}
		at = p
		for i := range b.Len() {
			b.Event(i, &e)
			if e.Sequence <= last {
				t.Fatalf("number %d follows %d", e.Sequence, last)
			}
			if last = e.Sequence; e.Text(event.Message) != "what "+e.Kind+" says" {
				t.Errorf("%s came back as %s", e.Kind, e.AppendJSON(nil))
			}
			kinds += e.Kind
		}
		kinds += " "
	}
}

func books(r *Reader) Reconciliation { _, b := r.Reconcile(); return b }

func TestReadersGetWhatWasAppended(t *testing.T) {
	dir := t.TempDir()
	class := event.ClassLog
	pump, logs := ReaderConfig{Name: "pump"}, ReaderConfig{Name: "logs", Class: &class}
	j := open(t, Config{Dir: dir})
	add(t, j, "a", "b")
	add(t, j, "log1")
	add(t, j, "c", "log2", "d")
	r, l := reader(t, j, pump), reader(t, j, logs)
	if got, _ := rest(t, l); got != "log1 log2" {
		t.Errorf("of logs: %q", got)
	}
	got, at := rest(t, r)
	if got != "ab log1 clog2d" {
		t.Errorf("of all: %q", got)
	}
	if r.Rewind(); books(r) != (Reconciliation{Waiting: 6}) {
		t.Errorf("%+v", books(r))
	}
	if again, _ := rest(t, r); again != got {
		t.Errorf("after going back: %q", again)
	}
	if err := errors.Join(r.Acknowledge(at, 5, 1), r.Close(), l.Close()); err != nil {
		t.Fatal(err)
	}
	add(t, j, "e")
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if err := j.Append(t.Context(), batch("f")); !errors.Is(err, ErrClosed) {
		t.Errorf("a closed journal says %v", err)
	}

	j = open(t, Config{Dir: dir})
	add(t, j, "f")
	r, l = reader(t, j, pump), reader(t, j, logs)
	if got, _ := rest(t, r); got != "e f" || books(r) != (Reconciliation{Delivered: 5, Refused: 1, Waiting: 2}) {
		t.Errorf("after a restart: %q, %+v", got, books(r))
	}
	if got, _ := rest(t, l); got != "log1 log2" {
		t.Errorf("of logs after a restart: %q", got)
	}
	fresh := ReaderConfig{Name: "fresh", StartAtEnd: true}
	reader(t, j, fresh)
	add(t, j, "g")
	if got, _ := rest(t, reader(t, j, fresh)); got != "g" { // the first one was killed before it had read anything
		t.Errorf("from now on: %q", got)
	}
}

func TestNumbersNeverRepeat(t *testing.T) {
	dir := t.TempDir()
	var before uint64
	check := func() {
		j := open(t, Config{Dir: dir})
		b := batch("a", "b")
		if err := errors.Join(j.Append(t.Context(), b), j.Close()); err != nil {
			t.Fatal(err)
		}
		var e event.Event
		if b.Event(0, &e); e.Sequence <= before {
			t.Errorf("number %d after %d", e.Sequence, before)
		}
		before = e.Sequence + 1
	}
	check()
	synctest.Test(t, func(*testing.T) { check() }) // here it is the year 2000: the clock was set back
	check()
}

func TestAFileCutAnywhereReadsBackToTheLastWholeBatch(t *testing.T) {
	dir := t.TempDir()
	j := open(t, Config{Dir: dir})
	var ends []int64
	for i := range 4 {
		add(t, j, fmt.Sprint("a", i), fmt.Sprint("b", i))
		ends = append(ends, j.segments[0].size)
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(j.segments[0].path)
	if err != nil || int64(len(whole)) != ends[3] {
		t.Fatal(len(whole), ends, err)
	}
	for cut := range len(whole) + 1 {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(j.segments[0].path)),
			append(whole[:cut:cut], make([]byte, cut%3*100)...), 0o600); err != nil {
			t.Fatal(err)
		}
		want := ""
		for i, end := range ends {
			if int64(cut) >= end {
				want += fmt.Sprintf("a%db%d ", i, i)
			}
		}
		again := open(t, Config{Dir: dir})
		if cut%16 == 0 { // each costs a flush
			add(t, again, "new")
			want += "new"
		}
		r := reader(t, again, ReaderConfig{})
		if got, _ := rest(t, r); got != strings.TrimSpace(want) || r.current.Missed != 0 {
			t.Fatalf("cut at byte %d: %q, %d missed; want %q", cut, got, r.current.Missed, want)
		}
		_ = r.Close()
		_ = again.Close()
	}
}

func TestDamageCostsWhatItHits(t *testing.T) {
	for _, c := range []struct {
		name   string
		at     func(head, end int64) int64 // of the second of four batches
		want   string
		missed uint64
	}{
		{"in a batch", func(_, end int64) int64 { return end - 3 }, "a0b0 a2b2 a3b3", 2},
		{"in a head", func(head, _ int64) int64 { return head + 5 }, "a0b0 a2b2 a3b3", 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := open(t, Config{Dir: t.TempDir()})
			var ends []int64
			for i := range 4 {
				add(t, j, fmt.Sprint("a", i), fmt.Sprint("b", i))
				ends = append(ends, j.segments[0].size)
			}
			f := j.segments[0].file
			at := c.at(ends[0], ends[1])
			if _, err := f.WriteAt([]byte("damaged")[:2], at); err != nil {
				t.Fatal(err)
			}
			r := reader(t, j, ReaderConfig{})
			got, end := rest(t, r)
			if err := r.Acknowledge(end, 6, 0); err != nil {
				t.Fatal(err)
			}
			if got != c.want || books(r) != (Reconciliation{Delivered: 6, Missed: c.missed}) {
				t.Errorf("%q, %+v", got, books(r))
			}
			found, err := Verify(t.Context(), j.Dir(), nil)
			if err != nil || found.Events != 6 || len(found.Damaged) != 1 || found.Damaged[0].Events != 2 ||
				found.Damaged[0].Offset != ends[0] {
				t.Errorf("%+v, %v", found, err)
			}
		})
	}
}

func TestAFullJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := open(t, Config{Dir: t.TempDir(), SegmentBytes: 1000, BytesMax: 4000})
		go func() { _ = j.Run(t.Context()) }()
		pump, loose := reader(t, j, ReaderConfig{Name: "pump", PinsEvents: true}),
			reader(t, j, ReaderConfig{Name: "loose"})
		taken := uint64(0)
		for ; j.Offer(batch("flow", "dns")); taken += 2 {
			<-time.After(flushInterval)
		}
		if st := j.Stats(); st.PinnedBytes != st.Bytes || taken < 20 || st.Dropped["flow"] != 1 ||
			st.Dropped["dns"] != 1 ||
			!errors.Is(st.Err, ErrFull) || st.Bytes > 4000 {
			t.Fatalf("%d taken, %+v", taken, st)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := j.Append(ctx, batch("late")); !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, ErrFull) {
			t.Errorf("without room: %v", err)
		}
		done := make(chan error)
		go func() { done <- j.Append(t.Context(), batch("waits")) }()
		synctest.Wait()
		var b event.Batch
		for range 8 { // more than a file holds
			at, err := pump.Next(t.Context(), &b)
			if err != nil {
				t.Fatal(err)
			}
			if err := pump.Acknowledge(at, 2, 0); err != nil {
				t.Fatal(err)
			}
		}
		if err := <-done; err != nil {
			t.Errorf("with room again: %v", err)
		}
		if got, _ := rest(t, pump); !strings.HasSuffix(got, "flowdns waits") || pump.current.Missed != 0 {
			t.Errorf("the pump reads %q and misses %d", got, pump.current.Missed)
		}
		if got, at := rest(t, loose); !strings.HasSuffix(got, "flowdns waits") || at.Missed == 0 ||
			uint64(strings.Count(got, "flow"))*2+at.Missed != taken {
			t.Errorf("who holds nothing back reads %q and misses %d of %d", got, at.Missed, taken)
		}
	})
}

func TestAJournalThatFillsWhileIdleLooksForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := open(t, Config{Dir: t.TempDir(), SegmentBytes: 1000, BytesMax: 4000, FreeMin: 1 << 60})
		go func() { _ = j.Run(t.Context()) }()
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		done := make(chan error)
		go func() { done <- j.Append(ctx, batch("waits")) }()
		synctest.Wait()
		j.mu.Lock()
		full := j.lastWriteErr
		j.cfg.FreeMin = 1 // as if the disk had grown
		j.mu.Unlock()
		if err := <-done; err != nil || full == nil {
			t.Errorf("without room: %v; with room again: %v", full, err)
		}
	})
}

func TestAJournalRecoversWithoutAnotherBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := open(t, Config{Dir: t.TempDir(), SegmentBytes: 1000, BytesMax: 4000, FreeMin: 1 << 60})
		go func() { _ = j.Run(t.Context()) }()
		j.Offer(batch("dropped"))
		<-time.After(10 * flushInterval)
		if err := j.Stats().Err; !errors.Is(err, ErrFull) {
			t.Errorf("on a full disk: got %v, want %v", err, ErrFull)
		}
		j.mu.Lock()
		j.cfg.FreeMin = 1 // as if the disk had grown
		j.mu.Unlock()
		<-time.After(10 * flushInterval)
		if err := j.Stats().Err; err != nil {
			t.Errorf("with free space: got %v, want nil", err)
		}
	})
}

func TestAFullDiskIsNoEnd(t *testing.T) {
	testenv.Root(t)
	dir := t.TempDir()
	if err := syscall.Mount("none", dir, "tmpfs", 0, "size=64k"); err != nil {
		t.Skip("a small disk can only be made by root: ", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	ballast := filepath.Join(dir, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 40<<10), 0o600); err != nil {
		t.Fatal(err)
	}
	j := open(t, Config{Dir: dir, SegmentBytes: 16 << 10, BytesMax: 1 << 20, FreeMin: 1})
	taken := 0
	for ; j.Offer(batch("flow")); taken++ {
	}
	if err := j.Stats().Err; !errors.Is(err, ErrFull) ||
		!strings.Contains(err.Error(), "free up space") {
		t.Errorf("a full disk says %v", err)
	}
	if err := errors.Join(j.Commit(t.Context()), os.Remove(ballast)); err != nil {
		t.Fatal(err)
	}
	add(t, j, "after")
	r := reader(t, j, ReaderConfig{})
	if got, _ := rest(t, r); got != strings.Repeat("flow ", taken)+"after" || r.current.Missed != 0 {
		t.Errorf("%d were taken; read: %q", taken, got)
	}
}

func TestWhatWasCommittedIsThereAfterACrash(t *testing.T) {
	dir := t.TempDir()
	j := open(t, Config{Dir: dir, SegmentBytes: 4000, BytesMax: 1 << 20})
	var wg sync.WaitGroup
	for w := range 8 {
		wg.Go(func() {
			for i := range 20 {
				if err := errors.Join(j.Append(t.Context(), batch(fmt.Sprintf("<%d.%d>", w, i))),
					j.Commit(t.Context())); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	after := open(t, Config{Dir: dir, BytesMax: 1 << 30}) // as it lies there: nothing was closed
	r := reader(t, after, ReaderConfig{})
	got, _ := rest(t, r)
	for w := range 8 {
		for i := range 20 {
			if name := fmt.Sprintf("<%d.%d>", w, i); strings.Count(got, name) != 1 {
				t.Errorf("%s is there %d times", name, strings.Count(got, name))
			}
		}
	}
}

func TestManifestsTellWhatWasChanged(t *testing.T) {
	sign := func(text []byte) ([]byte, error) { return append([]byte("by me: "), text...), nil }
	check := func(text, signature []byte) error {
		if string(signature) != "by me: "+string(text) {
			return errors.New("forged")
		}
		return nil
	}
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		j := open(t, Config{Dir: dir, SegmentBytes: 1000, BytesMax: 1 << 20, Sign: sign})
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- j.Run(ctx) }()
		for i := range 30 {
			add(t, j, fmt.Sprint(i))
		}
		<-time.After(time.Minute)
		files := uint64(j.Stats().Segments)
		if got, err := Verify(t.Context(), dir,
			check); err != nil || files < 4 || got.Signed != files-1 || len(got.Changed) != 0 {
			t.Errorf("%d files: %+v, %v", files, got, err)
		}
		cancel()
		if err := errors.Join(<-done, j.Close()); err != nil {
			t.Error(err)
		}
		// What can be damaged so that sums still fit: the last batch is taken away.
		victim := j.segments[1]
		if err := os.Truncate(victim.path, victim.size/2); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(manifestPath(j.segments[2].path), []byte("sm3 00  x\nsignature AAAA\n"),
			0o600); err != nil {
			t.Fatal(err)
		}
		got, err := Verify(t.Context(), dir, check)
		if err != nil || got.Signed != files-3 || len(got.Changed) != 2 ||
			!strings.Contains(got.Changed[0], "was changed") || !strings.Contains(got.Changed[1], "forged") {
			t.Errorf("%+v, %v", got, err)
		}
	})
}

func TestFollowersSeeWhatIsWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := open(t, Config{Dir: t.TempDir(), SegmentBytes: 1000, BytesMax: 1 << 20})
		follow := func(ctx context.Context, last uint64, wait bool, to *string) error {
			return Follow(ctx, j.Dir(), nil, last, wait, func(b *event.Batch) error {
				var e event.Event
				for i := range b.Len() {
					b.Event(i, &e)
					*to += e.Kind + " "
				}
				return nil
			})
		}
		var none, all, some, live string
		if err := follow(t.Context(), 5, false, &none); err != nil || none != "" {
			t.Errorf("of an empty journal: %q, %v", none, err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- follow(ctx, 0, true, &live) }()
		synctest.Wait()
		want := ""
		for i := range 30 { // several files
			add(t, j, fmt.Sprint(i), fmt.Sprint(i, "b"))
			want += fmt.Sprintf("%d %db ", i, i)
			<-time.After(time.Duration(i%3) * followPollInterval)
		}
		<-time.After(time.Second)
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) || live != want {
			t.Errorf("while it was written: %q, %v", live, err)
		}
		if err := errors.Join(follow(t.Context(), 1000, false, &all),
			follow(t.Context(), 19, false,
				&some)); err != nil || all != want || len(strings.Fields(some)) != 20 ||
			!strings.HasSuffix(want, some) {
			t.Errorf("all: %q; the last ones: %q; %v", all, some, err)
		}
	})
}

func FuzzRead(f *testing.F) {
	dir := f.TempDir()
	j := open(f, Config{Dir: dir})
	if err := errors.Join(j.Append(context.Background(), batch("a", "log1")),
		j.Append(context.Background(), batch("b")), j.Close()); err != nil {
		f.Fatal(err)
	}
	whole, err := os.ReadFile(j.segments[0].path)
	if err != nil {
		f.Fatal(err)
	}
	name := filepath.Base(j.segments[0].path)
	f.Add(whole)
	f.Fuzz(func(t *testing.T, b []byte) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Verify(t.Context(), dir, nil); err != nil {
			t.Fatal(err)
		}
		j := open(t, Config{Dir: dir})
		r := reader(t, j, ReaderConfig{})
		var into event.Batch
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		for {
			if _, err := r.Next(ctx, &into); err != nil {
				break
			}
		}
	})
}

func BenchmarkAppend(b *testing.B) {
	j := open(b, Config{Dir: b.TempDir()})
	var events event.Batch
	var e event.Event
	for i := range 4096 {
		e.Reset(event.KindFlow, time.Unix(int64(i), 0))
		e.Uint(event.SourcePort, uint64(i))
		e.Str(event.NetworkTransport, "tcp")
		e.Str(event.Message, fmt.Sprint("10.0.0.", i&255))
		events.Add(&e)
	}
	for b.Loop() {
		if err := j.Append(b.Context(), &events); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/4096, "ns/event")
}
