package evtx

import (
	"encoding/binary"
	"errors"
	"strings"
	"unicode/utf16"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

// These limits bound the work for one record.
const (
	tokensMax        = 1 << 16
	maxTemplateDepth = 8  // templates within templates
	maxElementDepth  = 32 // elements within elements
	textMax          = 1 << 20
)

var errBroken = errors.New("broken binary XML")

// These are the tokens of binary XML. The flag tokenMore in a token says that more data follows.
const (
	tokenEndOfStream          = 0x00
	tokenOpenStartTag         = 0x01
	tokenCloseStartTag        = 0x02
	tokenCloseEmptyTag        = 0x03
	tokenEndTag               = 0x04
	tokenText                 = 0x05
	tokenAttribute            = 0x06
	tokenCData                = 0x07
	tokenCharRef              = 0x08
	tokenEntity               = 0x09
	tokenPITarget             = 0x0a
	tokenPIData               = 0x0b
	tokenTemplate             = 0x0c
	tokenSubstitution         = 0x0d
	tokenOptionalSubstitution = 0x0e
	tokenFragment             = 0x0f
	tokenMore                 = 0x40
)

// element is an open XML element.
type element struct {
	name  string
	label string   // value of its Name attribute, which replaces name as the field name
	texts []string // its text, or one text for each item if it holds a list
}

// value locates, within the chunk, the value that fills one substitution. A template is an XML skeleton that many
// records share, and a substitution is a placeholder in it.
type value struct {
	kind byte
	at   int
	size int
}

// walker reads the records of a chunk, which is one fixed-size block of an event log file. It adds the contents of each
// record to event. All offsets (at, end, definition) count from the start of the chunk.
type walker struct {
	event      *event.Event
	chunk      []byte
	badRecords uint64

	openElements  []element
	attribute     string // name of the attribute being read, or ""
	tokensLeft    int
	textLeft      int
	templateDepth int
}

// readRecord reads the binary XML of one record, which lies between the offsets at and end.
func (w *walker) readRecord(at, end int) error {
	w.openElements = w.openElements[:0]
	w.attribute = ""
	w.tokensLeft = tokensMax
	w.textLeft = textMax
	w.templateDepth = 0
	return w.walk(at, end, nil)
}

// checkBounds returns errBroken unless the n bytes that start at the offset at lie before the offset end.
func checkBounds(at, n, end int) error {
	if at < 0 || n < 0 || at+n > end {
		return errBroken
	}
	return nil
}

func (w *walker) u16(at int) int { return int(binary.LittleEndian.Uint16(w.chunk[at:])) }
func (w *walker) u32(at int) int { return int(binary.LittleEndian.Uint32(w.chunk[at:])) }

// walk reads the tokens from at to end. values fill the substitutions of the template that the tokens belong to.
func (w *walker) walk(at, end int, values []value) error {
	for at < end {
		w.tokensLeft--
		if w.tokensLeft < 0 {
			return errBroken
		}
		token := w.chunk[at] &^ tokenMore
		more := w.chunk[at]&tokenMore != 0
		at++
		var err error
		switch token {
		case tokenEndOfStream:
			return nil
		case tokenOpenStartTag:
			at, err = w.beginElement(at, end, more)
		case tokenCloseStartTag:
			w.attribute = ""
		case tokenCloseEmptyTag, tokenEndTag:
			w.attribute = ""
			err = w.endElement()
		case tokenAttribute:
			w.attribute, at, err = w.readName(at, end)
		case tokenText:
			at, err = w.readText(at+1, end) // skip the byte that gives the value's type
		case tokenCData, tokenPIData:
			at, err = w.readText(at, end)
		case tokenCharRef:
			if err = checkBounds(at, 2, end); err == nil {
				w.appendText(string(rune(w.u16(at))))
				at += 2
			}
		case tokenEntity:
			var name string
			name, at, err = w.readName(at, end)
			w.appendText(entities[name])
		case tokenPITarget:
			_, at, err = w.readName(at, end)
		case tokenTemplate:
			at, err = w.readTemplate(at, end)
		case tokenSubstitution, tokenOptionalSubstitution:
			// A substitution has a 2-byte index and a type byte.
			if err = checkBounds(at, 3, end); err == nil {
				err = w.substitute(w.u16(at), values)
				at += 3
			}
		case tokenFragment:
			at += 3 // skip the version and the flags
		default:
			err = errBroken
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var entities = map[string]string{"amp": "&", "lt": "<", "gt": ">", "quot": `"`, "apos": "'"}

// beginElement opens an element. Its start tag has a dependency ID (2 bytes), a length (4 bytes), the name, and the
// length of the attributes (4 bytes) if it has any.
func (w *walker) beginElement(at, end int, hasAttributes bool) (int, error) {
	if err := checkBounds(at, 6, end); err != nil || len(w.openElements) >= maxElementDepth {
		return at, errBroken
	}
	name, at, err := w.readName(at+6, end)
	if hasAttributes {
		at += 4
	}
	w.openElements = append(w.openElements, element{name: name})
	w.attribute = ""
	return at, err
}

// readName reads a reference to a name, and returns the name and the offset after the reference. The reference is the
// offset of the name's definition. If the definition follows the reference directly, readName skips it too.
func (w *walker) readName(at, end int) (string, int, error) {
	if err := checkBounds(at, 4, end); err != nil {
		return "", at, err
	}
	definition := w.u32(at)
	at += 4
	// The definition has a header that ends with the number of UTF-16 units, and then the text.
	const nameHeaderSize = 8
	if err := checkBounds(definition, nameHeaderSize, chunkSize); err != nil {
		return "", at, err
	}
	size := 2 * w.u16(definition+6)
	if err := checkBounds(definition+nameHeaderSize, size, chunkSize); err != nil {
		return "", at, err
	}
	if definition == at {
		at += nameHeaderSize + size + 2 // a NUL ends it
	}
	return w.decodeUTF16(definition+nameHeaderSize, size), at, nil
}

// decodeUTF16 decodes size bytes at the given offset. It returns "" once the record has used up its limit, textMax.
func (w *walker) decodeUTF16(at, size int) string {
	w.textLeft -= size
	if w.textLeft < 0 {
		return ""
	}
	units := make([]uint16, size/2)
	for i := range units {
		units[i] = binary.LittleEndian.Uint16(w.chunk[at+2*i:])
	}
	return string(utf16.Decode(units))
}

// readText reads a UTF-16 text that is preceded by its length in units.
func (w *walker) readText(at, end int) (int, error) {
	if err := checkBounds(at, 2, end); err != nil {
		return at, err
	}
	size := 2 * w.u16(at)
	if err := checkBounds(at+2, size, end); err != nil {
		return at, err
	}
	w.appendText(w.decodeUTF16(at+2, size))
	return at + 2 + size, nil
}

// readTemplate reads one use of a template. That consists of the offset of the template's definition, the definition
// itself if it is inline, and the values for the substitutions. It returns the offset after the values.
func (w *walker) readTemplate(at, end int) (int, error) {
	const instanceSize = 9 // an unused byte, the template's ID and the offset of its definition
	if err := checkBounds(at, instanceSize, end); err != nil || w.templateDepth >= maxTemplateDepth {
		return at, errBroken
	}
	definition := w.u32(at + 5)
	at += instanceSize
	const headerSize = 24 // offset of the next template (4 bytes), ID (16), length (4)
	if err := checkBounds(definition, headerSize, chunkSize); err != nil {
		return at, err
	}
	size := w.u32(definition + 20)
	if err := checkBounds(definition+headerSize, size, chunkSize); err != nil {
		return at, err
	}
	if definition == at {
		at += headerSize + size
	}
	if err := checkBounds(at, 4, end); err != nil {
		return at, err
	}
	// The number of values is followed by a 4-byte descriptor for each, with its size and type, and then by their data.
	count := w.u32(at)
	at += 4
	if err := checkBounds(at, 4*count, end); err != nil || count > chunkSize/4 {
		return at, errBroken
	}
	values := make([]value, count)
	dataOffset := at + 4*count
	for i := range values {
		values[i] = value{kind: w.chunk[at+4*i+2], at: dataOffset, size: w.u16(at + 4*i)}
		dataOffset += values[i].size
	}
	if dataOffset > end {
		return at, errBroken
	}
	w.templateDepth++
	err := w.walk(definition+headerSize, definition+headerSize+size, values)
	w.templateDepth--
	return dataOffset, err
}

// substitute emits values[index] for a substitution in a template.
func (w *walker) substitute(index int, values []value) error {
	if index >= len(values) {
		return nil
	}
	v := values[index]
	const binaryXML = 0x21
	// An ordinary value becomes text. A value that is itself binary XML is walked below.
	if v.kind != binaryXML {
		w.appendText(w.formatValue(v)...)
		return nil
	}
	if w.templateDepth >= maxTemplateDepth {
		return errBroken
	}
	w.templateDepth++
	err := w.walk(v.at, v.at+v.size, nil)
	w.templateDepth--
	return err
}

// appendText adds text to the attribute or element that is open.
func (w *walker) appendText(texts ...string) {
	if len(w.openElements) == 0 || len(texts) == 0 {
		return
	}
	e := &w.openElements[len(w.openElements)-1]
	switch {
	case w.attribute == "" && len(texts) == 1 && len(e.texts) > 0: // the text continues after an entity
		e.texts[len(e.texts)-1] += texts[0]
	case w.attribute == "":
		e.texts = append(e.texts, texts...)
	// In <Data Name="User">, the attribute gives the field's name.
	case w.attribute == "Name" && !w.inSystem():
		e.label += texts[0]
	case w.inSystem() && texts[0] != "":
		// An attribute within System becomes a field such as Provider_Name.
		windows.System(w.event, e.name+"_"+w.attribute, texts[0])
	}
}

// inSystem reports whether the open element is inside <Event><System>.
func (w *walker) inSystem() bool {
	return len(w.openElements) > 2 && w.openElements[1].name == "System"
}

// endElement closes an element and adds its text to the event.
func (w *walker) endElement() error {
	if len(w.openElements) == 0 {
		return errBroken
	}
	system := w.inSystem()
	e := w.openElements[len(w.openElements)-1]
	w.openElements = w.openElements[:len(w.openElements)-1]
	name := e.name
	if e.label != "" {
		name = e.label
	}
	for _, t := range e.texts {
		t = strings.TrimRight(t, "\x00")
		switch {
		case t == "":
			// An empty text adds no field.
		case system:
			windows.System(w.event, name, t)
		default:
			windows.Data(w.event, name, t)
		}
	}
	return nil
}
