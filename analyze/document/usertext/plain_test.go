package usertext

import (
	"testing"
)

func TestPlainText(t *testing.T) {
	for raw, want := range map[string]string{
		"":                          "",
		"\ufeffa\r\nb":              "a\nb",
		"a\rb\r":                    "a\nb\n",
		"a\rb\n":                    "a\rb\n",
		"\xd6\xd0\xce\xc4\r\n":      "中文\n",
		"\xff\xfe\x2d\x4e\n\x00":    "中\n",
		"\xfe\xff\x4e\x2d\x00\n":    "中\n",
		"in no encoding: \xff\xff ": "in no encoding: \xff\xff ",
	} {
		if got := string(PlainText([]byte(raw))); got != want {
			t.Errorf("%q: %q, want %q", raw, got, want)
		}
	}
}
