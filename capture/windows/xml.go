package windows

import (
	"bytes"
	"unsafe"

	"fengsui/capture/event"
	"fengsui/capture/internal/xmltext"
)

// eventPart is the kind of a child of the Event element.
type eventPart uint8

const (
	partNone      eventPart = iota
	partSystem              // the metadata
	partData                // EventData, UserData and their rarer siblings
	partRendering           // the message and names in the computer's language, which forwarded events may have
)

// XMLParser reads Windows events in XML. It is lenient, because Windows writes characters that XML forbids and senders
// truncate long events. The zero value is ready to use. It reuses its buffers, and belongs to one goroutine.
type XMLParser struct {
	event *event.Event
	rest  []byte // the input that has not been read yet
	depth int
	part  eventPart

	name    []byte // field name for the value being read; nil after an end tag
	value   []byte
	scratch []byte
}

// Parse adds the fields of an Event element to e. It reports whether the element has an event ID.
func (p *XMLParser) Parse(e *event.Event, text []byte) bool {
	p.parseElements(e, text, 0, partNone)
	Complete(e)
	return e.Find(event.WinlogEventID) != nil
}

// parseEventData adds the values of an EventData element, or of its children, that is given without its event.
func (p *XMLParser) parseEventData(e *event.Event, text []byte) {
	p.parseElements(e, text, partDepth, partData)
}

// partDepth is the depth of the children of the Event element.
const partDepth = 2

func (p *XMLParser) parseElements(e *event.Event, text []byte, depth int, part eventPart) {
	*p = XMLParser{event: e, rest: text, depth: depth, part: part, value: p.value, scratch: p.scratch}
	for len(p.rest) > 0 {
		content := p.readUntil('<')
		if p.name != nil && len(content) > 0 {
			p.value = xmltext.AppendUnescaped(p.value, content)
		}
		if len(p.rest) == 0 {
			break
		}
		switch p.rest[0] {
		case '/':
			p.readUntil('>')
			p.endElement()
			if p.depth <= 0 {
				return
			}
		case '!', '?':
			p.readDeclaration()
		default:
			if !p.readNamedData() {
				p.readStartTag()
			}
		}
	}
	// The event is truncated. The beginning of a long script is still worth examining.
	if p.part == partData {
		p.endElement()
	}
}

// readUntil returns the text before the next c, and consumes both. Without a c, it returns all that is left.
func (p *XMLParser) readUntil(c byte) []byte {
	text := p.rest
	if len(text) > 0 && text[0] == c {
		p.rest = text[1:]
		return nil
	}
	i := bytes.IndexByte(text, c)
	if i < 0 {
		p.rest = nil
		return text
	}
	p.rest = text[i+1:]
	return text[:i]
}

// readDeclaration reads a CDATA section, or skips a comment or a declaration.
func (p *XMLParser) readDeclaration() {
	section, isCDATA := bytes.CutPrefix(p.rest, []byte("![CDATA["))
	if !isCDATA {
		p.readUntil('>')
		return
	}
	section, p.rest, _ = bytes.Cut(section, []byte("]]>"))
	p.value = append(p.value, section...)
}

// endsName holds the characters that end the name of an element or attribute, or its namespace prefix.
var endsName = [256]bool{' ': true, '\t': true, '\r': true, '\n': true, '=': true, '/': true, '>': true, ':': true}

// readName reads a name and returns it without its namespace prefix. The prefix "xmlns" is returned in place of the
// name, so that all declarations of namespaces look alike.
func (p *XMLParser) readName() []byte {
	name := p.readWord()
	if len(p.rest) == 0 || p.rest[0] != ':' {
		return name
	}
	p.rest = p.rest[1:]
	local := p.readWord()
	if string(name) == "xmlns" {
		return name
	}
	return local
}

func (p *XMLParser) readWord() []byte {
	text, n := p.rest, 0
	for n < len(text) && !endsName[text[n]] {
		n++
	}
	p.rest = text[n:]
	return text[:n]
}

// readNamedData reads a whole element of the form <Data Name="User">li</Data>, after its "<". Most elements have that
// form, and need no general parser. It reports whether it has found one.
func (p *XMLParser) readNamedData() bool {
	const start, end = "Data Name=", "</Data>"
	text := p.rest
	if p.part != partData || p.depth < partDepth || len(text) <= len(start) || string(text[:len(start)]) != start {
		return false
	}
	quote := text[len(start)]
	text = text[len(start)+1:]
	nameEnd := bytes.IndexByte(text, quote)
	if quote != '"' && quote != '\'' || nameEnd < 1 || nameEnd+1 == len(text) || text[nameEnd+1] != '>' {
		return false
	}
	name, text := text[:nameEnd], text[nameEnd+2:]
	valueEnd := bytes.IndexByte(text, '<')
	if valueEnd < 0 || !bytes.HasPrefix(text[valueEnd:], []byte(end)) {
		return false
	}
	value := text[:valueEnd]
	if bytes.IndexByte(value, '&') >= 0 {
		p.value = xmltext.AppendUnescaped(p.value[:0], value)
		value = p.value
	}
	if len(bytes.TrimSpace(value)) > 0 {
		Data(p.event, unsafeString(name), unsafeString(value))
	}
	p.name = nil
	p.rest = text[valueEnd+len(end):]
	return true
}

// readStartTag reads a start tag after its "<".
func (p *XMLParser) readStartTag() {
	element := p.readName()
	p.name = element
	p.value = p.value[:0]
	p.depth++
	if p.depth == partDepth {
		p.part = partNamed(element)
	}
	var attribute []byte
	for len(p.rest) > 0 {
		switch c := p.rest[0]; {
		case c == '>':
			p.rest = p.rest[1:]
			return
		case c == '/':
			p.readUntil('>')
			p.endElement()
			return
		case c == '"' || c == '\'':
			p.rest = p.rest[1:]
			p.addAttribute(element, attribute, p.readUntil(c))
		case endsName[c]:
			p.rest = p.rest[1:]
		default:
			attribute = p.readName()
		}
	}
}

func partNamed(element []byte) eventPart {
	switch string(element) {
	case "System":
		return partSystem
	case "RenderingInfo":
		return partRendering
	}
	return partData
}

// addAttribute adds an attribute to the event. The functions System and Data each add one value from the part of the
// same name. System takes the path of an attribute in the form "Element_Attribute", such as "Provider_Name".
func (p *XMLParser) addAttribute(element, attribute, value []byte) {
	switch {
	case len(value) == 0 || len(attribute) == 0 || string(attribute) == "xmlns":
	case p.part == partSystem:
		p.scratch = append(append(append(p.scratch[:0], element...), '_'), attribute...)
		pathLength := len(p.scratch)
		p.scratch = xmltext.AppendUnescaped(p.scratch, value)
		System(p.event, unsafeString(p.scratch[:pathLength]), unsafeString(p.scratch[pathLength:]))
	case p.part != partData: // the attributes of other parts are ignored
	// In <Data Name="User">, the attribute names the value.
	case string(attribute) == "Name" && bytes.HasSuffix(element, []byte("Data")) && p.depth > partDepth:
		p.name = value
	default:
		p.scratch = xmltext.AppendUnescaped(p.scratch[:0], value)
		Data(p.event, unsafeString(attribute), unsafeString(p.scratch))
	}
}

// endElement closes an element, and adds its text to the event unless it has children.
func (p *XMLParser) endElement() {
	name, value := unsafeString(p.name), unsafeString(p.value)
	p.name = nil
	p.depth--
	if name == "" || len(bytes.TrimSpace(p.value)) == 0 {
		return
	}
	switch {
	case p.part == partSystem:
		System(p.event, name, value)
	case p.part == partData:
		Data(p.event, name, value)
	case p.part == partRendering && name == "Message":
		p.event.Str(event.Message, value)
	}
}

// unsafeString returns b as a string without copying. Events copy the text that they are given.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }
