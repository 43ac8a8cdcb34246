package reportmod

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/process"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/stats"
)

const maxHostsInReport = 50

// listHostsInPeriod returns, for a report, the compromised and highly suspect hosts of a period at this site and the sites
// below. It counts all of them, and lists at most maxHostsInReport, the compromised ones first. It implements
// stats.HostFinder.
func (m *Module) listHostsInPeriod(
	_ context.Context, from, to time.Time, owns func(netip.Addr) bool,
) (*stats.CompromisedHosts, error) {
	ownership, err := m.dispatch.Service.Ownership()
	if err != nil {
		return nil, err
	}
	var ownedAt compromise.Owns
	if owns != nil {
		ownedAt = func(addr netip.Addr, at time.Time) bool { return owns(addr) && !ownership.HasChangedHands(addr, at) }
	}
	all, err := m.hosts.Service.ListInPeriod(from, to, ownedAt)
	if err != nil {
		return nil, err
	}
	out := &stats.CompromisedHosts{}
	var compromised, suspect []compromise.Host
	for i := range all {
		countHost(out, &all[i])
		if all[i].Certainty == compromise.Compromised {
			compromised = append(compromised, all[i])
		} else {
			suspect = append(suspect, all[i])
		}
	}
	addControllers(out, compromised)
	hosts := slices.Concat(compromised, suspect)
	hosts = hosts[:min(len(hosts), maxHostsInReport)]
	traces, err := m.hosts.SummarizeFacts(hosts...)
	for _, h := range hosts {
		row := describeForReport(&h)
		row.Traces = m.cases.Engine.Mask(traces[h.ID].ZH)
		out.Hosts = append(out.Hosts, row)
	}
	if err != nil || owns != nil { // a unit learns nothing about other sites
		return out, err
	}
	campaigns, err := m.hosts.Service.ListCampaignsInPeriod(from, to)
	for _, c := range campaigns {
		out.Campaigns = append(out.Campaigns, describeCampaignForReport(&c))
	}
	return out, err
}

func countHost(out *stats.CompromisedHosts, h *compromise.Host) {
	if h.Certainty != compromise.Compromised {
		out.HighlySuspect++
		if h.State == compromise.Open {
			out.Unverified++
		}
		return
	}
	out.Compromised++
	switch h.State {
	case compromise.Contained:
		out.Contained++
	case compromise.Cleaned:
		out.Cleaned++
	default:
		out.Unhandled++
	}
}

func describeCampaignForReport(c *compromise.Campaign) stats.Campaign {
	out := stats.Campaign{Threat: c.Threat.ZH, First: c.First, Controllers: c.Controllers, AtLeast: c.AtLeast}
	for _, step := range c.Spread {
		out.Sites = append(out.Sites, stats.CampaignSite{Site: step.Site.String(), Hosts: step.Hosts})
	}
	return out
}

func addControllers(out *stats.CompromisedHosts, compromised []compromise.Host) {
	for _, h := range compromised {
		if h.Role == process.DomainController {
			out.Controllers = append(out.Controllers, h.PublicLabel())
			out.HasUnhandledController = out.HasUnhandledController || h.State == compromise.Open
		}
	}
}

func describeForReport(h *compromise.Host) stats.CompromisedHost {
	return stats.CompromisedHost{
		Site:      h.Site.String(),
		Host:      h.PublicLabel(),
		Unit:      h.Unit,
		Certainty: h.Certainty.Name().ZH,
		Threat:    h.ThreatZH,
		State:     h.State.Name().ZH,
		First:     cmp.Or(h.FirstLogged, h.First), // as in the list of hosts
	}
}

// describePlace returns, for a report, the country, region and city of an address, or "" if they are unknown.
func (m *Module) describePlace(text string) string {
	address, err := netip.ParseAddr(text)
	if err != nil {
		return ""
	}
	where, _ := m.hosts.Locate(address) // an unknown place is empty
	return strings.Join(strings.Fields(where.Country+" "+where.Region+" "+where.City), " ")
}
