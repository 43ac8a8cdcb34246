package doctormod

import (
	"context"

	"fengsui/node/api"
)

// SelfTest sends a harmless test event through the alert pipeline.
func SelfTest(ctx context.Context, c *api.Client, r api.SelfTestRequest) (api.SelfTest, error) {
	return api.Post[api.SelfTest](ctx, c, RouteSelfTest, r)
}

// Diagnose asks the node to diagnose itself.
func Diagnose(ctx context.Context, c *api.Client) (api.Diagnosis, error) {
	return api.Get[api.Diagnosis](ctx, c, RouteDoctor, nil)
}

// Compliance returns the clauses of the standards with their evidence.
func Compliance(ctx context.Context, c *api.Client) (api.Compliance, error) {
	return api.Get[api.Compliance](ctx, c, RouteCompliance, nil)
}

// ExportCompliance returns the compliance report as a signed file.
func ExportCompliance(ctx context.Context, c *api.Client, r api.ComplianceRequest) (api.ComplianceFile, error) {
	return api.Post[api.ComplianceFile](ctx, c, RouteComplianceExport, r)
}
