package guard

import (
	"errors"
	"strings"
	"testing"

	"fengsui/analyze/intel/threat"
)

var lists = []string{
	`{"name":"popular","type":"hostname","list":["github.com","duckdns.org"]}`,
	`{"name":"resolvers","type":"cidr","list":["8.8.8.8","9.9.9.0/24","9.9.0.0/16"]}`,
	`{"name":"exact","type":"string","list":["Exact.example"]}`,
	`{"name":"parts","type":"substring","list":["sandbox"]}`,
	`{"name":"forms","type":"regex","list":["/^abuse\\@.*$/i"]}`, "partner.example # ours too\n",
}

func TestWhatIsHeldBack(t *testing.T) {
	var g Guard
	err := errors.Join(g.Protect("portal.gd.example"), g.Protect("198.51.100.0/25"))
	for _, l := range lists {
		err = errors.Join(err, g.Read("plain", strings.NewReader(l)))
	}
	if err != nil {
		t.Fatal(err)
	}
	for want, values := range map[string]string{
		"too wide":    "0.0.0.0/0 128.0.0.0/1 ::/0 ::ffff:0:0/96",
		"reserved":    "127.0.0.1 ::1 255.255.255.255",
		"private":     "10.1.2.3 http://192.168.1.1/a",
		"own address": "198.51.100.9 198.51.0.0/16 ::ffff:198.51.100.9",
		"suffix":      "gov.cn com.cn gov.cn:443",
		"empty file":  emptyFileDigests[0],
		"own name":    "PORTAL.gd.example. a.portal.gd.example gd.example gd.example:443 https://x@portal.gd.example:8443/a portal。gd。example",
		"popular":     "github.com api.github.com https://github.com/",
		"resolvers":   "8.8.8.8 8.8.8.0/24 9.9.200.1",
		"exact":       "exact.example",
		"parts":       "http://a.example/sandbox/1",
		"forms":       "abuse@a.example",
		"plain":       "www.partner.example",
		"":            "198.51.100.128 8.8.8.9 223.166.0.0/15 xportal.gd.example https://github.com/a/b.exe bad.duckdns.org a.exact.example",
	} {
		for value := range strings.FieldsSeq(values) {
			x, ok := threat.ParseObservable("", value)
			if got := g.Check(x); !ok || !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("%s: got %q, want %q", value, got, want)
			}
		}
	}
	for _, bad := range []string{
		`{"type":"regex","list":["(?=a)"]}`,
		`{"type":"new","list":["a"]}`,
		`{"a":1}`,
		`{"type":"regex","list":["(abcdefghij){1000}"]}`,
	} {
		if g.Read("", strings.NewReader(bad)) == nil {
			t.Errorf("%s was taken", bad)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, l := range lists {
		f.Add(l, "http://a.example/")
	}
	f.Fuzz(func(_ *testing.T, list, value string) {
		var g Guard
		if x, ok := threat.ParseObservable("", value); g.Read("", strings.NewReader(list)) == nil && ok {
			g.Check(x)
		}
	})
}
