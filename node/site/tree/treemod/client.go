package treemod

import (
	"context"

	"fengsui/federation/topology"
	"fengsui/node/api"
)

// Chart returns where the tree departs from its codes.
func Chart(ctx context.Context, c *api.Client) (topology.Document, error) {
	return api.Get[topology.Document](ctx, c, RouteChart, nil)
}

// Steer gives an order at the topmost site. A move is done when the site's place in Chart is settled.
func Steer(ctx context.Context, c *api.Client, o topology.Order) (topology.Document, error) {
	return api.Post[topology.Document](ctx, c, RouteTreeOrders, o)
}

// ExportChart returns the signed chart.
func ExportChart(ctx context.Context, c *api.Client) (api.SignedTopology, error) {
	return api.Get[api.SignedTopology](ctx, c, RouteSignedChart, nil)
}

// ImportChart hands a site a chart that another has exported.
func ImportChart(ctx context.Context, c *api.Client, signed api.SignedTopology) (topology.Document, error) {
	return api.Post[topology.Document](ctx, c, RouteSignedChart, signed)
}
