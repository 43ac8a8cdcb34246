package logfile

import (
	"bufio"
	"errors"
	"io"
)

// NextStored is for callers that rebuild the folders of an archive, and replaces Next. It returns the next member of the
// outermost archive as it is stored there: it may be packed, empty, a folder or a link. It returns io.EOF after the last
// one, and at once for a stream that is no archive. After an error with a member's name, further members may follow.
func (a *Archive) NextStored() (Member, error) {
	if len(a.levels) == 1 {
		whole, err := a.levels[0].next()
		if err == nil {
			_, err = a.unwrap(whole.Content, 0)
		}
		if err != nil {
			return Member{}, err
		}
	}
	for {
		m, err := a.nextInLevel(&a.levels[len(a.levels)-1])
		if !isKnownTime(m.Modified) {
			m.Modified = a.modified
		}
		// Any other file may have such a name to escape the check.
		if err != nil || !isResourceFork(m.Name) || !hasAppleDoubleHeader(&m) {
			return m, err
		}
	}
}

// UnpackedBytes returns the bytes that have been counted against MaxBytes.
func (a *Archive) UnpackedBytes() int64 { return a.unpackedBytes }

func hasAppleDoubleHeader(m *Member) bool {
	const magic = "\x00\x05\x16\x07"
	content := bufio.NewReader(m.Content)
	m.Content = content
	head, _ := content.Peek(len(magic)) // an error recurs on the next read
	return string(head) == magic
}

// nextInLevel returns the next member of an open archive, whose content counts against the limit.
func (a *Archive) nextInLevel(level *archiveLevel) (Member, error) {
	if level.last != nil {
		// Skipping the rest of a member unpacks it, which must count against the limit. Other errors are reported with the
		// members that they concern.
		if _, err := io.Copy(io.Discard, level.last); errors.Is(err, ErrTooLarge) {
			return Member{}, err
		}
		level.last = nil
	}
	m, err := level.next()
	if err == nil && level.depth > 0 {
		m.Content = countingReader{a, m.Content}
	}
	if level.mayBeSolid {
		level.last = m.Content
	}
	return m, err
}
