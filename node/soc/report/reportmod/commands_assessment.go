package reportmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/report"
	"fengsui/node/soc/stats"
)

// readPeriodArg returns the command's optional argument.
func readPeriodArg(f *command.Flags, defaultPeriod string) string {
	return cmp.Or(strings.Join(f.Args, ""), defaultPeriod)
}

func reportTrendCommand() command.Command {
	return command.ForNode("report trend", "[PERIOD] [--site SITE] [--json]", 0, 1,
		"show twelve months of incidents, and the times to detect and respond",
		`The last month is the one in which PERIOD ends; the default is this month. Times are means, in minutes.

    fengsui report trend`, func(f *command.Flags) command.Action {
			site := f.String("site", "", "")
			return func(ctx context.Context, c *api.Client) error {
				months, err := Trend.Call(ctx, c, TrendInput{Period: readPeriodArg(f, stats.Month), Scope: *site})
				if err != nil {
					return err
				}
				header := []string{"month", "incidents>", "minutes to detect>", "minutes to respond>"}
				return command.PrintAll(f, months, header, func(m stats.TrendMonth) []any {
					return []any{m.Month, m.Incidents, formatMinutes(m.Detect), formatMinutes(m.Respond)}
				})
			}
		})
}

func formatMinutes(m stats.Mean) string {
	if m.Cases == 0 {
		return "-"
	}
	return fmt.Sprintf("%.0f", m.Minutes)
}

func reportIndicatorsCommand() command.Command {
	return command.ForNode("report indicators", "[PERIOD] [--json]", 0, 1,
		"show the performance indicators, their targets, and which are met",
		`The default period is this year. report target changes the targets, and report assess records the result.

    fengsui report indicators last-year`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				sheet, err := Indicators.Call(ctx, c, IndicatorsInput{Period: readPeriodArg(f, stats.Year)})
				if err != nil {
					return err
				}
				return printIndicators(f, &sheet)
			}
		})
}

func printIndicators(f *command.Flags, sheet *report.Indicators) error {
	if *f.JSON {
		f.Rows("groups")
		return command.PrintJSON(f.Env.Stdout, sheet)
	}
	var rows [][]any
	for _, g := range sheet.Groups {
		group := api.Wording{ZH: g.Name.ZH, EN: g.Name.EN}.In(f.Env.Lang())
		for _, i := range g.Indicators {
			name := api.Wording{ZH: i.Name.ZH, EN: i.Name.EN}.In(f.Env.Lang())
			result := command.Word(cmp.Or(i.Result, "no value"))
			rows = append(rows, []any{group, name, i.Value, i.Target.String(), result})
		}
	}
	header := []string{"group", "indicator", "value>", "target>", "result"}
	if err := command.PrintAll(f, rows, header, func(row []any) []any { return row }); err != nil {
		return err
	}
	f.Printf("\n%s: %d targets met, %d missed\n", sheet.Period.Name, sheet.Met, sheet.Missed)
	if sheet.Missing != nil {
		f.Notef("these sites did not answer in full: %s\n", strings.Join(sheet.Missing, ", "))
	}
	return nil
}

func reportTargetCommand() command.Command {
	return command.ForNode("report target",
		"INDICATOR [--at-least N | --at-most N] [--group GROUP] [--value N] [--period PERIOD] [--remove] [--json]",
		1, 1, "set the target of a performance indicator, or add one of the site's own",
		`INDICATOR is a name from report indicators. A new name adds an indicator, which needs a target and a GROUP:
management, construction, operation or posture. Write N with % if it is a share.
--value enters the value of such an indicator for --period, by default this year.
--remove removes it, or restores the default target of a computed indicator.

    fengsui report target 工单办结率 --at-least 95%
    fengsui report target 培训覆盖率 --group management --at-least 90% --value 93%`,
		func(f *command.Flags) command.Action {
			var change report.IndicatorChange
			parseInto := func(number **float64) func(string) error {
				return func(text string) error {
					digits, isPercent := strings.CutSuffix(text, "%")
					n, err := strconv.ParseFloat(digits, 64)
					if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
						return errors.New("want a number such as 30 or 95%")
					}
					*number = &n
					change.Percent = change.Percent || isPercent
					return nil
				}
			}
			f.Func("at-least", "", parseInto(&change.AtLeast))
			f.Func("at-most", "", parseInto(&change.AtMost))
			f.Func("value", "", parseInto(&change.Value))
			f.StringVar(&change.Group, "group", "", "")
			f.StringVar(&change.Period, "period", "", "")
			f.SetKind(uservalue.Period, "period")
			f.BoolVar(&change.Remove, "remove", false, "")
			return func(ctx context.Context, c *api.Client) error {
				change.Name = f.Args[0]
				sheet, err := ChangeIndicator.Call(ctx, c, api.BodyOf(change))
				if err != nil {
					return err
				}
				return printIndicators(f, &sheet)
			}
		})
}

func reportAssessCommand() command.Command {
	return command.ForNode("report assess", "[PERIOD] [--json]", 0, 1,
		"record the yearly assessment against the indicators' targets",
		`Enters each indicator with its value, target and result into the register kpi. The default period is this year.

    fengsui report assess last-year`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				period := readPeriodArg(f, stats.Year)
				register, err := RecordIndicators.Call(ctx, c, api.BodyOf(NewReport{Period: period}))
				if err != nil {
					return err
				}
				if *f.JSON {
					f.Rows("records")
					return command.PrintJSON(f.Env.Stdout, register)
				}
				f.Printf("the assessment is recorded: `fengsui register show kpi` shows it\n")
				return nil
			}
		})
}
