package notices

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/notice"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/docstore"
)

// ActRequest names each value, so that an approver sees what is blocked.
type ActRequest struct {
	Values        []string      `json:"values" maxItems:"2000" doc:"the values that are ticked, as the record shows them"`
	Days          int           `json:"days,omitempty" minimum:"0" maximum:"180" doc:"searched before it was saved; absent: all kept"`
	BlockDuration time.Duration `json:"block_for_ns,omitempty" minimum:"0" doc:"of the block at all sites; absent: no block"`
	ShouldWatch   bool          `json:"watch,omitempty" doc:"enter the values as indicators at all sites"`
}

// Check refuses a request that is too large, or that leaves nothing to do about a notice. A client calls it to avoid
// saving a notice that it cannot act on.
func (in ActRequest) Check(heading Heading) error {
	if len(in.Values) == 0 && len(heading.VulnerabilityNumbers) == 0 {
		return badRequestf("", "tick at least one value of the notice")
	}
	return in.CheckLimits()
}

// CheckLimits refuses a request that is too large.
func (in ActRequest) CheckLimits() error {
	ticked := len(slices.Compact(slices.Sorted(slices.Values(in.Values))))
	switch {
	case in.Days < 0 || in.Days > maxDays:
		return badRequestf("", "a search covers 1 to %d days", maxDays)
	case ticked > maxTickedValues:
		return badRequestf("split it, or import it as intelligence",
			"%d values are ticked, and up to %d are searched at once", ticked, maxTickedValues)
	case in.BlockDuration != 0:
		return blocking.CheckDuration(in.BlockDuration)
	}
	return nil
}

// Act stores a decision, and carries out its blocks and indicators. The leader then searches, and opens the tickets. It
// may be repeated, also with other values. That lifts no block and withdraws no indicator.
func (svc *Service) Act(ctx context.Context, who cases.Caller, by blockstate.Person, number string, in ActRequest) (View, error) {
	r, err := svc.readRecord(ctx, who, number)
	if err != nil {
		return View{}, err
	}
	d, err := r.draftDecision(by, in)
	if err != nil {
		return View{}, err
	}
	added := entry{Decision: d}
	if err := svc.addEntries(ctx, who, number, cases.NoticeChange{Decision: d.describe()}, added); err != nil {
		return View{}, err
	}
	r.apply(&added)
	if err := svc.carryOut(ctx, r); err != nil {
		return View{}, err
	}
	return svc.View(ctx, who, number)
}

func (r *record) draftDecision(by blockstate.Person, in ActRequest) (*decision, error) {
	if err := in.Check(r.heading); err != nil {
		return nil, err
	}
	d := &decision{At: time.Now().UTC(), By: by, ShouldWatch: in.ShouldWatch}
	d.setDays(r.Opened, cmp.Or(in.Days, allDays))
	// Another node's clock may be ahead.
	if r.decision != nil && !d.At.After(r.decision.At) {
		d.At = r.decision.At.Add(time.Microsecond)
	}
	if in.BlockDuration != 0 {
		d.BlockUntil = d.At.Add(in.BlockDuration).Round(time.Second)
	}
	for _, value := range in.Values {
		if !slices.ContainsFunc(r.values, func(c notice.Candidate) bool { return c.Value == value }) {
			return nil, badRequestf("", "%.200q is no value of this notice; nothing was done", value)
		}
	}
	for i, c := range r.values {
		if slices.Contains(in.Values, c.Value) {
			d.Ticked = append(d.Ticked, i)
		}
	}
	return d, nil
}

// describe returns a line for the timeline.
func (d *decision) describe() string {
	text := fmt.Sprintf("按通报排查 %d 项威胁指标，自 %s 起", len(d.Ticked), beijing.Format(d.Since, time.DateOnly))
	if d.Days == allDays {
		text = fmt.Sprintf("按通报排查 %d 项威胁指标，回查所存的全部记录", len(d.Ticked))
	}
	if !d.BlockUntil.IsZero() {
		text += "；封禁至 " + beijing.FormatMinute(d.BlockUntil, "")
	}
	if d.ShouldWatch {
		text += "；持续监测"
	}
	return text + "。"
}

// nameForSitesBelow leaves out the title, which may name a victim.
func (r *record) nameForSitesBelow() string {
	return "通报 " + cmp.Or(r.heading.DocumentNumber, r.Number)
}

func (svc *Service) draftOrder(r *record, values []Value, until time.Time) blocking.OrderRequest {
	request := blocking.OrderRequest{
		Action: blockstate.Block, Sites: []string{svc.cfg.Cases.Log.Site.String()}, Until: until, Reason: r.nameForSitesBelow(),
	}
	for _, v := range values {
		if v.IsTicked {
			request.Targets = append(request.Targets, v.Blocks...)
		}
	}
	return request
}

// draftIndicators leaves out what is entered already, whose description a person may have written.
func (r *record) draftIndicators(values []Value) (claims []claim.Claim) {
	for _, v := range values {
		if !v.IsTicked || !v.CanWatch || v.IsWatched {
			continue
		}
		for _, c := range listClaims(v.Candidate) {
			c.Name, c.TLP = r.nameForSitesBelow(), r.heading.TLP
			claims = append(claims, c)
		}
	}
	return claims
}

// carryOut gives the order and enters the indicators of the latest decision. A refusal of one part is recorded, and does
// not stop the other. After any other error the leader tries again.
func (svc *Service) carryOut(ctx context.Context, r *record) error {
	values, err := svc.describeValues(r)
	if err != nil {
		return err
	}
	done := &outcome{Decision: r.decision.At}
	if request := svc.draftOrder(r, values, r.decision.BlockUntil); !request.Until.IsZero() && len(request.Targets) > 0 {
		given, err := svc.cfg.GiveOrder(ctx, r.decision.By, request)
		if err != nil && !isRefusal(err) {
			return err
		}
		done.BlockError = cmp.Or(describeError(err), cleanLine(strings.Join(given.Refused, "; "), 1000))
		for _, o := range given.Orders {
			done.Orders = append(done.Orders, o.ID)
		}
	}
	if claims := r.draftIndicators(values); r.decision.ShouldWatch && len(claims) > 0 {
		refusal, err := svc.cfg.AddIndicators(ctx, r.nameForSitesBelow(), claims)
		if err != nil && !isRefusal(err) {
			return err
		}
		done.WatchError = describeError(cmp.Or(err, refusal))
	}
	return svc.addEntries(ctx, program, r.Number, cases.NoticeChange{}, entry{Outcome: done})
}

// isRefusal reports whether the same request would fail again.
func isRefusal(err error) bool {
	codes := []api.Code{api.CodeBadRequest, api.CodeRefused, api.CodeConflict, api.CodeNotFound}
	return slices.Contains(codes, api.CodeOf(err)) || errors.Is(err, docstore.ErrInvalid) || errors.Is(err, docstore.ErrFull)
}

// describeError leaves out a problem's hint, which speaks of another command.
func describeError(err error) string {
	if err == nil {
		return ""
	}
	if problem, ok := errors.AsType[*api.Problem](err); ok {
		return cleanLine(problem.Message, 1000)
	}
	return cleanLine(err.Error(), 1000)
}
