package feed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// newFeed returns a feed over one alert for each age. The rules of the alerts are numbered from 1.
func newFeed(t *testing.T, backlogMax int, ages ...time.Duration) *Feed {
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()})
	sealer, codec := must(gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))), must(journal.NewCodec())
	for i, age := range ages {
		n := uint64(i + 1)
		received := time.Now().Add(-age)
		table.Site.Clock = func() time.Time { return received }
		id, at := journal.ID(fmt.Appendf(nil, "%016d", n)), received.UnixNano()
		payload := must(alertcodec.EncodeAlert(&wire.Alert{
			Id:          id[:],
			Timestamp:   at,
			Detected:    at,
			Detector:    "signature",
			SignatureId: n,
			Severity:    2,
			Node:        "n1",
			Count:       1,
		}))
		b := must(codec.Form([]journal.Record{
			{ID: id, Type: alertcodec.TypeAlert, At: at, Parts: []journal.Part{{Tag: journal.TagEvent, Data: payload}}},
		}))
		f := journal.Formed{
			Origin:  "440106",
			Class:   wire.ClassAlert,
			Process: journal.Process{1},
			Number:  n,
			Outline: b.Outline,
			Sealed:  b.Seal(sealer, wire.ClassAlert),
		}
		must(table.Propose(t.Context(), ledger.Command{Kind: journal.KindAppend, Body: f.Encode()}))
	}
	reader := must(records.New(records.Config{Site: "440106", Ledger: table.Handle, Codec: codec, Sealer: sealer}))
	return &Feed{BacklogMax: backlogMax, Records: reader}
}

func TestABacklogIsReadAlikeAtOnceAndInShortCalls(t *testing.T) {
	const day = 24 * time.Hour
	for _, isInterrupted := range []bool{false, true} {
		f := newFeed(t, 4, 4*day, 3*day, 2*day, 3*time.Hour, 2*time.Hour, time.Hour)
		var rules []string
		for isDone := false; !isDone; {
			ctx, interrupt := context.WithCancel(t.Context())
			_, err := f.ReadNew(ctx, time.Unix(0, 0), func(g *triage.Group) {
				rules = append(rules, g.Rule)
				if reading, _ := f.Backlog(); reading != 4 {
					t.Errorf("got a backlog of %d, want the 4 that were counted first", reading)
				}
				if isInterrupted {
					interrupt()
				}
			})
			interrupt()
			isDone = !errors.Is(err, context.Canceled)
		}
		// The last day is read in full, and earlier days get what is left.
		if want := []string{"3", "4", "5", "6"}; !slices.Equal(rules, want) {
			t.Errorf("interrupted %v: got %v, want %v", isInterrupted, rules, want)
		}
	}
}

func TestABacklogBeyondTheLimitLosesItsOldestAlerts(t *testing.T) {
	f := newFeed(t, 2, 0, 0, 0, 0, 0)
	var rules []string
	defer func() {
		if unread := f.CountUnread(); unread != 0 {
			t.Errorf("%d alerts are unread at the end", unread)
		}
	}()
	missed := must(f.ReadNew(t.Context(), time.Unix(0, 0), func(g *triage.Group) {
		if unread := f.CountUnread(); unread != 5 {
			t.Errorf("%d alerts count as unread, want all 5 until the call returns", unread)
		}
		if reading, _ := f.Backlog(); reading != 2 {
			t.Errorf("%d are being read", reading)
		}
		rules = append(rules, g.Rule)
	}))
	if reading, skipped := f.Backlog(); !slices.Equal(rules, []string{"4", "5"}) || missed.IsZero() || reading != 0 ||
		skipped != 3 {
		t.Errorf("read %v, missed up to %v; %d are being read, %d were skipped", rules, missed, reading, skipped)
	}
}

// A caller learns from each alert which sites to skip, and shares that between its two callbacks without a lock.
func TestSkipOriginSeesTheEffectOfEveryEarlierAlert(t *testing.T) {
	f := newFeed(t, 0, 0, 0, 0, 0, 0)
	isSkipped := map[identity.Site]bool{}
	f.SkipOrigin = func(site identity.Site) bool { return isSkipped[site] }
	var rules []string
	must(f.ReadNew(t.Context(), time.Unix(0, 0), func(g *triage.Group) {
		rules = append(rules, g.Rule)
		isSkipped[g.Origin] = true
	}))
	if want := []string{"1"}; !slices.Equal(rules, want) {
		t.Errorf("got the alerts %v, want %v", rules, want)
	}
}
