package upgrademod

import (
	"context"
	"errors"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/rollingupgrade"
)

// Routes of rolling upgrades.
const (
	RouteUpgrade = api.Prefix + "/upgrade"
	RouteBundles = api.Prefix + "/upgrade/bundles"
)

func upgradeRoutes(r *api.Router, upgrades *rollingupgrade.Service) {
	const tag = "node"
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    RouteUpgrade,
		ID:      "upgrade-status",
		Need:    user.RightSystem,
		Summary: "How far each node is with the newest upgrade",
	}, func(ctx context.Context, _ *api.NoInput) (rollingupgrade.Status, error) {
		return upgrades.Status(ctx)
	})
	api.Handle(r, tag, api.Operation{
		Method:  "POST",
		Path:    RouteBundles,
		ID:      "send-bundle",
		Need:    user.RightSystem,
		BodyMax: 2 * rollingupgrade.PieceBytes,
		Summary: "Hand over a piece of a bundle",
	}, func(_ context.Context, in *api.Body[rollingupgrade.Piece]) (rollingupgrade.Received, error) {
		return upgradeAnswer(upgrades.Receive(in.Body))
	})
	api.Handle(r, tag, api.Operation{
		Method:  "POST",
		Path:    RouteUpgrade,
		ID:      "upgrade",
		Need:    user.RightSystem,
		Summary: "Order an upgrade, one node of a site at a time",
	}, func(ctx context.Context, in *api.Body[rollingupgrade.Request]) (rollingupgrade.Status, error) {
		return upgradeAnswer(upgrades.Order(ctx, in.Body))
	})
	api.Handle(r, tag, api.Operation{
		Method:  "DELETE",
		Path:    RouteUpgrade,
		ID:      "cancel-upgrade",
		Need:    user.RightSystem,
		Summary: "Call an upgrade off, here and below",
	}, func(ctx context.Context, _ *api.NoInput) (rollingupgrade.Status, error) {
		return upgrades.Cancel(ctx)
	})
}

func upgradeAnswer[T any](v T, err error) (T, error) {
	if errors.Is(err, rollingupgrade.ErrRequest) {
		return v, api.Problemf(api.CodeRefused, "", "%v", err)
	}
	return v, err
}
