package collectormod

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/logcoverage"
)

// In this file, the two numbers passed to command.ForNode are the minimum and maximum number of positional arguments. A
// table heading that ends in "…" marks a column that may be cut to fit the terminal.

func logHostsCommand() command.Command {
	const help = `Counts, for each host, the built-in detections that work, are unconfirmed, or are blind for lack of logs.
A detection is unconfirmed if it needs a rare kind of log that has not been seen. TEXT is a part of the name.

    fengsui input hosts`
	return command.ForNode("input hosts", "[TEXT] [--limit N] [--offset N] [--json]", 0, 1,
		"list the hosts that send logs", help, func(f *command.Flags) command.Action {
			limit := f.Int("limit", 1000, "how many at most")
			offset := f.Int("offset", 0, "how many to pass over")
			return func(ctx context.Context, c *api.Client) error {
				filter := logcoverage.LogHostFilter{Text: strings.Join(f.Args, ""), Limit: *limit, Offset: *offset}
				list, err := LogHosts.Call(ctx, c, filter)
				if err != nil {
					return err
				}
				defer f.Notef("%d of %d hosts\n", len(list.Hosts), list.Total)
				header := []string{"host", "platform", "last", "working", "unconfirmed", "blind"}
				return command.PrintAll(f, list.Hosts, header, func(h logcoverage.LogHost) []any {
					return []any{h.Name, h.Platform, command.FormatTime(h.Last), h.Working, h.Unconfirmed, h.Blind}
				})
			}
		})
}

func logHostCommand() command.Command {
	const help = `Shows when each kind of log last arrived, how to get the missing ones, and which built-in detections are blind.

    fengsui input host pc-017`
	return command.ForNode("input host", "NAME [--json]", 1, 1, "show which logs a host sends and which are missing",
		help, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				detail, err := LogHost.Call(ctx, c, nameInput{Name: f.Args[0]})
				if err != nil {
					return err
				}
				if *f.JSON {
					return command.PrintJSON(f.Env.Stdout, detail)
				}
				return printLogHost(f, &detail)
			}
		})
}

func printLogHost(f *command.Flags, detail *logcoverage.LogHostDetail) error {
	logs := terminal.NewTable("id", "state", "last", "log…")
	var b strings.Builder
	for _, log := range detail.Logs {
		logs.Row(log.ID, command.Word(strings.ReplaceAll(log.State, "_", " ")), command.FormatTime(log.Last),
			log.Name.In(f.Env.Lang()))
	}
	if err := logs.Print(f.Env.Stdout); err != nil {
		return err
	}
	// gaps lists the missing kinds of log, the most useful first. Adds is the number of detections that a log would
	// enable. NotSeen marks a rare kind of log, whose absence does not show a gap.
	gaps := slices.DeleteFunc(slices.Clone(detail.Logs), func(log logcoverage.HostLog) bool {
		return log.Adds == 0 || log.State == logcoverage.NotSeen
	})
	slices.SortStableFunc(gaps, func(a, b logcoverage.HostLog) int { return b.Adds - a.Adds })
	if len(gaps) > 0 {
		b.WriteString(f.Sprintf("\nNext steps\n"))
	}
	for _, log := range gaps {
		b.WriteString(f.Sprintf("  %s Detections gained: %d.\n", log.Fix.In(f.Env.Lang()), log.Adds))
	}
	h := detail.Host
	b.WriteString(f.Sprintf("\nDetections: %d working, %d unconfirmed, %d blind\n", h.Working, h.Unconfirmed, h.Blind))
	for _, d := range detail.Blind {
		fmt.Fprintf(&b, "  %s  %s  [%s]\n", d.ID, d.Title.In(f.Env.Lang()), strings.Join(d.Logs, ", "))
	}
	_, err := fmt.Fprint(f.Env.Stdout, b.String())
	return err
}

func attackMatrixCommand() command.Command {
	const help = `Lists the techniques of ATT&CK that the built-in detections cover, by tactic. For each, it shows on how many hosts
the necessary logs arrive, and whether it can be detected in the traffic that the site captures.

    fengsui builtin coverage`
	return command.ForNode("builtin coverage", "[--json]", 0, 0, "show which techniques the site can detect", help,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				matrix, err := AttackMatrix.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				if *f.JSON {
					return command.PrintJSON(f.Env.Stdout, matrix)
				}
				return printAttackMatrix(f, &matrix)
			}
		})
}

func printAttackMatrix(f *command.Flags, matrix *logcoverage.AttackMatrix) error {
	defer f.Notef("%d of the %d techniques of ATT&CK have a built-in detection\n", len(matrix.Techniques),
		len(matrix.Techniques)+len(matrix.Undetected))
	table := terminal.NewTable("tactic", "id", "hosts", "unconfirmed", "traffic", "technique…")
	for _, tactic := range matrix.Tactics {
		for _, t := range matrix.Techniques {
			if slices.Contains(t.Tactics, tactic.ID) {
				// Hosts counts the hosts for whose platform the technique has a detection. Covered counts those on
				// which at least one of its detections works.
				table.Row(tactic.Name.In(f.Env.Lang()), t.ID, fmt.Sprintf("%d/%d", t.Covered, t.Hosts), t.Unconfirmed,
					command.YesNo(t.Traffic), t.Name.In(f.Env.Lang()))
			}
		}
	}
	return table.Print(f.Env.Stdout)
}
