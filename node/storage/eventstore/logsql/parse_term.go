package logsql

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"fengsui/internal/lazyregexp"
)

// filterFunctions are the engine's filters that take arguments. The list is read-only.
var filterFunctions = []string{
	"contains_all", "contains_any", "contains_common_case", "eq_field", "equals_common_case", "exact", "i", "in",
	"ipv4_range", "ipv6_range", "json_array_contains_any", "le_field", "len_range", "lt_field", "pattern_match",
	"pattern_match_full", "pattern_match_prefix", "pattern_match_suffix", "range", "re", "seq", "string_range", "value_type",
}

func isFunctionName(word string) bool { return slices.Contains(filterFunctions, strings.ToLower(word)) }

var (
	// textWithColon matches the start of a URL, a Windows path, a time, and an address or a domain with its port.
	textWithColon = lazyregexp.New(`^(?:[A-Za-z][A-Za-z0-9+]*://|[A-Za-z]:\\|[\d.T/-]+:\d|[\w.-]+\.(?:cn|com|net|org):\d)`)
	// windowsPath matches a quoted path whose backslashes are not doubled.
	windowsPath = lazyregexp.New(`^["'][C-Hc-h]:\\[A-Za-z]{3}`)
)

// parseTerm parses a comparison, or a condition with or without a field.
func (p *parser) parseTerm(field *Node) (*Node, error) {
	if field != nil {
		return p.parseCondition(field.clone())
	}
	if !p.isPlain {
		if n, err := p.parseForeignTerm(); n != nil || err != nil {
			return n, err
		}
		if n := (&Node{start: p.inputOffset(p.current().start)}); p.readSlashedRegexp(n) {
			return n, nil
		}
	}
	begin := p.pos
	start := p.inputOffset(p.current().start)
	if named := p.readFieldName(); named != nil {
		named.start = start
		switch {
		case p.current().is(":"):
			p.pos++
			if isTimeField(named) {
				return p.parseTimeFilter(named)
			}
			return p.parseOperand(named)
		case p.atFuzzySign(named):
			return nil, errorAt(p.input, start, fuzzyText, named.Field+"~", spellFuzzyWord(named.Field))
		case p.atComparison(named):
			return p.parseComparison(named)
		}
	}
	p.pos = begin
	n, err := p.parseCondition(&Node{start: start})
	if err != nil {
		return nil, err
	}
	return p.addSpelledConditions(n), nil
}

// readFieldName consumes a text that may be the name of a field, and returns a node with that field, or nil.
func (p *parser) readFieldName() *Node {
	begin, first := p.pos, p.current()
	if !p.isPlain {
		text := p.readUnquoted(false /* inList */)
		p.pos = begin
		if _, err := net.ParseMAC(text); err == nil || isAddressText(text) || textWithColon.MatchString(text) {
			return nil
		}
	}
	name := ""
	if first.is("@") && p.peek(1).isWord() && !p.peek(1).spaceBefore {
		name = "@"
		p.pos++
	}
	name += p.readCompound(true /* isFieldName */)
	if p.current().is("*") && (p.pos == begin || !p.current().spaceBefore) {
		name += "*"
		p.pos++
	}
	switch {
	case p.pos == begin:
		return nil
	case name == "":
		name = "_msg"
	case !first.isQuoted() && !p.isPlain && isKnownName(foldWidth(name)):
		name = foldWidth(name)
	}
	return &Node{Field: name, isFieldQuoted: first.isQuoted(), nameEnd: p.inputOffset(p.peek(-1).end)}
}

// atComparison reports whether the operator of a comparison follows the name that has just been read.
func (p *parser) atComparison(named *Node) bool {
	if p.isPlain || isWildcard(named.Field) || strings.HasPrefix(named.Field, "/") {
		return false
	}
	isKnown := isKnownName(named.Field)
	begin, first := p.pos, p.current()
	defer func() { p.pos = begin }()
	if p.readListOperator() {
		if !p.current().is("(", "[") {
			return takesLists(named) && strings.IndexAny(p.current().text, "0123456789") == 0
		}
	} else if p.readOperator() == "" {
		return false
	}
	// In LogsQL, "word =value" and "word in(a, b)" are two terms.
	isAttachedToValue := first.spaceBefore && !p.current().spaceBefore
	return isKnown || !isAttachedToValue
}

// readListOperator consumes "in" or "not in".
func (p *parser) readListOperator() bool {
	switch {
	case p.current().is("in"):
		p.pos++
	case p.current().is("not") && p.peek(1).is("in"):
		p.pos += 2
	default:
		return false
	}
	return true
}

// readOperator consumes the operator of a comparison, and returns "" if there is none.
func (p *parser) readOperator() string {
	first, second := p.current(), p.peek(1)
	if !first.is("=", "!=", ">", "<", "~", "!~", "=~") {
		return ""
	}
	p.pos++
	pairs := map[string]string{">=": ">=", "<=": "<=", "==": "=", "!==": "!=", "<>": "!="}
	if operator, ok := pairs[first.text+second.text]; ok && !second.spaceBefore {
		p.pos++
		return operator
	}
	return first.text
}

// parseComparison parses what follows the name in "name=value" and "name in (a, b)".
func (p *parser) parseComparison(n *Node) (_ *Node, err error) {
	n.Kind = kindComparison
	isNegated := p.current().is("not")
	isList := p.readListOperator()
	n.Operator = "="
	if !isList {
		n.Operator = p.readOperator()
		isNegated = n.Operator[0] == '!'
		n.Operator = strings.TrimPrefix(n.Operator, "!")
		isList = n.Operator == "=" && p.current().is("(")
	}
	if isList {
		n, err = p.parseList(n)
	} else {
		n, err = p.parseComparedValue(n, false /* inList */)
	}
	if err == nil && isNegated {
		n = negate(n)
	}
	return n, err
}

func (p *parser) parseList(comparison *Node) (*Node, error) {
	if !p.current().is("(", "[") {
		return nil, p.errorAt(p.current(), "in wants a list in brackets")
	}
	var items []*Node
	for !p.current().is(")", "]") {
		if t := p.current(); len(items) > 0 && !t.is(",") && !p.atOr() {
			return nil, p.errorAt(t, "a comma or a closing bracket must stand here, not %s", describe(t))
		}
		p.pos++
		item, err := p.parseComparedValue(comparison.clone(), true /* inList */)
		if err != nil {
			return nil, err
		}
		items = append(items, item)
	}
	p.pos++
	list := join(KindOr, items...)
	list.isList = len(items) > 1
	return list, nil
}

func (p *parser) parseComparedValue(n *Node, inList bool) (*Node, error) {
	first := p.current()
	if first.spaceBefore && !inList && (p.atAnd() || p.atOr()) {
		return nil, p.errorAt(first, "a value must stand here, not %s", describe(first))
	}
	if err := p.readValue(n, inList); err != nil {
		return nil, err
	}
	if first.spaceBefore && n.quote == 0 && beginsWithField(n.Text()) {
		return nil, p.errorAt(first, "a value must stand here, not %s", strconv.Quote(n.Text()))
	}
	isLiteral := isShortName(n) && n.quote == '"' || windowsPath.MatchString(first.text)
	switch {
	case n.Operator == "=~":
		n.Kind = KindRegexp
	case isLiteral:
		n.Args[0] = unquoteLiterally(first.text)
	}
	if isTimeField(n) || isShortTimeName(n) {
		n.Args[0] += p.readClock(n.Text())
		n.end = p.inputOffset(p.peek(-1).end)
		return p.resolveComparedTime(n)
	}
	return p.addOtherEscapes(n, first), nil
}

// beginsWithField reports whether a text is itself a term, such as sid=1.
func beginsWithField(text string) bool {
	end := strings.IndexAny(text, ":=<>!~")
	return end > 0 && isKnownName(text[:end])
}

// readValue consumes a quoted or an unquoted value, and makes it the argument of n.
func (p *parser) readValue(n *Node, inList bool) error {
	first := p.current()
	n.valueStart = p.inputOffset(first.start)
	switch {
	case first.isStrayQuote():
		return p.errorAt(first, "the quote is not closed")
	case first.isQuoted():
		p.pos++
		n.quote = first.text[0]
		n.Args = []string{first.value()}
	default:
		n.Args = []string{p.readUnquoted(inList)}
		if n.Text() == "" {
			return p.errorAt(first, "a value must stand here, not %s", describe(first))
		}
		p.readRestOfShownValue(n)
	}
	n.end = p.inputOffset(p.peek(-1).end)
	return nil
}

// readRestOfShownValue consumes the further words of a value that pages show in several, such as "SSH 登录".
func (p *parser) readRestOfShownValue(n *Node) {
	if p.isPlain || !p.current().isWord() || valuesByWord()[n.Field] == nil {
		return
	}
	// In "event.dataset:ssh 登录", a stored value stands before a word.
	if strings.ContainsFunc(n.Text(), hasCase) && n.Text() == strings.ToLower(n.Text()) {
		return
	}
	const maxFurtherWords = 2
	begin, whole := p.pos, n.Text()
	for i := 0; i < maxFurtherWords && p.current().isWord(); i++ {
		whole += " " + p.readUnquoted(true /* inList */)
		if valuesByWord()[n.Field][labelKey(whole)] != nil {
			n.Args[0] = whole
			return
		}
	}
	p.pos = begin
}

// readUnquoted consumes a text up to the next space, bracket, quote or separator.
func (p *parser) readUnquoted(inList bool) string {
	begin := p.pos
	for ; p.pos < len(p.tokens); p.pos++ {
		t := p.current()
		isApostrophe := t.text == "'" && p.pos > begin
		endsText := t.is("(", ")", "|", "||", "&&", ";") || (t.isQuoted() || t.isStrayQuote()) && !isApostrophe
		endsText = endsText || p.pos > begin && t.spaceBefore || inList && (t.is(",", "]") || t.is("}") && !p.hasOpenBrace(begin))
		if endsText && !p.continuesLuceneText(begin) {
			break
		}
	}
	return p.textSince(begin)
}

// hasOpenBrace reports whether the text since the token begin has a brace, as in ${name}.
func (p *parser) hasOpenBrace(begin int) bool {
	return slices.ContainsFunc(p.tokens[begin:p.pos], func(t token) bool { return t.is("{") })
}

// parseCondition parses a term of LogsQL that follows its field, or has none.
func (p *parser) parseCondition(n *Node) (*Node, error) {
	begin, first, second := p.pos, p.current(), p.peek(1)
	n.valueStart = p.inputOffset(first.start)
	switch {
	case first.is("[", "{") && n.Field != "" && p.readRange(n):
		return n, nil
	case first.is("/") && !p.isPlain && p.readSlashedRegexp(n):
		return n, nil
	case first.is("{"):
		p.skipBrackets()
		n.Kind = KindOpaque
		n.source = p.textSince(begin)
		return n, nil
	case isFunctionName(first.text) && (second.is("(") || first.is("range") && second.is("[")):
		return p.parseFunction(n), nil
	}
	operator := p.readOperator()
	if operator != "" && n.Field == "" && p.current().spaceBefore && !p.isPlain {
		return nil, p.errorAt(first, "a field or a word must stand here, not %s", describe(first))
	}
	value := p.current()
	if value.is("*") && p.peek(1).isQuoted() {
		value = p.peek(1)
	}
	if err := p.parseText(n, strings.TrimPrefix(operator, "!")); err != nil {
		return nil, err
	}
	if strings.HasPrefix(operator, "!") {
		return &Node{Kind: KindNot, Operator: "!", Parts: []*Node{n}}, nil
	}
	return p.addOtherEscapes(n, value), nil
}

// parseText parses the value of a condition, with the stars around it.
func (p *parser) parseText(n *Node, operator string) error {
	begin := p.pos
	hasLeadingStar := p.current().is("*") && p.peek(1).isQuoted() && !p.peek(1).spaceBefore
	if hasLeadingStar {
		p.pos++
	}
	value := p.current()
	if err := p.readValue(n, false /* inList */); err != nil {
		return err
	}
	hasTrailingStar := n.quote != 0 && p.current().is("*") && !p.current().spaceBefore
	if hasTrailingStar {
		p.pos++
	}
	typed := n.Text()
	isLogsQL := value.isValidString()
	if n.quote == 0 {
		n.Args[0], hasTrailingStar = strings.CutSuffix(typed, "*")
		n.Args[0], hasLeadingStar = strings.CutPrefix(n.Text(), "*")
		isLogsQL = plainValue.MatchString(n.Text()) && (n.Field != "" || !strings.Contains(typed, ":")) && !keywordName.MatchString(typed)
	} else if operator == "" && !p.isPlain && windowsPath.MatchString(value.text) {
		n.Args[0] = unquoteLiterally(value.text)
		isLogsQL = false
	}
	if err := p.classifyText(n, operator, hasLeadingStar, hasTrailingStar); err != nil {
		return err
	}
	if n.Kind == kindPattern || n.Kind == KindRegexp && n.quote == 0 {
		n.Args[0] = typed
	} else if isLogsQL && operator != "=~" {
		n.source = operator + p.textSince(begin)
	}
	return nil
}

// classifyText sets the kind of a condition whose value has been read.
func (p *parser) classifyText(n *Node, operator string, hasLeadingStar, hasTrailingStar bool) error {
	hasInnerStar := n.quote == 0 && strings.Contains(n.Text(), "*")
	isPattern := hasInnerStar || hasLeadingStar && (!hasTrailingStar || operator != "")
	n.Operator = operator
	switch {
	case operator == "~" || operator == "=~":
		n.Kind = KindRegexp
	case operator != "" && operator != "=":
		n.Kind = KindOrder
	case isPattern:
		n.Kind = kindPattern
	case operator == "=" && hasTrailingStar:
		n.Kind = KindEqualPrefix
	case operator == "=":
		n.Kind = KindEqual
	case hasLeadingStar:
		n.Kind = KindSubstring
	case hasTrailingStar && n.Text() == "" && n.Field == "":
		n.Kind = KindAll
	case hasTrailingStar:
		n.Kind = KindPrefix
	default:
		n.Kind = KindPhrase
	}
	if !p.isPlain && (isAmbiguousText(n) || n.Kind == KindOrder && (hasLeadingStar || hasTrailingStar)) {
		return errorAt(p.input, n.valueStart, "%.60q is ambiguous: put a text in quotes, and join terms with and or or", n.Text())
	}
	return nil
}

// isAmbiguousText reports whether the signs in a value may be meant as syntax or as text.
func isAmbiguousText(n *Node) bool {
	text := n.Text()
	switch {
	case n.Kind == kindPattern && (n.quote != 0 || n.Operator != ""):
		return true
	case n.quote != 0 || text == "" || n.Kind == KindRegexp:
		return false
	case n.Kind == KindOrder:
		return !plainValue.MatchString(strings.TrimLeft(text, "+-./$"))
	case n.Kind == KindPhrase && !strings.ContainsFunc(text, isWordRune) && strings.Trim(text, "./$+:") != "":
		return true
	}
	return strings.Contains(text, ",") && (n.Kind != KindPhrase || !takesLists(n))
}

// parseFunction parses a call of a filter function. The engine checks its arguments.
func (p *parser) parseFunction(n *Node) *Node {
	begin := p.pos
	n.Kind = Kind(strings.ToLower(p.current().text))
	p.pos++
	p.skipBrackets()
	n.source = p.textSince(begin)
	n.end = p.inputOffset(p.peek(-1).end)
	n.Operator = p.tokens[begin+1].text + p.peek(-1).text
	arguments := phrase{p.src, p.tokens[begin+2 : max(begin+2, p.pos-1)]}
	if last := len(arguments.tokens) - 1; last > 0 && arguments.tokens[last].is("*") && (n.Kind == "i" || n.Kind == "exact") {
		n.Kind += " prefix"
		arguments.tokens = arguments.tokens[:last]
	}
	if n.Kind == "re" {
		n.Kind = KindRegexp
	}
	for _, argument := range arguments.split(",") {
		if len(argument.tokens) > 0 {
			n.Args = append(n.Args, argument.fieldName())
		}
	}
	if arguments.contains("|", "*", "(") || len(n.Args) == 0 || !p.peek(-1).is(")", "]") {
		n.Kind = KindOpaque
	}
	return n
}

// readRange consumes "[1, 5]", "[1 TO 5]" or "{1 TO 5}", if that comes next. A brace excludes its end.
func (p *parser) readRange(n *Node) bool {
	begin, opening := p.pos, p.current()
	p.pos++
	first := p.readUnquoted(true /* inList */)
	if p.current().is("to") || p.current().is(",") && opening.is("[") {
		p.pos++
		last := p.readUnquoted(true /* inList */)
		if closing := p.current(); closing.is("]", ")", "}") {
			p.pos++
			n.Kind = KindRange
			n.Operator = strings.NewReplacer("{", "(", "}", ")").Replace(opening.text + closing.text)
			n.Args = []string{strings.Replace(first, "*", "-inf", 1), strings.Replace(last, "*", "inf", 1)}
			return true
		}
	}
	p.pos = begin
	return false
}

// addSpelledConditions gives an unquoted text such as 源地址：10.0.0.7，端口：80 both of its meanings: it may have been
// copied from a log, or be a list of conditions.
func (p *parser) addSpelledConditions(n *Node) *Node {
	first, _ := utf8.DecodeRuneInString(p.input[n.start:])
	if n.Kind != KindPhrase || n.quote == 0 || !isWordRune(first) {
		return n
	}
	var groups [][]*Node
	var field string
	for _, clause := range strings.FieldsFunc(n.Text(), func(r rune) bool { return strings.ContainsRune("，；、。", r) }) {
		if name, value, ok := strings.Cut(clause, "："); ok {
			field, clause = name, value
			if standard, isLabel := FieldOfLabel(name); isLabel {
				field = standard
			}
			groups = append(groups, nil)
		}
		term := newTerm(KindPhrase, field, clause)
		isField := isKnownName(field) || strings.HasPrefix(field, metadataPrefix)
		if !isField || isTimeField(term) || !plainValue.MatchString(clause) {
			return n
		}
		if _, err := (&expander{store: Alerts}).expand(term, polarity{}); err != nil {
			return n
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], term)
	}
	var conditions []*Node
	for _, values := range groups {
		conditions = append(conditions, join(KindOr, values...))
	}
	both := join(KindOr, n, join(KindAnd, conditions...))
	both.isSentence = both != n
	p.tokens[p.pos-1].text = n.Text() // in quotes, Search.FilterText would have only the first meaning
	return both
}
