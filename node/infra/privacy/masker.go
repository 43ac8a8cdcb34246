package privacy

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/capture/event"
)

// Way is what becomes of a value: it appends what stands in its place.
type Way func(dst, value []byte) []byte

// Ways are what becomes of each kind. A nil Way leaves it as it is.
type Ways struct {
	kinds  [kinds]Way
	fields map[event.Name]Way  // go before their kinds
	drop   map[event.Name]bool // fields that are left out
	all    [kinds]bool         // kinds whose fields are left out
	any    bool
	forged Way // of text that only looks sealed
}

// of returns what becomes of a whole field.
func (w *Ways) of(n event.Name) Way {
	if len(w.fields) > 0 {
		if way, named := w.fields[n]; named {
			return way
		}
	}
	return w.kinds[kindOf(n)]
}

// Drops tells whether a field is left out.
func (w *Ways) Drops(n event.Name) bool {
	if drop, named := w.drop[n]; named {
		return drop
	}
	return w.all[kindOf(n)]
}

// DropsAny tells whether one of the fields whose names begin so is left out.
func (w *Ways) DropsAny(begin string) bool {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if strings.HasPrefix(n.String(), begin) && w.Drops(n) {
			return true
		}
	}
	return false
}

// DropsPlain tells whether rules of the site leave out a field that the store has in clear, and with it the line that the field was read from.
func (w *Ways) DropsPlain(s *Seals) bool {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if w.Drops(n) && !kindOf(n).raw() && (s == nil || !s.Sealed(n)) {
			return true
		}
	}
	return false
}

// Hidden lists the kinds of which nothing is said.
func (w *Ways) Hidden() (list []Kind) {
	for k := Credential; k < kinds; k++ {
		if w.all[k] {
			list = append(list, k)
		}
	}
	return list
}

// Changes tells whether a whole field reads otherwise, or is left out.
func (w *Ways) Changes(n event.Name) bool { return w != nil && w.any && w.of(n) != nil }

// known is what a field of this event says, and what stands in its place.
type known struct{ from, to, end int }

// valueMin is how many letters a value must have to be looked for in other texts.
const valueMin = 2

// Each known value is sought in each text. Of an event that has more than knownMax, texts longer than floodTextMin are covered whole instead.
const (
	knownMax     = 128
	floodTextMin = 64
)

// Masker changes the texts of one event after another.
type Masker struct {
	ways  *Ways
	text  []byte  // values, each with what stands in its place
	known []known // in text, the longest value first
	flood Way     // of a value that found no room among them
	value []byte
	found []found
	spans []span
}

// span is a piece of a text and its replacement, or the way to one.
type span struct {
	from, to int
	as       []byte
	way      Way
}

// NewMasker returns a Masker for the ways there are.
func NewMasker(w *Ways) *Masker { return &Masker{ways: w} }

// begin begins with another event.
func (c *Masker) begin() { c.text, c.known, c.flood = c.text[:0], c.known[:0], nil }

// Start looks at an event whose texts come next.
func (c *Masker) Start(e *event.Event) {
	c.begin()
	fields := e.Fields()
	for i := range fields {
		f := &fields[i]
		way := c.ways.of(f.Name())
		if !f.Name().Known() {
			way = c.wayOf(f.Name(), e.NameOf(f))
		}
		if way != nil {
			c.value = e.AppendValue(c.value[:0], f)
			c.field(f.Name(), c.value, way)
		}
	}
}

// wayOf is what becomes of what a field says. One that the dictionary does not know holds a password when it is called so.
func (c *Masker) wayOf(n event.Name, name string) Way {
	if !n.Known() && secretField(name) {
		return c.ways.kinds[Credential]
	}
	return c.ways.of(n)
}

// field takes what a field of the event says. Every field comes here before the first text is written.
func (c *Masker) field(n event.Name, value []byte, way Way) {
	if len(value) == 0 || !n.Known() && !mayBeSecret(value) {
		return
	}
	c.learn(value, way)
	if bytes.ContainsAny(value, "\"\\") { // as the raw line has it, where that is JSON
		c.learn(bytes.ReplaceAll(bytes.ReplaceAll(value, []byte(`\`), []byte(`\\`)), []byte(`"`), []byte(`\"`)), way)
	}
}

func (c *Masker) learn(value []byte, way Way) {
	for _, k := range c.known {
		if bytes.Equal(c.text[k.from:k.to], value) {
			return
		}
	}
	if len(c.known) == knownMax {
		c.flood = way
		return
	}
	k := known{from: len(c.text)}
	c.text = append(c.text, value...)
	k.to = len(c.text)
	c.text = way(c.text, value)
	k.end = len(c.text)
	at, _ := slices.BinarySearchFunc(c.known, k, func(a, b known) int { return (b.to - b.from) - (a.to - a.from) })
	c.known = slices.Insert(c.known, at, k)
}

// Text appends what a field reads from now on.
func (c *Masker) Text(dst []byte, n event.Name, value []byte) []byte {
	if way := c.ways.of(n); way != nil && len(value) > 0 {
		return way(dst, value)
	}
	if c.flood != nil && len(value) > floodTextMin {
		return c.flood(dst, value)
	}
	c.spans = c.spans[:0]
	for _, k := range c.known {
		if utf8.RuneCount(c.text[k.from:k.to]) >= valueMin {
			c.seek(value, c.text[k.from:k.to], c.text[k.to:k.end])
		}
	}
	c.found = find(c.found[:0], value)
	for _, f := range c.found {
		way := c.ways.kinds[f.kind]
		if f.kind == None {
			way = c.ways.forged
		}
		if way != nil {
			c.place(span{f.from, f.to, nil, way})
		}
	}
	at := 0
	for _, s := range c.spans {
		dst = append(dst, value[at:s.from]...)
		if s.way != nil {
			dst = s.way(dst, value[s.from:s.to])
		} else {
			dst = append(dst, s.as...)
		}
		at = s.to
	}
	return append(dst, value[at:]...)
}

// place adds a span, in order, unless what was found before lies there.
func (c *Masker) place(s span) {
	at, _ := slices.BinarySearchFunc(c.spans, s.from, func(a span, from int) int { return a.from - from })
	if at > 0 && c.spans[at-1].to > s.from || at < len(c.spans) && c.spans[at].from < s.to {
		return
	}
	c.spans = slices.Insert(c.spans, at, s)
}

// seek finds a value where it stands for itself: "root" is not in "rootkit". Between letters that need no spaces, such as Chinese, it always does.
func (c *Masker) seek(text, value, as []byte) {
	for from := 0; ; {
		i := bytes.Index(text[from:], value)
		if i < 0 {
			return
		}
		begin, end := from+i, from+i+len(value)
		if begin > 0 && joined(text[begin-1], value[0]) || end < len(text) && joined(value[len(value)-1], text[end]) {
			from = begin + 1
			continue
		}
		c.place(span{begin, end, as, nil})
		from = end
	}
}

// joined tells whether two bytes belong to one word.
func joined(a, b byte) bool { return (letter(a) || digit(a)) && (letter(b) || digit(b)) }

// Event changes an event. What it holds is the caller's own.
func (c *Masker) Event(e *event.Event) {
	if !c.ways.any {
		return
	}
	c.Start(e)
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
			if old == nil && (c.ways.of(name) != nil || !name.Known()) {
				old = e.AppendValue(nil, &fields[j])
			}
			if old == nil { // a number nobody asked to change
				break
			}
			now := c.Text(nil, name, old)
			same = same && bytes.Equal(old, now)
			one.values = append(one.values, string(now))
		}
		if !same || c.ways.Drops(name) {
			changes = append(changes, one)
		}
		i = end
	}
	for _, ch := range changes {
		e.Remove(ch.name)
		switch {
		case c.ways.Drops(ch.name):
		case len(ch.values) == 1:
			e.Str(ch.name, ch.values[0])
		default:
			e.Strs(ch.name, ch.values)
		}
	}
}
