package dashboard

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/stats/daily/dailytest"
)

// afternoon is 14:32 in Beijing.
func afternoon() time.Time { return time.Date(2026, 12, 17, 6, 32, 6, 0, time.UTC) }

func boardOf(t *testing.T, list []api.Alert) *Service {
	totals := dailytest.New(t, "440100")
	for _, a := range list {
		totals.Raise(dailytest.NewAttack(identity.Site(a.Origin), a.Time, a.Level, a.SrcIP), "")
	}
	return New(func(_ context.Context, _ time.Time, _ int, take func(*api.Alert)) (bool, error) {
		for ; len(list) > 0; list = list[1:] {
			take(&list[0])
		}
		return true, nil
	}, totals.Service)
}

func alertOf(origin string, level int, ago time.Duration, source string) api.Alert {
	return api.Alert{
		Origin:   origin,
		Level:    level,
		Time:     afternoon().Add(-ago),
		Received: afternoon(),
		SrcIP:    source,
		Category: "scan",
	}
}

func ask(t *testing.T, b *Service, later time.Duration, only string) api.Situation {
	t.Helper()
	s, err := b.Situation(t.Context(), afternoon().Add(later), func(origin string) bool {
		return only == "" || origin == only
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAlertsCountWhenTheyHappened(t *testing.T) {
	b := boardOf(t, []api.Alert{
		alertOf("440106", 1, time.Minute, "a"),
		alertOf("440106", 4, 50*time.Minute, "b"),
		alertOf("440106", 2, 14*time.Hour, "c"), // just after midnight
		alertOf("440106", 2, 15*time.Hour, "c"), // just before
		alertOf("440106", 3, 31*24*time.Hour, "d"),
		alertOf("440111", 3, -8*time.Hour, "b"), // its clock is ahead
	})
	s := ask(t, b, 0, "")
	for what, c := range map[string][2]api.Levels{
		"last hour": {s.Sites["440106"].Hour, {1, 0, 0, 1}},
		"24 hours":  {s.Sites["440106"].Day, {1, 2, 0, 1}},
		"14:00":     {s.Hours[23].Levels, {1, 0, 1, 0}},
		"today":     {s.Days[29].Levels, {1, 1, 1, 1}},
		"yesterday": {s.Days[28].Levels, {0, 1, 0, 0}},
		"first day": {s.Days[0].Levels, {}},
	} {
		if c[0] != c[1] {
			t.Errorf("%s: %v, want %v", what, c[0], c[1])
		}
	}
	if want := []api.ValueCount{{Value: "b", Count: 2}, {Value: "a", Count: 1}}; !slices.Equal(s.Sources, want) {
		t.Errorf("sources: %v", s.Sources)
	}
	if s = ask(t, b, 0, "440111"); len(s.Sites) != 1 || s.Kinds[0].Count != 1 {
		t.Errorf("one site: %v, %v", s.Sites, s.Kinds)
	}
	if s = ask(t, b, 20*time.Minute, ""); s.Sites["440106"].Hour != (api.Levels{1}) {
		t.Errorf("20 minutes later: %v", s.Sites)
	}
	if ask(t, b, 31*24*time.Hour, ""); len(b.minutes) > 0 {
		t.Error("a month later something is still held")
	}
}

func TestFloodOfSourcesIsBoundedAndTold(t *testing.T) {
	var flood []api.Alert
	for i := range 2 * valuesMax {
		flood = append(flood, alertOf("440106", 4, 0, strconv.Itoa(i)))
	}
	b := boardOf(t, flood)
	s := ask(t, b, 0, "")
	if held := len(b.minutes[afternoon().Unix()/60].values[bySource]); !s.LowerBounds || held != valuesMax ||
		s.Kinds[0].Count != 2*valuesMax {
		t.Errorf("rough %v, %d sources held, kinds %v", s.LowerBounds, held, s.Kinds)
	}
}

func TestCountingGoesOnWithoutACaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const portions = 5
		left := portions
		s := New(func(_ context.Context, _ time.Time, _ int, take func(*api.Alert)) (bool, error) {
			if left > 0 {
				left--
				take(&api.Alert{Origin: "440106", Level: 1, Time: time.Now(), Received: time.Now()})
			}
			return left == 0, nil
		}, dailytest.New(t, "440100").Service)
		go func() { _ = s.Run(t.Context()) }()
		synctest.Wait()
		if left != portions {
			t.Errorf("%d portions were read before anybody asked, want none", portions-left)
		}
		for _, want := range []uint64{1, portions} {
			got, err := s.Situation(t.Context(), time.Now(), func(string) bool { return true })
			if err != nil || got.Sites["440106"].Hour[0] != want || got.Counting != (want < portions) {
				t.Errorf("got %v, counting %v, %v; want %d alerts", got.Sites, got.Counting, err, want)
			}
			synctest.Wait()
		}
	})
}

func TestDaysComeFromTheTotalsOnceTheseAreFilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		totals := dailytest.New(t, "440100", func(c *daily.Config) { c.AlertsPerPass = 5 })
		for daysAgo := historyDays - 1; daysAgo >= 0; daysAgo-- {
			totals.Raise(dailytest.NewAttack("440106", time.Now().AddDate(0, 0, -daysAgo), 2, "192.0.2.1"), "")
		}
		s := New(func(_ context.Context, since time.Time, _ int, _ func(*api.Alert)) (bool, error) {
			if age := time.Since(since); age > time.Hour+time.Minute {
				t.Errorf("the ledger is read for the last %s, want an hour", age)
			}
			return true, nil
		}, totals.Service)
		includeAll := func(string) bool { return true }

		got, err := s.Situation(t.Context(), time.Now(), includeAll)
		if err != nil || !got.Counting {
			t.Errorf("before the totals are filled: counting = %t, error %v; want true", got.Counting, err)
		}
		totals.StoreAll()
		got, err = s.Situation(t.Context(), time.Now(), includeAll)
		if err != nil || got.Counting {
			t.Fatalf("after the totals are filled: counting = %t, error %v; want false", got.Counting, err)
		}
		for _, d := range got.Days {
			if want := (api.Levels{0, 1}); d.Levels != want {
				t.Errorf("%s: got %v, want %v", d.At, d.Levels, want)
			}
		}
	})
}
