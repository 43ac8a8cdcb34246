package wal

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"fengsui/capture/event"
)

// Next returns the sequence number of the next event.
func (j *Journal) Next() uint64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.nextSequence
}

// FindEarliestArrival returns a time before which no event with this or a later sequence number has arrived. Numbers
// begin at the time of the journal's opening in microseconds, and each quick restart puts them 17 seconds ahead.
func FindEarliestArrival(sequence uint64) time.Time {
	return time.UnixMicro(int64(sequence)).Add(-time.Hour)
}

// Since passes the journal's current events to emit, starting with the batch that holds sequence number first. It skips
// damaged batches.
func (j *Journal) Since(first uint64, emit func(*event.Event)) error {
	end := j.Next()
	list, err := listSegments(j.cfg.Dir)
	// A follower reads the segment files directly.
	f := &follower{codec: batchCodec{sealer: j.cfg.Sealer}}
	defer f.close()
	for i := 0; i < len(list) && err == nil; i++ {
		// Skip a segment that ends before first.
		if i+1 < len(list) && list[i+1].first <= first {
			continue
		}
		if err = f.open(list[i]); err == nil {
			err = f.emitRange(segmentFile{f.file, f.segmentStart, list[i].size}, first, end, emit)
		}
		if errors.Is(err, io.EOF) || errors.Is(err, fs.ErrNotExist) { // removed meanwhile to free space
			err = nil
		}
	}
	if err != nil {
		return fmt.Errorf("read the event journal: %w", err)
	}
	return nil
}

// emitRange emits the events of the segment's intact batches that overlap the sequence numbers [first, end).
func (f *follower) emitRange(file segmentFile, first, end uint64, emit func(*event.Event)) error {
	var e event.Event
	for offset := int64(0); ; {
		// h is the header of the next batch. The batch holds the sequence numbers [h.first, h.next()).
		h, at, err := file.find(offset)
		if err != nil || h.first >= end {
			return err
		}
		offset = at + headerBytes + int64(h.size)
		if h.next() <= first {
			continue
		}
		f.batch.Reset()
		if err := f.codec.unpack(file, at, &h, &f.batch); errors.Is(err, errDamaged) {
			continue
		} else if err != nil {
			return err
		}
		for i := range f.batch.Len() {
			f.batch.Event(i, &e)
			emit(&e)
		}
	}
}
