package lwwstore

import (
	"slices"
	"strings"

	"github.com/klauspost/compress/s2"
)

const (
	roomOwn    = 4 << 30   // bytes of this site, over all shelves
	roomBelow  = 256 << 20 // of each site below
	roomWithin = 512 << 20 // of all sites within one county: it could invent a million

	countyDigits = 6
	objectBytes  = 64
)

// charge is a change to a sum that has a bound; 0 is none.
type charge struct {
	sum          string
	amount, most int64
}

func charged(p place, r row) int64 {
	if r == nil {
		return 0
	}
	return int64(max(len(r), r.weight()) + 2*len(p.bytes()))
}

// charges are those for a row that takes another's place. Either may be nil.
func (s *Store) charges(p place, old, r row) []charge {
	origin, here, shelf := string(p.origin), string(s.cfg.Site), string(place{p.shelf, p.origin, ""}.bytes())
	size, room, digits := charged(p, r)-charged(p, old), int64(roomBelow), countyDigits
	if origin == here {
		room = roomOwn
	}
	list := []charge{
		{origin, size, room},
		{shelf + "bytes", size, room / 4 * 3}, // a shelf that runs full leaves room for the others
		{shelf, int64(flag(r.live())) - int64(flag(old.live())), int64(s.kind(p.shelf).Most)},
	}
	if strings.HasPrefix(origin, here) { // a county tells its own children apart
		digits = len(here) + 2
	}
	if len(origin) > digits {
		list = append(list, charge{"within " + origin[:digits], size, roomWithin})
	}
	return list
}

func (s *Store) fits(t tables, p place, old, r row) bool {
	return !slices.ContainsFunc(s.charges(p, old, r), func(c charge) bool { return c.amount > 0 && c.most > 0 && t.sum([]byte(c.sum))+c.amount > c.most })
}

// weigh estimates a value in memory, where watchers keep it. That is its length unpacked, unless it is a list of {} or null: each becomes a whole struct.
func weigh(packed []byte) int {
	text, _ := s2.Decode(nil, packed) // nothing of a deletion, or of what nobody can read
	objects, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case !quoted && (c == '{' || c == 'n' && i > 0 && text[i-1] != ':'):
			objects++
		}
	}
	length, _ := s2.DecodedLen(packed) // also of what is damaged: the next store goes by it
	return max(length, objects*objectBytes)
}
