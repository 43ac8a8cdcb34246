package upgrademod

import (
	"context"
	"net/http"

	"fengsui/node/api"
	"fengsui/node/site/rollingupgrade"
)

// SendBundle uploads a bundle to the node, and returns the name by which an order refers to it.
func SendBundle(ctx context.Context, c *api.Client, data []byte) (string, error) {
	for at := 0; ; at += rollingupgrade.PieceBytes {
		end := min(at+rollingupgrade.PieceBytes, len(data))
		got, err := api.Post[rollingupgrade.Received](ctx, c, RouteBundles, rollingupgrade.Piece{
			Offset: int64(at),
			Data:   data[at:end],
			Last:   end == len(data),
		})
		if err != nil || end == len(data) {
			return got.Bundle, err
		}
	}
}

// Upgrade orders an upgrade.
func Upgrade(ctx context.Context, c *api.Client, r rollingupgrade.Request) (rollingupgrade.Status, error) {
	return api.Post[rollingupgrade.Status](ctx, c, RouteUpgrade, r)
}

// UpgradeStatus returns the progress of the current upgrade.
func UpgradeStatus(ctx context.Context, c *api.Client) (rollingupgrade.Status, error) {
	return api.Get[rollingupgrade.Status](ctx, c, RouteUpgrade, nil)
}

// CancelUpgrade cancels the current upgrade.
func CancelUpgrade(ctx context.Context, c *api.Client) (rollingupgrade.Status, error) {
	return api.Call[rollingupgrade.Status](ctx, c, http.MethodDelete, RouteUpgrade, nil, nil)
}
