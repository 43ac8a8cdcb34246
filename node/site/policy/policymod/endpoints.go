package policymod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// PolicyChangesInput is the input of [PolicyChanges]. A policy is a versioned document, such as a set of detection
// rules, that a site issues to itself and to the sites below. Kind and Name identify the policy. Issuer is the issuing
// site, and is needed only if several sites have issued a policy of that kind and name.
type PolicyChangesInput struct {
	Kind   string `path:"kind"`
	Name   string `path:"name"`
	Issuer string `query:"issuer" doc:"site that issued it; needed where several did"`
	From   uint64 `query:"from" doc:"absent: the last version before that differs"`
	To     uint64 `query:"to" doc:"absent: the newest"`
}

// PolicyChanges compares two versions of a policy. If To is 0, the newest version is used. If From is 0, the last
// earlier version with different content is used.
//
// In each endpoint, Need is the right that the caller must have. Approval names a class of calls that need a second
// person's approval if the site's rules require it.
var PolicyChanges = api.Endpoint[PolicyChangesInput, api.PolicyChanges]{
	Method:  "GET",
	Path:    RoutePolicyChanges,
	ID:      "policy-changes",
	Need:    user.RightPolicies,
	Summary: "What changed between two versions",
}

// RollbackPolicyInput is the input of [RollbackPolicy].
type RollbackPolicyInput struct {
	Kind string `path:"kind"`
	Name string `path:"name"`
	Body api.RollbackRequest
}

// RollbackPolicy reissues the earlier content of one of the site's own policies as its next version.
var RollbackPolicy = api.Endpoint[RollbackPolicyInput, api.Policy]{
	Method:   "POST",
	Path:     RoutePolicyRollback,
	ID:       "rollback-policy",
	Approval: user.ApprovePolicies,
	Need:     user.RightIssue,
	Summary:  "Issue earlier content as the next version",
}

// Overrides lists the overrides that are in force at the site. An override is a local change to a detection rule.
var Overrides = api.Endpoint[api.NoInput, []api.RuleOverride]{
	Method:  "GET",
	Path:    RouteOverrides,
	ID:      "rule-overrides",
	Need:    user.RightPolicies,
	Summary: "The overrides in force at this site, in the order in which they apply",
}

// ChangeOverrides adds and removes overrides of the site.
var ChangeOverrides = api.Endpoint[api.Body[api.OverrideRequest], api.OverrideResult]{
	Method:   "POST",
	Path:     RouteOverrides,
	ID:       "change-rule-overrides",
	Approval: user.ApprovePolicies,
	Need:     user.RightIssue,
	BodyMax:  8 << 20,
	Summary:  "Add and remove overrides of rules",
}

// PreviewPolicy returns the changes that issuing a policy would make, without contacting other sites. ReadOnly
// marks a call that changes nothing although it is not a GET.
var PreviewPolicy = api.Endpoint[api.Body[api.PolicyRequest], api.PolicyChanges]{
	Method:   "POST",
	Path:     RoutePolicyPreview,
	ID:       "preview-policy",
	ReadOnly: true,
	Need:     user.RightIssue,
	BodyMax:  api.BodyBytesMax,
	Summary:  "What issuing would change",
}

// CheckPolicy asks each target site whether it would accept a policy. Audited makes the router write an audit entry.
// A call that commits a change to the site's replicated state is audited without it.
var CheckPolicy = api.Endpoint[api.Body[api.PolicyCheckRequest], api.PolicyCheck]{
	Method:   "POST",
	Path:     RoutePolicyCheck,
	ID:       "check-policy",
	ReadOnly: true,
	Audited:  true,
	Need:     user.RightIssue,
	BodyMax:  api.BodyBytesMax,
	Summary:  "What each site would do with a draft",
}

// PolicyDrift compares the policies that nodes are running with those that were issued.
var PolicyDrift = api.Endpoint[api.NoInput, api.PolicyDrift]{
	Method:  "GET",
	Path:    RoutePolicyDrift,
	ID:      "policy-drift",
	Need:    user.RightPolicies,
	Summary: "Ask every node what it runs, and compare",
}

// RepairPolicies makes sites apply their policies again, which corrects the differences that PolicyDrift finds.
var RepairPolicies = api.Endpoint[api.Body[api.PolicyRepair], struct{}]{
	Method:  "POST",
	Path:    RoutePolicyRepair,
	ID:      "repair-policies",
	Audited: true,
	Need:    user.RightIssue,
	Summary: "Have sites put their documents into force anew",
}

// PolicyLabels lists the labels that this site has assigned. A label is a name for a group of sites.
var PolicyLabels = api.Endpoint[api.NoInput, []api.PolicyLabel]{
	Method:  "GET",
	Path:    RoutePolicyLabels,
	ID:      "policy-labels",
	Need:    user.RightPolicies,
	Summary: "The labels that this site has given",
}

// LabelSites sets the sites that have a label, replacing the previous set. An empty set deletes the label.
var LabelSites = api.Endpoint[api.Body[api.PolicyLabel], struct{}]{
	Method:   "POST",
	Path:     RoutePolicyLabels,
	ID:       "label-sites",
	Approval: user.ApprovePolicies,
	Need:     user.RightIssue,
	Summary:  "Give a label to sites",
}

// ActionInput is the input of an action on a policy.
type ActionInput struct {
	Kind string `path:"kind"`
	Name string `path:"name"`
	Body api.PolicyAction
}

// actionEndpoint returns the endpoint of an action on a policy. The summaries call a policy a document. A roll-out
// delivers a policy to the sites in stages, called waves.
//
// The verb "pause" stops a roll-out from starting further waves. "resume" continues it, regardless of why it stopped.
// "withdraw" revokes the policy at all sites. "hold" pins this site to one version, and "release" unpins it.
func actionEndpoint(verb string) api.Endpoint[ActionInput, api.Policy] {
	endpoint := api.Endpoint[ActionInput, api.Policy]{
		Method: "POST",
		Path:   api.RoutePolicy + "/" + verb,
		ID:     verb + "-policy",
		Need:   user.RightIssue,
	}
	switch verb {
	case "pause":
		// Pausing is an emergency stop, so it needs no approver.
		endpoint.Summary = "Open no further wave of a roll-out"
	case "resume":
		endpoint.Approval = user.ApprovePolicies
		endpoint.Summary = "Let a roll-out go on, in spite of what has stopped it"
	case "withdraw":
		endpoint.Approval = user.ApprovePolicies
		endpoint.Summary = "Put a document out of force everywhere"
	case "hold":
		endpoint.Approval = user.ApprovePolicies
		endpoint.Summary = "Keep this site on one version of a document"
	case "release":
		endpoint.Approval = user.ApprovePolicies
		endpoint.Summary = "End a hold"
	}
	return endpoint
}
