package override

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/width"

	sigmarule "fengsui/analyze/sigma/rule"
	"fengsui/internal/lazyregexp"
)

// selector selects rules. Exactly one of its fields is set. ids and matches select signatures (Suricata rules), each
// represented by an entry. sigma selects Sigma rules, and alerts selects a rule of any other detector.
type selector struct {
	ids     []idRange // ranges of exactly one id each, so that their signatures can be looked up without a scan
	matches func(*entry) bool
	sigma   func(*sigmarule.Rule) bool
	alerts  alertRule
}

// idRange selects the rules of one gid (generator id) whose sid (signature id) is between first and last, inclusive. A
// rev of 0 matches any revision.
type idRange struct{ gid, first, last, rev uint32 }

func (r idRange) contains(e *entry) bool {
	return e.gid == r.gid && e.sid >= r.first && e.sid <= r.last && (r.rev == 0 || e.rev == r.rev)
}

var uuidForm = lazyregexp.New(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// parseSelector parses a selector, and also returns its canonical form for storage.
func parseSelector(text string) (s selector, stored string, err error) {
	text = strings.TrimSpace(text)
	// A bare UUID is the id of a Sigma rule.
	if uuidForm.MatchString(text) {
		text = "sigma:" + text
	}
	if ids, stored, ok := parseIDs(text); ok {
		// Ranges cannot be looked up by id, so they are tried on every rule.
		if slices.ContainsFunc(ids, func(r idRange) bool { return r.first != r.last }) {
			return selector{
				matches: func(e *entry) bool {
					return slices.ContainsFunc(ids, func(r idRange) bool { return r.contains(e) })
				},
			}, stored, nil
		}
		return selector{ids: ids}, stored, nil
	}
	kind, value := cutSelector(text)
	stored = kind + ":" + value
	switch {
	case text == "*":
		return selector{matches: func(*entry) bool { return true }}, text, nil
	case kind == "re" && value != "":
		s.matches, err = textMatcher(value)
	case kind == "sigma" && value != "":
		s.sigma, err = sigmaMatcher(value)
	case kind == "alert":
		s.alerts, err = parseAlertRule(value)
		stored = "alert:" + s.alerts.detector + ":" + s.alerts.name
	case kind == "filename" && value != "":
		s.matches, err = fileMatcher(value, func(file string) []string { return []string{file} })
	case kind == "group" && value != "":
		s.matches, err = fileMatcher(value, groupNames)
	case (kind == "classtype" || kind == "class") && value != "":
		s.matches = func(e *entry) bool { return strings.EqualFold(e.option("classtype"), value) }
		stored = "classtype:" + value
	case kind == "metadata" && len(strings.Fields(value)) >= 2:
		s.matches = metadataMatcher(value)
	case strings.HasSuffix(text, ".rules") && value == "":
		s.matches, err = fileMatcher(text, groupNames)
		stored = text
	default:
		err = fmt.Errorf("%.80q selects no rules: want ids such as 2019401, group:FILE, classtype:NAME, metadata:KEY VALUE, re:PATTERN, sigma:ID or *",
			text)
	}
	return s, stored, err
}

// cutSelector splits a selector into its kind, in lower case, and its value. It cuts at the first colon, which may be
// full-width. Without a colon, it returns text unchanged as the kind.
func cutSelector(text string) (kind, value string) {
	i := strings.IndexAny(text, ":：")
	if i < 0 {
		return text, ""
	}
	value, ascii := strings.CutPrefix(text[i:], ":")
	if !ascii {
		value = strings.TrimPrefix(value, "：")
	}
	return strings.ToLower(strings.TrimSpace(text[:i])), strings.TrimSpace(value)
}

func parseUint32(text string) (uint32, bool) {
	n, err := strconv.ParseUint(strings.TrimSpace(text), 10, 32)
	return uint32(n), err == nil
}

// parseIDs parses a list of items of the forms [gid:]sid[:rev] and [gid:]sid-[gid:]sid, separated by commas or spaces.
// It also returns the canonical form of the list. ok is false if text is not such a list.
func parseIDs(text string) (ids []idRange, stored string, ok bool) {
	var canonical []string
	// Convert Chinese punctuation and full-width characters to ASCII, then remove spaces within an id or a range.
	text = width.Narrow.String(strings.ReplaceAll(text, "、", ","))
	text = strings.NewReplacer(": ", ":", " :", ":", " - ", "-").Replace(text)
	for _, item := range strings.Fields(strings.ReplaceAll(text, ",", " ")) {
		item = strings.TrimPrefix(item, "sid:")
		from, to, isRange := strings.Cut(item, "-")
		r, ok := parseID(from)
		if isRange && ok {
			var end idRange
			end, ok = parseID(to)
			r.last = end.first
			// A range must ascend, and its start must not have a revision. Only the sid of its end is used.
			ok = ok && end.first >= r.first && r.rev == 0
		}
		if !ok {
			return nil, "", false
		}
		// The canonical form omits the default gid.
		if r.gid == 1 && r.rev == 0 && !isRange {
			item = strconv.FormatUint(uint64(r.first), 10)
		}
		ids = append(ids, r)
		canonical = append(canonical, item)
	}
	return ids, strings.Join(canonical, ","), len(ids) > 0
}

// parseID parses sid, gid:sid or gid:sid:rev. The default gid is 1.
func parseID(text string) (r idRange, ok bool) {
	parts := strings.Split(text, ":")
	if len(parts) == 1 {
		parts = []string{"1", parts[0]}
	}
	if len(parts) > 3 {
		return r, false
	}
	// The parts are, in order, the gid, the sid and the rev.
	fields := []*uint32{&r.gid, &r.first, &r.rev}
	for i, part := range parts {
		*fields[i], ok = parseUint32(part)
		if !ok {
			return r, false
		}
	}
	r.last = r.first
	return r, true
}

func textMatcher(pattern string) (func(*entry) bool, error) {
	re, err := regexp.Compile("(?i)" + pattern)
	if err != nil {
		return nil, fmt.Errorf("re (RE2 syntax): %w", err)
	}
	literal := requiredLiteral(pattern)
	return func(e *entry) bool { return strings.Contains(e.lowered(), literal) && re.MatchString(e.rule.Text) }, nil
}

// requiredLiteral returns a string, in lower case, that every match contains. Checking it first avoids running the
// regular expression on most rules.
func requiredLiteral(pattern string) (longest string) {
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return ""
	}
	parts := []*syntax.Regexp{tree}
	if tree.Op == syntax.OpConcat {
		parts = tree.Sub
	}
	for _, p := range parts {
		if p.Op == syntax.OpLiteral && len(string(p.Rune)) > len(longest) {
			longest = string(p.Rune)
		}
	}
	return strings.ToLower(longest)
}

// glob compiles a pattern with the rules of fnmatch: * also matches slashes.
func glob(pattern string) (*regexp.Regexp, error) {
	// Quote the whole pattern, then turn the quoted wildcards into regular expression syntax.
	wildcards := strings.NewReplacer(`\*`, ".*", `\?`, ".", `\[!`, "[^", `\[`, "[", `\]`, "]")
	expr := wildcards.Replace(regexp.QuoteMeta(pattern))
	re, err := regexp.Compile("(?i)^" + expr + "$")
	if err != nil {
		return nil, fmt.Errorf("%.80q is not a valid name pattern", pattern)
	}
	return re, nil
}

// groupNames returns the names by which group: selects a file: its base name with and without the extension.
func groupNames(file string) []string {
	base := path.Base(file)
	return []string{base, strings.TrimSuffix(base, path.Ext(base))}
}

// fileMatcher returns a test that accepts a signature if the glob pattern matches one of the names that namesOf returns
// for the signature's file.
func fileMatcher(pattern string, namesOf func(file string) []string) (func(*entry) bool, error) {
	re, err := glob(pattern)
	return func(e *entry) bool { return slices.ContainsFunc(namesOf(e.file), re.MatchString) }, err
}

func metadataMatcher(pair string) func(*entry) bool {
	pair = strings.Join(strings.Fields(pair), " ")
	return func(e *entry) bool {
		for _, o := range e.rule.Options {
			if o.Name != "metadata" {
				continue
			}
			for item := range strings.SplitSeq(strings.Trim(o.Value, `"`), ",") {
				if strings.EqualFold(strings.TrimSpace(item), pair) {
					return true
				}
			}
		}
		return false
	}
}

// sigmaMatcher compiles the part of a selector that follows "sigma:". A text without a known prefix is a pattern for
// the rule's id, name or title.
func sigmaMatcher(text string) (func(*sigmarule.Rule) bool, error) {
	kind, value := cutSelector(text)
	if kind == "re" {
		re, err := regexp.Compile("(?i)" + value)
		if err != nil {
			return nil, fmt.Errorf("re (RE2 syntax): %w", err)
		}
		return func(r *sigmarule.Rule) bool { return re.MatchString(r.Title) }, nil
	}
	// Choose the function that returns the values of a rule against which the pattern is matched.
	namesOf, known := map[string]func(*sigmarule.Rule) []string{
		"product":  func(r *sigmarule.Rule) []string { return []string{r.Source.Product} },
		"category": func(r *sigmarule.Rule) []string { return []string{r.Source.Category} },
		"service":  func(r *sigmarule.Rule) []string { return []string{r.Source.Service} },
		"status":   func(r *sigmarule.Rule) []string { return []string{r.Status} },
		"tag":      func(r *sigmarule.Rule) []string { return r.Tags },
		"group":    sigmaGroups,
	}[kind]
	if !known {
		namesOf = func(r *sigmarule.Rule) []string { return []string{r.ID, r.Name, r.Title} }
		value = text
	}
	if value == "" {
		return nil, errors.New("sigma:" + kind + " needs a value, such as sigma:product:windows")
	}
	re, err := glob(value)
	return func(r *sigmarule.Rule) bool {
		return slices.ContainsFunc(namesOf(r), func(name string) bool { return name != "" && re.MatchString(name) })
	}, err
}

// sigmaGroups lists the names by which a rule can be selected as a group: its file, and every contiguous run of folders
// in its path.
func sigmaGroups(r *sigmarule.Rule) []string {
	file := r.File
	// File may have the form "name of the enclosing document: path"; keep only the path
	if _, inner, ok := strings.Cut(file, ": "); ok {
		file = inner
	}
	names := groupNames(file)
	parts := strings.Split(path.Dir(file), "/")
	for i := range parts {
		for j := i + 1; j <= len(parts); j++ {
			names = append(names, strings.Join(parts[i:j], "/"))
		}
	}
	return names
}
