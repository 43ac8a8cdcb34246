package reportmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/soc/report"
	"fengsui/node/soc/stats"
)

// Statistics returns the statistics of a period.
func Statistics(ctx context.Context, c *api.Client, period string) (stats.Summary, error) {
	return api.Get[stats.Summary](ctx, c, RouteStatistics, api.Values("period", period))
}

// Reports lists the site's own reports and those from above or, with below, those from the sites below.
func Reports(ctx context.Context, c *api.Client, below bool) ([]report.Entry, error) {
	return api.Get[[]report.Entry](ctx, c, RouteReports, api.Values("below", strconv.FormatBool(below)))
}

// BeginReport drafts the report of a period, or returns the existing one.
func BeginReport(ctx context.Context, c *api.Client, period string) (report.View, error) {
	return api.Post[report.View](ctx, c, RouteReports, NewReport{period})
}

// Report returns one report.
func Report(ctx context.Context, c *api.Client, id string) (report.View, error) {
	return api.Get[report.View](ctx, c, api.FillRoute(RouteReport, id), nil)
}

// WriteReport writes the text of a section.
func WriteReport(ctx context.Context, c *api.Client, id, section string, e report.Edit) (report.View, error) {
	return api.Call[report.View](ctx, c, http.MethodPut, api.FillRoute(RouteReportSection, id, section), nil, e)
}

// ActOnReport takes a workflow action on a report.
func ActOnReport(ctx context.Context, c *api.Client, id string, r report.Request) (report.View, error) {
	return api.Post[report.View](ctx, c, api.FillRoute(RouteReportActions, id), r)
}

// CheckReport reruns the queries behind a report's numbers.
func CheckReport(ctx context.Context, c *api.Client, id string) (stats.Check, error) {
	return api.Get[stats.Check](ctx, c, api.FillRoute(RouteReportCheck, id), nil)
}

// PrintReport returns a report as pdf, docx or xlsx.
func PrintReport(ctx context.Context, c *api.Client, id, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteReportPrint, id), api.Values("format", format))
}
