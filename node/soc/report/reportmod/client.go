package reportmod

import (
	"context"

	"fengsui/node/api"
)

// PrintReport returns a report as pdf, docx or xlsx.
func PrintReport(ctx context.Context, c *api.Client, id, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteReportPrint, id), api.Values("format", format))
}
