package evidence

import "time"

const (
	// openGroupTTL is how long a group that nobody closes counts as open. Groups never close by themselves, and would hold the store for ever.
	openGroupTTL = 30 * 24 * time.Hour
	// reserveParts: this part of the store takes no unprotected files, since an incident or a reopened group can turn them all into protected ones.
	reserveParts = 8
)

// groupLevel is a group's files of one level: the alert of an attack that worked is graded above the attempts before it.
type groupLevel struct {
	group uint64
	level Level
}

func (o origin) groupLevel() groupLevel { return groupLevel{o.group, o.level.effective()} }

// protectedBudget accounts for the protected files. They never give way, so a new one is admitted only where it leaves room for others.
type protectedBudget struct {
	total, minCost int64 // see ranking
	used           int64
	files          int
	surplus        int64 // by how much the first files of Low and Medium groups reach into the reserve, as after the limits were lowered
	held           map[holder]int64
	firsts         map[groupLevel][16]byte // of open groups
	incidents      map[uint64]bool
}

func (b *protectedBudget) cost(blocks uint32) int64 { return max(int64(blocks)*blockBytes, b.minCost) }

// isProtected tells whether a file, stored or new, is protected.
func (b *protectedBudget) isProtected(f *fileInfo) bool {
	first, taken := b.firsts[f.groupLevel()]
	return f.incident || b.incidents[f.group] || f.group != 0 && (!taken || first == f.id)
}

// add counts a protected file, or what it has grown by.
func (b *protectedBudget) add(f *fileInfo, cost int64) {
	b.used += cost
	b.firsts[f.groupLevel()] = f.id
	for _, h := range [...]holder{f.ruleHolder(), f.sourceHolder()} {
		if h.hash != 0 {
			b.held[h] += cost
		}
	}
}

// admits tells whether a file may take cost more. The share of a rule or source shrinks with what is free, so no flood takes the last of it.
func (b *protectedBudget) admits(f *fileInfo, cost int64) bool {
	if !b.isProtected(f) {
		return b.used == 0 || b.used+cost <= b.total-b.total/reserveParts-b.total/slackParts
	}
	sixteenths := [...]int64{Critical: 16, High: 15, Medium: 12, Low: 8}[f.level.effective()]
	free := b.total - b.total/16*(16-sixteenths) - b.used - cost
	return free >= max(2*b.held[f.ruleHolder()], 4*b.held[f.sourceHolder()])
}

// recomputeBudget counts the protected files anew, as groups are closed, reopened or grow old; called with work held.
func (s *Store) recomputeBudget() *ranking {
	r := newRanking(s.files, s.cfg.BytesMax, s.cfg.FilesMax, s.decisions, s.cfg.Hooks.ExpiryNow())
	s.budget = protectedBudget{total: r.total, minCost: r.minCost, held: map[holder]int64{}, firsts: map[groupLevel][16]byte{}, incidents: hashSet(s.decisions.Incidents)}
	if r.minCost > blockBytes {
		s.budget.total = r.minCost * int64(s.cfg.FilesMax) // least is rounded down
	}
	s.budget.surplus = r.total/reserveParts - r.total
	for i, fileRole := range r.roles {
		if fileRole == firstOfOpen && s.files[i].level.effective() >= Medium {
			s.budget.surplus += r.cost(int32(i))
		}
		if fileRole.protected() {
			s.budget.add(&s.files[i], r.cost(int32(i)))
			s.budget.files++
		}
	}
	return r
}

// admit tells whether a cut is written. One that was written early and may not grow stays as it is. Called with work held.
func (s *Store) admit(j *job) bool {
	size := int64(len(j.data))
	if s.cfg.Vault != nil {
		size += size/1024 + 256 // more than encryption adds
	}
	cost := s.budget.cost(blocksOf(size))
	at, exists := s.find(j.id)
	if exists {
		if cost -= s.budget.cost(s.files[at].blocks); cost <= 0 {
			return true
		}
	}
	admitted := s.budget.admits(&j.fileInfo, cost)
	if admitted && s.needsEviction(1, size) {
		_ = s.refreshDecisions() // the decisions last known hold, and Review reports the error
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
