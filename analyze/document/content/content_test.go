package content

import (
	"archive/zip"
	"bytes"
	"cmp"
	"io"
	"strings"
	"testing"

	"fengsui/analyze/document/unpack"
)

func makeZip(t testing.TB, namesAndTexts ...string) string {
	t.Helper()
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for ; len(namesAndTexts) > 0; namesAndTexts = namesAndTexts[2:] {
		member, _ := archive.Create(namesAndTexts[0]) // A buffer does not fail.
		_, _ = io.WriteString(member, namesAndTexts[1])
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func describeText(text Text) string {
	names := map[State]string{Doubtful: "doubtful", Wrap: "wrap", Raised: "raised", Struck: "struck", Hidden: "hidden", Deleted: "deleted"}
	described := ""
	for _, run := range text {
		if run.State == Visible {
			described += run.Text
		} else if run.State != Markup {
			described += names[run.State] + "(" + strings.TrimSpace(run.Text) + ")"
		}
	}
	return strings.TrimSpace(described)
}

// describeBlocks writes a line for each block that shows anything. A copy of the cell above begins with ^.
func describeBlocks(t testing.TB, blocks []Block) string {
	blocks, err := LayOut(t.Context(), blocks)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, block := range blocks {
		var cells []string
		for _, cell := range block.Cells {
			cells = append(cells, map[bool]string{true: "^"}[cell.IsCopy]+describeText(cell.Text))
		}
		if line := cmp.Or(strings.Join(cells, "|"), describeText(block.Text)); line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

func newCollector(blocks *[]Block) Reader {
	return Reader{Budget: &unpack.Budget{Bytes: 8 << 20}, OnBlock: func(block Block) error {
		*blocks = append(*blocks, block)
		return nil
	}}
}

func describeFile(t testing.TB, file string) (string, error) {
	var blocks []Block
	err := newCollector(&blocks).Read(t.Context(), unpack.Detect([]byte(file)), []byte(file))
	return describeBlocks(t, blocks), err
}

func makeWordFile(t testing.TB, body string, more ...string) string {
	return makeZip(t, append(more, "[Content_Types].xml", "<Types/>", "word/document.xml", "<document>"+body+"</document>")...)
}

type sample struct{ name, file, want string }

func listSamples(t testing.TB) []sample {
	const ofdText = `<TextObject Boundary="%s 20 5" Size="4"><TextCode X="0" Y="4">%s</TextCode></TextObject>`
	placeOFD := func(at, text string) string {
		return strings.Replace(strings.Replace(ofdText, "%s", at, 1), "%s", text, 1)
	}
	return []sample{
		{
			"tracked changes in Word", makeWordFile(t, `<p><r><t>10.</t></r><del><r><delText>7</delText></r></del><ins><r><t>8</t></r></ins></p>
			<p><moveFrom><r><t>old</t></r></moveFrom><r><rPr><rPrChange><rPr><strike/></rPr></rPrChange></rPr><t>kept</t></r></p>`),
			"10.deleted(7)8\ndeleted(old)kept",
		},
		{"a style and a hyphen in Word", makeWordFile(t, `<p><r><rPr><rStyle val="b"/></rPr><t>x</t></r>
			<r><rPr><vanish val="0"/></rPr><t>a</t><noBreakHyphen/><t>b</t></r><r><instrText>HYPERLINK</instrText></r></p>`,
			"word/styles.xml", `<s><style styleId="a"><rPr><vanish/></rPr></style><style styleId="b"><basedOn val="a"/></style></s>`,
			"docProps/app.xml", `<Properties><Template>Normal.dotm</Template></Properties>`), "hidden(x)a-b"},
		{"merged cells in Word", makeWordFile(t, `<tbl><tr><tc><tcPr><vMerge val="restart"/></tcPr><p><r><t>a</t></r></p></tc>
			<tc><tcPr><gridSpan val="2"/></tcPr><p><r><t>b</t></r></p></tc></tr>
			<tr><tc><tcPr><vMerge/></tcPr><p/></tc><tc><p/></tc><tc><p><r><t>c</t></r></p></tc></tr></tbl>`), "a|b|\n^a||c"},
		{"merged cells of a page", "<table><tr><td rowspan=2>a</td><td>b</td></tr><tr><td>c</td></tr></table>", "a|b\n^a|c"},
		{
			"a table within a page's frame", `<html><table><tr><td>menu<td><table><tr><td rowspan=2>a<td>b<tr><td>c</table>end</table>`,
			"menu\na|b\n^a|c\nend",
		},
		{
			"styles of a page", `<html><style>.x{text-decoration:line-through}</style><script>no</script>
			<div hidden><div>a</div>b</div><p>c<sup>1</sup><del>d</del><table><tr class=x><td>e<td>f<tr><td>g<td>h</table>`,
			"hidden(a)\nhidden(b)\ncraised(1)deleted(d)\nstruck(e)|struck(f)\ng|h",
		},
		{
			"RTF", `{\rtf1\ansicpg936{\header top\par}\'b6\'f1 a\_b{\deleted 7}{\v h}{\strike s\strike0 t}{\super\chftn}{\footnote n}\par
			\trowd\cellx10\cellx20\intbl x\cell y\cell\row\trowd\clvmrg\cellx10\cellx20\intbl\cell z\cell\row}`,
			"恶 a-bdeleted(7)hidden(h)struck(s)traised(*)\nx|y\n^x|z\ntop\n\nn",
		},
		{
			"Excel's XML", `<?xml version="1.0"?><Workbook><Style ID="s"><Font StrikeThrough="1"/></Style><Worksheet><Table>
			<Row><Cell MergeDown="1"><Data>a</Data></Cell><Cell Index="3" StyleID="s"><Data>b</Data></Cell></Row>
			<Row><Cell><Data Type="DateTime">2027-01-05T00:00:00.000</Data></Cell></Row></Table></Worksheet></Workbook>`,
			"a||struck(b)\n^a|2027-01-05",
		},
		{
			"OFD without borders", makeZip(t, "OFD.xml", "<OFD/>", "Doc_0/Pages/Page_0/Content.xml", "<Page>"+
				placeOFD("10 10", "victim")+placeOFD("40 10", "attacker")+
				placeOFD("10 20", "1.1.1.1")+placeOFD("40 20", "45.33.10.2")+placeOFD("40 25", "3")+"</Page>"),
			"victim|attacker\n1.1.1.1|45.33.10.2wrap()3",
		},
		{"OFD with a struck word", makeZip(t, "OFD.xml", "<OFD/>", "Doc_0/Pages/Page_0/Content.xml", "<Page>"+placeOFD("10 10", "abcd")+
			`<PathObject Boundary="10 10 9 9"><AbbreviatedData>M 0 2.8 L 4 2.8</AbbreviatedData></PathObject></Page>`), "struck(ab)cd"},
	}
}

func TestEachFormatKeepsCellsAndStates(t *testing.T) {
	for _, s := range listSamples(t) {
		if got, err := describeFile(t, s.file); err != nil || got != s.want {
			t.Errorf("%s: got %q, %v, want %q", s.name, got, err, s.want)
		}
	}
}

func TestOutlookMessagesAndAttachmentsAreRead(t *testing.T) {
	widen := func(ascii string) []byte { return []byte(strings.Join(strings.Split(ascii, ""), "\x00") + "\x00") }
	for want, item := range map[string]unpack.Storage{
		"subject\nbody":   {"__substg1.0_0037001f": widen("subject"), "__substg1.0_1000001f": widen("body")},
		"通报":              {"__substg1.0_1000001e": []byte("\xcd\xa8\xb1\xa8\x00")},
		"page":            {"__substg1.0_10130102": []byte("<p>page</p>")},
		"a.txt: attached": {"__substg1.0_3707001f": widen("a.txt"), "__substg1.0_37010102": []byte("attached")},
	} {
		var blocks []Block
		b := &builder{Reader: newCollector(&blocks), ctx: t.Context()}
		b.OnFile = func(file File) {
			data, _ := io.ReadAll(file.Content) // It is in memory.
			b.addText(file.Name+": "+string(data), Visible)
		}
		item["__properties_version1.0"] = nil
		isKnown, err := b.readStorage(item)
		b.finish()
		if got := describeBlocks(t, blocks); !isKnown || err != nil || got != want {
			t.Errorf("got %q, %v, %v, want %q", got, isKnown, err, want)
		}
	}
}

// FuzzRead also reaches the readers whose container a fuzzer could not build.
func FuzzRead(f *testing.F) {
	for _, s := range listSamples(f) {
		f.Add([]byte(s.file), []byte(`<row r="3"><c r="A3" s="1" t="inlineStr"><is><r><t>a</t></r></is></c></row>`))
	}
	f.Add([]byte("\xec\xa5\xc1\x00"), []byte("\x09\x08\x10\x00\x00\x06"))
	f.Fuzz(func(t *testing.T, first, second []byte) {
		var blocks []Block
		for _, file := range []string{string(first), makeWorkbook(t, string(second)), makeWordFile(t, string(second))} {
			_ = newCollector(&blocks).Read(t.Context(), unpack.Detect([]byte(file)), []byte(file))
		}
		b := &builder{Reader: newCollector(&blocks), ctx: t.Context()}
		_ = cmp.Or(b.readDOC(unpack.Storage{"worddocument": first, "1table": second}), b.readXLS(second), b.readPPT(second))
		for _, block := range blocks {
			if len(block.Cells) > MaxColumns {
				t.Fatalf("a row has %d cells", len(block.Cells))
			}
		}
		describeBlocks(t, blocks)
		if _, file := unwrapNativeFile(first); !bytes.Contains(first, file) {
			t.Error("a file was made up")
		}
	})
}
