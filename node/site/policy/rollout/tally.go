package rollout

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/policy"
	"fengsui/node/site/sitehealth"
)

// maxDeliveryTime is how long a policy that is due may be on its way to a site before somebody should look.
const maxDeliveryTime = 15 * time.Minute

func tallySites(kind string, sites ...api.PolicySite) (tally api.PolicyTally) {
	for _, site := range sites {
		switch {
		case site.State == "ended":
			continue
		case site.State == "applied":
			tally.InForce++
		case site.State == "held", site.State == api.PolicyDeclined, declines(site.Limits, kind):
			tally.Declined++
		case site.State == "refused":
			tally.Refused++
		default:
			tally.OnItsWay++
		}
		tally.Wanted++
	}
	return tally
}

// ListDifferences returns, by site, the policies that are refused or overdue there. It needs no health report, so it
// also covers earlier releases, and policies that a site has rejected on arrival.
func (svc *Service) ListDifferences(ctx context.Context) (map[string][]api.SiteProblem, error) {
	reader, err := svc.statusReader(ctx)
	if err != nil {
		return nil, err
	}
	differences := map[string][]api.SiteProblem{}
	err = reader.eachPolicy(func(history *issue.DocumentInfo, status api.PolicyStatus) {
		lastProgress := timeutil.FromNanos(history.Progress.GetChanged())
		for _, site := range status.Sites {
			if problem, found := findDifference(&status.Policy, site, lastProgress, time.Now()); found {
				differences[site.Site] = append(differences[site.Site], problem)
			}
		}
	})
	return differences, err
}

func findDifference(p *api.Policy, site api.PolicySite, lastProgress, now time.Time) (problem api.SiteProblem, found bool) {
	tally := tallySites(p.Kind, site)
	due := timeutil.Later(timeutil.Later(p.Created, p.Terms.From), lastProgress)
	awaitsWave := site.State == "waiting" && p.Rollout != nil && p.Rollout.State == "running"
	// A site that has a block list knows whether its refusal leaves anything unblocked, and reports that itself.
	isReportedBySite := p.Kind == policy.KindBlocklist && !site.Received.IsZero()
	switch {
	case !policy.Known(p.Kind), site.Limits.OneWay:
		return problem, false
	case tally.Refused > 0 && !isReportedBySite:
		problem = api.SiteProblem{ID: sitehealth.Policies, Level: api.SiteDegraded, Since: site.At}
	case tally.OnItsWay > 0 && !awaitsWave && now.Sub(due) > maxDeliveryTime+site.Limits.Delay:
		problem = api.SiteProblem{ID: sitehealth.PoliciesOverdue, Level: api.SiteWarning, Since: due}
	default:
		return problem, false
	}
	problem.Detail = describeDifference(policy.Key{Issuer: p.Issuer, Kind: p.Kind, Name: p.Name}, p.Version, site.VersionInForce)
	return problem, true
}

// describeDifference leaves out the reason, which may quote the policy. More people can read health than policies.
func describeDifference(key policy.Key, wanted, inForce uint64) string {
	if inForce == 0 || inForce == wanted {
		return fmt.Sprintf("%s: version %d is not in force", key, wanted)
	}
	return fmt.Sprintf("%s: version %d runs in place of version %d", key, inForce, wanted)
}

// CheckVerdicts is degraded while this node refuses a policy, or has rejected one on arrival. Block lists that have
// arrived have a check of their own.
func CheckVerdicts(verdicts []policy.Verdict, rejected map[issue.Key]issue.Rejection) (telemetry.State, string) {
	var refused []string
	for key, r := range rejected {
		refused = append(refused, fmt.Sprintf("%s: version %d was rejected on arrival: %v", key, r.Version, r.Reason))
	}
	slices.Sort(refused)
	for _, v := range verdicts {
		if !v.Applied && v.Kind != policy.KindBlocklist {
			refused = append(refused, describeDifference(v.Key, v.Version, v.InForce))
		}
	}
	if len(refused) == 0 {
		return telemetry.OK, ""
	}
	return telemetry.Degraded, policy.JoinReasons(refused)
}
