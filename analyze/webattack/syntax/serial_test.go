package syntax

import "testing"

func TestIndexPHPObject(t *testing.T) {
	for text, want := range map[string]int{
		`o:4:"user":1:{s:1:"a";i:1;}`:                     0,
		`x=o:+4:"user":1:{s:1:"a";i:1;}`:                  2,
		`o:0004:"user":1:{s:1:"a";i:1;}`:                  0,
		`o:+000000000000000000000004:"user":1:{i:0;i:1;}`: 0,
		`o:0008:"stdclass":1:{s:1:"a";i:1;}`:              -1,
		`o:99999999999999999999:"user":1:{i:0;i:1;}`:      -1,
	} {
		if got := indexPHPObject(text); got != want {
			t.Errorf("indexPHPObject(%q) = %d, want %d", text, got, want)
		}
	}
}
