package redact

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"testing"
)

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		"no address: a/b?c":                          "no address: a/b?c",
		"see https://soc:8443/, or http://[::1]:80.": "see https://soc:8443/, or http://[::1]:80.",
		"ask https://soc/k7: refused":                "ask https://soc/***: refused",
		`Post "https://soc?key=a b": EOF`:            `Post "https://soc?***": EOF`,
		"(mysql://bob:k7@db:3306/audit)":             "(mysql://***@db:3306/***)",
		"https://soc/hook/a@k7/x":                    "https://***",
		"请求 https://soc/k7：失败":                       "请求 https://soc/***：失败",
		`a&b "c" a%26b+%22c%22 a\u0026b \"c\"`:       "*** *** ***",
		"Basic YSZiICJjIg==":                         "Basic ***==",
	} {
		if got := Text(text, `a&b "c"`, "", "a"); got != want {
			t.Errorf("Text(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestErrorKeepsItsCause(t *testing.T) {
	err := Error(fmt.Errorf("no key k7Qx at /hook/w9: %w", io.EOF), ListURLSecrets("https://soc/hook/w9?key=k7Qx")...)
	if want := "no key *** at ***: EOF"; err.Error() != want || !errors.Is(err, io.EOF) {
		t.Errorf("got %q, want %q, wrapping io.EOF", err, want)
	}
}

func FuzzText(f *testing.F) {
	f.Add(`a b"@`, "?c")
	f.Fuzz(func(t *testing.T, before, after string) {
		Text(before, after)
		err := &url.Error{Op: "Post", URL: "https://soc/" + before + "k7Qx" + after, Err: io.EOF}
		if got := Text(err.Error()); strings.Contains(got, "k7Qx") {
			t.Errorf("got %s, want no key", got)
		}
	})
}
