package decoymod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/decoy"
)

// Decoys lists the site's.
func Decoys(ctx context.Context, c *api.Client) ([]decoy.Honeypot, error) {
	return api.Get[[]decoy.Honeypot](ctx, c, RouteDecoys, nil)
}

// SetDecoy adds or changes one.
func SetDecoy(ctx context.Context, c *api.Client, d decoy.Honeypot) error {
	_, err := api.Post[struct{}](ctx, c, RouteDecoys, d)
	return err
}

// RemoveDecoy takes one in.
func RemoveDecoy(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(RouteDecoy, name), nil, nil)
	return err
}

// DecoyTouches lists the newest.
func DecoyTouches(ctx context.Context, c *api.Client, f decoy.Filter) ([]decoy.Connection, error) {
	return api.Get[[]decoy.Connection](ctx, c, RouteDecoyTouches, api.Values("q", f.Text, "limit", strconv.Itoa(f.Limit)))
}

// DecoyTouch returns one with its transcript.
func DecoyTouch(ctx context.Context, c *api.Client, id string) (decoy.Connection, error) {
	return api.Get[decoy.Connection](ctx, c, api.Fill(RouteDecoyTouch, id), nil)
}

// DecoyReports lists those that are written.
func DecoyReports(ctx context.Context, c *api.Client) ([]decoy.Report, error) {
	return api.Get[[]decoy.Report](ctx, c, RouteDecoyReports, nil)
}

// DecoyReport returns one.
func DecoyReport(ctx context.Context, c *api.Client, id string) (decoy.Report, error) {
	return api.Get[decoy.Report](ctx, c, api.Fill(RouteDecoyReport, id), nil)
}

// PrintDecoyReport returns it as pdf or docx.
func PrintDecoyReport(ctx context.Context, c *api.Client, id, format string) ([]byte, error) {
	return c.File(ctx, api.Fill(RouteDecoyReport, id)+"/print", api.Values("format", format))
}
