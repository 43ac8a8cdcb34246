// Package feed is the contract between package ferry and the protocols whose frames it carries.
//
// A feed is a log whose positions only grow, such as the journal of one class of records. A part is a range of a feed,
// in the frames of the protocol that owns it.
package feed

import (
	"context"
	"errors"
	"fmt"
	"io"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Feed describes a log that a site sends to a neighbour.
type Feed struct {
	Name  string // tells the feeds of one Source apart; may be empty
	Log   string // identifies the numbering: if it changes, the feed is sent again from Floor
	Floor uint64 // the neighbour needs nothing up to this position; read only when the feed is new
	End   uint64 // the newest position
}

// Part holds everything that a neighbour needs of the positions First to Last. Data is empty if that is nothing.
type Part struct {
	First, Last uint64
	Data        []byte
}

// ErrLater means that a part is in order, but cannot be stored now. Its file is kept and tried again.
var ErrLater = errors.New("it has to wait")

// Classify wraps ErrLater around an error, unless it says that the data is at fault and a retry cannot succeed.
func Classify(err error) error {
	if err == nil || errors.Is(err, ErrLater) {
		return err
	}
	switch code := wire.CodeOf(err); {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return err
	case code == wire.CodeInternal, code == wire.CodeUnavailable, code == wire.CodeBusy, code == wire.CodeDeadline:
		return fmt.Errorf("%w: %w", ErrLater, err)
	}
	return err
}

// Source reads and applies the feeds of one protocol.
type Source interface {
	// Feeds lists the feeds for a neighbour. wasSent reports whether anything of a feed has ever been written for it.
	Feeds(to identity.Site, wasSent func(name string) bool) ([]Feed, error)
	// Read returns a part that begins at or before first, and ends at or after it. It need not go beyond last.
	Read(ctx context.Context, to identity.Site, name string, first, last uint64) (Part, error)
	// Apply verifies and stores a part's data. It must be idempotent, and accept parts in any order.
	Apply(ctx context.Context, from identity.Peer, name string, data []byte) error
}

// Confirmer is a Source that must know how far a neighbour has a feed, for example to delete old entries.
type Confirmer interface {
	Confirm(ctx context.Context, to identity.Site, name string, through uint64) error
}

// Period is the time after From, up to Until, in Unix nanoseconds.
type Period struct {
	From  int64 `json:"from"`
	Until int64 `json:"until"`
}

// Contains reports whether a time is in the period.
func (p Period) Contains(at int64) bool { return p.From < at && at <= p.Until }

// Returner is a Source that can hand back what a neighbour has sent, and then lost by going back in time.
type Returner interface {
	// SelectLost returns the source of what the neighbour made in a period, by its own clock.
	SelectLost(Period) Source
}
