package logsql

import (
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

const (
	severityField  = "event.severity"
	metadataPrefix = "rule.metadata."
)

var (
	numberRange = lazyregexp.New(`^(\d+)(?:-|~|\.\.|至|到)(\d+)$`)
	// quantity matches a number, which may have a unit such as MB or ms.
	quantity = lazyregexp.New(`^[+-]?(?:(?i:inf)|0x[\da-fA-F]+|(?:[\d_.]+(?:e[+-]?\d+|[KMGT]i?B?|B|[nµm]?s|[mhdwy])?)+)$`)
	// fourNumbers matches the start of a text that is meant as an IPv4 address.
	fourNumbers = lazyregexp.New(`^\d+\.\d+\.\d+\.\d`)
)

func typeOf(field string) event.Type {
	name, _ := event.Lookup(field) // an unknown name counts as text
	valueType, _ := name.Type()
	return valueType
}

func holdsNumbers(field string) bool {
	return slices.Contains([]event.Type{event.TypeUint, event.TypeInt, event.TypeFloat}, typeOf(field))
}

// takesLists reports whether a comma in a term's value can only separate values.
func takesLists(n *Node) bool {
	if name, ok := lookUpShortName(n); ok {
		return name.valueType != event.TypeText
	}
	return n.Field == severityField || holdsNumbers(n.Field) || typeOf(n.Field) == event.TypeIP
}

// expandEach expands "field=value" for each of the values.
func expandEach(n *Node, values []string, expand func(*Node) (*Node, error)) (*Node, error) {
	var parts []*Node
	for _, value := range values {
		item := n.asComparison()
		item.Args = []string{value}
		part, err := expand(item)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	return mergeAlternatives(parts), nil
}

// asComparison returns "field=value" for "field:value", and "field>value" for "field:>value".
func (n *Node) asComparison() *Node {
	comparison := n.clone()
	comparison.Kind = kindComparison
	comparison.source = ""
	if n.Kind != KindOrder && n.Kind != kindComparison {
		comparison.Operator = "="
	}
	return comparison
}

// splitList returns the values of a term such as port=80,443.
func splitList(n *Node) []string {
	isEquality := n.Kind == KindPhrase || n.Kind == kindComparison && n.Operator == "="
	if !isEquality || !takesLists(n) || n.quote != 0 && !hasHan(n.Text()) {
		return n.Args
	}
	return strings.Split(strings.NewReplacer("，", ",", "、", ",").Replace(n.Text()), ",")
}

// expandField expands a term that names a stored field.
func (e *expander) expandField(n *Node, around polarity) (*Node, error) {
	switch {
	case n.Kind == kindComparison || isMeantAsComparison(n):
		return expandEach(n, splitList(n), e.expandComparison)
	case n.Kind == kindPattern:
		return newTerm(KindRegexp, n.Field, patternInText(n.Text())), nil
	case n.Field == severityField:
		return numberSeverities(n), nil
	case n.Kind == KindPhrase && !e.isInPipe:
		return join(KindOr, e.widen(n, around), findStoredValues(n.Field, n.Text()), matchDomainInAnyCase(n)), nil
	}
	return e.widen(n, around), nil
}

// isMeantAsComparison reports whether a term could never match as LogsQL, although its value means something or is
// plainly a mistake.
func isMeantAsComparison(n *Node) bool {
	text := n.Text()
	isAddress := typeOf(n.Field) == event.TypeIP
	switch {
	case n.Kind == KindIn && isAddress:
		return slices.ContainsFunc(n.Args, func(item string) bool { return isAddressText(item) && strings.ContainsAny(item, "/-") })
	case n.Kind == kindPattern:
		return isAddress
	case n.Kind != KindPhrase && n.Kind != KindOrder || !takesLists(n):
		return false
	case len(splitList(n)) > 1:
		return true
	case n.quote != 0:
		return false
	case isAddress:
		_, err := netip.ParseAddr(text)
		_, isNetwork := networkOf(text)
		return err != nil && !isNetwork && (isAddressText(text) || fourNumbers.MatchString(text) || hasHan(text))
	}
	return !quantity.MatchString(text) || numberRange.MatchString(text)
}

// numberSeverities replaces the names of severities in a term with their numbers.
func numberSeverities(n *Node) *Node {
	n = n.clone()
	n.Args = slices.Clone(n.Args)
	for i, word := range n.Args {
		if severity, ok := parseSeverity(word); ok && n.Kind != KindOpaque {
			n.Args[i] = formatNumber(uint64(severity))
			n.source = ""
		}
	}
	return n
}

// expandComparison translates field=value, field>value and field~value.
func (e *expander) expandComparison(n *Node) (*Node, error) {
	text := n.Text()
	switch {
	case n.Operator == "~":
		return newContains(n.Field, text), nil
	case hasWildcards(n) && n.Operator == "=":
		return newWildcardFilter(n.Field, text), nil
	case n.Field == severityField || holdsNumbers(n.Field):
		return e.compareNumber(n)
	case typeOf(n.Field) == event.TypeIP && n.Operator == "=":
		network, err := uservalue.ParseNetwork(text)
		if err == nil {
			return e.matchAddresses(n.Field, network), nil
		}
		if n.quote == 0 {
			return nil, errorAt(e.input, n.valueStart, "%s is an address or a prefix, and %q is not", n.Field, text)
		}
	// The engine takes an absent field for an empty text, which is less than any other.
	case strings.HasPrefix(n.Operator, "<") && !quantity.MatchString(text):
		return join(KindAnd, newTerm(KindPrefix, n.Field, ""), newOrder(n.Field, n.Operator, text)), nil
	case n.Operator != "=":
		return newOrder(n.Field, n.Operator, text), nil
	}
	alternatives := []*Node{newTerm(KindEqual, n.Field, text), findStoredValues(n.Field, text)}
	// The metadata of an alert are lists.
	if strings.HasPrefix(n.Field, metadataPrefix) && e.store != Logs && e.store != Events {
		alternatives = append(alternatives, newTerm("json_array_contains_any", n.Field, text, strings.Join(splitScripts(text), " ")))
	}
	return join(KindOr, append(alternatives, e.matchNetwork(n.Field, text, true /* wholeValue */)...)...), nil
}

func (e *expander) compareNumber(n *Node) (*Node, error) {
	text := foldWidth(n.Text())
	if severity, ok := parseSeverity(text); ok && n.Field == severityField {
		text = formatNumber(uint64(severity))
	}
	if size, err := uservalue.ParseSize(text); err == nil && !quantity.MatchString(text) {
		text = strconv.FormatInt(size, 10)
	}
	if duration, err := uservalue.ParseDuration(text); err == nil && !quantity.MatchString(text) {
		text = strconv.FormatInt(int64(duration), 10)
	}
	ends := numberRange.FindStringSubmatch(text)
	isNumber := quantity.MatchString(text) && ends == nil
	switch {
	case ends != nil && n.Operator == "=" && CompareValues(ends[1], ends[2]) <= 0:
		return newRange(n.Field, ends[1], ends[2]), nil
	case !isNumber && n.Field == severityField && text != "":
		return nil, errorAt(e.input, n.valueStart, "a severity is low, medium, high or critical, and %q is not", text)
	case !isNumber && n.quote == 0:
		return nil, errorAt(e.input, n.valueStart, "%s is a number, and %q is not", n.Field, text)
	case n.Operator != "=":
		return newOrder(n.Field, n.Operator, text), nil
	case isNumber && strings.Trim(text, "-.0123456789") != "": // it has a unit, which only a range reads
		return newRange(n.Field, text, text), nil
	}
	return newTerm(KindEqual, n.Field, text), nil
}

func newOrder(field, operator, value string) *Node {
	return &Node{Kind: KindOrder, Field: field, Operator: operator, Args: []string{value}}
}

func newRange(field, first, last string) *Node {
	return &Node{Kind: KindRange, Field: field, Operator: "[]", Args: []string{first, last}}
}

// newContains returns a filter for a part of a value, in any case.
func newContains(field, text string) *Node {
	switch {
	case text == "":
		return newConstant(true)
	case !strings.ContainsFunc(text, hasCase):
		return newTerm(KindSubstring, field, text)
	}
	return newTerm(KindRegexp, field, "(?i)"+regexp.QuoteMeta(text))
}

// newWildcardFilter returns a filter for whole values that fit a pattern with stars.
func newWildcardFilter(field, pattern string) *Node {
	inner := strings.Trim(pattern, "*")
	switch {
	case inner == "":
		return newTerm(KindPrefix, field, "")
	case strings.Contains(inner, "*") || !strings.HasSuffix(pattern, "*"):
		return newTerm(KindRegexp, field, "^"+translateStars(pattern)+"$")
	case strings.HasPrefix(pattern, "*"):
		return newTerm(KindSubstring, field, inner)
	}
	return newTerm(KindEqualPrefix, field, inner)
}

// patternInText returns the regular expression for a word with stars, such as *.example.com.
func patternInText(pattern string) string {
	text := "(?i:" + translateStars(strings.Trim(pattern, "*")) + ")"
	if isASCIIWordByte(pattern[0]) {
		text = `\b` + text
	}
	if isASCIIWordByte(pattern[len(pattern)-1]) {
		text += wordEnd
	}
	return text
}

func translateStars(pattern string) string { return joinLiterals(strings.Split(pattern, "*"), ".*") }

// joinLiterals returns a regular expression for texts with a pattern between them.
func joinLiterals(texts []string, between string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = regexp.QuoteMeta(text)
	}
	return strings.Join(quoted, between)
}

// findStoredValues returns a filter for the values that the console shows as text, such as tcp for TCP, or nil.
func findStoredValues(field, text string) *Node {
	values := slices.Clone(valuesByWord()[field][labelKey(text)])
	switch field {
	case classField:
		return matchKindName(text)
	case stageField:
		return matchStageName(text)
	case "organization.name":
		return matchListItems(unitField, []string{text})
	case "network.protocol", "network.transport", "network.type", "event.dataset":
		lower := strings.ToLower(text)
		if field == "network.protocol" && slices.Contains([]string{"tcp", "udp", "icmp"}, lower) {
			// Its label is plain 协议.
			return join(KindOr, newTerm(KindEqual, "network.transport", lower), newTerm(KindEqual, field, lower))
		}
		if lower != text {
			values = appendOnce(values, lower)
		}
	case "http.request.method", "dns.question.type", "dns.response_code":
		if !hasHan(text) {
			values = appendOnce(values, strings.ToUpper(text))
		}
	}
	if slices.Contains(domainFields, field) {
		values = append(values, strings.ToLower(text))
	}
	if truth, isTruth := map[string]string{"是": "true", "否": "false"}[text]; isTruth && typeOf(field) == event.TypeBool {
		values = []string{truth}
	}
	values = slices.DeleteFunc(values, func(value string) bool { return value == text })
	if len(values) == 0 {
		return nil
	}
	return newTerm(KindIn, field, values...)
}
