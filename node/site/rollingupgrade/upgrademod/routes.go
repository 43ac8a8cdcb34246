package upgrademod

import (
	"context"
	"errors"

	"fengsui/node/api"
	"fengsui/node/site/rollingupgrade"
)

// Routes of rolling upgrades.
const (
	RouteUpgrade = api.Prefix + "/upgrade"
	RouteBundles = api.Prefix + "/upgrade/bundles"
)

func upgradeRoutes(r *api.Router, upgrades *rollingupgrade.Service) {
	const tag = "node"
	api.Handle(r, tag, UpgradeStatus, func(ctx context.Context, _ *api.NoInput) (rollingupgrade.Status, error) {
		return upgrades.Status(ctx)
	})
	api.Handle(r, tag, SendBundlePiece,
		func(_ context.Context, in *api.Body[rollingupgrade.Piece]) (rollingupgrade.Received, error) {
			return upgradeAnswer(upgrades.Receive(in.Body))
		})
	api.Handle(r, tag, Upgrade,
		func(ctx context.Context, in *api.Body[rollingupgrade.Request]) (rollingupgrade.Status, error) {
			return upgradeAnswer(upgrades.Order(ctx, in.Body))
		})
	api.Handle(r, tag, CancelUpgrade, func(ctx context.Context, _ *api.NoInput) (rollingupgrade.Status, error) {
		return upgrades.Cancel(ctx)
	})
}

// upgradeAnswer passes a result through. It converts an error that the caller must fix in the request (ErrRequest) to
// an API refusal without a hint.
func upgradeAnswer[T any](v T, err error) (T, error) {
	if errors.Is(err, rollingupgrade.ErrRequest) {
		return v, api.Problemf(api.CodeRefused, "", "%v", err)
	}
	return v, err
}
