package response

import (
	"maps"
	"net/netip"
	"strings"
	"time"

	"fengsui/internal/netrange"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
)

const (
	// The log that names a host often also gives its address, but the two are processed separately. So the address is
	// looked up again every addressRetryInterval, and reported as unknown only after addressGracePeriod.
	addressRetryInterval = 5 * time.Second
	addressGracePeriod   = 10 * time.Second
)

// isolatesLoggingHost reports whether a rule isolates the host on which a logged event happened. Such an alert often
// has no address of its victim. address is the one that the rule would otherwise select.
func (f *planFollower) isolatesLoggingHost(rule plan.Act, g *triage.Group, address string) bool {
	if rule.Do != plan.Isolate || rule.Whom != plan.Target || g.Host == "" {
		return false
	}
	if netrange.ParseUnmapped(address).Addr().IsLoopback() {
		return true
	}
	return g.Victim == "" && (address == "" || !f.mayActOn(rule, address))
}

// aimAtLoggingHost sets the target of c to the address of its group's host, and reports whether the site has one.
func (f *planFollower) aimAtLoggingHost(rule plan.Act, c *cause) bool {
	host := c.group.Host
	address, err := netip.ParseAddr(host)
	c.isTargetInferred = err != nil
	if c.isTargetInferred {
		address = f.cfg.AddressOf(strings.TrimSuffix(host+"."+c.group.HostDomain, "."))
	}
	switch {
	case !address.IsValid():
		f.retryAt = time.Now().Add(addressRetryInterval)
		if time.Since(c.at) >= addressGracePeriod {
			f.alertNotIsolated(rule, host, "the address of the host is not known; add it to the directory of assets")
		}
		return false
	case !f.cfg.Inside(address):
		f.alertNotIsolated(rule, host, address.String()+" is not in the site's own networks")
		return false
	}
	c.Target = address.String()
	return true
}

// alertNotIsolated raises an alert that a rule has matched but cannot isolate a host. Within an hour, it raises one for
// each host, and for no more hosts than the rule may act on.
func (f *planFollower) alertNotIsolated(rule plan.Act, host, reason string) {
	if f.notIsolated == nil {
		f.notIsolated = map[string]map[string]time.Time{}
	}
	if f.notIsolated[rule.ID] == nil {
		f.notIsolated[rule.ID] = map[string]time.Time{}
	}
	reported := f.notIsolated[rule.ID]
	maps.DeleteFunc(reported, func(_ string, at time.Time) bool { return time.Since(at) >= time.Hour })
	if _, isReported := reported[host]; isReported || len(reported) >= rule.Most {
		return
	}
	reported[host] = time.Now()
	f.raiseAlert("not-isolated", "host:"+host, notify.Text{
		ZH: "联动规则 " + rule.ID + " 未能隔离主机：" + host,
		EN: "The response rule " + rule.ID + " cannot isolate a host: " + host,
	}, reason)
}
