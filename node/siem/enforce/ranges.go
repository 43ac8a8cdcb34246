package enforce

import (
	"cmp"
	"fmt"
	"math"
	"math/bits"
	"net"
	"net/netip"
	"slices"
	"time"

	"fengsui/node/site/policy"
)

// These limits apply to a list of addresses to block. A list is refused if it is too long, or if it would block large
// parts of the internet.
const (
	blocksMax       = 1 << 16
	entriesMax      = blocksMax + policy.IsolationsMax // a kernel transaction of about 5 MB
	minPrefixBitsV4 = 8                                // shorter prefixes are refused
	minPrefixBitsV6 = 16
	refusalSuffix   = "; nothing of the list was applied"
)

// Capacity returns the number of entries that a list may have beside its isolations.
func (*Enforcer) Capacity() int { return blocksMax }

// checkSafe refuses lists that would harm the node itself. checkOwnAddrs is set if the list is enforced in the host's
// network namespace, where this machine's own addresses must not be blocked.
func checkSafe(prefixes []netip.Prefix, checkOwnAddrs bool) error {
	if len(prefixes) > entriesMax {
		return &Refusal{
			ErrUnsafeList,
			fmt.Sprintf("the list has %d entries, at most %d are enforced%s", len(prefixes), entriesMax, refusalSuffix),
		}
	}
	var ownAddrs []netip.Addr
	if checkOwnAddrs {
		ownAddrs = ListMachineAddresses()
	}
	for _, p := range prefixes {
		if reason := unsafeReason(p, ownAddrs); reason != "" {
			return &Refusal{ErrUnsafeList, "entry " + p.String() + " " + reason + refusalSuffix}
		}
	}
	return nil
}

func unsafeReason(p netip.Prefix, ownAddrs []netip.Addr) string {
	if !p.IsValid() {
		return "is not an address or prefix"
	}
	p = netip.PrefixFrom(p.Addr().Unmap(), unmappedBits(p)).Masked()
	shortest := minPrefixBitsV4
	if p.Addr().Is6() {
		shortest = minPrefixBitsV6
	}
	switch {
	case p.Addr().Zone() != "" || !p.IsValid():
		return "is not an address or prefix"
	case p.Bits() < shortest:
		return fmt.Sprintf("is wider than /%d", shortest)
	case p.Addr().IsLoopback():
		return "is loopback"
	case p.Addr().IsUnspecified():
		return "is the unspecified address"
	case p.Addr().IsMulticast():
		return "is multicast"
	}
	for _, a := range ownAddrs {
		if p.Contains(a) {
			return "holds this machine's own address " + a.String()
		}
	}
	return ""
}

// unmappedBits returns the length of p, without the 96 leading bits of an IPv4-mapped IPv6 address.
func unmappedBits(p netip.Prefix) int {
	if p.Addr().Is4In6() {
		return p.Bits() - 96
	}
	return p.Bits()
}

// ListMachineAddresses lists this machine's addresses. It returns nil if they cannot be listed, which skips that check.
func ListMachineAddresses() []netip.Addr {
	list, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	var out []netip.Addr
	for _, a := range list {
		if n, ok := a.(*net.IPNet); ok {
			if addr, ok := netip.AddrFromSlice(n.IP); ok {
				out = append(out, addr.Unmap())
			}
		}
	}
	return out
}

// These are the limits of the timeout, after which the kernel unblocks a range. The value forever means no timeout.
const (
	forever time.Duration = math.MaxInt64

	minTimeout = 20 * time.Millisecond // the kernel rounds down to its ticks, and takes zero for no timeout
	// A timeout above maxTimeout is replaced by forever, because some kernels overflow on very long timeouts. The node
	// then ends the block itself.
	maxTimeout = 10 * 365 * 24 * time.Hour
)

// addrRange is an inclusive range of addresses of one family, and the time for which it is blocked.
type addrRange struct {
	from, to netip.Addr
	timeout  time.Duration
}

// rangesAt converts the blocks that are still active at now to the fewest ranges, ascending and with IPv4 first. The
// kernel's nftables interval sets do not allow overlaps, so each address gets the longest timeout of the blocks that
// contain it. If useTimeouts is false, every range gets the timeout forever.
func rangesAt(blocks []policy.Block, now time.Time, useTimeouts bool) []addrRange {
	all := make([]addrRange, 0, len(blocks))
	for _, b := range blocks {
		timeout := forever
		if !b.Until.IsZero() {
			timeout = b.Until.Sub(now)
		}
		if timeout <= 0 {
			continue
		}
		if !useTimeouts || timeout > maxTimeout {
			timeout = forever
		}
		p := netip.PrefixFrom(b.Prefix.Addr().Unmap(), unmappedBits(b.Prefix)).Masked()
		all = append(all, addrRange{p.Addr(), lastAddr(p), max(timeout, minTimeout)})
	}
	// Sort by first address. Of ranges that begin together, the larger comes first, as flatten requires.
	slices.SortFunc(all, func(a, b addrRange) int { return cmp.Or(a.from.Compare(b.from), b.to.Compare(a.to)) })
	return flatten(all)
}

// flatten converts sorted ranges into ranges that do not overlap. The input ranges come from prefixes, so any two are
// either disjoint, or the earlier contains the later.
func flatten(sorted []addrRange) []addrRange {
	var out []addrRange
	// enclosing is a stack of nested ranges, with the innermost on top. The field from of each is the first address
	// that has not been output yet. When an inner range is finished, the start of the range around it is moved past it.
	var enclosing []addrRange
	closeInnermost := func() {
		inner := enclosing[len(enclosing)-1]
		enclosing = enclosing[:len(enclosing)-1]
		out = appendRange(out, inner)
		if len(enclosing) > 0 {
			enclosing[len(enclosing)-1].from = inner.to.Next()
		}
	}
	for _, r := range sorted {
		for len(enclosing) > 0 && enclosing[len(enclosing)-1].to.Less(r.from) {
			closeInnermost()
		}
		if len(enclosing) > 0 {
			outer := enclosing[len(enclosing)-1]
			// Drop r if the range around it already blocks its addresses for at least as long.
			if r.timeout <= outer.timeout {
				continue
			}
			// Output the part of the outer range that precedes r.
			out = appendRange(out, addrRange{outer.from, r.from.Prev(), outer.timeout})
		}
		enclosing = append(enclosing, r)
	}
	for len(enclosing) > 0 {
		closeInnermost()
	}
	return out
}

// appendRange appends r unless it is empty. It extends the last range instead if r adjoins it and has the same timeout.
func appendRange(list []addrRange, r addrRange) []addrRange {
	// from is invalid if it was moved past the highest address of its family.
	if !r.from.IsValid() || r.to.Less(r.from) {
		return list
	}
	last := len(list) - 1
	if last >= 0 && list[last].to.Next() == r.from && list[last].timeout == r.timeout {
		list[last].to = r.to
		return list
	}
	return append(list, r)
}

// lastAddr returns the highest address of a masked prefix.
func lastAddr(p netip.Prefix) netip.Addr {
	b := p.Addr().AsSlice()
	for i := p.Bits(); i < len(b)*8; i++ {
		b[i/8] |= 1 << (7 - i%8)
	}
	a, _ := netip.AddrFromSlice(b) // 4 or 16 bytes by construction
	return a
}

// listPrefixes returns the fewest prefixes that cover the ranges which have not timed out at an age.
func listPrefixes(ranges []addrRange, age time.Duration) (list []netip.Prefix) {
	list = slices.Grow(list, len(ranges))
	for i := 0; i < len(ranges); i++ {
		joined := ranges[i]
		if joined.timeout <= age {
			continue
		}
		for ; i+1 < len(ranges) && ranges[i+1].timeout > age && ranges[i+1].from == joined.to.Next(); i++ {
			joined.to = ranges[i+1].to
		}
		if joined.from == joined.to {
			list = append(list, netip.PrefixFrom(joined.from, joined.from.BitLen()))
		} else {
			list = append(list, joined.prefixes()...)
		}
	}
	return list
}

// prefixes returns the fewest prefixes that cover exactly the range.
func (r addrRange) prefixes() []netip.Prefix {
	var out []netip.Prefix
	for from := r.from; from.IsValid() && from.Compare(r.to) <= 0; {
		// Begin with the largest prefix that starts at from, and halve it until it fits into the range.
		length := from.BitLen() - trailingZeros(from)
		p := netip.PrefixFrom(from, length)
		for lastAddr(p).Compare(r.to) > 0 {
			length++
			p = netip.PrefixFrom(from, length)
		}
		out = append(out, p)
		from = lastAddr(p).Next()
	}
	return out
}

func trailingZeros(a netip.Addr) int {
	b := a.AsSlice()
	n := 0
	for i := len(b) - 1; i >= 0; i-- {
		if b[i] != 0 {
			return n + bits.TrailingZeros8(b[i])
		}
		n += 8
	}
	return n
}
