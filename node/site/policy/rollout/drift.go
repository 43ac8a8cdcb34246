package rollout

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/reconciler"
)

// Drift finds the nodes whose policies differ from those they should run. A policy, such as a rule set or a block list,
// is issued as a versioned document. Drift asks every node which versions its detection engine and firewall hold, and
// compares them with the issued versions and with the node's own status reports.
func (svc *Service) Drift(ctx context.Context) (out api.PolicyDrift, err error) {
	reader, err := svc.statusReader(ctx)
	if err != nil {
		return out, err
	}
	// Read the nodes' status reports before asking what they run. A node that applies a version in between then does
	// not appear to have sent a false report.
	statuses := map[*issue.DocumentInfo]api.PolicyStatus{}
	if err := reader.eachPolicy(func(doc *issue.DocumentInfo, status api.PolicyStatus) {
		if policy.Known(status.Policy.Kind) {
			statuses[doc] = status
		}
	}); err != nil {
		return out, err
	}
	replies, unreachable, err := svc.querySites(ctx, reconciler.Query{Ask: reconciler.AskRunning}, reader.sites,
		queryTimeout)
	// An error from querySites is returned at the end, together with the findings for any replies.
	out.Findings = []api.DriftFinding{}
	for site, reason := range unreachable {
		out.Findings = append(out.Findings, api.DriftFinding{Site: site, Finding: "unknown", Detail: reason})
	}
	for site, nodes := range replies {
		for _, node := range nodes {
			out.Nodes++
			for doc, status := range statuses {
				f := api.DriftFinding{
					Site:     site,
					Node:     wire.Clip(node.Node), // Clip shortens remote text and makes it safe to display
					Document: issue.KeyOf(doc.Newest()).String(),
				}
				f.Finding, f.Detail = findDrift(doc, status, site, node)
				if f.Finding != "" {
					out.Findings = append(out.Findings, f)
				}
			}
		}
	}
	slices.SortFunc(out.Findings, func(a, b api.DriftFinding) int {
		return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Document, b.Document))
	})
	return out, err
}

// firstMatch returns the first item that matches, or the zero value.
func firstMatch[T any](list []T, matches func(T) bool) (item T) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i]
	}
	return item
}

// findDrift compares one policy on one node with its expected state. doc holds the policy's issued versions, status
// holds the nodes' reports, and reply says what the node really runs.
//
// The finding is "" if there is no drift. It is "untrue" if the node's report does not match the policy's real effect.
// It is "stray" if the node runs a version that it should not have. It is "behind" if the node lacks the newest
// version.
func findDrift(
	doc *issue.DocumentInfo, status api.PolicyStatus, site string, reply reconciler.Reply,
) (finding, detail string) {
	name := issue.KeyOf(doc.Newest()).String()
	newest := status.Policy.Version
	// running.Version is 0 if the node runs no version. reported.State is "" if the node has not reported on the newest
	// version.
	running := firstMatch(reply.Runs, func(r reconciler.Running) bool { return r.Document == name })
	reported := firstMatch(status.Nodes, func(policy api.PolicyState) bool {
		return policy.Site == site && policy.Node == reply.Node && policy.Version == newest
	})
	targeted := slices.ContainsFunc(status.Sites, func(s api.PolicySite) bool { return s.Site == site })
	runsText := "runs no version"
	if running.Version > 0 {
		runsText = fmt.Sprintf("runs version %d", running.Version)
	}
	issued := doc.Version(running.Version)
	contentDiffers := issued != nil && !bytes.Equal(issued.Header.BodyDigest, running.Digest)
	switch {
	case running.IneffectiveReason != "":
		return "untrue", fmt.Sprintf("version %d has no effect: %s", running.Version,
			wire.Clip(running.IneffectiveReason))
	case running.Version > newest || contentDiffers:
		return "stray", runsText + ", which is not one that this site knows"
	// A site that the newest version does not target must run no version. The exception is the newest version's Base,
	// an earlier version that stays in force at the sites that the roll-out has not reached yet.
	case !targeted && running.Version > 0 && running.Version != issue.TermsOf(doc.Newest()).Base:
		return "stray", runsText + ", and is no longer meant"
	case !targeted:
		// The node runs nothing, or the base version, so there is no drift.
		return "", ""
	// The state "ended" means that the node reported the policy as no longer in force.
	case reported.State == "applied" && running.Version != newest,
		reported.State == "ended" && running.Version > 0:
		return "untrue", fmt.Sprintf("reported version %d as %s, and %s", newest, reported.State, runsText)
	// The state "waiting" means that the node is not meant to apply the newest version yet.
	case running.Version != newest && !slices.Contains([]string{"ended", "waiting", api.PolicyDeclined}, reported.State):
		return "behind", strings.TrimSuffix(fmt.Sprintf("%s; version %d is %s: %s", runsText, newest,
			cmp.Or(reported.State, "on its way"), reported.Reason), ": ")
	}
	return "", ""
}

// Repair makes the nodes of the given sites apply their policies again. It returns once they have received the request.
func (svc *Service) Repair(ctx context.Context, r api.PolicyRepair) error {
	for _, site := range r.Sites {
		if _, err := svc.parseSubtreeSite("site", site); err != nil {
			return err
		}
	}
	_, unreachable, err := svc.queryNodes(ctx, reconciler.Query{Ask: reconciler.AskRepair}, r.Sites, queryTimeout)
	if site := firstMatch(r.Sites, func(s string) bool { return unreachable[s] != "" }); site != "" {
		return api.Problemf(api.CodeRefused, "", "%d of %d sites could not be notified; %s: %s", len(unreachable),
			len(r.Sites), site, unreachable[site])
	}
	return err
}
