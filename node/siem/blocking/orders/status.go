package orders

import (
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/blockstate"
)

// These are the states of an order that has ended.
const (
	Lifted  blockstate.State = "lifted"
	Expired blockstate.State = "expired"
)

// Tally counts the sites at which orders are wanted. Wanted is the sum of the other fields.
type Tally struct {
	Wanted      int `json:"wanted"`
	InForce     int `json:"in_force"`
	Pending     int `json:"pending" doc:"on its way"`
	Declined    int `json:"declined" doc:"the site does not block, or spares the address"`
	Refused     int `json:"refused" doc:"it has failed, does not fit, or cannot reach the site"`
	Unconfirmed int `json:"unconfirmed" doc:"there is no recent report"`
}

// Add counts one site.
func (t *Tally) Add(state blockstate.State) {
	t.Wanted++
	switch state {
	case blockstate.InForce:
		t.InForce++
	case blockstate.Pending:
		t.Pending++
	case blockstate.Unused:
		t.Declined++
	case blockstate.Failed:
		t.Refused++
	default:
		t.Unconfirmed++
	}
}

// State returns the state that most needs attention.
func (t *Tally) State() blockstate.State {
	switch {
	case t.Refused > 0:
		return blockstate.Failed
	case t.Pending > 0:
		return blockstate.Pending
	case t.Unconfirmed > 0:
		return blockstate.Unconfirmed
	case t.InForce > 0:
		return blockstate.InForce
	}
	return blockstate.Unused
}

// Status is an order with what it achieves.
type Status struct {
	Order
	State     blockstate.State    `json:"state" enum:"in_force,pending,failed,unconfirmed,unused,lifted,expired"`
	Outcome   blockstate.Outcome  `json:"outcome" doc:"what pages, reports and commands show"`
	Direct    bool                `json:"direct,omitempty" doc:"it was given straight to a device or an agent, and has no id"`
	MayChange bool                `json:"may_change" doc:"this site may extend or lift it"`
	Addresses []string            `json:"addresses" doc:"to which it applies now"`
	Sites     Tally               `json:"sites"`
	Effects   []blockstate.Effect `json:"effects" doc:"at each site; of a lifted order, where the lift is not confirmed"`
	Lifting   []identity.Site     `json:"lifting,omitempty" doc:"the sites of remains"`

	Remains     []blockstate.Effect `json:"remains,omitempty" doc:"of an active order: where a partial lift is not confirmed"`
	StillListed []StillListed       `json:"still_listed,omitempty" doc:"the block lists that block what has been lifted"`
}

// StillListed is a block list that keeps addresses blocked at a site although an order on them has been lifted.
type StillListed struct {
	Site    identity.Site `json:"site" doc:"where it blocks them"`
	Issuer  identity.Site `json:"issuer"`
	Name    string        `json:"name"`
	Targets []string      `json:"targets"`
}
