package rollouttext

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy/reconciler"
)

func orDash[T int | uint64](n T) any {
	if n == 0 {
		return "-"
	}
	return n
}

// translator returns the printer for the policy commands, in the language of w.
func translator(w io.Writer) i18n.Printer {
	return i18n.Printer{Language: terminal.PrinterOf(w).Language, Context: "policy"}
}

// Terms describes where and when a policy is in force. It returns "" for everywhere and always.
func Terms(printer i18n.Printer, p api.Policy) string {
	if p.Withdrawn {
		return printer.T("withdrawn")
	}
	var parts []string
	// addTerm omits a term that is not set. Its value is then empty, or "-" for a zero time.
	addTerm := func(prefix string, values ...string) {
		if joined := strings.Join(values, " "); joined != "" && joined != "-" {
			parts = append(parts, printer.T(prefix)+joined)
		}
	}
	addTerm("", p.Targets...)
	addTerm("tier ", p.Terms.Tiers...)
	addTerm("label ", p.Terms.Labels...)
	// Binding is "mandatory", "default" or empty. It limits how lower sites may deviate from the policy.
	addTerm("", printer.T(p.Terms.Binding))
	addTerm("from ", command.FormatTime(p.Terms.From))
	addTerm("until ", command.FormatTime(p.Terms.Until))
	// Needs lists the policies that a node must apply before this one.
	addTerm("needs ", p.Terms.Needs...)
	return terminal.Clean(strings.Join(parts, ", "))
}

// Heading prints the summary of a policy's status.
func Heading(w io.Writer, s api.PolicyStatus) {
	p, printer := s.Policy, translator(w)
	fmt.Fprint(w, printer.Sprintf("%s version %d issued by %s at %s\n", terminal.Clean(p.Kind+" "+p.Name), p.Version,
		p.Issuer, command.FormatTime(p.Created)))
	// Notice, if set, warns that nodes hold versions that this site does not know.
	for _, line := range []string{Terms(printer, p), printer.Message(s.Notice)} {
		if line != "" {
			fmt.Fprintln(w, line)
		}
	}
	if len(s.Sites) == 0 {
		fmt.Fprintln(w, printer.T("it is meant for no site here or below"))
	}
	if t := p.Tally; t.Wanted > 0 {
		fmt.Fprint(w, printer.Sprintf("sites: %d wanted = %d in force + %d on its way + %d declined + %d refused\n",
			t.Wanted, t.InForce, t.OnItsWay, t.Declined, t.Refused))
	}
	// The gate is the health check that each group of sites must pass before the next group gets the version.
	if r := p.Rollout; r != nil {
		fmt.Fprint(w, printer.Sprintf("roll-out of version %d: %s\n", r.Version, printer.Message(describeStage(r))))
		for _, failure := range gateFailures(printer, r) {
			fmt.Fprintln(w, printer.T("the gate failed:"), failure)
		}
	}
}

// describeStage describes the state of a roll-out. A roll-out applies a version to the sites in successive groups,
// called waves. The current wave is the first one that has not passed its health check.
func describeStage(r *api.Rollout) string {
	currentWave := slices.IndexFunc(r.Waves, func(w api.RolloutWave) bool { return w.Passed.IsZero() })
	if currentWave < 0 {
		return r.State
	}
	return fmt.Sprintf("%s in wave %d of %d", strings.ReplaceAll(r.State, "-", " "), currentWave+1, len(r.Waves))
}

// gateFailures describes each measurement, such as the alert rate, that exceeds its limit at the gate. The gate is the
// health check that a wave of sites must pass.
func gateFailures(printer i18n.Printer, r *api.Rollout) (list []string) {
	units := map[string]string{"alerts": " times the usual", "drops": " points more", "cpu": " points more"}
	for _, g := range r.Gate {
		if g.Value > g.Limit {
			list = append(list, terminal.Clean(printer.Sprintf("%s %g%s, limit %g, at %s", g.Measure,
				math.Round(g.Value*100)/100, printer.T(units[g.Measure]), g.Limit, strings.Join(g.Sites, " "))))
		}
	}
	return list
}

// triggersRollback reports whether the gate has failed in a way that rolls the version back automatically. The measure
// "stalled", which counts the sites for which a wave has waited too long, never causes a rollback.
func triggersRollback(r *api.Rollout) bool {
	return r.OnFailure == "rollback" &&
		slices.ContainsFunc(r.Gate, func(g api.GateReading) bool { return g.Value > g.Limit && g.Measure != "stalled" })
}

// Status prints one line per site or, if nodes is set, per node.
func Status(w io.Writer, s api.PolicyStatus, nodes bool) error {
	if nodes {
		// In a header, ">" aligns the column to the right, and "…" allows it to be truncated.
		t := terminal.NewTable("site", "node", "version>", "state", "at", "reason…")
		for _, n := range s.Nodes {
			t.Row(n.Site, n.Node, n.Version, command.Word(n.State), command.FormatTime(n.At),
				translateReason(w, n.State, n.Reason))
		}
		return t.Print(w)
	}
	t := terminal.NewTable("site", "wave>", "runs>", "state", "since", "health", "reason…")
	for _, site := range s.Sites {
		t.Row(site.Site, orDash(site.Wave), orDash(site.VersionInForce), command.Word(site.State),
			command.FormatTime(site.At),
			command.Word(site.Health), translateReason(w, site.State, site.Reason))
	}
	return t.Print(w)
}

// translateReason translates a reason reported by a node. The states "held" and "holds" mean that a user has pinned the
// site to an earlier version. The reason is then that user's text, and is not translated.
func translateReason(w io.Writer, state, text string) string {
	if state == "held" || state == "holds" {
		return text
	}
	return translator(w).Message(text)
}

// Pending describes the work that is still in progress, or returns "" if there is none. Policy.Sites counts the sites
// by state.
func Pending(s api.PolicyStatus) string {
	r := s.Policy.Rollout
	aboutToRollBack := r != nil && r.State == "paused" && triggersRollback(r)
	running := r != nil && r.State == "running"
	if running || aboutToRollBack {
		return fmt.Sprintf("%s, applied at %d of %d sites", describeStage(r), s.Policy.Sites["applied"], len(s.Sites))
	}
	awaited := 0
	for _, site := range s.Sites {
		if (site.State == "issued" || site.State == "received") && site.Limits.AnswersWithin(api.AwaitedDelayMax) {
			awaited++
		}
	}
	if awaited > 0 {
		return fmt.Sprintf("%d of %d sites to go", awaited, len(s.Sites))
	}
	return ""
}

// Failure returns an error if a policy has failed to reach its targets.
func Failure(s api.PolicyStatus) error {
	r := s.Policy.Rollout
	paused := r != nil && r.State == "paused"
	rolledBackByGate := r != nil && r.State == "rolled-back" && triggersRollback(r)
	if paused || rolledBackByGate {
		return fmt.Errorf("the roll-out of version %d was %s", r.Version, describeStage(r))
	}
	if n := s.Policy.Sites["refused"]; n > 0 {
		return fmt.Errorf("%d of %d sites have refused it", n, len(s.Sites))
	}
	if len(s.Sites) == 0 && !s.Policy.Withdrawn {
		return errors.New("no site has applied it: compare its targets with `fengsui topology show`")
	}
	return nil
}

// Check prints the result of checking a draft policy. The column "cost" is the number of steps per packet that the
// draft's rules would take.
//
// With dryRun, Check also compares the hits on sampled traffic under the policy in force ("now") and under the draft
// ("then"). The column "a day" scales the draft's hits to all traffic of one day.
func Check(w io.Writer, c api.PolicyCheck, dryRun bool) error {
	changes, printer := c.Changes, translator(w)
	if changes.Refusal == "" {
		fmt.Fprint(w, printer.Sprintf("%d entries, %d before: %d added, %d changed, %d removed\n", changes.After,
			changes.EntriesBefore,
			changes.Added, changes.Changed, changes.Removed))
	}
	if changes.Shrinks {
		fmt.Fprintln(w, printer.T("it shrinks by half or more"))
	}
	if len(changes.DroppedSites) > 0 {
		fmt.Fprintln(w, printer.T("it goes out of force at"), terminal.Clean(strings.Join(changes.DroppedSites, " ")))
	}
	if len(changes.AddedSites) > 0 {
		fmt.Fprintln(w, printer.T("it is widened to"), terminal.Clean(strings.Join(changes.AddedSites, " ")))
	}
	if changes.LosesEnd {
		fmt.Fprintln(w, printer.T("it loses its end"))
	}
	header := []string{"site", "wave>", "verdict", "cost>"}
	if dryRun {
		header = append(header, "packets>", "hits now>", "then>", "a day>")
	}
	t := terminal.NewTable(append(header, "reason…")...)
	var hits []api.DryRunHit
	for _, s := range c.Sites {
		row := []any{s.Site, orDash(s.Wave), command.Word(s.State), orDash(s.Cost)}
		if run := s.DryRun; dryRun && run != nil && run.Packets > 0 {
			var perDay any = "-"
			if run.PerDay != nil {
				perDay = *run.PerDay
			}
			row = append(row, run.Packets, run.Before, run.After, perDay)
			hits = append(hits, run.Hits...)
		} else if dryRun {
			row = append(row, "-", "-", "-", "-")
		}
		t.Row(append(row, translateReason(w, s.State, s.Reason))...)
	}
	if err := t.Print(w); err != nil {
		return err
	}
	for _, s := range c.Sites {
		fmt.Fprint(w, FormatSkipped(printer, s.Site, s.Skipped))
	}
	if len(hits) == 0 {
		return nil
	}
	fmt.Fprintln(w)
	t = terminal.NewTable("now>", "then>", "changes most…")
	for _, h := range reconciler.MostChanged(hits) {
		t.Row(h.Before, h.After, h.RuleOrEntry)
	}
	return t.Print(w)
}

// CheckError returns an error if the check shows that a draft should not be issued as it is.
func CheckError(c api.PolicyCheck) error {
	if c.Changes.Refusal != "" {
		return fmt.Errorf("every site would refuse it: %s", terminal.Clean(c.Changes.Refusal))
	}
	refusing, cost := 0, uint64(0)
	for _, s := range c.Sites {
		cost = max(cost, s.Cost)
		if s.State == "refuses" {
			refusing++
		}
	}
	if refusing > 0 {
		return fmt.Errorf("%d of %d sites would refuse it", refusing, len(c.Sites))
	}
	if report := c.Changes.ImportReport; report != nil && len(report.Refused) > 0 {
		return fmt.Errorf("the list would be issued without %d of its entries", len(report.Refused))
	}
	if cost > c.CostMax {
		return fmt.Errorf("the rules would cost %d steps a packet, over the limit of %d; `fengsui rules profile` names the costly ones",
			cost, c.CostMax)
	}
	return nil
}
