package wal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"fengsui/capture/event"
)

// followPollInterval is how often a follower checks for new batches.
const followPollInterval = 100 * time.Millisecond

// Follow passes the batches in dir to emit, like tail -f. It only reads the files, so a node may be writing to them. It
// starts with the newest batches that together hold tailEvents events, continues until ctx ends, and then returns ctx's
// error. If wait is false, it returns nil after the existing batches.
func Follow(
	ctx context.Context,
	dir string,
	sealer Sealer,
	tailEvents uint64,
	wait bool,
	emit func(*event.Batch) error,
) error {
	f := &follower{dir: dir, emit: emit, codec: batchCodec{sealer: sealer}}
	defer f.close()
	if err := f.seekToLast(tailEvents); err != nil {
		return fmt.Errorf("follow the event journal: %w", err)
	}
	for {
		err := f.emitNext()
		switch {
		case errors.Is(err, io.EOF) && !wait:
			return nil
		case errors.Is(err, io.EOF):
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(followPollInterval):
			}
		case err != nil:
			return fmt.Errorf("follow the event journal: %w", err)
		}
	}
}

// follower reads segment files directly, without a Journal. A segment is one file of the write-ahead log. It is a
// series of records, each a header followed by one batch of events. segmentStart is the first sequence number of the
// open segment, and offset is the position of the next record in it.
type follower struct {
	dir   string
	emit  func(*event.Batch) error
	codec batchCodec
	batch event.Batch

	file         *os.File
	segmentStart uint64
	offset       int64
}

func (f *follower) close() {
	if f.file != nil {
		_ = f.file.Close() // the file is read-only, so an error does not matter
		f.file = nil
	}
}

func (f *follower) open(s *segment) error {
	file, err := os.Open(s.path)
	if err != nil {
		return err
	}
	f.close()
	f.file = file
	f.segmentStart = s.first
	f.offset = 0
	return nil
}

// seekToLast moves back from the end of the log by whole batches, until at least remaining events follow the position.
// If the log holds fewer events, it moves to the start.
func (f *follower) seekToLast(remaining uint64) error {
	segments, err := listSegments(f.dir)
	for i := len(segments) - 1; i >= 0 && err == nil; i-- {
		if err = f.open(segments[i]); err != nil {
			return err
		}
		var offsets []int64
		var eventCounts []uint64
		r := segmentFile{ReaderAt: f.file, segment: f.segmentStart, size: segments[i].size}
		// List the segment's batches, which leaves f.offset after the last one.
		var searchFrom int64
		for {
			h, headerOffset, err := r.find(searchFrom)
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				return err
			}
			searchFrom = headerOffset + headerBytes + int64(h.size)
			offsets = append(offsets, headerOffset)
			eventCounts = append(eventCounts, h.events.Sum()) // the header counts the batch's events by class
			f.offset = searchFrom
		}
		// Step back from the end of the segment, one batch at a time, until enough events follow the offset.
		for batch := len(offsets) - 1; batch >= 0 && remaining > 0; batch-- {
			f.offset = offsets[batch]
			remaining -= min(remaining, eventCounts[batch])
		}
		if remaining == 0 {
			return nil
		}
	}
	return err
}

// emitNext emits the available batches of the current segment and then opens the next segment. It returns io.EOF when
// there is nothing more to read yet.
func (f *follower) emitNext() error {
	segments, err := listSegments(f.dir)
	if err != nil {
		return err
	}
	var next *segment
	for _, s := range segments {
		if s.first > f.segmentStart {
			next = s
			break
		}
	}
	if f.file != nil {
		info, err := f.file.Stat()
		if err != nil {
			return err
		}
		r := segmentFile{ReaderAt: f.file, segment: f.segmentStart, size: info.Size()}
		finished := next != nil // nothing is added to a segment once a newer one exists
		// Emit records until an error occurs. io.EOF means that the segment has no further record at present.
		for err == nil {
			var h header
			h, f.offset, err = f.findHeader(r, finished)
			if err != nil {
				break
			}
			f.batch.Reset()
			if err = f.codec.unpack(r, f.offset, &h, &f.batch); errors.Is(err, errDamaged) {
				if !finished {
					return io.EOF // the record is still being written
				}
				// The segment is finished, so the record is damaged. Look for the next header.
				f.offset++
				err = nil
				continue
			}
			if err == nil {
				f.offset += headerBytes + int64(h.size)
				err = f.emit(&f.batch)
			}
		}
		// Move on to the next segment only at the end of a finished one.
		if !errors.Is(err, io.EOF) || !finished {
			return err
		}
	}
	if next == nil {
		return io.EOF
	}
	return f.open(next)
}

// findHeader returns the next record header. In an unfinished segment it checks only the current offset, because the
// record may not be written yet.
func (f *follower) findHeader(file segmentFile, finished bool) (h header, at int64, err error) {
	if finished {
		return file.find(f.offset)
	}
	var b [headerBytes]byte
	if f.offset+headerBytes > file.size {
		return h, f.offset, io.EOF
	}
	if _, err := file.ReadAt(b[:], f.offset); err != nil {
		return h, f.offset, err
	}
	if h, ok := parseHeader(b[:], file.segment, f.offset); ok {
		return h, f.offset, nil
	}
	return h, f.offset, io.EOF
}
