package activeplan

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"fengsui/gmcrypto/identity"
	"fengsui/node/site/policy"
	"fengsui/node/soc/plan"
)

// Service holds the emergency plan and the calendar of a site. Each has a local default, which a policy issued by this
// site or a site above overrides. A plan is held as an Edition: the plan together with the texts of the plans that it
// is based on.
type Service struct {
	configuredPlan  func() *Edition
	issuedPlan      atomic.Pointer[Edition]
	builtinCalendar *plan.Calendar
	issuedCalendar  atomic.Pointer[plan.Calendar]
}

// Open returns a Service with the given configured plan. name is either a built-in plan ("" for the default one) or the
// path of a file.
func Open(name string) (*Service, error) {
	holidays, err := plan.Holidays()
	if err != nil {
		return nil, err
	}
	s := &Service{builtinCalendar: holidays}
	name = cmp.Or(name, "default")
	if slices.Contains(plan.Shipped(), name) {
		s.configuredPlan = sync.OnceValue(func() *Edition {
			e, _ := shippedEdition(name) // a test verifies that every built-in plan parses
			return e
		})
		return s, nil
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("read the plan, which is none of %v: %w", plan.Shipped(), err)
	}
	e, err := readEdition(name, text, shippedEdition)
	s.configuredPlan = func() *Edition { return e }
	return s, err
}

// InForce returns the plan under which new cases are opened.
func (s *Service) InForce() *Edition {
	if e := s.issuedPlan.Load(); e != nil {
		return e
	}
	return s.configuredPlan()
}

// Calendar returns the calendar by which the deadlines of all cases are computed.
func (s *Service) Calendar() *plan.Calendar {
	return cmp.Or(s.issuedCalendar.Load(), s.builtinCalendar)
}

// Plans returns the builder for policies of kind policy.KindPlan.
func (s *Service) Plans() policy.Builder {
	return nearestIssuerBuilder[Edition]{inForce: &s.issuedPlan, read: readIssued}
}

// Calendars returns the builder for policies of kind policy.KindCalendar.
func (s *Service) Calendars() policy.Builder {
	read := func(d policy.Document, _ []*plan.Calendar) (*plan.Calendar, error) {
		return plan.ReadCalendar(d.Name, bytes.NewReader(d.Body))
	}
	return nearestIssuerBuilder[plan.Calendar]{inForce: &s.issuedCalendar, read: read}
}

// readIssued parses a plan that was issued as a policy. above lists the plans accepted so far, highest issuer first.
// The new plan may be based on one of those plans or on a built-in plan. It must respect the constraints of each plan
// in above that has a different issuer.
func readIssued(d policy.Document, accepted []*Edition) (*Edition, error) {
	e, err := readEdition(d.Name, d.Body, func(id string) (*Edition, error) {
		for _, earlier := range slices.Backward(accepted) {
			if earlier.ID == id {
				return earlier, nil
			}
		}
		return shippedEdition(id)
	})
	if err != nil {
		return nil, err
	}
	e.Issuer = d.Issuer
	e.key = d.Key
	e.policyVersion = d.Version
	e.higherPlans = accepted
	for _, earlier := range accepted {
		if err := e.CheckAgainst(earlier.Plan); err != nil && earlier.Issuer != d.Issuer {
			return nil, fmt.Errorf("the plan of %s does not allow it: %w", earlier.Issuer, err)
		}
	}
	return e, nil
}

// nearestIssuerBuilder activates the policy of the issuer that is lowest in the tree. Among several from one issuer,
// the last by name wins.
type nearestIssuerBuilder[T any] struct {
	inForce *atomic.Pointer[T]
	read    func(d policy.Document, above []*T) (*T, error)
}

// Build implements policy.Builder. Its first result is a function that activates the last policy that parsed, and
// returns the number of policies that parsed. Its second result gives the reason for each refused policy.
func (n nearestIssuerBuilder[T]) Build(
	docs []policy.Document,
) (func(context.Context) (int, error), map[policy.Key]string) {
	var accepted []*T
	var nearest *T
	refused := map[policy.Key]string{}
	// Read the policies from the top of the tree down. A shorter code prefix means a higher issuer.
	for _, d := range slices.SortedFunc(slices.Values(docs), func(a, b policy.Document) int {
		return cmp.Or(cmp.Compare(len(identity.Site(a.Issuer).Prefix()), len(identity.Site(b.Issuer).Prefix())),
			cmp.Compare(a.Name, b.Name))
	}) {
		if policy.Empty(d.Body) {
			continue
		}
		if v, err := n.read(d, accepted); err != nil {
			refused[d.Key] = err.Error()
		} else {
			accepted = append(accepted, v)
			nearest = v
		}
	}
	return func(context.Context) (int, error) {
		n.inForce.Store(nearest)
		return len(accepted), nil
	}, refused
}
