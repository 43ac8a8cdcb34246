package noticesmod

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"fengsui/node/feature/notices"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
)

const outdatedText = "the findings have changed since the reply was signed"

func formatHeading(f *command.Flags, p *notices.Preview) string {
	text := command.OneLine(strings.TrimSpace(p.Title+"  "+p.DocumentNumber)) + "\n"
	if !p.Due.IsZero() {
		text += f.Sprintf("the reply is due by %s\n", beijing.FormatMinute(p.Due, ""))
	}
	if p.Warning != "" {
		text += command.OneLine(f.Env.Message(p.Warning)) + "\n"
	}
	return text
}

func describeLimits(f *command.Flags, v *notices.Value) (notes []string) {
	switch v.Spared {
	case "private":
		notes = append(notes, f.T("neither blocked nor watched: a private address"))
	case "protected":
		notes = append(notes, f.T("neither blocked nor watched: a site needs this address"))
	case "harmless":
		notes = append(notes, f.T("neither blocked nor watched: known to be harmless"))
	}
	if !v.CanSearch {
		notes = append(notes, f.T("stored events cannot show it"))
	}
	return notes
}

// formatPreview returns each value with its tick and its sentence, and what the request would do.
func formatPreview(f *command.Flags, p *notices.Preview, request notices.ActRequest) string {
	var b strings.Builder
	b.WriteString(formatHeading(f, p))
	var searched, watched int
	blocked := map[string]bool{}
	for i := range p.Values {
		v := &p.Values[i]
		tick, notes := " ", []string{v.Why.In(f.Env.Lang())}
		if v.IsTicked {
			tick, notes = "x", describeLimits(f, v)
		}
		line := fmt.Sprintf("[%s] %s  %s", tick, command.OneLine(v.Value), strings.Join(notes, "; "))
		fmt.Fprintf(&b, "%s\n      %s\n", strings.TrimSpace(line), command.OneLine(v.Sentence))
		if !v.IsTicked {
			continue
		}
		if v.CanSearch {
			searched++
		}
		if v.CanWatch && request.ShouldWatch {
			watched++
		}
		for _, target := range v.Blocks {
			blocked[target] = true
		}
	}
	b.WriteString(formatVulnerabilities(f, p.Vulnerabilities))
	b.WriteString(f.Sprintf("values to search at all sites: %d; to watch: %d. Each site with a hit gets a ticket.\n", searched, watched))
	switch {
	case request.BlockDuration == 0 || len(blocked) == 0:
	case p.BlockRefusal != "":
		b.WriteString(f.Sprintf("not blocked: %s\n", command.OneLine(f.Env.Message(p.BlockRefusal))))
	default:
		until := beijing.FormatMinute(time.Now().Add(request.BlockDuration), "")
		b.WriteString(f.Sprintf("addresses and networks to block until %s: %d\n", until, len(blocked)))
		for _, notice := range p.BlockNotices {
			b.WriteString("  " + command.OneLine(f.Env.Message(notice)) + "\n")
		}
	}
	return b.String()
}

func formatVulnerabilities(f *command.Flags, vulnerabilities []notices.Vulnerability) string {
	var b strings.Builder
	for _, vulnerability := range vulnerabilities {
		b.WriteString(f.Sprintf("assets known to have %s: %d\n", command.OneLine(vulnerability.Number), vulnerability.Hosts))
		for _, a := range vulnerability.Assets {
			b.WriteString("  " + command.OneLine(strings.TrimSpace(fmt.Sprint(a.Site, "  ", a.Host, "  ", a.Name))) + "\n")
		}
	}
	return b.String()
}

func formatProgress(f *command.Flags, v *notices.View) string {
	var b strings.Builder
	b.WriteString(v.Number + "  " + formatHeading(f, &v.Preview))
	if v.Act == nil {
		return b.String() + f.Sprintf("nothing has been done yet: fengsui warning handle %s\n", v.Number)
	}
	if v.Act.Days > 0 {
		b.WriteString(f.Sprintf("searched only since %s\n", beijing.FormatMinute(v.Act.Since, "")))
	}
	for _, o := range v.Orders {
		b.WriteString(f.Sprintf("order %s for %d addresses and networks: %s\n", o.ID, o.Targets, blockingmod.FormatOutcome(f, o.Outcome)))
		if o.Outcome.State == blockstate.OutcomeFailed || o.Outcome.State == blockstate.OutcomePartial {
			b.WriteString("  " + f.T("to see why: fengsui enforce orders") + "\n")
		}
	}
	if v.Act.BlockError != "" {
		b.WriteString(f.Sprintf("not blocked: %s\n", command.OneLine(f.Env.Message(v.Act.BlockError))))
	}
	if v.Act.WatchError != "" {
		b.WriteString(f.Sprintf("not watched: %s\n", command.OneLine(f.Env.Message(v.Act.WatchError))))
	}
	for i := range v.Values {
		if notes := describeLimits(f, &v.Values[i]); v.Values[i].IsTicked && len(notes) > 0 {
			b.WriteString(command.OneLine(v.Values[i].Value) + "  " + strings.Join(notes, "; ") + "\n")
		}
	}
	for i := range v.Sites {
		b.WriteString(formatSite(f, v, &v.Sites[i]))
	}
	b.WriteString(formatVulnerabilities(f, v.Vulnerabilities))
	if v.Reply != nil {
		b.WriteString(f.Sprintf("the reply was signed: %s\n", command.OneLine(v.Reply.Signer)))
		if v.Reply.IsOutdated {
			b.WriteString(f.T(outdatedText) + "\n")
		}
	}
	for _, point := range v.OpenPoints {
		b.WriteString(f.Sprintf("not done: %s\n", command.OneLine(point.Text.In(f.Env.Lang()))))
	}
	return b.String()
}

func formatSite(f *command.Flags, v *notices.View, s *notices.Site) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s  %s\n", s.Site, command.OneLine(s.Name), s.DescribeState().In(f.Env.Lang()))
	if len(s.Traffic) > 0 {
		b.WriteString(f.Sprintf("  traffic held: %s\n", notices.FormatDays(s.Traffic, "~", ", ")))
	}
	if len(s.Logs) > 0 {
		b.WriteString(f.Sprintf("  logs held: %s\n", notices.FormatDays(s.Logs, "~", ", ")))
	}
	for _, omission := range s.Omissions {
		b.WriteString("  " + notices.DescribeOmission(omission).In(f.Env.Lang()) + "\n")
	}
	for _, hit := range s.Hits {
		arrow := "->"
		if hit.IsInbound {
			arrow = "<-"
		}
		host := cmp.Or(strings.TrimSpace(hit.Name+" "+hit.Address), "?")
		line := fmt.Sprintf("%s %s %s", host, arrow, cmp.Or(hit.Met, v.Values[hit.Value].Value))
		fmt.Fprintf(&b, "  %s  %s\n", beijing.FormatMinute(hit.First, "-"), command.OneLine(line))
	}
	if s.Block != nil {
		b.WriteString(f.Sprintf("  block: %s\n", blockingmod.FormatOutcome(f, *s.Block)))
	}
	for _, t := range s.Tickets {
		state := strings.TrimSpace(t.Describe().In(f.Env.Lang()) + "  " + command.OneLine(t.Text))
		b.WriteString(f.Sprintf("  ticket %s: %s\n", t.Number, state))
	}
	for _, h := range s.Outcomes {
		host := cmp.Or(strings.TrimSpace(h.Name+" "+h.Address), "?")
		fmt.Fprintf(&b, "    %s  %s\n", command.OneLine(host), h.Text.In(f.Env.Lang()))
	}
	return b.String()
}
