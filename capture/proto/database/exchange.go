package database

import "fengsui/capture/flow"

// Progress of one side.
const (
	NotStarted = iota
	Begun      // server side only: the response has begun
	Done
)

// Exchange tracks the progress of a request and its response. Transactions embed it.
type Exchange struct {
	Requested bool // the request was read completely
	Answering bool // the response has begun
	Over      bool // both sides are complete, or no more data will come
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
