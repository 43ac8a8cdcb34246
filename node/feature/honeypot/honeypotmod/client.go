package honeypotmod

import (
	"context"

	"fengsui/node/api"
)

// PrintHoneypotReport returns a report as a pdf or docx file.
func PrintHoneypotReport(ctx context.Context, c *api.Client, id, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteHoneypotReport, id)+"/print", api.Values("format", format))
}
