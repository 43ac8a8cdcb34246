package responsemod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/response"
)

// GetOverview returns the devices, rules and orders.
func GetOverview(ctx context.Context, c *api.Client, f response.Filter) (response.Overview, error) {
	return api.Get[response.Overview](ctx, c, RouteResponse, api.Values("q", f.Text, "limit", strconv.Itoa(f.Limit)))
}

// SetDevice adds or changes a device.
func SetDevice(ctx context.Context, c *api.Client, d response.Device) (response.Device, error) {
	return api.Post[response.Device](ctx, c, RouteDevices, d)
}

// RemoveDevice deletes a device.
func RemoveDevice(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(RouteDevice, name), nil, nil)
	return err
}

// SubmitOrders gives an order to each applicable device.
func SubmitOrders(ctx context.Context, c *api.Client, r response.Request) ([]response.Order, error) {
	return api.Post[[]response.Order](ctx, c, RouteOrders, r)
}

// GetOrder returns one order.
func GetOrder(ctx context.Context, c *api.Client, id string) (response.Order, error) {
	return api.Get[response.Order](ctx, c, api.FillRoute(RouteOrder, id), nil)
}

// ApproveOrder approves an order.
func ApproveOrder(ctx context.Context, c *api.Client, id string) (response.Order, error) {
	return api.Post[response.Order](ctx, c, api.FillRoute(RouteOrder, id)+"/approve", nil)
}

// LiftOrder ends or withdraws an order.
func LiftOrder(ctx context.Context, c *api.Client, id string, l response.Lifting) (response.Order, error) {
	return api.Post[response.Order](ctx, c, api.FillRoute(RouteOrder, id)+"/lift", l)
}

// Coverage returns the assets and home networks that an order for an address would cut off, or nil if there are none.
func Coverage(ctx context.Context, c *api.Client, target string) (*api.Coverage, error) {
	out, err := api.Get[TargetCoverage](ctx, c, RouteCoverage, api.Values("target", target))
	return out.Covers, err
}
