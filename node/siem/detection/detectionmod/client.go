package detectionmod

import (
	"context"
	"net/url"

	"fengsui/node/api"
)

// Builtin lists built-in detections.
func Builtin(ctx context.Context, c *api.Client, selector string) (api.Builtin, error) {
	return api.Get[api.Builtin](ctx, c, RouteBuiltin, url.Values{"select": {selector}})
}

// BuiltinDetection returns one built-in detection.
func BuiltinDetection(ctx context.Context, c *api.Client, id string) (api.BuiltinDetection, error) {
	return api.Get[api.BuiltinDetection](ctx, c, api.FillRoute(RouteBuiltinDetection, id), nil)
}

// SwitchBuiltin turns built-in detections on or off, and returns their new state.
func SwitchBuiltin(ctx context.Context, c *api.Client, s api.BuiltinSwitch) (api.Builtin, error) {
	return api.Post[api.Builtin](ctx, c, RouteBuiltin, s)
}
