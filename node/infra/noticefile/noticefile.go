// Package noticefile reads a security notice from a file: text in any usual encoding, a Word or WPS document, a table,
// a web page, a PDF or OFD file, an archive, or a saved mail with its attachments.
package noticefile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/unpack"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel/notice"
	"fengsui/internal/lazyregexp"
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
	// Rendering has the text to which the candidates' line numbers refer.
	notice.Rendering
	Warning error // why parts of the file, such as attachments, were not read
}

// Read reads the notice in a file. The format is detected from the content.
func Read(ctx context.Context, name string, data []byte, options notice.Options) (File, error) {
	file, err := render(ctx, name, data)
	if err != nil {
		return File{}, err
	}
	file.Reading, err = file.Rendering.Read(ctx, options)
	return file, err
}

// webPage matches the beginning of one, but not that of other XML, or of a text that quotes some tags.
var webPage = lazyregexp.New(`(?i)^(?:<\?xml[^>]*>\s*|<!--[^>]*>\s*)*<(?:!doctype html|html|head|body|meta|table|div|style|title)\b`)

// isText reports whether a file is read as it is written.
func isText(data []byte) bool {
	head, _, _ := usertext.Convert(data[:min(len(data), unpack.HeadBytes)])
	switch unpack.Detect(data) {
	case unpack.Text, unpack.Page, unpack.WideText:
		return !webPage.Match(unpack.TrimStart(head))
	case unpack.Mail:
		return quotesMail(data)
	default:
		return false
	}
}

// quotesMail reports whether the header of a mail is defanged, and so is an exhibit in a report.
func quotesMail(data []byte) bool {
	header, _, _ := bytes.Cut(bytes.ReplaceAll(data[:min(len(data), 4096)], []byte("\r"), nil), []byte("\n\n"))
	return bytes.Contains(header, []byte("[.]")) && !bytes.Contains(header, []byte("MIME-Version"))
}

// Convert returns the text of a document, a page or a mail, but no candidates. Its result is nil for a file that the
// readers of lists and tables take as it is: plain text, JSON, XML, gzip and a workbook.
func Convert(ctx context.Context, name string, data []byte) (*File, error) {
	kind := unpack.Detect(data)
	if kind == unpack.Gzip || kind == unpack.Unknown || isText(data) || table.IsWorkbook(data) {
		return nil, nil //nolint:nilnil // nothing needs converting
	}
	file, err := render(ctx, name, data)
	// A tag that the notice quotes must not make the text look like XML.
	file.Text = strings.TrimLeft(notice.StripMarkup(file.Text), "<")
	return &file, err
}

func render(ctx context.Context, name string, data []byte) (file File, err error) {
	switch {
	case len(data) > BytesMax:
		return File{}, ErrTooLarge
	case isText(data):
		text, encoding, replaced := usertext.Convert(data)
		file.Text = string(text)
		if replaced > 0 {
			file.Warning = fmt.Errorf("%d characters are not valid %s", replaced, encoding)
		}
	default:
		limits := textextract.Limits{Unpacked: 4 * BytesMax, Time: time.Minute}
		document, err := textextract.ReadDocument(ctx, name, bytes.NewReader(data), notice.TextBytesMax, limits)
		if errors.Is(err, textextract.ErrTooMuchText) {
			return File{}, notice.ErrTooLarge
		} else if err != nil {
			return File{}, err
		}
		file = File{Rendering: notice.Render(document), Warning: joinWarnings(document.Unread)}
	}
	switch isEmpty := strings.TrimSpace(file.Text) == ""; {
	case len(file.Text) > notice.TextBytesMax:
		return File{}, notice.ErrTooLarge
	case isEmpty && errors.Is(file.Warning, textextract.ErrPicture):
		return File{}, ErrScanned
	case isEmpty && file.Warning != nil:
		return File{}, fmt.Errorf("the notice cannot be read: %w", file.Warning)
	case isEmpty:
		return File{}, notice.ErrEmpty
	}
	return file, nil
}

func joinWarnings(warnings []error) (joined error) {
	for i, warning := range warnings {
		if i == 0 {
			joined = warning
		} else {
			joined = fmt.Errorf("%w; %w", joined, warning)
		}
	}
	return joined
}
