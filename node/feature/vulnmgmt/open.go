package vulnmgmt

import "fengsui/gmcrypto/identity"

// EachOpen calls each for every open or ticketed vulnerability at this site and below, with its site, the name of its
// unit, and its level from 1 (critical).
func (svc *Service) EachOpen(each func(site identity.Site, unit string, level int)) error {
	g, err := svc.Ranking("")
	if err != nil {
		return err
	}
	for _, h := range g.Hosts {
		if len(h.items) == 0 {
			continue
		}
		a := g.Assets.At(h.Site, h.Addr)
		unit := a.Label().Unit
		for w := range g.Of(h, &a) {
			if w.facetMask()&needsFixMask != 0 {
				each(h.Site, unit, int(w.level))
			}
		}
	}
	return nil
}
