package evtx

import (
	"bytes"
	"encoding/binary"
	"errors"
)

// These limits bound the work for one record.
const (
	maxRenderSteps   = 1 << 16
	maxFragmentDepth = 8 // values that hold binary XML, within such values
	maxXMLBytes      = 1 << 20
)

var errBroken = errors.New("broken binary XML")

// Decoder converts the records of a chunk (one block of an EVTX file) to XML. It reuses its buffers, and belongs to one
// goroutine.
type Decoder struct {
	chunk  []byte // all offsets count from its start
	buffer []byte // holds a chunk that has to be read or padded

	// A template is XML with placeholders (substitutions), which each record fills with its own values. It is compiled
	// to a range of segments, each of which is a range of literals followed by one value. The key of templates is the
	// offset of the template's definition.
	templates map[int]span
	segments  []segment
	literals  []byte

	xml       []byte
	values    []value // a stack, with the values of each template that is being rendered
	stepsLeft int
}

// NewDecoder returns a Decoder.
func NewDecoder() *Decoder {
	return &Decoder{buffer: make([]byte, chunkSize), templates: map[int]span{}}
}

// value locates the value that fills a substitution.
type value struct {
	kind     byte
	at, size int
}

func (d *Decoder) u16(at int) int    { return int(binary.LittleEndian.Uint16(d.chunk[at:])) }
func (d *Decoder) u32(at int) int    { return int(binary.LittleEndian.Uint32(d.chunk[at:])) }
func (d *Decoder) u64(at int) uint64 { return binary.LittleEndian.Uint64(d.chunk[at:]) }

// fits reports whether the n bytes at an offset lie before end.
func fits(at, n, end int) bool { return at >= 0 && n >= 0 && n <= end-at }

func (d *Decoder) forgetTemplates() {
	clear(d.templates)
	d.segments = d.segments[:0]
	d.literals = d.literals[:0]
}

// renderRecord converts the binary XML of a record. The result is valid until the next call.
func (d *Decoder) renderRecord(at, end int) ([]byte, error) {
	d.xml = d.xml[:0]
	d.values = d.values[:0]
	d.stepsLeft = maxRenderSteps
	if err := d.renderFragment(at, end, 0); err != nil {
		return nil, err
	}
	if !bytes.HasPrefix(d.xml, []byte("<Event")) {
		return nil, errBroken
	}
	return d.xml, nil
}

// renderFragment appends a fragment of binary XML, which is either a use of a template or a plain element.
func (d *Decoder) renderFragment(at, end, depth int) error {
	if depth > maxFragmentDepth {
		return errBroken
	}
	const fragmentHeaderSize = 4
	if at < end && d.chunk[at] == tokenFragment {
		at += fragmentHeaderSize
	}
	if at < end && d.chunk[at] == tokenTemplate {
		return d.renderTemplate(at, end, depth)
	}
	// A plain element is compiled at every use, so its size counts against the limit on steps.
	d.stepsLeft -= max(0, end-at) / 2
	element, err := d.compile(at, end, false /* inTemplate */)
	if err != nil {
		return err
	}
	return d.renderSegments(element, nil, depth)
}

// renderTemplate appends one use of a template. That consists of the offset of the template's definition, the
// definition itself at its first use, and the values for the substitutions.
func (d *Decoder) renderTemplate(at, end, depth int) error {
	const (
		instanceSize = 10 // the token, an unused byte, the template's ID and the offset of its definition
		headerSize   = 24 // of a definition: the offset of the next one, a GUID and the length
	)
	if !fits(at, instanceSize, end) {
		return errBroken
	}
	at += instanceSize
	definition := d.u32(at - 4)
	if !fits(definition, headerSize, chunkSize) {
		return errBroken
	}
	body := definition + headerSize
	size := d.u32(body - 4)
	if !fits(body, size, chunkSize) {
		return errBroken
	}
	if definition == at { // the definition is stored here, so the values follow it
		at = body + size
	}
	template, isCompiled := d.templates[definition]
	if !isCompiled {
		var err error
		template, err = d.compile(body, body+size, true /* inTemplate */)
		if err != nil {
			return err
		}
		d.templates[definition] = template
	}
	outerValues := len(d.values)
	if err := d.pushValues(at, end); err != nil {
		return err
	}
	err := d.renderSegments(template, d.values[outerValues:], depth)
	d.values = d.values[:outerValues]
	return err
}

// pushValues locates a template's values. Their number is followed by the size and type of each, and then by their
// data.
func (d *Decoder) pushValues(at, end int) error {
	const countSize, descriptorSize = 4, 4
	if !fits(at, countSize, end) {
		return errBroken
	}
	count := d.u32(at)
	at += countSize
	if count < 0 || count > (end-at)/descriptorSize {
		return errBroken
	}
	d.stepsLeft -= count
	data := at + count*descriptorSize
	for range count {
		size := d.u16(at)
		d.values = append(d.values, value{kind: d.chunk[at+2], at: data, size: size})
		at += descriptorSize
		data += size
	}
	if data > end {
		return errBroken
	}
	return nil
}

func (d *Decoder) renderSegments(template span, values []value, depth int) error {
	for _, s := range d.segments[template.from:template.to] {
		d.stepsLeft--
		if d.stepsLeft < 0 || len(d.xml) > maxXMLBytes {
			return errBroken
		}
		d.xml = append(d.xml, d.literals[s.literal.from:s.literal.to]...)
		if s.valueIndex == noValue || s.valueIndex >= len(values) {
			continue
		}
		v := values[s.valueIndex]
		data := d.chunk[v.at : v.at+v.size]
		switch {
		case v.kind == kindBinaryXML:
			if err := d.renderFragment(v.at, v.at+v.size, depth+1); err != nil {
				return err
			}
		case v.kind&kindList != 0:
			d.renderList(v.kind&^kindList, data, s.inAttribute)
		default:
			d.xml = appendValue(d.xml, v.kind, data, s.inAttribute)
		}
	}
	return nil
}

// renderList appends a list as Windows does, by repeating the enclosing element for each item.
func (d *Decoder) renderList(kind byte, data []byte, inAttribute bool) {
	startTag := d.xml[max(0, bytes.LastIndexByte(d.xml, '<')):]
	nameEnd := bytes.IndexAny(startTag, " >")
	for len(data) > 0 && len(d.xml) <= maxXMLBytes {
		size := itemSize(kind, data)
		d.xml = appendValue(d.xml, kind, data[:size], inAttribute)
		data = data[size:]
		switch {
		case len(data) == 0:
		case inAttribute || nameEnd < 1:
			d.xml = append(d.xml, ',')
		default:
			d.xml = append(d.xml, "</"...)
			d.xml = append(d.xml, startTag[1:nameEnd]...)
			d.xml = append(d.xml, '>')
			d.xml = append(d.xml, startTag...)
		}
	}
}
