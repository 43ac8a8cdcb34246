package tail

import (
	"path"
	"strings"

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

// maxFolderDepth is how many levels of folders ** stands for.
const maxFolderDepth = 8

// ExpandFolders returns patterns in which a folder named ** is replaced by each number of folders, none included.
func ExpandFolders(patterns []string) (expanded []string) {
	for _, pattern := range patterns {
		if strings.HasSuffix(pattern, "/**") {
			pattern += "/*"
		}
		before, after, hasAnyDepth := strings.Cut("/"+pattern, "/**/")
		if !hasAnyDepth {
			expanded = append(expanded, pattern)
			continue
		}
		for depth := range maxFolderDepth + 1 {
			expanded = append(expanded, (before + strings.Repeat("/*", depth) + "/" + after)[1:])
		}
	}
	return expanded
}

// CheckFolders returns a message if a pattern has a ** that [ExpandFolders] does not read, and "" otherwise.
func CheckFolders(pattern string) string {
	if strings.Count(pattern, "**") > 1 {
		return "has ** more than once"
	}
	return ""
}

// WidenGlob returns a wider glob pattern that matches every file that Match can accept for pattern.
func WidenGlob(pattern string) string {
	dir, name := path.Split(path.Clean(pattern))
	return dir + name[:len(name)-len(variablePart.FindString(name))] + "*"
}

// variablePart matches a name from its first dot or glob character on.
var variablePart = lazyregexp.New(`[.*?[\\].*`)
