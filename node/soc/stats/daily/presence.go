package daily

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
)

const (
	// daysPerBitmap is the number of days that one observation covers.
	daysPerBitmap = 256
	// pastOwner owns the days before a site began to record them. No node has this name.
	pastOwner = "(past)"
)

// Presence records the days on which sites were monitoring. A site knows that of itself, and tells the sites above
// when it reaches them. For a third-party platform, these go by what they have seen of it.
//
// A key is the number of a bitmap and its owner. Each node owns its bitmaps, so that none overwrites another's days.
type Presence struct {
	site     identity.Site
	reported *lwwstore.Collection[[]byte] // owned by the origin's nodes
	seen     *lwwstore.Collection[[]byte] // owned by the sites below
}

// NewPresence returns the record. Call it before the observation store runs.
func NewPresence(observations *lwwstore.Store) *Presence {
	const maxBitmaps = 1000
	return &Presence{
		site: observations.Site(),
		seen: lwwstore.NewCollection[[]byte](observations, lwwstore.Options{Name: "days seen", TTL: Retention}),
		reported: lwwstore.NewCollection[[]byte](observations, lwwstore.Options{
			Name: "days monitored", ReplicateUp: true, MaxKeysPerOrigin: maxBitmaps, TTL: Retention,
		}),
	}
}

func locateBit(day Day) (prefix string, index int, mask byte) {
	n := max(int(day), 0)
	return strconv.Itoa(n/daysPerBitmap) + "/", n % daysPerBitmap / 8, 1 << (n % 8)
}

// RecordOwn notes the days on which a node of this site has received packets or logs.
func (p *Presence) RecordOwn(node string, days ...Day) error {
	return p.setBits(p.reported, node, days)
}

// RecordSeen notes the days on which a site below appeared to be monitoring.
func (p *Presence) RecordSeen(site identity.Site, days ...Day) error {
	return p.setBits(p.seen, site.String(), days)
}

// RecordPast notes the days on which this site ran before it recorded any. Only the first call has an effect.
func (p *Presence) RecordPast(days []Day) error {
	// Day 0 marks that call. It also shows the sites above that this one reports its days, even if it has none.
	prefix, _, _ := locateBit(0)
	if _, found, err := p.reported.Get(p.site, prefix+pastOwner); found || err != nil {
		return err
	}
	return p.setBits(p.reported, pastOwner, append([]Day{0}, days...))
}

// setBits marks the days in the owner's bitmaps, and stores only the changed bitmaps.
func (p *Presence) setBits(bitmaps *lwwstore.Collection[[]byte], owner string, days []Day) error {
	changed := map[string][]byte{}
	for _, day := range days {
		prefix, index, mask := locateBit(day)
		key := prefix + owner
		if bitmap := changed[key]; bitmap != nil {
			bitmap[index] |= mask
			continue
		}
		stored, _, err := bitmaps.Get(p.site, key)
		if err != nil {
			return err
		}
		bitmap := make([]byte, daysPerBitmap/8)
		copy(bitmap, stored)
		bitmap[index] |= mask
		if !bytes.Equal(bitmap, stored) {
			changed[key] = bitmap
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return bitmaps.PutAll(changed)
}

// ListDays reports for each day from first up to end whether a site is known to have been monitoring.
func (p *Presence) ListDays(site identity.Site, first, end Day) (wasMonitoring []bool, _ error) {
	byPrefix := map[string][][]byte{}
	err := p.reported.Each(site, "", func(item lwwstore.Item[[]byte]) bool {
		prefix := item.Key[:strings.IndexByte(item.Key, '/')+1]
		byPrefix[prefix] = append(byPrefix[prefix], item.Value)
		return true
	})
	if err != nil {
		return nil, err
	}
	reportsItself := len(byPrefix) > 0
	for day := first; day < end; day++ {
		prefix, index, mask := locateBit(day)
		if !reportsItself && byPrefix[prefix] == nil {
			seen, _, err := p.seen.Get(p.site, prefix+site.String())
			if err != nil {
				return nil, err
			}
			byPrefix[prefix] = [][]byte{seen}
		}
		isSet := func(bitmap []byte) bool { return index < len(bitmap) && bitmap[index]&mask != 0 }
		wasMonitoring = append(wasMonitoring, slices.ContainsFunc(byPrefix[prefix], isSet))
	}
	return wasMonitoring, nil
}
