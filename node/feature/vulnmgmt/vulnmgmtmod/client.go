package vulnmgmtmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
)

// VulnerabilityTable returns all vulnerabilities that match a filter, as CSV or XLSX.
func VulnerabilityTable(ctx context.Context, c *api.Client, f vulnmgmt.Filter, format string) ([]byte, error) {
	query := api.QueryOf(f)
	query.Set("format", format)
	return c.File(ctx, RouteVulnerabilities+"/table", query)
}

// RiskReport returns the assessment as PDF or DOCX.
func RiskReport(ctx context.Context, c *api.Client, f posture.Filter, format string) ([]byte, error) {
	return c.File(ctx, RouteRisk+"/report", api.Values("scope", f.Scope, "q", f.Text, "only", f.Only, "format", format))
}
