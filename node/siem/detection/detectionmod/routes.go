package detectionmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/siem/builtin"
)

// Routes of built-in detection.
const (
	RouteBuiltin          = api.Prefix + "/builtin"
	RouteBuiltinDetection = RouteBuiltin + "/{id}"
)

// builtinRoutes registers the handlers that list the built-in detections, show one, and switch them on or off. Builtin,
// BuiltinDetection and SwitchBuiltin are the declarations of these endpoints.
func builtinRoutes(r *api.Router, builtins *builtin.Service) {
	const tag = "policies" // the group of the operations in the OpenAPI document
	api.Handle(r, tag, Builtin,
		func(_ context.Context, in *api.BuiltinFilter) (api.Builtin, error) { return builtins.List(*in) })
	api.Handle(r, tag, BuiltinDetection,
		func(_ context.Context, in *BuiltinDetectionInput) (api.BuiltinDetection, error) {
			return builtins.Detection(in.ID)
		})
	api.Handle(r, tag, SwitchBuiltin,
		func(ctx context.Context, in *api.Body[api.BuiltinSwitch]) (api.Builtin, error) {
			return builtins.Switch(ctx, in.Body)
		})
}
