package tail

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"slices"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logfile"
	"fengsui/internal/lazyregexp"
)

// findUnmarkedOffset returns a mark for a file whose beginning matches none, but of which lines are stored. The mark has
// only an offset and the columns. It is the zero mark if no line is known to be stored.
func (f *follower) findUnmarkedOffset(s *followedFile, part *filePart) (Mark, error) {
	switch {
	case s.isArchive || part.Length == 0:
		return Mark{}, nil
	case f.firstRun:
		offset, err := f.findLastStoredRecord(s, part)
		return Mark{Offset: offset}, err
	}
	for _, m := range slices.Backward(f.retired) {
		if m.Path == s.Path && m.Packed == 0 && m.Offset > tailBytes {
			offset, err := m.findMovedOffset(s.file, part.size)
			if offset == 0 || err != nil {
				return Mark{}, err
			}
			return Mark{Offset: offset, Tail: m.Tail, Fields: m.Fields}, nil
		}
	}
	return Mark{}, nil
}

// timeInLine matches a time of day, or the seconds since 1970.
var timeInLine = lazyregexp.New(`\d\d:\d\d:\d\d|\b[12]\d{9}`)

// findMovedOffset returns where the mark's offset lies in a file whose head has been cut off, or 0. A wrong answer would
// lose lines, so the bytes before the offset must occur once, and either hold a time or be confirmed by a checkpoint.
func (m *Mark) findMovedOffset(file io.ReaderAt, size int64) (int64, error) {
	offset, err := m.findOnlyTail(file, min(size, m.Offset-1))
	if offset == 0 || err != nil {
		return 0, err
	}
	tail, err := bytesBefore(file, offset)
	if err != nil {
		return 0, err
	}
	isConfirmed := timeInLine.Match(bytes.ReplaceAll(tail, []byte{0}, nil))
	for i := range len(m.Checks) / checkDigits {
		moved := m.checkpoint(i) - (m.Offset - offset)
		if moved < tailBytes {
			continue
		}
		b, err := bytesBefore(file, moved)
		if err != nil || checksum(b) != m.Checks[i*checkDigits:(i+1)*checkDigits] {
			return 0, err
		}
		isConfirmed = isConfirmed || moved <= offset-tailBytes
	}
	if !isConfirmed {
		return 0, nil
	}
	return offset, nil
}

// findOnlyTail returns the end of the line, among the first size bytes, before which the mark's tail stands. It returns 0
// if there is none, or more than one.
func (m *Mark) findOnlyTail(file io.ReaderAt, size int64) (found int64, _ error) {
	lines := bufio.NewReaderSize(io.NewSectionReader(file, 0, size), 64<<10)
	var recent []byte
	var offset int64
	for {
		line, err := lines.ReadSlice('\n')
		if errors.Is(err, io.EOF) {
			return found, nil
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return 0, err
		}
		offset += int64(len(line))
		recent = append(recent, line...)
		if next, _ := lines.Peek(1); bytes.Equal(next, []byte{0}) { // the second byte of a line break in UTF-16
			_, _ = lines.Discard(1) // it is buffered
			recent = append(recent, 0)
			offset++
		}
		recent = slices.Delete(recent, 0, max(0, len(recent)-tailBytes))
		if len(recent) < tailBytes || digest(recent) != m.Tail {
			continue
		}
		if found != 0 {
			return 0, nil
		}
		found = offset
	}
}

// loadLastStored asks a restored node, which has its logs but no read position, how far it had read.
func (f *follower) loadLastStored(ctx context.Context) {
	restored, ok := f.receipts.(logs.RestoredReceipts)
	if !ok || !f.firstRun {
		return
	}
	last, err := restored.ListLastTags(ctx)
	if err != nil {
		f.intake.Log().Warn("lines from before the restore may be stored twice", "error", err)
	}
	f.lastStoredTags = map[string][]uint64{}
	for path, tags := range last {
		log := unrotatedPath(path)
		f.lastStoredTags[log] = append(f.lastStoredTags[log], tags...)
	}
}

// findLastStoredRecord returns the end of the last record of a file that the restored node has, or 0.
func (f *follower) findLastStoredRecord(s *followedFile, part *filePart) (end int64, _ error) {
	for _, tag := range f.lastStoredTags[s.unrotatedPath] {
		for at := int64(tag>>32) - 1; at >= 0 && at < part.size; at += tagOffsetModulus {
			n, err := s.file.ReadAt(f.buf, at)
			if err != nil && !errors.Is(err, io.EOF) {
				return 0, err
			}
			splitter := logfile.Splitter{Form: part.encoding, First: f.firstLine, Quiet: n < len(f.buf)}
			length, record, isCut := splitter.Split(f.buf[:n], n < len(f.buf))
			if !isCut && recordTag(at, record) == tag {
				end = max(end, at+int64(length))
				break
			}
		}
	}
	return end, nil
}
