package normalize

import (
	"math/rand/v2"
	"path"
	"strings"
	"testing"
)

func TestWildcardsAgreeWithPathMatch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(alphabet string) string {
		text := make([]byte, 1+random.IntN(8))
		for i := range text {
			text[i] = alphabet[random.IntN(len(alphabet))]
		}
		return string(text)
	}
	for range 20_000 {
		pattern, value := draw("aB*"), draw("abAB")
		want, err := path.Match(strings.ToLower(pattern), strings.ToLower(value))
		if err != nil {
			t.Fatal(err)
		}
		m := newValueMatcher()
		m.add(pattern, 1)
		if got := m.match([]byte(value)) == 1; got != want {
			t.Fatalf("%q matches %q: got %t, want %t", pattern, value, got, want)
		}
	}
}
