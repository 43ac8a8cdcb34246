package responsemod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/response"
)

// GetOverview returns the response devices, such as firewalls, the emergency plan's rules for them, and their orders.
var GetOverview = api.Endpoint[response.Filter, response.Overview]{
	Method:  "GET",
	Path:    RouteResponse,
	ID:      "linkage",
	Need:    user.RightAlerts,
	Summary: "Devices that act, the plan's rules for them, and their orders",
}

// SetDevice adds or changes a device.
var SetDevice = api.Endpoint[api.Body[response.Device], response.Device]{
	Method:          "POST",
	Path:            RouteDevices,
	ID:              "set-linkage-device",
	Approval:        user.ApprovePolicies,
	Need:            user.RightIssue,
	NeedsRecentAuth: true,
	Summary:         "Add or change a device",
}

// RemoveDevice deletes a device.
var RemoveDevice = api.Endpoint[api.PathName, struct{}]{
	Method:   "DELETE",
	Path:     RouteDevice,
	ID:       "remove-linkage-device",
	Approval: user.ApprovePolicies,
	Need:     user.RightIssue,
	Summary:  "Forget a device without open orders",
}

// SubmitOrders gives an order to each applicable device.
var SubmitOrders = api.Endpoint[api.Body[response.Request], []*response.Order]{
	Method:   "POST",
	Path:     RouteOrders,
	ID:       "give-linkage-order",
	Approval: user.ApprovePolicies,
	Need:     user.RightTriage,
	Summary:  "Have devices block or isolate an address; only an order to agents can need two-person approval",
}

// GetOrder returns one order.
var GetOrder = api.Endpoint[api.PathName, *response.Order]{
	Method:  "GET",
	Path:    RouteOrder,
	ID:      "linkage-order",
	Need:    user.RightAlerts,
	Summary: "An order, with what the device answered",
}

// ApproveOrder approves an order.
var ApproveOrder = api.Endpoint[api.PathName, *response.Order]{
	Method:          "POST",
	Path:            RouteOrder + "/approve",
	ID:              "approve-linkage-order",
	Need:            user.RightCases,
	NeedsRecentAuth: true,
	Summary:         "Agree to an order",
}

// LiftInput is the input of [LiftOrder] and of the endpoint that declines an order. It names the order and gives a
// reason.
type LiftInput struct {
	ID   string `path:"id" maxLength:"64"`
	Body response.Lifting
}

// LiftOrder ends or withdraws an order.
var LiftOrder = api.Endpoint[LiftInput, *response.Order]{
	Method:   "POST",
	Path:     RouteOrder + "/lift",
	ID:       "lift-linkage-order",
	Approval: user.ApprovePolicies,
	Need:     user.RightTriage,
	Summary:  "End an order before its time",
}

// GetCoverageInput is the input of [GetCoverage].
type GetCoverageInput struct {
	Target string `query:"target" format:"address" required:"true" maxLength:"64" doc:"one address"`
}

// GetCoverage returns the assets and home networks that an order for an address would cut off.
var GetCoverage = api.Endpoint[GetCoverageInput, TargetCoverage]{
	Method:  "GET",
	Path:    RouteCoverage,
	ID:      "linkage-coverage",
	Need:    user.RightAlerts,
	Summary: "The assets and home networks that an order would cut off",
}
