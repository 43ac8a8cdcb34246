// Package textextract reads a file of any format, with all that is packed or attached in it. [ReadDocument] returns its
// paragraphs and tables, and [Extract] writes all of its text for the search for personal data.
//
// Package content reads the documents, and package unpack the archives and mails. Libraries that do not bound their
// memory (7z, RAR, PDF, images) run in a sandboxed child, as do the programs that read scans. A file that cannot be read
// completely yields an error that says where and why, so that no file is considered harmless because it was encrypted.
package textextract

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/text/encoding/unicode"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
	"fengsui/analyze/personal"
	"fengsui/internal/charset"
)

// These errors explain, besides those of package unpack, why a file was not read, or only in part.
var (
	ErrNoText    = errors.New("it is not a document")
	ErrNoTool    = errors.New("the program that reads it cannot be run")
	ErrIllegible = errors.New("a scan is not legible")
	ErrPicture   = errors.New("it has a scanned page or a picture, which was not read")
)

var (
	errTooManyScans  = fmt.Errorf("%w: it has too many scanned pages and images", unpack.ErrTooLarge)
	errResourceLimit = fmt.Errorf("%w: it exceeds the memory or time limit for a file", unpack.ErrTooLarge)
)

// maxStreamedBytes limits a file that need not be held in memory.
const maxStreamedBytes = 4 << 30

// Limits bounds the resources spent on one file. A zero field selects the default.
type Limits struct {
	Unpacked int64         // total unpacked bytes; default 256 MiB
	Scans    int           // scanned pages and images; default 20
	Time     time.Duration // default five minutes
}

// view is what one user of the package takes from a file.
type view interface {
	addBlock(block content.Block) error
	// addText reads a text or a web page in a character set, which may be empty.
	addText(ctx context.Context, text io.Reader, kind unpack.Kind, declared string, depth int) error
	addPicture(ctx context.Context, data []byte, frame content.Frame) error
	// addScan gets a page of a PDF file whose text could not all be read. It counts from 1.
	addScan(ctx context.Context, pdf []byte, page int) error
	// noteUnread gets the error of a member, and returns the error that its container has because of it, or nil.
	noteUnread(file content.File, err error) error
}

// extraction is the state of reading one file.
type extraction struct {
	view   view
	budget unpack.Budget
}

func (e *extraction) run(ctx context.Context, name string, r io.Reader, limits Limits) error {
	ctx, cancel := context.WithTimeoutCause(ctx, cmp.Or(limits.Time, 5*time.Minute), errResourceLimit)
	defer cancel()
	e.budget.Bytes = cmp.Or(limits.Unpacked, 256<<20)
	input := (&unpack.Budget{Bytes: maxStreamedBytes}).Limit(r)
	return e.readFile(ctx, content.File{Member: unpack.Member{Name: name, Content: input}}, 0)
}

// readFile tells the format from the first bytes. The name only decides the error for unknown content. depth counts the
// layers that enclose the file.
func (e *extraction) readFile(ctx context.Context, file content.File, depth int) error {
	in := bufio.NewReaderSize(file.Content, unpack.HeadBytes)
	head, err := in.Peek(unpack.HeadBytes)
	// Peek takes the error away, and a reader need not repeat it.
	rest := io.Reader(in)
	if err != nil && !errors.Is(err, io.EOF) {
		rest = io.MultiReader(bytes.NewReader(head), failedReader{err})
	}
	if depth > unpack.MaxDepth {
		return unpack.ErrTooLarge
	}
	kind := unpack.Detect(head)
	if file.MediaType == "text/html" && kind == unpack.Text {
		kind = unpack.Page
	}
	switch kind {
	case unpack.Gzip, unpack.Bzip2, unpack.Tar:
		return e.readMembers(ctx, kind, unpack.WalkStream(kind, file.Name, rest), depth)
	case unpack.Text, unpack.Page:
		return e.view.addText(ctx, rest, kind, file.Charset, depth)
	case unpack.WideText:
		file.Content, file.Charset = unicode.UTF16(charset.FindByteOrder(head), unicode.UseBOM).NewDecoder().Reader(rest), ""
		return e.readFile(ctx, file, depth+1)
	case unpack.Encrypted:
		return unpack.ErrEncrypted
	case unpack.Unreadable:
		return unpack.ErrFormat
	case unpack.Unknown, unpack.Media:
		if IsDocumentName(file.Name) {
			return unpack.ErrFormat
		}
		return ErrNoText
	}
	data, err := unpack.ReadAll(rest)
	if err != nil {
		return err
	}
	return e.readWhole(ctx, kind, file, data, depth)
}

type failedReader struct{ err error }

func (r failedReader) Read([]byte) (int, error) { return 0, r.err }

// readWhole reads a format that must be held in memory.
func (e *extraction) readWhole(ctx context.Context, kind unpack.Kind, file content.File, data []byte, depth int) error {
	switch {
	case kind.NeedsSandbox():
		return e.readMembers(ctx, kind, e.walkInChild(ctx, file.Name, data), depth)
	case kind == unpack.Picture:
		return e.view.addPicture(ctx, data, file.Frame)
	case kind == unpack.PDF:
		return e.readPDF(ctx, data, depth)
	case kind == unpack.Mail:
		return e.readMail(ctx, data, depth)
	case kind == unpack.TNEF:
		return e.readMembers(ctx, kind, unpack.Walk(kind, file.Name, data), depth)
	case kind == unpack.Zip:
		archive, err := unpack.OpenZip(data)
		if err != nil {
			return err
		}
		if !content.IsPackage(archive) {
			return e.readMembers(ctx, kind, unpack.WalkZip(archive.File), depth)
		}
	}
	return e.readContent(ctx, kind, data, depth)
}

func (e *extraction) readContent(ctx context.Context, kind unpack.Kind, data []byte, depth int) error {
	var memberErr error
	reader := content.Reader{
		Budget: &e.budget, OnBlock: e.view.addBlock,
		OnFile: func(file content.File) { memberErr = cmp.Or(memberErr, e.readMember(ctx, file, depth)) },
	}
	err := reader.Read(ctx, kind, data)
	return cmp.Or(err, memberErr)
}

// addMemberName redacts the name, because files are often named after a person's ID or phone number.
func addMemberName(name string, err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) && errors.Unwrap(err) == nil {
		err = unpack.ErrDamaged
	}
	if err == nil || name == "" {
		return err
	}
	return fmt.Errorf("in its part %.100q: %w", personal.Redact(name), err)
}
