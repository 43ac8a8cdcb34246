// Package risktext writes vulnerabilities, posture and risks for a terminal. It asks no node.
package risktext

import (
	"cmp"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/risk"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

// Text writes in the language of a command's user.
type Text struct{ command.Env }

// For returns the Text of a command.
func For(f *command.Flags) Text { return Text{f.Env} }

func (x Text) written(t *terminal.Table) string {
	var b strings.Builder
	if t.Len() > 0 {
		_ = t.Print(x.Translating(&b)) // a Builder takes everything
	}
	return b.String()
}

func minute(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return beijing.Format(t, "2006-01-02 15:04")
}

func where(host string, port uint16) string {
	if port == 0 {
		return host
	}
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

func words(list ...string) string {
	return terminal.Clean(strings.Join(strings.Fields(strings.Join(list, " ")), " "))
}

// each translates a list of the program's own words.
func (x Text) each(list []string) string {
	var all []string
	for _, word := range list {
		all = append(all, x.T(word))
	}
	return words(all...)
}

// Reasons lists the terms of a priority, each of the form "+15 exposed".
func (x Text) Reasons(list []string) string {
	var all []string
	for _, reason := range list {
		points, why, _ := strings.Cut(reason, " ")
		all = append(all, points, x.T(why))
	}
	return words(all...)
}

func title(w *vulnmgmt.Row) string {
	switch {
	case w == nil:
		return ""
	case w.Title == w.Number:
		return words(w.Number, cmp.Or(w.TitleZH, w.Component))
	}
	return terminal.Cut(words(w.Number, w.Title), 70)
}

// Weaknesses is a list, or its groups if it has some.
func (x Text) Weaknesses(l vulnmgmt.Listing) string {
	t := terminal.NewTable("priority>", "id", "site", "where…", "asset…", "what…", "tools", "state")
	for _, w := range l.Rows {
		t.Row(w.Priority, w.ID, w.Site, where(w.Host, w.Port), w.Asset.Name, title(&w), w.Tools, words(x.T(string(w.State)), w.Ticket))
	}
	if l.Groups != nil {
		t = terminal.NewTable("group…", "hosts>", "critical>", "high>", "medium>", "low>")
	}
	for _, g := range l.Groups {
		t.Row(words(g.Site.String(), cmp.Or(g.Value, x.T("(all others)")), g.Name), g.Hosts, g.Levels[0], g.Levels[1], g.Levels[2], g.Levels[3])
	}
	out := x.written(t) + x.Sprintf("weaknesses: %d, hosts: %d\n", l.Total, l.Hosts)
	if !l.Catalog {
		out += x.T("No catalogue is in force, so no version is matched and nothing is known to be exploited: fengsui policy issue catalog NAME FILE\n")
	}
	return out
}

// State says where a vulnerability stands now.
func (x Text) State(w vulnmgmt.Row) string {
	return words(x.Sprintf("%s on %s is %s", title(&w), where(w.Host, w.Port), command.Word(w.State))) + "\n"
}

// Weakness is all about one.
func (x Text) Weakness(d vulnmgmt.Detail) string {
	var b strings.Builder
	line := func(name string, values ...string) {
		if value := words(values...); value != "" {
			fmt.Fprintf(&b, "%s  %s\n", terminal.Pad(terminal.Clean(name), 10), value)
		}
	}
	line(x.T("what"), title(&d.Row), d.Alias)
	line(x.T("where"), d.Site.String(), where(d.Host, d.Port), d.Asset.Name, d.Asset.Unit)
	line(x.T("priority"), strconv.Itoa(d.Priority), "=", x.Reasons(d.Points.Reasons(d.Severity, d.EPSS)))
	line(x.T("state"), x.T(string(d.State)), d.Ticket, minute(cmp.Or(d.Fixed, d.Until)))
	if d.Decision != nil {
		line(x.T("decided"), x.Sprintf("%s by %s: %s", command.Word(d.Decision.State), d.Decision.Who, d.Decision.Reason))
	}
	line(x.T("first seen"), minute(d.First))
	line(x.T("last seen"), minute(d.Seen))
	about := cmp.Or(d.Description, d.DescriptionZH)
	if x.Lang() == "zh" {
		about = cmp.Or(d.DescriptionZH, about)
	}
	line(x.T("about"), about)
	line(x.T("fixed in"), d.FixedIn)
	line(x.T("solution"), d.Solution)
	for _, f := range d.Findings {
		line(f.Tool, cmp.Or(f.Evidence, f.Title))
	}
	return b.String()
}

func score(n *int) string {
	if n == nil {
		return "-"
	}
	return strconv.Itoa(*n)
}

// Posture is the score with its inputs, and that of each site.
func (x Text) Posture(o posture.Overview) string {
	if o.Score == nil {
		return x.T("No asset is known, so there is no score: fengsui directory import assets FILE\n")
	}
	head := x.Sprintf("posture %d of 100, assets: %d, attack paths: %d\n", *o.Score, o.Assets, o.Paths)
	if o.Cycle.Period != "" {
		head += words(x.Sprintf("key period %s %s: reviewed every hour", o.Cycle.Period, o.Cycle.Title)) + "\n"
	}
	if o.Partial {
		head += x.T("Some of the week's alerts could not be counted.\n")
	}
	inputs := terminal.NewTable("area", "score>", "input", "assets>", "among>", "lost>", "of>")
	for _, p := range o.Parts {
		for _, in := range p.Inputs {
			inputs.Row(command.Word(p.Name), score(p.Score), command.Word(in.Name), in.Count, in.Among, fmt.Sprintf("%.1f", in.Lost), in.Points)
		}
	}
	sites := terminal.NewTable("site", "assets>", "score>", "threat>", "asset>", "vulnerability>", "data>", "response>")
	for _, s := range o.Sites {
		row := []any{s.Site, s.Assets, score(s.Score)}
		for _, p := range s.Parts {
			row = append(row, score(p.Score))
		}
		sites.Row(row...)
	}
	return head + x.written(inputs) + "\n" + x.written(sites)
}

func (x Text) graded(c risk.Cell) string {
	if c.Grade < 1 || c.Grade > 5 {
		return ""
	}
	return fmt.Sprint(c.Value, " ", x.T([]string{"very low", "low", "medium", "high", "very high"}[c.Grade-1]))
}

// Assets lists them by risk.
func (x Text) Assets(l posture.Assets) string {
	t := terminal.NewTable("risk", "value>", "threat>", "vulnerability>", "site", "asset…", "marks")
	for _, a := range l.Rows {
		t.Row(x.graded(a.Rating.Risk), a.Rating.Value, a.Rating.Threat, a.Rating.Weakness, a.Site, words(a.Host, a.Name), x.each(a.Marks))
	}
	return x.written(t) + x.Sprintf("%d of %d shown\n", len(l.Rows), l.Total)
}

// Threats has both lists in one table.
func (x Text) Threats(all posture.Threats) string {
	t := terminal.NewTable("observed", "threat…", "assets>", "important>")
	for _, threat := range all.Suffered {
		t.Row(command.Word("yes"), threat.Value, threat.Assets, threat.Important)
	}
	for _, threat := range all.Looming {
		t.Row(command.Word("not yet"), words(x.T(threat.Kind), threat.Value, threat.Title), threat.Assets, threat.Important)
	}
	return cmp.Or(x.written(t), x.T("No threat to an asset is known.\n"))
}

// Paths has a line for each step.
func (x Text) Paths(g posture.Graph) string {
	t := terminal.NewTable("path>", "site", "how", "machine…", "by…", "id")
	for i, path := range g.Paths {
		for _, s := range path {
			t.Row(i+1, s.Site, command.Word(s.How), words(where(s.Host, s.Port), s.Name), title(s.Vulnerability), cmp.Or(s.Vulnerability, &vulnmgmt.Row{}).ID)
		}
	}
	return x.written(t) + x.Sprintf("%d of %d important assets can be reached; assets not surveyed: %d\n", g.Total, g.Important, g.Unsurveyed)
}

// Exposure lists whom a warning concerns.
func (x Text) Exposure(e posture.Exposure) string {
	if len(e.Numbers) == 0 {
		return x.T("That names no vulnerability by a CVE, CNVD or CNNVD ID.\n")
	}
	t := terminal.NewTable("site", "asset…", "unit…", "vulnerability found", "attacked", "compromised", "fixed")
	for _, a := range e.Assets {
		t.Row(a.Site, words(a.Host, a.Name), a.Unit, minute(a.Vulnerable), minute(a.Attacked), minute(a.Compromised), minute(a.Fixed))
	}
	return x.written(t) + x.Sprintf("%s: %d exposed, %d attacked, %d fallen, %d mended; assets not surveyed: %d\n",
		terminal.Cut(words(e.Numbers...), 70), e.Now.Vulnerable, e.Now.Attacked, e.Now.Compromised, e.Now.Fixed, e.Unsurveyed)
}

// Entries lists the risks that were entered.
func (x Text) Entries(list []posture.Rated) string {
	t := terminal.NewTable("id", "risk", "asset…", "vulnerability…", "treatment", "owner", "rated")
	for _, r := range list {
		e, rated := r.Entry, minute(r.Entry.Changed)
		if r.Stale {
			rated += x.T(", due again")
		}
		t.Row(e.ID, x.graded(r.Rating.Risk), e.Asset, e.Vulnerability, command.Word(e.Treatment), e.Owner, rated)
	}
	return cmp.Or(x.written(t), x.T("No risk has been entered.\n"))
}
