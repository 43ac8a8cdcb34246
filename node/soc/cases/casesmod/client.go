package casesmod

import (
	"context"

	"fengsui/node/api"
)

// PrintCaseDocument returns a draft or a sent document as pdf or docx.
func PrintCaseDocument(ctx context.Context, c *api.Client, number, form, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteCasePrint, number, form), api.Values("format", format))
}

// ExportCase returns a case as a file that can be evaluated without a node.
func ExportCase(ctx context.Context, c *api.Client, number string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteCaseExport, number), nil)
}

// PrintRegister returns a register as xlsx or csv.
func PrintRegister(ctx context.Context, c *api.Client, site, id, format string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteRegisterPrint, id), api.Values("site", site, "format", format))
}
