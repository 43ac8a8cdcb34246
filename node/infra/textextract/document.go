package textextract

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"image"
	_ "image/gif" // for the sizes of pictures
	_ "image/jpeg"
	_ "image/png"
	"io"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/charset"
)

// maxUnread limits the parts that a document names as not read.
const maxUnread = 20

// documentView collects what a person sees. It recognises no text in pictures, because that may misread a digit.
type documentView struct {
	*extraction
	document  content.Document
	bytesLeft int
}

// ErrTooMuchText means that a document has more text than its reader has asked for.
var ErrTooMuchText = errors.New("it has too much text")

// ReadDocument returns the paragraphs and tables of a file and of its attachments, with up to maxTextBytes that a person
// sees. Its only error is [ErrTooMuchText], or that of ctx. Any other is among the parts that were not read.
func ReadDocument(ctx context.Context, name string, file io.Reader, maxTextBytes int, limits Limits) (content.Document, error) {
	v := &documentView{extraction: &extraction{}, bytesLeft: maxTextBytes}
	v.view = v
	if err := v.run(ctx, name, file, limits); err != nil {
		v.document.Unread = slices.Insert(v.document.Unread, 0, addMemberName("", err))
	}
	if v.bytesLeft < 0 {
		return content.Document{}, ErrTooMuchText
	}
	blocks, err := content.LayOut(ctx, v.document.Blocks)
	v.document.Blocks = blocks
	return v.document, cmp.Or(err, ctx.Err())
}

func (v *documentView) addBlock(block content.Block) error {
	size := func(text content.Text) int {
		return len(text.Join(content.Visible, content.Struck, content.Hidden)) + 1
	}
	if block.Text.Has(content.Markup) && size(block.Text) == 1 {
		return nil
	}
	v.bytesLeft -= size(block.Text)
	for _, cell := range block.Cells {
		v.bytesLeft -= size(cell.Text)
	}
	if block.Page != nil {
		v.bytesLeft -= len(block.Page.Glyphs) + len(block.Page.Lines)
	}
	if v.bytesLeft < 0 {
		v.budget.Bytes = -1 // That ends every reader.
		return ErrTooMuchText
	}
	v.document.Blocks = append(v.document.Blocks, block)
	return nil
}

func (v *documentView) addText(ctx context.Context, text io.Reader, kind unpack.Kind, declared string, depth int) error {
	data, err := unpack.ReadAll(text)
	if declared != "" {
		data, _, _ = charset.Decode(data, declared)
	}
	if kind == unpack.Page {
		return cmp.Or(v.readContent(ctx, kind, data, depth), err)
	}
	data, _, _ = usertext.Convert(data)
	return cmp.Or(v.addBlock(content.Block{Text: content.NewText(string(data) + "\n")}), err)
}

// addPicture spares a seal or a logo. If its document does not say how large it is shown, its pixels do.
func (*documentView) addPicture(_ context.Context, data []byte, frame content.Frame) error {
	const maxLogoPixels = 256
	size, _, err := image.DecodeConfig(bytes.NewReader(data))
	isTiny := err == nil && max(size.Width, size.Height) <= maxLogoPixels
	if frame == content.SmallFrame || frame == content.UnknownFrame && isTiny {
		return nil
	}
	return ErrPicture
}

func (*documentView) addScan(context.Context, []byte, int) error { return ErrPicture }

// noteUnread names every attachment that was not read, but no font or other resource of a document, and no signature.
func (v *documentView) noteUnread(file content.File, err error) error {
	extension := strings.ToLower(path.Ext(file.Name))
	isDrawing := errors.Is(err, content.ErrDrawing) || slices.Contains([]string{".emf", ".wmf", ".svm", ".svg"}, extension)
	isResource := errors.Is(err, ErrNoText) || isDrawing && file.Frame == content.SmallFrame ||
		slices.Contains([]string{".odttf", ".ttf", ".otf", ".esl", ".dat"}, extension)
	switch {
	case err == nil, isResource && !file.IsAttachment, extension == ".p7s":
	case len(v.document.Unread) < maxUnread:
		v.document.Unread = append(v.document.Unread, addMemberName(file.Name, err))
	}
	return nil
}
