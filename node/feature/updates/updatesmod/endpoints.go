package updatesmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/updates"
)

// Updates lists the sources of rules and data.
var Updates = api.Endpoint[api.NoInput, updates.Updates]{
	Method:  "GET",
	Path:    RouteUpdates,
	ID:      "updates",
	Need:    user.RightPolicies,
	Summary: "Sources of rules and data, and their last results",
}

// SourceInput names a source.
type SourceInput struct {
	Name string `path:"name" maxLength:"48"`
}

// SetSourceInput is the input of [SetUpdateSource].
type SetSourceInput struct {
	Name string `path:"name" maxLength:"48"`
	Body updates.UpdateSettings
}

// PullSourceInput is the input of [PullUpdateSource].
type PullSourceInput struct {
	Name string `path:"name" maxLength:"48"`
	Body updates.UpdatePull
}

// KeyInput names a signing key.
type KeyInput struct {
	Fingerprint string `path:"fingerprint" maxLength:"200"`
}

// SetUpdateSource changes a source, or adds one. The caller must have the right in Need. The call also waits for a
// second person's approval if the site's rules require that for the class of action in Approval.
var SetUpdateSource = api.Endpoint[SetSourceInput, struct{}]{
	Method:   "POST",
	Path:     RouteUpdateSource,
	ID:       "set-update-source",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Turn a source on or off, change it, or add one",
}

// RemoveUpdateSource deletes the settings of a source.
var RemoveUpdateSource = api.Endpoint[SourceInput, struct{}]{
	Method:   "DELETE",
	Path:     RouteUpdateSource,
	ID:       "remove-update-source",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Forget the settings of a source; what it has brought stays in force",
}

// PullUpdateSource updates a source immediately. LongRunning lets the call run as long as the caller stays connected.
var PullUpdateSource = api.Endpoint[PullSourceInput, updates.UpdateResult]{
	Method:      "POST",
	Path:        RouteUpdateSource + "/pull",
	ID:          "pull-update-source",
	Need:        user.RightIssue,
	Approval:    user.ApprovePolicies,
	LongRunning: true,
	Summary:     "Update a source now",
}

// TrustUpdateKey lets a key sign offline packages.
var TrustUpdateKey = api.Endpoint[api.Body[updates.UpdateKey], struct{}]{
	Method:   "POST",
	Path:     RouteUpdateKeys,
	ID:       "trust-update-key",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Trust a key to sign offline packages",
}

// DistrustUpdateKey stops trusting a key to sign offline packages.
var DistrustUpdateKey = api.Endpoint[KeyInput, struct{}]{
	Method:   "DELETE",
	Path:     RouteUpdateKeys + "/{fingerprint}",
	ID:       "distrust-update-key",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Stop trusting a key",
}

// ImportUpdatePackage applies an offline package. Audited makes the router write an audit entry for the call. Without
// it, a call is audited only if it commits a command to the site's replicated state.
var ImportUpdatePackage = api.Endpoint[api.Body[updates.UpdatePackage], []updates.UpdateResult]{
	Method:      "POST",
	Path:        RouteUpdatePackage,
	ID:          "import-update-package",
	Need:        user.RightIssue,
	Approval:    user.ApprovePolicies,
	LongRunning: true,
	Audited:     true,
	// The package is base64-encoded in a JSON body.
	BodyMax: updates.UpdatePackageBytesMax*4/3 + 4<<10,
	Summary: "Apply an offline package",
}
