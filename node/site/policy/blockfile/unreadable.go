package blockfile

import (
	"errors"
	"strings"

	"fengsui/internal/lazyregexp"
)

// bareEntry matches an entry, mistyped or not, that has no words beside it.
var bareEntry = lazyregexp.New(`^[\w:./*~-]+$`)

// ambiguousError marks a line that casts doubt on the other lines too, such as a label that they may stand under.
type ambiguousError struct{ error }

// refuseLine leaves out a line or a cell that cannot be read. It refuses the file instead if the text suggests that some
// of its addresses are not to be blocked.
func (l *listBuilder) refuseLine(place, text string, err error) {
	hasWarning := doNotBlockWords.MatchString(text) || victimWords.MatchString(text) || destinationWords.MatchString(text)
	switch {
	case hasWarning || errors.As(err, new(ambiguousError)):
		l.AddError(place, "%v", err)
	case len(addressLike.FindAllString(text, 2)) > 1:
		l.RefuseRow(place, "all of %.80q is left out: %v", text, err)
	default:
		l.RefuseRow(place, "%v", err)
	}
}

// mayBePair reports whether a line may have two columns of addresses, of which one may be the victims'.
func mayBePair(line string) bool {
	return len(addressLike.FindAllString(line, 3)) == 2 && !strings.Contains(line, "、")
}

// dropUnreadableEntries refuses the mistyped entries of an enumeration, and returns the others. Any other text is returned
// as it is, because its words may belong to several entries.
func (l *listBuilder) dropUnreadableEntries(place, text string) string {
	var kept []string
	var errs []error
	for line := range strings.Lines(text) {
		for entry := range strings.FieldsFuncSeq(normalizeLine(line), func(r rune) bool { return strings.ContainsRune("、,;。", r) }) {
			entry = strings.TrimLeft(entry, " ")
			if !bareEntry.MatchString(entry) || !addressLike.MatchString(entry) {
				return text
			}
			if _, err := parseLine(entry); err != nil {
				errs = append(errs, err)
			} else {
				kept = append(kept, entry)
			}
		}
	}
	if len(kept) == 0 {
		return text
	}
	for _, err := range errs {
		l.refuseLine(place, "", err)
	}
	return strings.Join(kept, "、")
}
