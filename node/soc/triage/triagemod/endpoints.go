package triagemod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/forensics"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/guidance"
)

// AlertGroups returns a page of alert groups. A group collects similar alerts, so that they are handled together.
var AlertGroups = api.Endpoint[triage.Query, triage.Listing]{
	Method:  "GET",
	Path:    RouteAlertGroups,
	ID:      "alert-groups",
	Need:    user.RightAlerts,
	Summary: "Groups of like alerts, with facets and a histogram",
}

// Attacks returns the attacks in which at least one group matches the filter. An attack is a set of related groups.
var Attacks = api.Endpoint[triage.Filter, triage.Attacks]{
	Method:  "GET",
	Path:    RouteAttacks,
	ID:      "attacks",
	Need:    user.RightAlerts,
	Summary: "Groups joined by entity and stage",
}

// IDInput is the input of [Guidance] and of similar endpoints.
type IDInput struct {
	ID string `path:"id" maxLength:"64" doc:"of a group, or of one of its alerts"`
}

// Guidance returns the explanation of a group's rule. It is empty for a built-in rule, which has its own texts.
var Guidance = api.Endpoint[IDInput, guidance.Guidance]{
	Method:  "GET",
	Path:    RouteAlertGuidance,
	ID:      "alert-guidance",
	Need:    user.RightAlerts,
	Summary: "What a rule from elsewhere means by its class, what to do, and its references",
}

// GetAlertGroup returns a group by its id, or by that of one of its alerts.
var GetAlertGroup = api.Endpoint[IDInput, AlertGroup]{
	Method:  "GET",
	Path:    RouteAlertGroup,
	ID:      "alert-group",
	Need:    user.RightAlerts,
	Summary: "One group, and who did what about it",
}

// OrderTriage is the older route of [Triage] for a block, an isolation or a suppression.
var OrderTriage = api.Endpoint[api.Body[triage.Decision], triage.Outcome]{
	Method:   "POST",
	Path:     RouteOrders,
	ID:       "triage-order",
	Approval: user.ApprovePolicies,
	Need:     user.RightTriage,
	Summary:  "Block the attacker, isolate the victim, or suppress",
}

// Triage applies a decision to alert groups.
var Triage = api.Endpoint[api.Body[triage.Decision], triage.Outcome]{
	Method:     "POST",
	Path:       RouteActs,
	ID:         "triage",
	Approval:   user.ApprovePolicies,
	ApprovalIf: createsOrder{},
	Need:       user.RightTriage,
	Summary:    "Decide on groups; only a block, an isolation or a suppression can need approval",
}

// UndoTriage undoes triage actions.
var UndoTriage = api.Endpoint[api.Body[UndoRequest], triage.Outcome]{
	Method:   "POST",
	Path:     RouteUndo,
	ID:       "undo-triage",
	Approval: user.ApprovePolicies,
	Need:     user.RightTriage,
	Summary:  "Take acts back",
}

// Decide applies a decision to alert groups.
func Decide(ctx context.Context, c *api.Client, decision triage.Decision) (triage.Outcome, error) {
	return Triage.Call(ctx, c, api.BodyOf(decision))
}

// EvidenceInput is the input of [FetchEvidence].
type EvidenceInput struct {
	ID   string `path:"id" maxLength:"64"`
	Body EvidenceRequest
}

// FetchEvidence fetches an alert's evidence from the site that raised it.
var FetchEvidence = api.Endpoint[EvidenceInput, forensics.Evidence]{
	Method:   "POST",
	Path:     RouteAlertEvidence,
	ID:       "alert-evidence",
	ReadOnly: true,
	Approval: user.ApproveRaw,
	// Only the requester may see the response, so the requester repeats the call after approval.
	RequesterRepeats: true,
	Need:             user.RightRaw,
	Summary:          "Packets with their transcript, matched bytes and log lines, from the site that raised it",
}
