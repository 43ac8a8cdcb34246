package datasecmod

import (
	"context"
	"errors"

	"fengsui/analyze/dataclass"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/datasec"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// Routes of data security.
const (
	RouteDataPosture     = api.Prefix + "/data/posture"
	RouteDataClasses     = api.Prefix + "/data/classes"
	RouteDataSources     = api.Prefix + "/data/sources"
	RouteDataSource      = RouteDataSources + "/{id}"
	RouteDataSearch      = RouteDataSource + "/search"
	RouteDataAssets      = api.Prefix + "/data/assets"
	RouteDataAsset       = RouteDataAssets + "/{id}"
	RouteDataCorrections = api.Prefix + "/data/corrections"
	RouteDataCorrection  = RouteDataCorrections + "/{id}"
)

// handleDataRoute registers a route, and converts errors of the document store and a missing scan authorization into
// API problems.
func handleDataRoute[I, O any](r *api.Router, o api.Operation, f func(context.Context, *I) (O, error)) {
	api.Handle(r, "data", o, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, in)
		if errors.Is(err, scanpermit.ErrRefused) {
			err = api.Problemf(api.CodeRefused, "", "%v", err)
		}
		return out, api.StoreProblem(err)
	})
}

func handleDataAction[I any](r *api.Router, o api.Operation, f func(context.Context, *I) error) {
	handleDataRoute(r, o, func(ctx context.Context, in *I) (struct{}, error) { return struct{}{}, f(ctx, in) })
}

func dataRoutes(r *api.Router, catalog *datasec.Catalog, groups *triagemod.Adapter) {
	catalog, triageService := catalog, groups
	type (
		pathID struct {
			ID string `path:"id" maxLength:"64"`
		}
		postureQuery struct {
			// Scope is a site code, and includes the sites below it unless it ends in "!".
			Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$"`
			Days  int          `query:"days" default:"7" minimum:"1" maximum:"180" doc:"how far back alerts count"`
		}
	)
	handleDataRoute(r, api.Operation{
		Method:  "GET",
		Path:    RouteDataPosture,
		ID:      "data-posture",
		Need:    user.RightAlerts,
		Summary: "Data assets, weaknesses of APIs and alerts about data, here and below",
	},
		func(ctx context.Context, in *postureQuery) (datasec.Posture, error) {
			threats, err := triagemod.MapError(triageService.List(ctx, triageService.Caller(ctx),
				datasec.ThreatFilter(in.Scope, in.Days)))
			if err != nil {
				return datasec.Posture{}, err
			}
			return catalog.Posture(in.Scope, threats)
		})
	handleDataRoute(r, api.Operation{
		Method:  "GET",
		Path:    RouteDataClasses,
		ID:      "data-classes",
		Need:    user.RightAlerts,
		Summary: "The classes of data that are in force",
	},
		func(context.Context, *api.NoInput) ([]dataclass.Class, error) { return catalog.Scheme().Classes, nil })
	handleDataRoute(r, api.Operation{
		Method:  "GET",
		Path:    RouteDataSources,
		ID:      "data-sources",
		Need:    user.RightAlerts,
		Summary: "Databases, shares and APIs of this site",
	},
		func(context.Context, *api.NoInput) ([]datasec.Source, error) { return catalog.Sources() })
	handleDataAction(r, api.Operation{
		Method:  "POST",
		Path:    RouteDataSources,
		ID:      "save-data-source",
		Need:    user.RightTriage,
		Summary: "Add a source of data, or change one",
	},
		func(ctx context.Context, in *api.Body[datasec.Source]) error { return catalog.Save(ctx, in.Body) })
	handleDataAction(r, api.Operation{
		Method:  "DELETE",
		Path:    RouteDataSource,
		ID:      "remove-data-source",
		Need:    user.RightTriage,
		Summary: "Forget a source and what was found in it",
	},
		func(ctx context.Context, in *pathID) error { return catalog.Remove(ctx, in.ID) })
	handleDataAction(r, api.Operation{
		Method:  "POST",
		Path:    RouteDataSearch,
		ID:      "search-data-source",
		Need:    user.RightTriage,
		Summary: "Have a source searched now",
	},
		func(ctx context.Context, in *pathID) error { return catalog.StartScan(ctx, in.ID) })
	handleDataRoute(r, api.Operation{
		Method:  "GET",
		Path:    RouteDataAssets,
		ID:      "data-assets",
		Need:    user.RightAlerts,
		Summary: "Tables, files and endpoints of this site, with class and grade",
	},
		func(_ context.Context, f *datasec.Filter) (datasec.Listing, error) { return catalog.Assets(*f) })
	handleDataRoute(r, api.Operation{
		Method:  "GET",
		Path:    RouteDataAsset,
		ID:      "data-asset",
		Need:    user.RightAlerts,
		Summary: "One data asset with its fields",
	},
		func(_ context.Context, in *pathID) (datasec.Asset, error) { return catalog.Asset(in.ID) })
	handleDataAction(r, api.Operation{
		Method:  "POST",
		Path:    RouteDataCorrections,
		ID:      "correct-data",
		Need:    user.RightTriage,
		Summary: "Correct a class or a grade",
	},
		func(ctx context.Context, in *api.Body[datasec.Correction]) error {
			return catalog.Correct(ctx, in.Body)
		})
	handleDataAction(r, api.Operation{
		Method:  "DELETE",
		Path:    RouteDataCorrection,
		ID:      "withdraw-data-correction",
		Need:    user.RightTriage,
		Summary: "Take a correction back",
	},
		func(ctx context.Context, in *pathID) error { return catalog.Withdraw(ctx, in.ID) })
}
