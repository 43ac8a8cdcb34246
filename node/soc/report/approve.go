package report

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/node/auth/user/assertion"
	"fengsui/node/auth/user/signature"
	"fengsui/node/soc/cases"
)

// checkAction returns a refusal if the caller may not take the action in the report's current state.
func (svc *Service) checkAction(who Caller, w *workflow, action string) error {
	allowed := map[string][]string{
		Draft:     {actionWrite, Recount, Discard, Submit},
		Submitted: {Return, Review},
		Reviewed:  {Return, Issue},
		Issued:    {Send, Read, Correct},
	}
	isApproval := action == Review || action == Issue
	switch {
	case !slices.Contains(allowed[w.State], action):
		return refusal("报告不在这一步，刷新后再看", "cannot "+action+" a report in the state "+w.State)
	case action == Read:
		receivers, err := svc.receiversWithReceipts(who, w)
		if err == nil && svc.owedReceipts(who, receivers) == nil {
			return refusal("不欠回执", "you owe no receipt for it")
		}
		return err
	case !who.Staff || w.Site != svc.Site:
		return refusal("只有编写单位的人能改", "only the staff of "+w.Site.String()+" works on it")
	case action == Send && svc.isSent(w):
		return refusal("已经发出", "it has been sent")
	case isApproval && !who.CanSign:
		return refusal("要本人登录控制台签名", "a person signs it, in the console")
	case action == Issue && !who.Leader:
		return refusal("要由领导签发", "it takes the role leader to issue it")
	// The first step is the submission.
	case isApproval && w.Steps[0].Who.Name == who.Name:
		return refusal("送审的人不能自己审签", "who has submitted it cannot approve it")
	case isApproval && w.writtenBy(who.Name):
		return refusal("撰写人不能自己审签", "who has written part of it cannot approve it")
	}
	return nil
}

// writtenBy reports whether an account wrote part of the report. It also checks the texts, because a correction
// inherits them, and a report from an earlier release has no list of authors.
func (w *workflow) writtenBy(account string) bool {
	for _, text := range w.Texts {
		if text.Version > 0 && text.Who.Name == account {
			return true
		}
	}
	return slices.Contains(w.Authors, account)
}

// Act moves a report one step forward or back in its workflow, and returns the resulting report. After Correct that is
// the new version, and after Discard the report as it was before deletion.
func (svc *Service) Act(ctx context.Context, who Caller, id string, req Request) (View, error) {
	r, err := svc.find(who, id)
	if err == nil {
		err = svc.checkAction(who, &r.Workflow, req.Action)
	}
	if err != nil {
		return View{}, err
	}
	step := Step{Action: req.Action, Who: who.Person, At: time.Now(), Reason: strings.TrimSpace(req.Reason)}
	if step.Reason == "" && (req.Action == Return || req.Action == Correct) {
		return View{}, refusal("要写明理由", "it takes a reason")
	}
	if req.Action == Submit {
		// After a restore of the site, a draft may have to be submitted under a new ID (see restoreSuffix).
		newID, err := svc.submitID(&r.Workflow)
		if err != nil {
			return View{}, err
		}
		if newID != id {
			return svc.submitAs(ctx, who, r, newID, step, req)
		}
	}
	switch req.Action {
	case Correct:
		r.Workflow.Version++
		return svc.createDraft(ctx, who, workflow{Head: r.Workflow.Head, Texts: r.Workflow.Texts, Returned: step})
	case Discard:
		last, err := svc.View(who, id)
		return last, errors.Join(err, svc.commit(ctx, Discard, r, r.Content))
	case Read:
		err = svc.acknowledge(ctx, who, &r.Workflow)
	case Send:
		err = svc.send(ctx, who, id)
	default:
		err = svc.update(ctx, who, id, req.Action, func(r *report) error { return svc.applyStep(ctx, r, step, req) })
		if err == nil && req.Action == Issue {
			err = svc.send(ctx, who, id)
		}
	}
	if err != nil {
		return View{}, err
	}
	return svc.View(who, id)
}

// applyStep applies Recount, Return, Submit, Review or Issue to r in memory.
func (svc *Service) applyStep(ctx context.Context, r *report, step Step, req Request) error {
	w := &r.Workflow
	switch req.Action {
	case Recount:
		return svc.recount(ctx, r)
	case Return:
		// Drop the steps, signatures, receivers and the frozen document.
		*w = workflow{
			Head:     w.Head,
			Texts:    w.Texts,
			Authors:  w.Authors,
			Returned: step,
		}
		r.Content = &content{Stats: r.Content.Stats, Attachments: r.Content.Attachments}
		w.State = Draft
		return nil
	case Submit:
		w.Steps = []Step{step}
		w.Issuer = cmp.Or(strings.TrimSpace(req.Issuer), w.Issuer)
		return errors.Join(svc.setReceivers(w, req.ToUnits), svc.freeze(ctx, r))
	}
	// The action is Review or Issue. Each adds one signature.
	statement := r.statement(len(w.Signatures))
	if req.Digest != statement.Document.String() {
		return refusal("报告改过了，重新看过再签", "the document is not the one you have read: read it again")
	}
	s, err := svc.Sign(ctx, statement)
	stateAfter := map[string]string{Review: Reviewed, Issue: Issued}
	w.State = stateAfter[req.Action]
	w.Steps = append(w.Steps, step)
	w.Signatures = append(w.Signatures, s)
	return err
}

// setReceivers determines the sites and units that must acknowledge the report.
func (svc *Service) setReceivers(w *workflow, toUnits bool) error {
	sites, err := svc.Sites()
	for _, s := range sites {
		if s.Parent == svc.Site {
			w.Receivers = append(w.Receivers, Receiver{Site: s.Code, Name: cmp.Or(s.Name, s.Code.String())})
		}
	}
	if err != nil || !toUnits {
		return err
	}
	for _, u := range svc.Units() {
		w.Receivers = append(w.Receivers, Receiver{Site: svc.Site, Unit: u.ID, Name: u.Name})
	}
	return nil
}

// freeze recounts the report, fixes its texts and its printable document, and marks it as submitted. It refuses if a
// section is incomplete.
func (svc *Service) freeze(ctx context.Context, r *report) error {
	if err := svc.recount(ctx, r); err != nil {
		return err
	}
	for _, s := range r.sections() {
		if s.Incomplete != (cases.Word{}) {
			return &cases.Refusal{Message: s.Incomplete}
		}
		s.Body = svc.Mask(s.Body) // masked before signing, so that the signed text is the one that leaves the site
		r.Workflow.Texts[s.ID] = s.Text
	}
	r.Content.Frozen = r.document(time.Now())
	r.Workflow.State = Submitted
	return nil
}

// statement returns the statement that the reviewer (n = 0) or the issuer (n = 1) signs.
func (r *report) statement(n int) signature.Statement {
	s := signature.Statement{Case: r.Workflow.ID, Subject: "report", Step: Review, Document: r.Content.Frozen.Digest()}
	if n > 0 {
		s.Step = Issue
		s.Previous = r.Workflow.Signatures[0].Digest()
	}
	return s
}

// headBytesMax limits the size of the Head of another site's report, because it is shown in lists.
const headBytesMax = 1 << 10

// verify returns an error unless the report was reviewed and issued by its own site.
func (r *report) verify(id string, trust assertion.Trust) error {
	if r.Workflow.ID != id || r.Workflow.Site != editionOf(id).Home || len(fmt.Sprint(r.Workflow.Head)) > headBytesMax {
		return errors.New("its header does not match this report")
	}
	// Some time values decode from JSON but cannot be encoded again. One of them would break the whole list of reports.
	if _, err := json.Marshal(r.Workflow); err != nil {
		return err
	}
	const signaturesRequired = 2 // the reviewer's and the issuer's
	frozen := r.Content != nil && r.Content.Frozen != nil
	if r.Workflow.State != Issued || !frozen || len(r.Workflow.Signatures) != signaturesRequired {
		return errors.New("it is not issued")
	}
	for i, s := range r.Workflow.Signatures {
		if s == nil || s.Statement != r.statement(i) || s.Site != r.Workflow.Site {
			return errors.New("its signatures are those of another document")
		}
		if err := s.Verify(trust); err != nil {
			return err
		}
	}
	return nil
}
