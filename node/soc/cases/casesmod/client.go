package casesmod

import (
	"context"

	"fengsui/node/api"
)

// PrintCaseDocument returns a draft or a sent document of the case with the given number. form names the document, as
// one of the forms that the emergency plan defines. format is "pdf" or "docx".
func PrintCaseDocument(ctx context.Context, c *api.Client, number, form, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteCasePrint, number, form), api.Values("format", format))
}

// ExportCase returns the export file of a case, which can be evaluated offline, without a running node.
func ExportCase(ctx context.Context, c *api.Client, number string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteCaseExport, number), nil)
}

// PrintRegister returns one of a site's registers, the tables of records that its emergency plan requires. format is
// "xlsx" or "csv".
func PrintRegister(ctx context.Context, c *api.Client, site, id, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteRegisterPrint, id), api.Values("site", site, "format", format))
}
