package config

import (
	"strings"
	"testing"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/capture/logs/transports"
)

const smallest = "site: \"440106\"\nnode: n1\ndata: /d\nlisten: 127.0.0.1:7400\n"

func TestEncodingsOfEditors(t *testing.T) {
	for seed := range uint64(60) {
		file, form := tabletest.Text(seed, smallest+"name: 天河区，一号 # 名称：区\n")
		if c, err := Parse("f.yaml", "/", file, transports.All()); err != nil || c.Name != "天河区，一号" {
			t.Errorf("%s: %v", form, err)
		}
	}
}

func TestFullWidthPunctuationIsNamedWithItsLine(t *testing.T) {
	for text, want := range map[string][2]string{
		smallest + "name：天河区\n":                               {"f.yaml:5:", "full-width ：: type : instead"},
		"name：天河区\n" + smallest:                               {"f.yaml:1:", "full-width ："},
		smallest + "console:\n\u3000listen: 127.0.0.1:8443\n": {"f.yaml:6:", "U+3000"},
		strings.Replace(smallest, `"440106"`, "“440106”", 1):  {"f.yaml:1:", `full-width “: type " instead`},
		strings.Replace(smallest, ":7400", "：7400", 1):        {"f.yaml:4:", "full-width ："},
		smallest + "n\xff\xffme: a\n":                         {"line 5", "UTF-8"},
	} {
		_, err := Parse("f.yaml", "/", []byte(text), transports.All())
		if err == nil {
			t.Errorf("%q is taken", text)
		} else if first, _, _ := strings.Cut(err.Error(),
			"\n"); !strings.Contains(first, want[0]) || !strings.Contains(first, want[1]) {
			t.Errorf("%q: %v; want %q", text, err, want)
		}
	}
}
