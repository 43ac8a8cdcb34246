package responsemod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/response"
)

// Linkage returns devices, rules and orders.
func Linkage(ctx context.Context, c *api.Client, f response.Filter) (response.Overview, error) {
	return api.Get[response.Overview](ctx, c, RouteLinkage, api.Values("q", f.Text, "limit", strconv.Itoa(f.Limit)))
}

// SetLinkageDevice adds or changes a device.
func SetLinkageDevice(ctx context.Context, c *api.Client, d response.Device) (response.Device, error) {
	return api.Post[response.Device](ctx, c, RouteLinkageDevices, d)
}

// RemoveLinkageDevice forgets one.
func RemoveLinkageDevice(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(RouteLinkageDevice, name), nil, nil)
	return err
}

// AskLinkage gives orders.
func AskLinkage(ctx context.Context, c *api.Client, r response.Request) ([]response.Order, error) {
	return api.Post[[]response.Order](ctx, c, RouteLinkageOrders, r)
}

// LinkageOrder returns one.
func LinkageOrder(ctx context.Context, c *api.Client, id string) (response.Order, error) {
	return api.Get[response.Order](ctx, c, api.Fill(RouteLinkageOrder, id), nil)
}

// ApproveLinkageOrder agrees to one.
func ApproveLinkageOrder(ctx context.Context, c *api.Client, id string) (response.Order, error) {
	return api.Post[response.Order](ctx, c, api.Fill(RouteLinkageOrder, id)+"/approve", nil)
}

// LiftLinkageOrder ends or withdraws one.
func LiftLinkageOrder(ctx context.Context, c *api.Client, id string, l response.Lifting) (response.Order, error) {
	return api.Post[response.Order](ctx, c, api.Fill(RouteLinkageOrder, id)+"/lift", l)
}

// Coverage tells which assets and home networks an order for an address would cut off; nil when none.
func Coverage(ctx context.Context, c *api.Client, target string) (*api.Coverage, error) {
	out, err := api.Get[TargetCoverage](ctx, c, RouteLinkageCoverage, api.Values("target", target))
	return out.Covers, err
}
