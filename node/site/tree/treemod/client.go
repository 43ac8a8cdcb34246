package treemod

import (
	"context"

	"fengsui/federation/topology"
	"fengsui/node/api"
)

// GetTopologyDocument returns where the tree departs from its codes.
func GetTopologyDocument(ctx context.Context, c *api.Client) (topology.Document, error) {
	return api.Get[topology.Document](ctx, c, RouteTopologyDocument, nil)
}

// Steer gives an order at the topmost site. A move is done when the site's place in GetTopologyDocument is settled.
func Steer(ctx context.Context, c *api.Client, o topology.Order) (topology.Document, error) {
	return api.Post[topology.Document](ctx, c, RouteTreeOrders, o)
}

// ExportTopology returns the signed chart.
func ExportTopology(ctx context.Context, c *api.Client) (api.SignedTopology, error) {
	return api.Get[api.SignedTopology](ctx, c, RouteSignedTopology, nil)
}

// ImportTopology hands a site a chart that another has exported.
func ImportTopology(ctx context.Context, c *api.Client, signed api.SignedTopology) (topology.Document, error) {
	return api.Post[topology.Document](ctx, c, RouteSignedTopology, signed)
}
