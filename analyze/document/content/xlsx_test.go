package content

import (
	"errors"
	"os"
	"strings"
	"testing"

	"fengsui/analyze/document/unpack"
)

func makeWorkbook(t testing.TB, rows string, more ...string) string {
	return makeZip(t, append(more,
		"xl/workbook.xml", `<workbook><sheet name="s" id="1"/></workbook>`,
		"xl/_rels/workbook.xml.rels", `<r><Relationship Id="1" Type="x/worksheet" Target="s.xml"/></r>`,
		"xl/s.xml", "<worksheet>"+rows+"</worksheet>")...)
}

func TestAWorkbookOfAnotherProgramIsRead(t *testing.T) {
	file, err := os.ReadFile("testdata/openpyxl.xlsx")
	if err != nil {
		t.Fatal(err)
	}
	const want = "名称|电话|日期|关键\n门户网站|13800138000|2026-12-17|true"
	if got, err := describeFile(t, string(file)); err != nil || !strings.Contains(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestABadSheetIsRefused(t *testing.T) {
	for rows, want := range map[string]error{
		`<row><c r="XFD2"><v>1</v></c></row>`: unpack.ErrTooLarge,
		`<row><c t="s"><v>7</v></c></row>`:    unpack.ErrDamaged,
		`<row r="2"/><row r="1"/>`:            unpack.ErrDamaged,
		strings.Repeat("<a>", 999):            unpack.ErrDamaged,
		strings.Repeat(" ", 2<<20):            unpack.ErrTooLarge,
	} {
		if _, err := describeFile(t, makeWorkbook(t, rows)); !errors.Is(err, want) {
			t.Errorf("%.30q: got %v, want %v", rows, err, want)
		}
	}
}

func TestAnEntityIsNotExpanded(t *testing.T) {
	got, err := describeFile(t, makeWorkbook(t, `<!DOCTYPE a [<!ENTITY x "expanded">]><row><c t="str"><v>&x;</v></c></row>`))
	if err != nil || got != "&x;" {
		t.Errorf("got %q, %v, want the entity as it is written", got, err)
	}
}

func TestASheetKeepsWhatIsStruckHiddenAndMerged(t *testing.T) {
	file := makeWorkbook(t, `<cols><col min="3" max="3" hidden="1"/></cols><sheetData>
		<row><c><v>1</v></c><c s="1"><v>2</v></c><c><v>3</v></c></row>
		<row><c r="B2" t="s"><v>0</v></c></row><row hidden="1"><c><v>4</v></c></row>
		</sheetData><mergeCells><mergeCell ref="A1:A2"/></mergeCells>`,
		"xl/styles.xml", `<s><fonts><font/><font><strike/></font></fonts><cellXfs><xf fontId="0"/><xf fontId="1"/></cellXfs></s>`,
		"xl/sharedStrings.xml", `<sst><si><r><t>.</t></r><r><rPr><strike/></rPr><t>7</t></r><r><rPr/><t>8</t></r></si></sst>`)
	const want = "1|struck(2)|hidden(3)\n^1|.struck(7)8\nhidden(4)"
	if got, err := describeFile(t, file); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}
