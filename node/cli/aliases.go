package cli

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
)

// listedNames maps old command names, which keep working, to the names that help lists. A key is a noun, or a listed
// noun followed by an old verb.
var listedNames = map[string]string{
	"decoy":            "honeypot",
	"linkage":          "response",
	"question":         "deferred",
	"weakness":         "vulnerability",
	"file judge":       "analyse",
	"honeypot touches": "connections",
	"ledger balance":   "reconcile",
	"plan judge":       "evaluate",
	"request agree":    "approve",
	"request decline":  "reject",
	"user stop":        "disable",
	"website judge":    "analyse",
}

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

// listedName returns the name that help lists for a noun or a command, given any of its spellings.
func listedName(name string) string {
	noun, verb, hasVerb := strings.Cut(name, " ")
	noun = cmp.Or(listedNames[noun], noun)
	if !hasVerb {
		return noun
	}
	return noun + " " + cmp.Or(listedNames[noun+" "+verb], verb)
}

// olderWordsFor returns the earlier spellings of the last word of a listed name.
func olderWordsFor(listed string) []string {
	return slices.Clone(olderWordsByName()[listed])
}

// olderWordsByName is the inverse of listedNames. Dispatch looks up every command in it.
var olderWordsByName = sync.OnceValue(func() map[string][]string {
	byListedName := map[string][]string{}
	for _, older := range slices.Sorted(maps.Keys(listedNames)) {
		listed := listedName(older)
		lastWord := older[strings.LastIndex(older, " ")+1:]
		byListedName[listed] = append(byListedName[listed], lastWord)
	}
	return byListedName
})

// spellings returns every name by which a command can be called.
func spellings(listed string) (names []string) {
	noun, verb, hasVerb := strings.Cut(listed, " ")
	for _, n := range append(olderWordsFor(noun), noun) {
		if !hasVerb {
			names = append(names, n)
			continue
		}
		for _, v := range append(olderWordsFor(listed), verb) {
			names = append(names, n+" "+v)
		}
	}
	return names
}
