package website

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/node/site/policy/rulefile"
)

// imported returns the websites of files as a node understands them.
func imported(t testing.TB, texts ...string) (string, error) {
	t.Helper()
	var files []rulefile.File
	for i, text := range texts {
		files = append(files, rulefile.File{Name: fmt.Sprint("f", i), Content: []byte(text)})
	}
	got, err := Format().Read(files, nil)
	if err != nil {
		return "", err
	}
	d, err := readDocument(got.Body)
	if err != nil && got.Report != nil {
		t.Fatalf("%q became %q: %v", texts, got.Body, err)
	}
	var list []string
	for _, e := range d.Websites {
		list = append(list,
			strings.Join(strings.Fields(fmt.Sprintln(e.ID, e.URL, e.Name, e.Unit, e.ProbeFrom, e.IntervalSeconds,
				e.Internal)), " "))
	}
	return strings.Join(list, "; "), err
}

func TestImportOfTablesAndLists(t *testing.T) {
	for text, want := range map[string]string{
		"\ufeffwebsites:\r\n- {id: a, url: \"https://a.example/\"}\r\n":            "a https://a.example/ [] 0 false",
		"网站清单\n序号,网站标识码,网站名称,首页网址,主办单位\n1,4401060001,区门户,https://a.example/,区政府\n": "4401060001 https://a.example/ 区门户 区政府 [] 0 false",
		"编号\t域名\t监测间隔\t是否内网\t探测站点\n7\ta.example\t10分钟\t是\t440106、440111\n":         "a.example http://a.example [440106 440111] 600 true",
		"网址,名称\nｈｔｔｐｓ：／／a.example:8443/zw/,\"a: #\"\"b\"\"\"\n":                    `a.example-8443-zw https://a.example:8443/zw/ a: #"b" [] 0 false`,
		"1. 区门户：https://a.example/\nb.example\nb.example\n":                        "a.example https://a.example/ 区门户 [] 0 false; b.example http://b.example [] 0 false",
	} {
		if got, err := imported(t, text); err != nil || got != want {
			t.Errorf("%q: %q, %v; want %s", text, got, err, want)
		}
	}
	if got, err := imported(t, "websites:\n- {id: a, url: \"https://a.example/\"}\n",
		"b.example"); err != nil || strings.Count(got, "http") != 2 {
		t.Errorf("two files: %q, %v", got, err)
	}
	for text, want := range map[string]string{
		"网址,名称\nhttps://a.example/（已关停）,a\n":                     "row 2",
		"网址,名称\nhttps://a.example/、https://b.example/,a\n":       "not one URL",
		"网址,名称\nhttps://a.example/,a\n建设中,b\n":                   "row 3",
		"网站标识码,网址\n4.40106E+09,https://a.example/\n":             "an id is",
		"网站标识码,网址\n1,https://a.example/\n1,https://b.example/\n": "another URL, in row 2",
		"网址,监测间隔\nhttps://a.example/,经常\n":                       "not an interval",
		"https://a.example/\nftp://b.example/\n":                 "line 2",
		manyWebsites(entriesMax + 1):                             "2000",
	} {
		if got, err := imported(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80q: %.80q, %v; want %s", text, got, err, want)
		}
	}
}

func manyWebsites(n int) string {
	text := []byte("网址,网站名称\n")
	for i := range n {
		text = fmt.Appendf(text, "https://w%d.example/,网站\n", i)
	}
	return string(text)
}

func TestImportOfOfficeForms(t *testing.T) {
	rows := [][]string{
		{"网站标识码", "网址", "网站名称", "主办单位"},
		{"4401060001", "https://a.example/", "区门户", "区政府"},
		{"4401060002", "https://b.example/", "政务网", "区政府"},
	}
	const seeds = 200
	refused := 0
	for seed := range uint64(seeds) {
		file, form := tabletest.Table(seed, rows, tabletest.Options{Fields: Format().Fields, Folded: []int{0, 1}})
		if got, err := imported(t, string(file)); err != nil {
			refused++
			t.Logf("%s: %v", form, err)
		} else if got != "4401060001 https://a.example/ 区门户 区政府 [] 0 false; 4401060002 https://b.example/ 政务网 区政府 [] 0 false" {
			t.Errorf("%s: %q", form, got)
		}
	}
	if t.Logf("%d of %d refused", refused, seeds); refused > seeds/20 {
		t.Fail()
	}
}

func FuzzImport(f *testing.F) {
	f.Add(manyWebsites(2))
	f.Add("区门户 a.example")
	f.Fuzz(func(t *testing.T, text string) { _, _ = imported(t, text) }) // imported checks that a node takes the result
}

func BenchmarkImportWebsites(b *testing.B) {
	for _, rows := range []int{200, 2000} {
		text := manyWebsites(rows)
		b.Run(fmt.Sprint(rows), func(b *testing.B) {
			for b.Loop() {
				if _, err := imported(b, text); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
