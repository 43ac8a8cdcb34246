package doctormod

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/federation/diskwatch"
	"fengsui/node/api"
	"fengsui/node/feature/doctor/blindspot"
	"fengsui/node/infra/telemetry"
	"fengsui/node/siem/blocking"
	"fengsui/node/site/sitehealth"
)

// nodeHealth returns this node's part of the health report that the site sends to its parent.
func (m *Module) nodeHealth(ctx context.Context) *wire.SiteHealth {
	d := m.detection.Status()
	intake := m.Intake.Stats()
	// The intake commits records to the ledger, the site's replicated state. h.Waiting counts those that it has not
	// committed yet. Spooled records wait on disk, and OldSpool holds those left by an earlier release.
	h := &wire.SiteHealth{
		Waiting:     intake.Spooled + m.storage.OldSpool.Waiting(),
		Rules:       uint32(d.CountRules()),
		Indicators:  uint32(d.Indicators),
		Blocked:     uint32(d.Blocked),
		Enforcement: sitehealth.EnforcementOn,
	}
	// Records that are queued in memory count only while the intake is held up. Otherwise they are merely in transit.
	if intake.Waiting {
		h.Waiting += uint64(intake.Queued)
	}
	method := m.blocks.Service.Method()
	if method == blocking.Unset || method == blocking.None {
		h.Enforcement = sitehealth.EnforcementOff
	}
	h.DeclinesBlocking = method == blocking.None
	m.addDates(h)
	for _, c := range m.sensor.Service.Sources() {
		if c.State == "running" {
			h.Captures++
		}
	}
	for _, input := range m.collector.InputsStatus() {
		if input.State != "done" && input.State != "failed" {
			h.Inputs++
		}
	}
	addProblem := func(id, level, detail string) {
		h.Problems = append(h.Problems, sitehealth.Problem(id, level, m.Config.Node, detail))
	}
	addCoded := func(id, level string, problems ...telemetry.Problem) {
		for _, p := range problems {
			h.Problems = append(h.Problems, sitehealth.EncodeProblem(id, level, m.Config.Node, p))
		}
	}
	if err := m.mesh.CheckNodeReleases(); err != nil {
		addProblem(sitehealth.OldRelease, api.SiteDegraded, err.Error())
	}
	// refusal is the reason why the ledger accepts no writes, or nil if it does.
	refusal := m.storage.Refusal()
	switch {
	case refusal == nil:
	case errors.Is(refusal.Err, diskwatch.ErrDown): // the check of the disk reports it
	case errors.Is(refusal.Err, cluster.ErrLowSpace):
		addCoded(sitehealth.Ledger, api.SiteStuck, sitehealth.LedgerDiskFull.Failing()...)
	case errors.Is(refusal.Err, cluster.ErrNoLeader):
		addCoded(sitehealth.Ledger, api.SiteStuck, sitehealth.LedgerNoQuorum.Failing()...)
	default:
		addCoded(sitehealth.Ledger, api.SiteStuck, sitehealth.LedgerRefuses.Failing(refusal.Why)...)
	}
	for _, f := range m.timeouts.Filter(time.Now(), m.Health.Report(ctx).Findings) {
		// The summary that the site sends along with this report already covers links, clocks and the sites below.
		inSummary := slices.Contains([]string{"parent", "topology", "sites", "clock", sitehealth.PeerDisks}, f.Name)
		// Degraded capture is reported by the loop over the blind spots below.
		reportedAsBlindSpot := f.Name == "capture" && f.State == telemetry.Degraded
		// Skip healthy checks and those that are reported elsewhere. If the ledger refuses writes, the switch above has
		// already reported the cause of failed ledger and intake checks.
		reportedAsRefusal := refusal != nil && (f.Name == sitehealth.Ledger || f.Name == "intake")
		if len(f.Problems) == 0 || inSummary || reportedAsBlindSpot || reportedAsRefusal {
			continue
		}
		for _, p := range f.Problems {
			level := api.SiteDegraded
			if p.State == telemetry.OK {
				level = api.SiteWarning
			}
			addCoded(f.Name, level, p)
		}
		if f.Name == sitehealth.Firewall && f.State != telemetry.OK {
			h.Enforcement = sitehealth.EnforcementFailing
		}
	}
	// A blind spot is a reason why the node may miss attacks, or fail to tell anyone about them. Mere notes are not
	// reported. impaired lists the blind spots in which a capture source misses packets, which count as degraded.
	impaired := m.sensor.Hooks.CaptureBlindSpots()
	for _, s := range m.BlindSpots(ctx) {
		switch {
		case s.Severity == api.SeverityNote:
		case s.Severity == api.SeverityBlind && s.ID != blindspot.NoNotification && s.ID != blindspot.NobodyOnDuty:
			// The site is blind: attacks go unnoticed there. The two exceptions, no notification channel and nobody on
			// duty, do not make it blind, because its alerts still reach the sites above.
			addProblem(s.ID, api.SiteBlind, s.Source)
		case slices.ContainsFunc(impaired, func(spot api.BlindSpot) bool {
			return spot.ID == s.ID && spot.Source == s.Source
		}):
			addProblem(s.ID, api.SiteDegraded, s.Source)
		default:
			addProblem(s.ID, api.SiteWarning, s.Source)
		}
	}
	return h
}
