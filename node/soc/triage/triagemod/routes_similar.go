package triagemod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/triage"
)

// RouteSimilarGroups lists the groups from other sources that resemble a group.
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
			return MapError(svc.Similar(ctx, in.ID))
		})
}
