package syntax

import (
	"cmp"
	"crypto/md5"
	"encoding/hex"
	"strings"

	libinjection "github.com/corazawaf/libinjection-go"
)

var (
	formUnion     = Form{"a UNION query", "UNION 联合查询"}
	formStacked   = Form{"a further SQL statement", "堆叠查询"}
	formProbe     = Form{"an SQL function that waits, reads files or leaks data in an error", "延时、读文件或报错注入函数"}
	formSubquery  = Form{"a subquery", "子查询"}
	formCondition = Form{"an added SQL condition", "附加的 SQL 条件"}
	formOrder     = Form{"a probe for the number of columns", "探测列数的子句"}
	formCutOff    = Form{"a quote and a comment that cuts off the statement", "用引号和注释截断语句"}
	formStatement = Form{"a whole SQL statement about the database server or its passwords", "查询数据库服务器信息或口令的完整 SQL 语句"}
	formLoneQuote = Form{"an unmatched quote", "未闭合的引号"}
)

// sql reads the value in each place where an application may have put it: bare, as a number is, and inside each kind of quotes.
func (c *Checker) sql() Hit {
	h := c.sqlBare()
	if c.Marks&Quote != 0 {
		for _, quote := range []byte("'\"`") {
			if i := strings.IndexByte(c.low, quote); i >= 0 && (!h.found() || h.Doubtful) {
				if at(c.low, i-1) == '\\' && at(c.low, i+1) == quote {
					i++
				}
				if quoted := c.sqlQuoted(i); quoted.found() {
					h = quoted
				}
			}
		}
	}
	if !h.found() {
		h = c.sqlByTokens()
	}
	if h.found() {
		h.Expect = cmp.Or(digestOf(c.Text, c.low), markerOf(c.low))
	}
	return h
}

// strongForm names what no ordinary value holds.
func strongForm(s sign) Form {
	switch {
	case s&signUnion != 0:
		return formUnion
	case s&signStacked != 0:
		return formStacked
	case s&signProbe != 0:
		return formProbe
	case s&signSubquery != 0 && s&(signCatalog|signInfo) != 0:
		return formSubquery
	case s&signTautology != 0:
		return formCondition
	}
	return Form{}
}

func (c *Checker) sqlBare() Hit {
	p := sqlParser{sqlLexer: sqlLexer{s: c.low}}
	p.next()
	first, word := p.kind, p.text
	switch word {
	case "select", "exec", "execute", "waitfor", "copy", "declare":
		// Reporting tools send whole queries, so only those about the server itself or its passwords count.
		if c.low != "select version()" && p.statement() && p.tail() && (p.signs&(signProbe|signCatalog|signInfo) != 0 || hasAny(c.low, "password", "passwd") && len(c.low) < 120) {
			return Hit{Form: formStatement, Delay: p.delay, Doubtful: named(c.Name, freeText)}
		}
		return Hit{}
	case "and", "or", "union", "order", "having", ")", ";", ",", "||", "&&", "procedure", "asc", "desc":
		p.signs |= signLiteral
	default:
		if !p.operand() {
			return c.sqlBroken(&p, 0)
		}
	}
	lone := p.kind == tokenEnd
	if !p.tail() {
		return c.sqlBroken(&p, 0)
	}
	return c.classifyBare(&p, first, word, lone)
}

// classifyBare names the injection in an unquoted value that has parsed as SQL. first and word are the kind and the text
// of its first token, and lone means that it is a single operand.
func (c *Checker) classifyBare(p *sqlParser, first byte, word string, lone bool) Hit {
	s, number := p.signs, first == tokenNumber || word == "-" || p.signs&signClosed != 0
	h := Hit{Form: strongForm(s), Delay: p.delay}
	switch {
	case h.found():
		h.Doubtful = named(c.Name, freeText) && first == tokenWord && (lone || word == "union")
	case s&signSubquery != 0 && (number || first == '(' || s&signCall != 0 && s&signCompare != 0):
		h.Form = formSubquery
	case s&signInfo != 0 && (number && !lone || s&(signCall|signLogic) != 0 && s&signCompare != 0 || s&signCall != 0 && strings.Contains(c.low, "@@")):
		h.Form = formCondition
	case strings.HasPrefix(c.low, "1=1 and"): // how map servers' clients begin a filter
	case number && s&signLogic != 0 && (s&(signCompare|signCall) != 0 || p.comment > 0 && tidy(c.low[p.comment:]) || hasAny(c.low, " true", " false")):
		h.Form = formCondition
	case number && s&signOrder != 0:
		h.Form = formOrder
	}
	return h
}

func (c *Checker) sqlQuoted(quote int) Hit {
	p := sqlParser{sqlLexer: sqlLexer{s: c.low, pos: quote + 1}, constant: true, signs: signLiteral}
	if p.next(); p.take(".") || p.kind == '(' || sqlProbes[p.text] { // a plus between them has become a space
		if p.operand(); p.signs&(signProbe|signSubquery) == 0 {
			return Hit{}
		}
		return Hit{Form: cmp.Or(strongForm(p.signs), formSubquery), At: quote, Delay: p.delay}
	}
	if !p.tail() {
		return c.sqlBroken(&p, quote)
	}
	return c.classifyQuoted(&p, quote)
}

// classifyQuoted names the injection in a value whose text after the quote at this index has parsed as SQL.
func (c *Checker) classifyQuoted(p *sqlParser, quote int) Hit {
	s, lead, rest := p.signs, c.low[:quote], c.low[quote+1:]
	cut := p.comment > 0 && tidy(c.low[p.comment:])
	h := Hit{Form: strongForm(s), At: quote, Delay: p.delay}
	switch {
	case h.found():
	case s&signSubquery != 0:
		h.Form = formSubquery
	case c.low[quote] == '`':
	case s&(signLogic|signSymbolic) != 0 && (s&(signCompare|signCall|signInfo) != 0 || cut || p.constant && len(rest) <= 9):
		h.Form = formCondition
	case s&signInfo != 0 || s&signCall != 0 && (p.unclosed || cut) && s&signList == 0:
		h.Form = formCondition
	case s&signOrder != 0:
		h.Form = formOrder
	case s&signCompare != 0 && p.constant && (cut || p.unclosed && len(rest) <= 4) && !hasAny(lead, " ", "="):
		h.Form = formCondition
	case cut && (!hasAny(lead, " ", "=", "(", ":", "{", "[") || s&signClosed != 0 && s&signList != 0):
		// People choose such passwords, and an attacker cuts off the statement before the password.
		h.Form, h.Doubtful = formCutOff, hasAny(c.Name, "pass", "Pass", "pwd", "Pwd")
	case allOf(lead, digit) && strings.Trim(rest, `'")\`) == "":
		h.Form, h.Doubtful = formLoneQuote, true
	}
	return h
}

// tidy tells whether a comment is there to cut off a statement, and is no colour, anchor or dash in a sentence.
func tidy(comment string) bool {
	text := strings.TrimLeft(comment, "-#/*")
	rest := strings.Trim(text, " -+\x00\r\n\t*/")
	return rest == "" || len(rest) <= 8 && comment[0] == '-' && text[0] == ' ' && allOf(rest, wordByte)
}

// sqlBroken judges a value that stops being SQL, in the dialects that the parser knows, after it has done something.
func (c *Checker) sqlBroken(p *sqlParser, from int) Hit {
	form := strongForm(p.signs)
	if form.EN == "" {
		end := strings.TrimRight(c.low, " -")
		if cut := strings.HasPrefix(c.low[len(end):], "--") || strings.HasSuffix(end, "#"); cut && p.signs&signLogic != 0 && c.Marks&Quote != 0 && oneOf(c.low[from], `'"`) {
			return Hit{Form: formCondition, At: from}
		}
		return Hit{}
	}
	if is, _ := libinjection.IsSQLi(c.Text); !is && p.signs&(signUnion|signProbe) == 0 {
		return Hit{}
	}
	return Hit{Form: form, At: from, Delay: p.delay, Doubtful: from == 0 && named(c.Name, freeText) && letter(c.low[0])}
}

// sqlByTokens asks libinjection, which knows more oddities of dialects. It takes much ordinary text for SQL, so only its fingerprints of queries count.
func (c *Checker) sqlByTokens() Hit {
	i := strings.Index(c.low, "select")
	if i <= 0 || i > 128 || letter(at(c.low, i+6)) {
		return Hit{}
	}
	is, tokens := libinjection.IsSQLi(c.Text)
	switch {
	case !is || !oneOf(tokens[0], "s1"):
	case hasAny(tokens, "UE", "U(E"):
		return Hit{Form: formUnion, At: max(0, strings.IndexAny(c.low[:i], `'"`))}
	case strings.Contains(tokens, "(E"):
		return Hit{Form: formSubquery, At: max(0, strings.IndexAny(c.low[:i], `'"`))}
	}
	return Hit{}
}

// digestOf returns the middle of what md5(constant) in a payload gives. Scanners use it to see whether their code has run.
func digestOf(text, low string) string {
	i := strings.Index(low, "md5(")
	if i < 0 {
		return ""
	}
	argument, _, closed := strings.Cut(window(text, i+4, 64), ")")
	if argument = strings.Trim(argument, `'"`); !closed || !allOf(argument, wordByte) {
		return ""
	}
	sum := md5.Sum([]byte(argument))
	return hex.EncodeToString(sum[4:12])
}

// markerOf returns the text that concat(0x…, …) puts in front of stolen data, by which the attacker's tool finds it in the page.
func markerOf(low string) string {
	_, rest, _ := strings.Cut(low, "concat(0x")
	marker, err := hex.DecodeString(window(rest[:skip(rest, 0, hexDigit)], 0, 64))
	if err != nil || len(marker) < 5 {
		return ""
	}
	return string(marker)
}
