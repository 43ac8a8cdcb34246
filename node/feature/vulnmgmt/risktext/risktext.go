// Package risktext formats vulnerabilities, posture and risks for a terminal. It makes no API calls.
package risktext

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/risk"
	"fengsui/internal/netrange"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

// Text formats output in the language of a command's user. Its T and Sprintf methods translate a string, and
// command.Word marks a table cell or an argument for translation.
type Text struct{ command.Env }

// For returns the Text of a command.
func For(f *command.Flags) Text { return Text{f.Env} }

func (te Text) render(t *terminal.Table) string {
	var b strings.Builder
	if t.Len() > 0 {
		_ = t.Print(te.TranslatingWriter(&b)) // writing to a Builder never fails
	}
	return b.String()
}

func formatMinute(t time.Time) string { return beijing.FormatMinute(t, "") }

// Where formats the place of a vulnerability: its website with the host behind it, or only its host.
func Where(host, website string, port uint16) string {
	if website == "" {
		return netrange.FormatEndpoint(host, port)
	}
	return netrange.FormatEndpoint(website, port) + " (" + host + ")"
}

func whereOf(row *vulnmgmt.Row) string { return Where(row.Host, row.Website, row.Port) }

// joinWords joins strings into one sanitized line, with single spaces between the words.
func joinWords(list ...string) string {
	return terminal.Clean(strings.Join(strings.Fields(strings.Join(list, " ")), " "))
}

// translateAll translates and joins a list of the program's own terms.
func (te Text) translateAll(list []string) string {
	var all []string
	for _, word := range list {
		all = append(all, te.T(word))
	}
	return joinWords(all...)
}

// Reasons translates and joins the reasons that add up to a vulnerability's priority. Each reason consists of points
// and a cause, such as "+15 exposed".
func (te Text) Reasons(list []string) string {
	var all []string
	for _, reason := range list {
		points, why, _ := strings.Cut(reason, " ")
		all = append(all, points, te.T(why))
	}
	return joinWords(all...)
}

// title returns a vulnerability's public ID (its CVE, CNVD or CNNVD number) and its title. If the title only repeats
// the ID, the Chinese title or the affected component replaces it.
func title(row *vulnmgmt.Row) string {
	switch {
	case row == nil:
		return ""
	case row.Title == row.Number:
		return joinWords(row.Number, cmp.Or(row.TitleZH, row.Component))
	}
	return terminal.Cut(joinWords(row.Number, row.Title), 70)
}

// Vulnerabilities formats a listing, or its groups if it has any.
//
// In the table headers of this file, a trailing ">" aligns the column to the right, and a trailing "…" lets the column
// be cut in a narrow terminal.
func (te Text) Vulnerabilities(l vulnmgmt.Listing) string {
	t := terminal.NewTable("priority>", "id", "site", "where…", "asset…", "what…", "tools", "state")
	for _, row := range l.Rows {
		t.Row(row.Priority, row.ID, row.Site, whereOf(&row), row.Asset.Name, title(&row), row.Tools,
			joinWords(te.T(string(row.State)), row.Ticket))
	}
	if l.Groups != nil {
		t = terminal.NewTable("group…", "hosts>", "critical>", "high>", "medium>", "low>")
	}
	for _, g := range l.Groups {
		t.Row(joinWords(g.Site.String(), cmp.Or(g.Value, te.T("(all others)")), g.Name), g.Hosts, g.Levels[0],
			g.Levels[1], g.Levels[2], g.Levels[3])
	}
	out := te.render(t) + te.Sprintf("weaknesses: %d, hosts: %d\n", l.Total, l.Hosts)
	if !l.Catalog {
		out += te.T("No catalogue is in force, so no version is matched and nothing is known to be exploited: fengsui policy issue catalog NAME FILE\n")
	}
	return out
}

// State formats the current state of a vulnerability.
func (te Text) State(row vulnmgmt.Row) string {
	return joinWords(te.Sprintf("%s on %s is %s", title(&row), whereOf(&row),
		command.Word(row.State))) + "\n"
}

// Vulnerability formats the details of one vulnerability.
func (te Text) Vulnerability(d vulnmgmt.Detail) string {
	var b strings.Builder
	line := func(name string, values ...string) {
		if value := joinWords(values...); value != "" {
			fmt.Fprintf(&b, "%s  %s\n", terminal.Pad(terminal.Clean(name), 10), value)
		}
	}
	line(te.T("what"), title(&d.Row), d.Alias) // Alias is the national ID that corresponds to a CVE ID
	line(te.T("where"), d.Site.String(), whereOf(&d.Row), d.Asset.Name, d.Asset.Unit)
	line(te.T("priority"), strconv.Itoa(d.Priority), "=", te.Reasons(d.Points.Reasons(d.Severity, d.EPSS)))
	// The time is when the vulnerability was fixed or, for an accepted risk, when the acceptance ends.
	line(te.T("state"), te.T(string(d.State)), d.Ticket, formatMinute(cmp.Or(d.Fixed, d.Until)))
	if d.Decision != nil {
		line(te.T("decided"),
			te.Sprintf("%s by %s: %s", command.Word(d.Decision.State), d.Decision.Who, d.Decision.Reason))
	}
	line(te.T("first seen"), formatMinute(d.First))
	line(te.T("last seen"), formatMinute(d.Seen))
	description := cmp.Or(d.Description, d.DescriptionZH)
	if te.Lang() == "zh" {
		description = cmp.Or(d.DescriptionZH, description)
	}
	line(te.T("about"), description)
	line(te.T("fixed in"), d.FixedIn)
	line(te.T("solution"), d.Solution)
	for _, f := range d.Findings {
		line(f.Tool, cmp.Or(f.Evidence, f.Title))
	}
	return b.String()
}

func formatScore(n *int) string {
	if n == nil {
		return "-"
	}
	return strconv.Itoa(*n)
}

// Posture formats the overall score with its inputs, and each site's score.
func (te Text) Posture(o posture.Overview) string {
	if o.Score == nil {
		return te.T("No asset is known, so there is no score: fengsui directory import assets FILE\n")
	}
	heading := te.Sprintf("posture %d of 100, assets: %d, attack paths: %d\n", *o.Score, o.Assets, o.Paths)
	// A key period is a declared time of heightened protection.
	if o.Cycle.Period != "" {
		heading += joinWords(te.Sprintf("key period %s %s: reviewed every hour", o.Cycle.Period, o.Cycle.Title)) + "\n"
	}
	if o.Partial {
		heading += te.T("Some of the week's alerts could not be counted.\n")
	}
	// The score consists of areas (Parts), and each area has several inputs. An input counts the assets that have some
	// problem: Count out of the Among assets to which it applies. The input is worth Points, of which it has lost Lost.
	inputs := terminal.NewTable("area", "score>", "input", "assets>", "among>", "lost>", "of>")
	for _, area := range o.Parts {
		for _, in := range area.Inputs {
			inputs.Row(command.Word(area.Name), formatScore(area.Score), command.Word(in.Name), in.Count, in.Among,
				fmt.Sprintf("%.1f", in.Lost), in.Points)
		}
	}
	sites := newScoreTable("site")
	for _, s := range o.Sites {
		addScores(sites, string(s.Site), s.Posture)
	}
	out := heading + te.render(inputs) + "\n" + te.render(sites)
	if len(o.Groups) == 0 {
		return out
	}
	groups := newScoreTable("name")
	for _, g := range o.Groups {
		addScores(groups, g.Value, g.Posture)
	}
	return out + "\n" + te.render(groups)
}

func newScoreTable(firstColumn string) *terminal.Table {
	return terminal.NewTable(firstColumn, "assets>", "score>", "threat>", "asset>", "vulnerability>", "data>", "response>")
}

func addScores(t *terminal.Table, name string, p risk.Posture) {
	row := []any{name, p.Assets, formatScore(p.Score)}
	for _, area := range p.Parts {
		row = append(row, formatScore(area.Score))
	}
	t.Row(row...)
}

// formatRisk returns a risk value with the name of its grade, or "" if the grade is not between 1 and 5.
func (te Text) formatRisk(c risk.Cell) string {
	if c.Grade < 1 || c.Grade > 5 {
		return ""
	}
	return fmt.Sprint(c.Value, " ", te.T([]string{"very low", "low", "medium", "high", "very high"}[c.Grade-1]))
}

// Assets formats the assets ranked by risk. In an asset's Rating, Value is the asset's worth, Threat rates the threats
// to it, and Weakness rates its vulnerabilities. Its Marks are labels for its risk factors.
func (te Text) Assets(assets posture.Assets) string {
	t := terminal.NewTable("risk", "value>", "threat>", "vulnerability>", "site", "asset…", "marks")
	for _, a := range assets.Rows {
		t.Row(te.formatRisk(a.Rating.Risk), a.Rating.Value, a.Rating.Threat, a.Rating.Weakness, a.Site,
			joinWords(a.Host, a.Name), te.translateAll(a.Marks))
	}
	return te.render(t) + te.Sprintf("%d of %d shown\n", len(assets.Rows), assets.Total)
}

// Threats formats observed and potential threats in one table.
func (te Text) Threats(all posture.Threats) string {
	t := terminal.NewTable("observed", "threat…", "assets>", "important>")
	for _, threat := range all.Observed {
		t.Row(command.Word("yes"), threat.Value, threat.Assets, threat.Important)
	}
	for _, threat := range all.Potential {
		t.Row(command.Word("not yet"), joinWords(te.T(threat.Kind), threat.Value, threat.Title), threat.Assets,
			threat.Important)
	}
	return cmp.Or(te.render(t), te.T("No threat to an asset is known.\n"))
}

// Paths formats attack paths, one line per step.
func (te Text) Paths(g posture.Graph) string {
	t := terminal.NewTable("path>", "site", "how", "machine…", "by…", "id")
	for i, path := range g.Paths {
		// A step need not involve a vulnerability. Its last two cells are empty then.
		for _, s := range path {
			t.Row(i+1, s.Site, command.Word(s.How), joinWords(netrange.FormatEndpoint(s.Host, s.Port), s.Name),
				title(s.Vulnerability), cmp.Or(s.Vulnerability, &vulnmgmt.Row{}).ID)
		}
	}
	return te.render(t) +
		te.Sprintf("%d of %d important assets can be reached; assets not surveyed: %d\n", g.Total, g.Important,
			g.Unscanned)
}

// Exposure formats the assets that certain vulnerabilities affect. e.Numbers holds the public IDs of those
// vulnerabilities, and e.Now counts the assets by their current state. In the summary, "fallen" means compromised and
// "mended" means fixed.
func (te Text) Exposure(e posture.Exposure) string {
	if len(e.Numbers) == 0 {
		return te.T("That names no vulnerability by a CVE, CNVD or CNNVD ID.\n")
	}
	t := terminal.NewTable("site", "asset…", "unit…", "vulnerability found", "attacked", "compromised", "fixed")
	for _, a := range e.Assets {
		t.Row(a.Site, joinWords(a.Host, a.Name), a.Unit, formatMinute(a.Vulnerable), formatMinute(a.Attacked),
			formatMinute(a.Compromised), formatMinute(a.Fixed))
	}
	return te.render(t) + te.Sprintf("%s: %d exposed, %d attacked, %d fallen, %d mended; assets not surveyed: %d\n",
		terminal.Cut(joinWords(e.Numbers...), 70), e.Now.Vulnerable, e.Now.Attacked, e.Now.Compromised, e.Now.Fixed,
		e.Unscanned)
}

// Entries formats the manually recorded risks.
func (te Text) Entries(list []posture.Rated) string {
	t := terminal.NewTable("id", "risk", "asset…", "vulnerability…", "treatment", "owner", "rated")
	for _, r := range list {
		e := r.Entry
		rated := formatMinute(r.Entry.Changed)
		if r.Stale { // nobody has rated the risk for seven days
			rated += te.T(", due again")
		}
		t.Row(e.ID, te.formatRisk(r.Rating.Risk), e.Asset, e.Vulnerability, command.Word(e.Treatment), e.Owner, rated)
	}
	return cmp.Or(te.render(t), te.T("No risk has been entered.\n"))
}
