package rules

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature"
	"fengsui/node/infra/terminal/localize"
)

// cost is the measured cost of one rule. Times are in nanoseconds.
type cost struct {
	GID          uint32  `json:"gid"`
	SID          uint32  `json:"sid"`
	Rev          uint32  `json:"rev"`
	Msg          string  `json:"msg"`
	File         string  `json:"file"`
	Line         int     `json:"line"`
	Checks       uint64  `json:"checks"`
	Matches      uint64  `json:"matches"`
	Time         int64   `json:"time_ns"`
	TimePerCheck int64   `json:"time_per_check_ns"`
	Share        float64 `json:"share_of_time"`
}

// profileTotals holds the totals of a profile run.
type profileTotals struct {
	Packets    uint64 `json:"packets"`
	Candidates uint64 `json:"candidates"`
	Rules      int    `json:"rules"`
	Evaluated  int    `json:"rules_judged"`
	Checks     uint64 `json:"checks"`
	Matches    uint64 `json:"matches"`
	Alerts     uint64 `json:"alerts"`
	Time       int64  `json:"time_judging_ns"`
	Elapsed    int64  `json:"time_ns"`
}

// Profile implements `fengsui rules profile`. It runs the rules over captures and lists the cost of each, most
// expensive first.
func Profile(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	f := newFlags().withTraffic()
	top := f.Int("top", 30, "")
	order := f.String("sort", "time", "")
	if err := f.parse(args); err != nil {
		return exitCode("profile", stderr, usageError{err})
	}
	return exitCode("profile", stderr, profile(ctx, f, *top, *order, stdout))
}

// sortKeys are the columns by which a profile can be sorted, largest first. The map is never modified.
var sortKeys = map[string]func(c *cost) int64{
	"time": func(c *cost) int64 { return c.Time }, "checks": func(c *cost) int64 { return int64(c.Checks) },
	"matches": func(c *cost) int64 { return int64(c.Matches) }, "each": func(c *cost) int64 { return c.TimePerCheck },
}

func profile(ctx context.Context, f *flags, top int, order string, stdout io.Writer) error {
	sortKey := sortKeys[order]
	switch {
	case len(f.args) > 0:
		return usagef("argument %q is not understood; rules are given by --rules, captures by --pcap", f.args[0])
	case len(f.rules) == 0:
		return usagef("no rules: give --rules FILE")
	case len(f.pcaps) == 0:
		return usagef("no traffic: give --pcap FILE")
	case sortKey == nil:
		return usagef("--sort %s: want time, checks, matches or each", order)
	case top < 1:
		return usagef("--top %d: want 1 or more", top)
	}
	files, err := f.files(f.rules)
	if err != nil {
		return err
	}
	// nil means that there is no earlier rule set whose flowbit names must be preserved.
	sources, opt, err := files.Read(nil)
	if err != nil {
		return err
	}
	// Rules that the compiler refuses are left out of the profile.
	set, _ := signature.Compile(sources, opt)
	var t profileTotals
	w := signature.NewWorker(set, &signature.Shared{}, func(*alert.Alert) { t.Alerts++ })
	w.Profile(true)
	begun := time.Now()
	if _, err := f.run(ctx, w); err != nil {
		return err
	}
	t.Elapsed = time.Since(begun).Nanoseconds()
	t.Packets, t.Candidates, t.Rules = w.Stats().Packets, w.Stats().Candidates, set.Len()
	list := collectCosts(w, &t)
	slices.SortStableFunc(list, func(a, b cost) int { return cmp.Compare(sortKey(&b), sortKey(&a)) })
	out := bufio.NewWriter(stdout)
	if f.json {
		err = profileJSON(out, list, &t)
	} else {
		printProfile(localize.WithLanguageOf(stdout, out), list, &t, top)
	}
	if err == nil {
		err = out.Flush()
	}
	if err != nil {
		return fmt.Errorf("writing: %w", err)
	}
	return nil
}

// collectCosts returns the cost of each rule that was evaluated, and adds the costs to t. The two directions of a
// bidirectional (<>) rule count as one rule.
func collectCosts(w *signature.Worker, t *profileTotals) []cost {
	var list []cost
	indexByRule := map[[2]uint32]int{}
	w.EachCost(func(m *signature.Meta, c signature.Cost) {
		i, ok := indexByRule[[2]uint32{m.GID, m.SID}]
		if !ok {
			i = len(list)
			indexByRule[[2]uint32{m.GID, m.SID}] = i
			list = append(list, cost{GID: m.GID, SID: m.SID, Rev: m.Rev, Msg: m.Msg, File: m.File, Line: m.Line})
		}
		entry := &list[i]
		entry.Checks = entry.Checks + c.Checks
		entry.Matches = entry.Matches + c.Matches
		entry.Time = entry.Time + c.Time.Nanoseconds()
		t.Checks = t.Checks + c.Checks
		t.Matches = t.Matches + c.Matches
		t.Time = t.Time + c.Time.Nanoseconds()
	})
	t.Evaluated = len(list)
	for i := range list {
		list[i].TimePerCheck = list[i].Time / int64(list[i].Checks)
		list[i].Share = float64(list[i].Time) / float64(max(t.Time, 1))
	}
	return list
}

func profileJSON(w io.Writer, list []cost, t *profileTotals) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	for i := range list {
		if err := enc.Encode(&list[i]); err != nil {
			return err
		}
	}
	return enc.Encode(t)
}

func printProfile(w io.Writer, list []cost, t *profileTotals, top int) {
	localize.Fprintf(w,
		"%d packets, %d of %d rules judged, %d checks, %d matches, %d alerts; judging took %s of %s\n\n", t.Packets,
		t.Evaluated, t.Rules, t.Checks, t.Matches, t.Alerts,
		time.Duration(t.Time).Round(time.Microsecond), time.Duration(t.Elapsed).Round(time.Microsecond))
	localize.Fprintf(w, "      time  share    checks  matches       each  rule\n")
	for i := range list[:min(len(list), top)] {
		c := &list[i]
		localize.Fprintf(w, "%10s %5.1f%% %9d %8d %10s  %d:%d:%d %s\n", time.Duration(c.Time).Round(time.Microsecond),
			100*c.Share, c.Checks, c.Matches,
			time.Duration(c.TimePerCheck), c.GID, c.SID, c.Rev, c.Msg)
	}
	if len(list) > top {
		localize.Fprintf(w, "\n%d further rules cost less; --top N shows more\n", len(list)-top)
	}
}
