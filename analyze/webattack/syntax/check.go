// Package syntax detects attacks in a single decoded value of an HTTP request.
//
// Each check parses the value as the targeted interpreter would (SQL, HTML, a shell, a path, a template), and tests
// whether the value breaks out of its data context and performs an action. A value that only quotes such text, such as
// an article about SQL, gives a doubtful hit; see prose.go.
//
// The package does not deal with HTTP or encodings. A Checker is not safe for concurrent use. Its running time is
// linear in the length of a value.
package syntax

import (
	"strings"
	"time"
	"unsafe"

	"fengsui/internal/strutil"
)

// Class is a kind of attack.
type Class uint8

// These are the attack classes.
const (
	SQL Class = iota
	XSS
	Traversal
	Command
	JNDI
	Expression
	Code
	Deserialization
	XXE
	Upload
	Smuggling
	Classes // number of classes
)

// Set is a set of classes.
type Set uint16

// All holds every class.
const All Set = 1<<Classes - 1

// Set returns the set that contains only c.
func (c Class) Set() Set { return 1 << c }

// Has reports whether c is in the set.
func (s Set) Has(c Class) bool { return s&c.Set() != 0 }

// Place is the part of a request that a value comes from.
type Place uint8

// These are the places that a value can come from.
const (
	Path Place = iota
	Query
	Body
	Header
	Cookie
	Markup // a whole XML document, in which tags are expected
)

// Form describes the detected construct in English and Chinese.
type Form struct{ EN, ZH string }

// Hit is an attack in a value.
type Hit struct {
	Class Class
	Form  Form
	At    int // offset at which the attack begins
	// Doubtful is true if harmless requests look the same. Such a hit counts only if the response shows that the attack
	// succeeded.
	Doubtful bool
	Expect   string        // output of a server that ran the payload, if known
	Delay    time.Duration // how long a server that ran the payload would wait
}

func (h Hit) found() bool { return h.Form.EN != "" }

// Marks is a bit set of the character classes in a value, such as quotes or slashes. They are unrelated to the attack
// classes. A check runs only if the value has the characters that the check needs.
type Marks uint32

// These are the character classes.
const (
	Quote Marks = 1 << iota
	Angle
	Paren
	Brace
	Separator // a separator of shell commands
	Space
	Slash
	Backslash
	Percent
	Ampersand
	Plus
	Colon
	Dot
	Equals
	Sigil // @ # $ ! *
	High  // not ASCII
	Control
	Other // ASCII punctuation that no check needs
)

var byteMarks = func() (t [256]Marks) {
	for c := range t {
		switch {
		case c >= 0x80:
			t[c] = High
		case c < ' ' && c != '\t' && c != '\n' && c != '\r':
			t[c] = Control | Space
		}
	}
	for mark, set := range map[Marks]string{
		Quote:     "'\"`",
		Angle:     "<",
		Paren:     "(",
		Brace:     "{",
		Separator: ";|&`\n",
		Space:     " \t\n\r",
		Slash:     "/",
		Backslash: `\`,
		Percent:   "%",
		Ampersand: "&",
		Plus:      "+",
		Colon:     ":",
		Dot:       ".",
		Equals:    "=",
		Sigil:     "@#$!*",
		Other:     ")>[]}?,^~",
	} {
		for _, c := range []byte(set) {
			t[c] |= mark
		}
	}
	return t
}()

// MarksOf returns the character classes in text. Letters, digits, hyphens and underscores have no class.
func MarksOf(text string) (m Marks) {
	for i := range len(text) {
		m |= byteMarks[text[i]]
	}
	return m
}

// Value is a decoded value to be checked.
type Value struct {
	Text  string
	Name  string // name of the parameter
	Place Place
	Marks Marks // MarksOf(Text)
	// InArray is true for an element of an array in JSON. Name is then the name of the array.
	InArray bool
}

// Checker holds the buffers of the checks. The zero value is ready to use.
type Checker struct {
	// lowerBuf backs the string lower. masked is a copy of it in which code samples are replaced by spaces.
	lowerBuf, scratch, masked []byte
	hits                      []Hit

	Value
	lower string // Text with ASCII in lower case
	// isWholeMarkup is set by checkXSS for a query parameter that may be HTML copied from a page.
	isWholeMarkup bool
}

var checks = [...]struct {
	class Class
	needs Marks // the check runs if the value has any of these; ^Marks(0) means any mark
	run   func(*Checker) Hit
}{
	{JNDI, Brace, (*Checker).checkJNDI},
	{SQL, Quote | Paren | Space | Separator | Sigil, (*Checker).checkSQL},
	{XSS, Angle | Paren | Quote | Colon, (*Checker).checkXSS},
	{Traversal, Slash | Backslash | Colon | Control, (*Checker).checkTraversal},
	{Command, ^Marks(0), (*Checker).checkCommand},
	{Expression, Brace | Paren | Angle | Sigil | Dot, (*Checker).checkExpression},
	{Code, ^Marks(0), (*Checker).checkCode},
	{Deserialization, Control | Brace | Angle | Sigil | Separator, (*Checker).checkDeserialization},
	{XXE, Angle, (*Checker).checkXXE},
}

// Check returns at most one hit for each class in want. The result is valid until the next call.
func (c *Checker) Check(v Value, want Set) []Hit {
	c.hits = c.hits[:0]
	// Skip plain values, which have no character that an attack needs. There are two exceptions: a parameter whose name
	// suggests a command, and a property path such as class.module or __proto__.x. The needle "lass" finds both "class"
	// and "Class".
	const plainMarks = Dot | High | Other | Equals | Plus | Percent
	if v.Marks&^plainMarks == 0 && !isCommandParam(v.Name) {
		mayBePropertyPath := v.Marks&(Dot|Other) != 0 && strutil.ContainsAny(v.Text, "lass", "proto")
		if !mayBePropertyPath {
			return nil
		}
	}
	c.reset(v)
	for i := range checks {
		check := &checks[i]
		// The command check also runs on a value without marks, because a bare word such as whoami is a command.
		mayMatch := v.Marks&check.needs != 0 || check.class == Command
		if !want.Has(check.class) || !mayMatch {
			continue
		}
		h := check.run(c)
		if !h.found() {
			continue
		}
		h.Class = check.class
		// Some JSON arrays are meant to hold a command line. A command there is doubtful unless it is hostile.
		if h.Class == Command && c.isArgumentByDesign() {
			h.Doubtful = true
		}
		if c.isQuotedInProse(h) {
			h.Doubtful = true
			// A script in prose may still be an attack. The second check ignores code samples, and may find no hit.
			if h.Class == XSS {
				h = c.checkXSSInProse(h)
				if !h.found() {
					continue
				}
			}
		}
		c.hits = append(c.hits, h)
	}
	return c.hits
}

func (c *Checker) reset(v Value) {
	c.lowerBuf = append(c.lowerBuf[:0], v.Text...)
	for i, b := range c.lowerBuf {
		// The byte subtraction wraps around, so this tests for A to Z. Setting bit 0x20 gives the lower-case letter.
		if b-'A' < 26 {
			c.lowerBuf[i] = b | 0x20
		}
	}
	c.Value, c.lower = v, unsafeString(c.lowerBuf)
}

// unsafeString returns b as a string without copying. The string is valid only while b is unchanged.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// isLetter and isDigit test for ASCII, with the same tricks as reset: bit 0x20 selects lower case, and byte subtraction
// wraps around.
func isLetter(c byte) bool   { return c|0x20 >= 'a' && c|0x20 <= 'z' }
func isDigit(c byte) bool    { return c-'0' < 10 }
func isWordByte(c byte) bool { return isLetter(c) || isDigit(c) || c == '_' }
func isBlank(c byte) bool    { return c <= ' ' }

// byteAt returns s[i], or 0 if i is out of range.
func byteAt(s string, i int) byte {
	if i < 0 || i >= len(s) {
		return 0
	}
	return s[i]
}

func oneOf(c byte, set string) bool { return strings.IndexByte(set, c) >= 0 }

// skipWhile returns the index of the first byte at or after i that does not satisfy match.
func skipWhile(s string, i int, match func(byte) bool) int {
	for i < len(s) && match(s[i]) {
		i++
	}
	return i
}

func allOf(s string, match func(byte) bool) bool { return s != "" && skipWhile(s, 0, match) == len(s) }

// substring returns at most n bytes of s, starting at i.
func substring(s string, i, n int) string { return s[min(i, len(s)):min(i+n, len(s))] }

// indexAny returns the index in s of the first needle, in list order, that s contains, or -1.
func indexAny(s string, needles []string) int {
	for _, n := range needles {
		if i := strings.Index(s, n); i >= 0 {
			return i
		}
	}
	return -1
}

func wordSet(list string) map[string]bool {
	set := map[string]bool{}
	for w := range strings.FieldsSeq(list) {
		set[w] = true
	}
	return set
}

// isNameIn reports whether the lower-case form of name is in set.
func isNameIn(name string, set map[string]bool) bool {
	var lowered [16]byte
	if len(name) > len(lowered) {
		return false
	}
	for i := range len(name) {
		lowered[i] = name[i]
		if isLetter(name[i]) {
			lowered[i] |= 0x20
		}
	}
	return set[string(lowered[:len(name)])]
}
