package syntax

import (
	"strconv"
	"strings"
	"time"
)

// sign is something that a piece of SQL does.
type sign uint32

const (
	signLogic     sign = 1 << iota // and, or, xor
	signSymbolic                   // && and ||
	signCompare                    //
	signTautology                  // a condition that compares two constants
	signCall                       // a function of SQL
	signProbe                      // a function that waits, reads files or puts data into an error
	signInfo                       // the server's version, user or database
	signCatalog                    // a table of the system
	signSubquery                   //
	signUnion                      //
	signStacked                    // a further statement
	signOrder                      // order by a number, group by, having
	signClosed                     // closes a parenthesis of the application's
	signList                       // goes on with the application's list
	signLiteral                    // selects more than bare words
)

const sqlDepthMax = 64

var (
	sqlReserved = words("select from where union and or xor order group by having limit into as then else end when like rlike regexp between in is " +
		"join on procedure waitfor asc desc intersect except div offset")
	sqlProbes = words("sleep pg_sleep benchmark extractvalue updatexml load_file gtid_subset gtid_subtract name_const randomblob zeroblob pg_read_file " +
		"pg_ls_dir pg_read_binary_file lo_import lo_export sys_eval sys_exec xmltype openrowset opendatasource dblink dblink_connect load_extension json_keys " +
		"st_latfromgeohash st_longfromgeohash st_pointfromgeohash geometrycollection query_to_xml get_lock fn_varbintohexstr fn_sqlvarbasetostr httpuritype")
	sqlInfos = words("version user database schema current_user system_user session_user db_name user_name suser_name suser_sname current_database " +
		"current_schema sqlite_version host_name is_srvrolemember current_setting sys_context connection_id md5 hashbytes")
	sqlCalls = words("ascii ord substr substring mid left right char chr nchar concat concat_ws group_concat if iif ifnull isnull nvl cast convert length len " +
		"char_length hex unhex count exists elt make_set floor rand exp lower upper instr locate position strcmp coalesce decode unicode bin conv lpad row")
	sqlCatalogs = words("information_schema sysobjects syscolumns sysdatabases sysusers syslogins sql_logins pg_catalog pg_shadow pg_user pg_tables pg_database " +
		"sqlite_master sqlite_schema all_tables all_users user_tables dba_users all_tab_columns v$version v$instance msysobjects sysibm mysql master dual")
	sqlObjects = words("table database schema user login view function procedure trigger index role or alias extension temporary")
)

// sqlParser reads as much of a text as is SQL, and notes what it does. Its methods return false at a syntax error.
type sqlParser struct {
	sqlLexer
	signs     sign
	depth     int
	constant  bool // the last operand
	condition bool // an operand of logic, or of a choice, is being read
	delay     time.Duration
}

func (p *sqlParser) expr() bool { return p.operand() && p.operators() }

func (p *sqlParser) list() bool {
	for p.expr() {
		p.take("asc", "desc")
		if !p.take(",") {
			return true
		}
	}
	return false
}

// operators reads what follows an operand.
func (p *sqlParser) operators() bool {
	for p.kind == tokenWord || p.kind == tokenOperator {
		left, compare := p.constant, false
		switch p.text {
		case "and", "or", "xor":
			p.signs, p.condition = p.signs|signLogic, true
		case "&&", "||":
			p.signs, p.condition = p.signs|signSymbolic, true
		case "=", "==", "<", ">", "<=", ">=", "<>", "!=", "<=>", "like", "rlike", "regexp", "ilike", "glob", "in", "between", "is", "~":
			compare = true
		case "not", "sounds":
			p.next()
			continue
		case "+", "-", "*", "/", "%", "|", "&", "^", "<<", ">>", "div", "mod", "collate", "escape", "::", ":=", "->", "->>":
			if p.next(); !p.operand() {
				return false
			}
			p.constant = p.constant && left
			continue
		default:
			return true
		}
		if p.next(); compare && p.take("boolean") && p.take("mode") {
			continue
		}
		if !p.operand() {
			return false
		}
		if compare {
			if p.signs |= signCompare; left && p.constant && p.condition {
				p.signs |= signTautology
			}
		}
	}
	return true
}

func (p *sqlParser) operand() bool {
	if p.depth++; p.depth > sqlDepthMax {
		return false
	}
	for p.take("-", "+", "!", "~", "not", "binary") {
		continue
	}
	ok, constant := true, false
	switch p.kind {
	case tokenNumber, tokenString:
		constant, p.signs = true, p.signs|signLiteral
		p.next()
	case tokenVariable:
		if p.signs |= signLiteral; len(p.text) > 5 && p.text[1] == '@' {
			p.signs |= signInfo
		}
		p.next()
	case '(':
		p.next()
		ok = p.inner() && p.closing()
		constant = p.constant
	case '{': // ODBC: {name expression}
		p.next()
		p.next()
		ok = p.expr() && p.take("}")
	case tokenWord, tokenName:
		constant = p.text == "null" || p.text == "true" || p.text == "false"
		if constant {
			p.signs |= signLiteral
		}
		ok = p.name()
	default:
		ok, p.signs = p.take("*"), p.signs|signLiteral
	}
	p.depth--
	p.constant = constant
	return ok
}

// closing takes ")". At the end of the value the application's own may follow.
func (p *sqlParser) closing() bool { return p.take(")") || p.kind == tokenEnd }

func (p *sqlParser) inner() bool {
	if p.text != "select" {
		return p.list()
	}
	ok := p.selection()
	if ok {
		p.signs |= signSubquery
	}
	return ok
}

// name reads a column, a table, a call or a case.
func (p *sqlParser) name() bool {
	first := p.text
	if sqlReserved[first] && (first != "like" || at(p.s, p.pos) != '(') {
		return false
	}
	if first == "case" {
		return p.choice()
	}
	last, glued := first, at(p.s, p.pos) == '\''
	if p.next(); glued && (len(first) == 1 && oneOf(first[0], "nxbe") || first[0] == '_') {
		p.next()
		return true
	}
	for p.kind == '.' {
		for p.take(".") {
			continue
		}
		if p.kind != tokenWord && p.kind != tokenName && p.text != "*" {
			return false
		}
		last, p.signs = p.text, p.signs|signLiteral
		p.next()
	}
	qualified := last != first
	if sqlCatalogs[first] && (qualified || first != "mysql" && first != "master" && first != "dual") || qualified && first == "sys" {
		p.signs |= signCatalog
	}
	if p.kind != '(' {
		if first == "current_user" || first == "system_user" {
			p.signs |= signInfo
		}
		return true
	}
	p.next()
	argument := p.text
	if last == "if" || last == "iif" || last == "elt" {
		p.condition = true
	}
	if !p.arguments() {
		return false
	}
	p.signs |= signLiteral
	switch {
	case last == "sleep" && (argument == ")" || qualified): // a method of some other language
	case sqlProbes[last] || startsAny(first, "dbms_", "utl_", "ctxsys", "xp_") || first == "sys" && qualified:
		if p.signs |= signProbe; strings.HasSuffix(last, "sleep") {
			p.delay = seconds(argument)
		}
	case sqlInfos[last] && !qualified && (argument == ")" || len(last) > 8 || last == "md5"):
		p.signs |= signInfo
	case sqlCalls[last]:
		p.signs |= signCall
	}
	return true
}

func seconds(number string) time.Duration {
	if !allOf(number, digit) || len(number) > 3 {
		return 0
	}
	n, _ := strconv.Atoi(number) // digits
	return time.Duration(n) * time.Second
}

func (p *sqlParser) arguments() bool {
	for p.kind != ')' && p.kind != tokenEnd {
		p.take("distinct")
		if !p.inner() {
			return false
		}
		if p.take("order") && p.text != "by" || !p.take("as", "from", "for", "using", "separator", "by") {
			break
		}
	}
	return p.closing()
}

func (p *sqlParser) choice() bool {
	if p.next(); p.text != "when" && !p.expr() {
		return false
	}
	for p.take("when") {
		if p.condition = true; !p.expr() || !p.take("then") || !p.expr() {
			return false
		}
	}
	if p.take("else") && !p.expr() {
		return false
	}
	p.signs |= signCall
	return p.take("end") || p.kind == tokenEnd
}

// named reads a list whose items may have other names.
func (p *sqlParser) named() bool {
	for p.expr() {
		if p.take("as") || p.kind == tokenWord && !sqlReserved[p.text] && !joins(p.text) {
			p.next()
		}
		if !p.take(",") {
			return true
		}
		p.signs |= signLiteral
	}
	return false
}

func joins(word string) bool {
	return word == "left" || word == "right" || word == "inner" || word == "outer" || word == "cross" || word == "natural"
}

func (p *sqlParser) selection() bool {
	p.next()
	if p.take("all", "distinct", "distinctrow"); p.take("top") && !p.operand() {
		return false
	}
	return p.named() && p.clauses()
}

// clauses reads what may follow the columns of a query, in any order.
func (p *sqlParser) clauses() bool {
	if p.depth++; p.depth > sqlDepthMax {
		return false
	}
	ok := true
	for more := true; ok && more; {
		switch word := p.text; {
		case p.take("from", "join"):
			ok = p.named()
		case joins(word):
			p.next()
		case p.take("where", "on", "having"):
			if p.condition = true; word == "having" {
				p.signs |= signOrder
			}
			ok = p.expr()
		case p.take("order", "group"):
			if ok = p.take("by"); ok && (p.kind == tokenNumber || word == "group") {
				p.signs |= signOrder
			}
			ok = ok && p.list()
		case p.take("limit", "offset"):
			ok = p.list()
		case p.take("asc", "desc"):
		case p.take("for"):
			ok = p.take("update") || p.take("xml") && p.expr()
		case p.take("union", "intersect", "except", "minus"):
			ok = p.union()
		case p.take("into"):
			if p.take("outfile", "dumpfile") && p.kind == tokenString {
				p.signs |= signProbe
			}
			ok = p.list()
		case p.take("procedure"):
			if ok = p.text == "analyse" && p.operand(); ok {
				p.signs |= signProbe
			}
		case word == "waitfor":
			ok = p.waitfor()
		default:
			more = false
		}
	}
	p.depth--
	return ok
}

func (p *sqlParser) union() bool {
	p.take("all", "distinct", "distinctrow")
	for p.take("(") {
		continue
	}
	if p.text != "select" {
		return false
	}
	had := p.signs & signLiteral
	p.signs &^= signLiteral
	p.next()
	p.take("all", "distinct")
	if p.take("top") && !p.operand() || !p.named() {
		return false
	}
	// "the credit union select plan" is English.
	if p.signs&signLiteral != 0 || had != 0 && p.text == "from" || p.comment > 0 {
		p.signs |= signUnion
	}
	return true
}

func (p *sqlParser) waitfor() bool {
	if p.next(); !p.take("delay", "time") || p.kind != tokenString && p.kind != tokenVariable {
		return false
	}
	clock := strings.Trim(p.text, `'"`)
	p.signs, p.delay = p.signs|signProbe, seconds(clock[strings.LastIndexByte(clock, ':')+1:])
	p.next()
	return true
}

// statement reads a statement. Of those that are no queries the beginning is enough.
func (p *sqlParser) statement() bool {
	verb, ok := p.text, false
	switch verb {
	case "select":
		had := p.signs & signLiteral
		p.signs &^= signLiteral
		ok = p.selection() && (p.signs&signLiteral != 0 || p.comment > 0)
		p.signs |= had
		return ok
	case "waitfor":
		return p.waitfor()
	case "if":
		p.next()
		p.condition = true
		return p.expr() && (p.text == "waitfor" || p.text == "select") && p.statement()
	}
	p.next()
	switch object := p.text; verb {
	case "drop", "create", "alter", "truncate", "rename", "attach", "backup":
		ok = sqlObjects[object] && p.peek() != ""
	case "insert", "replace", "merge":
		ok = object == "into"
	case "delete":
		ok = p.take("from") && p.operand() && (p.kind == tokenEnd || p.kind == ';' || p.text == "where")
	case "update":
		ok = p.operand() && p.text == "set"
	case "declare", "set":
		ok = p.kind == tokenVariable || object == "global"
	case "exec", "execute", "call", "begin":
		if hasAny(window(p.s, p.pos-len(object), 48), "xp_", "sp_", "dbms_", "utl_") {
			p.signs |= signProbe
		}
		ok = p.signs&signProbe != 0 || verb != "begin" && (p.kind == '(' && len(p.s) > p.pos && oneOf(p.s[p.pos], "@'") || p.kind == tokenVariable)
	case "copy":
		if ok = p.operand() && p.take("to", "from") && (p.kind == tokenString || p.text == "program"); p.text == "program" {
			p.signs |= signProbe
		}
	case "shutdown":
		ok = p.comment > 0 || object == "with"
	case "show":
		ok = p.take("tables", "databases", "columns", "grants", "variables") && (p.kind != tokenWord || p.text == "from")
	case "grant":
		ok = object == "all" || object == "dba"
	case "load":
		ok = p.take("data") && p.take("infile", "local")
	case "prepare", "handler":
		ok = p.operand() && p.take("from", "open") && p.kind != tokenWord
	}
	if ok {
		p.pos = len(p.s)
		p.next()
	}
	return ok
}

// tail reads what follows a value in the application's statement, and tells whether all of it is SQL.
func (p *sqlParser) tail() bool {
	for p.kind != tokenEnd {
		from := p.pos
		switch {
		case p.take(")"):
			if p.signs |= signClosed; p.take("as") {
				p.next()
			}
		case p.take(","):
			if p.signs |= signList; !p.expr() {
				return false
			}
		case p.take(";"):
			if p.kind == tokenEnd || p.kind == ';' {
				continue
			}
			if !p.statement() {
				return false
			}
			p.signs |= signStacked
		case p.text == "exec" || p.text == "declare" || p.text == "if": // SQL Server needs no semicolon
			if !p.statement() {
				return false
			}
			p.signs |= signStacked
		default:
			if !p.operators() || !p.clauses() || p.pos == from && p.kind != tokenEnd {
				return false
			}
		}
	}
	return true
}
