package evidence

import (
	"hash/fnv"
	"time"
)

// Level is the severity of an alert, where 1 is the most severe. 0 means unknown and ranks as Medium.
type Level uint8

// The levels, numbered as those of alerts.
const (
	Critical Level = 1 + iota
	High
	Medium
	Low
)

// effective returns the level by which a file is ranked: Medium if l is unknown, and never less severe than Low.
func (l Level) effective() Level {
	if l == 0 {
		return Medium
	}
	return min(l, Low)
}

// Decisions holds the triage decisions about alert groups, keyed by Request.Group. Groups that are not listed are open.
type Decisions struct {
	Closed    map[string]time.Time // when each group was closed; a group with a later file counts as reopened
	Incidents []string
}

// origin identifies the alert group, rule and source of an evidence file by their hashes, and holds its level. The
// source is the sender of the traffic. In each field, 0 means unknown.
type origin struct {
	group        uint64
	rule, source uint32
	level        Level
}

// hash returns 0 for an empty string, which means unknown, and a nonzero hash for any other.
func hash(s string) uint64 {
	if s == "" {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(s)) // writing to a hash never fails
	return h.Sum64() | 1
}

// shortHash reduces h to 32 bits. The result is 0 only if h is 0.
func shortHash(h uint64) uint32 {
	if h == 0 {
		return 0
	}
	const fibonacciMultiplier = 0x9e3779b97f4a7c15 // mixes all bits of h into the upper half
	return uint32((h*fibonacciMultiplier)>>32) | 1
}

// holder is the party to which a file's disk usage is charged: one rule or one source, at one level. Each level is
// charged separately, so a source's flood of low alerts does not count against its critical ones.
type holder struct {
	hash     uint32
	level    Level
	isSource bool
}

func (o origin) ruleHolder() holder { return holder{hash: o.rule, level: o.level.effective()} }
func (o origin) sourceHolder() holder {
	return holder{hash: o.source, level: o.level.effective(), isSource: true}
}

// fileInfo is the metadata of an evidence file.
type fileInfo struct {
	id [16]byte
	at int64 // start time, in Unix nanoseconds
	origin
	blocks   uint32
	incident bool // its group has been part of an incident
}

// blockBytes is the unit of file size accounting. Sizes are rounded up as in a file system, so that small files cannot
// use more disk space than the limit.
const blockBytes = 4096

func blocksOf(size int64) uint32 { return uint32((size + blockBytes - 1) / blockBytes) }

func (f *fileInfo) bytes() int64 { return int64(f.blocks) * blockBytes }

const (
	// incidentRetention is how long a file stays protected when its incident is no longer listed: the six months for
	// which logs must be kept.
	incidentRetention = 184 * 24 * time.Hour
	// floodFiles is the number of files that a holder may always have, whatever their size. With more files than this,
	// a holder that exceeds its share of the store counts as a flood.
	floodFiles = 8
)

// role classifies a file by the state of its alert group (closed, open, or part of an incident) and its position in
// that group. The role and the level together determine the file's eviction rank. The roles from firstOfOpen on are
// protected: such files are evicted only in unusual cases, such as after the limits were lowered.
type role uint8

const (
	ofClosed role = iota
	middleOfOpen
	newestOfOpen // the file that the console opens
	firstOfOpen  // the group's first file at its level
	middleOfIncident
	endOfIncident // the first or last file of an incident's group
)

func (r role) protected() bool { return r >= firstOfOpen }

// These are the eviction ranks. The lowest rank is evicted first. In ascending order, they form four blocks:
//
// The first block has ranksPerLevel ranks for each level, from Low to Critical. Within a level, the order is rankFlood,
// rankClosed, rankMiddle.
//
// The second block starts at rankNewest. It holds the newest file of each open group, and has one rank for each of the
// four levels.
//
// The third block starts at rankFirst. It holds the first files of open groups, and also has one rank for each level.
//
// The fourth block holds the files of incidents. The first and last file of a group have rankIncident + 1, and the
// files between them have rankIncident.
const (
	rankFlood     = iota // beyond the share of its rule or source
	rankClosed           // its group is closed
	rankMiddle           // intermediate file of an open group
	ranksPerLevel        // the number of ranks that each level has in this block

	rankNewest   = 4 * ranksPerLevel
	rankFirst    = rankNewest + 4 // ranks from here on belong to protected roles
	rankIncident = rankFirst + 4
)

// ranking computes the eviction order of a store's files.
type ranking struct {
	files    []fileInfo // oldest first
	bytesMax int64      // the store's limit in bytes
	minCost  int64      // least cost charged for a file, so that many small files also use up a holder's share
	roles    []role
	ranks    []uint8
	groups   map[uint64]span
	order    []int32 // indexes into files, in eviction order
}

// span holds the indexes of a group's first and last file.
type span struct{ first, last int32 }

// newRanking assigns each file its role. Call sortForEviction to compute the order.
func newRanking(files []fileInfo, bytesMax int64, filesMax int, d Decisions, now time.Time) *ranking {
	r := &ranking{
		files: files, bytesMax: bytesMax, minCost: bytesMax / int64(filesMax),
		roles: make([]role, len(files)), ranks: make([]uint8, len(files)), groups: map[uint64]span{},
	}
	r.assignRoles(d, now)
	return r
}

// sortForEviction computes the eviction order and returns r. It sorts again after markFloods, which changes ranks.
func (r *ranking) sortForEviction() *ranking {
	r.sort()
	// A source's basic share is 1/16 of the store, and a rule's is 1/8. Sources are checked first, so that one source
	// does not use up a rule's share.
	const sourceShareDivisor, ruleShareDivisor = 16, 8
	r.markFloods(origin.sourceHolder, sourceShareDivisor)
	r.markFloods(origin.ruleHolder, ruleShareDivisor)
	r.sort()
	return r
}

func (r *ranking) cost(i int32) int64 { return max(r.files[i].bytes(), r.minCost) }

// levelIndex returns the level of file i, counted from Low, which is 0.
func (r *ranking) levelIndex(i int32) uint8 { return uint8(Low - r.files[i].level.effective()) }

// assignRoles sets each file's role and initial rank, from the triage state of its alert group and its position in that
// group.
func (r *ranking) assignRoles(d Decisions, now time.Time) {
	for i, f := range r.files {
		s, seen := r.groups[f.group]
		if !seen {
			s.first = int32(i)
		}
		r.groups[f.group] = span{s.first, int32(i)}
	}
	closed := map[uint64]bool{}
	incidents := hashSet(d.Incidents)
	// A group counts as closed only if none of its files is later than the time at which it was closed.
	for name, closedAt := range d.Closed {
		if s, ok := r.groups[hash(name)]; ok && !time.Unix(0, r.files[s.last].at).After(closedAt) {
			closed[hash(name)] = true
		}
	}
	hasFirst := map[groupLevel]bool{}
	for n, f := range r.files {
		i, s := int32(n), r.groups[f.group]
		// A file without a group counts as first or last, because it may be the only file of an open group.
		isFirstOrLast := f.group == 0 || i == s.first || i == s.last
		age := now.Sub(time.Unix(0, f.at))
		recentlyInIncident := f.incident && age < incidentRetention
		incident := incidents[f.group] || recentlyInIncident
		switch {
		case incident && isFirstOrLast:
			r.roles[i] = endOfIncident
			r.ranks[i] = rankIncident + 1
		case incident:
			r.roles[i] = middleOfIncident
			r.ranks[i] = rankIncident
		// A file older than openGroupTTL ranks as closed even if nobody has closed its group.
		case closed[f.group] || age >= openGroupTTL:
			r.roles[i] = ofClosed
			r.ranks[i] = r.levelIndex(i)*ranksPerLevel + rankClosed
		case f.group != 0 && !hasFirst[f.groupLevel()]:
			hasFirst[f.groupLevel()] = true
			r.roles[i] = firstOfOpen
			r.ranks[i] = rankFirst + r.levelIndex(i)
		case !isFirstOrLast:
			r.roles[i] = middleOfOpen
			r.ranks[i] = r.levelIndex(i)*ranksPerLevel + rankMiddle
		default:
			r.roles[i] = newestOfOpen
			r.ranks[i] = rankNewest + r.levelIndex(i)
		}
	}
}

// hashSet returns the set of the groups' hashes. The empty name, which means no group, is never a member.
func hashSet(groups []string) map[uint64]bool {
	set := make(map[uint64]bool, len(groups))
	for _, g := range groups {
		set[hash(g)] = g != ""
	}
	return set
}

// sort orders the files by rank, then by age. It uses a counting sort, because there are few ranks and may be a million
// files.
func (r *ranking) sort() {
	const rankCount = rankIncident + 2
	var next [rankCount + 1]int32 // by rank: the position in order of its next file
	for _, rank := range r.ranks {
		next[rank+1]++
	}
	for i := 1; i < len(next); i++ {
		next[i] += next[i-1]
	}
	r.order = make([]int32, len(r.files))
	for i, rank := range r.ranks {
		r.order[next[rank]] = int32(i)
		next[rank]++
	}
}

// markFloods demotes the files by which a holder exceeds its share of the store to the lowest rank of their level. A
// holder's share is 1/shareDivisor of the store at Low and Medium, twice as much at High, and four times as much at
// Critical.
//
// It first adds up each holder's usage, leaving out protected files and those already demoted. It then demotes files in
// eviction order, until their holder is within its share or has only floodFiles left.
func (r *ranking) markFloods(holderOf func(origin) holder, shareDivisor int64) {
	type usage struct{ cost, files int64 }
	usageByHolder := map[holder]usage{}
	canDemote := func(i int32) bool {
		return !r.roles[i].protected() && r.ranks[i] != r.levelIndex(i)*ranksPerLevel+rankFlood
	}
	for _, i := range r.order {
		if h := holderOf(r.files[i].origin); h.hash != 0 && canDemote(i) {
			usageByHolder[h] = usage{cost: usageByHolder[h].cost + r.cost(i), files: usageByHolder[h].files + 1}
		}
	}
	for _, i := range r.order {
		h := holderOf(r.files[i].origin)
		u := usageByHolder[h]
		if u.files <= floodFiles {
			continue
		}
		doublings := Medium - min(h.level, Medium) // 1 at High and 2 at Critical
		share := (r.bytesMax / shareDivisor) << doublings
		if u.cost > share && canDemote(i) {
			usageByHolder[h] = usage{cost: u.cost - r.cost(i), files: u.files - 1}
			r.ranks[i] = r.levelIndex(i)*ranksPerLevel + rankFlood
		}
	}
}
