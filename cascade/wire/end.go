package wire

import (
	"fmt"
	"sync/atomic"
)

// Endings ends the sessions of one of the four interfaces between sites: register, upload, issue or query. It sends the
// peer a final status, and counts the failures that the peer caused.
type Endings struct{ malformed, refused atomic.Uint64 }

// Malformed returns the number of sessions ended by an invalid or oversized frame, plus the single requests counted by
// CountMalformed.
func (e *Endings) Malformed() uint64 { return e.malformed.Load() }

// Refused returns the number of refused sessions, plus the single requests counted by CountRefused.
func (e *Endings) Refused() uint64 { return e.refused.Load() }

// CountRefused counts one request that was refused without ending its session.
func (e *Endings) CountRefused() { e.refused.Add(1) }

// CountMalformed counts one malformed request that did not end its session.
func (e *Endings) CountMalformed() { e.malformed.Add(1) }

// End ends a session because of err. It sends the peer a status that describes err, and returns an error for the local
// log. wrap puts the status into the message type of the interface. If err means that either side closed the stream
// normally, End sends nothing and returns nil.
func (e *Endings) End(c *Conn, peer fmt.Stringer, err error, wrap func(*Status) Message) error {
	if Ended(err) {
		return nil
	}
	switch CodeOf(err) {
	case CodeMalformed, CodeTooLarge:
		e.malformed.Add(1)
	case CodeInternal, CodeUnavailable: // not caused by the peer, so not counted
	default:
		e.refused.Add(1)
	}
	_ = c.Write(wrap(StatusOf(err))) // the peer may no longer be listening
	return fmt.Errorf("session of %s: %w", peer, err)
}
