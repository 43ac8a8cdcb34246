package threatintel

import (
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/guard"
)

// Review checks proposed indicators against one snapshot of the store.
type Review struct {
	view   *view
	guards []*guard.Guard
	now    time.Time
}

// NewReview returns a Review of the store as it is now.
func (svc *Service) NewReview() *Review {
	v := svc.view.Load()
	return &Review{view: v, guards: []*guard.Guard{&v.feedGuard, svc.ownAssetsGuard(), svc.ownedBelowGuard()}, now: svc.cfg.Docs.Clock.Now()}
}

// IsHarmless reports whether a value has been dismissed, is on a warning list, or belongs to this site or one below.
func (r *Review) IsHarmless(c *claim.Claim) bool {
	if e := r.view.entryByKey(c.Key(), r.now); e != nil && e.State == claim.Dismissed {
		return true
	}
	return slices.ContainsFunc(r.guards, func(g *guard.Guard) bool { return g.Check(c.Observable()) != "" })
}

// IsEntered reports whether a value raises alerts, and a person at this site or above has entered it.
func (r *Review) IsEntered(c *claim.Claim) bool {
	e := r.view.entryByKey(c.Key(), r.now)
	return e != nil && e.State == claim.Active && slices.ContainsFunc(e.WeightedClaims, func(w claim.WeightedClaim) bool {
		return w.Source == claim.ManualSource && !w.Benign && w.Weight > 0
	})
}
