package threatintelmod

import (
	"context"
	"errors"
	"fmt"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/alertcodec"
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
		Ledger:    sharingLedger{m},
		Triage:    m.triage.Service.Service,
		Signer:    m.Signer(),
		Trust:     m.Cred.Trust,
		Jobs:      intelCfg.Jobs,
		Raise:     intelCfg.Raise,
		Issue:     intelCfg.Issue,
		Report:    intelCfg.Report,
		Parent:    func() string { return m.Parent().GetSite() },
		Children:  m.children,
		Mask: func(text string) string {
			// Shared text is masked in the same way as query results.
			masker := privacy.NewMasker(m.masking.Answers())
			const noField = 0 // the text is not the value of an event field
			return string(masker.Text(nil, noField, []byte(text)))
		},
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
type sharingLedger struct{ m *Module }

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
	reader := l.m.records.Reader
	// Alarms are the high and critical alerts. They have a journal of their own, and end is its current end position.
	end := reader.AlarmSequence()
	// Positions start at 1.
	from = max(from, 1)
	if limit > 0 && end > from+limit {
		from = end - limit
	}
	if from >= end {
		return from, nil
	}
	// Own reads only the records that originate at this site, until the callback returns false.
	next, err := reader.Own(ctx, wire.ClassAlarm, alertcodec.TypeAlert, from,
		func(position uint64, payload []byte) bool {
			if finding, ok := l.decodeFinding(payload); ok {
				emit(finding)
			}
			// Stop at the end that was read above, so that a flood of alerts does not keep the other work waiting.
			return position < end
		})
	// the reader has already reported the damaged file that made the read incomplete
	if errors.Is(err, records.ErrIncomplete) {
		err = nil
	}
	return next, err
}

// decodeFinding decodes an alert, and reports whether it is a finding that may be shared.
func (l sharingLedger) decodeFinding(payload []byte) (sharing.Finding, bool) {
	decoded, err := alertcodec.DecodeAlert(alertcodec.TypeAlert, payload)
	// The basis is the kind of evidence that a detector provides. It is empty for detectors whose alerts are not
	// shared.
	basis := sharing.BasisOf(decoded.GetDetector())
	if err != nil || basis == "" {
		return sharing.Finding{}, false
	}
	a := alertcodec.ToAPI(decoded, l.m.Site.String(), nil)
	// A file is shared only if it is malicious, which is severity 1, and not if it is just suspicious.
	if basis == sharing.BasisFile && a.Severity != 1 {
		return sharing.Finding{}, false
	}
	// A finding is described as an alert group, here one made from this single alert.
	finding := sharing.Finding{Group: *grouping.FromAlert(&a)}
	if families := a.Metadata["malware_family"]; len(families) > 0 {
		finding.Family = families[0]
	}
	finding.ID = finding.ComputeID()
	return finding, true
}
