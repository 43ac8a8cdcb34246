package daily

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/node/soc/triage"
)

// Limits of one site and day.
const (
	maxGroups       = 400_000
	maxUrgentGroups = maxGroups + 50_000 // so that a flood leaves space for high and critical groups
	maxAlertKeys    = 20_000             // further alerts are counted without their category and unit
	maxProofs       = 64                 // for one attacker and victim
)

// tally is one site's day while alerts and decisions are added to it.
type tally struct {
	SiteDay
	// base holds the counts of alerts, and those of the groups that have been dropped.
	base        Totals
	baseAttacks []Attack
	groups      []group

	storedStreams map[Stream]sequenceRange // as they were loaded, so that alerts may be added in any order
	storedBytes   listBytes
	categoryIndex map[AlertKey]int
	hourIndex     map[AlertKey]int
}

func (t *tally) buildIndexes() {
	t.storedStreams = t.base.streams
	t.base.streams = map[Stream]sequenceRange{}
	maps.Copy(t.base.streams, t.storedStreams)
	t.categoryIndex = indexCounts(t.base.ByCategory)
	t.hourIndex = indexCounts(t.base.ByHour)
}

// groupIndex holds the positions of some groups in a tally, or notStored. An index of all would be a fifth of its size.
type groupIndex map[triage.Digest]int

const notStored = -1

// locateGroups sets the positions of the groups that an index names, and makes space for the others.
func (t *tally) locateGroups(index groupIndex) {
	missing := len(index)
	for i := range t.groups {
		if _, isWanted := index[t.groups[i].digest]; isWanted {
			index[t.groups[i].digest] = i
			missing--
		}
	}
	t.groups = slices.Grow(t.groups, max(min(missing, maxUrgentGroups-len(t.groups)), 0))
}

func indexCounts(counts []AlertCount) map[AlertKey]int {
	index := make(map[AlertKey]int, len(counts))
	for i, c := range counts {
		index[c.AlertKey] = i
	}
	return index
}

func (t *tally) hasDroppedGroups() bool { return t.base.CountGroups() > 0 }

// admitAlert reports whether an alert is new to this day, and remembers it.
func (t *tally) admitAlert(a *countedAlert) bool {
	if stored := t.storedStreams[a.stream]; stored.first <= a.sequence && a.sequence <= stored.last {
		return false
	}
	seen := t.base.streams[a.stream]
	t.base.streams[a.stream] = sequenceRange{min(cmp.Or(seen.first, a.sequence), a.sequence), max(seen.last, a.sequence)}
	return true
}

func (t *tally) countAlert(a *countedAlert) {
	incrementCount(&t.base.ByCategory, t.categoryIndex, AlertKey{Level: a.group.Level, Category: a.category, Unit: a.unit})
	incrementCount(&t.base.ByHour, t.hourIndex, AlertKey{Level: a.group.Level, Hour: int(a.hour), Unit: a.unit})
}

func incrementCount(counts *[]AlertCount, index map[AlertKey]int, key AlertKey) {
	i, found := index[key]
	if !found && len(index) >= maxAlertKeys {
		key = AlertKey{Level: key.Level, Hour: key.Hour}
		i, found = index[key]
	}
	if !found {
		i = len(*counts)
		index[key] = i
		*counts = append(*counts, AlertCount{AlertKey: key})
	}
	(*counts)[i].Count++
}

func (t *tally) groupAlert(a *countedAlert, index groupIndex) {
	t.base.HasDetections = t.base.HasDetections || !a.isAboutPlatform
	part := &a.group
	if i := index[part.digest]; i != notStored {
		t.groups[i].merge(part)
		return
	}
	const high = 2
	isFull := len(t.groups) >= maxUrgentGroups || len(t.groups) >= maxGroups && part.Level > high
	if isFull || t.hasDroppedGroups() {
		t.base.HasInexactGroups = true
	}
	if isFull {
		t.base.Hits += part.Hits
		return
	}
	index[part.digest] = len(t.groups)
	t.groups = append(t.groups, *part)
}

// updateHandling reads the state of the groups that have new alerts or decisions.
func (t *tally) updateHandling(decisions Decisions) error {
	const groupsPerRead = 10_000
	midnight := t.Day.Start()
	var outdated []*group
	for i := range t.groups {
		if t.groups[i].isOutdated {
			outdated = append(outdated, &t.groups[i])
		}
	}
	for groups := range slices.Chunk(outdated, groupsPerRead) {
		versions := make([]triage.Version, len(groups))
		for i, g := range groups {
			versions[i] = triage.Version{ID: triage.NewID(t.Site, midnight, g.digest), Last: midnight.Add(g.Last), Count: uint64(g.Hits)}
		}
		handling, err := decisions.ReadHandling(versions)
		if err != nil {
			return err
		}
		for i, g := range groups {
			g.setHandling(handling[i], midnight)
		}
	}
	return nil
}

// sumUp returns the totals, with the groups that began before a time of the day.
func (t *tally) sumUp(before time.Duration) *Totals {
	totals := t.base
	totals.Kinds = map[string]int64{}
	maps.Copy(totals.Kinds, t.base.Kinds)
	type exploit struct {
		attacker, victim netip.Addr
		cves             string
	}
	exploits := map[exploit]int64{}
	for i := range t.groups {
		g := &t.groups[i]
		if g.first >= before {
			continue
		}
		totals.Levels[g.Level-1]++
		totals.Hits += g.Hits
		totals.WaitSeconds += g.waitSeconds
		if !g.Flags.Has(falsePositive) {
			totals.Kinds[g.Kind]++
		}
		if !g.Flags.Has(assigned) {
			totals.Unassigned++
		}
		if g.Flags.Has(actedOn) {
			totals.ActedOn++
		}
		if g.Flags.Has(exploitStep) {
			exploits[exploit{g.Attacker, g.Victim, g.cves}]++
		}
	}
	for _, steps := range exploits {
		totals.FurtherSteps += steps - 1
	}
	return &totals
}

// encodeAttacks returns the attacks that began before a time of the day. An attempt has succeeded if a group between
// the same two parties then proves a compromise.
func (t *tally) encodeAttacks(before time.Duration, isOwnSite bool) []byte {
	proofs := map[[2]netip.Addr][]*group{}
	for i := range t.groups {
		g := &t.groups[i]
		pair := [2]netip.Addr{g.Attacker, g.Victim}
		if g.Flags.Has(provesCompromise) && !g.Flags.Has(falsePositive) && len(proofs[pair]) < maxProofs {
			proofs[pair] = append(proofs[pair], g)
		}
	}
	e := newEncoder()
	e.reserve(len(t.baseAttacks)+len(t.groups), typicalAttackBytes)
	for i := range t.baseAttacks {
		e.writeAttack(&t.baseAttacks[i], isOwnSite)
	}
	for i := range t.groups {
		g := &t.groups[i]
		if g.first >= before || g.Flags.Has(falsePositive) {
			continue
		}
		isProven := slices.ContainsFunc(proofs[[2]netip.Addr{g.Attacker, g.Victim}], func(proof *group) bool {
			return proof != g && proof.Last >= g.first && proof.first-g.Last <= triage.FollowUpWindow
		})
		attack := g.Attack
		attack.Flags &= attackFlags
		attack.Flags.setIf(Succeeded, isProven && g.Flags.Has(canStillSucceed))
		e.writeAttack(&attack, isOwnSite)
	}
	return e.data
}
