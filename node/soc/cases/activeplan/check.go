package activeplan

import (
	"fmt"
	"slices"
	"sync"

	"fengsui/node/soc/plan"
)

// shippedDigests returns the digests of the built-in plans of this and earlier releases.
var shippedDigests = sync.OnceValue(func() (list []string) {
	list = []string{ // digests of version 1 of the plans default, j1, j2 and l
		"1a47a5cf97860f5f143cea6930046ec39a8aac556c777b33bd3ceeedb9168cb8",
		"d79c728e387474b5397427749d2c501c7d4f01cd61d8f680b903068446738305",
		"a6615a33c576f412f2144429bbad288d7ec253e0f58fb987b48fea3534afd155",
		"36a55d4add857aae968b5378eed84fb3615d1950a64b0d321ef74b2c506f2ae9",
	}
	for _, id := range plan.Shipped() {
		for _, name := range append(plan.ListEarlierVersions(id), id) {
			if e, err := shippedEdition(name); err == nil {
				list = append(list, e.Digest)
			}
		}
	}
	return list
})

// Check validates the emergency plan that is attached to a case from a site below. It returns an error if that plan
// violates the constraints of the plan in force here, or of the plans of higher sites.
//
// While no plan has been issued to this site as a policy, the built-in plans of this and earlier releases are accepted
// even if they violate the constraints.
func (s *Service) Check(attached *Edition) error {
	current := s.InForce()
	if attached.Digest == current.Digest {
		return nil
	}
	for _, constraining := range append(slices.Clone(current.higherPlans), current) {
		err := attached.CheckAgainst(constraining.Plan)
		if err == nil {
			continue
		}
		noPlanIssued := current.Issuer == ""
		exempt := noPlanIssued && slices.Contains(shippedDigests(), attached.Digest)
		if !exempt {
			return fmt.Errorf("checked against %s: %w", constraining.ID, err)
		}
	}
	return nil
}
