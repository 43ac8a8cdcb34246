package override

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"fengsui/analyze/signature"
	"fengsui/internal/lazyregexp"
)

// These are the actions of a Change. A Change is an override: one line with which an operator adjusts detection rules
// without editing them. Class defines a classification, which is a rule's classtype with its description and priority.
const (
	Disable   = "disable"
	Enable    = "enable"
	Level     = "level"
	Threshold = "threshold"
	Modify    = "modify"
	Class     = "classification"
)

// These are the limits of one list of overrides. PatternsMax limits the overrides that select by anything other than
// single ids. It is lower than ChangesMax because such a selector is tried on every rule, whereas an id is looked up.
const (
	ChangesMax   = 20_000
	PatternsMax  = 1000
	lineBytesMax = 16 << 10
)

// Change is one override. Its selector is one of
//
//	2019401, 1:2019401, 1:2019401:3, 2019400-2019499   ids, also several with commas
//	group:emerging-info, emerging-info.rules           the rule's file, with * and ?
//	filename:rules/*info*                              the file's path
//	classtype:misc-activity
//	metadata:deployment Perimeter
//	re:heartbleed                                      anywhere in the rule, in any case
//	*                                                  every signature
//	sigma:ID, sigma:*, sigma:re:TITLE, sigma:group:FOLDER, sigma:product:…, sigma:category:…, sigma:service:…, sigma:tag:…
//	alert:scenario:port-scan, alert:intel:ip:192.0.2.1 one rule or indicator of any other detector
type Change struct {
	Action   string
	Selector string // selects the rules; for the action Class, the name of the classification
	Value    string // the level, the threshold, the pattern, or a classification's description and priority
	With     string // the replacement for the pattern
	Note     string
	Line     int

	selects  selector
	pattern  *regexp.Regexp
	template string
}

// Problem describes a line that is not a valid override.
type Problem struct {
	Line   int
	Reason string
}

// Error returns "line N: reason".
func (p Problem) Error() string { return fmt.Sprintf("line %d: %s", p.Line, p.Reason) }

// levels maps each level to its priority and to the signature_severity that determines an alert's level. It is
// read-only.
var levels = map[string]struct{ priority, severity string }{
	"critical": {"1", "Critical"}, "high": {"1", "Major"}, "medium": {"2", "Minor"}, "low": {"3", "Informational"},
}

// chineseLevels maps the console's Chinese level names to levels. It is read-only.
var chineseLevels = map[string]string{"严重": "critical", "危急": "critical", "高危": "high", "中危": "medium", "低危": "low"}

// Parse reads a list of overrides.
func Parse(text string) ([]Change, []Problem) { return parseLines(text, ParseLine) }

func parseLines(text string, parse func(string) (Change, error)) (changes []Change, problems []Problem) {
	lineNumber, patternCount := 0, 0
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		lineNumber++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		c, err := parse(line)
		if err != nil {
			problems = append(problems, Problem{Line: lineNumber, Reason: err.Error()})
		} else {
			c.Line = lineNumber
			// Count the selectors that are predicates over rules, as opposed to lists of single ids.
			if c.selects.matches != nil || c.selects.sigma != nil {
				patternCount++
			}
			changes = append(changes, c)
		}
		if len(changes)+len(problems) > ChangesMax || patternCount > PatternsMax {
			return nil, []Problem{
				{
					Line: lineNumber,
					Reason: fmt.Sprintf(
						"a list holds at most %d overrides, and %d of them may select by something else than single ids", ChangesMax, PatternsMax),
				},
			}
		}
	}
	return changes, problems
}

// ParseLine reads one override.
func ParseLine(line string) (Change, error) {
	line = strings.TrimSpace(line)
	if len(line) > lineBytesMax || strings.ContainsAny(line, "\n\r") {
		return Change{}, fmt.Errorf("an override is one line of at most %d KiB", lineBytesMax>>10)
	}
	// A classification has its own syntax: "config classification: NAME,DESCRIPTION,PRIORITY".
	if strings.HasPrefix(line, "config") {
		return parseClass(line)
	}
	words, note, err := splitWords(line)
	if err != nil {
		return Change{}, err
	}
	return New(words, note)
}

// New builds an override from its words: the action, the selector, and the action's arguments.
func New(words []string, note string) (c Change, err error) {
	if len(words) < 2 {
		return c, errors.New("want an action and the rules that it is for, such as: disable 2019401")
	}
	if strings.ContainsAny(strings.Join(words, ""), "\n\r") {
		return c, errors.New("an override is one line")
	}
	c = Change{Action: strings.ToLower(words[0]), Selector: words[1], Note: strings.Join(strings.Fields(note), " ")}
	rest := words[2:]
	switch c.Action {
	case Disable, Enable:
		c.Selector = strings.Join(words[1:], " ")
	case Level:
		word := strings.ToLower(strings.Join(rest, " "))
		c.Value = cmp.Or(chineseLevels[word], word)
		if levels[c.Value].priority == "" {
			return c, fmt.Errorf("the level is %.40q: want critical, high, medium or low", word)
		}
	case Threshold:
		c.Value, err = normalizeThreshold(strings.Join(rest, " "))
	case Modify:
		if len(rest) != 2 {
			return c, errors.New(`want: modify SELECTOR "PATTERN" "REPLACEMENT"`)
		}
		c.Value = rest[0]
		c.With = rest[1]
		err = c.compileModify()
	default:
		return c, fmt.Errorf("the action is %.40q: want disable, enable, level, threshold or modify", words[0])
	}
	if err != nil {
		return c, err
	}
	// parseSelector also returns the selector's canonical text.
	c.selects, c.Selector, err = parseSelector(c.Selector)
	if err != nil {
		return c, err
	}
	if c.selects.sigma != nil && (c.Action == Threshold || c.Action == Modify) {
		return c, fmt.Errorf(
			"%s is for signatures; a Sigma rule is narrowed by a Sigma filter, and counted by a correlation", c.Action)
	}
	if c.ForAlerts() && (c.Action == Threshold || c.Action == Modify) {
		return c, errors.New("a rule that alert: selects can only be disabled, enabled or given a level")
	}
	return c, nil
}

// normalizeThreshold validates a threshold by compiling it, and returns it in canonical form.
func normalizeThreshold(text string) (string, error) {
	words := strings.Fields(strings.ReplaceAll(width.Narrow.String(text), ",", " "))
	const thresholdWords = 8 // four pairs of a keyword and its value
	if len(words) != thresholdWords || strings.ContainsAny(text, `;()\"`) {
		return "", errors.New("want a threshold such as: type limit, track by_src, count 1, seconds 60")
	}
	var parts []string
	for i := 0; i < len(words); i += 2 {
		parts = append(parts, words[i]+" "+words[i+1])
	}
	text = strings.Join(parts, ", ")
	_, refused := signature.Compile([]signature.Source{
		{Text: "alert tcp any any -> any any (threshold:" + text + "; sid:1;)"},
	}, signature.Options{})
	if len(refused) > 0 {
		return "", fmt.Errorf("threshold: %s", refused[0].Reason)
	}
	return text, nil
}

var (
	escapedDollar = lazyregexp.New(`\\+\$`)
	templatePart  = lazyregexp.New(`\\g<(\w+)>|\\(\d\d?)|\$\{(\d+)\}|\\*\$|\\\\`)
)

// compileModify interprets the replacement as suricata-update does: groups are \1, \g<1> or ${1}, and any other $ is
// literal.
func (c *Change) compileModify() (err error) {
	if c.Value == "" {
		return errors.New("the pattern is empty")
	}
	// Existing override files escape the $ of a variable such as $HOME_NET with one to three backslashes. Reduce them
	// to one.
	c.pattern, err = regexp.Compile(escapedDollar.ReplaceAllLiteralString(c.Value, `\$`))
	if err != nil {
		return fmt.Errorf("the pattern (RE2 syntax): %w", err)
	}
	// Convert the replacement to a template for Go's package regexp. templatePart matches a group reference in any of
	// its three forms, a dollar sign, or an escaped backslash.
	c.template = templatePart.ReplaceAllStringFunc(c.With, func(part string) string {
		m := templatePart.FindStringSubmatch(part)
		group := cmp.Or(m[1], m[2], m[3])
		switch {
		case part == `\\`:
			return `\`
		// A literal $ is written $$ in a Go template.
		case group == "":
			return "$$"
		}
		var missing bool
		if n, isNumber := parseUint32(group); isNumber {
			missing = int(n) > c.pattern.NumSubexp()
		} else {
			missing = c.pattern.SubexpIndex(group) < 0
		}
		if missing {
			err = fmt.Errorf("the replacement names the group %s, which the pattern does not have", group)
		}
		return "${" + group + "}"
	})
	return err
}

// String formats the change as a line of a list.
func (c Change) String() string {
	if c.Action == Class {
		return "config classification: " + c.Selector + "," + c.Value
	}
	line := c.Action + " " + quote(c.Selector)
	if c.Action == Modify {
		line += " " + quote(c.Value) + " " + quote(c.With)
	} else if c.Value != "" {
		line += " " + c.Value
	}
	if c.Note != "" {
		line += " # " + c.Note
	}
	return line
}

// Subject returns a key for the setting that the change affects. If two changes have the same key, the later one
// completely replaces the earlier one. Enable and Disable affect the same setting, so they share a key.
func (c Change) Subject() string {
	switch c.Action {
	case Enable:
		return Disable + "\n" + c.Selector
	case Modify:
		return Modify + "\n" + c.Selector + "\n" + c.Value
	}
	return c.Action + "\n" + c.Selector
}

// quote returns word in a form that splitWords reads back as one word.
func quote(word string) string {
	if word != "" && !strings.ContainsAny(word, `"'\#`) && !strings.ContainsFunc(word, unicode.IsSpace) {
		return word
	}
	if !strings.Contains(word, "'") {
		return "'" + word + "'"
	}
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(word) + `"`
}

// splitWords splits a line into words as a shell does, and returns a trailing # comment as note. It keeps a backslash
// that escapes nothing, because such a backslash belongs to a regular expression.
func splitWords(line string) (words []string, note string, err error) {
	var word strings.Builder
	var openQuote rune
	inWord := false
	runes := []rune(line)
	for i := 0; i < len(runes); i++ {
		switch r := runes[i]; {
		case openQuote != 0 && r == openQuote:
			openQuote = 0
		case r == '\\' && i+1 < len(runes) && isEscapable(runes[i+1], openQuote):
			i++
			word.WriteRune(runes[i])
			inWord = true
		case openQuote != 0:
			word.WriteRune(r)
		case r == '"' || r == '\'':
			openQuote = r
			inWord = true
		case r == '#' && !inWord:
			return words, string(runes[i+1:]), nil
		case !unicode.IsSpace(r):
			word.WriteRune(r)
			inWord = true
		case inWord:
			words = append(words, word.String())
			inWord = false
			word.Reset()
		}
	}
	if openQuote != 0 {
		return nil, "", fmt.Errorf("the quote %c is not closed", openQuote)
	}
	if inWord {
		words = append(words, word.String())
	}
	return words, "", nil
}

// isEscapable reports whether a backslash escapes r. openQuote is the enclosing quote, or 0 outside quotes.
func isEscapable(r, openQuote rune) bool {
	switch openQuote {
	case '\'':
		return false
	case '"':
		return strings.ContainsRune(`\"`, r)
	}
	return strings.ContainsRune(`\"' `, r)
}

// MatcherFor returns a predicate for the changes that text refers to. text is a whole line, an action with its
// selector, or a selector alone.
func MatcherFor(text string) func(Change) bool {
	if parsed, err := ParseLine(text); err == nil {
		return func(c Change) bool { return c.Action == parsed.Action && c.Subject() == parsed.Subject() }
	}
	// text is not a whole line. Only these four actions can appear here, because disable or enable with a selector is
	// already a whole line.
	action, selector, _ := strings.Cut(strings.TrimSpace(text), " ")
	if action != Level && action != Threshold && action != Modify && action != Class {
		action, selector = "", text
	}
	if _, canonical, err := parseSelector(selector); err == nil {
		selector = canonical
	}
	return func(c Change) bool { return c.Selector == selector && (action == "" || c.Action == action) }
}
