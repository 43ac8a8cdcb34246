package forensics

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/api"
)

const (
	evidenceStore = "evidence"
	fetchTimeout  = 25 * time.Second // enough for a megabyte over a county's slowest link
)

// request names the evidence of one alert. It travels between sites as JSON, in the Expr field of a query to the store
// evidenceStore, so fields may only be added.
type request struct {
	Alert   string    `json:"alert"`
	Node    string    `json:"node"` // the node that raised the alert
	Packets string    `json:"packets,omitempty"`
	Events  []uint64  `json:"events,omitempty"` // sequence numbers of the stored events behind the alert
	Time    time.Time `json:"time"`
	Rule    RuleID    `json:"rule"`
}

// Requester identifies the user who requests evidence, and gives the reason.
type Requester struct{ Site, User, Why string }

// Fetch gets an alert's evidence from the site that raised it. If that site cannot provide it, the error is an
// *api.Problem.
func Fetch(ctx context.Context, hub *query.Hub, requester Requester, a *api.Alert) (out api.AlertEvidence, err error) {
	// Packets is the name of the file that holds the alert's packets. The metadata has at most one such name, so Join
	// yields that name or "".
	expr, err := json.Marshal(request{
		Alert:   a.ID,
		Node:    a.Sensor,
		Packets: strings.Join(a.Metadata[api.LabelEvidence], ""),
		Events:  a.Events,
		Time:    a.Time,
		Rule:    RuleOf(a),
	})
	if err != nil {
		return out, fmt.Errorf("write a request for evidence: %w", err)
	}
	q := &wire.Query{
		Id:          make([]byte, wire.IDBytes),
		Asker:       requester.Site,
		User:        requester.User,
		Why:         requester.Why,
		Scope:       a.Origin,
		Store:       evidenceStore,
		Expr:        string(expr),
		Limit:       wire.QueryRowsMax,
		BudgetBytes: wire.QueryBytesMax,
		RemainingMs: uint32(fetchTimeout.Milliseconds()),
	}
	_, _ = rand.Read(q.Id) // never fails
	answer, err := hub.Ask(ctx, q)
	if err != nil {
		return out, err
	}
	// The evidence is one JSON document, which may be split over several rows of the answer.
	var payload []byte
	for _, r := range answer.Rows {
		if r.GetOrigin() == a.Origin {
			payload = append(payload, r.GetPayload()...)
		}
	}
	if json.Unmarshal(payload, &out) == nil {
		return out, nil
	}
	return api.AlertEvidence{}, missingEvidenceError(answer, a)
}

// missingEvidenceError returns the error that explains why an answer holds no evidence.
func missingEvidenceError(answer *query.Answer, a *api.Alert) error {
	for _, s := range answer.Sites {
		switch s.GetCompleteness() {
		case wire.Offline:
			return api.Problemf(api.CodeUnavailable,
				"the evidence remains at that site: request it again when the link is restored",
				"%s is cut off", a.Origin)
		case wire.Late, wire.Partial:
			return api.Problemf(api.CodeTimeout, "try again", "%s/%s did not answer in time", a.Origin, a.Sensor)
		case wire.Refused:
			return api.Problemf(api.CodeRefused, "", "%s did not provide the evidence: %s", a.Origin, s.GetText())
		}
	}
	return api.Problemf(api.CodeNotFound, "`fengsui alert packets ID` on that node says why",
		"%s/%s has no evidence of this alert", a.Origin, a.Sensor)
}
