package inteltext

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/reputation"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

// Text writes in the language of a command's user.
type Text struct{ command.Env }

// For returns the Text of a command.
func For(f *command.Flags) Text { return Text{f.Env} }

// Line is one line.
func (x Text) Line(format string, args ...any) string {
	return terminal.Clean(x.Sprintf(format, args...)) + "\n"
}

// pair is a line of a name and its value.
func (x Text) pair(width int, name, value string) string {
	return x.Line("%s %s", terminal.Pad(x.T(name), width), value)
}

func table[T any](x Text, items []T, header []string, row func(T) []any) string {
	if len(items) == 0 {
		return ""
	}
	var b strings.Builder
	t := terminal.NewTable(header...)
	for _, item := range items {
		t.Row(row(item)...)
	}
	_ = t.Print(x.Translating(&b)) // a builder takes everything
	return b.String()
}

func (x Text) when(t time.Time, layout string) string {
	if t.IsZero() {
		return x.T("never")
	}
	return beijing.Format(t, layout)
}

// Update says what an import or a pull has changed.
func (x Text) Update(source string, u threatintel.Update, trial bool) string {
	what := x.Sprintf("%d new, %d changed, %d as they were, %d removed; ", u.New, u.Changed, u.Unchanged, u.Removed)
	if u.Format == threatintel.KindWarnings {
		what = ""
	}
	if trial {
		what += x.T("nothing was stored")
	} else {
		what += x.Sprintf("%d bytes stored", u.Bytes)
	}
	return x.Line("%s: %s, %s", source, u.Format, what)
}

// Page lists entries and counts the library.
func (x Text) Page(p threatintel.Page) string {
	out := table(x, p.Rows, []string{"indicator", "type", "confidence", "state", "today", "expires", "name…"}, func(r threatintel.Row) []any {
		return []any{r.Key, command.Word(r.Type), r.Confidence, command.Word(r.State), cmp.Or(r.Seen, &threatintel.Sighting{}).Today, x.when(r.Expires, time.DateOnly), cmp.Or(r.Name, r.Family)}
	})
	if p.More || p.Cut {
		out += x.T("… and maybe more: ask more narrowly, or with a higher --limit\n")
	}
	out += "\n" + x.Line("%d in force, %d met today, %d blocked, %d expiring, %d disputed", p.InForce, p.Today, p.Blocked, p.Expiring, p.Disputed)
	if p.Unevaluated > 0 {
		out += x.Line("%d patterns are not evaluated: there are too many", p.Unevaluated)
	}
	return out + table(x, p.Types, []string{"type", "count", "sources…"}, func(t threatintel.TypeCount) []any {
		return []any{command.Word(t.Type), t.Count, strings.Join(t.Sources, ", ")}
	})
}

// Findings has the nine fields of each entry that was found.
func (x Text) Findings(all []threatintel.Finding, took time.Duration) (out string) {
	var rows [][]any
	var candidates []threatintel.Candidate
	known := 0
	for _, f := range all {
		known += min(1, len(f.Entries))
		for _, e := range f.Entries {
			rows = append(rows, []any{f.Value, e.Key, e.Stage, e.Confidence, command.Word(e.Type), e.Family, e.Actor, e.Platform, command.Word(e.State), cmp.Or(e.Description, e.Name)})
		}
		candidates = append(candidates, f.Candidates...)
		if f.Error != "" {
			rows = append(rows, []any{f.Value, "", "", "", "", "", "", "", command.Word("invalid"), x.Message(f.Error)})
		}
	}
	return table(x, rows, []string{"asked", "indicator", "stage", "confidence", "type", "family", "actor", "platform", "state", "description…"}, func(row []any) []any { return row }) +
		x.reports(candidates) +
		x.Line("%d of %d known, in %v", known, len(all), took.Round(100*time.Microsecond))
}

// Dossier shows one entry.
func (x Text) Dossier(d threatintel.Details) (out string) {
	for _, field := range [][2]string{
		{"indicator", d.Key},
		{"name", d.Name},
		{"state", strings.TrimSuffix(x.T(d.State)+": "+x.Message(d.Why), ": ")},
		{"confidence", fmt.Sprintf("%d, %s", d.Confidence, x.T(fmt.Sprint(d.Grade)))},
		{"type", x.T(d.Type)},
		{"stage", d.Stage},
		{"family", d.Family},
		{"actor", d.Actor},
		{"platform", d.Platform},
		{"description", d.Description},
		{"tags", strings.TrimSpace(strings.Join(d.Tags, ", ") + " " + d.TLP)},
		{"expires", x.when(d.Expires, time.DateOnly)},
		{"kin", strings.Join(d.Kin, " ")},
	} {
		out += x.pair(12, field[0], cmp.Or(field[1], "-"))
	}
	if d.AlertOnly {
		out += x.pair(12, "response", x.T("none automatically: only one other site has reported it"))
	}
	for _, b := range d.Blocks {
		out += x.pair(12, "blocked", x.Sprintf("%s by %s/%s at %s", b.Network, b.Issuer, b.List, cmp.Or(b.Site, x.T("its targets"))))
	}
	out += "\n" + table(x, d.Voices, []string{"source", "says", "trust", "weight", "since"}, func(v claim.Voice) []any {
		says := fmt.Sprint(v.Confidence)
		if v.Benign {
			says += x.T(" harmless")
		}
		return []any{v.Site + "/" + v.Source, says, v.Trust, v.Weight, x.when(v.Seen, time.DateTime)}
	})
	first := x.T("not seen")
	if len(d.Sightings) > 0 {
		first = x.Sprintf("first seen %d days ago", time.Since(d.Sightings[0].First)/claim.Day)
	}
	return out + "\n" + x.Line("%s; stored events were searched at: %s", first, cmp.Or(strings.Join(d.Hunted, " "), x.T("no site"))) +
		table(x, d.Sightings, []string{"site", "first", "last", "stored", "hits", "today"}, func(s threatintel.Sighting) []any {
			return []any{s.Site, x.when(s.First, time.DateTime), x.when(s.Last, time.DateTime), s.Stored, s.Hits, s.Today}
		})
}

// Cloud shows what the services have answered.
func (x Text) Cloud(answers []reputation.Answer) (out string) {
	for _, a := range answers {
		out += x.Line("%s: %s", a.Source, strings.TrimSuffix(x.T(a.State)+": "+x.Message(a.Why), ": "))
		for _, f := range a.Facts {
			out += "  " + x.pair(13, f.Topic, strings.Join(f.Values, ", "))
		}
	}
	return cmp.Or(out, x.T("no cloud service is among the sources: fengsui intel source set NAME threatbook --secret -\n"))
}

// Sources lists them.
func (x Text) Sources(list []threatintel.SourceState) string {
	return cmp.Or(table(x, list, []string{"source", "kind", "trust", "entries", "parts", "bytes", "updated", "note…"}, func(s threatintel.SourceState) []any {
		note := cmp.Or(x.Message(s.Error), s.URL, strings.Join(s.Own, " "))
		if s.Private {
			note = x.T("private ") + note
		}
		if s.Shared {
			note = x.T("shared ") + note
		}
		if s.Silent {
			note = x.T("SILENT ") + note
		}
		return []any{s.Site + "/" + s.Name, command.Word(s.Kind), s.Trust, s.Claims, s.Parts, s.Bytes, x.when(s.Heard, time.DateTime), note}
	}), x.T("no source yet: fengsui intel import FILE, or fengsui intel source set\n"))
}
