package integration

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/node/api"
	"fengsui/node/feature/compromise/compromisemod"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/report"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/stats"
)

// pickHost returns one of a few addresses, so that infections, hits and answers often meet.
func pickHost(chance *rand.Rand) string { return fmt.Sprint("10.1.0.", 1+chance.IntN(3)) }

// hostHistory holds what has happened to a host.
type hostHistory struct {
	infections []time.Time
	cleanings  []simAct
}

func (h *hostHistory) String() string {
	return fmt.Sprint("infections ", h.infections, ", cleanings ", h.cleanings)
}

// hostClaims verifies "cleaned", in the list of hosts and in the report of the day that has ended.
type hostClaims struct {
	*claimTree
	hosts  map[hostKey]*hostHistory
	report string // the ID of the province's draft
}

func newHostClaims(c *claimTree) *hostClaims {
	return &hostClaims{claimTree: c, hosts: map[hostKey]*hostHistory{}}
}

func (c *hostClaims) play() {
	for _, n := range c.counties {
		if n.node == nil {
			continue
		}
		switch step := c.chance.IntN(5); {
		case step == 0 && !c.willForget(n) && c.isWorking(n):
			c.infectHost(n)
		case step > 2:
			c.cleanHost(n)
		}
	}
}

func (c *hostClaims) findHistory(key hostKey) *hostHistory {
	if c.hosts[key] == nil {
		c.hosts[key] = &hostHistory{}
	}
	return c.hosts[key]
}

func (c *hostClaims) infectHost(n *simNode) {
	c.pass(time.Millisecond)
	c.count("steps: a host is infected")
	address := pickHost(c.chance)
	history := c.findHistory(hostKey{n.site(), address})
	history.infections = append(history.infections, time.Now())
	c.log.Info("simulated infection", "site", n.cfg.Site, "host", address)
	n.raiseAlert(alertcodec.Known{}.Label(newCheckIn(netip.MustParseAddr(address), evidence.Conclusive)))
	c.pass(time.Second)
}

func (c *hostClaims) cleanHost(n *simNode) {
	hosts := keepIf(n.listHosts(), func(h compromise.Host) bool { return !h.State.IsClosed() })
	if len(hosts) == 0 {
		return
	}
	host := hosts[c.chance.IntN(len(hosts))]
	route := "POST " + strings.TrimPrefix(api.FillRoute(compromisemod.Decide.Path, string(host.ID)), api.Prefix)
	history := c.findHistory(hostKey{host.Site, host.Address})
	cleaning := c.act(n, "a host is cleaned", route, compromise.HostDecisionRequest{Verb: compromise.Clean}, nil)
	history.cleanings = append(history.cleanings, cleaning)
}

// findState returns whether a host may have been clean at a time, and whether it must have been.
func (c *hostClaims) findState(key hostKey, at time.Time) (mayBeClean, mustBeClean bool) {
	history := c.findHistory(key)
	for _, cleaning := range history.cleanings {
		if !cleaning.began.Before(at) {
			break
		}
		isSince := func(since, t time.Time) bool { return t.After(since) && t.Before(at) }
		mayBeClean = !slices.ContainsFunc(history.infections, func(t time.Time) bool { return isSince(cleaning.ended, t) })
		// A contact is evidence only if its value is watched, so it may or may not reopen the host.
		hasCalled := slices.ContainsFunc(c.contacts, func(k simContact) bool {
			return k.site == key.site && k.host == key.address && isSince(cleaning.began, k.at)
		})
		mustBeClean = mayBeClean && !hasCalled && cleaning.isCertain && cleaning.ended.Before(at)
	}
	return mayBeClean, mustBeClean
}

func (c *hostClaims) verifyStatements(n *simNode) {
	for _, host := range n.listHosts() {
		key := hostKey{host.Site, host.Address}
		if host.State == compromise.Cleaned {
			history := c.findHistory(key)
			lastActive := cmp.Or(host.LastLogged, host.Last)
			isCleanedSince := slices.ContainsFunc(history.cleanings, func(a simAct) bool { return !a.ended.Before(lastActive) })
			c.verifyClaim(n, "cleaned", isCleanedSince, "%v, last active at %s, after %+v", key, lastActive, history)
		}
	}
}

func (c *hostClaims) checkKnown() error {
	listed := c.province.listHosts()
	for key, history := range c.hosts {
		i := slices.IndexFunc(listed, func(h compromise.Host) bool { return h.Site == key.site && h.Address == key.address })
		if i < 0 && len(history.infections) > 0 {
			return fmt.Errorf("host %v is not listed", key)
		}
		mayBeClean, mustBeClean := c.findState(key, time.Now())
		if i >= 0 && (listed[i].State == compromise.Cleaned && !mayBeClean || listed[i].State != compromise.Cleaned && mustBeClean) {
			return fmt.Errorf("host %v is %s, after %+v", key, listed[i].State, history)
		}
	}
	if time.Now().Before(c.midnight) {
		return nil
	}
	return c.checkReport()
}

// checkReport counts the day that has ended again. It must show each host as it was at midnight.
func (c *hostClaims) checkReport() error {
	var view report.View
	var err error
	if c.report == "" {
		err = c.province.callAPI("POST /reports", reportmod.NewReport{Period: "last-day"}, &view)
		c.report = view.ID
	} else {
		err = c.province.callAPI("POST /reports/"+c.report+"/actions", report.Request{Action: "recount"}, &view)
	}
	if err != nil {
		return fmt.Errorf("the report: %w", err)
	}
	var rows []stats.CompromisedHost
	if view.Stats.CompromisedHosts != nil {
		rows = view.Stats.CompromisedHosts.Hosts
	}
	for key, history := range c.hosts {
		if len(history.infections) == 0 || history.infections[0].After(c.midnight) {
			continue
		}
		i := slices.IndexFunc(rows, func(h stats.CompromisedHost) bool { return h.Site == key.site.String() && h.Host == key.address })
		if i < 0 {
			return fmt.Errorf("the report lacks host %v: %+v", key, rows)
		}
		mayBeClean, mustBeClean := c.findState(key, c.midnight)
		if isClean := rows[i].State == "已清除"; isClean && !mayBeClean || !isClean && mustBeClean {
			return fmt.Errorf("the report shows host %v as %s, after %+v", key, rows[i].State, history)
		}
		c.count("statements: a host's state in the report of the past")
	}
	return nil
}
