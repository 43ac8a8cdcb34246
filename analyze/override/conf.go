package override

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"fengsui/analyze/signature"
	"fengsui/analyze/signature/rule"
	"fengsui/internal/lazyregexp"
)

// confKinds are the kinds of file that this package imports, in the order in which they are applied: Suricata's
// classification.config, and suricata-update's disable.conf, enable.conf and modify.conf. Each kind is also the Action
// of the overrides (Change values) that such a file yields. The slice is read-only.
var confKinds = []string{Class, Disable, Enable, Modify}

// ConfKind returns the kind of a configuration file from its name, such as disable.conf or local-enable.conf. It
// returns "" for any other file.
func ConfKind(name string) string {
	base := strings.ToLower(path.Base(strings.ReplaceAll(name, `\`, "/")))
	if !strings.Contains(base, ".conf") {
		return ""
	}
	for _, kind := range confKinds {
		if strings.Contains(base, kind) {
			return kind
		}
	}
	return ""
}

// ConfOrder returns the sort key by which a file is ordered among files that are read together. A file of no known kind
// holds overrides in this package's own format, and comes last.
func ConfOrder(name string) int {
	if i := slices.Index(confKinds, ConfKind(name)); i >= 0 {
		return i
	}
	return len(confKinds)
}

// ParseFile parses disable.conf, enable.conf, modify.conf or classification.config. It parses a file of any other name
// as overrides in this package's own format.
func ParseFile(name, text string) ([]Change, []Problem) {
	switch kind := ConfKind(name); kind {
	case Class:
		return parseLines(text, parseClass)
	case Modify:
		return parseLines(text, parseModify)
	case Disable, Enable:
		return parseLines(text, func(line string) (Change, error) {
			selector, note := line, ""
			if at := noteStart.FindStringIndex(line); at != nil {
				selector = line[:at[0]]
				note = line[at[1]:]
			}
			return New([]string{kind, selector}, note)
		})
	}
	return Parse(text)
}

// noteStart matches the start of a comment at the end of a line: a "#" after white space or an ideographic space
// (U+3000).
var noteStart = lazyregexp.New(`[\s\x{3000}]#`)

// parseModify reads `SELECTOR "FROM" "TO"`, Oinkmaster's `modifysid SELECTOR "FROM" | "TO"`, and `metadata-add SELECTOR
// KEY VALUE`.
func parseModify(line string) (Change, error) {
	words, note, err := splitWords(line)
	switch {
	case err != nil:
		return Change{}, err
	case len(words) == 5 && words[0] == "modifysid" && words[3] == "|":
		words = []string{words[1], words[2], words[4]}
	// Express metadata-add as a replacement: match the ";)" that ends the rule, and insert the metadata option there.
	case len(words) == 4 && words[0] == "metadata-add":
		words = []string{
			words[1],
			`(?P<` + groupName(words[2]) + `>;)\s*\)$`,
			"; metadata:" + words[2] + " " + words[3] + ";)",
		}
	case len(words) != 3:
		return Change{}, errors.New(`want: SELECTOR "PATTERN" "REPLACEMENT"`)
	}
	return New(append([]string{Modify}, words...), note)
}

// groupName returns a capture group name for a metadata key. The group serves only to give each key a different
// pattern, so that overrides that add different keys do not replace each other.
func groupName(key string) string { return "add_" + nonWordChar.ReplaceAllString(key, "_") }

var (
	nonWordChar = lazyregexp.New(`\W`)
	// classLine captures the name, description and priority of a classification. It also accepts full-width punctuation
	// and digits.
	classLine = lazyregexp.New(
		`^config\s+classification\s*[:：]\s*([\w-]+)\s*[,，]\s*(.+?)\s*[,，]\s*([0-9０-９]+)\s*(#.*)?$`)
)

// parseClass parses a line of classification.config. In the result, Selector is the name of the classtype, and Value is
// "DESCRIPTION,PRIORITY".
func parseClass(line string) (Change, error) {
	m := classLine.FindStringSubmatch(line)
	if m == nil {
		return Change{}, errors.New("want: config classification: NAME,DESCRIPTION,PRIORITY")
	}
	priority, ok := parseUint32(width.Narrow.String(m[3]))
	if !ok || priority < 1 || priority > 255 {
		return Change{}, fmt.Errorf("the priority is %.20s: want 1 to 255", m[3])
	}
	return Change{Action: Class, Selector: strings.ToLower(m[1]), Value: fmt.Sprintf("%s,%d", m[2], priority)}, nil
}

// classLinePrefix begins a line of a rule set that defines a classtype. Suricata, and releases of this program that do
// not support such lines, treat the line as a comment.
const classLinePrefix = "#@"

// ClassLines converts a classification.config to lines that can be embedded in a rule set. Each line begins with
// classLinePrefix.
func ClassLines(text string) (string, []Problem) {
	changes, problems := parseLines(text, parseClass)
	var b strings.Builder
	for _, c := range changes {
		b.WriteString(classLinePrefix + c.String() + "\n")
	}
	return b.String(), problems
}

// Classes collects the classtypes that the rule sets and the changes define. A later definition replaces an earlier
// one, and the changes come last. It returns nil if there are none.
func Classes(sources []signature.Source, changes []Change) (classes map[string]signature.Class) {
	add := func(c Change) {
		// Value is "DESCRIPTION,PRIORITY", and the description may contain commas.
		i := strings.LastIndexByte(c.Value, ',')
		priority, _ := parseUint32(c.Value[i+1:])
		if classes == nil {
			classes = map[string]signature.Class{}
		}
		classes[c.Selector] = signature.Class{Text: c.Value[:i], Priority: int(priority)}
	}
	for _, s := range sources {
		for line := range strings.Lines(s.Text) {
			if rest, ok := strings.CutPrefix(line, classLinePrefix); ok {
				if c, err := parseClass(strings.TrimSpace(rest)); err == nil {
					add(c)
				}
			}
		}
	}
	for _, c := range changes {
		if c.Action == Class {
			add(c)
		}
	}
	return classes
}

// UnknownClasses lists the classtypes of a set that nothing defines. Their rules have priority 3, unless they give
// their own.
func UnknownClasses(set *signature.Set) (names []string) {
	set.Rules(func(m *signature.Meta) {
		// Category is the description of the class. For an undefined class, the compiler uses the class's name instead.
		if m.Class != "" && strings.EqualFold(m.Category, m.Class) {
			names = append(names, m.Class)
		}
	})
	slices.Sort(names)
	return slices.Compact(names)
}

// UnknownClassesInText is like UnknownClasses, but takes the text of a rule set. To avoid compiling all the rules, it
// compiles one minimal rule for each classtype that they use.
func UnknownClassesInText(text string) []string {
	var minimalRules strings.Builder
	seen := map[string]bool{}
	rule.Read("", text, func(r *rule.Rule) {
		if name, ok := r.First("classtype"); ok && !seen[name] {
			seen[name] = true
			fmt.Fprintf(&minimalRules, "alert ip any any -> any any (classtype:%s; sid:%d;)\n", name, len(seen))
		}
	}, func(*rule.Problem) {})
	// Rules that fail to parse or compile are ignored here, because they are reported elsewhere.
	set, _ := signature.Compile([]signature.Source{{Text: minimalRules.String()}},
		signature.Options{Classes: Classes([]signature.Source{{Text: text}}, nil)})
	return UnknownClasses(set)
}
