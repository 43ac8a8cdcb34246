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

// canReportPolicies tells whether a site can say now what it does with a policy, which takes a link and a commit.
func canReportPolicies(s api.TopologySite) bool {
	return isReachable(s) && s.Health.State != api.SiteStuck
}

// addHealth adds what a site's health says about its state with a document.
func addHealth(out *api.PolicySite, site api.TopologySite, d *wire.Document) {
	h := site.Health
	out.Health = h.State
	switch {
	case out.State == "applied" && isExpired(d) && !canReportPolicies(site):
		out.State, out.Reason = "unknown", "it has expired, and the site ends it by its own clock"
		if !isReachable(site) {
			out.At = site.Since
		}
	case out.Reason != "" || !isPending(out.State) && out.State != "unknown":
	case h.State == api.SiteStuck:
		out.Reason = sitehealth.Describe(h, sitehealth.AtLevel(api.SiteStuck)).EN
	case d.GetKind() == policy.KindBlocklist && h.Enforcement == sitehealth.EnforcementOff && !issue.TermsOf(d).Withdrawn:
		out.Reason = "cannot block: enforcement is off there"
	}
}
