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

// Vulnerabilities returns a page of them.
func Vulnerabilities(ctx context.Context, c *api.Client, f vulnmgmt.Filter) (vulnmgmt.Listing, error) {
	return api.Get[vulnmgmt.Listing](ctx, c, RouteVulnerabilities, filterValues(f, ""))
}

// VulnerabilityTable returns all that a filter chooses, as CSV or XLSX.
func VulnerabilityTable(ctx context.Context, c *api.Client, f vulnmgmt.Filter, format string) ([]byte, error) {
	return c.File(ctx, RouteVulnerabilities+"/table", filterValues(f, format))
}

// Vulnerability returns one.
func Vulnerability(ctx context.Context, c *api.Client, id string) (vulnmgmt.Detail, error) {
	return api.Get[vulnmgmt.Detail](ctx, c, api.Fill(RouteVulnerability, id), nil)
}

// ImportVulnerabilities has a scanner's report kept.
func ImportVulnerabilities(ctx context.Context, c *api.Client, u vulnmgmt.Upload) (vulnmgmt.Imported, error) {
	return api.Post[vulnmgmt.Imported](ctx, c, RouteVulnerabilities+"/import", u)
}

// ForgetVulnerabilities forgets those of a host.
func ForgetVulnerabilities(ctx context.Context, c *api.Client, host string) error {
	return c.Do(ctx, http.MethodPost, RouteVulnerabilities+"/forget", ForgottenHost{host})
}

// TicketVulnerabilities sends them to their owner.
func TicketVulnerabilities(ctx context.Context, c *api.Client, o vulnmgmt.Order) (cases.Row, error) {
	return api.Post[cases.Row](ctx, c, RouteVulnerabilities+"/ticket", o)
}

// DecideVulnerability files a verdict.
func DecideVulnerability(ctx context.Context, c *api.Client, id string, v vulnmgmt.Verdict) (vulnmgmt.Row, error) {
	return api.Post[vulnmgmt.Row](ctx, c, api.Fill(RouteVulnerability+"/decision", id), v)
}

// RetestVulnerability has its port scanned again.
func RetestVulnerability(ctx context.Context, c *api.Client, id string) (vulnmgmt.Row, error) {
	return api.Post[vulnmgmt.Row](ctx, c, api.Fill(RouteVulnerability+"/retest", id), nil)
}

// Posture scores a scope.
func Posture(ctx context.Context, c *api.Client, scope string) (posture.Overview, error) {
	return api.Get[posture.Overview](ctx, c, RouteRisk+"/posture", api.Values("scope", scope))
}

// RiskAssets returns the assets with the greatest risk.
func RiskAssets(ctx context.Context, c *api.Client, f posture.Filter) (posture.Assets, error) {
	return api.Get[posture.Assets](ctx, c, RouteRisk+"/assets", api.Values("scope", f.Scope, "q", f.Text, "only", f.Only, "offset", strconv.Itoa(f.Offset), "limit", strconv.Itoa(f.Limit)))
}

// RiskThreats lists those suffered, and those not yet.
func RiskThreats(ctx context.Context, c *api.Client, scope string) (posture.Threats, error) {
	return api.Get[posture.Threats](ctx, c, RouteRisk+"/threats", api.Values("scope", scope))
}

// AttackPaths lists those of a scope.
func AttackPaths(ctx context.Context, c *api.Client, scope string) (posture.Graph, error) {
	return api.Get[posture.Graph](ctx, c, RouteRisk+"/paths", api.Values("scope", scope))
}

// Exposure says whom some flaws concern.
func Exposure(ctx context.Context, c *api.Client, q posture.Query) (posture.Exposure, error) {
	return api.Get[posture.Exposure](ctx, c, RouteRisk+"/exposure", api.Values("scope", q.Scope, "package", q.Package, "warning", q.Warning, "q", q.Text))
}

// Risks lists those that were entered.
func Risks(ctx context.Context, c *api.Client) ([]posture.Rated, error) {
	return api.Get[[]posture.Rated](ctx, c, RouteRisk+"/entries", nil)
}

// SaveRisk enters one, or rates it anew.
func SaveRisk(ctx context.Context, c *api.Client, e posture.Entry) (posture.Rated, error) {
	return api.Post[posture.Rated](ctx, c, RouteRisk+"/entries", e)
}

// RemoveRisk removes one.
func RemoveRisk(ctx context.Context, c *api.Client, id string) error {
	return c.Do(ctx, http.MethodDelete, api.Fill(RouteRisk+"/entries/{id}", id), nil)
}

// RiskReport returns the assessment as PDF or DOCX.
func RiskReport(ctx context.Context, c *api.Client, f posture.Filter, format string) ([]byte, error) {
	return c.File(ctx, RouteRisk+"/report", api.Values("scope", f.Scope, "q", f.Text, "only", f.Only, "format", format))
}
