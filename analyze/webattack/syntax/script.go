package syntax

import (
	"strings"

	"fengsui/internal/strutil"
)

// This file parses JavaScript far enough to follow a function from its name to its call. It finds the calls that no
// search for words finds, such as top['al'+'ert'](1), alert/**/(1) and [1].map(alert).

const (
	scriptDepthMax  = 64
	scriptOperators = "+-*/%&|^~!<>=?:,;"
)

var formBuiltCall = Form{"script that assembles or disguises its call", "拼接或伪装函数调用的脚本"}

// operandKind says what a JavaScript expression refers to.
type operandKind uint8

const (
	operandOther    operandKind = iota
	operandGlobal               // window, or another object through which the browser's functions are reached
	operandDialog               // alert, confirm or prompt, with which testers check that their script runs
	operandEval                 // a function that runs its argument as code
	operandCompiler             // Function or a constructor, which makes code of a string
	operandComputed             // a property whose name is assembled from constants, which hides it from filters
	operandLookup               // a property of the global object whose name is in a variable
)

// operand describes a JavaScript expression.
type operand struct {
	kind operandKind
	name string // the last identifier or property, or the content of a string

	hasText     bool // has a string, or something from which a script can make one
	hasVariable bool // depends on a name that the browser does not define
	isBuilt     bool // results from an addition, a call, a property or escapes, and is no mere literal
	isDisguised bool // is reached in a roundabout way, as by a subscript or past a comment
}

// classifyName returns what a name in lower case means as a property of the global object.
func classifyName(name string) operand {
	o := operand{name: name}
	switch name {
	case "window", "self", "top", "parent", "frames", "this", "globalthis", "opener", "document", "defaultview":
		o.kind = operandGlobal
	case "alert", "confirm", "prompt":
		o.kind = operandDialog
	case "eval", "execscript", "settimeout", "setinterval":
		o.kind = operandEval
	case "function", "constructor":
		o.kind = operandCompiler
	case "string", "object", "array", "reflect", "atob", "unescape", "decodeuri", "decodeuricomponent", "parseint",
		"true", "false", "null", "undefined", "nan":
		// These are the same in every page, so they count as constants.
	default:
		o.hasVariable = true
	}
	return o
}

// selectProperty returns the property of o that has the given name.
func (o operand) selectProperty(name string) operand {
	property := operand{name: name, hasText: o.hasText, hasVariable: o.hasVariable}
	switch {
	case o.kind == operandGlobal:
		property = classifyName(name)
		property.isDisguised = o.isDisguised
	case o.kind == operandComputed:
		property.kind = operandComputed
	case name == "constructor":
		property.kind = operandCompiler
	case name == "call" || name == "apply" || name == "bind":
		property.kind = o.kind
		property.isDisguised = o.kind == operandDialog
	}
	property.isBuilt = true
	return property
}

// selectSubscript returns o[key].
func (o operand) selectSubscript(key operand) operand {
	element := operand{kind: o.kind, hasText: o.hasText, hasVariable: o.hasVariable || key.hasVariable, isBuilt: true}
	switch {
	case key.hasVariable && o.kind == operandGlobal:
		element.kind = operandLookup
		element.isDisguised = key.isBuilt
		return element
	case key.hasVariable:
		element.kind = operandOther
	case key.hasText && key.isBuilt:
		element.kind = operandComputed
	case key.hasText:
		element = o.selectProperty(key.name)
		if o.kind == operandGlobal && payloadFunctions[key.name] {
			element.kind = operandComputed
		}
	}
	element.isDisguised = true
	return element
}

// isProbeArgument reports whether o is what testers display: a number, or the page's origin or cookies.
func (o operand) isProbeArgument() bool {
	if o.hasVariable {
		return o.name == "domain" || o.name == "cookie" || o.name == "origin"
	}
	return !o.hasText && o.name != ""
}

// scriptParser reads JavaScript in lower case until it finds an attack or something that is no JavaScript. Ordinary
// text therefore ends it within a few words.
type scriptParser struct {
	s          string
	pos, depth int
	isBreakout bool // s has closed a string of the application's script, so that even a plain call is an attack
	isDone     bool

	alias     string // the last variable to which a function or the global object was assigned
	aliasKind operandKind

	hasFound    bool
	isDisguised bool // the attack that was found is no plain call
	foundAt     int
}

// hasDisguisedCall reports whether a script in lower case hides what it calls.
func hasDisguisedCall(script string) bool {
	p := scriptParser{s: script}
	p.parseSequence(true)
	return p.isDisguised
}

// checkScriptCalls parses the value as a script of its own, and as the continuation of a string in each kind of quotes.
func (c *Checker) checkScriptCalls() Hit {
	s := c.lower
	if c.Marks&Paren == 0 && strings.IndexByte(s, '`') < 0 {
		return Hit{}
	}
	for _, quote := range []byte("'\"`") {
		quoteAt := strings.IndexByte(s, quote)
		if quoteAt < 0 {
			continue
		}
		p := scriptParser{s: s, pos: quoteAt + 1, isBreakout: true}
		p.parseSuffixes(operand{hasText: true}, quoteAt)
		p.parseSequence(false)
		if p.hasFound {
			return Hit{Form: p.chooseForm(formBreakout), At: quoteAt, Expect: c.expectedBreakoutEcho(true, quoteAt)}
		}
	}
	if s[0] == '<' {
		return Hit{}
	}
	// The value may begin by closing a comment.
	p := scriptParser{s: s, pos: len(s) - len(strings.TrimPrefix(s, "*/"))}
	p.parseSequence(true)
	// Source code of several lines may well have a plain call.
	if !p.hasFound || (!p.isDisguised && strings.Contains(s, "\n")) {
		return Hit{}
	}
	mayBeTyped := isNameIn(c.Name, freeTextParams) && (!p.isDisguised || proseScore(s) > 0)
	return Hit{Form: p.chooseForm(formBareScript), At: p.foundAt, Doubtful: mayBeTyped}
}

func (p *scriptParser) chooseForm(plain Form) Form {
	if p.isDisguised {
		return formBuiltCall
	}
	return plain
}

func (p *scriptParser) recordAttack(at int, isDisguised bool) {
	if !p.hasFound {
		p.foundAt = at
	}
	p.hasFound = true
	p.isDisguised = p.isDisguised || isDisguised
	// A disguised call may still follow a plain one.
	p.isDone = p.isDone || isDisguised
}

// skipFiller skips white space and comments, and reports whether there was a comment.
func (p *scriptParser) skipFiller() (hasComment bool) {
	for {
		p.pos = skipWhile(p.s, p.pos, isBlank)
		var after string
		switch rest := p.s[p.pos:]; {
		case strings.HasPrefix(rest, "/*"):
			_, after, _ = strings.Cut(rest[len("/*"):], "*/")
		case strings.HasPrefix(rest, "//"):
			_, after, _ = strings.Cut(rest, "\n")
		default:
			return hasComment
		}
		p.pos = len(p.s) - len(after)
		hasComment = true
	}
}

func isIdentifierByte(c byte) bool { return isWordByte(c) || c == '$' || c >= 0x80 }

// acceptKeyword skips a keyword that stands before or between operands.
func (p *scriptParser) acceptKeyword() bool {
	end := skipWhile(p.s, p.pos, isIdentifierByte)
	switch p.s[p.pos:end] {
	case "in", "of", "instanceof", "typeof", "void", "delete", "new", "var", "let", "const", "return", "throw", "await",
		"else", "do":
		p.pos = end
		return true
	}
	return false
}

// parseSequence parses operands and operators up to the closing bracket, and describes them together. It does not check
// the grammar beyond this: two operands do not follow each other on a line.
func (p *scriptParser) parseSequence(wantsOperand bool) (all operand) {
	assignedTo := ""
	for !p.isDone {
		fillerAt := p.pos
		p.skipFiller()
		switch c := byteAt(p.s, p.pos); {
		case p.pos == len(p.s):
			p.isDone = true
		case oneOf(c, ")]}"):
			p.pos++
			if p.depth > 0 {
				return all
			}
			// The bracket is one that the application has opened.
			wantsOperand = false
		case oneOf(c, scriptOperators) && (c != '/' || !wantsOperand):
			p.pos++
			wantsOperand = true
			all.isBuilt = all.isBuilt || c == '+'
			if c == '=' {
				assignedTo = all.name
			}
		case p.acceptKeyword():
			wantsOperand = true
		case !wantsOperand && p.depth > 0 && p.s[fillerAt:p.pos] == " " && oneOf(c, "'\"`"):
			// URL decoding has turned a plus between two strings into a space.
			wantsOperand = true
			all.isBuilt = true
		case !wantsOperand && c != '{' && !oneOf(byteAt(p.s, fillerAt-1), ")}") &&
			!strings.Contains(p.s[fillerAt:p.pos], "\n"):
			p.isDone = true
		default:
			start := p.pos
			next := p.parseSuffixes(p.parsePrimary(), start)
			if assignedTo != "" && next.kind != operandOther && next.kind != operandCompiler && next.name != "this" {
				p.alias = assignedTo
				p.aliasKind = next.kind
			}
			all.include(next)
			assignedTo = ""
			wantsOperand = false
		}
	}
	return all
}

// include adds the next operand of a sequence to its description.
func (o *operand) include(next operand) {
	if next.kind != operandOther {
		o.kind = next.kind
	}
	o.name = next.name
	o.hasText = o.hasText || next.hasText
	o.hasVariable = o.hasVariable || next.hasVariable
	o.isBuilt = o.isBuilt || next.isBuilt
}

// parseBracketed parses from an opening bracket to its end.
func (p *scriptParser) parseBracketed() operand {
	if p.depth == scriptDepthMax {
		p.isDone = true
		return operand{}
	}
	p.pos++
	p.depth++
	content := p.parseSequence(true)
	p.depth--
	return content
}

// parsePrimary parses a name, a literal or an expression in brackets.
func (p *scriptParser) parsePrimary() operand {
	switch c := p.s[p.pos]; {
	case c == '(' || c == '[':
		content := p.parseBracketed()
		content.isDisguised = true
		content.hasText = content.hasText || c == '['
		return content
	case c == '{':
		return operand{hasText: true, hasVariable: p.parseBracketed().hasVariable}
	case oneOf(c, "'\"`/"):
		return p.parseLiteral()
	case isDigit(c):
		name := p.readName()
		if byteAt(p.s, p.pos) == '.' {
			p.pos = skipWhile(p.s, p.pos+1, isDigit)
		}
		return operand{name: name}
	case !isIdentifierByte(c):
		p.isDone = true
		return operand{}
	}
	name := p.readName()
	if name == p.alias {
		return operand{kind: p.aliasKind, name: name, hasVariable: true, isDisguised: true}
	}
	return classifyName(name)
}

func (p *scriptParser) readName() string {
	start := p.pos
	p.pos = skipWhile(p.s, start, isIdentifierByte)
	return p.s[start:p.pos]
}

// parseLiteral parses a string, a template or a regular expression.
func (p *scriptParser) parseLiteral() operand {
	quote := p.s[p.pos]
	literal := operand{hasText: true}
	start := p.pos + 1
	for i := start; i < len(p.s); i++ {
		switch c := p.s[i]; {
		case c == '\\':
			// Only a script that hides something writes ASCII as escapes.
			literal.isBuilt = literal.isBuilt || strutil.HasAnyPrefix(p.s[i+1:], "x", "u00", "u{", "1")
			i++
		case c == '$' && quote == '`' && byteAt(p.s, i+1) == '{':
			literal.isBuilt = true
			literal.hasVariable = literal.hasVariable || isLetter(byteAt(p.s, i+2))
		case c == quote:
			literal.name = p.s[start:i]
			p.pos = i + 1
			if quote == '/' {
				p.pos = skipWhile(p.s, p.pos, isLetter)
			}
			return literal
		}
	}
	p.isDone = true
	return literal
}

// parseSuffixes parses the properties, subscripts and calls that follow o, which begins at offset start.
func (p *scriptParser) parseSuffixes(o operand, start int) operand {
	for !p.isDone {
		end := p.pos
		if p.skipFiller() {
			o.isDisguised = true
		}
		if strings.HasPrefix(p.s[p.pos:], "?.") {
			o.isDisguised = true
			p.pos++
			if !isIdentifierByte(byteAt(p.s, p.pos+1)) {
				p.pos++
			}
		}
		isAdjacent := p.pos == end
		switch byteAt(p.s, p.pos) {
		case '.':
			p.pos++
			hasComment := p.skipFiller()
			o = o.selectProperty(p.readName())
			o.isDisguised = o.isDisguised || hasComment
		case '[':
			isGlobal := o.kind == operandGlobal
			o = o.selectSubscript(p.parseBracketed())
			// Reading a property is enough to steal cookies.
			if isGlobal && (o.kind == operandComputed || o.name == "cookie") {
				p.recordAttack(start, true)
			}
		case '(':
			o = p.checkCall(o, p.parseBracketed(), start, isAdjacent)
		case '`':
			o = p.checkCall(o, p.parseLiteral(), start, isAdjacent)
		default:
			p.pos = end
			return o
		}
	}
	return o
}

// callbackMethods call the function that they are given.
var callbackMethods = wordSet("map find findindex findlast foreach filter some every sort reduce flatmap replace " +
	"replaceall from apply call then")

// checkCall records a call if it is an attack, and returns its result. isAdjacent says that the arguments directly
// follow the function, unlike in the label "Confirm (2)".
func (p *scriptParser) checkCall(callee, arguments operand, start int, isAdjacent bool) operand {
	isDisguised, isPlain := false, false
	switch callee.kind {
	case operandComputed:
		isDisguised = true
	case operandLookup:
		isDisguised = p.isBreakout || (callee.isDisguised && arguments.isProbeArgument())
	case operandDialog:
		isDisguised = callee.isDisguised
		// A dot follows in the name of a file's copy, such as alert(1).png.
		isPlain = p.isBreakout || (isAdjacent && arguments.isProbeArgument() && byteAt(p.s, p.pos) != '.')
	case operandEval, operandCompiler:
		getsCode := callee.kind == operandEval || arguments.hasText
		isAssembled := arguments.hasText && arguments.isBuilt && !arguments.hasVariable
		isDisguised = getsCode && (callee.isDisguised || isAssembled)
		isPlain = getsCode && (p.isBreakout || strutil.ContainsAny(arguments.name, "alert(", "document.cookie"))
	}
	passesPayload := arguments.kind == operandDialog || arguments.name == "eval"
	if passesPayload && !callee.hasVariable && callbackMethods[callee.name] {
		isDisguised = true
	}
	if isDisguised || isPlain {
		p.recordAttack(start, isDisguised)
	}
	return operand{hasText: true, hasVariable: callee.hasVariable || arguments.hasVariable, isBuilt: true}
}
