package syntax

import (
	"strconv"
	"strings"
	"time"

	"fengsui/internal/strutil"
)

// sqlFeatures is a bit set of the constructs found in a piece of SQL.
type sqlFeatures uint32

const (
	featureLogic         sqlFeatures = 1 << iota // and, or, xor
	featureSymbolicLogic                         // && and ||
	featureCompare                               // a comparison, such as =, like or in
	featureTautology                             // a condition that compares two constants
	featureCall                                  // an SQL function call
	featureAbusableCall                          // a function that waits, reads files or puts data into an error
	featureServerInfo                            // the server's version, user or database
	featureCatalog                               // a system table
	featureSubquery                              // a nested select
	featureUnion                                 // union select, or a similar set operation
	featureStacked                               // a further statement
	featureOrder                                 // order by a number, group by, having
	featureClosesParen                           // closes a parenthesis that the application opened
	featureExtendsList                           // continues a list that the application began
	// featureBeyondWords means that the text has more than bare words, such as a literal, a call or a list. Bare words
	// alone may be plain English.
	featureBeyondWords
)

const sqlDepthMax = 64

var (
	sqlReserved = wordSet("select from where union and or xor order group by having limit into as then else end when like rlike regexp between in is " +
		"join on procedure waitfor asc desc intersect except div offset")
	sqlAbusableFuncs = wordSet("sleep pg_sleep benchmark extractvalue updatexml load_file gtid_subset " +
		"gtid_subtract name_const randomblob zeroblob pg_read_file " +
		"pg_ls_dir pg_read_binary_file lo_import lo_export sys_eval sys_exec xmltype openrowset opendatasource dblink dblink_connect load_extension json_keys " +
		"st_latfromgeohash st_longfromgeohash st_pointfromgeohash geometrycollection query_to_xml get_lock fn_varbintohexstr fn_sqlvarbasetostr httpuritype")
	sqlInfoFuncs = wordSet("version user database schema current_user system_user session_user db_name user_name suser_name suser_sname current_database " +
		"current_schema sqlite_version host_name is_srvrolemember current_setting sys_context connection_id md5 hashbytes")
	sqlFuncs = wordSet("ascii ord substr substring mid left right char chr nchar concat concat_ws group_concat if iif ifnull isnull nvl cast convert length len " +
		"char_length hex unhex count exists elt make_set floor rand exp lower upper instr locate position strcmp coalesce decode unicode bin conv lpad row")
	sqlCatalogs = wordSet("information_schema sysobjects syscolumns sysdatabases sysusers syslogins sql_logins pg_catalog pg_shadow pg_user pg_tables pg_database " +
		"sqlite_master sqlite_schema all_tables all_users user_tables dba_users all_tab_columns v$version v$instance msysobjects sysibm mysql master dual")
	sqlObjects = wordSet("table database schema user login view function procedure trigger index role or alias extension temporary")
)

// sqlParser parses the longest SQL prefix of a request value and records its features, in order to detect SQL
// injection. Its parse methods return false on a syntax error.
//
// The embedded lexer holds the input in s, the offset after the current token in pos, and that token in kind and text.
// Its method next advances by one token. Its method accept consumes the token if it is one of the given texts.
//
// delay is the pause that the SQL requests with SLEEP or WAITFOR.
type sqlParser struct {
	sqlLexer
	features        sqlFeatures
	depth           int
	isTooDeep       bool // parsing has stopped at sqlDepthMax
	lastWasConstant bool // the last operand was a constant
	inCondition     bool // parsing an operand of a logical operator or of a conditional
	delay           time.Duration
}

func (p *sqlParser) parseExpr() bool { return p.parseOperand() && p.parseOperators() }

func (p *sqlParser) parseList() bool {
	for p.parseExpr() {
		p.accept("asc", "desc")
		if !p.accept(",") {
			return true
		}
	}
	return false
}

// parseOperators parses the operators and further operands that follow an operand.
func (p *sqlParser) parseOperators() bool {
	for p.kind == tokenWord || p.kind == tokenOperator {
		leftConstant, isComparison := p.lastWasConstant, false
		switch p.text {
		case "and", "or", "xor":
			p.features = p.features | featureLogic
			p.inCondition = true
		case "&&", "||":
			p.features = p.features | featureSymbolicLogic
			p.inCondition = true
		case "=", "==", "<", ">", "<=", ">=", "<>", "!=", "<=>", "like", "rlike", "regexp", "ilike", "glob", "in",
			"between", "is", "~":
			isComparison = true
		// These words only modify the operator that follows, as in NOT IN or SOUNDS LIKE.
		case "not", "sounds":
			p.next()
			continue
		case "+", "-", "*", "/", "%", "|", "&", "^", "<<", ">>", "div", "mod", "collate", "escape", "::", ":=", "->",
			"->>":
			p.next()
			if !p.parseOperand() {
				return false
			}
			// The result of an arithmetic or similar operator is constant only if both operands are.
			p.lastWasConstant = p.lastWasConstant && leftConstant
			continue
		default:
			return true
		}
		p.next()
		// MySQL's full-text search ends in IN BOOLEAN MODE.
		if isComparison && p.accept("boolean") && p.accept("mode") {
			continue
		}
		if !p.parseOperand() {
			return false
		}
		if isComparison {
			p.features |= featureCompare
			if leftConstant && p.lastWasConstant && p.inCondition {
				p.features |= featureTautology
			}
		}
	}
	return true
}

func (p *sqlParser) parseOperand() bool {
	p.depth++
	if p.depth > sqlDepthMax {
		p.isTooDeep = true
		return false
	}
	// Skip unary operators.
	for p.accept("-", "+", "!", "~", "not", "binary") {
		continue
	}
	ok, constant := true, false
	switch p.kind {
	case tokenNumber, tokenString:
		constant = true
		p.features = p.features | featureBeyondWords
		p.next()
	case tokenVariable:
		p.features |= featureBeyondWords
		// Two @ signs begin a system variable, such as @@version. Names of up to three characters are ignored.
		if len(p.text) > 5 && p.text[1] == '@' {
			p.features |= featureServerInfo
		}
		p.next()
	case '(':
		p.next()
		ok = p.parseSubqueryOrList() && p.acceptCloseParen()
		constant = p.lastWasConstant
	case '{': // ODBC: {name expression}
		p.next()
		p.next()
		ok = p.parseExpr() && p.accept("}")
	case tokenWord, tokenQuotedName:
		constant = p.text == "null" || p.text == "true" || p.text == "false"
		if constant {
			p.features |= featureBeyondWords
		}
		ok = p.parseName()
	default:
		ok = p.accept("*")
		p.features = p.features | featureBeyondWords
	}
	p.depth--
	p.lastWasConstant = constant
	return ok
}

// acceptCloseParen consumes ")". It also accepts the end of the value, where the application's own parenthesis may
// follow.
func (p *sqlParser) acceptCloseParen() bool { return p.accept(")") || p.kind == tokenEnd }

func (p *sqlParser) parseSubqueryOrList() bool {
	if p.text != "select" {
		return p.parseList()
	}
	ok := p.parseSelect()
	if ok {
		p.features |= featureSubquery
	}
	return ok
}

// parseName parses a column, a table, a function call or a CASE expression.
func (p *sqlParser) parseName() bool {
	firstPart := p.text
	// LIKE is reserved, except as the function call like(...).
	isLikeCall := firstPart == "like" && byteAt(p.s, p.pos) == '('
	if sqlReserved[firstPart] && !isLikeCall {
		return false
	}
	if firstPart == "case" {
		return p.parseCase()
	}
	lastPart := firstPart
	quoteFollows := byteAt(p.s, p.pos) == '\''
	p.next()
	// This is a string with a type or character set prefix, such as n'…' or _utf8'…'.
	if quoteFollows && (firstPart[0] == '_' || (len(firstPart) == 1 && oneOf(firstPart[0], "nxbe"))) {
		p.next()
		return true
	}
	// Read the remaining parts of a qualified name. Dots may repeat, as in SQL Server's master..sysobjects.
	for p.kind == '.' {
		for p.accept(".") {
			continue
		}
		if p.kind != tokenWord && p.kind != tokenQuotedName && p.text != "*" {
			return false
		}
		lastPart = p.text
		p.features = p.features | featureBeyondWords
		p.next()
	}
	qualified := lastPart != firstPart
	// mysql, master, dual and sys are also ordinary words, so they count only in qualified names.
	isOrdinaryWord := firstPart == "mysql" || firstPart == "master" || firstPart == "dual"
	inSysSchema := qualified && firstPart == "sys"
	if inSysSchema || (sqlCatalogs[firstPart] && (qualified || !isOrdinaryWord)) {
		p.features |= featureCatalog
	}
	if p.kind != '(' {
		if firstPart == "current_user" || firstPart == "system_user" {
			p.features |= featureServerInfo
		}
		return true
	}
	p.next()
	// firstArgument is the first token of the arguments, or ")" if there are none.
	firstArgument := p.text
	if lastPart == "if" || lastPart == "iif" || lastPart == "elt" {
		p.inCondition = true
	}
	if !p.parseArguments() {
		return false
	}
	p.features |= featureBeyondWords
	switch {
	case lastPart == "sleep" && (firstArgument == ")" || qualified):
		// Without an argument or with a qualifier, sleep is a method in another language, so no feature is recorded.
	case sqlAbusableFuncs[lastPart] || strutil.HasAnyPrefix(firstPart, "dbms_", "utl_", "ctxsys", "xp_") || inSysSchema:
		p.features |= featureAbusableCall
		if strings.HasSuffix(lastPart, "sleep") {
			p.delay = parseSeconds(firstArgument)
		}
	// Short names such as user are common in other languages, so they count only without arguments. Names of more than
	// 8 characters, and md5, also count with arguments.
	case sqlInfoFuncs[lastPart] && !qualified && (firstArgument == ")" || len(lastPart) > 8 || lastPart == "md5"):
		p.features |= featureServerInfo
	case sqlFuncs[lastPart]:
		p.features |= featureCall
	}
	return true
}

// parseSeconds parses a whole number of seconds with up to three digits. It returns 0 for any other text.
func parseSeconds(number string) time.Duration {
	if !allOf(number, isDigit) || len(number) > 3 {
		return 0
	}
	n, _ := strconv.Atoi(number) // only digits, so it cannot fail
	return time.Duration(n) * time.Second
}

func (p *sqlParser) parseArguments() bool {
	for p.kind != ')' && p.kind != tokenEnd {
		p.accept("distinct")
		if !p.parseSubqueryOrList() {
			return false
		}
		// Keywords may separate arguments, as in CAST(x AS t), SUBSTRING(x FROM 1 FOR 2) or GROUP_CONCAT(x ORDER BY y).
		// ORDER without BY ends the arguments.
		if p.accept("order") && p.text != "by" {
			break
		}
		if !p.accept("as", "from", "for", "using", "separator", "by") {
			break
		}
	}
	return p.acceptCloseParen()
}

func (p *sqlParser) parseCase() bool {
	p.next()
	if p.text != "when" && !p.parseExpr() {
		return false
	}
	for p.accept("when") {
		p.inCondition = true
		if !p.parseExpr() || !p.accept("then") || !p.parseExpr() {
			return false
		}
	}
	if p.accept("else") && !p.parseExpr() {
		return false
	}
	p.features |= featureCall
	return p.accept("end") || p.kind == tokenEnd
}

// parseAliasedList parses a list whose items may have aliases.
func (p *sqlParser) parseAliasedList() bool {
	for p.parseExpr() {
		// Skip an alias, which either follows AS or is a word that is not a keyword.
		if p.accept("as") || (p.kind == tokenWord && !sqlReserved[p.text] && !isJoinModifier(p.text)) {
			p.next()
		}
		if !p.accept(",") {
			return true
		}
		p.features |= featureBeyondWords
	}
	return false
}

func isJoinModifier(word string) bool {
	return word == "left" || word == "right" || word == "inner" || word == "outer" || word == "cross" ||
		word == "natural"
}

func (p *sqlParser) parseSelect() bool {
	p.next()
	p.accept("all", "distinct", "distinctrow")
	if p.accept("top") && !p.parseOperand() {
		return false
	}
	return p.parseAliasedList() && p.parseClauses()
}

// parseClauses parses the clauses that may follow the columns of a query, in any order. It stops at the first token
// that begins no clause.
func (p *sqlParser) parseClauses() bool {
	p.depth++
	if p.depth > sqlDepthMax {
		p.isTooDeep = true
		return false
	}
	ok := true
	for more := true; ok && more; {
		switch word := p.text; {
		case p.accept("from", "join"):
			ok = p.parseAliasedList()
		case isJoinModifier(word):
			p.next()
		case p.accept("where", "on", "having"):
			p.inCondition = true
			if word == "having" {
				p.features |= featureOrder
			}
			ok = p.parseExpr()
		case p.accept("order", "group"):
			ok = p.accept("by")
			if ok && (p.kind == tokenNumber || word == "group") {
				p.features |= featureOrder
			}
			ok = ok && p.parseList()
		case p.accept("limit", "offset"):
			ok = p.parseList()
		case p.accept("asc", "desc"):
			// A sort direction needs no further parsing.
		case p.accept("for"):
			ok = p.accept("update") || (p.accept("xml") && p.parseExpr())
		case p.accept("union", "intersect", "except", "minus"):
			ok = p.parseUnion()
		case p.accept("into"):
			if p.accept("outfile", "dumpfile") && p.kind == tokenString {
				p.features |= featureAbusableCall
			}
			ok = p.parseList()
		case p.accept("procedure"):
			ok = p.text == "analyse" && p.parseOperand()
			if ok {
				p.features |= featureAbusableCall
			}
		case word == "waitfor":
			ok = p.parseWaitfor()
		default:
			more = false
		}
	}
	p.depth--
	return ok
}

// parseUnion parses the SELECT that follows UNION or a similar operator. It clears featureBeyondWords first, so that
// the flag then describes only the selected columns.
func (p *sqlParser) parseUnion() bool {
	p.accept("all", "distinct", "distinctrow")
	for p.accept("(") {
		continue
	}
	if p.text != "select" {
		return false
	}
	priorBeyondWords := p.features & featureBeyondWords
	p.features &^= featureBeyondWords
	p.next()
	p.accept("all", "distinct")
	if p.accept("top") && !p.parseOperand() {
		return false
	}
	if !p.parseAliasedList() {
		return false
	}
	// Require more than bare words, because "the credit union select plan" is plain English. The evidence may be in the
	// selected columns, or in the earlier text if FROM follows. A comment at the end of the value is also enough;
	// trailingComment is its offset, or 0.
	selectsBeyondWords := p.features&featureBeyondWords != 0
	priorEvidenceAndFrom := priorBeyondWords != 0 && p.text == "from"
	if selectsBeyondWords || priorEvidenceAndFrom || p.trailingComment > 0 {
		p.features |= featureUnion
	}
	return true
}

func (p *sqlParser) parseWaitfor() bool {
	p.next()
	if !p.accept("delay", "time") {
		return false
	}
	if p.kind != tokenString && p.kind != tokenVariable {
		return false
	}
	timeOfDay := strings.Trim(p.text, `'"`) // hours:minutes:seconds
	p.features |= featureAbusableCall
	p.delay = parseSeconds(timeOfDay[strings.LastIndexByte(timeOfDay, ':')+1:])
	p.next()
	return true
}

// parseStatement parses a statement. For statements other than queries, it checks only the beginning. Most of their
// verbs are also English words, so each case requires a continuation that is typical of SQL.
func (p *sqlParser) parseStatement() bool {
	verb, ok := p.text, false
	switch verb {
	case "select":
		// The query itself must have more than bare words, so featureBeyondWords is cleared while it is parsed.
		priorBeyondWords := p.features & featureBeyondWords
		p.features &^= featureBeyondWords
		ok = p.parseSelect() && (p.features&featureBeyondWords != 0 || p.trailingComment > 0)
		p.features |= priorBeyondWords
		return ok
	case "waitfor":
		return p.parseWaitfor()
	case "if":
		p.next()
		p.inCondition = true
		return p.parseExpr() && (p.text == "waitfor" || p.text == "select") && p.parseStatement()
	}
	p.next()
	switch secondWord := p.text; verb {
	case "drop", "create", "alter", "truncate", "rename", "attach", "backup":
		ok = sqlObjects[secondWord] && p.peek() != ""
	case "insert", "replace", "merge":
		ok = secondWord == "into"
	case "delete":
		ok = p.accept("from") && p.parseOperand() && (p.kind == tokenEnd || p.kind == ';' || p.text == "where")
	case "update":
		ok = p.parseOperand() && p.text == "set"
	case "declare", "set":
		ok = p.kind == tokenVariable || secondWord == "global"
	case "exec", "execute", "call", "begin":
		// The statement must call a system procedure, or run SQL from a variable or a string. substring returns the 48
		// bytes that begin at the current token, and these are searched for the prefix of a system procedure.
		if strutil.ContainsAny(substring(p.s, p.pos-len(secondWord), 48), "xp_", "sp_", "dbms_", "utl_") {
			p.features |= featureAbusableCall
		}
		ok = p.features&featureAbusableCall != 0
		if !ok && verb != "begin" {
			opensDynamicSQL := p.kind == '(' && len(p.s) > p.pos && oneOf(p.s[p.pos], "@'")
			ok = opensDynamicSQL || p.kind == tokenVariable
		}
	case "copy":
		ok = p.parseOperand() && p.accept("to", "from") && (p.kind == tokenString || p.text == "program")
		if p.text == "program" {
			p.features |= featureAbusableCall
		}
	case "shutdown":
		ok = p.trailingComment > 0 || secondWord == "with"
	case "show":
		ok = p.accept("tables", "databases", "columns", "grants", "variables") &&
			(p.kind != tokenWord || p.text == "from")
	case "grant":
		ok = secondWord == "all" || secondWord == "dba"
	case "load":
		ok = p.accept("data") && p.accept("infile", "local")
	case "prepare", "handler":
		ok = p.parseOperand() && p.accept("from", "open") && p.kind != tokenWord
	}
	if ok {
		// The beginning is enough, so skip the rest of the text.
		p.pos = len(p.s)
		p.next()
	}
	return ok
}

// parseTail parses injected text from the point where it has left the application's own string or number. It reports
// whether all the remaining text is valid SQL there.
func (p *sqlParser) parseTail() bool {
	for p.kind != tokenEnd {
		startPos := p.pos
		switch {
		case p.accept(")"):
			p.features |= featureClosesParen
			if p.accept("as") {
				p.next()
			}
		case p.accept(","):
			p.features |= featureExtendsList
			if !p.parseExpr() {
				return false
			}
		case p.accept(";"):
			if p.kind == tokenEnd || p.kind == ';' {
				continue
			}
			if !p.parseStatement() {
				return false
			}
			p.features |= featureStacked
		case p.text == "exec" || p.text == "declare" || p.text == "if": // SQL Server needs no semicolon
			if !p.parseStatement() {
				return false
			}
			p.features |= featureStacked
		// Numbered steps look like this too, so the query must ask about the server itself.
		case p.text == "select" && p.lastWasConstant:
			if !p.parseStatement() || !p.features.hasAny(featureCatalog|featureServerInfo|featureAbusableCall) {
				return false
			}
			p.features |= featureStacked
		default:
			if !p.parseOperators() || !p.parseClauses() {
				return false
			}
			if p.pos == startPos && p.kind != tokenEnd {
				return false // nothing was consumed, so the token is not valid here
			}
		}
	}
	return true
}
