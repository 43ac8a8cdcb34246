package triagemod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/exception"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/triage"
)

// maxGroupsPerDecision is the limit of triage.Decision.Groups.
const maxGroupsPerDecision = 500

// falseAlarmOptions holds the flags of "triage false".
type falseAlarmOptions struct {
	reason, match, lower                   string
	suppress, disable, dryRun, force, over bool
	hours, days                            int
	except                                 exception.Conditions
}

func triageFalseCommand() command.Command {
	return command.ForNode("triage false",
		"GROUP… [--reason TEXT] [--match pair|source|target|site|rule] [--suppress] [--duration 48h] "+
			"[--url PATH] [--parameter NAMES] [--program PATH] [--parent PATH] [--account NAME] "+
			"[--lower LEVEL | --disable] [--days N] [--dry-run] [--force] [--over] [--yes] [--json]", 1, -1,
		"mark false alarms with the matching open groups, and suppress, lower or disable their rule",
		`--match also marks the open groups of the same rule: those with the same source and target, source or target at the group's site, or all.
--suppress silences future alerts of that match, for 720 hours or --duration. --lower (high, medium or low) and --disable change the rule
at this site and below, and need the right "issue". --dry-run only counts what each match would have hidden in the last 7 days, or --days.
If some of that was handled as an attack, or involves a compromised host or an incident, --force is needed.
Each step is tried even if another fails.

--url, --parameter, --program, --parent and --account limit the mark and the suppression to the alerts that have all these values.
--dry-run lists the values. A path that ends in /* or \* covers its folder. With them, --match site covers any address at the group's site.

    fengsui triage false `+exampleGroup+` --match source --suppress --reason "our own scanner"
    fengsui triage false `+exampleGroup+` --match target --url /bi/query --parameter sql --suppress --reason "reports"`,
		func(f *command.Flags) command.Action {
			var o falseAlarmOptions
			f.StringVar(&o.reason, "reason", "", "why it is done")
			f.StringVar(&o.match, "match", "", "also the open groups of the same pair, source, target, site or rule")
			f.Func("url", "only alerts about this path", parseConditionFlag(&o.except.URL))
			f.Func("parameter", "only attacks in these parameters", parseConditionFlag(&o.except.Parameter))
			f.Func("program", "only alerts about the program at this path", parseConditionFlag(&o.except.Program))
			f.Func("parent", "only alerts whose process has this parent", parseConditionFlag(&o.except.Parent))
			f.Func("account", "only alerts about this account", parseConditionFlag(&o.except.Account))
			f.BoolVar(&o.suppress, "suppress", false, "silence future alerts of the match")
			f.Func("duration", "how long a block or suppression lasts", parseHoursFlag(&o.hours))
			f.StringVar(&o.lower, "lower", "", "lower the rule to this level")
			f.BoolVar(&o.disable, "disable", false, "disable the rule")
			f.IntVar(&o.days, "days", 7, "how far back alerts are counted")
			f.BoolVar(&o.dryRun, "dry-run", false, "only count what would be hidden")
			f.BoolVar(&o.force, "force", false, "also if real attacks may be hidden")
			f.BoolVar(&o.over, "over", false, "also what somebody else has")
			return func(ctx context.Context, c *api.Client) error { return o.run(ctx, f, c) }
		})
}

func (o *falseAlarmOptions) validate() error {
	switch {
	case o.days < 1:
		return command.Usagef("--days must be at least 1")
	case o.lower != "" && o.disable:
		return command.Usagef("give either --lower or --disable")
	case o.suppress && (o.match == "" || o.match == triage.MatchRule):
		return command.Usagef("--suppress needs --match pair, source or target; a whole rule is silenced by --disable")
	case o.hours != 0 && !o.suppress:
		return command.Usagef("--duration needs --suppress")
	case strings.TrimSpace(o.reason) == "" && !o.dryRun:
		return command.Usagef("say why with --reason: it is written into the audit")
	}
	return o.validateException()
}

func (o *falseAlarmOptions) run(ctx context.Context, f *command.Flags, c *api.Client) error {
	if err := o.validate(); err != nil {
		return err
	}
	var selected []triage.ID
	for _, id := range f.Args {
		selected = append(selected, triage.ID(id))
	}
	query := triage.FalseAlarmQuery{Groups: selected, Days: o.days, Except: o.except}
	preview, err := PreviewFalseAlarm.Call(ctx, c, api.BodyOf(query))
	if err != nil {
		return err
	}
	notePartial(f, preview.Partial)
	match, err := o.chooseMatch(&preview)
	if err != nil {
		return err
	}
	change, err := o.chooseRuleChange(&preview)
	if err != nil {
		return err
	}
	if err := o.reviewException(f, &preview, match); err != nil {
		return err
	}
	if o.dryRun {
		return printMatches(f, preview.Matches)
	}
	impact := match.Impact
	if change != nil {
		impact = preview.Rules[0].Impact
	}
	reachesFurther := change != nil || match.Match != triage.MatchSelected
	if reachesFurther && impact.HasRisk() && !o.force {
		return fmt.Errorf("this would also cover %d groups handled as attacks, %d with a compromised host and %d in "+
			"an incident: check them, then add --force", impact.Real, impact.Compromised, impact.Incident)
	}
	if reachesFurther {
		err := f.Confirm("In the last %d days, this would have covered %d alerts in %d groups.",
			o.days, impact.Alerts, impact.Groups)
		if err != nil {
			return err
		}
	}
	outcome, markErr := o.markGroups(ctx, c, selected, match)
	if match.MoreOpen > 0 {
		f.Notef("%d matching groups are still open: run the command again\n", match.MoreOpen)
	}
	ruleErr := o.changeRule(ctx, f, c, change)
	if markErr != nil && len(outcome.Done)+len(outcome.Refused) == 0 {
		return errors.Join(markErr, ruleErr)
	}
	return errors.Join(markErr, ruleErr, printDecisionResult(f.Env, f, outcome))
}

func (o *falseAlarmOptions) chooseMatch(preview *FalseAlarmPreview) (*triage.MatchImpact, error) {
	var offered []string
	for i, m := range preview.Matches {
		if m.Match != cmp.Or(o.match, triage.MatchSelected) {
			offered = append(offered, m.Match)
			continue
		}
		if o.suppress && !m.Suppressible {
			return nil, errors.New("these alerts cannot be suppressed: they name no rule, or come from a third-party platform")
		}
		return &preview.Matches[i], nil
	}
	return nil, command.Usagef("--match is %q, but these groups allow only: %s", o.match, strings.Join(offered, ", "))
}

// chooseRuleChange returns the change that the flags ask for, or nil if they ask for none.
func (o *falseAlarmOptions) chooseRuleChange(preview *FalseAlarmPreview) (*RuleChange, error) {
	if o.lower == "" && !o.disable {
		return nil, nil
	}
	if len(preview.Rules) != 1 {
		return nil, command.Usagef("--lower and --disable need groups of one rule")
	}
	rule := &preview.Rules[0]
	i := slices.IndexFunc(rule.Changes, func(c RuleChange) bool {
		if c.Level == 0 {
			return o.disable
		}
		return alert.Level(c.Level).String() == o.lower
	})
	switch {
	case rule.Disabled:
		return nil, errors.New("the rule is already disabled")
	case len(rule.Changes) == 0:
		return nil, errors.New("this rule cannot be changed from here")
	case i < 0:
		return nil, command.Usagef("--lower is %q, but must be a level below %s", o.lower, alert.Level(rule.Level))
	case rule.Changes[i].LockedBy != "":
		return nil, fmt.Errorf("the overrides %s of site %s take precedence for this rule: ask for the change there",
			rule.Changes[i].LockedList, rule.Changes[i].LockedBy)
	}
	return &rule.Changes[i], nil
}

// markGroups marks the selected and the matching groups. It returns what was done, also after an error.
func (o *falseAlarmOptions) markGroups(
	ctx context.Context, c *api.Client, selected []triage.ID, match *triage.MatchImpact,
) (triage.Outcome, error) {
	plain := triage.Decision{Verb: triage.MarkFalsePositive, Text: o.reason, Override: o.over, Except: o.except}
	var all triage.Outcome
	var suppressErr error
	remaining := slices.Concat(selected, match.OpenGroups)
	// The suppression is ordered once for each selected group, and covers the matching ones.
	if o.suppress {
		order := plain
		order.Groups, order.Suppress, order.Hours = selected, match.Match, o.hours
		all, suppressErr = Decide(ctx, c, order)
		if suppressErr == nil {
			remaining = match.OpenGroups
		} else {
			suppressErr = fmt.Errorf("the suppression is not in force: %w", suppressErr)
		}
	}
	for batch := range slices.Chunk(remaining, maxGroupsPerDecision) {
		plain.Groups = batch
		outcome, err := Decide(ctx, c, plain)
		if err != nil {
			return all, errors.Join(suppressErr, err)
		}
		all.Done = append(all.Done, outcome.Done...)
		all.Derived = append(all.Derived, outcome.Derived...)
		all.Refused = append(all.Refused, outcome.Refused...)
	}
	return all, suppressErr
}

func (o *falseAlarmOptions) changeRule(ctx context.Context, f *command.Flags, c *api.Client, change *RuleChange) error {
	if change == nil {
		return nil
	}
	line := change.Line + " # " + strings.Join(strings.Fields(o.reason), " ")
	request := api.OverrideRequest{Name: change.List, Add: []string{line}}
	result, err := policymod.ChangeOverrides.Call(ctx, c, api.BodyOf(request))
	if err != nil {
		return fmt.Errorf("the rule is unchanged: %w", err)
	}
	f.Notef("added to the overrides %s: %s\n", change.List, terminal.Clean(change.Line))
	return policymod.OfferRetraction(ctx, f, c, result.Policy)
}

func printMatches(f *command.Flags, matches []triage.MatchImpact) error {
	header := []string{"matching", "count", "groups", "open", "as attacks", "compromised", "in incidents"}
	return command.PrintAll(f, matches, header, func(m triage.MatchImpact) []any {
		i := m.Impact
		return []any{m.Match, i.Alerts, i.Groups, i.Open, i.Real, i.Compromised, i.Incident}
	})
}

// notePartial warns that the groups before a time are missing, unless that time is zero.
func notePartial(f *command.Flags, before time.Time) {
	if !before.IsZero() {
		f.Notef("groups before %s are missing: they are too many, or the event store does not answer\n",
			command.FormatTime(before))
	}
}
