package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// facts is the set of lines in one list of deploy/surface. Each line is a part of the public surface that other
// programs may rely on.
type facts map[string]bool

func (f facts) add(words ...string) { f[strings.Join(words, " ")] = true }

const listHeader = "# Written by make generate. A line is removed only by hand: see CONTRIBUTING.md.\n"

// extend returns the new content of a list from the current facts, or an error that names each incompatibility with the
// old list. The line "takes X" marks an operation or schema X as input from callers, and "requires X F" makes its field
// or parameter F mandatory. It is incompatible to remove a line, except for a requirement, or to add a requirement to
// an existing input.
func (f facts) extend(list string) (string, error) {
	old := facts{}
	for _, line := range contentLines(list) {
		old[line] = true
	}
	var broken []string
	for line := range old {
		if !f[line] && !strings.HasPrefix(line, "requires ") { // dropping a requirement is compatible
			broken = append(broken, "gone: "+line)
		}
	}
	for line := range f {
		if words := strings.Fields(line); !old[line] && words[0] == "requires" && old["takes "+words[1]] {
			broken = append(broken, "new demand on callers: "+line)
		}
	}
	if len(broken) > 0 {
		slices.Sort(broken)
		return "", fmt.Errorf("programs written against the last release would break:\n\t%s\n"+
			"Keep what its manual shows. If users gain by the break, delete the line by hand, and write the upgrade step in the changelog",
			strings.Join(broken, "\n\t"))
	}
	return listHeader + strings.Join(slices.Sorted(maps.Keys(f)), "\n") + "\n", nil
}

// contentLines returns the lines of a file without comments and empty lines.
func contentLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "#") {
			lines = append(lines, line)
		}
	}
	return lines
}

const namesHeader = `# The name of each Go type in the OpenAPI document. make generate adds new types; a name may be changed until it is released.
# When a type is renamed or moved, change its second word here and keep the first.
`

// pinNames returns the new content of the table of schema names. Each of its lines holds a name in the OpenAPI document
// and the Go type, and schemas maps the current names to their types. It fails if a line of the old table is not among
// them.
func pinNames(table string, schemas map[string]string) (string, error) {
	for _, line := range contentLines(table) {
		if name, goType, _ := strings.Cut(line, " "); schemas[name] != goType {
			return "", fmt.Errorf("%s is no longer in the API. If it was renamed or moved, write its new name beside %s; if it was in no release, delete the line",
				goType, name)
		}
	}
	text := namesHeader
	for _, name := range slices.Sorted(maps.Keys(schemas)) {
		text += name + " " + schemas[name] + "\n"
	}
	return text, nil
}
