package triagemod

import (
	"cmp"
	"context"
	"fmt"

	"fengsui/analyze/alert"
	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/triage"
)

func triageNoisyCommand() command.Command {
	return command.ForNode("triage noisy", "[--site SITE] [--days N] [--limit N] [--json]", 0, 0,
		"list the noisiest rules, each with a proposed remedy",
		`Rules with the most alert groups come first, over the last 7 days or --days (at most 30). The false share is that of false positives
among the groups that have a verdict. To apply a remedy, pass the row's group to "triage false".

    fengsui triage noisy --days 30`,
		func(f *command.Flags) command.Action {
			scope := f.String("site", "", "this site and all below it")
			days := f.Int("days", 7, "how far back alerts are counted")
			f.SetKind(uservalue.Days, "days")
			limit := f.Int("limit", 20, "how many at most")
			return func(ctx context.Context, c *api.Client) error {
				if *days < 1 || *limit < 1 {
					return command.Usagef("--days and --limit must be at least 1")
				}
				query := triage.NoisyQuery{Scope: triage.Scope(*scope), Days: *days, Limit: *limit}
				list, err := NoisyRules.Call(ctx, c, query)
				if err != nil {
					return err
				}
				notePartial(f, list.Partial)
				header := []string{"group", "groups", "count", "false share", "remedy", "alert…"}
				return command.PrintAll(f, list.Rules, header, func(r triage.NoisyRule) []any {
					falseShare := "-"
					if r.Triaged > 0 {
						falseShare = fmt.Sprintf("%d%% (%d/%d)", r.FalsePercent, r.Impact.False, r.Triaged)
					}
					return []any{
						string(r.Group.ID), r.Impact.Groups, r.Impact.Alerts, falseShare,
						describeRemedy(f, &r), groupTitle(f.Env, &r.Group),
					}
				})
			}
		})
}

func describeRemedy(f *command.Flags, r *triage.NoisyRule) string {
	isSuppression := r.Remedy == triage.RemedySuppressSource || r.Remedy == triage.RemedySuppressTarget
	switch {
	case r.Disabled:
		return f.T("already disabled")
	case isSuppression && !r.SuppressedUntil.IsZero():
		return f.T("already suppressed")
	case r.Remedy == triage.RemedyLower && r.LevelSet == int(alert.Low):
		return f.T("already lowered")
	case r.Remedy == triage.RemedySuppressSource:
		return f.Sprintf("suppress the source %s", r.Group.Source)
	case r.Remedy == triage.RemedySuppressTarget:
		return f.Sprintf("suppress the target %s", cmp.Or(r.Group.Target, r.Group.Host, r.Group.Entity))
	case r.Remedy == triage.RemedyDisable:
		return f.T("disable the rule")
	case r.Remedy == triage.RemedyLower:
		return f.T("lower the rule")
	case r.Remedy == triage.RemedyKeep:
		return f.T("keep the rule")
	}
	return f.T("triage some first")
}
