package decoymod

import (
	"context"
	"errors"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/decoy"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/storage/docstore"
)

// Routes of honeypots.
const (
	RouteDecoys       = api.Prefix + "/decoys"
	RouteDecoy        = RouteDecoys + "/{id}"
	RouteDecoyTouches = api.Prefix + "/decoy-touches"
	RouteDecoyTouch   = RouteDecoyTouches + "/{id}"
	RouteDecoyReports = api.Prefix + "/decoy-reports"
	RouteDecoyReport  = RouteDecoyReports + "/{id}"
)

func decoyRoutes(s *api.Router, decoys *decoy.Service, engine casesmod.CasesPort) {
	const tag = "decoys"
	type printing struct {
		ID     string `path:"id" maxLength:"64"`
		Format string `query:"format" enum:"pdf,docx" default:"pdf"`
	}
	casesmod.HandleAsMember(s, engine, tag, api.Operation{Method: "GET", Path: RouteDecoys, ID: "decoys", Need: user.RightAlerts, Summary: "The site's decoys"},
		func(context.Context, cases.Caller, *api.NoInput) ([]decoy.Honeypot, error) { return decoys.Honeypots() })
	casesmod.HandleAsMember(s, engine, tag, api.Operation{Method: "POST", Path: RouteDecoys, ID: "set-decoy", Need: user.RightIssue, Recent: true, Summary: "Set a decoy out, or change it"},
		func(ctx context.Context, _ cases.Caller, in *api.Body[decoy.Honeypot]) (struct{}, error) {
			return struct{}{}, decoys.Set(ctx, in.Body)
		})
	casesmod.HandleAsMember(s, engine, tag, api.Operation{Method: "DELETE", Path: RouteDecoy, ID: "remove-decoy", Need: user.RightIssue, Summary: "Take a decoy in"},
		func(ctx context.Context, _ cases.Caller, in *api.PathName) (struct{}, error) {
			return struct{}{}, decoys.Remove(ctx, in.ID)
		})
	casesmod.HandleAsMember(s, engine, tag, api.Operation{Method: "GET", Path: RouteDecoyTouches, ID: "decoy-touches", Need: user.RightAlerts, Summary: "Who has touched a decoy, the newest first"},
		func(_ context.Context, _ cases.Caller, in *decoy.Filter) ([]decoy.Connection, error) {
			return decoys.Connections(*in)
		})
	casesmod.HandleAsMember(s, engine, tag, api.Operation{Method: "GET", Path: RouteDecoyTouch, ID: "decoy-touch", Need: user.RightAlerts, Summary: "A touch with its transcript"},
		func(_ context.Context, _ cases.Caller, in *api.PathName) (decoy.Connection, error) {
			return decoys.Connection(in.ID)
		})
	casesmod.HandleAsMember(s, engine, tag, api.Operation{Method: "GET", Path: RouteDecoyReports, ID: "decoy-reports", Need: user.RightAlerts, Summary: "The reports of seven days"},
		func(context.Context, cases.Caller, *api.NoInput) ([]decoy.Report, error) { return decoys.Reports() })
	casesmod.HandleAsMember(s, engine, tag, api.Operation{Method: "GET", Path: RouteDecoyReport, ID: "decoy-report", Need: user.RightAlerts, Summary: `One by its first day, or "current"`},
		func(_ context.Context, _ cases.Caller, in *api.PathName) (*decoy.Report, error) {
			return decoys.Report(in.ID)
		})
	casesmod.HandleFile(s, engine, api.Operation{Path: RouteDecoyReport + "/print", ID: "print-decoy-report", Summary: "A report of the decoys as a document"},
		func(_ context.Context, who cases.Caller, in *printing) (string, []byte, error) {
			r, err := decoys.Report(in.ID)
			if !who.Staff || errors.Is(err, docstore.ErrUnknown) {
				return "", nil, api.Problemf(api.CodeNotFound, "", "there is no report %q", in.ID)
			} else if err != nil {
				return "", nil, err
			}
			file, err := decoys.ReportDocument(r).Print(in.Format)
			return "decoys-" + r.ID + "." + in.Format, file, err
		})
}
