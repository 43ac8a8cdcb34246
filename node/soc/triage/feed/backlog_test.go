package feed

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api/alertview"
	"fengsui/node/siem/alertfeed/feedtest"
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
	l := feedtest.New(t)
	for _, l.Age = range ages {
		l.Raise(wire.ClassAlert, 1)
	}
	return &Feed{BacklogMax: backlogMax, Records: l.Reader, Follower: l.Feed.Follow("test", nil)}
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

func TestTheNewestAlertsOvertakeABacklogOnceAndComeAgainInTheirTurn(t *testing.T) {
	l := feedtest.New(t)
	f := &Feed{Records: l.Reader, Follower: l.Feed.Follow("test", nil)}
	var rules []string
	collect := func(g *triage.Group) { rules = append(rules, g.Rule) }
	f.NeedsGroup = func(a *alertview.Alert) bool { return a.SID%2 == 0 }
	l.Raise(wire.ClassAlert, 2)
	must(f.ReadNew(t.Context(), time.Unix(0, 0), collect))
	for range 2 {
		l.Raise(wire.ClassAlert, 2)
		if err := f.ReadNewest(t.Context(), time.Unix(0, 0), collect); err != nil {
			t.Fatal(err)
		}
	}
	must(f.ReadNew(t.Context(), time.Unix(0, 0), collect))
	if want := []string{"", "2", "4", "6", "", "4", "", "6"}; !slices.Equal(rules, want) {
		t.Errorf("got the alerts %v, want %v", rules, want)
	}
}
