package cloudmod

import (
	"context"
	"net/http"

	"fengsui/node/api"
	"fengsui/node/feature/cloud"
)

// CloudPosture returns the summary of the clouds over the last 24 hours.
func CloudPosture(ctx context.Context, c *api.Client, f cloud.Filter) (cloud.Posture, error) {
	return api.Get[cloud.Posture](ctx, c, RouteClouds,
		api.Values("scope", string(f.Scope), "within", f.Within, "view", f.View))
}

// Tenants lists this site's cloud tenants.
func Tenants(ctx context.Context, c *api.Client) ([]cloud.TenantStatus, error) {
	return api.Get[[]cloud.TenantStatus](ctx, c, RouteTenants, nil)
}

// SaveTenant creates or changes a tenant.
func SaveTenant(ctx context.Context, c *api.Client, t cloud.Tenant) error {
	return c.Do(ctx, http.MethodPost, RouteTenants, t)
}

// RemoveTenant deletes a tenant.
func RemoveTenant(ctx context.Context, c *api.Client, id string) error {
	return c.Do(ctx, http.MethodDelete, api.FillRoute(RouteTenants+"/{id}", id), nil)
}
