package cloud

import "fengsui/node/storage/lwwstore"

// HasTenants reports whether this site or one below has a tenant.
func (svc *Service) HasTenants() (bool, error) {
	if svc.tenants.Len() > 0 {
		return true, nil
	}
	found := false
	err := svc.summaries.Each("" /* all sites */, "" /* all keys */, func(lwwstore.Item[tenantSummary]) bool {
		found = true
		return false
	})
	return found, err
}
