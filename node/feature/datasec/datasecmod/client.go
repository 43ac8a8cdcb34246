package datasecmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/analyze/dataclass"
	"fengsui/node/api"
	"fengsui/node/feature/datasec"
)

// DataPosture sums up the data of a scope, with the alerts of so many days.
func DataPosture(ctx context.Context, c *api.Client, scope string, days int) (datasec.Posture, error) {
	return api.Get[datasec.Posture](ctx, c, RouteDataPosture, api.Values("scope", scope, "days", strconv.Itoa(days)))
}

// DataClasses lists the classes in force.
func DataClasses(ctx context.Context, c *api.Client) ([]dataclass.Class, error) {
	return api.Get[[]dataclass.Class](ctx, c, RouteDataClasses, nil)
}

// DataSources lists those of the site.
func DataSources(ctx context.Context, c *api.Client) ([]datasec.Source, error) {
	return api.Get[[]datasec.Source](ctx, c, RouteDataSources, nil)
}

// SaveDataSource adds or changes one.
func SaveDataSource(ctx context.Context, c *api.Client, s datasec.Source) error {
	_, err := api.Post[struct{}](ctx, c, RouteDataSources, s)
	return err
}

// RemoveDataSource forgets one.
func RemoveDataSource(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(RouteDataSource, name), nil, nil)
	return err
}

// ScanDataSource has one searched now.
func ScanDataSource(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodPost, api.Fill(RouteDataSearch, name), nil, nil)
	return err
}

// DataAssets lists those of the site.
func DataAssets(ctx context.Context, c *api.Client, f datasec.Filter) (datasec.Listing, error) {
	return api.Get[datasec.Listing](ctx, c, RouteDataAssets, api.Values("q", f.Text, "source", f.Source, "class", f.Class, "grade", strconv.Itoa(f.Grade), "only", f.Only,
		"offset", strconv.Itoa(f.Offset), "limit", strconv.Itoa(f.Limit)))
}

// DataAsset returns one with its fields.
func DataAsset(ctx context.Context, c *api.Client, id string) (datasec.Asset, error) {
	return api.Get[datasec.Asset](ctx, c, api.Fill(RouteDataAsset, id), nil)
}

// CorrectData corrects a class or a grade.
func CorrectData(ctx context.Context, c *api.Client, correction datasec.Correction) error {
	_, err := api.Post[struct{}](ctx, c, RouteDataCorrections, correction)
	return err
}

// WithdrawDataCorrection takes one back.
func WithdrawDataCorrection(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(RouteDataCorrection, id), nil, nil)
	return err
}
