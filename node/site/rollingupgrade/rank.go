package rollingupgrade

import (
	"cmp"
	"slices"

	"fengsui/gmcrypto/identity"
)

// selectOrder returns the order (an instruction to upgrade) that applies, or nil if there is none. orders holds at most
// one order per issuing site.
//
// The order of the highest site applies, unless a lower site issued its own order while knowing of the higher one. In
// the result, maxOverriddenID is set to the highest ID among the lower sites' orders that it overrides.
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

// supersedes reports whether the issuer of o already knew of higher, the order of a higher site.
//
// o.knownHigherOrders lists the orders that the issuer knew. It is nil for an order from an earlier release, and the
// IDs are then compared instead, because an order's ID is its time of issue in Unix nanoseconds.
func (o *StoredOrder) supersedes(higher *StoredOrder) bool {
	if o.knownHigherOrders != nil {
		id, known := o.knownHigherOrders[higher.Issuer]
		return known && id == higher.ID
	}
	// An issuer raises its order's ID above the IDs of all orders that it knows. An ID exactly one above higher's
	// therefore shows that the issuer knew of higher.
	if o.ID == higher.ID+1 {
		return true
	}
	// The issuer's clock may be ahead, but an order cannot have been issued after this site received it.
	issuedAt := o.ID
	if o.received != 0 {
		issuedAt = min(issuedAt, o.received)
	}
	return issuedAt > higher.ID
}

// orderDocument is the JSON form in which an order is issued.
type orderDocument struct {
	Order
	After map[string]int64 `json:"after"` // the orders of higher sites that the issuer knew, by issuer
}
