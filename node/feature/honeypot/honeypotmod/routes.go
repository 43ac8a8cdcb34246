package honeypotmod

import (
	"context"
	"errors"

	"fengsui/node/api"
	"fengsui/node/auth/user"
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

func honeypotRoutes(router *api.Router, svc *honeypot.Service, engine casesmod.CasesPort) {
	const tag = "decoys"
	type printInput struct {
		ID     string `path:"id" maxLength:"64"`
		Format string `query:"format" enum:"pdf,docx" default:"pdf"`
	}
	api.HandleStored(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteHoneypots,
		ID:      "decoys",
		Need:    user.RightAlerts,
		Summary: "The site's decoys",
	},
		func(context.Context, *api.NoInput) ([]honeypot.Honeypot, error) { return svc.Honeypots() })
	api.HandleStored(router, tag, api.Operation{
		Method:          "POST",
		Path:            RouteHoneypots,
		ID:              "set-decoy",
		Need:            user.RightIssue,
		NeedsRecentAuth: true,
		Summary:         "Set a decoy out, or change it",
	},
		func(ctx context.Context, in *api.Body[honeypot.Honeypot]) (struct{}, error) {
			return struct{}{}, svc.Set(ctx, in.Body)
		})
	api.HandleStored(router, tag, api.Operation{
		Method:  "DELETE",
		Path:    RouteHoneypot,
		ID:      "remove-decoy",
		Need:    user.RightIssue,
		Summary: "Take a decoy in",
	},
		func(ctx context.Context, in *api.PathName) (struct{}, error) {
			return struct{}{}, svc.Remove(ctx, in.ID)
		})
	api.HandleStored(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteHoneypotConnections,
		ID:      "decoy-touches",
		Need:    user.RightAlerts,
		Summary: "Who has touched a decoy, the newest first",
	},
		func(_ context.Context, in *honeypot.Filter) ([]honeypot.Connection, error) {
			return svc.Connections(*in)
		})
	api.HandleStored(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteHoneypotConnection,
		ID:      "decoy-touch",
		Need:    user.RightAlerts,
		Summary: "A touch with its transcript",
	},
		func(_ context.Context, in *api.PathName) (honeypot.Connection, error) {
			return svc.Connection(in.ID)
		})
	api.HandleStored(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteHoneypotReports,
		ID:      "decoy-reports",
		Need:    user.RightAlerts,
		Summary: "The reports of seven days",
	},
		func(context.Context, *api.NoInput) ([]honeypot.Report, error) { return svc.Reports() })
	api.HandleStored(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteHoneypotReport,
		ID:      "decoy-report",
		Need:    user.RightAlerts,
		Summary: `One by its first day, or "current"`,
	},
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
			if !caller.Staff || errors.Is(err, docstore.ErrUnknown) {
				return "", nil, api.Problemf(api.CodeNotFound, "", "there is no report %q", in.ID)
			} else if err != nil {
				return "", nil, err
			}
			file, err := svc.ReportDocument(r).Print(in.Format)
			return "decoys-" + r.ID + "." + in.Format, file, err
		})
}
