package evidence

import "time"

const (
	// openGroupTTL is how long an alert group counts as open if no analyst closes it. Groups do not close
	// automatically, so their protected evidence files would otherwise occupy the store forever.
	openGroupTTL = 30 * 24 * time.Hour
	// reserveDivisor sets the reserve: unprotected files must leave 1/reserveDivisor of the store free. The reserve is
	// needed because an incident or a reopened group can make all of those files protected at once.
	reserveDivisor = 8
)

// groupLevel identifies the evidence files of one alert group at one severity level. The first such file of an open
// group is protected from eviction. Levels are kept apart because the alert for a successful attack is more severe than
// those for the attempts before it, and needs its own evidence.
type groupLevel struct {
	group uint64
	level Level
}

// groupLevel returns the group and level of the alert that caused a file. The effective level is Medium if the alert's
// level is unknown, and is never less severe than Low.
func (o origin) groupLevel() groupLevel { return groupLevel{o.group, o.level.effective()} }

// protectedBudget tracks the space used by protected files. These are normally never evicted, so a new one is admitted
// only if it leaves space for others.
//
// The cost of a file is its size in bytes, but at least minCost, which is the byte limit divided by the file limit. One
// budget thus enforces both limits.
type protectedBudget struct {
	total, minCost int64 // the store's limit in bytes, and the minimum cost of a file
	used           int64
	files          int
	// reserveOverrun considers only the protected first files of open groups at the levels Low and Medium. It is their
	// total cost minus the space outside the reserve. While it is positive, even protected files are evicted. That
	// happens only in unusual cases, such as after the limits were lowered.
	reserveOverrun int64
	// usedByHolder is the cost charged to each holder. A holder is one rule or one traffic source, at one level.
	usedByHolder map[holder]int64
	firstFiles   map[groupLevel][16]byte // ID of the first file of each open group and level
	incidents    map[uint64]bool         // the alert groups that belong to an incident
}

func (b *protectedBudget) cost(blocks uint32) int64 { return max(int64(blocks)*blockBytes, b.minCost) }

// isProtected reports whether a stored or new file is protected from eviction: it belongs to an incident, or is the
// first file of its alert group at its level.
func (b *protectedBudget) isProtected(f *fileInfo) bool {
	if f.incident || b.incidents[f.group] {
		return true
	}
	first, hasFirst := b.firstFiles[f.groupLevel()]
	isFirst := !hasFirst || first == f.id
	// Group 0 means that the file belongs to no alert group.
	return f.group != 0 && isFirst
}

// add charges the size of a protected file, or its growth, to the budget. It also charges the file's two holders, which
// are the rule and the source of its alert. A holder with a zero hash is unknown, and is not charged.
func (b *protectedBudget) add(f *fileInfo, cost int64) {
	b.used += cost
	b.firstFiles[f.groupLevel()] = f.id
	for _, h := range [...]holder{f.ruleHolder(), f.sourceHolder()} {
		if h.hash != 0 {
			b.usedByHolder[h] += cost
		}
	}
}

// admits reports whether a file may use cost more bytes. The share of a rule or source shrinks with the free space, so
// a flood cannot use all of it.
func (b *protectedBudget) admits(f *fileInfo, cost int64) bool {
	if !b.isProtected(f) {
		// An unprotected file must fit beside the protected ones. It may use neither the reserve nor the slack, which
		// is the extra space that each round of eviction frees. If there are no protected files, it is always admitted.
		available := b.total - b.total/reserveDivisor - b.total/slackDivisor
		return b.used == 0 || b.used+cost <= available
	}
	// Each level has a limit, in sixteenths of the store, that all protected files together must stay within. The space
	// left under that limit must also be at least twice the usage of the file's rule, and four times the usage of its
	// source.
	sixteenths := [...]int64{Critical: 16, High: 15, Medium: 12, Low: 8}[f.level.effective()]
	levelLimit := b.total - b.total/16*(16-sixteenths)
	free := levelLimit - b.used - cost
	return free >= max(2*b.usedByHolder[f.ruleHolder()], 4*b.usedByHolder[f.sourceHolder()])
}

// recomputeBudget recounts the protected files, which change as groups are closed, reopened or expire. It returns the
// ranking that it used, which classifies each file for eviction. s.dirMu must be held.
func (s *Store) recomputeBudget() *ranking {
	// s.decisions lists the groups that analysts have closed or made part of an incident. ExpiryNow returns the time
	// against which openGroupTTL is checked.
	ranks := newRanking(s.files, s.cfg.BytesMax, s.cfg.FilesMax, s.decisions, s.cfg.Hooks.ExpiryNow())
	s.budget = protectedBudget{
		total:        ranks.bytesMax,
		minCost:      ranks.minCost,
		usedByHolder: map[holder]int64{},
		firstFiles:   map[groupLevel][16]byte{},
		incidents:    hashSet(s.decisions.Incidents),
	}
	// If minCost exceeds one block, the limit on the number of files can be reached first. The total is then the cost
	// of that many files. It can be less than BytesMax, because minCost is rounded down.
	if ranks.minCost > blockBytes {
		s.budget.total = ranks.minCost * int64(s.cfg.FilesMax)
	}
	// Start reserveOverrun at minus the space outside the reserve. The loop adds the cost of the files that it
	// considers.
	s.budget.reserveOverrun = ranks.bytesMax/reserveDivisor - ranks.bytesMax
	// A file's role combines the state of its group (closed, open or incident) with its position in that group.
	for i, fileRole := range ranks.roles {
		if fileRole == firstOfOpen && s.files[i].level.effective() >= Medium { // Medium or Low; higher is less severe
			s.budget.reserveOverrun += ranks.cost(int32(i))
		}
		if fileRole.protected() {
			s.budget.add(&s.files[i], ranks.cost(int32(i)))
			s.budget.files++
		}
	}
	return ranks
}

// admit reports whether a queued file may be written. An earlier version of the file may exist, written while its
// packets were still being collected. Only the growth is then charged, and the earlier version stays if the growth is
// refused. s.dirMu must be held.
func (s *Store) admit(j *job) bool {
	size := int64(len(j.data))
	if s.cfg.Vault != nil {
		size += size/1024 + 256 // upper bound on the encryption overhead
	}
	cost := s.budget.cost(blocksOf(size))
	index, exists := s.find(j.id)
	if exists {
		cost -= s.budget.cost(s.files[index].blocks)
		if cost <= 0 {
			return true
		}
	}
	admitted := s.budget.admits(&j.fileInfo, cost)
	// Before other files are evicted for this one, check again with the latest triage decisions.
	if admitted && s.needsEviction(1, size) {
		_ = s.refreshDecisions() // the last known decisions apply, and the periodic Store.Review reports the error
		s.recomputeBudget()
		admitted = s.budget.admits(&j.fileInfo, cost)
	}
	// The evidence counts as lost only if no earlier version is stored.
	if !admitted && !exists {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.recordLoss(j.id, NoSpace)
		// NoRoom counts the files rejected for lack of space. recordLoss has just set LastNotKept to the current time.
		s.stats.NoRoom++
		s.stats.LastNoRoom = s.stats.LastNotKept
	}
	return admitted
}
