package rollout

import (
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/sitehealth"
)

const reasonUnwatched = "a site that is linked by files cannot be watched, so no wave waits for it"

func isExpired(d *wire.Document) bool {
	end := issue.TermsOf(d).NotAfter
	return end != 0 && end <= time.Now().UnixNano()
}

// canReportPolicies reports whether a site can currently report the state of a policy. The site must be reachable, and
// must not be stuck. A site is stuck if its records do not reach its ledger or are not accepted by its parent.
func canReportPolicies(s api.TopologySite) bool {
	return isReachable(s) && s.Health.State != api.SiteStuck
}

// canBeWatched reports whether the gate can measure a policy of the given kind at a site. It cannot if queries do not
// reach the site, or if the site does not apply such policies.
func canBeWatched(limits api.SiteLimits, kind string) bool {
	return !limits.ByFiles && !declines(limits, kind)
}

func declines(limits api.SiteLimits, kind string) bool {
	return kind == policy.KindBlocklist && limits.DeclinesBlocking
}

// addHealth copies a site's health into out, which is that site's state for the policy document d. If the health or the
// site's limits explain the state, it also sets out.Reason.
func addHealth(out *api.PolicySite, site api.TopologySite, d *wire.Document) {
	h := site.Health
	out.Health = h.State
	isBlockList := d.GetKind() == policy.KindBlocklist && !issue.TermsOf(d).Withdrawn
	switch {
	case out.State == "applied" && isExpired(d) && !canReportPolicies(site):
		// The site ends an expired policy by itself, but it cannot report that now, so "applied" may be outdated.
		out.State = "unknown"
		out.Reason = "it has expired, and the site ends it by its own clock"
		if !isReachable(site) {
			out.At = site.Since
		}
	case !isPending(out.State) && out.State != "unknown": // the state is final
	case site.Limits.OneWay:
		out.Reason = site.DescribeDelivery()
	case site.TooOld:
		out.Reason = "too old: upgrade it"
	case site.Limits.ByFiles && out.State == "waiting" && out.Wave > 1:
		out.Reason += "; " + reasonUnwatched
	case out.Reason != "":
	case h.State == api.SiteStuck:
		out.Reason = sitehealth.Describe(h, sitehealth.AtLevel(api.SiteStuck)).EN
	case isBlockList && site.Limits.DeclinesBlocking:
		out.Reason = policy.ReasonDeclined
	case isBlockList && h.Enforcement == sitehealth.EnforcementOff:
		out.Reason = "cannot block: enforcement is off there"
	case site.Limits.ByFiles && out.Wave > 0:
		out.Reason = site.DescribeDelivery() + "; " + reasonUnwatched
	case site.Limits.ByFiles:
		out.Reason = site.DescribeDelivery()
	}
}
