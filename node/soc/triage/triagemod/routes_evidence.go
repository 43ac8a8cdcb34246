package triagemod

import (
	"context"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/siem/forensics"
	"fengsui/node/soc/triage/grouping"
)

// EvidenceRequest asks for an alert's evidence.
type EvidenceRequest struct {
	// Why is the reason for the access. It is audited at this site and at the site that stores the evidence.
	Why string `json:"why" minLength:"1" maxLength:"160" doc:"written into the audit here and where it lies"`
}

func evidenceRoutes(router *api.Router, svc *Adapter) {
	api.Handle(router, "triage", FetchEvidence,
		func(ctx context.Context, in *EvidenceInput) (forensics.Evidence, error) {
			return MapError(svc.FetchEvidence(ctx, in.ID, in.Body.Why))
		})
}

// FetchEvidence fetches an alert's evidence, such as its packets, from the site that raised the alert (its origin). The
// evidence is returned only after both this site and the origin have audited the access. If the origin no longer
// provides it, the copy in an incident is used, whose making the origin has audited.
func (ad *Adapter) FetchEvidence(ctx context.Context, id, reason string) (forensics.Evidence, error) {
	a, err := ad.alertByID(ctx, id)
	if err != nil {
		return forensics.Evidence{}, err
	}
	e, err := forensics.Fetch(ctx, ad.m.tree.Hub, forensics.Requester{
		Site: ad.m.Site.String(),
		User: ad.m.ActorName(ctx),
		Why:  strings.TrimSpace(reason),
	}, a)
	if len(e.Capture) == 0 {
		if copyAlert, kept := ad.findCopy(ctx, id, a); copyAlert != nil && (err != nil || len(kept.Capture) > 0) {
			a, e, err = copyAlert, kept, nil
		}
	}
	if err == nil {
		err = ad.m.AuditDisclosure(ctx, a.ID, "evidence from "+a.Origin, reason)
	}
	if err != nil {
		return forensics.Evidence{}, api.LedgerProblem(err)
	}
	return forensics.Read(ctx, a, e)
}

// EvidenceCopy is the evidence of one alert, as an incident keeps it. It is stored as JSON, so fields may only be added.
type EvidenceCopy struct {
	Alert    api.Alert         `json:"alert"`
	Evidence api.AlertEvidence `json:"evidence"`
}

// recordingTimeMax is how long after an alert its packets may still be on their way to the disk.
const recordingTimeMax = 5 * time.Minute

// CopyEvidence fetches the evidence of a group's newest alert for an incident. The origin audits that. The result must
// reach people only through FetchEvidence. It is nil if the packets are still being recorded.
func (ad *Adapter) CopyEvidence(ctx context.Context, group, incident string) (*EvidenceCopy, error) {
	a, err := ad.alertByID(ctx, group)
	if err != nil {
		return nil, err
	}
	program := forensics.Requester{Site: ad.m.Site.String(), User: "fengsui", Why: incident}
	e, err := forensics.Fetch(ctx, ad.m.tree.Hub, program, a)
	lacksPackets := len(e.Capture) == 0 && len(a.Metadata[api.LabelEvidence]) > 0
	if err != nil || lacksPackets && time.Since(a.Time) < recordingTimeMax {
		return nil, err
	}
	return &EvidenceCopy{Alert: *a, Evidence: e}, nil
}

// findCopy returns an incident's copy of the evidence that was requested by id, and the alert to which it belongs. a is
// the alert that id stands for. The returned alert is nil if there is no copy.
func (ad *Adapter) findCopy(ctx context.Context, id string, a *api.Alert) (*api.Alert, api.AlertEvidence) {
	group := string(grouping.FromAlert(a).ComputeID())
	copies, err := ad.m.Hooks.EvidenceCopies(ctx, group)
	if err != nil {
		ad.m.Log.Warn("the evidence that an incident keeps could not be read", "group", group, "error", err)
	}
	packets := a.Metadata[api.LabelEvidence]
	for _, kept := range copies {
		// Repeats of an alert share its packets.
		if kept.Alert.ID == a.ID || len(packets) > 0 && slices.Equal(packets, kept.Alert.Metadata[api.LabelEvidence]) {
			return a, kept.Evidence
		}
	}
	if id == group && len(copies) > 0 {
		return &copies[0].Alert, copies[0].Evidence
	}
	return nil, api.AlertEvidence{}
}
