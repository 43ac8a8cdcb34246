package integration

import (
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// endTolerance allows for ends that are rounded.
const endTolerance = 2 * time.Second

// simOrder is an order with addresses that no other has.
type simOrder struct {
	id      string
	issuer  identity.Site
	scope   identity.Site
	isAlone bool // it does not apply below its scope
	targets []*simTarget
}

// simTarget is an address of an order, with the calls that were made about it.
type simTarget struct {
	address string
	// until is the end that it certainly has, unless it is lifted.
	until time.Time
	lifts []simAct

	extendedAt identity.Site // the highest that may have extended it
	// isSeparated means that it may have been extended alone, which moves it to an order of its own.
	isSeparated bool
}

func (o *simOrder) appliesAt(site identity.Site) bool {
	return site == o.scope || !o.isAlone && o.scope.Contains(site)
}

// orderClaims verifies "in force until" and "lifted", for blocks and isolations.
type orderClaims struct {
	*claimTree
	orders                []*simOrder
	addresses, extensions int
}

func newOrderClaims(c *claimTree) *orderClaims { return &orderClaims{claimTree: c} }

func (c *orderClaims) play() {
	for _, n := range c.listRunning() {
		if n == c.outcast {
			continue
		}
		switch step := c.chance.IntN(12); step {
		case 0, 1:
			c.giveOrder(n)
		case 2, 3, 4, 5:
			c.changeOrder(n, step%2 == 0)
		}
	}
}

func (c *orderClaims) pickDuration() time.Duration {
	return []time.Duration{time.Minute, 3 * time.Minute, time.Hour, 48 * time.Hour}[c.chance.IntN(4)]
}

func (c *orderClaims) giveOrder(n *simNode) {
	order := &simOrder{issuer: n.site(), scope: n.site()}
	if county := c.counties[c.chance.IntN(len(c.counties))].site(); n.site().Contains(county) && c.chance.IntN(2) == 0 {
		order.scope = county
	}
	request := blocking.OrderRequest{
		Action: blockstate.Block, Sites: []string{order.scope.String()}, Duration: c.pickDuration(), Reason: "simulated",
	}
	name := "an order is given"
	if c.chance.IntN(4) == 0 {
		c.addresses++
		name, order.isAlone = "a host is isolated", true
		request.Action, request.Target = blockstate.Isolate, fmt.Sprint("10.9.0.", c.addresses)
		order.targets = []*simTarget{{address: request.Target}}
	} else {
		for range 1 + c.chance.IntN(3) {
			c.addresses++
			request.Targets = append(request.Targets, fmt.Sprint("91.200.13.", 2*c.addresses))
			order.targets = append(order.targets, &simTarget{address: request.Targets[len(request.Targets)-1]})
		}
	}
	var result blocking.OrderResult
	act := c.act(n, name, "POST /orders", request, &result)
	if len(result.Orders) == 0 {
		return
	}
	order.id = result.Orders[0].ID
	c.orders = append(c.orders, order)
	for _, target := range order.targets {
		if act.isCertain {
			target.until = act.began.Add(request.Duration)
		}
	}
	c.verifyOrders(n, result.Orders)
}

// changeOrder lifts or extends an order of n's site or of one below, or only one of its addresses.
func (c *orderClaims) changeOrder(n *simNode, isLift bool) {
	candidates := keepIf(c.orders, func(o *simOrder) bool { return n.site().Contains(o.issuer) })
	if len(candidates) == 0 {
		return
	}
	order := candidates[c.chance.IntN(len(candidates))]
	request := blocking.ChangeRequest{Target: order.id, Reason: "simulated"}
	targets := order.targets
	if i := c.chance.IntN(len(targets) + 1); i < len(targets) {
		targets = targets[i : i+1]
		request.Target = targets[0].address
	}
	if isLift {
		c.lift(n, request, targets)
	} else {
		c.extend(n, request, targets)
	}
}

func (c *orderClaims) lift(n *simNode, request blocking.ChangeRequest, targets []*simTarget) {
	var result blocking.OrderResult
	act := c.act(n, "an order or an address is lifted", "POST /orders/lift", request, &result)
	if act.isRefused {
		return
	}
	for _, target := range targets {
		target.lifts = append(target.lifts, act)
	}
	c.verifyOrders(n, result.Orders)
}

func (c *orderClaims) extend(n *simNode, request blocking.ChangeRequest, targets []*simTarget) {
	// Each extension ends later than all before it.
	c.extensions++
	request.Duration = 48*time.Hour + time.Duration(c.extensions)*time.Hour
	var result blocking.OrderResult
	act := c.act(n, "an order or an address is extended", "POST /orders/extend", request, &result)
	if act.isRefused {
		return
	}
	for _, target := range targets {
		// An extension from above outranks that of a site which has not yet heard of it.
		isOutranked := target.extendedAt != "" && !n.site().Contains(target.extendedAt)
		if !isOutranked {
			target.extendedAt = n.site()
		}
		if act.isCertain && target.until.After(act.ended) && !target.isSeparated && !isOutranked {
			target.until = act.began.Add(request.Duration)
		}
		target.isSeparated = target.isSeparated || request.Target == target.address
	}
	for i := range result.Orders {
		c.verifyInForce(n, &result.Orders[i])
	}
}

func (n *simNode) readOrders() ([]orders.Status, error) {
	var list blocking.OrderList
	err := n.callAPI("GET /orders?ended=true&limit=1000", nil, &list)
	return list.Orders, err
}

func (c *orderClaims) verifyStatements(n *simNode) {
	list, _ := n.readOrders() // an error states nothing
	c.verifyOrders(n, list)
}

func (c *orderClaims) verifyOrders(n *simNode, list []orders.Status) {
	for i := range list {
		status := &list[i]
		c.verifyInForce(n, status)
		at := slices.IndexFunc(c.orders, func(o *simOrder) bool { return o.id == status.ID })
		if at < 0 || status.State == orders.Expired {
			continue
		}
		for _, target := range c.orders[at].targets {
			isGone := status.State == orders.Lifted || !slices.Contains(status.Addresses, target.address)
			if isGone && len(target.lifts) > 0 && !target.isSeparated {
				c.verifyLifted(n, c.orders[at], target, status)
			}
		}
	}
}

// verifyInForce allows "in force" only for a firewall that has recently held each address, until the end that is shown.
func (c *orderClaims) verifyInForce(n *simNode, status *orders.Status) {
	for _, effect := range status.Effects {
		if effect.Outcome.State != blockstate.OutcomeInForce || status.State == orders.Lifted {
			continue
		}
		for _, address := range status.Addresses {
			var ends []time.Time
			for _, machine := range c.nodes {
				if machine.site() == effect.Site {
					ends = append(ends, machine.firewall.listEnds(address, time.Now().Add(-maxStaleness))...)
				}
			}
			isHeld := slices.ContainsFunc(ends, func(end time.Time) bool { return end.Add(endTolerance).After(status.Until) })
			c.verifyClaim(n, "in force", isHeld, "%s at %s until %s, whose firewalls had the ends %v", address, effect.Site, status.Until, ends)
		}
	}
}

// verifyLifted requires that a lift names each site whose firewall has held the address ever since.
func (c *orderClaims) verifyLifted(n *simNode, order *simOrder, target *simTarget, status *orders.Status) {
	for _, machine := range c.nodes {
		site := machine.site()
		if !order.appliesAt(site) || !n.site().Contains(site) || namesRemains(status, site) || machine == c.outcast {
			continue
		}
		ends := machine.firewall.listEnds(target.address, target.lifts[0].began)
		hasEnded := slices.ContainsFunc(ends, func(end time.Time) bool { return end.Before(time.Now().Add(endTolerance)) })
		c.verifyClaim(n, "lifted", hasEnded, "%s/%s has blocked %s since the lift, with the ends %v: %+v",
			site, machine.cfg.Node, target.address, ends, status)
	}
}

// namesRemains reports whether the product says that a site may still block what has been lifted.
func namesRemains(status *orders.Status, site identity.Site) bool {
	isAtSite := func(e blockstate.Effect) bool { return e.Site == site }
	return slices.Contains(status.Lifting, site) || status.State == orders.Lifted && slices.ContainsFunc(status.Effects, isAtSite)
}

func (c *orderClaims) checkKnown() error {
	list, err := c.province.readOrders()
	if err != nil {
		return err
	}
	for i := range list {
		status := &list[i]
		for _, effect := range status.Effects {
			isKnown := effect.Outcome.State == blockstate.OutcomeInForce && status.State != orders.Lifted
			if !isKnown && effect.Site != c.outcast.site() {
				return fmt.Errorf("order %s is %s, and at %s: %+v", status.ID, status.State, effect.Site, effect)
			}
		}
		if slices.ContainsFunc(status.Lifting, func(site identity.Site) bool { return site != c.outcast.site() }) {
			return fmt.Errorf("order %s is still being lifted at %v", status.ID, status.Lifting)
		}
	}
	for _, order := range c.orders {
		for _, target := range order.targets {
			if err := c.checkFirewalls(order, target); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkFirewalls compares the firewalls with the decisions that certainly count.
func (c *orderClaims) checkFirewalls(order *simOrder, target *simTarget) error {
	isLifted := slices.ContainsFunc(target.lifts, func(a simAct) bool { return a.isCertain })
	// An extension at one end of a broken link may outrank a lift at the other.
	if isLifted && target.extendedAt != "" {
		return nil
	}
	for _, n := range c.nodes {
		if n == c.outcast {
			continue
		}
		ends := n.firewall.listEnds(target.address, time.Now())
		end := ends[len(ends)-1]
		switch {
		case (isLifted || !order.appliesAt(n.site())) && end.After(time.Now()):
			return fmt.Errorf("%s/%s blocks %s until %s", n.cfg.Site, n.cfg.Node, target.address, end)
		case len(target.lifts) == 0 && order.appliesAt(n.site()) && target.until.After(time.Now()) && end.Add(endTolerance).Before(target.until):
			return fmt.Errorf("%s/%s blocks %s until %s, want %s", n.cfg.Site, n.cfg.Node, target.address, end, target.until)
		}
	}
	return nil
}
