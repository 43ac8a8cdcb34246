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

// cost is the measured cost of one rule. A check is one evaluation of the rule, on a packet or on one side of a
// transaction. Times are in nanoseconds. TimeFraction is the rule's part of the evaluation time of all rules, from 0 to
// 1.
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
	TimeFraction float64 `json:"share_of_time"`
}

// profileTotals holds the totals of a profile run. Candidates counts how often a rule was selected for evaluation,
// either by the prefilter or because it has no pattern to prefilter on. RulesEvaluated is the number of rules that were
// evaluated at least once; the output calls them "judged". Time is the time spent evaluating rules, and Elapsed is the
// duration of the whole run, both in nanoseconds.
type profileTotals struct {
	Packets        uint64 `json:"packets"`
	Candidates     uint64 `json:"candidates"`
	Rules          int    `json:"rules"`
	RulesEvaluated int    `json:"rules_judged"`
	Checks         uint64 `json:"checks"`
	Matches        uint64 `json:"matches"`
	Alerts         uint64 `json:"alerts"`
	Time           int64  `json:"time_judging_ns"`
	Elapsed        int64  `json:"time_ns"`
}

// Profile implements `fengsui rules profile`. It runs the rules over captures and lists the cost of each, most
// expensive first.
func Profile(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	f := newFlags().withTraffic()
	top := f.Int("top", 30, "")
	sortColumn := f.String("sort", "time", "")
	if err := f.parse(args); err != nil {
		return exitCode("profile", stderr, usageError{err})
	}
	return exitCode("profile", stderr, profile(ctx, f, *top, *sortColumn, stdout))
}

// sortKeys are the columns by which a profile can be sorted, largest first. "each" is the time per check. The map is
// never modified.
var sortKeys = map[string]func(c *cost) int64{
	"time": func(c *cost) int64 { return c.Time }, "checks": func(c *cost) int64 { return int64(c.Checks) },
	"matches": func(c *cost) int64 { return int64(c.Matches) }, "each": func(c *cost) int64 { return c.TimePerCheck },
}

func profile(ctx context.Context, f *flags, top int, sortColumn string, stdout io.Writer) error {
	sortKey := sortKeys[sortColumn]
	switch {
	case len(f.args) > 0:
		return usagef("argument %q is not understood; rules are given by --rules, captures by --pcap", f.args[0])
	case len(f.rules) == 0:
		return usagef("no rules: give --rules FILE")
	case len(f.pcaps) == 0:
		return usagef("no traffic: give --pcap FILE")
	case sortKey == nil:
		return usagef("--sort %s: want time, checks, matches or each", sortColumn)
	case top < 1:
		return usagef("--top %d: want 1 or more", top)
	}
	files, err := f.files(f.rules)
	if err != nil {
		return err
	}
	// Read returns the rules' texts and the options for compiling them. Its argument is the registry of flowbit names
	// that an earlier rule set has used. There is no earlier set here, so it is nil.
	sources, opt, err := files.Read(nil)
	if err != nil {
		return err
	}
	// Rules that the compiler refuses are left out of the profile.
	set, _ := signature.Compile(sources, opt)
	var totals profileTotals
	worker := signature.NewWorker(set, &signature.Shared{}, func(*alert.Alert) { totals.Alerts++ })
	worker.Profile(true)
	begun := time.Now()
	if _, err := f.run(ctx, worker); err != nil {
		return err
	}
	totals.Elapsed = time.Since(begun).Nanoseconds()
	totals.Packets, totals.Candidates, totals.Rules = worker.Stats().Packets, worker.Stats().Candidates, set.Len()
	costs := collectCosts(worker, &totals)
	slices.SortStableFunc(costs, func(a, b cost) int { return cmp.Compare(sortKey(&b), sortKey(&a)) })
	out := bufio.NewWriter(stdout)
	if f.json {
		err = writeProfileJSON(out, costs, &totals)
	} else {
		printProfile(localize.WithLanguageOf(stdout, out), costs, &totals, top)
	}
	if err == nil {
		err = out.Flush()
	}
	if err != nil {
		return fmt.Errorf("writing: %w", err)
	}
	return nil
}

// collectCosts returns the cost of each rule that was evaluated, and adds the costs to totals. The two directions of a
// bidirectional (<>) rule count as one rule.
func collectCosts(worker *signature.Worker, totals *profileTotals) []cost {
	var costs []cost
	indexByRule := map[[2]uint32]int{}
	worker.EachCost(func(m *signature.Meta, c signature.Cost) {
		i, ok := indexByRule[[2]uint32{m.GID, m.SID}]
		if !ok {
			i = len(costs)
			indexByRule[[2]uint32{m.GID, m.SID}] = i
			costs = append(costs, cost{GID: m.GID, SID: m.SID, Rev: m.Rev, Msg: m.Msg, File: m.File, Line: m.Line})
		}
		entry := &costs[i]
		entry.Checks = entry.Checks + c.Checks
		entry.Matches = entry.Matches + c.Matches
		entry.Time = entry.Time + c.Time.Nanoseconds()
		totals.Checks = totals.Checks + c.Checks
		totals.Matches = totals.Matches + c.Matches
		totals.Time = totals.Time + c.Time.Nanoseconds()
	})
	totals.RulesEvaluated = len(costs)
	for i := range costs {
		// Checks is never 0, because EachCost reports only rules that were evaluated.
		costs[i].TimePerCheck = costs[i].Time / int64(costs[i].Checks)
		costs[i].TimeFraction = float64(costs[i].Time) / float64(max(totals.Time, 1))
	}
	return costs
}

// writeProfileJSON writes one JSON object per line: one for each rule, and then the totals.
func writeProfileJSON(w io.Writer, costs []cost, totals *profileTotals) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	for i := range costs {
		if err := enc.Encode(&costs[i]); err != nil {
			return err
		}
	}
	return enc.Encode(totals)
}

func printProfile(w io.Writer, costs []cost, totals *profileTotals, top int) {
	localize.Fprintf(w,
		"%d packets, %d of %d rules judged, %d checks, %d matches, %d alerts; judging took %s of %s\n\n",
		totals.Packets,
		totals.RulesEvaluated, totals.Rules, totals.Checks, totals.Matches, totals.Alerts,
		time.Duration(totals.Time).Round(time.Microsecond), time.Duration(totals.Elapsed).Round(time.Microsecond))
	localize.Fprintf(w, "      time  share    checks  matches       each  rule\n")
	for i := range costs[:min(len(costs), top)] {
		c := &costs[i]
		localize.Fprintf(w, "%10s %5.1f%% %9d %8d %10s  %d:%d:%d %s\n", time.Duration(c.Time).Round(time.Microsecond),
			100*c.TimeFraction, c.Checks, c.Matches,
			time.Duration(c.TimePerCheck), c.GID, c.SID, c.Rev, c.Msg)
	}
	if len(costs) > top {
		localize.Fprintf(w, "\n%d further rules cost less; --top N shows more\n", len(costs)-top)
	}
}
