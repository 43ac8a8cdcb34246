package hostsmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/hosts"
)

func callNoResult(ctx context.Context, c *api.Client, method, path string, body any) error {
	_, err := api.Call[struct{}](ctx, c, method, path, nil, body)
	return err
}

// HostOverview returns the host statistics of this site and of the sites below.
func HostOverview(ctx context.Context, c *api.Client) (hosts.Overview, error) {
	return api.Get[hosts.Overview](ctx, c, routeHostOverview, nil)
}

// Hosts lists hosts, the worst first.
func Hosts(ctx context.Context, c *api.Client, filter hosts.Filter) (hosts.Page, error) {
	return api.Get[hosts.Page](ctx, c, routeHosts,
		api.Values("q", filter.Text, "state", filter.State, "lacks", filter.MissingUpdate, "fails", filter.FailedCheck,
			"offset", strconv.Itoa(filter.Offset),
			"limit", strconv.Itoa(filter.Limit)))
}

// Host returns the details of one host.
func Host(ctx context.Context, c *api.Client, host string) (hosts.Host, error) {
	return api.Get[hosts.Host](ctx, c, api.FillRoute(routeHost, host), nil)
}

// IsolateHost isolates a host from its network.
func IsolateHost(ctx context.Context, c *api.Client, host string, isolate HostIsolate) error {
	return callNoResult(ctx, c, http.MethodPost, api.FillRoute(routeHost, host)+"/isolation", isolate)
}

// ReleaseHost ends a host's isolation.
func ReleaseHost(ctx context.Context, c *api.Client, host string) error {
	return callNoResult(ctx, c, http.MethodDelete, api.FillRoute(routeHost, host)+"/isolation", nil)
}

// AcceptHostChanges accepts all currently known file changes of a host.
func AcceptHostChanges(ctx context.Context, c *api.Client, host string) error {
	h, err := Host(ctx, c, host)
	if err != nil {
		return err
	}
	return callNoResult(ctx, c, http.MethodPost, api.FillRoute(routeHost, host)+"/accept", HostAccept{h.TotalChanges})
}

// RevokeHost revokes a host's enrolment.
func RevokeHost(ctx context.Context, c *api.Client, host, reason string) error {
	return callNoResult(ctx, c, http.MethodPost, api.FillRoute(routeHost, host)+"/revoke", HostRevoke{reason})
}

// RemoveHost deletes a revoked host.
func RemoveHost(ctx context.Context, c *api.Client, host string) error {
	return callNoResult(ctx, c, http.MethodDelete, api.FillRoute(routeHost, host), nil)
}

// InviteHosts creates an enrolment token.
func InviteHosts(ctx context.Context, c *api.Client, invite HostInvite) (hosts.Invitation, error) {
	return api.Post[hosts.Invitation](ctx, c, routeHostInvitations, invite)
}

// HostInvitations lists the tokens that can still be used.
func HostInvitations(ctx context.Context, c *api.Client) ([]hosts.Invitation, error) {
	return api.Get[[]hosts.Invitation](ctx, c, routeHostInvitations, nil)
}

// UninviteHosts revokes an enrolment token.
func UninviteHosts(ctx context.Context, c *api.Client, id string) error {
	return callNoResult(ctx, c, http.MethodDelete, api.FillRoute(routeHostInvitations+"/{id}", id), nil)
}

// HostBaseline returns the current baseline checks.
func HostBaseline(ctx context.Context, c *api.Client) (hosts.Baseline, error) {
	return api.Get[hosts.Baseline](ctx, c, routeHostBaseline, nil)
}

// SetHostBaseline replaces the site's own checks.
func SetHostBaseline(ctx context.Context, c *api.Client, own hosts.OwnChecks) error {
	return callNoResult(ctx, c, http.MethodPut, routeHostBaseline, own)
}

// HostUpdates lists patches and libraries.
func HostUpdates(ctx context.Context, c *api.Client) ([]hosts.Progress, error) {
	return api.Get[[]hosts.Progress](ctx, c, routeHostUpdates, nil)
}

// AnnounceHostUpdate announces an update.
func AnnounceHostUpdate(ctx context.Context, c *api.Client, announce HostAnnounce) (hosts.Update, error) {
	return api.Post[hosts.Update](ctx, c, routeHostUpdates, announce)
}

// PushHostUpdate starts the roll-out of an update.
func PushHostUpdate(ctx context.Context, c *api.Client, id string, push HostPush) error {
	return callNoResult(ctx, c, http.MethodPost, api.FillRoute(routeHostUpdate, id)+"/push", push)
}

// HaltHostUpdate stops the roll-out of an update.
func HaltHostUpdate(ctx context.Context, c *api.Client, id string) error {
	return callNoResult(ctx, c, http.MethodDelete, api.FillRoute(routeHostUpdate, id)+"/push", nil)
}

// WithdrawHostUpdate removes an announced update.
func WithdrawHostUpdate(ctx context.Context, c *api.Client, id string) error {
	return callNoResult(ctx, c, http.MethodDelete, api.FillRoute(routeHostUpdate, id), nil)
}
