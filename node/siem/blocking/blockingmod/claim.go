package blockingmod

import (
	"net/netip"
	"slices"

	"fengsui/node/site/policy"
	"fengsui/node/site/siteranges"
)

// ReadClaim returns this site's networks, and the public addresses outside them that block lists must spare.
func (m *Module) ReadClaim() (claim siteranges.Claim, err error) {
	index, err := m.policy.Coverage()
	if err != nil {
		return claim, err
	}
	own, err := m.listOwn(m.Service.Method())
	if err != nil {
		return claim, err
	}
	// Whole private blocks go first, because they would absorb the units' networks within them.
	specific := slices.DeleteFunc(index.ListNetworks(), func(r policy.ProtectedRange) bool {
		return !slices.ContainsFunc(r.ListPrefixes(), siteranges.IsSpecific)
	})
	networks := policy.NewProtectedSet(specific)
	for _, r := range networks {
		claim.Ranges = append(claim.Ranges, r.ListPrefixes()...)
	}
	for _, r := range own {
		isPublicHost := r.First == r.Last && r.First.IsGlobalUnicast() && !r.First.IsPrivate()
		if isPublicHost && networks.Find(netip.PrefixFrom(r.First, r.First.BitLen())) == nil {
			claim.Services = append(claim.Services, r.First)
		}
	}
	return claim, nil
}
