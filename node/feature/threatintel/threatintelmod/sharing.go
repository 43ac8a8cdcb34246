package threatintelmod

import (
	"context"
	"fmt"
	"math"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/infra/limits"

	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage/grouping"
	"fengsui/node/storage/ingest"
)

// openSharing creates the service that exchanges indicators with the parent and child sites, and registers its metrics.
func (m *Module) openSharing(intelCfg threatintel.Config, decisions *sharing.Decisions) {
	m.Sharing = sharing.New(sharing.Config{
		Site:      m.Site,
		Tree:      &m.Lineage,
		Docs:      intelCfg.Docs,
		Decisions: decisions,
		Policies:  intelCfg.Documents,
		Logger:    intelCfg.Logger,
		Intel:     m.Service,
		Ledger:    sharingLedger{m, m.records.Feed.Follow("the sharing of intelligence", m.Jobs.IsLeader)},
		Triage:    m.triage.Service.Service,
		Signer:    m.Signer(),
		Trust:     m.Cred.Trust,
		Jobs:      intelCfg.Jobs,
		Raise:     intelCfg.Raise,
		Issue:     intelCfg.Issue,
		Report:    intelCfg.Report,
		Parent:    func() string { return m.Parent().GetSite() },
		Children:  m.children,
		Revoked:   m.tree.ListRevokedBelow,
		Mask:      m.masking.MaskText,
	})
	m.Counter("fengsui_intel_reports_forged_total", "Records of shared intelligence that their origin has not signed.",
		m.Sharing.Forged.Load)
	m.Counter("fengsui_intel_reports_refused_total",
		"Indicators and lessons from below that were invalid or over a limit.", m.Sharing.Refused.Load)
	m.Counter("fengsui_intel_findings_unshared_total",
		"Findings of this site that were over the limit, and were not shared.", m.Sharing.Unshared.Load)
	m.Limits.WatchFixed(func() []limits.Fixed {
		return []limits.Fixed{
			{Name: "shared findings", Lost: m.Sharing.Unshared.Load()},
			{Name: "intelligence from below", Lost: m.Sharing.Refused.Load()},
			{Name: "hits of indicators", Lost: m.Service.Unrecorded()},
		}
	})
}

// run runs the intelligence service and the sharing service until ctx ends.
func (m *Module) run(ctx context.Context) error {
	return task.Alongside(ctx, m.Service.Run, m.Sharing.Run)
}

// sharingLedger implements sharing.Ledger on top of this site's ledger.
type sharingLedger struct {
	m        *Module
	follower *alertfeed.Follower
}

func (l sharingLedger) Watch() <-chan struct{} { return l.m.records.Reader.Watch() }

func (l sharingLedger) Read(
	ctx context.Context, class wire.Class, from uint64, limit int, emit func(identity.Site, []byte),
) (uint64, error) {
	return l.m.records.Reader.TypeReader(class, sharing.RecordType)(ctx, from, limit, emit)
}

// Append implements sharing.Ledger. It writes one record for each body, and waits until they are committed.
func (l sharingLedger) Append(ctx context.Context, class wire.Class, bodies [][]byte) error {
	// Intake queues the records for the ledger, and job tracks whether they have been committed.
	var job ingest.Job
	for _, body := range bodies {
		r := journal.Record{
			ID:    l.m.Intake.NewID(),
			At:    time.Now().UnixNano(),
			Type:  sharing.RecordType,
			Parts: []journal.Part{{Tag: journal.TagEvent, Data: body}},
		}
		if err := l.m.Intake.Put(ctx, ingest.Record{Class: class, Record: r}, &job); err != nil {
			return err
		}
	}
	err := job.Wait(ctx)
	if _, committed := job.Counts(); err == nil && committed < uint64(len(bodies)) {
		err = fmt.Errorf("the ledger committed %d of %d records", committed, len(bodies))
	}
	return err
}

// Findings implements sharing.Ledger. A finding is an alert of this site that may be shared as intelligence. Findings
// calls emit for each one from the given position on, and returns the position at which to continue. If limit is
// positive, it skips all but the newest limit positions. It reads only high and critical alerts, so a mere connection
// to a honeypot is not a finding.
func (l sharingLedger) Findings(ctx context.Context, from, limit uint64, emit func(sharing.Finding)) (uint64, error) {
	end, err := l.follower.EndPosition()
	if err != nil {
		return from, err
	}
	// The urgent alerts have the first journal. The other one counts as read, however long it grows.
	position := records.Position{max(from, 1), math.MaxUint64}
	if limit > 0 && end[0] > position[0]+limit {
		position[0] = end[0] - limit
	}
	// Stop at the end that was read above, so that a flood of alerts does not keep the other work waiting.
	if unread := position.CountUntil(end); unread > 0 {
		var portion records.Portion
		span := records.Span{From: position, Limit: int(unread), OnlyOwn: true, OnlyUrgent: true}
		portion, err = l.follower.Read(ctx, span, func(a *alertfeed.Alert) {
			if finding, ok := convertFinding(&a.Alert); ok {
				emit(finding)
			}
		})
		position = portion.Next
	}
	l.follower.SetCheckpoint(position)
	return position[0], err
}

// convertFinding reports whether an alert is a finding that may be shared.
func convertFinding(a *api.Alert) (sharing.Finding, bool) {
	// The basis is the kind of evidence that a detector provides. It is empty for detectors whose alerts are not
	// shared. A file is shared only if it is malicious, which is severity 1, and not if it is just suspicious.
	basis := sharing.BasisOf(a.Detector)
	if basis == "" || basis == sharing.BasisFile && a.Severity != 1 {
		return sharing.Finding{}, false
	}
	// A finding is described as an alert group, here one made from this single alert.
	finding := sharing.Finding{Group: *grouping.FromAlert(a)}
	if families := a.Metadata["malware_family"]; len(families) > 0 {
		finding.Family = families[0]
	}
	finding.ID = finding.ComputeID()
	return finding, true
}
