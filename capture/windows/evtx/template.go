package evtx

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

const (
	maxElementDepth = 32
	// These limit the size of one chunk's compiled templates. A small chunk could otherwise expand greatly, by
	// referring to one long name many times.
	maxLiteralBytes = 4 << 20
	maxSegments     = 1 << 16
)

// span is a range of a slice.
type span struct{ from, to int }

// segment is a piece of a compiled template: literal XML, followed by one of the record's values. A template is XML
// with placeholders, which each event record fills with its own values.
type segment struct {
	literal     span // in Decoder.literals
	valueIndex  int  // noValue in the last segment
	inAttribute bool
}

const noValue = -1

// compiler converts binary XML to segments. It sets broken at the first error.
type compiler struct {
	*Decoder
	at, end      int // read position and end, as offsets in Decoder.chunk, the current block of the EVTX file
	inTemplate   bool
	broken       bool
	literalStart int // where the current segment begins in Decoder.literals
	inAttribute  bool
	depth        int
	openNames    [maxElementDepth]span // names of the open elements, in Decoder.literals
}

// compile converts the binary XML between two offsets, and returns its range of d.segments. inTemplate is true for the
// body of a template.
func (d *Decoder) compile(at, end int, inTemplate bool) (span, error) {
	c := compiler{Decoder: d, at: at, end: end, inTemplate: inTemplate, literalStart: len(d.literals)}
	first := len(d.segments)
	for c.at < c.end && d.chunk[c.at] != tokenEndOfStream && !c.broken {
		if len(d.literals) > maxLiteralBytes || len(d.segments) > maxSegments {
			return span{}, errBroken
		}
		c.compileToken()
	}
	if c.broken || c.depth > 0 {
		return span{}, errBroken
	}
	c.endSegment(noValue)
	return span{first, len(d.segments)}, nil
}

func (c *compiler) compileToken() {
	token := c.take(1)[0]
	switch token &^ tokenMore {
	case tokenOpenStartTag:
		c.openElement(token&tokenMore != 0)
	case tokenAttribute:
		c.closeAttribute()
		c.write(" ")
		c.writeText(c.readName())
		c.write(`="`)
		c.inAttribute = true
	case tokenCloseStartTag:
		c.closeAttribute()
		c.write(">")
	case tokenCloseEmptyTag:
		c.closeAttribute()
		c.popElement()
		c.write("/>")
	case tokenEndTag:
		name := c.popElement()
		c.write("</")
		c.literals = append(c.literals, c.literals[name.from:name.to]...)
		c.write(">")
	case tokenText:
		c.take(1) // the type, which is always text
		c.writeText(c.readText())
	case tokenCData:
		c.writeText(c.readText())
	case tokenCharRef:
		c.writeText(c.take(2))
	case tokenEntity:
		c.write("&")
		c.writeText(c.readName())
		c.write(";")
	case tokenPITarget:
		c.readName()
	case tokenPIData:
		c.readText()
	case tokenSubstitution, tokenOptionalSubstitution:
		c.endSegment(c.readNumber(2))
		c.take(1) // skip the value's type, which the record also gives
	case tokenFragment:
		c.take(3) // the version and flags
	default:
		c.broken = true
	}
}

// openElement compiles the beginning of a start tag.
func (c *compiler) openElement(hasAttributes bool) {
	if c.depth == maxElementDepth {
		c.broken = true
		return
	}
	// Only the elements of a template have a dependency ID.
	if c.inTemplate {
		c.take(2)
	}
	c.take(4) // the length of the element
	c.write("<")
	nameStart := len(c.literals)
	c.writeText(c.readName())
	c.openNames[c.depth] = span{nameStart, len(c.literals)}
	c.depth++
	if hasAttributes {
		c.take(4) // the length of the attributes
	}
}

// popElement ends the innermost element and returns its name.
func (c *compiler) popElement() span {
	if c.depth == 0 {
		c.broken = true
		return span{}
	}
	c.depth--
	return c.openNames[c.depth]
}

func (c *compiler) closeAttribute() {
	if c.inAttribute {
		c.write(`"`)
	}
	c.inAttribute = false
}

func (c *compiler) endSegment(valueIndex int) {
	literal := span{c.literalStart, len(c.literals)}
	c.segments = append(c.segments, segment{literal: literal, valueIndex: valueIndex, inAttribute: c.inAttribute})
	c.literalStart = len(c.literals)
}

func (c *compiler) write(markup string) { c.literals = append(c.literals, markup...) }

func (c *compiler) writeText(utf16 []byte) {
	c.literals = appendUTF16(c.literals, utf16, c.inAttribute)
}

// take consumes n bytes. It returns nil if there are fewer.
func (c *compiler) take(n int) []byte {
	if n > c.end-c.at {
		c.broken = true
		return nil
	}
	c.at += n
	return c.chunk[c.at-n : c.at]
}

func (c *compiler) readNumber(size int) int { return int(littleEndianUint(c.take(size))) }

// readText reads UTF-16 text that is preceded by its length in units.
func (c *compiler) readText() []byte { return c.take(2 * c.readNumber(2)) }

// readName reads the offset of a name's definition and returns the name. At a name's first use, the definition
// directly follows the offset, and is skipped.
func (c *compiler) readName() []byte {
	const headerSize = 8 // the definition's header, which ends with the name's length in UTF-16 units
	definition := c.readNumber(4)
	if !fits(definition, headerSize, chunkSize) {
		c.broken = true
		return nil
	}
	size := 2 * c.u16(definition+headerSize-2)
	if !fits(definition+headerSize, size, chunkSize) {
		c.broken = true
		return nil
	}
	if definition == c.at {
		c.take(headerSize + size + 2) // the name ends with a two-byte NUL
	}
	return c.chunk[definition+headerSize:][:size]
}
