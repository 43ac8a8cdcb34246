package stats

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"fengsui/gmcrypto/identity"
)

// Risk holds the counts of open vulnerabilities and the security posture scores. They describe the time of counting,
// not the period that the other statistics cover. A vulnerability counts whether or not it has a ticket to fix it.
type Risk struct {
	Total   RiskRow   `json:"total"`
	Regions []RiskRow `json:"regions"`
	Units   []RiskRow `json:"units,omitempty" doc:"those with vulnerabilities, the worst first; a last one without a name has the rest"`
}

// RiskRow holds the numbers of one region, or of one unit (an organisation that owns assets).
type RiskRow struct {
	Name   string   `json:"name"`
	Open   int64    `json:"open"`
	Levels [4]int64 `json:"levels" doc:"of those that are open, critical first"`
	Score  *int     `json:"score,omitempty" doc:"of the posture; absent for units, and without assets"`
}

// add counts n open vulnerabilities of a level, from 1 (critical) to 4. A level outside that range counts as the
// nearest one.
func (r *RiskRow) add(level int, n int64) {
	r.Open += n
	level = min(max(level, 1), len(r.Levels))
	r.Levels[level-1] += n
}

// risk computes the Risk for the regions in t, the statistics that are being accumulated.
func (t *tally) risk(ctx context.Context) (*Risk, error) {
	type findingKey struct {
		site  identity.Site
		unit  string
		level int
	}
	found := map[findingKey]int64{}
	if err := t.EachOpenVulnerability(func(site identity.Site, unit string, level int) {
		if t.unit == nil || site == t.Site && unit == t.unit.Name {
			found[findingKey{site: site, unit: unit, level: level}]++
		}
	}); err != nil {
		return nil, fmt.Errorf("count the vulnerabilities: %w", err)
	}
	for key, n := range found {
		for _, counts := range []Counts{t.Total, t.regionCounts(key.site), t.unitRow(unitKey{key.site, key.unit}).Counts} {
			counts[Findings] += n
		}
	}
	out := &Risk{Regions: make([]RiskRow, len(t.Regions))}
	units := map[string]*RiskRow{}
	names := t.nameUnits()
	for key, n := range found {
		name := names[unitKey{key.site, key.unit}]
		if units[name] == nil {
			units[name] = &RiskRow{Name: name}
		}
		out.Total.add(key.level, n)
		region := slices.IndexFunc(t.Regions, func(r Row) bool { return t.inScope(r.Scope, key.site) })
		out.Regions[region].add(key.level, n)
		units[name].add(key.level, n)
	}
	// A final row without a name collects the vulnerabilities that have no unit, and those of the units beyond
	// unitsMax.
	rest := cmp.Or(units[""], &RiskRow{})
	delete(units, "")
	worstFirst := slices.SortedFunc(maps.Values(units), func(a, b *RiskRow) int {
		return cmp.Or(slices.Compare(b.Levels[:], a.Levels[:]), cmp.Compare(a.Name, b.Name))
	})
	for i, u := range worstFirst {
		if i < unitsMax {
			out.Units = append(out.Units, *u)
			continue
		}
		for level, n := range u.Levels {
			rest.add(level+1, n)
		}
	}
	if rest.Open > 0 {
		out.Units = append(out.Units, *rest)
	}
	// A posture score describes a whole site, so a unit has none.
	if t.unit != nil {
		return &Risk{Total: out.Total, Regions: []RiskRow{}, Units: out.Units}, nil
	}
	// This Overview only serves to collect the posture scores.
	scores := Overview{Scores: map[string]int{}}
	if err := scores.addScores(ctx, t); err != nil {
		return nil, fmt.Errorf("score the posture: %w", err)
	}
	out.Total.Score = scores.Score
	for i, r := range t.Regions {
		out.Regions[i].Name = r.Name
		if score, ok := scores.Scores[r.Scope]; ok {
			out.Regions[i].Score = &score
		}
	}
	return out, nil
}
