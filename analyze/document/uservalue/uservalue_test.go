package uservalue

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/internal/netrange"
	"fengsui/internal/spellingtest"
)

// testNow is on 1 January in UTC, and on 2 January in China.
var testNow = time.Date(2027, 1, 1, 20, 0, 0, 0, time.UTC)

func TestTimesDoNotDependOnTheMachinesZone(t *testing.T) {
	spellingtest.InEachZone(t, func(t *testing.T) {
		for _, direction := range []Direction{Past, Future} {
			check := func(text string, want time.Time) {
				if got, err := ParseTime(text, testNow.Local(), direction); err != nil || !got.Equal(want) {
					t.Errorf("ParseTime(%q, %d) = %v, %v, want %v", text, direction, got, err, want)
				}
			}
			spellingtest.Each(spellingtest.Times, check)
			spellingtest.Each(spellingtest.Dates, check)
			spellingtest.Each(spellingtest.Offsets, func(text string, d time.Duration) { check(text, testNow.Add(d)) })
			spellingtest.Each(spellingtest.Durations, func(text string, d time.Duration) {
				check(text, testNow.Add(d*time.Duration(direction)))
			})
		}
	})
}

func TestPartialTimesAreCompletedFromNow(t *testing.T) {
	for _, c := range []struct {
		text      string
		direction Direction
		want      string
	}{
		{"today", Past, "2027-01-02 00:00:00"},
		{"昨天下午三点", Past, "2027-01-01 15:00:00"},
		{"后天", Past, "2027-01-04 00:00:00"},
		{"03:15", Past, "2027-01-02 03:15:00"},
		{"12-31 23:10", Past, "2026-12-31 23:10:00"},
		{"01-03 08:00", Past, "2027-01-03 08:00:00"},
		{"3月1日", Past, "2026-03-01 00:00:00"},
		{"3月1日", Future, "2027-03-01 00:00:00"},
		{"2026-11", Past, "2026-11-01 00:00:00"},
		{"2026年11月", Past, "2026-11-01 00:00:00"},
		{"3时15分", Past, "2027-01-02 03:15:00"},
		{"24小时内", Past, "2027-01-01 04:00:00"},
		{"2026年", Past, "2026-01-01 00:00:00"},
		{"+1h", Past, "2027-01-02 03:00:00"},
		{"010d", Past, "2026-12-23 04:00:00"},
		{"0", Past, "2027-01-02 04:00:00"},
	} {
		got, err := ParseTime(c.text, testNow, c.direction)
		if err != nil || got.In(chinatime.Zone()).Format(time.DateTime) != c.want {
			t.Errorf("ParseTime(%q, %d) = %v, %v, want %s", c.text, c.direction, got, err, c.want)
		}
	}
}

func checkParser[T comparable](t *testing.T, parse func(string) (T, error), rows []spellingtest.Row[T], bad []string) {
	t.Helper()
	spellingtest.Each(rows, func(text string, want T) {
		if got, err := parse(text); err != nil || got != want {
			t.Errorf("%q = %v, %v, want %v", text, got, err, want)
		}
	})
	for _, text := range slices.Concat(bad, []string{"", " "}) {
		if got, err := parse(text); err == nil {
			t.Errorf("%.40q = %v, want an error", text, got)
		}
	}
}

func TestSpellings(t *testing.T) {
	checkParser(t, func(text string) (Date, error) { return ParseTime(text, testNow, Past) }, nil, spellingtest.BadTimes)
	checkParser(t, ParseDuration, spellingtest.Durations, spellingtest.BadDurations)
	checkParser(t, ParseSize, spellingtest.Sizes, spellingtest.BadSizes)
	checkParser(t, func(text string) (string, error) {
		n, err := ParseNetwork(text)
		return n.String(), err
	}, spellingtest.Networks, spellingtest.BadNetworks)
}

func TestEveryKindReadsEverySpelling(t *testing.T) {
	for _, kind := range Kinds() {
		spellingtest.CheckKind(t, "Normalize", string(kind), func(text string) (string, error) { return kind.Normalize(text, time.Now()) })
	}
}

func TestABareNumberCountsTheSettingsUnit(t *testing.T) {
	parseDays := func(text string) (int64, error) { return ParseDurationIn(text, Day) }
	checkParser(t, parseDays, []spellingtest.Row[int64]{{Want: 14, Spellings: []string{"14", "１４", "2w", "336h"}}}, []string{"36h"})
}

func TestRangesAreNeverWidened(t *testing.T) {
	spellingtest.Each(spellingtest.Ranges, func(text string, want []string) {
		if got, err := ParsePrefix(text); err == nil || !strings.Contains(err.Error(), strings.Join(want, ", ")) {
			t.Errorf("ParsePrefix(%q) = %v, %v, want an error that lists %v", text, got, err, want)
		}
		want = slices.Concat(want, []string{"10.9.9.9/8", "::1"})
		if got, err := Networks.NormalizeList([]string{text + "，10.9.9.9/8、", "::1"}, testNow); err != nil || !slices.Equal(got, want) {
			t.Errorf("NormalizeList(%q and two more) = %v, %v, want %v", text, got, err, want)
		}
	})
}

func FuzzValues(f *testing.F) {
	for _, seed := range []string{"昨天下午三点", "1 天 12 小时", "1.5 GB", "10.0.0.1-255.255.255.255", "::1-ffff::", "::ffff:10.0.0.0/104"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if want, err := ParseTime(text, testNow, Past); err == nil {
			if got, _ := ParseTime(text, testNow.In(chinatime.Zone()), Past); !got.Equal(want.Time) {
				t.Errorf("time %q in another zone = %v, want %v", text, got, want)
			}
		}
		if want, err := ParseDuration(text); err == nil {
			if got, err := ParseDuration(FormatDuration(want)); err != nil || got != want {
				t.Errorf("duration %q after printing = %v, %v, want %v", text, got, err, want)
			}
		}
		if want, err := ParseSize(text); err == nil {
			if got, err := ParseSize(FormatSize(want)); err != nil || got != want {
				t.Errorf("size %q after printing = %v, %v, want %v", text, got, err, want)
			}
		}
		for _, kind := range Kinds() {
			if list, err := kind.NormalizeList([]string{text}, testNow); err == nil && len(list) == 0 {
				t.Errorf("%s %q gives an empty list, want an item or an error", kind, text)
			}
		}
		if n, err := ParseNetwork(text); err == nil {
			checkPrefixesCover(t, n)
		}
	})
}

func checkPrefixesCover(t *testing.T, n Network) {
	next := n.First()
	var last netip.Addr
	for _, p := range n.Prefixes() {
		if p.Addr() != next {
			t.Fatalf("a network of %v begins at %v, want %v", n, p.Addr(), next)
		}
		last = netrange.Last(p)
		next = last.Next()
	}
	if last != n.Last() {
		t.Errorf("the networks of %v end at %v, want %v", n, last, n.Last())
	}
}

func TestBadEntryOfAListIsNamedByItsPosition(t *testing.T) {
	for _, tc := range []struct {
		kind  Kind
		items []string
		want  string
	}{
		{Networks, []string{"10.0.0.0/33"}, `"10.0.0.0/33" is not`},
		{Networks, []string{"10.1.1.1-10.1.1.9，10.0.0.0/33"}, `entry 2: "10.0.0.0/33" is not`},
		{Networks, []string{"10.1.1.1", "-", "10.1.1.9", "::1 10.0.0.0/33"}, `entry 3: "10.0.0.0/33" is not`},
		{Address, []string{"10.1", "10.1.1.1"}, `entry 1: "10.1" is not`},
	} {
		_, err := tc.kind.NormalizeList(tc.items, testNow)
		if err == nil || !strings.HasPrefix(err.Error(), tc.want) {
			t.Errorf("NormalizeList(%q) = %v, want %s…", tc.items, err, tc.want)
		}
	}
}
