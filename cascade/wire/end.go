package wire

import (
	"fmt"
	"sync/atomic"
)

// Endings ends the sessions of one interface. It notifies the peer, counts the failures that the peer caused, and
// returns one error for the local log.
type Endings struct{ malformed, refused atomic.Uint64 }

// Malformed counts sessions ended by a frame that broke a rule.
func (e *Endings) Malformed() uint64 { return e.malformed.Load() }

// Refused returns the number of refused sessions, plus the single requests counted by CountRefused.
func (e *Endings) Refused() uint64 { return e.refused.Load() }

// CountRefused counts one request that was refused without ending its session.
func (e *Endings) CountRefused() { e.refused.Add(1) }

// CountMalformed counts one malformed request that did not end its session.
func (e *Endings) CountMalformed() { e.malformed.Add(1) }

// End ends a session because of err. wrap builds the interface's final message from the status. End returns nil for a
// normal end.
func (e *Endings) End(c *Conn, peer fmt.Stringer, err error, wrap func(*Status) Message) error {
	if Ended(err) {
		return nil
	}
	switch CodeOf(err) {
	case CodeMalformed, CodeTooLarge:
		e.malformed.Add(1)
	case CodeInternal, CodeUnavailable: // our fault, so not counted
	default:
		e.refused.Add(1)
	}
	_ = c.Write(wrap(StatusOf(err))) // the peer may no longer be listening
	return fmt.Errorf("session of %s: %w", peer, err)
}
