package casesmod

import (
	"context"
	"net/http"

	"fengsui/node/api"
	"fengsui/node/soc/cases"
)

// Cases returns a page of cases.
func Cases(ctx context.Context, c *api.Client, f cases.Filter) (cases.Listing, error) {
	return api.Get[cases.Listing](ctx, c, RouteCases, caseQuery(f))
}

// CasePunctuality returns statistics on how punctually offices and units have reported.
func CasePunctuality(ctx context.Context, c *api.Client, f cases.Filter) ([]cases.ReportingStats, error) {
	return api.Get[[]cases.ReportingStats](ctx, c, RouteCasePunctuality, caseQuery(f))
}

// OpenCase opens a case.
func OpenCase(ctx context.Context, c *api.Client, o cases.Opening) (cases.View, error) {
	return api.Post[cases.View](ctx, c, RouteCases, o)
}

// Case returns the current state of a case.
func Case(ctx context.Context, c *api.Client, number string) (cases.View, error) {
	return api.Get[cases.View](ctx, c, api.FillRoute(RouteCase, number), nil)
}

// EnterCase records an event in a case.
func EnterCase(ctx context.Context, c *api.Client, number string, e cases.Entry) (cases.View, error) {
	return api.Post[cases.View](ctx, c, api.FillRoute(RouteCaseEvents, number), e)
}

// EditCaseForm changes fields of a case's draft form.
func EditCaseForm(ctx context.Context, c *api.Client, number, form string, e cases.Edit) (cases.View, error) {
	return api.Call[cases.View](ctx, c, http.MethodPatch, api.FillRoute(RouteCaseForm, number, form), nil, e)
}

// AddCaseFile attaches evidence or proof to a case.
func AddCaseFile(ctx context.Context, c *api.Client, number string, u cases.Upload) (cases.View, error) {
	return api.Post[cases.View](ctx, c, api.FillRoute(RouteCaseFiles, number), u)
}

// Registers lists the registers of a site, which are the record books that the emergency plan requires. An empty site
// means the node's own.
func Registers(ctx context.Context, c *api.Client, site string) ([]cases.RecordList, error) {
	return api.Get[[]cases.RecordList](ctx, c, RouteRegisters, api.Values("site", site))
}

// Register returns a register with its records.
func Register(ctx context.Context, c *api.Client, site, id string) (cases.RecordList, error) {
	return api.Get[cases.RecordList](ctx, c, api.FillRoute(RouteRegister, id), api.Values("site", site))
}

// AddRecord adds a record to a register.
func AddRecord(ctx context.Context, c *api.Client, id string, e cases.Entry) (cases.RecordList, error) {
	return api.Post[cases.RecordList](ctx, c, api.FillRoute(RouteRegister, id), e)
}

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
