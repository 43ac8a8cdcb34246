package blocking

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

func (s *Service) isInherited(o *orders.Order) bool {
	return !o.MayBeChangedBy(s.cfg.Site) || !s.cfg.Tree.Contains(s.cfg.Site, o.Site)
}

// mayChange reports whether this site may at least lift an order.
func (s *Service) mayChange(o *orders.Order) bool {
	return !s.isInherited(o) || s.cfg.Membership() == Departed
}

// selected holds the active orders that a [ChangeRequest] means.
type selected struct {
	target string
	id     string // of the one order that is meant, or ""
	// prefixes holds the target if it is an address, a network or a range.
	prefixes []netip.Prefix
	orders   []*orders.Order
	// wider holds the orders that also apply outside scope, which is the site that the request names.
	wider   []*orders.Order
	scope   orders.Scope
	notices []string // about the matching orders that are left alone
	// isLocal means that the request also concerns the orders that went straight to this site's devices and agents.
	isLocal bool

	// Only a lift by a site that has left the tree selects what was decided above.
	membership     Membership
	inherited      []*orders.Order
	inheritedLists []orders.InheritedList
}

// selectOrders finds the orders of a request. Without a site, it means those that were given at or for this site.
func (a *Account) selectOrders(r *ChangeRequest, membership Membership) (selected, error) {
	s := a.service
	code, isAlone := strings.CutSuffix(normalizeTarget(r.Site.String()), "!")
	site := identity.Site(code)
	if site == allSites {
		site = s.cfg.Site
	}
	found := selected{target: normalizeTarget(r.Target), isLocal: site == "" || site == s.cfg.Site, membership: membership}
	found.prefixes = parseNamedPart(r.Target)
	found.scope = orders.Scope{Site: site, Subtree: !isAlone}
	if found.target == "" {
		return found, badRequestf("name an order, an address or a host")
	}
	candidates := a.index.All
	if r.Order != "" {
		candidates, found.id, found.isLocal = a.index.FindByID(r.Order), r.Order, false
	}
	for _, o := range candidates {
		isInScope := len(a.ListSites(o)) > 0 && (site == "" || o.AppliesAt(s.cfg.Tree, site))
		if !o.IsActive(a.now) || cmp.Or(r.Action, o.Action) != o.Action || !isInScope || !a.isNamed(o, &found) {
			continue
		}
		a.addSelected(&found, o)
	}
	if len(found.orders)+len(found.inherited)+len(found.notices) == 0 && IsHostID(found.target) {
		host, err := s.FindHost(found.target, site)
		if err != nil {
			return found, err
		}
		r.Target, r.Site = host.Target, host.Site
		return a.selectOrders(r, membership)
	}
	if membership == Departed && r.Order == "" && cmp.Or(r.Action, blockstate.Block) == blockstate.Block {
		found.inheritedLists = s.findInheritedLists(&found)
	}
	hasTarget := func(e blockstate.Effect) bool { return e.Target == found.target }
	if !found.isLocal && r.Order == "" && slices.ContainsFunc(a.listUnordered(site), hasTarget) {
		found.notices = append(found.notices, fmt.Sprintf("%s gave this order straight to a device or an agent: ask there", site))
	}
	for _, o := range found.orders {
		if o.Action == blockstate.Isolate && o.Site != found.orders[0].Site {
			return found, badRequestf("%s means other hosts at %s and at %s: name one with --site", found.target, found.orders[0].Site, o.Site)
		}
	}
	return found, nil
}

func (a *Account) addSelected(found *selected, o *orders.Order) {
	site := found.scope.Site
	switch notice := a.service.explainUnchanged(o, site, cmp.Or(found.id, found.target)); {
	case found.membership == Departed && a.service.isInherited(o) && (site == "" || a.sites[site] != nil):
		found.inherited = append(found.inherited, o)
	case notice != "":
		found.notices = append(found.notices, notice)
	case site == "", site == o.Site && (found.scope.Subtree || len(a.ListSites(o)) == 1):
		found.orders = append(found.orders, o)
	case a.sites[site] != nil:
		found.wider = append(found.wider, o)
	default:
		found.notices = append(found.notices, fmt.Sprintf("%.32q is neither this site nor a site below it", site))
	}
}

// explainUnchanged returns why a request for a site, which may be "", leaves a matching order alone, or else "".
func (s *Service) explainUnchanged(o *orders.Order, site identity.Site, target string) string {
	switch {
	case s.isInherited(o):
		return fmt.Sprintf("order %s was given at %s: ask there", o.ID, o.Owner)
	case site == "" && o.ID != target && o.Owner != s.cfg.Site && o.Site != s.cfg.Site:
		return fmt.Sprintf("order %s was given at %s: to change it, name it by its id", o.ID, o.Owner)
	}
	return ""
}

func (found *selected) explainNone() error {
	if len(found.notices) > 0 {
		hint := ""
		if found.membership == Silent {
			hint = "if this site has left the tree for good, add --left-tree to lift what it has inherited"
		}
		return api.Problemf(api.CodeRefused, hint, "%v", found.notices[0])
	}
	return api.Problemf(api.CodeNotFound, "fengsui enforce list shows the orders", "there is no active order on %.64q", found.target)
}

// Extend moves the end of the selected orders. An order that went straight to a device is followed by a standing one.
func (s *Service) Extend(ctx context.Context, by blockstate.Person, r ChangeRequest) (OrderResult, error) {
	until, err := computeEnd(r.Duration)
	if err != nil {
		return OrderResult{}, err
	}
	a, err := s.ReadAccount()
	if err != nil {
		return OrderResult{}, err
	}
	found, err := a.selectOrders(&r, Connected)
	if err != nil {
		return OrderResult{}, err
	}
	s.spareAgentOrders(ctx, &found, r.Duration)
	for _, o := range found.wider {
		found.notices = append(found.notices,
			fmt.Sprintf("order %s is for %s and all sites below it, and can only be extended as a whole", o.ID, o.Site))
	}
	isDirect := func(o *orders.Order) bool { return o.Device != "" && o.Agent() == "" }
	standing := slices.DeleteFunc(slices.Clone(found.orders), isDirect)
	if len(standing) == 0 {
		return s.extendDirect(ctx, by, &r, a, &found)
	}
	found.orders = standing
	shorter := slices.DeleteFunc(slices.Clone(found.orders), func(o *orders.Order) bool { return !o.Until.Before(until) })
	if len(shorter) == 0 {
		return OrderResult{}, api.Problemf(api.CodeBadRequest, "the duration counts from now; to end it sooner, lift it",
			"order %s already lasts that long", found.orders[0].ID)
	}
	if err := s.separateParts(ctx, by, &found, shorter); err != nil {
		return OrderResult{}, err
	}
	extended, err := s.commit(ctx, orders.Change{Verb: orders.Extend, By: by, Until: until, Reason: r.Reason}, shorter)
	if err != nil {
		return OrderResult{}, err
	}
	return s.describeResult(extended, found.notices)
}

// extendDirect gives an order for the whole site, because a device's own order was approved only for its duration.
func (s *Service) extendDirect(
	ctx context.Context, by blockstate.Person, r *ChangeRequest, a *Account, found *selected,
) (OrderResult, error) {
	const defaultReason = "延长" // "extended"
	request := OrderRequest{Duration: r.Duration, Reason: cmp.Or(r.Reason, defaultReason), Confirm: true}
	if len(found.orders) > 0 {
		o := found.orders[0]
		if slices.ContainsFunc(found.orders, s.needsOwnExtension) {
			return s.extendOnDevices(ctx, by, &request, found.orders)
		}
		request.Action, request.Target = o.Action, o.Target
		request.Sites = []string{o.Site.String() + "!"}
		return s.Give(ctx, by, request)
	}
	for _, e := range a.listUnordered(s.cfg.Site) {
		if found.isLocal && e.Target == found.target && cmp.Or(r.Action, e.Action) == e.Action {
			request.Action, request.Target = e.Action, e.Target
			request.Sites = []string{s.cfg.Site.String() + "!"}
			return s.Give(ctx, by, request)
		}
	}
	return OrderResult{}, found.explainNone()
}

// Lift ends the selected orders. For an address or a host, it also ends the orders that this site's devices and agents
// got directly. An order for a wider scope ends only at the named site. No limit keeps it from doing so.
func (s *Service) Lift(ctx context.Context, by blockstate.Person, r ChangeRequest) (OrderResult, error) {
	a, err := s.ReadAccount()
	if err != nil {
		return OrderResult{}, err
	}
	membership, err := s.findMembership(&r)
	if err != nil {
		return OrderResult{}, err
	}
	found, err := a.selectOrders(&r, membership)
	if err != nil {
		return OrderResult{}, err
	}
	s.spareAgentOrders(ctx, &found, 0)
	change := orders.Change{Verb: orders.Lift, By: by, Reason: r.Reason}
	reduced, err := s.removeParts(ctx, change, &found)
	if err == nil {
		err = s.separateParts(ctx, by, &found, found.wider)
	}
	if err != nil {
		return OrderResult{}, err
	}
	lifted, err := s.commit(ctx, change, found.orders)
	if err != nil {
		return OrderResult{}, err
	}
	narrowed, err := s.commit(ctx, orders.Change{Verb: orders.Exclude, By: by, Reason: r.Reason, Excluded: found.scope}, found.wider)
	if err != nil {
		return OrderResult{}, err
	}
	inherited, err := s.liftInherited(ctx, change, &found)
	if err != nil {
		return OrderResult{}, err
	}
	lifted = slices.Concat(lifted, reduced, narrowed, inherited)
	var direct []blockstate.Effect
	if found.isLocal {
		var notices []string
		direct, notices, err = s.cfg.LiftDirect(ctx, r.Action, found.target, change)
		found.notices = slices.Concat(found.notices, notices, s.nameCoveringLists(&found))
	}
	switch {
	case err != nil:
		return OrderResult{}, err
	case len(lifted)+len(direct)+len(found.inheritedLists) == 0:
		return OrderResult{}, found.explainNone()
	}
	result, err := s.describeResult(lifted, found.notices)
	for _, e := range direct {
		if slices.ContainsFunc(lifted, func(o *orders.Order) bool { return o.Device != "" && o.Action == e.Action }) {
			continue
		}
		status := a.describeUnordered(e)
		status.State, status.Lifted, status.MayChange = orders.Lifted, a.now, false
		status.Sites, status.Effects = orders.Tally{}, []blockstate.Effect{}
		status.Outcome = blockstate.Outcome{State: blockstate.OutcomeEnded}
		result.Orders = append(result.Orders, status)
	}
	return result, err
}

// nameCoveringLists returns a notice for each block list that keeps an address blocked at this site.
func (s *Service) nameCoveringLists(found *selected) (notices []string) {
	for _, list := range s.lists.Selection().FindLists(netrange.ParseUnmapped(found.target).Addr()) {
		isLifted := func(l orders.InheritedList) bool { return l.Issuer.String() == list.Issuer && l.Name == list.Name }
		if !slices.ContainsFunc(found.inheritedLists, isLifted) {
			notices = append(notices, fmt.Sprintf("%s stays blocked by the block list %s of %s", found.target, list.Name, list.Issuer))
		}
	}
	return notices
}
