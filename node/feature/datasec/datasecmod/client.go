package datasecmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/analyze/dataclass"
	"fengsui/node/api"
	"fengsui/node/feature/datasec"
)

// DataPosture returns the data security summary of a scope, with the alerts of the given number of days.
func DataPosture(ctx context.Context, c *api.Client, scope string, days int) (datasec.Posture, error) {
	return api.Get[datasec.Posture](ctx, c, RouteDataPosture, api.Values("scope", scope, "days", strconv.Itoa(days)))
}

// DataClasses lists the data classes in force.
func DataClasses(ctx context.Context, c *api.Client) ([]dataclass.Class, error) {
	return api.Get[[]dataclass.Class](ctx, c, RouteDataClasses, nil)
}

// DataSources lists the site's data sources.
func DataSources(ctx context.Context, c *api.Client) ([]datasec.Source, error) {
	return api.Get[[]datasec.Source](ctx, c, RouteDataSources, nil)
}

// SaveDataSource adds or updates a data source.
func SaveDataSource(ctx context.Context, c *api.Client, s datasec.Source) error {
	_, err := api.Post[struct{}](ctx, c, RouteDataSources, s)
	return err
}

// RemoveDataSource removes a data source and its findings.
func RemoveDataSource(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(RouteDataSource, name), nil, nil)
	return err
}

// ScanDataSource starts a scan of the named data source.
func ScanDataSource(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodPost, api.FillRoute(RouteDataSearch, name), nil, nil)
	return err
}

// DataAssets lists the site's data assets that match f.
func DataAssets(ctx context.Context, c *api.Client, f datasec.Filter) (datasec.Listing, error) {
	return api.Get[datasec.Listing](ctx, c, RouteDataAssets,
		api.Values("q", f.Text, "source", f.Source, "class", f.Class, "grade", strconv.Itoa(f.Grade), "only", f.Only,
			"offset", strconv.Itoa(f.Offset), "limit", strconv.Itoa(f.Limit)))
}

// DataAsset returns a data asset with its fields.
func DataAsset(ctx context.Context, c *api.Client, id string) (datasec.Asset, error) {
	return api.Get[datasec.Asset](ctx, c, api.FillRoute(RouteDataAsset, id), nil)
}

// CorrectData corrects the class or grade of a data asset or field.
func CorrectData(ctx context.Context, c *api.Client, correction datasec.Correction) error {
	_, err := api.Post[struct{}](ctx, c, RouteDataCorrections, correction)
	return err
}

// WithdrawDataCorrection deletes a correction.
func WithdrawDataCorrection(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(RouteDataCorrection, id), nil, nil)
	return err
}
