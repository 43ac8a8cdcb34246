package orders

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/policy"
)

const (
	// MaxTargets limits the addresses and networks of one order, so that it fits into an act.
	MaxTargets = 1000

	targetSeparator = ","
	maxTargetsShown = 3
)

// JoinTargets returns the [Terms.Target] of a block. The prefixes must come from [SortPrefixes].
func JoinTargets(prefixes []netip.Prefix) string {
	return strings.Join(formatPrefixes(prefixes), targetSeparator)
}

// SortPrefixes sorts masked prefixes in place, and drops those that lie within another.
func SortPrefixes(prefixes []netip.Prefix) []netip.Prefix {
	slices.SortFunc(prefixes, comparePrefixes)
	kept := prefixes[:0]
	for _, p := range prefixes {
		if len(kept) == 0 || !kept[len(kept)-1].Overlaps(p) {
			kept = append(kept, p)
		}
	}
	return kept
}

// comparePrefixes sorts by address, and puts a network before its parts.
func comparePrefixes(a, b netip.Prefix) int {
	if order := a.Addr().Compare(b.Addr()); order != 0 {
		return order
	}
	return a.Bits() - b.Bits()
}

func formatPrefixes(prefixes []netip.Prefix) []string {
	texts := make([]string, len(prefixes))
	for i, p := range prefixes {
		texts[i] = netrange.Format(p)
	}
	return texts
}

// parseTargets reads what [JoinTargets] has written. It returns nil if any part is no address or masked network.
func parseTargets(text string) (prefixes []netip.Prefix) {
	for part := range strings.SplitSeq(text, targetSeparator) {
		p := netrange.ParseUnmapped(part)
		if !p.IsValid() || p.Masked() != p || len(prefixes) == MaxTargets {
			return nil
		}
		prefixes = append(prefixes, p)
	}
	return SortPrefixes(prefixes)
}

// Prefixes returns the order's addresses and networks, without the parts that have been lifted alone. They are sorted and
// disjoint, and the slice is shared. There are none for a suppression or a host's name.
func (o *Order) Prefixes() []netip.Prefix {
	if o.prefixes != nil {
		return o.prefixes
	}
	prefixes := parseTargets(o.Target)
	var removed []policy.ProtectedRange
	for _, change := range o.History {
		if change.Verb == Remove {
			removed = append(removed, policy.ProtectNetwork(netrange.ParseUnmapped(change.Removed), ""))
		}
	}
	if len(removed) == 0 {
		return prefixes
	}
	return policy.NewProtectedSet(removed).Subtract(prefixes)
}

// AsGiven returns the order with the targets that have been lifted alone since. Only its targets may be read.
func (o *Order) AsGiven() *Order {
	if !slices.ContainsFunc(o.History, func(c Change) bool { return c.Verb == Remove }) {
		return o
	}
	return &Order{Terms: o.Terms, prefixes: parseTargets(o.Target)}
}

// ListLifted returns the addresses and networks for which the order has been lifted at a site, sorted and disjoint.
func (o *Order) ListLifted(tree *topology.Lineage, site identity.Site) (lifted []netip.Prefix) {
	if !o.FindLiftAt(tree, site).IsZero() {
		return o.AsGiven().Prefixes()
	}
	for _, c := range o.History {
		if c.Verb == Remove {
			lifted = append(lifted, netrange.ParseUnmapped(c.Removed))
		}
	}
	return SortPrefixes(lifted)
}

// Targets returns [Order.Prefixes] as text, or else the host's name.
func (o *Order) Targets() []string {
	if prefixes := o.Prefixes(); len(prefixes) > 0 || o.Target == "" || o.Action != blockstate.Isolate {
		return formatPrefixes(prefixes)
	}
	return []string{o.Target}
}

// Label returns the first targets, for a heading.
func (o *Order) Label() string { return FormatLabel(o.Targets()) }

// FormatLabel returns the first targets, and counts the others.
func FormatLabel(targets []string) string {
	if more := len(targets) - maxTargetsShown; more > 0 {
		return fmt.Sprintf("%s +%d", strings.Join(targets[:maxTargetsShown], ", "), more)
	}
	return strings.Join(targets, ", ")
}

// Covers reports whether one of the order's prefixes contains an address.
func (o *Order) Covers(address netip.Addr) bool {
	address = address.Unmap()
	return len(o.Intersect(netip.PrefixFrom(address, address.BitLen()))) > 0
}

// Intersect returns the part of a masked prefix that the order covers. The slice is shared.
func (o *Order) Intersect(p netip.Prefix) []netip.Prefix {
	prefixes := o.Prefixes()
	first, _ := slices.BinarySearchFunc(prefixes, p, comparePrefixes)
	if first > 0 && prefixes[first-1].Overlaps(p) {
		return []netip.Prefix{p}
	}
	end := first
	for end < len(prefixes) && prefixes[end].Overlaps(p) {
		end++
	}
	return prefixes[first:end:end]
}
