package treemod

import (
	"fengsui/federation/topology"
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// GetTopologyDocument returns the topology document, which the API's strings call a chart. By default, a site's
// position in the tree of sites follows from its numeric code. The document lists the exceptions, such as sites that
// were moved.
var GetTopologyDocument = api.Endpoint[api.NoInput, topology.Document]{
	Method:  "GET",
	Path:    RouteTopologyDocument,
	ID:      "chart",
	Need:    user.RightViewSite,
	Summary: "Where the tree departs from its codes: moves, backup parents, retired sites",
}

// IssueTopologyOrder requests a change to the tree of sites, such as moving a site below another parent. It is called
// at the top site. A move takes time: it is complete when topology.Place.NotMoving reports true for the site's entry in
// the topology document.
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
