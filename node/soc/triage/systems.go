package triage

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
)

// NoSystem is the system name for alerts that concern no registered business system.
const NoSystem = "-"

// Distribution holds alert counts by business system. Rest counts the alerts of the systems that are not listed. If
// Partial is set, the counts are incomplete before that time.
type Distribution struct {
	Systems []SystemAlerts `json:"systems" doc:"the 200 with most alerts, in that order"`
	Rest    uint64         `json:"rest" doc:"alerts of further systems"`
	Alerts  uint64         `json:"alerts" doc:"all matches that pass the filter: the systems and the rest add up to it"`
	Partial time.Time      `json:"partial,omitzero" doc:"before this moment groups are missing"`
}

// SystemAlerts counts the alerts of one business system. A group aggregates similar alerts. Open counts the groups that
// no analyst has claimed, and Level is that of the most severe group, from 1 (critical) to 4 (low).
type SystemAlerts struct {
	System string `json:"system" doc:"- for none"`
	Alerts uint64 `json:"alerts"`
	Groups int    `json:"groups"`
	Open   int    `json:"open" doc:"groups that nobody has"`
	Level  int    `json:"level" doc:"of its gravest group"`
}

// systemFinder returns a function that looks up the business system of an alert group. It tries the site's own host
// that the group concerns, then the target, and then the source. The function is not safe for concurrent use.
func (svc *Service) systemFinder() func(*Group) string {
	// lookups caches, for each site that raised alerts, the function that maps an address to its business system.
	lookups := map[identity.Site]func(netip.Addr) string{}
	return func(g *Group) string {
		if svc.cfg.Systems == nil {
			return NoSystem
		}
		if lookups[g.Origin] == nil {
			lookups[g.Origin] = svc.cfg.Systems(g.Origin)
		}
		for _, host := range [...]string{g.OwnHost(), g.Target, g.Source} {
			if a, err := netip.ParseAddr(host); err == nil {
				if system := lookups[g.Origin](a); system != "" {
					return system
				}
			}
		}
		return NoSystem
	}
}

// BySystem counts all alerts that match a filter, each under one business system. Systems with the same name at several
// sites are merged.
func (svc *Service) BySystem(ctx context.Context, me Person, f Filter) (Distribution, error) {
	// After is a page cursor, and this result has no pages.
	if f.After != "" {
		return Distribution{}, errNoPages
	}
	rows, listing, err := svc.selectRows(ctx, me, &f, time.Now().UTC())
	out := Distribution{Partial: listing.Partial}
	sums := map[string]SystemAlerts{}
	systemOf := svc.systemFinder()
	for _, r := range rows {
		name := systemOf(r.group)
		s := cmp.Or(sums[name], SystemAlerts{System: name, Level: r.group.Level})
		s.Alerts = s.Alerts + r.group.Count
		s.Groups = s.Groups + 1
		s.Level = min(s.Level, r.group.Level)
		if r.state == StateOpen {
			s.Open++
		}
		sums[name] = s
		out.Alerts = out.Alerts + r.group.Count
	}
	all := slices.SortedFunc(maps.Values(sums), func(a, b SystemAlerts) int {
		return cmp.Or(cmp.Compare(b.Alerts, a.Alerts), cmp.Compare(a.System, b.System))
	})
	out.Systems = append([]SystemAlerts{}, all[:min(len(all), talliesMax)]...)
	for _, s := range all[len(out.Systems):] {
		out.Rest += s.Alerts
	}
	return out, err
}
