package evidence

import "time"

const (
	// openFor is how long a group that nobody closes counts as open. Groups never close by themselves, and would hold the store for ever.
	openFor = 30 * 24 * time.Hour
	// reserveParts: this part of the store takes no unprotected files, since an incident or a reopened group can turn them all into protected ones.
	reserveParts = 8
)

// groupLevel is a group's files of one level: the alert of an attack that worked is graded above the attempts before it.
type groupLevel struct {
	group uint64
	level Level
}

func (o origin) groupLevel() groupLevel { return groupLevel{o.group, o.level.known()} }

// room accounts for the protected files. They never give way, so a new one is admitted only where it leaves room for others.
type room struct {
	total, least int64 // see ranking
	used         int64
	files        int
	surplus      int64 // by how much the first files of Low and Medium groups reach into the reserve, as after the limits were lowered
	held         map[holder]int64
	firsts       map[groupLevel][16]byte // of open groups
	incidents    map[uint64]bool
}

func (r *room) cost(blocks uint32) int64 { return max(int64(blocks)*blockBytes, r.least) }

// protects tells whether a file, stored or new, is protected.
func (r *room) protects(f *stored) bool {
	first, taken := r.firsts[f.groupLevel()]
	return f.incident || r.incidents[f.group] || f.group != 0 && (!taken || first == f.id)
}

// add counts a protected file, or what it has grown by.
func (r *room) add(f *stored, cost int64) {
	r.used += cost
	r.firsts[f.groupLevel()] = f.id
	for _, h := range [...]holder{f.ruleHolder(), f.sourceHolder()} {
		if h.hash != 0 {
			r.held[h] += cost
		}
	}
}

// admits tells whether a file may take cost more. The share of a rule or source shrinks with what is free, so no flood takes the last of it.
func (r *room) admits(f *stored, cost int64) bool {
	if !r.protects(f) {
		return r.used == 0 || r.used+cost <= r.total-r.total/reserveParts-r.total/slackParts
	}
	sixteenths := [...]int64{Critical: 16, High: 15, Medium: 12, Low: 8}[f.level.known()]
	free := r.total - r.total/16*(16-sixteenths) - r.used - cost
	return free >= max(2*r.held[f.ruleHolder()], 4*r.held[f.sourceHolder()])
}

// account counts the protected files anew, as groups are closed, reopened or grow old; called with work held.
func (s *Store) account() *ranking {
	r := newRanking(s.files, s.cfg.BytesMax, s.cfg.FilesMax, s.decided, s.cfg.Hooks.ExpiryNow())
	s.room = room{total: r.total, least: r.least, held: map[holder]int64{}, firsts: map[groupLevel][16]byte{}, incidents: hashes(s.decided.Incidents)}
	if r.least > blockBytes {
		s.room.total = r.least * int64(s.cfg.FilesMax) // least is rounded down
	}
	s.room.surplus = r.total/reserveParts - r.total
	for i, as := range r.roles {
		if as == firstOfOpen && s.files[i].level.known() >= Medium {
			s.room.surplus += r.cost(int32(i))
		}
		if as.protected() {
			s.room.add(&s.files[i], r.cost(int32(i)))
			s.room.files++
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
	cost := s.room.cost(blocksOf(size))
	at, again := s.find(j.id)
	if again {
		if cost -= s.room.cost(s.files[at].blocks); cost <= 0 {
			return true
		}
	}
	admitted := s.room.admits(&j.stored, cost)
	if admitted && s.crowded(1, size) {
		_ = s.ask() // the decisions last known hold, and Review reports the error
		s.account()
		admitted = s.room.admits(&j.stored, cost)
	}
	if !admitted && !again {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.lose(j.id, NoRoom)
		s.stats.NoRoom++
		s.stats.LastNoRoom = s.stats.LastNotKept
	}
	return admitted
}
