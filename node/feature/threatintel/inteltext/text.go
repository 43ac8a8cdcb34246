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

// Text formats output in the language of a command's user. Its T, Sprintf and Message methods translate a string, and
// command.Word marks a table cell for translation.
type Text struct{ command.Env }

// For returns the Text of a command.
func For(f *command.Flags) Text { return Text{f.Env} }

// Line formats one translated and sanitized line.
func (te Text) Line(format string, args ...any) string {
	return terminal.Clean(te.Sprintf(format, args...)) + "\n"
}

// pair formats a line with a translated name, padded to width, and its value.
func (te Text) pair(width int, name, value string) string {
	return te.Line("%s %s", terminal.Pad(te.T(name), width), value)
}

// table formats items as a table, or returns "" if there are none. A column whose header ends in "…" may be cut in a
// narrow terminal.
func table[T any](text Text, items []T, header []string, row func(T) []any) string {
	if len(items) == 0 {
		return ""
	}
	var b strings.Builder
	t := terminal.NewTable(header...)
	for _, item := range items {
		t.Row(row(item)...)
	}
	_ = t.Print(text.TranslatingWriter(&b)) // writing to a strings.Builder never fails
	return b.String()
}

func (te Text) formatTime(t time.Time, layout string) string {
	if t.IsZero() {
		return te.T("never")
	}
	return beijing.Format(t, layout)
}

// Update formats the result of importing a file or of fetching a feed.
func (te Text) Update(source string, u threatintel.Update, dryRun bool) string {
	summary := te.Sprintf("%d new, %d changed, %d as they were, %d removed; ", u.New, u.Changed, u.Unchanged, u.Removed)
	// A warning list holds harmless values instead of indicators, so the counts do not apply.
	if u.Format == threatintel.KindWarnings {
		summary = ""
	}
	if dryRun {
		summary += te.T("nothing was stored")
	} else {
		summary += te.Sprintf("%d bytes stored", u.Bytes)
	}
	return te.Line("%s: %s, %s", source, u.Format, summary)
}

// Page formats a page of entries and the counts of the whole store.
func (te Text) Page(p threatintel.Page) string {
	out := table(te, p.Rows, []string{
		"indicator", "type", "confidence", "state", "today", "expires", "name…",
	}, func(r threatintel.Row) []any {
		return []any{
			r.Key,
			command.Word(r.Type),
			r.Confidence,
			command.Word(r.State),
			// This is the number of matches today, or 0 if the indicator has never been seen.
			cmp.Or(r.Seen, &threatintel.Sighting{}).Today,
			te.formatTime(r.Expires, time.DateOnly),
			cmp.Or(r.Name, r.Family),
		}
	})
	// More means that further rows match, and Cut that the search ran out of time.
	if p.More || p.Cut {
		out += te.T("… and maybe more: ask more narrowly, or with a higher --limit\n")
	}
	// An entry is disputed if one source calls it harmless and another does not.
	out += "\n" +
		te.Line("%d in force, %d met today, %d blocked, %d expiring, %d disputed", p.InForce, p.Today, p.Blocked,
			p.Expiring, p.Disputed)
	if p.Unevaluated > 0 {
		out += te.Line("%d patterns are not evaluated: there are too many", p.Unevaluated)
	}
	return out + table(te, p.Types, []string{"type", "count", "sources…"}, func(t threatintel.TypeCount) []any {
		return []any{command.Word(t.Type), t.Count, strings.Join(t.Sources, ", ")}
	})
}

// Findings formats the results of a look-up, with one row for each entry that was found and for each invalid value. A
// second table lists the matching candidates, which are indicators that sites below have reported and that this site
// may adopt.
func (te Text) Findings(all []threatintel.Finding, took time.Duration) (out string) {
	var rows [][]any
	var candidates []threatintel.Candidate
	known := 0
	for _, f := range all {
		if len(f.Entries) > 0 {
			known++
		}
		for _, e := range f.Entries {
			rows = append(rows, []any{
				f.Value, e.Key, e.Stage, e.Confidence, command.Word(e.Type),
				e.Family, e.Actor, e.Platform, command.Word(e.State), cmp.Or(e.Description, e.Name),
			})
		}
		candidates = append(candidates, f.Candidates...)
		if f.Error != "" {
			rows = append(rows, []any{
				f.Value, "", "", "", "", "", "", "", command.Word("invalid"), te.Message(f.Error),
			})
		}
	}
	return table(te, rows, []string{
		"asked", "indicator", "stage", "confidence", "type", "family", "actor", "platform", "state", "description…",
	}, func(row []any) []any { return row }) +
		te.reportTable(candidates) +
		te.Line("%d of %d known, in %v", known, len(all), took.Round(100*time.Microsecond))
}

// Details formats the details of one entry.
func (te Text) Details(d threatintel.Details) (out string) {
	const nameWidth = 12
	// HoldReason is set if the entry is not in force because it would probably match harmless traffic. Grade is the
	// confidence as a word. "kin" lists other entries with the same malware family, actor or /24 network.
	for _, field := range [][2]string{
		{"indicator", d.Key},
		{"name", d.Name},
		{"state", strings.TrimSuffix(te.T(d.State)+": "+te.Message(d.HoldReason), ": ")},
		{"confidence", fmt.Sprintf("%d, %s", d.Confidence, te.T(fmt.Sprint(d.Grade)))},
		{"type", te.T(d.Type)},
		{"stage", d.Stage},
		{"family", d.Family},
		{"actor", d.Actor},
		{"platform", d.Platform},
		{"description", d.Description},
		{"tags", strings.TrimSpace(strings.Join(d.Tags, ", ") + " " + d.TLP)},
		{"expires", te.formatTime(d.Expires, time.DateOnly)},
		{"kin", strings.Join(d.Related, " ")},
	} {
		out += te.pair(nameWidth, field[0], cmp.Or(field[1], "-"))
	}
	if d.AlertOnly {
		out += te.pair(nameWidth, "response", te.T("none automatically: only one other site has reported it"))
	}
	for _, b := range d.Blocks {
		out += te.pair(nameWidth, "blocked",
			te.Sprintf("%s by %s/%s at %s", b.Network, b.Issuer, b.List, cmp.Or(b.Site, te.T("its targets"))))
	}
	out += "\n" +
		// WeightedClaims lists each source's statement about the indicator. A statement's weight combines its
		// confidence, its freshness and the trust in its source.
		table(te, d.WeightedClaims, []string{"source", "says", "trust", "weight", "since"},
			func(v claim.WeightedClaim) []any {
				verdict := fmt.Sprint(v.Confidence)
				if v.Benign {
					verdict += te.T(" harmless")
				}
				return []any{v.Site + "/" + v.Source, verdict, v.Trust, v.Weight, te.formatTime(v.Seen, time.DateTime)}
			})
	firstSeen := te.T("not seen")
	if len(d.Sightings) > 0 {
		firstSeen = te.Sprintf("first seen %d days ago", time.Since(d.Sightings[0].First)/claim.Day)
	}
	inPart := ""
	if len(d.PartlySearchedSites) > 0 {
		inPart = te.Line("searched in part, because they lack events or digests: %s", strings.Join(d.PartlySearchedSites, " "))
	}
	return out +
		"\n" +
		// SearchedSites lists the sites that have searched their stored events for the indicator. A sighting sums up
		// the matches at one site: Stored counts those that such a search found, and Hits those since the indicator
		// became known.
		te.Line("%s; stored events were searched at: %s", firstSeen,
			cmp.Or(strings.Join(d.SearchedSites, " "), te.T("no site"))) +
		inPart +
		table(te, d.Sightings, []string{"site", "first", "last", "stored", "hits", "today"},
			func(s threatintel.Sighting) []any {
				return []any{
					s.Site,
					te.formatTime(s.First, time.DateTime),
					te.formatTime(s.Last, time.DateTime),
					s.Stored,
					s.Hits,
					s.Today,
				}
			})
}

// Cloud formats the answers of the cloud services.
func (te Text) Cloud(answers []reputation.Answer) (out string) {
	for _, a := range answers {
		out += te.Line("%s: %s", a.Source, strings.TrimSuffix(te.T(a.State)+": "+te.Message(a.Why), ": "))
		for _, f := range a.Facts {
			out += "  " + te.pair(13, f.Topic, strings.Join(f.Values, ", "))
		}
	}
	return cmp.Or(out,
		te.T("no cloud service is among the sources: fengsui intel source set NAME threatbook --secret -\n"))
}

// Sources formats the list of sources. Claims is the number of a source's entries, and Parts is the number of files
// that hold them. A private source is not passed on to other sites. A shared source is reported to the sites above. A
// silent source is overdue for an update.
func (te Text) Sources(list []threatintel.SourceState) string {
	return cmp.Or(table(te, list, []string{
		"source", "kind", "trust", "entries", "parts", "bytes", "updated", "note…",
	}, func(s threatintel.SourceState) []any {
		// Own lists the site's own names and networks, which are never treated as indicators.
		note := cmp.Or(te.Message(s.Error), s.URL, strings.Join(s.Own, " "))
		if s.Private {
			note = te.T("private ") + note
		}
		if s.Shared {
			note = te.T("shared ") + note
		}
		if s.Silent {
			note = te.T("SILENT ") + note
		}
		return []any{
			s.Site + "/" + s.Name,
			command.Word(s.Kind),
			s.Trust,
			s.Claims,
			s.Parts,
			s.Bytes,
			te.formatTime(s.LastUpdate, time.DateTime),
			note,
		}
	}), te.T("no source yet: fengsui intel import FILE, or fengsui intel source set\n"))
}
