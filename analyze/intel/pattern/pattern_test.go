package pattern

import (
	"cmp"
	"reflect"
	"strings"
	"testing"
)

// patterns gives for each how it is printed, where that differs.
var patterns = map[string]string{
	`[file:hashes.'SHA-256' = 'ab' OR file:size >= 10 AND file:name NOT LIKE '%.exe']`:                    "",
	`[(a:b < -1.5 OR a:b > +3) AND a:c[*].d[0] != true]`:                                                  "",
	`([a:b = h'ff00'] FOLLOWEDBY [a:b = b'QQ==']) WITHIN 0.5 SECONDS REPEATS 99999999999999999999 TIMES`:  "",
	`[a:b MATCHES '^(a+)+\\.\'$'] START t'2016-06-01T00:00:00Z' STOP t'2016-07-01T00:00:00.123Z'`:         "",
	`[a:b ISSUBSET '10.0.0.0/8'] AND ([a:b ISSUPERSET '::1'] OR [EXISTS a:b]) FOLLOWEDBY [a:b NOT IN ()]`: "",
	"(([a:b IN('木',2)/* c */AND a:'c'<>1])) // d":                                                         `[a:b IN ('木', 2) AND a:c != 1]`,
	`[file:hashes.SHA-1=='a' OR (a:b<=1 AND NOT EXISTS a:c)]`:                                             `[file:hashes.'SHA-1' = 'a' OR a:b <= 1 AND NOT EXISTS a:c]`,
}

func TestTheWholeLanguage(t *testing.T) {
	for text, want := range patterns {
		if e, err := Parse(text); err != nil || e.String() != cmp.Or(want, text) {
			t.Errorf("%s: got %v, %v", text, e, err)
		}
	}
}

func TestWhatIsNoPattern(t *testing.T) {
	for _, text := range []string{
		``, `[]`, `a:b = 1`, `[a:b = 1`, `[a:b = 1] ''`,
		`[a:b = 'c]`, `[a:b = 'c:\d']`, `[a:b > true]`, `[a:b LIKE 1]`, `[a:b IN (1,)]`, `[a:b '=' 1]`,
		`[a:b = h'f']`,
		`[a:b = t'2016-13-01T00:00:00Z']`,
		`[a:b = 1 FOLLOWEDBY a:b = 2]`,
		`[a:b = 1] REPEATS -1 TIMES`,
		`[NOT a:b = 1]`,
		`[a:b = 1] REPEATS 2 TIMES REPEATS 2 TIMES`,
		strings.Repeat("(", 40) + "[a:b = 1]" + strings.Repeat(")", 40),
		"[a:b = 1]" + strings.Repeat(" ", bytesMax),
	} {
		if e, err := Parse(text); err == nil {
			t.Errorf("%.60s was read as %v", text, e)
		}
	}
}

func FuzzParse(f *testing.F) {
	for text := range patterns {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if e, err := Parse(text); err == nil {
			if again, err := Parse(e.String()); err != nil || !reflect.DeepEqual(e, again) {
				t.Errorf("%v came back as %v, %v", e, again, err)
			}
		}
	})
}
