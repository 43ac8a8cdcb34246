package blocking

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

const (
	maxOwnOrders  = 20_000  // active orders that one site has given
	maxOwnTargets = 200_000 // addresses and networks in those
	maxIsolations = 500     // at one site
)

// Admission checks that new orders fit, counting those that it has already admitted. A node has one open at a time.
type Admission struct {
	account *Account
	orderCounts
	admitted map[admittedOrder]bool
	rooms    map[siteAction]*room
}

type admittedOrder struct {
	site identity.Site
	orders.Terms
}

type siteAction struct {
	site   identity.Site
	action blockstate.Action
}

// room holds the targets that take up a site's capacity.
type room struct {
	capacity
	targets map[string]bool
	// isComplete means that targets also has those of the standing orders. They are listed only near the limit.
	isComplete bool
}

// fit is what one site makes of an order.
type fit struct {
	takes   int // of its targets
	notices []string
	isFull  bool // none of the targets has room
}

// BeginAdmission returns an Admission, which the caller closes when its orders are stored. It waits for an open one,
// which lasts long while the site cannot commit.
func (s *Service) BeginAdmission(ctx context.Context) (*Admission, error) {
	if err := s.admissionMu.Lock(ctx); err != nil {
		return nil, err
	}
	account, err := s.ReadAccount()
	if err != nil {
		s.admissionMu.Unlock()
		return nil, err
	}
	s.counts.update(account)
	return &Admission{
		account: account, orderCounts: s.counts, admitted: map[admittedOrder]bool{}, rooms: map[siteAction]*room{},
	}, nil
}

// orderCounts counts the active orders of an index. It counts all again only when one has changed or ended.
type orderCounts struct {
	own, ownTargets int
	allTargets      int // of every order, which no site has more of

	index              *orders.Index
	countedAt, nextEnd time.Time
}

func (c *orderCounts) update(a *Account) {
	removed, added := a.index.Diff(c.index)
	if len(removed) > 0 || a.now.Before(c.countedAt) || timeutil.Compare(c.nextEnd, a.now) <= 0 {
		*c, added = orderCounts{}, a.index.All
	}
	c.index, c.countedAt = a.index, a.now
	for _, o := range added {
		if !o.IsActive(a.now) {
			continue
		}
		c.nextEnd = timeutil.Earlier(c.nextEnd, o.Until)
		targets := max(len(o.Prefixes()), 1)
		c.allTargets += targets
		if o.By.Site == a.service.cfg.Site {
			c.own++
			c.ownTargets += targets
		}
	}
}

// Close lets the next Admission begin.
func (ad *Admission) Close() { ad.account.service.admissionMu.Unlock() }

// Admit returns an error with the limit and the remedy if an order fits at none of its sites.
func (ad *Admission) Admit(o *orders.Order) error {
	key := admittedOrder{o.Site, o.Terms}
	if ad.admitted[key] {
		return nil
	}
	fits, err := ad.admitAll([]*orders.Order{o})
	if err == nil {
		err = explainFull(slices.Collect(maps.Values(fits)))
	}
	ad.admitted[key] = err == nil
	return err
}

// explainFull returns an error if there is room nowhere.
func explainFull(fits []fit) error {
	if len(fits) == 0 || slices.ContainsFunc(fits, func(f fit) bool { return !f.isFull }) {
		return nil
	}
	return errors.New(fits[0].notices[0])
}

// admitAll returns what each site makes of the orders of one request, or an error if this site may not give that many.
func (ad *Admission) admitAll(list []*orders.Order) (fits map[identity.Site]fit, err error) {
	bySite := map[identity.Site][]string{}
	own, ownTargets := ad.own+len(list), ad.ownTargets
	for _, o := range list {
		targets := o.Targets()
		ownTargets += len(targets)
		for _, site := range ad.account.ListSites(o) {
			bySite[site] = append(bySite[site], targets...)
		}
		switch {
		case own > maxOwnOrders:
			return nil, api.Problemf(api.CodeRefused, "",
				"this site has given %d orders, which is the limit: lift some, or issue a block list", ad.own)
		case ownTargets > maxOwnTargets:
			return nil, api.Problemf(api.CodeRefused, "",
				"the orders of one site block at most %d addresses and networks: lift some, or issue a block list", maxOwnTargets)
		}
	}
	ad.own, ad.ownTargets = own, ownTargets
	fits = map[identity.Site]fit{}
	for site, targets := range bySite {
		if len(list) > 1 { // their scopes may overlap
			targets = slices.DeleteFunc(targets, newRepeatFinder())
		}
		if fits[site], err = ad.reserve(siteAction{site, list[0].Action}, targets); err != nil {
			return nil, err
		}
	}
	return fits, nil
}

// newRepeatFinder returns a function that reports whether it has been called with a text before.
func newRepeatFinder() func(string) bool {
	seen := map[string]bool{}
	return func(text string) bool {
		isRepeat := seen[text]
		seen[text] = true
		return isRepeat
	}
}

func (ad *Admission) reserve(at siteAction, targets []string) (f fit, err error) {
	r := ad.rooms[at]
	if r == nil {
		r = &room{targets: map[string]bool{}}
		if r.capacity, err = ad.account.findCapacity(at.site, at.action); err != nil {
			return f, err
		}
		ad.rooms[at] = r
	}
	if r.Limit == 0 {
		return fit{takes: len(targets)}, nil
	}
	if !r.isComplete && ad.allTargets+len(r.targets)+len(targets)+r.Taken > r.Limit {
		maps.Copy(r.targets, ad.account.collectTargets(at.site, at.action))
		r.isComplete = true
	}
	var networks []string
	for _, target := range targets {
		switch {
		case r.isDevice(at.action) && isNetwork(target):
			networks = append(networks, target)
		case r.targets[target] || len(r.targets)+r.Taken < r.Limit:
			r.targets[target] = true
			f.takes++
		}
	}
	f.isFull = f.takes+len(networks) == 0
	switch left := len(targets) - len(networks) - f.takes; {
	case left == 0:
	case at.action == blockstate.Isolate:
		f.notices = append(f.notices, fmt.Sprintf("site %s isolates at most %d hosts: lift an order with fengsui enforce lift", at.site, r.Limit))
	case f.takes == 0:
		f.notices = append(f.notices, fmt.Sprintf(
			"site %s blocks at most %d addresses, and is full: lift an order with fengsui enforce lift, or shorten a block list",
			at.site, r.Limit))
	default:
		f.notices = append(f.notices, fmt.Sprintf("site %s blocks at most %d addresses, and has no room for %d of these", at.site, r.Limit, left))
	}
	if len(networks) > 0 {
		const maxNamed = 5
		f.notices = append(f.notices, fmt.Sprintf("site %s blocks on a device, which takes no networks, and leaves out %d, such as %s",
			at.site, len(networks), strings.Join(networks[:min(len(networks), maxNamed)], " ")))
	}
	return f, nil
}

// isDevice recognises a device by its limit.
func (c capacity) isDevice(action blockstate.Action) bool {
	return action == blockstate.Block && c.Limit == maxDeviceAddresses
}

func isNetwork(target string) bool { return strings.Contains(target, "/") }

func (a *Account) findCapacity(site identity.Site, action blockstate.Action) (capacity, error) {
	switch {
	case action == orders.Suppress:
		return capacity{}, nil
	case action == blockstate.Isolate:
		return capacity{Limit: maxIsolations}, nil
	case site == a.service.cfg.Site:
		return a.service.measureCapacity()
	}
	return a.service.findBlockReport(site, siteReport).Capacity, nil
}

// collectTargets returns the targets of the active orders at a site, the oldest first and no more than it can take.
func (a *Account) collectTargets(site identity.Site, action blockstate.Action) map[string]bool {
	targets := map[string]bool{}
	slots, _ := a.findCapacity(site, action) // the caller has read it, or does so next
	list := a.index.All
	if action == blockstate.Isolate {
		list = a.index.Isolations
	}
	for _, o := range list {
		if len(targets) >= slots.Limit {
			break
		}
		if o.Action != action || o.IsByPlan() || !o.IsActive(a.now) || !o.AppliesAt(a.service.cfg.Tree, site) {
			continue
		}
		for _, target := range o.Targets() {
			if len(targets) < slots.Limit && !(slots.isDevice(action) && isNetwork(target)) {
				targets[target] = true
			}
		}
	}
	return targets
}

func (a *Account) countOwn() (count int) {
	for _, o := range a.index.All {
		if o.By.Site == a.service.cfg.Site && o.IsActive(a.now) {
			count++
		}
	}
	return count
}
