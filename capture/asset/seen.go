package asset

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"
)

// Times and bounds of what is remembered.
const (
	// Young is how long an address counts as new, and how long a new memory only learns.
	Young = 7 * 24 * time.Hour
	// forget is after how long without a sign an address is forgotten when there is no more room.
	forget  = 30 * 24 * time.Hour
	seenMax = 1 << 18
)

// Seen remembers since when addresses of the site have been seen.
type Seen struct {
	mu     sync.RWMutex
	began  int64
	places map[netip.Addr]*sight
	full   uint64 // addresses there was no room for
	swept  time.Time
	limit  int
}

type sight struct{ first, last int64 }

// NewSeen begins to learn.
func NewSeen(now time.Time) *Seen {
	return &Seen{began: now.UnixNano(), places: map[netip.Addr]*sight{}, limit: seenMax}
}

// Limit lowers how many addresses are remembered. Those beyond it that are known already stay until they are forgotten.
func (s *Seen) Limit(addresses int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limit = min(addresses, seenMax)
}

// First returns since when an address has been seen if that is news: not longer ago than Young, and not while everything is new. Else it is zero.
func (s *Seen) First(a netip.Addr, at time.Time) time.Time {
	now := at.UnixNano()
	s.mu.RLock()
	known := s.places[a]
	fresh := known != nil && now-known.last < int64(time.Hour)
	var first int64
	if known != nil {
		first = known.first
	}
	s.mu.RUnlock()
	if !fresh {
		first = s.learn(a, now)
	}
	if first == 0 || first-s.began < int64(Young) || now-first >= int64(Young) {
		return time.Time{}
	}
	return time.Unix(0, first).UTC()
}

func (s *Seen) learn(a netip.Addr, now int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if known := s.places[a]; known != nil {
		known.last = max(known.last, now)
		return known.first
	}
	if len(s.places) >= s.limit && !s.makeRoomLocked(now) {
		s.full++
		return 0
	}
	s.places[a] = &sight{now, now}
	return now
}

// makeRoomLocked forgets who has not been seen for long; it looks at most once an hour.
func (s *Seen) makeRoomLocked(now int64) bool {
	if at := time.Unix(0, now); at.Sub(s.swept) < time.Hour {
		return false
	}
	s.swept = time.Unix(0, now)
	for a, known := range s.places {
		if now-known.last > int64(forget) {
			delete(s.places, a)
		}
	}
	return len(s.places) < s.limit
}

// Stats tells how many addresses are remembered, and for how many there was no room.
func (s *Seen) Stats() (known int, full uint64) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.places), s.full
}

const seenMagic = "FSEEN1\n"

// Encode writes the memory down: when it began, then for each address 16 bytes, first and last.
func (s *Seen) Encode() []byte {
	s.mu.RLock()
	defer s.mu.RUnlock()
	b := binary.BigEndian.AppendUint64([]byte(seenMagic), uint64(s.began))
	for a, known := range s.places {
		raw := a.As16()
		b = binary.BigEndian.AppendUint64(append(b, raw[:]...), uint64(known.first))
		b = binary.BigEndian.AppendUint64(b, uint64(known.last))
	}
	return b
}

var errSeen = errors.New("it is no list of addresses, or cut off")

// DecodeSeen reads what Encode wrote.
func DecodeSeen(b []byte) (*Seen, error) {
	const head, one = len(seenMagic) + 8, 32
	if len(b) < head || string(b[:len(seenMagic)]) != seenMagic || (len(b)-head)%one != 0 || (len(b)-head)/one > seenMax {
		return nil, fmt.Errorf("read since when addresses are known: %w", errSeen)
	}
	s := NewSeen(time.Unix(0, int64(binary.BigEndian.Uint64(b[len(seenMagic):]))))
	for b = b[head:]; len(b) > 0; b = b[one:] {
		s.places[netip.AddrFrom16([16]byte(b)).Unmap()] = &sight{int64(binary.BigEndian.Uint64(b[16:])), int64(binary.BigEndian.Uint64(b[24:]))}
	}
	return s, nil
}
