package triagemod

import (
	"context"
	"errors"

	"fengsui/cascade/acts"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/builtin"
	"fengsui/node/soc/decisionlog"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/guidance"
)

// builtinOf returns the built-in detection that raised an alert group (a group of similar alerts), or nil. A rule from
// a policy may use the same ID, so the title must match too, in either language: a release may reword one of them.
func builtinOf(router *api.Router, builtins *builtin.Service, g *triage.Group) *api.BuiltinDetection {
	d, err := builtins.Detection(g.Rule)
	if err != nil || (d.Title.ZH != g.TitleZH && d.Title.EN != g.Msg) {
		return nil
	}
	return &d
}

// Routes of triage.
const (
	RouteAlertGroups   = api.Prefix + "/triage/groups"
	RouteAlertGroup    = api.Prefix + "/triage/groups/{id}"
	RouteAlertRule     = api.Prefix + "/triage/groups/{id}/rule"
	RouteAlertEvidence = api.Prefix + "/triage/groups/{id}/evidence"
	RouteAlertExport   = api.Prefix + "/triage/export"
	RouteAlertMatches  = api.Prefix + "/triage/matches"
	RouteAlertGuidance = api.Prefix + "/triage/groups/{id}/guidance"
	RouteAttacks       = api.Prefix + "/triage/attacks"
	RouteAlertSystems  = api.Prefix + "/triage/systems"
	RouteWaiting       = api.Prefix + "/triage/waiting"
	RouteColleagues    = api.Prefix + "/triage/people"
	RouteActs          = api.Prefix + "/triage/acts"
	RouteOrders        = api.Prefix + "/triage/orders"
	RouteUndo          = api.Prefix + "/triage/undo"
)

// AlertGroup is a group of similar alerts, with the actions taken on it.
type AlertGroup struct {
	Group triage.Group `json:"group"`
	Acts  []triage.Act `json:"acts" doc:"of all tiers, the oldest first"`
	// Alert is the requested alert, or else the group's newest. It is nil if the ledger no longer has it.
	Alert *api.PlacedAlert `json:"alert,omitempty" doc:"the one that was asked for, or the newest; absent when the ledger keeps it no longer"`
	// Parent is the code of this site's parent site.
	Parent string `json:"parent,omitempty" doc:"of this site"`
	Notice string `json:"notice,omitempty" doc:"why the group's site does not know what was decided above it"`

	Builtin *api.BuiltinDetection `json:"builtin,omitempty" doc:"what it means and what to do, if a built-in detection has raised it"`
}

// AlertRule is the current text of the rule that raised an alert.
type AlertRule struct {
	Text string `json:"text" doc:"empty when no policy of this site has it"`
}

// UndoRequest names the triage decisions to undo, by the receipts that were returned when they were recorded.
type UndoRequest struct {
	Acts []triage.Receipt `json:"acts" minItems:"1" maxItems:"500"`
}

// triageRoutes registers all triage routes. Operations that are passed by name, such as AlertGroups, are declared in
// endpoints.go.
func triageRoutes(router *api.Router, builtins *builtin.Service, adapter *Adapter) {
	const tag = "triage"
	type scopeParam struct {
		Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$"`
	}
	list := func(ctx context.Context, q *triage.Query) (triage.Listing, error) {
		return MapError(adapter.Search(ctx, adapter.Caller(ctx), *q))
	}
	api.Handle(router, tag, AlertGroups, list)
	// The export returns the same list as AlertGroups, for the client to save as a file. The call is audited.
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteAlertExport,
		ID:      "export-alert-groups",
		Audited: true,
		Need:    user.RightAlerts,
		Summary: "The same groups, to be written into a file",
	}, list)
	api.Handle(router, tag, Attacks,
		func(ctx context.Context, f *triage.Filter) (triage.Attacks, error) {
			return MapError(adapter.Attacks(ctx, adapter.Caller(ctx), *f))
		})
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteAlertSystems,
		ID:      "alerts-by-system",
		Need:    user.RightAlerts,
		Summary: "The alerts that pass a filter, by business system",
	},
		func(ctx context.Context, f *triage.Filter) (triage.Distribution, error) {
			return MapError(adapter.BySystem(ctx, adapter.Caller(ctx), *f))
		})
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteAlertMatches,
		ID:      "matching-alert-groups",
		Need:    user.RightAlerts,
		Summary: "The ids of all groups that pass a filter, to act on them",
	},
		func(ctx context.Context, f *triage.Filter) (triage.Matches, error) {
			return MapError(adapter.Matches(ctx, adapter.Caller(ctx), *f))
		})
	api.Handle(router, tag, Guidance,
		func(ctx context.Context, in *IDInput) (guidance.Guidance, error) {
			return MapError(adapter.guidance(ctx, in.ID, func(g *triage.Group) bool {
				return builtinOf(router, builtins, g) != nil
			}))
		})
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteWaiting,
		ID:      "waiting-alerts",
		Need:    user.RightViewSite,
		Summary: "What waits for a person; who may not read alerts gets the numbers",
	},
		func(ctx context.Context, in *scopeParam) (triage.Waiting, error) {
			waiting, err := adapter.Waiting(ctx, adapter.Caller(ctx), in.Scope)
			if !api.CallerOf(ctx).HasRight(user.RightAlerts) {
				waiting.First = []triage.Group{}
			}
			return waiting, err
		})
	api.Handle(router, tag, GetAlertGroup,
		func(ctx context.Context, in *IDInput) (AlertGroup, error) {
			found, err := MapError(adapter.Open(ctx, in.ID))
			if err == nil {
				found.Builtin = builtinOf(router, builtins, &found.Group)
				var deciders []triage.Person
				for _, act := range found.Acts {
					deciders = append(deciders, act.By)
				}
				found.Notice = adapter.DescribeUndelivered(found.Group.Origin, deciders)
			}
			return found, err
		})
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteAlertRule,
		ID:      "alert-rule",
		Need:    user.RightPolicies,
		Summary: "The rule that raised it",
	},
		func(ctx context.Context, in *IDInput) (AlertRule, error) { return MapError(adapter.Rule(ctx, in.ID)) })
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteColleagues,
		ID:      "triage-people",
		Need:    user.RightTriage,
		Summary: "Who at this site may be handed a group",
	},
		func(context.Context, *api.NoInput) ([]triage.Person, error) { return adapter.People() })
	decisionRoutes(router, adapter)
}

// decisionRoutes registers the routes that record and undo triage decisions.
func decisionRoutes(router *api.Router, adapter *Adapter) {
	const tag = "triage"
	decide := func(ctx context.Context, in *api.Body[triage.Decision]) (triage.Outcome, error) {
		outcome, err := adapter.Decide(ctx, adapter.Caller(ctx), in.Body)
		adapter.addNotices(&outcome, in.Body.Verb == triage.Block || in.Body.Verb == triage.Isolate)
		return MapError(outcome, err)
	}
	api.Handle(router, tag, Triage, decide)
	api.Handle(router, tag, OrderTriage, decide)
	undo := UndoTriage
	undo.ApprovalIf = undoesBlock{adapter}
	api.Handle(router, tag, undo,
		func(ctx context.Context, in *api.Body[UndoRequest]) (triage.Outcome, error) {
			outcome, err := adapter.Undo(ctx, adapter.Caller(ctx), in.Body.Acts)
			adapter.addNotices(&outcome, false /* ordersBlock */)
			return MapError(outcome, err)
		})
}

// MapError converts a triage error into an API problem, and passes v through.
func MapError[T any](v T, err error) (T, error) {
	switch {
	case errors.Is(err, triage.ErrInvalid):
		err = api.Problemf(api.CodeBadRequest, "", "%v", err)
	case errors.Is(err, triage.ErrUnknown):
		err = api.Problemf(api.CodeNotFound, "", "%v", err)
	case errors.Is(err, acts.ErrChanged), errors.Is(err, acts.ErrFull),
		errors.Is(err, acts.ErrQuotaExceeded), errors.Is(err, decisionlog.ErrQuotaExceeded):
		err = api.Problemf(api.CodeConflict, "", "%v", err)
	}
	return v, err
}
