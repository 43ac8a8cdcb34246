package vulnmgmt

import (
	"context"
	"strings"
	"time"

	"fengsui/node/storage/docstore"
)

// Verdict is a user's decision about a vulnerability.
type Verdict struct {
	// The state "open" revokes a decision. The state Fixed records a fix that was verified manually, and holds until
	// the vulnerability is reported again.
	State  State  `json:"state" enum:"open,accepted,false,mended" doc:"open takes a decision back; mended is a retest by hand, and holds until it is seen again"`
	Reason string `json:"reason,omitempty" maxLength:"500"`
	// Until is the end of a risk acceptance. It must be within a year.
	Until time.Time `json:"until,omitzero" format:"expiry" doc:"of accepted: within a year"`
}

// Decision is a stored verdict. Its ID is that of the vulnerability. Head holds that ID, the version for optimistic
// locking, and the time of the last write (Changed).
type Decision struct {
	docstore.Head
	Verdict
	Who string `json:"who"`
}

// apply records the decision in a vulnerability's tracking state. A nil Decision clears the false-positive and accepted
// marks.
func (d *Decision) apply(t *tracking) {
	t.FalsePositive = d != nil && d.State == FalsePositive
	t.AcceptedUntil = 0
	switch {
	case d == nil:
	case d.State == Accepted:
		t.AcceptedUntil = d.Until.UnixMilli()
	case d.State == Fixed:
		t.markFixed(d.Changed)
	}
}

// markFixed records a user's statement that the vulnerability was fixed at the given time, unless it has been seen
// since.
func (t *tracking) markFixed(at time.Time) {
	if t.FixedAt == 0 && t.LastSeen <= at.UnixMilli() {
		t.FixedAt = at.UnixMilli()
	}
}

// Decide stores a verdict on a vulnerability of this site.
func (svc *Service) Decide(ctx context.Context, who, id string, v Verdict) (Row, error) {
	row, err := svc.find(id)
	switch now := time.Now(); {
	case err != nil:
		return row, err
	case row.Site != svc.cfg.Site:
		return row, docstore.Invalidf(
			"the vulnerability belongs to %s, which alone decides about it; a ticket can be sent from here", row.Site)
	case v.State != Open && strings.TrimSpace(v.Reason) == "":
		return row, docstore.Invalidf("a decision requires a reason")
	case v.State == Accepted && (!v.Until.After(now) || v.Until.After(now.AddDate(1, 0, 1))):
		return row, docstore.Invalidf("a risk acceptance must end within the next year")
	}
	if err := docstore.Retry(func() error {
		all, err := svc.decisions.All()
		nothingToRevoke := v.State == Open && all[id] == nil
		if err != nil || nothingToRevoke {
			return err
		}
		d := &Decision{Head: docstore.Head{ID: id}, Verdict: v, Who: who}
		if old := all[id]; old != nil {
			d.Head = old.Head
		}
		change := svc.decisions.Put(d)
		if v.State == Open {
			change = svc.decisions.Remove(d)
		}
		// The two strings are the object and the action for the audit trail.
		return svc.cfg.Docs.Commit(ctx, "weakness "+id, string(v.State), change)
	}); err != nil {
		return row, err
	}
	// Recompute the state of the host's vulnerabilities, so that the decision takes effect. rebuild lets the function
	// edit their tracking states.
	if err := svc.rebuild(func(t *tracking) {
		// LastSeen is nonzero as long as a source reports the vulnerability. If such a vulnerability was marked as
		// fixed, any verdict other than Fixed reopens it. Its ticket number is cleared too, or it would count as
		// ticketed instead of open.
		markedFixedButReported := t.FixedAt != 0 && t.LastSeen != 0
		if t.ID == id && v.State != Fixed && markedFixedButReported {
			t.FixedAt = 0
			t.Ticket = ""
		}
	}, row.Host); err != nil {
		return row, err
	}
	return svc.find(id)
}
