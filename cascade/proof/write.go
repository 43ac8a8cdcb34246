package proof

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"hash"
	"io"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const magic = "fengsui export v1\n"

// These are the kinds of frames. A frame consists of its kind, the length of its content, and the content.
// frameExporter names the exporting site and the time. frameStatement holds one signed statement, in which a site
// attests to the state of a hash chain of records.
const (
	frameExporter  = 'F'
	frameStream    = 'L'
	frameStatement = 'S'
	frameBatch     = 'B'
	frameGap       = 'G'
	frameEnd       = 'E'
)

// Stream is the header of one stream in an export file. All headers precede the records.
//
// A stream is the hash chain of the records that one site (the origin) has produced in one class and one epoch. A class
// is a category of records, such as alerts. An epoch is a period of the site's history; a restore begins a new one.
// Epochs are numbered. Two distinct epochs of a site can get the same number, so each also has a hash as its ID.
// Package journal also calls a stream a Lane.
type Stream struct {
	journal.Lane                   // identifies the stream: origin, epoch and class
	Lives        []journal.Hash    // IDs of the epochs that have the stream's epoch number; normally one
	Signed       []*journal.Signed // signed statements about the stream's epoch and chain hashes
}

// Writer writes one export file. After the headers, the file holds entries. An entry is a batch of records, or a gap
// that stands for discarded records.
type Writer struct {
	out         *bufio.Writer
	site        identity.Site
	digest      hash.Hash // digest of all frames before the end frame
	streamIndex map[journal.Stream]uint32
	entries     uint64
	records     uint64
}

// NewWriter starts an export file of the given site, and writes the streams and their signed statements.
func NewWriter(w io.Writer, site identity.Site, at time.Time, streams []Stream) (*Writer, error) {
	writer := &Writer{
		out:         bufio.NewWriterSize(w, 256<<10),
		site:        site,
		digest:      gmcrypto.NewSM3(),
		streamIndex: map[journal.Stream]uint32{},
	}
	if _, err := writer.out.WriteString(magic); err != nil {
		return nil, fmt.Errorf("writing the export: %w", err)
	}
	exporter := appendShortString(nil, string(site))
	exporter = binary.BigEndian.AppendUint64(exporter, uint64(at.UnixNano()))
	if err := writer.writeFrame(frameExporter, exporter); err != nil {
		return nil, err
	}
	for i, stream := range streams {
		writer.streamIndex[stream.Lane] = uint32(i)
		b := appendShortString(nil, string(stream.Origin))
		b = binary.BigEndian.AppendUint32(b, stream.Epoch)
		// The number of epoch IDs is written as one byte, so at most 255 are included.
		epochIDs := stream.Lives[:min(len(stream.Lives), 255)]
		b = append(b, byte(stream.Class), byte(len(epochIDs)))
		for _, epochID := range epochIDs {
			b = append(b, epochID[:]...)
		}
		if err := writer.writeFrame(frameStream, b); err != nil {
			return nil, err
		}
	}
	for _, stream := range streams {
		for _, s := range stream.Signed {
			if err := writer.writeFrame(frameStatement, s.Encode()); err != nil {
				return nil, err
			}
		}
	}
	return writer, nil
}

// appendShortString appends s, preceded by its length in one byte.
func appendShortString(b []byte, s string) []byte { return append(append(b, byte(len(s))), s...) }

func (w *Writer) writeFrame(kind byte, content []byte) error {
	header := binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(content)))
	w.digest.Write(header)
	w.digest.Write(content)
	if _, err := w.out.Write(header); err != nil {
		return fmt.Errorf("writing the export: %w", err)
	}
	if _, err := w.out.Write(content); err != nil {
		return fmt.Errorf("writing the export: %w", err)
	}
	return nil
}

// beginEntry returns the fields with which the frames of batches and gaps begin: the stream's index, the sequence
// number of the first record, and the hash of the chain before that record.
func (w *Writer) beginEntry(e *journal.Entry) ([]byte, error) {
	index, known := w.streamIndex[e.Lane]
	if !known {
		return nil, fmt.Errorf("writing the export: stream %s was not declared", e.Lane)
	}
	b := binary.BigEndian.AppendUint32(nil, index)
	b = binary.BigEndian.AppendUint64(b, e.First)
	w.entries++
	return append(b, e.Before[:]...), nil
}

// Batch adds a batch with its records. The frame also holds the time at which the origin accepted the batch (Ingest),
// and the hash of each record, which is a leaf of the batch's hash tree.
//
// A record consists of parts. The caller may have withheld a part, such as one with identifying data, by replacing its
// content with its hash. That does not change the hash of the record, so the record can still be verified.
func (w *Writer) Batch(e *journal.Entry, records []journal.Record) error {
	b, err := w.beginEntry(e)
	if err != nil {
		return err
	}
	b = binary.BigEndian.AppendUint64(b, uint64(e.Ingest))
	b = binary.BigEndian.AppendUint16(b, uint16(len(records)))
	for _, leaf := range journal.Leaves(records) {
		b = append(b, leaf[:]...)
	}
	w.records += uint64(len(records))
	return w.writeFrame(frameBatch, append(b, journal.EncodeRecords(records)...))
}

// Gap adds a gap, the placeholder for discarded records.
func (w *Writer) Gap(e *journal.Entry) error {
	b, err := w.beginEntry(e)
	if err != nil {
		return err
	}
	b = binary.BigEndian.AppendUint32(b, uint32(e.Records))
	// After is the hash of the chain after the discarded records, and By is the site that discarded them.
	b = append(b, e.Gap.After[:]...)
	b = appendShortString(b, string(e.Gap.By))
	b = appendShortString(b, e.Gap.Reason)
	b = binary.BigEndian.AppendUint64(b, uint64(e.Gap.At))
	return w.writeFrame(frameGap, b)
}

// Seal ends the file like Close, and signs it as a whole with the key of the writer's site.
func (w *Writer) Seal(signer journal.Signer) error {
	seal, err := sealStatement(w.site, journal.Hash(w.digest.Sum(nil)), time.Now().UnixNano()).Sign(signer)
	if err != nil {
		return err
	}
	return w.writeEnd(seal.Encode())
}

// Close writes the end frame without a seal, and flushes the file. Without that frame, Verify rejects the file as
// truncated.
func (w *Writer) Close() error { return w.writeEnd(nil) }

func (w *Writer) writeEnd(seal []byte) error {
	b := binary.BigEndian.AppendUint64(nil, w.entries)
	b = binary.BigEndian.AppendUint64(b, w.records)
	b = w.digest.Sum(b) // appends the digest of all earlier frames
	b = append(b, seal...)
	if err := w.writeFrame(frameEnd, b); err != nil {
		return err
	}
	if err := w.out.Flush(); err != nil {
		return fmt.Errorf("writing the export: %w", err)
	}
	return nil
}
