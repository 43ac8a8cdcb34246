package event

import "maps"

//go:generate go run ./generate

// Name identifies a field by number. The dictionary (dictionary.yaml) lists the well-known fields. A constant for each
// of them is generated from it, as are the tables names, aliases, kinds and secrets. Event.Name assigns a number to any
// other name, valid only for that event.
type Name uint32

// customName flags a Name that is an offset into its event's text, where a length byte is followed by the name.
const customName Name = 1 << 31

// customNameMax is the maximum length of a name that is not in the dictionary. Longer names are truncated.
const customNameMax = 255

// These tables find a dictionary name by its text and by its alias. Read-only.
var (
	nameByText  = newNameTable(allNames)
	nameByAlias = newNameTable(maps.All(aliases))
)

func allNames(yield func(string, Name) bool) {
	for n := Name(1); int(n) < len(names); n++ {
		if !yield(names[n], n) {
			return
		}
	}
}

// Lookup finds a name in the dictionary.
func Lookup(text string) (Name, bool) {
	return nameByText.find(text)
}

// LookupAlias finds a name by its alias in Windows logs and Sigma rules. For example, "Image" is process.executable.
func LookupAlias(text string) (Name, bool) {
	return nameByAlias.find(text)
}

// String returns the text of a dictionary name. For a name that is specific to one event, use Event.NameOf.
func (n Name) String() string {
	if int(n) < len(names) {
		return names[n]
	}
	return "?"
}

// Known reports whether the name is in the dictionary.
func (n Name) Known() bool { return n != 0 && int(n) < len(names) }

// kind is the value type that the dictionary declares for a name.
type kind struct {
	typ  Type
	list bool
}

// Type returns the value type that the dictionary declares for the name, and whether the field is a list.
func (n Name) Type() (t Type, list bool) {
	if int(n) >= len(kinds) {
		return TypeText, false
	}
	return kinds[n].typ, kinds[n].list
}

// Secret classifies the personal data or credentials that a field contains.
type Secret uint8

// Categories of sensitive data. The values match those of node/infra/privacy.
const (
	SecretNone       Secret = iota
	SecretCredential        // a password or other proof of identity
	SecretPerson            // the name of a person
	SecretAccount           // a login name
	SecretExcerpt           // a piece of the transferred content
)

// Secret returns the field's category of sensitive data in the dictionary.
func (n Name) Secret() Secret {
	if int(n) >= len(secrets) {
		return SecretNone
	}
	return secrets[n]
}

// IsReserved reports whether name is reserved for Fengsui, that is, begins with "fengsui.". Such fields describe an
// event's source and type.
func IsReserved(name string) bool {
	const prefix = "fengsui."
	return len(name) >= len(prefix) && name[:len(prefix)] == prefix
}

// Names returns the size of the dictionary. Every dictionary Name is less than it.
func Names() int { return len(names) }
