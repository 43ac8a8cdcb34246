package triagemod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/triage"
)

// RouteSimilarGroups lists the alert groups that resemble a given group but come from a different attacker.
const RouteSimilarGroups = api.Prefix + "/triage/groups/{id}/similar"

func similarRoutes(router *api.Router, svc *Adapter) {
	type groupParam struct {
		ID triage.ID `path:"id" maxLength:"64" doc:"of a group"`
	}
	api.Handle(router, "triage", api.Operation{
		Method:  "GET",
		Path:    RouteSimilarGroups,
		ID:      "similar-alert-groups",
		Need:    user.RightAlerts,
		Summary: "Groups of other sources with a similar payload or the same tool",
	},
		func(ctx context.Context, in *groupParam) (triage.Similar, error) {
			// MapError passes the result through, and converts a triage error to an API problem.
			return MapError(svc.Similar(ctx, in.ID))
		})
}
