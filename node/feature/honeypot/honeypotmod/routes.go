package honeypotmod

import (
	"context"
	"errors"

	"fengsui/node/api"
	"fengsui/node/feature/honeypot"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/storage/docstore"
)

// Routes of honeypots. The API calls a honeypot a "decoy", and a connection to one a "touch".
const (
	RouteHoneypots           = api.Prefix + "/decoys"
	RouteHoneypot            = RouteHoneypots + "/{id}"
	RouteHoneypotConnections = api.Prefix + "/decoy-touches"
	RouteHoneypotConnection  = RouteHoneypotConnections + "/{id}"
	RouteHoneypotReports     = api.Prefix + "/decoy-reports"
	RouteHoneypotReport      = RouteHoneypotReports + "/{id}"
)

// honeypotRoutes registers the honeypot API. The case engine is needed only for the route that prints a report, where
// it identifies the caller.
func honeypotRoutes(router *api.Router, svc *honeypot.Service, engine casesmod.CasesPort) {
	const tag = "decoys"
	type printInput struct {
		ID     string `path:"id" maxLength:"64"`
		Format string `query:"format" enum:"pdf,docx" default:"pdf"`
	}
	// HandleStored registers a handler for a declared endpoint, and converts the document store's errors to API errors.
	api.HandleStored(router, tag, Honeypots,
		func(context.Context, *api.NoInput) ([]honeypot.Honeypot, error) { return svc.Honeypots() })
	api.HandleStored(router, tag, SetHoneypot,
		func(ctx context.Context, in *api.Body[honeypot.Honeypot]) (struct{}, error) {
			return struct{}{}, svc.Set(ctx, in.Body)
		})
	api.HandleStored(router, tag, RemoveHoneypot,
		func(ctx context.Context, in *api.PathName) (struct{}, error) {
			return struct{}{}, svc.Remove(ctx, in.ID)
		})
	api.HandleStored(router, tag, HoneypotConnections,
		func(_ context.Context, in *honeypot.Filter) ([]honeypot.Connection, error) {
			return svc.Connections(*in)
		})
	api.HandleStored(router, tag, HoneypotConnection,
		func(_ context.Context, in *api.PathName) (honeypot.Connection, error) {
			return svc.Connection(in.ID)
		})
	api.HandleStored(router, tag, HoneypotReports,
		func(context.Context, *api.NoInput) ([]honeypot.Report, error) { return svc.Reports() })
	api.HandleStored(router, tag, HoneypotReport,
		func(_ context.Context, in *api.PathName) (*honeypot.Report, error) {
			return svc.Report(in.ID)
		})
	casesmod.HandleFile(router, engine, api.Operation{
		Path:    RouteHoneypotReport + "/print",
		ID:      "print-decoy-report",
		Summary: "A report of the decoys as a document",
	},
		func(_ context.Context, caller cases.Caller, in *printInput) (string, []byte, error) {
			r, err := svc.Report(in.ID)
			// Only the staff of the site's security centre may print a report. Other callers are told that it does not
			// exist.
			if !caller.Staff || errors.Is(err, docstore.ErrUnknown) {
				return "", nil, api.Problemf(api.CodeNotFound, "", "there is no report %q", in.ID)
			} else if err != nil {
				return "", nil, err
			}
			file, err := svc.ReportDocument(r).Print(in.Format)
			return "decoys-" + r.ID + "." + in.Format, file, err
		})
}
