package vulnmgmt

import (
	"time"

	"fengsui/analyze/vuln"
	"fengsui/gmcrypto/identity"
)

// EachOpen calls fn for every open or ticketed vulnerability at this site and the sites below it. fn receives the
// vulnerability's site, the name of the unit (organization) that owns the asset or website, and the severity level,
// where 1 is critical.
func (svc *Service) EachOpen(fn func(site identity.Site, unit string, level int)) error {
	// The empty scope selects this site and all sites below it.
	ranking, err := svc.Ranking("")
	if err != nil {
		return err
	}
	for _, h := range ranking.Hosts {
		if len(h.items) == 0 {
			continue
		}
		asset := ranking.Assets.At(h.Site, h.Addr)
		label := asset.Label()
		for ranked := range ranking.VulnerabilitiesOf(h, &asset) {
			// facetMask includes a bit for the vulnerability's state. needsFixMask has the bits of "open" and
			// "ticketed".
			if ranked.facetMask()&needsFixMask != 0 {
				fn(h.Site, ranking.labelOf(h, &ranked.Definition, label).Unit, int(ranked.alertLevel))
			}
		}
	}
	return nil
}

// ListOpenSeverities returns the severities of the vulnerabilities that need a fix on a host of this site, and whether
// the host was ever scanned. host is its address, or else its name.
func (svc *Service) ListOpenSeverities(host string) (severities []vuln.Severity, scanned bool) {
	h := svc.index.get(svc.index.site, host)
	if h == nil {
		return nil, false
	}
	now := time.Now().UnixMilli()
	for i := range h.items {
		if it := &h.items[i]; it.state(now).NeedsFix() {
			severities = append(severities, max(it.definition.Value().Severity, vuln.Low))
		}
	}
	return severities, !h.LastScanned.IsZero()
}
