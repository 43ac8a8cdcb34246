package journal

import (
	"encoding/binary"
	"fmt"
	"unicode/utf8"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
)

// Limits of one record.
const (
	PartsMax       = 8
	RecordBytesMax = wire.RecordPayloadBytesMax // all parts together
	saltBytes      = 16
)

// Tag says what a part tells, so that a relay can withhold it without reading it.
type Tag uint8

// The tags.
const (
	What Tag = 1 // what happened: never withheld alone
	Who  Tag = 2 // addresses, accounts, excerpts: whom it happened to
)

// tagWithheld marks a part of which only the hash is left.
const tagWithheld = 0x80

// salted tells whether parts of this tag begin with random bytes: whoever holds only the hash could otherwise try all addresses.
func (t Tag) salted() bool { return t != What }

// Part is what of a record may be withheld together.
type Part struct {
	Tag      Tag
	Data     []byte // without the random bytes
	salt     []byte
	withheld *Hash // set when only the hash is left
}

// Withheld tells whether a relay kept the content back.
func (p *Part) Withheld() bool { return p.withheld != nil }

// sum is the digest of the part's content with its random bytes.
func (p *Part) sum() Hash {
	if p.withheld != nil {
		return *p.withheld
	}
	if len(p.salt) == 0 {
		return gmcrypto.SM3(p.Data)
	}
	return gmcrypto.SM3(p.salt, p.Data)
}

// Record is one thing that happened, as its origin wrote it down.
type Record struct {
	ID    ID
	At    int64  // event time, ns since 1970 UTC, by the origin's clock
	Level uint8  // 0 where the type has none, otherwise 1 to 4, 4 the gravest
	Type  string // what the parts are, e.g. "alert"; relays pass types they do not know
	Parts []Part
}

// Payload is the content of all parts that were not withheld, one after the other.
func (r *Record) Payload() []byte {
	if len(r.Parts) == 1 {
		return r.Parts[0].Data
	}
	var b []byte
	for i := range r.Parts {
		b = append(b, r.Parts[i].Data...)
	}
	return b
}

// Check tells why a record cannot go into a ledger; it is asked before a batch is formed, so that a bad record is refused alone.
func (r *Record) Check() error {
	size := 0
	for i := range r.Parts {
		if t := r.Parts[i].Tag; t == 0 || t >= tagWithheld || i > 0 && t <= r.Parts[i-1].Tag {
			return fmt.Errorf("record %s: part %d: tag %d is out of order or unknown", r.ID, i, t)
		}
		size += len(r.Parts[i].Data)
	}
	switch {
	case r.ID == ID{}:
		return fmt.Errorf("record of type %q: it has no id", r.Type)
	case r.Type == "" || len(r.Type) > wire.RecordTypeBytesMax || !utf8.ValidString(r.Type):
		return fmt.Errorf("record %s: type of %d bytes, want 1 to %d of UTF-8", r.ID, len(r.Type), wire.RecordTypeBytesMax)
	case len(r.Parts) == 0 || len(r.Parts) > PartsMax:
		return fmt.Errorf("record %s: %d parts, want 1 to %d", r.ID, len(r.Parts), PartsMax)
	case size > RecordBytesMax:
		return fmt.Errorf("record %s: %d bytes, at most %d", r.ID, size, RecordBytesMax)
	case r.Level > 4:
		return fmt.Errorf("record %s: level %d, at most 4", r.ID, r.Level)
	}
	return nil
}

// appendHeader writes what is hashed in clear: id 16, event time i64, level u8, type str8, a tag a part.
func (r *Record) appendHeader(b []byte) []byte {
	b = append(b, r.ID[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(r.At))
	b = append(b, r.Level, byte(len(r.Type)))
	b = append(b, r.Type...)
	for i := range r.Parts {
		b = append(b, byte(r.Parts[i].Tag))
	}
	return b
}

// appendTo writes the record as it lies in a batch: id 16, event time i64, level u8, type str8, u8 parts, and for each part its tag and either
// u32 length and content, or, with the tag's highest bit set, the hash.
func (r *Record) appendTo(b []byte) []byte {
	b = append(b, r.ID[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(r.At))
	b = append(b, r.Level, byte(len(r.Type)))
	b = append(b, r.Type...)
	b = append(b, byte(len(r.Parts)))
	for i := range r.Parts {
		p := &r.Parts[i]
		if p.withheld != nil {
			b = append(b, byte(p.Tag)|tagWithheld)
			b = append(b, p.withheld[:]...)
			continue
		}
		b = append(b, byte(p.Tag))
		b = binary.BigEndian.AppendUint32(b, uint32(len(p.salt)+len(p.Data)))
		b = append(b, p.salt...)
		b = append(b, p.Data...)
	}
	return b
}

// readRecord reads what appendTo wrote; content aliases the reader's bytes. parts is where the record's parts are kept.
func readRecord(r *reader, out *Record, parts []Part) []Part {
	copy(out.ID[:], r.take(len(out.ID), "id"))
	out.At, out.Level = int64(r.u64("event time")), r.u8("level")
	out.Type = r.internedString(int(r.u8("type")))
	n := int(r.u8("parts"))
	if r.err == nil && n > PartsMax {
		r.fail("parts: %d, at most %d", n, PartsMax)
	}
	from := len(parts)
	for ; n > 0 && r.err == nil; n-- {
		tag := r.u8("tag")
		p := Part{Tag: Tag(tag &^ tagWithheld)}
		if tag&tagWithheld != 0 {
			p.withheld = new(Hash)
			copy(p.withheld[:], r.take(len(Hash{}), "hash"))
		} else {
			p.Data = r.take(int(r.u32("part length")), "part")
			if p.Tag.salted() && r.err == nil {
				if len(p.Data) < saltBytes {
					r.fail("part of %d bytes: it should begin with %d random ones", len(p.Data), saltBytes)
					break
				}
				p.salt, p.Data = p.Data[:saltBytes:saltBytes], p.Data[saltBytes:]
			}
		}
		parts = append(parts, p)
	}
	out.Parts = parts[from:len(parts):len(parts)]
	return parts
}

// Withhold replaces a part's content by its hash. The record's place in the chain stays proven, and so does the part when it is shown later.
func (r *Record) Withhold(tag Tag) {
	for i := range r.Parts {
		if p := &r.Parts[i]; p.Tag == tag && p.withheld == nil {
			sum := p.sum()
			*p = Part{Tag: tag, withheld: &sum}
		}
	}
}
