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

// refuse says why an action is not the caller's to take now.
func (d *Service) refuse(who Caller, c *course, action string) error {
	fitting := map[string][]string{Draft: {write, Recount, Discard, Submit}, Submitted: {Return, Review}, Reviewed: {Return, Issue}, Issued: {Send, Read, Correct}}
	switch {
	case !slices.Contains(fitting[c.State], action):
		return refusal("报告不在这一步，刷新后再看", "cannot "+action+" a report in the state "+c.State)
	case action == Read:
		receivers, err := d.receivers(who, c)
		if err == nil && d.owed(who, receivers) == nil {
			return refusal("不欠回执", "you owe no receipt for it")
		}
		return err
	case !who.Staff || c.Site != d.Site:
		return refusal("只有编写单位的人能改", "only the staff of "+c.Site.String()+" works on it")
	case action == Send && d.sent(c):
		return refusal("已经发出", "it has been sent")
	case (action == Review || action == Issue) && !who.CanSign:
		return refusal("要本人登录控制台签名", "a person signs it, in the console")
	case action == Issue && !who.Leader:
		return refusal("要由领导签发", "it takes the role leader to issue it")
	case (action == Review || action == Issue) && c.Steps[0].Who.Name == who.Name:
		return refusal("送审的人不能自己审签", "who has submitted it cannot approve it")
	case (action == Review || action == Issue) && c.writtenBy(who.Name):
		return refusal("撰写人不能自己审签", "who has written part of it cannot approve it")
	}
	return nil
}

// writtenBy also looks at the texts: a correction inherits them, and a report of an earlier release has no list of authors.
func (c *course) writtenBy(account string) bool {
	for _, text := range c.Texts {
		if text.Version > 0 && text.Who.Name == account {
			return true
		}
	}
	return slices.Contains(c.Authors, account)
}

// Act takes a report one step on, or back. It returns the report that follows: the new version after Correct, the last sight of it after Discard.
func (d *Service) Act(ctx context.Context, who Caller, id string, q Request) (View, error) {
	r, err := d.find(who, id)
	if err == nil {
		err = d.refuse(who, &r.Course, q.Action)
	}
	if err != nil {
		return View{}, err
	}
	step := Step{Action: q.Action, Who: who.Person, At: time.Now(), Reason: strings.TrimSpace(q.Reason)}
	if step.Reason == "" && (q.Action == Return || q.Action == Correct) {
		return View{}, refusal("要写明理由", "it takes a reason")
	}
	if q.Action == Submit {
		if as, err := d.submitID(&r.Course); err != nil {
			return View{}, err
		} else if as != id {
			return d.submitAs(ctx, who, r, as, step, q)
		}
	}
	switch q.Action {
	case Correct:
		r.Course.Version++
		return d.begin(ctx, who, course{Head: r.Course.Head, Texts: r.Course.Texts, Returned: step})
	case Discard:
		last, err := d.View(who, id)
		return last, errors.Join(err, d.keep(ctx, Discard, r, r.Matter))
	case Read:
		err = d.acknowledge(ctx, who, &r.Course)
	case Send:
		err = d.send(ctx, who, id)
	default:
		err = d.change(ctx, who, id, q.Action, func(r *report) error { return d.take(ctx, r, step, q) })
		if err == nil && q.Action == Issue {
			err = d.send(ctx, who, id)
		}
	}
	if err != nil {
		return View{}, err
	}
	return d.View(who, id)
}

func (d *Service) take(ctx context.Context, r *report, step Step, q Request) error {
	c := &r.Course
	switch q.Action {
	case Recount:
		return d.recount(ctx, r)
	case Return:
		*c, r.Matter = course{Head: c.Head, Texts: c.Texts, Authors: c.Authors, Returned: step}, &matter{Figures: r.Matter.Figures, Attachments: r.Matter.Attachments}
		c.State = Draft
		return nil
	case Submit:
		c.Steps, c.Issuer = []Step{step}, cmp.Or(strings.TrimSpace(q.Issuer), c.Issuer)
		return errors.Join(d.address(c, q.Units), d.freeze(ctx, r))
	}
	statement := r.statement(len(c.Signatures))
	if q.Digest != statement.Document.String() {
		return refusal("报告改过了，重新看过再签", "the document is not the one you have read: read it again")
	}
	s, err := d.Sign(ctx, statement)
	c.State, c.Steps, c.Signatures = map[string]string{Review: Reviewed, Issue: Issued}[q.Action], append(c.Steps, step), append(c.Signatures, s)
	return err
}

// address decides who is to give a receipt.
func (d *Service) address(c *course, toUnits bool) error {
	sites, err := d.Sites()
	for _, s := range sites {
		if s.Parent == d.Site {
			c.Receivers = append(c.Receivers, Receiver{Site: s.Code, Name: cmp.Or(s.Name, s.Code.String())})
		}
	}
	if err != nil || !toUnits {
		return err
	}
	for _, u := range d.Units() {
		c.Receivers = append(c.Receivers, Receiver{Site: d.Site, Unit: u.ID, Name: u.Name})
	}
	return nil
}

func (d *Service) freeze(ctx context.Context, r *report) error {
	if err := d.recount(ctx, r); err != nil {
		return err
	}
	for _, s := range r.sections() {
		if s.Gap != (cases.Word{}) {
			return &cases.Refusal{Message: s.Gap}
		}
		s.Body = d.Mask(s.Body) // what is signed is what leaves
		r.Course.Texts[s.ID] = s.Text
	}
	r.Course.State, r.Matter.Frozen = Submitted, r.document(time.Now())
	return nil
}

// statement is what the reviewer (0) and who issues (1) sign.
func (r *report) statement(n int) signature.Statement {
	s := signature.Statement{Case: r.Course.ID, Subject: "report", Step: Review, Document: r.Matter.Frozen.Digest()}
	if n > 0 {
		s.Step, s.Previous = Issue, r.Course.Signatures[0].Digest()
	}
	return s
}

// headBytesMax bounds what another site can put into lists.
const headBytesMax = 1 << 10

// verify says why a report is not one that its site has reviewed and issued.
func (r *report) verify(id string, trust assertion.Trust) error {
	if r.Course.ID != id || r.Course.Site != editionOf(id).Home || len(fmt.Sprint(r.Course.Head)) > headBytesMax {
		return errors.New("its head is not that of this report")
	}
	if _, err := json.Marshal(r.Course); err != nil { // there are times that can be read but not written, and one would spoil the list
		return err
	}
	if r.Course.State != Issued || r.Matter == nil || r.Matter.Frozen == nil || len(r.Course.Signatures) != 2 {
		return errors.New("it is not issued")
	}
	for i, s := range r.Course.Signatures {
		if s == nil || s.Statement != r.statement(i) || s.Site != r.Course.Site {
			return errors.New("its signatures are those of another document")
		}
		if err := s.Verify(trust); err != nil {
			return err
		}
	}
	return nil
}
