package treemod

import (
	"context"

	"fengsui/federation/topology"
	"fengsui/node/api"
)

// GetTopologyDocument returns the topology document, which records where the tree differs from its site codes.
func GetTopologyDocument(ctx context.Context, c *api.Client) (topology.Document, error) {
	return api.Get[topology.Document](ctx, c, RouteTopologyDocument, nil)
}

// Steer issues a topology order at the top site. A move is complete when the site's place in the topology document is
// settled.
func Steer(ctx context.Context, c *api.Client, o topology.Order) (topology.Document, error) {
	return api.Post[topology.Document](ctx, c, RouteTreeOrders, o)
}

// ExportTopology returns the signed topology document.
func ExportTopology(ctx context.Context, c *api.Client) (api.SignedTopology, error) {
	return api.Get[api.SignedTopology](ctx, c, RouteSignedTopology, nil)
}

// ImportTopology gives a site a topology document that another site has exported.
func ImportTopology(ctx context.Context, c *api.Client, signed api.SignedTopology) (topology.Document, error) {
	return api.Post[topology.Document](ctx, c, RouteSignedTopology, signed)
}
