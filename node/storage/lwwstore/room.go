package lwwstore

import (
	"slices"
	"strings"

	"github.com/klauspost/compress/s2"
)

const (
	ownQuotaBytes          = 4 << 30   // bytes of this site, over all shelves
	lowerSiteQuotaBytes    = 256 << 20 // of each site below
	withinCountyQuotaBytes = 512 << 20 // of all sites within one county: it could invent a million

	countyDigits = 6
	objectBytes  = 64
)

// charge is a change to a sum that has a bound; 0 is none.
type charge struct {
	sum           string
	amount, limit int64
}

func chargedBytes(p itemKey, r row) int64 {
	if r == nil {
		return 0
	}
	return int64(max(len(r), r.weight()) + 2*len(p.bytes()))
}

// charges are those for a row that takes another's place. Either may be nil.
func (s *Store) charges(p itemKey, old, r row) []charge {
	origin, here, collection := string(p.origin), string(s.cfg.Site), string(itemKey{p.collection, p.origin, ""}.bytes())
	size, quota, digits := chargedBytes(p, r)-chargedBytes(p, old), int64(lowerSiteQuotaBytes), countyDigits
	if origin == here {
		quota = ownQuotaBytes
	}
	list := []charge{
		{origin, size, quota},
		{collection + "bytes", size, quota / 4 * 3}, // a shelf that runs full leaves room for the others
		{collection, int64(boolByte(r.live())) - int64(boolByte(old.live())), int64(s.optionsOf(p.collection).MaxKeysPerOrigin)},
	}
	if strings.HasPrefix(origin, here) { // a county tells its own children apart
		digits = len(here) + 2
	}
	if len(origin) > digits {
		list = append(list, charge{"within " + origin[:digits], size, withinCountyQuotaBytes})
	}
	return list
}

func (s *Store) fitsQuotas(t tables, p itemKey, old, r row) bool {
	return !slices.ContainsFunc(s.charges(p, old, r), func(c charge) bool { return c.amount > 0 && c.limit > 0 && t.sum([]byte(c.sum))+c.amount > c.limit })
}

// estimateMemory estimates a value in memory, where watchers keep it. That is its length unpacked, unless it is a list of {} or null: each becomes a whole struct.
func estimateMemory(packed []byte) int {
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
