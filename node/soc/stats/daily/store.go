package daily

import (
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
)

// Retention is how long totals are kept: five whole years besides the current one.
const Retention = 6 * 366 * 24 * time.Hour

// The three values of a site's day.
const (
	totalsValue  = "totals"
	attacksValue = "attacks"
	groupsValue  = "groups"
)

const (
	maxChunkBytes = 2 << 20 // an observation holds it in base 64
	wholeDay      = 24 * time.Hour
	progressKey   = "progress"
)

// chunk is a part of a value. Only the first of several has the other fields.
type chunk struct {
	Data     []byte `json:"data"`
	More     int    `json:"more,omitempty"`
	Checksum uint32 `json:"checksum,omitempty"`
}

// listBytes is the space that the lists of a day take.
type listBytes struct {
	Attacks int64
	Groups  int64
}

func measureStored(data []byte) int64 { return int64(len(data)) * 4 / 3 }

// store keeps the days and the progress among the site's observations.
type store struct {
	site     identity.Site
	chunks   *lwwstore.Collection[chunk]
	progress *lwwstore.Collection[progress]
}

func newStore(observations *lwwstore.Store) store {
	return store{
		site:     observations.Site(),
		chunks:   lwwstore.NewCollection[chunk](observations, lwwstore.Options{Name: "daily totals", TTL: Retention}),
		progress: lwwstore.NewCollection[progress](observations, lwwstore.Options{Name: "daily totals progress"}),
	}
}

func formatKey(value string, key SiteDay, chunkIndex int) string {
	return value + "/" + key.Day.String() + "/" + key.Site.String() + "/" + strconv.Itoa(chunkIndex)
}

func listKeys(value string, key SiteDay, first *chunk) []string {
	keys := make([]string, 1+first.More)
	for i := range keys {
		keys[i] = formatKey(value, key, i)
	}
	return keys
}

// readValue returns nil if a value is absent, or if this node has only some of its chunks.
func (s *store) readValue(value string, key SiteDay) ([]byte, error) {
	data, err := s.readValues(key, value)
	return data[value], err
}

// readValues is readValue for several values of a day. They come from one transaction, so no save falls between them.
func (s *store) readValues(key SiteDay, values ...string) (map[string][]byte, error) {
	var keys []string
	var chunks map[string]chunk
	// The first chunks name the others. All are read again until they name no further ones.
	for {
		var wanted []string
		for _, value := range values {
			first := chunks[formatKey(value, key, 0)]
			wanted = append(wanted, listKeys(value, key, &first)...)
		}
		if slices.Equal(wanted, keys) {
			break
		}
		keys = wanted
		var err error
		chunks, err = s.chunks.GetAll(s.site, keys)
		if err != nil {
			return nil, err
		}
	}
	data := map[string][]byte{}
	for _, value := range values {
		data[value] = joinChunks(chunks, value, key)
	}
	return data, nil
}

func joinChunks(chunks map[string]chunk, value string, key SiteDay) []byte {
	first := chunks[formatKey(value, key, 0)]
	if first.More == 0 {
		return first.Data
	}
	var data []byte
	for _, k := range listKeys(value, key, &first) {
		data = append(data, chunks[k].Data...)
	}
	if crc32.ChecksumIEEE(data) != first.Checksum {
		return nil
	}
	return data
}

func addChunks(chunks map[string]chunk, value string, key SiteDay, data []byte) {
	parts := slices.Collect(slices.Chunk(data, maxChunkBytes))
	for i, part := range parts {
		c := chunk{Data: part}
		if i == 0 && len(parts) > 1 {
			c.More = len(parts) - 1
			c.Checksum = crc32.ChecksumIEEE(data)
		}
		chunks[formatKey(value, key, i)] = c
	}
}

// loadTally returns a stored day, or an empty one. It leaves space for spare further groups.
func (s *store) loadTally(key SiteDay, spare int) (*tally, error) {
	data, err := s.readValues(key, totalsValue, attacksValue, groupsValue)
	if err != nil {
		return nil, err
	}
	attacks, groups := data[attacksValue], data[groupsValue]
	t := &tally{SiteDay: key, storedBytes: listBytes{Attacks: measureStored(attacks), Groups: measureStored(groups)}}
	if groups != nil {
		t.base, t.groups, err = decodeGroups(groups, spare)
		return t, err
	}
	if data[totalsValue] == nil {
		return t, nil
	}
	t.base, err = decodeTotals(data[totalsValue])
	if err != nil {
		return nil, err
	}
	return t, decodeAttacks(attacks, func(a *Attack) { t.baseAttacks = append(t.baseAttacks, *a) })
}

// loadTotals returns nil for a day without alerts.
func (s *store) loadTotals(key SiteDay) (*Totals, error) {
	data, err := s.readValue(totalsValue, key)
	if data == nil {
		return nil, err
	}
	totals, err := decodeTotals(data)
	if err != nil {
		return nil, err
	}
	return &totals, nil
}

// save writes the days before the progress, so that a failure only makes the next pass read the alerts again.
func (s *store) save(tallies map[SiteDay]*tally, p *progress) error {
	chunks := map[string]chunk{}
	for key, t := range tallies {
		attacks := t.encodeAttacks(wholeDay, key.Site == s.site)
		var groups []byte
		if !t.hasDroppedGroups() {
			groups = encodeGroups(&t.base, t.groups)
		}
		addChunks(chunks, totalsValue, key, encodeTotals(t.sumUp(wholeDay)))
		addChunks(chunks, attacksValue, key, attacks)
		addChunks(chunks, groupsValue, key, groups)
		p.AttackBytes[key.Day] += measureStored(attacks) - t.storedBytes.Attacks
		p.GroupBytes[key.Day] += measureStored(groups) - t.storedBytes.Groups
	}
	if len(chunks) > 0 {
		if err := s.chunks.PutAll(chunks); err != nil {
			return err
		}
	}
	return s.progress.Put(progressKey, *p)
}

// dropOldest deletes one of the lists from the oldest days, until the others fit into limit. It spares the days that
// still get alerts: the last two, and those that are being read back.
func (s *store) dropOldest(value string, sizes map[Day]int64, limit int64, p *progress, now time.Time) (dropped uint64, _ error) {
	maps.DeleteFunc(sizes, func(day Day, _ int64) bool { return day < DayOf(now.Add(-Retention)) })
	var total int64
	for _, day := range slices.Backward(slices.Sorted(maps.Keys(sizes))) {
		total += sizes[day]
		if total <= limit || day >= DayOf(now)-1 || day < p.CountedFrom {
			continue
		}
		if err := s.deleteValues(value, day, p.Sites); err != nil {
			return dropped, err
		}
		delete(sizes, day)
		dropped++
	}
	return dropped, nil
}

func (s *store) deleteValues(value string, day Day, sites []identity.Site) error {
	var keys []string
	for _, site := range sites {
		key := SiteDay{Site: site, Day: day}
		first, found, err := s.chunks.Get(s.site, formatKey(value, key, 0))
		if err != nil {
			return err
		}
		if found {
			keys = append(keys, listKeys(value, key, &first)...)
		}
	}
	return s.chunks.Delete(keys...)
}
