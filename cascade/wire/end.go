package wire

import (
	"fmt"
	"sync/atomic"
)

// Endings is how the sessions of one interface end: the peer is told, what was its fault is counted, and this side gets
// one error for its log.
type Endings struct{ malformed, refused atomic.Uint64 }

// Malformed counts sessions ended by a frame that broke a rule.
func (e *Endings) Malformed() uint64 { return e.malformed.Load() }

// Refused counts sessions, and single requests noted with Refuse, that were turned down.
func (e *Endings) Refused() uint64 { return e.refused.Load() }

// Refuse counts one request that was turned down without ending its session.
func (e *Endings) Refuse() { e.refused.Add(1) }

// Garbled counts one request that broke a rule without ending its session.
func (e *Endings) Garbled() { e.malformed.Add(1) }

// End ends a session: say wraps the reason in the interface's own last message. It returns nil for an ordinary end.
func (e *Endings) End(c *Conn, peer fmt.Stringer, err error, wrap func(*Status) Message) error {
	if Ended(err) {
		return nil
	}
	switch CodeOf(err) {
	case CodeMalformed, CodeTooLarge:
		e.malformed.Add(1)
	case CodeInternal, CodeUnavailable: // ours
	default:
		e.refused.Add(1)
	}
	_ = c.Write(wrap(StatusOf(err))) // it may listen no more
	return fmt.Errorf("session of %s: %w", peer, err)
}
