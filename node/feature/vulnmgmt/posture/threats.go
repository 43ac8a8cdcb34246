package posture

import (
	"cmp"
	"context"
	"slices"

	"fengsui/analyze/risk"
	"fengsui/node/feature/vulnmgmt"
)

// Threats lists the threats to the assets of a scope (a site and its subtree), as LD/T 04-2022 §5.3 b requires.
// Observed threats have hit an asset in the last 7 days. Potential threats have not hit it yet.
type Threats struct {
	Observed []Threat `json:"suffered" doc:"by the category of the alerts"`
	// Potential lists vulnerabilities that are exploited elsewhere but have no alert on the asset, and threat
	// indicators that name an asset.
	Potential []Threat `json:"looming" doc:"flaws under attack elsewhere on assets where no alert names them, and indicators that name an asset"`
}

// Threat is one of the 20 threats that affect the most assets. Depending on Kind, Value is a kind of alert, a
// vulnerability's public number or a host. Assets counts the affected assets, and Important the important ones of them.
type Threat struct {
	Kind      string `json:"kind" enum:"category,flaw,indicator"`
	Value     string `json:"value"`
	Title     string `json:"title,omitempty"`
	TitleZH   string `json:"title_zh,omitempty"`
	Assets    int    `json:"assets"`
	Important int    `json:"important"`

	lastCounted *assetState
}

const threatsMax = 20

type threats map[string]*Threat

// add counts an asset for a threat, at most once. It relies on all calls for one asset being consecutive.
func (th threats) add(s *assetState, t Threat) {
	if th[t.Value] == nil {
		th[t.Value] = new(t)
	}
	if known := th[t.Value]; known.lastCounted != s {
		known.lastCounted = s
		known.Assets++
		if s.marks.Has(risk.Important) {
			known.Important++
		}
	}
}

func (th threats) top() []Threat {
	list := []Threat{}
	for _, t := range th {
		list = append(list, *t)
	}
	slices.SortFunc(list, func(a, b Threat) int {
		return cmp.Or(b.Assets-a.Assets, b.Important-a.Important, cmp.Compare(a.Value, b.Value))
	})
	return list[:min(len(list), threatsMax)]
}

// Threats matches alerts, known vulnerabilities and threat intelligence against the assets of a scope.
func (svc *Service) Threats(ctx context.Context, scope string) (Threats, error) {
	snap, err := svc.getSnapshot(ctx, scope)
	if err != nil {
		return Threats{}, err
	}
	// signatures maps a vulnerability's public number, such as a CVE ID, to the sorted rules and indicators that detect
	// attacks on it. A vulnerability package bundles a list of vulnerabilities with such rules and indicators.
	signatures := map[string][]string{}
	for _, pack := range svc.cfg.Vulnerabilities.Packages() {
		for _, f := range pack.Flaws {
			signatures[f.ID] = slices.Sorted(slices.Values(slices.Concat(signatures[f.ID], pack.Rules,
				pack.Indicators)))
		}
	}
	observed, potential := threats{}, threats{}
	for _, s := range snap.assets {
		for _, g := range s.alerts {
			observed.add(s, Threat{Kind: "category", Value: g.Kind()})
		}
		// Listed looks up the asset's host in threat intelligence.
		if name, listed := svc.cfg.Listed(s.host()); listed {
			potential.add(s, Threat{Kind: "indicator", Value: s.host(), Title: name})
		}
		// Skip an asset that has no vulnerability that is known to be exploited.
		if !s.marks.Has(risk.Exploitable) {
			continue
		}
		for vulnerability := range snap.vulnerabilities(s) {
			if isPotentialThreat(vulnerability, s, signatures[vulnerability.Number]) {
				potential.add(s, Threat{
					Kind:    "flaw",
					Value:   vulnerability.Number,
					Title:   vulnerability.Title,
					TitleZH: vulnerability.TitleZH,
				})
			}
		}
	}
	return Threats{Observed: observed.top(), Potential: potential.top()}, nil
}

// isPotentialThreat reports whether an asset has a vulnerability that is known to be exploited, and no alert for it.
func isPotentialThreat(vulnerability vulnmgmt.Ranked, s *assetState, signatures []string) bool {
	if !vulnerability.Exploited || !vulnerability.State.Exists() {
		return false
	}
	target := exposureFilter{numbers: []string{vulnerability.Number}, detectors: signatures}
	return !slices.ContainsFunc(s.alerts, target.matchesAlert)
}
