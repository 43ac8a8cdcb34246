package vulnmgmtmod

import (
	"bytes"
	"cmp"
	"context"
	"net/http"

	"fengsui/analyze/document/table"
	"fengsui/analyze/vuln/scan"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
)

// These are the routes of vulnerabilities and of risk.
const (
	RouteVulnerabilities = api.Prefix + "/weaknesses"
	RouteVulnerability   = RouteVulnerabilities + "/{id}"
	RouteRisk            = api.Prefix + "/risk"
)

// ScanBytesMax is the size limit of an imported report, as uploaded.
const ScanBytesMax = 32 << 20

// RiskPort holds the services behind these routes. The posture service assesses the site's overall security posture and
// its risks, from the data of the vulnerability service.
type RiskPort struct {
	Vulnerabilities *vulnmgmt.Service
	Posture         *posture.Service
}

// ForgottenHost names a host whose vulnerability data is to be removed, for example because it was decommissioned.
type ForgottenHost struct {
	Host string `json:"host" format:"host" minLength:"1" maxLength:"255"`
}

// handleRisk registers a route whose handler is f. declared is an api.Operation, or a typed endpoint that is declared
// in another file. handleRisk converts errors from the document store and from cases into API problems.
//
// It also sets Need, the right that a caller must have. A GET route needs the right to read alerts, unless it declares
// another. All other routes need the triage right.
func handleRisk[I, O any, D api.Declaration[I, O]](
	r *api.Router, declared D, f func(context.Context, *I) (O, error),
) {
	op := api.Operation(declared)
	if op.Method != http.MethodGet {
		op.Need = user.RightTriage
	}
	op.Need = cmp.Or(op.Need, user.RightAlerts)
	// "risk" is the tag under which the OpenAPI document lists the route.
	api.HandleStored(r, "risk", op, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, in)
		return out, casesmod.CaseProblem(err)
	})
}

// vulnerabilityRoutes registers the routes that list, import, export and act on vulnerabilities. casePort identifies
// the caller. casesmod.HandleFile registers an audited download, whose handler returns the file's name and content.
func vulnerabilityRoutes(r *api.Router, casePort casesmod.CasesPort, risk RiskPort) {
	vulns := risk.Vulnerabilities
	handleRisk(r, Vulnerabilities,
		func(_ context.Context, in *vulnmgmt.Filter) (vulnmgmt.Listing, error) { return vulns.List(*in) })
	handleRisk(r, Vulnerability,
		func(ctx context.Context, in *api.PathID) (vulnmgmt.Detail, error) {
			// The scanners' raw output is included only for callers with the right to see raw data.
			return vulns.Show(in.ID, api.CallerOf(ctx).HasRight(user.RightRaw))
		})
	handleRisk(r, ImportVulnerabilities,
		func(ctx context.Context, in *api.Body[vulnmgmt.Upload]) (vulnmgmt.Imported, error) {
			return vulns.Import(ctx, in.Body)
		})
	type templateInput struct {
		Format   string `query:"format" enum:"csv,xlsx" default:"xlsx"`
		Language string `query:"language" enum:"zh,en" default:"zh"`
	}
	casesmod.HandleFile(r, casePort, api.Operation{
		Path:    RouteVulnerabilities + "/template",
		ID:      "weakness-template",
		Need:    user.RightAlerts,
		Summary: "An example table of vulnerabilities to fill in and import",
	},
		func(_ context.Context, _ cases.Caller, in *templateInput) (string, []byte, error) {
			// The second argument selects Chinese. The first row of the result holds the column names.
			rows := table.Template(scan.TableFields(), in.Language == "zh")
			t := spreadsheet.Table{
				Name:    map[string]string{"zh": "漏洞导入模板", "en": "vulnerabilities"}[in.Language],
				Columns: rows[0],
				Rows:    rows[1:],
			}
			var file bytes.Buffer
			err := spreadsheet.Write(&file, in.Format, t)
			return t.Name + "." + in.Format, file.Bytes(), err
		})
	handleRisk(r, ForgetVulnerabilities,
		func(_ context.Context, in *api.Body[ForgottenHost]) (struct{}, error) {
			return struct{}{}, vulns.Forget(in.Body.Host)
		})
	handleRisk(r, TicketVulnerabilities,
		func(ctx context.Context, in *api.Body[vulnmgmt.TicketRequest]) (cases.Row, error) {
			caller, err := casePort.Caller(ctx)
			if err != nil {
				return cases.Row{}, err
			}
			return vulns.CreateTicket(ctx, caller, in.Body)
		})
	handleRisk(r, DecideVulnerability,
		func(ctx context.Context, in *DecideVulnerabilityInput) (vulnmgmt.Row, error) {
			caller, err := casePort.Caller(ctx)
			if err != nil {
				return vulnmgmt.Row{}, err
			}
			// Record the caller's decision on the vulnerability, such as to accept it, under the caller's name.
			return vulns.Decide(ctx, cmp.Or(caller.FullName, caller.Name), in.ID, in.Body)
		})
	handleRisk(r, RetestVulnerability,
		func(ctx context.Context, in *api.PathID) (vulnmgmt.Row, error) { return vulns.Retest(ctx, in.ID) })
	type exportInput struct {
		vulnmgmt.Filter
		Format string `query:"format" enum:"csv,xlsx" default:"xlsx"`
	}
	casesmod.HandleFile(r, casePort, api.Operation{
		Path:    RouteVulnerabilities + "/table",
		ID:      "export-weaknesses",
		Need:    user.RightAlerts,
		Summary: "All vulnerabilities that a filter chooses, as a table",
	},
		func(_ context.Context, _ cases.Caller, in *exportInput) (string, []byte, error) {
			var file bytes.Buffer
			t, err := vulns.Table(in.Filter)
			if err == nil {
				err = spreadsheet.Write(&file, in.Format, t)
			}
			return t.Name + "." + in.Format, file.Bytes(), api.StoreProblem(err)
		})
	handleRisk(r, api.Operation{
		Method:  "GET",
		Path:    RouteRisk + "/packages",
		ID:      "warning-packages",
		Summary: "The packages of warnings that are in force",
	},
		func(context.Context, *api.NoInput) ([]vulnmgmt.Package, error) {
			// A package is a set of vulnerability definitions that was distributed with a security warning. The copy
			// makes an empty result [] rather than null in JSON.
			return append([]vulnmgmt.Package{}, vulns.Packages()...), nil
		})
}

// riskRoutes registers the routes of the risk assessment. Risks, SaveRisk and RemoveRisk manage the risks that
// assessors enter by hand.
func riskRoutes(r *api.Router, casePort casesmod.CasesPort, risk RiskPort) {
	postureSvc := risk.Posture
	handleRisk(r, Posture,
		func(ctx context.Context, in *PostureInput) (posture.Overview, error) {
			overview, err := postureSvc.Overview(ctx, in.Scope)
			if err == nil && in.By != "" {
				overview.Groups, err = postureSvc.GroupAssets(ctx, in.Scope, in.By)
			}
			return overview, err
		})
	handleRisk(r, RiskAssets,
		func(ctx context.Context, in *posture.Filter) (posture.Assets, error) {
			return postureSvc.Assets(ctx, *in)
		})
	handleRisk(r, RiskThreats,
		func(ctx context.Context, in *ScopeInput) (posture.Threats, error) {
			return postureSvc.Threats(ctx, in.Scope)
		})
	handleRisk(r, AttackPaths,
		func(ctx context.Context, in *ScopeInput) (posture.Graph, error) {
			return postureSvc.Paths(ctx, in.Scope)
		})
	handleRisk(r, Exposure,
		func(ctx context.Context, in *posture.Query) (posture.Exposure, error) {
			return postureSvc.Exposure(ctx, *in)
		})
	handleRisk(r, Risks,
		func(context.Context, *api.NoInput) ([]posture.Rated, error) { return postureSvc.Entries() })
	handleRisk(r, SaveRisk,
		func(ctx context.Context, in *api.Body[posture.Entry]) (posture.Rated, error) {
			return postureSvc.Save(ctx, in.Body)
		})
	handleRisk(r, RemoveRisk,
		func(ctx context.Context, in *api.PathID) (struct{}, error) {
			return struct{}{}, postureSvc.Remove(ctx, in.ID)
		})
	type reportInput struct {
		posture.Filter
		Format string `query:"format" enum:"pdf,docx" default:"pdf"`
	}
	casesmod.HandleFile(r, casePort, api.Operation{
		Path:    RouteRisk + "/report",
		ID:      "risk-report",
		Need:    user.RightAlerts,
		Summary: "The risk assessment with its plan of treatment",
	},
		func(ctx context.Context, _ cases.Caller, in *reportInput) (string, []byte, error) {
			report, err := postureSvc.Report(ctx, in.Filter)
			if err != nil {
				return "", nil, api.StoreProblem(err)
			}
			file, err := report.Print(in.Format)
			return report.Title + "." + in.Format, file, err
		})
}
