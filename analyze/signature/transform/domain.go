package transform

import (
	"net/netip"
	"strings"

	"golang.org/x/net/publicsuffix"
)

// suffixOf returns the public suffix of a host name, or "" if the name has no dot. For an IP address it returns the
// last number, as for any name without a known suffix.
func suffixOf(name string) string {
	dot := strings.LastIndexByte(name, '.')
	if dot < 0 {
		return ""
	}
	if _, err := netip.ParseAddr(name); err == nil {
		return name[dot+1:]
	}
	suffix, _ := publicsuffix.PublicSuffix(name)
	return suffix
}

// domain appends the registered domain of a host name, which is its public suffix and one more label. It appends
// nothing if there is none.
func domain(dst, in []byte) []byte {
	name := string(in)
	suffix := suffixOf(name)
	above, ok := strings.CutSuffix(name, "."+suffix)
	if suffix == "" || !ok {
		return dst
	}
	return append(dst, name[strings.LastIndexByte(above, '.')+1:]...)
}

// tld appends the public suffix of a host name ("com", "co.uk"). It appends nothing for a name without a dot.
func tld(dst, in []byte) []byte { return append(dst, suffixOf(string(in))...) }
