package fsm

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/federation/ledger"
)

// Table is one domain's part of the state: a bucket and the commands that change it.
//
// Apply must be deterministic. It may depend only on the state and the command, and never on the clock, randomness, map
// order or configuration. It must validate before it writes, because a returned error is a refusal, identical on every
// replica, and means that the command had no effect. If the error has a method Code() uint32, that code reaches the
// caller. The command's body and all data read from tx are valid only during the call; the returned value is copied.
// bbolt's errors about keys and values are refusals too. Disk errors never reach a table.
type Table interface {
	Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error)
}

// Spec declares a table's bucket and command kinds.
type Spec struct {
	Name       string   // the bucket's name; part of the format, never changed
	Kinds      []uint16 // the commands it applies
	MaxVersion uint8    // highest Command.Version its table understands; 0 means 1
	Table      Table
	// Trail builds the audit record of a command from the log. It is called once c has its result, even if c was
	// refused. It returns a second command, which adds the record to this table's audit trail and runs in the same
	// transaction as c, or nil for no record. At most one table may set Trail, and Trail must be as deterministic as
	// Apply.
	Trail func(c *ledger.Command, answer ledger.Result) *ledger.Command
}

// metaBucket holds the state machine's own metadata. No table can have this name.
const metaBucket = "\x00fsm"

// tableInfo describes the table that handles a command kind.
type tableInfo struct {
	name       []byte
	maxVersion uint8
	table      Table
}

// registry maps every known kind to its table. It is read-only after newRegistry.
type registry struct {
	kinds        map[uint16]tableInfo
	names        []string // sorted
	auditCommand func(*ledger.Command, ledger.Result) *ledger.Command
}

// newRegistry checks the specs and reports every mistake at once.
func newRegistry(specs []Spec) (*registry, error) {
	r := &registry{kinds: map[uint16]tableInfo{}}
	seen := map[string]bool{}
	var problems []error
	for _, s := range specs {
		switch {
		case s.Name == "" || strings.HasPrefix(s.Name, "\x00"):
			problems = append(problems,
				fmt.Errorf("table %q: a name is needed, not beginning with a zero byte", s.Name))
		case seen[s.Name]:
			problems = append(problems, fmt.Errorf("table %q: two tables claim this bucket", s.Name))
		case s.Table == nil:
			problems = append(problems, fmt.Errorf("table %q: no table given", s.Name))
		}
		if s.Trail != nil && r.auditCommand != nil {
			problems = append(problems, fmt.Errorf("table %q: another table already records the audit trail", s.Name))
		}
		if s.Trail != nil {
			r.auditCommand = s.Trail
		}
		seen[s.Name] = true
		for _, k := range s.Kinds {
			// KindMark is a no-op command that the state machine handles itself.
			if k == KindMark {
				problems = append(problems, fmt.Errorf("table %q: kind %d belongs to the state machine", s.Name, k))
			}
			if other, taken := r.kinds[k]; taken {
				problems = append(problems,
					fmt.Errorf("table %q: kind %d belongs to table %q already", s.Name, k, other.name))
			}
			r.kinds[k] = tableInfo{name: []byte(s.Name), maxVersion: max(s.MaxVersion, 1), table: s.Table}
		}
	}
	r.names = slices.Sorted(maps.Keys(seen))
	return r, errors.Join(problems...)
}

// check returns an error if this replica cannot apply c.
func (r *registry) check(c *ledger.Command) error {
	info, known := r.kinds[c.Kind]
	switch {
	case c.Kind == KindMark:
		return nil
	case !known:
		return fmt.Errorf("command kind %d version %d: no table of this version of the program applies this kind: install the version the rest of the site runs: %w",
			c.Kind, c.Version, ErrTooNew)
	case c.Version > info.maxVersion:
		return fmt.Errorf("command kind %d version %d: table %q of this version of the program reads up to version %d: install the version the rest of the site runs: %w",
			c.Kind, c.Version, info.name, info.maxVersion, ErrTooNew)
	default:
		return nil
	}
}
