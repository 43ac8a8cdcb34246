package cases

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/internal/netrange"
	"fengsui/node/soc/plan"
)

// A period is a kind of case that covers a span of days with special duties, and its mode says what those days are for.
// Periods in these two modes, an attack-and-defence exercise and a special inspection, end with a written summary.
const (
	modeExercise     = "exercise"
	modeSpecialCheck = "special_check"
)

const attackersMax = 200 // maximum number of addresses and networks of an attacking team

func parseNetworks(text string) (list []netip.Prefix, err error) {
	for _, word := range uservalue.SplitNetworks(text) {
		network, err := uservalue.ParseNetwork(word)
		list = append(list, network.Prefixes()...)
		if err != nil || len(list) > attackersMax {
			return nil, invalidf("%.60q is no address or network, or one more than %d", word, attackersMax)
		}
	}
	return list, nil
}

// attackers returns the networks of an exercise's attacking team, from the latest entry in the case's history that
// names them.
func (c *caseState) attackers() []netip.Prefix {
	e := c.last(AttackersNamed)
	if e == nil {
		return nil
	}
	list, _ := parseNetworks(e.Text) // checked when it was entered
	return list
}

// linkExerciseAlerts adds the attacking team's alerts to each open exercise of this site. The alerts then list the
// exercise as one of their cases. Alerts are added in groups of related alerts, and an exercise that already has the
// maximum of hopsMax groups is skipped.
func (e *Engine) linkExerciseAlerts(ctx context.Context) error {
	if e.Groups == nil { // the optional function that searches alert groups
		return nil
	}
	var numbers []string
	err := e.Each(ctx, systemCaller, Filter{Kind: KindPeriod, State: "open"}, func(r *Row) bool {
		if r.Mode == modeExercise && r.Site == e.Log.Site && len(r.Groups) < hopsMax {
			numbers = append(numbers, r.Number)
		}
		return true
	})
	for _, number := range numbers {
		err = errors.Join(err, e.linkAlertsToExercise(ctx, number))
	}
	return err
}

// linkAlertsToExercise adds the new alert groups from the attacking team's networks to one exercise. Each group becomes
// a hop, which is one step of the exercise's attack path.
//
// An alert group can grow for maxGroupAge. The search therefore continues for that long after the end of the exercise,
// or after the attackers were last named if that is later.
func (e *Engine) linkAlertsToExercise(ctx context.Context, number string) error {
	c, err := e.load(ctx, systemCaller, number)
	if err != nil {
		return err
	}
	attackers := c.attackers()
	// Until is the exercise's last day, so the exercise ends one day after it.
	end := c.Until.AddDate(0, 0, 1)
	pastCutoff := c.now.After(end.Add(maxGroupAge)) && c.now.After(c.last(AttackersNamed).time().Add(maxGroupAge))
	if attackers == nil || c.now.Before(c.From) || pastCutoff {
		return nil
	}
	groups, err := e.Groups(ctx, GroupQuery{From: c.From, To: end})
	if err != nil {
		return err
	}
	path := c.attackPath()
	groups = slices.DeleteFunc(groups, func(hop Hop) bool {
		source, _ := netip.ParseAddr(hop.Source) // an invalid address is in no network
		containsSource := func(p netip.Prefix) bool { return p.Contains(source.Unmap()) }
		isSameGroup := func(known Hop) bool { return known.Group == hop.Group }
		return !slices.ContainsFunc(attackers, containsSource) || slices.ContainsFunc(path, isSameGroup)
	})
	groups = groups[:min(len(groups), hopsMax-len(path))]
	for i := range groups {
		// The description of the attack may contain sensitive data.
		groups[i].Description = e.Mask(groups[i].Description)
	}
	ch := &change{caseState: c}
	ch.addHops(groups)
	return e.commitChanges(ctx, []*change{ch})
}

// needsSummary reports whether the case is an exercise or special inspection that still lacks its summary. No summary
// is required if the emergency plan, the document that defines the duties and deadlines of cases, has no tasks for the
// mode. That is true of older plans.
func (c *caseState) needsSummary() bool {
	return c.Kind == KindPeriod && oneOf(c.Mode, modeExercise, modeSpecialCheck) && c.first(Summarised) == nil &&
		slices.ContainsFunc(c.plan.Tasks, func(t plan.Task) bool { return t.During == c.Mode })
}

// summaryHeadings returns the subjects that the plan prescribes for the summary of an exercise.
func (c *caseState) summaryHeadings() []string {
	i := slices.IndexFunc(c.plan.Forms, func(f plan.Form) bool { return f.EN == "summary of an exercise" })
	if i < 0 || c.Mode != modeExercise {
		return nil
	}
	return fieldNames(&c.plan.Forms[i])
}

// refuseIncompleteSummary refuses a summary that lacks a heading, or has no text under one.
func (c *caseState) refuseIncompleteSummary(text string) *Refusal {
	headings := c.summaryHeadings()
	var missing []string
	for _, heading := range headings {
		_, section, _ := strings.Cut(text, heading)
		section = strings.TrimLeft(section, "：: \n")
		startsNextSection := slices.ContainsFunc(headings, func(next string) bool { return strings.HasPrefix(section, next) })
		if startsNextSection || !plan.HasContent(section) {
			missing = append(missing, heading)
		}
	}
	if missing == nil {
		return nil
	}
	return &Refusal{Message: Word{"总结缺少这些方面", "the summary says nothing on these subjects"}, Missing: missing}
}

// summaryOffer returns a prefilled summary entry (an Offer) that the caller can submit for a period. It repeats the
// last summary if there is one, and otherwise drafts one in Chinese from the period's statistics. It returns nil unless
// the caller is staff at the period's site or at a site above it.
func (c *caseState) summaryOffer(who Caller) *Offer {
	if c.Kind != KindPeriod || !who.Staff || !c.tree.Contains(c.localSite, c.Site) {
		return nil
	}
	if last := c.last(Summarised); last != nil {
		return c.offer(who, Entry{What: Summarised, Text: last.Text})
	}
	var confirmed, finished int
	// The receivers are the sites and units (member organizations) to which the period was announced. Each one confirms
	// the announcement and completes the tasks separately. With nil, receivers lists only those that have reported
	// back.
	receivers := c.receivers(nil)
	// The empty unit selects the tasks of the site itself.
	tasks := len(c.tasks(""))
	for _, r := range receivers {
		if !r.Confirmed.IsZero() {
			confirmed++
		}
		if tasks > 0 && len(r.Done) >= tasks {
			finished++
		}
	}
	// Feedback is any note from another site or from a unit.
	feedback := c.count(func(e *event) bool { return e.What == Noted && (e.origin() != c.Site || e.Unit != "") })
	// The text gives the numbers of receivers, of those that confirmed, of those that finished all tasks, and of
	// feedback notes.
	text := fmt.Sprintf("%s：送达 %d 家，确认 %d 家，完成全部任务 %d 家，收到反馈 %d 条。", c.Title, len(receivers), confirmed, finished,
		feedback)
	if path := c.attackPath(); c.Mode == modeExercise {
		targets := map[string]bool{}
		for _, hop := range path {
			targets[hop.Target] = true
		}
		text += fmt.Sprintf("发现攻击队告警 %d 组，涉及目标 %d 个。", len(path), len(targets))
	}
	for _, heading := range c.summaryHeadings() {
		text += "\n" + heading + "："
	}
	return c.offer(who, Entry{What: Summarised, Text: text})
}

// normalizeAttackers returns the networks of an attacking team in the spelling that sites of every release read.
func normalizeAttackers(text string) (string, error) {
	networks, err := parseNetworks(text)
	var words []string
	for _, network := range networks {
		words = append(words, netrange.Format(network))
	}
	return strings.Join(words, " "), err
}
