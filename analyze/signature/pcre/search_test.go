package pcre

import (
	"bufio"
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
)

func options(flags string) Options {
	has := func(flag string) bool { return strings.Contains(flags, flag) }
	return Options{
		Caseless:  has("i"),
		Multiline: has("m"),
		DotAll:    has("s"),
		Anchored:  has("A"),
		DollarEnd: has("E"),
		Ungreedy:  has("G"),
	}
}

// TestPCRE2 compares with what PCRE2 itself found.
func TestPCRE2(t *testing.T) {
	file, err := os.Open("testdata/pcre2.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	cases := 0
	for lines := bufio.NewScanner(file); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "#") {
			continue
		}
		var flags, pattern, subject, want string
		var from int
		if _, err := fmt.Sscanf(lines.Text(), "%s %q %q %d %s", &flags, &pattern, &subject, &from, &want); err != nil {
			t.Fatalf("%s: %v", lines.Text(), err)
		}
		cases++
		r, err := Compile(pattern, options(flags))
		if err != nil {
			t.Errorf("%s: %v", pattern, err)
			continue
		}
		got := "none"
		start, end, ok := find(r, []byte(subject), from)
		if ok {
			got = fmt.Sprintf("%d-%d", start, end)
		}
		if got != want {
			t.Errorf("/%s/%s on %q from %d: %s, want %s", pattern, flags, subject, from, got, want)
		}
		var s Scratch
		if s.Reset(len(subject)); from == 0 && r.Match(&s, []byte(subject)) != ok {
			t.Errorf("/%s/%s on %q: Match and Find disagree", pattern, flags, subject)
		}
	}
	if cases < 2000 {
		t.Fatalf("%d cases", cases)
	}
}

// draw makes a random expression.
func draw(rng *rand.Rand, depth int) string {
	atom := func() string {
		list := []string{
			"a", "b", "ab", ".", "[ab]", "[^a]", `\w`, `\W`, `\s`, `\n`,
			`\xff`, `^`, `$`, `\b`, `\B`, `\A`, `\z`, `\Z`, `\G`, `\R`, "",
			`(?=a)`, `(?!b)`, `(?<=b)`, `(?<!a)`, `(?=.*b)`, "a*", "b+?", "[ab]{1,2}", ".*", `\w++`, "[^b]*?",
		}
		return list[rng.IntN(len(list))]
	}
	if depth == 0 {
		return atom()
	}
	sub := func() string { return draw(rng, depth-1) }
	switch rng.IntN(9) {
	case 0:
		return sub() + sub()
	case 1:
		return "(?:" + sub() + "|" + sub() + ")"
	case 2, 3:
		return "(" + sub() + ")" + []string{"*", "+", "?", "*?", "{2}", "{1,3}", "{2,}", "++"}[rng.IntN(8)]
	case 4:
		return "(?>" + sub() + ")" + sub()
	case 5:
		return sub() + atom() + sub()
	case 6:
		return "(" + sub() + ")" + sub() + `\1`
	case 7:
		return "(?" + []string{"=", "!"}[rng.IntN(2)] + sub() + ")" + sub()
	}
	return atom() + sub()
}

func drawSubject(rng *rand.Rand, size int) []byte {
	subject := make([]byte, rng.IntN(size+1))
	for i := range subject {
		subject[i] = "aaabAB_ \n\xff"[rng.IntN(10)]
	}
	return subject
}

// compare holds the automaton and a search that remembers everything against one that remembers nothing. It tells
// whether the automaton was certain.
func compare(t *testing.T, r *Regex, s *Scratch, subject []byte, from int) (exact bool) {
	t.Helper()
	search := func(short int) (start, end int, ok bool) {
		s.Reset(len(subject))
		s.search.memoAfter = short
		return r.find(s, subject, from)
	}
	given := s.GivenUp
	start, end, want := search(1 << 30)
	if s.GivenUp > given {
		return false
	}
	if start2, end2, ok := search(0); ok != want || start2 != start || end2 != end {
		t.Fatalf("%q %+v on %q from %d: %d-%d %v, when it remembers all that failed %d-%d %v", r.pattern, r.opt,
			subject,
			from, start, end, want, start2, end2, ok)
	}
	switch v, exact := r.runAutomaton(s, subject, from); {
	case v == cannotMatch && want:
		t.Fatalf("%q %+v on %q from %d: refused by the automaton, but it matches", r.pattern, r.opt, subject, from)
	case v == canMatch && exact && !want:
		t.Fatalf("%q %+v on %q from %d: the automaton is certain, but there is no match", r.pattern, r.opt, subject,
			from)
	default:
		return exact && v != unknown
	}
	return false
}

func TestDrawn(t *testing.T) {
	rng := rand.New(rand.NewPCG(11, 2))
	exact := 0
	var s Scratch
	for range 5000 {
		opt := Options{
			Multiline: rng.IntN(2) == 0,
			DotAll:    rng.IntN(2) == 0,
			Caseless:  rng.IntN(3) == 0,
			Anchored:  rng.IntN(8) == 0,
			DollarEnd: rng.IntN(4) == 0,
		}
		r, err := Compile(draw(rng, 3), opt)
		if err != nil {
			continue
		}
		for range 6 {
			subject, from := drawSubject(rng, 16), 0
			if rng.IntN(3) == 0 {
				from = rng.IntN(len(subject) + 1)
			}
			if compare(t, r, &s, subject, from) {
				exact++
			}
		}
	}
	if exact < 1000 {
		t.Fatalf("only %d exact verdicts: the test shows little", exact)
	}
}

// TestCost counts the steps of shapes that take a plain backtracking engine exponential, cubic or quadratic time.
func TestCost(t *testing.T) {
	const size = 20_000
	f := func(pattern, unit string, perByte float64) {
		t.Helper()
		r, err := Compile(pattern, Options{})
		if err != nil {
			t.Error(err)
			return
		}
		var s Scratch
		s.Reset(size)
		subject := bytes.Repeat([]byte(unit), size/len(unit))
		budget := 1 << 30
		s.search.stepsLeft = budget
		if _, _, ok := r.find(&s, subject, 0); ok {
			t.Errorf("%s matches", pattern)
		}
		if cost := float64(budget-s.search.stepsLeft) / size; cost > perByte {
			t.Errorf("%s on %q: %.1f steps a byte, want %.1f at most", pattern, unit, cost, perByte)
		}
	}
	f(`(a+)+b`, "a", 10)
	f(`(a|aa)+$`, "ab", 10)
	f(`(a*)*b`, "a", 10)
	f(`(?:\w+\s?)*x`, "word ", 10)
	f(`(?:\w|a)+\d`, "a", 10)
	f(`.*.*.*x`, "a", 10)
	f(`.*?.*?=.*?x`, "a=", 10)
	f(`a[^b]*a[^b]*c`, "a", 10)
	f(`(?=.*x)\w`, "a", 10)
	f(`(?!.*a)\w`, "a", 10)
	f(`(?>a*)b`, "a", 10)
	f(`(?:(?:a|b)*(?:b|c)*)*d`, "abc", 20)
	f(`\s+$`, " x", 10)
	f(`(?:a{1,50}b?){2,9}c`, "a", 100)
	f(`(a+)=\1;`, "a", 10)
}

// TestBudget checks that a search that would take too long ends as no match, is counted, and ends at the same place
// each time.
func TestBudget(t *testing.T) {
	r, err := Compile(`(\w+)\w*(\w+)\w*\2\w*\1!`, Options{})
	if err != nil {
		t.Fatal(err)
	}
	subject := []byte(strings.Repeat("abcde", 400) + "!")
	var s Scratch
	for i := range 3 {
		s.Reset(len(subject))
		if _, _, ok := r.Find(&s, subject, 0); ok || s.GivenUp != uint64(i+1) {
			t.Fatalf("run %d: matched %v, given up %d", i, ok, s.GivenUp)
		}
	}
	if r.Match(&s, subject) {
		t.Error("matched without steps")
	}
	if s.Reset(3); !r.Match(&s, []byte("aaaa!")) {
		t.Error("a new subject has no new budget")
	}
}

// TestAutomatonGivesUp has a subject on which the automaton needs a new state nearly every byte: it must fall back, not
// grow or err.
func TestAutomatonGivesUp(t *testing.T) {
	r, err := Compile(`a[ab]{60}c`, Options{})
	if err != nil {
		t.Fatal(err)
	}
	var s Scratch
	rng := rand.New(rand.NewPCG(1, 1))
	subject := make([]byte, 100_000)
	for i := range subject {
		subject[i] = "ab"[rng.IntN(2)]
	}
	if s.Reset(len(subject)); r.Match(&s, subject) || s.GivenUp > 0 {
		t.Error("matched without a c, or given up")
	}
	if a := s.automata[r]; a != nil {
		t.Errorf("still in use with %d states", len(a.sets))
	}
	if s.tableCells != 0 {
		t.Errorf("%d cells are counted as in use", s.tableCells)
	}
	subject[len(subject)-62], subject[len(subject)-1] = 'a', 'c'
	if s.Reset(len(subject)); !r.Match(&s, subject) {
		t.Error("not matched")
	}
}

func TestMatchAllocatesNothing(t *testing.T) {
	for _, pattern := range []string{`^(?:GET|POST) /[a-z0-9]{4,12}\.php\?id=\d+`, `(\w)\1\w+(?=\.php)(?<!index12)`} {
		r, err := Compile(pattern, Options{})
		if err != nil {
			t.Fatal(err)
		}
		var s Scratch
		subject := []byte("GET /loop/index12.html HTTP/1.1")
		match := func() {
			s.Reset(len(subject))
			if r.Match(&s, subject) {
				t.Error("matched")
			}
			r.find(&s, subject, 0)
		}
		match()
		if n := testing.AllocsPerRun(100, match); n != 0 {
			t.Errorf("%s: %v allocations a match", pattern, n)
		}
	}
}

func FuzzCompare(f *testing.F) {
	f.Add(`(?:a|b\b)+c?$`, []byte("ab b\n"), byte(0), byte(0))
	f.Add(`^a{70,}[^\n]\Z`, []byte("aaa\n"), byte(2), byte(1))
	f.Add(`(?>(a*)\1(?:\G|\w))(ab)+`, []byte("b_baba_"), byte(0), byte(1))
	f.Add(`((?:a?b??)*|c)+?(?(1)\1|d)`, []byte("abcabd"), byte(1), byte(0))
	f.Fuzz(func(t *testing.T, pattern string, subject []byte, flags, from byte) {
		opt := Options{
			Caseless:  flags&1 != 0,
			Multiline: flags&2 != 0,
			DotAll:    flags&4 != 0,
			Extended:  flags&8 != 0,
			Anchored:  flags&16 != 0,
			DollarEnd: flags&32 != 0,
			Ungreedy:  flags&64 != 0,
		}
		r, err := Compile(pattern, opt)
		if err != nil || len(subject) > 4096 {
			return
		}
		var s Scratch
		at := min(int(from), len(subject))
		compare(t, r, &s, subject, at)
		s.Reset(len(subject))
		if start, end, ok := r.Find(&s, subject, at); ok && (start < at || end < start || end > len(subject)) {
			t.Fatalf("%q on %q from %d: %d,%d", pattern, subject, at, start, end)
		}
	})
}

func BenchmarkMatch(b *testing.B) {
	subject := []byte(strings.Repeat("GET /index.html?q=alpha&lang=en HTTP/1.1\r\nHost: www.example.com\r\n", 20))
	for _, pattern := range []string{
		`=.+?(?:on(?:focus|blur)|s(?:cript|tyle=))`,
		`(?:x|y)z[0-9]{4}`,
		`[a-z]+\d{3}[a-z]+q`,
		`(\w)=\1\1`,
	} {
		r, err := Compile(pattern, Options{Caseless: true})
		if err != nil {
			b.Fatal(err)
		}
		for _, name := range []string{"automaton", "search"} {
			b.Run(fmt.Sprint(name, " ", pattern), func(b *testing.B) {
				var s Scratch
				b.SetBytes(int64(len(subject)))
				b.ReportAllocs()
				for b.Loop() {
					s.Reset(len(subject))
					if name == "search" {
						r.find(&s, subject, 0)
					} else {
						r.Match(&s, subject)
					}
				}
			})
		}
	}
}
