package evidence

import (
	"fmt"
	"io/fs"
	"time"
)

// Cause is why there is no file under a name.
type Cause uint8

// The causes. A store remembers those of the last 32768 files that gave way, and of as many that were not kept, until it is closed.
const (
	Unknown   Cause = iota
	Recording       // it is not written yet
	TooMany         // too many alerts at once
	DiskSlow        // the queue to the disk was full
	DiskError       // the disk refused it
	Evicted         // it was deleted to make room
	Flooded         // the same, because its rule or source held more than its share
	Vanished        // something else has deleted it
	NoSpace         // protected files left no room for its level, rule or source
)

// MissingError is what Open returns for a file that is not there. It wraps fs.ErrNotExist.
type MissingError struct {
	Name  string
	Cause Cause
	At    time.Time // of the loss; zero when it is not known
}

// Error implements error.
func (e *MissingError) Error() string { return fmt.Sprintf("evidence: there is no file %s", e.Name) }

// Unwrap returns fs.ErrNotExist.
func (e *MissingError) Unwrap() error { return fs.ErrNotExist }

const lossesMax = 1 << 15

type loss struct {
	at    int64
	cause Cause
}

// lossLog remembers the last lossesMax.
type lossLog struct {
	byID map[[16]byte]loss
	ring [][16]byte
	next int
}

func (l *lossLog) add(id [16]byte, cause Cause, at time.Time) {
	if l.byID == nil {
		l.byID = map[[16]byte]loss{}
	}
	if len(l.ring) < lossesMax {
		l.ring = append(l.ring, id)
	} else {
		delete(l.byID, l.ring[l.next])
		l.ring[l.next], l.next = id, (l.next+1)%lossesMax
	}
	l.byID[id] = loss{at.UnixNano(), cause}
}

// missingError says why a file cannot be found.
func (s *Store) missingError(id [16]byte) *MissingError {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := &MissingError{Name: Name(id)}
	l, known := s.evicted.byID[id]
	if !known {
		l, known = s.dropped.byID[id]
	}
	switch _, listed := s.find(id); {
	case s.pending[id]:
		e.Cause = Recording
	case known:
		e.Cause, e.At = l.cause, time.Unix(0, l.at)
	case listed:
		e.Cause = Vanished
	}
	return e
}

// recordLoss notes that an alert's packets were not kept; called with mu held.
func (s *Store) recordLoss(id [16]byte, cause Cause) {
	s.stats.LastNotKept = s.cfg.Hooks.Now()
	s.dropped.add(id, cause, s.stats.LastNotKept)
	delete(s.pending, id)
}
