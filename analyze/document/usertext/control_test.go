package usertext

import "testing"

func TestEscapeControls(t *testing.T) {
	for text, want := range map[string]string{
		"门户\t网站\r\n第二行\n":      "门户\t网站\r\n第二行\n",
		"a\x1b[31mb":           `a\u001b[31mb`,
		"\u009b2J\x7f\x00":     `\u009b2J\u007f\u0000`,
		"发票\u202excod.exe":     `发票\u202excod.exe`,
		"\u2066a\u2069":        `\u2066a\u2069`,
		"shown\rhidden\r":      `shown\u000dhidden\u000d`,
		"\xc4\xbe\xff\x07\xc2": "\xc4\xbe\xff" + `\u0007` + "\xc2",
	} {
		if got := EscapeControls(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
	if got := EscapeCell("=1\x1b"); got != `'=1\u001b` {
		t.Errorf("a cell becomes %q", got)
	}
}
