package clockmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/clockguard"
)

// GetClock reports whether this node trusts its clock.
var GetClock = api.Endpoint[api.NoInput, clockguard.ClockStatus]{
	Method:  "GET",
	Path:    RouteClock,
	ID:      "clock",
	Need:    user.RightViewSite,
	Summary: "Whether this node trusts its clock",
}

// ConfirmClock confirms this node's clock after a jump.
var ConfirmClock = api.Endpoint[api.Body[ClockConfirmation], clockguard.ClockStatus]{
	Method:     "POST",
	Path:       RouteConfirmations,
	ID:         "confirm-clock",
	Approval:   user.ApprovePolicies,
	NodeLocal:  true,
	BodyVaries: true,
	Need:       user.RightSystem,
	Summary:    "Confirm this node's clock after a jump, so that what has expired is deleted",
}
