package stats

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/alertkind"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/stats/daily"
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
	BlockRows int64   `json:"block_rows,omitempty" doc:"of the uncut list, which has an address once for each site"`
	// Measures has one row for an address, however many sites block it. Blocks has its details.
	Measures    []Block `json:"measures,omitempty" doc:"each block once for all its sites, the newest first; at most 100"`
	MeasureRows int64   `json:"measure_rows,omitempty" doc:"of the uncut list of measures"`

	Partial bool `json:"partial,omitempty" doc:"some alert groups could not be read, so attackers may be missing"`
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

	Outcome blockstate.Outcome `json:"outcome,omitzero" doc:"of its block at all sites, at the time of counting"`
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
	if err := t.attacksMu.Lock(ctx); err != nil {
		return nil, err
	}
	defer t.attacksMu.Unlock()
	// Half of the memory spares the second reading of the attacks, and half holds the addresses.
	workBytes := cmp.Or(t.WorkBytes, defaultWorkBytes) / 2
	t.view.CacheBytes = workBytes
	if t.ReadAttackerTest != nil {
		t.isAttacker, err = t.ReadAttackerTest()
		if err != nil {
			return nil, err
		}
	}
	orders, err := t.ordersInScope(ctx)
	if err != nil {
		return nil, err
	}
	t.addBlocks(out, orders)
	ranked, err := t.rankParties(ctx, orders, max(workBytes/bytesPerAddress, attackersMax+victimsMax))
	if err == nil {
		out.Kinds, err = t.countKinds(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("count the alert groups of %s: %w", t.Period.Name, err)
	}
	out.AttackerCount = ranked.attackerCount
	out.Unblocked = ranked.unblocked
	if err := t.describeParties(ctx, out, ranked); err != nil {
		return nil, fmt.Errorf("name the victims of %s: %w", t.Period.Name, err)
	}
	return out, nil
}

// countKinds returns the most frequent kinds among the groups of the period.
func (t *tally) countKinds(ctx context.Context) (_ []Value, err error) {
	if t.unit != nil {
		err = t.view.EachAttack(ctx, t.selectDays(), func(key daily.SiteDay, a *daily.Attack) {
			if t.concernsOnlyUnit(key.Day, a) {
				t.kinds[a.Kind]++
			}
		})
	}
	counts := map[string]int64{}
	for kind, count := range t.kinds {
		counts[alertkind.ChineseName(kind)] += count
	}
	return listMostFrequent(counts), err
}

func listMostFrequent(counts map[string]int64) (list []Value) {
	for name, count := range counts {
		if name != "" {
			list = append(list, Value{Name: name, Count: count})
		}
	}
	slices.SortFunc(list, func(a, b Value) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Name, b.Name))
	})
	return list[:min(len(list), categoriesMax)]
}

// concernsOnlyUnit reports whether a group is about a host of the counted unit, and no other unit has attacked it.
func (t *tally) concernsOnlyUnit(day daily.Day, a *daily.Attack) bool {
	ownHost := a.Victim
	if a.Flags.Has(daily.Outbound) {
		ownHost = a.Attacker
	}
	isOwn := t.unit.OwnedSince(ownHost, day.Start().Add(a.Last))
	return isOwn && cmp.Or(t.unit.findOwner(a.Attacker), t.unit.ID) == t.unit.ID
}

// isOutsideAttack reports whether a group has an outside attacker and, for a unit, one of its hosts as the victim.
func (t *tally) isOutsideAttack(key daily.SiteDay, a *daily.Attack) bool {
	if !a.Flags.Has(daily.FromOutside) {
		return false
	}
	if t.isAttacker != nil && !t.isAttacker(a.DescribeContact(key.Site)) {
		return false
	}
	if t.unit == nil {
		return true
	}
	// The attacker's address may have been registered for a unit since the alert.
	return t.unit.OwnedSince(a.Victim, key.Day.Start().Add(a.Last)) && t.unit.findOwner(a.Attacker) == ""
}

// siteName returns the name of a site, or its code if it has left the tree.
func (t *tally) siteName(site identity.Site) string {
	return cmp.Or(t.siteNames[site.String()], site.String())
}
