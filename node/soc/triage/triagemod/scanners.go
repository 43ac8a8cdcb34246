package triagemod

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/relays"
	"fengsui/node/soc/triage"
)

const (
	scannerMarkReason   = "已登记为扫描器 (declared as a scanner)"
	scannerReopenReason = "扫描器登记已撤销 (the scanner was withdrawn)"
)

func readParties(g *triage.Group) relays.Parties {
	p := relays.Parties{Proof: g.Proof}
	// Each address may be missing.
	p.Source, _ = netip.ParseAddr(g.Source)
	p.Attacker, _ = netip.ParseAddr(g.Attacker)
	p.Victim, _ = netip.ParseAddr(g.Victim)
	return p
}

// isScanning reports whether a group shows a scanner at its work. A site may have a relay at the scanner's address.
func isScanning(g *triage.Group, isScanner func(netip.Addr) bool) bool {
	return (g.BehindRelay == "" || g.BehindRelay != g.Attacker) && readParties(g).IsScanning(isScanner)
}

// SurveyScanner counts the recent alerts about a scanner's work.
func (m *Module) SurveyScanner(ctx context.Context, isScanner func(netip.Addr) bool) (relays.ScannerPreview, error) {
	findings, err := m.Service.collectFindings(ctx)
	if err != nil {
		return relays.ScannerPreview{}, err
	}
	found, err := m.Service.SurveyGroups(ctx, findings, func(g *triage.Group) bool { return isScanning(g, isScanner) })
	return MapError(relays.ScannerPreview{
		Alerts: found.Alerts, Groups: found.Groups, Rules: found.Rules, Sites: append([]identity.Site{}, found.Sites...),
		Open: found.Open, Real: found.Real, Compromised: found.Compromised, Incident: found.Incident,
		IsPartial: found.IsPartial,
	}, err)
}

// MarkScannerAlerts marks the scanners' open groups as false positives, in the name of whoever declared each. Unless
// includesReopened is set, it leaves the groups alone on which anybody has acted.
func (m *Module) MarkScannerAlerts(ctx context.Context, scanners []relays.Scanner, includesReopened bool) (marked int, _ error) {
	groups, err := m.listScannerGroups(ctx, func(address netip.Addr) bool {
		return slices.ContainsFunc(scanners, func(s relays.Scanner) bool { return s.Contains(address) })
	})
	if err != nil {
		return 0, err
	}
	groups = slices.DeleteFunc(groups, func(r triage.RecentGroup) bool {
		return r.Status.State != triage.StateOpen || r.Status.ActCount > 0 && !includesReopened
	})
	for _, scanner := range scanners {
		decision := triage.Decision{Verb: triage.MarkFalsePositive, Text: scannerMarkReason}
		for _, r := range groups {
			if isScanning(r.Group, scanner.Contains) {
				decision.Groups = append(decision.Groups, r.Group.ID)
			}
		}
		count, err := m.decideInBatches(ctx, triage.Person{Site: m.Site, Name: scanner.By}, decision)
		marked += count
		if err != nil {
			return marked, err
		}
	}
	return marked, nil
}

// ReopenScannerAlerts reopens today's groups of a former scanner that this site has marked as false positives. They would
// otherwise absorb its new alerts until midnight.
func (m *Module) ReopenScannerAlerts(ctx context.Context, wasScanner func(netip.Addr) bool) (reopened int, _ error) {
	groups, err := m.listScannerGroups(ctx, wasScanner)
	if err != nil {
		return 0, err
	}
	today := beijing.Format(time.Now(), time.DateOnly)
	decision := triage.Decision{Verb: triage.Reopen, Text: scannerReopenReason, Override: true}
	for _, r := range groups {
		isMarkedHere := r.Status.State == triage.StateFalsePositive && r.Status.Holder != nil && r.Status.Holder.Site == m.Site
		if isMarkedHere && beijing.Format(r.Group.Last, time.DateOnly) == today {
			decision.Groups = append(decision.Groups, r.Group.ID)
		}
	}
	return m.decideInBatches(ctx, m.Service.Caller(ctx), decision)
}

func (m *Module) listScannerGroups(ctx context.Context, isScanner func(netip.Addr) bool) ([]triage.RecentGroup, error) {
	if err := m.Service.CatchUp(ctx); err != nil {
		return nil, err
	}
	groups, _, err := m.Service.Recent(ctx, func(g *triage.Group) bool {
		return isScanning(g, isScanner) && m.Lineage.Contains(m.Site, g.Origin)
	})
	return groups, err
}

func (m *Module) decideInBatches(ctx context.Context, by triage.Person, decision triage.Decision) (changed int, _ error) {
	for batch := range slices.Chunk(decision.Groups, maxGroupsPerDecision) {
		decision.Groups = batch
		outcome, err := m.Service.Service.Decide(ctx, by, decision)
		if err != nil {
			return MapError(changed, err)
		}
		changed += len(outcome.Done)
	}
	return changed, nil
}
