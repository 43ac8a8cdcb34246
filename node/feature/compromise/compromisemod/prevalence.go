package compromisemod

import (
	"fmt"
	"strings"

	"fengsui/node/module/command"
	"fengsui/node/soc/compromise/fact"
)

// maxPrintedMatches limits the hosts that are printed for one fact. --json has all of them.
const maxPrintedMatches = 20

// listSearchedFacts returns the prevalence of those facts that have one.
func (m *Module) listSearchedFacts(facts []fact.Fact) (list []fact.SearchedFact) {
	for _, f := range facts {
		if p, ok := m.hosts.Hooks.FindPrevalence(f.Key); ok {
			list = append(list, fact.SearchedFact{Key: f.Key, Prevalence: &p})
		}
	}
	return list
}

// FormatPrevalence returns indented lines on who has a fact and how usual it is, or "" if p is nil.
func FormatPrevalence(f *command.Flags, sites SiteNames, p *fact.Prevalence, indent string) string {
	if p == nil {
		return ""
	}
	lines := []string{summarizePrevalence(f, p)}
	for _, match := range p.Matches[:min(len(p.Matches), maxPrintedMatches)] {
		lines = append(lines, "  "+FormatMatch(sites, match))
	}
	if more := len(p.Matches) - maxPrintedMatches; more > 0 {
		lines = append(lines, "  "+f.Sprintf("%d more hosts are listed with --json", more))
	}
	if len(p.Pending) > 0 {
		lines = append(lines, f.Sprintf("searched as soon as they answer: %s", sites.format(p.Pending...)))
	}
	if len(p.NotSearched) > 0 {
		lines = append(lines, f.Sprintf("cannot be searched from here: %s", sites.format(p.NotSearched...)))
	}
	if len(p.Partial) > 0 {
		lines = append(lines, f.Sprintf("searched in part, because they lack events or digests: %s", sites.format(p.Partial...)))
	}
	if others := p.MissingSites - len(p.Pending) - len(p.NotSearched) - len(p.Partial); others > 0 {
		lines = append(lines, f.Sprintf("other sites that were not searched: %d", others))
	}
	return indent + strings.Join(lines, "\n"+indent) + "\n"
}

// FormatMatch returns a host with its site and the times of its events.
func FormatMatch(sites SiteNames, match fact.HostMatch) string {
	host := command.OneLine(strings.TrimSpace(match.Name + " " + match.Address + " " + match.Value))
	return fmt.Sprintf("%s  %s  %s – %s", sites.format(match.Site), host, command.FormatTime(match.First), command.FormatTime(match.Last))
}

func summarizePrevalence(f *command.Flags, p *fact.Prevalence) string {
	switch {
	case p.Exclusion == fact.SharedService:
		return f.Sprintf("not searched: a shared or protected service")
	case p.Exclusion == fact.OverBudget:
		return f.Sprintf("not searched: its host or site has used up its share")
	case p.Exclusion != "":
		return f.Sprintf("not searched: an ordinary file or name")
	case p.Hosts == 0:
		return f.Sprintf("on no host; sites searched: %d", p.TotalSites-p.MissingSites)
	}
	hosts := fmt.Sprint(p.Hosts)
	if p.IsLowerBound {
		hosts += "+"
	}
	if p.TotalHosts > 0 {
		hosts += fmt.Sprint("/", p.TotalHosts)
	}
	summary := f.Sprintf("rare: hosts %s, sites %d/%d", hosts, p.Sites, p.TotalSites)
	if p.IsCommon {
		summary = f.Sprintf("common: hosts %s, sites %d/%d", hosts, p.Sites, p.TotalSites)
	}
	if p.IsOutbreak {
		summary = f.Sprintf("outbreak: hosts %s, sites %d/%d", hosts, p.Sites, p.TotalSites)
	}
	if p.IsShared {
		summary += " · " + f.Sprintf("a shared address, whose visitors under other names do not count")
	}
	if !p.FirstSeen.IsZero() {
		summary += " · " + f.Sprintf("earliest event %s", command.FormatTime(p.FirstSeen))
	}
	return summary
}
