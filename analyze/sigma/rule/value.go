package rule

import (
	"regexp"
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
)

// comparisonsPerValueMax is the maximum number of comparisons that one value may turn into under the Sigma modifiers
// windash, base64offset and expand. It allows for five option dashes, each of which windash spells in five ways.
const comparisonsPerValueMax = 3125

// value converts one value of a Sigma detection key, such as CommandLine|contains, to comparisons. The value matches if
// any of them holds. m holds the key's field and modifiers, and m.groups has a bit for each kind of modifier on the
// key. If the key has no field, the value is a keyword, which is searched for anywhere.
func (r *reader) value(m *modifiers, v *node) ([]*Expr, error) {
	switch {
	case v.kind == kindList || v.kind == kindMap:
		return nil, v.errorf("%s wants a value, not more fields", m.fieldLabel())
	case v.kind == kindNull:
		// Only the modifiers "all" and "neq" may go with null.
		if m.groups&^(groupAll|groupNeq) != 0 {
			return nil, v.errorf("null takes no modifier")
		}
		if m.field == "" {
			return nil, v.errorf("a keyword cannot be null")
		}
		return []*Expr{testExpr(Test{Field: m.field, Kind: Empty})}, nil
	case m.groups&groupExists != 0:
		return m.existsTest(v)
	// The value names another field to compare with. That makes a test of kind Other, whose With is that other field.
	// m.before and m.after allow extra text before or after the match: endswith sets before, startswith sets after, and
	// contains sets both.
	case m.groups&groupFieldRef != 0:
		return []*Expr{testExpr(Test{
			Field:    m.field,
			Kind:     Other,
			With:     v.text,
			Cased:    m.groups&groupCased != 0,
			Before:   m.before,
			After:    m.after,
			ByNumber: m.groups&groupOrdering != 0,
			Order:    m.order,
		})}, nil
	// The value is a number. It is compared by an ordering modifier such as gt, or with a part of a time such as the
	// hour.
	case m.groups&(groupOrdering|groupTimePart) != 0:
		text := v.text
		if v.decimal != "" { // set for a number that is not written in decimal form, such as 0x10
			text = v.decimal
		}
		n, ok := ParseExact(text)
		if !ok {
			return nil, v.errorf("%q is not a number", v.text)
		}
		t := Test{Field: m.field, Kind: Number, Order: m.order, Value: n}
		if m.groups&groupTimePart != 0 {
			t.Kind = TimePart
			t.Part = m.part
		}
		return []*Expr{testExpr(t)}, nil
	}
	texts := []string{v.text}
	if v.decimal != "" { // a number such as 0x10 also matches its decimal form, 16
		texts = append(texts, v.decimal)
	}
	if m.groups&groupExpand != 0 {
		var err error
		texts, err = r.expand(m, v)
		if err != nil {
			return nil, err
		}
	}
	var all []*Expr
	for _, text := range texts {
		comparisons, err := m.comparisons(v, text)
		if err != nil {
			return nil, err
		}
		all = append(all, comparisons...)
		if len(all) > comparisonsPerValueMax {
			return nil, v.errorf("this value stands for more than %d others", comparisonsPerValueMax)
		}
	}
	return all, nil
}

func (m *modifiers) fieldLabel() string {
	if m.field == "" {
		return "a keyword"
	}
	return m.field
}

func (m *modifiers) existsTest(n *node) ([]*Expr, error) {
	x := testExpr(Test{Field: m.field, Kind: Exists})
	switch strings.ToLower(n.text) {
	case "true", "yes": // YAML 1.1 treats yes and no as booleans
		return []*Expr{x}, nil
	case "false", "no":
		return []*Expr{not(x)}, nil
	}
	return nil, n.errorf("exists wants true or false, not %q", n.text)
}

// comparisons returns the comparisons for one text whose placeholders are already expanded.
func (m *modifiers) comparisons(n *node, text string) ([]*Expr, error) {
	switch {
	case m.groups&groupRegex != 0:
		if m.before != m.after { // "contains" needs no anchor: a regular expression matches anywhere
			// Anchor the expression at the end that allows no extra text.
			if m.after { // startswith
				text = `^(?:` + text + `)`
			} else { // endswith
				text = `(?:` + text + `)$`
			}
		}
		re, err := compileRegexp(text, m.flags)
		if err != nil {
			return nil, n.errorf("regular expression: %v", err)
		}
		// The expression sees the value in its original case. Only its own flag i makes it ignore case.
		return []*Expr{testExpr(Test{Field: m.field, Kind: Regex, Regex: re, Cased: true})}, nil
	case m.groups&groupNetwork != 0:
		p := netrange.Parse(text)
		if !p.IsValid() {
			return nil, n.errorf("%q is no network", text)
		}
		return []*Expr{testExpr(Test{Field: m.field, Kind: Network, Network: p.Masked()})}, nil
	}
	// Any other value is a wildcard pattern. The windash modifier turns it into one pattern for each way of writing its
	// option dashes.
	all := []Pattern{parsePattern(text)}
	if m.groups&groupWindash != 0 {
		var ok bool
		all, ok = expandDashes(all[0])
		if !ok {
			return nil, n.errorf("windash makes more than %d values of this one", comparisonsPerValueMax)
		}
	}
	cased := m.groups&groupCased != 0
	if len(m.encode) > 0 {
		var err error
		all, err = m.applyEncodings(n, all)
		if err != nil {
			return nil, err
		}
		// Base64 is case-sensitive, so the comparison must be too if that is the last encoding.
		cased = cased || strings.HasPrefix(m.encode[len(m.encode)-1], "base64")
	}
	out := make([]*Expr, len(all))
	for i, p := range all {
		out[i] = testExpr(m.patternTest(p, cased))
	}
	return out, nil
}

// patternTest returns the test for a pattern. A keyword, which has no field, matches anywhere in a value. A Pattern is
// the list of the pieces of text between its stars. Two patterns are special. The pattern "", which is one empty piece,
// tests that the field has no value. The pattern "*", which is two empty pieces, tests that it has a value.
func (m *modifiers) patternTest(p Pattern, cased bool) Test {
	t := Test{
		Field: m.field,
		Kind:  Like,
		Cased: cased,
		// Add a star at each end that allows extra text.
		Pattern: p.withStars(m.before || m.field == "", m.after || m.field == ""),
	}
	switch {
	case len(t.Pattern) == 1 && t.Pattern[0] == "":
		return Test{Field: m.field, Kind: Empty}
	case len(t.Pattern) == 2 && t.Pattern[0] == "" && t.Pattern[1] == "":
		return Test{Field: m.field, Kind: Exists}
	}
	return t
}

// placeholder matches an escaped percent sign, or a placeholder such as %name%.
var placeholder = lazyregexp.New(`\\%|%\w+%`)

// expand replaces %name% with the values that the site defines for that name.
func (r *reader) expand(m *modifiers, n *node) ([]string, error) {
	texts := []string{""}
	// appendToEach appends each of more to each text so far. It returns false if that would give too many texts, which
	// cannot happen with a single argument.
	appendToEach := func(more ...string) bool {
		if len(texts)*len(more) > comparisonsPerValueMax {
			return false
		}
		next := make([]string, 0, len(texts)*len(more))
		for _, t := range texts {
			for _, s := range more {
				next = append(next, t+s)
			}
		}
		texts = next
		return true
	}
	consumed := 0
	for _, span := range placeholder.FindAllStringIndex(n.text, -1) {
		appendToEach(n.text[consumed:span[0]])
		name := n.text[span[0]:span[1]]
		consumed = span[1]
		if name == `\%` {
			appendToEach("%")
			continue
		}
		values := r.options.Values[strings.Trim(name, "%")]
		// Check means that the rule is only being validated, so the site's values need not be defined.
		if len(values) == 0 && r.options.Check {
			values = []string{"0.0.0.0"} // a stand-in that is valid for every kind of comparison
		}
		if len(values) == 0 {
			return nil, n.errorf("the site gives no value to %s", name)
		}
		if m.groups&groupRegex != 0 {
			quoted := make([]string, len(values))
			for i, s := range values {
				quoted[i] = regexp.QuoteMeta(s)
			}
			values = quoted
		}
		if !appendToEach(values...) {
			return nil, n.errorf("this value stands for more than %d others", comparisonsPerValueMax)
		}
	}
	appendToEach(n.text[consumed:])
	return texts, nil
}
