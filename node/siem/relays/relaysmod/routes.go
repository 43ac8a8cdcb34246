package relaysmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/relays"
)

const routeRelays = api.Prefix + "/relays"

// ListRelays lists the relays that users have declared, and the addresses that are suggested because they behave like
// relays. A relay passes on the traffic of other hosts, like a proxy, a load balancer or a DNS forwarder.
var ListRelays = api.Endpoint[api.NoInput, relays.List]{
	Method:  "GET",
	Path:    routeRelays,
	ID:      "relays",
	Need:    user.RightAlerts,
	Summary: "The site's declared relays, and the addresses that behave like relays",
}

// SetRelay declares a relay, which is then trusted to name the client behind its traffic.
var SetRelay = api.Endpoint[api.Body[relays.Declaration], relays.Relay]{
	Method:          "POST",
	Path:            routeRelays,
	ID:              "set-relay",
	Need:            user.RightIssue,
	Approval:        user.ApproveSystem,
	NeedsRecentAuth: true,
	Summary:         "Declare an address or a network as a relay, or replace its declaration",
}

// RemoveRelay deletes a declaration.
var RemoveRelay = api.Endpoint[api.PathName, struct{}]{
	Method:   "DELETE",
	Path:     routeRelays + "/{id}",
	ID:       "remove-relay",
	Need:     user.RightIssue,
	Approval: user.ApproveSystem,
	Summary:  "Remove the declaration of a relay",
}

func (m *Module) routes(r *api.Router) {
	const tag = "relays"
	api.HandleStored(r, tag, ListRelays, func(context.Context, *api.NoInput) (relays.List, error) {
		return m.svc.List()
	})
	api.HandleStored(r, tag, PreviewScanner, m.previewScanner)
	api.HandleStored(r, tag, DeclareScanner, m.declareScanner)
	api.HandleStored(r, tag, WithdrawScanner, m.withdrawScanner)
	api.HandleStored(r, tag, SetRelay,
		func(ctx context.Context, in *api.Body[relays.Declaration]) (relays.Relay, error) {
			return m.svc.Set(ctx, in.Body)
		})
	api.HandleStored(r, tag, RemoveRelay, func(ctx context.Context, in *api.PathName) (struct{}, error) {
		return struct{}{}, m.svc.Remove(ctx, in.ID)
	})
}
