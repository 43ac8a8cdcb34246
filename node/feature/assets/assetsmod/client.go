package assetsmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/soc/directory"
)

// Inventory returns a page of assets, registered or found.
func Inventory(ctx context.Context, c *api.Client, f assets.Filter) (assets.Listing, error) {
	return api.Get[assets.Listing](ctx, c, RouteInventory,
		api.Values("scope", string(f.Scope), "q", f.Text, "only", f.Only, "type", f.Type, "place", f.Place,
			"system", f.System, "tag", f.Tag, "zone", f.Zone, "offset", strconv.Itoa(f.Offset),
			"limit", strconv.Itoa(f.Limit)))
}

// AddressProfile returns the details of an address.
func AddressProfile(ctx context.Context, c *api.Client, scope, ip string) (assets.Profile, error) {
	return api.Get[assets.Profile](ctx, c, api.FillRoute(RouteAddress, ip), api.Values("scope", scope))
}

// Claim registers a discovered machine in the directory.
func Claim(ctx context.Context, c *api.Client, a directory.Asset) (directory.Asset, error) {
	return api.Post[directory.Asset](ctx, c, RouteInventory, a)
}

// ForgetMachine removes a machine until it is found again.
func ForgetMachine(ctx context.Context, c *api.Client, ip string) error {
	return c.Do(ctx, http.MethodDelete, api.FillRoute(RouteAddress, ip), nil)
}

// Scans lists the scans.
func Scans(ctx context.Context, c *api.Client) ([]assets.Progress, error) {
	return api.Get[[]assets.Progress](ctx, c, RouteScans, nil)
}

// SaveScan orders a scan.
func SaveScan(ctx context.Context, c *api.Client, s assets.Scan) (assets.Scan, error) {
	return api.Post[assets.Scan](ctx, c, RouteScans, s)
}

// RemoveScan ends a scan.
func RemoveScan(ctx context.Context, c *api.Client, id string) error {
	return c.Do(ctx, http.MethodDelete, api.FillRoute(RouteScans+"/{id}", id), nil)
}

// Authorisations lists the scan authorisations on file.
func Authorisations(ctx context.Context, c *api.Client) ([]scanpermit.Permit, error) {
	return api.Get[[]scanpermit.Permit](ctx, c, RouteAuthorisations, nil)
}

// Authorise files an authorisation.
func Authorise(ctx context.Context, c *api.Client, p scanpermit.Permit) (scanpermit.Permit, error) {
	return api.Post[scanpermit.Permit](ctx, c, RouteAuthorisations, p)
}

// WithdrawAuthorisation withdraws a scan authorisation.
func WithdrawAuthorisation(ctx context.Context, c *api.Client, id string) error {
	return c.Do(ctx, http.MethodDelete, api.FillRoute(RouteAuthorisations+"/{id}", id), nil)
}
