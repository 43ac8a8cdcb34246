package updatesmod

import (
	"context"
	"net/http"

	"fengsui/node/api"
	"fengsui/node/feature/updates"
)

// Updates lists the sources of rules and data.
func Updates(ctx context.Context, c *api.Client) (updates.Updates, error) {
	return api.Get[updates.Updates](ctx, c, RouteUpdates, nil)
}

// SetUpdateSource changes a source, or adds one.
func SetUpdateSource(ctx context.Context, c *api.Client, name string, s updates.UpdateSettings) error {
	_, err := api.Post[struct{}](ctx, c, api.FillRoute(RouteUpdateSource, name), s)
	return err
}

// RemoveUpdateSource deletes the settings of a source.
func RemoveUpdateSource(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(RouteUpdateSource, name), nil, nil)
	return err
}

// PullUpdateSource updates a source now.
func PullUpdateSource(
	ctx context.Context, c *api.Client, name string, p updates.UpdatePull,
) (updates.UpdateResult, error) {
	return api.Post[updates.UpdateResult](ctx, c, api.FillRoute(RouteUpdateSource, name)+"/pull", p)
}

// TrustUpdateKey lets a key sign offline packages.
func TrustUpdateKey(ctx context.Context, c *api.Client, k updates.UpdateKey) error {
	_, err := api.Post[struct{}](ctx, c, RouteUpdateKeys, k)
	return err
}

// DistrustUpdateKey stops trusting a key to sign offline packages.
func DistrustUpdateKey(ctx context.Context, c *api.Client, fingerprint string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete,
		api.FillRoute(RouteUpdateKeys+"/{fingerprint}", fingerprint),
		nil, nil)
	return err
}

// ImportUpdatePackage applies an offline package.
func ImportUpdatePackage(ctx context.Context, c *api.Client, p updates.UpdatePackage) ([]updates.UpdateResult, error) {
	return api.Post[[]updates.UpdateResult](ctx, c, RouteUpdatePackage, p)
}
