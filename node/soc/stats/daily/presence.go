package daily

import (
	"bytes"
	"fmt"
	"strconv"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
)

// daysPerBitmap is the number of days that one observation covers.
const daysPerBitmap = 256

// Presence records the days on which sites were running. A site knows that of itself, and tells the sites above when
// it reaches them. These also note when it is online, which is all that they learn from an earlier release.
type Presence struct {
	site     identity.Site
	seen     *lwwstore.Collection[[]byte] // by site and number of the bitmap
	reported *lwwstore.Collection[[]byte] // the origin's own bitmaps
}

// NewPresence returns the record. Call it before the observation store runs.
func NewPresence(observations *lwwstore.Store) *Presence {
	const maxBitmaps = 100
	return &Presence{
		site: observations.Site(),
		seen: lwwstore.NewCollection[[]byte](observations, lwwstore.Options{Name: "days seen", TTL: Retention}),
		reported: lwwstore.NewCollection[[]byte](observations, lwwstore.Options{
			Name: "days in service", ReplicateUp: true, MaxKeysPerOrigin: maxBitmaps, TTL: Retention,
		}),
	}
}

func locateBit(d SiteDay) (key string, index int, mask byte) {
	day := max(int(d.Day), 0)
	return d.Site.String() + "/" + strconv.Itoa(day/daysPerBitmap), day % daysPerBitmap / 8, 1 << (day % 8)
}

// Record notes that sites were running on some days. It writes only what is new.
func (p *Presence) Record(days []SiteDay) error {
	var own []SiteDay
	for _, d := range days {
		if d.Site == p.site {
			own = append(own, d)
		}
	}
	err := p.setBits(p.seen, days)
	if err == nil {
		err = p.setBits(p.reported, own)
	}
	if err != nil {
		return fmt.Errorf("update the daily totals: %w", err)
	}
	return nil
}

func (p *Presence) setBits(bitmaps *lwwstore.Collection[[]byte], days []SiteDay) error {
	changed := map[string][]byte{}
	for _, d := range days {
		key, index, mask := locateBit(d)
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

// ListDays reports for each day from first up to end whether a site is known to have run.
func (p *Presence) ListDays(site identity.Site, first, end Day) (wasRunning []bool, err error) {
	var loadedKey string
	var seen, reported []byte
	for day := first; day < end; day++ {
		key, index, mask := locateBit(SiteDay{Site: site, Day: day})
		if key != loadedKey {
			loadedKey = key
			seen, _, err = p.seen.Get(p.site, key)
			// After a restore, the parent hands back days whose alerts this site no longer has.
			if err == nil && site != p.site {
				reported, _, err = p.reported.Get(site, key)
			}
			if err != nil {
				return nil, err
			}
		}
		isSet := func(bitmap []byte) bool { return index < len(bitmap) && bitmap[index]&mask != 0 }
		wasRunning = append(wasRunning, isSet(seen) || isSet(reported))
	}
	return wasRunning, nil
}
