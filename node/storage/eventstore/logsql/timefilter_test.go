package logsql

import (
	"errors"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
)

func TestTimeFiltersGetChinasZone(t *testing.T) {
	for query, want := range map[string]string{
		`_time:2026-12-17 x`:                           `_time:2026-12-17+08:00 x`,
		`(_time:2026 or !_time:>="2026-12")`:           `(_time:2026+08:00 or !_time:>="2026-12+08:00")`,
		`_time:[2026-12-17T08:30,2026-12-18Z)`:         `_time:[2026-12-17T08:30+08:00,2026-12-18Z)`,
		`* | count() if (_time:<2026-12-17T08)`:        `* | count() if (_time:<2026-12-17T08+08:00)`,
		`_time:week_range[Sat, Sun]`:                   `_time:week_range[Sat, Sun] offset 28800s `,
		`_time:day_range[08:00, 18:00) offset 0h`:      "",
		`_time:2026-12-17-05:00 _time:1800000000`:      "",
		`_time:15m | stats by (_time:1d) count()`:      "",
		`"_time:2026-12-17" a:_time:2026 b._time:2026`: "",
	} {
		if want == "" {
			want = query
		}
		if got := addChinaZone(query); got != want {
			t.Errorf("%s becomes %s, want %s", query, got, want)
		}
	}
}

func TestADayBeginsAtMidnightInBeijing(t *testing.T) {
	midnight := time.Date(2026, 10, 31, 16, 0, 0, 0, time.UTC) // Sunday, 1 November in Beijing
	for _, text := range []string{
		"_time:2026-11-01", "_time:2026-11",
		"_time:>=2026-11-01", "_time:day_range[00:00, 01:00]", "_time:week_range[Sun, Mon]",
	} {
		for _, query := range []string{text, text + " or absent"} {
			filter, err := ParseFilter(query, midnight)
			if err != nil {
				t.Fatal(err)
			}
			for at, want := range map[time.Time]bool{midnight: true, midnight.Add(-time.Second): false} {
				var e event.Event
				var row Row
				e.Reset("sshd", at)
				row.Set(&e, "440106/n1")
				if filter.Match(&row) != want {
					t.Errorf("%s at %v: want %v", query, at, want)
				}
			}
		}
	}
	q, err := Parse("_time:2026-11-01", midnight, nil)
	if err != nil || q.From != midnight.UnixNano() || q.To != midnight.Add(24*time.Hour-1).UnixNano() {
		t.Errorf("the query for the store: %+v, %v", q, err)
	}
}

func TestTimeBucketsBeginAtMidnightInBeijing(t *testing.T) {
	// This is 07:00 on Friday, 1 January 2027 in Beijing.
	input := Input{Columns: []string{"_time"}, Feed: func(add func([]string)) error {
		add([]string{"2026-12-31T23:00:00Z"})
		return nil
	}}
	const midnight = "2026-12-31T16:00:00Z"
	for pipe, want := range map[string]string{
		"stats by (_time:1d) count()":                midnight,
		`STATS (a, "_time":day, b:10) count()`:       midnight,
		"by (_time:24h) count()":                     midnight,
		"stats by (_time:12h) count()":               midnight,
		"stats by (_time:month) count()":             midnight,
		"stats by (_time:year) count()":              midnight,
		"stats by (_time:week) count()":              "2026-12-27T16:00:00Z",
		"stats by (_time:6h) count()":                "2026-12-31T22:00:00Z",
		"stats by (_time:1d offset 8h) count()":      midnight,
		"stats by (_time:1d offset 0h) count()":      "2026-12-31T00:00:00Z",
		"stats by (_time:1h) count() if (_time:99y)": "2026-12-31T23:00:00Z",
	} {
		_, pipes := SplitPipes(AlignTimeBuckets("* | " + pipe))
		got := ""
		err := RunPipes(t.Context(), pipes, input, func(row []NamedValue) { got = row[0].Value })
		if got != want || err != nil {
			t.Errorf("%s: got %q and %v, want %s", pipe, got, err, want)
		}
	}
	for _, query := range []string{
		"_time:1d", "* | filter (_time:1d)", "* | stats count() if (_time:1d)", `"| stats by (_time:1d)"`,
		"* | stats by (_time:5m, _time) count()", "* | stats by (_time:",
	} {
		if got := AlignTimeBuckets(query); got != query {
			t.Errorf("got %s, want %s unchanged", got, query)
		}
	}
}

func TestAReversedRangeInAQueryIsRefused(t *testing.T) {
	for query, reversed := range map[string]bool{
		"失败 _time:[2026-12-18, 2026-12-17]":           true,
		"失败 _time:(2026-12-17T02:00Z, 2026-12-17T09)": true,
		"失败 _time:[1h, 2h]":                           true,
		"失败 _time:[1970-01-01, now]":                  false,
		"失败 _time:[2h, now]":                          false,
		"失败 _time:[2026-12-17, 2026-12-17)":           false,
		"失败 _time:[2026-12-17T10, 2026-12-17]":        false,
	} {
		_, queryErr := Parse(query, time.Now(), nil)
		_, filterErr := ParseFilter(query, time.Now())
		for _, err := range []error{queryErr, filterErr} {
			var mistake *Error
			refused := errors.As(err, &mistake) && mistake.Column == 4 && strings.Contains(mistake.Reason, "reversed")
			if refused != reversed || !reversed && err != nil {
				t.Errorf("%s: %v", query, err)
			}
		}
	}
}

func FuzzAddChinaZone(f *testing.F) {
	f.Add(`_time:[2026-12-17, "2026-12-18T08") or _time:day_range[08:00,18:00]`)
	f.Add(`_time:" _time:( _time:`)
	f.Add(`* | stats by (_time:1d, a) count() | by (_time:week`)
	f.Fuzz(func(t *testing.T, query string) {
		if aligned := AlignTimeBuckets(query); len(aligned) < len(query) {
			t.Fatalf("%q is cut to %q", query, aligned)
		}
		zoned := addChinaZone(query)
		if again := addChinaZone(zoned); again != zoned {
			t.Fatalf("%q becomes %q, and then %q", query, zoned, again)
		}
	})
}
