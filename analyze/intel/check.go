package intel

import (
	"fmt"
	"strings"

	"fengsui/analyze/intel/threat"
)

// Unmatchable finds the names and URLs of a list that Parse takes, and that can never match as they are written. It is for a list that is about to be
// issued. Parse cannot refuse them, because lists that were issued with one must still apply; and nodes of earlier releases do not refang.
func Unmatchable(file, text string) (problems []Problem) {
	eachLine(file, text, func(x *Indicator, written string, line, column int) {
		if reason := unmatchable(x, written); reason != "" {
			problems = append(problems, Problem{File: file, Line: line, Column: column, Reason: reason})
		}
	})
	return problems
}

func unmatchable(x *Indicator, written string) string {
	if x.Kind != Domain && x.Kind != URL {
		return ""
	}
	meant, ok := threat.ParseObservable(x.Kind.String(), written)
	host, _, _ := strings.Cut(x.Value, "/")
	switch {
	case ok && threat.Repair(written) != written:
		return fmt.Sprintf("%q can never match: write %s", written, meant.Value)
	case x.Kind == Domain && !ok:
		return fmt.Sprintf("%q is not a domain name: that has letters, digits, - and _, and its last label begins with a letter", written)
	case x.Kind == URL && (!ok && strings.Contains(host, ".") || strings.HasSuffix(written, "）") || strings.HasSuffix(written, "】")):
		return fmt.Sprintf("%q is not one URL: put a remark behind #, and another value on its own line", written)
	}
	return ""
}
