package reportmod

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases/casesmod"
	periodic "fengsui/node/soc/report"
	"fengsui/node/soc/stats"
)

// periodHelp describes the argument PERIOD. A key period is a time of heightened protection. A first threat analysis
// is a service provider's initial report, and an acceptance report is written at the end of a contract.
const periodHelp = `PERIOD is 2026-12, 2026-W51, 2026-H2, 2026, the days of a key period as 2026-10-01_2026-10-07, or week, month, half or year for the present one.
2026-12-26 is a daily report. _first or _accept after two days makes a first threat analysis or an acceptance report.
day is today. last-day, last-week, last-month, last-half and last-year are the last complete ones.`

// reportStatsCommand defines `report stats`. It prints one row per region or, with --units, one row per unit (an
// organisation that the site looks after).
//
// In each call of command.ForNode in this file, the two numbers are the minimum and the maximum number of positional
// arguments. f.T translates a text into the user's language, and command.Word marks a value to be translated when it is
// printed.
func reportStatsCommand() command.Command {
	return command.ForNode("report stats", "PERIOD [--units] [--json]", 1, 1,
		"count a period's alerts, tickets and incidents, by region or unit", periodHelp+`

    fengsui report stats month --units`, func(f *command.Flags) command.Action {
			units := f.Bool("units", false, "")
			return func(ctx context.Context, c *api.Client) error {
				summary, err := Statistics.Call(ctx, c, PeriodInput{Period: f.Args[0]})
				if err != nil {
					return err
				}
				// f.Rows declares which member of the JSON output holds the rows of the table.
				f.Rows("regions")
				if *units {
					f.Rows("units")
				}
				if *f.JSON {
					return command.PrintJSON(f.Env.Stdout, summary)
				}
				rows := summary.Regions
				total := stats.Row{Name: f.T("total"), Counts: summary.Total}
				if *units {
					rows = summary.Units
				}
				// Missing lists the sites that did not answer.
				if summary.Missing != nil {
					total.Name += f.Sprintf(", without answers of %d sites", len(summary.Missing))
				}
				if summary.Coverage != nil && !*f.JSON {
					for _, gap := range summary.Coverage.Gaps {
						f.Notef("without data: %s\n", describeGap(f, &gap))
					}
				}
				// Each measure (a quantity that is counted) has a column. A trailing ">" aligns a column to the right.
				header := []string{"name"}
				for _, measure := range stats.Measures() {
					header = append(header, measure+">")
				}
				return command.PrintAll(f, append(rows, total), header, func(r stats.Row) []any {
					cells := []any{cmp.Or(r.Name, f.T("others"))}
					for _, m := range stats.Measures() {
						cells = append(cells, r.Counts[m])
					}
					return cells
				})
			}
		})
}

func reportListCommand() command.Command {
	return command.ForNode("report list", "[--below] [--json]", 0, 0,
		"list weekly, monthly and other periodic reports",
		`Lists the site's own reports and those from above; with --below, those of the sites below.

    fengsui report list`, func(f *command.Flags) command.Action {
			below := f.Bool("below", false, "")
			return func(ctx context.Context, c *api.Client) error {
				list, err := Reports.Call(ctx, c, ReportsInput{Below: *below})
				if err != nil {
					return err
				}
				// A trailing "…" lets a column be shortened.
				return command.PrintAll(f, list, []string{"report", "state", "read>", "title…"},
					func(e periodic.Entry) []any {
						// The "read" column shows how many of the report's receivers have read it.
						return []any{e.ID, command.Word(e.State), fmt.Sprint(e.Receipts, "/", e.Receivers), e.Title.ZH}
					})
			}
		})
}

// showReportAction returns an action that prints the report that call returns.
func showReportAction(f *command.Flags, call func(context.Context, *api.Client) (periodic.View, error)) command.Action {
	return func(ctx context.Context, c *api.Client) error {
		v, err := call(ctx, c)
		if err != nil {
			return err
		}
		if *f.JSON {
			return command.PrintJSON(f.Env.Stdout, v)
		}
		// AllowedActions lists the workflow actions that the caller may take.
		actions := make([]string, len(v.AllowedActions))
		for i, action := range v.AllowedActions {
			actions[i] = action
			if f.T(action) != action { // the English name is still shown, because users type it
				actions[i] += "（" + f.T(action) + "）"
			}
		}
		lines := []any{
			"report", v.ID + "  " + v.Title.ZH,
			"state", command.Word(v.State),
			"you may", strings.Join(actions, ", "),
			"digest", v.Digest,
		}
		if v.Stats.Missing != nil {
			lines = append(lines, "no answer", strings.Join(v.Stats.Missing, ", "))
		}
		if v.Stats.Coverage != nil {
			lines = appendGaps(f, lines, v.Stats.Coverage.Gaps)
		}
		if v.NoApprover {
			lines = append(lines, "next step", f.T("no account here can issue it: record an approval in the console"))
		}
		for _, s := range v.Sections {
			name := sectionName(f, &s)
			// Show why the section is incomplete, or else its text with the report's numbers filled in.
			incompleteNote := api.Wording{ZH: s.Incomplete.ZH, EN: s.Incomplete.EN}.In(f.Env.Lang())
			body := strings.ReplaceAll(periodic.Fill(s.Body, v.Numbers), "\n", " ")
			lines = append(lines, name, cmp.Or(incompleteNote, body, "-"))
		}
		// Steps is the report's workflow history.
		for _, s := range v.Steps {
			lines = append(lines, s.Action, command.FormatTime(s.At)+"  "+s.Who.Name)
			if a := s.Approval; a != nil {
				lines = append(lines, "approved by",
					strings.Join([]string{a.By, f.T(a.Via), command.FormatTime(a.At), a.Reference}, "  "))
			}
		}
		for _, r := range v.Receivers {
			lines = append(lines, "read", r.Name+"  "+command.FormatTime(r.Read)+"  "+r.Who)
		}
		if err := command.PrintPairs(f.Env.Stdout, lines...); err != nil {
			return err
		}
		return printSectionTables(f, v.Sections)
	}
}

// printSectionTables prints the tables that only a first analysis or an acceptance report has.
func printSectionTables(f *command.Flags, sections []periodic.Section) error {
	for _, s := range sections {
		for _, table := range s.Tables {
			name := api.Wording{ZH: table.Name.ZH, EN: table.Name.EN}.In(f.Env.Lang())
			f.Printf("\n%s (%d/%d)\n", terminal.Clean(name), len(table.Rows), table.Count)
			if err := command.PrintAll(f, table.Rows, table.Columns, func(row []string) (cells []any) {
				for _, cell := range row {
					cells = append(cells, cell)
				}
				return cells
			}); err != nil {
				return err
			}
		}
	}
	return nil
}

// sectionName returns a section's label. It includes the ID, which users type after `report write`.
func sectionName(f *command.Flags, s *periodic.Section) string {
	return api.Wording{ZH: s.ID + "（" + s.Title.ZH + "）", EN: s.ID}.In(f.Env.Lang())
}

func reportNewCommand() command.Command {
	return command.ForNode("report new", "[PERIOD] [--unit UNIT] [--json]", 0, 1,
		"draft the report of a period, with its numbers and suggested texts", periodHelp+`
The default is last-week. If the period already has a report, that one is shown.
With --unit, the report holds the data of that unit alone, and goes to nobody else.

    fengsui report new month
    fengsui report new last-month --unit 卫健局`, func(f *command.Flags) command.Action {
			unit := f.String("unit", "", "")
			return showReportAction(f, func(ctx context.Context, c *api.Client) (periodic.View, error) {
				request := NewReport{Period: "last-week", Unit: *unit}
				if len(f.Args) > 0 {
					request.Period = f.Args[0]
				}
				return BeginReport.Call(ctx, c, api.BodyOf(request))
			})
		})
}

func reportShowCommand() command.Command {
	return command.ForNode("report show", "REPORT [--json]", 1, 1, "show a report: texts, signatures, receipts",
		`Its tables are in: report print REPORT tables.xlsx.

    fengsui report show 440106-2026-12`, func(f *command.Flags) command.Action {
			return showReportAction(f, func(ctx context.Context, c *api.Client) (periodic.View, error) {
				return Report.Call(ctx, c, IDInput{ID: f.Args[0]})
			})
		})
}

func reportWriteCommand() command.Command {
	return command.ForNode("report write", "REPORT SECTION TEXT [--replace] [--yes] [--json]", 3, 3,
		"write the text of a section of a draft",
		`SECTION is overview, attacks, blocks, regions, units, incidents, risks, fixes or next.
A first analysis also has onboarding, chains and vulnerabilities, and an acceptance report criteria and conclusion.
{告警}, {事件} and the like are placeholders for numbers. A suggested text is replaced;
what a person has written stays above the new text, unless you --replace it.

    fengsui report write 440106-2026-12 next '一月底前修复其余 {待修复漏洞} 个漏洞。'`, func(f *command.Flags) command.Action {
			replace := f.Bool("replace", false, "")
			return showReportAction(f, func(ctx context.Context, c *api.Client) (periodic.View, error) {
				v, err := Report.Call(ctx, c, IDInput{ID: f.Args[0]})
				if err != nil {
					return v, err
				}
				// The arguments are REPORT, SECTION and TEXT. Without --replace, a text that a person has written is
				// kept above the new text.
				edit := periodic.Edit{Body: f.Args[2]}
				for _, s := range v.Sections {
					if s.ID == f.Args[1] && *replace {
						if err := f.Confirm("The text of the section %s of report %s will be replaced.", s.ID,
							v.ID); err != nil {
							return v, err
						}
						// Naming the section's current version makes the edit replace that text.
						edit.BaseVersion = s.Version
					}
				}
				return WriteReport.Call(ctx, c, WriteReportInput{ID: v.ID, Section: f.Args[1], Body: edit})
			})
		})
}

func reportActCommand() command.Command {
	return command.ForNode("report act", "REPORT ACTION [--reason TEXT] [--issuer OFFICE] [--units] [--yes] [--json]",
		2, 2, "move a report forward or back in its workflow",
		`ACTION is recount, discard, submit, return, send, read or correct. Reviewing and issuing are done in the console, where people sign with their own keys.
So is recording an approval that was given by telephone or in writing.
With submit, --issuer names the office under the masthead and --units sends it to the site's units too.

    fengsui report act 440106-2026-12 submit --issuer 天河区委网信办`, func(f *command.Flags) command.Action {
			reason := f.String("reason", "", "")
			issuer := f.String("issuer", "", "")
			units := f.Bool("units", false, "")
			return showReportAction(f, func(ctx context.Context, c *api.Client) (periodic.View, error) {
				// Actions that cannot be undone need a confirmation. The arguments are REPORT and ACTION.
				promptByAction := map[string]string{
					periodic.Discard: "The draft %s will be deleted, with the texts written for it.",
					periodic.Send:    "The report %s will be sent to its receivers, and cannot be taken back.",
				}
				if prompt := promptByAction[f.Args[1]]; prompt != "" {
					if err := f.Confirm(prompt, f.Args[0]); err != nil {
						return periodic.View{}, err
					}
				}
				return ActOnReport.Call(ctx, c, ActOnReportInput{ID: f.Args[0], Body: periodic.Request{
					Action:  f.Args[1],
					Reason:  *reason,
					Issuer:  *issuer,
					ToUnits: *units,
				}})
			})
		})
}

func reportCheckCommand() command.Command {
	return command.ForNode("report check", "REPORT [--json]", 1, 1, "rerun the queries behind a report's numbers",
		`Lists the numbers that differ now. Exit code 1 when there is one.

    fengsui report check 440106-2026-12`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				// The check recounts the report's numbers. It also sets TotalsAgree ("totals tie" in the output) if the
				// regions and the units each add up to the total.
				check, err := CheckReport.Call(ctx, c, IDInput{ID: f.Args[0]})
				switch {
				case err != nil:
					return err
				case *f.JSON:
					err = command.PrintJSON(f.Env.Stdout, check)
				default:
					lines := []any{
						"equal", f.Sprintf("%d of %d numbers", check.Compared-len(check.Differences), check.Compared),
						"totals tie", command.Word(fmt.Sprint(check.TotalsAgree)),
					}
					// Differences lists the numbers that have changed. Was is the value in the report, and Is is the
					// recounted value. An empty Row stands for the total.
					for _, d := range check.Differences {
						lines = append(lines, d.Measure,
							f.Sprintf("%s: %d, now %d", cmp.Or(d.Row, f.T("total")), d.Was, d.Is))
					}
					lines = appendGaps(f, lines, check.Gaps)
					err = command.PrintPairs(f.Env.Stdout,
						append(lines, "no answer", cmp.Or(strings.Join(check.Missing, ", "), "-"))...)
				}
				if err == nil && (check.Differences != nil || !check.TotalsAgree) {
					return command.Exit(command.ExitFailed)
				}
				return err
			}
		})
}

func appendGaps(f *command.Flags, lines []any, gaps []stats.Gap) []any {
	for _, gap := range gaps {
		lines = append(lines, "without data", describeGap(f, &gap))
	}
	return lines
}

func describeGap(f *command.Flags, gap *stats.Gap) string {
	reasons := map[string]string{
		stats.GapUnmonitored: f.T("no monitoring data"),
		stats.GapLost:        f.T("alerts expired or were lost before they were counted"),
		stats.GapCounting:    f.T("groups and attackers are still being counted"),
		stats.GapGroups:      f.T("groups and attackers exceed what is kept"),
	}
	days := gap.From
	if gap.To != gap.From {
		days += "_" + gap.To
	}
	return strings.TrimSpace(days + "  " + reasons[gap.Reason] + "  " + strings.Join(gap.Sites, ", "))
}

func reportPrintCommand() command.Command {
	return command.ForNode("report print", "REPORT|CASE FILE [--form FORM] [--yes]", 2, 2,
		"print a periodic report, or a form of a case, as an official document",
		`FILE ends in .pdf or .docx, or in .xlsx for the tables of a periodic report. With --form it is a case's: the name of a form for its draft, or the ID
of a report or approval.

    fengsui report print 440106-2026-12 月报.pdf
    fengsui report print 440106-2026-0042 报告.docx --form 事件信息报告`, func(f *command.Flags) command.Action {
			form := f.String("form", "", "")
			return func(ctx context.Context, c *api.Client) error {
				if *form != "" {
					return casesmod.SaveDocument(f, func(format string) ([]byte, error) {
						return casesmod.PrintCaseDocument(ctx, c, f.Args[0], *form, format)
					}, "pdf", "docx")
				}
				return casesmod.SaveDocument(f,
					func(format string) ([]byte, error) { return PrintReport(ctx, c, f.Args[0], format) }, "pdf",
					"docx", "xlsx")
			}
		})
}
