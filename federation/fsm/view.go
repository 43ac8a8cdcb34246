package fsm

import (
	"context"
	"fmt"
	"runtime/debug"

	"go.etcd.io/bbolt"
)

// View runs fn on a consistent, read-only state. Data that fn reads is valid only during the call and must be copied to
// be kept. A slow fn delays neither Apply nor a restore, but pages that change in the meantime cannot be reused until
// it returns. fn must not call View or Close.
func (f *FSM) View(fn func(tx *bbolt.Tx) error) error {
	s, err := f.acquireStore()
	if err != nil {
		return err
	}
	defer s.release()
	return catchReadFault("reading the state", func() error { return s.db.View(fn) })
}

// catchReadFault runs read and converts a read fault in the mapped file into an error, so that a bad sector does not
// crash the program. Other panics propagate.
func catchReadFault(step string, read func() error) (err error) {
	// Make a memory fault a recoverable panic, and restore the previous setting on return.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		p := recover()
		if p == nil {
			return
		}
		if _, isFault := p.(interface{ Addr() uintptr }); !isFault {
			panic(p)
		}
		err = fmt.Errorf("%s: %w: %v", step, ErrUnreadable, p)
	}()
	return read()
}

// Applied returns the index and term of the last log entry that has been applied to the state.
func (f *FSM) Applied() (index, term uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.applied.index, f.applied.term
}

// WaitApplied blocks until the log entry with the given index has been applied. It returns an error if ctx ends or the
// state machine stops first.
func (f *FSM) WaitApplied(ctx context.Context, index uint64) error {
	for {
		f.mu.Lock()
		applied := f.applied
		fatal := f.fatal
		failed := f.failed
		advanced := f.watch.advanced
		f.mu.Unlock()
		switch {
		case applied.index >= index:
			return nil
		case fatal != nil:
			return fatal
		}
		select {
		case <-advanced:
		case <-failed: // the state machine has stopped; the next iteration returns the error
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// Stats returns the counters since Open.
func (f *FSM) Stats() Stats {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.stats
}

// Watch returns a channel that is closed when an applied batch has changed the named table, or when a snapshot has been
// restored. A topic is a name that a command attaches to its change of a table. If topic is not "", Watch selects the
// changes with that topic.
//
// The channel signals one change, so call Watch again for the next. To miss nothing, call it before reading the state.
// For a table that the FSM was not opened with, only a restore closes the channel.
func (f *FSM) Watch(table, topic string) <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.watch.channelFor(change{table, topic})
}

// watchers holds the channels to close on a change, guarded by FSM.mu. Watchers of the same table and topic share a
// channel.
type watchers struct {
	advanced chan struct{} // closed and replaced whenever the applied index advances
	// one channel for each watched table or topic; see channelFor for the limit on topics
	changes map[change]chan struct{}
}

func (w *watchers) init() {
	w.advanced = make(chan struct{})
	w.changes = map[change]chan struct{}{}
}

// channelFor returns the channel for c. Once there are topicsMax channels, a new topic gets the channel of its whole
// table.
func (w *watchers) channelFor(c change) <-chan struct{} {
	ch, ok := w.changes[c]
	if !ok && c.topic != "" && len(w.changes) >= topicsMax {
		return w.channelFor(change{table: c.table})
	}
	if !ok {
		ch = make(chan struct{})
		w.changes[c] = ch
	}
	return ch
}

func (w *watchers) notifyApplied() {
	close(w.advanced)
	w.advanced = make(chan struct{})
}

func (w *watchers) notifyChanged(c change) {
	if ch, ok := w.changes[c]; ok {
		close(ch)
		delete(w.changes, c)
	}
}

func (w *watchers) notifyAll() {
	w.notifyApplied()
	for c := range w.changes {
		w.notifyChanged(c)
	}
}
