package triagemod

import (
	"context"
	"strings"

	"fengsui/node/api"
	"fengsui/node/siem/forensics"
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
// evidence is returned only after both this site and the origin have audited the access.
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
	if err == nil {
		err = ad.m.AuditDisclosure(ctx, a.ID, "evidence from "+a.Origin, reason)
	}
	if err != nil {
		return forensics.Evidence{}, api.LedgerProblem(err)
	}
	return forensics.Read(ctx, a, e)
}
