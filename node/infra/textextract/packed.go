package textextract

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/bzip2"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/personal"
	"fengsui/node/infra/spreadsheet"
)

const memberCost = 16 << 10 // what an empty member of an archive counts for

// inMember says where in an archive an error is. Files are often called by somebody's number.
func inMember(name string, err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) && errors.Unwrap(err) == nil {
		err = errDamaged
	}
	if err == nil || name == "" {
		return err
	}
	return fmt.Errorf("in its part %.100q: %w", personal.Redact(decodeName(name)), err)
}

// decodeName reads the GBK in which Windows in China writes the names in archives.
func decodeName(name string) string {
	name, _ = personal.Encoding([]byte(name)).NewDecoder().String(name) // decoders replace what they cannot read
	return name
}

// member reads one file of an archive, or one that is embedded in a document.
func (x *extraction) member(ctx context.Context, name string, r io.Reader, depth int) error {
	err := x.spend(ctx, memberCost)
	if err == nil {
		err = x.file(ctx, name, rationed{r, &x.unpacked}, depth+1)
	}
	if errors.Is(err, ErrNoText) {
		return nil
	}
	return inMember(name, err)
}

func (x *extraction) tar(ctx context.Context, r io.Reader, depth int) (first error) {
	for in := tar.NewReader(r); x.spend(ctx, 0) == nil; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return first
		} else if err != nil {
			return cmp.Or(first, err)
		}
		first = cmp.Or(first, x.member(ctx, h.Name, in, depth))
	}
	return x.spend(ctx, 0)
}

// archive reads the formats that the child unpacks.
func (x *extraction) archive(ctx context.Context, data []byte, depth int) (first error) {
	err := inChild(ctx, unpackJob, data, func(p piece) error {
		if p.Fault != "" {
			first = cmp.Or(first, inMember(p.Name, p.err()))
		}
		before := x.unpacked
		first = cmp.Or(first, x.member(ctx, p.Name, bytes.NewReader(p.Data), depth))
		x.unpacked = min(x.unpacked, before-int64(len(p.Data))) // the child has unpacked it, read or not
		return x.spend(ctx, 0)
	})
	return cmp.Or(first, err)
}

func (x *extraction) zip(ctx context.Context, data []byte, depth int) (first error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return fmt.Errorf("%w: %w", errDamaged, err)
	}
	archive.RegisterDecompressor(12, func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(r)) })
	has := func(names ...string) bool {
		return slices.ContainsFunc(archive.File, func(f *zip.File) bool { return slices.Contains(names, f.Name) })
	}
	read, skip := x.markup, func(string) bool { return false }
	switch {
	case has("Encryptions.xml") && has("OFD.xml"):
		return ErrEncrypted
	case has("OFD.xml"):
		read = x.ofd
	case has("META-INF/manifest.xml") && odfEncrypted(archive):
		return ErrEncrypted
	case has("xl/workbook.bin"), has("FixedDocumentSequence.fdseq", "FixedDocSeq.fdseq"), has("Index/Document.iwa"): // XLSB, XPS, iWork
		return ErrFormat
	case has("xl/workbook.xml"):
		first = x.workbook(ctx, archive)
		skip = func(name string) bool { return path.Dir(name) == "xl/worksheets" || name == "xl/sharedStrings.xml" }
	case !has("[Content_Types].xml", "META-INF/manifest.xml"):
		read = nil
	}
	for _, f := range archive.File {
		if err := x.spend(ctx, 0); err != nil {
			return cmp.Or(first, err)
		}
		if !skip(f.Name) && (read == nil || !isLayout(f.Name)) {
			first = cmp.Or(first, x.zipped(ctx, f, read, depth))
		}
	}
	return first
}

// isLayout tells the parts of a document that hold nothing of its own.
func isLayout(name string) bool {
	return strings.HasSuffix(name, ".rels") || strings.HasSuffix(name, "/") || begins([]byte(name), "docProps/thumbnail.", "Thumbnails/", "ObjectReplacements/") ||
		path.Base(name) == "vbaProject.bin"
}

func odfEncrypted(archive *zip.Reader) bool {
	f, err := archive.Open("META-INF/manifest.xml")
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()                        // only read
	manifest, _ := io.ReadAll(io.LimitReader(f, pieceSize)) // damage shows when it is read as a part
	return contains(manifest, ":encryption-data")
}

// zipped reads one member. In a document, xml reads the parts that are XML.
func (x *extraction) zipped(ctx context.Context, f *zip.File, xml reader, depth int) error {
	if f.Flags&1 != 0 {
		return inMember(f.Name, ErrEncrypted)
	}
	r, err := f.Open()
	if errors.Is(err, zip.ErrAlgorithm) {
		err = ErrFormat
	}
	if err != nil {
		return inMember(f.Name, err)
	}
	defer func() { _ = r.Close() }() // only read
	if xml == nil || !strings.HasSuffix(f.Name, ".xml") {
		return x.member(ctx, f.Name, r, depth)
	}
	data, err := readWhole(rationed{r, &x.unpacked})
	return inMember(f.Name, cmp.Or(err, xml(ctx, data, depth)))
}

func (x *extraction) workbook(ctx context.Context, archive *zip.Reader) error {
	for _, f := range archive.File {
		if strings.HasSuffix(f.Name, ".xml") {
			if err := x.spend(ctx, int(min(f.UncompressedSize64, textMax))+memberCost); err != nil {
				return err
			}
		}
	}
	s := sheet{extraction: x}
	return spreadsheet.EachRow(archive, func(cells []string) error { return s.row(ctx, cells) })
}
