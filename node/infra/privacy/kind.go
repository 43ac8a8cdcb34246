package privacy

import (
	"slices"

	"fengsui/capture/event"
)

// Kind is what something tells.
type Kind uint8

// Kinds. The first four are event.Secret.
const (
	None       Kind = iota
	Credential      // by which somebody proves who they are
	Person          // the name of a person
	Account         // the name somebody logs in with
	Excerpt         // a piece of what was transferred
	Phone           // a mobile number of the mainland
	Identity        // an identity card, GB 11643
	Card            // a bank card
	Email           // what stands before the @ of an address
	numKinds
)

// kindNames are the words of rules, by Kind. Never written.
var kindNames = [numKinds]string{"", "credential", "person", "account", "excerpt", "phone", "identity", "card", "email"}

// String returns the word of a kind.
func (k Kind) String() string { return kindNames[min(k, numKinds-1)] }

// ParseKind finds a kind by its word.
func ParseKind(s string) (Kind, bool) {
	i := slices.Index(kindNames[1:], s)
	return Kind(i + 1), i >= 0
}

// Kinds lists their words.
func Kinds() []string { return slices.Clone(kindNames[1:]) }

// kindOf is what a field tells.
func kindOf(n event.Name) Kind { return Kind(n.Secret()) }

// isRaw tells that a kind is for those alone who may see raw data.
func (k Kind) isRaw() bool { return k == Credential || k == Excerpt }

// RawFields lists the fields that are for those alone who may see raw data: credentials and excerpts of what was transferred.
func RawFields() (list []string) {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if kindOf(n).isRaw() {
			list = append(list, n.String())
		}
	}
	return list
}

// KindsOf returns what fields tell, each kind once.
func KindsOf(fields []string) (list []Kind) {
	for _, name := range fields {
		if n, ok := event.Lookup(name); ok && kindOf(n) != None && !slices.Contains(list, kindOf(n)) {
			list = append(list, kindOf(n))
		}
	}
	return list
}
