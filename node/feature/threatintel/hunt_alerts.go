package threatintel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"golang.org/x/time/rate"

	"fengsui/analyze/alert"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/intel/claim"
	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/infra/limits"
	"fengsui/node/storage/lwwstore/observation"
)

const (
	maxIndicatorsPerHunt = 2000 // that raise alerts
	// indicatorsPerQuery keeps a query for the longest domains within the length that the store accepts.
	indicatorsPerQuery = 40
	// huntAlertsPerSecond keeps a hunt from overflowing the intake of alerts.
	huntAlertsPerSecond = 200
	// maxAlertedHosts limits the alerts for one indicator, and maxCountedHosts the hosts that are counted for it.
	maxAlertedHosts = 500
	maxCountedHosts = 5000
	// maxHuntReceipts limits the remembered pairs of indicator and host. Beyond it, a host may be reported twice.
	maxHuntReceipts = 100_000
	huntReceiptTTL  = 400 * claim.Day
)

// pastHit is an active indicator that a hunt has found.
type pastHit struct {
	entry    *Entry
	sighting Sighting
	isNew    bool // the site did not know of so early a sighting
	// These are set if the site knew of it, and has had live hits.
	live         Sighting
	matchedSince time.Time

	contacts map[string]*contact // by the host's address, or else its name
	// servers were asked for the indicator. If they ask for it in turn, they are resolvers or proxies.
	servers map[netip.Addr]bool
}

// contact sums up the events in which one host has met an indicator.
type contact struct {
	Sighting
	client, server netip.AddrPort
	host           string
}

func (h *pastHit) addGroup(g *hunt.Group) {
	address, name := hunt.FindClient(&g.Event)
	server, _ := netip.ParseAddr(g.Event.Text(event.DestinationIP)) // many logs have none
	if server.IsValid() && server != address && len(h.servers) < maxCountedHosts {
		h.servers[server] = true
	}
	key := name
	if address.IsValid() {
		key = address.String()
	}
	c := h.contacts[key]
	if key == "" || c == nil && len(h.contacts) >= maxCountedHosts {
		return
	}
	if c == nil {
		c = &contact{host: key}
		if address.IsValid() && g.Event.Text(event.SourceIP) != "" {
			c = &contact{
				client: netip.AddrPortFrom(address, parsePort(g.Event.Text(event.SourcePort))),
				server: netip.AddrPortFrom(server, parsePort(g.Event.Text(event.DestinationPort))),
			}
		}
		h.contacts[key] = c
	}
	c.host = cmp.Or(c.host, name)
	c.add(Sighting{First: g.First, Last: g.Last, Stored: g.Count})
}

func parsePort(text string) uint16 {
	port, _ := strconv.ParseUint(text, 10, 16) // 0 means unknown
	return uint16(port)
}

// wasMatchedLive reports whether all events of a sighting have had their alerts on arrival.
func (h *pastHit) wasMatchedLive(seen Sighting) bool {
	return h.live.Hits > 0 && !seen.First.Before(h.matchedSince)
}

// dropReportedContacts removes the hosts that live hits have named.
func (h *pastHit) dropReportedContacts() {
	// A log that arrives late is matched live, although its time is before that of the indicator.
	isLateLog := len(h.contacts) == 1 && h.live.Stored == 0 && h.live.First.Sub(h.sighting.First).Abs() <= time.Second
	maps.DeleteFunc(h.contacts, func(_ string, c *contact) bool { return isLateLog || h.wasMatchedLive(c.Sighting) })
}

// reportHits finds the hosts of the hits, which come in the order of their importance, and raises their alerts.
func (svc *Service) reportHits(ctx context.Context, v *view, hits []*pastHit, before time.Time) error {
	if len(hits) > maxIndicatorsPerHunt {
		svc.unreportedIndicators.Add(uint64(len(hits) - maxIndicatorsPerHunt))
		hits = hits[:maxIndicatorsPerHunt]
	}
	pace := rate.NewLimiter(huntAlertsPerSecond, huntAlertsPerSecond)
	raise := func(a *alert.Alert) {
		task.Sleep(ctx, pace.Reserve().Delay())
		svc.cfg.Raise(a)
	}
	for batch := range slices.Chunk(hits, indicatorsPerQuery) {
		if err := svc.findContacts(ctx, v, batch, before); err != nil {
			return err
		}
		for _, h := range batch {
			if err := cmp.Or(svc.raiseHuntAlerts(h, raise), ctx.Err()); err != nil {
				return err
			}
			// Only one batch of hosts stays in memory.
			h.contacts = nil
			h.servers = nil
		}
	}
	return nil
}

// ListHuntLimits reports the indicators and hosts that hunts have found but not reported.
func (svc *Service) ListHuntLimits() []limits.Fixed {
	return []limits.Fixed{
		{Name: "indicators found in stored events", Max: maxIndicatorsPerHunt, Lost: svc.unreportedIndicators.Load()},
		{Name: "hosts that met an indicator earlier", Max: maxAlertedHosts, Lost: svc.unreportedHosts.Load()},
	}
}

// findContacts searches the stored events again, now by host. Only the few indicators that were found pay for that.
func (svc *Service) findContacts(ctx context.Context, v *view, hits []*pastHit, before time.Time) error {
	byKey := map[string]*pastHit{}
	var claims []claim.Claim
	for _, h := range hits {
		h.contacts = map[string]*contact{}
		h.servers = map[netip.Addr]bool{}
		byKey[h.entry.Key] = h
		claims = append(claims, claim.FromKey(h.entry.Key))
	}
	var current *hunt.Group
	seeker := v.seekerForAll(func(e *Entry) {
		if h := byKey[e.Key]; h != nil {
			h.addGroup(current)
		}
	})
	return hunt.SearchByClient(ctx, svc.cfg.Events, svc.cfg.Site.String()+"/"+svc.cfg.Node, claims, before, func(g *hunt.Group) {
		current = g
		seeker.At(g.Place, &g.Event)
	})
}

// raiseHuntAlerts raises an alert for each host that has not been reported yet. An indicator without such hosts, such as
// a scanner's address, gets one alert.
func (svc *Service) raiseHuntAlerts(h *pastHit, raise func(*alert.Alert)) error {
	maps.DeleteFunc(h.contacts, func(_ string, c *contact) bool { return h.servers[c.client.Addr()] })
	h.dropReportedContacts()
	if len(h.contacts) == 0 && h.isNew {
		raise(h.buildAlert(h.sighting))
	}
	hosts := slices.SortedFunc(maps.Keys(h.contacts), func(a, b string) int {
		return cmp.Or(h.contacts[a].First.Compare(h.contacts[b].First), cmp.Compare(a, b))
	})
	receipts := map[string]bool{}
	for _, host := range hosts[:min(len(hosts), maxAlertedHosts)] {
		receipt := hashKey(h.entry.Key + " " + host)
		_, isReported, err := svc.huntReceipts.Get(svc.cfg.Site, receipt)
		if err != nil {
			return err
		}
		if !isReported {
			raise(h.buildHostAlert(h.contacts[host]))
			receipts[receipt] = true
		}
	}
	// A repeated search does not count the same loss again.
	if len(receipts) > 0 && len(hosts) > maxAlertedHosts {
		svc.unreportedHosts.Add(uint64(len(hosts) - maxAlertedHosts))
	}
	if err := svc.huntReceipts.PutAll(receipts); !errors.Is(err, observation.ErrFull) {
		return err
	}
	return nil
}

func (h *pastHit) buildAlert(seen Sighting) *alert.Alert {
	a := h.entry.annotateAlert(h.entry.indicator().Alert(time.Now(), ""))
	a.SetLabel("title_zh", "回查发现："+a.Metadata["title_zh"][0])
	// An indicator that only one other site has reported keeps the rule that triggers no response.
	a.Rule = cmp.Or(a.Rule, hunt.AlertRule)
	a.Msg = "Met before it was known: " + a.Msg
	a.SetLabel("first_seen", seen.First.Format(time.RFC3339))
	a.SetLabel("stored_events", fmt.Sprint(seen.Stored))
	return a
}

func (h *pastHit) buildHostAlert(c *contact) *alert.Alert {
	a := h.buildAlert(c.Sighting)
	a.SetLabel("matching_hosts", strconv.Itoa(len(h.contacts)))
	a.SetLabel(alert.LabelLoggedAt, c.Last.Format(time.RFC3339))
	hostmap.LabelHost(a, c.host)
	if !c.client.IsValid() {
		a.Entity = "host:" + c.host
		return a
	}
	a.Src = c.client
	a.Dst = c.server
	a.Client = alert.SideSource
	if c.host != "" {
		a.SetLabel(alert.LabelHostSide, alert.SideSource.String())
	}
	return a
}
