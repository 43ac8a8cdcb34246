package main

import (
	"fmt"
	"path"
	"strings"
)

// withoutRace is the runBy value of a test that skips itself under the race detector.
const withoutRace = "norace"

// allowedSkip is a line of .ci/skips.txt. It allows the tests in pkg whose names match the glob pattern to skip. runBy
// says how they are run instead: by a make target (make:TARGET), as a child process of another test (child:TEST), with
// an environment variable set (env:VARIABLE), or without the race detector (norace).
type allowedSkip struct{ pkg, pattern, runBy, reason string }

type allowedSkips []allowedSkip

func parseAllowedSkips(text string) (allowedSkips, error) {
	var all allowedSkips
	for i, line := range strings.Split(text, "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		if len(fields) < 4 {
			return nil, fmt.Errorf("%s:%d: want a package, a test, how it is run, and why", allowedSkipsFile, i+1)
		}
		entry := allowedSkip{
			pkg:     path.Join("fengsui", fields[0]),
			pattern: fields[1],
			runBy:   fields[2],
			reason:  strings.Join(fields[3:], " "),
		}
		kind, arg, _ := strings.Cut(entry.runBy, ":")
		knownKind := kind == "make" || kind == "child" || kind == "env"
		namesOtherRun := knownKind && arg != ""
		if entry.runBy != withoutRace && !namesOtherRun {
			return nil, fmt.Errorf("%s:%d: %q is none of make:TARGET, child:TEST, env:VARIABLE, %s", allowedSkipsFile,
				i+1, entry.runBy, withoutRace)
		}
		if _, err := path.Match(entry.pattern, ""); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", allowedSkipsFile, i+1, err)
		}
		all = append(all, entry)
	}
	return all, nil
}

// find returns the entry for a test or for one of its parent tests, or nil.
func (all allowedSkips) find(t testID) *allowedSkip {
	for i, e := range all {
		if e.pkg != t.pkg {
			continue
		}
		// A subtest's name is a path, so path.Dir leads to its parent.
		for name := t.name; name != "." && name != "/"; name = path.Dir(name) {
			if ok, _ := path.Match(e.pattern, name); ok { // parseAllowedSkips has validated the pattern
				return &all[i]
			}
		}
	}
	return nil
}
