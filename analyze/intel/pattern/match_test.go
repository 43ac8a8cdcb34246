package pattern

import (
	"strings"
	"testing"
	"time"
)

// thing has one property, a:v.
type thing []string

func (t thing) Values(int) []string { return t }

func compile(text string) (*Matcher, error) {
	e, err := Parse(text)
	if err != nil {
		return nil, err
	}
	return Compile(e, func(path string) int { return strings.Index(path, "a:v") })
}

// fulfilledAt plays one word a second, and gives the number of the one that fulfils the pattern, from 1.
func fulfilledAt(m *Matcher, words string) int {
	var trail Trail
	for i, word := range strings.Fields(words) {
		values := strings.FieldsFunc(word, func(r rune) bool { return r == ',' })
		if fits := m.Fits(thing(values)); fits != 0 && m.Step(&trail, time.Unix(int64(i), 0), fits) {
			return i + 1
		}
	}
	return 0
}

func TestEvaluation(t *testing.T) {
	f := func(text, words string, want int) {
		t.Helper()
		m, err := compile(strings.NewReplacer("#x", "[a:v = 'x']", "#y", "[a:v = 'y']", "#z",
			"[a:v = 'z']").Replace(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := fulfilledAt(m, words); got != want {
			t.Errorf("%s on %.60s: fulfilled at %d, want %d", text, words, got, want)
		}
	}
	f("[a:v > 9 AND a:v <= 10.5]", "9 x 11 10", 4)
	f("[a:v != 'x']", "x , y", 3)
	f("[a:v NOT IN ('x', 1)]", "x 1 , 2", 4)
	f("[a:v = h'41' OR a:v = b'Qg==']", "a B", 2)
	f("[a:v LIKE 'a_.%']", "abc a.x ab.c", 3)
	f(`[a:v MATCHES '^\\d+$']`, "1a 12", 2)
	f("[a:v ISSUBSET '10.0.0.0/8']", "x 11.0.0.1 10.0.0.0/7 10.1.1.1", 4)
	f("[a:v ISSUPERSET '10.0.0.0/8']", "10.0.0.1 10.0.0.0/7", 2)
	f("[a:v > t'2020-01-01T00:00:00Z']", "2020-01-01T07:00:00+08:00 2020-01-01T00:00:01Z", 2)
	f("[EXISTS a:v]", ", x", 2)
	f("[NOT EXISTS a:v]", "x ,", 2)
	f("#x AND #y", "x,y z y", 3)
	f("#x FOLLOWEDBY #y", "y x z y", 4)
	f("#x FOLLOWEDBY (#y OR #z)", "z x z", 3)
	f("(#x AND #y) WITHIN 1 SECONDS", "x . y . x y", 6)
	f("#x REPEATS 3 TIMES WITHIN 3 SECONDS", "x . x . x x", 6)
	f("(#x FOLLOWEDBY #y) REPEATS 2 TIMES", "x y y x y", 5)
	f("#x START t'1970-01-01T00:00:02Z' STOP t'1970-01-01T00:00:03Z'", "x x . x", 0)
	f("#x START t'1970-01-01T00:00:02Z' STOP t'1970-01-01T00:00:03Z'", "x x x", 3)
	f("#x REPEATS 50 TIMES FOLLOWEDBY #y", strings.Repeat("x ", 60)+"y", 61)
	f("#x FOLLOWEDBY #y FOLLOWEDBY #z", "x "+strings.Repeat("y ", 100)+"z", 102)
	f(strings.Repeat("#x AND ", 30)+"#y", strings.Repeat("x ", 70), 0) // 64!/34! ways
}

func TestWhatCannotBeEvaluatedIsRefused(t *testing.T) {
	for _, text := range []string{
		"[b:v = 1]",
		"[a:v MATCHES '(.*){1000}']",
		"[a:v MATCHES '(?=x)']",
		"[a:v = 1] REPEATS 1000000000 TIMES",
		strings.Repeat("[a:v = 1] OR ", 64) + "[a:v = 1]",
	} {
		if _, err := compile(text); err == nil {
			t.Errorf("%.60s is taken", text)
		}
	}
}

func FuzzEvaluation(f *testing.F) {
	f.Add("([a:v LIKE 'x%'] REPEATS 2 TIMES FOLLOWEDBY [a:v > 1]) WITHIN 5 SECONDS", "x x 2")
	f.Fuzz(func(_ *testing.T, text, words string) {
		if m, err := compile(text); err == nil {
			fulfilledAt(m, words)
		}
	})
}
