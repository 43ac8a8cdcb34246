package detectionmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/builtin"
)

// Builtin lists built-in detections.
var Builtin = api.Endpoint[api.BuiltinFilter, api.Builtin]{
	Method:  "GET",
	Path:    RouteBuiltin,
	ID:      "builtin",
	Need:    user.RightPolicies,
	Summary: "The built-in detections, and which are on",
}

// BuiltinDetectionInput is the input of [BuiltinDetection].
type BuiltinDetectionInput struct {
	ID string `path:"id" maxLength:"200"`
}

// BuiltinDetection returns one built-in detection.
var BuiltinDetection = api.Endpoint[BuiltinDetectionInput, api.BuiltinDetection]{
	Method:         "GET",
	Path:           RouteBuiltinDetection,
	ID:             "builtin-detection",
	NeedsSetupDone: true,
	Summary:        "What a built-in detection means, and what to do",
}

// SwitchBuiltin turns built-in detections on or off, and returns their new state. It needs the right to issue policies,
// and a second person's approval if the site requires one for policies.
var SwitchBuiltin = api.Endpoint[api.Body[api.BuiltinSwitch], api.Builtin]{
	Method:    "POST",
	Path:      RouteBuiltin,
	ID:        "switch-builtin",
	Approval:  user.ApprovePolicies,
	Need:      user.RightIssue,
	Summary:   "Switch built-in detections on or off",
	Validator: builtin.SwitchValidator{},
}
