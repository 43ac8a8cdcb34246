package strutil

import "testing"

func TestOnlyASCIILettersAreFolded(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"Content-Type", "content-TYPE", true},
		{"", "", true},
		{"host", "hosts", false},
		{"@[", "`{", false},    // they differ only in the bit that tells the cases of a letter apart
		{"\u212a", "k", false}, // the Kelvin sign, which Unicode folds to k
	} {
		if got := EqualFold([]byte(c.a), c.b); got != c.want {
			t.Errorf("EqualFold(%q, %q) = %v, want %v", c.a, c.b, got, c.want)
		}
	}
	if got, want := string(AppendLower([]byte("X"), "É\xffAz")), "XÉ\xffaz"; got != want {
		t.Errorf("AppendLower = %q, want %q", got, want)
	}
}

func TestPartsAreFoundInAnyCase(t *testing.T) {
	const text = "(SID=orcl)(cid=app)"
	for part, want := range map[string]int{"(sid=": 0, "(CID=": 10, "APP)": 15, "host": -1, text + " ": -1} {
		if got := IndexFold(text, part); got != want {
			t.Errorf("IndexFold(%q) = %d, want %d", part, got, want)
		}
		if got := HasPrefixFold(text, part); got != (want == 0) {
			t.Errorf("HasPrefixFold(%q) = %v, want %v", part, got, !got)
		}
		if got := HasSuffixFold(text, part); got != (want == 15) {
			t.Errorf("HasSuffixFold(%q) = %v, want %v", part, got, !got)
		}
	}
}

func TestTruncateSplitsNoCharacter(t *testing.T) {
	const text = "a烽😀"
	for maxBytes, want := range []string{"", "a", "a", "a", "a烽", "a烽", "a烽", "a烽", text, text} {
		if got := Truncate(text, maxBytes); got != want {
			t.Errorf("Truncate(%q, %d) = %q, want %q", text, maxBytes, got, want)
		}
	}
}
