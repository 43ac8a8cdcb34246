package assetsmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/assets"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/triage"
)

// Inventory returns a page of assets, registered or found.
var Inventory = api.Endpoint[assets.Filter, assets.Listing]{
	Method:  "GET",
	Path:    RouteInventory,
	ID:      "inventory",
	Need:    user.RightViewSite,
	Summary: "Assets, registered or found, of this site and of those below",
}

// AddressProfileInput is the input of [AddressProfile].
type AddressProfileInput struct {
	IP    string       `path:"ip" format:"address" maxLength:"64"`
	Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
}

// AddressProfile returns the details of an address.
var AddressProfile = api.Endpoint[AddressProfileInput, assets.Profile]{
	Method:  "GET",
	Path:    RouteAddress,
	ID:      "address",
	Need:    user.RightViewSite,
	Summary: "What is known of an address, inside or outside",
}

// Claim registers a discovered machine in the directory, the site's record of its organisations, persons and assets.
var Claim = api.Endpoint[api.Body[directory.Asset], *directory.Asset]{
	Method:  "POST",
	Path:    RouteInventory,
	ID:      "claim-machine",
	Need:    user.RightTriage,
	Summary: "Enter a machine that was found into the directory",
}

// ForgetMachineInput is the input of [ForgetMachine].
type ForgetMachineInput struct {
	IP string `path:"ip" format:"address" maxLength:"64"`
}

// ForgetMachine removes a machine until it is found again. Audited makes the router write an audit entry. The other
// changes need no such flag, because they are audited as commands of the ledger (the site's replicated state).
var ForgetMachine = api.Endpoint[ForgetMachineInput, struct{}]{
	Method:  "DELETE",
	Path:    RouteAddress,
	ID:      "forget-machine",
	Need:    user.RightTriage,
	Audited: true,
	Summary: "Forget a machine until it is found again",
}

// Scans lists the scans.
var Scans = api.Endpoint[api.NoInput, []assets.Progress]{
	Method:  "GET",
	Path:    RouteScans,
	ID:      "scans",
	Need:    user.RightViewSite,
	Summary: "Scans, and how far each has come",
}

// SaveScan orders a scan.
var SaveScan = api.Endpoint[api.Body[assets.Scan], *assets.Scan]{
	Method:  "POST",
	Path:    RouteScans,
	ID:      "save-scan",
	Need:    user.RightTriage,
	Summary: "Order a scan of what is authorised, or with its id and version another round",
}

// RemoveScan ends a scan.
var RemoveScan = api.Endpoint[api.PathID, struct{}]{
	Method:  "DELETE",
	Path:    RouteScans + "/{id}",
	ID:      "remove-scan",
	Need:    user.RightTriage,
	Summary: "End a scan",
}

// Authorisations lists the scan authorisations on file.
var Authorisations = api.Endpoint[api.NoInput, []*scanpermit.Permit]{
	Method:  "GET",
	Path:    RouteAuthorisations,
	ID:      "authorisations",
	Need:    user.RightViewSite,
	Summary: "Authorisations to probe that are on file",
}

// Authorise stores an authorisation to scan. It needs RightIssue, the right to issue policies.
var Authorise = api.Endpoint[api.Body[scanpermit.Permit], *scanpermit.Permit]{
	Method:  "POST",
	Path:    RouteAuthorisations,
	ID:      "save-authorisation",
	Need:    user.RightIssue,
	Summary: "File an authorisation, or with its id and version change it",
}

// WithdrawAuthorisation withdraws a scan authorisation.
var WithdrawAuthorisation = api.Endpoint[api.PathID, struct{}]{
	Method:  "DELETE",
	Path:    RouteAuthorisations + "/{id}",
	ID:      "withdraw-authorisation",
	Need:    user.RightIssue,
	Summary: "Withdraw an authorisation: probes under it stop",
}
