package rules

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"

	"fengsui/analyze/signature"
	"fengsui/analyze/signature/rule"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/siem/offline/detect"
)

// refusal is one refused rule in JSON.
type refusal struct {
	File    string `json:"file"`
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	SID     uint32 `json:"sid,omitempty"`
	Keyword string `json:"keyword,omitempty"`
	Reason  string `json:"reason"`
}

// totals is the last object of the JSON output.
type totals struct {
	Accepted  int            `json:"accepted"`
	Refused   int            `json:"refused"`
	ByKeyword map[string]int `json:"refused_by_keyword,omitempty"`
	Keywords  map[string]int `json:"rules_by_keyword,omitempty"`
}

// Check implements `fengsui rules check`. It compiles rule files and lists the refused rules. The exit code is 1 if
// there are any.
func Check(_ context.Context, args []string, stdout, stderr io.Writer) int {
	f := newFlags()
	keywords := f.Bool("keywords", false, "")
	if err := f.parse(args); err != nil {
		return exitCode("check", stderr, usageError{err})
	}
	names := append(slices.Clone(f.args), f.rules...)
	if len(names) == 0 {
		return exitCode("check", stderr, usagef("no rules: name a rule file, a folder of *.rules or a .tar.gz of them"))
	}
	files, err := f.files(names)
	if err != nil {
		return exitCode("check", stderr, err)
	}
	sources, opt, err := files.Read(nil) // there is no earlier rule set whose flowbit names must be preserved
	if err != nil {
		return exitCode("check", stderr, err)
	}
	set, refusals := signature.Compile(sources, opt)
	detect.WarnUnknownClasses(stderr, set)
	t := totals{Accepted: set.Len(), Refused: len(refusals), ByKeyword: map[string]int{}}
	for _, r := range refusals {
		// A refusal without a keyword concerns the overall syntax of the rule.
		t.ByKeyword[cmp.Or(r.Keyword, "(form)")]++
	}
	if *keywords {
		t.Keywords = countKeywords(sources)
	}
	out := bufio.NewWriter(stdout)
	if f.json {
		err = printJSON(out, refusals, &t)
	} else {
		printCheck(localize.WithLanguageOf(stdout, out), refusals, &t)
	}
	if flushErr := out.Flush(); err == nil {
		err = flushErr
	}
	if err != nil {
		return exitCode("check", stderr, fmt.Errorf("writing: %w", err))
	}
	if len(refusals) > 0 {
		return exitFailed
	}
	return exitDone
}

func printJSON(w io.Writer, refusals []signature.Refusal, t *totals) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	for _, r := range refusals {
		if err := enc.Encode(refusal(r)); err != nil {
			return err
		}
	}
	return enc.Encode(t)
}

func printCheck(w io.Writer, refusals []signature.Refusal, t *totals) {
	for _, r := range refusals {
		localize.Fprintf(w, "%s:%d:%d: refused: ", r.File, r.Line, r.Column)
		if r.SID != 0 {
			localize.Fprintf(w, "sid %d: ", r.SID)
		}
		if r.Keyword != "" {
			localize.Fprintf(w, "%s: ", r.Keyword)
		}
		fmt.Fprintln(w, localize.Message(w, r.Reason))
	}
	localize.Fprintf(w, "%d accepted, %d refused\n", t.Accepted, t.Refused)
	if len(t.ByKeyword) > 0 {
		localize.Fprintf(w, "refused by keyword:\n")
		printCounts(w, t.ByKeyword)
	}
	if len(t.Keywords) > 0 {
		localize.Fprintf(w, "rules by keyword they use:\n")
		printCounts(w, t.Keywords)
	}
}

func printCounts(w io.Writer, counts map[string]int) {
	for _, k := range slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	}) {
		localize.Fprintf(w, "%8d  %s\n", counts[k], k)
	}
}

// countKeywords counts the rules that use each keyword.
func countKeywords(sources []signature.Source) map[string]int {
	counts := map[string]int{}
	for _, s := range sources {
		rule.Read(s.Name, s.Text, func(r *rule.Rule) {
			seen := map[string]bool{}
			for _, o := range r.Options {
				if !seen[o.Name] {
					seen[o.Name] = true
					counts[o.Name]++
				}
			}
		}, func(*rule.Problem) {})
	}
	return counts
}
