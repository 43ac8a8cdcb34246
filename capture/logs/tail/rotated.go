package tail

import (
	"path"
	"regexp"
)

var (
	packedSuffix = regexp.MustCompile(`(?:\.tar)?\.(?:gz|tgz|bz2|xz|zst|zstd|lz4|zip)$`)
	// a.log.1, a.log-20260101, a.log.2026-01-01.3, messages-20260101
	numberSuffix = regexp.MustCompile(`^(.+?)(?:\.\d+|[._-]\d{4}-?\d\d-?\d\d[\d._T-]*|-\d{10}|\.old)$`)
	// a.1.log, a-2026-01-01.log; but a-2.log is another instance's log
	numberInfix = regexp.MustCompile(`^(.+?)(?:\.\d{1,3}|[._-]\d{4}-?\d\d-?\d\d[\d._T-]*)(\.[A-Za-z]+)$`)
)

// unrotatedPath returns the path that a file had before it was rotated, judging by its name.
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

// Match tells whether a pattern matches a file, or else a name that the file had before it was rotated or compressed.
func Match(pattern, file string) (matches, rotated bool) {
	is := func(name string) bool {
		ok, _ := path.Match(path.Clean(pattern), name) // checked when it was configured
		return ok
	}
	if is(file) {
		return true, false
	}
	rotated = is(unrotatedPath(file)) || is(packedSuffix.ReplaceAllString(file, ""))
	return rotated, rotated
}

// Around returns a pattern for all that Match can accept.
func Around(pattern string) string {
	dir, name := path.Split(path.Clean(pattern))
	return dir + name[:len(name)-len(variablePart.FindString(name))] + "*"
}

var variablePart = regexp.MustCompile(`[.*?[\\].*`)
