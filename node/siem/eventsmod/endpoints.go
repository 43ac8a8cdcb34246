package eventsmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// ListStorageNodes lists the storage nodes.
var ListStorageNodes = api.Endpoint[api.NoInput, []StorageNode]{
	Method:  "GET",
	Path:    RouteStorageNodes,
	ID:      "storage-nodes",
	Need:    user.RightSystem,
	Summary: "The storage nodes, as this node sees them",
}

// GetStorageCheck returns the result of the last storage check. A check counts this node's events on the storage nodes,
// to find events that are missing there.
var GetStorageCheck = api.Endpoint[api.NoInput, []StorageCheck]{
	Method:  "GET",
	Path:    RouteStorageCheck,
	ID:      "storage-check",
	Need:    user.RightSystem,
	Summary: "The last count of this node's events on the storage nodes",
}

// StartStorageCheck starts a storage check, which also sends missing events again. The endpoint is marked ReadOnly, so
// it takes no Idempotency-Key although it is a POST.
var StartStorageCheck = api.Endpoint[api.NoInput, []StorageCheck]{
	Method:   "POST",
	Path:     RouteStorageCheck,
	ID:       "start-storage-check",
	Need:     user.RightSystem,
	Summary:  "Count this node's events on the storage nodes, and send missing ones again",
	ReadOnly: true,
}
