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

// canReportPolicies reports whether a site can currently report the state of a policy, which needs a link and the
// ability to commit.
func canReportPolicies(s api.TopologySite) bool {
	return isReachable(s) && s.Health.State != api.SiteStuck
}

// addHealth adds a site's health to its state for a policy, and uses it to explain that state.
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
