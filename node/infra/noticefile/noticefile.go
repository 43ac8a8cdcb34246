// Package noticefile reads a security notice from a file: text in any usual encoding, a Word or WPS document, a table,
// a PDF, or a saved mail with its attachments.
package noticefile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel/notice"
	"fengsui/node/infra/textextract"
)

// BytesMax limits the size of a file.
const BytesMax = 32 << 20

// These errors are returned besides those of package notice.
var (
	ErrTooLarge = errors.New("the notice's file is larger than 32 MiB; save its text alone")
	ErrScanned  = errors.New("the notice is a scan or a picture without text; ask for its text, or type the values")
)

// File is a notice that was read from a file.
type File struct {
	notice.Reading
	Text    string // the candidates' line numbers refer to it
	Warning error  // why a part of the file, such as an attachment, was not read
}

// Read reads the notice in a file. The format is detected from the content.
func Read(ctx context.Context, name string, data []byte, options notice.Options) (File, error) {
	file, err := extractText(ctx, name, data)
	if err != nil {
		return File{}, err
	}
	file.Reading, err = notice.ReadContext(ctx, file.Text, options)
	return file, err
}

// IsDocument reports whether a file must be converted before its text can be read: a document, a page or a mail.
// Plain text, JSON, gzip and an XLSX workbook are not, because the readers of lists and tables take them.
func IsDocument(data []byte) bool {
	isBinary := !table.IsWorkbook(data) && usertext.CheckIsText(data) != nil
	isMail := textextract.IsMail(data) && !quotesMail(data)
	isPage := textextract.IsPage(data) && !isPlainXML(data)
	return isBinary || isMail || isPage || textextract.IsPicture(data)
}

// quotesMail reports whether the header of a mail is defanged, and so is an exhibit in a report.
func quotesMail(data []byte) bool {
	header, _, _ := bytes.Cut(bytes.ReplaceAll(data[:min(len(data), 4096)], []byte("\r"), nil), []byte("\n\n"))
	return bytes.Contains(header, []byte("[.]")) && !bytes.Contains(header, []byte("MIME-Version"))
}

func isPlainXML(data []byte) bool {
	head := data[:min(len(data), 1024)]
	return bytes.Contains(head, []byte("<?xml")) && !bytes.Contains(head, []byte("<html"))
}

// Convert returns the text of a document, and any other file as it is. The warning says why a part was not read.
func Convert(ctx context.Context, name string, data []byte) (text []byte, warning, err error) {
	if !IsDocument(data) {
		return data, nil, nil
	}
	file, err := extractText(ctx, name, data)
	// A tag that the notice quotes must not make the text look like XML.
	return []byte(strings.TrimLeft(notice.StripMarkup(file.Text), "<")), file.Warning, err
}

func extractText(ctx context.Context, name string, data []byte) (File, error) {
	if len(data) > BytesMax {
		return File{}, ErrTooLarge
	}
	var text limitedText
	var err error
	if textextract.IsText(data) || textextract.IsPage(data) || textextract.IsMail(data) && quotesMail(data) {
		// The general extraction would also resolve escapes and keep scripts.
		decoded, encoding, replaced := usertext.Convert(data)
		if _, err = text.Write(decoded); err == nil && replaced > 0 {
			err = fmt.Errorf("%d characters are not valid %s", replaced, encoding)
		}
	} else {
		limits := textextract.Limits{Unpacked: 4 * BytesMax, Time: time.Minute, SkipsPictures: true}
		err = textextract.Extract(ctx, &text, name, bytes.NewReader(data), limits)
	}
	isEmpty := strings.TrimSpace(text.content.String()) == ""
	switch {
	case text.isFull:
		return File{}, notice.ErrTooLarge
	case ctx.Err() != nil:
		return File{}, ctx.Err()
	case isEmpty && errors.Is(err, textextract.ErrPicture):
		return File{}, ErrScanned
	case isEmpty && err != nil:
		return File{}, fmt.Errorf("the notice cannot be read: %w", err)
	case isEmpty:
		return File{}, notice.ErrEmpty
	}
	return File{Text: text.content.String(), Warning: err}, nil
}

// limitedText stops an extraction whose text exceeds what a notice may have.
type limitedText struct {
	content strings.Builder
	isFull  bool
}

func (t *limitedText) Write(p []byte) (int, error) {
	if t.content.Len()+len(p) > notice.TextBytesMax {
		t.isFull = true
		return 0, notice.ErrTooLarge
	}
	return t.content.Write(p)
}
