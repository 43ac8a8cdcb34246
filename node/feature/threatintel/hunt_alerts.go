package threatintel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"golang.org/x/time/rate"

	"fengsui/analyze/alert"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/intel/claim"
	"fengsui/federation/task"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/infra/limits"
	"fengsui/node/soc/past"
	"fengsui/node/storage/lwwstore/observation"
)

const (
	maxIndicatorsPerHunt = 2000 // that raise alerts
	// indicatorsPerQuery limits those whose hosts are in memory at a time.
	indicatorsPerQuery = 40
	// huntAlertsPerSecond keeps a hunt from overflowing the intake of alerts.
	huntAlertsPerSecond = 200
	// maxAlertedHosts limits the alerts for one indicator.
	maxAlertedHosts = 500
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

	hosts []past.Hit // the earliest first
}

// wasMatchedLive reports whether all events of a sighting have had their alerts on arrival.
func (h *pastHit) wasMatchedLive(seen Sighting) bool {
	return h.live.Hits > 0 && !seen.First.Before(h.matchedSince)
}

// dropReportedHosts removes the hosts that live hits have named.
func (h *pastHit) dropReportedHosts() {
	// A log that arrives late is matched live, although its time is before that of the indicator.
	isLateLog := len(h.hosts) == 1 && h.live.Stored == 0 && h.live.First.Sub(h.sighting.First).Abs() <= time.Second
	h.hosts = slices.DeleteFunc(h.hosts, func(host past.Hit) bool { return isLateLog || h.wasMatchedLive(toSighting(host.Exact)) })
}

// reportHits finds the hosts of the hits, which come in the order of their importance, and raises their alerts.
func (svc *Service) reportHits(ctx context.Context, hits []*pastHit, before time.Time) error {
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
		if err := svc.findHosts(ctx, batch, before); err != nil {
			return err
		}
		for _, h := range batch {
			if err := cmp.Or(svc.raiseHuntAlerts(h, raise), ctx.Err()); err != nil {
				return err
			}
			// Only one batch of hosts stays in memory.
			h.hosts = nil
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

// findHosts searches for a few indicators again, so that no other one has cut the list of their hosts.
func (svc *Service) findHosts(ctx context.Context, hits []*pastHit, before time.Time) error {
	var claims []claim.Claim
	for _, h := range hits {
		claims = append(claims, claim.FromKey(h.entry.Key))
	}
	found, err := svc.searchPast(ctx, claims, before)
	for i, h := range hits {
		h.hosts = slices.DeleteFunc(found.Find(svc.cfg.Site, claims[i].Observable()).Hits, func(host past.Hit) bool {
			return host.IsInbound || host.Exact.Events == 0
		})
	}
	return err
}

// raiseHuntAlerts raises an alert for each host that has not been reported yet. An indicator without such hosts, such as
// a scanner's address, gets one alert.
func (svc *Service) raiseHuntAlerts(h *pastHit, raise func(*alert.Alert)) error {
	h.dropReportedHosts()
	if len(h.hosts) == 0 && h.isNew {
		raise(h.buildAlert(h.sighting))
	}
	receipts := map[string]bool{}
	for _, host := range h.hosts[:min(len(h.hosts), maxAlertedHosts)] {
		receipt := hashKey(h.entry.Key + " " + cmp.Or(host.Address, host.Name))
		_, isReported, err := svc.huntReceipts.Get(svc.cfg.Site, receipt)
		if err != nil {
			return err
		}
		if !isReported {
			raise(h.buildHostAlert(host))
			receipts[receipt] = true
		}
	}
	// A repeated search does not count the same loss again.
	if len(receipts) > 0 && len(h.hosts) > maxAlertedHosts {
		svc.unreportedHosts.Add(uint64(len(h.hosts) - maxAlertedHosts))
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

func (h *pastHit) buildHostAlert(host past.Hit) *alert.Alert {
	a := h.buildAlert(toSighting(host.Exact))
	a.SetLabel("matching_hosts", strconv.Itoa(len(h.hosts)))
	a.SetLabel(alert.LabelLoggedAt, host.Exact.Last.Format(time.RFC3339))
	if !host.Exact.Client.IsValid() {
		name := cmp.Or(host.Name, host.Address)
		hostmap.LabelHost(a, name)
		a.Entity = "host:" + name
		return a
	}
	hostmap.LabelHost(a, host.Name)
	a.Src = host.Exact.Client
	a.Dst = host.Exact.Server
	a.Client = alert.SideSource
	if host.Name != "" {
		a.SetLabel(alert.LabelHostSide, alert.SideSource.String())
	}
	return a
}
