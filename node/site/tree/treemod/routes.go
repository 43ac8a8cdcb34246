package treemod

import (
	"context"

	"fengsui/federation/topology"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/tree"
)

// SiteService admits child sites and additional nodes.
type SiteService interface {
	Invite(ctx context.Context, r api.InviteRequest) (api.Invite, error)
	Invites(ctx context.Context) ([]api.Invite, error)
	Sites(ctx context.Context) ([]api.Site, error)
	// Decide moves a site to "approved", "rejected" or "revoked".
	Decide(ctx context.Context, site, state, reason string) (api.Site, error)
	// RemoveNode takes a node of this site out of the cluster and ends its enrolment.
	RemoveNode(ctx context.Context, node, reason string) (api.NodeRemoval, error)
	// RenewRoot generates a new root of trust at the top site, and returns the roots that are trusted from now on.
	RenewRoot(ctx context.Context) ([]api.Root, error)
}

// TopologyRoutes declares the route that shows the tree.
func TopologyRoutes(r *api.Router, topologyOf func(context.Context) (api.TopologySite, error)) {
	api.Handle(r, "node", api.Operation{
		Method:  "GET",
		Path:    api.RouteTopology,
		ID:      "topology",
		Need:    user.RightViewSite,
		Summary: "This site and everything below it",
	}, func(ctx context.Context, _ *api.NoInput) (api.TopologySite, error) {
		return topologyOf(ctx)
	})
}

// SiteRoutes declares the routes that invite, admit and remove sites and nodes. In an operation, Need is the right that
// the caller must have. Approval makes the call wait for a second person's approval, if the site's rules require that.
func SiteRoutes(r *api.Router, sites SiteService) {
	const tag = "sites"
	api.Handle(r, tag, api.Operation{
		Method:           "POST",
		Path:             api.RouteInvites,
		ID:               "invite",
		Approval:         user.ApproveSites,
		ApprovalIf:       admitsSite{},
		RequesterRepeats: true,
		Need:             user.RightSites,
		Summary:          "Make a one-time enrolment token",
	}, func(ctx context.Context, in *api.Body[api.InviteRequest]) (api.Invite, error) {
		if err := in.Body.Normalize(); err != nil {
			return api.Invite{}, err
		}
		// Only the node's local operator, who has no session, may invite a node. A logged-in user may not.
		if in.Body.Purpose == "node" && api.CallerOf(ctx).Session != nil {
			return api.Invite{}, api.Problemf(api.CodeRefused, "ask the node's operator: fengsui node invite",
				"running a node gives access to the site's keys, which no role grants")
		}
		return sites.Invite(ctx, in.Body)
	})
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RouteInvites,
		ID:      "invites",
		Need:    user.RightSites,
		Summary: "The tokens made and not forgotten yet, without their secrets",
	}, func(ctx context.Context, _ *api.NoInput) ([]api.Invite, error) {
		return sites.Invites(ctx)
	})
	api.Handle(r, tag, api.Operation{
		Method: "GET",
		// This route lists the child sites that this site has on record.
		Path:    api.RouteSites,
		ID:      "sites",
		Need:    user.RightViewSite,
		Summary: "The child sites in the register, and the revocations ordered further down",
	}, func(ctx context.Context, _ *api.NoInput) ([]api.Site, error) {
		return sites.Sites(ctx)
	})
	type decision struct {
		Site string `path:"site"`
		Body api.Decision
	}
	for _, d := range []struct{ path, id, state, summary string }{
		{api.RouteSiteApprove, "approve-site", "approved", "Admit a child site that asked for it"},
		{api.RouteSiteReject, "reject-site", "rejected", "Turn a request down"},
		{api.RouteSiteRevoke, "revoke-site", "revoked", "Cut off a site below; it is `revoking` until its parent confirms"},
	} {
		o := api.Operation{Method: "POST", Path: d.path, ID: d.id, Need: user.RightSites, Summary: d.summary}
		if d.state != "rejected" {
			o.Approval = user.ApproveSites
		}
		api.Handle(r, tag, o, func(ctx context.Context, in *decision) (api.Site, error) {
			return sites.Decide(ctx, in.Site, d.state, in.Body.Reason)
		})
	}
	api.Handle(r, tag, api.Operation{
		Method:   "POST",
		Path:     api.RouteRoots,
		ID:       "renew-root",
		Approval: user.ApproveSites,
		Need:     user.RightSites,
		Summary:  "Draw a new root of trust, at the topmost site",
	}, func(ctx context.Context, _ *api.NoInput) ([]api.Root, error) {
		return sites.RenewRoot(ctx)
	})
	type removal struct {
		Node   string `path:"node"`
		Reason string `query:"reason"`
	}
	api.Handle(r, tag, api.Operation{
		Method:   "DELETE",
		Path:     api.RouteNode,
		ID:       "remove-node",
		Approval: user.ApproveSystem,
		Need:     user.RightSystem,
		Summary:  "Take a node out of the site for good",
	}, func(ctx context.Context, in *removal) (api.NodeRemoval, error) {
		return sites.RemoveNode(ctx, in.Node, in.Reason)
	})
}

// Routes that change the topology. Their paths and summaries call the topology document a chart.
const (
	RouteTopologyDocument = api.RouteTopology + "/chart"
	RouteSignedTopology   = api.RouteTopology + "/chart/signed"
	RouteTreeOrders       = api.RouteTopology + "/orders"
)

// treeRoutes declares the routes that read, change, export and import the topology document, which describes the tree
// of sites. An order is an operator's request to change the tree, such as to move a site below another parent.
func treeRoutes(r *api.Router, tree tree.Steering) {
	const tag = "sites"
	api.Handle(r, tag, GetTopologyDocument, func(context.Context, *api.NoInput) (topology.Document, error) {
		return tree.Document()
	})
	api.Handle(r, tag, IssueTopologyOrder,
		func(ctx context.Context, in *api.Body[topology.Order]) (topology.Document, error) {
			return tree.IssueOrder(ctx, in.Body)
		})
	api.Handle(r, tag, ExportTopology, func(context.Context, *api.NoInput) (api.SignedTopology, error) {
		return tree.Export()
	})
	api.Handle(r, tag, ImportTopology,
		func(ctx context.Context, in *api.Body[api.SignedTopology]) (topology.Document, error) {
			return tree.Import(ctx, in.Body)
		})
}
