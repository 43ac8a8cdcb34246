package notices

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/past"
)

// View is the record of a notice, with the present state of all that came of it.
type View struct {
	Preview
	Number     string    `json:"number"`
	Opened     time.Time `json:"opened"`
	Closed     time.Time `json:"closed,omitzero"`
	Act        *Act      `json:"act,omitempty" doc:"the latest one"`
	Orders     []Order   `json:"orders,omitempty"`
	Sites      []Site    `json:"sites" doc:"this site and those below; empty while no value is searched"`
	IsComplete bool      `json:"complete" doc:"the act is carried out, each hit has its ticket, and no site is waiting or partial"`
	Findings   string    `json:"findings" doc:"a digest of what the reply would say"`
	Reply      *Reply    `json:"reply,omitempty" doc:"the latest that was signed"`

	OpenPoints []OpenPoint `json:"open_points,omitempty" doc:"all that is not done"`
	IsFinal    bool        `json:"final,omitempty" doc:"it was closed 30 days ago, and takes no result and no reply any more"`
}

// Act is a decision about a notice.
type Act struct {
	At            time.Time         `json:"at"`
	By            blockstate.Person `json:"by"`
	Days          int               `json:"days" doc:"searched before the notice was saved; 0: all that is kept"`
	Since         time.Time         `json:"since"`
	FollowedUntil time.Time         `json:"followed_until" doc:"new hits get tickets until then, unless the notice is closed"`
	BlockUntil    time.Time         `json:"block_until,omitzero"`
	ShouldWatch   bool              `json:"watch,omitempty"`
	IsCarriedOut  bool              `json:"carried_out" doc:"the order has been given and the indicators entered, as far as possible"`
	IsSearching   bool              `json:"searching" doc:"its first search has not ended"`
	BlockError    string            `json:"block_error,omitempty"`
	WatchError    string            `json:"watch_error,omitempty"`
}

// Order is a block that an act has given.
type Order struct {
	ID      string             `json:"id"`
	Targets int                `json:"targets" doc:"addresses and networks; 0 if it ended long ago"`
	Until   time.Time          `json:"until,omitzero"`
	Outcome blockstate.Outcome `json:"outcome"`
}

// State is the result of the search at a site.
type State string

// The states. Only Clear means that nothing is there.
const (
	Found       State = "found"
	Clear       State = "clear"
	NoData      State = "no_data"
	Partial     State = "partial"
	Waiting     State = "waiting"
	NotSearched State = "not_searched"
)

// Site says what a site has found and done.
type Site struct {
	Site         identity.Site       `json:"site"`
	Name         string              `json:"name"`
	State        State               `json:"state" enum:"found,clear,no_data,partial,waiting,not_searched"`
	IsWhole      bool                `json:"whole" doc:"all that it holds was searched"`
	Traffic      []DayRange          `json:"traffic,omitempty" doc:"the days of which it holds traffic"`
	Logs         []DayRange          `json:"logs,omitempty"`
	Days         int                 `json:"days" doc:"of which it holds traffic or logs"`
	Omissions    []past.Omission     `json:"omissions,omitempty" doc:"what it cannot search, however often it is asked"`
	Hosts        int                 `json:"hosts"`
	IsLowerBound bool                `json:"lower_bound,omitempty" doc:"it has more hits than are listed"`
	Hits         []Sighting          `json:"hits,omitempty"`
	Block        *blockstate.Outcome `json:"block,omitempty" doc:"of the notice's orders that have not ended"`
	Tickets      []Ticket            `json:"tickets,omitempty" doc:"the oldest first"`

	Outcomes        []HostResult `json:"outcomes,omitempty" doc:"of each host with a hit"`
	SkippedNetworks []string     `json:"skipped_networks,omitempty" doc:"that its device does not block"`
}

// AwaitsTicket reports whether the site has a hit that no ticket names yet.
func (s Site) AwaitsTicket() bool {
	return slices.ContainsFunc(s.Outcomes, func(h HostResult) bool { return h.State == hostNew })
}

// Ticket is a ticket of a notice.
type Ticket struct {
	Number string `json:"number"`
	cases.TicketAnswer
	IsDone bool `json:"done" doc:"each of its hosts is cleaned, isolated or harmless"`
	// HasOutcomes shows progress before the answer.
	HasOutcomes bool   `json:"has_outcomes,omitempty" doc:"its site has chosen an outcome for a host"`
	IsSent      bool   `json:"sent" doc:"false while it waits for an approval"`
	Outcome     string `json:"outcome,omitempty" doc:"if it was dismissed: false alarm, handed over or withdrawn"`
}

// Vulnerability lists the assets that are known to have a vulnerability.
type Vulnerability struct {
	Number string  `json:"number"`
	Hosts  int     `json:"hosts"`
	Assets []Asset `json:"assets,omitempty" doc:"up to 200"`
}

// Asset is a host with a vulnerability.
type Asset struct {
	ID          string        `json:"id" doc:"of the vulnerability"`
	Site        identity.Site `json:"site"`
	Host        string        `json:"host"`
	Name        string        `json:"name,omitempty"`
	Unit        string        `json:"unit,omitempty"`
	IsPotential bool          `json:"potential,omitempty" doc:"concluded from a version, not tried"`
}

// View returns the record of a notice.
func (svc *Service) View(ctx context.Context, who cases.Caller, number string) (View, error) {
	r, err := svc.readRecord(ctx, who, number)
	if err != nil {
		return View{}, err
	}
	preview, err := svc.preview(ctx, r)
	if err != nil {
		return View{}, err
	}
	return svc.describeRecord(ctx, r, preview)
}

// IsReplyOutdated reports whether the findings of a notice have changed since its reply was signed.
func (svc *Service) IsReplyOutdated(ctx context.Context, who cases.Caller, number string) (bool, error) {
	r, err := svc.readRecord(ctx, who, number)
	if err != nil || r.reply == nil {
		return false, err
	}
	content, err := svc.describeContent(r)
	if err != nil {
		return false, err
	}
	v, err := svc.describeRecord(ctx, r, content)
	return err == nil && v.Reply.IsOutdated, err
}

// ListObligations returns the open points of a notice, as its case shows them.
func (svc *Service) ListObligations(ctx context.Context, who cases.Caller, number string) (list []cases.Obligation, _ error) {
	v, err := svc.View(ctx, who, number)
	for _, point := range v.OpenPoints {
		list = append(list, cases.Obligation{ID: point.ID, Kind: cases.OwedTask, What: cases.Word(point.Text), State: cases.StillOpen})
	}
	return list, err
}

func (svc *Service) describeRecord(ctx context.Context, r *record, preview Preview) (View, error) {
	v := View{Number: r.Number, Opened: r.Opened, Closed: r.Closed, Act: r.describeAct(), Sites: []Site{}}
	v.Preview = preview
	effects, err := svc.addOrders(&v, r.orders)
	if err != nil {
		return View{}, err
	}
	if len(r.listSearchedValues()) > 0 {
		if v.Sites, err = svc.describeSites(ctx, r, effects); err != nil {
			return View{}, err
		}
	}
	isOpen := func(s Site) bool { return !s.IsWhole && s.State != NotSearched || s.AwaitsTicket() }
	v.IsComplete = v.Act != nil && v.Act.IsCarriedOut && !v.Act.IsSearching && !slices.ContainsFunc(v.Sites, isOpen)
	v.IsFinal = r.IsFinalNotice()
	v.Findings = v.hashFacts()
	if r.reply != nil {
		v.Reply = &r.reply.Reply
		v.Reply.IsOutdated = r.reply.Findings != v.Findings
	}
	v.OpenPoints = v.listClosingPoints()
	return v, nil
}

func (r *record) describeAct() *Act {
	d := r.decision
	if d == nil {
		return nil
	}
	act := &Act{
		At: d.At, By: d.By, Since: d.Since, Days: int(r.Opened.Sub(d.Since).Round(day) / day),
		FollowedUntil: d.At.Add(followDuration), BlockUntil: d.BlockUntil, ShouldWatch: d.ShouldWatch,
		IsCarriedOut: r.outcome != nil, IsSearching: r.awaitsFirstSearch() && !r.IsFinalNotice(),
	}
	if d.Days == allDays {
		act.Days = 0
	}
	if r.outcome != nil {
		act.BlockError, act.WatchError = r.outcome.BlockError, r.outcome.WatchError
	}
	return act
}

// siteBlock is what the orders of a notice achieve at one site.
type siteBlock struct {
	effects         []blockstate.Effect
	skippedNetworks []string
}

// addOrders returns the effects of the orders that have not ended, by site.
func (svc *Service) addOrders(v *View, ids []string) (map[identity.Site]siteBlock, error) {
	effects := map[identity.Site]siteBlock{}
	for _, id := range ids {
		status, err := svc.cfg.FindOrder(id)
		if err != nil {
			return nil, err
		}
		if status == nil {
			v.Orders = append(v.Orders, Order{ID: id, Outcome: blockstate.Outcome{State: blockstate.OutcomeEnded}})
			continue
		}
		v.Orders = append(v.Orders, Order{ID: id, Targets: len(status.Targets()), Until: status.Until, Outcome: status.Outcome})
		if status.Outcome.State == blockstate.OutcomeEnded {
			continue
		}
		for _, e := range status.Effects {
			block := effects[e.Site]
			block.effects = append(block.effects, e)
			block.skippedNetworks = append(block.skippedNetworks, listSkippedNetworks(status, &e)...)
			effects[e.Site] = block
		}
	}
	return effects, nil
}

// listSites returns the names of the sites that the record speaks of.
func (svc *Service) listSites(r *record) (map[identity.Site]string, error) {
	tree, err := svc.cfg.ListSites()
	names := map[identity.Site]string{}
	for code, site := range r.sites {
		// A site that has left the tree owes no answer.
		if len(site.hits) > 0 || site.answer != nil && site.answer.Extent != notAnswered {
			names[code] = ""
		}
	}
	for _, site := range tree {
		if code := identity.Site(site.Site); r.Closed.IsZero() || r.sites[code] != nil || len(r.sites) == 0 {
			names[code] = site.Name
		}
	}
	return names, err
}

func (svc *Service) describeSites(ctx context.Context, r *record, effects map[identity.Site]siteBlock) ([]Site, error) {
	names, err := svc.listSites(r)
	if err != nil {
		return nil, err
	}
	rows, err := svc.listTickets(ctx, r)
	if err != nil {
		return nil, err
	}
	findIsolationEnd, err := svc.cfg.LoadIsolations()
	if err != nil {
		return nil, err
	}
	tickets := map[identity.Site][]Ticket{}
	for i := range rows {
		row := &rows[i]
		ticket := Ticket{Number: row.Number, IsSent: !row.Sent.IsZero(), IsDone: areHostsDealtWith(row), Outcome: row.Outcome}
		ticket.HasOutcomes = slices.ContainsFunc(row.CampaignHosts, func(h cases.CampaignHost) bool { return h.Outcome != "" })
		if ticket.TicketAnswer, err = svc.cfg.Cases.ReadTicketAnswer(ctx, row.Number); err != nil {
			return nil, err
		}
		tickets[row.Site] = append(tickets[row.Site], ticket)
	}
	var sites []Site
	for _, code := range slices.Sorted(maps.Keys(names)) {
		site := r.describeSite(code)
		site.Name = cmp.Or(names[code], code.String())
		site.Tickets = tickets[code]
		// A probe has its tickets at a site above it.
		if site.State == Found && len(site.Tickets) == 0 {
			handler, err := svc.cfg.Cases.FindHandlingSite(code)
			if err != nil {
				return nil, err
			}
			site.Tickets = tickets[handler]
		}
		site.addOutcomes(rows, findIsolationEnd)
		if block, ok := effects[code]; ok {
			site.Block = new(blockstate.JoinAddresses(block.effects).Outcome)
			site.SkippedNetworks = slices.Compact(slices.Sorted(slices.Values(block.skippedNetworks)))
		} else if len(effects) > 0 && names[code] != "" {
			// The orders go to the whole tree, so they have been lifted for this site.
			site.Block = &blockstate.Outcome{State: blockstate.OutcomeEnded}
		}
		sites = append(sites, site)
	}
	return sites, nil
}

func (r *record) describeSite(code identity.Site) Site {
	known := r.findSite(code)
	a := cmp.Or(known.answer, &answer{Extent: notAnswered})
	site := Site{Site: code, Hits: r.listHits(code), IsWhole: a.Extent == inFull, Traffic: a.Traffic, Logs: a.Logs}
	site.Days = len(listDays(a.Traffic, a.Logs))
	site.Omissions = a.Omissions
	site.Hosts = len(groupByHost(code, site.Hits))
	site.IsLowerBound = known.isLowerBound && site.Hosts > 0
	switch {
	case site.Hosts > 0:
		site.State = Found
	case a.Extent == inFull && site.Days > 0:
		site.State = Clear
	case a.Extent == inFull:
		site.State = NoData
	case a.Extent == inPart:
		site.State = Partial
	case a.Extent == refused:
		site.State = NotSearched
	default:
		site.State = Waiting
	}
	return site
}

func (svc *Service) listVulnerabilities(numbers []string) (vulnerabilities []Vulnerability, _ error) {
	found, err := svc.cfg.FindAffected(numbers, maxAssetsListed)
	for i, affected := range found {
		vulnerability := Vulnerability{Number: numbers[i], Hosts: affected.Hosts}
		for _, row := range affected.Rows {
			vulnerability.Assets = append(vulnerability.Assets, Asset{
				ID: row.ID, Site: row.Site, Host: cmp.Or(row.Website, row.Host),
				Name: row.Asset.Name, Unit: row.Asset.Unit, IsPotential: row.Potential,
			})
		}
		vulnerabilities = append(vulnerabilities, vulnerability)
	}
	return vulnerabilities, err
}

// DescribeState returns the result at a site in the words of the reply and of commands.
func (s Site) DescribeState() api.Wording {
	switch s.State {
	case Found:
		zh, en := fmt.Sprintf("%d 台主机命中", s.Hosts), fmt.Sprintf("hosts with a hit: %d", s.Hosts)
		if s.IsLowerBound || !s.IsWhole {
			zh, en = "至少 "+zh, fmt.Sprintf("hosts with a hit: at least %d", s.Hosts)
		}
		return api.Wording{ZH: zh, EN: en}
	case Clear:
		return api.Wording{ZH: fmt.Sprintf("所存 %d 天记录中未发现", s.Days), EN: fmt.Sprintf("not found; days held: %d", s.Days)}
	case NoData:
		return api.Wording{ZH: "没有记录，无法排查", EN: "holds no events of these days"}
	case Partial:
		return api.Wording{ZH: "仅排查了部分记录，尚无结论", EN: "searched in part"}
	case NotSearched:
		return api.Wording{ZH: "未排查：不保存事件或不接受查询", EN: "not searched: it stores no events or takes no queries"}
	default:
		return api.Wording{ZH: "未应答，尚未排查", EN: "has not answered"}
	}
}

// Describe returns the state of a ticket in the words of the reply and of commands.
func (t *Ticket) Describe() api.Wording {
	switch {
	case t.Outcome == "false alarm":
		return api.Wording{ZH: "核实为误报", EN: "false alarm"}
	case t.Outcome == "handed over":
		return api.Wording{ZH: "已转交", EN: "handed over"}
	case t.Outcome != "":
		return api.Wording{ZH: "已撤回", EN: "withdrawn"}
	case t.IsDone:
		return api.Wording{ZH: "已处置", EN: "done"}
	case t.IsAnswered:
		return api.Wording{ZH: "已反馈", EN: "answered"}
	case t.HasOutcomes:
		return api.Wording{ZH: "处理中", EN: "in progress"}
	case !t.IsSent:
		return api.Wording{ZH: "待签发", EN: "awaits approval"}
	}
	return api.Wording{ZH: "尚未反馈", EN: "no answer yet"}
}
