package textextract

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/pdf"
	"fengsui/analyze/document/unpack"
)

// glyphCost is what a character of a page takes from the budget, in bytes.
const glyphCost = 16

// readPDF reads all pages and attachments, and then passes on the pages that may be scans.
func (e *extraction) readPDF(ctx context.Context, data []byte, depth int) (firstErr error) {
	var scans []int
	pages := 0
	err := runInChild(ctx, pdfJob, data, func(result childResult) error {
		switch page := result.PDFPage; {
		case page != nil:
			pages++
			if mayBeScan(page) {
				scans = append(scans, pages)
			}
			return cmp.Or(e.budget.Charge(ctx, glyphCost*len(page.Glyphs)), e.view.addBlock(content.Block{Page: &page.Page}))
		case result.IsMember:
			member := unpack.Member{Name: result.Name, Content: bytes.NewReader(result.Data), Err: result.findError()}
			firstErr = cmp.Or(firstErr, e.readMember(ctx, content.File{Member: member, IsAttachment: true}, depth))
		default:
			firstErr = cmp.Or(firstErr, result.findError())
		}
		return e.budget.Check(ctx)
	})
	if err != nil {
		return cmp.Or(firstErr, err)
	}
	for _, page := range scans {
		if err = e.view.addScan(ctx, data, page); err != nil {
			firstErr = cmp.Or(firstErr, fmt.Errorf("on page %d: %w", page, err))
		}
		if errors.Is(err, errTooManyScans) || errors.Is(err, ErrNoTool) || ctx.Err() != nil {
			break
		}
	}
	return firstErr
}

// mayBeScan allows for the number of a scanned page and a scanner's watermark, and for bullets without a meaning.
func mayBeScan(page *pdf.Page) bool {
	const minTextBytes, maxUnmapped = 40, 20
	size := 0
	for _, glyph := range page.Glyphs {
		size += len(glyph.Text)
	}
	isUnmapped := page.Unmapped > maxUnmapped || page.Unmapped*3 > len(page.Glyphs)
	return page.HasPicture || isUnmapped || size < minTextBytes && page.HasDrawing
}
