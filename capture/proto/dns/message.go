package dns

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
)

const (
	headerBytes   = 12
	nameBytesMax  = 1024
	jumpsMax      = 128
	recordsMax    = 1024 // records stored per section
	questionsMax  = 64
	textBytesMax  = 4096      // size of the text form of record data
	arenaBytesMax = 256 << 10 // names and texts stored per message

	minQuestionBytes = 5  // the root name, type and class
	recordFixedBytes = 10 // type, class, TTL and data length, which follow the name
	minRecordBytes   = 1 + recordFixedBytes
	classInternet    = 1
)

// Record types that the parser decodes or names.
const (
	TypeA     = 1
	TypeNS    = 2
	TypeCNAME = 5
	TypeSOA   = 6
	TypeNULL  = 10
	TypePTR   = 12
	TypeMX    = 15
	TypeTXT   = 16
	TypeAAAA  = 28
	TypeSRV   = 33
	TypeDNAME = 39
	TypeOPT   = 41
	TypeSVCB  = 64
	TypeHTTPS = 65
	TypeANY   = 255
)

// Errors of Parse.
var (
	ErrShort     = errors.New("message ends early")
	ErrQuestions = errors.New("questions cannot be read")
)

// parser walks one message.
type parser struct {
	msg   []byte
	arena []byte // backing storage of names and texts
	// These record the anomalies found while parsing. malformations holds those defects that are used to attack the
	// parsers of resolvers and servers; they are stored in the Message.
	pointerLoop, nameTooLong, tooManyLabels bool
	malformations                           malformations
	sectionAnomaly                          string // the anomaly of the section that could not be read
}

// Parse parses a message. The Raw field of each record aliases b, and so does Data if the record has no text form.
// Nothing else aliases b.
//
// anomalies holds the names that rules match with app-layer-event. An error means that the header or the questions
// could not be parsed.
func (m *Message) Parse(b []byte) (anomalies []string, err error) {
	if len(b) < headerBytes {
		return nil, fmt.Errorf("reading header: %w: %d bytes", ErrShort, len(b))
	}
	*m = Message{}
	m.MsgID = binary.BigEndian.Uint16(b)
	m.Flags = binary.BigEndian.Uint16(b[2:])
	m.Response = m.Flags&0x8000 != 0
	m.Opcode = uint8(m.Flags >> 11 & 15)
	m.RCode = m.Flags & 15
	p := parser{msg: b, arena: make([]byte, 0, min(len(b)+64, 2048))}
	off, err := p.readQuestions(m, int(binary.BigEndian.Uint16(b[4:])))
	if err != nil {
		return nil, err
	}
	sections := [3]*[]Record{&m.Answers, &m.Authorities, &m.Additionals}
	for i, s := range sections {
		// The header holds the record counts of the three sections from offset 6.
		n := int(binary.BigEndian.Uint16(b[6+2*i:]))
		off, err = p.readRecords(s, off, n)
		if err != nil {
			p.sectionAnomaly = [3]string{"malformed_data", "invalid_authorities", "invalid_additionals"}[i]
			break
		}
	}
	for i := range m.Additionals {
		if r := &m.Additionals[i]; r.Type == TypeOPT {
			m.RCode |= uint16(r.TTL>>24) << 4 // the top byte of the TTL extends the response code: RFC 6891 6.1.3
		}
	}
	m.malformations = p.malformationsOf(m)
	return p.anomalies(m), nil
}

func (p *parser) anomalies(m *Message) []string {
	var list []string
	if p.tooManyLabels {
		list = append(list, "too_many_labels")
	}
	if p.sectionAnomaly != "" {
		list = append(list, p.sectionAnomaly)
	}
	// This is the reserved Z bit.
	if m.Flags&0x0040 != 0 {
		list = append(list, "z_flag_set")
	}
	if m.Opcode >= 7 {
		list = append(list, "invalid_opcode")
	}
	if p.pointerLoop {
		list = append(list, "infinite_loop")
	}
	if p.nameTooLong {
		list = append(list, "name_too_long")
	}
	return list
}

func (p *parser) readQuestions(m *Message, n int) (int, error) {
	off := headerBytes
	if n > 0 {
		m.Questions = make([]Question, 0, min(n, questionsMax, len(p.msg)/minQuestionBytes+1))
	}
	for i := range n {
		name, next, ok := p.readName(off)
		if !ok || next+4 > len(p.msg) {
			return off, fmt.Errorf("%w: question %d at byte %d", ErrQuestions, i, off)
		}
		if len(m.Questions) < questionsMax {
			m.Questions = append(m.Questions, Question{
				Name: name, Type: binary.BigEndian.Uint16(p.msg[next:]), Class: binary.BigEndian.Uint16(p.msg[next+2:]),
			})
		}
		off = next + 4
	}
	return off, nil
}

func (p *parser) readRecords(section *[]Record, off, n int) (int, error) {
	if n > 0 && *section == nil {
		*section = make([]Record, 0, min(n, recordsMax, (len(p.msg)-off)/minRecordBytes+1))
	}
	for range n {
		name, next, ok := p.readName(off)
		if !ok || next+recordFixedBytes > len(p.msg) {
			return off, ErrShort
		}
		r := Record{
			Name: name, Type: binary.BigEndian.Uint16(p.msg[next:]), Class: binary.BigEndian.Uint16(p.msg[next+2:]),
			TTL: binary.BigEndian.Uint32(p.msg[next+4:]),
		}
		size := int(binary.BigEndian.Uint16(p.msg[next+8:]))
		next += recordFixedBytes
		if next+size > len(p.msg) {
			return off, ErrShort
		}
		r.Raw = p.msg[next : next+size]
		if len(*section) < recordsMax && len(p.arena) < arenaBytesMax {
			r.Data = p.recordText(&r, next)
			p.checkRecord(&r, next)
			*section = append(*section, r)
		}
		off = next + size
	}
	return off, nil
}

// readName reads the name at off, following compression pointers, and appends its dotted form to p.arena. It returns
// the name, the offset after it in the message, and whether it could be read.
//
// A name that loops or exceeds nameBytesMax is cut short and recorded as an anomaly, but still counts as read. A length
// byte with both high bits set begins a pointer, and one with only one of them set is invalid.
func (p *parser) readName(off int) ([]byte, int, bool) {
	start := len(p.arena)
	endInMessage := -1 // set at the first pointer or at the final zero byte
	jumps := 0
	for {
		if off >= len(p.msg) {
			return nil, 0, false
		}
		lengthByte := int(p.msg[off])
		switch {
		case lengthByte == 0:
			if endInMessage < 0 {
				endInMessage = off + 1
			}
			// nameTextMax is the limit of RFC 1035, which is lower than this parser's own.
			if len(p.arena)-start > nameTextMax {
				p.malformations |= malformedName
			}
			return p.arena[start:len(p.arena):len(p.arena)], endInMessage, true
		case lengthByte&0xc0 == 0xc0:
			if off+1 >= len(p.msg) {
				return nil, 0, false
			}
			if endInMessage < 0 {
				endInMessage = off + 2
			}
			jumps++
			if jumps > jumpsMax {
				p.pointerLoop = true
				// If the looping name has any labels, it also counts as having too many.
				p.tooManyLabels = p.tooManyLabels || len(p.arena) > start
				return p.arena[start:len(p.arena):len(p.arena)], endInMessage, true
			}
			off = lengthByte&0x3f<<8 | int(p.msg[off+1])
			if off < headerBytes {
				p.malformations |= malformedPointer
			}
		case lengthByte&0xc0 != 0:
			return nil, 0, false
		default:
			if off+1+lengthByte > len(p.msg) {
				return nil, 0, false
			}
			if len(p.arena)-start+lengthByte+1 > nameBytesMax {
				p.nameTooLong = true
				if endInMessage < 0 {
					endInMessage = p.skipName(off)
				}
				return p.arena[start:len(p.arena):len(p.arena)], endInMessage, endInMessage > 0
			}
			if len(p.arena) > start {
				p.arena = append(p.arena, '.')
			}
			p.arena = append(p.arena, p.msg[off+1:off+1+lengthByte]...)
			off += 1 + lengthByte
		}
	}
}

// skipName returns the end of the name at off without storing it, or -1 if the name does not end.
func (p *parser) skipName(off int) int {
	for off < len(p.msg) {
		lengthByte := int(p.msg[off])
		switch {
		case lengthByte == 0:
			return off + 1
		case lengthByte&0xc0 == 0xc0:
			return off + 2
		case lengthByte&0xc0 != 0:
			return -1
		}
		off += 1 + lengthByte
	}
	return -1
}

// recordText returns the text form of the record data at off. It returns the raw data if the type has no text form or
// the data is malformed.
func (p *parser) recordText(r *Record, off int) []byte {
	start := len(p.arena)
	result := func() []byte { return p.arena[start:len(p.arena):len(p.arena)] }
	appendNumber := func(n uint64) { p.arena = strconv.AppendUint(p.arena, n, 10) }
	switch {
	case r.Type == TypeA && len(r.Raw) == 4:
		p.arena = netip.AddrFrom4([4]byte(r.Raw)).AppendTo(p.arena)
		return result()
	case r.Type == TypeAAAA && len(r.Raw) == 16:
		p.arena = netip.AddrFrom16([16]byte(r.Raw)).AppendTo(p.arena)
		return result()
	case r.Type == TypeNS || r.Type == TypeCNAME || r.Type == TypePTR || r.Type == TypeDNAME:
		if n, _, ok := p.readName(off); ok {
			return n
		}
	// The text of an MX record omits the two-byte preference.
	case r.Type == TypeMX && len(r.Raw) > 2:
		if n, _, ok := p.readName(off + 2); ok {
			return n
		}
	// The text is "priority weight port target". readName appends the target to the arena.
	case r.Type == TypeSRV && len(r.Raw) > 6:
		appendNumber(uint64(binary.BigEndian.Uint16(r.Raw)))
		p.arena = append(p.arena, ' ')
		appendNumber(uint64(binary.BigEndian.Uint16(r.Raw[2:])))
		p.arena = append(p.arena, ' ')
		appendNumber(uint64(binary.BigEndian.Uint16(r.Raw[4:])))
		p.arena = append(p.arena, ' ')
		if _, _, ok := p.readName(off + 6); ok {
			return result()
		}
	case r.Type == TypeSOA:
		if text, ok := p.soaText(off); ok {
			return text
		}
	case r.Type == TypeTXT:
		for b := r.Raw; len(b) > 0 && len(p.arena)-start < textBytesMax; {
			n := min(int(b[0]), len(b)-1)
			p.arena = append(p.arena, b[1:1+n]...)
			b = b[1+n:]
		}
		return result()
	}
	p.arena = p.arena[:start]
	return r.Raw
}

// soaText appends the text of an SOA record to the arena, and returns it: "mname rname serial refresh retry expire
// minimum".
func (p *parser) soaText(off int) ([]byte, bool) {
	at := len(p.arena)
	_, next, ok := p.readName(off)
	if !ok {
		return nil, false
	}
	p.arena = append(p.arena, ' ')
	_, next, ok = p.readName(next)
	if !ok || next+20 > len(p.msg) {
		return nil, false
	}
	for i := range 5 {
		p.arena = append(p.arena, ' ')
		p.arena = strconv.AppendUint(p.arena, uint64(binary.BigEndian.Uint32(p.msg[next+4*i:])), 10)
	}
	return p.arena[at:len(p.arena):len(p.arena)], true
}

// isPlausible reports whether b looks like a DNS message. strict requests more checks, for traffic on ports other than
// the standard one.
func isPlausible(b []byte, strict bool) bool {
	if len(b) < headerBytes {
		return false
	}
	flags := binary.BigEndian.Uint16(b[2:])
	questions := int(binary.BigEndian.Uint16(b[4:]))
	answers := int(binary.BigEndian.Uint16(b[6:]))
	authorities := int(binary.BigEndian.Uint16(b[8:]))
	additionals := int(binary.BigEndian.Uint16(b[10:]))
	recordCount := answers + authorities + additionals
	// lenient servers answer a query whose single extra record is missing
	if !strict && questions == 1 && recordCount == 1 {
		recordCount = 0
	}
	if minQuestionBytes*questions+minRecordBytes*recordCount > len(b)-headerBytes {
		return false
	}
	p := parser{msg: b}
	var m Message
	off, err := p.readQuestions(&m, min(questions, questionsMax))
	if err != nil || p.pointerLoop || p.nameTooLong {
		return false
	}
	if !strict {
		return questions+answers+authorities+additionals > 0
	}
	// Require one question, a clear Z bit and an opcode up to UPDATE. A query must have no answers and no error code.
	const opcodeUpdate, classAny = 5, 255
	isQuery := flags&0x8000 == 0
	opcode := (flags >> 11) & 15
	hasZBit := flags&0x0040 != 0
	rcode := flags & 15
	if questions != 1 || hasZBit || opcode > opcodeUpdate {
		return false
	}
	if isQuery && (answers > 0 || rcode != 0) {
		return false
	}
	q := m.Questions[0]
	usualClass := q.Class == classInternet || q.Class == classAny
	if !usualClass || q.Type == 0 || !printable(q.Name) {
		return false
	}
	var list []Record
	off, err = p.readRecords(&list, off, answers+authorities+additionals)
	return err == nil && off == len(b)
}

func printable(b []byte) bool {
	for _, c := range b {
		if c <= ' ' || c >= 0x7f {
			return false
		}
	}
	return len(b) > 0
}
