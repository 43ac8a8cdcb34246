package decoymod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/decoy"
)

// Honeypots lists the site's.
func Honeypots(ctx context.Context, c *api.Client) ([]decoy.Honeypot, error) {
	return api.Get[[]decoy.Honeypot](ctx, c, RouteHoneypots, nil)
}

// SetHoneypot adds or changes one.
func SetHoneypot(ctx context.Context, c *api.Client, d decoy.Honeypot) error {
	_, err := api.Post[struct{}](ctx, c, RouteHoneypots, d)
	return err
}

// RemoveHoneypot takes one in.
func RemoveHoneypot(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(RouteHoneypot, name), nil, nil)
	return err
}

// HoneypotConnections lists the newest.
func HoneypotConnections(ctx context.Context, c *api.Client, f decoy.Filter) ([]decoy.Connection, error) {
	return api.Get[[]decoy.Connection](ctx, c, RouteHoneypotConnections, api.Values("q", f.Text, "limit", strconv.Itoa(f.Limit)))
}

// HoneypotConnection returns one with its transcript.
func HoneypotConnection(ctx context.Context, c *api.Client, id string) (decoy.Connection, error) {
	return api.Get[decoy.Connection](ctx, c, api.Fill(RouteHoneypotConnection, id), nil)
}

// HoneypotReports lists those that are written.
func HoneypotReports(ctx context.Context, c *api.Client) ([]decoy.Report, error) {
	return api.Get[[]decoy.Report](ctx, c, RouteHoneypotReports, nil)
}

// HoneypotReport returns one.
func HoneypotReport(ctx context.Context, c *api.Client, id string) (decoy.Report, error) {
	return api.Get[decoy.Report](ctx, c, api.Fill(RouteHoneypotReport, id), nil)
}

// PrintHoneypotReport returns it as pdf or docx.
func PrintHoneypotReport(ctx context.Context, c *api.Client, id, format string) ([]byte, error) {
	return c.File(ctx, api.Fill(RouteHoneypotReport, id)+"/print", api.Values("format", format))
}
