package availabilitymod

import (
	"context"
	"fmt"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/availability"
)

func commands() []command.Command {
	// The number is the position of these commands in the help text.
	return command.WithOrder(395, reportCommand(), announceCommand(), cancelCommand())
}

func reportCommand() command.Command {
	// The two numbers are the minimum and maximum count of arguments.
	return command.ForNode("availability show", "", 0, 0, "show the site's availability by month",
		`The site is in service while a node runs and reaches a leader with a quorum. The target is 99.9 %, and planned downtime counts against it too.

    fengsui availability show`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				r, err := GetAvailability.Call(ctx, c, api.NoInput{})
				if err != nil || *f.JSON {
					return command.Present(f, r, err, nil)
				}
				// The total for the year becomes the last row, with a label in place of a month.
				r.Year.Month = f.T("12 months")
				if len(r.Months) > 0 {
					r.Months = append(r.Months, r.Year)
				}
				table := terminal.NewTable("month", "availability", "planned downtime", "unplanned downtime",
					"target met")
				for _, p := range r.Months {
					table.Row(p.Month, fmt.Sprintf("%.3f %%", p.Percent), seconds(p.Planned), seconds(p.Unplanned),
						command.YesNo(p.Met))
				}
				err = table.Print(f.Env.Stdout)
				for _, w := range r.Windows {
					f.Printf("%s", describe(f, w))
				}
				return err
			}
		})
}

func seconds(n int64) string { return (time.Duration(n) * time.Second).String() }

func describe(f *command.Flags, w availability.MaintenanceWindow) string {
	return f.Sprintf("maintenance %s from %s to %s: %s", w.ID, command.FormatTime(w.From), command.FormatTime(w.To),
		command.OneLine(w.Reason)) + "\n"
}

func announceCommand() command.Command {
	return command.ForNode("availability announce", "REASON --for DURATION [--from TIME]", 1, 1,
		"announce a maintenance window",
		`Downtime inside the window is reported as planned. It begins now, or at a later --from, and lasts at most 7 days.

    fengsui availability announce 'new power supply' --for 2h`, func(f *command.Flags) command.Action {
			from := f.Time("from", uservalue.FutureTime, "when it begins")
			length := f.Duration("for", 0, "how long it lasts")
			return func(ctx context.Context, c *api.Client) (err error) {
				w := availability.MaintenanceWindow{From: time.Now(), Reason: f.Args[0]}
				if *length <= 0 {
					return command.Usagef("want --for, such as --for 2h")
				}
				if !from.IsZero() {
					w.From = *from
				}
				w.To = w.From.Add(*length)
				w, err = AnnounceMaintenance.Call(ctx, c, api.BodyOf(w))
				return command.Present(f, w, err, func(w availability.MaintenanceWindow) string {
					return describe(f, w)
				})
			}
		})
}

func cancelCommand() command.Command {
	return command.ForNode("availability cancel", "ID", 1, 1, "cancel a maintenance window",
		`Only a window that has not begun can be cancelled. fengsui availability show lists them.

    fengsui availability cancel 7f3a9c2e`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				done, err := CancelMaintenance.Call(ctx, c, api.PathName{ID: f.Args[0]})
				return command.Present(f, done, err, func(struct{}) string {
					return f.Sprintf("maintenance %s is cancelled", f.Args[0]) + "\n"
				})
			}
		})
}
