package stats

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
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
	AttackerCount int64      `json:"attacker_count" doc:"outside addresses"`
	Attackers     []Attacker `json:"attackers,omitempty" doc:"those that succeeded first, then by level and hits; at most 10"`
	Victims       []Value    `json:"victims,omitempty" doc:"the hosts that outside addresses hit most; at most 10"`
	Unblocked     int64      `json:"unblocked" doc:"attackers with a high or critical alert that are not blocked"`
	Blocked       int64      `json:"blocked" doc:"addresses whose block was ordered in the period"`
	Isolated      int64      `json:"isolated" doc:"hosts whose isolation was ordered in the period"`
	Blocks        []Block    `json:"blocks,omitempty" doc:"the newest first; at most 100"`
	Partial       bool       `json:"partial,omitempty" doc:"some alert groups could not be read, so attackers may be missing"`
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
	Block       string   `json:"block,omitempty" enum:"active,expired,lifted" doc:"at the time of counting; absent: not blocked"`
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
	victims map[siteAddress]int64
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
	groups = slices.DeleteFunc(groups, func(g *triage.Group) bool { return !t.isOutsideAttack(g) })
	orders, err := t.ordersInScope(groups)
	if err != nil {
		return nil, err
	}
	groups = slices.DeleteFunc(groups, func(g *triage.Group) bool { return g.Last.Before(t.Period.From) })
	t.addAttackers(out, groups, orders)
	t.addBlocks(out, orders)
	return out, nil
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

func (t *tally) addAttackers(out *Attacks, groups []*triage.Group, orders []BlockOrder) {
	attackers := map[string]*attackerTally{}
	victims := map[siteAddress]int64{}
	for _, g := range groups {
		a := attackers[g.Attacker]
		if a == nil {
			a = &attackerTally{
				Attacker: Attacker{Address: g.Attacker, Level: g.Level},
				sites:    map[identity.Site]bool{},
				victims:  map[siteAddress]int64{},
			}
			attackers[g.Attacker] = a
		}
		a.Level = min(a.Level, g.Level)
		a.Succeeded = a.Succeeded || g.Outcome == alert.OutcomeSucceeded
		a.Hits += int64(g.Count)
		a.sites[g.Origin] = true
		if g.Victim != "" {
			a.victims[siteAddress{g.Origin, g.Victim}] += int64(g.Count)
			victims[siteAddress{g.Origin, g.Victim}] += int64(g.Count)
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
	out.Victims = t.rankHosts(victims, victimsMax)
	for i, a := range slices.SortedFunc(maps.Values(attackers), compareAttackers) {
		const high = 2
		if a.Level <= high && a.Block != BlockActive {
			out.Unblocked++
		}
		if i < attackersMax {
			out.Attackers = append(out.Attackers, t.describeAttacker(a))
		}
	}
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

func (t *tally) describeAttacker(a *attackerTally) Attacker {
	out := a.Attacker
	out.Place = t.Locate(a.Address)
	out.VictimCount = len(a.victims)
	for _, victim := range t.rankHosts(a.victims, namedVictimsMax) {
		out.Victims = append(out.Victims, victim.Name)
	}
	return out
}

// rankHosts returns the hosts with the most hits. A host of a site below is named with that site.
func (t *tally) rankHosts(hits map[siteAddress]int64, limit int) []Value {
	var list []Value
	for host, count := range hits {
		name := host.address
		if host.site != t.Site {
			name = t.siteName(host.site) + " " + name
		}
		list = append(list, Value{Name: name, Count: count})
	}
	slices.SortFunc(list, func(a, b Value) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Name, b.Name))
	})
	return list[:min(len(list), limit)]
}

// siteName returns the name of a site, or its code if it has left the tree.
func (t *tally) siteName(site identity.Site) string {
	return cmp.Or(t.siteNames[site.String()], site.String())
}
