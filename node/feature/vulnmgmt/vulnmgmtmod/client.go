package vulnmgmtmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/soc/cases"
)

// Vulnerabilities returns one page of vulnerabilities.
func Vulnerabilities(ctx context.Context, c *api.Client, f vulnmgmt.Filter) (vulnmgmt.Listing, error) {
	return api.Get[vulnmgmt.Listing](ctx, c, RouteVulnerabilities, filterValues(f, ""))
}

// VulnerabilityTable returns all vulnerabilities that match a filter, as CSV or XLSX.
func VulnerabilityTable(ctx context.Context, c *api.Client, f vulnmgmt.Filter, format string) ([]byte, error) {
	return c.File(ctx, RouteVulnerabilities+"/table", filterValues(f, format))
}

// Vulnerability returns the details of one vulnerability.
func Vulnerability(ctx context.Context, c *api.Client, id string) (vulnmgmt.Detail, error) {
	return api.Get[vulnmgmt.Detail](ctx, c, api.FillRoute(RouteVulnerability, id), nil)
}

// ImportVulnerabilities imports a scanner's report.
func ImportVulnerabilities(ctx context.Context, c *api.Client, u vulnmgmt.Upload) (vulnmgmt.Imported, error) {
	return api.Post[vulnmgmt.Imported](ctx, c, RouteVulnerabilities+"/import", u)
}

// ForgetVulnerabilities deletes all vulnerabilities of a host.
func ForgetVulnerabilities(ctx context.Context, c *api.Client, host string) error {
	return c.Do(ctx, http.MethodPost, RouteVulnerabilities+"/forget", ForgottenHost{host})
}

// TicketVulnerabilities opens a ticket for the unit that owns the vulnerabilities' host.
func TicketVulnerabilities(ctx context.Context, c *api.Client, o vulnmgmt.TicketRequest) (cases.Row, error) {
	return api.Post[cases.Row](ctx, c, RouteVulnerabilities+"/ticket", o)
}

// DecideVulnerability records a verdict on a vulnerability.
func DecideVulnerability(ctx context.Context, c *api.Client, id string, v vulnmgmt.Verdict) (vulnmgmt.Row, error) {
	return api.Post[vulnmgmt.Row](ctx, c, api.FillRoute(RouteVulnerability+"/decision", id), v)
}

// RetestVulnerability rescans the port of a vulnerability.
func RetestVulnerability(ctx context.Context, c *api.Client, id string) (vulnmgmt.Row, error) {
	return api.Post[vulnmgmt.Row](ctx, c, api.FillRoute(RouteVulnerability+"/retest", id), nil)
}

// Posture returns the security posture score of a scope.
func Posture(ctx context.Context, c *api.Client, scope string) (posture.Overview, error) {
	return api.Get[posture.Overview](ctx, c, RouteRisk+"/posture", api.Values("scope", scope))
}

// RiskAssets returns the assets with the greatest risk.
func RiskAssets(ctx context.Context, c *api.Client, f posture.Filter) (posture.Assets, error) {
	return api.Get[posture.Assets](ctx, c, RouteRisk+"/assets",
		api.Values("scope", f.Scope, "q", f.Text, "only", f.Only, "offset", strconv.Itoa(f.Offset),
			"limit", strconv.Itoa(f.Limit)))
}

// RiskThreats lists observed and potential threats.
func RiskThreats(ctx context.Context, c *api.Client, scope string) (posture.Threats, error) {
	return api.Get[posture.Threats](ctx, c, RouteRisk+"/threats", api.Values("scope", scope))
}

// AttackPaths lists the possible attack paths in a scope.
func AttackPaths(ctx context.Context, c *api.Client, scope string) (posture.Graph, error) {
	return api.Get[posture.Graph](ctx, c, RouteRisk+"/paths", api.Values("scope", scope))
}

// Exposure lists the assets that the given vulnerabilities affect.
func Exposure(ctx context.Context, c *api.Client, q posture.Query) (posture.Exposure, error) {
	return api.Get[posture.Exposure](ctx, c, RouteRisk+"/exposure",
		api.Values("scope", q.Scope, "package", q.Package, "warning", q.Warning, "q", q.Text))
}

// Risks lists the manually recorded risks.
func Risks(ctx context.Context, c *api.Client) ([]posture.Rated, error) {
	return api.Get[[]posture.Rated](ctx, c, RouteRisk+"/entries", nil)
}

// SaveRisk records a risk, or rates an existing one again.
func SaveRisk(ctx context.Context, c *api.Client, e posture.Entry) (posture.Rated, error) {
	return api.Post[posture.Rated](ctx, c, RouteRisk+"/entries", e)
}

// RemoveRisk deletes a recorded risk.
func RemoveRisk(ctx context.Context, c *api.Client, id string) error {
	return c.Do(ctx, http.MethodDelete, api.FillRoute(RouteRisk+"/entries/{id}", id), nil)
}

// RiskReport returns the assessment as PDF or DOCX.
func RiskReport(ctx context.Context, c *api.Client, f posture.Filter, format string) ([]byte, error) {
	return c.File(ctx, RouteRisk+"/report", api.Values("scope", f.Scope, "q", f.Text, "only", f.Only, "format", format))
}
