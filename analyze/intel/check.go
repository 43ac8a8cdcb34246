package intel

import (
	"fmt"
	"strings"

	"fengsui/analyze/intel/threat"
)

// Unmatchable finds the names and URLs in a list that Parse accepts, but that can never match as written. Call it
// before issuing a list. Parse cannot reject them, because lists already issued with such entries must still apply, and
// nodes of earlier releases do not refang values (restore spellings such as evil[.]com).
func Unmatchable(file, text string) (problems []Problem) {
	eachLine(file, text, func(indicator *Indicator, written string, line, column int) {
		if reason := unmatchable(indicator, written); reason != "" {
			problems = append(problems, Problem{File: file, Line: line, Column: column, Reason: reason})
		}
	})
	return problems
}

// unmatchable returns the reason why an indicator can never match, or "" if it can. written is its value as it appears
// in the list.
func unmatchable(indicator *Indicator, written string) string {
	if indicator.Kind != Domain && indicator.Kind != URL {
		return ""
	}
	corrected, valid := threat.ParseObservable(indicator.Kind.String(), written)
	host, _, _ := strings.Cut(indicator.Value, "/")
	malformedURL := !valid && strings.Contains(host, ".")
	// A closing full-width bracket shows that a remark in Chinese is attached to the value.
	endsInRemark := strings.HasSuffix(written, "）") || strings.HasSuffix(written, "】")
	switch {
	// Repair undoes damage from copying and typing, such as defanging and full-width characters.
	case valid && threat.Repair(written) != written:
		return fmt.Sprintf("%q can never match: write %s", written, corrected.Value)
	case indicator.Kind == Domain && !valid:
		return fmt.Sprintf(
			"%q is not a domain name: that has letters, digits, - and _, and its last label begins with a letter",
			written)
	case indicator.Kind == URL && (malformedURL || endsInRemark):
		return fmt.Sprintf("%q is not one URL: put a remark behind #, and another value on its own line", written)
	}
	return ""
}
