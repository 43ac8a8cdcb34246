package honeypotmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/honeypot"
)

// Honeypots lists the site's honeypots.
var Honeypots = api.Endpoint[api.NoInput, []honeypot.Honeypot]{
	Method:  "GET",
	Path:    RouteHoneypots,
	ID:      "decoys",
	Need:    user.RightAlerts,
	Summary: "The site's decoys",
}

// SetHoneypot adds or updates a honeypot.
var SetHoneypot = api.Endpoint[api.Body[honeypot.Honeypot], struct{}]{
	Method:          "POST",
	Path:            RouteHoneypots,
	ID:              "set-decoy",
	Approval:        user.ApproveSystem,
	Need:            user.RightIssue,
	NeedsRecentAuth: true,
	Summary:         "Set a decoy out, or change it",
}

// RemoveHoneypot deletes a honeypot.
var RemoveHoneypot = api.Endpoint[api.PathName, struct{}]{
	Method:   "DELETE",
	Path:     RouteHoneypot,
	ID:       "remove-decoy",
	Approval: user.ApproveSystem,
	Need:     user.RightIssue,
	Summary:  "Take a decoy in",
}

// HoneypotConnections lists the newest connections to honeypots that match the filter.
var HoneypotConnections = api.Endpoint[honeypot.Filter, []honeypot.Connection]{
	Method:  "GET",
	Path:    RouteHoneypotConnections,
	ID:      "decoy-touches",
	Need:    user.RightAlerts,
	Summary: "Who has touched a decoy, the newest first",
}

// HoneypotConnection returns one connection with its transcript.
var HoneypotConnection = api.Endpoint[api.PathName, honeypot.Connection]{
	Method:  "GET",
	Path:    RouteHoneypotConnection,
	ID:      "decoy-touch",
	Need:    user.RightAlerts,
	Summary: "A touch with its transcript",
}

// HoneypotReports lists the finished reports, each of which covers seven days.
var HoneypotReports = api.Endpoint[api.NoInput, []honeypot.Report]{
	Method:  "GET",
	Path:    RouteHoneypotReports,
	ID:      "decoy-reports",
	Need:    user.RightAlerts,
	Summary: "The reports of seven days",
}

// HoneypotReport returns one report, selected by its first day or by the name "current".
var HoneypotReport = api.Endpoint[api.PathName, *honeypot.Report]{
	Method:  "GET",
	Path:    RouteHoneypotReport,
	ID:      "decoy-report",
	Need:    user.RightAlerts,
	Summary: `One by its first day, or "current"`,
}
