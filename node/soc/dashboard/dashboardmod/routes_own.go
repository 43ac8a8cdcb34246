package dashboardmod

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/search"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/unitalerts"
)

// ownAlertParams filters and pages the caller's own alerts. These are the alerts about the networks and assets of the
// caller's unit, which is the organisation that the caller belongs to. The account determines the unit, so the
// parameters can only narrow the list.
type ownAlertParams struct {
	Search string `query:"q" maxLength:"200" doc:"words of the message, addresses or networks, which must all match"`
	// After is the cursor that the previous page returned in its "next" field.
	After string `query:"after" maxLength:"64" doc:"the next of the page before"`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000"`
}

// ownAlerts returns a page of the caller's own alerts. It applies the same timeout, and the same limit on concurrent
// calls per account, as an interactive search.
func (m *Module) ownAlerts(ctx context.Context, in *ownAlertParams) (api.OwnAlerts, error) {
	account := &api.CallerOf(ctx).Session.Account
	limits := search.InteractiveLimits()
	release, ok := m.ownAlertCalls.Acquire(account.Name, limits.Concurrent)
	if !ok {
		return api.OwnAlerts{}, api.Problemf(api.CodeBusy, "wait for those queries to finish",
			"%d queries are already running", limits.Concurrent)
	}
	defer release()
	ctx, cancel := context.WithTimeout(ctx, limits.Deadline)
	defer cancel()

	// owners holds the account's unit and groups. An alert is the caller's own if it concerns an address of one of
	// them.
	owners, err := m.dispatch.Service.OwnersFor(account)
	if err != nil {
		return api.OwnAlerts{}, err
	}
	return m.unitAlerts.Page(ctx, unitalerts.Query{Owners: owners, Search: in.Search, After: in.After, Limit: in.Limit})
}

func (m *Module) ownAlertRoutes(r *api.Router) {
	api.Handle(r, "me", api.Operation{
		Method: "GET", Path: api.RouteMyAlerts, ID: "my-alerts", OwnAccount: true, Need: user.RightOwnAlerts,
		Summary: "One page of the alerts about the networks and assets of one's unit",
	}, m.ownAlerts)
}

// setupOverview returns a brief overview for a user who is still setting up an account. It shows the tree of sites,
// alert totals, the median delivery latency and the newest policy. The overview is empty unless the session began with
// a login link instead of a password, and the account has the right to view the site.
//
// recordCounts returns how many records were produced and discarded, for each stream of records.
func setupOverview(
	ctx context.Context,
	r *api.Router,
	alerts recordsmod.AlertService,
	recordCounts func(context.Context) (api.Balances, error),
	policies policymod.PolicyService,
	topologyOf func(context.Context) (api.TopologySite, error),
	_ *api.NoInput,
) (api.SetupOverview, error) {
	out := api.SetupOverview{Sites: []api.SetupOverviewSite{}}
	if session := api.CallerOf(ctx).Session; !session.ByLink() || !session.Account.HasRight(user.RightViewSite) {
		return out, nil
	}
	top, treeErr := topologyOf(ctx)
	// Walk the tree breadth first.
	queue := []api.TopologySite{top}
	for len(queue) > 0 {
		site := queue[0]
		queue = append(queue[1:], site.Children...)
		out.Sites = append(out.Sites, api.SetupOverviewSite{
			Site:   site.Site,
			Name:   site.Name,
			Parent: site.Parent,
			Online: site.Link == "online" || site.Link == "self",
		})
	}
	// Sum up the record counts of the two classes of alerts: "alarm" holds the high and critical ones, and "alert" the
	// rest. Shed records were discarded instead of being delivered.
	counts, countsErr := recordCounts(ctx)
	for _, stream := range counts.Streams {
		if stream.Class == "alert" || stream.Class == "alarm" {
			out.Alerts = out.Alerts + stream.Produced - stream.Shed
			out.DiscardedAlerts = out.DiscardedAlerts + stream.Shed
		}
	}
	// Take the median time from detection to arrival over the newest page of alerts.
	newest, alertsErr := alerts.Alerts(ctx, api.AlertFilter{Newest: true, Limit: api.DefaultPageSize})
	var latencies []time.Duration
	for _, a := range newest.Alerts {
		latencies = append(latencies, a.Received.Sub(a.Detected))
	}
	slices.Sort(latencies)
	if len(latencies) > 0 {
		out.NewestOrigin = newest.Alerts[0].Origin
		out.NewestDetected = newest.Alerts[0].Detected
		out.LatencyMillis = latencies[len(latencies)/2].Seconds() * 1000
	}
	// Report when the newest policy was issued, and how many nodes have applied it.
	issued, policiesErr := policies.Policies(ctx)
	for _, p := range issued {
		if p.Created.After(out.PolicyIssued) {
			out.PolicyIssued = p.Created
			out.NodesWithPolicy = p.States["applied"]
		}
	}
	return out, errors.Join(treeErr, countsErr, alertsErr, policiesErr)
}

// setupOverviewRoutes declares the route for setupOverview, which the API calls "glimpse". It previews the running
// system for a user who followed a login link and will have the right to view the site once the account is set up.
func setupOverviewRoutes(
	r *api.Router,
	alerts recordsmod.AlertService,
	recordCounts func(context.Context) (api.Balances, error),
	policies policymod.PolicyService,
	topologyOf func(context.Context) (api.TopologySite, error),
) {
	api.Handle(r, "me", api.Operation{
		Method:     "GET",
		Path:       api.RouteSiteTreePreview,
		ID:         "glimpse",
		OwnAccount: true,
		Summary:    "The tree at work, for who came by a link and will have the right to look",
	}, func(ctx context.Context, in *api.NoInput) (api.SetupOverview, error) {
		return setupOverview(ctx, r, alerts, recordCounts, policies, topologyOf, in)
	})
}
