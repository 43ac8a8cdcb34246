package platformdatamod

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"fengsui/analyze/document/usertext"
	"fengsui/node/api"
	"fengsui/node/feature/platformdata"
	"fengsui/node/module/command"
)

func commands() []command.Command {
	const helpOrder = 171 // after the other commands for platforms
	return command.WithOrder(helpOrder,
		command.ForNode("platform records", "[--platform CODE] [--kind KIND] [--limit N] [--skip N] [--json]", 0, 0,
			"list the records that third-party platforms have sent",
			`Lists the newest first, also those of platforms that joined at a site below. CODE is a platform's code, or above.
KIND is incident, warning, ticket, intel, lesson, report, statistics or posture.

    fengsui platform records --kind ticket`, declareList),
		command.ForNode("platform show", "CODE KIND ID [--json]", 3, 3,
			"show one record of a third-party platform",
			`Prints the record with its numbers, fields and text.

    fengsui platform show 440115 report 2026-11`, declareShow))
}

func declareList(f *command.Flags) command.Action {
	var filter platformdata.Filter
	f.StringVar(&filter.Platform, "platform", "", "")
	f.StringVar(&filter.Kind, "kind", "", "")
	f.IntVar(&filter.Limit, "limit", 0, "")
	f.IntVar(&filter.Skip, "skip", 0, "")
	return func(ctx context.Context, c *api.Client) error {
		page, err := ListRecords.Call(ctx, c, filter)
		if err != nil {
			return err
		}
		err = command.PrintAll(f, page.Rows, []string{"platform", "kind", "id", "time", "state", "title…"},
			func(r platformdata.ReceivedRecord) []any {
				return []any{
					r.Platform, r.Kind, r.ID, command.FormatTime(r.Time), command.Word(r.State),
					cmp.Or(r.Value, r.Title),
				}
			})
		next := filter.Skip + len(page.Rows)
		if next < page.Total {
			f.Notef("%d records match; continue with --skip %d\n", page.Total, next)
		}
		return err
	}
}

func declareShow(f *command.Flags) command.Action {
	return func(ctx context.Context, c *api.Client) error {
		page, err := ListRecords.Call(ctx, c, platformdata.Filter{Platform: f.Args[0], Kind: f.Args[1], ID: f.Args[2]})
		if err != nil {
			return err
		}
		if page.Total == 0 || slices.Contains(f.Args, "") {
			return api.Problemf(api.CodeNotFound, "see: fengsui platform records",
				"the platform has sent no such record")
		}
		if *f.JSON {
			return command.PrintJSON(f.Env.Stdout, page.Rows[0])
		}
		return printRecord(f, &page.Rows[0])
	}
}

func printRecord(f *command.Flags, r *platformdata.ReceivedRecord) error {
	pairs := []any{"time", command.FormatTime(r.Time), "received", command.FormatTime(r.Received)}
	addPair := func(name, value string) {
		if value != "" {
			pairs = append(pairs, name, value)
		}
	}
	addPair("site", r.Site)
	addPair("title", r.Title)
	addPair("state", f.T(r.State))
	addPair("value", r.Value)
	if r.Severity != 0 {
		addPair("severity", strconv.Itoa(r.Severity))
	}
	// The prefixes keep a platform's names from being translated, or taken for this program's.
	for _, name := range slices.Sorted(maps.Keys(r.Numbers)) {
		addPair("numbers."+usertext.EscapeControls(name), strconv.FormatFloat(r.Numbers[name], 'f', -1, 64))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
		addPair("fields."+usertext.EscapeControls(name), r.Fields[name])
	}
	if err := command.PrintPairs(f.Env.Stdout, pairs...); err != nil || r.Text == "" {
		return err
	}
	_, err := fmt.Fprintf(f.Env.Stdout, "\n%s\n", usertext.EscapeControls(r.Text))
	return err
}
