package dissect

import (
	"archive/zip"
	"cmp"
	"errors"
	"iter"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/document/unpack"
)

// findUnreadReason returns the value of [Part.Unread] for an error.
func findUnreadReason(err error) string {
	switch {
	case errors.Is(err, unpack.ErrEncrypted):
		return Encrypted
	case errors.Is(err, unpack.ErrFormat):
		return NoReader
	case errors.Is(err, unpack.ErrTooDeep):
		return TooDeep
	case errors.Is(err, unpack.ErrTooLarge):
		return TooLarge
	}
	return Damaged
}

// readMembers adds each member as a child of p. If p is an office document, its XML is analysed directly instead.
func (p *Part) readMembers(members iter.Seq[unpack.Member], isStream bool) {
	for member := range members {
		// To skip a large member of a stream would mean to unpack it.
		if !p.canAddPart() || isStream && p.Unread == TooLarge {
			return
		}
		// Only the name may be known of a member.
		p.addFactIf("carries-program", (isStream || member.Err != nil) && hasExtension(member.Name, runnableExtensions))
		if member.Err != nil {
			p.markUnread(findUnreadReason(member.Err))
			continue
		}
		name := cmp.Or(member.Name, member.MediaType)
		p.addFactIf("escapes", strings.HasPrefix(path.Clean(strings.ReplaceAll(name, `\`, "/")), "../"))
		data := p.unpack(member.Content)
		if isMarkup := p.Kind == "document" && p.readOfficeXML(name, data); !isMarkup {
			p.addChild(Part{Name: name, Data: data})
		}
	}
}

// newArchiveReader returns the reader of a kind of archive. That of a compressed stream is told by its content.
func newArchiveReader(kind unpack.Kind) func(*Part) error {
	return func(p *Part) error {
		found := cmp.Or(kind, unpack.Detect(p.Data))
		p.readMembers(unpack.Walk(found, p.Name, p.Data), found == unpack.Tar || found == unpack.RAR || found == unpack.SevenZip)
		return nil
	}
}

func readZip(p *Part) error {
	z, err := unpack.OpenZip(p.Data)
	if err != nil {
		return err
	}
	// Office Open XML and OFD documents are ZIP files with characteristic members.
	isDocumentMember := func(f *zip.File) bool {
		return slices.Contains([]string{"word/_rels", "xl/_rels", "ppt/_rels"}, path.Dir(f.Name)) ||
			f.Name == "word/document.xml" || f.Name == "OFD.xml"
	}
	if slices.ContainsFunc(z.File, isDocumentMember) {
		p.Kind = "document"
	}
	// Each analysis has a budget of unpacked bytes and parts. Read the small members first, so that padding cannot use
	// up that budget before the payload is reached.
	slices.SortStableFunc(z.File, func(a, b *zip.File) int {
		return cmp.Compare(a.UncompressedSize64, b.UncompressedSize64)
	})
	p.readMembers(unpack.WalkZip(z.File), false /* isStream */)
	return nil
}

// clampedSlice returns up to n bytes of b, starting at from.
func clampedSlice(b []byte, from, n uint64) []byte {
	b = b[min(from, uint64(len(b))):]
	return b[:min(n, uint64(len(b)))]
}
