package noticefile

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/analyze/intel/notice"
	"fengsui/internal/testenv"
)

const (
	text    = "你单位网站遭到攻击，情况如下：\n受害IP\t攻击IP\n59.41.1.7\t45.33.10.7\n回连域名：bad[.]top\n"
	want    = "45.33.10.7 bad.top"
	picture = "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR"
)

func makeWordFile(t *testing.T, body string, hasPicture bool) string {
	t.Helper()
	members := map[string]string{"word/document.xml": `<w:document xmlns:w="w"><w:body>` + body + `</w:body></w:document>`}
	members["[Content_Types].xml"] = "<Types/>"
	if hasPicture {
		members["word/media/image1.png"] = picture
	}
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, content := range members {
		w, err := archive.Create(name)
		if err == nil {
			_, err = w.Write([]byte(content))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func makeWordBody() string {
	paragraph := func(s string) string { return "<w:p><w:r><w:t>" + s + "</w:t></w:r></w:p>" }
	row := func(a, b string) string {
		return "<w:tr><w:tc>" + paragraph(a) + "</w:tc><w:tc>" + paragraph(b) + "</w:tc></w:tr>"
	}
	return "<w:tbl>" + row("受害IP", "攻击IP") + row("59.41.1.7", "45.33.10.7") + "</w:tbl>" + paragraph("回连域名：bad[.]top")
}

func listTicked(t *testing.T, data string) string {
	t.Helper()
	file, err := Read(t.Context(), "notice", []byte(data), notice.Options{})
	if err != nil {
		return err.Error()
	}
	var values []string
	for _, c := range file.Ticked() {
		values = append(values, c.Value)
	}
	return strings.Join(values, " ")
}

func TestEveryFormatGivesTheSameValues(t *testing.T) {
	word := makeWordFile(t, makeWordBody(), false)
	files := map[string]string{
		"text":          text,
		"Word":          word,
		"quoted header": "Received: from 45.33.10[.]7\n\nC2: bad[.]top\n",
		"page": "<html><script>get('http://45.33.10.9/a')</script>" +
			"<table><tr><td>受害IP<td>攻击IP<tr><td>59.41.1.7<td>45.33.10.7</table>C2: bad.top",
		"workbook": string(tabletest.Workbook(tabletest.Sheet{
			Name: "附件", Rows: [][]any{{"受害IP", "攻击IP", "回连域名"}, {"59.41.1.7", "45.33.10.7", "bad.top"}},
		})),
		"mail": "From: duty@cert.example\r\nSubject: notice\r\nMIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n" +
			"--b\r\n\r\n详见附件。\r\n--b\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
			base64.StdEncoding.EncodeToString([]byte(word)) + "\r\n--b--\r\n",
	}
	for name, enc := range map[string]encoding.Encoding{
		"GBK": simplifiedchinese.GBK, "BOM": unicode.UTF8BOM,
		"UTF-16LE": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "UTF-16BE": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		files[name], _ = enc.NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
	}
	for name, data := range files {
		if got := listTicked(t, data); got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestAnyWayOfSavingGivesTheSameValues(t *testing.T) {
	random := testenv.Random(t)
	for range 200 {
		data, form := tabletest.Text(random.Uint64(), text)
		if got := listTicked(t, string(data)); got != want {
			t.Errorf("%s: %s", form, got)
		}
	}
}

func TestTheCauseIsNamed(t *testing.T) {
	for data, cause := range map[string]error{
		"": notice.ErrEmpty, " \r\n": notice.ErrEmpty, makeWordFile(t, "<w:p/>", false): notice.ErrEmpty,
		picture: ErrScanned, makeWordFile(t, "<w:p/>", true): ErrScanned,
		strings.Repeat("a\n", notice.TextBytesMax): notice.ErrTooLarge, strings.Repeat("a", BytesMax+1): ErrTooLarge,
	} {
		if _, err := Read(t.Context(), "notice", []byte(data), notice.Options{}); !errors.Is(err, cause) {
			t.Errorf("%.20q: %v, want %v", data, err, cause)
		}
	}
}

func TestAnUnreadPictureIsReported(t *testing.T) {
	file, err := Convert(t.Context(), "notice.docx", []byte(makeWordFile(t, makeWordBody(), true)))
	if err != nil || file.Warning == nil || !strings.Contains(file.Text, "59.41.1.7\t45.33.10.7") {
		t.Errorf("%+v, %v", file, err)
	}
}

func TestASealIsNoUnreadPicture(t *testing.T) {
	const sealSize, pageWidth = "1512000", "5400000"
	for size, isReported := range map[string]bool{sealSize: false, pageWidth: true} {
		drawing := `<w:p><w:r><w:drawing><wp:extent cx="` + size + `" cy="` + sealSize + `"/><pic:pic/></w:drawing></w:r></w:p>`
		file, err := Read(t.Context(), "notice.docx", []byte(makeWordFile(t, makeWordBody()+drawing, true)), notice.Options{})
		if err != nil || (file.Warning != nil) != isReported {
			t.Errorf("a picture %s wide: got %v, %v, want a warning: %t", size, file.Warning, err, isReported)
		}
	}
}

func TestEveryAttachmentIsReadOrNamed(t *testing.T) {
	part := func(name, content string) string {
		return "--b\r\nContent-Type: a/b; name=\"" + name + "\"\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
			base64.StdEncoding.EncodeToString([]byte(content)) + "\r\n"
	}
	mail := "From - Fri Jan  8 09:00:00 2027\r\nX-Mozilla-Status2: 0\r\nReceived: from mx ([59.255.3.25])\r\nFrom: a@example.gov.cn\r\n" +
		"Content-Type: multipart/mixed; boundary=b\r\n\r\n" + part("=?gb2312?B?uL28/i5jZWI=?=", "\x00\x01\x02") +
		part("list.txt", text) + part("sample.bin", "\x00\x01\x02") + "--b--\r\n"
	file, err := Read(t.Context(), "notice.eml", []byte(mail), notice.Options{})
	if err != nil || listTicked(t, mail) != want {
		t.Fatalf("got %s, %v, want %s", listTicked(t, mail), err, want)
	}
	if warning := fmt.Sprint(file.Warning); !strings.Contains(warning, "附件.ceb") || !strings.Contains(warning, "sample.bin") {
		t.Errorf("got the warning %q, want both attachments that were not read", warning)
	}
}
