package records

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// alertClasses are the classes of records that hold alerts: ClassAlarm for the severe ones, and ClassAlert for the
// rest. Each class has its own journal, which is a log of records.
var alertClasses = [...]wire.Class{wire.ClassAlarm, wire.ClassAlert}

// Position is a place in the two alert journals: index 0 is that of the urgent alerts, and index 1 that of the others.
// Each element is the position of the next record to read, starting at 1.
type Position [len(alertClasses)]uint64

// Start returns the position before the first alert.
func Start() Position { return Position{1, 1} }

// errPosition means that a text is not in the format of Position.String.
var errPosition = errors.New("not a position of this site's ledger")

// String encodes the position for the API, and for the checkpoints that are stored as text.
func (p Position) String() string { return fmt.Sprintf("%d.%d", p[0], p[1]) }

// ParsePosition parses the output of String. The input comes from clients, and is untrusted.
func ParsePosition(s string) (p Position, err error) {
	parts := strings.Split(s, ".")
	if len(parts) != len(p) {
		return p, errPosition
	}
	for i, part := range parts {
		// A position starts at 1, and must fit in 62 bits.
		p[i], err = strconv.ParseUint(part, 10, 62)
		if err != nil || p[i] == 0 {
			return Position{}, errPosition
		}
	}
	return p, nil
}

// Later returns the later of two positions in each journal.
func (p Position) Later(other Position) Position {
	return Position{max(p[0], other[0]), max(p[1], other[1])}
}

// CountUntil returns the number of alerts from p up to end. A journal in which p is later counts as none.
func (p Position) CountUntil(end Position) (count uint64) {
	for i, next := range p.Later(Start()) {
		count += max(end[i], next) - next
	}
	return count
}

// AdvancePast advances p past the alert with that number, in that alert's journal only.
func (p *Position) AdvancePast(number uint64) {
	journalIndex, position := number%2, number/2
	p[journalIndex] = position + 1
}

// NumberOf returns the number that identifies a record of a batch among the alerts of this ledger. Its lowest bit is
// the index of the journal, and the other bits are the record's position.
func NumberOf(e *journal.Entry, index int) uint64 {
	return (e.Position+uint64(index))<<1 | uint64(slices.Index(alertClasses[:], e.Class))
}
