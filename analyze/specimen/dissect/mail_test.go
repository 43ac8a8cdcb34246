package dissect

import (
	"strings"
	"testing"

	"fengsui/analyze/document/unpack"
)

func TestAMailMayEndItsLinesInCarriageReturns(t *testing.T) {
	const want = "From: li@example.org\nSubject: a\n\nSee the file.\n"
	text := []byte(strings.ReplaceAll(want, "\n", "\r"))
	if got := string(unpack.TrimMailPrefix(text)); !unpack.IsMail(text) || got != want {
		t.Errorf("got %q, is a mail: %t, want %q as a mail", got, unpack.IsMail(text), want)
	}
}
