package migrate

import (
	"encoding/binary"
	"errors"
	"fmt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// This file converts records from format 1, the old storage format. Its output must never change, because sites that
// migrate with different releases must compute the same hashes.

// reader reads big-endian fields from a byte slice. After the first read past the end, all fields read as zero.
type reader struct {
	b   []byte
	off int
	err error
}

func (r *reader) readBytes(n int) []byte {
	if r.err == nil && (n < 0 || len(r.b)-r.off < n) {
		r.err = fmt.Errorf("%d bytes wanted at byte %d of %d", n, r.off, len(r.b))
	}
	if r.err != nil {
		return nil
	}
	r.off += n
	return r.b[r.off-n : r.off : r.off]
}

func (r *reader) readBigEndian(size int) (n uint64) {
	for _, b := range r.readBytes(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

// readText reads a string with a one-byte length prefix.
func (r *reader) readText() string { return string(r.readBytes(int(r.readBigEndian(1)))) }

// readStream reads the name of a stream, which is the hash chain of one origin site's records of one class in one
// epoch. An epoch is a generation of a site's chains; a restored site begins a new one.
func (r *reader) readStream() journal.Stream {
	return journal.Stream{
		Origin: identity.Site(r.readText()),
		Epoch:  uint32(r.readBigEndian(4)),
		Class:  wire.Class(r.readBigEndian(1)),
	}
}

func (r *reader) checkEnd() error {
	if r.err == nil && r.off != len(r.b) {
		r.err = fmt.Errorf("%d bytes left over at byte %d", len(r.b)-r.off, r.off)
	}
	return r.err
}

func appendText(b []byte, s string) []byte { return append(append(b, byte(len(s))), s...) }

// A stored record of format 1 has these fields, with their sizes in bytes:
//
// version (1, always the value 1), id (16), at (8), ingest (8), received (8), size (4), length of the type name (1),
// the type name, and then the encrypted payload.
const (
	offsetID       = 1
	offsetIngest   = offsetID + 16 + 8
	offsetReceived = offsetIngest + 8
)

// oldRecord is a record of format 1. at is the time of the event. ingest is when the origin site stored the record, and
// received is when it arrived at this site. kind is the record's type name.
type oldRecord struct {
	id                   journal.ID
	at, ingest, received int64
	kind                 string
	payload              []byte // encrypted in a stored record
}

func parseStored(b []byte) (o oldRecord, err error) {
	r := reader{b: b}
	if v := r.readBigEndian(1); r.err == nil && v != 1 {
		return o, fmt.Errorf("a stored record of version %d", v)
	}
	copy(o.id[:], r.readBytes(len(o.id)))
	o.at = int64(r.readBigEndian(8))
	o.ingest = int64(r.readBigEndian(8))
	o.received = int64(r.readBigEndian(8))
	// Skip the size.
	r.readBytes(4)
	o.kind = r.readText()
	o.payload = r.readBytes(len(b) - r.off)
	return o, r.err
}

// decrypt replaces the encrypted payload with its plaintext.
func (o *oldRecord) decrypt(s *gmcrypto.Sealer, stream journal.Stream) (err error) {
	aad := appendText(nil, string(stream.Origin))
	aad = append(aad, byte(stream.Class))
	aad = append(aad, o.id[:]...)
	o.payload, err = s.Open(nil, o.payload, aad)
	return err
}

// parseSpooled reads a record from the spool of format 1, the disk queue of records that wait to be stored. The spool
// encodes a record as a protobuf message, whose field numbers appear below.
func parseSpooled(b []byte) (o oldRecord, class wire.Class, err error) {
	err = eachField(b, func(f field) {
		switch f.number {
		case 1:
			copy(o.id[:], f.content)
		case 4:
			class = wire.Class(f.value)
		case 6:
			o.kind = string(f.content)
		case 7:
			o.at = int64(f.value)
		case 9:
			o.payload = f.content
		}
	})
	if err == nil && !class.Valid() {
		err = fmt.Errorf("a record has invalid class %d", class)
	}
	return o, class, err
}

// convert returns the record in the current format, in which a payload consists of tagged parts. An alert is split into
// two parts, so that an export can omit the addresses. One part describes the detection, and the other the parties,
// which are the hosts involved.
func (o *oldRecord) convert() journal.Record {
	// The part tagged TagEvent holds the content. For an alert, a second part tagged TagParties holds the parties.
	r := journal.Record{
		ID:    o.id,
		At:    o.at,
		Type:  o.kind,
		Parts: []journal.Part{{Tag: journal.TagEvent, Data: o.payload}},
	}
	if o.kind != "alert" {
		return r
	}
	var detection, parties []byte
	var level uint8
	err := eachField(o.payload, func(f field) {
		switch f.number {
		case 4, 7, 8, 9, 10, 35: // the protobuf fields for the flow, addresses, ports and indicator
			parties = append(parties, f.raw...)
			return
		case 36:
			// Field 36 is the severity, from 1 (most severe) to 4. A record's level runs the other way. The field also
			// stays in the detection.
			if f.value >= 1 && f.value <= 4 {
				level = uint8(5 - f.value)
			}
		}
		detection = append(detection, f.raw...)
	})
	if err != nil { // format 1 did not validate payloads; a malformed one stays in one part
		return r
	}
	// The salt is derived from the payload instead of being random, so that every site computes the same hash.
	salt := gmcrypto.SM3([]byte("fengsui format 1 salt"), o.payload)
	r.Level = level
	r.Parts = []journal.Part{
		{Tag: journal.TagEvent, Data: detection},
		journal.SaltedPart(journal.TagParties, parties, salt),
	}
	return r
}

// epochID derives an ID for the epoch of a stream. The current format identifies each epoch by a hash, whereas format 1
// only numbered them.
func epochID(stream journal.Stream) journal.Hash {
	input := appendText([]byte("fengsui format 1 life"), string(stream.Origin))
	input = binary.BigEndian.AppendUint32(input, stream.Epoch)
	return gmcrypto.SM3(input)
}

// field is one field of a protobuf message.
type field struct {
	number  uint64
	value   uint64 // of a varint
	content []byte // of any other wire type
	raw     []byte // the whole field, including its tag
}

var errMessage = errors.New("not a protobuf message")

// eachField iterates over the fields of a protobuf message. Decoding and re-encoding it would make the hashes depend on
// the library's version.
func eachField(b []byte, visit func(field)) error {
	for len(b) > 0 {
		tag, n := binary.Uvarint(b)
		if n <= 0 {
			return errMessage
		}
		f := field{number: tag >> 3}
		size := uint64(0)
		// The protobuf wire types are 0 for a varint, 1 for 64 bits, 2 for length-delimited data and 5 for 32 bits.
		switch tag & 7 {
		case 0, 2:
			v, varintLen := binary.Uvarint(b[n:])
			if varintLen <= 0 {
				return errMessage
			}
			n += varintLen
			if tag&7 == 0 {
				f.value = v
			} else {
				size = v
			}
		case 1:
			size = 8
		case 5:
			size = 4
		default:
			return errMessage
		}
		if size > uint64(len(b)-n) {
			return errMessage
		}
		end := n + int(size)
		f.content = b[n:end]
		f.raw = b[:end]
		b = b[end:]
		visit(f)
	}
	return nil
}
