package uservalue

import (
	"flag"
	"time"
)

// Flag is a command-line flag of a [Kind]. It normalizes each text before the flag's own value reads it.
type Flag struct {
	flag.Value
	Kind  Kind
	Typed string // the last text, as it was typed
}

// SetKind gives declared flags a kind.
func SetKind(set *flag.FlagSet, kind Kind, names ...string) {
	for _, name := range names {
		declared := set.Lookup(name)
		declared.Value = &Flag{Value: declared.Value, Kind: kind}
	}
}

// Set implements [flag.Value].
func (f *Flag) Set(text string) error {
	normalized, err := f.Kind.Normalize(text, time.Now())
	if err != nil {
		return err
	}
	f.Typed = text
	return f.Value.Set(normalized)
}

// Type returns the name of the flag's kind.
func (f *Flag) Type() string { return string(f.Kind) }
