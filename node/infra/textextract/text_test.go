package textextract

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/analyze/document/unpack"
	"fengsui/analyze/personal"
	"fengsui/internal/testenv"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/sandbox"
	"fengsui/node/infra/spreadsheet"
)

func TestMain(m *testing.M) {
	sandbox.Enter()
	RunIfChild()
	m.Run()
}

// Every document holds this table. Only its heading tells the identity card (the example of GB 11643) from the number
// of an order.
const (
	identity, order = "440524188001010014", "13922174605"
	table           = "类别,身份证号,订单号\n低保," + identity + "," + order + "\n"
)

func written(t testing.TB, write func(io.Writer) error) string {
	t.Helper()
	var b bytes.Buffer
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func zipped(t testing.TB, flags uint16, namesAndTexts ...string) string {
	return written(t, func(w io.Writer) error {
		z := zip.NewWriter(w)
		for i := 0; i < len(namesAndTexts); i += 2 {
			member, _ := z.CreateHeader(&zip.FileHeader{Name: namesAndTexts[i], Method: zip.Deflate, Flags: flags})
			_, _ = io.WriteString(member, namesAndTexts[i+1])
		}
		return z.Close()
	})
}

func printed(t testing.TB, format string) string {
	d := printdoc.Document{
		Title: "名单",
		Blocks: []printdoc.Block{
			{Table: &printdoc.Table{Columns: []string{"类别", "身份证号", "订单号"}, Rows: [][]string{{"低保", identity, order}}}},
		},
	}
	file, err := d.Print(format)
	if err != nil {
		t.Fatal(err)
	}
	return string(file)
}

type example struct {
	name, file string
	err        error
}

func examples(t testing.TB) []example {
	old, _ := simplifiedchinese.GB18030.NewEncoder().String(table)
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(table)
	nested := table
	for range unpack.MaxDepth + 1 {
		nested = zipped(t, 0, "a.zip", nested)
	}
	return []example{
		{"GB 18030", old, nil},
		{"UTF-16", wide, nil},
		{"DOCX", printed(t, "docx"), nil},
		{"the second sheet", written(t, func(w io.Writer) error {
			return spreadsheet.Write(w, spreadsheet.XLSX, spreadsheet.Table{Name: "a", Columns: []string{"说明"}},
				spreadsheet.Table{
					Name:    "b",
					Columns: []string{"身份证号", "订单号", "备注"},
					Rows:    [][]string{{identity, order, ""}},
				})
		}), nil},
		{
			"OFD",
			zipped(t, 0, "OFD.xml", "<OFD/>",
				"Doc_0/Content.xml", "<o:TextObject>身份证号</o:TextObject><o:TextObject>"+identity+"</o:TextObject>"),
			nil,
		},
		{"ZIP", zipped(t, 0, "a.exe", "MZ\x00", "b", printed(t, "docx")), nil},
		{"tar.gz", written(t, func(w io.Writer) error {
			packed := gzip.NewWriter(w)
			archive := tar.NewWriter(packed)
			_ = archive.WriteHeader(&tar.Header{Name: "a", Size: int64(len(old))})
			_, err := io.WriteString(archive, old)
			return errors.Join(err, archive.Close(), packed.Close())
		}), nil},
		{"encrypted ZIP", zipped(t, 1, "a", table), unpack.ErrEncrypted},
		{"encrypted DOCX", compoundOf("EncryptedPackage", "x"), unpack.ErrEncrypted},
		{"UTF-16 without its mark", wide[2:], nil},
		{"OFD with a wrapped cell", zipped(t, 0, "OFD.xml", "<OFD/>", "Doc_0/Content.xml", wrappedOFD), nil},
		{
			"an embedded workbook",
			zipped(t, 0, "[Content_Types].xml", "<a/>",
				"word/embeddings/a.bin", compoundOf("Package", printed(t, "docx"))),
			nil,
		},
		{
			"a dropped file",
			compoundOf("Ole10Native",
				"size\x02\x00a.csv\x00a\x00\x00\x00\x03\x00\x01\x00\x00\x00\x00"+le(4, len(table))+table),
			nil,
		},
		{
			"a small part in HTML",
			zipped(t, 0, "[Content_Types].xml", "<a/>", "word/chunk.htm", "<p>身份证号："+identity),
			nil,
		},
		{
			"a break in a cell of DOCX", zipped(t, 0, "[Content_Types].xml", "<a/>", "word/document.xml",
				"<d><tr><tc><p>身份证号</p></tc></tr><tr><tc><p>"+identity[:10]+"</p><p>"+identity[10:]+
					"</p></tc></tr></d>"),
			nil,
		},
		{
			"a break in a cell of HTML",
			"<table><tr><td>类别<td>身份证号<tr><td>低保<td>" + identity[:10] + "<br>" + identity[10:] + "</table>",
			nil,
		},
		{
			"Excel's XML",
			"<?xml version='1.0'?><Workbook><Row><Cell>身份证号</Cell><Cell>订单号</Cell></Row><Row><Cell>" + identity +
				"</Cell><Cell>" + order + "</Cell></Row></Workbook>",
			nil,
		},
		{"a web archive", "MIME-Version: 1.0\r\nContent-Type: multipart/related; boundary=b\r\n\r\n--b\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
			base64.StdEncoding.EncodeToString([]byte(old)) + "\r\n--b--\r\n", nil},
		{
			"RTF in GBK",
			`{\rtf1\ansicpg936{\fonttbl{\f0 a;}}\'c9\'ed\'b7\'dd\'d6\'a4\u21495?\'a3\'ba{\b ` + identity[:6] +
				`}` + identity[6:] + `\par}`,
			nil,
		},
		{
			"PPT",
			compoundOf("PowerPoint Document", "\x0f\x00\xe8\x03size\x00\x00\xa8\x0f"+le(4, 27)+"ID card: "+identity),
			nil,
		},
		{"XLS with a text in two records", compoundOf("Workbook", splitWorkbook()), nil},
		{"RAR", storedRAR(table), nil},
		{"zstd after a skippable frame", "\x50\x2a\x4d\x18\x00\x00\x00\x00" + string(zstd.EncodeTo(nil, []byte(table))), nil},
		{"blank lines before a ZIP", "\r\n\r\n" + printed(t, "docx"), nil},
		{"encrypted DOC", compoundOf("WordDocument", "\xec\xa5\xc1\x00\x00\x00\x00\x00\x00\x00\x00\x01"), unpack.ErrEncrypted},
		{
			"encrypted XLS",
			compoundOf("Workbook", record(xlsBegin, le(16, 0x600))+record(xlsPassword, "")),
			unpack.ErrEncrypted,
		},
		{"encrypted OpenDocument", zipped(t, 0, "META-INF/manifest.xml", "<m:encryption-data/>"), unpack.ErrEncrypted},
		{"a DOC without its pieces", compoundOf("WordDocument", "\xec\xa5\xc1\x00"), unpack.ErrDamaged},
		{
			"an XLS cut short",
			compoundOf("Workbook", strings.TrimSuffix(splitWorkbook(), record(xlsEnd, ""))+"\x01"),
			unpack.ErrDamaged,
		},
		{"a tar.gz with a wrong checksum", tarGzWithWrongChecksum(t, table), gzip.ErrChecksum},
		{"an RTF cut short", `{\rtf1 a`, unpack.ErrDamaged},
		{"a part cut short", zipped(t, 0, "[Content_Types].xml", "<a/>", "word/document.xml", "<d><p>"), unpack.ErrDamaged},
		{"a picture cut short", "\x89PNG\r\n\x1a\n", unpack.ErrDamaged},
		{"a table pasted as a picture", `{\rtf1{\pict\emfblip ` + strings.Repeat("01", 4<<10) + `}}`, unpack.ErrFormat},
		{"XLSB", zipped(t, 0, "[Content_Types].xml", "<a/>", "xl/workbook.bin", "\x00"), unpack.ErrFormat},
		{
			"what a leak guard has encrypted",
			zipped(t, 0, "名单.xlsx", strings.Repeat("\x02\x9c\x11\xe7", 200)),
			unpack.ErrFormat,
		},
		{"a later volume of an archive", fixture(t, "office.7z")[2000:], unpack.ErrFormat},
		{"CAB", "MSCF\x00\x00\x00\x00", unpack.ErrFormat},
		{"bomb", zipped(t, 0, "a", strings.Repeat("a", 1<<20)), unpack.ErrTooLarge},
		{"nested", nested, unpack.ErrTooLarge},
		{"RAR cut short", "Rar!\x1a\x07\x00", unpack.ErrDamaged},
		{"cut short", printed(t, "docx")[:500], zip.ErrFormat},
		{"program", "\x7fELF\x00", ErrNoText},
	}
}

const unpackedInTests = 400 << 10

func (e example) try(t *testing.T) {
	var text bytes.Buffer
	err := Extract(t.Context(), &text, "", strings.NewReader(e.file), Limits{Unpacked: unpackedInTests})
	if got := personal.Count(personal.Find(text.Bytes())).String(); !errors.Is(err, e.err) ||
		err == nil && got != "identity 1" {
		t.Errorf("%q, %v in:\n%.500s", got, err, &text)
	}
}

func TestFormatsThatAreReadHere(t *testing.T) {
	for _, e := range examples(t) {
		t.Run(e.name, e.try)
	}
	t.Run("GB 18030 after a megabyte",
		example{file: strings.Repeat("-- dump\n", chunkSize/8+9) + examples(t)[0].file}.try)
	t.Run("XLS", example{file: fixture(t, "old.xls")}.try)
	t.Run("RTF", example{file: `{\rtf1\ansi ID card: ` + identity + `\par}`}.try)
	t.Run("encrypted 7z", example{file: fixture(t, "encrypted.7z"), err: unpack.ErrEncrypted}.try)
}

// The files of testdata were made by qpdf, Pillow, xlwt, 7-Zip and LibreOffice. Their people are invented.
func TestFormatsThatOtherProgramsRead(t *testing.T) {
	testenv.Programs(t, "pdftotext", "tesseract")
	if testing.Short() {
		t.Skip("it starts processes")
	}
	t.Run("PDF", example{file: printed(t, "pdf")}.try)
	t.Run("PDF cut short", example{file: strings.Split(printed(t, "pdf"), "startxref")[0], err: unpack.ErrDamaged}.try)
	for name, want := range map[string]error{"scanned.pdf": nil, "encrypted.pdf": unpack.ErrEncrypted} {
		t.Run(name, example{name, fixture(t, name), want}.try)
	}
}

func TestAScanIsNotHarmlessBecauseNothingReadsIt(t *testing.T) {
	t.Setenv("PATH", "")
	if err := Extract(t.Context(), io.Discard, "", strings.NewReader(fixture(t, "two-pages.tif")),
		Limits{}); !errors.Is(err, ErrNoTool) {
		t.Error(err)
	}
}

func FuzzExtract(f *testing.F) {
	f.Setenv("PATH", "")
	for _, e := range examples(f) {
		f.Add(e.file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		_ = Extract(t.Context(), io.Discard, "", strings.NewReader(file), Limits{Unpacked: unpackedInTests})
	})
}

func tarGzWithWrongChecksum(t testing.TB, content string) string {
	t.Helper()
	var packed bytes.Buffer
	compressor := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressor)
	headerErr := archive.WriteHeader(&tar.Header{Name: "a.csv", Size: int64(len(content))})
	_, writeErr := archive.Write([]byte(content))
	if err := errors.Join(headerErr, writeErr, archive.Close(), compressor.Close()); err != nil {
		t.Fatal(err)
	}
	const trailerBytes = 8
	packed.Bytes()[packed.Len()-trailerBytes] ^= 1
	return packed.String()
}

func TestAnOutlookMessageIsRecognised(t *testing.T) {
	if _, err := read(t, compoundOf("__properties_version1.0", ""), Limits{}); err != nil {
		t.Error(err)
	}
}
