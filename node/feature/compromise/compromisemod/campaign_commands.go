package compromisemod

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/campaign"
	"fengsui/node/soc/compromise/fact"
)

func campaignsCommand() command.Command {
	const help = `Without ID, lists outbreaks and the intrusions that span several sites. With the ID of any compromised host,
shows its intrusion's hosts in order of time, how they are linked, the sites that have not been searched,
and where its servers are blocked.

    fengsui compromised campaigns`
	return command.ForNode("compromised campaigns", "[ID] [--json]", 0, 1,
		"list the intrusions across sites, or show one", help, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				p := newPrinter(f).withSiteNames(ctx, c)
				if len(f.Args) == 1 {
					view, err := ShowCampaign.Call(ctx, c, CampaignInput{ID: compromise.ID(f.Args[0])})
					return command.Present(f, view, err, p.formatCampaign)
				}
				list, err := Campaigns.Call(ctx, c, ScopeInput{})
				if err != nil {
					return err
				}
				header := []string{"id", "sites>", "hosts>", "first", "last", "threat…"}
				return command.PrintAll(f, list.Campaigns, header, func(c compromise.Campaign) []any {
					threat := p.text(c.Threat)
					if c.IsOutbreak {
						threat = p.Sprintf("outbreak: %s", threat)
					}
					return []any{string(c.ID), len(c.Sites), c.Hosts, command.FormatTime(c.First), command.FormatTime(c.Last), threat}
				})
			}
		})
}

func blockCampaignCommand() command.Command {
	const help = `Blocks the intrusion's servers at this site and all below it, and issues its addresses, domains, URLs and digests
as indicators. One host is enough. Common values, shared web hosts, the sites' own ranges and protected services are spared.
VALUEs limit it to some of the indicators.
--dry only shows the preview. Blocks last 30 days by default; "enforce lift" and "intel remove" take them and the indicators back.

    fengsui compromised block 440106-9f2c41d07be3a6558c10 --dry`
	return command.ForNode("compromised block", "ID [VALUE…] [--duration TIME] [--reason TEXT] [--dry] [--yes] [--json]", 1, -1,
		"block an intrusion's servers and issue its indicators everywhere", help, func(f *command.Flags) command.Action {
			var request CampaignBlockRequest
			f.DurationVar(&request.Duration, "duration", 30*24*time.Hour, "how long")
			f.StringVar(&request.Reason, "reason", "", "why")
			isDry := f.Bool("dry", false, "change nothing")
			return func(ctx context.Context, c *api.Client) error { return runCampaignBlock(ctx, f, c, request, *isDry) }
		})
}

func runCampaignBlock(ctx context.Context, f *command.Flags, c *api.Client, request CampaignBlockRequest, isDry bool) error {
	p := newPrinter(f).withSiteNames(ctx, c)
	view, err := ShowCampaign.Call(ctx, c, CampaignInput{ID: compromise.ID(f.Args[0])})
	indicators := view.Indicators
	if err == nil && len(f.Args) > 1 {
		indicators, err = selectIndicators(indicators, f.Args[1:])
	}
	if err != nil || isDry {
		return command.Present(f, indicators, err, p.formatIndicators)
	}
	for i := range indicators {
		if indicators[i].Spared == "" {
			request.Values = append(request.Values, indicators[i].Value)
		}
	}
	switch {
	case len(request.Values) == 0:
		return errors.New("this intrusion has no indicator that can be issued; --dry shows why")
	case len(request.Values) > maxBlockedValues:
		return fmt.Errorf("this intrusion has %d indicators: name at most %d of them", len(request.Values), maxBlockedValues)
	}
	if err := f.Confirm("%sThis applies at this site and at all sites below it.", p.formatIndicators(indicators)); err != nil {
		return err
	}
	result, err := BlockCampaign.Call(ctx, c, CampaignBlockInput{ID: view.ID, Body: request})
	if err == nil {
		err = blockingmod.AwaitSites(ctx, f, c, result.Orders)
	}
	for _, notice := range result.Notices {
		f.Warn(notice)
	}
	spared := slices.DeleteFunc(indicators, func(indicator CampaignIndicator) bool { return indicator.Spared == "" })
	err = command.Present(f, result, err, func(r CampaignBlockResult) string {
		return f.Sprintf("indicators issued: %d\n", len(r.Issued)) + p.formatIndicators(spared) +
			blockingmod.FormatOrders(f, r.Orders, false /* isDetailed */)
	})
	if err != nil {
		return err
	}
	return blockingmod.CheckInForce(result.Orders)
}

func escalateCampaignCommand() command.Command {
	const help = `Opens one incident at this site, and sends each site below a ticket that names only its own hosts.
While the incident is open, sites and hosts that join later get their tickets too. A second call opens nothing twice.

    fengsui compromised escalate 440106-9f2c41d07be3a6558c10`
	return command.ForNode("compromised escalate", "ID [--json]", 1, 1,
		"open an intrusion's incident, with a ticket for each site", help, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				view, err := OpenCampaignIncident.Call(ctx, c, CampaignInput{ID: compromise.ID(f.Args[0])})
				return command.Present(f, view, err, newPrinter(f).withSiteNames(ctx, c).formatCampaignCases)
			}
		})
}

func (p printer) formatCampaign(v CampaignView) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s · %s\n", p.text(v.Threat), p.campaignSize(&v.Campaign))
	if v.IsOutbreak {
		b.WriteString(p.Sprintf("This is an outbreak: many hosts share a fact that they did not have before.\n"))
	}
	if len(v.Pending) > 0 {
		b.WriteString(p.Sprintf("Sites that have not been searched yet: %s\n", p.sites.format(v.Pending...)))
	}
	if len(v.Unsearched) > 0 {
		b.WriteString(p.Sprintf("Sites that cannot be searched in full: %s\n", p.sites.format(v.Unsearched...)))
	}
	b.WriteString("\n")
	for i, h := range v.Members {
		verdict := p.T("not listed by its site yet")
		if h.ID != "" {
			verdict = p.text(h.Certainty.Name()) + " · " + p.text(h.State.Name())
		}
		fmt.Fprintf(&b, "%3d. %s  %s  %s · %s\n", i+1, command.FormatTime(h.First), p.sites.format(h.Site), p.text(h.Label()), verdict)
		fmt.Fprintf(&b, "     %s\n", p.formatLink(h.Link))
	}
	if v.OmittedHosts+v.OmittedFacts > 0 {
		b.WriteString(p.Sprintf("%d hosts and %d facts exceed the shares of their sites, and are not shown\n", v.OmittedHosts, v.OmittedFacts))
	}
	b.WriteString("\n" + p.formatIndicators(v.Indicators))
	for _, indicator := range v.Indicators {
		if indicator.Order != nil {
			b.WriteString(blockingmod.FormatOrders(p.Flags, []orders.Status{*indicator.Order}, false /* isDetailed */))
		}
	}
	if v.Incident != nil {
		b.WriteString("\n" + p.formatCampaignCases(v))
	}
	return b.String()
}

func (p printer) formatLink(link *campaign.Link) string {
	switch {
	case link == nil:
		return p.T("the host that was found first")
	case link.Kind == campaign.Victim:
		return p.Sprintf("was attacked by host %d", link.From+1)
	case link.Kind == campaign.Attacker:
		return p.Sprintf("has attacked host %d", link.From+1)
	case link.Kind == campaign.SameFamily:
		return p.Sprintf("has the same malware family as host %d", link.From+1)
	}
	return p.Sprintf("has a fact in common with host %d: %s", link.From+1, command.OneLine(link.Fact.Value))
}

func (p printer) formatIndicators(list []CampaignIndicator) string {
	var b strings.Builder
	for i := range list {
		origin := p.Sprintf("reported by the sites %s", p.sites.format(list[i].ReportedBy...))
		fmt.Fprintf(&b, "  %s  %s · %s\n", command.OneLine(list[i].Value), p.formatIndicatorState(&list[i]), origin)
	}
	return b.String()
}

func (p printer) formatIndicatorState(indicator *CampaignIndicator) string {
	switch {
	case indicator.Spared == sparedCommon:
		return p.T("spared, because it is common")
	case indicator.Spared == sparedShared:
		return p.T("spared, because it serves other names too")
	case indicator.Spared == sparedUnsearched:
		return p.T("spared, because it has not been searched")
	case indicator.Spared == sparedPrivate:
		return p.T("spared as a private address")
	case indicator.Spared == sparedSite:
		return p.Sprintf("spared as an address of site %s", p.sites.format(indicator.Owner))
	case indicator.Spared == sparedHarmless:
		return p.T("spared, because the intelligence store knows it as harmless or as our own")
	case indicator.Spared != "":
		return p.T("spared as a protected address")
	case indicator.Kind == fact.Address && indicator.Order == nil:
		return p.T("to be blocked and issued")
	case !indicator.IsIssued:
		return p.T("to be issued as an indicator")
	}
	return p.T("issued as an indicator")
}

func (p printer) formatCampaignCases(v CampaignView) string {
	if v.Incident == nil {
		return ""
	}
	var b strings.Builder
	b.WriteString(p.Sprintf("Incident %s, with these tickets:\n", v.Incident.Number))
	for _, ticket := range v.Tickets {
		fmt.Fprintf(&b, "  %s  %s  %s\n", p.sites.format(ticket.Site), ticket.Number, p.text(compromise.Text(ticket.Stage)))
	}
	return b.String()
}
