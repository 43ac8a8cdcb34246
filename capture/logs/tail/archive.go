package tail

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"fengsui/capture/logs/logfile"
)

// membersMax bounds the files of one archive, because each is decompressed from the archive's beginning.
const membersMax = 256

// memberReader reads one file of an archive. Reading before the previous offset restarts decompression.
type memberReader struct {
	file  File
	size  int64 // size of the archive
	index int

	r      io.Reader
	start  int64
	window bytes.Buffer // decompressed bytes from offset start
}

// ReadAt implements io.ReaderAt.
func (m *memberReader) ReadAt(p []byte, at int64) (n int, err error) {
	if m.r == nil || at < m.start {
		archive := logfile.NewArchive(io.NewSectionReader(m.file, 0, m.size))
		for range m.index + 1 {
			_, m.r, err = archive.Next()
			if err != nil {
				return 0, err
			}
		}
		m.start = 0
		m.window.Reset()
	}
	// Drop the buffered bytes before at, skip ahead if at lies beyond them, and then buffer enough to fill p.
	stale := min(at-m.start, int64(m.window.Len()))
	dropped := m.window.Next(int(stale))
	m.start += int64(len(dropped))
	skipped, err := io.CopyN(io.Discard, m.r, at-m.start)
	m.start += skipped
	if err != nil {
		return 0, err
	}
	missing := max(0, len(p)-m.window.Len())
	_, err = io.CopyN(&m.window, m.r, int64(missing))
	return copy(p, m.window.Bytes()), err
}

// listMembers lists the files of an archive. On error, it also returns the files found so far.
func listMembers(s *followedFile) (parts []*filePart, err error) {
	archive := logfile.NewArchive(io.NewSectionReader(s.file, 0, s.Size))
	for {
		name, r, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return parts, nil
		}
		if err != nil {
			return parts, err
		}
		if len(parts) == membersMax {
			return parts, fmt.Errorf("only the first %d files of an archive are read", membersMax)
		}
		// Mark is the member's stored read state. Its Packed field holds the size of the whole archive.
		part := &filePart{Mark: Mark{Packed: s.Size}, memberName: name, memberIndex: len(parts)}
		// The member is decompressed once just to learn its size. An error means that the archive is truncated or
		// damaged there.
		part.size, err = io.Copy(io.Discard, r)
		part.archiveTruncated = err != nil
		parts = append(parts, part)
		if err != nil {
			return parts, err
		}
	}
}

// content returns a reader for the decompressed bytes of a part.
func (f *followedFile) content(part *filePart) io.ReaderAt {
	if !f.isArchive {
		return f.file
	}
	if part.unpacked == nil {
		part.unpacked = io.NewSectionReader(&memberReader{file: f.file, size: f.Size, index: part.memberIndex}, 0,
			part.size)
	}
	return part.unpacked
}
