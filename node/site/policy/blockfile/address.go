package blockfile

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"net/netip"
	"strconv"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/internal/lazyregexp"
)

// In general, a range that is not exactly one prefix must lie within one /16 (IPv4) or /64 (IPv6). Two addresses that
// are further apart are more likely two separate machines, such as an attacker and its victim.
const (
	widestRangeBits4 = 16
	widestRangeBits6 = 64
)

var (
	// These patterns match what may follow an address: the dash of a range, a mask, a prefix length and a port.
	dashAhead = lazyregexp.New(`^ *(?:-{1,2}|~|〜|—+|–|－|至|到|to ) *`)
	maskAhead = lazyregexp.New(`^(?i)(?: */ *| +| *(?:netmask|mask|子网掩码|掩码) *:? *)((?:255|0)\.\d+\.\d+\.\d+)`)
	bitsAhead = lazyregexp.New(`^ */ *(\d{1,3})`)
	portAhead = lazyregexp.New(`^:\d{1,5}`)
)

// addressAt parses the address at the start of s, and returns its length n, which is 0 if there is none.
func addressAt(s string) (a netip.Addr, n int) {
	n = countLeading(s, "0123456789.")
	if a, err := netip.ParseAddr(strings.TrimRight(s[:n], ".")); err == nil {
		return a, len(strings.TrimRight(s[:n], "."))
	}
	// It is not IPv4, so try IPv6. Trailing dots are punctuation in both cases.
	n = len(strings.TrimRight(s[:countLeading(s, "0123456789abcdefABCDEF:.")], "."))
	if a, err := netip.ParseAddr(s[:n]); err == nil && !a.IsUnspecified() {
		return a.Unmap(), n
	}
	return a, 0
}

// countLeading counts the leading bytes of s that are in set, up to the maximum length of an address.
func countLeading(s, set string) (n int) {
	for n < min(len(s), 64) && strings.IndexByte(set, s[n]) >= 0 {
		n++
	}
	return n
}

// parseSuffix parses the part of s that belongs to the preceding address a: a prefix length, a mask, the end of a range
// or a port. It returns the prefixes that the entry covers and the remaining text. skippedPort reports whether the
// suffix was a port, which is not part of the result.
func parseSuffix(a netip.Addr, s string) (list []netip.Prefix, rest string, skippedPort bool, err error) {
	singleAddress := []netip.Prefix{netip.PrefixFrom(a, a.BitLen())}
	if s == "" || s[0] == ',' {
		return singleAddress, s, false, nil
	}
	if m := maskAhead.FindStringSubmatch(s); m != nil && a.Is4() {
		p, err := applyMask(a, m[1])
		return []netip.Prefix{p}, s[len(m[0]):], false, err
	}
	// If a dot follows the digits, they are not a prefix length. They may begin a second address, as in
	// 192.0.2.1/192.0.2.2.
	if m := bitsAhead.FindStringSubmatch(s); m != nil && !strings.HasPrefix(s[len(m[0]):], ".") {
		p, err := applyMask(a, m[1])
		return []netip.Prefix{p}, s[len(m[0]):], false, err
	}
	if m := portAhead.FindString(s); m != "" {
		return singleAddress, s[len(m):], true, nil
	}
	dash := dashAhead.FindString(s)
	if dash == "" {
		return singleAddress, s, false, nil
	}
	rest = s[len(dash):]
	last, n := addressAt(rest)
	if n == 0 {
		n = countLeading(rest, "0123456789")
		if n == 0 {
			// the dash introduces a remark; replace it with a space, which ends the entry
			return singleAddress, " " + rest, false, nil
		}
		// The range gives only the last octet of its end, as in 192.0.2.1-20. If other text follows the number, the
		// number may instead begin a remark. In that case it counts as an octet only if there is a space after the
		// number and no space before the dash.
		octet, err := strconv.ParseUint(rest[:n], 10, 8)
		after := strings.TrimLeft(rest[n:], " ")
		textFollows := after != "" && !endsEntry(after)
		spaceAfterNumber := after != rest[n:]
		spaceBeforeDash := dash[0] == ' '
		mayBeRemark := textFollows && (!spaceAfterNumber || spaceBeforeDash)
		if err != nil || !a.Is4() || mayBeRemark {
			return nil, "", false, fmt.Errorf("%.40q is not a range: write its first and last address", a.String()+s)
		}
		b := a.As4()
		b[3] = byte(octet)
		last = netip.AddrFrom4(b)
	}
	list, err = rangeToPrefixes(a, last)
	return list, rest[n:], false, err
}

// applyMask applies a prefix length, a mask (255.255.255.0) or a wildcard mask (0.0.0.255).
func applyMask(a netip.Addr, mask string) (netip.Prefix, error) {
	// First read mask as a prefix length. If it is in dotted form instead, the next step replaces length and err.
	length, err := strconv.Atoi(strings.TrimPrefix(mask, "/"))
	if m, maskErr := netip.ParseAddr(mask); maskErr == nil && m.Is4() && a.Is4() && !m.IsUnspecified() {
		b := m.As4()
		value := binary.BigEndian.Uint32(b[:])
		// A wildcard mask is the inverse of a netmask.
		if b[0] == 0 {
			value = ^value
		}
		length = bits.OnesCount32(value)
		// The mask is valid only if its ones are contiguous. In that case, clear the error from parsing it as a number.
		if bits.LeadingZeros32(^value) == length {
			err = nil
		}
	}
	p := netip.PrefixFrom(a, length)
	switch {
	case err != nil || !p.IsValid():
		return p, fmt.Errorf("%.40q is not a valid mask or prefix length for %s", mask, a)
	case p.Masked() != p:
		return p, fmt.Errorf("%s has host bits set: write %s for the network, or %s for the one address", p,
			p.Masked(), a)
	}
	return p, nil
}

// rangeToPrefixes returns the fewest prefixes that cover exactly the addresses from first to last.
func rangeToPrefixes(first, last netip.Addr) (list []netip.Prefix, err error) {
	list = uservalue.NewRange(first, last).Prefixes()
	if list == nil {
		return nil, fmt.Errorf("%s-%s is not a range: it ends before it begins", first, last)
	}
	minBits := widestRangeBits4
	if first.Is6() {
		minBits = widestRangeBits6
	}
	// A range from x.x.0.0 (or .1) to x.x.255.255 (or .254) is clearly intended, however wide it is.
	wholeSlash16s := first.Is4() && first.As4()[2] == 0 && first.As4()[3] <= 1 && last.As4()[2] == 255 &&
		last.As4()[3] >= 254
	if len(list) > 1 && !wholeSlash16s && !netip.PrefixFrom(first, minBits).Contains(last) {
		return nil, fmt.Errorf(
			"%s and %s are too far apart for a range: write prefixes, or separate two addresses with a comma", first,
			last)
	}
	return list, nil
}
