package hostsmod

import (
	"bytes"
	"context"
	"os"
	"time"

	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/feature/hosts"
	"fengsui/node/siem/blocking/blockstate"
)

const (
	routeHosts           = api.Prefix + "/hosts"
	routeHost            = routeHosts + "/{host}"
	routeHostOverview    = api.Prefix + "/fleet"
	routeHostInvitations = routeHostOverview + "/invitations"
	routeHostUpdates     = routeHostOverview + "/updates"
	routeHostUpdate      = routeHostUpdates + "/{id}"
	routeHostBaseline    = routeHostOverview + "/baseline"
)

// HostUpdateBytesMax is the maximum size of an update file sent in a request body.
const HostUpdateBytesMax = 32 << 20

// HostInvite is a request for an enrolment token. Hosts is the number of hosts that may enrol with the token, and Valid
// is how long they may do so. The enrolled hosts are listed under Group.
type HostInvite struct {
	Group string        `json:"group,omitempty" maxLength:"64" doc:"that its hosts are listed under"`
	Hosts int           `json:"hosts"`
	Valid time.Duration `json:"valid_ns"`
}

// HostIsolate is a request to cut a host off from the network for Duration. Allow lists the addresses and networks that
// the host may still reach.
type HostIsolate struct {
	Duration time.Duration `json:"for_ns" doc:"at most 7 days"`
	Reason   string        `json:"reason" maxLength:"500"`
	Allow    []string      `json:"allow,omitempty" format:"networks" doc:"addresses and networks that it may still speak with"`
}

// HostRevoke is a request to revoke a host.
type HostRevoke struct {
	Reason string `json:"reason" maxLength:"500"`
}

// HostAccept is a request to accept the file changes that a user has reviewed.
type HostAccept struct {
	// TotalChanges is the value of hosts.Host.TotalChanges that the user saw, so that later changes are not accepted
	// unseen.
	TotalChanges int `json:"counted" doc:"as it was read"`
}

// HostAnnounce is a request to announce a software update for hosts. Notice describes the update. If the update has a
// file, either Content holds it, or Path names it on the node's machine.
type HostAnnounce struct {
	hosts.Notice
	Content []byte `json:"content,omitempty" doc:"at most 32 MiB"`
	Path    string `json:"path,omitempty" doc:"of a larger file, on the node's machine"`
}

// HostPush is a request to start the roll-out of an update.
type HostPush struct {
	// TrialHosts names the hosts that get the update first. If it has fewer than two, the site chooses the rest.
	TrialHosts []string `json:"first,omitempty" maxItems:"16" doc:"hosts that go first; the site makes them two"`
	// Soak is how long the trial hosts must stay healthy before the others get the update.
	Soak time.Duration `json:"soak_ns" doc:"how long those must be well before the others follow"`
}

// HostInput names a host.
type HostInput struct {
	Host string `path:"host" format:"host" maxLength:"64" doc:"its name or address"`
}

type hostBodyInput[T any] struct {
	Host string `path:"host" format:"host" maxLength:"64" doc:"its name or address"`
	Body T
}

type idInput struct {
	ID string `path:"id" maxLength:"64"`
}

// handleNoResult registers a route whose handler returns only an error. api.HandleStored converts errors of the
// document store into API problems, and "hosts" is the route's tag in the API description.
func handleNoResult[I any, D api.Declaration[I, struct{}]](
	router *api.Router, declared D, f func(context.Context, *I) error,
) {
	api.HandleStored(router, "hosts", declared, func(ctx context.Context, in *I) (struct{}, error) {
		return struct{}{}, f(ctx, in)
	})
}

func hostRoutes(router *api.Router, svc *hosts.Service, identifyCaller func(context.Context) blockstate.Person) {
	api.HandleStored(router, "hosts", HostOverview,
		func(context.Context, *api.NoInput) (hosts.Overview, error) { return svc.Overview() })
	api.HandleStored(router, "hosts", Hosts,
		func(_ context.Context, in *hosts.Filter) (hosts.Page, error) { return svc.Hosts(*in) })
	api.HandleStored(router, "hosts", Host,
		func(_ context.Context, in *HostInput) (*hosts.Host, error) { return svc.Host(in.Host) })
	handleNoResult(router, IsolateHost,
		func(ctx context.Context, in *hostBodyInput[HostIsolate]) error {
			isolation := hosts.Isolation{Until: time.Now().Add(in.Body.Duration), Reason: in.Body.Reason, By: identifyCaller(ctx).Name}
			for _, text := range in.Body.Allow {
				p := netrange.Parse(text)
				if !p.IsValid() {
					return api.Problemf(api.CodeBadRequest, "", "%.60q is neither an address nor a network", text)
				}
				isolation.Allow = append(isolation.Allow, p)
			}
			return svc.Isolate(ctx, in.Host, isolation)
		})
	handleNoResult(router, ReleaseHost,
		func(ctx context.Context, in *HostInput) error {
			return svc.Release(ctx, in.Host, identifyCaller(ctx).Name)
		})
	handleNoResult(router, AcceptHostChanges,
		func(ctx context.Context, in *hostBodyInput[HostAccept]) error {
			return svc.AcceptChanges(ctx, in.Host, in.Body.TotalChanges)
		})
	// Revoking denies a host further access, but keeps its reports. Removing deletes a revoked host and frees its name.
	handleNoResult(router, RevokeHost,
		func(ctx context.Context, in *hostBodyInput[HostRevoke]) error {
			return svc.Revoke(ctx, in.Host, in.Body.Reason)
		})
	handleNoResult(router, RemoveHost,
		func(ctx context.Context, in *HostInput) error { return svc.Remove(ctx, in.Host) })

	api.HandleStored(router, "hosts", InviteHosts,
		func(ctx context.Context, in *api.Body[HostInvite]) (*hosts.Invitation, error) {
			return svc.Invite(ctx, in.Body.Group, in.Body.Hosts, in.Body.Valid)
		})
	api.HandleStored(router, "hosts", HostInvitations,
		func(context.Context, *api.NoInput) ([]*hosts.Invitation, error) { return svc.Invitations() })
	handleNoResult(router, UninviteHosts,
		func(ctx context.Context, in *idInput) error { return svc.RevokeInvitation(ctx, in.ID) })

	// The baseline is the set of configuration checks that hosts run. OwnChecks holds this site's changes to it.
	api.HandleStored(router, "hosts", HostBaseline,
		func(context.Context, *api.NoInput) (*hosts.Baseline, error) { return svc.Baseline() })
	handleNoResult(router, SetHostBaseline,
		func(ctx context.Context, in *api.Body[hosts.OwnChecks]) error { return svc.SetBaseline(ctx, in.Body) })
	hostUpdateRoutes(router, svc)
}

// hostUpdateRoutes registers the routes that announce updates and push them to hosts.
func hostUpdateRoutes(r *api.Router, svc *hosts.Service) {
	api.HandleStored(r, "hosts", HostUpdates,
		func(context.Context, *api.NoInput) ([]*hosts.Progress, error) { return svc.Updates() })
	api.HandleStored(r, "hosts", AnnounceHostUpdate,
		func(ctx context.Context, in *api.Body[HostAnnounce]) (*hosts.Update, error) {
			return announce(ctx, r, svc, in)
		})
	handleNoResult(r, PushHostUpdate,
		func(ctx context.Context, in *PushHostUpdateInput) error {
			return svc.Push(ctx, in.ID, in.Body.TrialHosts, in.Body.Soak)
		})
	// Halting stops the roll-out until the next push. Withdrawing removes the update, but does not uninstall it.
	handleNoResult(r, HaltHostUpdate,
		func(ctx context.Context, in *idInput) error { return svc.Halt(ctx, in.ID) })
	handleNoResult(r, WithdrawHostUpdate,
		func(ctx context.Context, in *idInput) error { return svc.Withdraw(ctx, in.ID) })
}

// announce registers an update. Its file comes from the request's Content or Path, or is absent if neither is set.
func announce(
	ctx context.Context, router *api.Router, svc *hosts.Service, in *api.Body[HostAnnounce],
) (*hosts.Update, error) {
	a := &in.Body
	switch {
	case a.Content != nil:
		return svc.Announce(ctx, a.Notice, bytes.NewReader(a.Content))
	case a.Path == "":
		return svc.Announce(ctx, a.Notice, nil)
	}
	// A caller from the network may name only paths inside the directories that the operator has allowed.
	if err := router.CheckPath(ctx, a.Path); err != nil {
		return nil, err
	}
	if info, err := os.Stat(a.Path); err != nil || !info.Mode().IsRegular() {
		return nil, api.Problemf(api.CodeBadRequest, "", "%q is not a file on the node's machine", a.Path)
	}
	file, err := os.Open(a.Path)
	if err != nil {
		return nil, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	defer file.Close()
	return svc.Announce(ctx, a.Notice, file)
}
