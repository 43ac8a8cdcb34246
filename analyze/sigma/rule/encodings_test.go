package rule

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

func TestRulesAsEditorsSaveThem(t *testing.T) {
	const clean = "title: 登录失败\ndescription: |\n  第一行\n  第二行\nlogsource: {product: p}\ndetection:\n  s:\n    user: " +
		"张伟\n  condition: s\n---\ntitle: 第二条\nlogsource: {product: p}\ndetection:\n  s: {a: b}\n  condition: s\n"
	for name, enc := range map[string]encoding.Encoding{
		"BOM":      unicode.UTF8BOM,
		"GBK":      simplifiedchinese.GBK,
		"UTF-16LE": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		for _, end := range []string{"\n", "\r\n", "\r"} {
			text, err := enc.NewEncoder().Bytes([]byte(strings.ReplaceAll(clean, "\n", end)))
			if err != nil {
				t.Fatal(err)
			}
			rules, refused := Read("a.yml", text, Options{})
			if len(refused) > 0 || len(rules) != 2 || rules[0].Title != "登录失败" || rules[1].Line != 11 {
				t.Errorf("%s with %q: %d rules, refused %v", name, end, len(rules), refused)
			}
		}
	}
}
