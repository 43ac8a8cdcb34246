package cloudmod

import "context"

// IsInUse reports whether this site or one below has a cloud tenant.
func (m *Module) IsInUse(context.Context) (bool, error) { return m.svc.HasTenants() }
