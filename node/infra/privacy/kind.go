package privacy

import (
	"slices"

	"fengsui/capture/event"
)

// Kind is a category of sensitive data.
type Kind uint8

// The kinds. The first four after None have the same values as in event.Secret.
const (
	None       Kind = iota
	Credential      // a password, token or other secret
	Person          // the name of a person
	Account         // a login name
	Excerpt         // an excerpt of transferred content
	Phone           // a mainland China mobile number
	Identity        // an identity card number, GB 11643
	Card            // a bank card number
	Email           // the part of a mail address before the @
	numKinds
)

// kindNames holds the name of each Kind in rules. It is read-only.
var kindNames = [numKinds]string{"", "credential", "person", "account", "excerpt", "phone", "identity", "card", "email"}

// String returns the kind's name.
func (k Kind) String() string { return kindNames[min(k, numKinds-1)] }

// ParseKind returns the kind with the given name.
func ParseKind(s string) (Kind, bool) {
	i := slices.Index(kindNames[1:], s)
	return Kind(i + 1), i >= 0
}

// Kinds lists the names of all kinds.
func Kinds() []string { return slices.Clone(kindNames[1:]) }

// kindOf returns the kind of data that a field holds.
func kindOf(n event.Name) Kind { return Kind(n.Secret()) }

// isRaw reports whether seeing this kind requires the right to see raw data.
func (k Kind) isRaw() bool { return k == Credential || k == Excerpt }

// RawFields lists the fields that require the right to see raw data: credentials and excerpts of transferred content.
func RawFields() (list []string) {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if kindOf(n).isRaw() {
			list = append(list, n.String())
		}
	}
	return list
}

// KindsOf returns the kinds of the given fields, without duplicates.
func KindsOf(fields []string) (list []Kind) {
	for _, name := range fields {
		if n, ok := event.Lookup(name); ok && kindOf(n) != None && !slices.Contains(list, kindOf(n)) {
			list = append(list, kindOf(n))
		}
	}
	return list
}
