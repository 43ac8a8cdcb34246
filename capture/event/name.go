package event

//go:generate go run ./generate

// Name is the name of a field, as a number. Constants of this package name the fields of the dictionary; Event.Name gives a number to any
// other name, good for that event alone.
type Name uint32

// customName marks a number that is a place in its event's text: one byte of length, then the name.
const customName Name = 1 << 31

// customNameMax is the longest name that is no constant; what is longer is cut.
const customNameMax = 255

// nameByText are the numbers of the dictionary's names by their text. Never written.
var nameByText = func() map[string]Name {
	m := make(map[string]Name, len(names))
	for n, text := range names[1:] {
		m[text] = Name(n + 1)
	}
	return m
}()

// Lookup finds a name of the dictionary.
func Lookup(text string) (Name, bool) {
	n, ok := nameByText[text]
	return n, ok
}

// LookupAlias finds a name by what Windows and Sigma rules call it: "Image" is process.executable.
func LookupAlias(text string) (Name, bool) {
	n, ok := aliases[text]
	return n, ok
}

// String returns a name of the dictionary. Names of one event are told by Event.NameOf.
func (n Name) String() string {
	if int(n) < len(names) {
		return names[n]
	}
	return "?"
}

// Known tells that the name is one of the dictionary.
func (n Name) Known() bool { return n != 0 && int(n) < len(names) }

// kind is what the dictionary says of a name's values.
type kind struct {
	typ  Type
	list bool
}

// Type returns the type of the values that the dictionary wants under this name, and whether they form a list.
func (n Name) Type() (t Type, list bool) {
	if int(n) >= len(kinds) {
		return TypeText, false
	}
	return kinds[n].typ, kinds[n].list
}

// Secret is what a field tells of people, or of how they log in.
type Secret uint8

// Secrets. The numbers are those of node/infra/privacy.
const (
	SecretNone       Secret = iota
	SecretCredential        // by which somebody proves who they are
	SecretPerson            // the name of a person
	SecretAccount           // the name somebody logs in with
	SecretExcerpt           // a piece of what was transferred
)

// Secret returns what the dictionary says of the field.
func (n Name) Secret() Secret {
	if int(n) >= len(secrets) {
		return SecretNone
	}
	return secrets[n]
}

// Ours tells that only we write fields of that name: where an event came from, and what it is.
func Ours(name string) bool {
	const prefix = "fengsui."
	return len(name) >= len(prefix) && name[:len(prefix)] == prefix
}

// Names is how many names the dictionary has: all are below it.
func Names() int { return len(names) }
