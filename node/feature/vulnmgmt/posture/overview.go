package posture

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/analyze/risk"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/storage/lwwstore"
)

// Overview is the security posture of a scope (a site and its subtree): its score, and how the score has developed.
// Paths counts the attack paths. Cycle is the interval at which the posture is recorded.
type Overview struct {
	risk.Posture
	At        time.Time     `json:"at"`
	Partial   bool          `json:"partial,omitempty" doc:"some of the week's alerts could not be counted"`
	Yesterday *risk.Posture `json:"yesterday,omitempty"`
	// Trend has one point a day, or one an hour during a key period (a time of heightened protection), and one for now.
	Trend []Point `json:"trend" doc:"a point a cycle, and now"`
	// Sites lists the score of each site that has assets, worst first. A site's score does not include the sites below
	// it.
	Sites []Site         `json:"sites" doc:"each that has assets, by itself; the worst first"`
	Paths int            `json:"paths"`
	Cycle vulnmgmt.Cycle `json:"cycle"`
	// Groups is filled only on request, with the result of [Service.GroupAssets].
	Groups []AssetGroup `json:"groups,omitempty" doc:"by the attribute that was asked for; the worst 200"`
}

// Point is the score at one time, with the number of assets in each state. Ticketed counts those with an open ticket.
type Point struct {
	At          time.Time `json:"at"`
	Score       int       `json:"score"`
	Vulnerable  int       `json:"weak"`
	Attacked    int       `json:"attacked"`
	Compromised int       `json:"fallen"`
	Ticketed    int       `json:"ticketed"`
}

// Site is the posture of one site.
type Site struct {
	Site identity.Site `json:"site"`
	risk.Posture
}

// Overview returns the current score of a scope, with its trend and the score of each site in it.
func (svc *Service) Overview(ctx context.Context, scope string) (Overview, error) {
	cycle, errCycle := svc.cfg.Vulnerabilities.Cycle(ctx)
	snap, err := svc.getSnapshot(ctx, scope)
	if err := errors.Join(errCycle, err); err != nil {
		return Overview{}, err
	}
	sum := func(all censuses) risk.Census { return svc.sumCensuses(scope, all) }
	o := Overview{
		Posture: sum(snap.censuses).Posture(),
		At:      snap.at,
		Partial: snap.partial,
		Trend:   []Point{},
		Sites:   []Site{},
		Paths:   len(snap.paths),
		Cycle:   cycle,
	}
	for site, c := range snap.censuses {
		o.Sites = append(o.Sites, Site{Site: site, Posture: c.Posture()})
	}
	// Score is nil only for a census without assets, and the snapshot has a census only for the sites that have some.
	slices.SortFunc(o.Sites, func(a, b Site) int { return cmp.Or(*a.Score-*b.Score, cmp.Compare(a.Site, b.Site)) })

	yesterday, known, err := svc.dailyCensuses.Get(svc.cfg.Site, dayOf(snap.at.Add(-day)))
	if known {
		o.Yesterday = new(sum(yesterday).Posture())
	}
	history := svc.dailyCensuses
	// Period names the key period that is in force, if any. The hourly history is then used instead of the daily one.
	if cycle.Period != "" {
		history = svc.hourlyCensuses
	}
	err = errors.Join(err, history.Each(svc.cfg.Site, "", func(it lwwstore.Item[censuses]) bool {
		// Skip today's stored census, because the current one is added below.
		if it.Key != dayOf(snap.at) {
			o.addPoint(it.At.UTC(), sum(it.Value))
		}
		return true
	}))
	o.addPoint(snap.at, sum(snap.censuses))
	return o, err
}

func (o *Overview) addPoint(at time.Time, c risk.Census) {
	if score := c.Posture().Score; score != nil {
		o.Trend = append(o.Trend, Point{
			At:          at,
			Score:       *score,
			Vulnerable:  c.Count(risk.Vulnerable),
			Attacked:    c.Count(risk.Attacked),
			Compromised: c.Count(risk.Compromised),
			Ticketed:    c.Count(risk.Ticketed),
		})
	}
}

// sumCensuses adds up the censuses of the sites in a scope. A census counts a site's assets by their states, such as
// vulnerable or attacked.
func (svc *Service) sumCensuses(scope string, all censuses) risk.Census {
	total := risk.Census{}
	for site, c := range all {
		if svc.cfg.Covers(scope, site) {
			total.Add(c)
		}
	}
	return total
}

// Score returns the posture score of a scope, or nil if it has no assets. It uses a cached snapshot of all sites if
// there is one, because a report asks for each region in turn.
func (svc *Service) Score(ctx context.Context, scope string) (*int, error) {
	snapshotScope := scope
	if svc.cachedSnapshot.Load().isUsable("", maxSnapshotAge) {
		snapshotScope = ""
	}
	snap, err := svc.getSnapshot(ctx, snapshotScope)
	if err != nil {
		return nil, err
	}
	return svc.sumCensuses(scope, snap.censuses).Posture().Score, nil
}
