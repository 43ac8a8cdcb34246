package printdoc

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

const attack = `) Tj /JavaScript </w:t><w:fldSimple w:instr="DDE">`

func sample() *Document {
	table, chart := &Table{Caption: "表 1　各单位", Columns: []string{"单位", "告警", "按时"}}, &Chart{Caption: "图 1　每日告警（条）"}
	for i := range int64(30) {
		table.Rows = append(table.Rows, []string{fmt.Sprintf("第%d局", i), Count(i * 7919), "93.4%"})
		chart.Bars = append(chart.Bars, Bar{fmt.Sprintf("11-%02d", i+1), 400 + i*i*37%613})
	}
	return &Document{
		Marking: "内部资料", Masthead: "网络安全态势月报", Number: "第 12 期", Issuer: "广东省网络安全应急指挥部办公室", Date: "2026 年 12 月 17 日",
		Title: "全省政务网络总体安全态势", Drill: true, Draft: true, Signatures: []string{"签发：许堃 龘"},
		Blocks: []Block{
			{Heading: "一、总体情况"},
			{Text: "本期全省监测到告警 2,486,310 条，比上期增加 8.1%，其中高危以上 16,586 条；发生Ⅲ级事件 1 起。\u202e\x00"},
			{Chart: chart},
			{Table: table},
			{Fields: []FormRow{{"原因", attack}, {"经过", strings.Repeat("服务器被植入后门。", 130) + "完毕"}}},
		},
	}
}

// printed leaves its files to be looked at: go test -artifacts.
func printed(t *testing.T, d *Document, format string) []byte {
	t.Helper()
	file, err := d.Print(format)
	if err == nil {
		err = os.WriteFile(filepath.Join(t.ArtifactDir(), "sample."+format), file, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestTheSameDocumentGivesTheSameBytes(t *testing.T) {
	for _, format := range []string{PDF, DOCX} {
		if first := printed(t, sample(), format); !bytes.Equal(first, printed(t, sample(), format)) {
			t.Errorf("two prints as %s differ", format)
		}
	}
}

func TestDigest(t *testing.T) {
	const pinned = "e507507d85edd6b561a06d7b97ede07412a2a13c98973b5c6245c22af2bbd100"
	d := sample()
	if d.Draft, d.Signatures = false, nil; d.Digest().String() != pinned || sample().Digest().String() != pinned {
		t.Errorf("the digest is %s: signatures that were given would no longer verify", d.Digest())
	}
	if d.Blocks[3].Table.Rows[9][1] = "0"; d.Digest().String() == pinned {
		t.Error("a changed cell leaves the digest as it was")
	}
}

func TestAnotherProgramReadsThePDF(t *testing.T) {
	testenv.Programs(t, "pdftotext")
	cmd := exec.CommandContext(t.Context(), "pdftotext", "-raw", "-", "-")
	cmd.Stdin = bytes.NewReader(printed(t, sample(), PDF))
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	bare := func(s string) string { return strings.Join(strings.Fields(s), "") }
	for text, want := range map[string]int{
		"2,486,310":                1,
		"第29局":                     1,
		"完毕":                       1,
		"许堃":                       1,
		attack:                     1,
		"植":                        130,
		"单位告警按时":                   2,
		"—4—":                      1,
		drillMark:                  4 + 1,
		sample().Digest().String(): 1,
	} {
		if got := strings.Count(bare(string(out)), bare(text)); got != want {
			t.Errorf("%q stands there %d times, want %d", text, got, want)
		}
	}
}

func TestTextsStayTextsInDOCX(t *testing.T) {
	file := printed(t, sample(), DOCX)
	parts, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	content, err := fs.ReadFile(parts, "word/document.xml")
	if err != nil {
		t.Fatal(err)
	}
	var got struct {
		Texts []string `xml:"body>p>r>t"`
		Cells []string `xml:"body>tbl>tr>tc>p>r>t"`
	}
	if err := xml.Unmarshal(content, &got); err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(got.Cells, attack) || !slices.Contains(got.Texts, "【演练】全省政务网络总体安全态势") ||
		bytes.ContainsRune(content, '\u202e') {
		t.Errorf("got %q", got)
	}
}

func TestLinesBreakAsInPrint(t *testing.T) {
	for text, want := range map[string]string{
		"一二三四五。六":        "一二三四|五。六",
		"一二三四（五）":        "一二三四|（五）",
		"一二三 16,586 条":   "一二三|16,586 条",
		"00000000000000": "00000000|000000",
	} {
		if got := strings.Join(style{size: 1}.wrap(text, 5), "|"); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestAPageHolds22LinesOf28(t *testing.T) {
	for letters, want := range map[int]int{22 * 28: 1, 22*28 + 1: 2} {
		p := &pdfRenderer{doc: &Document{}}
		p.newPage()
		p.paragraph(strings.Repeat("字", letters), style{size: textSize, leading: textLine})
		if len(p.pages) != want {
			t.Errorf("%d letters take %d pages, want %d", letters, len(p.pages), want)
		}
	}
}
