package vulnmgmt

import "fengsui/gmcrypto/identity"

// EachOpen calls each for every open or ticketed vulnerability at this site and below, with its site, the name of its
// unit, and its level from 1 (critical).
func (svc *Service) EachOpen(fn func(site identity.Site, unit string, level int)) error {
	ranking, err := svc.Ranking("")
	if err != nil {
		return err
	}
	for _, h := range ranking.Hosts {
		if len(h.items) == 0 {
			continue
		}
		asset := ranking.Assets.At(h.Site, h.Addr)
		unit := asset.Label().Unit
		for ranked := range ranking.VulnerabilitiesOf(h, &asset) {
			if ranked.facetMask()&needsFixMask != 0 {
				fn(h.Site, unit, int(ranked.level))
			}
		}
	}
	return nil
}
