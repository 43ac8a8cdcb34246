package printdoc

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"io/fs"
	"math"
	"strings"
	"testing"
)

func levelsTable() *Table {
	return &Table{
		Caption: "各级告警",
		Columns: []string{"时间", "危急", "低危", "合计"},
		Rows:    [][]string{{"12-01", "1,000", "3,000", "4,000"}, {"12-02", "0", "2,000", "2,000"}},
	}
}

func TestStackedColumnsAreProportionalToTheirTable(t *testing.T) {
	type segment struct {
		bar         int
		bottom, top float64
		colour      uint32
	}
	want := []segment{{0, 0, 0.75, seriesColours[1]}, {0, 0.75, 1, seriesColours[0]}, {1, 0, 0.5, seriesColours[1]}}
	count := 0
	newPlot("", levelsTable()).eachSegment(func(bar int, bottom, top float64, colour uint32) {
		if got := (segment{bar, bottom, top, colour}); count >= len(want) || got != want[count] {
			t.Errorf("segment %d is %v", count, got)
		}
		count++
	})
	if count != len(want) {
		t.Errorf("%d segments", count)
	}
}

func TestATableWithoutCountsIsNotPlotted(t *testing.T) {
	columns := []string{"类型", "告警", "占比"}
	for _, table := range []*Table{
		{Columns: columns},
		{Columns: columns[:2], Rows: [][]string{{"a", "1"}}},
		{Columns: columns, Rows: [][]string{{"a"}}},
		{Columns: columns, Rows: [][]string{{"a", "-1", ""}}},
		{Columns: columns, Rows: [][]string{{"a", Count(math.MaxInt64), ""}}},
		{Columns: strings.Fields("a 1 2 3 4 5 b"), Rows: [][]string{strings.Fields("a 1 2 3 4 5 b")}},
	} {
		if newPlot("", table) != nil {
			t.Errorf("%v is plotted", table)
		}
	}
}

func TestPlotsAreInBothFormats(t *testing.T) {
	ranking := &Table{
		Caption: "告警类型",
		Columns: []string{"类型", "告警", "占比"},
		Rows:    [][]string{{attack, "3", "75%"}, {"扫描", "1", "25%"}},
	}
	plain := &Document{Blocks: []Block{{Table: levelsTable()}, {Table: ranking}}}
	plotted := &Document{Blocks: []Block{{Table: levelsTable(), Chart: &Chart{}}, {Table: ranking, Chart: &Chart{}}}}
	boxesIn := func(d *Document) int {
		renderer := &pdfRenderer{doc: d}
		renderer.newPage()
		d.render(renderer)
		return strings.Count(renderer.pages[0].String(), " re f")
	}
	// The plots add two swatches, three segments, an axis and two bars.
	if added := boxesIn(plotted) - boxesIn(plain); added != 8 {
		t.Errorf("the PDF gains %d boxes", added)
	}
	file := printed(t, plotted, DOCX)
	archive, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	body, err := fs.ReadFile(archive, "word/document.xml")
	if err != nil {
		t.Fatal(err)
	}
	if err := xml.Unmarshal(body, new(struct{})); err != nil {
		t.Error(err)
	}
	if images := bytes.Count(body, []byte("<w:drawing>")); images != 3 || bytes.Contains(body, []byte("<w:fldSimple")) {
		t.Errorf("the DOCX has %d images, or a text has become a field", images)
	}
}
