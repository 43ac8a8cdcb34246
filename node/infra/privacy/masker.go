package privacy

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/capture/event"
)

// Transform is what becomes of a value: it appends what stands in its place.
type Transform func(dst, value []byte) []byte

// Transforms are what becomes of each kind. A nil Transform leaves it as it is.
type Transforms struct {
	kinds     [numKinds]Transform
	fields    map[event.Name]Transform // go before their kinds
	drop      map[event.Name]bool      // fields that are left out
	dropKinds [numKinds]bool           // kinds whose fields are left out
	active    bool
	forged    Transform // of text that only looks sealed
}

// forField returns what becomes of a whole field.
func (t *Transforms) forField(n event.Name) Transform {
	if len(t.fields) > 0 {
		if transform, named := t.fields[n]; named {
			return transform
		}
	}
	return t.kinds[kindOf(n)]
}

// Drops tells whether a field is left out.
func (t *Transforms) Drops(n event.Name) bool {
	if drop, named := t.drop[n]; named {
		return drop
	}
	return t.dropKinds[kindOf(n)]
}

// DropsAny tells whether one of the fields whose names begin so is left out.
func (t *Transforms) DropsAny(prefix string) bool {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if strings.HasPrefix(n.String(), prefix) && t.Drops(n) {
			return true
		}
	}
	return false
}

// DropsPlain tells whether rules of the site leave out a field that the store has in clear, and with it the line that the field was read from.
func (t *Transforms) DropsPlain(s *Seals) bool {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if t.Drops(n) && !kindOf(n).isRaw() && (s == nil || !s.Sealed(n)) {
			return true
		}
	}
	return false
}

// Hidden lists the kinds of which nothing is said.
func (t *Transforms) Hidden() (list []Kind) {
	for k := Credential; k < numKinds; k++ {
		if t.dropKinds[k] {
			list = append(list, k)
		}
	}
	return list
}

// Changes tells whether a whole field reads otherwise, or is left out.
func (t *Transforms) Changes(n event.Name) bool { return t != nil && t.active && t.forField(n) != nil }

// known is what a field of this event says, and what stands in its place.
type known struct{ from, to, end int }

// minValueChars is how many letters a value must have to be looked for in other texts.
const minValueChars = 2

// Each known value is sought in each text. Of an event that has more than knownMax, texts longer than overflowTextMin are covered whole instead.
const (
	knownMax        = 128
	overflowTextMin = 64
)

// Masker changes the texts of one event after another.
type Masker struct {
	transforms *Transforms
	text       []byte    // values, each with what stands in its place
	known      []known   // in text, the longest value first
	overflow   Transform // of a value that found no room among them
	value      []byte
	matches    []match
	spans      []span
}

// span is a piece of a text and its replacement, or the way to one.
type span struct {
	from, to    int
	replacement []byte
	transform   Transform
}

// NewMasker returns a Masker for the ways there are.
func NewMasker(w *Transforms) *Masker { return &Masker{transforms: w} }

// reset begins with another event.
func (m *Masker) reset() { m.text, m.known, m.overflow = m.text[:0], m.known[:0], nil }

// Start looks at an event whose texts come next.
func (m *Masker) Start(e *event.Event) {
	m.reset()
	fields := e.Fields()
	for i := range fields {
		f := &fields[i]
		transform := m.transforms.forField(f.Name())
		if !f.Name().Known() {
			transform = m.transformFor(f.Name(), e.NameOf(f))
		}
		if transform != nil {
			m.value = e.AppendValue(m.value[:0], f)
			m.addField(f.Name(), m.value, transform)
		}
	}
}

// transformFor is what becomes of what a field says. One that the dictionary does not know holds a password when it is called so.
func (m *Masker) transformFor(n event.Name, name string) Transform {
	if !n.Known() && isSecretField(name) {
		return m.transforms.kinds[Credential]
	}
	return m.transforms.forField(n)
}

// addField takes what a field of the event says. Every field comes here before the first text is written.
func (m *Masker) addField(n event.Name, value []byte, transform Transform) {
	if len(value) == 0 || !n.Known() && !mayBeSecret(value) {
		return
	}
	m.addKnownValue(value, transform)
	if bytes.ContainsAny(value, "\"\\") { // as the raw line has it, where that is JSON
		m.addKnownValue(bytes.ReplaceAll(bytes.ReplaceAll(value, []byte(`\`), []byte(`\\`)), []byte(`"`), []byte(`\"`)), transform)
	}
}

func (m *Masker) addKnownValue(value []byte, transform Transform) {
	for _, k := range m.known {
		if bytes.Equal(m.text[k.from:k.to], value) {
			return
		}
	}
	if len(m.known) == knownMax {
		m.overflow = transform
		return
	}
	k := known{from: len(m.text)}
	m.text = append(m.text, value...)
	k.to = len(m.text)
	m.text = transform(m.text, value)
	k.end = len(m.text)
	at, _ := slices.BinarySearchFunc(m.known, k, func(a, b known) int { return (b.to - b.from) - (a.to - a.from) })
	m.known = slices.Insert(m.known, at, k)
}

// Text appends what a field reads from now on.
func (m *Masker) Text(dst []byte, n event.Name, value []byte) []byte {
	if transform := m.transforms.forField(n); transform != nil && len(value) > 0 {
		return transform(dst, value)
	}
	if m.overflow != nil && len(value) > overflowTextMin {
		return m.overflow(dst, value)
	}
	m.spans = m.spans[:0]
	for _, k := range m.known {
		if utf8.RuneCount(m.text[k.from:k.to]) >= minValueChars {
			m.findValue(value, m.text[k.from:k.to], m.text[k.to:k.end])
		}
	}
	m.matches = findMatches(m.matches[:0], value)
	for _, f := range m.matches {
		transform := m.transforms.kinds[f.kind]
		if f.kind == None {
			transform = m.transforms.forged
		}
		if transform != nil {
			m.addSpan(span{f.from, f.to, nil, transform})
		}
	}
	at := 0
	for _, s := range m.spans {
		dst = append(dst, value[at:s.from]...)
		if s.transform != nil {
			dst = s.transform(dst, value[s.from:s.to])
		} else {
			dst = append(dst, s.replacement...)
		}
		at = s.to
	}
	return append(dst, value[at:]...)
}

// addSpan adds a span, in order, unless what was found before lies there.
func (m *Masker) addSpan(s span) {
	at, _ := slices.BinarySearchFunc(m.spans, s.from, func(a span, from int) int { return a.from - from })
	if at > 0 && m.spans[at-1].to > s.from || at < len(m.spans) && m.spans[at].from < s.to {
		return
	}
	m.spans = slices.Insert(m.spans, at, s)
}

// findValue finds a value where it stands for itself: "root" is not in "rootkit". Between letters that need no spaces, such as Chinese, it always does.
func (m *Masker) findValue(text, value, replacement []byte) {
	for from := 0; ; {
		i := bytes.Index(text[from:], value)
		if i < 0 {
			return
		}
		begin, end := from+i, from+i+len(value)
		if begin > 0 && isSameWord(text[begin-1], value[0]) || end < len(text) && isSameWord(value[len(value)-1], text[end]) {
			from = begin + 1
			continue
		}
		m.addSpan(span{begin, end, replacement, nil})
		from = end
	}
}

// isSameWord tells whether two bytes belong to one word.
func isSameWord(a, b byte) bool { return (isLetter(a) || isDigit(a)) && (isLetter(b) || isDigit(b)) }

// Event changes an event. What it holds is the caller's own.
func (m *Masker) Event(e *event.Event) {
	if !m.transforms.active {
		return
	}
	m.Start(e)
	fields := e.Fields()
	type change struct {
		name   event.Name
		values []string
	}
	var changes []change
	for i := 0; i < len(fields); {
		name, end := fields[i].Name(), e.End(i)
		one, same := change{name: name}, true
		for j := i; j < end; j++ {
			old := e.Raw(&fields[j])
			if old == nil && (m.transforms.forField(name) != nil || !name.Known()) {
				old = e.AppendValue(nil, &fields[j])
			}
			if old == nil { // a number nobody asked to change
				break
			}
			replaced := m.Text(nil, name, old)
			same = same && bytes.Equal(old, replaced)
			one.values = append(one.values, string(replaced))
		}
		if !same || m.transforms.Drops(name) {
			changes = append(changes, one)
		}
		i = end
	}
	for _, ch := range changes {
		e.Remove(ch.name)
		switch {
		case m.transforms.Drops(ch.name):
		case len(ch.values) == 1:
			e.Str(ch.name, ch.values[0])
		default:
			e.Strs(ch.name, ch.values)
		}
	}
}
