package cloudmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/cloud"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/dispatch/dispatchmod"
)

// Routes of clouds and their tenants.
const (
	RouteClouds  = api.Prefix + "/clouds"
	RouteTenants = RouteClouds + "/tenants"
)

func cloudRoutes(router *api.Router, clouds *cloud.Service, disp *dispatch.Service) {
	const tag = "clouds"
	api.Handle(router, tag, CloudPosture,
		func(ctx context.Context, in *cloud.Filter) (cloud.Posture, error) {
			return clouds.Posture(ctx, *in)
		})
	// The next route returns the posture of only those tenants that belong to the caller's units (organisations). The
	// dispatch service knows the units of an account.
	dispatchmod.HandleWithService(router, disp, tag, api.Operation{
		Method:     "GET",
		Path:       RouteClouds + "/mine",
		ID:         "own-cloud-posture",
		Need:       user.RightOwnAlerts,
		OwnAccount: true,
		Summary:    "The same for the tenants of one's own unit",
	},
		func(ctx context.Context, dispatcher *dispatch.Service, in *cloud.Filter) (cloud.Posture, error) {
			units, _, err := dispatcher.UnitsAndRoles(&api.CallerOf(ctx).Session.Account)
			if err != nil {
				return cloud.Posture{}, err
			}
			return clouds.PostureOf(ctx, *in, units)
		})
	api.Handle(router, tag, Tenants,
		func(context.Context, *api.NoInput) ([]cloud.TenantStatus, error) { return clouds.Tenants() })
	dispatchmod.HandleNoContent(router, disp, tag, SaveTenant,
		func(ctx context.Context, _ *dispatch.Service, in *api.Body[cloud.Tenant]) error {
			return clouds.Save(ctx, in.Body)
		})
	dispatchmod.HandleNoContent(router, disp, tag, RemoveTenant,
		func(ctx context.Context, _ *dispatch.Service, in *api.PathID) error {
			return clouds.Remove(ctx, in.ID)
		})
}
