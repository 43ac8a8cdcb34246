package collectormod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// Settings returns the node's capture sources, log inputs and related settings.
var Settings = api.Endpoint[api.NoInput, api.Settings]{
	Method:  "GET",
	Path:    RouteSettings,
	ID:      "settings",
	Need:    user.RightSystem,
	Summary: "What this node collects, and where each setting comes from",
}

// Interfaces lists the network interfaces of the node's machine.
var Interfaces = api.Endpoint[api.NoInput, []api.NetworkInterface]{
	Method:  "GET",
	Path:    RouteInterfaces,
	ID:      "interfaces",
	Need:    user.RightSystem,
	Summary: "The network interfaces of this node's machine",
}

// SetHomeNetworks sets the networks whose addresses count as internal.
var SetHomeNetworks = api.Endpoint[api.Body[HomeNetworksRequest], api.HomeNetworks]{
	Method:    "PUT",
	Path:      RouteHomeNetworks,
	ID:        "set-home-networks",
	Approval:  user.ApproveSystem,
	NodeLocal: true,
	Need:      user.RightSystem,
	Summary:   "Say which addresses are inside",
}

// KeepEvidence sets whether the packets that cause alerts are kept.
var KeepEvidence = api.Endpoint[api.Body[KeepEvidenceRequest], api.EvidenceSetting]{
	Method:    "PUT",
	Path:      RouteKeepEvidence,
	ID:        "keep-evidence",
	Need:      user.RightSystem,
	Approval:  user.ApproveSystem,
	NodeLocal: true,
	Summary:   "Say whether the packets behind alerts are kept",
}

// LastPackets returns the headers of some of a source's newest packets. Each call is recorded in the audit trail.
var LastPackets = api.Endpoint[nameInput, []api.LastPacket]{
	Method:  "GET",
	Path:    RouteSources + "/{name}/packets",
	ID:      "last-packets",
	Audited: true,
	Need:    user.RightAlerts,
	Summary: "Headers of some of a source's newest packets",
}

// LastLines returns the newest logs of an input.
var LastLines = api.Endpoint[nameInput, []LastLine]{
	Method:  "GET",
	Path:    RouteInputs + "/{name}/lines",
	ID:      "last-lines",
	Need:    user.RightAlerts,
	Summary: "The newest logs of an input, masked",
}

// MakeBundle returns the zip file that connects Windows hosts to an input. It changes nothing, although it is a POST.
var MakeBundle = api.Endpoint[bundleInput, WindowsBundle]{
	Method:   "POST",
	Path:     RouteInputs + "/{name}/windows-bundle",
	ID:       "make-windows-bundle",
	Need:     user.RightSystem,
	ReadOnly: true,
	Summary:  "Make the zip file that connects Windows hosts to an input",
}

// changeInput names a capture source or a log input, and has its new settings.
type changeInput struct {
	Name string `path:"name" maxLength:"256"`
	Body api.CollectRequest
}

// CollectionEndpoints are the endpoints that edit either the capture sources or the log inputs.
type CollectionEndpoints struct {
	Add    api.Endpoint[api.Body[api.CollectRequest], api.CollectorItem]
	Change api.Endpoint[changeInput, api.CollectorItem]
	Remove api.Endpoint[nameInput, struct{}]
}

// The endpoints of capture sources and of log inputs.
var (
	SourceEndpoints = newCollectionEndpoints(RouteSources, "source", "a capture source")
	InputEndpoints  = newCollectionEndpoints(RouteInputs, "input", "a log input")
)

func newCollectionEndpoints(path, idSuffix, noun string) CollectionEndpoints {
	const description = "It takes effect at once and is kept over a restart. What cannot be opened is refused, and nothing changes."
	return CollectionEndpoints{
		Add: api.Endpoint[api.Body[api.CollectRequest], api.CollectorItem]{
			Method:      "POST",
			Path:        path,
			ID:          "add-" + idSuffix,
			Need:        user.RightSystem,
			Status:      201,
			Summary:     "Add " + noun,
			Description: description,
		},
		Change: api.Endpoint[changeInput, api.CollectorItem]{
			Method:      "PUT",
			Path:        path + "/{name}",
			ID:          "change-" + idSuffix,
			Approval:    user.ApproveSystem,
			NodeLocal:   true,
			Need:        user.RightSystem,
			Summary:     "Replace the settings of " + noun,
			Description: description,
		},
		Remove: api.Endpoint[nameInput, struct{}]{
			Method:    "DELETE",
			Path:      path + "/{name}",
			ID:        "remove-" + idSuffix,
			Approval:  user.ApproveSystem,
			NodeLocal: true,
			Need:      user.RightSystem,
			Summary:   "Remove " + noun + "; what it has collected stays",
		},
	}
}
