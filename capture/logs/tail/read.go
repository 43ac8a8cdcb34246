package tail

import (
	"bytes"
	"errors"
	"io"
	"net/netip"
	"time"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logfile"
)

const (
	readBytes          = 512 << 10 // fits the longest record, even in UTF-16
	maxIdlePolls       = 2         // idle polls after which a multi-line record is complete
	rotatedIdleTimeout = time.Minute
	// fieldsLine begins the line of a W3C log that names the columns of the following lines.
	fieldsLine = "#Fields:"
)

// filePart is the read state of a plain file, or of one member of an archive.
//
// The embedded Mark is the portion of that state that is saved. Mark.Offset is the end of the last record that was
// emitted, and Mark.Lead is the number of leading NUL bytes. The first bytes after those are called the head, and
// identify the file. Mark.Head is the digest of the head, and Mark.Length is the length of the head, not of the file.
// The mark also has checksums of later content, such as the last tailBytes bytes before Offset.
//
// The fields memberName, memberIndex and unpacked are used only for a member of an archive. unpacked reads the member's
// decompressed content.
type filePart struct {
	Mark
	encoding logfile.Form
	sender   *logs.Sender

	senderSince time.Time // when the sender was looked up

	size             int64 // size at discovery
	memberName       string
	memberIndex      int
	archiveTruncated bool // the archive that holds this member is truncated
	unpacked         io.ReaderAt
}

func (p *filePart) name() string {
	if p.memberName == "" {
		return p.Path
	}
	return p.Path + "/" + p.memberName
}

// fatalError wraps a failure of the node itself, which stops the whole input. A failure to read one file does not stop
// the input.
type fatalError struct{ error }

// window is the most recently read range of a file.
type window struct {
	b     []byte
	start int64
}

// ReadAt implements io.ReaderAt. Bytes before the window read as NUL. This is correct because the only earlier bytes
// that are requested lie in a run of NUL bytes that reading has skipped.
func (w window) ReadAt(p []byte, at int64) (int, error) {
	nulCount := min(max(0, w.start-at), int64(len(p)))
	clear(p[:nulCount])
	n, err := bytes.NewReader(w.b).ReadAt(p[nulCount:], max(0, at-w.start))
	return int(nulCount) + n, err
}

// read emits the new records of one part of the followed file s, and reports whether there are more. It stops after
// about maxBytesPerPoll, so that the other files get their turn, or when the input is stopping.
//
// lastRead means that the file will not be read again. In that case read continues to the end. It then also emits an
// unterminated last line, unless the file continues under another name.
func (f *follower) read(s *followedFile, part *filePart, lastRead bool) (more bool, err error) {
	r := s.content(part)
	if err := f.refreshHead(s, part); err != nil {
		return false, err
	}
	// final means that the file will not grow, so an unterminated line at its end is complete. That is the case if the
	// file has disappeared for good, is in a complete archive, or was renamed by log rotation and has been idle since.
	goneForGood := lastRead && !s.mayContinue
	inCompleteArchive := s.isArchive && !part.archiveTruncated
	idleTime := time.Duration(s.idlePolls) * f.rules.Every
	rotatedAndIdle := s.Path != s.unrotatedPath && s.wasRotated && idleTime >= rotatedIdleTimeout
	final := goneForGood || inCompleteArchive || rotatedAndIdle || !s.isArchive && idleTime >= chooseLastLineDelay(s.Size)
	// firstLine, if set, matches the first line of a multi-line record. Skip is set while the rest of a truncated
	// record is being dropped.
	splitter := logfile.Splitter{Form: part.encoding, First: f.firstLine, Skip: part.Skip}
	startOffset := part.Offset
	readOffset := max(part.Offset, part.Lead)
	for lastRead || part.Offset-startOffset < maxBytesPerPoll && !f.isStopping() {
		// Also read up to tailBytes before the read offset, because the mark's checksums are computed from them.
		start := max(0, readOffset-tailBytes)
		n, err := r.ReadAt(f.buf, start)
		if err != nil && !errors.Is(err, io.EOF) {
			return false, err
		}
		if !s.isArchive { // verify after the read: the file may have been truncated during it
			modified := stat(s.file, s.Entry).Modified.UnixNano()
			if err := part.verify(r); err != nil {
				return false, err
			}
			part.Modified = modified
		}
		atEOF := n < len(f.buf)
		if int64(n) <= readOffset-start { // no data beyond the read position
			return false, nil
		}
		// Once the file has been idle for long enough, a pending multi-line record counts as complete.
		splitter.Quiet = atEOF && s.idlePolls >= maxIdlePolls
		readOffset, err = f.emitRecords(part, &splitter, window{b: f.buf[:n], start: start}, readOffset, atEOF && final)
		if err != nil || atEOF {
			return false, err
		}
	}
	return true, nil
}

// chooseLastLineDelay returns how long a file must be still before a last line without a line break counts as complete.
// A writer that buffers its output stops at the end of a block, and may go on much later.
func chooseLastLineDelay(size int64) time.Duration {
	const blockBytes = 512
	if size%blockBytes == 0 {
		return time.Hour
	}
	return 15 * time.Second
}

// verify returns errReplaced if the content of r no longer matches the checksums in the mark.
func (p *filePart) verify(r io.ReaderAt) error {
	ok, err := p.matches(r)
	if err == nil && !ok {
		return errReplaced
	}
	return err
}

// refreshHead extends the head of a file that was shorter than headBytes when the head was last read. It returns
// errReplaced if the file has to be treated as a new one.
func (f *follower) refreshHead(s *followedFile, part *filePart) error {
	// Length excludes trailing NUL bytes, so a complete head can be one byte short, as in UTF-16.
	if s.isArchive || part.Length >= headBytes-1 {
		return nil
	}
	onDisk := filePart{Mark: Mark{Lead: part.Lead}}
	head, err := onDisk.readHead(s.file)
	if verifyErr := part.verify(s.file); verifyErr != nil {
		return verifyErr
	}
	// An empty file now has content. That content may be a copy of another file, so the file must be discovered and
	// checked again, unless this is its last read.
	if part.Length == 0 && onDisk.Length > 0 && !s.draining {
		return errReplaced
	}
	// The file no longer begins with the recorded bytes.
	if part.Length > 0 && err == nil && !part.matchesHead(&onDisk, head) {
		return errReplaced
	}
	// An unreadable head is an error only if nothing has been read from the file yet.
	if err != nil && part.Offset == 0 {
		return err
	}
	if err == nil {
		part.encoding = onDisk.encoding
		part.Lead = onDisk.Lead
		part.Length = onDisk.Length
		part.Head = onDisk.Head
	}
	return nil
}

// emitRecords emits the records of w from offset at, and returns the offset at which it stopped. ended means that no
// more data will follow w. The mark advances only to the end of the last record, because the file's writer may still
// overwrite the bytes after it.
func (f *follower) emitRecords(
	part *filePart, splitter *logfile.Splitter, w window, at int64, ended bool,
) (int64, error) {
	recordEnd := part.Offset
	for {
		// The dropped rest of a truncated record also advances the mark.
		skipping := splitter.Skip
		n, record, truncated := splitter.Split(w.b[at-w.start:], ended)
		if n == 0 {
			break
		}
		if len(record) > 0 {
			if err := f.emitRecord(part, at, record, truncated); err != nil {
				return at, fatalError{err}
			}
		}
		at += int64(n)
		if len(record) > 0 || skipping {
			recordEnd = at
		}
	}
	if recordEnd == part.Offset {
		return at, nil
	}
	part.Skip = splitter.Skip
	f.dirty = true // the marks must be saved again
	return at, part.advance(w, recordEnd)
}

func (f *follower) emitRecord(part *filePart, at int64, record []byte, truncated bool) error {
	// prepareToEmit first saves the read position if that is needed to avoid duplicates after a crash.
	if err := f.prepareToEmit(); err != nil {
		return err
	}
	f.emitted = true
	if bytes.HasPrefix(record, []byte(fieldsLine)) {
		part.Fields = string(record)
	}
	// A sender represents the origin of log lines, here the file. The node evicts a sender that has been silent for a
	// long time, in which case a new one is needed.
	if part.sender == nil || part.sender.IsEvicted() {
		part.sender = f.intake.Sender(part.name(), netip.Addr{})
		part.senderSince = time.Now()
		// The silence of a file is not reported until watchGrowth has seen it being written.
		part.sender.MarkFinite()
		if part.Fields != "" && part.Fields != string(record) { // the new sender has not seen the #Fields line
			if err := f.out.Line(part.sender, []byte(part.Fields)); err != nil {
				return err
			}
		}
	}
	// f.receipts is set if the node can report which lines it has already stored.
	if f.receipts != nil {
		// Skip a record that was already stored before a crash. Such records are identified by a tag, which is computed
		// from the offset and the content. The #Fields line is always passed on, because later lines need it.
		tag := recordTag(at, record)
		if f.storedTags[tag] > 0 && part.Fields != string(record) {
			f.storedTags[tag]--
			return nil
		}
		part.sender.SetTag(tag)
		defer part.sender.SetTag(0)
	}
	if truncated {
		// Cut counts a truncated line.
		part.sender.Cut()
	}
	return f.out.Line(part.sender, record)
}
