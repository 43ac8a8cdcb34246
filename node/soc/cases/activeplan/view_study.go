package activeplan

import (
	"cmp"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/node/site/policy"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/outline"
)

// Reader presents a site's plan for display.
type Reader struct {
	*Service
	Site      identity.Site
	Documents *ledger.Handle // the ledger's table of issued policies
	Sealer    issue.Sealer
	HasHolder func(role string) bool // reports whether a person in the directory holds the role
}

// Study returns an outline of an emergency plan and its changes, for display. If the query has a draft, the draft is
// compared with the plan in force. Otherwise the requested version of the plan in force is compared with the version
// before it. If the plan does not parse, its errors are reported in Mistakes, and the plan in force is shown instead.
func (r *Reader) Study(q outline.Query) (outline.Study, error) {
	// An Edition is one parsed version of a plan. Its key names the policy that delivered it, and higherPlans lists the
	// plans of higher sites that it must respect.
	current := r.InForce()
	// Calendar is the last date whose holidays are known.
	study := outline.Study{Issuer: current.Issuer, Name: current.key.Name, Calendar: r.Calendar().Last()}
	versions, bodies, err := r.versionHistory(current.key)
	if err != nil {
		return study, err
	}
	// These are the version numbers of the policy. An Edition's own Version is the number written in the plan's text.
	requestedIndex := slices.IndexFunc(versions, func(v outline.Version) bool {
		return v.Version == cmp.Or(q.Version, current.policyVersion)
	})
	shown, baseline := current, current
	switch {
	case q.Draft != "":
		// A draft must respect the plans of higher sites. They include the plan in force, unless this site issued it.
		above := current.higherPlans
		if current.Issuer != "" && current.Issuer != r.Site.String() {
			above = append(slices.Clip(above), current)
		}
		shown, err = readIssued(policy.Document{
			Key:  policy.Key{Issuer: r.Site.String(), Name: "draft"},
			Body: []byte(q.Draft),
		}, above)
		// Errors in the plan's section on notifications do not stop it from parsing, but a draft must have none.
		if err == nil && len(shown.Notify.Problems) > 0 {
			err = shown.Notify.Problems
		}
	case requestedIndex >= 0:
		shown, err = readIssued(policy.Document{Key: current.key, Body: bodies[requestedIndex]}, current.higherPlans)
		baseline = r.predecessor(current, bodies[requestedIndex+1:])
	}
	if err != nil {
		study.Mistakes = outline.Mistakes(err)
		shown = current
		baseline = current
	}
	study.Versions = versions
	study.Outline = outline.Of(shown.Plan)
	study.InForce = shown.Digest == current.Digest
	if baseline != shown {
		study.Before, study.Changes = baseline.Version, outline.Changes(baseline.Plan, shown.Plan)
	}
	if c := shown.FindCorrection(); c != nil {
		study.Correction = &outline.Correction{Plan: c.New.VersionedName(), Changes: outline.Changes(c.Old, c.New)}
	}
	// If the query includes an example case, show how the plan would handle it.
	if q.Example.Facts != nil {
		study.Trial = outline.Try(shown.Plan, r.Calendar(), q.Example)
	}
	for _, role := range shown.Roles {
		// List the roles that nobody holds. Only the roles of this site count, which have the tier "here". The notice
		// approver is optional.
		if role.Tier == "here" && role.EN != plan.NoticeApprover && !r.HasHolder(role.EN) {
			study.Vacant = append(study.Vacant, outline.BilingualText(role.Word))
		}
	}
	return study, nil
}

// predecessor returns the newest of the earlier versions that can be parsed. If there is none, it returns the plan that
// would be in force without this policy: that of the nearest higher site, or else the one from the node's
// configuration.
func (r *Reader) predecessor(current *Edition, earlier [][]byte) *Edition {
	for _, body := range earlier {
		if e, err := readIssued(policy.Document{Key: current.key, Body: body}, current.higherPlans); err == nil {
			return e
		}
	}
	if len(current.higherPlans) > 0 {
		return current.higherPlans[len(current.higherPlans)-1]
	}
	return r.configuredPlan()
}

// versionHistory returns the versions of a policy that the ledger retains, newest first.
func (r *Reader) versionHistory(key policy.Key) (versions []outline.Version, bodies [][]byte, err error) {
	err = r.Documents.View(func(b *bbolt.Bucket) error {
		history, err := issue.History(b, issue.Key{Issuer: identity.Site(key.Issuer), Kind: key.Kind, Name: key.Name})
		for _, d := range history {
			body, err := issue.Body(b, r.Sealer, d)
			if err != nil {
				return err
			}
			versions = append(versions, outline.Version{
				Version: d.GetHeader().GetVersion(),
				At:      time.Unix(0, d.GetHeader().GetCreated()),
			})
			bodies = append(bodies, body)
		}
		return err
	})
	return versions, bodies, err
}
