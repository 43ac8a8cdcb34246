package dnswatch

import "strings"

// MayCarryData reports whether a DNS message could count towards the tunnel detectors [Tunnel] and [TunnelBurst]. It is
// a prefilter: most ordinary messages cannot, and this test is much faster than the detectors' analysis of the name.
func (m *Model) MayCarryData(name, queryType string) bool {
	// The answers to some types of query have space for arbitrary data, whatever the name is.
	if CarriesData(queryType) {
		return true
	}
	// Drop the last two labels, which belong to the registered domain.
	for range 2 {
		name = name[:max(strings.LastIndexByte(name, '.'), 0)]
	}
	// A long name nearly always needs the full analysis, so it passes without a search for labels that look encoded.
	const longNameBytes = 48
	if len(name) >= longNameBytes {
		return true
	}
	name = strings.ToLower(name)
	return m.countEncodedBytes(name) > 0 || findEncodedText(name) != ""
}
