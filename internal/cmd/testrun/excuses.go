package main

import (
	"fmt"
	"path"
	"strings"
)

// withoutRace is how a test runs that skips itself under the race detector.
const withoutRace = "norace"

// excuse is a line of .ci/skips.txt: tests that may skip, how they are run instead, and why.
type excuse struct{ pkg, pattern, how, why string }

type excuses []excuse

func parseExcuses(text string) (excuses, error) {
	var all excuses
	for i, line := range strings.Split(text, "\n") {
		f := strings.Fields(line)
		if len(f) == 0 || strings.HasPrefix(f[0], "#") {
			continue
		}
		if len(f) < 4 {
			return nil, fmt.Errorf("%s:%d: want a package, a test, how it is run, and why", excusesFile, i+1)
		}
		kind, what, _ := strings.Cut(f[2], ":")
		if f[2] != withoutRace && (what == "" || kind != "make" && kind != "child" && kind != "env") {
			return nil, fmt.Errorf("%s:%d: %q is none of make:TARGET, child:TEST, env:VARIABLE, %s", excusesFile, i+1, f[2], withoutRace)
		}
		if _, err := path.Match(f[1], ""); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", excusesFile, i+1, err)
		}
		all = append(all, excuse{path.Join("fengsui", f[0]), f[1], f[2], strings.Join(f[3:], " ")})
	}
	return all, nil
}

// of returns the excuse of a test, or of the test that it is part of.
func (all excuses) of(t test) *excuse {
	for i, e := range all {
		for name := t.name; e.pkg == t.pkg && name != "." && name != "/"; name = path.Dir(name) {
			if ok, _ := path.Match(e.pattern, name); ok { // the pattern was checked
				return &all[i]
			}
		}
	}
	return nil
}
