package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/archive"
	"fengsui/gmcrypto/identity"
)

// ChildUsage is the archive usage of one child site together with the sites below it. In this file, the site's own
// records count as those of one more child.
type ChildUsage struct {
	Site      identity.Site
	Bytes     uint64
	FairShare uint64 // bytes it may use when the archive is full
	Throttled bool   // its uploads are paused, and its records are evicted next
}

// segmentUsage returns the bytes of each child in a segment, the archive file that holds one run (a range of journal
// records). Segments are immutable, so the result is cached.
func (m *Manager) segmentUsage(ctx context.Context, digest archive.Digest) (map[identity.Site]uint64, error) {
	if cached := m.usageCache[digest]; cached != nil {
		return cached, nil
	}
	segment, err := m.cfg.Archive.Segment(ctx, digest)
	if err != nil {
		return nil, err
	}
	bytesByChild := map[identity.Site]uint64{}
	for origin, bytes := range segment.Shares() {
		bytesByChild[m.cfg.Child(identity.Site(origin))] += bytes
	}
	m.usageCache[digest] = bytesByChild
	return bytesByChild, nil
}

// computeUsage adds each child's usage to the survey s, a periodic snapshot of all runs and the space that they use. A
// segment that cannot be read counts for no child and is not evicted. If a run's segment is about to be replaced by a
// smaller one (Next), the replacement is counted.
func (m *Manager) computeUsage(ctx context.Context, s *survey) error {
	var errs []error
	s.bytesByRun = map[*journal.Run]map[identity.Site]uint64{}
	s.bytesByChild = map[identity.Site]uint64{}
	// Rebuild the cache, so that it forgets the segments that no longer exist.
	oldCache := m.usageCache
	m.usageCache = make(map[archive.Digest]map[identity.Site]uint64, len(oldCache))
	for _, runs := range s.runs {
		for _, r := range runs {
			digest := archive.Digest(r.Segment)
			if r.Next.Exists() {
				digest = archive.Digest(r.Next.Segment)
			}
			if oldCache[digest] != nil {
				m.usageCache[digest] = oldCache[digest]
			}
			bytesByChild, err := m.segmentUsage(ctx, digest)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			s.bytesByRun[r] = bytesByChild
			for site, bytes := range bytesByChild {
				s.bytesByChild[site] += bytes
			}
		}
	}
	return errors.Join(errs...)
}

// fairShare returns the max-min fair share of one child when the archive is full: an equal part of the space, plus a
// part of the space that smaller children leave unused.
func (s *survey) fairShare() (share uint64) {
	// The archive counts as full at evictPercent of its quota. Eviction begins there.
	remainingBytes := s.usage.Quota / 100 * evictPercent
	sizes := make([]uint64, 0, len(s.bytesByChild))
	for _, n := range s.bytesByChild {
		sizes = append(sizes, n)
	}
	slices.Sort(sizes)
	for i, n := range sizes {
		share = remainingBytes / uint64(len(sizes)-i)
		if n > share {
			return share
		}
		remainingBytes -= n
	}
	return share
}

// eviction identifies the records of one child site in one run, a range of journal records that is archived as one
// segment.
type eviction struct {
	run       *journal.Run
	owner     identity.Site
	protected bool // still within the legal retention period
}

// nextEviction selects the records to evict next. Children above their fair share come first, and only then the others.
// Within each group, records without legal protection come first, starting with the largest child.
func (s *survey) nextEviction(now time.Time) *eviction {
	share := s.fairShare()
	var overShare, others []identity.Site
	for site, bytes := range s.bytesByChild {
		if bytes > share {
			overShare = append(overShare, site)
		} else {
			others = append(others, site)
		}
	}
	for _, sites := range [][]identity.Site{overShare, others} {
		slices.SortFunc(sites, func(a, b identity.Site) int {
			return cmp.Or(cmp.Compare(s.bytesByChild[b], s.bytesByChild[a]), cmp.Compare(a, b))
		})
		for _, protected := range []bool{false, true} {
			for _, site := range sites {
				if run := s.firstEvictableRun(now, site, protected); run != nil {
					return &eviction{run: run, owner: site, protected: protected}
				}
			}
		}
	}
	return nil
}

// firstEvictableRun returns the run from which to evict a child's records next. It considers only runs within the legal
// retention period if protected is set, and only the others if not. Runs are tried in the eviction order of their
// record classes. Within a class, those that were delivered to the parent come first, and then the oldest.
func (s *survey) firstEvictableRun(now time.Time, site identity.Site, protected bool) *journal.Run {
	for _, class := range evictableClasses() {
		for _, delivered := range []bool{true, false} {
			i := slices.IndexFunc(s.runs[class], func(r *journal.Run) bool {
				// The law requires history (log) classes to be retained for at least LegalFloor.
				isProtected := class.History() && now.Sub(time.Unix(0, r.Newest)) < journal.LegalFloor
				onlyInArchive := r.Dropped && !r.Expired
				evictable := onlyInArchive && !r.Held && !r.Next.Exists() && s.bytesByRun[r][site] > 0
				isDelivered := r.End() <= s.parentPosition[class]
				return evictable && isProtected == protected && isDelivered == delivered
			})
			if i >= 0 {
				return s.runs[class][i]
			}
		}
	}
	return nil
}

// freeSpace evicts records until the archive is below its limit. A child is throttled first, and its records are
// evicted only if space is still short at the next survey. Every node computes which children to throttle, but only the
// leader evicts.
//
// The loop therefore plans more evictions than it may carry out. projectedBytes is the size that the archive would have
// after all the planned evictions.
func (m *Manager) freeSpace(ctx context.Context, s *survey, now time.Time) (err error) {
	throttled := map[identity.Site]bool{}
	start := time.Now()
	projectedBytes := s.usage.Bytes
	for projectedBytes*100 > s.usage.Quota*evictPercent {
		next := s.nextEviction(now)
		// Legally protected records are evicted only above the higher threshold.
		mayEvictProtected := projectedBytes*100 > s.usage.Quota*evictProtectedPercent
		if next == nil || (next.protected && !mayEvictProtected) {
			break
		}
		bytes := s.bytesByRun[next.run][next.owner]
		soleOwner := len(s.bytesByRun[next.run]) == 1
		// Only children are throttled, never this site itself.
		throttled[next.owner] = next.owner != m.cfg.Site
		// This site's own records are evicted at once, and a child's only if it was already throttled at the last
		// survey. Evictions stop after an error, or once this call has run for idleInterval. The loop still continues
		// without evicting, to find all children to throttle.
		mayEvictNow := next.owner == m.cfg.Site || m.maintenance.throttled[next.owner]
		if err == nil && m.cfg.Jobs.IsLeader() && mayEvictNow && time.Since(start) < idleInterval {
			if err = m.evict(ctx, next, soleOwner); err == nil {
				s.usage.Bytes -= min(bytes, s.usage.Bytes)
			}
			if err == nil && soleOwner {
				next.run.Expired = true
				s.usage.EvictedRecords += next.run.Records
			}
		}
		// Whether or not the records were evicted, leave them out of the further planning.
		s.bytesByRun[next.run] = withoutSite(s.bytesByRun[next.run], next.owner)
		s.bytesByChild[next.owner] -= bytes
		projectedBytes -= min(bytes, projectedBytes)
	}
	m.maintenance.throttled = throttled
	return err
}

// withoutSite returns a copy of bytesByChild that lacks site. The original is shared with the usage cache.
func withoutSite(bytesByChild map[identity.Site]uint64, site identity.Site) map[identity.Site]uint64 {
	rest := make(map[identity.Site]uint64, len(bytesByChild))
	for s, n := range bytesByChild {
		if s != site {
			rest[s] = n
		}
	}
	return rest
}

// evict discards one owner's records from a run. If the run has no other owner, evictRun discards it as a whole.
// Otherwise trim rewrites its segment without those records.
func (m *Manager) evict(ctx context.Context, target *eviction, soleOwner bool) (err error) {
	reason := fmt.Sprintf("the archive of %s is full", m.cfg.Site)
	if !soleOwner || target.owner != m.cfg.Site {
		reason += fmt.Sprintf(" and %s has the most in it", target.owner)
	}
	if target.protected {
		reason += "; the law wanted this kept: T/DSAG 003-2025 §6.2 c"
	}
	if soleOwner {
		err = m.evictRun(ctx, target.run, reason)
	} else {
		err = m.trim(ctx, target.run, target.owner, reason)
	}
	if err != nil {
		return fmt.Errorf("discarding the records of %s in %s: %w", target.owner, runRef(target.run), err)
	}
	m.cfg.Logger.Error("history: records are discarded to free space", "run", runRef(target.run).String(),
		"of", target.owner,
		"reason", reason)
	return nil
}

// listChildUsage lists the usage of each child, the largest first. The caller sets Throttled after freeSpace has run.
func (m *Manager) listChildUsage(s *survey) (list []ChildUsage) {
	limit := s.fairShare()
	for site, bytes := range s.bytesByChild {
		list = append(list, ChildUsage{Site: site, Bytes: bytes, FairShare: limit})
	}
	slices.SortFunc(list, func(a, b ChildUsage) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Site, b.Site))
	})
	return list
}

// ThrottleReason returns why a child must hold back records of a class, or "" if it may send. Alarms and classes that
// are never evicted are always accepted.
func (m *Manager) ThrottleReason(child identity.Site, class wire.Class) string {
	if class == wire.ClassAlarm || !slices.Contains(evictableClasses(), class) {
		return ""
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, usage := range m.stats.Usage.Shares {
		if usage.Site == child && usage.Throttled {
			return fmt.Sprintf("the archive of %s is full: %s has %d MB in it, its share is %d MB. Records wait until room was made, at the cost of older ones of %s",
				m.cfg.Site, child, usage.Bytes>>20, usage.FairShare>>20, child)
		}
	}
	return ""
}
