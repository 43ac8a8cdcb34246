package collectormod

import (
	"context"
	"net/http"
	"net/url"

	"fengsui/node/api"
)

// Settings returns the node's capture sources, log inputs and related settings.
func Settings(ctx context.Context, c *api.Client) (api.Settings, error) {
	return api.Get[api.Settings](ctx, c, RouteSettings, nil)
}

// Interfaces lists the network interfaces of the node's machine.
func Interfaces(ctx context.Context, c *api.Client) ([]api.NetworkInterface, error) {
	return api.Get[[]api.NetworkInterface](ctx, c, RouteInterfaces, nil)
}

// PutCollected replaces the source or input of that name, or adds one when the name is empty. route is RouteSources or
// RouteInputs.
func PutCollected(
	ctx context.Context, c *api.Client, route, name string, r api.CollectRequest,
) (api.CollectorItem, error) {
	if name == "" {
		return api.Post[api.CollectorItem](ctx, c, route, r)
	}
	return api.Call[api.CollectorItem](ctx, c, http.MethodPut, route+"/"+url.PathEscape(name), nil, r)
}

// RemoveCollected removes a source or an input. route is RouteSources or RouteInputs.
func RemoveCollected(ctx context.Context, c *api.Client, route, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, route+"/"+url.PathEscape(name), nil, nil)
	return err
}

// LastPackets returns the headers of some of a source's newest packets.
func LastPackets(ctx context.Context, c *api.Client, name string) ([]api.LastPacket, error) {
	return api.Get[[]api.LastPacket](ctx, c, RouteSources+"/"+url.PathEscape(name)+"/packets", nil)
}

// LastLines returns the newest logs of an input.
func LastLines(ctx context.Context, c *api.Client, name string) ([]LastLine, error) {
	return api.Get[[]LastLine](ctx, c, RouteInputs+"/"+url.PathEscape(name)+"/lines", nil)
}

// SetHomeNetworks sets the networks whose addresses count as internal.
func SetHomeNetworks(ctx context.Context, c *api.Client, networks []string) (api.HomeNetworks, error) {
	return api.Call[api.HomeNetworks](ctx, c, http.MethodPut, RouteHomeNetworks, nil,
		HomeNetworksRequest{append([]string{}, networks...)})
}

// KeepEvidence sets whether the packets that cause alerts are kept.
func KeepEvidence(ctx context.Context, c *api.Client, keep bool) (api.EvidenceSetting, error) {
	return api.Call[api.EvidenceSetting](ctx, c, http.MethodPut, RouteKeepEvidence, nil, KeepEvidenceRequest{keep})
}
