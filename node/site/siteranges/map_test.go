package siteranges

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

func parseClaim(text string) (claim Claim) {
	for network := range strings.FieldsSeq(text) {
		claim.Ranges = append(claim.Ranges, netip.MustParsePrefix(network))
	}
	return claim
}

func TestAnAddressBelongsToItsOnlyClaimant(t *testing.T) {
	m := NewMap(&topology.Lineage{}, map[identity.Site]Claim{
		"440000": parseClaim("10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 fc00::/7 fe80::/10"),
		"440100": parseClaim("10.16.0.0/12 192.168.7.0/24"),
		"440106": parseClaim("10.17.0.0/16 192.168.1.0/24 192.168.7.0/24 2001:db8:6::/48 59.255.1.8/32"),
		"440111": parseClaim("10.18.0.0/16 192.168.1.0/24 10.17.9.0/24"),
		"440203": parseClaim("0.0.0.0/0 45.0.0.0/8 10.0.0.0/9 2000::/3"),
	}, parseClaim("10.18.5.0/24").Ranges)
	for address, want := range map[string]identity.Site{
		"10.17.0.5":        "440106",
		"::ffff:10.17.0.5": "440106",
		"2001:db8:6::5":    "440106",
		"59.255.1.8":       "440106",
		"10.18.0.5":        "440111",
		"10.19.0.5":        "440100",
		"192.168.1.5":      "", // two counties
		"192.168.7.5":      "", // a county and its city
		"10.17.9.5":        "", // within a sibling's range
		"10.18.5.5":        "", // shared in another city
		"10.99.0.5":        "",
		"45.1.2.3":         "",
		"2001:db8:7::5":    "",
	} {
		if got := m.FindOwner(netip.MustParseAddr(address)); got != want {
			t.Errorf("FindOwner(%s) = %q, want %q", address, got, want)
		}
	}
}

func TestSharedRangesAndServicesAreProtected(t *testing.T) {
	claim := parseClaim("59.255.1.0/24")
	claim.Services = []netip.Addr{netip.MustParseAddr("202.96.128.86")}
	m := NewMap(&topology.Lineage{}, map[identity.Site]Claim{"440106": claim, "440111": claim}, nil)
	for address, want := range map[string]identity.Site{"59.255.1.8": "440106", "202.96.128.86": "440106", "203.0.113.9": ""} {
		if got := m.FindProtector(netip.MustParseAddr(address)); got != want {
			t.Errorf("FindProtector(%s) = %q, want %q", address, got, want)
		}
	}
}

func TestInventedSitesShareTheLimitsOfTheirCounty(t *testing.T) {
	claims := map[identity.Site]Claim{"440111": parseClaim("59.255.0.0/16")}
	for i := range maxRanges + 10 {
		claims[identity.Site(fmt.Sprintf("440106%04d", i+1))] = parseClaim(fmt.Sprintf("%d.%d.0.0/16", 45+i/256, i%256))
	}
	m := NewMap(&topology.Lineage{}, claims, nil)
	if got, want := len(m.claimants), maxPublicAddresses>>16+1; got != want || m.dropped != 10 {
		t.Errorf("%d ranges count and %d are dropped, want %d and 10", got, m.dropped, want)
	}
	if got := m.FindOwner(netip.MustParseAddr("59.255.1.1")); got != "440111" {
		t.Errorf("the other county's address belongs to %q, want 440111", got)
	}
}

func FuzzClaim(f *testing.F) {
	f.Add(`{"ranges":["10.1.0.9/16","10.1.0.0/24","","::ffff:10.1.0.0/112"],"services":["","10.1.0.5"]}`)
	f.Fuzz(func(t *testing.T, text string) {
		var claim Claim
		if json.Unmarshal([]byte(text), &claim) != nil {
			return
		}
		m := NewMap(&topology.Lineage{}, map[identity.Site]Claim{"440106": claim, "440111": parseClaim("10.1.0.0/16")}, nil)
		if got := m.FindOwner(netip.MustParseAddr("10.1.0.5")); got == "440106" {
			t.Errorf("with the ranges %v, a sibling's address belongs to %s, want 440111 or nobody", m.ListRanges(), got)
		}
	})
}
