package edit

import (
	"iter"
	"strconv"
	"strings"

	"fengsui/analyze/signature/rule"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

const (
	changesMax = 500
	titleMax   = 60 // characters
)

// line is a logical line of a document, including any lines that a backslash joins to it.
type line struct {
	text       string // without trailing whitespace
	number     int
	start, end int // byte offsets in the document, including the line break
}

// isActive reports whether the line is neither blank nor a comment.
func (l line) isActive() bool {
	text := strings.TrimSpace(l.text)
	return text != "" && text[0] != '#'
}

// lines yields the logical lines of a document. Only in a rule set does a trailing backslash continue a line.
func lines(kind, text string) iter.Seq[line] {
	return func(yield func(line) bool) {
		l, nextNumber := line{number: 1}, 1
		var parts []string
		for raw := range strings.Lines(text) {
			nextNumber++
			l.end = l.end + len(raw)
			l.text = strings.TrimRight(raw, " \t\r\n")
			// A backslash continues the line unless it ends the document, or ends a comment that is not itself a
			// continuation.
			withoutBackslash, hasBackslash := strings.CutSuffix(l.text, `\`)
			isLastLine := l.end == len(text)
			canContinue := kind == policy.KindRuleset && hasBackslash && !isLastLine
			if canContinue && (parts != nil || l.isActive()) {
				parts = append(parts, withoutBackslash)
				continue
			}
			l.text = strings.Join(parts, "") + l.text
			if !yield(l) {
				return
			}
			l = line{number: nextNumber, start: l.end, end: l.end}
			parts = nil
		}
	}
}

// countEntries counts the entries of a document as a user would: rules, packs (descriptions of log formats), or lines
// other than blanks and comments.
func countEntries(kind, text string) (n int) {
	// In these kinds of document, an entry begins with a certain key. For other kinds the prefix is empty, so every
	// active line counts.
	entryPrefix := map[string]string{
		policy.KindSigma:    "title:",
		policy.KindScenario: "scenario:",
		policy.KindBusiness: "system:",
		policy.KindPacks:    "pack:",
	}[kind]
	for l := range lines(kind, text) {
		if l.isActive() && strings.HasPrefix(l.text, entryPrefix) {
			n++
		}
	}
	return n
}

// shrinks reports whether half or more of the entries would be removed.
func shrinks(before, after int) bool { return before > 0 && 2*after <= before }

// sidOf returns the sid of a rule, or 0 if text is not a rule.
func sidOf(text string) uint32 {
	var sidText string
	// Take the sid from the parsed rule or, if the rule is invalid, from the reported problem.
	rule.Read("", text, func(r *rule.Rule) { sidText, _ = r.First("sid") }, func(p *rule.Problem) { sidText = p.SID })
	sid, err := strconv.ParseUint(strings.TrimSpace(sidText), 10, 32)
	if err != nil {
		return 0
	}
	return uint32(sid)
}

// linesOnlyIn yields the active lines of a that are not in b, each with its sid if it is a rule. Each line of b cancels
// one equal line of a.
func linesOnlyIn(kind, a, b string) iter.Seq2[line, uint32] {
	unmatchedInB := map[string]int{}
	for l := range lines(kind, b) {
		unmatchedInB[l.text]++
	}
	return func(yield func(line, uint32) bool) {
		for l := range lines(kind, a) {
			if unmatchedInB[l.text] > 0 || !l.isActive() {
				unmatchedInB[l.text]--
				continue
			}
			var sid uint32
			if kind == policy.KindRuleset {
				sid = sidOf(l.text)
			}
			if !yield(l, sid) {
				return
			}
		}
	}
}

// compare diffs two documents as sets of lines, which suits the way feeds change. Order and comments are ignored, and a
// changed rule is recognized by its sid.
func compare(kind, before, after string) api.PolicyChanges {
	out := api.PolicyChanges{
		Title:         policy.HideSecrets(kind, title(kind, after)),
		EntriesBefore: countEntries(kind, before),
		After:         countEntries(kind, after),
		Changes:       []api.PolicyChange{},
	}
	out.Shrinks = shrinks(out.EntriesBefore, out.After)
	addChange := func(c api.PolicyChange, count *int) {
		*count++
		if len(out.Changes) < changesMax {
			c.Old = policy.HideSecrets(kind, c.Old)
			c.New = policy.HideSecrets(kind, c.New)
			out.Changes = append(out.Changes, c)
		}
	}
	var removed []api.PolicyChange
	bySID := map[uint32]int{}
	for l, sid := range linesOnlyIn(kind, before, after) {
		bySID[sid] = len(removed)
		removed = append(removed, api.PolicyChange{SID: sid, Line: l.number, Old: l.text})
	}
	for l, sid := range linesOnlyIn(kind, after, before) {
		c := api.PolicyChange{SID: sid, Line: l.number, New: l.text}
		count := &out.Added
		if i, was := bySID[sid]; was && sid != 0 {
			c.Old = removed[i].Old
			// The rule was changed rather than removed. Clearing Old makes the last loop skip it.
			removed[i].Old = ""
			count = &out.Changed
			delete(bySID, sid)
		}
		addChange(c, count)
	}
	for _, c := range removed {
		if c.Old != "" {
			addChange(c, &out.Removed)
		}
	}
	return out
}

// title returns the comment in the first line, if it is short. In a Sigma bundle that comment only names a file, so it
// is ignored.
func title(kind, text string) string {
	first, _, _ := strings.Cut(text, "\n")
	comment, ok := strings.CutPrefix(first, "#")
	// Scenarios and business descriptions are bundled like Sigma rules. A file name or a commented-out rule is not a
	// title either.
	isBundle := kind == policy.KindSigma || kind == policy.KindScenario || kind == policy.KindBusiness
	isFileName := strings.HasSuffix(comment, ".rules")
	if !ok || isBundle || isFileName || len([]rune(comment)) > titleMax || sidOf(comment) != 0 {
		return ""
	}
	return strings.Trim(comment, "#*-= \t\r")
}
