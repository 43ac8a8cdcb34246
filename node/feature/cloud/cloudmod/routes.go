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
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteClouds,
		ID:      "cloud-posture",
		Need:    user.RightAlerts,
		Summary: "The last 24 hours by view, platform, tenant and VPC",
	},
		func(ctx context.Context, in *cloud.Filter) (cloud.Posture, error) {
			return clouds.Posture(ctx, *in)
		})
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
	api.Handle(router, tag, api.Operation{
		Method:  "GET",
		Path:    RouteTenants,
		ID:      "cloud-tenants",
		Need:    user.RightViewSite,
		Summary: "Tenants, and how their clouds were last read",
	},
		func(context.Context, *api.NoInput) ([]cloud.TenantStatus, error) { return clouds.Tenants() })
	dispatchmod.HandleNoContent(router, disp, tag, api.Operation{
		Method:  "POST",
		Path:    RouteTenants,
		ID:      "save-cloud-tenant",
		Need:    user.RightSystem,
		Summary: "Enter a tenant, or with its version change it",
	},
		func(ctx context.Context, _ *dispatch.Service, in *api.Body[cloud.Tenant]) error {
			return clouds.Save(ctx, in.Body)
		})
	dispatchmod.HandleNoContent(router, disp, tag, api.Operation{
		Method:  "DELETE",
		Path:    RouteTenants + "/{id}",
		ID:      "remove-cloud-tenant",
		Need:    user.RightSystem,
		Summary: "Forget a tenant and its key",
	},
		func(ctx context.Context, _ *dispatch.Service, in *api.PathID) error {
			return clouds.Remove(ctx, in.ID)
		})
}
