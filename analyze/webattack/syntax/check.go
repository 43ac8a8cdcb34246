// Package syntax tells whether one decoded value of an HTTP request is an attack.
//
// Each check reads the value as the attacked interpreter would (SQL, HTML, a shell, a path, a template) and asks whether it leaves the place of data and does
// something there. A value that only quotes such text, as an article about SQL does, gives a doubtful hit: see prose.go.
//
// The package knows nothing of HTTP or of encodings. A Checker belongs to one goroutine; its work is linear in the length of a value.
package syntax

import (
	"strings"
	"time"
	"unsafe"
)

// Class is a kind of attack.
type Class uint8

// The classes.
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
	Classes // how many there are
)

// Set is a set of classes.
type Set uint16

// All holds every class.
const All Set = 1<<Classes - 1

// Set returns the set of this class alone.
func (c Class) Set() Set { return 1 << c }

// Has tells whether c is in the set.
func (s Set) Has(c Class) bool { return s&c.Set() != 0 }

// Place is where in a request a value stands.
type Place uint8

// The places.
const (
	Path Place = iota
	Query
	Body
	Header
	Cookie
	Markup // a whole XML document, in which tags are expected
)

// Form names the construct that was found.
type Form struct{ EN, ZH string }

// Hit is an attack in a value.
type Hit struct {
	Class Class
	Form  Form
	At    int // where it begins
	// Doubtful says that innocent requests look the same: it counts only if the response shows that it worked.
	Doubtful bool
	Expect   string        // what a server that ran it would print, if that is known
	Delay    time.Duration // how long a server that ran it would wait
}

func (h Hit) found() bool { return h.Form.EN != "" }

// Marks are the kinds of bytes in a value. A check runs only if the bytes that it needs are there.
type Marks uint32

// The marks.
const (
	Quote Marks = 1 << iota
	Angle
	Paren
	Brace
	Separator // of shell commands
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
		Quote: "'\"`", Angle: "<", Paren: "(", Brace: "{", Separator: ";|&`\n", Space: " \t\n\r", Slash: "/", Backslash: `\`, Percent: "%", Ampersand: "&",
		Plus: "+", Colon: ":", Dot: ".", Equals: "=", Sigil: "@#$!*", Other: ")>[]}?,^~",
	} {
		for _, c := range []byte(set) {
			t[c] |= mark
		}
	}
	return t
}()

// MarksOf returns the kinds of bytes in text; none for letters, digits, hyphens and underscores.
func MarksOf(text string) (m Marks) {
	for i := range len(text) {
		m |= byteMarks[text[i]]
	}
	return m
}

// Value is what is judged.
type Value struct {
	Text  string
	Name  string // of the parameter
	Place Place
	Marks Marks // of Text
}

// Checker holds the buffers of the checks. The zero value is ready.
type Checker struct {
	lowerBuf, scratch, masked []byte
	hits                      []Hit

	Value
	lower string // Text with ASCII in lower case
}

var checks = [...]struct {
	class Class
	needs Marks // one of these
	run   func(*Checker) Hit
}{
	{JNDI, Brace, (*Checker).checkJNDI},
	{SQL, Quote | Paren | Space | Separator | Sigil, (*Checker).checkSQL},
	{XSS, Angle | Paren | Quote | Colon, (*Checker).checkXSS},
	{Traversal, Slash | Backslash | Colon, (*Checker).checkTraversal},
	{Command, ^Marks(0), (*Checker).checkCommand},
	{Expression, Brace | Paren | Angle | Sigil | Dot, (*Checker).checkExpression},
	{Code, ^Marks(0), (*Checker).checkCode},
	{Deserialization, Control | Brace | Angle | Sigil | Separator, (*Checker).checkDeserialization},
	{XXE, Angle, (*Checker).checkXXE},
}

// Check returns at most one hit for each class in want. The result is valid until the next call.
func (c *Checker) Check(v Value, want Set) []Hit {
	c.hits = c.hits[:0]
	if v.Marks&^(Dot|High|Other|Equals|Plus|Percent) == 0 && !isCommandParam(v.Name) && (v.Marks&(Dot|Other) == 0 || !containsAny(v.Text, "lass", "proto")) {
		return nil
	}
	c.reset(v)
	for i := range checks {
		k := &checks[i]
		if !want.Has(k.class) || v.Marks&k.needs == 0 && k.class != Command {
			continue
		}
		h := k.run(c)
		if !h.found() {
			continue
		}
		if h.Class = k.class; c.isQuotedInProse(h) {
			if h.Doubtful = true; h.Class == XSS {
				if h = c.checkXSSInProse(h); !h.found() {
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
		if b-'A' < 26 {
			c.lowerBuf[i] = b | 0x20
		}
	}
	c.Value, c.lower = v, unsafeString(c.lowerBuf)
}

// unsafeString reads b as a string for as long as b is not changed.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

func isLetter(c byte) bool   { return c|0x20 >= 'a' && c|0x20 <= 'z' }
func isDigit(c byte) bool    { return c-'0' < 10 }
func isWordByte(c byte) bool { return isLetter(c) || isDigit(c) || c == '_' }
func isBlank(c byte) bool    { return c <= ' ' }

// byteAt returns s[i], or 0 outside s.
func byteAt(s string, i int) byte {
	if i < 0 || i >= len(s) {
		return 0
	}
	return s[i]
}

func oneOf(c byte, set string) bool { return strings.IndexByte(set, c) >= 0 }

// skipWhile returns the position of the first byte from i on that is not of the kind.
func skipWhile(s string, i int, match func(byte) bool) int {
	for i < len(s) && match(s[i]) {
		i++
	}
	return i
}

func allOf(s string, match func(byte) bool) bool { return s != "" && skipWhile(s, 0, match) == len(s) }

// window returns at most n bytes of s from i on.
func window(s string, i, n int) string { return s[min(i, len(s)):min(i+n, len(s))] }

// indexAny returns where the first of the needles that occurs in s stands, or -1.
func indexAny(s string, needles []string) int {
	for _, n := range needles {
		if i := strings.Index(s, n); i >= 0 {
			return i
		}
	}
	return -1
}

func containsAny(s string, needles ...string) bool { return indexAny(s, needles) >= 0 }

func hasAnyPrefix(s string, prefixes ...string) bool {
	for _, p := range prefixes {
		if strings.HasPrefix(s, p) {
			return true
		}
	}
	return false
}

func wordSet(list string) map[string]bool {
	set := map[string]bool{}
	for w := range strings.FieldsSeq(list) {
		set[w] = true
	}
	return set
}

// isNameIn tells whether a parameter's name is in a set of names in lower case.
func isNameIn(name string, set map[string]bool) bool {
	var low [16]byte
	if len(name) > len(low) {
		return false
	}
	for i := range len(name) {
		if low[i] = name[i]; isLetter(name[i]) {
			low[i] |= 0x20
		}
	}
	return set[string(low[:len(name)])]
}
