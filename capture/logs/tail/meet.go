package tail

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"fengsui/capture/logs/logfile"
)

// errLater means that a file is not read yet: it is being written, or is a copy of one that is followed.
var errLater = errors.New("not yet")

// errReplaced means that a file no longer has the content that was read.
var errReplaced = errors.New("the file was replaced")

// meet begins to follow a file, where it was left if its content is known.
func (f *follower) meet(e Entry) (err error) {
	s := &source{Entry: e, family: family(e.Path), moved: e.Rotated}
	if f.adopt(s) {
		return nil
	}
	if s.file, err = f.place.Open(e.Path); err != nil {
		return err
	}
	defer func() {
		if f.known[e.ID] != s || s.packed {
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
	s.parts = []*followed{{size: s.Size}}
	if s.packed = logfile.Packing(head) != ""; s.packed {
		if s.parts, err = unpack(s); err != nil {
			if w, ok := f.waiting[e.ID]; !ok || !w.same(e) {
				f.waiting[e.ID] = waiting{Entry: e}
				return errReplaced // it may still be written
			}
			f.reportContent(e.Path, e.Path, err)
		}
	}
	gone := slices.Clone(f.gone)
	if err := f.locateParts(s); err != nil {
		if !errors.Is(err, errReplaced) {
			f.gone = gone
		}
		return err
	}
	f.known[e.ID], f.change, f.met = s, true, true
	return nil
}

// adopt takes over the marks of an archive that is read and unchanged, without decompressing it again.
func (f *follower) adopt(s *source) bool {
	own := func(m Mark) bool {
		return m.ID == s.ID && m.Packed == s.Size && m.Modified == s.Modified.UnixNano() && m.Packed > 0
	}
	var parts []*followed
	for _, m := range f.gone {
		if own(m) {
			if !m.Done {
				return false
			}
			parts = append(parts, &followed{Mark: m})
		}
	}
	if parts == nil {
		return false
	}
	s.parts, s.packed = parts, true
	f.gone, f.known[s.ID] = slices.DeleteFunc(f.gone, own), s
	return true
}

// locateParts finds the position of each part, and leaves out those that are no text.
func (f *follower) locateParts(s *source) error {
	var parts []*followed
	for _, k := range s.parts {
		k.Path, k.ID, k.Modified = s.Path, s.ID, s.Modified.UnixNano()
		head, err := k.begin(s.content(k))
		if errors.Is(err, logfile.ErrUnreadable) && s.packed {
			f.reportContent(s.Path, k.name(), err)
			k.unpacked = nil
			continue
		}
		if err == nil && len(s.parts) == 1 {
			err = f.original(s, k, head)
		}
		if err == nil {
			err = f.resume(s, k, head)
		}
		if err != nil {
			return err
		}
		k.unpacked, parts = nil, append(parts, k)
	}
	s.parts = parts
	return nil
}

// begin reads the first bytes after a leading hole, and detects the form from them.
func (k *followed) begin(r io.ReaderAt) (head []byte, err error) {
	lead := k.Lead
	for n := headBytes; ; n = readBytes {
		if head, err = readAt(r, lead, n); err != nil {
			return nil, err
		}
		hole := logfile.Hole(head)
		if hole == 0 {
			break
		}
		lead += int64(hole)
	}
	head = head[:min(len(head), headBytes)]
	if k.form, err = logfile.Detect(head); err != nil {
		return nil, err
	}
	written := bytes.TrimRight(head, "\x00") // some writers allocate a file before they fill it
	if len(written) == 0 {
		lead = 0
	}
	k.Lead, k.Length, k.Head = lead, len(written), digest(written)
	return head, nil
}

// original returns errLater if k is only a copy of the beginning of a followed file.
func (f *follower) original(s *source, k *followed, head []byte) error {
	if k.Length == 0 || s.Path == s.family && k.size < headBytes { // short files may well begin alike
		return nil
	}
	for _, o := range f.known {
		if o.packed || o.family == s.family && s.Path == s.family {
			continue
		}
		theirs := o.parts[0]
		if o.family != s.family && (k.size < headBytes || theirs.Head != k.Head) {
			continue
		}
		if theirs.Length <= k.Length && !theirs.begins(k, head) {
			continue
		}
		whole := Mark{Lead: k.Lead, Length: k.Length, Head: k.Head, Offset: k.size}
		tail, err := before(s.content(k), k.size)
		if err != nil {
			return err
		}
		whole.Tail = digest(tail)
		if ok, _ := whole.fits(o.file); ok { // an error of the other file is reported when that is read
			return errLater
		}
		if ok, err := theirs.fits(o.file); err == nil && !ok { // truncated a moment ago: the copy is complete only now
			f.forget(o)
			return errReplaced
		}
	}
	return nil
}

// begins tells whether k, whose first bytes are head, begins as the mark says.
func (m *Mark) begins(k *followed, head []byte) bool {
	if m.Lead != k.Lead { // earlier releases took the digest of a hole
		return m.Tail == 0 && m.Lead == 0 && m.ID == k.ID
	}
	return m.Length > 0 && m.Length <= len(head) && digest(head[:m.Length]) == m.Head
}

// resume continues from the mark that covers most of k.
func (f *follower) resume(s *source, k *followed, head []byte) error {
	r, marks := s.content(k), slices.Clip(f.gone)
	for _, o := range f.known {
		for _, p := range o.parts {
			if p.Offset >= headBytes && p.Head == k.Head {
				marks = append(marks, p.Mark)
			}
		}
	}
	best := -1
	for i, m := range marks {
		if !m.begins(k, head) || m.Offset > k.size || best >= 0 && (m.Offset < marks[best].Offset || m.Offset == marks[best].Offset && m.ID != k.ID) {
			continue
		}
		if ok, err := m.ends(r); err != nil {
			return err
		} else if ok {
			best = i
		}
	}
	var from Mark
	if best >= 0 {
		from = marks[best]
	}
	covered, err := f.covered(s, k, head, from.Offset)
	if err != nil {
		return err
	}
	switch {
	case covered && k.partial:
		return errLater
	case covered || f.fresh && f.rules.Start == End:
		from = Mark{Offset: k.size}
	case best >= 0 && best < len(f.gone):
		s.moved = s.moved || from.Path != s.Path
		f.gone = slices.Delete(f.gone, best, best+1)
	}
	if from.Offset == 0 {
		return nil
	}
	k.Skip, k.Fields, k.Checks = from.Skip, from.Fields, from.Checks
	if from.Tail == 0 && bytes.Contains(bytes.ReplaceAll(head, []byte{0}, nil), []byte(fieldsLine)) {
		k.Fields = lastFields(io.NewSectionReader(r, 0, from.Offset))
	}
	return k.advance(r, min(k.form.Align(from.Offset), k.size))
}

// covered tells whether k is a copy that was made before the last lines were read from its original, which is gone. known is how far another mark fits.
func (f *follower) covered(s *source, k *followed, head []byte, known int64) (bool, error) {
	if s.Path == s.family {
		return false, nil
	}
	for _, m := range f.gone {
		if m.Offset <= k.size || m.Lead != k.Lead || k.Modified > m.Modified && m.Tail != 0 && !k.partial ||
			m.Length <= k.Length && !m.begins(k, head) || family(m.Path) != s.family {
			continue
		}
		if m.Tail == 0 && m.Length == headBytes && known == 0 { // an earlier release stored no more than that
			return true, nil
		}
		proved := int64(0)
		for i := 0; i < len(m.Checks)/checkDigits && m.checkpoint(i) <= k.size; i++ {
			b, err := before(s.content(k), m.checkpoint(i))
			if err != nil {
				return false, err
			}
			if proved = m.checkpoint(i); check(b) != m.Checks[i*checkDigits:][:checkDigits] {
				proved = 0
				break
			}
		}
		if proved > known && (k.partial || !f.header(s, k, proved) && !f.shared(m, proved)) {
			return true, nil
		}
	}
	return false, nil
}

// header tells whether the bytes before an offset are also in the file that now has the original's name. Then they prove nothing.
func (f *follower) header(s *source, k *followed, offset int64) bool {
	for _, o := range f.known {
		if o.Path == s.family && !o.packed {
			ours, _ := before(s.content(k), offset) // read a moment ago
			theirs, err := before(o.file, offset)
			return err == nil && offset >= headBytes && bytes.Equal(ours, theirs)
		}
	}
	return false
}

// shared tells whether another file had the same checks as m up to an offset.
func (f *follower) shared(m Mark, offset int64) bool {
	n := 0
	for m.checkpoint(n) <= offset {
		n++
	}
	marks := slices.Clone(f.gone)
	for _, o := range f.known {
		for _, p := range o.parts {
			marks = append(marks, p.Mark)
		}
	}
	return slices.ContainsFunc(marks, func(o Mark) bool { return o.Tail != m.Tail && strings.HasPrefix(o.Checks, m.Checks[:n*checkDigits]) })
}

// lastFields finds the line that names the columns, for a position that was not reached by reading.
func lastFields(r io.Reader) (last string) {
	records, err := logfile.NewReader(r)
	for err == nil {
		var record []byte
		if record, err = records.Next(); bytes.HasPrefix(record, []byte(fieldsLine)) {
			last = string(record)
		}
	}
	return last
}
