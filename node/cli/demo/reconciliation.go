package demo

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"fengsui/node/api"
)

// Balance says what has become of the alerts that counties detected.
type Balance struct {
	Detected   int `json:"detected"`
	City       int `json:"city"` // of those, in the ledgers of their cities
	Province   int `json:"province"`
	Lost       int `json:"lost"`
	Duplicated int `json:"duplicated"`
}

// books remember what the detectors of many sites have raised, and hold the ledgers against it.
type books struct {
	lab   *Lab
	moved map[string]string // counties that are below another city than their code says

	mu     sync.Mutex
	raised map[string]int // by site
}

// replay lets a node see a capture.
func (b *books) replay(ctx context.Context, n *Node, pcap string) error {
	r, err := n.replay(ctx, api.ReplayRequest{Path: pcap, Rebase: true})
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.raised == nil {
		b.raised = map[string]int{}
	}
	b.raised[n.Site] += int(r.Alerts)
	return err
}

// settle waits until nothing is under way, and compares each county's ledger with its city's and the province's by record ID.
func (b *books) settle(ctx context.Context) (sum Balance, err error) {
	held := map[string]map[string][]api.AlertID{}
	for i := len(b.lab.Nodes) - 1; i >= 0; i-- { // children first: what they have delivered, their parents have
		n := b.lab.Nodes[i]
		if held[n.Site], err = n.delivered(ctx); err != nil {
			return sum, err
		}
	}
	for site, raised := range b.raised {
		a := compare(held[site][site], held[cmp.Or(b.moved[site], parentOf(site))][site], held[province][site])
		sum.Detected += raised
		sum.City += a.city
		sum.Province += a.province
		sum.Lost += a.lost + max(0, raised-a.county)
		sum.Duplicated += a.duplicated + a.strange + max(0, a.county-raised)
	}
	if sum.Lost+sum.Duplicated > 0 || sum.Detected == 0 {
		err = fmt.Errorf("the counts do not add up: %+v", sum)
	}
	return sum, err
}

// delivered waits until the node's parent has acknowledged all its alerts, and returns them by their origin.
func (n *Node) delivered(ctx context.Context) (map[string][]api.AlertID, error) {
	var all []api.AlertID
	err := poll(ctx, func() (bool, error) {
		b, err := n.Client().Balance(ctx)
		if err != nil {
			return false, err
		}
		for _, l := range b.Streams {
			if l.Pending > 0 && (l.Class == "alert" || l.Class == "alarm") {
				return false, nil
			}
		}
		all, err = n.Client().AllAlertIDs(ctx, api.AlertFilter{})
		return true, err
	})
	if err != nil {
		return nil, fmt.Errorf("wait until %s has delivered its alerts: %w", n.ID(), err)
	}
	by := map[string][]api.AlertID{}
	for _, a := range all {
		by[a.Origin] = append(by[a.Origin], a)
	}
	return by, nil
}
