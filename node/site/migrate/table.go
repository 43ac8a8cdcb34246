package migrate

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// In format 1, the old storage format, one table holds all records. A stream is the sequence of records of one class
// that one site, the origin, produced in one epoch. An epoch is a period in which the origin numbers its records
// consecutively.
//
// The table has four kinds of keys. In their description, the sizes in parentheses are in bytes, n is the length of the
// field that follows it, and numbers are big endian.
//
// A stream has the key 'l' class(1) n(1) origin(n) epoch(4). Its value is lastStored(8) lastAcked(8) shed(8) bytes(8)
// at(8).
//
// A record has the key 'r' n(1) origin(n) epoch(4) class(1) seq(8). Its value is the stored record.
//
// The key 'i' id(16) indexes a record of this site. Its value is the record's position: epoch(4) class(1) seq(8).
//
// The key 'o' describes this site. Its value is epoch(4) n(1) origin(n).
//
// The kind constants are the commands that change the table.
const (
	oldTableName = "upload"

	kindAppend = 200 // own records
	kindAccept = 201 // records from a child
	kindAcked  = 202 // the parent's acknowledgements
	kindEpoch  = 203 // a new epoch of this site's streams
)

// oldStream is the progress of a stream in format 1.
type oldStream struct {
	journal.Lane // the stream's identity; this type is an alias of journal.Stream
	// lastStored is the last sequence number stored, and lastAcked is the last one that the parent acknowledged.
	lastStored, lastAcked uint64
}

func streamKey(stream journal.Stream) []byte {
	return binary.BigEndian.AppendUint32(appendText([]byte{'l', byte(stream.Class)}, string(stream.Origin)),
		stream.Epoch)
}

func recordKey(stream journal.Stream, seq uint64) []byte {
	b := binary.BigEndian.AppendUint32(appendText([]byte{'r'}, string(stream.Origin)), stream.Epoch)
	return binary.BigEndian.AppendUint64(append(b, byte(stream.Class)), seq)
}

// getStream returns the progress of a stream. For an unknown stream both numbers are 0, because readBigEndian returns 0
// when it runs out of data.
func getStream(b *bbolt.Bucket, stream journal.Stream) oldStream {
	r := reader{b: b.Get(streamKey(stream))}
	lastStored := r.readBigEndian(8)
	lastAcked := r.readBigEndian(8)
	return oldStream{Lane: stream, lastStored: lastStored, lastAcked: lastAcked}
}

func putStream(b *bbolt.Bucket, stream oldStream) error {
	v := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, stream.lastStored), stream.lastAcked)
	// The migration does not use the last three fields (shed, bytes and at), so their 24 bytes are zeros.
	return b.Put(streamKey(stream.Lane), append(v, make([]byte, 24)...))
}

func oldStreams(b *bbolt.Bucket) (list []oldStream, err error) {
	c := b.Cursor()
	for k, _ := c.Seek([]byte{'l'}); len(k) > 0 && k[0] == 'l'; k, _ = c.Next() {
		r := reader{b: k, off: 1}
		stream := journal.Stream{
			Class:  wire.Class(r.readBigEndian(1)),
			Origin: identity.Site(r.readText()),
			Epoch:  uint32(r.readBigEndian(4)),
		}
		if err := r.checkEnd(); err != nil {
			return nil, fmt.Errorf("the key of a lane: %w", err)
		}
		list = append(list, getStream(b, stream))
	}
	return list, nil
}

// translateEntry re-encodes a Raft log entry of format 1 in the current format. The old entry begins with the bytes 1
// and 0 and the number of commands(2). Each command is kind(2) version(1) flags(1) at(8) id(16) n(4) body(n). A CRC-32C
// ends the entry.
func translateEntry(b []byte) ([]byte, error) {
	const headerBytes = 4
	end := len(b) - crc32.Size
	isFormat1 := end >= headerBytes && b[0] == 1
	castagnoli := crc32.MakeTable(crc32.Castagnoli)
	if !isFormat1 || crc32.Checksum(b[:end], castagnoli) != binary.BigEndian.Uint32(b[end:]) {
		return nil, errors.New("it is damaged, or not of format 1")
	}
	r := reader{b: b[:end], off: 2}
	var list []ledger.Command
	for n := r.readBigEndian(2); n > 0 && r.err == nil; n-- {
		c := ledger.Command{
			Kind:    uint16(r.readBigEndian(2)),
			Version: uint8(r.readBigEndian(1)),
			Flags:   uint8(r.readBigEndian(1)),
		}
		if at := int64(r.readBigEndian(8)); at != math.MinInt64 { // MinInt64 encodes the zero time
			c.At = time.Unix(0, at)
		}
		copy(c.ID[:], r.readBytes(len(c.ID)))
		c.Body = r.readBytes(int(r.readBigEndian(4)))
		list = append(list, c)
	}
	if err := r.checkEnd(); err != nil {
		return nil, err
	}
	return fsm.EncodeEntry(list)
}

// oldTable applies the entries of a format 1 log that the node had not applied when it stopped.
type oldTable struct{}

// Apply implements fsm.Table. The state machine rolls back the writes of a refused command.
func (oldTable) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	b := tx.Bucket()
	r := &reader{b: c.Body}
	commandTime := uint64(c.At.UnixNano())
	// Read this site's current epoch, which is 1 if none is stored.
	ownSite := reader{b: b.Get([]byte{'o'})}
	epoch := max(uint32(ownSite.readBigEndian(4)), 1)
	var err error
	switch c.Kind {
	case kindAppend:
		err = applyAppend(b, r, epoch, commandTime)
	case kindAccept:
		err = applyAccept(b, r, commandTime)
	case kindAcked:
		// The body is a count(2), and then for each acknowledgement a stream and a sequence number(8). Streams without
		// records are ignored.
		for n := r.readBigEndian(2); n > 0 && r.err == nil && err == nil; n-- {
			stream := getStream(b, r.readStream())
			seq := r.readBigEndian(8)
			stream.lastAcked = max(stream.lastAcked, min(seq, stream.lastStored))
			if stream.lastStored > 0 {
				err = putStream(b, stream)
			}
		}
	case kindEpoch:
		// The body is this site's code and the new epoch(4). The epoch never decreases.
		origin := r.readText()
		newEpoch := uint32(r.readBigEndian(4))
		err = b.Put([]byte{'o'}, appendText(binary.BigEndian.AppendUint32(nil, max(epoch, newEpoch)), origin))
	}
	if err != nil {
		return nil, err
	}
	return nil, r.checkEnd()
}

// readStored reads a stored record from a command, and sets the time at which this site received it.
func readStored(r *reader, at uint64) ([]byte, error) {
	stored := bytes.Clone(r.readBytes(int(r.readBigEndian(4))))
	if _, err := parseStored(stored); err != nil {
		return nil, err
	}
	binary.BigEndian.PutUint64(stored[offsetReceived:], at)
	return stored, nil
}

// applyAppend stores this site's own records, skipping those whose id is known. at is the command's time. The body is
// the origin and a count(2), and then for each record its class(1), its length(4) and the stored record.
func applyAppend(b *bbolt.Bucket, r *reader, epoch uint32, at uint64) error {
	origin := identity.Site(r.readText())
	for n := r.readBigEndian(2); n > 0; n-- {
		stream := getStream(b, journal.Stream{Origin: origin, Epoch: epoch, Class: wire.Class(r.readBigEndian(1))})
		stored, err := readStored(r, at)
		if err != nil {
			return err
		}
		idKey := append([]byte{'i'}, stored[offsetID:offsetID+16]...)
		if b.Get(idKey) != nil {
			continue
		}
		// This site is the record's origin, so the command's time is also the time at which the origin accepted it.
		binary.BigEndian.PutUint64(stored[offsetIngest:], at)
		if err := addRecord(b, &stream, stored); err != nil {
			return err
		}
		position := append(binary.BigEndian.AppendUint32(nil, epoch), byte(stream.Class))
		if err := b.Put(idKey, binary.BigEndian.AppendUint64(position, stream.lastStored)); err != nil {
			return err
		}
	}
	return nil
}

// applyAccept stores the records that a child has sent, if they continue their streams. at is the command's time. The
// body is the child and a count(2) of batches. Each batch is a stream, its first sequence number(8), a count(2), and
// that many stored records, each with its length(4).
func applyAccept(b *bbolt.Bucket, r *reader, at uint64) error {
	r.readText() // skip the child that sent them
	for batches := r.readBigEndian(2); batches > 0 && r.err == nil; batches-- {
		stream := getStream(b, r.readStream())
		seq := r.readBigEndian(8)
		for n := r.readBigEndian(2); n > 0; n, seq = n-1, seq+1 {
			stored, err := readStored(r, at)
			if err == nil && seq == stream.lastStored+1 { // other records are duplicates, or follow a gap
				err = addRecord(b, &stream, stored)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func addRecord(b *bbolt.Bucket, stream *oldStream, stored []byte) error {
	stream.lastStored++
	if err := b.Put(recordKey(stream.Lane, stream.lastStored), stored); err != nil {
		return err
	}
	return putStream(b, *stream)
}
