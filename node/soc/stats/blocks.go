package stats

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/stats/daily"
)

// States of a block.
const (
	BlockActive  = "active"
	BlockExpired = "expired"
	BlockLifted  = "lifted"
	BlockRefused = "refused" // the site does not enforce the order
)

const blocksMax = 100

// BlockOrder is one order to block an attacker or to isolate a host.
type BlockOrder struct {
	Site      identity.Site
	Address   string
	Isolate   bool
	OnDevice  bool // a firewall, switch or cloud has shown it to be in force
	At, Until time.Time
	Lifted    bool
	Refused   bool
	// Derived means that a device carries out another order. It does so anew after 90 days, an extension or a restore.
	Derived bool
	// Outcome is the state at the site of an order that is active.
	Outcome blockstate.Outcome
}

// Block sums up a period's orders for one address at one site. It has no reason, because that may name other units.
type Block struct {
	Address  string    `json:"address"`
	Place    string    `json:"place,omitempty"`
	SiteName string    `json:"site_name"`
	Isolate  bool      `json:"isolate,omitempty"`
	OnDevice bool      `json:"on_device,omitempty" doc:"a device has shown it to be in force"`
	At       time.Time `json:"at" doc:"of the first order"`
	Until    time.Time `json:"until"`
	State    string    `json:"state" enum:"active,expired,lifted,refused" doc:"at the time of counting"`

	Outcome blockstate.Outcome `json:"outcome,omitzero" doc:"at the time of counting, unless it had ended"`
}

// FindBlocks returns the present orders and lists against an address as one order for each site, and their outcome.
type FindBlocks func(netip.Addr) ([]BlockOrder, blockstate.Outcome)

func (o *BlockOrder) stateAt(now time.Time) string {
	switch {
	case o.Refused:
		return BlockRefused
	case o.Lifted:
		return BlockLifted
	case o.Until.After(now), o.Outcome.State != "":
		return BlockActive
	}
	return BlockExpired
}

// strongerState returns the state of an address that has two orders. An empty state means no order.
func strongerState(a, b string) string {
	weakestFirst := []string{"", BlockRefused, BlockLifted, BlockExpired, BlockActive}
	return weakestFirst[max(slices.Index(weakestFirst, a), slices.Index(weakestFirst, b))]
}

// ordersInScope returns the orders for this site and those below. For a unit, it returns only the isolations of its
// hosts and the blocks of its attackers.
func (t *tally) ordersInScope(ctx context.Context) ([]BlockOrder, error) {
	orders, err := t.BlockOrders()
	if err != nil {
		return nil, fmt.Errorf("list the blocks: %w", err)
	}
	attackers, err := t.findBlockedAttackersOfUnit(ctx, orders)
	if err != nil {
		return nil, fmt.Errorf("list the blocks: %w", err)
	}
	return slices.DeleteFunc(orders, func(o BlockOrder) bool {
		if t.unit == nil {
			return !t.inScope(t.Site.String(), o.Site)
		}
		concernsUnit := t.unit.ownerOf(o.Address) == t.unit.ID || attackers[o.Address]
		return o.Site != t.Site || !concernsUnit
	}), nil
}

// findBlockedAttackersOfUnit reports for the address of each order whether it has attacked the counted unit.
func (t *tally) findBlockedAttackersOfUnit(ctx context.Context, orders []BlockOrder) (map[string]bool, error) {
	hasAttacked := map[string]bool{}
	if t.unit == nil {
		return hasAttacked, nil
	}
	for _, o := range orders {
		hasAttacked[o.Address] = false
	}
	days := t.selectDays()
	days.From = days.From.Add(-attributionWindow)
	return hasAttacked, t.view.EachAttack(ctx, days, func(key daily.SiteDay, a *daily.Attack) {
		address := a.Attacker.String()
		if _, hasOrder := hasAttacked[address]; hasOrder && t.isOutsideAttack(key, a) {
			hasAttacked[address] = true
		}
	})
}

type blockKey struct {
	site    identity.Site
	address string
	isolate bool
}

// addBlocks lists the addresses for which an order was given in the period.
func (t *tally) addBlocks(out *Attacks, orders []BlockOrder) {
	blocks := map[blockKey]Block{}
	now := time.Now()
	isOrdered := map[blockKey]bool{}
	for _, o := range orders {
		if o.At.Before(t.Period.From) || !o.At.Before(t.Until) {
			continue
		}
		key := blockKey{o.Site, o.Address, o.Isolate}
		isOrdered[key] = isOrdered[key] || !o.Derived
		b, ok := blocks[key]
		if !ok {
			b = Block{Address: o.Address, SiteName: t.siteName(o.Site), Isolate: o.Isolate, At: o.At}
		}
		if o.At.Before(b.At) {
			b.At = o.At
		}
		// The end is that of the orders that decide the state, so a lifted order does not prolong a block.
		state := o.stateAt(now)
		if strongerState(b.State, state) != b.State || state == b.State && o.Until.After(b.Until) {
			b.State = state
			b.Until = o.Until
		}
		b.Outcome = cmp.Or(o.Outcome, b.Outcome)
		b.OnDevice = b.OnDevice || o.OnDevice
		blocks[key] = b
	}
	maps.DeleteFunc(blocks, func(key blockKey, _ Block) bool { return !isOrdered[key] })
	out.BlockRows = int64(len(blocks))
	countBlocks(out, blocks)
	out.Blocks = t.listNewestBlocks(slices.Collect(maps.Values(blocks)))
	measures := joinSites(blocks)
	out.MeasureRows = int64(len(measures))
	out.Measures = t.listNewestBlocks(measures)
}

func compareBlocks(a, b Block) int {
	return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.Address, b.Address), cmp.Compare(a.SiteName, b.SiteName))
}

func (t *tally) listNewestBlocks(blocks []Block) (newest []Block) {
	slices.SortFunc(blocks, compareBlocks)
	for _, b := range blocks[:min(len(blocks), blocksMax)] {
		b.Place = t.Locate(b.Address)
		newest = append(newest, b)
	}
	return newest
}

// forAllSites returns the key under which the sites' blocks of a public address are one. A private address is another
// host at each site.
func (key blockKey) forAllSites() blockKey {
	prefix := netrange.ParseUnmapped(key.address)
	if !key.isolate && prefix.IsValid() && !prefix.Addr().IsPrivate() {
		key.site = ""
	}
	return key
}

// joinSites returns one row for each block, with its state at all of its sites together.
func joinSites(blocks map[blockKey]Block) (joined []Block) {
	groups := map[blockKey][]Block{}
	for key, b := range blocks {
		groups[key.forAllSites()] = append(groups[key.forAllSites()], b)
	}
	for _, group := range groups {
		slices.SortFunc(group, compareBlocks)
		row := group[len(group)-1] // the oldest
		var effects []blockstate.Effect
		for _, b := range group {
			if strongerState(row.State, b.State) != row.State || b.State == row.State && b.Until.After(row.Until) {
				row.State, row.Until = b.State, b.Until
			}
			row.OnDevice = row.OnDevice || b.OnDevice
			if b.Outcome.State != "" {
				effects = append(effects, blockstate.Effect{Outcome: b.Outcome})
			}
		}
		row.Outcome = blockstate.SumUp(slices.Values(effects))
		if len(group) > 1 {
			row.SiteName = fmt.Sprintf("%d 个站点", len(group))
		}
		joined = append(joined, row)
	}
	return joined
}

// countBlocks counts a public address once, however many sites block it.
func countBlocks(out *Attacks, blocks map[blockKey]Block) {
	blocked := map[blockKey]bool{}
	for key, b := range blocks {
		switch {
		case b.State == BlockRefused:
			out.Refused++
		case b.Isolate:
			out.Isolated++
		default:
			blocked[key.forAllSites()] = true
		}
	}
	out.Blocked = int64(len(blocked))
}
