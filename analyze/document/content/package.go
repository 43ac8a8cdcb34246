package content

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/document/unpack"
	"fengsui/internal/strutil"
)

// officePackage is a document in a ZIP file, whose members are called parts.
type officePackage struct {
	*builder
	files  []*zip.File
	isRead map[*zip.File]bool
}

func hasPart(files []*zip.File, names ...string) bool {
	return slices.ContainsFunc(files, func(f *zip.File) bool { return slices.Contains(names, f.Name) })
}

// IsPackage reports whether a ZIP file is a document, and not a plain archive.
func IsPackage(archive *zip.Reader) bool {
	return hasPart(archive.File, "[Content_Types].xml", "META-INF/manifest.xml", "OFD.xml", "xl/workbook.xml", "Index/Document.iwa")
}

// IsWorkbook reports whether a file is a workbook of Excel, WPS or OpenDocument, in any of their forms.
func IsWorkbook(data []byte) bool {
	head := unpack.TrimStart(data[:min(len(data), 4096)])
	has := func(in []byte, text string) bool { return bytes.Contains(in, []byte(text)) }
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return has(data, "xl/workbook.xml") || has(data, `xl\workbook.xml`) || has(head, "opendocument.spreadsheet")
	case bytes.HasPrefix(head, []byte(unpack.CompoundSignature)):
		storages, _ := unpack.ReadCompound(data) // Damage is reported when the workbook is read.
		return storages["."]["workbook"] != nil || storages["."]["book"] != nil
	}
	return bytes.HasPrefix(head, []byte("<")) && has(head, "Workbook") && has(head, "urn:schemas-microsoft-com:office:spreadsheet")
}

func (b *builder) readPackage(data []byte) error {
	archive, err := unpack.OpenZip(data)
	if err != nil {
		return err
	}
	p := &officePackage{builder: b, files: archive.File, isRead: map[*zip.File]bool{}}
	// Numbered parts, such as slides, are read in the order of their numbers.
	slices.SortStableFunc(p.files, func(a, b *zip.File) int {
		return cmp.Or(rankPart(a.Name)-rankPart(b.Name), len(a.Name)-len(b.Name), strings.Compare(a.Name, b.Name))
	})
	switch {
	case hasPart(p.files, "OFD.xml") && hasPart(p.files, "Encryptions.xml"):
		return unpack.ErrEncrypted
	case hasPart(p.files, "OFD.xml"):
		return p.readParts(p.readOFDPart)
	case hasPart(p.files, "META-INF/manifest.xml"):
		return p.readOpenDocument()
	// These are XLSB, XPS and iWork.
	case hasPart(p.files, "xl/workbook.bin", "FixedDocumentSequence.fdseq", "FixedDocSeq.fdseq", "Index/Document.iwa"),
		!IsPackage(archive):
		return unpack.ErrFormat
	case hasPart(p.files, "xl/workbook.xml"):
		err = p.readXLSX()
		if b.OnFile == nil {
			return err
		}
	}
	word := newWordXML(b)
	return cmp.Or(err, p.readParts(func(name string, data []byte) error {
		b.isInMargin = rankPart(name) == marginRank
		return b.scanXML(data, findPartState(name), word)
	}))
}

// The parts of a package are read in the order of these ranks.
const (
	styleRank = iota
	bodyRank
	noteRank
	marginRank
	commentRank
	markupRank
	fileRank
)

func rankPart(name string) int {
	switch {
	case !strings.HasSuffix(name, ".xml"):
		return fileRank
	case name == "word/styles.xml", name == "styles.xml":
		return styleRank
	case strutil.HasAnyPrefix(name, "word/document", "ppt/slides/", "content.xml"), strings.Contains(name, "/Pages/"):
		return bodyRank
	case strutil.HasAnyPrefix(name, "word/footnotes", "word/endnotes", "word/diagrams/data", "ppt/diagrams/data", "ppt/notesSlides/",
		"xl/drawings/"):
		return noteRank
	case strutil.HasAnyPrefix(name, "word/header", "word/footer"), strings.Contains(name, "/Tpls/"), strings.Contains(name, "/Annots/"):
		return marginRank
	case strutil.HasAnyPrefix(name, "word/comments.xml", "xl/comments", "ppt/comments/"):
		return commentRank
	}
	return markupRank
}

func findPartState(name string) State {
	switch rankPart(name) {
	case styleRank, markupRank:
		return Markup
	case commentRank:
		return Hidden
	}
	return Visible
}

// hasNoContent reports whether a part only ties the others together, or repeats one of them.
func hasNoContent(name string) bool {
	return strings.HasSuffix(name, ".rels") || name == "mimetype" || path.Base(name) == "vbaProject.bin" ||
		strutil.HasAnyPrefix(name, "docProps/thumbnail.", "Thumbnails/", "ObjectReplacements/")
}

// readParts reads all XML that has not been read yet, and passes the other parts on. It returns the first error.
func (p *officePackage) readParts(readXML func(name string, data []byte) error) (firstErr error) {
	for _, f := range p.files {
		switch rank := rankPart(f.Name); {
		case !p.isGoingOn():
			return p.err
		case p.isRead[f], hasNoContent(f.Name), p.OnFile == nil && rank >= markupRank:
		case rank == fileRank:
			for member := range unpack.WalkZip([]*zip.File{f}) {
				p.addMember(member)
			}
		default:
			data, err := p.readPart(f)
			if err == nil {
				err = readXML(f.Name, data)
			}
			p.finish()
			if err != nil && firstErr == nil {
				firstErr = fmt.Errorf("in its part %.100q: %w", f.Name, err)
			}
		}
	}
	return firstErr
}

// findPart returns nil if the package has no such part.
func (p *officePackage) findPart(name string) *zip.File {
	if i := slices.IndexFunc(p.files, func(f *zip.File) bool { return strings.EqualFold(f.Name, name) }); i >= 0 {
		return p.files[i]
	}
	return nil
}

// readPart takes nil for a part that is missing.
func (p *officePackage) readPart(f *zip.File) (data []byte, err error) {
	if f == nil {
		return nil, unpack.ErrDamaged
	}
	p.isRead[f] = true
	// Package zip enforces the declared size, so a bomb is refused before it is unpacked.
	if f.UncompressedSize64 > unpack.MaxFileBytes {
		return nil, unpack.ErrTooLarge
	}
	if !p.charge(int(f.UncompressedSize64) + MaxColumns) {
		return nil, p.err
	}
	for member := range unpack.WalkZip([]*zip.File{f}) {
		if member.Err != nil {
			return nil, member.Err
		}
		buffer := bytes.NewBuffer(make([]byte, 0, f.UncompressedSize64+bytes.MinRead))
		_, err = buffer.ReadFrom(member.Content)
		data = buffer.Bytes()
	}
	return data, err
}

func (p *officePackage) scanPart(name string, handler xmlHandler) error {
	data, err := p.readPart(p.findPart(name))
	if err != nil {
		return err
	}
	return p.scanXML(data, Visible, handler)
}
