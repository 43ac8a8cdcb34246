package builtin

import (
	"math/rand/v2"
	"strings"
	"testing"
)

var sample = []Detection{
	{Part: Signatures, Category: "mining", ID: "9100001"},
	{Part: Signatures, Category: "mining", ID: "9100002"},
	{Part: Signatures, Category: "tunnel", ID: "9100003"},
	{Part: Web, Category: "injection", ID: "web-xss"},
}

func states(l Switches) (out string) {
	for i := range sample {
		switch on, said := l.Lookup(&sample[i]); {
		case !said:
			out += "."
		case on:
			out += "+"
		default:
			out += "-"
		}
	}
	return out
}

func TestTheLastSwitchCounts(t *testing.T) {
	for text, want := range map[string]string{
		"":                              "....",
		"on all":                        "++++",
		"off web # noisy":               "...-",
		"on all\noff signatures/mining": "--++",
		"off signatures\non 9100002":    "-+-.",
		"off 9100001\non all":           "++++",
		"on all\noff 9100001 web-xss":   "-++-",
		"\ufeffON\u3000All\r\noff ｗｅｂ，9100003": "++--",
		"on all\roff a-later-detection":        "++++",
	} {
		l, err := ParseSwitches(text)
		if got := states(l); err != nil || got != want {
			t.Errorf("%q: %s, %v; want %s", text, got, err, want)
		}
	}
}

func TestMistakesAreNamedWithTheirLine(t *testing.T) {
	for text, want := range map[string]string{
		"on all\n\ndisable web": `line 3: "disable" is neither on nor off`,
		"off":                   "line 1: off wants",
		"on all\noff signature": `line 2: "signature" is not a part`,
		"off web/mining":        `line 1: "web/mining" is not a part`,
		strings.Repeat("on all\n", SwitchesMax+1): "line 2001: more than 2000",
	} {
		l, err := ParseSwitches(text)
		if err == nil {
			err = l.Check(sample)
		}
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%.30q: %v, want %s", text, err, want)
		}
	}
}

func TestWithMeansAppendingAndStaysShort(t *testing.T) {
	selectors := []Selector{
		All, "signatures", "web", "signatures/mining", "9100001", "9100003", "web-xss", "a-later-detection",
	}
	r := rand.New(rand.NewPCG(1, 2))
	var short, long Switches
	for range 500 {
		next := Switch{On: r.IntN(2) == 0, Selector: selectors[r.IntN(len(selectors))]}
		short, long = short.With(next, sample), append(long, next)
		if states(short) != states(long) || len(short) > len(selectors) {
			t.Fatalf("%v says %s, all switches say %s", short, states(short), states(long))
		}
	}
}

func FuzzParseSwitches(f *testing.F) {
	f.Add("on all\noff signatures/mining web # why\n")
	f.Fuzz(func(t *testing.T, text string) {
		l, err := ParseSwitches(text)
		if err != nil {
			return
		}
		again, err := ParseSwitches(l.String())
		if err != nil || len(again) != len(l) || states(again) != states(l) {
			t.Fatalf("%q is read back as %v, %v", l, again, err)
		}
	})
}
