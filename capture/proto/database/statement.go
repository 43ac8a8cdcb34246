package database

import (
	"bytes"
	"slices"
)

// tokensMax bounds the tokens of a statement that are examined.
const tokensMax = 2048

// nonAliasKeywords holds the keywords that end a list of tables and so cannot be an alias. It is read-only.
var nonAliasKeywords = map[string]bool{
	"WHERE": true, "SET": true, "ON": true, "USING": true, "GROUP": true,
	"ORDER": true, "HAVING": true, "LIMIT": true, "UNION": true, "VALUES": true, "VALUE": true,
	"SELECT": true, "INNER": true, "LEFT": true, "RIGHT": true, "FULL": true,
	"CROSS": true, "NATURAL": true, "JOIN": true, "OUTER": true, "RETURNING": true, "FOR": true,
	"WINDOW": true, "FETCH": true, "OFFSET": true, "INTERSECT": true, "EXCEPT": true,
	"MINUS": true, "STRAIGHT_JOIN": true, "FORCE": true, "USE": true, "IGNORE": true,
	"WITH": true, "DEFAULT": true, "PARTITION": true, "CONNECT": true, "START": true,
	"ADD": true, "DROP": true, "RENAME": true, "MODIFY": true, "ALTER": true,
	"CHANGE": true, "ENGINE": true, "CASCADE": true, "RESTRICT": true, "WHEN": true,
	"OUTPUT": true, "OPTION": true, "FROM": true, "INTO": true, "TO": true, "AS": true,
}

// tableModifiers holds the words that may come between a keyword such as FROM and the table name. It is read-only.
var tableModifiers = map[string]bool{
	"IF":           true,
	"NOT":          true,
	"EXISTS":       true,
	"ONLY":         true,
	"LATERAL":      true,
	"LOW_PRIORITY": true,
	"IGNORE":       true,
	"TABLE":        true,
	"DELAYED":      true,
	"QUICK":        true,
}

// functionsWithFrom holds the functions that use FROM in their arguments, as in EXTRACT(YEAR FROM d). No table name
// follows such a FROM. The map is read-only.
var functionsWithFrom = map[string]bool{
	"EXTRACT":   true,
	"SUBSTRING": true,
	"SUBSTR":    true,
	"TRIM":      true,
	"OVERLAY":   true,
	"POSITION":  true,
}

// reader gathers the objects (tables and views) that one statement references. current is the index of the last token
// consumed, so peek(1) is the next unread token.
type reader struct {
	tokens   []token
	current  int
	objects  []string
	cteNames map[string]bool // names of common table expressions, which are not tables
}

// Statement returns the operation of SQL text (its first word, or the main verb after WITH) and the tables that it
// references.
func Statement(sql []byte) (operation string, objects []string) {
	lex := lexer{text: sql}
	r := &reader{cteNames: map[string]bool{}}
	for len(r.tokens) < tokensMax {
		t := lex.next()
		if t.kind == endOfInput {
			break
		}
		r.tokens = append(r.tokens, t)
	}
	r.read(&operation)
	return operation, r.objects
}

// peek returns the token n positions from the current one, or an end token if there is none.
func (r *reader) peek(n int) token {
	if i := r.current + n; i >= 0 && i < len(r.tokens) {
		return r.tokens[i]
	}
	return token{}
}

// read scans the tokens from the current position and collects the table names in r.objects. If *operation is empty, it
// is set to the statement's verb.
func (r *reader) read(operation *string) {
	var inFromFunction []bool // for each open parenthesis, whether it belongs to one of functionsWithFrom
	hasWith, depth := false, 0
	for ; r.current < len(r.tokens); r.current++ {
		t := r.tokens[r.current]
		switch {
		// Parentheses only change the depth. The code after the switch handles words, and ignores all other tokens.
		case t.kind == punctuation && t.body[0] == '(':
			before := r.peek(-1)
			inFromFunction = append(inFromFunction, before.kind == word && functionsWithFrom[before.upper])
			depth++
			continue
		case t.kind == punctuation && t.body[0] == ')':
			if depth > 0 {
				depth--
				inFromFunction = inFromFunction[:depth]
			}
			continue
		case t.kind != word:
			continue
		}
		// The operation of a WITH statement is its first verb outside parentheses.
		if hasWith && depth == 0 && *operation == "WITH" {
			switch t.upper {
			case "SELECT", "INSERT", "UPDATE", "DELETE", "MERGE":
				*operation = t.upper
			}
		}
		// In a WITH statement, "name AS (" defines a common table expression.
		if hasWith && r.peek(1).upper == "AS" && r.peek(2).kind == punctuation && r.peek(2).body[0] == '(' {
			r.cteNames[string(t.body)] = true
		}
		if *operation == "" {
			*operation = t.upper
			hasWith = t.upper == "WITH"
		}
		isFunctionSyntax := len(inFromFunction) > 0 && inFromFunction[depth-1] && t.upper == "FROM"
		if isFunctionSyntax {
			continue
		}
		if r.precedesTables(t.upper, *operation) {
			r.readTableList(t.upper)
		}
	}
}

// precedesTables reports whether the keyword at the current position is followed by table names. It excludes other uses
// of the same words, such as IS DISTINCT FROM, FOR UPDATE and ON DUPLICATE KEY UPDATE.
func (r *reader) precedesTables(keyword, operation string) bool {
	previous := r.peek(-1).upper
	switch keyword {
	case "FROM":
		// SHOW … FROM may name a database, REVOKE … FROM names a user, and COPY … FROM names a file.
		return previous != "DISTINCT" && operation != "SHOW" && operation != "REVOKE" && operation != "COPY"
	case "INTO":
		intoVariable := previous == "SELECT" && r.peek(1).kind == word && r.peek(1).body[0] == '@'
		return !intoVariable
	case "UPDATE":
		switch previous {
		// UPDATE is part of a clause here, as in FOR UPDATE, ON UPDATE, DO UPDATE or a trigger's BEFORE UPDATE.
		case "FOR", "KEY", "ON", "DO", "BEFORE", "AFTER", "OR":
			return false
		}
		// In GRANT UPDATE, the word names a privilege.
		return operation != "GRANT"
	case "JOIN", "TABLE", "VIEW", "STRAIGHT_JOIN":
		return operation != "SHOW"
	case "TRUNCATE", "DESCRIBE", "DESC", "COPY", "MERGE":
		n := r.peek(1)
		// These words precede a table only at the start of the statement. In TRUNCATE TABLE and MERGE INTO, the second
		// word is handled instead.
		return r.current == 0 && n.upper != "TABLE" && n.upper != "INTO"
	}
	return false
}

// readTableList reads the comma-separated table names after keyword, skipping their modifiers and aliases.
func (r *reader) readTableList(keyword string) {
	for range ObjectsMax {
		for r.peek(1).kind == word && tableModifiers[r.peek(1).upper] {
			r.current++
		}
		allowFunction := keyword == "FROM" || keyword == "JOIN"
		if !r.readTableName(allowFunction) {
			return
		}
		// These keywords take a single table, without an alias.
		if keyword == "INTO" || keyword == "COPY" {
			return
		}
		if r.peek(1).upper == "AS" && r.peek(2).kind != punctuation {
			r.current += 2
		} else if n := r.peek(1); n.kind == quotedIdentifier || (n.kind == word && !nonAliasKeywords[n.upper]) {
			r.current++ // an alias without AS
		}
		if n := r.peek(1); n.kind != punctuation || n.body[0] != ',' {
			return
		}
		r.current++
	}
}

// readTableName reads one qualified name and adds it to r.objects. It returns false if no name follows, for example
// before a subquery. If allowFunction is set, a name followed by "(" is a function call, and the result is false too.
func (r *reader) readTableName(allowFunction bool) bool {
	var qualifiedName []byte
	// A qualified name has at most five parts.
	for range 5 {
		t := r.peek(1)
		if t.kind != word && t.kind != quotedIdentifier {
			break
		}
		startsWithKeyword := len(qualifiedName) == 0 && t.kind == word && nonAliasKeywords[t.upper]
		if startsWithKeyword {
			break
		}
		qualifiedName = append(qualifiedName, t.body...)
		r.current++
		if dot := r.peek(1); dot.kind != punctuation || dot.body[0] != '.' {
			break
		}
		// Several dots may follow each other if a part is omitted, as in SQL Server's database..table.
		for r.peek(1).kind == punctuation && r.peek(1).body[0] == '.' {
			qualifiedName = append(qualifiedName, '.')
			r.current++
		}
	}
	if len(qualifiedName) == 0 {
		return false
	}
	if n := r.peek(1); allowFunction && n.kind == punctuation && n.body[0] == '(' {
		return false // a function that returns rows
	}
	// Skip variables, common table expressions and duplicates.
	name := string(qualifiedName[:min(len(qualifiedName), TextMax)])
	isTable := qualifiedName[0] != '@' && !r.cteNames[name]
	if isTable && !slices.Contains(r.objects, name) && len(r.objects) < ObjectsMax {
		r.objects = append(r.objects, name)
	}
	return true
}

// Mask returns the statement with the strings that set passwords (IDENTIFIED BY '…', PASSWORD '…', PASSWORD = '…',
// PASSWORD('…')) replaced by '***'. A statement without any is returned unchanged.
func Mask(sql []byte) []byte {
	if !bytes.Contains(bytes.ToUpper(sql), []byte("PASSWORD")) &&
		!bytes.Contains(bytes.ToUpper(sql), []byte("IDENTIFIED")) {
		return sql
	}
	lex := lexer{text: sql}
	var out []byte
	copiedUpTo, secretTokensLeft := 0, 0 // a string within the next secretTokensLeft tokens is a password
	setsPassword := isSetPassword(sql)
	// The limit tokensMax does not apply here, because the whole text is stored.
	for t := lex.next(); t.kind != endOfInput; t = lex.next() {
		switch {
		case (t.kind == stringLiteral || t.kind == quotedIdentifier) && secretTokensLeft > 0:
			out = append(append(out, sql[copiedUpTo:t.start]...), "'***'"...)
			copiedUpTo = t.end
			secretTokensLeft = 0
		case t.kind == word && (t.upper == "PASSWORD" || t.upper == "IDENTIFIED"):
			secretTokensLeft = 8 // enough to reach the password in IDENTIFIED WITH plugin BY '…'
			if t.upper == "PASSWORD" && nextIsFor(lex) {
				secretTokensLeft = 0
			}
		case t.kind == punctuation && (t.body[0] == '=' || t.body[0] == '(') && setsPassword:
			// In SET PASSWORD, the password is one of the two tokens after "=" or "(".
			secretTokensLeft = 2
		default:
			secretTokensLeft--
		}
	}
	return append(out, sql[copiedUpTo:]...)
}

// nextIsFor reports whether the next token is FOR. In SET PASSWORD FOR user = '…', a user name precedes the password.
// The lexer is passed by value, so the token is not consumed.
func nextIsFor(l lexer) bool { return l.next().upper == "FOR" }

// isSetPassword reports whether sql starts with SET PASSWORD, so that a following "=" or "(" introduces the
// password.
func isSetPassword(sql []byte) bool {
	lex := lexer{text: sql}
	first, second := lex.next(), lex.next()
	return first.upper == "SET" && second.upper == "PASSWORD"
}
