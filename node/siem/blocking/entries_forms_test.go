package blocking

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
	"fengsui/node/api"
)

// eventTable has a victim beside each attacker, a row that is lifted, and one that is struck through.
const eventTable = "时间,源IP,目的IP,状态\n" +
	"2027-01-08 10:00,45.33.10.1,59.255.1.8,待封禁\n" +
	"2027-01-08 10:00,45.33.10.2,59.255.1.9,已解封\n" +
	"2027-01-08 10:00,45.33.10.3,59.255.1.9,待封禁\n"

const struckRow = "2027-01-08 10:00,45.33.10.4,59.255.1.9,待封禁"

// formatEventTable puts each row and each cell into a format with one %s.
func formatEventTable(row, cell, struckCell string) (text string) {
	for line := range strings.Lines(eventTable + struckRow) {
		cells, format := "", cell
		if line == struckRow {
			format = struckCell
		}
		for value := range strings.SplitSeq(strings.TrimSpace(line), ",") {
			cells += fmt.Sprintf(format, value)
		}
		text += fmt.Sprintf(row, cells)
	}
	return text
}

func formatEventPage() string {
	return `<html><meta charset="utf-8"><table>` + formatEventTable("<tr>%s</tr>", "<td>%s</td>", "<td><s>%s</s></td>") + "</table></html>"
}

func formatEventExcelXML() string {
	const cell = `><Data ss:Type="String">%s</Data></Cell>`
	return `<?xml version="1.0"?><?mso-application progid="Excel.Sheet"?><Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet" ` +
		`xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet"><Styles><Style ss:ID="s"><Font ss:StrikeThrough="1"/></Style></Styles>` +
		`<Worksheet ss:Name="S"><Table>` + formatEventTable("<Row>%s</Row>", "<Cell"+cell, `<Cell ss:StyleID="s"`+cell) +
		"</Table></Worksheet></Workbook>"
}

// formatEventSheet writes LibreOffice's own format, because its imports of the others lose the line through a cell.
func formatEventSheet() string {
	const space = "urn:oasis:names:tc:opendocument:xmlns:"
	const cell = ` office:value-type="string"><text:p>%s</text:p></table:table-cell>`
	rows := formatEventTable("<table:table-row>%s</table:table-row>", "<table:table-cell"+cell, `<table:table-cell table:style-name="s"`+cell)
	return `<?xml version="1.0" encoding="UTF-8"?><office:document xmlns:office="` + space + `office:1.0" xmlns:table="` + space +
		`table:1.0" xmlns:text="` + space + `text:1.0" xmlns:style="` + space + `style:1.0" office:version="1.3" ` +
		`office:mimetype="application/vnd.oasis.opendocument.spreadsheet"><office:automatic-styles>` +
		`<style:style style:name="s" style:family="table-cell"><style:text-properties style:text-line-through-style="solid" ` +
		`style:text-line-through-type="single"/></style:style></office:automatic-styles>` +
		`<office:body><office:spreadsheet><table:table table:name="S">` + rows +
		`</table:table></office:spreadsheet></office:body></office:document>`
}

func checkEventBlocks(t *testing.T, name string, file []byte) {
	t.Helper()
	read, err := readEntries(&OrderRequest{Files: []api.PolicyFile{{Name: name, Content: file}}})
	if err != nil {
		t.Errorf("%s: %v", name, err)
		return
	}
	got := ""
	for _, item := range read.list {
		got += fmt.Sprint(item.prefixes)
	}
	if want := "[45.33.10.1/32][45.33.10.3/32]"; got != want || read.refused != nil {
		t.Errorf("%s: got %s, refused %q, want %s", name, got, read.refused, want)
	}
	if name != "csv" && !strings.Contains(strings.Join(read.notices, "\n"), "struck through") {
		t.Errorf("%s: got the notices %q, want the row that is struck through", name, read.notices)
	}
}

func TestOneTableGivesTheSameBlocksInEachText(t *testing.T) {
	for name, text := range map[string]string{"csv": eventTable, "html": formatEventPage(), "xml": formatEventExcelXML()} {
		checkEventBlocks(t, name, []byte(text))
	}
}

func TestOneTableGivesTheSameBlocksAsOfficeSavesIt(t *testing.T) {
	testenv.Programs(t, "soffice")
	testenv.Slow(t)
	dir := t.TempDir()
	for source, c := range map[string]struct {
		text, filter string
		formats      []string
	}{
		"sheet.fods": {formatEventSheet(), "OpenDocument Spreadsheet Flat XML", []string{"xlsx", "xls", "ods"}},
		"page.html":  {formatEventPage(), "HTML (StarWriter)", []string{"docx", "doc"}},
	} {
		path := filepath.Join(dir, source)
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, format := range c.formats {
			out, err := exec.CommandContext(t.Context(), "soffice", "-env:UserInstallation=file://"+dir+"/profile", "--headless",
				"--infilter="+c.filter, "--convert-to", format, "--outdir", dir, path).CombinedOutput()
			file, readErr := os.ReadFile(strings.TrimSuffix(path, filepath.Ext(path)) + "." + format)
			if err != nil || readErr != nil {
				t.Fatalf("saving as %s: %v, %v\n%s", format, err, readErr, out)
			}
			checkEventBlocks(t, format, file)
		}
	}
}
