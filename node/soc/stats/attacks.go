package stats

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/alertkind"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
)

// Limits of the lists in Attacks. The counts are not limited.
const (
	attackersMax    = 10
	victimsMax      = 10
	namedVictimsMax = 3
)

// Attacks describes the attacks of a period, and the blocks that answered them. Alerts that were marked as false
// positives count in Timeline, as in the total, but make nobody an attacker or a victim.
type Attacks struct {
	Timeline      []Interval `json:"timeline,omitempty" doc:"alerts by hour, day or month"`
	Kinds         []Value    `json:"kinds,omitempty" doc:"alert groups by the Chinese name of their kind; at most 8"`
	AttackerCount int64      `json:"attacker_count" doc:"outside addresses"`
	Attackers     []Attacker `json:"attackers,omitempty" doc:"those that succeeded first, then by level and hits; at most 10"`

	Victims []Value `json:"victims,omitempty" doc:"the hosts that outside addresses hit most, without calls that the hosts made; at most 10"`

	Unblocked int64   `json:"unblocked" doc:"attackers with a high or critical alert that are not blocked"`
	Blocked   int64   `json:"blocked" doc:"addresses whose block was ordered in the period, and not refused"`
	Isolated  int64   `json:"isolated" doc:"hosts whose isolation was ordered in the period, and not refused"`
	Refused   int64   `json:"refused,omitempty" doc:"addresses and hosts whose site does not enforce the order"`
	Blocks    []Block `json:"blocks,omitempty" doc:"the newest first; at most 100"`
	Partial   bool    `json:"partial,omitempty" doc:"some alert groups could not be read, so attackers may be missing"`
}

// Attacker is an outside address that attacked in a period.
type Attacker struct {
	Address     string   `json:"address"`
	Place       string   `json:"place,omitempty"`
	Level       int      `json:"level" doc:"the most severe: 1 critical to 4 low"`
	Succeeded   bool     `json:"succeeded,omitempty" doc:"an attack has likely succeeded"`
	Hits        int64    `json:"hits" doc:"matches, folded repeats included"`
	VictimCount int      `json:"victim_count"`
	Victims     []string `json:"victims,omitempty" doc:"the most hit first; at most 3"`
	Block       string   `json:"block,omitempty" enum:"active,expired,lifted,refused" doc:"at the time of counting; absent: not blocked"`
}

// siteAddress is an address as one site sees it. A private address means another host at every site.
type siteAddress struct {
	site    identity.Site
	address string
}

// attackerTally collects the alert groups of one attacker.
type attackerTally struct {
	Attacker
	sites   map[identity.Site]bool
	victims victimTallies
}

// victimTallies counts the hits on each victim, and keeps one group by which the victim can be identified.
type victimTallies map[siteAddress]victimTally

type victimTally struct {
	hits  int64
	group *triage.Group
}

func (v victimTallies) add(g *triage.Group) {
	key := siteAddress{g.Origin, g.Victim}
	v[key] = victimTally{hits: v[key].hits + int64(g.Count), group: g}
}

// attributionWindow is how long before a period an attack on a unit makes the attacker's block part of its report.
const attributionWindow = 7 * day

// countAttacks collects the timeline, the attackers, their victims and the blocks of the period.
func (t *tally) countAttacks(ctx context.Context) (*Attacks, error) {
	timeline, err := t.countTimeline(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUncounted, err)
	}
	out := &Attacks{Timeline: timeline}
	if !t.Until.After(t.Period.From) {
		return out, nil
	}
	from := t.Period.From
	if t.unit != nil {
		from = from.Add(-attributionWindow)
	}
	groups, partial, err := t.Groups(ctx, triage.Scope(t.Scope), from, t.Until)
	if err != nil {
		return nil, fmt.Errorf("count the alert groups of %s: %w", t.Period.Name, err)
	}
	out.Partial = partial.After(t.Period.From)
	// Alert groups carry no unit, so only the whole site has their total.
	if t.unit == nil {
		workloads, err := t.countWorkload(ctx, false /* noWait */)
		if err != nil {
			return nil, fmt.Errorf("count the alert groups of %s: %w", t.Period.Name, err)
		}
		out.Partial = out.Partial || workloads.Partial
	}
	out.Kinds = t.countKinds(groups)
	groups = slices.DeleteFunc(groups, func(g *triage.Group) bool { return !t.isOutsideAttack(g) })
	orders, err := t.ordersInScope(groups)
	if err != nil {
		return nil, err
	}
	groups = slices.DeleteFunc(groups, func(g *triage.Group) bool { return g.Last.Before(t.Period.From) })
	if err := t.addAttackers(out, groups, orders); err != nil {
		return nil, fmt.Errorf("name the victims of %s: %w", t.Period.Name, err)
	}
	t.addBlocks(out, orders)
	return out, nil
}

// countKinds returns the most frequent kinds among the groups of the period.
func (t *tally) countKinds(groups []*triage.Group) []Value {
	counts := map[string]int64{}
	for _, g := range groups {
		if t.concernsOnlyUnit(g) && !g.Last.Before(t.Period.From) {
			counts[alertkind.ChineseName(g.Kind())]++
		}
	}
	var kinds []Value
	for name, count := range counts {
		kinds = append(kinds, Value{Name: name, Count: count})
	}
	slices.SortFunc(kinds, func(a, b Value) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Name, b.Name))
	})
	return kinds[:min(len(kinds), categoriesMax)]
}

// concernsOnlyUnit reports whether a group is about a host of the counted unit, and no other unit has attacked it.
func (t *tally) concernsOnlyUnit(g *triage.Group) bool {
	if t.unit == nil {
		return true
	}
	attackingUnit := cmp.Or(t.unit.ownerOf(g.Attacker), t.unit.ID)
	return g.Origin == t.Site && t.unit.ownerOf(g.OwnHost()) == t.unit.ID && attackingUnit == t.unit.ID
}

// isCallByVictim reports whether a group shows a host that calls outside, as a miner or a trojan does. Its hits measure
// how often the host calls, and not how hard it is attacked.
func isCallByVictim(g *triage.Group) bool {
	return g.Stage == correlate.Control || g.Stage == correlate.Exfiltration || g.Proof.Kind == evidence.Mining ||
		g.Kind() == alertkind.Mining
}

// isOutsideAttack reports whether a group has an outside attacker and, for a unit, one of its hosts as the victim.
func (t *tally) isOutsideAttack(g *triage.Group) bool {
	if !g.HasOutsideAttacker() {
		return false
	}
	if t.unit == nil {
		return true
	}
	// The attacker's address may have been registered for a unit since the alert.
	return g.Origin == t.Site && t.unit.ownerOf(g.Victim) == t.unit.ID && t.unit.ownerOf(g.Attacker) == ""
}

func (t *tally) addAttackers(out *Attacks, groups []*triage.Group, orders []BlockOrder) (err error) {
	attackers := map[string]*attackerTally{}
	victims := victimTallies{}
	for _, g := range groups {
		a := attackers[g.Attacker]
		if a == nil {
			a = &attackerTally{
				Attacker: Attacker{Address: g.Attacker, Level: g.Level},
				sites:    map[identity.Site]bool{},
				victims:  victimTallies{},
			}
			attackers[g.Attacker] = a
		}
		a.Level = min(a.Level, g.Level)
		a.Succeeded = a.Succeeded || g.Outcome == alert.OutcomeSucceeded
		a.Hits += int64(g.Count)
		a.sites[g.Origin] = true
		if g.Victim != "" {
			a.victims.add(g)
			if !isCallByVictim(g) {
				victims.add(g)
			}
		}
	}
	now := time.Now()
	for _, o := range orders {
		// A block counts only at a site that the address has attacked.
		if a := attackers[o.Address]; a != nil && !o.Isolate && a.sites[o.Site] && o.Until.After(t.Period.From) {
			a.Block = strongerState(a.Block, o.stateAt(now))
		}
	}
	out.AttackerCount = int64(len(attackers))
	out.Victims, err = t.rankHosts(victims, victimsMax)
	if err != nil {
		return err
	}
	for i, a := range slices.SortedFunc(maps.Values(attackers), compareAttackers) {
		const high = 2
		if a.Level <= high && a.Block != BlockActive {
			out.Unblocked++
		}
		if i < attackersMax {
			described, err := t.describeAttacker(a)
			if err != nil {
				return err
			}
			out.Attackers = append(out.Attackers, described)
		}
	}
	return nil
}

func compareAttackers(a, b *attackerTally) int {
	if a.Succeeded != b.Succeeded {
		if a.Succeeded {
			return -1
		}
		return 1
	}
	return cmp.Or(cmp.Compare(a.Level, b.Level), cmp.Compare(b.Hits, a.Hits), cmp.Compare(a.Address, b.Address))
}

func (t *tally) describeAttacker(a *attackerTally) (Attacker, error) {
	out := a.Attacker
	out.Place = t.Locate(a.Address)
	out.VictimCount = len(a.victims)
	victims, err := t.rankHosts(a.victims, namedVictimsMax)
	for _, victim := range victims {
		out.Victims = append(out.Victims, victim.Name)
	}
	return out, err
}

// rankHosts returns the hosts with the most hits. A host of a site below is named with that site.
func (t *tally) rankHosts(victims victimTallies, limit int) (list []Value, _ error) {
	ranked := slices.SortedFunc(maps.Keys(victims), func(a, b siteAddress) int {
		return cmp.Or(cmp.Compare(victims[b].hits, victims[a].hits),
			cmp.Compare(a.site, b.site), cmp.Compare(a.address, b.address))
	})
	for _, host := range ranked[:min(len(ranked), limit)] {
		_, known, err := t.IdentifyHosts(victims[host].group)
		if err != nil {
			return nil, err
		}
		name := cases.Host{Address: host.address, Name: known.Name}.Label().ZH
		if host.site != t.Site {
			name = t.siteName(host.site) + " " + name
		}
		list = append(list, Value{Name: name, Count: victims[host].hits})
	}
	return list, nil
}

// siteName returns the name of a site, or its code if it has left the tree.
func (t *tally) siteName(site identity.Site) string {
	return cmp.Or(t.siteNames[site.String()], site.String())
}
