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
	errDamaged   = errors.New("it is damaged or truncated")
	errScans     = fmt.Errorf("%w: it has more scanned pages and pictures than are read", ErrTooLarge)
	errExhausted = fmt.Errorf("%w: it takes more memory or time than a file may", ErrTooLarge)
	errPicture   = fmt.Errorf("%w: it holds a vector picture or an object", ErrFormat)
)

const (
	pieceSize = 1 << 20
	wholeMax  = 64 << 20 // of a file that has to be in memory
	textMax   = 4 << 30  // of one that has not
	depthMax  = 5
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
	x, size := extraction{out: w, unpacked: cmp.Or(l.Unpacked, 256<<20), scans: cmp.Or(l.Scans, 20), scanned: map[[32]byte]bool{}}, int64(textMax)
	err := x.file(ctx, name, rationed{file, &size}, 0)
	if errors.Is(err, io.ErrUnexpectedEOF) && errors.Unwrap(err) == nil {
		return errDamaged
	}
	return err
}

// extraction is the work on one file, with what it may still spend.
type extraction struct {
	out      io.Writer
	unpacked int64
	scans    int
	scanned  map[[32]byte]bool // pictures, by their hash
}

// spend charges for bytes that a file makes of fewer.
func (x *extraction) spend(ctx context.Context, size int) error {
	if x.unpacked -= int64(size); x.unpacked < 0 {
		return ErrTooLarge
	}
	return context.Cause(ctx)
}

// rationed is like io.LimitedReader, but shares its limit with others and does not hide that it was reached.
type rationed struct {
	io.Reader
	left *int64
}

func (r rationed) Read(p []byte) (int, error) {
	if *r.left < 0 {
		return 0, ErrTooLarge
	}
	n, err := r.Reader.Read(p)
	*r.left -= int64(n)
	return n, err
}

func readWhole(r io.Reader) ([]byte, error) {
	size := int64(wholeMax)
	return io.ReadAll(rationed{r, &size})
}

// A reader reads a format that has to be in memory.
type reader func(ctx context.Context, data []byte, depth int) error

func (x *extraction) file(ctx context.Context, name string, r io.Reader, depth int) error {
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
		return x.file(ctx, unpackedName(name), rationed{unpacked, &x.unpacked}, depth+1)
	case bzipped:
		return x.file(ctx, unpackedName(name), rationed{bzip2.NewReader(in), &x.unpacked}, depth+1)
	case tarFile:
		return x.tar(ctx, in, depth)
	case plainText:
		return x.text(ctx, in)
	case utf16Text:
		return x.file(ctx, name, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder().Reader(in), depth+1)
	case webPage:
		return x.html(ctx, in, depth)
	case encrypted:
		return ErrEncrypted
	case unsupported:
		return ErrFormat
	case unknown, noDocument:
		if IsDocumentName(name) {
			return ErrFormat
		}
		return ErrNoText
	}
	data, err := readWhole(in)
	if err != nil {
		return err
	}
	return map[format]reader{
		zipFile: x.zip, otherArchive: x.archive, pdfFile: x.pdf, compoundFile: x.compound, bareWorkbook: x.xls, rtfFile: x.rtf, officeXML: x.markup,
		mailFile: x.mail, picture: x.picture,
	}[kind](ctx, data, depth)
}

// text decodes piece by piece: a dump may have its first Chinese word after megabytes.
func (x *extraction) text(ctx context.Context, r io.Reader) error {
	pieces := bufio.NewScanner(r)
	pieces.Buffer(nil, pieceSize)
	pieces.Split(func(data []byte, last bool) (int, []byte, error) {
		if len(data) == 0 || len(data) < pieceSize && !last {
			return 0, nil, nil
		}
		for _, mark := range []string{"<tr", "\n", ",", " "} { // none begins inside a character of GB 18030
			if i := bytes.LastIndex(data, []byte(mark)); i > pieceSize/2 && !last {
				return i, data[:i], nil
			}
		}
		return len(data), data, nil
	})
	for ctx.Err() == nil && pieces.Scan() {
		if _, err := x.out.Write(Plain(pieces.Bytes())); err != nil {
			return err
		}
	}
	return cmp.Or(context.Cause(ctx), pieces.Err(), x.write("\n"))
}

// Plain is the text of a piece of text or HTML. It may return body itself.
func Plain(body []byte) []byte {
	if isMarkup(body) {
		return joinInCells(personal.Plain(body))
	}
	return personal.Plain(body)
}

// write takes text that a parser has decoded, and folds its wide digits. The dot keeps Plain from taking a first "<" for markup.
func (x *extraction) write(text string) error {
	if len(text) > 1 {
		text = string(personal.Plain([]byte("." + text))[1:])
	}
	_, err := io.WriteString(x.out, text)
	return err
}
