package syntax

import (
	"cmp"
	"crypto/md5"
	"encoding/hex"
	"strings"

	libinjection "github.com/corazawaf/libinjection-go"

	"fengsui/internal/strutil"
)

var (
	formUnion        = Form{"a UNION query", "UNION 联合查询"}
	formStacked      = Form{"a further SQL statement", "堆叠查询"}
	formAbusableCall = Form{"an SQL function that waits, reads files or leaks data in an error", "延时、读文件或报错注入函数"}
	formSubquery     = Form{"a subquery", "子查询"}
	formCondition    = Form{"an added SQL condition", "附加的 SQL 条件"}
	formOrder        = Form{"a probe for the number of columns", "探测列数的子句"}
	formCutOff       = Form{"a quote and a comment that cuts off the statement", "用引号和注释截断语句"}
	formStatement    = Form{
		"a whole SQL statement about the database server or its passwords", "查询数据库服务器信息或口令的完整 SQL 语句",
	}
	formLoneQuote  = Form{"an unmatched quote", "未闭合的引号"}
	formEncodedSQL = Form{"an SQL statement with encoded letters", "字母经过编码的 SQL 语句"}
	formDeepSQL    = Form{"SQL that is nested too deeply to parse", "嵌套过深、无法解析的 SQL"}
)

// checkSQL looks for SQL injection. It parses the value in each context where an application may have inserted it:
// unquoted, like a number, and inside each kind of quotes. c.Text is the value, c.lower is its lower-case form, c.Marks
// is the set of its character classes, and c.Name is the name of its parameter.
//
// In the result, Form names the construct that was found. Doubtful marks a hit that counts only if the response shows
// that the attack succeeded. Expect is the text that such a response would contain, and Delay is how long the server
// would wait before it.
func (c *Checker) checkSQL() Hit {
	h := c.checkUnquotedSQL()
	if c.Marks&Quote != 0 {
		for _, quote := range []byte("'\"`") {
			// Try each kind of quote that occurs, until there is a hit that is not doubtful.
			if i := strings.IndexByte(c.lower, quote); i >= 0 && (!h.found() || h.Doubtful) {
				// If an escaped quote is followed by a second quote, the second quote is the one that closes the
				// string.
				if byteAt(c.lower, i-1) == '\\' && byteAt(c.lower, i+1) == quote {
					i++
				}
				if quoted := c.checkQuotedSQL(i); quoted.found() {
					h = quoted
				}
			}
		}
	}
	if !h.found() {
		h = c.checkSQLFingerprint()
	}
	if h.found() {
		h.Expect = cmp.Or(expectedMD5(c.Text, c.lower), concatMarker(c.lower))
	}
	return h
}

// CheckEncodedSQL checks a text whose letters were encoded to get past a filter. Any SQL statement in it is an attack.
func (c *Checker) CheckEncodedSQL(text string) (h Hit, found bool) {
	if text == "" {
		return Hit{}, false
	}
	c.reset(Value{Text: text, Place: Body, Marks: MarksOf(text)})
	h = c.checkSQL()
	if !h.found() {
		// The statement may follow the number or the string that the application expects.
		p := sqlParser{sqlLexer: sqlLexer{s: c.lower}}
		p.pos = skipWhile(c.lower, 0, func(c byte) bool { return isDigit(c) || isBlank(c) || oneOf(c, `'");-`) })
		p.next()
		// Unlike parseStatement, this accepts a query of bare words.
		isQuery := p.text == "select" && strings.Contains(c.lower, " from ")
		if !isQuery && !p.parseStatement() {
			return Hit{}, false
		}
		h = Hit{Form: formEncodedSQL, Delay: p.delay}
	}
	h.Class = SQL
	return h, true
}

// conclusiveForm returns the Form for features that no ordinary value has, or the zero Form. A feature is a construct
// that the parser has seen. featureCatalog is a system table, and featureServerInfo is the server's version, user or
// database.
func conclusiveForm(features sqlFeatures) Form {
	switch {
	case features&featureUnion != 0:
		return formUnion
	case features&featureStacked != 0:
		return formStacked
	case features&featureAbusableCall != 0:
		return formAbusableCall
	case features&featureSubquery != 0 && features&(featureCatalog|featureServerInfo) != 0:
		return formSubquery
	case features&featureTautology != 0:
		return formCondition
	}
	return Form{}
}

// hasAny reports whether f includes any of the features in mask.
func (f sqlFeatures) hasAny(mask sqlFeatures) bool { return f&mask != 0 }

// checkUnquotedSQL parses the value as if the application inserted it without quotes.
func (c *Checker) checkUnquotedSQL() Hit {
	p := sqlParser{sqlLexer: sqlLexer{s: c.lower}}
	p.next()
	firstKind, firstText := p.kind, p.text
	switch firstText {
	case "select", "exec", "execute", "waitfor", "copy", "declare":
		// The value may be a whole statement. Reporting tools send whole queries, so only those about the server itself
		// or its passwords count. A plain "select version()" is exempt as harmless.
		if c.lower == "select version()" || !p.parseStatement() || !p.parseTail() {
			return Hit{}
		}
		const shortQueryBytes = 120
		isAboutServer := p.features.hasAny(featureAbusableCall | featureCatalog | featureServerInfo)
		if isAboutServer || (len(c.lower) < shortQueryBytes && strutil.ContainsAny(c.lower, "password", "passwd")) {
			return Hit{Form: formStatement, Delay: p.delay, Doubtful: isNameIn(c.Name, freeTextParams)}
		}
		return Hit{}
	// The value begins with a keyword or operator that continues the application's statement, so there is no first
	// operand to parse. featureBeyondWords tells the parser that the text is more than bare words, which could be
	// English prose.
	case "and", "or", "union", "order", "having", ")", ";", ",", "||", "&&", "procedure", "asc", "desc":
		p.features |= featureBeyondWords
	default:
		if !p.parseOperand() {
			return c.checkPartialSQL(&p, 0)
		}
	}
	isSingleOperand := p.kind == tokenEnd
	if !p.parseTail() {
		return c.checkPartialSQL(&p, 0)
	}
	return c.classifyUnquoted(&p, firstKind, firstText, isSingleOperand)
}

// classifyUnquoted names the injection in an unquoted value that has parsed as SQL. firstKind and firstText describe
// its first token.
func (c *Checker) classifyUnquoted(p *sqlParser, firstKind byte, firstText string, isSingleOperand bool) Hit {
	features := p.features
	// Weaker evidence counts only if the value starts like a number or closes one of the application's parentheses.
	numericContext := firstKind == tokenNumber || firstText == "-" || p.features&featureClosesParen != 0
	hasCall := features.hasAny(featureCall)
	hasCompare := features.hasAny(featureCompare)
	hasLogic := features.hasAny(featureLogic)
	hasServerInfo := features.hasAny(featureServerInfo)
	h := Hit{Form: conclusiveForm(features), Delay: p.delay}
	switch {
	case h.found():
		// A user may search for a lone function call, or for a phrase that begins with "union".
		h.Doubtful = isNameIn(c.Name, freeTextParams) && firstKind == tokenWord &&
			(isSingleOperand || firstText == "union")
	case features.hasAny(featureSubquery) && (numericContext || firstKind == '(' || (hasCall && hasCompare)):
		h.Form = formSubquery
	// Server information counts after a numeric start, inside a comparison, or as a system variable next to a call.
	case hasServerInfo && numericContext && !isSingleOperand,
		hasServerInfo && hasCompare && (hasCall || hasLogic),
		hasServerInfo && hasCall && strings.Contains(c.lower, "@@"):
		h.Form = formCondition
	case strings.HasPrefix(c.lower, "1=1 and"):
		// This is not an attack: clients of map servers begin their filters this way.
	// A logical operator counts together with a comparison, a call, a truncating comment or a Boolean constant.
	case numericContext && hasLogic &&
		(hasCompare || hasCall || c.endsInTruncatingComment(p) || strutil.ContainsAny(c.lower, " true", " false")):
		h.Form = formCondition
	case numericContext && features&featureOrder != 0:
		h.Form = formOrder
	}
	return h
}

// checkQuotedSQL parses the text after the quote at the given index, as if that quote closed the application's string.
func (c *Checker) checkQuotedSQL(quoteAt int) Hit {
	// The closed string is the first operand. It is a constant, and so the text is more than bare words.
	p := sqlParser{
		sqlLexer:        sqlLexer{s: c.lower, pos: quoteAt + 1},
		lastWasConstant: true,
		features:        featureBeyondWords,
	}
	p.next()
	// Handle an operand that follows the quote without an operator. That happens when a plus sign between them was
	// URL-decoded to a space. Such an operand counts only if it has a subquery or an abusable function, which is one
	// that waits, reads files or leaks data in an error.
	if p.accept(".") || p.kind == '(' || sqlAbusableFuncs[p.text] {
		p.parseOperand()
		if p.features&(featureAbusableCall|featureSubquery) == 0 {
			return c.checkSQLDepth(&p, quoteAt)
		}
		return Hit{Form: cmp.Or(conclusiveForm(p.features), formSubquery), At: quoteAt, Delay: p.delay}
	}
	if !p.parseTail() {
		return c.checkPartialSQL(&p, quoteAt)
	}
	return c.classifyQuoted(&p, quoteAt)
}

// classifyQuoted names the injection in a value whose text after the quote at index quoteAt has parsed as SQL.
func (c *Checker) classifyQuoted(p *sqlParser, quoteAt int) Hit {
	features := p.features
	beforeQuote := c.lower[:quoteAt]
	afterQuote := c.lower[quoteAt+1:]
	truncated := c.endsInTruncatingComment(p)
	// p.unclosed means that the last string is left for the application to close.
	endsInShortConstant := p.lastWasConstant && len(afterQuote) <= 9
	endsInShortString := p.unclosed && len(afterQuote) <= 4
	// extendsList means that the value has a comma, which continues a list that the application began.
	extendsList := features.hasAny(featureExtendsList)
	h := Hit{Form: conclusiveForm(features), At: quoteAt, Delay: p.delay}
	if h.found() {
		return h
	}
	switch {
	case features&featureSubquery != 0:
		h.Form = formSubquery
	// After a back quote, the weaker evidence below does not count.
	case c.lower[quoteAt] == '`':
		return h
	// A logical operator counts together with a comparison, a call, server information, a truncating comment or a short
	// constant. featureLogic stands for AND, OR and XOR, and featureSymbolicLogic for && and ||.
	case features.hasAny(featureLogic|featureSymbolicLogic) &&
		(features.hasAny(featureCompare|featureCall|featureServerInfo) || truncated || endsInShortConstant):
		h.Form = formCondition
	// Server information counts by itself. A call counts if the value also neutralizes the application's closing quote.
	case features.hasAny(featureServerInfo),
		features.hasAny(featureCall) && (p.unclosed || truncated) && !extendsList:
		h.Form = formCondition
	case features&featureOrder != 0:
		h.Form = formOrder
	// A comparison of constants without a logical operator, as in '='.
	case features.hasAny(featureCompare) && p.lastWasConstant && (truncated || endsInShortString) &&
		!strutil.ContainsAny(beforeQuote, " ", "="):
		h.Form = formCondition
	// A truncating comment counts after a plain word, or after the value has closed a parenthesis and continued a list.
	case truncated && !strutil.ContainsAny(beforeQuote, " ", "=", "(", ":", "{", "["),
		truncated && features.hasAny(featureClosesParen) && extendsList:
		// The hit is doubtful in a password parameter. Real passwords can look like this, and an attacker would put the
		// comment in an earlier parameter, to cut off the password check.
		h.Form, h.Doubtful = formCutOff, strutil.ContainsAny(c.Name, "pass", "Pass", "pwd", "Pwd")
	// A number followed only by quotes, as in 1', probes for an error.
	case allOf(beforeQuote, isDigit) && strings.Trim(afterQuote, `'")\`) == "":
		h.Form = formLoneQuote
		h.Doubtful = true
	}
	return h
}

// isTruncatingComment reports whether an SQL comment is meant to cut off a statement, rather than being a colour, an
// anchor or a dash in a sentence.
func isTruncatingComment(comment string) bool {
	text := strings.TrimLeft(comment, "-#/*")
	rest := strings.Trim(text, " -+\x00\r\n\t*/")
	if rest == "" {
		return true
	}
	// Dashes and a space may be followed by one short word, as in "-- abcd".
	return len(rest) <= 8 && comment[0] == '-' && text[0] == ' ' && allOf(rest, isWordByte)
}

// endsInTruncatingComment reports whether the value that p has parsed ends in a comment that cuts off a statement.
func (c *Checker) endsInTruncatingComment(p *sqlParser) bool {
	return p.trailingComment > 0 && isTruncatingComment(c.lower[p.trailingComment:])
}

// checkPartialSQL checks a value that begins as SQL but then has a syntax error in all dialects that the parser knows.
// from is the index of the quote after which parsing began, or 0 for an unquoted value.
func (c *Checker) checkPartialSQL(p *sqlParser, from int) Hit {
	form := conclusiveForm(p.features)
	if form == (Form{}) {
		// Without a conclusive feature, require a quote, a logical operator and a final comment.
		end := strings.TrimRight(c.lower, " -")
		truncated := strings.HasPrefix(c.lower[len(end):], "--") || strings.HasSuffix(end, "#")
		if truncated && p.features.hasAny(featureLogic) && c.Marks&Quote != 0 && oneOf(c.lower[from], `'"`) {
			return Hit{Form: formCondition, At: from}
		}
		return c.checkSQLDepth(p, from)
	}
	// A UNION or an abusable function is enough by itself. Other conclusive features must be confirmed by libinjection.
	if isSQLi, _ := libinjection.IsSQLi(c.Text); !isSQLi && p.features&(featureUnion|featureAbusableCall) == 0 {
		return c.checkSQLDepth(p, from)
	}
	return Hit{
		Form:     form,
		At:       from,
		Delay:    p.delay,
		Doubtful: from == 0 && isNameIn(c.Name, freeTextParams) && isLetter(c.lower[0]),
	}
}

// checkSQLDepth returns a hit if nesting has kept the parser from the rest of the value, which began at offset from.
func (c *Checker) checkSQLDepth(p *sqlParser, from int) Hit {
	// Parentheses that never close are no SQL.
	if !p.isTooDeep || !strutil.ContainsAny(substring(c.lower, p.pos, len(c.lower)), ")", "}", "end") {
		return Hit{}
	}
	// Programs that build a filter from a long list nest it like this: (((a or b) or c) or d).
	mayBeGenerated := from == 0 && c.lower[0] == '('
	return Hit{Form: formDeepSQL, At: from, Doubtful: mayBeGenerated}
}

// checkSQLFingerprint uses libinjection, which knows more dialect quirks. It mistakes much ordinary text for SQL, so
// only its fingerprints of queries count.
func (c *Checker) checkSQLFingerprint() Hit {
	i := strings.Index(c.lower, "select")
	// The word "select" must come early, but not first.
	const selectOffsetMax = 128
	if i <= 0 || i > selectOffsetMax || isLetter(byteAt(c.lower, i+len("select"))) {
		return Hit{}
	}
	isSQLi, fingerprint := libinjection.IsSQLi(c.Text)
	// A fingerprint has one letter per token: s is a string, 1 a number, U is UNION and E is a keyword such as SELECT.
	// It must begin with a string or a number.
	if !isSQLi || !oneOf(fingerprint[0], "s1") {
		return Hit{}
	}
	switch {
	case strutil.ContainsAny(fingerprint, "UE", "U(E"):
		return Hit{Form: formUnion, At: max(0, strings.IndexAny(c.lower[:i], `'"`))}
	case strings.Contains(fingerprint, "(E"):
		return Hit{Form: formSubquery, At: max(0, strings.IndexAny(c.lower[:i], `'"`))}
	}
	return Hit{}
}

// expectedMD5 returns the middle 16 hex digits of the digest that md5(constant) in a payload would produce. Scanners
// look for that digest in the response to see whether their code has run. The middle digits match both the full digest
// and its common 16-digit form.
func expectedMD5(text, lower string) string {
	i := strings.Index(lower, "md5(")
	if i < 0 {
		return ""
	}
	argument, _, closed := strings.Cut(substring(text, i+4, 64), ")")
	argument = strings.Trim(argument, `'"`)
	if !closed || !allOf(argument, isWordByte) {
		return ""
	}
	sum := md5.Sum([]byte(argument))
	return hex.EncodeToString(sum[4:12])
}

// concatMarker returns the text that concat(0x…, …) puts in front of stolen data, so that the attacker's tool can find
// the data in the page.
func concatMarker(lower string) string {
	_, rest, _ := strings.Cut(lower, "concat(0x")
	marker, err := hex.DecodeString(substring(rest[:skipWhile(rest, 0, isHexDigit)], 0, 64))
	if err != nil || len(marker) < 5 {
		return ""
	}
	return string(marker)
}
