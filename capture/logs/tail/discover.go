package tail

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"fengsui/capture/logs/logfile"
)

// errDeferred means that a file is not read yet: it is being written, or is a copy of a followed file.
var errDeferred = errors.New("not yet")

// errReplaced means that a file no longer has the content that was read.
var errReplaced = errors.New("the file was replaced")

// startFollowing opens a new file. If its content matches a retired mark, reading resumes there.
//
// A Mark is the saved read state of a file, and is retired when the file disappears. It identifies the file by its
// content: Lead is the number of leading NUL bytes, Head is the digest of the Length bytes after them, and Tail is the
// digest of the bytes before the read Offset. Checks holds checksums at earlier checkpoints. A part is a plain file or
// one member of an archive.
func (f *follower) startFollowing(e Entry) (err error) {
	s := &source{Entry: e, unrotatedPath: unrotatedPath(e.Path), wasRotated: e.Rotated}
	if f.adoptFinishedArchive(s) {
		return nil
	}
	s.file, err = f.place.Open(e.Path)
	if err != nil {
		return err
	}
	defer func() {
		if f.known[e.ID] != s || s.isArchive {
			s.close()
		}
	}()
	if !sameFile(s.file, e) {
		return errReplaced
	}
	head, err := readAt(s.file, 0, headBytes)
	if err != nil {
		return err
	}
	s.Entry = stat(s.file, e)
	s.parts = []*filePart{{size: s.Size}}
	s.isArchive = logfile.ArchiveFormat(head) != ""
	if s.isArchive {
		s.parts, err = listMembers(s)
		if err != nil {
			if w, ok := f.waiting[e.ID]; !ok || !w.sameSizeAndTime(e) {
				f.waiting[e.ID] = waitingFile{Entry: e}
				return errReplaced // the archive may still be being written
			}
			f.reportContent(e.Path, e.Path, err)
		}
	}
	retired := slices.Clone(f.retired)
	if err := f.locateParts(s); err != nil {
		if !errors.Is(err, errReplaced) {
			f.retired = retired
		}
		return err
	}
	f.known[e.ID] = s
	f.dirty = true
	f.hasUnsavedFile = true
	return nil
}

// adoptFinishedArchive takes over the marks of an unchanged, completely read archive without decompressing it again. It
// reports whether it did.
func (f *follower) adoptFinishedArchive(s *source) bool {
	// Packed is the size of the archive that the mark belongs to.
	isOwnMark := func(m Mark) bool {
		return m.ID == s.ID && m.Packed == s.Size && m.Modified == s.Modified.UnixNano() && m.Packed > 0
	}
	var parts []*filePart
	for _, m := range f.retired {
		if isOwnMark(m) {
			if !m.Done {
				return false
			}
			parts = append(parts, &filePart{Mark: m})
		}
	}
	if parts == nil {
		return false
	}
	s.parts = parts
	s.isArchive = true
	f.retired = slices.DeleteFunc(f.retired, isOwnMark)
	f.known[s.ID] = s
	return true
}

// locateParts finds the resume offset of each part, and drops the parts that are not text.
func (f *follower) locateParts(s *source) error {
	var parts []*filePart
	for _, part := range s.parts {
		part.Path = s.Path
		part.ID = s.ID
		part.Modified = s.Modified.UnixNano()
		head, err := part.readHead(s.content(part))
		if errors.Is(err, logfile.ErrUnreadable) && s.isArchive {
			f.reportContent(s.Path, part.name(), err)
			part.unpacked = nil
			continue
		}
		if err == nil && len(s.parts) == 1 {
			err = f.checkNotCopy(s, part, head)
		}
		if err == nil {
			err = f.resume(s, part, head)
		}
		if err != nil {
			return err
		}
		part.unpacked, parts = nil, append(parts, part)
	}
	s.parts = parts
	return nil
}

// readHead reads the first bytes after any leading NUL bytes, and detects the file's format from them.
func (p *filePart) readHead(r io.ReaderAt) (head []byte, err error) {
	lead := p.Lead
	for n := headBytes; ; n = readBytes {
		head, err = readAt(r, lead, n)
		if err != nil {
			return nil, err
		}
		hole := logfile.LeadingNULs(head)
		if hole == 0 {
			break
		}
		lead += int64(hole)
	}
	head = head[:min(len(head), headBytes)]
	p.form, err = logfile.Detect(head)
	if err != nil {
		return nil, err
	}
	written := bytes.TrimRight(head, "\x00") // some writers allocate a file before they fill it
	if len(written) == 0 {
		lead = 0
	}
	p.Lead, p.Length, p.Head = lead, len(written), digest(written)
	return head, nil
}

// checkNotCopy returns errDeferred if part is only a copy of the beginning of a followed file.
func (f *follower) checkNotCopy(s *source, part *filePart, head []byte) error {
	// unrelated short files often start with the same bytes
	if part.Length == 0 || s.Path == s.unrotatedPath && part.size < headBytes {
		return nil
	}
	for _, other := range f.known {
		// Skip the files that cannot be the original: archives, rotations of s itself, files of another log unless both
		// have the same full head, and files that begin differently.
		if other.isArchive || other.unrotatedPath == s.unrotatedPath && s.Path == s.unrotatedPath {
			continue
		}
		theirs := other.parts[0]
		if other.unrotatedPath != s.unrotatedPath && (part.size < headBytes || theirs.Head != part.Head) {
			continue
		}
		if theirs.Length <= part.Length && !theirs.matchesHead(part, head) {
			continue
		}
		fullMark := Mark{Lead: part.Lead, Length: part.Length, Head: part.Head, Offset: part.size}
		tail, err := bytesBefore(s.content(part), part.size)
		if err != nil {
			return err
		}
		fullMark.Tail = digest(tail)
		if ok, _ := fullMark.matches(other.file); ok { // an error of the other file is reported when that file is read
			return errDeferred
		}
		// the original was just truncated, so the copy may have grown since it was examined
		if ok, err := theirs.matches(other.file); err == nil && !ok {
			f.forget(other)
			return errReplaced
		}
	}
	return nil
}

// matchesHead reports whether part, whose first bytes are head, starts with the bytes that the mark recorded.
func (m *Mark) matchesHead(part *filePart, head []byte) bool {
	if m.Lead != part.Lead { // marks of older releases include leading NUL bytes in the digest
		return m.Tail == 0 && m.Lead == 0 && m.ID == part.ID
	}
	return m.Length > 0 && m.Length <= len(head) && digest(head[:m.Length]) == m.Head
}

// resume positions part at the matching mark with the highest offset. It considers the retired marks, and those of
// followed files with the same head. On a tie, it prefers a mark with the same file ID.
func (f *follower) resume(s *source, part *filePart, head []byte) error {
	r := s.content(part)
	marks := slices.Clip(f.retired)
	for _, other := range f.known {
		for _, p := range other.parts {
			if p.Offset >= headBytes && p.Head == part.Head {
				marks = append(marks, p.Mark)
			}
		}
	}
	best := -1
	for i, m := range marks {
		// Skip a mark that does not match the head, lies beyond the end, or is no better than the best so far.
		if !m.matchesHead(part, head) || m.Offset > part.size ||
			best >= 0 && (m.Offset < marks[best].Offset || m.Offset == marks[best].Offset && m.ID != part.ID) {
			continue
		}
		if ok, err := m.matchesTail(r); err != nil {
			return err
		} else if ok {
			best = i
		}
	}
	var from Mark
	if best >= 0 {
		from = marks[best]
	}
	alreadyRead, err := f.isAlreadyReadCopy(s, part, head, from.Offset)
	if err != nil {
		return err
	}
	switch {
	// partial means that the archive is truncated, and may still be being written.
	case alreadyRead && part.partial:
		return errDeferred
	case alreadyRead || f.firstRun && f.rules.Start == End:
		from = Mark{Offset: part.size}
	case best >= 0 && best < len(f.retired):
		s.wasRotated = s.wasRotated || from.Path != s.Path
		f.retired = slices.Delete(f.retired, best, best+1)
	}
	if from.Offset == 0 {
		return nil
	}
	// Skip means that the offset is inside a truncated record, and Fields is the last W3C #Fields line.
	part.Skip = from.Skip
	part.Fields = from.Fields
	part.Checks = from.Checks
	if from.Tail == 0 && bytes.Contains(bytes.ReplaceAll(head, []byte{0}, nil), []byte(fieldsLine)) {
		part.Fields = lastFields(io.NewSectionReader(r, 0, from.Offset))
	}
	return part.advance(r, min(part.form.Align(from.Offset), part.size))
}

// isAlreadyReadCopy reports whether part is a copy that was made before the last lines were read from its original,
// which has disappeared. matchedOffset is how far another mark matches part.
func (f *follower) isAlreadyReadCopy(s *source, part *filePart, head []byte, matchedOffset int64) (bool, error) {
	if s.Path == s.unrotatedPath {
		return false, nil
	}
	for _, m := range f.retired {
		// The original was read beyond the end of the copy, begins with the same bytes and belongs to the same log. The
		// copy must not be newer than the last read, unless it is truncated or the mark is from an older release.
		if m.Offset <= part.size || m.Lead != part.Lead || part.Modified > m.Modified && m.Tail != 0 && !part.partial ||
			m.Length <= part.Length && !m.matchesHead(part, head) || unrotatedPath(m.Path) != s.unrotatedPath {
			continue
		}
		// marks of older releases allow no further check
		if m.Tail == 0 && m.Length == headBytes && matchedOffset == 0 {
			return true, nil
		}
		// Compare the mark's checksums at each checkpoint within the copy. One mismatch rules the mark out.
		verified := int64(0)
		for i := 0; i < len(m.Checks)/checkDigits && m.checkpoint(i) <= part.size; i++ {
			b, err := bytesBefore(s.content(part), m.checkpoint(i))
			if err != nil {
				return false, err
			}
			verified = m.checkpoint(i)
			if checksum(b) != m.Checks[i*checkDigits:][:checkDigits] {
				verified = 0
				break
			}
		}
		if verified > matchedOffset &&
			(part.partial || !f.isCommonHeader(s, part, verified) && !f.isSharedPrefix(m, verified)) {
			return true, nil
		}
	}
	return false, nil
}

// isCommonHeader reports whether the bytes before offset are also in the current file with the original's name. If so,
// they do not identify a copy.
func (f *follower) isCommonHeader(s *source, part *filePart, offset int64) bool {
	for _, other := range f.known {
		if other.Path == s.unrotatedPath && !other.isArchive {
			ours, _ := bytesBefore(s.content(part), offset) // these bytes were just read successfully
			theirs, err := bytesBefore(other.file, offset)
			return err == nil && offset >= headBytes && bytes.Equal(ours, theirs)
		}
	}
	return false
}

// isSharedPrefix reports whether another file has the same checksums as m up to offset.
func (f *follower) isSharedPrefix(m Mark, offset int64) bool {
	n := 0
	for m.checkpoint(n) <= offset {
		n++
	}
	marks := slices.Clone(f.retired)
	for _, o := range f.known {
		for _, p := range o.parts {
			marks = append(marks, p.Mark)
		}
	}
	return slices.ContainsFunc(marks, func(mark Mark) bool {
		return mark.Tail != m.Tail && strings.HasPrefix(mark.Checks, m.Checks[:n*checkDigits])
	})
}

// lastFields returns the last #Fields line in r. It is needed for an offset that was not reached by reading.
func lastFields(r io.Reader) (last string) {
	records, err := logfile.NewReader(r)
	for err == nil {
		var record []byte
		record, err = records.Next()
		if bytes.HasPrefix(record, []byte(fieldsLine)) {
			last = string(record)
		}
	}
	return last
}
