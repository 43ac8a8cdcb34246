package textextract

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"math"
	"strconv"
	"strings"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
	"fengsui/analyze/personal"
	"fengsui/internal/charset"
)

const chunkSize = 1 << 20

// textView writes every run of a file, with each row of a table on a line and tabs between its cells.
type textView struct {
	*extraction
	out       io.Writer
	scansLeft int
	scanned   map[[32]byte]bool // by the digest of a picture

	table *content.Table
	width int // Its rows are padded to this many cells, so that they match their headings.
}

// Extract writes all text of a file to w, as UTF-8. On error, w has received the part that could be read. Unknown content
// gives [unpack.ErrFormat] if its name is that of a document, and otherwise [ErrNoText].
func Extract(ctx context.Context, w io.Writer, name string, file io.Reader, limits Limits) error {
	v := &textView{extraction: &extraction{}, out: w, scansLeft: cmp.Or(limits.Scans, 20), scanned: map[[32]byte]bool{}}
	v.view = v
	return addMemberName("", v.run(ctx, name, file, limits))
}

func (*textView) noteUnread(file content.File, err error) error {
	if errors.Is(err, ErrNoText) {
		return nil
	}
	return addMemberName(file.Name, err)
}

func (v *textView) addBlock(block content.Block) error {
	if block.Page != nil {
		words, turned := listWords(block.Page)
		text, _ := pageText(words)
		return v.write(text + turned + "\n")
	}
	if block.Table == nil {
		return v.write(joinRuns(block.Text, true /* isAccepted */) + "\n" + describeOriginal(block.Text))
	}
	if block.Table != v.table {
		v.table, v.width = block.Table, 0
	}
	v.width = max(v.width, len(block.Cells))
	cells, originals := make([]string, v.width), make([]string, v.width)
	hasChange := false
	for i, cell := range block.Cells {
		if !cell.IsCopy {
			cells[i], originals[i] = cellText(joinRuns(cell.Text, true /* isAccepted */)), cellText(describeOriginal(cell.Text))
			hasChange = hasChange || originals[i] != ""
		}
	}
	row := strings.Join(cells, "\t") + "\n"
	if hasChange {
		row += strings.Join(originals, "\t") + "\n"
	}
	return v.write(row)
}

// describeOriginal returns a text with what was deleted from it, or "" if nothing was.
func describeOriginal(text content.Text) string {
	if !text.Has(content.Deleted) {
		return ""
	}
	return joinRuns(text, false /* isAccepted */) + "\n"
}

// joinRuns keeps marks and markup from running into a number.
func joinRuns(text content.Text, isAccepted bool) string {
	var b strings.Builder
	for _, run := range text {
		switch {
		case run.State == content.Deleted && isAccepted:
		case run.State == content.Deleted:
			b.WriteString(run.Text + " ")
		case run.State == content.Raised, run.State == content.Markup:
			b.WriteString(" " + run.Text + " ")
		default:
			b.WriteString(run.Text)
		}
	}
	return b.String()
}

// listWords returns the words of a page, and apart from them the text that runs in another direction.
func listWords(page *content.Page) (words []word, turned string) {
	const maxWordBytes, maxJump = 1 << 10, 0.08
	var others strings.Builder
	isInWord := false
	for _, g := range page.Glyphs {
		// A character reaches 85 % of its size above the baseline.
		w := word{text: g.Text, left: g.Left, right: g.Right, top: g.Baseline - 0.85*g.Size, bottom: g.Baseline + 0.15*g.Size}
		last := len(words) - 1
		switch {
		case g.State == content.Markup:
			others.WriteString(g.Text)
		case strings.TrimSpace(g.Text) == "":
			isInWord = false
		case isInWord && len(words[last].text) < maxWordBytes &&
			math.Abs(w.left-words[last].right) < maxJump*g.Size && math.Abs(w.bottom-words[last].bottom) < maxJump*g.Size:
			words[last].text += w.text
			words[last].right = w.right
		default:
			words, isInWord = append(words, w), true
		}
	}
	return words, others.String()
}

// addText reads all of a web page's source as text, and then the pictures in its first [unpack.MaxFileBytes].
func (v *textView) addText(ctx context.Context, text io.Reader, kind unpack.Kind, declared string, depth int) error {
	if kind != unpack.Page {
		return v.streamText(ctx, text, declared)
	}
	data, err := io.ReadAll(io.LimitReader(text, unpack.MaxFileBytes))
	firstErr := cmp.Or(err, v.streamText(ctx, io.MultiReader(bytes.NewReader(data), text), declared))
	for v.budget.Check(ctx) == nil {
		var found bool
		if _, data, found = bytes.Cut(data, []byte("data:image/")); !found {
			return firstErr
		}
		if at := bytes.Index(data[:min(len(data), 32)], []byte(";base64,")); at >= 0 {
			encoded := data[at+len(";base64,"):]
			if end := bytes.IndexAny(encoded, `"')<>&\`); end >= 0 {
				encoded = encoded[:end]
			}
			data = data[at+len(encoded):]
			encoded = bytes.TrimRight(bytes.Join(bytes.Fields(encoded), nil), "=")
			picture := unpack.Member{Content: base64.NewDecoder(base64.RawStdEncoding, bytes.NewReader(encoded))}
			firstErr = cmp.Or(firstErr, v.readMember(ctx, content.File{Member: picture}, depth))
		}
	}
	return cmp.Or(firstErr, v.budget.Check(ctx))
}

// streamText decodes each chunk by itself, because a dump may have its first Chinese word after megabytes of ASCII.
func (v *textView) streamText(ctx context.Context, r io.Reader, declared string) error {
	chunks := bufio.NewScanner(r)
	chunks.Buffer(nil, chunkSize)
	chunks.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		needsMoreData := len(data) < chunkSize && !atEOF
		if len(data) == 0 || needsMoreData {
			return 0, nil, nil
		}
		// None of these separators can lie within a character of GB 18030. The first begins a row of an HTML table.
		for _, separator := range []string{"<tr", "\n", ",", " "} {
			if i := bytes.LastIndex(data, []byte(separator)); i > chunkSize/2 && !atEOF {
				return i, data[:i], nil
			}
		}
		return len(data), data, nil
	})
	for ctx.Err() == nil && chunks.Scan() {
		chunk := chunks.Bytes()
		if declared != "" {
			chunk, _, _ = charset.Decode(chunk, declared)
		}
		if _, err := v.out.Write(Plain(chunk)); err != nil {
			return err
		}
	}
	return cmp.Or(context.Cause(ctx), chunks.Err(), v.write("\n"))
}

// Plain returns the plain text of a piece of text or HTML, and joins the numbers that a table writes in groups of digits.
// It may return body itself.
func Plain(body []byte) []byte {
	if bytes.HasPrefix(unpack.TrimStart(body), []byte("<")) {
		return joinInCells(personal.Plain(body))
	}
	return personal.Plain(body)
}

// write outputs text that a reader has decoded.
func (v *textView) write(text string) error {
	_, err := v.out.Write(personal.Normalize([]byte(text)))
	return err
}

// addScan renders a page, and recognises its text.
func (v *textView) addScan(ctx context.Context, pdf []byte, page int) error {
	image, err := runTool(ctx, pdf, "pdftoppm", "-gray", "-png", "-scale-to", "2400", "-singlefile", "-f", strconv.Itoa(page), inputPath)
	if len(image) > 0 {
		err = cmp.Or(v.addPicture(ctx, image, content.UnknownFrame), err)
	}
	return err
}
