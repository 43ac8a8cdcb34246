//go:build !yara

package yara

// Set is a compiled set of rules. Without the yara build tag it is an empty stub.
type Set struct{}

// Compile always returns ErrNotBuilt.
func Compile([]Source) (*Set, []Problem, error) { return nil, nil, ErrNotBuilt }

// Len is the number of rules.
func (s *Set) Len() int { return 0 }

func (s *Set) newScanner() scanner { return noopScanner{} }

// noopScanner never matches.
type noopScanner struct{}

func (noopScanner) scan([]byte) ([]Match, error) { return nil, nil }
