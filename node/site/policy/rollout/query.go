package rollout

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
	"fengsui/node/site/policy/reconciler"
)

const (
	queryTimeout = 5 * time.Second
	// checkTimeout limits Check. It is long because the draft (a policy that is not issued yet) must be transferred to
	// the sites and compiled there. A retry does not transfer the same data again.
	checkTimeout = time.Minute
)

// queryNodes sends a query to every live node of the given sites. It returns the replies by site and, for each site
// whose replies are incomplete, the reason.
func (svc *Service) queryNodes(
	ctx context.Context, nodeQuery reconciler.Query, sites []string, timeout time.Duration,
) (map[string][]reconciler.Reply, map[string]string, error) {
	replies := map[string][]reconciler.Reply{}
	failures := map[string]string{}
	expr, err := json.Marshal(nodeQuery)
	if err != nil || len(sites) == 0 {
		return replies, failures, err
	}
	// The query goes down this site's subtree, and Only restricts it to the given sites. The store StoreNodes yields
	// one row for each node, whose payload is that node's reply.
	q := &wire.Query{
		Id:          make([]byte, wire.IDBytes),
		Asker:       svc.Site.String(),
		Scope:       svc.Site.String(),
		Subtree:     true,
		Only:        sites,
		Store:       query.StoreNodes,
		Expr:        string(expr),
		Limit:       wire.QueryRowsMax,
		BudgetBytes: wire.QueryBytesMax,
		RemainingMs: uint32(timeout.Milliseconds()),
	}
	_, _ = rand.Read(q.Id) // never fails
	answer, err := svc.Hub.Ask(ctx, q)
	if err != nil {
		return nil, nil, api.Problemf(api.CodeRefused, "", "ask the sites: %v", err)
	}
	for _, row := range answer.Rows {
		var r reconciler.Reply
		if json.Unmarshal(row.Payload, &r) == nil {
			replies[row.Origin] = append(replies[row.Origin], r)
		}
	}
	for _, site := range sites {
		if len(replies[site]) == 0 {
			failures[site] = "it gave no answer that can be read"
		}
	}
	for _, s := range answer.Sites {
		if s.Code == wire.CodeDeadline {
			failures[s.Site] = "no answer in " + timeout.String()
		} else if s.Completeness != wire.Answered {
			failures[s.Site] = cmp.Or(s.Text, "no answer")
		}
	}
	return replies, failures, nil
}

// querySites is like queryNodes, but the sites may include third-party platforms, which cannot be queried.
func (svc *Service) querySites(
	ctx context.Context, q reconciler.Query, sites []api.TopologySite, timeout time.Duration,
) (map[string][]reconciler.Reply, map[string]string, error) {
	var ownPlatformSites []string
	for _, s := range sites {
		if !s.ThirdParty {
			ownPlatformSites = append(ownPlatformSites, s.Site)
		}
	}
	replies, failures, err := svc.queryNodes(ctx, q, ownPlatformSites, timeout)
	for _, s := range sites {
		if s.ThirdParty && err == nil {
			failures[s.Site] = "a platform of another maker cannot be asked"
		}
	}
	return replies, failures, err
}

// Check asks every target site to evaluate a draft. Nothing is signed or changed.
func (svc *Service) Check(ctx context.Context, r api.PolicyCheckRequest) (out api.PolicyCheck, err error) {
	draft, sites, err := svc.buildDraft(ctx, r.PolicyRequest)
	if err != nil {
		return out, err
	}
	// A dry run replays packets, so it is possible only for the kinds of policy that inspect packets.
	if r.DryRun && !slices.Contains([]string{policy.KindRuleset, policy.KindIndicators, policy.KindBlocklist}, r.Kind) {
		return out, badRequestf("a dry run is on packets, so for a ruleset, indicators or a blocklist")
	}
	// The query carries only a reference to the draft's body, which is put into the blob store.
	ref, err := svc.Blobs.Put(bytes.NewReader(r.Body))
	if err != nil {
		return out, err
	}
	replies, failures, err := svc.querySites(ctx, reconciler.Query{
		Ask:    reconciler.AskCheck,
		Kind:   r.Kind,
		Name:   r.Name,
		Draft:  ref,
		DryRun: r.DryRun,
	}, sites, checkTimeout)
	out = api.PolicyCheck{CostMax: dryrun.CostMax, Sites: []api.SiteCheck{}}
	for _, s := range sites {
		// Each site's state starts as "accepts". It becomes "unknown", "holds" or "refuses" below.
		siteCheck := api.SiteCheck{Site: s.Site, State: "accepts"}
		if reason := failures[s.Site]; reason != "" {
			siteCheck.State = "unknown"
			siteCheck.Reason = reason
		}
		for _, reply := range replies[s.Site] {
			// If any node refuses the draft, the site refuses it. A node answers "holds" if the site is pinned to an
			// earlier version. That answer becomes the site's state only if the site would otherwise accept, and the
			// policy is not mandatory.
			nodeCheck := reply.Check
			holdApplies := nodeCheck.State == "holds" && siteCheck.State == "accepts" && !draft.Terms.Mandatory
			if nodeCheck.State == "refuses" || holdApplies {
				siteCheck.State = nodeCheck.State
				siteCheck.Reason = wire.Clip(nodeCheck.Reason) // Clip shortens the text and makes it safe to display
			}
			if len(nodeCheck.Skipped.Entries) > len(siteCheck.Skipped.Entries) {
				siteCheck.Skipped = nodeCheck.Skipped
			}
			// Cost is the number of evaluation steps per packet. The site reports that of its most expensive node.
			siteCheck.Cost = max(siteCheck.Cost, reply.Check.Cost)
			siteCheck.DryRun = addDryRuns(siteCheck.DryRun, reply.Check.DryRun)
		}
		if siteCheck.Reason == policy.ReasonDeclined {
			siteCheck.State = api.PolicyDeclined
		}
		// A staged roll-out reaches the sites in groups called waves. The API numbers them from 1.
		if plan := draft.Terms.Rollout; plan != nil {
			siteCheck.Wave = issue.WaveOf(plan, identity.Site(s.Site)) + 1
		}
		out.Sites = append(out.Sites, siteCheck)
	}
	return out, err
}

// RefusedByAll returns a check result in which every target site refuses the draft for the given reason. It is for a
// draft that no site could read, and asks none of them.
func (svc *Service) RefusedByAll(ctx context.Context, r api.PolicyRequest, reason string) (api.PolicyCheck, error) {
	_, sites, err := svc.buildDraft(ctx, r)
	out := api.PolicyCheck{CostMax: dryrun.CostMax, Sites: []api.SiteCheck{}}
	for _, s := range sites {
		out.Sites = append(out.Sites, api.SiteCheck{Site: s.Site, State: "refuses", Reason: wire.Clip(reason)})
	}
	return out, err
}

// addDryRuns adds the counts of other to sum, and returns the total. Either may be nil.
//
// A dry run applies a draft to a sample of traffic. Before and After count the alerts without and with the draft. Hits
// lists the rules whose counts change most. PerDay extrapolates After to a day, and is nil if the sample is too short.
func addDryRuns(sum, other *api.DryRun) *api.DryRun {
	if sum == nil || other == nil {
		return cmp.Or(sum, other)
	}
	sum.Packets += other.Packets
	sum.Before += other.Before
	sum.After += other.After
	sum.Hits = reconciler.MostChanged(append(sum.Hits, other.Hits...))
	if sum.PerDay != nil && other.PerDay != nil {
		*sum.PerDay += *other.PerDay
	}
	sum.PerDay = cmp.Or(sum.PerDay, other.PerDay)
	return sum
}
