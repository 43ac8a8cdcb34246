package decoymod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/decoy"
)

// Honeypots lists the site's honeypots.
func Honeypots(ctx context.Context, c *api.Client) ([]decoy.Honeypot, error) {
	return api.Get[[]decoy.Honeypot](ctx, c, RouteHoneypots, nil)
}

// SetHoneypot adds or updates a honeypot.
func SetHoneypot(ctx context.Context, c *api.Client, d decoy.Honeypot) error {
	_, err := api.Post[struct{}](ctx, c, RouteHoneypots, d)
	return err
}

// RemoveHoneypot deletes a honeypot.
func RemoveHoneypot(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(RouteHoneypot, name), nil, nil)
	return err
}

// HoneypotConnections lists the newest connections that match f.
func HoneypotConnections(ctx context.Context, c *api.Client, f decoy.Filter) ([]decoy.Connection, error) {
	return api.Get[[]decoy.Connection](ctx, c, RouteHoneypotConnections, api.Values("q", f.Text, "limit", strconv.Itoa(f.Limit)))
}

// HoneypotConnection returns one connection with its transcript.
func HoneypotConnection(ctx context.Context, c *api.Client, id string) (decoy.Connection, error) {
	return api.Get[decoy.Connection](ctx, c, api.Fill(RouteHoneypotConnection, id), nil)
}

// HoneypotReports lists the finished reports.
func HoneypotReports(ctx context.Context, c *api.Client) ([]decoy.Report, error) {
	return api.Get[[]decoy.Report](ctx, c, RouteHoneypotReports, nil)
}

// HoneypotReport returns one report.
func HoneypotReport(ctx context.Context, c *api.Client, id string) (decoy.Report, error) {
	return api.Get[decoy.Report](ctx, c, api.Fill(RouteHoneypotReport, id), nil)
}

// PrintHoneypotReport returns a report as a pdf or docx file.
func PrintHoneypotReport(ctx context.Context, c *api.Client, id, format string) ([]byte, error) {
	return c.File(ctx, api.Fill(RouteHoneypotReport, id)+"/print", api.Values("format", format))
}
