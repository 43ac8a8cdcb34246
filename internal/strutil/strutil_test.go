package strutil

import (
	"strconv"
	"testing"
)

func TestEditDistance(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{{"", "ip", 2}, {"source", "source", 0}, {"soruce", "source", 1}, {"kitten", "sitting", 3}} {
		if got := EditDistance(c.a, c.b); got != c.want {
			t.Errorf("EditDistance(%q, %q) = %d, want %d", c.a, c.b, got, c.want)
		}
	}
}

func TestDecodeUTF16LE(t *testing.T) {
	for in, want := range map[string]string{
		"": "", "a\x00\x2d\x4e": "a中", "a\x00b": "a", "\x3d\xd8\x00\xde": "\U0001f600", "\x3d\xd8a\x00": "\ufffda",
	} {
		if got := DecodeUTF16LE([]byte(in)); got != want {
			t.Errorf("DecodeUTF16LE(%q) = %q, want %q", in, got, want)
		}
	}
}

func TestShortenKeepsCharactersWhole(t *testing.T) {
	for maxBytes, want := range map[int]string{0: "…", 3: "烽…", 5: "烽…", 6: "烽燧"} {
		if got := Shorten("烽燧", maxBytes); got != want {
			t.Errorf("Shorten to %d bytes = %q, want %q", maxBytes, got, want)
		}
	}
}

func TestHexDigitAgreesWithStrconv(t *testing.T) {
	for c := range 256 {
		want, err := strconv.ParseUint(string([]byte{byte(c)}), 16, 8)
		if got, ok := HexDigit(byte(c)); uint64(got) != want || ok != (err == nil) {
			t.Errorf("HexDigit(%#x) = %d, %v, want %d, %v", c, got, ok, want, err == nil)
		}
	}
}
