package logreader

import (
	"fengsui/capture/event"
)

// readAheadBytes is the size at which a batch of events is handed over. Two batches are in use at a time.
const readAheadBytes = 256 << 10

// readAhead calls read on another goroutine, and passes its events to emit in order, on the caller's. Parsing a log and
// evaluating its events take about equally long, so each gets a core. emit may change the event.
func readAhead(read func(emit func(*event.Event)) error, emit func(*event.Event)) error {
	filled := make(chan *event.Batch)
	var err error
	go func() {
		defer close(filled)
		// The channel has no buffer, so once one batch is received, the receiver has finished with the other.
		current, previous := new(event.Batch), new(event.Batch)
		err = read(func(e *event.Event) {
			current.Add(e)
			if current.Size() >= readAheadBytes {
				filled <- current
				current, previous = previous, current
				current.Reset()
			}
		})
		filled <- current
	}()
	var view, e event.Event
	for batch := range filled {
		for i := range batch.Len() {
			batch.Event(i, &view)
			view.CopyTo(&e)
			emit(&e)
		}
	}
	return err
}
