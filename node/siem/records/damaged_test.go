package records

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/node/api"
	"fengsui/node/storage/archiver"
)

// shelf has what has left the state, one batch a block, some of them damaged.
type shelf struct {
	entries []*journal.Entry
	damaged []int
}

func (s *shelf) Around(_ context.Context, _ *journal.Run, position uint64) ([]*journal.Entry, error) {
	for i, e := range s.entries {
		if end := e.Position + uint64(e.Records); position < end {
			if slices.Contains(s.damaged, i) {
				return nil, &journal.UnreadableError{First: e.Position, End: end, Err: errors.New("a block is damaged")}
			}
			return []*journal.Entry{e}, nil
		}
	}
	return nil, errors.New("no such position")
}

func (s *shelf) Select(
	ctx context.Context, run *journal.Run, position uint64, _ bool, _ *archiver.Selection,
) ([]*journal.Entry, error) {
	return s.Around(ctx, run, position)
}

func (s *shelf) Holds(context.Context, journal.Stream, uint64, journal.Hash) (bool, error) {
	return false, nil
}

// archiveAlerts moves the first run of alerts out of the state.
func (s *site) archiveAlerts(t *testing.T) *shelf {
	t.Helper()
	away := &shelf{}
	if err := s.View(func(b *bbolt.Bucket) error {
		page, err := journal.Read(b, wire.ClassAlert, 1, 1<<20)
		away.entries = page.Entries
		return err
	}); err != nil {
		t.Fatal(err)
	}
	run := journal.RunRef{Class: wire.ClassAlert, Number: 1}
	for _, c := range []ledger.Command{
		{Kind: journal.KindClose, Body: journal.CloseBody(run)},
		{Kind: journal.KindSealed, Body: journal.SealedBody(run, journal.Hash{1}, 1, 1)},
		{Kind: journal.KindHeld, Body: journal.HeldBody("n1", true, run)},
		{Kind: journal.KindDrop, Body: journal.DropBody(run, 1)},
	} {
		if _, err := s.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	return away
}

// Damage hides only what is damaged, in both directions, and whoever asks is told how much is missing.
func TestDamagedRecordsAreMissedAloud(t *testing.T) {
	s := newSite(t)
	for n := 1; n <= 25; n += 5 {
		s.add(t, "440106", count(n, n+4)...)
	}
	away := s.archiveAlerts(t)
	away.damaged = []int{1, 4}
	s.add(t, "440106", 26, 27)
	r, err := New(Config{Site: "440106", Ledger: s.Handle, Codec: s.codec, Sealer: s.sealer, Archive: away})
	if err != nil {
		t.Fatal(err)
	}
	want := slices.Concat(count(1, 5), count(11, 20), count(26, 27))
	for _, newest := range []bool{false, true} {
		page, err := r.Alerts(t.Context(), api.AlertFilter{Limit: 100, Newest: newest})
		got := sids(page.Alerts)
		slices.Sort(got)
		if err != nil || !slices.Equal(got, want) || page.Unreadable != 10 {
			t.Errorf("newest first %v: %v, %d missing, %v; want %v and 10", newest, got, page.Unreadable, err, want)
		}
	}
	matched, err := r.Search(t.Context(), Query{}, func(*Found) {})
	if matched != uint64(len(want)) || !errors.Is(err, ErrIncomplete) || !strings.Contains(err.Error(), "10 records") {
		t.Errorf("a search finds %d and says %v", matched, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	seen := 0
	if err := r.Tail(ctx, api.TailRequest{After: api.TailStart}, func(list []api.Alert) error {
		if seen += len(list); seen == len(want) {
			cancel()
		}
		return nil
	}); err != nil || seen != len(want) {
		t.Errorf("a tail emits %d, %v", seen, err)
	}
	if r.UnreadableCount() < 30 {
		t.Errorf("%d are counted", r.UnreadableCount())
	}
	checkPortions(t, r, slices.Concat(count(1, 5), count(11, 20), count(26, 27)), len(away.damaged))
}

// checkPortions reads all alerts in small portions, in both directions.
func checkPortions(t *testing.T, r *Reader, want []int, wantLosses int) {
	t.Helper()
	portion := Portion{Next: Position{1, 1}}
	for _, backward := range []bool{false, true} {
		var got []int
		losses := 0
		for portion.IsLast = false; !portion.IsLast; losses += len(portion.Gaps) {
			var err error
			span := Span{From: portion.Next, Backward: backward, Limit: 3}
			portion, err = r.ReadBatches(t.Context(), span, func(e *journal.Entry, first, end int) error {
				alerts, err := r.DecodeBatch(e)
				for i := first; i < end; i++ {
					got = append(got, int(apiAlert(&alerts[i], e, 0).SID))
				}
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, want) || losses != wantLosses {
			t.Errorf("backward %t: got %v and %d losses, want %v and %d", backward, got, losses, want, wantLosses)
		}
	}
}

func TestABatchThatAFullArchiveHasReplacedIsAGap(t *testing.T) {
	s := newSite(t)
	s.add(t, "440106", count(1, 5)...)
	away := s.archiveAlerts(t)
	batch := away.entries[0]
	batch.Gap = &journal.Gap{By: "440106", Reason: "the archive is full", At: batch.Received + int64(time.Hour)}
	r, err := New(Config{Site: "440106", Ledger: s.Handle, Codec: s.codec, Sealer: s.sealer, Archive: away})
	if err != nil {
		t.Fatal(err)
	}
	portion, err := r.ReadBatches(t.Context(), Span{}, nil)
	want := []Gap{{Cause: Deleted, Site: "440106", From: batch.ReceivedTime(), To: batch.ReceivedTime(), Count: 5}}
	if err != nil || !slices.Equal(portion.Gaps, want) {
		t.Errorf("got the gaps %v and %v, want %v", portion.Gaps, err, want)
	}
}
