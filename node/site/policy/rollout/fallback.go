package rollout

import (
	"cmp"
	"context"
	"time"

	"fengsui/cascade/issue"
)

// findFallback returns the version that this node will run because it refuses a forced draft, or 0. As the draft's
// base, that version reaches every site that holds the draft, and so comes back after a restore.
func (svc *Service) findFallback(ctx context.Context, draft issue.Draft) (uint64, error) {
	key := svc.key(draft.Kind, draft.Name)
	isRefused := func(body []byte) bool {
		check, err := svc.Reconciler.CheckDraft(ctx, key, body, false /* withDryRun */)
		return err == nil && check.Reason != ""
	}
	history, err := svc.Store.DocumentInfo(key)
	if err != nil {
		return 0, err
	}
	newest := history.Newest()
	terms := issue.TermsOf(newest)
	if newest == nil || terms.Withdrawn || isExpired(newest) || !isRefused(draft.Body) {
		return 0, nil
	}
	if !hasReachedAllSites(newest, history) || terms.NotBefore > time.Now().UnixNano() {
		return terms.Base, nil
	}
	// The node may not have applied the newest version yet, so the version in force does not decide alone.
	body, err := svc.Store.Body(history.Versions[0])
	if err == nil && isRefused(body) {
		return cmp.Or(terms.Base, svc.Reconciler.InForce(key)), nil
	}
	return newest.GetVersion(), err
}
