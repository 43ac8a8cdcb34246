package cli

import (
	"maps"
	"slices"
	"strings"
)

// shortForms maps a single word to the command that it stands for.
var shortForms = map[string]string{
	"backup": "node backup",
	"block":  "response block",
	"doctor": "node doctor",
	"status": "node status",
}

// expandShortForm replaces a short form at the start of args with the words of its command.
func expandShortForm(args []string) []string {
	if len(args) == 0 || shortForms[args[0]] == "" {
		return args
	}
	return append(strings.Fields(shortForms[args[0]]), args[1:]...)
}

// shortFormsOf returns the short forms of a command.
func shortFormsOf(name string) (words []string) {
	for _, word := range slices.Sorted(maps.Keys(shortForms)) {
		if shortForms[word] == name {
			words = append(words, word)
		}
	}
	return words
}
