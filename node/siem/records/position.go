package records

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"fengsui/cascade/wire"
)

// alertClasses are the classes of records that hold alerts: ClassAlarm for the severe ones, and ClassAlert for the
// rest. Each class has its own journal, which is a log of records.
var alertClasses = [...]wire.Class{wire.ClassAlarm, wire.ClassAlert}

// cursor is the position to continue from in each alert journal.
type cursor [len(alertClasses)]uint64

// errPosition means that a text is not in the format of cursor.String.
var errPosition = errors.New("not a position of this site's ledger")

// String encodes the cursor for the API.
func (c cursor) String() string { return fmt.Sprintf("%d.%d", c[0], c[1]) }

// parseCursor parses the output of String. The input comes from clients, and is untrusted.
func parseCursor(s string) (c cursor, err error) {
	parts := strings.Split(s, ".")
	if len(parts) != len(c) {
		return c, errPosition
	}
	for i, p := range parts {
		// A position starts at 1, and must fit in 62 bits.
		c[i], err = strconv.ParseUint(p, 10, 62)
		if err != nil || c[i] == 0 {
			return cursor{}, errPosition
		}
	}
	return c, nil
}
