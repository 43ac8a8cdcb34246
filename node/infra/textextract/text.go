// Package textextract gets the text out of a file, whatever the file is called: as UTF-8, the rows of tables as lines with tabs between their cells.
//
// Text, HTML, mail, RTF, the formats of Office, OpenDocument, OFD, ZIP and tar are parsed here. Libraries that do not bound their memory (7z, RAR, compound
// files, pictures) run in a confined child, and so do poppler and tesseract. What cannot be read whole is an error that says where and why, so that no file
// passes for harmless because it was encrypted.
package textextract

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/text/encoding/unicode"

	"fengsui/analyze/personal"
)

// Why a file was not read, or only in part. Any other error means that it is damaged.
var (
	ErrNoText    = errors.New("it is no document")
	ErrEncrypted = errors.New("it is encrypted")
	ErrTooLarge  = errors.New("it is too large, or packed too often")
	ErrFormat    = errors.New("its format is not read")
	ErrNoTool    = errors.New("the program that reads it cannot be run")
	ErrIllegible = errors.New("a scan is not legible")
)

var (
	errDamaged          = errors.New("it is damaged or truncated")
	errTooManyScans     = fmt.Errorf("%w: it has more scanned pages and pictures than are read", ErrTooLarge)
	errExhausted        = fmt.Errorf("%w: it takes more memory or time than a file may", ErrTooLarge)
	errUnsupportedImage = fmt.Errorf("%w: it holds a vector picture or an object", ErrFormat)
)

const (
	chunkSize   = 1 << 20
	inMemoryMax = 64 << 20 // of a file that has to be in memory
	streamedMax = 4 << 30  // of one that has not
	depthMax    = 5
)

// Limits is what one file may cost. A zero field is the default.
type Limits struct {
	Unpacked int64         // bytes of all that is packed in it: 256 MiB
	Scans    int           // scanned pages and pictures: 20
	Time     time.Duration // five minutes
}

// Extract writes the text of a file. With an error, what was written is what could be read. The name never chooses the format: it only decides whether
// unknown content is ErrFormat, as in a file that is called a document, or ErrNoText.
func Extract(ctx context.Context, w io.Writer, name string, file io.Reader, l Limits) error {
	ctx, cancel := context.WithTimeoutCause(ctx, cmp.Or(l.Time, 5*time.Minute), errExhausted)
	defer cancel()
	x, size := extraction{out: w, bytesLeft: cmp.Or(l.Unpacked, 256<<20), scansLeft: cmp.Or(l.Scans, 20), scanned: map[[32]byte]bool{}}, int64(streamedMax)
	err := x.readFile(ctx, name, budgetReader{file, &size}, 0)
	if errors.Is(err, io.ErrUnexpectedEOF) && errors.Unwrap(err) == nil {
		return errDamaged
	}
	return err
}

// extraction is the work on one file, with what it may still spend.
type extraction struct {
	out       io.Writer
	bytesLeft int64
	scansLeft int
	scanned   map[[32]byte]bool // pictures, by their hash
}

// charge charges for bytes that a file makes of fewer.
func (e *extraction) charge(ctx context.Context, size int) error {
	if e.bytesLeft -= int64(size); e.bytesLeft < 0 {
		return ErrTooLarge
	}
	return context.Cause(ctx)
}

// budgetReader is like io.LimitedReader, but shares its limit with others and does not hide that it was reached.
type budgetReader struct {
	io.Reader
	left *int64
}

func (r budgetReader) Read(p []byte) (int, error) {
	if *r.left < 0 {
		return 0, ErrTooLarge
	}
	n, err := r.Reader.Read(p)
	*r.left -= int64(n)
	return n, err
}

func readAllLimited(r io.Reader) ([]byte, error) {
	size := int64(inMemoryMax)
	return io.ReadAll(budgetReader{r, &size})
}

// A reader reads a format that has to be in memory.
type formatReader func(ctx context.Context, data []byte, depth int) error

func (e *extraction) readFile(ctx context.Context, name string, r io.Reader, depth int) error {
	in := bufio.NewReaderSize(r, headSize)
	head, err := in.Peek(headSize)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	} else if depth > depthMax {
		return ErrTooLarge
	}
	kind := formatOf(head)
	switch kind {
	case gzipped:
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return err
		}
		return e.readFile(ctx, unpackedName(name), budgetReader{unpacked, &e.bytesLeft}, depth+1)
	case bzipped:
		return e.readFile(ctx, unpackedName(name), budgetReader{bzip2.NewReader(in), &e.bytesLeft}, depth+1)
	case tarFile:
		return e.readTar(ctx, in, depth)
	case plainText:
		return e.readText(ctx, in)
	case utf16Text:
		return e.readFile(ctx, name, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder().Reader(in), depth+1)
	case webPage:
		return e.readHTML(ctx, in, depth)
	case encrypted:
		return ErrEncrypted
	case unsupported:
		return ErrFormat
	case unknown, nonDocument:
		if IsDocumentName(name) {
			return ErrFormat
		}
		return ErrNoText
	}
	data, err := readAllLimited(in)
	if err != nil {
		return err
	}
	return map[format]formatReader{
		zipFile: e.readZip, otherArchive: e.readArchive, pdfFile: e.readPDF, compoundFile: e.readCompound, bareWorkbook: e.readXLS, rtfFile: e.readRTF, officeXML: e.readXML,
		mailFile: e.readMail, imageFile: e.readImage,
	}[kind](ctx, data, depth)
}

// readText decodes piece by piece: a dump may have its first Chinese word after megabytes.
func (e *extraction) readText(ctx context.Context, r io.Reader) error {
	pieces := bufio.NewScanner(r)
	pieces.Buffer(nil, chunkSize)
	pieces.Split(func(data []byte, last bool) (int, []byte, error) {
		if len(data) == 0 || len(data) < chunkSize && !last {
			return 0, nil, nil
		}
		for _, mark := range []string{"<tr", "\n", ",", " "} { // none begins inside a character of GB 18030
			if i := bytes.LastIndex(data, []byte(mark)); i > chunkSize/2 && !last {
				return i, data[:i], nil
			}
		}
		return len(data), data, nil
	})
	for ctx.Err() == nil && pieces.Scan() {
		if _, err := e.out.Write(Plain(pieces.Bytes())); err != nil {
			return err
		}
	}
	return cmp.Or(context.Cause(ctx), pieces.Err(), e.write("\n"))
}

// Plain is the text of a piece of text or HTML. It may return body itself.
func Plain(body []byte) []byte {
	if isMarkup(body) {
		return joinInCells(personal.Plain(body))
	}
	return personal.Plain(body)
}

// write takes text that a parser has decoded, and folds its wide digits. The dot keeps Plain from taking a first "<" for markup.
func (e *extraction) write(text string) error {
	if len(text) > 1 {
		text = string(personal.Plain([]byte("." + text))[1:])
	}
	_, err := io.WriteString(e.out, text)
	return err
}
