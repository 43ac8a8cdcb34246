package huntingmod

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/hunting"
)

func printHunt(e command.Env, r *hunting.HuntResult) error {
	h, lang := &r.Hunt, e.Lang()
	e.Notef("%s\n%s\n\n", h.Title.In(lang), h.Purpose.In(lang))
	if err := printResult(e, &r.Result); err != nil {
		return err
	}
	if len(r.WithoutData) > 0 {
		e.Notef("These sites have none of the hunt's data, so the result says nothing about them: %s\n",
			strings.Join(r.WithoutData, " "))
		e.Notef("%s\n", h.Data.Source.In(lang))
	}
	if len(r.WithoutBaseline) > 0 {
		e.Notef("These sites have no earlier data, so everything there looks new: %s\n",
			strings.Join(r.WithoutBaseline, " "))
	}
	if len(r.Unchecked) > 0 {
		e.Notef("These sites did not say whether they have the hunt's data: %s\n", strings.Join(r.Unchecked, " "))
	}
	if len(r.Result.Rows) > 0 {
		e.Notef("\nHow to read it: %s\nOften harmless: %s\n", h.Reading.In(lang), h.Harmless.In(lang))
	}
	return nil
}

func printDashboard(e command.Env, d *hunting.DashboardResult) error {
	for i, panel := range d.Dashboard.Panels {
		title := usertext.EscapeControls(localName(e, panel.Title, panel.TitleEN))
		if _, err := fmt.Fprintf(e.Stdout, "\n%s\n", title); err != nil {
			return err
		}
		if d.Results[i].Result == nil {
			e.Notef("%s\n", e.Message(d.Results[i].Error))
		} else if err := printResult(e, d.Results[i].Result); err != nil {
			return err
		}
	}
	return nil
}

// printResult prints a result's table, and then what it leaves out.
func printResult(e command.Env, r *hunting.Result) error {
	if len(r.Rows) == 0 {
		e.Notef("No rows.\n")
	} else if err := buildTable(e, r).Print(e.Stdout); err != nil {
		return err
	}
	if r.Truncated {
		e.Notef("Only the first %d rows are shown.\n", len(r.Rows))
	}
	for _, note := range r.Answer.Notes {
		e.Notef("warning: %s\n", strings.TrimSpace(note.Site+" "+e.Message(note.Text)))
	}
	for _, warning := range r.Answer.Warnings {
		e.Notef("warning: %s\n", e.Message(warning.Text))
	}
	for _, site := range r.Answer.Sites {
		if site.Status != "answered" {
			e.Notef("The site %s did not answer in full. %s\n", site.Site, e.Message(site.Reason))
		}
	}
	return nil
}

func buildTable(e command.Env, r *hunting.Result) *terminal.Table {
	var header []string
	for _, column := range r.Columns {
		name := column.Name
		if column.Label != nil {
			name = column.Label.In(e.Lang())
		}
		header = append(header, usertext.EscapeControls(name))
	}
	table := terminal.NewTable(header...)
	for _, row := range r.Rows {
		// A time chart has a row for each interval, and the empty ones would fill the screen.
		if r.Step > 0 && len(row.Values) > 1 && strings.Join(row.Values[1:], "") == "" {
			continue
		}
		var cells []any
		for i, value := range row.Values {
			cells = append(cells, formatValue(r.Columns[i].Unit, value))
		}
		table.Row(cells...)
	}
	return table
}

func formatValue(unit, value string) string {
	switch unit {
	case "time":
		if at, err := time.Parse(time.RFC3339Nano, value); err == nil {
			return command.FormatTime(at)
		}
	case "nanoseconds":
		if n, err := strconv.ParseFloat(value, 64); err == nil {
			return time.Duration(n).Round(time.Millisecond).String()
		}
	}
	return value
}
