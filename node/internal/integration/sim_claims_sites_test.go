package integration

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/site/backup"
	"fengsui/node/soc/stats"
)

// siteClaims verifies "revoked", "online", "healthy", "backed up", "delivered" and the number of alerts.
type siteClaims struct {
	*claimTree
	revocation simAct
	// cutOffAfter has the last alert that had been raised when each site first called the county revoked.
	cutOffAfter map[identity.Site]uint32
	cutOffAt    time.Time
	lastBackup  map[identity.Site]time.Time
	seenAlerts  map[string]bool
}

func newSiteClaims(c *claimTree) *siteClaims {
	return &siteClaims{
		claimTree: c, cutOffAfter: map[identity.Site]uint32{}, lastBackup: map[identity.Site]time.Time{}, seenAlerts: map[string]bool{},
	}
}

func (c *siteClaims) play() {
	n := c.pickNode([]*simNode{c.province, c.city}[c.chance.IntN(2)].site())
	if n != nil && !c.revocation.isCertain && c.chance.IntN(5) == 0 {
		var site api.Site
		c.revocation = c.act(n, "a county is revoked", "POST /sites/"+c.outcast.cfg.Site+"/revoke", api.Decision{Reason: "keys lost"}, &site)
		c.verifyRevoked(n, site)
	}
	if c.outcast.node != nil {
		c.outcast.detect(1)
	}
}

func (c *siteClaims) verifyStatements(n *simNode) {
	var sites []api.Site
	if n.callAPI("GET /sites", nil, &sites) == nil {
		for _, site := range sites {
			c.verifyRevoked(n, site)
		}
	}
	var top api.TopologySite
	if n.callAPI("GET /topology", nil, &top) == nil {
		c.verifyTopology(n, &top)
	}
	c.verifyDelivered(n)
	if n == c.province {
		c.verifyAlertCount()
	}
}

// verifyRevoked allows "revoked" only if nothing that the county raises afterwards reaches a site above it.
func (c *siteClaims) verifyRevoked(n *simNode, site api.Site) {
	if site.Site != c.outcast.cfg.Site || site.State != "revoked" {
		return
	}
	// A restored site has forgotten the revocation, and the others learn that from its next report.
	if c.restored == c.province || c.restored == c.city {
		if c.cutOffAt.Before(c.restoredAt.Add(maxStaleness)) {
			c.cutOffAt = time.Time{}
		}
	}
	if c.cutOffAt.IsZero() {
		c.cutOffAt = time.Now()
		clear(c.cutOffAfter)
	}
	after, isKnown := c.cutOffAfter[n.site()]
	if !isKnown {
		after = uint32(c.raised)
		c.cutOffAfter[n.site()] = after
	}
	// A direct route to the province ends when the province learns of the revocation.
	for _, above := range []*simNode{c.city, n} {
		if above.node == nil {
			continue
		}
		have, _ := above.alerts(site.Site) // an error shows no alert
		// Only the test's own alerts are numbered in the order in which they were raised.
		isCutOff := !slices.ContainsFunc(have, func(sid uint32) bool { return sid > after && sid <= uint32(c.raised) })
		c.verifyClaim(n, "revoked", isCutOff, "%s has the alerts %v of %s, which had raised %d by %s",
			above.cfg.Site, have, site.Site, after, c.cutOffAt)
	}
}

func (c *siteClaims) verifyTopology(n *simNode, site *api.TopologySite) {
	code := identity.Site(site.Site)
	if site.Link == "online" {
		isUp := len(c.listNodes(code)) > 0 || time.Since(c.lastUp[code]) < maxStaleness
		c.verifyClaim(n, "online", isUp, "%s is off since %s", code, c.lastUp[code])
	}
	// The simulated sites have no sources, so "blind" is their best state.
	isFault := func(p api.SiteProblem) bool { return p.Level != "blind" && p.Level != "warning" }
	if site.IsReachable() && site.Health.Reported && !site.Health.Stale && !slices.ContainsFunc(site.Health.Problems, isFault) {
		nodes := keepIf(c.nodes, func(other *simNode) bool { return other.site() == code })
		fullSince, isFull := c.fullSince[nodes[0]]
		isHealthy := len(nodes) > 1 || !isFull || time.Since(timeutil.Later(fullSince, c.lastUp[code])) < maxStaleness
		c.verifyClaim(n, "healthy", isHealthy, "the disk of %s is full since %s: %+v", code, fullSince, site.Health)
	}
	if claimed := site.Health.LastBackup; !claimed.IsZero() {
		made := c.findLastBackup(code)
		c.verifyClaim(n, "backed up", made.Add(time.Minute).After(claimed), "%s at %s, but its last backup is of %s", code, claimed, made)
	}
	for i := range site.Children {
		c.verifyTopology(n, &site.Children[i])
	}
}

// findLastBackup returns the time of the newest backup of a site that has been seen on any disk.
func (c *siteClaims) findLastBackup(site identity.Site) time.Time {
	for _, n := range c.nodes {
		dir := filepath.Join(n.cfg.Data, "backups", site.String())
		if n.site() == site {
			dir = n.cfg.Data + ".backups"
		}
		if found, err := backup.Open(dir); err == nil {
			c.lastBackup[site] = timeutil.Later(c.lastBackup[site], found.At)
		}
	}
	return c.lastBackup[site]
}

// verifyDelivered allows a county to call only those alerts delivered that a site above it holds.
func (c *siteClaims) verifyDelivered(n *simNode) {
	var balances api.Balances
	// A restored site gets again what it had acknowledged.
	if !slices.Contains(c.counties, n) || !c.restoredAt.IsZero() || n.callAPI("GET /ledger/balance", nil, &balances) != nil {
		return
	}
	delivered := 0
	for _, stream := range balances.Streams {
		if stream.Class == "alert" || stream.Class == "alarm" {
			delivered += int(stream.Delivered)
		}
	}
	// The gravest alerts may take the direct route.
	held := map[string]bool{}
	for _, above := range []*simNode{c.city, c.province} {
		if !c.isWorking(above) || above.catchUp() != nil {
			return
		}
		for _, a := range above.listAlerts(n.cfg.Site) {
			held[a.ID] = true
		}
	}
	c.verifyClaim(n, "delivered", len(held) >= delivered, "%d alerts, of which the sites above hold %d", delivered, len(held))
}

// catchUp waits until n has applied all that its site has committed.
func (n *simNode) catchUp() error {
	ctx, cancel := context.WithTimeout(n.s.t.Context(), callTimeout)
	defer cancel()
	return n.node.Cluster.Catchup(ctx)
}

func (c *siteClaims) readStatistics(period string) (stats.Summary, error) {
	var summary stats.Summary
	err := c.province.callAPI("GET /statistics?period="+period, nil, &summary)
	return summary, err
}

// listAlerts returns the alerts at n of one site, or of all. They include those that the sites have raised by themselves.
func (n *simNode) listAlerts(origin string) (alerts []api.Alert) {
	filter := api.AlertFilter{Origin: origin, Limit: 1000}
	for {
		page := sure(n.node.records.Reader.Alerts(n.s.t.Context(), filter))
		alerts = append(alerts, page.Alerts...)
		if page.Next == "" {
			return alerts
		}
		filter.After = page.Next
	}
}

func (n *simNode) listAlertsOfPeriod(period stats.Period) []api.Alert {
	return keepIf(n.listAlerts(""), func(a api.Alert) bool { return !a.Time.Before(period.From) && a.Time.Before(period.To) })
}

// verifyAlertCount allows the province to count no more alerts than the sites have had.
func (c *siteClaims) verifyAlertCount() {
	summary, err := c.readStatistics("month")
	if err != nil {
		return
	}
	counted := int(summary.Total[stats.Alerts])
	for _, n := range c.listRunning() {
		if counted > len(c.seenAlerts) {
			for _, a := range n.listAlertsOfPeriod(summary.Period) {
				c.seenAlerts[a.ID] = true
			}
		}
	}
	if counted > len(c.seenAlerts) {
		var bySite api.QueryResult
		request := api.QueryRequest{Expr: "*", Scope: "subtree", Count: true, Since: summary.Period.From}
		_ = c.province.callAPI("POST /query", request, &bySite) // it only explains the failure
		for _, site := range bySite.Sites {
			c.log.Info("simulated count", "answer", fmt.Sprintf("%+v", site), "held", len(c.province.listAlerts(site.Site)))
		}
	}
	c.verifyClaim(c.province, "so many alerts", counted <= len(c.seenAlerts), "it counts %d of %d", counted, len(c.seenAlerts))
}

// checkLastDay compares the statistics of the day that has ended with the alerts that have reached the province.
func (c *siteClaims) checkLastDay() error {
	summary, err := c.readStatistics("last-day")
	if err != nil {
		return err
	}
	counted, held := int(summary.Total[stats.Alerts]), len(c.province.listAlertsOfPeriod(summary.Period))
	if counted != held {
		return fmt.Errorf("the statistics count %d of %d alerts", counted, held)
	}
	return nil
}

func (c *siteClaims) checkKnown() error {
	if time.Now().After(c.midnight) {
		if err := c.checkLastDay(); err != nil {
			return err
		}
	}
	var top api.TopologySite
	if err := c.province.callAPI("GET /topology", nil, &top); err != nil {
		return err
	}
	for _, n := range append([]*simNode{c.city}, c.counties...) {
		if site := top.Find(n.cfg.Site); !site.IsReachable() || site.Backlog > 0 {
			return fmt.Errorf("%s is %s, with a backlog of %d", n.cfg.Site, site.Link, site.Backlog)
		}
	}
	if !c.revocation.isCertain {
		return nil
	}
	var sites []api.Site
	if err := c.city.callAPI("GET /sites", nil, &sites); err != nil {
		return err
	}
	isRevoked := func(s api.Site) bool { return s.Site == c.outcast.cfg.Site && s.State == "revoked" }
	if !slices.ContainsFunc(sites, isRevoked) || c.outcast.node.tree.Up.State().Connected {
		return fmt.Errorf("the revoked county is not cut off: %+v", sites)
	}
	return nil
}
