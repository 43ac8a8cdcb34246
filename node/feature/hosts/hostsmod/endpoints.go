package hostsmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/hosts"
)

// HostOverview returns the host statistics of this site and of the sites below, with the security score and its trend.
var HostOverview = api.Endpoint[api.NoInput, hosts.Overview]{
	Method:  "GET",
	Path:    routeHostOverview,
	ID:      "fleet",
	Need:    user.RightViewSite,
	Summary: "Score and trend of the hosts of this site and those below",
}

// Hosts lists the hosts that run an agent, the lowest security score first.
var Hosts = api.Endpoint[hosts.Filter, hosts.Page]{
	Method:  "GET",
	Path:    routeHosts,
	ID:      "hosts",
	Need:    user.RightAlerts,
	Summary: "Hosts with an agent, the worst first",
}

// Host returns the details of one host.
var Host = api.Endpoint[HostInput, *hosts.Host]{
	Method:  "GET",
	Path:    routeHost,
	ID:      "host",
	Need:    user.RightAlerts,
	Summary: "All that is known of a host",
}

// IsolateHost isolates a host from its network.
var IsolateHost = api.Endpoint[hostBodyInput[HostIsolate], struct{}]{
	Method:   "POST",
	Path:     routeHost + "/isolation",
	ID:       "isolate-host",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Cut a host off its network for a time",
}

// ReleaseHost ends a host's isolation, which restores its network access.
var ReleaseHost = api.Endpoint[HostInput, struct{}]{
	Method:   "DELETE",
	Path:     routeHost + "/isolation",
	ID:       "release-host",
	Approval: user.ApprovePolicies,
	Need:     user.RightIssue,
	Summary:  "Let an isolated host back",

	Description: "The host's state is releasing until its agent has confirmed it.",
}

// AcceptHostChanges accepts the file changes of a host that the user has reviewed. The request carries the number of
// changes that the user saw, so that later changes are not accepted unseen.
var AcceptHostChanges = api.Endpoint[hostBodyInput[HostAccept], struct{}]{
	Method:  "POST",
	Path:    routeHost + "/accept",
	ID:      "accept-host-changes",
	Need:    user.RightTriage,
	Summary: "Accept the changes of a host's files",
}

// RevokeHost revokes a host's enrolment, so that the site no longer admits its agent.
var RevokeHost = api.Endpoint[hostBodyInput[HostRevoke], struct{}]{
	Method:   "POST",
	Path:     routeHost + "/revoke",
	ID:       "revoke-host",
	Approval: user.ApproveSystem,
	Need:     user.RightIssue,
	Summary:  "Shut a host out",
}

// RemoveHost deletes a revoked host.
var RemoveHost = api.Endpoint[HostInput, struct{}]{
	Method:  "DELETE",
	Path:    routeHost,
	ID:      "remove-host",
	Need:    user.RightIssue,
	Summary: "Forget a revoked host",
}

// InviteHosts creates an invitation, which is a token with which the agents on hosts enrol at this site.
var InviteHosts = api.Endpoint[api.Body[HostInvite], *hosts.Invitation]{
	Method:  "POST",
	Path:    routeHostInvitations,
	ID:      "invite-hosts",
	Need:    user.RightIssue,
	Summary: "Make a token with which hosts enrol",
}

// HostInvitations lists the enrolment tokens that can still be used.
var HostInvitations = api.Endpoint[api.NoInput, []*hosts.Invitation]{
	Method:  "GET",
	Path:    routeHostInvitations,
	ID:      "host-invitations",
	Need:    user.RightIssue,
	Summary: "Tokens that hosts can still use",
}

// UninviteHosts revokes an enrolment token.
var UninviteHosts = api.Endpoint[idInput, struct{}]{
	Method:  "DELETE",
	Path:    routeHostInvitations + "/{id}",
	ID:      "uninvite-hosts",
	Need:    user.RightIssue,
	Summary: "Take a token for hosts back",
}

// HostBaseline returns the current baseline: the configuration checks that hosts run.
var HostBaseline = api.Endpoint[api.NoInput, *hosts.Baseline]{
	Method:  "GET",
	Path:    routeHostBaseline,
	ID:      "host-baseline",
	Need:    user.RightAlerts,
	Summary: "The checks that hosts are held against",
}

// SetHostBaseline replaces the site's changes to the shipped baseline: the checks that it skips, and those that it
// adds.
var SetHostBaseline = api.Endpoint[api.Body[hosts.OwnChecks], struct{}]{
	Method:   "PUT",
	Path:     routeHostBaseline,
	ID:       "set-host-baseline",
	Need:     user.RightIssue,
	Approval: user.ApproveSystem,
	Summary:  "Skip shipped checks of hosts, and add the site's own",
}

// HostUpdates lists the announced updates and the progress of their roll-outs. An update is a patch, or a signature
// library for the hosts' scanners.
var HostUpdates = api.Endpoint[api.NoInput, []*hosts.Progress]{
	Method:  "GET",
	Path:    routeHostUpdates,
	ID:      "host-updates",
	Need:    user.RightAlerts,
	Summary: "Patches and libraries, and how far hosts are with them",
}

// AnnounceHostUpdate registers a patch or a signature library as an update. [PushHostUpdate] then sends it to the
// hosts.
var AnnounceHostUpdate = api.Endpoint[api.Body[HostAnnounce], *hosts.Update]{
	Method: "POST",
	Path:   routeHostUpdates,
	ID:     "announce-host-update",
	Need:   user.RightIssue,
	// Leave room for the base64 encoding of the file.
	BodyMax: HostUpdateBytesMax * 3 / 2,
	Summary: "Announce a patch or a library",
}

// PushHostUpdateInput is the input of [PushHostUpdate].
type PushHostUpdateInput struct {
	ID   string `path:"id" maxLength:"64"`
	Body HostPush
}

// PushHostUpdate starts the roll-out of an update. The update goes first to the trial hosts that the request names. If
// it names fewer than two, the site chooses the rest. All other hosts follow once the trial hosts have stayed healthy
// for the requested time.
var PushHostUpdate = api.Endpoint[PushHostUpdateInput, struct{}]{
	Method:   "POST",
	Path:     routeHostUpdate + "/push",
	ID:       "push-host-update",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Send an update to two hosts, and then to all",
}

// HaltHostUpdate stops the roll-out of an update, so that no further host receives it.
var HaltHostUpdate = api.Endpoint[idInput, struct{}]{
	Method:  "DELETE",
	Path:    routeHostUpdate + "/push",
	ID:      "halt-host-update",
	Need:    user.RightIssue,
	Summary: "Send an update to no further host",
}

// WithdrawHostUpdate removes an announced update.
var WithdrawHostUpdate = api.Endpoint[idInput, struct{}]{
	Method:  "DELETE",
	Path:    routeHostUpdate,
	ID:      "withdraw-host-update",
	Need:    user.RightIssue,
	Summary: "Take the announcement of an update back",
}
