package unitalerts

import (
	"bytes"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/document/uservalue"
	"fengsui/cascade/journal"
)

// search is a list of terms that must all match an entry, which is the summary of one alert. A search must be used by
// only one goroutine.
type search struct {
	terms   []term
	scratch []byte
}

// term is one word of a search. It matches an alert whose English or Chinese message contains the word. Depending on
// the word's form, it also matches the alert's addresses or its ID.
type term struct {
	text        string            // in lower case
	network     uservalue.Network // valid if the word is an address or a network
	addressPart []byte            // set if the word may be a part of an address
	id          *journal.ID       // set if the word is an alert's ID
}

func parseSearch(text string) *search {
	s := &search{}
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		s.terms = append(s.terms, parseTerm(word))
	}
	return s
}

func parseTerm(word string) term {
	t := term{text: word}
	// A Chinese input method may type the digits and dots of an address in full width, so convert them to ASCII.
	word = strings.ReplaceAll(usertext.Fold(word), "。", ".")
	if network, err := uservalue.ParseNetwork(word); err == nil {
		t.network = network
	} else if id, err := journal.ParseID(word); err == nil {
		t.id = &id
	} else if word != "" && strings.Trim(word, "0123456789abcdef.:") == "" {
		t.addressPart = []byte(word)
	}
	return t
}

func (s *search) matches(e *entry) bool {
	for i := range s.terms {
		if !s.matchesTerm(e, &s.terms[i]) {
			return false
		}
	}
	return true
}

func (s *search) matchesTerm(e *entry, t *term) bool {
	switch {
	case strings.Contains(e.title.lowercase, t.text):
		return true
	case t.network.IsValid():
		return t.network.Contains(e.source) || t.network.Contains(e.target)
	case t.id != nil:
		return e.id == *t.id
	case t.addressPart != nil:
		s.scratch = e.source.AppendTo(s.scratch[:0])
		s.scratch = append(s.scratch, ' ')
		s.scratch = e.target.AppendTo(s.scratch)
		return bytes.Contains(s.scratch, t.addressPart)
	}
	return false
}
