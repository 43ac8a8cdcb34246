package fsm

import "go.etcd.io/bbolt"

// KindMark is the only command that the state machine handles itself. It changes nothing. Every replica briefly retains
// a read-only view of the state right after the entry, so that the replicas' states can be compared.
const KindMark = 0xFFFF

// Mark is a read-only view of the state right after the entry with the given index. Pages that change while it is open
// cannot be reused, so its receiver must call Sum, exactly once.
type Mark struct {
	Index uint64
	store *store
	tx    *bbolt.Tx
}

// Marks returns a channel that holds the newest mark not yet received.
func (f *FSM) Marks() <-chan *Mark { return f.marks }

// Sum reads the whole state, releases the mark, and returns the digest (see FSM.Hash).
func (m *Mark) Sum() (sum [32]byte, err error) {
	defer m.release()
	err = catchReadFault("reading the state", func() error {
		sum, err = hash(m.tx)
		return err
	})
	return sum, err
}

func (m *Mark) release() {
	_ = m.tx.Rollback() // fails only if the read transaction has already ended
	m.store.release()
}

// publishMark opens a view of the current state and sends it to f.marks. The caller is the applying goroutine, so no
// entry after index has been applied.
func (f *FSM) publishMark(s *store, index uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.current != s { // closing
		return
	}
	tx, err := s.db.Begin(false)
	if err != nil {
		return // skip this mark; a later one serves as well
	}
	f.dropMark()
	s.acquire()
	f.marks <- &Mark{Index: index, store: s, tx: tx}
}

// dropMark releases the unreceived mark, if any. The caller holds f.mu, so no other mark can be added.
func (f *FSM) dropMark() {
	select {
	case m := <-f.marks:
		m.release()
	default:
	}
}
