package cli

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"fengsui/node/module/command"
)

const maxSuggestions = 5

// How well a command matches a word that is looked up, the best first.
const (
	matchesName = iota
	matchesSummary
	matchesNounSummary
	matchesNothing
)

// lookUpCommands returns the commands that have the word in their name, or in their English or Chinese summary. The best
// matches come first, and among equal ones the everyday commands.
func lookUpCommands(word string) []command.Command {
	word = strings.ToLower(strings.TrimSpace(word))
	if word == "" {
		return nil
	}
	rankOf := map[string]int{}
	var found []command.Command
	for _, c := range commands() {
		match := matchCommand(c, word)
		if match == matchesNothing {
			continue
		}
		rankOf[c.Name] = 2 * match
		if !isEverydayCommand(c.Name) {
			rankOf[c.Name]++
		}
		found = append(found, c)
	}
	slices.SortStableFunc(found, func(a, b command.Command) int { return cmp.Compare(rankOf[a.Name], rankOf[b.Name]) })
	return found
}

func matchCommand(c command.Command, word string) int {
	noun, _, _ := strings.Cut(c.Name, " ")
	switch {
	case containsWord(c.Name, word):
		return matchesName
	case containsWord(c.Summary+" "+summaryIn(c, "zh"), word):
		return matchesSummary
	case containsWord(nounSummary(noun, "en")+" "+nounSummary(noun, "zh"), word):
		return matchesNounSummary
	}
	return matchesNothing
}

// containsWord reports whether text has a lower-case word, in the singular or the plural. Chinese has no spaces between
// its words, so there any part of the text counts, as it does for a phrase.
func containsWord(text, word string) bool {
	text = strings.ToLower(text)
	isSeparator := func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	if strings.ContainsFunc(word, isSeparator) {
		return strings.Contains(text, word)
	}
	return slices.ContainsFunc(strings.FieldsFunc(text, isSeparator), func(other string) bool {
		return other == word || other+"s" == word || other == word+"s"
	})
}

func isEverydayCommand(name string) bool {
	for _, c := range everydayCommands {
		if cmp.Or(shortForms[c.name], c.name) == name {
			return true
		}
	}
	return false
}

// unknownCommandError returns the usage error for an unknown word after a noun, or at the root.
func (t commandTree) unknownCommandError(node *cobra.Command, word string) error {
	if node == t.root {
		return t.unknownFirstWordError(word)
	}
	prefix := node.Name() + " "
	suggestions := similarWords(node, word)
	var elsewhere []string
	if node.Name() == "search" && len(suggestions) == 0 { // it only saves searches, but people expect it to run one
		elsewhere = []string{"query"}
	}
	for _, c := range lookUpCommands(word) {
		verb, isHere := strings.CutPrefix(c.Name, prefix)
		switch match := matchCommand(c, word); {
		case isHere && match == matchesSummary && !slices.Contains(suggestions, verb):
			suggestions = append(suggestions, verb)
		case !isHere && match == matchesName:
			elsewhere = append(elsewhere, c.Name)
		}
	}
	if len(suggestions) > 0 && len(elsewhere) == 0 {
		return command.Usagef("unknown command %q; did you mean %s?", word, joinSuggestions(suggestions))
	}
	var verbs []string
	for _, c := range commandsOf(node.Name()) {
		verbs = append(verbs, strings.TrimPrefix(c.Name, prefix))
	}
	if len(elsewhere) > 0 {
		return command.Usagef("unknown command %q; commands here are %s; elsewhere there is %s",
			word, strings.Join(verbs, ", "), joinSuggestions(elsewhere))
	}
	return command.Usagef("unknown command %q; commands here are %s", word, strings.Join(verbs, ", "))
}

func (t commandTree) unknownFirstWordError(word string) error {
	found := lookUpCommands(word)
	var suggestions []string
	for _, noun := range similarWords(t.root, word) {
		// A word that commands use is no typing mistake, unless it is the plural of a first word.
		if len(found) == 0 || noun+"s" == word {
			suggestions = append(suggestions, noun)
		}
	}
	for _, c := range found {
		suggestions = append(suggestions, c.Name)
	}
	if len(suggestions) == 0 {
		suggestions = t.commandsWithSimilarVerb(word)
	}
	switch {
	case len(suggestions) == 0:
		return command.Usagef("unknown command %q; `fengsui help` lists the commands", word)
	case len(found) > maxSuggestions:
		return command.Usagef("unknown command %q; did you mean %s? `fengsui help %s` lists all %d",
			word, joinSuggestions(suggestions), word, len(found))
	}
	return command.Usagef("unknown command %q; did you mean %s?", word, joinSuggestions(suggestions))
}

func (t commandTree) commandsWithSimilarVerb(word string) (names []string) {
	for _, noun := range t.root.Commands() {
		for _, verb := range similarWords(noun, word) {
			names = append(names, noun.Name()+" "+verb)
		}
	}
	return names
}

// similarWords returns the words below node that begin with word, or differ from it in at most two letters.
func similarWords(node *cobra.Command, word string) []string {
	if word == "" {
		return nil
	}
	return slices.Sorted(slices.Values(node.SuggestionsFor(word)))
}

func joinSuggestions(names []string) string {
	return strings.Join(names[:min(len(names), maxSuggestions)], ", ")
}
