package report

import (
	"context"
	"strconv"
	"strings"
)

// restoreSuffix is added to a report's ID on submission if its period began before the site was restored. A restored site
// may have issued a report after its backup was made, and receivers keep the first report that arrives under an ID.
const restoreSuffix = "-r"

// submitID returns the ID under which a draft is submitted.
func (svc *Service) submitID(w *workflow) (string, error) {
	if svc.Restored == nil {
		return w.ID, nil
	}
	restoredAt, err := svc.Restored()
	if err != nil || !w.Period.From.Before(restoredAt) {
		return w.ID, err
	}
	plain, _, _ := strings.Cut(w.ID, restoreSuffix)
	return plain + restoreSuffix + strconv.FormatInt(restoredAt.UnixMilli(), 36), nil
}

// submitAs submits a draft under another ID, and discards it under its own.
func (svc *Service) submitAs(
	ctx context.Context, who Caller, r *report, id string, step Step, req Request,
) (View, error) {
	draft := *r
	r.Workflow.ID = id
	r.revision = 0
	if err := svc.applyStep(ctx, r, step, req); err != nil {
		return View{}, err
	}
	if err := svc.commit(ctx, Submit, r, nil); err != nil {
		return View{}, err
	}
	if err := svc.commit(ctx, Discard, &draft, draft.Content); err != nil {
		return View{}, err
	}
	return svc.View(who, id)
}

// submittedID returns the ID under which a report was submitted after a restore, or else the plain one.
func (svc *Service) submittedID(plain string) (string, error) {
	all, err := svc.listOwn()
	for _, w := range all {
		if strings.HasPrefix(w.ID, plain+restoreSuffix) {
			return w.ID, nil
		}
	}
	return plain, err
}
