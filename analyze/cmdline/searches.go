package cmdline

import (
	"slices"
	"strings"

	"fengsui/internal/strutil"
)

// splitSearch separates the patterns of a search from its other arguments. It returns false for other programs.
func splitSearch(name string, c *command) (arguments, patterns []word, ok bool) {
	arguments = c.words[1:]
	isWindows := c.syntax != posixSyntax
	var options searchOptions
	switch {
	case name == "grep":
		options = grepOptions
	case name == "select-string":
		options = selectStringOptions
	case isWindows && (name == "findstr" || name == "find"):
		options = searchOptions{prefixes: "/-"}
	case name == "pgrep", name == "pidof", name == "pkill", name == "killall":
		arguments, patterns = splitProcessSearch(name, c)
		return arguments, patterns, true
	case name == "tasklist", name == "get-ciminstance", name == "get-wmiobject",
		name == "wmic" && len(arguments) > 2 && strings.EqualFold(arguments[0].text, "process"):
		return splitProcessFilter(arguments)
	case name == "journalctl":
		options = searchOptions{prefixes: "-", pattern: grepOptions.pattern + " -g --grep", hasNoPatternOperand: true}
	case name == "sed" && !slices.ContainsFunc(arguments, isInPlaceOption):
		options = searchOptions{prefixes: "-", pattern: "-e --expression"}
	case name == "awk" && !slices.ContainsFunc(arguments, canRunCommands):
		options = searchOptions{prefixes: "-", value: "-F -v"}
	default:
		return nil, nil, false
	}
	arguments, patterns = options.split(arguments, c.isJoined)
	if name == "select-string" {
		arguments, patterns = moveListedPatterns(arguments, patterns)
	}
	return arguments, patterns, true
}

// splitProcessSearch is splitSearch for a program that finds processes by a pattern. If it stops them, the name with which
// the pattern begins stays among its arguments, but not in its text.
func splitProcessSearch(name string, c *command) (arguments, patterns []word) {
	all := c.words[1:]
	start := 0
	for start < len(all) && strings.HasPrefix(all[start].text, "-") && (start == 0 || all[start-1].text != "--") {
		if processSearchOptions[all[start].text] {
			start++
		}
		start++
	}
	// The last word is the pattern, even if it looks like an option.
	start = max(min(start, len(all)-1), 0)
	arguments, patterns = slices.Clone(all[:start]), all[start:]
	for _, pattern := range patterns {
		target, _, _ := strings.Cut(pattern.text, " ")
		isSignal := target == "-HUP" || target == "-USR1"
		isName := !strings.HasPrefix(target, "-") && !strings.Contains(target, ":") && !pattern.hasCode
		switch {
		case strings.Contains(name, "kill") && (isName || isSignal):
			arguments = append(arguments, word{text: target})
		case c.isCaptured && pattern.text == leadingWord(target): // another command acts on that program
			arguments = append(arguments, word{text: target, raw: target})
		}
	}
	return arguments, patterns
}

// splitProcessFilter is splitSearch for tasklist, and for a query of WMI about the command lines of processes.
func splitProcessFilter(all []word) (arguments, patterns []word, ok bool) {
	for i := 1; i < len(all); i++ {
		option, filter := strings.ToLower(all[i-1].text), strings.ToLower(all[i].text)
		if option == "/fi" || (option == "where" || option == "-filter" || option == "-query") && strings.Contains(filter, "commandline") {
			pattern := all[i]
			pattern.text = strings.TrimPrefix(filter, "imagename eq ")
			return slices.Concat(all[:i], all[i+1:]), []word{pattern}, true
		}
	}
	return nil, nil, false
}

// processSearchOptions are the options of pkill and its relatives that take a value.
var processSearchOptions = newSet("-u -U -g -G -P -s -t -F --signal --user")

// moveListedPatterns moves the further items of a list of patterns, which Select-String's arguments are split into.
func moveListedPatterns(all, patterns []word) (arguments, allPatterns []word) {
	for i, w := range all {
		isValue := i > 0 && strings.Contains(selectStringOptions.value+" ", all[i-1].text+" ") && strings.HasPrefix(all[i-1].text, "-")
		isFile := strings.Contains(w.text, ".") && !strings.Contains(w.text, " ") && i == len(all)-1
		if isValue || isFile || w.hasCode || strings.HasPrefix(w.text, "-") && !strings.Contains(w.text, " ") {
			arguments = append(arguments, w)
		} else {
			patterns = append(patterns, w)
		}
	}
	return arguments, patterns
}

func isInPlaceOption(w word) bool {
	isCluster := strings.HasPrefix(w.text, "-") && strings.Contains(leadingWord(w.text[1:]), "i")
	return isCluster || strings.HasPrefix(w.text, "--in-place")
}

// canRunCommands reports whether a program of awk may start commands or open connections.
func canRunCommands(w word) bool {
	return strings.Contains(w.text, "system") || strings.Contains(w.text, "getline") || strings.Contains(w.text, `| "`)
}

// searchOptions describes the command line of a program that searches. Its first operand is the pattern, unless an
// option gives one.
type searchOptions struct {
	prefixes            string // the characters that begin an option
	pattern, value      string // the options whose value is a pattern, and those with other values
	hasNoPatternOperand bool
}

var (
	grepOptions         = searchOptions{prefixes: "-", pattern: "-e --regexp", value: "-A -B -C -m -f -d -g --include --exclude"}
	selectStringOptions = searchOptions{prefixes: "-", pattern: "-pattern", value: "-path -literalpath -context -encoding -include"}
)

func (o searchOptions) split(all []word, isJoined bool) (kept, patterns []word) {
	lists := func(list, option string) bool { return strings.Contains(" "+list+" ", " "+option+" ") }
	var operands []word
	for i := 0; i < len(all); i++ {
		w := all[i]
		option, value, hasValue := strings.Cut(w.text, "=")
		// A quoted word with a space is no option, even if it begins like one.
		isOption := isOneOf(byteAt(w.text, 0), o.prefixes) && !strings.Contains(option, " ")
		hasNext := i+1 < len(all)
		switch {
		case strutil.HasPrefixFold(w.text, "/c:") && o.prefixes != "-":
			patterns = append(patterns, word{text: w.text[len("/c:"):]})
		case !isOption, isJoined && len(operands)+len(patterns) > 0 && hasNext:
			operands = append(operands, w)
		case lists(o.pattern, option) && hasValue:
			patterns = append(patterns, word{text: value})
		case lists(o.pattern, option) && hasNext, w.text == "--" && hasNext && len(patterns) == 0:
			i++
			patterns = append(patterns, all[i])
		case lists(o.value, w.text) && hasNext:
			i++
			kept = append(kept, w, all[i])
		default:
			kept = append(kept, w)
		}
	}
	patternCount := 0
	switch {
	case o.hasNoPatternOperand || len(operands) == 0:
	// Where the pattern ends is not known, so only a path at the very end counts as a file.
	case isJoined:
		patternCount = len(operands)
		if last := operands[len(operands)-1].text; len(operands)+len(patterns) > 1 && isOneOf(byteAt(last, 0), "/~.") {
			patternCount--
		}
	case len(patterns) == 0:
		patternCount = 1
	}
	if patternCount > 0 {
		pattern := operands[0]
		pattern.text = joinTexts(operands[:patternCount])
		patterns = append(patterns, pattern)
	}
	return append(kept, operands[patternCount:]...), patterns
}
