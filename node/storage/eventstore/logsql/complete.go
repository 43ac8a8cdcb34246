package logsql

import (
	"strings"
	"unicode"
)

// Slot is the part of a search that is being typed, and that a suggestion replaces.
type Slot struct {
	Head, Tail   string // the search before and after it
	Prefix       string // what has been typed of it, without an opening quote
	Field        string // the field whose value is being typed; "" while a field's name is being typed
	Operator     string // must be written before a value, or after a field's name
	PreviousWord string // the word before a field's name, with which its Chinese name may begin
}

// FindSlot returns what is being typed at the caret, which stands between before and after. ok is false if that cannot
// be completed.
func FindSlot(before, after string) (slot Slot, ok bool) {
	if checkText(before+after, textMax) != nil {
		return Slot{}, false
	}
	start, isInQuotes := findUnfinishedText(before)
	slot = Slot{Head: before[:start], Prefix: before[start:]}
	if isInQuotes {
		slot.Prefix = strings.ReplaceAll(strings.TrimLeft(slot.Prefix, `"“`), `\\`, `\`)
	}
	if term := readTermAt(slot.Head); term != nil && term.Field != "" {
		return completeValueSlot(slot, term, after, isInQuotes)
	}
	tokens := tokenizeInput(slot.Head)
	needsColon := true
	for i, t := range tokens {
		if toASCII(t) == "|" {
			needsColon = i+1 < len(tokens) && tokens[i+1].is("filter", "where")
		}
	}
	if len(tokens) > 0 {
		last := tokens[len(tokens)-1]
		if last.end == start && !(token{text: toASCII(last)}).is("(", ",", "|", "!", "-", "&&", "||") {
			return Slot{}, false
		}
		if last.isWord() {
			slot.PreviousWord = last.text
		}
	}
	slot.Tail = strings.TrimLeftFunc(after, isNameRune)
	if needsColon && strings.IndexAny(foldWidth(slot.Tail), ":=!<>~") != 0 {
		slot.Operator = ":"
	}
	return slot, !isInQuotes
}

func isNameRune(r rune) bool { return isWordRune(r) || strings.ContainsRune(`.@/\-`, r) }

// findUnfinishedText returns the offset of the name or the value at the end of a text.
func findUnfinishedText(text string) (start int, isInQuotes bool) {
	r := rewriter{cursor: cursor{src: text, tokens: tokenizeInput(text)}}
	for ; r.pos < len(r.tokens); r.pos = r.findClosingQuote(r.pos) + 1 {
		if r.current().is(`"`, "“") && r.findClosingQuote(r.pos) == r.pos {
			return r.current().start, true
		}
	}
	last := text[len(strings.TrimRightFunc(text, isNameRune)):]
	return len(text) - len(strings.TrimLeft(last, "-")), false
}

// readTermAt returns the term whose value would begin after head, or nil. It lets the parser read head with a stand-in
// for that value.
func readTermAt(head string) *Node {
	const standIn = "\"\\x00\""
	depth := 0
	for _, t := range tokenizeInput(head) {
		depth += bracketDepthChange(t)
	}
	s, err := Read(Logs, head+standIn+strings.Repeat(")", max(depth, 0)))
	if err != nil {
		return nil
	}
	filter := s.Filter
	if len(s.Pipes) > 0 {
		filter = s.Pipes[len(s.Pipes)-1].Describe().Filter
	}
	if filter == nil {
		return nil
	}
	var last *Node
	for term := range filter.Terms() {
		last = term
	}
	return last
}

func completeValueSlot(slot Slot, term *Node, after string, isInQuotes bool) (Slot, bool) {
	slot.Field = term.Field
	if name, ok := lookUpShortName(term); ok {
		slot.Field = name.fields[len(name.fields)-1]
	}
	if term.Kind == KindPhrase {
		slot.Operator = "="
	}
	slot.Tail = strings.TrimLeftFunc(after, func(r rune) bool { return !unicode.IsSpace(r) && !strings.ContainsRune(")）|｜,，", r) })
	if isInQuotes {
		slot.Tail = after
		if end := strings.IndexAny(after, `"”`); end >= 0 {
			// A quote that text follows opens the next value.
			if rest := strings.TrimLeft(after[end:], `"”`); rest == "" || strings.IndexAny(rest, " )）") == 0 {
				slot.Tail = rest
			}
		}
	}
	isValue := term.Kind == KindPhrase || term.Kind == KindIn || term.Operator == "="
	return slot, isValue && !isLedgerField(slot.Field)
}
