package dryrun

import (
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/signature"
	"fengsui/node/api"
	"fengsui/node/config"
)

// Runner checks and tests drafts of rules.
type Runner struct {
	// Options holds the site's rule variables. Its Names field must be nil, because otherwise all drafts would share
	// one table of flowbit names.
	Options signature.Options
	HomeNet func() string // overrides the HomeNet of Options; may be nil
	// running is held by Try, so that only one dry run is in progress at a time.
	running sync.Mutex
}

// CurrentOptions returns Options with the current home network.
func (ru *Runner) CurrentOptions() signature.Options {
	o := ru.Options
	if ru.HomeNet != nil {
		o.HomeNet = ru.HomeNet()
	}
	return o
}

// OneLine joins the lines of a draft into the single line that a rule set would contain.
func OneLine(draft string) string {
	var parts []string
	for line := range strings.Lines(draft) {
		if part := lineContent(line); part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, " ")
}

func lineContent(line string) string {
	return strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(line), `\`))
}

// draftPosition maps a byte offset in OneLine(draft) to a line and column of draft.
func draftPosition(draft string, offset int) (line, column int) {
	for text := range strings.Lines(draft) {
		line++
		part := lineContent(text)
		if part == "" {
			continue
		}
		if offset <= len(part) {
			indent := len(text) - len(strings.TrimLeftFunc(text, unicode.IsSpace))
			return line, 1 + utf8.RuneCountInString(text[:indent+max(offset, 0)])
		}
		offset -= len(part) + 1
	}
	return max(line, 1), 1
}

func sources(draft string) []signature.Source {
	return []signature.Source{{Name: "draft", Text: OneLine(draft)}}
}

// Check lists the errors for which a node would refuse the rule.
func (ru *Runner) Check(draft string) []api.RuleMistake {
	set, refusals := signature.Compile(sources(draft), ru.CurrentOptions())
	if set.Len() == 0 && len(refusals) == 0 {
		return []api.RuleMistake{{Line: 1, Column: 1, Reason: "there is no rule here"}}
	}
	list := []api.RuleMistake{}
	for _, r := range refusals {
		m := api.RuleMistake{Keyword: r.Keyword, Reason: r.Reason}
		m.Line, m.Column = draftPosition(draft, r.Column-1)
		if r.Reason == signature.NotSupported {
			m.Suggestion = config.Nearest(r.Keyword, slices.Sorted(slices.Values(signature.Keywords())))
		}
		list = append(list, m)
	}
	return list
}

// Refusal returns the first error of a draft, or nil if it has none.
func (ru *Runner) Refusal(draft string) error {
	list := ru.Check(draft)
	if len(list) == 0 {
		return nil
	}
	m := list[0]
	return api.Problemf(api.CodeBadRequest, "", "line %d, column %d: %s", m.Line, m.Column,
		strings.TrimPrefix(m.Keyword+": "+m.Reason, ": "))
}
