package api

import (
	"context"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/node/auth/user"
)

// RecorderPort connects the API to the audit trail.
//
// Commands written to the ledger (the site's replicated log) are audited there. RecordCall audits a call that writes no
// such command. Its refused argument is the problem code, or "" on success.
//
// WithUserActor returns a context whose actions are attributed to the session's user.
type RecorderPort interface {
	RecordCall(ctx context.Context, call, object, refused string)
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
