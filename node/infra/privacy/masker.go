package privacy

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/internal/strutil"
)

// Transform appends to dst the replacement for a sensitive value.
type Transform func(dst, value []byte) []byte

// Transforms holds the Transform for each kind of sensitive data, such as credentials, and for individual fields. A nil
// Transform leaves a value unchanged. active is false if there is no Transform at all.
//
// A Transform can also encrypt values for the event store, which then holds the ciphertexts in their place.
type Transforms struct {
	kinds              [numKinds]Transform
	fields             map[event.Name]Transform // take precedence over kinds
	drop               map[event.Name]bool      // whether a field is omitted; takes precedence over dropKinds
	dropKinds          [numKinds]bool           // kinds whose fields are omitted
	active             bool
	imitationTransform Transform // encrypts input that only looks like one of the store's ciphertexts
	isForStore         bool
}

// forField returns the transform for a whole field.
func (t *Transforms) forField(n event.Name) Transform {
	if len(t.fields) > 0 {
		if transform, named := t.fields[n]; named {
			return transform
		}
	}
	return t.kinds[kindOf(n)]
}

// Drops reports whether a field is omitted.
func (t *Transforms) Drops(n event.Name) bool {
	if drop, named := t.drop[n]; named {
		return drop
	}
	return t.dropKinds[kindOf(n)]
}

// DropsAny reports whether any field whose name has the given prefix is omitted. An event.Name is the number of a field
// in the event dictionary, counted from 1.
func (t *Transforms) DropsAny(prefix string) bool {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if strings.HasPrefix(n.String(), prefix) && t.Drops(n) {
			return true
		}
	}
	return false
}

// DropsPlain reports whether t omits a field that the event store holds unencrypted. The original log line contains
// that field's value, so the caller must then omit the line too.
//
// seals describes which fields the store encrypts, and may be nil. Fields whose kind is raw (credentials and excerpts
// of content) are not considered.
func (t *Transforms) DropsPlain(seals *Seals) bool {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if !t.Drops(n) || kindOf(n).isRaw() {
			continue
		}
		if storedEncrypted := seals != nil && seals.Sealed(n); !storedEncrypted {
			return true
		}
	}
	return false
}

// Hidden lists the kinds that are omitted entirely.
func (t *Transforms) Hidden() (list []Kind) {
	for k := Credential; k < numKinds; k++ {
		if t.dropKinds[k] {
			list = append(list, k)
		}
	}
	return list
}

// HasFieldRules reports whether t changes a named field or account names, which no pattern finds.
func (t *Transforms) HasFieldRules() bool {
	for _, transform := range t.fields {
		if transform != nil {
			return true
		}
	}
	return t.kinds[Account] != nil
}

// Changes reports whether a Transform applies to the whole value of a field.
func (t *Transforms) Changes(n event.Name) bool { return t != nil && t.active && t.forField(n) != nil }

// knownValue is the value of one of the current event's sensitive fields. It is masked wherever else it occurs in the
// event. In Masker.knownBytes, the value is at from:to and its replacement at to:end.
type knownValue struct{ from, to, end int }

// minValueChars is how many characters a value must have to be replaced in other texts.
const minValueChars = 2

// Each known value is searched for in each text of the event, so their number is limited to knownMax. If an event has
// more, its texts longer than overflowTextMin bytes are replaced entirely instead.
const (
	knownMax        = 128
	overflowTextMin = 64
)

// Masker applies Transforms to the texts of one event at a time.
type Masker struct {
	transforms        *Transforms
	knownBytes        []byte       // the known values, each followed by its replacement
	known             []knownValue // positions in knownBytes, longest value first
	overflowTransform Transform    // set once a value has exceeded knownMax; replaces long texts
	scratch, masked   []byte
	finder            finder
	copies            secretCopies
	spans             []span
	keepsIndicators   bool // see isIndicator
	quotedValues      []quotedValue
	inner             *Masker // masks the texts that are found in Base64
	level             int     // the number of outer maskers
}

// span is a range of a text, with its replacement or the transform that computes it.
type span struct {
	from, to    int
	replacement []byte
	transform   Transform
}

// NewMasker returns a Masker that applies transforms.
func NewMasker(transforms *Transforms) *Masker {
	m := &Masker{}
	m.Reset(transforms)
	return m
}

// Reset prepares m for other transforms, and for texts that belong to no event. It keeps its buffers.
func (m *Masker) Reset(transforms *Transforms) {
	m.transforms = transforms
	m.finder.readsWrittenForms = transforms != nil && !transforms.isForStore
	m.reset()
}

// reset forgets the values of the previous event.
func (m *Masker) reset() {
	m.finder.isQuick = false
	m.quotedValues = m.quotedValues[:0]
	m.knownBytes = m.knownBytes[:0]
	m.known = m.known[:0]
	m.overflowTransform = nil
	m.keepsIndicators = false
	m.copies.reset()
}

// Start begins an event by collecting the values of its sensitive fields. Call it before passing the event's values to
// Text.
func (m *Masker) Start(e *event.Event) { m.start(e, false /* isQuick */) }

// start is Start. With isQuick, the event's texts are read closely only if its command or URL gives a reason.
func (m *Masker) start(e *event.Event, isQuick bool) {
	m.reset()
	m.finder.isQuick = isQuick
	fields := e.Fields()
	for i := range fields {
		f := &fields[i]
		if isQuick && holdsCommand(e, f) && findSigns(e.Raw(f)) != 0 {
			m.start(e, false /* isQuick */)
			return
		}
		transform := m.transforms.forField(f.Name())
		if !f.Name().Known() {
			transform = m.transformFor(f.Name(), e.NameOf(f))
		}
		if transform != nil {
			m.scratch = e.AppendValue(m.scratch[:0], f)
			m.addField(f.Name(), e.NameOf(f), m.scratch, transform)
		}
		if isSourceOfCopies(f.Name()) {
			m.collectSecrets(f.Name(), e.Raw(f))
		}
	}
	m.collectArguments()
}

// transformFor returns the transform for a field's value. A custom field is one that is not in the event dictionary, so
// that n.Known is false. It counts as a credential if it is named like one. The host and the account of an alert follow
// the rules of the fields from which they were taken.
func (m *Masker) transformFor(n event.Name, name string) Transform {
	switch name {
	case "rule.metadata." + alert.LabelHost, "rule.metadata." + alert.LabelHostDomain:
		return m.transforms.forField(event.HostName)
	case "rule.metadata." + alert.LabelAccount, "rule.metadata." + alert.LabelDetailAccount:
		return m.transforms.forField(event.UserName)
	case "rule.metadata." + alert.LabelDetailURL:
		return m.transforms.forField(event.URLPath)
	case "rule.metadata." + alert.LabelDetailParameter:
		return m.transforms.forField(event.URLQuery)
	case "rule.metadata." + alert.LabelDetailProgram:
		return m.transforms.forField(event.ProcessExecutable)
	case "rule.metadata." + alert.LabelDetailParent:
		return m.transforms.forField(event.ProcessParentExecutable)
	case "rule.metadata." + alert.LabelSender:
		return m.transforms.forField(event.Sender)
	}
	if !n.Known() && isSecretField(name) {
		return m.transforms.kinds[Credential]
	}
	if !n.Known() && len(m.transforms.fields) > 0 && isAuditArgument(name) {
		return m.transforms.forField(event.ProcessCommandLine)
	}
	return m.transforms.forField(n)
}

// addField records a sensitive field's value. All fields must be added before the first call of Text.
func (m *Masker) addField(n event.Name, name string, value []byte, transform Transform) {
	if len(value) == 0 {
		return
	}
	// A custom field is sensitive only because of its name, so skip values that cannot be secrets.
	if !n.Known() && (!mayBeSecret(value) || isWorkingDirectory(name, value)) {
		return
	}
	if isQuotedField(n) {
		m.quotedValues = append(m.quotedValues, quotedValue{n, bytes.Clone(value), transform})
	}
	m.addKnownValue(value, transform)
	if bytes.ContainsAny(value, "\"\\") {
		m.addKnownValue(escapeForJSON(value), transform)
	}
}

func (m *Masker) addKnownValue(value []byte, transform Transform) {
	for _, k := range m.known {
		if bytes.Equal(m.knownBytes[k.from:k.to], value) {
			return
		}
	}
	if len(m.known) == knownMax {
		m.overflowTransform = transform
		return
	}
	k := knownValue{from: len(m.knownBytes)}
	m.knownBytes = append(m.knownBytes, value...)
	k.to = len(m.knownBytes)
	m.knownBytes = transform(m.knownBytes, value)
	k.end = len(m.knownBytes)
	longestFirst := func(a, b knownValue) int { return (b.to - b.from) - (a.to - a.from) }
	at, _ := slices.BinarySearchFunc(m.known, k, longestFirst)
	m.known = slices.Insert(m.known, at, k)
}

// MayChange reports whether Text might replace any part of a text. It is faster than Text for the many that have
// nothing to replace.
func (m *Masker) MayChange(n event.Name, text []byte) bool {
	if m.overflowTransform != nil || m.transforms.forValue(n, text) != nil || len(m.copies.values) > 0 {
		return true
	}
	for _, k := range m.known {
		if k.to-k.from <= len(text) && bytes.Contains(text, m.knownBytes[k.from:k.to]) {
			return true
		}
	}
	return !m.copies.isClean(text) && len(m.finder.findMatches(text)) > 0
}

// Text appends to dst the text of field n, with its sensitive parts replaced. A sensitive field is transformed as a
// whole. In any other field, Text replaces the event's known values, and the sensitive data that it finds by pattern.
func (m *Masker) Text(dst []byte, n event.Name, text []byte) []byte {
	if transform := m.transforms.forValue(n, text); transform != nil && len(text) > 0 {
		return transform(dst, text)
	}
	if isNumericValue(n, text) {
		return append(dst, text...)
	}
	if transform := m.findUnlocatedValue(n, text); transform != nil {
		return transform(dst, text)
	}
	mayRepeatValues := !m.keepsIndicators || !isIndicator(n, text)
	if mayRepeatValues && m.overflowTransform != nil && len(text) > overflowTextMin {
		return m.overflowTransform(dst, text)
	}
	m.spans = m.spans[:0]
	for _, k := range m.known {
		if mayRepeatValues && utf8.RuneCount(m.knownBytes[k.from:k.to]) >= minValueChars {
			m.findValue(text, m.knownBytes[k.from:k.to], m.knownBytes[k.to:k.end])
		}
	}
	var matches []match
	if !m.copies.isClean(text) {
		matches = m.finder.findMatches(text)
	}
	for _, found := range matches {
		if found.kind == encodedScript {
			m.coverScript(found)
			continue
		}
		transform := m.transforms.kinds[found.kind]
		// A match without a kind is input that looks like one of the store's ciphertexts. It is encrypted too, so that
		// decryption restores it instead of mistaking it for ciphertext.
		if found.kind == None {
			transform = m.transforms.imitationTransform
		}
		switch {
		case transform == nil:
		case found.kind == Credential:
			m.coverSecret(found.from, found.to)
		default:
			m.addSpan(span{from: found.from, to: found.to, transform: transform})
		}
	}
	m.coverCopies(n, text)
	at := 0
	for _, s := range m.spans {
		dst = append(dst, text[at:s.from]...)
		if s.transform != nil {
			dst = s.transform(dst, text[s.from:s.to])
		} else {
			dst = append(dst, s.replacement...)
		}
		at = s.to
	}
	return append(dst, text[at:]...)
}

// Changes reports whether Text replaces any part of a text.
func (m *Masker) Changes(n event.Name, text []byte) bool {
	m.masked = m.Text(m.masked[:0], n, text)
	return !bytes.Equal(m.masked, text)
}

// MaskString is Text for a string. It allocates only if the text changes.
func (m *Masker) MaskString(n event.Name, text string) string {
	m.scratch = append(m.scratch[:0], text...)
	m.masked = m.Text(m.masked[:0], n, m.scratch)
	if string(m.masked) == text {
		return text
	}
	return string(m.masked)
}

// MaskQuote masks quote, which is field n of e or its beginning. The whole field is masked and then cut, because a
// value that is cut in two would not be recognised. Call Start first.
func (m *Masker) MaskQuote(e *event.Event, n event.Name, quote string) string {
	whole := e.FindRaw(n)
	if quote == "" || !hasPrefix(whole, quote) {
		return m.MaskString(n, quote)
	}
	switch {
	case !m.Changes(n, whole):
		return quote
	case len(quote) < len(whole):
		return strutil.Truncate(string(m.masked), len(quote))
	}
	return string(m.masked)
}

// isNumericValue reports whether text is a number in a field that the dictionary declares as numeric. Such a number is
// no personal data, although a duration in nanoseconds can look like a phone number.
func isNumericValue(n event.Name, text []byte) bool {
	if !n.Known() {
		return false
	}
	fieldType, _ := n.Type()
	isNumericField := fieldType == event.TypeInt || fieldType == event.TypeUint || fieldType == event.TypeFloat
	return isNumericField && len(bytes.Trim(text, "-.0123456789")) == 0
}

// addSpan inserts a span in order, unless it overlaps an earlier one.
func (m *Masker) addSpan(s span) {
	at, _ := slices.BinarySearchFunc(m.spans, s.from, func(s span, from int) int { return s.from - from })
	overlapsPrevious := at > 0 && m.spans[at-1].to > s.from
	overlapsNext := at < len(m.spans) && m.spans[at].from < s.to
	if overlapsPrevious || overlapsNext {
		return
	}
	m.spans = slices.Insert(m.spans, at, s)
}

// findValue adds a span for each occurrence of knownText in text as a whole word, so "root" does not match in
// "rootkit". In scripts without spaces, such as Chinese, every occurrence matches.
func (m *Masker) findValue(text, knownText, replacement []byte) {
	from := 0
	for {
		i := bytes.Index(text[from:], knownText)
		if i < 0 {
			return
		}
		begin, end := from+i, from+i+len(knownText)
		beginsInsideWord := begin > 0 && isSameWord(text[begin-1], knownText[0])
		endsInsideWord := end < len(text) && isSameWord(knownText[len(knownText)-1], text[end])
		if beginsInsideWord || endsInsideWord {
			from = begin + 1
			continue
		}
		m.addSpan(span{from: begin, to: end, replacement: replacement})
		from = end
	}
}

// isSameWord reports whether two adjacent bytes belong to one word.
func isSameWord(a, b byte) bool { return (isLetter(a) || isDigit(a)) && (isLetter(b) || isDigit(b)) }

// Event masks e in place. The caller must own the event's data.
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
	// fields[i:end] are the values of one field. Changes are applied afterwards, because they alter the field list.
	for i := 0; i < len(fields); {
		name, end := fields[i].Name(), e.End(i)
		fieldChange := change{name: name}
		unchanged := true
		for j := i; j < end; j++ {
			old := e.Raw(&fields[j])
			// Format a non-text value as text if it has a transform or is in a custom field.
			if old == nil && (m.transforms.forField(name) != nil || !name.Known()) {
				old = e.AppendValue(nil, &fields[j])
			}
			if old == nil { // a non-text value without a transform
				break
			}
			m.scratch = m.Text(m.scratch[:0], name, old)
			unchanged = unchanged && bytes.Equal(old, m.scratch)
			if !unchanged || end > i+1 {
				fieldChange.values = append(fieldChange.values, string(m.scratch))
			}
		}
		if !unchanged || m.transforms.Drops(name) {
			changes = append(changes, fieldChange)
		}
		i = end
	}
	for _, ch := range changes {
		e.Remove(ch.name)
		if m.transforms.Drops(ch.name) {
			continue
		}
		if len(ch.values) == 1 {
			e.Str(ch.name, ch.values[0])
		} else {
			e.Strs(ch.name, ch.values)
		}
	}
}
