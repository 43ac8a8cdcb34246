package tail

import (
	"path"

	"fengsui/internal/lazyregexp"
)

var (
	packedSuffix = lazyregexp.New(`(?:\.tar)?\.(?:gz|tgz|bz2|xz|zst|zstd|lz4|zip)$`)
	// Matches a.log.1, a.log-20260101, a.log.2026-01-01.3 and messages-20260101.
	numberSuffix = lazyregexp.New(`^(.+?)(?:\.\d+|[._-]\d{4}-?\d\d-?\d\d[\d._T-]*|-\d{10}|\.old)$`)
	// Matches a.1.log and a-2026-01-01.log, but not a-2.log, which is another instance's log.
	numberInfix = lazyregexp.New(`^(.+?)(?:\.\d{1,3}|[._-]\d{4}-?\d\d-?\d\d[\d._T-]*)(\.[A-Za-z]+)$`)
)

// unrotatedPath infers from a file's name the path that it had before it was rotated.
func unrotatedPath(file string) string {
	dir, name := path.Split(packedSuffix.ReplaceAllString(file, ""))
	if m := numberSuffix.FindStringSubmatch(name); m != nil {
		return dir + m[1]
	}
	if m := numberInfix.FindStringSubmatch(name); m != nil {
		return dir + m[1] + m[2]
	}
	return dir + name
}

// Match reports whether pattern matches file, or a name that file had before it was rotated or compressed. rotated is
// true in the second case.
func Match(pattern, file string) (matches, rotated bool) {
	matchesName := func(name string) bool {
		ok, _ := path.Match(path.Clean(pattern), name) // validated with the configuration
		return ok
	}
	if matchesName(file) {
		return true, false
	}
	rotated = matchesName(unrotatedPath(file)) || matchesName(packedSuffix.ReplaceAllString(file, ""))
	return rotated, rotated
}

// WidenGlob returns a wider glob pattern that matches every file that Match can accept for pattern.
func WidenGlob(pattern string) string {
	dir, name := path.Split(path.Clean(pattern))
	return dir + name[:len(name)-len(variablePart.FindString(name))] + "*"
}

// variablePart matches a name from its first dot or glob character on.
var variablePart = lazyregexp.New(`[.*?[\\].*`)
