package notices

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
	"fengsui/node/soc/cases"
)

const (
	// maxHostsPerEntry keeps the text of one entry within the limit of a case.
	maxHostsPerEntry = 10
	maxValuesPerLine = 2

	// A quarter of the time until the reply is kept for writing it, but no more than maxReplyLead.
	maxReplyLead = 12 * time.Hour

	unknownHostName = "未能识别的主机"

	severityHigh   = 2
	severityMedium = 3
)

// host is a machine with its hits. It has neither an address nor a name if the events name none.
type host struct {
	cases.CampaignHost
	hits []Sighting
	// wasReleased is set if the host returns to its site only because its isolation has ended.
	wasReleased bool
}

func (h *host) isUnknown() bool { return h.Address == "" && h.Name == "" }

func (h *host) hasCalledOut() bool {
	return slices.ContainsFunc(h.hits, func(hit Sighting) bool { return !hit.IsInbound })
}

// label returns the host's name in a Chinese text.
func (h *host) label() string {
	if h.Name != "" && h.Address != "" {
		return fmt.Sprintf("%.60s（%s）", h.Name, h.Address)
	}
	return fmt.Sprintf("%.64s", cmp.Or(h.Name, h.Address, unknownHostName))
}

// labelAt returns the host's label with the address that it had at a hit.
func (h *host) labelAt(hit Sighting) string {
	then := host{Address: cmp.Or(hit.Address, h.Address), Name: cmp.Or(hit.Name, h.Name)}
	return then.label()
}

// groupByHost returns the hosts of a site, those that have called out first.
func groupByHost(site identity.Site, hits []Sighting) (hosts []*host) {
	// A hit with both an address and a name joins those that have only one.
	rank := func(hit Sighting) int { return min(len(hit.Address), 1) + min(len(hit.Name), 1) }
	hits = slices.Clone(hits)
	slices.SortStableFunc(hits, func(a, b Sighting) int { return cmp.Compare(rank(b), rank(a)) })
	for _, hit := range hits {
		seen := &host{CampaignHost: cases.CampaignHost{Site: site, Address: hit.Address, Name: hit.Name}}
		i := slices.IndexFunc(hosts, func(h *host) bool { return h.IsSame(seen.CampaignHost) || h.isUnknown() && seen.isUnknown() })
		if i < 0 {
			i = len(hosts)
			hosts = append(hosts, seen)
		}
		hosts[i].hits = append(hosts[i].hits, hit)
	}
	isProbed := func(h *host) bool { return !h.hasCalledOut() }
	return slices.Concat(
		slices.DeleteFunc(slices.Clone(hosts), isProbed),
		slices.DeleteFunc(slices.Clone(hosts), (*host).hasCalledOut),
	)
}

// listTickets returns the tickets of a notice, the oldest first.
func (svc *Service) listTickets(ctx context.Context, r *record) (tickets []cases.Row, err error) {
	// The clocks of the site's nodes may differ a little.
	filter := cases.Filter{Kind: cases.KindTicket, From: r.Opened.Add(-time.Hour)}
	err = svc.cfg.Cases.Each(ctx, program, filter, func(row *cases.Row) bool {
		if row.Incident == r.Number && strings.HasPrefix(row.Number, r.Site.String()+"-") {
			tickets = append(tickets, *row)
		}
		return true
	})
	slices.Reverse(tickets)
	return tickets, err
}

// toCaseHost returns the host as a ticket names it.
func (h *host) toCaseHost() cases.CampaignHost {
	given := h.CampaignHost
	if h.isUnknown() {
		given.Name = unknownHostName
	}
	for _, hit := range h.hits {
		direction := "to "
		if hit.IsInbound {
			direction = "from "
		}
		given.Evidence = append(given.Evidence, direction+strconv.Itoa(hit.Value))
	}
	slices.Sort(given.Evidence)
	given.Evidence = slices.Compact(given.Evidence)
	return given
}

// findTicket returns the newest ticket that names the host, or nil, and the host as that ticket has it.
func (h *host) findTicket(tickets []cases.Row) (*cases.Row, cases.CampaignHost) {
	wanted := h.toCaseHost()
	for i := len(tickets) - 1; i >= 0; i-- {
		ticket := &tickets[i]
		if at := slices.IndexFunc(ticket.CampaignHosts, wanted.IsSame); at >= 0 {
			given := ticket.CampaignHosts[at]
			given.Answered = cmp.Or(given.Answered, ticket.Closed)
			return ticket, given
		}
	}
	return nil, cases.CampaignHost{}
}

// needsTicket reports whether the host is new work. It is if no ticket names it, if it has met a value that its ticket
// does not name, or if it has called out after its site has answered.
func (h *host) needsTicket(tickets []cases.Row) bool {
	ticket, given := h.findTicket(tickets)
	if ticket == nil {
		return true
	}
	// The tickets of release 0.7.0 name no evidence.
	isNew := func(evidence string) bool { return given.Evidence != nil && !slices.Contains(given.Evidence, evidence) }
	isLater := func(hit Sighting) bool {
		return !hit.IsInbound && !given.Answered.IsZero() && hit.Last.After(given.Answered)
	}
	return slices.ContainsFunc(h.toCaseHost().Evidence, isNew) || slices.ContainsFunc(h.hits, isLater)
}

// isReleased reports whether the host's site has answered with an isolation that has ended since.
func (h *host) isReleased(tickets []cases.Row, findIsolationEnd IsolationEndFunc) bool {
	_, given := h.findTicket(tickets)
	return given.Outcome == cases.HostIsolated && findIsolationEnd(h.CampaignHost).After(given.Answered)
}

// openTickets gives each host with a hit to its site. It goes on after a site that fails.
func (svc *Service) openTickets(ctx context.Context, r *record) error {
	if err := svc.ticketMu.Lock(ctx); err != nil {
		return err
	}
	defer svc.ticketMu.Unlock()
	all, err := svc.listTickets(ctx, r)
	if err != nil {
		return err
	}
	findIsolationEnd, err := svc.cfg.LoadIsolations()
	if err != nil {
		return err
	}
	// Several sites may share the one that handles their cases.
	hosts := map[identity.Site][]*host{}
	for _, origin := range slices.Sorted(maps.Keys(r.sites)) {
		hits := r.listHits(origin)
		if len(hits) == 0 {
			continue
		}
		site, err := svc.cfg.Cases.FindHandlingSite(origin)
		if err != nil {
			return err
		}
		hosts[site] = append(hosts[site], groupByHost(origin, hits)...)
	}
	for _, site := range slices.Sorted(maps.Keys(hosts)) {
		tickets := slices.DeleteFunc(slices.Clone(all), func(ticket cases.Row) bool { return ticket.Site != site })
		var work []*host
		for _, h := range hosts[site] {
			isNew := h.needsTicket(tickets)
			h.wasReleased = !isNew && h.isReleased(tickets, findIsolationEnd)
			if isNew || h.wasReleased {
				work = append(work, h)
			}
		}
		err = errors.Join(err, svc.ticketSite(ctx, r, site, work, tickets))
	}
	return err
}

// ticketSite adds hosts to the open ticket of their site, or opens one. Nothing in a ticket concerns another site.
func (svc *Service) ticketSite(ctx context.Context, r *record, site identity.Site, hosts []*host, tickets []cases.Row) error {
	number := ""
	if i := slices.IndexFunc(tickets, func(ticket cases.Row) bool { return ticket.Closed.IsZero() }); i >= 0 {
		number = tickets[i].Number
	}
	for part := range slices.Chunk(hosts, maxHostsPerEntry) {
		if number != "" {
			note := cases.Entry{Text: "请核实下列主机。\n" + r.describeHosts(part)}
			if err := svc.cfg.Cases.AddCampaignHosts(ctx, program, number, note, listCaseHosts(part)); err != nil {
				return err
			}
			continue
		}
		ticket, err := svc.cfg.Cases.Open(ctx, program, r.draftTicket(site, part))
		if err != nil {
			return err
		}
		number = ticket.Number
	}
	return nil
}

func listCaseHosts(hosts []*host) (list []cases.CampaignHost) {
	for _, h := range hosts {
		list = append(list, h.toCaseHost())
	}
	return list
}

// findAnswerDue returns when a ticket that is opened now must be answered, so that time is left to write the reply. It
// is zero if the notice sets no time, or if that has passed.
func (r *record) findAnswerDue(now time.Time) time.Time {
	if !r.Until.After(now) {
		return time.Time{}
	}
	due := r.Until.Add(-min(r.Until.Sub(now)/4, maxReplyLead))
	if rounded := due.Truncate(time.Minute); rounded.After(now) {
		return rounded
	}
	return due
}

func (r *record) draftTicket(site identity.Site, hosts []*host) cases.OpenRequest {
	text := fmt.Sprintf("回查%s 的威胁指标，下列主机命中。", r.nameForSitesBelow())
	due := r.findAnswerDue(time.Now())
	if !due.IsZero() {
		text += "请于 " + beijing.FormatMinute(due, "") + " 前反馈。"
	}
	var labels, values []string
	for _, h := range hosts {
		labels = append(labels, h.label())
		values = append(values, r.listValues(h.hits)[0])
	}
	request := cases.OpenRequest{
		Kind: cases.KindTicket, Site: site, Source: "above", Severity: severityMedium, Verified: true,
		Title: "排查命中" + r.nameForSitesBelow() + " 的主机",
		Text:  text + "\n" + r.describeHosts(hosts),
		Tasks: []string{"核实所列主机是否失陷", "隔离失陷主机，清除恶意程序", "反馈处置结果"},
		Fields: map[string]string{
			"事件类型":  "命中通报威胁指标",
			"攻击源IP": strings.Join(slices.Compact(slices.Sorted(slices.Values(values))), "；"),
			"目标IP":  strings.Join(labels, "；"),
			"影响程度":  "所列主机可能已遭攻击或被控制",
		},

		Incident: r.Number, CampaignHosts: listCaseHosts(hosts), Until: due,
	}
	if hosts[0].Site == site {
		request.Address = hosts[0].Address
	}
	if site == r.Site {
		request.Source = "hand"
	}
	if hosts[0].hasCalledOut() {
		request.Severity = severityHigh
	}
	return request
}

// listValues returns the values of some hits, each once and shortened.
func (r *record) listValues(hits []Sighting) (values []string) {
	for _, hit := range hits {
		if value := cleanLine(cmp.Or(hit.Met, r.values[hit.Value].Value), 80); !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// describeHosts returns a line of Chinese for each host.
func (r *record) describeHosts(hosts []*host) string {
	var lines []string
	for _, h := range hosts {
		hits := h.hits
		format := "遭到 %s 的访问"
		if h.hasCalledOut() {
			hits = slices.DeleteFunc(slices.Clone(hits), func(hit Sighting) bool { return hit.IsInbound })
			format = "命中 %s"
		}
		values := r.listValues(hits)
		what := strings.Join(values[:min(len(values), maxValuesPerLine)], "、")
		if len(values) > maxValuesPerLine {
			what += fmt.Sprintf(" 等 %d 项", len(values))
		}
		first := slices.MinFunc(hits, func(a, b Sighting) int { return a.First.Compare(b.First) }).First
		since := ""
		if !first.IsZero() {
			since = beijing.FormatMinute(first, "") + " 起，"
		}
		newest := slices.MaxFunc(hits, func(a, b Sighting) int { return a.Last.Compare(b.Last) })
		latest := ""
		if newest.Last.Sub(first) >= time.Minute {
			latest = "，最近一次在 " + beijing.FormatMinute(newest.Last, "")
		}
		if h.wasReleased {
			latest += "。其隔离已结束，且未报告清除"
		}
		lines = append(lines, h.labelAt(newest)+"："+since+fmt.Sprintf(format, what)+latest+"。")
	}
	return strings.Join(lines, "\n")
}
