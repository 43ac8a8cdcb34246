package tail

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"fengsui/capture/logs/logfile"
	"fengsui/capture/windows/evtx"
)

// errDeferred means that a file is not read yet: it is being written, or is a copy of a followed file.
var errDeferred = errors.New("not yet")

// errReplaced means that a file must be discovered again, because it has changed since it was examined.
var errReplaced = errors.New("the file was replaced")

// startFollowing opens a new file. If its content matches a retired mark, reading resumes there.
//
// A Mark is the saved read state of a file. It is retired, that is, moved to f.retired, when the file disappears. A
// part is a plain file or one member of an archive, and each part has its own mark.
//
// A mark identifies the file by its content, in these fields. Lead is the number of leading NUL bytes. Length is the
// number of bytes that were sampled after them, at most headBytes; it is not the file's size. Head is the digest of
// that sample. Tail is the digest of the bytes just before the read Offset. Checks holds checksums of the bytes before
// earlier offsets, which are called checkpoints.
func (f *follower) startFollowing(e Entry) (err error) {
	s := &followedFile{Entry: e, unrotatedPath: unrotatedPath(e.Path), wasRotated: e.Rotated}
	if f.adoptFinishedArchive(s) {
		return nil
	}
	// f.place is the file system or other location that holds the followed files.
	s.file, err = f.place.Open(e.Path)
	if err != nil {
		return err
	}
	defer func() {
		// Only a plain file that is now followed stays open. An archive is opened again when it is read.
		isFollowed := f.followed[e.ID] == s
		if !isFollowed || s.isArchive {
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
	// A Windows event log is binary, and is followed separately from text files.
	if evtx.Is(head) {
		return f.addEventLog(e)
	}
	s.Entry = stat(s.file, e)
	s.parts = []*filePart{{size: s.Size}}
	s.isArchive = logfile.ArchiveFormat(head) != ""
	if s.isArchive {
		s.parts, err = listMembers(s)
		if err != nil {
			// The archive may still be being written. Report the error only once it has not changed between two polls.
			if w, ok := f.waiting[e.ID]; !ok || !w.sameSizeAndTime(e) {
				f.waiting[e.ID] = waitingFile{Entry: e}
				return errReplaced
			}
			f.reportContent(e.Path, e.Path, err)
		}
	}
	// locateParts takes marks out of f.retired, so they are put back if it fails. After errReplaced they are not put
	// back. checkNotCopy may then have retired the marks of a truncated file, and restoring the list would lose those
	// marks.
	retired := slices.Clone(f.retired)
	if err := f.locateParts(s); err != nil {
		if !errors.Is(err, errReplaced) {
			f.retired = retired
		}
		return err
	}
	f.endPredecessors(s)
	f.followed[e.ID] = s
	// The saved position is out of date and lacks this file, so it must be saved before any line is emitted.
	f.dirty = true
	f.hasUnsavedFile = true
	return nil
}

// adoptFinishedArchive takes over the marks of an unchanged, completely read archive without decompressing it again. It
// reports whether it did.
func (f *follower) adoptFinishedArchive(s *followedFile) bool {
	// A mark belongs to this archive if the file ID, the archive's size (Packed) and the modification time all match.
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
	f.followed[s.ID] = s
	return true
}

// locateParts finds the resume offset of each part, and drops the archive members that are not text. It clears each
// part's unpacked field when it has finished with the part, to release the decompressed content.
func (f *follower) locateParts(s *followedFile) error {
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
		part.unpacked = nil
		parts = append(parts, part)
	}
	s.parts = parts
	return nil
}

// readHead reads the first bytes after any leading NUL bytes, and detects the file's format from them.
func (p *filePart) readHead(r io.ReaderAt) (head []byte, err error) {
	lead := p.Lead
	readSize := headBytes
	for {
		head, err = readAt(r, lead, readSize)
		if err != nil {
			return nil, err
		}
		nulCount := logfile.LeadingNULs(head)
		if nulCount == 0 {
			break
		}
		lead += int64(nulCount)
		readSize = readBytes // a run of NUL bytes can be long, so skip it in larger steps
	}
	head = head[:min(len(head), headBytes)]
	p.encoding, err = logfile.Detect(head)
	if err != nil {
		return nil, err
	}
	written := bytes.TrimRight(head, "\x00") // some writers allocate a file before they fill it
	if len(written) == 0 {
		lead = 0
	}
	p.Lead = lead
	p.Length = len(written)
	p.Head = digest(written)
	return head, nil
}

// checkNotCopy returns errDeferred if part is only a copy of the beginning of a followed file, its original. Log
// rotation by copying and truncating makes such copies. It returns errReplaced if the original has just been truncated.
// A file's unrotated path is its path without the suffix that rotation adds.
func (f *follower) checkNotCopy(s *followedFile, part *filePart, head []byte) error {
	if part.Length == 0 {
		return nil
	}
	hasUnrotatedName := s.Path == s.unrotatedPath
	isShort := part.size < headBytes
	// Unrelated short files often start with the same bytes, so such a file counts as a copy only under a rotated name.
	if hasUnrotatedName && isShort {
		return nil
	}
	for _, other := range f.followed {
		// An archive cannot be the original. If s has the log's unrotated name, the rotated files of that log cannot be
		// either.
		sameLog := other.unrotatedPath == s.unrotatedPath
		isOwnRotation := sameLog && hasUnrotatedName
		if other.isArchive || isOwnRotation {
			continue
		}
		// A file of another log can be the original only if both files have a full sample of headBytes, with the same
		// digest.
		otherPart := other.parts[0]
		if !sameLog && (isShort || otherPart.Head != part.Head) {
			continue
		}
		// Skip a file that begins differently. The Head digests can be compared only if part's sample is at least as
		// long as the other file's.
		if otherPart.Length <= part.Length && !otherPart.matchesHead(part, head) {
			continue
		}
		// Make the mark that part would have if it were read to its end. If the other file matches it, part is a copy.
		fullMark := Mark{Lead: part.Lead, Length: part.Length, Head: part.Head, Offset: part.size}
		tail, err := bytesBefore(s.content(part), part.size)
		if err != nil {
			return err
		}
		fullMark.Tail = digest(tail)
		if ok, _ := fullMark.matches(other.file); ok { // an error of the other file is reported when that file is read
			return errDeferred
		}
		// If the other file no longer matches its own mark, the original was just truncated. The copy may have grown
		// since it was examined, so both must be discovered again.
		if ok, err := otherPart.matches(other.file); err == nil && !ok {
			f.forget(other) // stops following it and retires its marks
			return errReplaced
		}
	}
	return nil
}

// matchesHead reports whether part, whose first bytes are head, starts with the bytes that the mark recorded.
func (m *Mark) matchesHead(part *filePart, head []byte) bool {
	if m.Lead != part.Lead {
		// Older releases stored neither Tail nor Lead, and included leading NUL bytes in the digest. Such a mark can be
		// matched only by its file ID.
		isLegacyMark := m.Tail == 0 && m.Lead == 0
		return isLegacyMark && m.ID == part.ID
	}
	return m.Length > 0 && m.Length <= len(head) && digest(head[:m.Length]) == m.Head
}

// resume positions part at the matching mark with the highest offset. It considers the retired marks, and the marks of
// followed files with the same Head. On a tie, it prefers a mark with the same file ID. If no mark matches, reading
// starts at offset 0.
func (f *follower) resume(s *followedFile, part *filePart, head []byte) error {
	r := s.content(part)
	marks := slices.Clip(f.retired)
	for _, other := range f.followed {
		for _, p := range other.parts {
			if p.Offset >= headBytes && p.Head == part.Head {
				marks = append(marks, p.Mark)
			}
		}
	}
	bestIndex, err := findBestMark(marks, part, head, r)
	if err != nil {
		return err
	}
	var resumeMark, unmarked Mark
	if bestIndex >= 0 {
		resumeMark = marks[bestIndex]
	}
	alreadyRead, err := f.isAlreadyReadCopy(s, part, head, resumeMark.Offset)
	if err == nil && bestIndex < 0 && !alreadyRead {
		unmarked, err = f.findUnmarkedOffset(s, part)
	}
	if err != nil {
		return err
	}
	// On the first run, the input may be configured to start at the end of the existing files.
	skipsExisting := f.firstRun && f.rules.Start == End
	bestIsRetired := bestIndex >= 0 && bestIndex < len(f.retired) // the retired marks come first in marks
	switch {
	// archiveTruncated means that the archive is truncated, and may still be being written.
	case alreadyRead && part.archiveTruncated:
		return errDeferred
	case unmarked.Offset > 0:
		resumeMark = unmarked
	case alreadyRead || skipsExisting:
		resumeMark = Mark{Offset: part.size}
	case bestIsRetired:
		// The part takes over the retired mark. If the path has changed since, the file was rotated.
		s.wasRotated = s.wasRotated || resumeMark.Path != s.Path
		f.retired = slices.Delete(f.retired, bestIndex, bestIndex+1)
	}
	if resumeMark.Offset == 0 {
		return nil
	}
	// Carry over the rest of the read state. Skip means that the offset is inside a truncated record, and Fields is the
	// last W3C #Fields line.
	part.Skip = resumeMark.Skip
	part.Fields = resumeMark.Fields
	part.Checks = resumeMark.Checks
	// A mark without Tail lacks the #Fields line. Such a mark was either created in the switch above or stored by an
	// older release. If the file's first bytes contain a #Fields line, search for the last one before the offset.
	// Removing the NUL bytes lets that check work on UTF-16 too.
	if resumeMark.Tail == 0 {
		headWithoutNULs := bytes.ReplaceAll(head, []byte{0}, nil)
		if bytes.Contains(headWithoutNULs, []byte(fieldsLine)) {
			part.Fields = lastFields(io.NewSectionReader(r, 0, resumeMark.Offset))
		}
	}
	// Align moves the offset to a character boundary of the file's encoding.
	return part.advance(r, min(part.encoding.Align(resumeMark.Offset), part.size))
}

// findBestMark returns the index of the furthest mark that matches a part's content, or -1.
func findBestMark(marks []Mark, part *filePart, head []byte, r io.ReaderAt) (int, error) {
	bestIndex := -1
	for i, m := range marks {
		if !m.matchesHead(part, head) || m.Offset > part.size {
			continue
		}
		if bestIndex >= 0 {
			isFurther := m.Offset > marks[bestIndex].Offset
			winsTie := m.Offset == marks[bestIndex].Offset && m.ID == part.ID
			if !isFurther && !winsTie {
				continue
			}
		}
		if ok, err := m.matchesTail(r); err != nil {
			return -1, err
		} else if ok {
			bestIndex = i
		}
	}
	return bestIndex, nil
}

// isAlreadyReadCopy reports whether all of part has already been read from its original. That happens if the copy was
// made, more lines were then read from the original, and the original has since disappeared. matchedOffset is the
// offset of the best mark that matches part, or 0. A retired mark counts only if it can be verified beyond that offset.
func (f *follower) isAlreadyReadCopy(s *followedFile, part *filePart, head []byte, matchedOffset int64) (bool, error) {
	if s.Path == s.unrotatedPath {
		return false, nil
	}
	for _, m := range f.retired {
		// The original must have been read beyond the end of the copy.
		if m.Offset <= part.size || m.Lead != part.Lead {
			continue
		}
		// The copy must not be newer than the last read, unless it is truncated or the mark is from an older release.
		isLegacyMark := m.Tail == 0
		if part.Modified > m.Modified && !isLegacyMark && !part.archiveTruncated {
			continue
		}
		// Both must begin with the same bytes, and belong to the same log. The Head digests can be compared only if the
		// copy's sample is at least as long as the mark's.
		if m.Length <= part.Length && !m.matchesHead(part, head) {
			continue
		}
		if unrotatedPath(m.Path) != s.unrotatedPath {
			continue
		}
		// A mark of an older release has no checksums, so a full matching head must suffice.
		if isLegacyMark && m.Length == headBytes && matchedOffset == 0 {
			return true, nil
		}
		// Compare the mark's checksums at each checkpoint within the copy. m.Checks holds checkDigits characters for
		// each checkpoint. verifiedOffset becomes the last such checkpoint, or 0 after any mismatch, which rules the
		// mark out.
		verifiedOffset := int64(0)
		for i := 0; i < len(m.Checks)/checkDigits && m.checkpoint(i) <= part.size; i++ {
			b, err := bytesBefore(s.content(part), m.checkpoint(i))
			if err != nil {
				return false, err
			}
			verifiedOffset = m.checkpoint(i)
			recorded := m.Checks[i*checkDigits : (i+1)*checkDigits]
			if checksum(b) != recorded {
				verifiedOffset = 0
				break
			}
		}
		if verifiedOffset <= matchedOffset {
			continue
		}
		if part.archiveTruncated {
			return true, nil
		}
		// The verified bytes identify the original only if other files do not begin with them too.
		if !f.isCommonHeader(s, part, verifiedOffset) && !f.isSharedPrefix(m, verifiedOffset) {
			return true, nil
		}
	}
	return false, nil
}

// isCommonHeader reports whether the bytes before offset are also in the current file with the original's name. If so,
// they do not identify a copy.
func (f *follower) isCommonHeader(s *followedFile, part *filePart, offset int64) bool {
	for _, other := range f.followed {
		if other.Path == s.unrotatedPath && !other.isArchive {
			copyBytes, _ := bytesBefore(s.content(part), offset) // these bytes were just read successfully
			currentBytes, err := bytesBefore(other.file, offset)
			return err == nil && offset >= headBytes && bytes.Equal(copyBytes, currentBytes)
		}
	}
	return false
}

// isSharedPrefix reports whether another file has the same checksums as m up to offset. A mark with a different Tail is
// taken to belong to another file.
func (f *follower) isSharedPrefix(m Mark, offset int64) bool {
	checkpointCount := 0
	for m.checkpoint(checkpointCount) <= offset {
		checkpointCount++
	}
	marks := slices.Clone(f.retired)
	for _, o := range f.followed {
		for _, p := range o.parts {
			marks = append(marks, p.Mark)
		}
	}
	return slices.ContainsFunc(marks, func(mark Mark) bool {
		return mark.Tail != m.Tail && strings.HasPrefix(mark.Checks, m.Checks[:checkpointCount*checkDigits])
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
