package api

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
)

// AuditFilter selects audit entries.
type AuditFilter struct {
	Since time.Time `query:"since"`
	Until time.Time `query:"until"`
	// Site selects the entries that one site recorded. If it is empty, the entries of this site and of all sites below
	// it are selected.
	Site  string `query:"site" maxLength:"16" doc:"whose audit; empty: this site's and those below"`
	Actor string `query:"actor" maxLength:"256" doc:"part of the actor as it is shown, or of its name"`
	Text  string `query:"q" maxLength:"256" doc:"part of a name, an address, the object or what was done"`
	Topic string `query:"topic" enum:"notable,login,rights,policy,data,export,refused"`
	Kind  uint16 `query:"kind" doc:"number of the command"`
	// Before is the paging cursor: the Position of the last entry of the previous page.
	Before uint64 `query:"before" doc:"position of the last line of the page before"`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000"`
}

// Matches reports whether an audit entry passes every condition of the filter. A condition with a zero value is
// ignored. The time range includes Since and excludes Until.
func (f *AuditFilter) Matches(entry *AuditLine) bool {
	// containsFold reports whether part is empty or occurs in any of the texts, ignoring case.
	containsFold := func(part string, texts ...string) bool {
		return part == "" ||
			slices.ContainsFunc(texts, func(t string) bool {
				return strings.Contains(strings.ToLower(t), strings.ToLower(part))
			})
	}
	inTimeRange := !entry.At.Before(f.Since) && (f.Until.IsZero() || entry.At.Before(f.Until))
	return inTimeRange &&
		(f.Kind == 0 || f.Kind == entry.Kind) &&
		(f.Site == "" || f.Site == entry.Site) &&
		(f.Topic == "" || slices.Contains(entry.Topics, f.Topic)) &&
		containsFold(f.Actor, entry.Actor, entry.Name) &&
		containsFold(f.Text, entry.Actor, entry.Name, entry.From, entry.Object, entry.ObjectName, entry.Action,
			entry.Refused)
}

// AuditLine is one audit entry: the actor, the requested action and its outcome.
type AuditLine struct {
	Site     string    `json:"site"` // the site that recorded it
	Seq      uint64    `json:"seq"`
	Position uint64    `json:"position"` // position among all entries at the answering site
	At       time.Time `json:"at"`
	// Actor is "part" for an internal service, "stranger" for an unauthenticated caller, and otherwise the kind of
	// actor and its number, such as "operator 1000".
	Actor      string      `json:"actor"`
	Roles      []user.Role `json:"roles,omitempty"` // the actor's roles at the time
	Name       string      `json:"name,omitempty"`  // the actor's name; known only at the actor's own site
	From       string      `json:"from,omitempty"`  // the actor's address; known only at the actor's own site
	Kind       uint16      `json:"kind"`            // the command's number
	Topics     []string    `json:"topics"`
	Object     string      `json:"object,omitempty"`
	ObjectName string      `json:"whom,omitempty"` // the user's name, if the object is a user of this site
	// Action describes the requested action.
	Action  string `json:"what,omitempty"`
	Refused string `json:"refused,omitempty"` // reason for the refusal; empty on success
	Digest  string `json:"digest,omitempty"`  // SM3 of the command's body
	Before  string `json:"before"`            // hash of the audit chain before the entry's batch
	After   string `json:"after"`             // hash of the audit chain after that batch

	ZH *AuditText `json:"zh,omitempty" doc:"with Accept-Language: zh"`
}

// AuditText is the translation of an audit entry. Names, queries and reasons in it are unchanged.
type AuditText struct {
	Action  string `json:"action"`
	Detail  string `json:"detail,omitempty"`
	Object  string `json:"object,omitempty"`
	Name    string `json:"name,omitempty"`
	Refused string `json:"refused,omitempty"`
}

// AuditSummary counts audit entries, and reports how far each site's hash chain is written and signed.
type AuditSummary struct {
	Lines  int            `json:"lines"`
	Topics map[string]int `json:"topics"`
	Locked int            `json:"locked"` // accounts locked after failed logins
	Chains []AuditChain   `json:"chains"` // this site's chain comes first
}

// AuditChain describes the hash chain of one site's audit trail in its current epoch, the latest run of sequence
// numbers. Written counts the entries that the site has produced. Disputed means that the site has signed a chain hash
// that differs from the one held here.
type AuditChain struct {
	Site     string `json:"site"`
	Name     string `json:"name"`
	Written  uint64 `json:"written"`
	Signed   uint64 `json:"signed"` // the entries up to this one are signed by that site
	Disputed bool   `json:"disputed"`
	Top      bool   `json:"top"` // the site has no parent to sign a receipt
	// the signed confirmation from a site above that covers the most entries
	Receipt *Receipt `json:"receipt,omitempty"`
}

// AuditProof is the outcome of verifying the site's audit trail.
type AuditProof struct {
	Valid    bool   `json:"holds"`
	Mismatch string `json:"fault,omitempty"` // the first inconsistency found
	Lines    uint64 `json:"lines"`           // the entries that are proved
	// InGaps counts the entries that are missing because the trail has only a gap record in their place.
	InGaps uint64 `json:"given_up"`
	Root   string `json:"root,omitempty"` // fingerprint of the root of trust
	// Proved lists the entries that a signature covers, and Unproved the others.
	Proved   []AuditRange `json:"proved,omitempty"`
	Unproved []AuditRange `json:"unproved,omitempty"`
	// CheckedWith names the implementations that checked the signatures. Releases up to 0.5.0 leave it empty.
	CheckedWith string `json:"checked_with,omitempty"`
}

// AuditRange is a range of the audit entries of one epoch, by sequence number.
type AuditRange struct {
	Epoch uint32 `json:"epoch"`
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// RecorderPort connects the API to the audit trail.
//
// Commands written to the ledger (the site's replicated log) are audited there. RecordCall audits a call that writes no
// such command. Its refused argument is the problem code, or "" on success.
//
// WithUserActor returns a context whose actions are attributed to the session's user.
type RecorderPort interface {
	RecordCall(ctx context.Context, call, object, refused string)
	RecordApproval(ctx context.Context, object string, given approval.OfflineApproval)
	WithUserActor(ctx context.Context, s *user.Session) context.Context
}

// auditCalls is middleware that audits two kinds of calls that write no ledger command: calls that are refused for lack
// of rights, and calls to operations that are marked Audited.
func (ro *Router) auditCalls(ctx huma.Context, next func(huma.Context)) {
	o := OperationOf(ctx)
	caller := CallerOf(ctx.Context())
	if ro.Core.Recorder == nil {
		next(ctx)
		return
	}
	switch problem := caller.Refusal(o); {
	// The call is allowed and must be audited, so run it and record its outcome.
	case problem == nil && o.Audited:
		var object, refused string
		// On a route that manages users, the path parameter "number" names the account that the call concerns.
		if n, err := strconv.ParseUint(ctx.Param("number"), 10, 32); err == nil && o.Need == user.RightUsers {
			object = "user " + strconv.FormatUint(n, 10)
		}
		problem = callAndCaptureProblem(ctx, next)
		if problem != nil {
			refused = string(problem.Code)
		}
		ro.Core.Recorder.RecordCall(ctx.Context(), o.ID, object, refused)
		return
	// A logged-in user lacks the right. Only record that here; the authorize middleware, which runs next, sends the
	// refusal.
	case problem != nil && problem.Code == CodeNotAllowed && caller.Session != nil:
		ro.Core.Recorder.RecordCall(ctx.Context(), o.ID, "", string(problem.Code))
	}
	next(ctx)
}
