package assetsmod

import (
	"context"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/assets/assettext"
	"fengsui/node/module/command"
)

// RouteRelations shows who talks to whom among important assets.
const RouteRelations = api.Prefix + "/asset-relations"

// Relations returns the important assets of a site and the flows between them. It needs the right to search events.
var Relations = api.Endpoint[assets.RelationsFilter, assets.Relations]{
	Method:  "GET",
	Path:    RouteRelations,
	ID:      "asset-relations",
	Need:    user.RightAlerts,
	Summary: "The important assets of a site with their zones and units, and the flows between them",
}

func (m *Module) relationRoutes(r *api.Router) {
	handleInventory(r, m.Service, Relations,
		func(ctx context.Context, service *assets.Service, in *assets.RelationsFilter) (assets.Relations, error) {
			return service.Relations(ctx, *in, m.search.Query)
		})
}

func assetRelationsCommand() command.Command {
	return command.ForNode("asset relations", "[--by zone|unit] [--since TIME] [--site SITE] [--json]", 0, 0,
		"show who talks to whom among important assets",
		`Counts the important assets of one site by zone or unit, and sums up the flows between them.
--since takes an age such as 168h or a time; the default is 24h. Connections that were refused or got no answer
do not count. The exit code is 1 when the search for flows was incomplete.

    fengsui asset relations --by unit --since 168h`, func(f *command.Flags) command.Action {
			by := f.String("by", "zone", "zone or unit")
			since := time.Now().Add(-uservalue.Day)
			f.TimeVar(&since, "since", uservalue.PastTime, "an age or a time")
			site := f.String("site", "", "a site below")
			return func(ctx context.Context, c *api.Client) error {
				if *by != "zone" && *by != "unit" {
					return command.Usagef("--by %s: want zone or unit", *by)
				}
				f.Rows("relations")
				found, err := Relations.Call(ctx, c, assets.RelationsFilter{Site: identity.Site(*site), Since: since})
				err = command.Present(f, found, err, func(r assets.Relations) string {
					return assettext.For(f).Relations(r, *by == "unit")
				})
				if err == nil && found.Partial {
					return command.Exit(1)
				}
				return err
			}
		})
}
