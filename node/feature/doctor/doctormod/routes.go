package doctormod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/doctor"
)

// Routes for a node's self-inspection.
const (
	RouteDoctor           = api.Prefix + "/doctor"
	RouteCompliance       = api.Prefix + "/compliance"
	RouteComplianceExport = RouteCompliance + "/export"
	RouteFeeds            = api.Prefix + "/feeds"
)

// inspectionRoutes registers the routes for the node's diagnosis, its compliance report and its feeds. A feed is a
// source of packets or logs, such as a captured interface or one sender of a log input.
func inspectionRoutes(r *api.Router, doc *doctor.Doctor, feeds func(id string) api.Feeds) {
	const tag = "node"
	api.Handle(r, tag, Diagnose,
		func(ctx context.Context, _ *api.NoInput) (api.Diagnosis, error) { return doc.Diagnose(ctx) })
	api.Handle(r, tag, Compliance,
		func(ctx context.Context, _ *api.NoInput) (api.Compliance, error) { return doc.Compliance(ctx) })
	api.Handle(r, tag, ExportCompliance,
		func(ctx context.Context, in *api.Body[api.ComplianceRequest]) (api.ComplianceFile, error) {
			return doc.Export(ctx, in.Body)
		})
	api.Handle(r, tag, TakeProfile, takeProfile)
	type feedQuery struct {
		ID string `query:"id" doc:"the feed whose samples are wanted"`
	}
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteFeeds,
		ID:      "feeds",
		Need:    user.RightViewSite,
		Summary: "Sensors and senders of logs by zone, with their rates",
	},
		func(_ context.Context, in *feedQuery) (api.Feeds, error) { return feeds(in.ID), nil })
}

// RouteSelfTest runs a self-test.
const RouteSelfTest = api.Prefix + "/selftest"

func selfTestRoutes(r *api.Router, selfTest func(context.Context, api.SelfTestRequest) (api.SelfTest, error)) {
	api.Handle(r, "node", SelfTest, func(ctx context.Context, in *api.Body[api.SelfTestRequest]) (api.SelfTest, error) {
		return selfTest(ctx, in.Body)
	})
}
