// Package helpzh holds the Chinese help: one text file for each first word of a command. It imports nothing, so that
// editing one recompiles little.
//
// An entry begins with a line "== COMMAND: summary". The lines up to the next entry are its body.
package helpzh

import (
	"embed"
	"strings"
)

//go:embed *.txt
var files embed.FS

// Entry is the help of one command or topic.
type Entry struct{ Summary, Body string }

// Of returns the entries of the commands whose first word is noun, keyed by command name.
func Of(noun string) map[string]Entry {
	text, _ := files.ReadFile(noun + ".txt") // without a file there are no entries
	entries := map[string]Entry{}
	for _, entry := range strings.Split("\n"+string(text), "\n== ")[1:] {
		head, body, _ := strings.Cut(entry, "\n")
		name, summary, _ := strings.Cut(head, ": ")
		entries[name] = Entry{summary, strings.Trim(body, "\n")}
	}
	return entries
}

//go:embed example.yaml
var example string

// Example is node/config/example.yaml with Chinese comments.
func Example() string { return example }
