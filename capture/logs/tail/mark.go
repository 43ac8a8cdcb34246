package tail

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"io"
	"maps"
	"slices"
	"time"
)

// Mark is the stored read state of one log file. It holds the read offset, and digests by which the file's content is
// recognized after a rotation. Offsets count decompressed bytes.
//
// Head is a digest of the beginning of the file. It covers Length bytes, and skips the Lead NUL bytes with which the
// file may begin. Tail is a digest of the last bytes that were read.
//
// Older releases write and read only the first five fields.
type Mark struct {
	Path   string `json:"path"`
	ID     string `json:"id"`     // the file's device and inode numbers, or its path if these are unavailable
	Offset int64  `json:"offset"` // everything before it was committed
	Head   uint64 `json:"head"`   // digest of the Length bytes that start at the offset Lead
	Length int    `json:"length"`

	Lead   int64  `json:"lead,omitempty"`   // number of leading NUL bytes
	Tail   uint64 `json:"tail,omitempty"`   // digest of up to tailBytes bytes before Offset
	Skip   bool   `json:"skip,omitempty"`   // Offset is in a truncated record, whose rest is to be skipped
	Fields string `json:"fields,omitempty"` // the last W3C #Fields line
	// Checks holds one checksum, of checkDigits hexadecimal digits, for each checkpoint before Offset. Checkpoints are
	// fixed offsets in the file; see checkpoint. The checksums are used to recognize a shorter copy of the file.
	Checks   string `json:"checks,omitempty"`
	Modified int64  `json:"modified,omitempty"` // the file's modification time at the last read, in nanoseconds
	Packed   int64  `json:"packed,omitempty"`   // size of the archive that contains the file, if any
	Done     bool   `json:"done,omitempty"`     // the file is in an archive, and has been read completely
}

// positionEntry is an element of the stored position, which is the JSON list in which an input saves its progress.
// There is one element for each file, with only Mark set. One more element has an empty Mark, and uses the other fields
// for the state of the whole input.
type positionEntry struct {
	Mark
	// Since maps the path of each log, without any rotation suffix, to the modification time that its file had when it
	// was first seen.
	Since map[string]int64 `json:"since,omitempty"`
	// From is a position in the node's event journal, where emitted lines are stored. From that position on, the
	// journal may hold lines that lie beyond the marks' offsets. After a crash, those lines are looked up so that they
	// are not stored twice.
	From uint64 `json:"from,omitempty"`
	// Given holds the tags (see recordTag) of lines that lie beyond the marks' offsets but were already given to the
	// journal.
	Given []uint64 `json:"given,omitempty"`
	// EventLogs holds the read state of the EVTX files.
	EventLogs []eventLogMark `json:"event_logs,omitempty"`
}

const (
	positionKey = "files"
	tailBytes   = 256
	checkDigits = 8

	tagOffsetModulus = 1 << 20 // see recordTag

	storedTagTTL = time.Hour // time after loading for which the tags of already stored lines are kept
)

func digest(b []byte) uint64 {
	h := fnv.New64a()
	_, _ = h.Write(b) // never fails
	return h.Sum64()
}

// recordTag identifies a record by its offset and content, which rotation does not change. The tag fits in a JavaScript
// number.
func recordTag(offset int64, record []byte) uint64 {
	// The low 20 bits of the offset go above the 32 bits of the checksum. One is added so that a tag is never 0.
	offsetPart := uint64(offset%tagOffsetModulus + 1)
	return offsetPart<<32 | uint64(crc32.ChecksumIEEE(record))
}

// checkpoint returns the offset of the i-th checksum in Checks. Counted from Lead, the offsets double from 16 bytes up
// to 4 KiB, and quadruple after that.
func (m *Mark) checkpoint(i int) int64 {
	const firstOffset = 16
	const lastDoubling = 8 // the index of the checkpoint at 4 KiB
	doublings := i + max(0, i-lastDoubling)
	return m.Lead + int64(firstOffset)<<doublings
}

func checksum(b []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(b)) }

// readAt returns up to n bytes; fewer only at the end of the file.
func readAt(r io.ReaderAt, at int64, n int) ([]byte, error) {
	b := make([]byte, n)
	n, err := r.ReadAt(b, at)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return b[:n], err
}

// bytesBefore returns up to tailBytes bytes before offset. Tail digests and checkpoint checksums are computed from
// them.
func bytesBefore(r io.ReaderAt, offset int64) ([]byte, error) {
	return readAt(r, max(0, offset-tailBytes), int(min(offset, tailBytes)))
}

// advance moves the mark to offset, and adds the checksums of the checkpoints that it passes. r need not hold the whole
// file, only the tailBytes bytes before each of those checkpoints and before offset.
func (m *Mark) advance(r io.ReaderAt, offset int64) error {
	for i := len(m.Checks) / checkDigits; m.checkpoint(i) <= offset; i++ {
		b, err := bytesBefore(r, m.checkpoint(i))
		if err != nil {
			return err
		}
		m.Checks += checksum(b)
	}
	b, err := bytesBefore(r, offset)
	if err == nil {
		m.Offset, m.Tail = offset, digest(b)
	}
	return err
}

// matchesTail reports whether r has the expected bytes before the mark's offset.
func (m *Mark) matchesTail(r io.ReaderAt) (bool, error) {
	if m.Offset == 0 {
		return true, nil
	}
	b, err := bytesBefore(r, m.Offset)
	if int64(len(b)) != min(m.Offset, tailBytes) {
		return false, err // r ends before the offset
	}
	// A mark of an older release has no Tail, so only the length can be checked.
	return m.Tail == 0 || digest(b) == m.Tail, err
}

// matches reports whether r has the content from which the mark was made.
func (m *Mark) matches(r io.ReaderAt) (bool, error) {
	head, err := readAt(r, m.Lead, m.Length)
	if err != nil {
		return false, err
	}
	if m.Length > 0 && digest(head) != m.Head {
		return false, nil
	}
	return m.matchesTail(r)
}

// loadPosition reads the stored position, and finds the lines that were stored after it was written.
func (f *follower) loadPosition() error {
	text, err := f.intake.Position(positionKey)
	f.firstRun = text == nil
	if err != nil || f.firstRun {
		return err
	}
	var all []positionEntry
	if err := json.Unmarshal(text, &all); err != nil {
		return fmt.Errorf("load file read positions: %w", err)
	}
	for _, entry := range all {
		// A retired mark is one that belongs to no followed file. Every loaded mark starts as retired, until a file
		// with its content is found. An entry with Length 0 has no digest by which a file could be recognized, so it
		// yields no mark.
		if entry.Length > 0 {
			f.retired = append(f.retired, entry.Mark)
		}
		maps.Copy(f.firstSeenModTime, entry.Since)
		f.eventLogs.marks = append(f.eventLogs.marks, entry.EventLogs...)
		// Add the lines that reached the journal after the position was saved. f.receipts, which may be nil, looks up
		// the tags of this input's lines in the journal.
		if entry.From != 0 && f.receipts != nil {
			tags, err := f.receipts.Since(entry.From)
			if err != nil {
				return fmt.Errorf("find the lines that were stored last: %w", err)
			}
			entry.Given = append(entry.Given, tags...)
			f.journalPointSaved = true
		}
		for _, tag := range entry.Given {
			f.storedTags[tag]++
		}
	}
	f.positionLoadedAt = time.Now()
	// The files that will be followed may differ from the stored ones, so make prepareToEmit save the position.
	f.hasUnsavedFile = true
	return nil
}

// prepareToEmit saves the position before lines are emitted, unless the stored one is sufficient. To avoid duplicates
// after a crash, the stored position must list every followed file and a point in the journal.
func (f *follower) prepareToEmit() error {
	positionSuffices := f.journalPointSaved && !f.hasUnsavedFile
	if f.receipts == nil || positionSuffices {
		return nil
	}
	return f.savePosition(true /* mayEmitMore */)
}

// savePosition waits until the emitted lines are on disk, and then stores the marks. mayEmitMore means that lines may
// be emitted before the next call.
func (f *follower) savePosition(mayEmitMore bool) error {
	if err := f.out.Commit(context.Background()); err != nil {
		return err
	}
	var all []positionEntry
	for _, m := range f.retired {
		all = append(all, positionEntry{Mark: m})
	}
	for _, s := range f.followedFiles() {
		// An archive has one part for each file in it. A plain file has a single part.
		for _, part := range s.parts {
			all = append(all, positionEntry{Mark: part.Mark})
		}
	}
	// Keep firstSeenModTime bounded: once it has more than twice the maximum number of marks, drop the logs that no
	// longer have a mark.
	if len(f.firstSeenModTime) > 2*(filesMax+maxRetiredMarks) {
		used := map[string]bool{}
		for _, s := range all {
			used[unrotatedPath(s.Path)] = true
		}
		maps.DeleteFunc(f.firstSeenModTime, func(name string, _ int64) bool { return !used[name] })
	}
	inputState := positionEntry{Since: f.firstSeenModTime, EventLogs: f.eventLogs.marks}
	if mayEmitMore && f.receipts != nil {
		inputState.From = f.receipts.Next() // lines emitted after this call are stored from this position on
	}
	if time.Since(f.positionLoadedAt) > storedTagTTL {
		clear(f.storedTags)
	}
	for tag, n := range f.storedTags {
		inputState.Given = append(inputState.Given, slices.Repeat([]uint64{tag}, n)...)
	}
	text, err := json.Marshal(append(all, inputState))
	if err != nil {
		return fmt.Errorf("save file read positions: %w", err)
	}
	// dirty means that a mark has changed since the last save. hasUnsavedFile means that the stored position may lack a
	// followed file.
	f.dirty = false
	f.hasUnsavedFile = false
	f.journalPointSaved = inputState.From != 0
	return f.intake.Keep(positionKey, text)
}
