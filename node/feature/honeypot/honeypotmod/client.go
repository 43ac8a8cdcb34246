package honeypotmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/honeypot"
)

// Honeypots lists the site's honeypots.
func Honeypots(ctx context.Context, c *api.Client) ([]honeypot.Honeypot, error) {
	return api.Get[[]honeypot.Honeypot](ctx, c, RouteHoneypots, nil)
}

// SetHoneypot adds or updates a honeypot.
func SetHoneypot(ctx context.Context, c *api.Client, h honeypot.Honeypot) error {
	_, err := api.Post[struct{}](ctx, c, RouteHoneypots, h)
	return err
}

// RemoveHoneypot deletes a honeypot.
func RemoveHoneypot(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(RouteHoneypot, name), nil, nil)
	return err
}

// HoneypotConnections lists the newest connections that match f.
func HoneypotConnections(ctx context.Context, c *api.Client, f honeypot.Filter) ([]honeypot.Connection, error) {
	return api.Get[[]honeypot.Connection](ctx, c, RouteHoneypotConnections,
		api.Values("q", f.Text, "limit", strconv.Itoa(f.Limit)))
}

// HoneypotConnection returns one connection with its transcript.
func HoneypotConnection(ctx context.Context, c *api.Client, id string) (honeypot.Connection, error) {
	return api.Get[honeypot.Connection](ctx, c, api.FillRoute(RouteHoneypotConnection, id), nil)
}

// HoneypotReports lists the finished reports.
func HoneypotReports(ctx context.Context, c *api.Client) ([]honeypot.Report, error) {
	return api.Get[[]honeypot.Report](ctx, c, RouteHoneypotReports, nil)
}

// HoneypotReport returns one report.
func HoneypotReport(ctx context.Context, c *api.Client, id string) (honeypot.Report, error) {
	return api.Get[honeypot.Report](ctx, c, api.FillRoute(RouteHoneypotReport, id), nil)
}

// PrintHoneypotReport returns a report as a pdf or docx file.
func PrintHoneypotReport(ctx context.Context, c *api.Client, id, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteHoneypotReport, id)+"/print", api.Values("format", format))
}
