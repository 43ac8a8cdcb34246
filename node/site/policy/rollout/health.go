package rollout

import (
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/sitehealth"
)

func isExpired(d *wire.Document) bool {
	end := issue.TermsOf(d).NotAfter
	return end != 0 && end <= time.Now().UnixNano()
}

// canReportPolicies reports whether a site can currently report the state of a policy. The site must be reachable, and
// must not be stuck. A site is stuck if its records do not reach its ledger or are not accepted by its parent.
func canReportPolicies(s api.TopologySite) bool {
	return isReachable(s) && s.Health.State != api.SiteStuck
}

// addHealth copies a site's health into out, which is that site's state for the policy document d. If the health
// explains the state, it also sets out.Reason.
func addHealth(out *api.PolicySite, site api.TopologySite, d *wire.Document) {
	h := site.Health
	out.Health = h.State
	switch {
	case out.State == "applied" && isExpired(d) && !canReportPolicies(site):
		// The site ends an expired policy by itself, but it cannot report that now, so "applied" may be outdated.
		out.State = "unknown"
		out.Reason = "it has expired, and the site ends it by its own clock"
		if !isReachable(site) {
			out.At = site.Since
		}
	// The state already has a reason, or is final and needs none.
	case out.Reason != "", !isPending(out.State) && out.State != "unknown":
	case h.State == api.SiteStuck:
		out.Reason = sitehealth.Describe(h, sitehealth.AtLevel(api.SiteStuck)).EN
	case d.GetKind() == policy.KindBlocklist && h.Enforcement == sitehealth.EnforcementOff &&
		!issue.TermsOf(d).Withdrawn:
		out.Reason = "cannot block: enforcement is off there"
	}
}
