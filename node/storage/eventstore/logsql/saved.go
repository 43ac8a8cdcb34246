package logsql

import (
	"cmp"
	"strconv"
	"strings"
)

// Revision is stored with a saved search. One without it needs [PreserveMeaning].
const Revision = 1

// PreserveMeaning returns a search that a release up to 0.5.0 has saved, with quotes around the terms that would now
// match more: words (see isLoose), and a sender's own fields that have short names. The result means the same to those
// releases.
func PreserveMeaning(store, saved string) string {
	store = cmp.Or(store, Alerts)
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
	quoted := out.out.String() + saved[out.copied:]
	if _, err := Read(store, quoted); err != nil { // a stray quote has found a partner
		return saved
	}
	return quoted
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
