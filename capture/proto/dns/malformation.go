package dns

import "encoding/binary"

// malformations is a set of the message defects that are used to attack the parsers of resolvers and servers. They
// become anomalies of the transaction. A message that is merely truncated has none.
type malformations uint8

// The bits are in the order of malformationNames.
const (
	malformedName    malformations = 1 << iota // a name that expands beyond 255 bytes
	malformedPointer                           // a compression pointer into the header, or a pointer loop
	malformedOverrun                           // a name or text that does not end within its record
	malformedAddress                           // an A or AAAA record of the wrong size
	// a key or signature that nearly fills a message, so that its size plus that of its name overflows 16 bits
	malformedSignature
	malformedTKEY // a TKEY query without its TKEY record
	// so many NSEC3 iterations that they only serve to exhaust a validator
	malformedIterations
	// an EDNS option that does not end within its record; faulty devices send these too
	malformedOption
)

var malformationNames = [...]string{
	"name_over_255", "invalid_pointer", "record_overrun", "invalid_address_length",
	"oversized_signature", "tkey_missing", "excessive_iterations", "invalid_option",
}

const (
	typeSIG    = 24
	typeKEY    = 25
	typeRRSIG  = 46
	typeNSEC   = 47
	typeDNSKEY = 48
	typeNSEC3  = 50
	typeTKEY   = 249

	nameTextMax       = 253      // 255 bytes on the wire: RFC 1035 3.1
	signatureBytesMax = 32 << 10 // 4096-bit RSA needs only 512
	signerOffset      = 18       // offset of the signer's name in a signature record
	iterationsMax     = 2500     // RFC 5155 10.3
)

// checkRecord records the malformations of a record whose data begins at off.
func (p *parser) checkRecord(r *Record, off int) {
	size := len(r.Raw)
	if size == 0 { // legal in an update that deletes records
		return
	}
	withinRecord := true
	switch r.Type {
	case TypeA, TypeAAAA:
		addressBytes := 4
		if r.Type == TypeAAAA {
			addressBytes = 16
		}
		if r.Class == classInternet && size != addressBytes {
			p.malformations |= malformedAddress
		}
	case TypeNS, TypeCNAME, TypePTR, TypeDNAME:
		withinRecord = p.nameFits(off, off+size)
	case TypeMX:
		withinRecord = p.nameFits(off+2, off+size) // after the preference
	case TypeSRV:
		withinRecord = p.nameFits(off+6, off+size) // after priority, weight and port
	case TypeSOA:
		// Two names are followed by five 32-bit numbers.
		withinRecord = p.nameFits(off, off+size) && p.nameFits(p.skipName(off), off+size-20)
	case typeSIG, typeRRSIG, typeKEY, typeDNSKEY:
		if size > signatureBytesMax {
			p.malformations |= malformedSignature
		}
		if r.Type == typeSIG || r.Type == typeRRSIG {
			withinRecord = p.checkUndecodedName(off+signerOffset, off+size)
		}
	case typeNSEC:
		withinRecord = p.checkUndecodedName(off, off+size)
	case typeNSEC3:
		// The number of iterations follows one byte each of algorithm and flags.
		if size >= 4 && binary.BigEndian.Uint16(r.Raw[2:]) > iterationsMax {
			p.malformations |= malformedIterations
		}
	case TypeTXT:
		// The data is a sequence of strings, each preceded by its length in one byte.
		at := 0
		for at < size {
			at += 1 + int(r.Raw[at])
		}
		withinRecord = at == size
	case TypeOPT:
		at := 0
		// Each option has a two-byte code and a two-byte length.
		for at+4 <= size {
			at += 4 + int(binary.BigEndian.Uint16(r.Raw[at+2:]))
		}
		if at > size {
			p.malformations |= malformedOption
		}
	}
	if !withinRecord {
		p.malformations |= malformedOverrun
	}
}

// nameFits reports whether the name that starts at off ends at or before end. If the name ends with a compression
// pointer, the pointer's target must lie within the message. nameFits does not follow pointers; recordText does that
// when it formats the record.
func (p *parser) nameFits(off, end int) bool {
	for off < end {
		switch c := int(p.msg[off]); {
		case c == 0:
			return true
		// The two high bits mark a compression pointer with a 14-bit offset.
		case c&0xc0 == 0xc0:
			if off+2 > end {
				return false
			}
			target := (c&0x3f)<<8 | int(p.msg[off+1])
			return target < len(p.msg)
		// The label types with only one of the two high bits are not valid.
		case c&0xc0 != 0:
			return false
		default:
			off += 1 + c
		}
	}
	return false
}

// checkUndecodedName checks a name that recordText never decodes, and returns the result of nameFits. It also follows
// the name's pointers, and records a malformation if a pointer is invalid or the name is too long.
//
// Decoding the name instead would set p.pointerLoop or p.nameTooLong, which would add to the anomalies that Parse
// returns. This function changes only p.malformations.
func (p *parser) checkUndecodedName(off, end int) bool {
	if !p.nameFits(off, end) {
		return false
	}
	textLength := -1 // of the dotted text; each label adds a dot, except the first
	jumps := 0
	for off+1 < len(p.msg) && p.msg[off] != 0 {
		c := int(p.msg[off])
		if c&0xc0 == 0xc0 {
			off = (c&0x3f)<<8 | int(p.msg[off+1])
			jumps++
			if off < headerBytes || jumps > jumpsMax {
				p.malformations |= malformedPointer
				break
			}
			continue
		}
		off += 1 + c
		textLength += 1 + c
		if textLength > nameTextMax {
			p.malformations |= malformedName
			break
		}
	}
	return true
}

// malformationsOf returns all malformations of a message after it was parsed.
func (p *parser) malformationsOf(m *Message) malformations {
	if p.pointerLoop {
		p.malformations |= malformedPointer
	}
	if p.nameTooLong {
		p.malformations |= malformedName
	}
	// A readable TKEY query that carries records, other than a lone OPT record, must have a TKEY record among them.
	isTKEYQuery := !m.Response && len(m.Questions) > 0 && m.Questions[0].Type == typeTKEY
	allSectionsRead := p.sectionAnomaly == ""
	if isTKEYQuery && allSectionsRead {
		carriesRecords := len(m.Answers)+len(m.Additionals) > 0 && !hasOnlyOPT(m)
		if carriesRecords && !hasType(m.Answers, typeTKEY) && !hasType(m.Additionals, typeTKEY) {
			p.malformations |= malformedTKEY
		}
	}
	return p.malformations
}

func hasType(list []Record, kind uint16) bool {
	for i := range list {
		if list[i].Type == kind {
			return true
		}
	}
	return false
}

// hasOnlyOPT reports whether m has no answers and an OPT record as its only additional record, as in a query from dig.
func hasOnlyOPT(m *Message) bool {
	return len(m.Answers) == 0 && len(m.Additionals) == 1 && m.Additionals[0].Type == TypeOPT
}
