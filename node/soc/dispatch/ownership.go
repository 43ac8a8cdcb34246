package dispatch

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"fengsui/node/auth/user"
	"fengsui/node/soc/directory"
)

// ownershipCache holds the latest Ownership and the inputs from which it was made.
type ownershipCache struct {
	mu            sync.Mutex
	view          *directory.View
	groupNetworks map[string][]netip.Prefix
	handovers     uint64
	ownership     *directory.Ownership
}

// Ownership returns the current map from this site's IP addresses to their owners. An owner is a unit (an organization
// in the site's directory) or a group of accounts that has networks assigned to it. The result is cached until the
// directory or the networks of a group change.
func (svc *Service) Ownership() (*directory.Ownership, error) {
	cache := &svc.ownership
	cache.mu.Lock()
	defer cache.mu.Unlock()
	view, err := svc.Directory.View()
	if err != nil {
		return nil, err
	}
	groupNetworks, err := svc.cfg.GroupNetworks()
	if err != nil {
		return nil, err
	}
	handovers, err := svc.Directory.CountHandovers()
	if err != nil {
		return nil, err
	}
	hasSameNetworks := maps.EqualFunc(groupNetworks, cache.groupNetworks, slices.Equal)
	if view == cache.view && handovers == cache.handovers && hasSameNetworks {
		return cache.ownership, nil
	}
	ownership, err := svc.Directory.LoadOwnership(view, groupNetworks, time.Now())
	if err != nil {
		return nil, err
	}
	cache.view = view
	cache.groupNetworks = groupNetworks
	cache.handovers = handovers
	cache.ownership = ownership
	return ownership, nil
}

// saveHandovers records when addresses have changed their owners.
func (svc *Service) saveHandovers(ctx context.Context) error {
	ownership, err := svc.Ownership()
	if err != nil {
		return err
	}
	return svc.Directory.SaveHandovers(ctx, ownership)
}

// OwnersFor returns the account's unit and groups as owners. Their addresses count as the account's own.
func (svc *Service) OwnersFor(a *user.Account) ([]directory.Owner, error) {
	view, err := svc.Directory.View()
	if err != nil {
		return nil, err
	}
	var owners []directory.Owner
	unit := view.Member(a.Name, a.Groups, time.Now()).Unit
	if unit != "" {
		owners = append(owners, directory.Owner{Unit: unit})
	}
	for _, group := range a.Groups {
		owners = append(owners, directory.Owner{Group: group})
	}
	return owners, nil
}

// OwnsAddress reports whether an address belongs to an account's unit or to one of its groups.
func (svc *Service) OwnsAddress(a *user.Account, addr netip.Addr) (bool, error) {
	ownership, err := svc.Ownership()
	if err != nil {
		return false, err
	}
	owners, err := svc.OwnersFor(a)
	if err != nil {
		return false, err
	}
	return ownership.BelongsToAny(addr, owners), nil
}
