package treemod

import (
	"fengsui/federation/topology"
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// GetTopologyDocument returns the topology document, which records where the tree differs from its site codes.
var GetTopologyDocument = api.Endpoint[api.NoInput, topology.Document]{
	Method:  "GET",
	Path:    RouteTopologyDocument,
	ID:      "chart",
	Need:    user.RightViewSite,
	Summary: "Where the tree departs from its codes: moves, backup parents, retired sites",
}

// IssueTopologyOrder issues a topology order at the top site. A move is complete when the site's place in the topology document is
// settled.
var IssueTopologyOrder = api.Endpoint[api.Body[topology.Order], topology.Document]{
	Method: "POST", Path: RouteTreeOrders, ID: "steer", Need: user.RightSites, Approval: user.ApproveSites,
	Summary: "Move, drain or retire a site, or name its backup parent, at the topmost site",
}

// ExportTopology returns the signed topology document.
var ExportTopology = api.Endpoint[api.NoInput, api.SignedTopology]{
	Method:  "GET",
	Path:    RouteSignedTopology,
	ID:      "export-chart",
	Need:    user.RightSites,
	Summary: "The signed chart, for a site that no line reaches",
}

// ImportTopology gives a site a topology document that another site has exported.
var ImportTopology = api.Endpoint[api.Body[api.SignedTopology], topology.Document]{
	Method:   "POST",
	Path:     RouteSignedTopology,
	ID:       "import-chart",
	Need:     user.RightSites,
	Approval: user.ApproveSites,
	Summary:  "Take a chart that was carried here",
}
