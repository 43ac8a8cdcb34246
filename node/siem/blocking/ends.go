package blocking

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
)

// endTolerance is more than the rounding of an end on its way to a place and back.
const endTolerance = 2 * time.Second

func endsBefore(end, other time.Time) bool { return other.Sub(end) >= endTolerance }

// checkEnd compares the end that a place has confirmed with the wanted one. After its end a place stops nothing.
func checkEnd(p *blockstate.Place, wanted, now time.Time) {
	isConfirmed := p.Holds() || p.State == blockstate.Unconfirmed || p.EndsEarly
	if !isConfirmed || p.Until.IsZero() || !endsBefore(p.Until, wanted) {
		return
	}
	p.EndsEarly = true
	switch {
	case p.State == blockstate.Failed:
	case p.Until.After(now):
		p.Detail = fmt.Sprintf("it holds until %s, and has not confirmed the later end", beijing.Format(p.Until, time.DateTime))
	default:
		p.State = blockstate.Pending
		p.Detail = fmt.Sprintf("it held until %s, and has not confirmed the later end", beijing.Format(p.Until, time.DateTime))
	}
}

// inferEnd gives a place of release 0.7.0, which reports no end, the end that is certain.
func (a *Account) inferEnd(p *blockstate.Place, o *orders.Order, site identity.Site, reportedAt time.Time) {
	// The report may stem from any order on the address, with any end that had not passed by then.
	p.Until = o.Until
	for _, other := range a.listOverlapping(o) {
		for _, c := range other.History {
			if c.Until.After(reportedAt) && other.WasGivenFor(a.service.cfg.Tree, site) {
				p.Until = timeutil.Earlier(p.Until, c.Until)
			}
		}
	}
	if !endsBefore(p.Until, o.Until) {
		return
	}
	// The site also gets the order as a line with its end, and reports the version of that policy.
	issued, state := a.readMirrorStatus(mirrorKey{o.Owner, a.findMirror(o, site)}, site)
	if state.State == "applied" && issued.After(o.History[len(o.History)-1].At) {
		p.Until = o.Until
		return
	}
	p.State, p.Partial, p.EndsEarly = blockstate.Unconfirmed, false, true
	p.Detail = fmt.Sprintf("its release reports no end, and only the end %s is certain", beijing.Format(p.Until, time.DateTime))
}

// listOverlapping returns the blocks that cover a target of an order, also those that have ended.
func (a *Account) listOverlapping(o *orders.Order) []*orders.Order {
	if a.overlapping[o] == nil {
		list := []*orders.Order{o}
		for _, p := range o.Prefixes() {
			for _, other := range a.index.FindCovering(p) {
				if other.Action == blockstate.Block && !slices.Contains(list, other) {
					list = append(list, other)
				}
			}
		}
		a.overlapping[o] = list
	}
	return a.overlapping[o]
}

// findHeldEnd returns until when the firewall's sorted blocks cover all the prefixes, but no later than limit. It returns
// the zero time if one is not covered.
func findHeldEnd(blocks []policy.Block, prefixes []netip.Prefix, limit time.Time) time.Time {
	for _, p := range prefixes {
		var end time.Time
		for bits := p.Bits(); bits >= 0 && end.Before(limit); bits-- {
			if i, isFound := searchBlocks(blocks, netip.PrefixFrom(p.Addr(), bits).Masked()); isFound {
				end = timeutil.Later(end, timeutil.Earlier(blocks[i].Until, limit))
			}
		}
		limit = end
	}
	return limit
}

func searchBlocks(blocks []policy.Block, p netip.Prefix) (int, bool) {
	return slices.BinarySearchFunc(blocks, p, func(b policy.Block, p netip.Prefix) int { return b.Prefix.Compare(p) })
}
