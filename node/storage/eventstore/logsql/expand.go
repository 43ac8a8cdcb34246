package logsql

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
)

// Expansion is a user's search translated into plain LogsQL.
type Expansion struct {
	Text string // for Parse and ParseFilter; the original input if it needs no change or is invalid
	// Search and Filter are nil if there is an error, or if the input was the Text of an expansion.
	Search *Search
	Filter *Node // the filter of Text

	UnknownFields []string // non-standard fields that the query names
	Fields        []string // all fields that the filters name, without wildcards and those that every record has
	// MayMatchWithoutFields is set if a result does not prove that a record has all of Fields, as with "or" and "not".
	MayMatchWithoutFields bool
	Err                   error // an *Error, whose column refers to the original input
}

// Expand is [ExpandFor] for events and logs.
func Expand(input string) Expansion { return ExpandFor(Logs, input) }

// ExpandFor reads a search of a store, in which "" means the alerts, and translates it into plain LogsQL. It also
// accepts its own result, and that of [Encode].
//
// Words and networks are widened: each gets alternatives that also find it inside longer text or in other spellings.
// A negated term excludes all that the term finds. In single quotes it excludes only the whole word, as in the engine.
func ExpandFor(store, input string) Expansion {
	return (&expander{store: cmp.Or(store, Alerts), hasStoreField: store == AllStores}).expandText(input)
}

// ExpandForRule is like [ExpandFor], but leaves out what a search of all stores means for alerts, which no rule reads.
func ExpandForRule(store, input string) Expansion {
	return (&expander{store: Logs, hasStoreField: store == AllStores}).expandText(input)
}

// ExpandPart returns the LogsQL with which one store answers an encoded search of all stores.
func ExpandPart(store, encoded string) string {
	e := &expander{store: store, isPartOfAll: true, hasStoreField: true}
	x := e.expandText(OriginalInput(encoded))
	if x.Err != nil { // another release may have accepted it
		return encoded
	}
	// The site that asks has aligned the time buckets in the pipes.
	_, pipes := SplitPipes(ExpandFor(AllStores, encoded).Text)
	return JoinPipes(formatHeader(x.Search)+x.Search.options+x.Filter.String(), pipes)
}

// expander translates the tree of a search into one that has only the filters of LogsQL.
type expander struct {
	store         string
	isPartOfAll   bool // the store is one of several, so a term need not fit it
	hasStoreField bool // StoreField is no field of a sender
	isInPipe      bool

	input      string
	result     Expansion
	ipv6Texts  int        // the number of IPv6 networks so far that are also matched inside text
	bytes      int        // the length of the expanded terms so far
	regexpCost regexpCost // of the expanded terms so far
	terms      []expandedTerm
}

// expandedTerm lets an error of the engine be traced to the user's input.
type expandedTerm struct {
	text  string
	typed *Node
}

// polarity describes the negations around a term.
type polarity struct {
	isNegated bool // their number is odd
	hasSign   bool // one of them is "!" or "-"
}

// within returns the polarity of the parts of n.
func (p polarity) within(n *Node) polarity {
	if n.Kind != KindNot || n.Operator == exactNot {
		return p
	}
	return polarity{isNegated: !p.isNegated, hasSign: p.hasSign || n.Operator == "!"}
}

func (e *expander) expandText(input string) Expansion {
	if isExpanded(input) {
		return Expansion{Text: input}
	}
	input = OriginalInput(input)
	store := e.store
	if e.isPartOfAll {
		store = AllStores
	}
	s, err := Read(store, input)
	if err != nil {
		return Expansion{Text: input, Err: err}
	}
	e.input = s.input
	filter, err := e.expand(s.Filter, polarity{})
	if err != nil {
		return Expansion{Text: input, Err: err}
	}
	x := e.result
	x.Search = s
	x.Filter = filter
	x.MayMatchWithoutFields = x.MayMatchWithoutFields || len(s.Pipes) > 0
	x.Text = s.options + filter.String() + s.formatPipes()
	if x.Text != input && input != "" {
		x.Text = formatHeader(s) + x.Text
	}
	if _, err := Parse(x.Text, time.Now(), nil); err != nil {
		return Expansion{Text: input, Err: e.traceError(s, err)}
	}
	return x
}

// explainedPipes are the pipes for which the engine's own errors are translated. The list is read-only.
var explainedPipes = []string{"stats", "sort", "top", "uniq", "limit", "head", "fields", "rename", "math", "extract"}

// traceError finds the term or the pipe that the engine refuses.
func (e *expander) traceError(s *Search, whole error) error {
	var refusal *Error
	if errors.As(whole, &refusal) && refusal.Reason == tooCostlyText { // the terms and the pipes together
		return errorAt(s.input, 0, tooCostlyText)
	}
	for _, term := range e.terms {
		_, err := Parse(term.text, time.Now(), nil)
		switch {
		case !errors.As(err, &refusal):
		case term.typed.Kind == KindRegexp || strings.HasPrefix(refusal.Reason, "the time range"):
			return errorAt(s.input, term.typed.valueStart, "%s", refusal.Reason)
		default:
			return errorAt(s.input, term.typed.valueStart, "%.60q is not a valid condition", formatReading(term.typed))
		}
	}
	const prefix = "* | "
	for _, pipe := range s.Pipes {
		if _, err := Parse(prefix+pipe.Text, time.Now(), nil); !errors.As(err, &refusal) {
			continue
		}
		offset := max(pipe.start, pipe.inputOffset(offsetOfColumn(pipe.Text, refusal.Column-len(prefix))))
		name, _, _ := strings.Cut(pipe.Text, " ")
		if example := pipeExamples[strings.ToLower(name)]; example != "" {
			return errorAt(s.input, pipe.start, "the pipe %q is written otherwise here, such as %s", name, example)
		}
		if slices.Contains(explainedPipes, name) || strings.HasPrefix(refusal.Reason, "unexpected pipe name") {
			return errorAt(s.input, offset, "%s", refusal.Reason)
		}
		return errorAt(s.input, offset, "the arguments of the pipe %q are wrong here", name)
	}
	if errors.As(whole, &refusal) {
		return &Error{Column: 1, Reason: refusal.Reason}
	}
	return whole
}

// offsetOfColumn is the inverse of column.
func offsetOfColumn(s string, column int) int {
	for offset := range s {
		column--
		if column <= 0 {
			return offset
		}
	}
	return len(s)
}

func (e *expander) expand(n *Node, around polarity) (*Node, error) {
	if len(n.Parts) == 0 {
		return e.expandAndCount(n, around)
	}
	// One pattern for a list of names is much shorter than one for each.
	if names := listWholeNames(n); n.isList && names != nil && !e.isInPipe {
		all := n.Parts[0].clone()
		all.Args = names
		return e.expandAndCount(all, around)
	}
	if n.Kind != KindAnd {
		e.result.MayMatchWithoutFields = true
	}
	parts := make([]*Node, len(n.Parts))
	for i, part := range n.Parts {
		var err error
		parts[i], err = e.expand(part, around.within(n))
		if err != nil {
			return nil, err
		}
	}
	if n.isList {
		return mergeAlternatives(parts), nil
	}
	return &Node{Kind: n.Kind, Parts: parts}, nil
}

const tooManyTermsText = "the search has too many terms from here on: split it, or write field:in(a, b)"

// expandAndCount expands a term, and refuses the one with which the search grows too long.
func (e *expander) expandAndCount(n *Node, around polarity) (*Node, error) {
	if n.quote != '\'' && n.quote != '`' {
		around = polarity{}
	}
	expanded, err := e.expandTerm(n, around)
	if err != nil {
		return nil, err
	}
	if e.readsLine(n) {
		inLine, err := e.matchLine(n, around)
		if err != nil {
			return nil, err
		}
		expanded = join(KindOr, expanded, inLine)
	}
	text := expanded.String()
	cost, _ := measureRegexps(tokenize(text))
	e.regexpCost.add(cost)
	if e.regexpCost.isExcessive() {
		return nil, errorAt(e.input, n.start, tooCostlyText)
	}
	e.terms = append(e.terms, expandedTerm{text, n})
	e.bytes += len(text) + len(" or ")
	if e.bytes+len(e.input) > maxPlainBytes {
		return nil, errorAt(e.input, n.start, tooManyTermsText)
	}
	return expanded, nil
}

func (e *expander) expandTerm(n *Node, around polarity) (*Node, error) {
	readsLabels := !e.isInPipe
	switch {
	case n.Kind == KindAll || n.Kind == KindTime:
		return n, nil
	case n.Field == "":
		return e.expandWord(n, around), nil
	case n.Field == StoreField && e.hasStoreField:
		return e.expandStore(n)
	case isShortName(n) && !e.isInPipe:
		return e.expandShortName(n, around)
	case readsLabels && isAlertLabel(n):
		return e.expandAlertLabel(n, around)
	case readsLabels && isBroadLabel(n):
		return e.expandBroadLabel(n, around)
	case readsLabels && isVictimName(n):
		return join(KindOr, (&expander{store: Alerts}).matchHosts(n.Args)...), nil
	}
	isAlertField := isStandardField(n.Field) || strings.HasPrefix(n.Field, metadataPrefix) || n.isFieldQuoted
	if e.searchesOnlyAlerts() && n.Kind == kindComparison && !isAlertField {
		return nil, e.unknownFieldError(n)
	}
	if isNameTerm(n) && !e.isInPipe {
		// An alert has the name in another field.
		if findAlertLabel(n.Field) == "" || !e.mayReadAlerts() {
			e.recordField(n)
		}
		return e.expandName(n, around)
	}
	if nodes := e.matchNodesOfSites(n); nodes != nil && !e.isInPipe {
		inAlerts, err := e.expandField(n, around)
		return join(KindOr, inAlerts, nodes), err
	}
	if !isComputedTerm(n) {
		e.recordField(n)
	}
	if e.isInPipe {
		n = n.withField(Column(n.Field))
	}
	return e.expandField(n, around)
}

func (e *expander) searchesOnlyAlerts() bool { return e.store == Alerts && !e.isPartOfAll }

func (e *expander) unknownFieldError(n *Node) error {
	if isFuzzyTerm(n) {
		return errorAt(e.input, n.start, fuzzyText, n.Field+"~", spellFuzzyWord(n.Field))
	}
	if nearest := NearestField(n.Field); nearest != "" {
		return errorAt(e.input, n.start, "alerts have no field %q; did you mean %s?", n.Field, nearest)
	}
	return errorAt(e.input, n.start, "no field %q; there are %s", n.Field, strings.Join(listShortNames(), ", "))
}

// expandStore decides a condition on StoreField, or writes it so that each site can.
func (e *expander) expandStore(n *Node) (*Node, error) {
	chinese := map[string]string{"告警": Alerts, "流量": Events, "日志": Logs}
	if n.Kind == KindPhrase || n.Kind == kindComparison && n.Operator == "=" && n.Text() != "*" {
		n = newTerm(KindEqual, StoreField, cmp.Or(chinese[n.Text()], n.Text()))
	}
	term, err := e.expandField(n, polarity{})
	if err != nil || !e.isPartOfAll {
		return term, err
	}
	filter, err := ParseFilter(term.String(), time.Now())
	if err != nil {
		return nil, err
	}
	var row Row
	row.add("_time", "")
	row.add(StoreField, e.store)
	return newConstant(filter.Match(&row)), nil
}

// mergeAlternatives joins alternatives, and puts the exact values of each field in one list.
func mergeAlternatives(parts []*Node) *Node {
	var merged []*Node
	lists := map[string]*Node{}
	var add func(parts []*Node)
	add = func(parts []*Node) {
		for _, part := range parts {
			switch list := lists[part.Field]; {
			case part.Kind == KindOr:
				add(part.Parts)
			case part.Kind != KindEqual || part.Field == "event.id" || part.Text() == "":
				merged = append(merged, part)
			case list == nil:
				lists[part.Field] = newTerm(KindEqual, part.Field, part.Text())
				merged = append(merged, lists[part.Field])
			default:
				list.Kind = KindIn
				list.Args = append(list.Args, part.Text())
			}
		}
	}
	add(parts)
	return join(KindOr, merged...)
}

// recordField adds the field of a term to Expansion.Fields, and to UnknownFields if stored events may not have it.
func (e *expander) recordField(n *Node) {
	if n.Text() == "" && n.Kind != KindPrefix || n.Kind == KindOpaque {
		e.result.MayMatchWithoutFields = true
	}
	if isWildcard(n.Field) || slices.Contains(builtinFields, n.Field) || e.readsLine(n) {
		return
	}
	e.result.Fields = appendOnce(e.result.Fields, n.Field)
	// Most logs have no message field, only their original line.
	if !isStandardField(n.Field) || n.Field == "message" {
		e.result.UnknownFields = appendOnce(e.result.UnknownFields, n.Field)
	}
}

func appendOnce(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// isStandardField reports whether name is in the standard field list or is built into the engine.
func isStandardField(name string) bool {
	_, known := event.Lookup(name)
	return known || name == severityField || slices.Contains(builtinFields, Column(name))
}

// builtinFields are part of every record. The list is read-only.
var builtinFields = []string{"_time", "_msg", "_stream", "_stream_id", "event.id", "event.dataset", "event.sequence"}

func formatNumber(n uint64) string { return strconv.FormatUint(n, 10) }
