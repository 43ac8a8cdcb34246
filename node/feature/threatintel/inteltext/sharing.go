package inteltext

import (
	"cmp"
	"strings"
	"time"

	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/module/command"
)

// evidenceText returns the title, source and alert of e on one line. name is used if e has no title.
func evidenceText(e threatintel.Evidence, name string) string {
	return strings.Join(strings.Fields(cmp.Or(e.Title, name)+" "+e.Source+" "+e.Alert), " ")
}

// truncationNote returns a line which says that only some rows are shown, or "" if all are.
func (te Text) truncationNote(shown, total int) string {
	if shown == total {
		return ""
	}
	return te.Line("… %d of %d: ask more narrowly, or with a higher --limit", shown, total)
}

// reportTable formats a table with one row for each report of each candidate. A candidate is an indicator that sites
// below have reported, and that this site may adopt (put into force). A report's basis is how its site obtained the
// indicator, such as from an alert or a honeypot.
func (te Text) reportTable(list []threatintel.Candidate) string {
	var rows [][]any
	for _, c := range list {
		// T translates a text into the user's language, and command.Word marks a table cell for translation.
		state := te.T(c.State)
		// AlertOnly means that the indicator's alerts trigger no automatic response.
		if c.AlertOnly && c.State == sharing.StateAdopted {
			state += te.T(" (alert only)")
		}
		for _, r := range c.Reports {
			// Add up the reporting site's live matches (Hits) and its matches in events that were stored earlier
			// (Stored).
			var hits uint32
			for _, s := range c.Sightings {
				if s.Site == r.Origin.String() {
					hits += s.Hits + s.Stored
				}
			}
			note := evidenceText(r.Evidence, cmp.Or(r.Description, c.Name))
			// HoldReason says why a safeguard holds the candidate back as a likely false positive.
			if c.HoldReason != "" {
				note = te.Message(c.HoldReason) + "; " + note
			}
			rows = append(rows, []any{
				c.Key,
				state,
				c.IndependentReporters,
				r.Origin.String(),
				command.Word(r.Basis),
				r.Confidence,
				hits,
				te.formatTime(r.Last, time.DateTime),
				note,
			})
		}
	}
	// The column "independent" counts the independent reporters of the candidate. This site counts as one, and so does
	// each direct child together with the sites below it. The rows are already lists of cells, so the last argument
	// returns them unchanged. A heading that ends in "…" lets its column be shortened to fit.
	return table(te, rows, []string{
		"candidate", "state", "independent", "origin", "basis", "confidence", "sightings", "last", "evidence…",
	}, func(row []any) []any { return row })
}

// Candidates formats the indicators that sites below have reported, and the counts of refused reports.
func (te Text) Candidates(p sharing.CandidatePage) string {
	out := te.reportTable(p.Rows) + te.truncationNote(len(p.Rows), p.Total) +
		te.Line("%d new, %d adopted, %d rejected, %d held by a safeguard", p.States[sharing.StateNew],
			p.States[sharing.StateAdopted], p.States[sharing.StateRejected], p.States[sharing.StateHeld])
	for _, r := range p.Refused {
		out += te.Line("refused from %s: %d forged or altered, %d invalid, %d over the limit", r.Child, r.Forged,
			r.Invalid, r.Full)
	}
	return out
}

// Shared formats the indicators that a site shares.
func (te Text) Shared(p sharing.SharedPage) string {
	out := table(te, p.Rows, []string{"indicator", "basis", "confidence", "last", "evidence…"},
		func(indicator sharing.SharedIndicator) []any {
			return []any{
				indicator.Key,
				command.Word(indicator.Evidence.Basis),
				indicator.Confidence,
				te.formatTime(indicator.Evidence.Last, time.DateTime),
				evidenceText(indicator.Evidence, indicator.Name),
			}
		}) + te.truncationNote(len(p.Rows), p.Total)
	// LeftOut counts the indicators that are marked for sharing but cannot be shared.
	if p.LeftOut > 0 {
		out += te.Line("at least %d are marked and not shared: over the limit of %d, or a URL with personal data",
			p.LeftOut, threatintel.MarkedMax)
	}
	if p.Parent == "" {
		return out + te.Line("%d to share; this site has no parent", p.Total)
	}
	return out + te.Line("%d shared with %s and the sites above it", p.Total, p.Parent)
}

// Rules formats the rules for automatic sharing and adoption. An indicator is adopted if r.Sites independent sites
// report it, or if one of the sites in r.Trusted does. r.Withhold lists the kinds of finding that are not shared
// automatically.
func (te Text) Rules(r sharing.SharingRules) string {
	sites := te.T("off")
	if r.Sites > 0 {
		sites = te.Sprintf("adopt what %d independent sites report", r.Sites)
	}
	const nameWidth = 9
	return te.pair(nameWidth, "sites", sites) +
		te.pair(nameWidth, "trusted", cmp.Or(strings.Join(r.Trusted, ", "), te.T("none"))) +
		te.pair(nameWidth, "withheld", cmp.Or(strings.Join(r.Withhold, ", "), te.T("none")))
}

// lessonState formats the state of a lesson learned from an incident. Revised means that the site that wrote the lesson
// has changed it since it was adopted.
func (te Text) lessonState(l sharing.LessonEntry) string {
	if l.Revised {
		return te.T(l.State) + te.T(" (revised since)")
	}
	return te.T(l.State)
}

// Lessons formats a page of lessons learned from incidents.
func (te Text) Lessons(p sharing.LessonPage) string {
	return cmp.Or(table(te, p.Rows, []string{"incident", "origin", "state", "added", "class", "title…"},
		func(l sharing.LessonEntry) []any {
			return []any{
				l.Case,
				l.Origin.String(),
				te.lessonState(l),
				te.formatTime(l.Added, time.DateOnly),
				l.Class,
				l.Title,
			}
		})+te.truncationNote(len(p.Rows), p.Total), te.T("no lesson found\n"))
}

// Lesson formats one lesson.
func (te Text) Lesson(l sharing.LessonEntry) (out string) {
	for _, field := range [][2]string{
		{"incident", l.Case},
		{"title", l.Title},
		{"class", l.Class},
		{"origin", l.Origin.String()},
		{"state", te.lessonState(l)},
		{"summary", l.Summary},
		{"cause", l.Cause},
		{"handling", l.Handling},
		{"advice", l.Advice},
	} {
		name, value := field[0], field[1]
		for line := range strings.SplitSeq(cmp.Or(value, "-"), "\n") {
			const nameWidth = 9
			out += te.pair(nameWidth, name, line)
			// Only the first line of a field shows its name.
			name = ""
		}
	}
	return out
}
