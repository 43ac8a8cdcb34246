package spellingtest

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const day = 24 * time.Hour

var countedUnits = map[string]time.Duration{"seconds": time.Second, "minutes": time.Minute, "hours": time.Hour, "days": day}

func convert[T any](rows []Row[T], format func(T) string) (out []Row[string]) {
	for _, row := range rows {
		out = append(out, Row[string]{format(row.Want), row.Spellings})
	}
	return out
}

// rowsOf returns the spellings of a kind of package uservalue, each with the one that every release reads, and the texts
// that it refuses. A relative time is wanted as its distance from now.
func rowsOf(kind string) (rows []Row[string], bad []string) {
	asList := convert(Ranges, func(cidrs []string) string { return strings.Join(cidrs, ",") })
	asRange := []Row[string]{{Ranges[0].Spellings[0], Ranges[0].Spellings}}
	names := []Row[string]{{"web-01.example.gov.cn", []string{"web-01.example.gov.cn"}}}
	dates := []Row[string]{{"2027-01-02", Dates[0].Spellings}}
	switch kind {
	case "past-time", "future-time", "expiry":
		return timeRows(kind), BadTimes
	case "date-only":
		return dates, BadTimes
	case "clock":
		return Clocks, BadTimes
	case "clock-range":
		return ClockRanges, BadTimes
	case "period":
		return slices.Concat(dates, Periods), nil
	case "duration":
		return convert(Durations, time.Duration.String), slices.Concat(BadDurations, []string{"30"})
	case "seconds", "minutes", "hours", "days":
		unit := countedUnits[kind]
		whole := slices.DeleteFunc(slices.Clone(Durations), func(row Row[time.Duration]) bool { return row.Want%unit != 0 })
		rows = convert(whole, func(d time.Duration) string { return fmt.Sprint(int64(d / unit)) })
		return append(rows, Row[string]{"12", []string{"12", "１２"}}), slices.Concat(BadDurations, []string{"1500ms"})
	case "size":
		return convert(Sizes, func(n int64) string { return fmt.Sprintf("%dMiB", n>>20) }), BadSizes
	case "bytes":
		rows = convert(Sizes, func(n int64) string { return strconv.FormatInt(n, 10) })
		return append(rows, Row[string]{"9216", []string{"9216", "9KiB", "９Ｋ"}}), BadSizes
	case "address":
		return Networks[:1], slices.Concat(BadNetworks, Ranges[0].Spellings)
	case "address-range":
		return slices.Concat(Networks, asRange), BadNetworks
	case "host":
		return slices.Concat(Networks, asRange, names), nil
	case "networks":
		return slices.Concat(Networks, asList, Lists), BadNetworks
	case "hosts":
		return slices.Concat(Networks, asList, Lists, names), nil
	case "scan-targets":
		asList[0].Want += ",10.20.1.4,10.20.1.7"
		return slices.Concat(Networks, asList, Lists), BadNetworks
	case "rule-networks":
		return slices.Concat(Networks, asRange, convert(Lists, func(list string) string { return "[" + list + "]" }), RuleLists), nil
	}
	return nil, nil
}

func timeRows(kind string) []Row[string] {
	direction := time.Duration(1)
	var intoDay time.Duration
	switch kind {
	case "past-time":
		direction = -1
	case "expiry":
		intoDay = day
	}
	return slices.Concat(
		convert(Times, func(t time.Time) string { return t.Format(time.RFC3339) }),
		convert(Dates, func(t time.Time) string { return t.Add(intoDay).Format(time.RFC3339) }),
		convert(Offsets, time.Duration.String),
		convert(Durations, func(d time.Duration) string { return (direction * d).String() }),
	)
}

// isSame reads got with the standard library alone, as earlier releases do. It was produced between start and now.
func isSame(got, want string, start time.Time) bool {
	gotTime, gotTimeErr := time.Parse(time.RFC3339, got)
	if wantTime, err := time.Parse(time.RFC3339, want); err == nil {
		return gotTime.Equal(wantTime)
	}
	wantDuration, err := time.ParseDuration(want)
	switch {
	case err != nil:
		return got == want
	case gotTimeErr == nil:
		return !gotTime.Before(start.Add(wantDuration)) && !gotTime.After(time.Now().Add(wantDuration))
	}
	if _, err := strconv.ParseInt(got, 10, 64); err == nil {
		got += "ns"
	}
	gotDuration, err := time.ParseDuration(got)
	return err == nil && gotDuration == wantDuration
}

// CheckKind tries every spelling of a kind on the place that read stands for. read returns the value that the place has
// taken. The place may have limits of its own, but must then refuse the standard spelling too, and accept some row.
func CheckKind(t *testing.T, place, kind string, read func(text string) (string, error)) {
	t.Helper()
	rows, bad := rowsOf(kind)
	accepted := 0
	for _, row := range rows {
		_, limitErr := read(row.Want)
		for _, text := range row.Spellings {
			start := time.Now()
			got, err := read(text)
			if limitErr != nil && err != nil {
				continue
			}
			accepted++
			if err != nil || !isSame(got, row.Want, start) {
				t.Errorf("%s (%s): %q = %q, %v, want %q", place, kind, text, got, err, row.Want)
			}
		}
	}
	if accepted == 0 {
		t.Errorf("%s (%s) accepts no spelling of the table, want some", place, kind)
	}
	for _, text := range bad {
		if got, err := read(text); err == nil {
			t.Errorf("%s (%s): %.40q = %.40q, want an error", place, kind, text, got)
		}
	}
}

// Walk checks a whole set of flags, parameters or keys. Each must have a kind, or be listed as plain.
type Walk struct {
	t        *testing.T
	plain    map[string]bool // whether each entry has been used
	hasKind  map[string]bool // by name
	unlisted [][2]string     // owner and name
	checked  int
}

// NewWalk begins a walk. plain lists those that take no time, duration, size or network, separated by white space, with
// comments after #. An entry is OWNER:NAME, or just NAME if nothing of that name has a kind.
func NewWalk(t *testing.T, plain string) *Walk {
	w := &Walk{t: t, plain: map[string]bool{}, hasKind: map[string]bool{}}
	for line := range strings.Lines(plain) {
		entries, _, _ := strings.Cut(line, "#")
		for entry := range strings.FieldsSeq(entries) {
			w.plain[entry] = false
		}
	}
	return w
}

// Check applies [CheckKind], or notes a place whose kind is "".
func (w *Walk) Check(owner, name, kind string, read func(text string) (string, error)) {
	w.t.Helper()
	owner = strings.ReplaceAll(owner, " ", "-")
	if kind == "" {
		w.unlisted = append(w.unlisted, [2]string{owner, name})
		return
	}
	w.hasKind[name] = true
	w.checked++
	CheckKind(w.t, owner+":"+name, kind, read)
}

// CheckFlag checks one flag of a command, unless it takes no value.
func (w *Walk) CheckFlag(command string, f *flag.Flag) {
	w.t.Helper()
	if b, ok := f.Value.(interface{ IsBoolFlag() bool }); ok && b.IsBoolFlag() {
		return
	}
	kind := ""
	if typed, ok := f.Value.(interface{ Type() string }); ok {
		kind = typed.Type()
	}
	w.Check(command, f.Name, kind, func(text string) (string, error) {
		if err := f.Value.Set(text); err != nil {
			return "", err
		}
		// A flag that may be repeated appends, which a second call shows.
		before := f.Value.String()
		err := f.Value.Set(text)
		return strings.TrimPrefix(f.Value.String(), before+","), err
	})
}

// Finish reports the places that have no kind and are not listed, and the entries that name no place.
func (w *Walk) Finish() {
	w.t.Helper()
	var missing []string
	for _, place := range w.unlisted {
		name := place[1]
		entry := place[0] + ":" + name
		if _, isListed := w.plain[entry]; !isListed && !w.hasKind[name] {
			entry = name
		}
		if _, isListed := w.plain[entry]; !isListed {
			missing = append(missing, entry)
		}
		w.plain[entry] = true
	}
	if missing != nil {
		slices.Sort(missing)
		w.t.Errorf("give these a uservalue.Kind if they take a time, a duration, a size or a network, "+
			"or else add them to this test's list of plain values:\n%s", strings.Join(missing, " "))
	}
	for entry, isUsed := range w.plain {
		if !isUsed {
			w.t.Errorf("%s is listed as plain, but is gone or has a kind: remove the entry", entry)
		}
	}
	w.t.Logf("%d with a kind, %d plain", w.checked, len(w.unlisted))
}
