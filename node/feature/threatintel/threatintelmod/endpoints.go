package threatintelmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/reputation"
)

// Intel lists entries of the intelligence store, which the API summaries call the library. An entry holds all that is
// known about one indicator, such as an address or a domain name.
//
// In each endpoint, Need is the right that the caller must have. Approval names the kind of action for which a site may
// require a second person's approval.
var Intel = api.Endpoint[threatintel.Filter, threatintel.Page]{
	Method:  "GET",
	Path:    RouteIntel,
	ID:      "intel",
	Need:    user.RightAlerts,
	Summary: "Entries of the library, and its counts",
}

// IntelEntryInput is the input of [IntelEntry]. Scope is a site code, and selects the sites whose sightings count: that
// site and those below it, or with a trailing "!" that site alone.
type IntelEntryInput struct {
	// Key is an entry's key (kind:value) or its bare value.
	Key   string `query:"key" required:"true" maxLength:"4200" doc:"or a bare value"`
	Scope string `query:"scope" pattern:"^([0-9]{6,12}!?)?$"`
}

// IntelEntry returns an entry with the sources that list it and its sightings, which record where the indicator was
// seen.
var IntelEntry = api.Endpoint[IntelEntryInput, threatintel.Details]{
	Method:  "GET",
	Path:    RouteIntel + "/entry",
	ID:      "intel-entry",
	Need:    user.RightAlerts,
	Summary: "An indicator: who says so, and where it was seen",
}

// LookUp looks up at most IntelValuesMax values in the intelligence store. ReadOnly marks a POST that changes nothing.
var LookUp = api.Endpoint[api.Body[IntelValues], []threatintel.Finding]{
	Method:   "POST",
	Path:     RouteIntel + "/lookup",
	ID:       "intel-lookup",
	ReadOnly: true,
	Need:     user.RightAlerts,
	BodyMax:  4 << 20,
	Summary:  "Look values up",
}

// AskCloud queries the cloud reputation services about one value. Audited records the call in the audit trail, which
// otherwise holds only changes.
var AskCloud = api.Endpoint[api.Body[IntelKey], []reputation.Answer]{
	Method:   "POST",
	Path:     RouteIntel + "/cloud",
	ID:       "intel-cloud",
	ReadOnly: true,
	Audited:  true,
	Need:     user.RightTriage,
	Summary:  "Ask the cloud services",
}

// DecideIntel applies a user's decision about one indicator, for this site and the sites below. The decision adds, tags
// or dismisses the indicator, or withdraws this site's earlier decision.
var DecideIntel = api.Endpoint[api.Body[threatintel.Decision], IntelKey]{
	Method:   "POST",
	Path:     RouteIntel,
	ID:       "intel-decide",
	Need:     user.RightTriage,
	Approval: user.ApprovePolicies,
	Summary:  "Add, tag, dismiss or withdraw an indicator",
}

// ImportIntel imports a file into the intelligence store.
var ImportIntel = api.Endpoint[api.Body[threatintel.Import], threatintel.Update]{
	Method:      "POST",
	Path:        RouteIntel + "/import",
	ID:          "intel-import",
	Need:        user.RightTriage,
	Approval:    user.ApprovePolicies,
	LongRunning: true,
	// The file is base64-encoded, and 4 KiB are left for the other fields.
	BodyMax: IntelFileBytesMax*4/3 + 4<<10,
	Summary: "Take a file into the library",
}

// ExportIntel returns the intelligence store as a file.
var ExportIntel = api.Endpoint[api.Body[threatintel.Export], threatintel.Exported]{
	Method:   "POST",
	Path:     RouteIntel + "/export",
	ID:       "intel-export",
	ReadOnly: true,
	Audited:  true,
	Need:     user.RightAlerts,
	Summary:  "The library as a file",
}

// IntelSources lists the sources of intelligence, such as feeds and imported files, each with its state.
var IntelSources = api.Endpoint[api.NoInput, []threatintel.SourceState]{
	Method:  "GET",
	Path:    RouteIntelSources,
	ID:      "intel-sources",
	Need:    user.RightAlerts,
	Summary: "Sources of intelligence, and how they fare",
}

// SourceInput is the input of [PullIntelSource] and of similar endpoints.
type SourceInput struct {
	Name string `path:"name" maxLength:"48"`
}

// PullIntelSource fetches a feed immediately. It needs RightIssue, the right to issue and withdraw policies.
var PullIntelSource = api.Endpoint[SourceInput, threatintel.Update]{
	Method:      "POST",
	Path:        RouteIntelSource + "/pull",
	ID:          "pull-intel-source",
	Need:        user.RightIssue,
	LongRunning: true,
	Summary:     "Ask a feed now",
}

// SetIntelSource adds or changes a source.
var SetIntelSource = api.Endpoint[api.Body[threatintel.Source], struct{}]{
	Method:   "POST",
	Path:     RouteIntelSources,
	ID:       "set-intel-source",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Enter or change a source of intelligence",
}

// RemoveIntelSource removes a source, and all the intelligence that it has supplied.
var RemoveIntelSource = api.Endpoint[SourceInput, struct{}]{
	Method:   "DELETE",
	Path:     RouteIntelSource,
	ID:       "remove-intel-source",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Remove a source with all that it has said",
}

// UndoIntelSource reverts the last update of a source.
var UndoIntelSource = api.Endpoint[SourceInput, struct{}]{
	Method:   "POST",
	Path:     RouteIntelSource + "/undo",
	ID:       "undo-intel-source",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Take back the last update of a source",
}
