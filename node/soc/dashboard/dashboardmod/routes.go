package dashboardmod

import (
	"context"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/dashboard"
)

// RouteSituation is the route that returns the alert counts for the dashboard.
const RouteSituation = api.Prefix + "/situation"

func situationRoutes(r *api.Router, overview *dashboard.Service) {
	type scope struct {
		Origins []string `query:"origins" maxItems:"1000" doc:"codes of sites; left out: all"`
	}
	o := api.Operation{
		Method:  "GET",
		Path:    RouteSituation,
		ID:      "situation",
		Need:    user.RightViewSite,
		Summary: "Alerts by hour, day, level and site",
	}
	api.Handle(r, "alerts", o, func(ctx context.Context, in *scope) (api.Situation, error) {
		wanted := map[string]bool{}
		for _, code := range in.Origins {
			wanted[code] = true
		}
		out, err := overview.Situation(ctx, time.Now(), func(origin string) bool {
			return len(wanted) == 0 || wanted[origin]
		})
		// A caller who may not read alerts gets the totals, but not the addresses involved.
		if !api.CallerOf(ctx).HasRight(user.RightAlerts) {
			out.Sources = []api.ValueCount{}
			out.Targets = []api.ValueCount{}
			out.Attackers = []api.ValueCount{}
			out.Victims = []api.ValueCount{}
		}
		return out, err
	})
}
