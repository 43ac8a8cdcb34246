// Package blockstate describes orders to block or isolate an address, and what they achieve at each place.
package blockstate

import (
	"cmp"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
)

// MaxReportAge is the age from which a report confirms nothing.
const MaxReportAge = 2 * time.Minute

// Action is what an order does to an address.
type Action string

// These are the actions.
const (
	Block   Action = "block"   // shut an attacker out
	Isolate Action = "isolate" // cut one of the site's hosts off
)

// Person is an account at a site.
type Person struct {
	Site identity.Site `json:"site"`
	Name string        `json:"name"`
}

func (p Person) String() string { return p.Name + "@" + p.Site.String() }

// Order is a person's order to block or isolate an address.
type Order struct {
	Site      identity.Site // where it is carried out
	Target    string
	By        Person
	At, Until time.Time
	HasAgent  bool // the host has an agent that allows isolation; set by blocking.Service
}

// These are the kinds of places.
const (
	OnNode   = "node" // nftables on a node's own machine
	OnAgent  = "agent"
	OnDevice = "device"
)

// State is how far an order is carried out.
type State string

// These are the states.
const (
	InForce     State = "in_force"
	Pending     State = "pending"
	Failed      State = "failed"
	Unconfirmed State = "unconfirmed" // there is no recent word
	Unused      State = "unused"      // by choice, or for want of a setting
)

// Reach is the traffic that a place can stop.
type Reach string

// These are the reaches, the narrowest first.
const (
	ReachNode   Reach = "node"
	ReachRouted Reach = "routed"
	ReachAll    Reach = "all"
)

func (r Reach) rank() int { return slices.Index([]Reach{ReachNode, ReachRouted, ReachAll}, r) }

func (r Reach) describe() string {
	switch r {
	case ReachAll:
		return "cuts the host off from its neighbours too"
	case ReachRouted:
		return "stops only traffic between networks, not within the same one"
	}
	return "stops only traffic to or through the node's own machine"
}

// Place is the state of a block or an isolation at one node, agent or device.
type Place struct {
	Target string    `json:"target" doc:"the address, or the name of a host whose agent has no verified address"`
	Kind   string    `json:"kind" enum:"node,agent,device"`
	Name   string    `json:"name"`
	State  State     `json:"state" enum:"in_force,pending,failed,unconfirmed,unused"`
	Reach  Reach     `json:"reach" enum:"node,routed,all" doc:"the traffic that it stops while it is in force"`
	Detail string    `json:"detail,omitempty" doc:"what it stops, or why it does not"`
	By     Person    `json:"by,omitzero"`
	Since  time.Time `json:"since,omitzero" doc:"of an isolation: when this state began"`
	Until  time.Time `json:"until" doc:"the end that it holds; the zero time if it holds nothing, or a block list without an end"`

	Partial bool `json:"partial,omitempty" doc:"only some of the addresses are blocked here"`
	// EndsEarly keeps an effect from being in force, even while the place is.
	EndsEarly bool `json:"ends_early,omitempty" doc:"it has not confirmed the end of the order, but only the earlier one in until"`
}

// IsAt reports whether two places are the same node, agent or device.
func (p Place) IsAt(other Place) bool { return p.Kind == other.Kind && p.Name == other.Name }

// Holds reports whether the place stops any of the addresses.
func (p Place) Holds() bool { return p.State == InForce || p.Partial }

// Effect is what the orders to block or to isolate one address achieve at a site.
type Effect struct {
	Site    identity.Site `json:"site"`
	Target  string        `json:"target"`
	Action  Action        `json:"action" enum:"block,isolate,suppress"`
	State   State         `json:"state" enum:"in_force,pending,failed,unconfirmed,unused" doc:"failed if any place has"`
	Reach   Reach         `json:"reach,omitempty" enum:"node,routed,all" doc:"the widest among the places in force"`
	Summary string        `json:"summary"`
	By      []Person      `json:"by"`
	Since   time.Time     `json:"since,omitzero" doc:"when a place last failed, or else when its reach came into force"`
	Until   time.Time     `json:"until" doc:"when its reach ends; with no place in force, an early end or else that of its last order"`
	Places  []Place       `json:"places"`
	Outcome Outcome       `json:"outcome"`
}

// Contains reports whether the host is cut off from all others, and no place has failed or is still to answer.
func (e *Effect) Contains() bool { return e != nil && e.State == InForce && e.Reach == ReachAll }

// HasFailed reports whether a place has failed.
func (e *Effect) HasFailed() bool { return e != nil && e.State == Failed }

// Explain returns the reason for the effect's state: that of a place in this state, or else the summary.
func (e *Effect) Explain() string {
	for _, p := range e.Places {
		if p.State == e.State && (p.State != InForce || p.Partial) && p.Detail != "" || p.EndsEarly && e.State != Failed {
			return p.Detail
		}
	}
	return e.Summary
}

// Unreported returns the effect of an order about which its site has reported nothing.
func Unreported(action Action, o Order, now time.Time) Effect {
	return *Combine(action, []Order{o}, nil, now)[Key{o.Site, o.Target}]
}

// Key identifies the address that an Effect is about.
type Key struct {
	Site   identity.Site
	Target string
}

// effects collects the orders and places of one action.
type effects map[Key]*Effect

func (all effects) find(key Key) *Effect {
	if all[key] == nil {
		all[key] = &Effect{Site: key.Site, Target: key.Target, By: []Person{}, Places: []Place{}}
	}
	return all[key]
}

// AddPlace adds what a place has reported. Call [Effect.Conclude] afterwards.
func (e *Effect) AddPlace(p Place) {
	e.addPerson(p.By)
	e.Until = timeutil.Later(e.Until, p.Until)
	e.Places = append(e.Places, p)
}

// AddOrder adds an order that wants the effect. Call [Effect.Conclude] afterwards.
func (e *Effect) AddOrder(o Order, now time.Time) {
	e.addPerson(o.By)
	e.Until = timeutil.Later(e.Until, o.Until)
	if now.Sub(o.At) < MaxReportAge {
		e.State = Pending // stays only if the site has reported no place
	}
}

func (e *Effect) addPerson(by Person) {
	if by.Name != "" && !slices.Contains(e.By, by) {
		e.By = append(e.By, by)
	}
}

// Combine returns the effects of orders, given the places that each site has reported.
func Combine(action Action, orders []Order, places map[identity.Site][]Place, now time.Time) map[Key]*Effect {
	all := effects{}
	for site, list := range places {
		for _, p := range list {
			if p.Until.After(now) || p.EndsEarly {
				all.find(Key{site, p.Target}).AddPlace(p)
			}
		}
	}
	for _, o := range orders {
		all.find(Key{o.Site, o.Target}).AddOrder(o, now)
	}
	for _, e := range all {
		e.Action = action
		e.Conclude()
	}
	return all
}

// Conclude derives the state of an Effect from its places. One without places stays Pending if it is.
func (e *Effect) Conclude() {
	slices.SortFunc(e.By, func(a, b Person) int { return cmp.Compare(a.String(), b.String()) })
	slices.SortFunc(e.Places, func(a, b Place) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	var failedAt time.Time
	has := map[State]bool{}
	for i, p := range e.Places {
		has[p.State] = true
		has[Pending] = has[Pending] || p.State == InForce && p.EndsEarly
		if p.State == InForce && p.Detail == "" {
			e.Places[i].Detail = p.Reach.describe()
		}
		isWidest := p.Reach.rank() > e.Reach.rank() || p.Reach == e.Reach && p.Until.After(e.Until)
		if p.State == InForce && isWidest {
			e.Reach, e.Since, e.Until = p.Reach, p.Since, p.Until
		}
		if p.State == Failed && p.Since.After(failedAt) {
			failedAt = p.Since
		}
	}
	if i := slices.IndexFunc(e.Places, func(p Place) bool { return p.EndsEarly }); i >= 0 && e.Reach == "" {
		e.Until = e.Places[i].Until
	}
	switch {
	case has[Failed]:
		e.SetState(Failed, "it has failed in at least one place")
		e.Since = failedAt
	case has[Pending], len(has) == 0 && e.State == Pending:
		e.SetState(Pending, "it is ordered, and not yet in force everywhere")
	case len(has) == 0, has[Unconfirmed] && e.Reach != ReachAll:
		e.SetState(Unconfirmed, "no recent report confirms it")
	case has[InForce]:
		e.SetState(InForce, e.Reach.describe())
	default:
		e.SetState(Unused, "nothing at the site carries it out")
	}
}
