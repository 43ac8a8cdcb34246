package dataclass

import (
	"bytes"
	"slices"
	"strings"

	"fengsui/analyze/personal"
)

// Column is a table column or a field of an API response, with a sample of its values.
type Column struct {
	Name, Comment string
	Values        []string
}

// Values of Label.Basis: the evidence for a class, weakest first.
const (
	ByName    = "name"
	Protected = "protected" // the name matches, and the values are masked, hashed or encrypted
	InText    = "text"      // found among other words
	ByValues  = "values"
	ByBoth    = "both"
)

// Label is the data class of a column, or one class found in a text. Name is the column's name or, for a text, the
// class's ID. Sampled is the number of distinct values that were examined, and Matched the number of those that belong
// to the class.
type Label struct {
	Name    string `json:"name" doc:"of the column; in a file, the class that was found"`
	Class   string `json:"class,omitempty"`
	Basis   string `json:"basis,omitempty" enum:"name,protected,text,values,both"`
	Matched int    `json:"matched,omitempty" doc:"different values of the class"`
	Sampled int    `json:"sampled,omitempty" doc:"different values that were looked at"`
}

const minValuesWithoutName = 5 // distinct values that determine a class without a matching name

// Classify labels a column with the class for which the evidence is strongest. In a tie, the more sensitive class (the
// higher Grade) wins.
func (s *Scheme) Classify(column Column) Label {
	values := make([]string, 0, len(column.Values))
	for _, v := range column.Values {
		v = strings.TrimSpace(v)
		if v != "" {
			values = append(values, v)
		}
	}
	slices.Sort(values)
	values = slices.Compact(values)
	// The column's comment counts as part of its name.
	name := NameOf(column.Name + " " + column.Comment)
	// Search the column as one text, with its name as the first line, for personal numbers such as ID and phone
	// numbers.
	heading := strings.ReplaceAll(string(name), " ", "_")
	text := personal.Plain([]byte(heading + "\n" + strings.Join(values, "\n")))
	found := personal.Count(personal.Find(text))
	strength := func(basis string) int {
		return slices.Index([]string{ByName, Protected, InText, ByValues, ByBoth}, basis)
	}
	best := Label{Name: column.Name, Sampled: len(values)}
	bestGrade := 0
	for i := range s.Classes {
		c := &s.Classes[i]
		basis, matched := c.match(name, values, found)
		if basis == "" {
			continue
		}
		stronger := strength(basis) > strength(best.Basis)
		winsTie := basis == best.Basis && c.Grade > bestGrade
		if stronger || winsTie {
			best.Class = c.ID
			best.Basis = basis
			best.Matched = matched
			bestGrade = c.Grade
		}
	}
	return best
}

// match returns the evidence that a column is of class c, as a value of Label.Basis, and the number of matching values.
// The basis is "" if there is none. found counts the personal numbers in the column's text.
func (c *Class) match(name Name, values []string, found personal.Tally) (basis string, matched int) {
	// Columns lists the words in a column's name that suggest the class.
	nameMatches := c.Columns.OccurIn(name)
	// Form names the built-in format of the class's values, such as a phone number. inText is the number of values in
	// that format that were found anywhere in the column's text.
	inText := found[personal.Kind(c.Form)]
	// Telling means that the values alone can identify the class. Unless lists the words in a name that rule the class
	// out.
	noEvidence := !nameMatches && !c.Telling && inText == 0
	if noEvidence || c.Unless.OccurIn(name) {
		return "", 0
	}
	protectedValues := 0
	for _, v := range values {
		if c.matchesValue(v, nameMatches) {
			matched++
		} else if strings.Contains(v, "**") || LooksHashedOrEncrypted(v) {
			protectedValues++
		}
	}
	// The name alone decides only if the values cannot be checked. An empty column never counts as personal names,
	// because columns called "name" are too common.
	hasNoValueFormat := c.Form == "" && c.compiledPattern == nil
	noValuesToCheck := len(values) == 0 && c.Form != formPersonalName
	majorityMatches := matched*2 > len(values)
	majorityProtected := protectedValues*2 > len(values)
	switch {
	case nameMatches && majorityMatches:
		return ByBoth, matched
	// Without a matching name, at least 80% of the values must match.
	case (c.Telling || inText > 0) && matched >= minValuesWithoutName && matched*5 >= len(values)*4:
		return ByValues, matched
	case inText > 0:
		return InText, inText
	case nameMatches && majorityProtected:
		return Protected, 0
	case nameMatches && (hasNoValueFormat || noValuesToCheck):
		return ByName, 0
	}
	return "", 0
}

func (c *Class) matchesValue(value string, nameMatches bool) bool {
	switch c.Form {
	case "":
		return c.compiledPattern != nil && c.compiledPattern.MatchString(value)
	case formPersonalName:
		return personal.IsName([]byte(value))
	}
	// weak means that the format is too common to count without a matching name.
	kind, weak := personal.Form(value)
	return string(kind) == c.Form && (nameMatches || !weak)
}

// LooksHashedOrEncrypted reports whether a value looks like a hash or a ciphertext: hexadecimal, base64 or crypt(3), of
// 16 bytes or more.
func LooksHashedOrEncrypted(value string) bool {
	const base64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/="
	switch {
	// 24 characters are 16 bytes in padded base64.
	case len(value) < 24:
		return false
	// A crypt(3) hash has the form $id$salt$hash.
	case strings.Count(value, "$") >= 2:
		return true
	// 43 characters are 32 bytes in base64. From this length on, the URL alphabet and missing padding are accepted too.
	case len(value) >= 43:
		return strings.Trim(value, base64+"-_") == ""
	}
	// A shorter value must be padded, and must have more than letters, so that a long word is not mistaken for base64.
	return len(value)%4 == 0 && strings.Trim(value, base64) == "" && strings.ContainsAny(value, "0123456789+/=")
}

// Text labels the UTF-8 text that is written to it, of any length.
type Text struct {
	scheme      *Scheme
	numbers     personal.Counter
	recent      []byte // text not yet searched for phrases, preceded by the tail of the searched text
	phraseFound map[string]bool
}

// NewText returns an empty Text that uses this scheme.
func (s *Scheme) NewText() *Text { return &Text{scheme: s, phraseFound: map[string]bool{}} }

// Write implements io.Writer. It never fails.
func (t *Text) Write(p []byte) (int, error) {
	t.recent = append(t.recent, p...)
	if len(t.recent) >= 32<<10 {
		t.searchPhrases()
		// Keep a tail as long as the longest phrase, because a phrase may continue in the next write.
		t.recent = slices.Delete(t.recent, 0, len(t.recent)-maxPhraseBytes)
	}
	return t.numbers.Write(p)
}

func (t *Text) searchPhrases() {
	for _, c := range t.scheme.Classes {
		if !t.phraseFound[c.ID] &&
			slices.ContainsFunc(c.Phrases, func(p string) bool { return bytes.Contains(t.recent, []byte(p)) }) {
			t.phraseFound[c.ID] = true
		}
	}
}

// Labels ends the text and returns one label for each class that it holds.
func (t *Text) Labels() (labels []Label) {
	t.searchPhrases()
	// Serious reports whether the text holds more than the phone numbers of a few contacts.
	if tally := t.numbers.Tally(); tally.Serious() {
		labels = t.scheme.LabelsOf(tally)
	}
	for _, c := range t.scheme.Classes {
		if t.phraseFound[c.ID] && !slices.ContainsFunc(labels, func(l Label) bool { return l.Class == c.ID }) {
			labels = append(labels, Label{Name: c.ID, Class: c.ID, Basis: InText})
		}
	}
	return labels
}

// LabelsOf returns labels for the kinds of personal numbers that were counted in a text.
func (s *Scheme) LabelsOf(tally personal.Tally) (labels []Label) {
	for _, c := range s.Classes {
		if n := tally[personal.Kind(c.Form)]; n > 0 {
			labels = append(labels, Label{Name: c.ID, Class: c.ID, Basis: InText, Matched: n})
		}
	}
	return labels
}
