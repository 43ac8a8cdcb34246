package alertfeed_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api/alertview"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/alertfeed/feedtest"
	"fengsui/node/siem/records"
)

func listNumbers(first, last int) (numbers []int) {
	for n := first; n <= last; n++ {
		numbers = append(numbers, n)
	}
	return numbers
}

// readRules returns the rule numbers of a span's alerts.
func readRules(t *testing.T, f *alertfeed.Follower, span records.Span) (rules []int, _ records.Portion) {
	t.Helper()
	portion, err := f.Read(t.Context(), span, func(a *alertfeed.Alert) { rules = append(rules, int(a.SID)) })
	if err != nil {
		t.Error(err)
	}
	return rules, portion
}

func TestFollowersShareOneDecoding(t *testing.T) {
	l := feedtest.New(t)
	l.Raise(wire.ClassAlert, 2500)
	var followers sync.WaitGroup
	for range 10 {
		followers.Go(func() {
			if got, _ := readRules(t, l.Feed.Follow("test", nil), records.Span{}); !slices.Equal(got, listNumbers(1, 2500)) {
				t.Errorf("a follower got %d alerts, want all 2500 in order", len(got))
			}
		})
	}
	followers.Wait()
	if got := l.Reader.CountDecoded(); got != 2500 {
		t.Errorf("CountDecoded() = %d, want 2500", got)
	}
}

func TestAStuckFollowerDelaysNoOtherAndLosesNothing(t *testing.T) {
	l := feedtest.New(t)
	withLongLine := func(a *wire.Alert) { a.Line = strings.Repeat("x", 50_000) }
	l.Raise(wire.ClassAlert, 5, withLongLine)

	isStuck, release := make(chan struct{}), make(chan struct{})
	var slow sync.WaitGroup
	slow.Go(func() {
		_, _ = l.Feed.Follow("slow", nil).Read(t.Context(), records.Span{Limit: 1}, func(*alertfeed.Alert) {
			close(isStuck)
			<-release
		})
	})
	<-isStuck
	const total = 500 // more than the window holds
	for range total/5 - 1 {
		l.Raise(wire.ClassAlert, 5, withLongLine)
	}
	if got, _ := readRules(t, l.Feed.Follow("quick", nil), records.Span{}); len(got) != total {
		t.Errorf("beside a stuck follower, another got %d alerts, want %d", len(got), total)
	}
	close(release)
	slow.Wait()

	if got, _ := readRules(t, l.Feed.Follow("late", nil), records.Span{}); !slices.Equal(got, listNumbers(1, total)) {
		t.Errorf("a late follower got %d alerts, want all %d in order", len(got), total)
	}
	if again := l.Reader.CountDecoded() - total; again == 0 || again > total/2 {
		t.Errorf("%d alerts were decoded again, want only the oldest, which had left the window", again)
	}
}

func TestAQuietFeedHoldsNoAlerts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := feedtest.New(t)
		l.Raise(wire.ClassAlert, 10)
		f := l.Feed.Follow("test", nil)
		for _, step := range []struct {
			pause       time.Duration
			wantDecoded uint64
		}{{0, 10}, {20 * time.Second, 10}, {time.Minute, 20}} {
			<-time.After(step.pause)
			readRules(t, f, records.Span{})
			if got := l.Reader.CountDecoded(); got != step.wantDecoded {
				t.Errorf("after %s: CountDecoded() = %d, want %d", step.pause, got, step.wantDecoded)
			}
		}
	})
}

func TestPortionsOfAnySizeCoverEachAlertAndGapOnce(t *testing.T) {
	l := feedtest.New(t)
	l.Raise(wire.ClassAlert, 7)
	l.Discard(wire.ClassAlert)
	l.Raise(wire.ClassAlarm, 5)
	l.Raise(wire.ClassAlert, 9)
	l.Raise(wire.ClassAlarm, 4)
	f := l.Feed.Follow("test", nil)
	for limit := 1; limit < 20; limit++ {
		span := records.Span{Limit: limit}
		for _, span.Backward = range []bool{false, true} {
			var got []int
			var missed uint64
			for isLast := false; !isLast; {
				rules, portion := readRules(t, f, span)
				if !span.Backward && len(rules) > limit {
					t.Errorf("got %d alerts at once, want at most %d", len(rules), limit)
				}
				got = append(got, rules...)
				missed += portion.CountMissed()
				span.From, isLast = portion.Next, portion.IsLast
			}
			if span.Backward {
				slices.Reverse(got)
			}
			if !slices.Equal(got, listNumbers(8, 25)) || missed != 7 {
				t.Errorf("limit %d, backward %t: got %v and %d missed, want 8 to 25 and 7", limit, span.Backward, got, missed)
			}
		}
	}
}

func TestLagCountsFromTheOldestWaitingAlert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := feedtest.New(t)
		isLeader := true
		f := l.Feed.Follow("verdicts", func() bool { return isLeader })
		l.Feed.Follow("on demand", nil)
		check := func(when string, want ...alertfeed.Lag) {
			t.Helper()
			if got := l.Feed.ListLags(); !slices.Equal(got, want) {
				t.Errorf("%s: ListLags() = %v, want %v", when, got, want)
			}
		}
		check("at first", alertfeed.Lag{Follower: "verdicts"})
		<-time.After(time.Hour)
		l.Raise(wire.ClassAlert, 10)
		check("after a quiet hour", alertfeed.Lag{Follower: "verdicts", Alerts: 10})
		<-time.After(time.Minute)
		f.SetCheckpoint(records.Position{1, 5})
		check("with slow progress", alertfeed.Lag{Follower: "verdicts", Alerts: 6, Waited: time.Minute})
		l.Raise(wire.ClassAlarm, 3)
		f.SetCheckpoint(records.Position{1, 11})
		check("when only new alerts wait", alertfeed.Lag{Follower: "verdicts", Alerts: 3})
		isLeader = false
		check("on another node")
	})
}

func TestGatherEndsEarlyForAFloodOrAWaiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := feedtest.New(t)
		f := l.Feed.Follow("test", nil)
		timeGather := func(meanwhile func()) time.Duration {
			began := time.Now()
			var other sync.WaitGroup
			other.Go(meanwhile)
			f.Gather(t.Context(), time.Minute)
			took := time.Since(began)
			end, _ := f.EndPosition()
			f.SetCheckpoint(end)
			other.Wait()
			return took
		}
		if took := timeGather(func() { l.Raise(wire.ClassAlert, 10) }); took != time.Minute {
			t.Errorf("a few alerts were gathered for %s, want the whole minute", took)
		}
		if took := timeGather(func() { l.Raise(wire.ClassAlert, 3000) }); took > time.Second {
			t.Errorf("a flood was gathered for %s, want no more than a moment", took)
		}
		l.Raise(wire.ClassAlert, 1)
		awaitFollower := func() {
			if !f.AwaitCaughtUp(t.Context()) {
				t.Error("AwaitCaughtUp() = false, want true")
			}
		}
		if took := timeGather(awaitFollower); took != 0 {
			t.Errorf("somebody waited for %s, want no wait", took)
		}
		l.Raise(wire.ClassAlert, 1)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if f.AwaitCaughtUp(ctx) {
			t.Error("AwaitCaughtUp() = true with an unread alert, want false")
		}
	})
}

func TestSweepDeliversEverythingOnceWhileMoreArrives(t *testing.T) {
	l := feedtest.New(t)
	l.Age = 2 * time.Hour
	l.Raise(wire.ClassAlert, 1)
	l.Age = 0
	for range 6 {
		l.Raise(wire.ClassAlert, 5)
	}
	sweep := alertfeed.Sweep{Follower: l.Feed.Follow("test", nil)}
	var got []int
	next := func() bool {
		isDone, err := sweep.Next(t.Context(), time.Now().Add(-time.Hour), 7, func(a *alertview.Alert) { got = append(got, int(a.SID)) })
		if err != nil {
			t.Fatal(err)
		}
		return isDone
	}
	if next() || got[0] != 31 {
		t.Fatalf("the first portion is %v, want some alerts from 31 down", got)
	}
	l.Raise(wire.ClassAlert, 10)
	for calls := 0; !next(); calls++ {
		if calls > 10 {
			t.Fatal("the sweep does not end")
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, listNumbers(2, 41)) {
		t.Errorf("got %v, want 2 to 41", got)
	}
}
