package pcre

import (
	"errors"
	"regexp"
	"testing"
)

func TestFind(t *testing.T) {
	f := func(pattern string, opt Options, subject string, start, end int) {
		t.Helper()
		r, err := Compile(pattern, opt)
		if err != nil {
			t.Errorf("%s: %v", pattern, err)
			return
		}
		s, e, ok := find(r, []byte(subject), 0)
		if !ok {
			s, e = -1, -1
		}
		if s != start || e != end {
			t.Errorf("%s on %q: got %d,%d want %d,%d", pattern, subject, s, e, start, end)
		}
	}
	f(`a.c`, Options{}, "xxa\xffc", 2, 5)
	f(`\xff`, Options{}, "\xc3\xbf\xff", 2, 3) // the two bytes of U+00FF are not byte 0xff
	f(`^[^\n]{3}$`, Options{}, "\xc3\xbf\x80", 0, 3)
	f(`\xe9`, Options{Caseless: true}, "\xc9", -1, -1)
	f(`[a-c]+`, Options{Caseless: true}, "xABCd", 1, 4)
	f(`^foo$`, Options{}, "foo\n", 0, 3)
	f(`^foo$`, Options{DollarEnd: true}, "foo\n", -1, -1)
	f(`^b$`, Options{Multiline: true}, "a\nb\nc", 2, 3)
	f(`a.b`, Options{}, "a\nb", -1, -1)
	f(`a.b`, Options{DotAll: true}, "a\nb", 0, 3)
	f("a b # c\n d", Options{Extended: true}, "abd", 0, 3)
	f(`b`, Options{Anchored: true}, "ab", -1, -1)
	f(`a+`, Options{Ungreedy: true}, "aaa", 0, 1)
	f(`a+?`, Options{Ungreedy: true}, "aaa", 0, 3)
	f(`(?i)ab(?-i)c`, Options{}, "ABc", 0, 3)
	f(`foo(?!bar)`, Options{}, "foobar foobaz", 7, 10)
	f(`(?<=x)\d{2}`, Options{}, "12x34", 3, 5)
	f(`(.)\1`, Options{}, "abccd", 2, 4)
	f(`(?P<q>['"])x(?P=q)`, Options{}, `'x" "x"`, 4, 7)
	f(`a++b`, Options{}, "aaab", 0, 4)
	f(`(?>a+)ab`, Options{}, "aaab", -1, -1)
	f(`x{2500}`, Options{}, string(make([]byte, 10)), -1, -1)
	f(`\d{0,1200}z`, Options{}, "123z", 0, 4)
	f(`[[:alpha:]_]+`, Options{}, "12ab_3", 2, 5)
	f(`\Qa.b\E+`, Options{}, "a.bbb", 0, 5)
	f(`[\x80-\xff]{2}`, Options{}, "a\xe4\xbd\xa0", 1, 3)
	f(`\bcat\b`, Options{}, "a cat", 2, 5)
	f(`\s\v`, Options{}, "\x0b\x0b", 0, 2)
	f(`ba{,3}`, Options{}, "cbaaaa", 1, 5)
	f(`a{,}`, Options{}, "a{,}", 0, 4)
	f(`\x41\x{42}\103`, Options{}, "ABC", 0, 3)
	f(`[]a]+`, Options{}, "x]a]", 1, 4)
	f(`\R`, Options{}, "a\r\nb", 1, 3)
	f(``, Options{}, "", 0, 0)
	f(`user=\K\w+`, Options{}, "a user=joe", 7, 10)
	f(`(")?x(?(1)"|;)`, Options{}, `"x; x;`, 1, 3)
	f(`(?(?=\x7b)\x7b[^\x7d]*\x7d|\S[^;]*;)!`, Options{}, `{a;}!`, 0, 5)
	f(`(?'q'a)(?(<q>)b|c)`, Options{}, "ab", 0, 2)
	f(`(?<=ab|c)d`, Options{}, "d cd", 3, 4)
	f(`(?<!^|\r\n)x`, Options{}, "x\r\nx.x", 5, 6)
	f(`\R\n`, Options{}, "\r\n", -1, -1) // \R gives nothing back
}

func TestFindFrom(t *testing.T) {
	f := func(pattern, subject string, from, start int) {
		t.Helper()
		r, err := Compile(pattern, Options{})
		if err != nil {
			t.Fatal(err)
		}
		s, _, ok := find(r, []byte(subject), from)
		if !ok {
			s = -1
		}
		if s != start {
			t.Errorf("%s in %q from %d: %d, want %d", pattern, subject, from, s, start)
		}
	}
	f(`a`, "aba", 1, 2)
	f(`^a`, "aa", 1, -1)
	f(`\ba`, "aa a", 1, 3)
	f(`a`, "\xffa\xffa", 2, 3)
	f(`(?<=b)a`, "ba ba", 2, 4)
	f(`a`, "a", 2, -1)
}

func TestRefused(t *testing.T) {
	f := func(pattern string) {
		t.Helper()
		_, err := Compile(pattern, Options{})
		var syntax *SyntaxError
		if !errors.As(err, &syntax) {
			t.Errorf("%s: %v, want a SyntaxError", pattern, err)
		}
	}
	for _, p := range []string{
		`(?R)`, `(?1)`, `a(*FAIL)`, `(?(1)a|b)`, `(?|a|b)`, `\p{L}`, `(`, `)`, `[a`, `*a`,
		`a{3,2}`, `\`, `[b-a]`, `(?<n`, `\k<x>`,
		`(?C1)`, `(?=a\Kb)`, `(?<=a+)b`, `(?(?=a)b|c|d)`, `(?(2)a)`, `(?:(?:abc|d){999}){999}`,
	} {
		f(p)
	}
}

// TestByteExact compares with Go's engine on patterns whose meaning is the same, over every single byte.
func TestByteExact(t *testing.T) {
	for _, p := range []string{`\d`, `\w`, `[^a-z]`, `[\x20-\x7e]`, `.`} {
		r, err := Compile(p, Options{})
		if err != nil {
			t.Fatal(err)
		}
		slow := regexp.MustCompile(`\A(?:` + p + `)\z`)
		for c := 0; c < 256; c++ {
			_, _, got := find(r, []byte{byte(c)}, 0)
			if want := slow.MatchString(string(rune(c))); got != want {
				t.Errorf("%s on byte %#x: %v, want %v", p, c, got, want)
			}
		}
	}
}

func find(r *Regex, subject []byte, from int) (start, end int, ok bool) {
	var s Scratch
	s.Reset(len(subject))
	return r.Find(&s, subject, from)
}
