package casesmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
	"fengsui/node/module/treeroot"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casefile"
)

// SaveDocument fetches a document and saves it to the file that the last argument names. The file's extension selects
// the format.
func SaveDocument(f *command.Flags, fetch func(format string) ([]byte, error), formats ...string) error {
	name := f.Args[len(f.Args)-1]
	format := strings.TrimPrefix(filepath.Ext(name), ".")
	if !slices.Contains(formats, format) {
		return command.Usagef("want a file that ends in .%s", strings.Join(formats, " or ."))
	}
	if err := ConfirmOverwrite(f, name); err != nil {
		return err
	}
	file, err := fetch(format)
	if err != nil {
		return err
	}
	WarnOfMissingCharacters(f, file)
	return durable.WriteFile(name, file, 0o600)
}

// ConfirmOverwrite asks before an existing file is replaced.
func ConfirmOverwrite(f *command.Flags, name string) error {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	return f.Confirm("The existing file %s will be overwritten by this export.", name)
}

func formatMinute(t time.Time) string { return beijing.FormatMinute(t, "-") }

func formatDue(f *command.Flags, deadline cases.Clock) string {
	if deadline.Provisional && !deadline.Due.IsZero() {
		return f.Sprintf("%s (provisional)", formatMinute(deadline.Due))
	}
	return formatMinute(deadline.Due)
}

// printRegisters prints one row for each register, a logbook that the emergency plan requires. Cycle is how often the
// register must be updated, and Clause cites the regulation behind it. A trailing ">" aligns a column to the right.
func printRegisters(f *command.Flags, list ...cases.RecordList) error {
	return command.PrintAll(f, list, []string{"register", "what", "cycle", "records>", "due", "state", "clause"},
		func(r cases.RecordList) []any {
			// A Clock is a deadline. Show the register's first deadline, or a blank one if there is none.
			var next cases.Clock
			if len(r.Clocks) > 0 {
				next = r.Clocks[0]
			}
			return []any{
				r.ID, r.What.ZH, r.Cycle.ZH, r.Count, formatDue(f, next), command.Word(next.State), r.Clause,
			}
		})
}

// registerListCommand returns the command "register list". Here and below, the two numbers passed to ForNode are the
// minimum and the maximum number of positional arguments. A maximum of -1 means no limit.
func registerListCommand() command.Command {
	return command.ForNode("register list", "[--site SITE] [--json]", 0, 0,
		"list the plan's registers (台账), and when each is due",
		`Registers cover training, meetings, staff, equipment, and whatever else the plan requires a site to record.

    fengsui register list`, func(f *command.Flags) command.Action {
			site := f.String("site", "", "")
			return func(ctx context.Context, c *api.Client) error {
				list, err := Registers.Call(ctx, c, RecordListsInput{Site: identity.Site(*site)})
				if err != nil {
					return err
				}
				return printRegisters(f, list...)
			}
		})
}

func registerShowCommand() command.Command {
	return command.ForNode("register show", "REGISTER [--site SITE] [--json]", 1, 1, "show the records of a register",
		`The newest first, with their approval and tickets where there are any. --json also gives their IDs.
For a register without records, it lists the fields.

    fengsui register show training`, func(f *command.Flags) command.Action {
			site := f.String("site", "", "")
			return func(ctx context.Context, c *api.Client) error {
				r, err := Register.Call(ctx, c, RecordListInput{ID: f.Args[0], Site: identity.Site(*site)})
				if err != nil {
					return err
				}
				if *f.JSON {
					f.Rows("records")
					return command.PrintJSON(f.Env.Stdout, r)
				}
				if len(r.Records) == 0 {
					return printRegisterFields(f, &r)
				}
				return printRecords(f, &r)
			}
		})
}

func registerAddCommand() command.Command {
	return command.ForNode("register add",
		"REGISTER [FIELD=VALUE…] [--text NOTE] [--by UNIT] [--for DAY|MONTH|YEAR] [--replaces ID] [--ticket NUMBER]… [--json]",
		1, -1,
		"add a record to a register",
		`The fields are the plan's: register show names them. --for says which day, month or year it is for; --replaces corrects a record.
--ticket names a ticket for one of its findings. An empty record and impossible values are refused.

    fengsui register add training 内容=钓鱼邮件识别 参加人=42`, func(f *command.Flags) command.Action {
			// --by is the unit (organization) that the record belongs to, or the role in which the user acts. --for is
			// the period that the record covers, and --replaces is the ID of a record that it supersedes.
			note := f.String("text", "", "")
			by := f.String("by", "", "")
			period := f.String("for", "", "")
			replaces := f.String("replaces", "", "")
			var tickets []string
			f.Func("ticket", "", appendFlagValue(&tickets))
			return func(ctx context.Context, c *api.Client) error {
				entry := cases.Entry{
					What:   cases.RegisterEntryAdded,
					Text:   *note,
					By:     *by,
					Attrs:  map[string]string{},
					Fields: map[string]string{},
				}
				if *replaces != "" {
					entry.Attrs["replaces"] = *replaces
				}
				if tickets != nil {
					entry.Attrs[cases.AttrTickets] = strings.Join(tickets, " ")
				}
				if *period != "" {
					// The number of dashes selects the key: 2026 is a year, 2026-03 a month and 2026-03-12 a day.
					keyByDashes := []string{"year", "month", "day"}
					dashes := min(strings.Count(*period, "-"), 2)
					entry.Attrs[keyByDashes[dashes]] = *period
				}
				for _, pair := range f.Args[1:] {
					name, value, ok := strings.Cut(pair, "=")
					if !ok {
						return command.Usagef("want FIELD=VALUE, not %q", pair)
					}
					entry.Fields[name] = value
				}
				r, err := AddRecord.Call(ctx, c, AddRecordInput{ID: f.Args[0], Body: entry})
				if err != nil {
					return err
				}
				defer noteNewestRecord(f, &r)
				return printRegisters(f, r)
			}
		})
}

func registerExportCommand() command.Command {
	return command.ForNode("register export", "REGISTER FILE [--site SITE] [--yes]", 2, 2,
		"export a register as a table", `FILE ends in .xlsx or .csv. A .zip holds the table and the records' files.

    fengsui register export training 培训.xlsx`, func(f *command.Flags) command.Action {
			site := f.String("site", "", "")
			return func(ctx context.Context, c *api.Client) error {
				// PrintRegister fetches the register from the node as a file in the given format.
				return SaveDocument(f,
					func(format string) ([]byte, error) { return PrintRegister(ctx, c, *site, f.Args[0], format) },
					"xlsx", "csv", "zip")
			}
		})
}

func planExportCommand() command.Command {
	return command.ForNode("plan export", "CASE FILE [--yes]", 2, 2,
		"export a case with its plan, calendar and receipts, for evaluation elsewhere",
		`FILE ends in .json, and is signed by this site.

    fengsui plan export 440106-2026-0042 case.json`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				return SaveDocument(f, func(string) ([]byte, error) { return ExportCase(ctx, c, f.Args[0]) }, "json")
			}
		})
}

func planEvaluateCommand() command.Command {
	return command.Command{
		Name:    "plan evaluate",
		Args:    "FILE [--root FINGERPRINT | --data DIR] [--json]",
		Summary: "check an exported case against its time limits, without a node",
		Help: `Checks the site's signature, then replays the case with the plan and calendar in the file, as at the moment of the export. Times are Beijing time.
` + treeroot.Help + `

    fengsui plan evaluate case.json`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			wantRoot := treeroot.DeclareFlags(f)
			if err := f.ParseArgs(args, 1, 1, "the export of a case"); err != nil {
				return err
			}
			file, err := command.ReadInput(e, f.Args[0], casefile.BytesMax)
			if err != nil {
				return err
			}
			export, root, err := casefile.Open(file)
			if err == nil && wantRoot.Given != nil && *wantRoot.Given != root {
				err = fmt.Errorf("it is signed in another tree, whose root is %s", root)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", f.Args[0], err)
			}
			return errors.Join(printEvaluation(f, export, root), wantRoot.Check(root))
		},
	}
}

// printEvaluation replays an exported case and prints whether each of its deadlines was met. In a deadline, What is the
// required action, Via is the channel to use for it, and From is the party that must act.
func printEvaluation(f *command.Flags, export *cases.Export, root gmcrypto.Fingerprint) error {
	row, deadlines, err := export.Evaluate()
	if err != nil {
		return err
	}
	if !*f.JSON {
		err = command.PrintPairs(f.Env.Stdout, "case", row.Number+"  "+row.Title, "level", cmp.Or(row.Level.Key, "-"),
			"signed by", f.Sprintf("%s at %s", export.Site, formatMinute(export.At)), "root", root)
		f.Printf("signatures checked with two implementations: %s\n", crosscheck.Libraries)
	}
	return errors.Join(err, command.PrintAll(f, deadlines,
		[]string{"what", "who", "due", "done", "received", "verdict", "clause"}, func(deadline cases.Clock) []any {
			verdict := f.T(deadline.State)
			if deadline.LateBy > 0 {
				verdict = f.Sprintf("%s by %s", verdict, deadline.LateBy.Round(time.Second))
			}
			if deadline.Unproven {
				verdict += f.T(", by the sender's word")
			}
			return []any{
				deadline.Via.ZH + deadline.What.ZH, deadline.From.ZH, formatDue(f, deadline),
				formatMinute(deadline.Done), formatMinute(deadline.Received), verdict, deadline.Clause,
			}
		}))
}
