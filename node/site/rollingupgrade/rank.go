package rollingupgrade

import (
	"cmp"
	"slices"

	"fengsui/gmcrypto/identity"
)

// selectOrder returns the order that applies, given at most one per issuer, or nil if there is none. That is the order
// of the highest site, unless a lower site issued its own while knowing of it. The result's outranked field is set to
// the highest ID among the lower sites' orders that it overrides.
func selectOrder(orders []*StoredOrder) (selected *StoredOrder) {
	// A higher site has a shorter prefix, so it sorts first.
	slices.SortFunc(orders, func(a, b *StoredOrder) int {
		return cmp.Compare(len(identity.Site(a.Issuer).Prefix()), len(identity.Site(b.Issuer).Prefix()))
	})
	for _, o := range orders {
		if selected == nil || o.supersedes(selected) {
			selected = o
		} else {
			selected.maxOverriddenID = max(selected.maxOverriddenID, o.ID)
		}
	}
	return selected
}

// supersedes reports whether o was issued after the order of a higher site. Earlier releases do not record which orders
// they knew, so the date of their order is used, capped at the time it was received.
func (o *StoredOrder) supersedes(higher *StoredOrder) bool {
	if o.knownHigherOrders != nil {
		id, known := o.knownHigherOrders[higher.Issuer]
		return known && id == higher.ID
	}
	// An issuer raises its order's ID above those that it knows, so the very next ID shows that it knew of higher.
	if o.ID == higher.ID+1 {
		return true
	}
	issuedAt := o.ID
	if o.received != 0 {
		issuedAt = min(issuedAt, o.received)
	}
	return issuedAt > higher.ID
}

// orderDocument is an order as it is issued.
type orderDocument struct {
	Order
	After map[string]int64 `json:"after"` // the orders of higher sites that the issuer knew, by issuer
}
