package database

import "fengsui/capture/flow"

// Progress of one side.
const (
	NotStarted = iota
	Begun      // of the server's side: the answer has begun
	Done
)

// Exchange is how far a request and its answer are. Transactions embed it.
type Exchange struct {
	Requested bool // the request was read whole
	Answering bool // the answer has begun
	Over      bool // both sides are through, or will not come
}

// Progress implements that part of proto.Transaction.
func (e *Exchange) Progress(dir flow.Direction) int {
	switch {
	case e.Over, dir == flow.ToServer && e.Requested:
		return Done
	case dir == flow.ToClient && e.Answering:
		return Begun
	}
	return NotStarted
}

// Complete implements that part of proto.Transaction.
func (e *Exchange) Complete(dir flow.Direction) bool { return e.Progress(dir) == Done }
