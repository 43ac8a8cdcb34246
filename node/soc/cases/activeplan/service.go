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

// Service holds a site's emergency plan, which defines how cases are handled, and its calendar of holidays. Each has a
// local default. A policy issued by this site or by a site above overrides that default.
//
// A plan may be based on other plans. It is therefore held as an Edition, which is the plan together with the texts of
// those plans. Built-in plans are also called shipped plans.
type Service struct {
	configuredPlan  func() *Edition
	issuedPlan      atomic.Pointer[Edition]
	builtinCalendar *plan.Calendar
	issuedCalendar  atomic.Pointer[plan.Calendar]
}

// builtinPlans has a loader for each built-in plan, which parses it on first use. An edition never changes, so the
// nodes of one process share it.
var builtinPlans = sync.OnceValue(func() map[string]func() *Edition {
	loaders := map[string]func() *Edition{}
	for _, name := range plan.Shipped() {
		loaders[name] = sync.OnceValue(func() *Edition {
			e, _ := shippedEdition(name) // a test verifies that every built-in plan parses
			return e
		})
	}
	return loaders
})

// Open returns a Service with the given configured plan. name is either a built-in plan ("" for the default one) or the
// path of a file.
func Open(name string) (*Service, error) {
	holidays, err := plan.Holidays()
	if err != nil {
		return nil, err
	}
	s := &Service{builtinCalendar: holidays}
	name = cmp.Or(name, "default")
	if load, ok := builtinPlans()[name]; ok {
		s.configuredPlan = load
		return s, nil
	}
	if e, err := shippedEdition(name); err == nil { // a name with a version
		s.configuredPlan = func() *Edition { return e }
		return s, nil
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("read the plan, which is none of %v: %w", plan.Shipped(), err)
	}
	e, err := readEdition(name, text, shippedBase)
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

// Plans returns the policy.Builder that parses and activates the policies that contain a plan (policy.KindPlan).
func (s *Service) Plans() policy.Builder {
	return nearestIssuerBuilder[Edition]{inForce: &s.issuedPlan, read: readIssued}
}

// Calendars returns the policy.Builder that parses and activates the policies that contain a calendar
// (policy.KindCalendar).
func (s *Service) Calendars() policy.Builder {
	read := func(d policy.Document, earlier []*plan.Calendar) (*plan.Calendar, error) {
		issued, err := plan.ReadCalendar(d.Name, bytes.NewReader(d.Body))
		if err != nil {
			return nil, err
		}
		// Next year's calendar must not take away this year's.
		if len(earlier) > 0 {
			return earlier[len(earlier)-1].Extend(issued), nil
		}
		return s.builtinCalendar.Extend(issued), nil
	}
	return nearestIssuerBuilder[plan.Calendar]{inForce: &s.issuedCalendar, read: read}
}

// readIssued parses a plan that was issued as a policy. accepted lists the plans accepted so far, starting with the
// issuer highest in the tree of sites. The new plan may be based on one of those plans or on a built-in plan. It must
// respect the constraints of every accepted plan from another issuer.
func readIssued(d policy.Document, accepted []*Edition) (*Edition, error) {
	e, err := readEdition(d.Name, d.Body, func(id string) (*Edition, error) {
		for _, earlier := range slices.Backward(accepted) {
			if earlier.ID == id || earlier.VersionedName() == id {
				return earlier, nil
			}
		}
		return shippedBase(id)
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

// nearestIssuerBuilder activates the policy whose issuer is nearest to this site, that is, lowest in the tree of sites.
// Among several policies from one issuer, the last by name wins. read parses one policy, given the values accepted
// before it. The winning value is stored in inForce.
type nearestIssuerBuilder[T any] struct {
	inForce *atomic.Pointer[T]
	read    func(d policy.Document, above []*T) (*T, error)
}

// Build implements policy.Builder. Its first result is a function that activates the last accepted policy, and returns
// the number of accepted policies. If none was accepted, that function stores nil, so that the local default applies.
// The second result gives the reason for each refused policy.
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
		// Ignore a policy that has only blank lines and comments.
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
