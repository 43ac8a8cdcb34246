package textextract

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/net/html/charset"
)

// eachToken calls handle for each XML token, and fails if the data ends inside an element.
func eachToken(ctx context.Context, data []byte, handle func(xml.Token)) error {
	const maxTokenBytes, maxBinaryBytes = 1 << 20, 16 << 20
	var bytesLeft int64
	data = trimStart(data)
	isUTF8 := sync.OnceValue(func() bool { return utf8.Valid(data) })
	// The reader fails with ErrTooLarge once bytesLeft is used up. The loop below refills it for each token.
	decoder := xml.NewDecoder(budgetReader{bytes.NewReader(data), &bytesLeft})
	decoder.Strict = false
	decoder.CharsetReader = func(label string, r io.Reader) (io.Reader, error) {
		if isUTF8() { // already decoded, or the charset label is incorrect
			return r, nil
		}
		return charset.NewReaderLabel(label, r)
	}
	// Each token has its own size limit, which is larger for the content of a binary element.
	limit := int64(maxTokenBytes)
	openElements := 0
	for ctx.Err() == nil {
		bytesLeft = limit
		token, err := decoder.RawToken()
		switch {
		case errors.Is(err, io.EOF) && openElements <= 0:
			return nil
		case errors.Is(err, ErrTooLarge):
			return err
		case err != nil:
			return errDamaged // do not return the parser's message, which may quote the file's content
		}
		limit = maxTokenBytes
		switch t := token.(type) {
		case xml.StartElement:
			openElements++
			// Raise the limit for the next token if it is the base64 text of a binary element, rather than another tag.
			remaining := sliceFrom(data, int(decoder.InputOffset()))
			if isBinaryElement(t.Name.Local) && !hasPrefix(remaining, "<") {
				limit = maxBinaryBytes
			}
		case xml.EndElement:
			openElements--
		}
		handle(token)
	}
	return context.Cause(ctx)
}

// isBinaryElement reports whether an element holds a base64 image in a single-file XML document.
func isBinaryElement(name string) bool {
	return name == "binData" || name == "binaryData" || name == "binary-data"
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// readXML extracts the text of an office document in XML, or of one part of such a document. It handles Office Open
// XML, OpenDocument and SpreadsheetML at once, because they differ only in their element names for paragraphs, rows and
// cells. depth is the nesting level of embedded files.
func (e *extraction) readXML(ctx context.Context, data []byte, depth int) error {
	var text textBuilder
	var embeddedErr error
	openCells, inBinary := 0, false
	err := eachToken(ctx, data, func(token xml.Token) {
		switch t := token.(type) {
		case xml.CharData:
			if inBinary {
				embeddedErr = cmp.Or(embeddedErr, e.readBase64(ctx, t, depth))
				return
			}
			isIndentation := bytes.Contains(t, []byte("\n")) && len(bytes.TrimSpace(t)) == 0
			if !isIndentation {
				text.add(string(t))
			}
		case xml.StartElement:
			inBinary = isBinaryElement(t.Name.Local)
			switch t.Name.Local {
			case "tc", "table-cell", "Cell":
				openCells++
			case "s": // in a pivot table's copy of its source data, <s v="…"> holds a string
				if value := attribute(t, "v"); value != "" {
					text.add(value + "\n")
				}
			}
		case xml.EndElement:
			inBinary = false
			switch t.Name.Local {
			case "tc", "table-cell", "Cell":
				openCells = max(0, openCells-1)
				text.endCell()
			case "tr", "table-row", "Row":
				text.endRow()
			case "p", "h", "br", "line-break", "comment", "row":
				text.endParagraph(openCells > 0)
			// These elements are white space, or hold values that must not run into the next word.
			case "tab", "s", "v", "instrText", "delText", "posOffset":
				text.add(" ")
			}
		}
	})
	return cmp.Or(e.write(text.String()), err, embeddedErr)
}

func (e *extraction) readBase64(ctx context.Context, text []byte, depth int) error {
	text = bytes.TrimRight(bytes.Join(bytes.Fields(text), nil), "=")
	return e.readMember(ctx, "", base64.NewDecoder(base64.RawStdEncoding, bytes.NewReader(text)), depth)
}

// readHTML reads HTML, and XML that is not an office document. It first reads all of r as text, and then reads the
// images that are embedded as data: URLs in the first inMemoryMax bytes.
func (e *extraction) readHTML(ctx context.Context, r io.Reader, depth int) error {
	data, err := io.ReadAll(io.LimitReader(r, inMemoryMax))
	firstErr := cmp.Or(err, e.readText(ctx, io.MultiReader(bytes.NewReader(data), r)))
	// e.charge deducts bytes from the extraction's budget. A charge of zero only checks that budget and time remain.
	for e.charge(ctx, 0) == nil {
		_, rest, found := bytes.Cut(data, []byte("data:image/"))
		if !found {
			return firstErr
		}
		data = rest
		if i := bytes.Index(rest[:min(len(rest), 32)], []byte(";base64,")); i >= 0 {
			encoded := rest[i+len(";base64,"):]
			// The image ends at the first character that can end a URL, and data becomes the input after the image. If
			// there is no such character, the index is -1, data becomes nil, and the image extends to the end.
			data = sliceFrom(encoded, bytes.IndexAny(encoded, `"')<>&\`))
			firstErr = cmp.Or(firstErr, e.readBase64(ctx, encoded[:len(encoded)-len(data)], depth))
		}
	}
	return cmp.Or(firstErr, e.charge(ctx, 0))
}

// readMail reads an email message, or the web archive that many systems export as a DOC or XLS.
func (e *extraction) readMail(ctx context.Context, data []byte, depth int) error {
	m, err := mail.ReadMessage(bytes.NewReader(trimStart(data)))
	if err != nil {
		return e.readText(ctx, bytes.NewReader(data))
	}
	// The error is ignored, because a malformed subject must not stop the body from being read.
	subject, _ := (&mime.WordDecoder{CharsetReader: charset.NewReaderLabel}).DecodeHeader(m.Header.Get("Subject"))
	return cmp.Or(e.write(subject+"\n"), e.readMIMEPart(ctx, textproto.MIMEHeader(m.Header), m.Body, depth))
}

func (e *extraction) readMIMEPart(
	ctx context.Context, header textproto.MIMEHeader, body io.Reader, depth int,
) (firstErr error) {
	// without a valid type, the body is read as a single part
	kind, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if !strings.HasPrefix(kind, "multipart/") {
		switch strings.ToLower(header.Get("Content-Transfer-Encoding")) {
		case "base64":
			body = base64.NewDecoder(base64.StdEncoding, body)
		case "quoted-printable":
			body = quotedprintable.NewReader(body)
		}
		return e.readMember(ctx, parameters["name"], body, depth)
	}
	parts := multipart.NewReader(body, parameters["boundary"])
	for depth <= depthMax && e.charge(ctx, 0) == nil {
		p, err := parts.NextRawPart()
		if err == io.EOF { //nolint:errorlint // a message that is cut short wraps it
			return firstErr
		} else if err != nil {
			return cmp.Or(firstErr, errDamaged)
		}
		firstErr = cmp.Or(firstErr, e.readMIMEPart(ctx, p.Header, p, depth+1))
	}
	// The parts are nested too deeply, or the extraction has run out of budget or time.
	return cmp.Or(firstErr, ErrTooLarge)
}
