package proto

import (
	"time"

	"fengsui/capture/budget"
	"fengsui/capture/event"
	"fengsui/capture/file"
	"fengsui/capture/flow"
)

// Transaction is one exchange of an application protocol: an HTTP request with its response, a DNS query or answer, a
// TLS handshake. The concrete types (http.Transaction, dns.Transaction, tls.Transaction) export the data that
// rules match. An inspector, such as the rule engine, reaches it with a type switch.
type Transaction interface {
	Protocol() string // the protocol's name in the rule language
	ID() uint64       // counts from 0 within the flow
	// Progress says how far one side is. The numbers are constants of the concrete package and only grow.
	Progress(dir flow.Direction) int
	// Complete reports whether a side can make no further progress.
	Complete(dir flow.Direction) bool
	// Event fills e (already Reset by the caller, addresses set) with the transaction's fields.
	Event(e *event.Event)
	Base() *State
}

// FileCarrier is a transaction that carries files. The list of a direction only grows, until the transaction is over.
type FileCarrier interface {
	Files(dir flow.Direction) []*file.File
}

// State holds the fields common to all transactions, which embed it.
type State struct {
	TxID  uint64
	Begun time.Time // packet time of its first byte
	// Ext holds the inspector's own state for this transaction between calls. It is initially nil.
	Ext any
	// Anomalies lists the protocol anomalies seen so far, each once. The names are those of app-layer-event without the
	// protocol prefix, such as "invalid_response_chunk_len".
	Anomalies []string
	// OneSide is set when the transaction has only one direction, as a DNS message does. The other side never advances.
	OneSide bool
	Only    flow.Direction // the transaction's direction, if OneSide is set
	// Revised is set for a side whose final data has been extended, as HTTP headers are by a trailer. The inspector
	// examines the side again and clears the flag.
	Revised [2]bool

	live    *Live     // the flow's list of unfinished transactions, with its memory account; may be nil
	seen    [2]uint32 // by direction: the value of changes at the last TakeChange
	changes [2]uint32 // by direction: number of calls of Touch
	logged  bool
	held    int // bytes charged by Hold
}

// ID implements Transaction.
func (s *State) ID() uint64 { return s.TxID }

// Base implements Transaction.
func (s *State) Base() *State { return s }

// Touch records that a side has advanced (progress or more body), so that inspectors will be called.
func (s *State) Touch(dir flow.Direction) {
	s.changes[dir]++
	if s.live != nil {
		s.live.Changed[dir] = true
	}
}

// TouchBoth is [State.Touch] for both sides.
func (s *State) TouchBoth() {
	s.Touch(flow.ToServer)
	s.Touch(flow.ToClient)
}

// SetOneSide says that the transaction has only the direction dir.
func (s *State) SetOneSide(dir flow.Direction) { s.OneSide, s.Only = true, dir }

// TakeChange reports whether a side has advanced since the last call. The pipeline calls it before the inspectors.
func (s *State) TakeChange(dir flow.Direction) bool {
	if s.changes[dir] == s.seen[dir] {
		return false
	}
	s.seen[dir] = s.changes[dir]
	return true
}

// Hold records that the transaction keeps n more bytes, and charges them to the flow's memory account.
func (s *State) Hold(n int) {
	if s.live != nil {
		s.held += n
		s.live.Account.Take(budget.Messages, n)
	}
}

// Held returns the bytes charged by Hold.
func (s *State) Held() int { return s.held }

// Free gives the bytes charged by Hold back to the flow's memory account. Call it when the transaction has finished.
func (s *State) Free() {
	if s.live != nil {
		s.live.Account.Give(budget.Messages, s.held)
		s.held = 0
	}
}

// TakeLog reports whether the transaction's event is still to be logged. It returns true only on the first call.
func (s *State) TakeLog() bool {
	was := s.logged
	s.logged = true
	return !was
}

// Anomaly adds an anomaly unless it is already listed.
func (s *State) Anomaly(name string) {
	for _, a := range s.Anomalies {
		if a == name {
			return
		}
	}
	s.Anomalies = append(s.Anomalies, name)
}

// Changed reports whether a side has advanced since the last TakeChange.
func (s *State) Changed(dir flow.Direction) bool { return s.changes[dir] != s.seen[dir] }

// Pending reports whether either side has advanced and has not been inspected yet.
func (s *State) Pending() bool { return s.Changed(flow.ToServer) || s.Changed(flow.ToClient) }

// IsFinished reports whether both directions are complete and inspected. The pipeline then releases the transaction
// after the current packet.
func IsFinished(tx Transaction) bool {
	base := tx.Base()
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		if base.OneSide && dir != base.Only {
			continue
		}
		if !tx.Complete(dir) || base.Changed(dir) {
			return false
		}
	}
	return true
}
