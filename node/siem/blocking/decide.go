package blocking

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/table/outline"
	"fengsui/analyze/hostmap"
	"fengsui/cascade/issue"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/sitehealth"
)

const (
	maxOrderDays = 1100
	allSites     = "all"
)

// OrderRequest gives an order.
type OrderRequest struct {
	Action blockstate.Action `json:"action" enum:"block,isolate"`
	Target string            `json:"target,omitempty" format:"host" minLength:"1" maxLength:"256" doc:"an address, a network or a range; for an isolation an address or a host's name"` //nolint:lll // A struct tag cannot be wrapped.
	// A block takes Target, Targets and Files together.
	Targets []string         `json:"targets,omitempty" maxItems:"20000" doc:"of a block: more addresses, networks and ranges"`
	Files   []api.PolicyFile `json:"files,omitempty" maxItems:"20" doc:"of a block: lists and tables, as for a block list"`
	Columns outline.Mapping  `json:"columns,omitempty" doc:"of a table: heading to field"`
	// An isolation has one site, without those below it.
	Sites    []string      `json:"sites,omitempty" maxItems:"500" doc:"CODE with the sites below, CODE! alone, or all; default: this site, or that of the host"` //nolint:lll // A struct tag cannot be wrapped.
	Tiers    []string      `json:"tiers,omitempty" maxItems:"3" doc:"only the present sites of these tiers: province, city or county"`
	Duration time.Duration `json:"for_ns,omitempty"`
	Until    time.Time     `json:"until,omitzero" doc:"instead of for_ns"`
	Reason   string        `json:"reason,omitempty" minLength:"1" maxLength:"500" doc:"needed unless dry is set"`
	Confirm  bool          `json:"confirm,omitempty" doc:"without it, a relay or a block of a site's own address is a conflict"`
	DryRun   bool          `json:"dry,omitempty" doc:"store nothing, and answer with the preview"`

	Cause string `json:"-"` // see orders.Terms
}

// ChangeRequest extends or lifts the active orders that it selects.
type ChangeRequest struct {
	Target   string            `json:"target" format:"host" minLength:"1" maxLength:"256" doc:"an order's id, an address, a network, a range, or a host's name"` //nolint:lll // A struct tag cannot be wrapped.
	Site     identity.Site     `json:"site,omitempty" maxLength:"32" doc:"only the orders for this site; a wider one is lifted for it alone"`
	Action   blockstate.Action `json:"action,omitempty" enum:"block,isolate,suppress"`
	Duration time.Duration     `json:"for_ns,omitempty" doc:"to extend: the time from now to the new end"`
	Reason   string            `json:"reason,omitempty" maxLength:"500"`

	Order       string `json:"order,omitempty" maxLength:"64" doc:"only the order with this id, of which target names a part"`
	HasLeftTree bool   `json:"left_tree,omitempty" doc:"to lift what was decided above, while the link to the parent is down"`
}

// OrderResult holds the orders that a request has given or changed.
type OrderResult struct {
	Orders  []orders.Status `json:"orders"`
	Notices []string        `json:"notices,omitempty" doc:"where it takes effect late or never, and why"`
	Refused []string        `json:"refused,omitempty" doc:"the entries that are left out, each with its position and the reason"`
	Preview *Preview        `json:"preview,omitempty" doc:"of a dry run, which has no orders"`
}

// Preview says what an order would do.
type Preview struct {
	Targets []string      `json:"targets" doc:"the addresses and networks that were understood"`
	Until   time.Time     `json:"until"`
	Sites   []SitePreview `json:"sites"`

	Ends map[string]time.Time `json:"ends,omitempty" doc:"by target: the end that its row gives in place of until"`
}

// SitePreview says what one site would make of an order.
type SitePreview struct {
	Site    identity.Site `json:"site"`
	IsBelow bool          `json:"below,omitempty" doc:"it is not the site that answers"`
	Takes   int           `json:"takes" doc:"how many of the targets it would block"`
	Notices []string      `json:"notices,omitempty" doc:"why it would block late, or not all"`
}

func badRequestf(format string, args ...any) error {
	return api.Problemf(api.CodeBadRequest, "", format, args...)
}

// CheckDuration returns an error if no order can last that long.
func CheckDuration(duration time.Duration) error {
	_, err := computeEnd(duration)
	return err
}

func computeEnd(duration time.Duration) (time.Time, error) {
	if duration < time.Second || duration > maxOrderDays*24*time.Hour {
		return time.Time{}, api.Problemf(api.CodeBadRequest, "to block for good, issue a block list",
			"an order lasts from one second to %d days", maxOrderDays)
	}
	return time.Now().Add(duration).UTC().Round(time.Second), nil
}

// parseScope returns an order of which only the scope is set.
func (a *Account) parseScope(text string) (orders.Order, error) {
	code, isAlone := strings.CutSuffix(normalizeTarget(text), "!")
	site := identity.Site(code)
	if code == allSites {
		site = a.service.cfg.Site
	}
	if a.sites[site] == nil {
		return orders.Order{}, api.Problemf(api.CodeNotFound, "fengsui topology show lists them",
			"%.32q is neither this site nor a site below it", text)
	}
	return orders.Order{Site: site, Subtree: !isAlone}, nil
}

// computeEnd returns the end that a request gives, as a time or as a duration.
func (r *OrderRequest) computeEnd() (time.Time, error) {
	switch {
	case r.Until.IsZero():
		return computeEnd(r.Duration)
	case r.Duration != 0:
		return time.Time{}, badRequestf("give an order a duration or an end, not both")
	case !r.Until.After(time.Now()):
		return time.Time{}, badRequestf("the end %s has passed", beijing.Stamp(r.Until))
	}
	return r.Until.UTC().Round(time.Second), CheckDuration(time.Until(r.Until))
}

// parseIsolation returns the terms of a request to isolate a host.
func parseIsolation(r *OrderRequest) (orders.Terms, error) {
	terms := orders.Terms{Action: r.Action, Target: normalizeTarget(r.Target), Confirmed: true}
	switch {
	case len(r.Sites) > 1 || slices.Contains(r.Sites, allSites) || len(r.Tiers) > 0:
		return terms, badRequestf("a host belongs to one site: name only that one")
	case len(r.Targets)+len(r.Files) > 0:
		return terms, badRequestf("an order isolates one host")
	case terms.Address().IsValid():
		return terms, nil
	}
	terms.Target = hostmap.FullName(terms.Target)
	// A number is more likely a mistyped address than a name.
	if strings.Trim(terms.Target, "0123456789-") == "" {
		return terms, badRequestf("%.64q is neither an address nor the name of a host", r.Target)
	}
	return terms, nil
}

// Give stores an order for each scope of the request, or none if one of them is refused. An entry of a block that is
// refused is left out, unless it is the last. An order that this site has already given is extended instead.
func (s *Service) Give(ctx context.Context, by blockstate.Person, r OrderRequest) (OrderResult, error) {
	until, err := r.computeEnd()
	if err != nil {
		return OrderResult{}, err
	}
	if strings.TrimSpace(r.Reason) == "" && !r.DryRun {
		return OrderResult{}, badRequestf("an order needs a reason")
	}
	if err := s.directToHost(&r); err != nil {
		return OrderResult{}, err
	}
	admission, err := s.BeginAdmission(ctx)
	if err != nil {
		return OrderResult{}, err
	}
	defer admission.Close()
	drafts, read, err := admission.account.draftOrders(&r, until)
	if err != nil {
		return OrderResult{}, err
	}
	if r.DryRun {
		preview, err := admission.previewOrders(drafts, until)
		return OrderResult{Orders: []orders.Status{}, Notices: read.notices, Refused: read.refused, Preview: preview}, err
	}
	var added, shorter, sufficient []*orders.Order
	notices := read.notices
	for _, draft := range drafts {
		switch same := admission.account.findSame(draft); {
		case same == nil:
			added = append(added, draft)
		case same.Until.Before(draft.Until):
			longer := *same
			longer.Until = draft.Until
			shorter = append(shorter, &longer)
		default:
			sufficient = append(sufficient, same)
			notices = append(notices, fmt.Sprintf("order %s already lasts that long", same.ID))
		}
	}
	fits, err := admission.admitAll(added)
	if err != nil {
		return OrderResult{}, err
	}
	var all []fit
	for _, site := range slices.Sorted(maps.Keys(fits)) {
		all = append(all, fits[site])
		notices = append(notices, fits[site].notices...)
	}
	if err := explainFull(all); err != nil {
		return OrderResult{}, api.Problemf(api.CodeRefused, "", "%v", err)
	}
	change := orders.Change{Verb: orders.Give, By: by, Reason: strings.TrimSpace(r.Reason)}
	added, err = s.commit(ctx, change, added)
	if err != nil {
		return OrderResult{}, err
	}
	change.Verb = orders.Extend
	extended, err := s.commit(ctx, change, shorter)
	if err != nil {
		return OrderResult{}, err
	}
	result, err := s.describeResult(slices.Concat(added, extended, sufficient), notices)
	result.Refused = read.refused
	return result, err
}

// previewOrders says what each site would make of the orders of one request.
func (ad *Admission) previewOrders(drafts []*orders.Order, until time.Time) (*Preview, error) {
	fits, err := ad.admitAll(drafts)
	if err != nil {
		return nil, err
	}
	a, s := ad.account, ad.account.service
	preview := &Preview{Until: until, Sites: []SitePreview{}, Ends: map[string]time.Time{}}
	for _, o := range drafts {
		if o.Site != drafts[0].Site || o.Subtree != drafts[0].Subtree {
			continue
		}
		for _, target := range o.Targets() {
			preview.Targets = append(preview.Targets, target)
			if !o.Until.Equal(until) {
				preview.Ends[target] = o.Until
			}
		}
	}
	for _, code := range slices.Sorted(maps.Keys(fits)) {
		site := *a.sites[code]
		at := SitePreview{Site: code, IsBelow: code != s.cfg.Site, Takes: fits[code].takes, Notices: fits[code].notices}
		// A site reports its capacity sooner than its health.
		hasNoMethod := site.Health.Enforcement == sitehealth.EnforcementOff && !site.Limits.DeclinesBlocking &&
			s.findBlockReport(code, siteReport).Capacity.Limit == 0
		if code == s.cfg.Site {
			hasNoMethod, site.Limits.DeclinesBlocking = s.Method() == Unset, s.Method() == None
		}
		notice := site.DescribeBlockDelivery()
		if hasNoMethod && drafts[0].Action == blockstate.Block {
			at.Takes, notice = 0, fmt.Sprintf("%s has no way of blocking yet, and blocks this once it has one", code)
		}
		if site.Limits.DeclinesBlocking || site.Limits.OneWay {
			at.Takes = 0
		}
		if notice != "" {
			at.Notices = append(at.Notices, notice)
		}
		preview.Sites = append(preview.Sites, at)
	}
	return preview, nil
}

func (s *Service) commit(ctx context.Context, change orders.Change, list []*orders.Order) ([]*orders.Order, error) {
	changed, err := s.cfg.Orders.Commit(ctx, change, list...)
	if errors.Is(err, orders.ErrTooManyChanges) {
		err = api.Problemf(api.CodeRefused, "", "%v", err)
	}
	return changed, err
}

// listScopes returns the scopes of a request, as orders of which nothing else is set.
func (a *Account) listScopes(r *OrderRequest) (scopes []orders.Order, err error) {
	texts := r.Sites
	switch {
	case len(texts) > 0:
	case len(r.Tiers) > 0:
		texts = []string{allSites}
	default:
		texts = []string{a.service.cfg.Site.String() + "!"}
	}
	tierNames := []string{"province", "city", "county"}
	for _, tier := range r.Tiers {
		if !slices.Contains(tierNames, tier) {
			return nil, badRequestf("%.32q is no tier: choose province, city or county", tier)
		}
	}
	add := func(o orders.Order) {
		if !slices.ContainsFunc(scopes, func(s orders.Order) bool { return s.Site == o.Site && s.Subtree == o.Subtree }) {
			scopes = append(scopes, o)
		}
	}
	for _, text := range texts {
		o, err := a.parseScope(text)
		if err != nil {
			return nil, err
		}
		o.Subtree = o.Subtree && r.Action == blockstate.Block
		if len(r.Tiers) == 0 {
			add(o)
			continue
		}
		for _, site := range a.ListSites(&o) {
			if slices.Contains(r.Tiers, tierNames[max(issue.Tier(site), 1)-1]) {
				add(orders.Order{Site: site})
			}
		}
	}
	if len(scopes) == 0 {
		return nil, api.Problemf(api.CodeNotFound, "fengsui topology show lists them", "none of these sites is of that tier")
	}
	return scopes, nil
}

// draftOrders returns the orders that a request asks for, and what became of its entries.
func (a *Account) draftOrders(r *OrderRequest, until time.Time) (drafts []*orders.Order, read *entries, err error) {
	terms := orders.Terms{Action: r.Action, Confirmed: r.Confirm, Cause: r.Cause}
	switch r.Action {
	case blockstate.Block:
		read, err = readEntries(r)
	case blockstate.Isolate:
		read = &entries{}
		terms, err = parseIsolation(r)
	default:
		err = badRequestf("an order either blocks or isolates")
	}
	if err != nil {
		return nil, nil, err
	}
	scopes, err := a.listScopes(r)
	if err != nil {
		return nil, nil, err
	}
	targets := []timedTarget{{terms.Target, until}}
	if r.Action == blockstate.Block {
		for _, scope := range scopes {
			protection, err := a.service.ReadProtection(scope.Site)
			if err != nil {
				return nil, nil, err
			}
			read.refuseProtected(&protection, r.Confirm)
		}
		if targets, err = read.listTargets(until); err != nil {
			return nil, nil, err
		}
	}
	for _, scope := range scopes {
		for _, t := range targets {
			terms.Target = t.target
			drafts = append(drafts, &orders.Order{
				ID: orders.NewID(), Terms: terms, Site: scope.Site, Subtree: scope.Subtree, At: time.Now(), Until: t.until,
			})
		}
	}
	if len(scopes) == 1 || len(r.Tiers) == 0 {
		for _, o := range drafts {
			err = cmp.Or(err, a.checkMethod(o))
		}
	}
	if r.Action == blockstate.Isolate {
		err = cmp.Or(err, a.checkHost(drafts[0], r.Confirm))
	}
	return drafts, read, err
}

// checkMethod refuses an order for this site alone if nothing here would carry it out.
func (a *Account) checkMethod(o *orders.Order) error {
	const hint = "choose a method with fengsui enforce method, or name sites below with --site"
	switch method := a.service.Method(); {
	case o.Site != a.service.cfg.Site || len(a.ListSites(o)) > 1:
		return nil
	case method == None:
		return api.Problemf(api.CodeBadRequest, hint, "this site has chosen not to block")
	case method == Unset && o.Action == blockstate.Block: // an agent can isolate without a method
		return api.Problemf(api.CodeBadRequest, hint, "nobody has chosen how this site blocks")
	}
	return nil
}

func (a *Account) checkHost(o *orders.Order, isConfirmed bool) error {
	s := a.service
	addresses := []string{o.Target}
	if !o.Address().IsValid() {
		if o.Site != s.cfg.Site {
			return nil // only the host's own site knows its address
		}
		if identifyHost(s.cfg.Hosts(), o).Ambiguity == hostmap.SharedName {
			return badRequestf("several machines may be called %s: give the address", o.Target)
		}
		addresses = s.listAddresses(o)
	}
	protection, err := s.ReadProtection(o.Site)
	for _, address := range addresses {
		err = cmp.Or(err, protection.CheckIsolation(netrange.ParseUnmapped(address), isConfirmed))
	}
	return err
}

// findSame returns this site's active order with the terms and the scope of a draft, or nil.
func (a *Account) findSame(draft *orders.Order) *orders.Order {
	for _, o := range a.listActive(draft.Action, draft.Site, draft.Targets()[0]) {
		isSame := o.Terms == draft.Terms && o.Site == draft.Site && o.Subtree == draft.Subtree && o.Owner == a.service.cfg.Site
		// An isolation's address may belong to another host by now.
		hasMoved := o.Address().IsValid() && !slices.Contains(a.service.listAddresses(o), o.Target)
		isWhole := len(o.Excluded) == 0 && slices.Equal(o.Prefixes(), draft.Prefixes())
		if isSame && !hasMoved && isWhole && o.CanBeExtended() {
			return o
		}
	}
	return nil
}

func (s *Service) describeResult(list []*orders.Order, notices []string) (OrderResult, error) {
	a, err := s.ReadAccount()
	if err != nil {
		return OrderResult{}, err
	}
	result := OrderResult{Orders: []orders.Status{}, Notices: notices}
	for _, o := range list {
		result.Orders = append(result.Orders, a.Describe(o))
		for _, site := range a.ListSites(o) {
			notice := a.sites[site].DescribeDelivery()
			if o.IsActive(a.now) && o.Action != orders.Suppress && o.Device == "" {
				notice = a.sites[site].DescribeBlockDelivery()
			}
			if notice != "" && !slices.Contains(result.Notices, notice) {
				result.Notices = append(result.Notices, notice)
			}
		}
	}
	return result, nil
}
