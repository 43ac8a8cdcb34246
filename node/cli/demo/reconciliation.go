package demo

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"sync"

	"fengsui/analyze/alert"
	"fengsui/node/api"
)

// Balance counts how many of the alerts that counties detected arrived at the sites above. The demo's sites form a tree
// of one province, its cities and their counties.
type Balance struct {
	Detected   int `json:"detected"`
	City       int `json:"city"` // how many of the detected alerts the counties' parent cities hold
	Province   int `json:"province"`
	Lost       int `json:"lost"`
	Duplicated int `json:"duplicated"`
}

// reconciler counts the alerts that each site has raised, and compares those counts with the sites' ledgers (their
// replicated stores of alerts).
type reconciler struct {
	lab   *Lab
	moved map[string]string // by county: its new parent city, if that is no longer the city that its site code implies

	mu     sync.Mutex
	raised map[string]int // by site
}

// replay replays a capture at a node and counts its alerts.
func (re *reconciler) replay(ctx context.Context, n *Node, pcap string) error {
	// Rebase shifts the packet times so that the capture starts now.
	r, err := n.replay(ctx, api.ReplayRequest{Path: pcap, Rebase: true})
	re.mu.Lock()
	defer re.mu.Unlock()
	if re.raised == nil {
		re.raised = map[string]int{}
	}
	re.raised[n.Site] += int(r.Alerts)
	return err
}

// reconcile waits until all alerts are delivered, and compares each county's ledger with its city's and the province's
// by record ID.
func (re *reconciler) reconcile(ctx context.Context) (Balance, error) {
	return compareWithLeads(ctx, re.countLeadsBySite, re.compareSites)
}

// compareWithLeads runs a comparison of ledgers with the number of each site's leads. A lead that is raised while the
// ledgers are read makes them differ, so they are then read again.
func compareWithLeads[T any](
	ctx context.Context,
	countLeads func(context.Context) (map[string]int, error),
	compare func(ctx context.Context, leads map[string]int) (T, error),
) (result T, err error) {
	leads, err := countLeads(ctx)
	if err != nil {
		return result, err
	}
	for {
		result, err = compare(ctx, leads)
		if err == nil {
			return result, nil
		}
		laterLeads, countErr := countLeads(ctx)
		if countErr != nil || maps.Equal(laterLeads, leads) {
			return result, err
		}
		leads = laterLeads
	}
}

func (re *reconciler) countLeadsBySite(ctx context.Context) (map[string]int, error) {
	leads := map[string]int{}
	for site := range re.raised {
		count, err := re.lab.Site(site)[0].countLeads(ctx)
		if err != nil {
			return nil, err
		}
		leads[site] = count
	}
	return leads, nil
}

// countLeads counts the alerts about traces of known intrusions, which a site raises by itself, outside any replay.
func (n *Node) countLeads(ctx context.Context) (count int, err error) {
	err = poll(ctx, func() (bool, error) {
		leads, err := n.Client().AllAlertIDs(ctx, api.AlertFilter{Origin: n.Site, Expr: "detector=" + alert.Lead})
		count = len(leads)
		return err == nil, err
	})
	if err != nil {
		return 0, fmt.Errorf("read the ledger of %s: %w", n.ID(), err)
	}
	return count, nil
}

// compareSites reads all ledgers once. It expects each county's replayed alerts and its leads.
func (re *reconciler) compareSites(ctx context.Context, leads map[string]int) (sum Balance, err error) {
	// idsBySite is keyed by the site that holds the alerts, and then by the site that raised them.
	idsBySite := map[string]map[string][]api.AlertID{}
	for i := len(re.lab.Nodes) - 1; i >= 0; i-- { // children first, so that each parent already has their alerts
		n := re.lab.Nodes[i]
		idsBySite[n.Site], err = n.awaitDelivered(ctx)
		if err != nil {
			return sum, err
		}
	}
	for site, replayed := range re.raised {
		raised := replayed + leads[site]
		parent := cmp.Or(re.moved[site], parentOf(site))
		diff := compareLedgers(idsBySite[site][site], idsBySite[parent][site], idsBySite[province][site])
		sum.Detected += raised
		sum.City += diff.city
		sum.Province += diff.province
		// diff.county is the number of alerts in the county's own ledger. It must equal the number raised, so a
		// shortfall counts as lost and a surplus as duplicated. diff.unexpected counts the alerts that a site above
		// holds although the county does not.
		sum.Lost += diff.lost + max(0, raised-diff.county)
		sum.Duplicated += diff.duplicated + diff.unexpected + max(0, diff.county-raised)
	}
	if sum.Lost+sum.Duplicated > 0 || sum.Detected == 0 {
		err = fmt.Errorf("the counts do not add up: %+v", sum)
	}
	return sum, err
}

// awaitDelivered waits until the node's parent has acknowledged all its alerts, and returns them by origin.
func (n *Node) awaitDelivered(ctx context.Context) (map[string][]api.AlertID, error) {
	var all []api.AlertID
	err := poll(ctx, func() (bool, error) {
		b, err := n.Client().Balance(ctx)
		if err != nil {
			return false, err
		}
		for _, l := range b.Streams {
			// Alerts travel in two classes of record streams. Pending counts the records that are not acknowledged yet.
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
	byOrigin := map[string][]api.AlertID{}
	for _, a := range all {
		byOrigin[a.Origin] = append(byOrigin[a.Origin], a)
	}
	return byOrigin, nil
}
