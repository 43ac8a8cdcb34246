package honeypot

import (
	"slices"
	"time"

	"fengsui/internal/netrange"
	"fengsui/node/infra/limits"
	"fengsui/node/storage/lwwstore"
)

// unlistedSource takes the place of the address in the key of the tally that counts all sources beyond the limit.
const unlistedSource = "unlisted"

// findTally returns the tally that counts a session, with its key. pending holds the tallies that are not stored yet.
func (svc *Service) findTally(se *session, pending map[string]Source) (key string, tally Source) {
	load := func(key string) (Source, bool) {
		if tally, found := pending[key]; found {
			return tally, true
		}
		tally, found, _ := svc.dailySummaries.Get(svc.cfg.Site, key) // a failing store is reported by the write
		return tally, found
	}
	// A tally counts one source on one day. Its key includes the node, so that each key has one writer.
	prefix := dateOf(se.Began) + "/" + svc.cfg.Node + "/"
	tally, found := load(prefix + se.Source)
	if found || svc.mayAddTally(se.Source, svc.dailySummaries.Len()+int64(len(pending))) {
		return prefix + se.Source, tally
	}
	if !se.counted {
		svc.unlistedCount.Add(1)
	}
	tally, _ = load(prefix + unlistedSource)
	return prefix + unlistedSource, tally
}

// mayAddTally reports whether a source gets a tally of its own. The site's own addresses may exceed the limit by half, so
// that scanners cannot hide a compromised host.
func (svc *Service) mayAddTally(source string, count int64) bool {
	if count < svc.maxTallies {
		return true
	}
	_, inside := svc.cfg.LookupAsset(netrange.Parse(source).Addr())
	return inside && count < svc.maxTallies*3/2
}

// deleteReportedTallies frees the tallies of the days that finished reports cover. A few are left to expire, because a
// restored site may have to write a report again.
func (svc *Service) deleteReportedTallies(reportedUntil time.Time) error {
	const keysPerWrite = 2000
	if svc.dailySummaries.Len() < svc.maxTallies/4 {
		return nil
	}
	firstOpenDay := dateOf(reportedUntil)
	var keys []string
	if err := svc.dailySummaries.Each(svc.cfg.Site, "", func(it lwwstore.Item[Source]) bool {
		isReported := it.Key < firstOpenDay
		if isReported {
			keys = append(keys, it.Key)
		}
		return isReported
	}); err != nil {
		return err
	}
	for batch := range slices.Chunk(keys, keysPerWrite) {
		if err := svc.dailySummaries.Delete(batch...); err != nil {
			return err
		}
	}
	return nil
}

// ListLimits returns the usage of the tallies. A loss is a connection that was counted without its source.
func (svc *Service) ListLimits() []limits.Fixed {
	return []limits.Fixed{{Name: "honeypot sources", Used: svc.dailySummaries.Len(), Max: svc.maxTallies, Lost: svc.unlistedCount.Load()}}
}
