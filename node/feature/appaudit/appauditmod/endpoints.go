package appauditmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/appaudit"
	"fengsui/node/feature/appaudit/trace"
)

// BusinessSystemsInput is the input of [BusinessSystems].
type BusinessSystemsInput struct {
	// Days is the number of days to cover, including today.
	Days int `query:"days" format:"days" default:"7" minimum:"1" maximum:"31" doc:"today among them"`
}

// BusinessGraphInput is the input of [BusinessGraph].
type BusinessGraphInput struct {
	BusinessSystemsInput
	Name string `path:"name" maxLength:"48"`
	// Site defaults to this site.
	Site string `query:"site" pattern:"^[0-9]{0,12}$" doc:"this one, without it"`
}

// BusinessSystems lists the business systems of this site and the sites below.
var BusinessSystems = api.Endpoint[BusinessSystemsInput, []*appaudit.System]{
	Method:  "GET",
	Path:    RouteBusinessSystems,
	ID:      "business-systems",
	Need:    user.RightAlerts,
	Summary: "Business systems of this site and those below",
}

// BusinessGraph returns which accounts or roles read which resources in one system.
var BusinessGraph = api.Endpoint[BusinessGraphInput, appaudit.Graph]{
	Method:  "GET",
	Path:    RouteBusinessSystem,
	ID:      "business-graph",
	Need:    user.RightAlerts,
	Summary: "Who read what in one system",
}

// Trace traces an alert or a clue, such as a leaked value, to sessions, people and machines.
var Trace = api.Endpoint[api.Body[trace.Query], *trace.Trace]{
	Method:   "POST",
	Path:     RouteTrace,
	ID:       "trace",
	ReadOnly: true,
	Need:     user.RightAlerts,
	Summary:  "Follow an alert or a clue to session, person and machine",
}
