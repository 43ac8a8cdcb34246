package evidence

import "time"

const (
	// openGroupTTL is how long a group counts as open if it is never closed. Groups do not close automatically, and
	// would otherwise occupy the store forever.
	openGroupTTL = 30 * 24 * time.Hour
	// reserveDivisor keeps 1/reserveDivisor of the store free of unprotected files, because an incident or a reopened group
	// can make all of them protected.
	reserveDivisor = 8
)

// groupLevel identifies a group's files of one level. Levels are kept apart because the alert for a successful attack
// is more severe than those for the attempts before it.
type groupLevel struct {
	group uint64
	level Level
}

func (o origin) groupLevel() groupLevel { return groupLevel{o.group, o.level.effective()} }

// protectedBudget tracks the space used by protected files. They are never evicted, so a new one is admitted only if it
// leaves space for others.
type protectedBudget struct {
	total, minCost int64 // the store's limit in bytes, and the minimum cost of a file
	used           int64
	files          int
	// surplus is the number of bytes by which the first files of Low and Medium groups extend into the reserve. It is
	// positive only in unusual cases, such as after the limits were lowered.
	surplus      int64
	usedByHolder map[holder]int64
	firstFiles   map[groupLevel][16]byte // first file of each open group and level
	incidents    map[uint64]bool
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
	return f.group != 0 && isFirst
}

// add charges the size of a protected file, or its growth.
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
		// An unprotected file must fit beside the protected ones, outside the reserve and the slack that eviction
		// frees.
		available := b.total - b.total/reserveDivisor - b.total/slackDivisor
		return b.used == 0 || b.used+cost <= available
	}
	// Protected files may fill this many sixteenths of the store before a file of the level is rejected. A rule may
	// hold half as much as remains free of that amount, and a source a quarter.
	sixteenths := [...]int64{Critical: 16, High: 15, Medium: 12, Low: 8}[f.level.effective()]
	levelLimit := b.total - b.total/16*(16-sixteenths)
	free := levelLimit - b.used - cost
	return free >= max(2*b.usedByHolder[f.ruleHolder()], 4*b.usedByHolder[f.sourceHolder()])
}

// recomputeBudget recounts the protected files, which change as groups are closed, reopened or expire. It returns the
// ranking that it used. s.dirMu must be held.
func (s *Store) recomputeBudget() *ranking {
	r := newRanking(s.files, s.cfg.BytesMax, s.cfg.FilesMax, s.decisions, s.cfg.Hooks.ExpiryNow())
	s.budget = protectedBudget{
		total:        r.total,
		minCost:      r.minCost,
		usedByHolder: map[holder]int64{},
		firstFiles:   map[groupLevel][16]byte{},
		incidents:    hashSet(s.decisions.Incidents),
	}
	// If the number of files is the binding limit, the total is the cost of that many files. It can be less than
	// BytesMax, because minCost is rounded down.
	if r.minCost > blockBytes {
		s.budget.total = r.minCost * int64(s.cfg.FilesMax)
	}
	// The surplus starts at minus the space outside the reserve, and the loop adds the files that count toward it.
	s.budget.surplus = r.total/reserveDivisor - r.total
	for i, fileRole := range r.roles {
		if fileRole == firstOfOpen && s.files[i].level.effective() >= Medium { // Medium or Low
			s.budget.surplus += r.cost(int32(i))
		}
		if fileRole.protected() {
			s.budget.add(&s.files[i], r.cost(int32(i)))
			s.budget.files++
		}
	}
	return r
}

// admit reports whether a queued file may be written. A file that was already written early, while its packets were
// still being collected, is left unchanged if it may not grow. s.dirMu must be held.
func (s *Store) admit(j *job) bool {
	size := int64(len(j.data))
	if s.cfg.Vault != nil {
		size += size/1024 + 256 // upper bound on the encryption overhead
	}
	cost := s.budget.cost(blocksOf(size))
	at, exists := s.find(j.id)
	if exists {
		cost -= s.budget.cost(s.files[at].blocks)
		if cost <= 0 {
			return true
		}
	}
	admitted := s.budget.admits(&j.fileInfo, cost)
	// Before other files are evicted for this one, check again with the latest triage decisions.
	if admitted && s.needsEviction(1, size) {
		_ = s.refreshDecisions() // the last known decisions apply, and Review reports the error
		s.recomputeBudget()
		admitted = s.budget.admits(&j.fileInfo, cost)
	}
	if !admitted && !exists {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.recordLoss(j.id, NoSpace)
		s.stats.NoRoom++
		s.stats.LastNoRoom = s.stats.LastNotKept
	}
	return admitted
}
