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
	GaveWay         // it was deleted to make room
	Flooded         // the same, because its rule or source held more than its share
	Vanished        // something else has deleted it
	NoRoom          // protected files left no room for its level, rule or source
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

// losses remembers the last lossesMax.
type losses struct {
	byID map[[16]byte]loss
	ring [][16]byte
	next int
}

func (l *losses) add(id [16]byte, cause Cause, at time.Time) {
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

// missing says why a file cannot be found.
func (s *Store) missing(id [16]byte) *MissingError {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := &MissingError{Name: Name(id)}
	l, known := s.gaveWay.byID[id]
	if !known {
		l, known = s.notKept.byID[id]
	}
	switch _, listed := s.find(id); {
	case s.begun[id]:
		e.Cause = Recording
	case known:
		e.Cause, e.At = l.cause, time.Unix(0, l.at)
	case listed:
		e.Cause = Vanished
	}
	return e
}

// lose notes that an alert's packets were not kept; called with mu held.
func (s *Store) lose(id [16]byte, cause Cause) {
	s.stats.LastNotKept = s.cfg.Hooks.Now()
	s.notKept.add(id, cause, s.stats.LastNotKept)
	delete(s.begun, id)
}
