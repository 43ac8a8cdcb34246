package lwwstore

import (
	"slices"
	"strings"

	"github.com/klauspost/compress/s2"
)

const (
	ownQuotaBytes          = 4 << 30   // for this site, over all collections
	lowerSiteQuotaBytes    = 256 << 20 // for each site below
	withinCountyQuotaBytes = 512 << 20 // for all sites within one county, which could invent a million of them

	countyDigits = 6
	objectBytes  = 64
)

// charge is a change to a quota counter. A limit of 0 means unlimited.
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

// charges returns the counter changes for replacing the row old with r. Either may be nil.
func (s *Store) charges(p itemKey, old, r row) []charge {
	origin, here, collection := string(p.origin), string(s.cfg.Site),
		string(itemKey{p.collection, p.origin, ""}.bytes())
	size := chargedBytes(p, r) - chargedBytes(p, old)
	quota := int64(lowerSiteQuotaBytes)
	digits := countyDigits
	if origin == here {
		quota = ownQuotaBytes
	}
	list := []charge{
		{origin, size, quota},
		{collection + "bytes", size, quota / 4 * 3}, // a full collection leaves space for the others
		{
			collection,
			int64(boolByte(r.live())) - int64(boolByte(old.live())),
			int64(s.optionsOf(p.collection).MaxKeysPerOrigin),
		},
	}
	if strings.HasPrefix(origin, here) { // a county gives each of its own children a separate quota
		digits = len(here) + 2
	}
	if len(origin) > digits {
		list = append(list, charge{"within " + origin[:digits], size, withinCountyQuotaBytes})
	}
	return list
}

func (s *Store) fitsQuotas(t tables, p itemKey, old, r row) bool {
	return !slices.ContainsFunc(s.charges(p, old, r), func(c charge) bool {
		return c.amount > 0 && c.limit > 0 && t.sum([]byte(c.sum))+c.amount > c.limit
	})
}

// estimateMemory estimates the size of a decoded value, as watchers hold it in memory. That is its uncompressed length,
// except for a list of {} or null, where each element becomes a whole struct.
func estimateMemory(packed []byte) int {
	text, _ := s2.Decode(nil, packed) // empty for a tombstone or an undecodable value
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
	length, _ := s2.DecodedLen(packed) // also for a damaged value, because the receiving store relies on this length
	return max(length, objects*objectBytes)
}
