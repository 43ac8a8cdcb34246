package detect

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

// Each file begins with a line that counts, so that a byte order mark would spoil it.
func TestFilesAsEditorsSaveThem(t *testing.T) {
	clean := map[string]string{
		"a.rules": `alert udp any any -> $WATCHED any (msg:"数据外泄"; content:"hello"; \
  iprep:src,可疑,>,5; ip.src; dataset:isset,hosts,type ipv4,load hosts.lst; classtype:leak; sid:1;)
# 注释
alert udp any any -> any any (content:"hello"; sid:2;)
`,
		"classification.config": "config classification: leak,敏感数据,1\n",
		"threshold.config":      "suppress gen_id 1, sig_id 2\n# 误报\n",
		"hosts.lst":             "192.168.1.10\n# 办公网\n",
		"categories":            "1,可疑,说明\n",
		"list":                  "192.168.1.0/24,1,9\n# 名单\n",
		"vars":                  "WATCHED: 203.0.113.0/24\n# 服务器\n",
	}
	for name, enc := range map[string]encoding.Encoding{
		"UTF-8":    unicode.UTF8,
		"BOM":      unicode.UTF8BOM,
		"GBK":      simplifiedchinese.GBK,
		"UTF-16LE": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		for _, end := range []string{"\n", "\r\n", "\r"} {
			files := map[string]string{}
			for file, text := range clean {
				var err error
				if files[file], err = enc.NewEncoder().String(strings.ReplaceAll(text, "\n", end)); err != nil {
					t.Fatal(err)
				}
			}
			alerts, log := detectIn(t, datagrams(9, "hello"), files,
				"--threshold-file", "threshold.config", "--reputation-categories", "categories", "--reputation",
				"list", "--vars", "vars")
			if len(alerts) != 1 || alerts[0].Msg != "数据外泄" || alerts[0].Class != "敏感数据" || alerts[0].Severity != 1 ||
				!strings.Contains(log, "2 loaded 0 refused") {
				t.Errorf("%s with %q: %d alerts\n%s", name, end, len(alerts), log)
			}
		}
	}
}
