package pcre

import "testing"

// In "[[:]]" the colon is too short to open a POSIX class, so the pattern is the class "[[:]" followed by "]".
func TestColonThatOpensNoClass(t *testing.T) {
	if _, err := Compile("[[:]]", Options{}); err != nil {
		t.Fatal(err)
	}
}
