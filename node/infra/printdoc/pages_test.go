package printdoc

import (
	"bytes"
	"strings"
	"testing"
)

func layOut(d *Document) *pdfRenderer {
	renderer := &pdfRenderer{doc: d}
	renderer.newPage()
	d.render(renderer)
	return renderer
}

// findPage returns the index of the first page that shows a text in a style, or -1.
func (p *pdfRenderer) findPage(text string, s style) int {
	for i, page := range p.pages {
		if bytes.Contains(page.Bytes(), p.fonts.show(text, s)) {
			return i
		}
	}
	return -1
}

func TestAHeadingStaysWithWhatFollowsIt(t *testing.T) {
	table := &Table{Caption: "各单位情况", Columns: []string{"单位", "告警", "排名"}, Rows: [][]string{{"卫健局", "3", "1"}}}
	followers := map[string]struct {
		block Block
		style style // in which it shows 卫健局
	}{
		"text":  {Block{Text: "卫健局"}, style{size: textSize}},
		"table": {Block{Table: table}, style{size: 10.5}},
		"form":  {Block{Fields: []FormRow{{"单位", "卫健局"}}}, style{size: 12}},
		"chart": {Block{Table: &Table{Columns: table.Columns, Rows: table.Rows}, Chart: &Chart{}}, plotLabelStyle},
	}
	for name, follower := range followers {
		for lines := range 25 {
			filler := Block{Text: strings.Repeat("正文\n", lines)}
			pdf := layOut(&Document{Blocks: []Block{filler, {Heading: "分单位情况"}, follower.block}})
			heading := pdf.findPage("分单位情况", style{size: textSize, hei: true})
			if got := pdf.findPage("卫健局", follower.style); got < 0 || got != heading {
				t.Errorf("after %d lines, the %s is on page %d, want the heading's page %d", lines, name, got, heading)
			}
		}
	}
}

func TestAChartReplacesItsTableOnlyIfThatHasNoCaption(t *testing.T) {
	for caption, wantTable := range map[string]bool{"": false, "表 1": true} {
		table := levelsTable()
		table.Caption = caption
		pdf := layOut(&Document{Blocks: []Block{{Table: table, Chart: &Chart{}}}})
		if got := pdf.findPage("合计", style{size: 10.5, hei: true}) >= 0; got != wantTable {
			t.Errorf("with the caption %q, the table is printed: %t, want %t", caption, got, wantTable)
		}
	}
}
