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

// Tag identifies the kind of content in a part of a record. A relay, which is a site that forwards records to its
// parent, can use the tag to withhold a part without reading it.
type Tag uint8

// Tags of parts.
const (
	TagEvent   Tag = 1 // the event itself; never withheld on its own
	TagParties Tag = 2 // the parties involved: addresses, accounts, excerpts
)

// tagWithheld marks a part that has been replaced by its hash.
const tagWithheld = 0x80

// salted reports whether parts with this tag begin with a random salt. Without it, the holder of a hash could recover
// an address by trying all of them.
func (t Tag) salted() bool { return t != TagEvent }

// Part is a section of a record that can be withheld as a unit.
type Part struct {
	Tag      Tag
	Data     []byte // without the salt
	salt     []byte
	withheld *Hash // set when only the hash is left
}

// Withheld reports whether a relay has replaced the content with its hash.
func (p *Part) Withheld() bool { return p.withheld != nil }

// digest returns the hash of the part's salt and content.
func (p *Part) digest() Hash {
	if p.withheld != nil {
		return *p.withheld
	}
	if len(p.salt) == 0 {
		return gmcrypto.SM3(p.Data)
	}
	return gmcrypto.SM3(p.salt, p.Data)
}

// Record is one event, as its origin recorded it. The origin is the site at which the event happened. It links its
// records into a hash chain, against which other sites verify them.
type Record struct {
	ID    ID
	At    int64  // event time, ns since 1970 UTC, by the origin's clock
	Level uint8  // severity from 1 to 4 (highest); 0 if the type has none
	Type  string // format of the parts, e.g. "alert"; relays forward unknown types
	Parts []Part
}

// Payload returns the concatenated content of all parts that were not withheld.
func (r *Record) Payload() []byte {
	if len(r.Parts) == 1 {
		return r.Parts[0].Data
	}
	return r.AppendPayload(nil)
}

// AppendPayload appends the result of [Record.Payload] to b.
func (r *Record) AppendPayload(b []byte) []byte {
	for i := range r.Parts {
		b = append(b, r.Parts[i].Data...)
	}
	return b
}

// Check returns an error if the record is malformed or exceeds a limit. It is called before records are combined into a
// batch, so that only the invalid record is refused.
func (r *Record) Check() error {
	size := 0
	for i := range r.Parts {
		// Tags must be nonzero, below tagWithheld, and strictly ascending.
		t := r.Parts[i].Tag
		inRange := t != 0 && t < tagWithheld
		ascending := i == 0 || t > r.Parts[i-1].Tag
		if !inRange || !ascending {
			return fmt.Errorf("record %s: part %d: tag %d is out of order or unknown", r.ID, i, t)
		}
		size += len(r.Parts[i].Data)
	}
	switch {
	case r.ID == ID{}:
		return fmt.Errorf("record of type %q: it has no id", r.Type)
	case r.Type == "" || len(r.Type) > wire.RecordTypeBytesMax || !utf8.ValidString(r.Type):
		return fmt.Errorf("record %s: type of %d bytes, want 1 to %d of UTF-8", r.ID, len(r.Type),
			wire.RecordTypeBytesMax)
	case len(r.Parts) == 0 || len(r.Parts) > PartsMax:
		return fmt.Errorf("record %s: %d parts, want 1 to %d", r.ID, len(r.Parts), PartsMax)
	case size > RecordBytesMax:
		return fmt.Errorf("record %s: %d bytes, at most %d", r.ID, size, RecordBytesMax)
	case r.Level > 4:
		return fmt.Errorf("record %s: level %d, at most 4", r.ID, r.Level)
	}
	return nil
}

// appendHeader appends the fields that go into the record's hash as they are, unlike the parts, which are represented
// by their digests. The fields are the ID (16 bytes), the event time (int64), the level (1 byte), the type (with a
// 1-byte length), and one tag per part.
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

// appendTo appends the record in batch format: the ID (16 bytes), the event time (int64), the level (1 byte), the type
// (with a 1-byte length), and the number of parts (1 byte). Each part follows as its tag, a uint32 length and the
// content. A withheld part has the highest bit of its tag set, and its hash in place of the length and content.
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

// readRecord decodes the output of appendTo into out, whose content aliases the reader's bytes. The record's parts are
// appended to parts, which is returned.
func readRecord(r *reader, out *Record, parts []Part) []Part {
	// The string passed to each read method names the field in error messages.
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
				p.salt = p.Data[:saltBytes:saltBytes]
				p.Data = p.Data[saltBytes:]
			}
		}
		parts = append(parts, p)
	}
	out.Parts = parts[from:len(parts):len(parts)]
	return parts
}

// Withhold replaces the content of the part with this tag by its hash. The record can still be verified against the
// chain, and so can the part if it is disclosed later.
func (r *Record) Withhold(tag Tag) {
	for i := range r.Parts {
		if p := &r.Parts[i]; p.Tag == tag && p.withheld == nil {
			digest := p.digest()
			*p = Part{Tag: tag, withheld: &digest}
		}
	}
}
