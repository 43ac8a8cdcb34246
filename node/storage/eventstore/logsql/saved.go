package logsql

import (
	"cmp"
	"strconv"
	"strings"
)

// Revision is stored with a saved search. One with an earlier revision needs [PreserveMeaning].
const Revision = 2

// PreserveMeaning returns a saved search with quotes around the terms that would now match or exclude more. The result
// means the same to the release that has saved it.
func PreserveMeaning(store, saved string, revision int) string {
	store = cmp.Or(store, Alerts)
	if revision < 1 {
		saved = quoteWords(store, saved)
	}
	if revision < 2 {
		saved = quoteNegatedWords(store, saved)
	}
	return saved
}

// quoteNegatedWords keeps the negations of releases up to 0.7.0, which excluded only the whole word in the same case.
func quoteNegatedWords(store, saved string) string {
	s, err := Read(store, saved)
	if err != nil {
		return saved
	}
	out := rewriter{cursor: cursor{src: saved}}
	var visit func(n *Node, around polarity)
	visit = func(n *Node, around polarity) {
		for _, part := range n.Parts {
			visit(part, around.within(n))
		}
		if !excludesMore(store, n, around) || n.valueStart < out.copied || n.end <= n.valueStart {
			return
		}
		quoted := quoteAsWholeWord(n.Text())
		if n.Kind == KindPrefix {
			quoted += "*"
		}
		out.replace(n.valueStart, n.end, quoted)
	}
	visit(s.Filter, polarity{})
	return keepIfReadable(store, out.out.String()+saved[out.copied:], saved)
}

// excludesMore reports whether a negated term now excludes more than it would in single quotes, as it once did.
func excludesMore(store string, n *Node, around polarity) bool {
	if !around.isNegated || n.Kind != KindPhrase && n.Kind != KindPrefix || !isLoose(n) {
		return false
	}
	e := &expander{store: store}
	if n.Field != "" {
		return e.widen(n, polarity{}) != n && !excludesNetwork(n, around)
	}
	// These have always excluded more than the word.
	wasLoose := !around.hasSign && (store == Alerts || e.matchShownWord(n) != nil)
	return !wasLoose && e.matchOtherSpellings(n) == nil
}

// keepIfReadable returns saved if a stray quote in it has found a partner in rewritten.
func keepIfReadable(store, rewritten, saved string) string {
	if _, err := Read(store, rewritten); err != nil {
		return saved
	}
	return rewritten
}

// quoteWords keeps the terms of releases up to 0.5.0: words (see isLoose), and a sender's own fields that have short names.
func quoteWords(store, saved string) string {
	s, err := Read(store, saved)
	if err != nil {
		return saved
	}
	if store == Alerts && s.Filter.hasTerm(func(n *Node) bool { return n.Kind == kindComparison && isShortName(n) }) {
		return saved
	}
	out := rewriter{cursor: cursor{src: saved}}
	var visit func(n *Node, around polarity)
	visit = func(n *Node, around polarity) {
		switch {
		case n.isSentence:
			out.replace(n.Parts[0].start, n.Parts[0].end, quoteAsWholeWord(n.Parts[0].Text()))
		case len(n.Parts) > 0:
			for _, part := range n.Parts {
				visit(part, around.within(n))
			}
		default:
			isOwnField := store != Alerts && (isAlertLabel(n) || isShortName(n) && hasMeaningIn(store, n))
			if isOwnField && n.start >= out.copied { // several values may share the name
				out.replace(n.start, n.nameEnd, strconv.Quote(n.Field))
			}
			matchesMore := (store == Alerts || store == AllStores) && matchesMoreAlerts(n, around) || hasOptionalSpace(n) && !around.isNegated
			if matchesMore && n.valueStart >= out.copied {
				out.replace(n.valueStart, n.end, quoteAsWholeWord(n.Text()))
			}
		}
	}
	visit(s.Filter, polarity{})
	return keepIfReadable(store, out.out.String()+saved[out.copied:], saved)
}

// matchesMoreAlerts reports whether a term is a word that finds more in alerts than in other stores.
func matchesMoreAlerts(n *Node, around polarity) bool {
	if n.Field != "" || n.Kind != KindPhrase || !isLoose(n) || around.hasSign {
		return false
	}
	return around.isNegated || !hasHan(n.Text()) && !isAddressText(n.Text())
}

func quoteAsWholeWord(text string) string {
	var quoted strings.Builder
	for _, r := range text {
		character := strconv.QuoteRune(r)
		quoted.WriteString(character[1 : len(character)-1])
	}
	return "'" + quoted.String() + "'"
}
