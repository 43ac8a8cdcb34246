package directory

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/internal/timeutil"
	"fengsui/node/storage/docstore"
)

const (
	claimsMax = 4 * assetsMax
	// tenuresMax limits the earlier owners of one network. The time before the oldest then belongs to nobody.
	tenuresMax      = 32
	claimsPerCommit = 500
	// releasedClaimRetention is how long a network's owners are remembered after the last one has given it up.
	releasedClaimRetention = 400 * 24 * time.Hour
)

// claim is a network, or the address of an asset.
type claim struct {
	Network netip.Prefix `json:"network"`
	IsAsset bool         `json:"asset,omitempty"`
}

// claimHistory says who has owned a claim.
type claimHistory struct {
	docstore.Head
	claim
	Owners  []Owner  `json:"owners,omitempty"`
	Earlier []tenure `json:"earlier"` // oldest first, and never empty
}

// tenure is a period in which a claim had the same owners, or none. It begins where the one before it ends.
type tenure struct {
	Owners []Owner   `json:"owners,omitempty"`
	Until  time.Time `json:"until"`
}

func (h *claimHistory) findLastChange() time.Time { return h.Earlier[len(h.Earlier)-1].Until }

// handOver returns a copy of h in which the claim has other owners from now on.
func (h *claimHistory) handOver(owners []Owner, now time.Time) *claimHistory {
	next := *h
	next.Owners = owners
	next.Earlier = append(slices.Clone(h.Earlier), tenure{h.Owners, now})
	if len(next.Earlier) > tenuresMax {
		next.Earlier = next.Earlier[1:]
		next.Earlier[0].Owners = []Owner{{}}
	}
	return &next
}

// LoadOwnership returns the owners of addresses, with those that they had before. A change that
// [Service.SaveHandovers] has not stored yet counts from now.
func (s *Service) LoadOwnership(v *View, groupNetworks map[string][]netip.Prefix, now time.Time) (*Ownership, error) {
	stored, err := s.claims.All()
	if err != nil {
		return nil, err
	}
	o := v.Ownership(groupNetworks)
	o.claimsOverTime = map[claim]*claimHistory{}
	for _, h := range stored {
		o.claimsOverTime[h.claim] = h
	}
	current := make(map[claim][]Owner, len(stored))
	for c := range o.claimsOverTime {
		current[c] = nil
	}
	for network, owners := range o.networks {
		current[claim{Network: network}] = owners
	}
	for addr, owners := range o.assets {
		current[claim{netip.PrefixFrom(addr, addr.BitLen()), true}] = owners
	}
	lengths := map[int]bool{}
	for c, owners := range current {
		lengths[c.Network.Bits()] = true
		h := o.claimsOverTime[c]
		if h == nil {
			h = &claimHistory{Head: docstore.Head{ID: docstore.NewID()}, claim: c}
		}
		if !slices.Equal(h.Owners, owners) {
			o.claimsOverTime[c] = h.handOver(owners, now)
			o.unsaved = append(o.unsaved, o.claimsOverTime[c])
		}
	}
	o.lengthsOverTime = slices.Sorted(maps.Keys(lengths))
	return o, nil
}

// CountHandovers returns a number that grows whenever [Service.SaveHandovers] has stored something.
func (s *Service) CountHandovers() (uint64, error) {
	_, change, err := s.claims.Read()
	return change, err
}

// SaveHandovers stores the changes of owners that o has found, and forgets the networks that were given up long ago.
func (s *Service) SaveHandovers(ctx context.Context, o *Ownership) error {
	if len(o.unsaved) == 0 {
		return nil
	}
	var changes []docstore.Change
	for _, h := range o.claimsOverTime {
		if h.Owners == nil && s.cfg.Docs.Clock.Age(h.findLastChange()) > releasedClaimRetention {
			changes = append(changes, s.claims.Remove(h))
		}
	}
	for _, h := range o.unsaved {
		changes = append(changes, s.claims.Put(h))
	}
	for batch := range slices.Chunk(changes, claimsPerCommit) {
		if err := s.cfg.Docs.Commit(ctx, "owners of addresses", "saved", batch...); err != nil {
			return err
		}
	}
	return nil
}

// OwnersAt is like [Ownership.OwnersOf], for an earlier time. A time in which an address had no owner belongs to the
// next one, so that a unit gets the alerts from before it was entered.
func (o *Ownership) OwnersAt(addr netip.Addr, at time.Time) []Owner {
	if o == nil || !addr.IsValid() {
		return nil
	}
	addr = addr.Unmap().WithZone("")
	for {
		owners, nextChange := o.findOwners(addr, at)
		switch {
		case owners != nil:
			return owners
		case nextChange.IsZero():
			return o.OwnersOf(addr)
		}
		at = nextChange
	}
}

// findOwners returns the owners of the most specific claim on addr at a time. If there are none, it returns when one
// of those claims changed next, or zero.
func (o *Ownership) findOwners(addr netip.Addr, at time.Time) (owners []Owner, nextChange time.Time) {
	isOwned := func(c claim) bool {
		h := o.claimsOverTime[c]
		if h == nil {
			return false
		}
		owners = h.Owners
		if i := slices.IndexFunc(h.Earlier, func(t tenure) bool { return at.Before(t.Until) }); i >= 0 {
			owners = h.Earlier[i].Owners
			nextChange = timeutil.Earlier(nextChange, h.Earlier[i].Until)
		}
		return owners != nil
	}
	if isOwned(claim{netip.PrefixFrom(addr, addr.BitLen()), true}) {
		return owners, nextChange
	}
	for _, bits := range slices.Backward(o.lengthsOverTime) {
		if isOwned(claim{Network: netip.PrefixFrom(addr, bits).Masked()}) {
			break
		}
	}
	return owners, nextChange
}

// BelongedToAny reports whether one of the owners had an address at a time.
func (o *Ownership) BelongedToAny(addr netip.Addr, at time.Time, owners []Owner) bool {
	return slices.ContainsFunc(o.OwnersAt(addr, at), func(owner Owner) bool { return slices.Contains(owners, owner) })
}

// HasChangedHands reports whether an address belonged to others at a time than it does now.
func (o *Ownership) HasChangedHands(addr netip.Addr, at time.Time) bool {
	earlier := o.OwnersAt(addr, at)
	return earlier != nil && !o.BelongsToAny(addr, earlier)
}

func (h *claimHistory) hasSameTenures(other *claimHistory) bool {
	return slices.EqualFunc(h.Earlier, other.Earlier, func(a, b tenure) bool {
		return a.Until.Equal(b.Until) && slices.Equal(a.Owners, b.Owners)
	})
}
