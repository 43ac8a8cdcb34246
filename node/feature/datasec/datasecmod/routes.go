package datasecmod

import (
	"context"
	"errors"

	"fengsui/analyze/dataclass"
	"fengsui/node/api"
	"fengsui/node/feature/datasec"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/soc/triage/triagemod"
)

// These are the routes of data security, which finds and classifies sensitive data.
//
// A source is a database, share, folder or API, and an asset is a table, file or endpoint in it. The search route scans
// a source for assets. A class is a type of data, and a correction is a user's override of a classification. The
// posture summarizes the assets, their vulnerabilities and the threats to them.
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
func handleDataRoute[I, O any, D api.Declaration[I, O]](
	r *api.Router, declared D, f func(context.Context, *I) (O, error),
) {
	api.Handle(r, "data", declared, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, in)
		if errors.Is(err, scanpermit.ErrRefused) {
			err = api.Problemf(api.CodeRefused, "", "%v", err)
		}
		return out, api.StoreProblem(err)
	})
}

// handleDataAction is like handleDataRoute, for a handler that returns no data.
func handleDataAction[I any, D api.Declaration[I, struct{}]](
	r *api.Router, declared D, f func(context.Context, *I) error,
) {
	handleDataRoute(r, declared, func(ctx context.Context, in *I) (struct{}, error) { return struct{}{}, f(ctx, in) })
}

func dataRoutes(r *api.Router, catalog *datasec.Catalog, triageService *triagemod.Adapter) {
	handleDataRoute(r, DataPosture,
		func(ctx context.Context, in *DataPostureInput) (datasec.Posture, error) {
			// The threats are the data security alert groups of the last in.Days days that are not closed. MapError
			// converts a triage error into an API problem.
			threats, err := triagemod.MapError(triageService.List(ctx, triageService.Caller(ctx),
				datasec.ThreatFilter(in.Scope, in.Days)))
			if err != nil {
				return datasec.Posture{}, err
			}
			return catalog.Posture(in.Scope, threats)
		})
	// Scheme returns the classification scheme in force, which defines the classes.
	handleDataRoute(r, DataClasses,
		func(context.Context, *api.NoInput) ([]dataclass.Class, error) { return catalog.Scheme().Classes, nil })
	handleDataRoute(r, DataSources,
		func(context.Context, *api.NoInput) ([]datasec.Source, error) { return catalog.Sources() })
	handleDataAction(r, SaveDataSource,
		func(ctx context.Context, in *api.Body[datasec.Source]) error { return catalog.Save(ctx, in.Body) })
	handleDataAction(r, RemoveDataSource,
		func(ctx context.Context, in *IDInput) error { return catalog.Remove(ctx, in.ID) })
	handleDataAction(r, ScanDataSource,
		func(ctx context.Context, in *IDInput) error { return catalog.StartScan(ctx, in.ID) })
	handleDataRoute(r, DataAssets,
		func(_ context.Context, f *datasec.Filter) (datasec.Listing, error) { return catalog.Assets(*f) })
	handleDataRoute(r, DataAsset,
		func(_ context.Context, in *IDInput) (datasec.Asset, error) { return catalog.Asset(in.ID) })
	handleDataAction(r, CorrectData,
		func(ctx context.Context, in *api.Body[datasec.Correction]) error {
			return catalog.Correct(ctx, in.Body)
		})
	handleDataAction(r, WithdrawDataCorrection,
		func(ctx context.Context, in *IDInput) error { return catalog.Withdraw(ctx, in.ID) })
}
