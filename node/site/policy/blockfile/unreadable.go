package blockfile

import (
	"errors"
	"strings"

	"fengsui/internal/lazyregexp"
)

// bareEntry matches an entry, mistyped or not, that has no words beside it.
var bareEntry = lazyregexp.New(`^[\w:][\w:./*~-]*$`)

// wrongDots matches an IPv4 address that was typed with commas or spaces for its dots.
var wrongDots = lazyregexp.New(`^\d{1,3}(?:[., ]+\d{1,3}){3}$`)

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

// splitEnumeration returns the words of a normalized line, without its list number and a label such as 攻击IP.
func splitEnumeration(line string) []string {
	line = line[len(listMarker.FindString(line)):]
	label, rest, hasColon := strings.Cut(line, ":")
	mayStartAddress := strings.Trim(label, "0123456789abcdefABCDEF.") == ""
	if hasColon && !mayStartAddress && labelPattern.MatchString(label) && !addressLike.MatchString(label) {
		line = rest
	}
	return strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune("、,;。 ", r) })
}

// dropUnreadableEntries refuses the mistyped entries of an enumeration, and returns the others. Any other text is returned
// as it is, because its words may belong to several entries.
func (l *listBuilder) dropUnreadableEntries(place, text string) string {
	if strings.Contains(text, " ;") { // This may begin a comment.
		return text
	}
	var kept []string
	var errs []error
	for line := range strings.Lines(text) {
		for _, entry := range splitEnumeration(normalizeLine(line)) {
			mayBeMask := strings.HasPrefix(entry, "255.") || strings.HasPrefix(entry, "0.")
			if mayBeMask || !bareEntry.MatchString(entry) || !addressLike.MatchString(entry) {
				return text
			}
			if _, err := parseLine(entry); err != nil {
				errs = append(errs, err)
			} else {
				kept = append(kept, entry)
			}
		}
	}
	if len(kept) == 0 || len(errs) == 0 {
		return text
	}
	for _, err := range errs {
		l.refuseLine(place, "", err)
	}
	return strings.Join(kept, "、")
}
