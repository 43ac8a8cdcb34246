package cloudmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/cloud"
)

// CloudPosture returns the summary of the clouds over the last 24 hours.
var CloudPosture = api.Endpoint[cloud.Filter, cloud.Posture]{
	Method:  "GET",
	Path:    RouteClouds,
	ID:      "cloud-posture",
	Need:    user.RightAlerts,
	Summary: "The last 24 hours by view, platform, tenant and VPC",
}

// Tenants lists this site's cloud tenants.
var Tenants = api.Endpoint[api.NoInput, []cloud.TenantStatus]{
	Method:  "GET",
	Path:    RouteTenants,
	ID:      "cloud-tenants",
	Need:    user.RightViewSite,
	Summary: "Tenants, and how their clouds were last read",
}

// SaveTenant creates or changes a tenant.
var SaveTenant = api.Endpoint[api.Body[cloud.Tenant], struct{}]{
	Method:   "POST",
	Path:     RouteTenants,
	ID:       "save-cloud-tenant",
	Approval: user.ApproveSystem,
	Need:     user.RightSystem,
	Summary:  "Enter a tenant, or with its version change it",
}

// RemoveTenant deletes a tenant.
var RemoveTenant = api.Endpoint[api.PathID, struct{}]{
	Method:   "DELETE",
	Path:     RouteTenants + "/{id}",
	ID:       "remove-cloud-tenant",
	Approval: user.ApproveSystem,
	Need:     user.RightSystem,
	Summary:  "Forget a tenant and its key",
}
