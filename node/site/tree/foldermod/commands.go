package foldermod

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
)

func listCommands() []command.Command {
	// 101 is the position of these commands in the help.
	return command.WithOrder(101, newStatusCommand(), newResendCommand())
}

func newStatusCommand() command.Command {
	const help = `Shows the last file of each link and what is missing, and names the files that were not taken in.
    fengsui folder status`
	return command.ForNode("folder status", "", 0, 0, "show the links that are made of files", help,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				status, err := GetFolders.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				if *f.JSON {
					return command.PrintJSON(f.Env.Stdout, status)
				}
				return printStatus(f, status)
			}
		})
}

func printStatus(f *command.Flags, status api.Folders) error {
	if err := command.Present(f, status, nil, func(s api.Folders) string { return describeLinks(f, s) }); err != nil {
		return err
	}
	if len(status.Notices) == 0 {
		return nil
	}
	slices.SortStableFunc(status.Notices, func(a, b api.FileNotice) int { return b.Time.Compare(a.Time) })
	return command.PrintAll(f, status.Notices, []string{"time", "file", "state", "reason"},
		func(n api.FileNotice) []any {
			return []any{command.FormatTime(n.Time), n.File, command.Word(n.Outcome), f.Env.Message(n.Reason)}
		})
}

func describeLinks(f *command.Flags, status api.Folders) string {
	lines := []string{f.Sprintf("node %s reads and writes the files", status.Node)}
	if len(status.Links) == 0 {
		lines = []string{f.Sprintf("there is no link of files yet")}
	}
	if status.Error != "" {
		if len(status.Links) == 0 {
			lines = nil // the fault may be why none is known
		}
		lines = append(lines, f.Sprintf("fault: %s", f.Env.Message(status.Error)))
	}
	for _, l := range status.Links {
		lines = append(lines, "", strings.Join(describeLink(f, status.Site, l), "\n  "))
	}
	counts := status.Counts
	lines = append(lines, "", f.Sprintf("files: %d taken in, %d repeated, %d ignored, %d refused, %d waiting",
		counts["taken"], counts["repeated"], counts["ignored"], counts["refused"], counts["waiting"]))
	return strings.Join(lines, "\n") + "\n"
}

func describeLink(f *command.Flags, self string, l api.FileLink) []string {
	lines := []string{f.Sprintf("%s, files in both directions", l.Site)}
	if l.OneWay {
		lines[0] = f.Sprintf("%s, files in one direction", l.Site)
	}
	if l.Parent || !l.OneWay {
		lines = append(lines, f.Sprintf("written: %d files, the last at %s; %d still lie in the folder",
			l.FilesOut, command.FormatTime(l.Written), l.OutboxFiles))
	}
	if !l.Parent || !l.OneWay {
		lines = append(lines, f.Sprintf("taken in: %d files, the last at %s",
			l.FilesIn, command.FormatTime(l.Received)))
	}
	if l.Silent {
		lines = append(lines, f.Sprintf("offline: no file has come within folders.silence"))
	}
	if l.Error != "" {
		lines = append(lines, f.Sprintf("fault: %s", f.Env.Message(l.Error)))
	}
	if len(l.Queued) > 0 {
		lines = append(lines, f.Sprintf("to be written again: %s", listFeeds(l.Queued)))
	}
	switch {
	case len(l.Missing) > 0:
		lines = append(lines,
			f.Sprintf("missing as of %s, with %d records: %s", command.FormatTime(l.AsOf), l.MissingRecords, listFeeds(l.Missing)),
			describeRemedy(f, self, l))
	case !l.AsOf.IsZero():
		lines = append(lines, f.Sprintf("nothing is missing as of %s", command.FormatTime(l.AsOf)))
	}
	return lines
}

// listFeeds returns the names in a list of NAME:RANGES.
func listFeeds(items []string) string {
	names := make([]string, len(items))
	for i, item := range items {
		names[i] = item[:max(strings.LastIndexByte(item, ':'), 0)]
	}
	return joinArguments(names)
}

// describeRemedy says how missing data is written again. A command may have to be typed at the other side of an air gap,
// so it is as short as that site's release allows.
func describeRemedy(f *command.Flags, self string, l api.FileLink) string {
	if !l.OneWay {
		return f.Sprintf("%s writes it again when this site's next files arrive there", l.Site)
	}
	what := joinArguments(l.Missing)
	if l.CanResendSince && !l.CompleteAsOf.IsZero() {
		what = "--since " + beijing.Format(l.CompleteAsOf, time.RFC3339)
	}
	return f.Sprintf("to have it written again, run at %s: fengsui folder resend %s %s", l.Site, self, what)
}

// joinArguments quotes the items that need it for a shell, because the names in them come from another site.
func joinArguments(items []string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/:,._-"
	quoted := slices.Clone(items)
	for i, item := range items {
		if strings.Trim(item, plain) != "" {
			quoted[i] = "'" + strings.ReplaceAll(item, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}

func newResendCommand() command.Command {
	const help = `Run this at the site that wrote the files. CODE is the site that lacks the data, and ` +
		"`fengsui folder status`" + ` there prints
the whole command. --since writes again what was written after a time, and --all everything, as for a site that was replaced.
For exact ranges, give the field "missing" of that status with --json. Nothing is counted twice.
    fengsui folder resend 440100 --since 2026-03-12T10:41:12+08:00`
	return command.ForNode("folder resend", "CODE [NAME:RANGES …] [--since TIME] [--all]", 1, math.MaxInt,
		"write missing data to files again", help,
		func(f *command.Flags) command.Action {
			all := f.Bool("all", false, "everything that was ever written for the site")
			var since time.Time
			f.TimeVar(&since, "since", uservalue.PastTime, "what was written after this time, or within an age such as 48h")
			return func(ctx context.Context, c *api.Client) error {
				request := api.ResendRequest{Site: f.Args[0], Ranges: f.Args[1:], All: *all, Since: since}
				link, err := ResendFiles.Call(ctx, c, api.BodyOf(request))
				return command.Present(f, link, err, func(l api.FileLink) string {
					return f.Sprintf("it will be in the next files for %s", l.Site) + "\n"
				})
			}
		})
}
