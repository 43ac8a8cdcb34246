package fsm

import "go.etcd.io/bbolt"

// KindMark is the one command of the state machine itself. It changes nothing: every replica
// keeps the state for a moment as it is right after the entry, so that states can be compared.
const KindMark = 0xFFFF

// Mark is the state after the entry with the given index. While it is kept, pages that
// change meanwhile cannot be reused: whoever takes it calls Sum, once.
type Mark struct {
	Index uint64
	store *store
	tx    *bbolt.Tx
}

// Marks gives the newest mark that nobody has taken.
func (f *FSM) Marks() <-chan *Mark { return f.marks }

// Sum reads the whole state, lets go of it, and returns its digest (see FSM.Hash).
func (m *Mark) Sum() (sum [32]byte, err error) {
	defer m.release()
	err = catchReadFault("reading the state", func() error {
		sum, err = hash(m.tx)
		return err
	})
	return sum, err
}

func (m *Mark) release() {
	_ = m.tx.Rollback() // of a read transaction: only fails when it has ended already
	m.store.release()
}

// publishMark keeps the present state. No other entry has been applied since: the caller is who applies.
func (f *FSM) publishMark(s *store, index uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cur != s { // closing
		return
	}
	tx, err := s.db.Begin(false)
	if err != nil {
		return // the next one will do
	}
	f.dropMark()
	s.acquire()
	f.marks <- &Mark{Index: index, store: s, tx: tx}
}

// dropMark lets go of a mark that nobody has taken. f.mu is held, so nobody adds another.
func (f *FSM) dropMark() {
	select {
	case m := <-f.marks:
		m.release()
	default:
	}
}
