package integration

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/auth/approval"
	"fengsui/node/feature/notices"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/past"
)

// hostileValues are few, so that notices and contacts often meet. The list is read-only.
var hostileValues = []string{"45.77.31.1", "45.77.31.2", "45.77.31.3", "c2.evil-update.cn"}

// simContact is the traffic of a host to a hostile value.
type simContact struct {
	site        identity.Site
	host, value string
	at, seenAt  time.Time // a replayed capture is seen long after its time
	isDropped   bool
}

func (k simContact) String() string {
	return fmt.Sprintf("%s to %s at %s, dropped: %t", k.host, k.value, k.at.Format(time.StampMilli), k.isDropped)
}

// simAnswer is an outcome that a county has chosen for a host.
type simAnswer struct {
	simAct
	ticket, host string
	outcome      cases.HostOutcome
}

func (a simAnswer) String() string {
	return fmt.Sprintf("%s is %s in %s (%s)", a.host, a.outcome, a.ticket, a.simAct)
}

// simNotice is a notice that the province or the city has saved.
type simNotice struct {
	number   string
	site     identity.Site
	values   []string
	handling simAct
	closing  simAct
	answers  []simAnswer
	// signedFacts holds the facts that each signer was shown, by the digest of the signed file.
	signedFacts map[string]string
}

// noticeClaims verifies "not found", "found", "dealt with" and "this reply is up to date".
type noticeClaims struct {
	*claimTree
	notices []*simNotice
}

func newNoticeClaims(c *claimTree) *noticeClaims {
	topic := &noticeClaims{claimTree: c}
	for _, county := range c.counties {
		topic.storeEvent(county, newContactEvent("10.1.0.9", "93.184.216.34", time.Now()))
		topic.plantContact(county)
	}
	return topic
}

func (c *noticeClaims) play() {
	for _, county := range c.counties {
		if c.chance.IntN(3) == 0 {
			c.plantContact(county)
		}
	}
	if len(c.notices) < 3 && c.chance.IntN(1+3*len(c.notices)) == 0 {
		c.handleNotice()
	}
	for _, notice := range c.notices {
		switch step := c.chance.IntN(20); {
		case step < 10:
			c.answerTicket(notice)
		case step < 15:
			c.signReply(notice)
		case step == 15:
			c.closeNotice(notice)
		}
	}
}

func newContactEvent(host, value string, at time.Time) *event.Event {
	e := new(event.Event)
	if server, err := netip.ParseAddr(value); err == nil {
		e.Reset("flow", at)
		e.Addr(event.DestinationIP, server)
		e.Uint(event.DestinationPort, 443)
	} else {
		e.Reset("dns", at)
		e.Addr(event.DestinationIP, netip.MustParseAddr("114.114.114.114"))
		e.Str(event.DNSQuestionName, value)
	}
	e.Addr(event.SourceIP, netip.MustParseAddr(host))
	return e
}

func (c *noticeClaims) storeEvent(n *simNode, e *event.Event) {
	var batch event.Batch
	batch.Add(e)
	journal := moduleOf[*eventsmod.Module](n.node).Journal
	sure(0, journal.Append(c.t.Context(), &batch))
	sure(0, journal.Commit(c.t.Context()))
}

// plantContact shows a county some hostile traffic, which is new or up to 180 days old. A full disk drops it.
func (c *noticeClaims) plantContact(n *simNode) {
	if n.node == nil || c.willForget(n) {
		return
	}
	c.pass(time.Millisecond)
	contact := simContact{
		site: n.site(), host: pickHost(c.chance), value: hostileValues[c.chance.IntN(len(hostileValues))],
		at: time.Now(), seenAt: time.Now(), isDropped: n.isDiskFull.Load() || c.chance.IntN(8) == 0,
	}
	if contact.isDropped {
		c.count("steps: a hit is dropped")
		moduleOf[*eventsmod.Module](n.node).Journal.CountDropped("flow", 1, contact.at)
	} else {
		// Old traffic is searched again only hours later, so it comes before the first notice.
		if len(c.notices) == 0 {
			contact.at = contact.at.AddDate(0, 0, -[]int{0, 3, 45, 180}[c.chance.IntN(4)])
		}
		c.count("steps: a host hits")
		c.storeEvent(n, newContactEvent(contact.host, contact.value, contact.at))
	}
	c.log.Info("simulated contact", "contact", fmt.Sprintf("%+v", contact))
	c.contacts = append(c.contacts, contact)
	c.pass(time.Millisecond)
}

func (c *noticeClaims) handleNotice() {
	n := c.pickNode([]*simNode{c.province, c.province, c.city}[c.chance.IntN(3)].site())
	if n == nil {
		return
	}
	notice := &simNotice{site: n.site(), signedFacts: map[string]string{}}
	for _, i := range c.chance.Perm(len(hostileValues))[:2] {
		notice.values = append(notice.values, hostileValues[i])
	}
	var view notices.View
	source := notices.Source{Text: "木马回连 " + strings.Join(notice.values, "、")}
	// A restored site may give the number of a forgotten notice to another.
	if !c.act(n, "a notice is saved", "POST /received-notices", source, &view).isCertain {
		return
	}
	notice.number = view.Number
	request := notices.ActRequest{Values: notice.values, BlockDuration: 24 * time.Hour, ShouldWatch: c.chance.IntN(2) == 0}
	// The same text is the same notice.
	if slices.ContainsFunc(c.notices, func(known *simNotice) bool { return known.number == view.Number }) {
		c.act(n, "a notice is handled again", "POST /received-notices/"+view.Number+"/act", request, nil)
		return
	}
	notice.handling = c.act(n, "a notice is handled", "POST /received-notices/"+notice.number+"/act", request, nil)
	c.notices = append(c.notices, notice)
}

func (c *noticeClaims) readNotice(n *simNode, notice *simNotice) (view notices.View, err error) {
	if n == nil {
		return view, errors.New("its site is off")
	}
	err = n.callAPI("GET /received-notices/"+notice.number, nil, &view)
	return view, err
}

// answerTicket chooses an outcome for some hosts of a county's open ticket.
func (c *noticeClaims) answerTicket(notice *simNotice) {
	n := c.counties[c.chance.IntN(len(c.counties))]
	if n.node == nil {
		return
	}
	var tickets []cases.Row
	sure(0, n.node.cases().Engine.Each(c.t.Context(), onDuty, cases.Filter{Kind: cases.KindTicket}, func(row *cases.Row) bool {
		if row.Incident == notice.number && row.Closed.IsZero() {
			tickets = append(tickets, *row)
		}
		return true
	}))
	outcomes := []cases.HostOutcome{cases.HostCleaned, cases.HostIsolated, cases.HostHarmless, cases.HostNotFound, cases.HostOpen}
	for _, ticket := range tickets {
		// The text says the opposite of some outcomes, and must decide nothing.
		entry := cases.Entry{What: "申请复测", Text: "已处置，全部清除", Hosts: map[string]string{}}
		for _, host := range ticket.CampaignHosts {
			if c.chance.IntN(4) > 0 {
				entry.Hosts[host.Address] = string(outcomes[c.chance.IntN(len(outcomes))])
			}
		}
		act := c.act(n, "a ticket is answered", "POST /cases/"+ticket.Number+"/events", entry, nil)
		for host, outcome := range entry.Hosts {
			notice.answers = append(notice.answers, simAnswer{act, ticket.Number, n.cfg.Site + " " + host, cases.HostOutcome(outcome)})
		}
	}
}

func (c *noticeClaims) signReply(notice *simNotice) {
	n := c.pickNode(notice.site)
	shown, err := c.readNotice(n, notice)
	if err != nil || shown.Act == nil {
		return
	}
	request := notices.SignRequest{Findings: shown.Findings, Approval: &approval.OfflineApproval{By: "林晓彤", Via: "phone"}}
	var signed notices.View
	c.act(n, "a reply is signed", "POST /received-notices/"+notice.number+"/reply", request, &signed)
	if signed.Reply != nil {
		notice.signedFacts[signed.Reply.SM3] = listReplyFacts(&shown)
	}
}

func (c *noticeClaims) closeNotice(notice *simNotice) {
	if n := c.pickNode(notice.site); n != nil && notice.closing.began.IsZero() {
		notice.closing = c.act(n, "a notice is closed", "POST /cases/"+notice.number+"/events", cases.Entry{What: "closed"}, nil)
	}
}

// listReplyFacts returns facts that every reply states. It is written apart from the product's own digest.
func listReplyFacts(view *notices.View) string {
	var facts []string
	for _, site := range view.Sites {
		fact := fmt.Sprint(site.Site, " ", site.State, " ", site.Hosts)
		for _, host := range site.Outcomes {
			fact += fmt.Sprint(" ", host.Address, "=", host.State)
		}
		if site.Block != nil {
			fact += " block " + string(site.Block.State)
		}
		facts = append(facts, fact)
	}
	return strings.Join(facts, "; ")
}

func (c *noticeClaims) listContacts(notice *simNotice, site identity.Site) []simContact {
	return keepIf(c.contacts, func(k simContact) bool { return k.site == site && slices.Contains(notice.values, k.value) })
}

func (c *noticeClaims) verifyStatements(n *simNode) {
	for _, notice := range c.notices {
		if notice.site != n.site() {
			continue
		}
		view, err := c.readNotice(n, notice)
		if err != nil {
			continue
		}
		for i := range view.Sites {
			c.verifySearch(n, notice, &view, &view.Sites[i])
			c.verifyOutcomes(n, notice, &view.Sites[i])
		}
		if view.Reply != nil && !view.Reply.IsOutdated && notice.signedFacts[view.Reply.SM3] != "" {
			signed, now := notice.signedFacts[view.Reply.SM3], listReplyFacts(&view)
			c.verifyClaim(n, "the reply is up to date", signed == now, "%s was signed with %q, and now has %q", notice.number, signed, now)
		}
	}
}

func (c *noticeClaims) verifySearch(n *simNode, notice *simNotice, view *notices.View, site *notices.Site) {
	contacts := c.listContacts(notice, site.Site)
	isEarlier := func(k simContact) bool { return k.seenAt.Before(notice.handling.began) }
	if site.State == notices.Clear || site.State == notices.NoData {
		c.verifyClaim(n, "not found", !slices.ContainsFunc(contacts, isEarlier),
			"%s at %s, which has seen %+v", notice.number, site.Site, contacts)
	}
	if site.State == notices.Found && site.IsWhole {
		missed := keepIf(contacts, func(k simContact) bool { return isEarlier(k) && findHit(view, site, k) == nil })
		c.verifyClaim(n, "these are all hits", len(missed) == 0, "%s at %s lacks %+v", notice.number, site.Site, missed)
	}
	for _, hit := range site.Hits {
		happenedAt := func(at time.Time) bool {
			return slices.ContainsFunc(contacts, func(k simContact) bool {
				return k.host == hit.Address && k.value == view.Values[hit.Value].Value && k.at.Sub(at).Abs() < time.Second
			})
		}
		c.verifyClaim(n, "found", happenedAt(hit.First) && happenedAt(hit.Last),
			"%s at %s has %+v, of %+v", notice.number, site.Site, hit, contacts)
	}
}

// findHit returns the hit of a contact's host and value, or nil.
func findHit(view *notices.View, site *notices.Site, contact simContact) *notices.Sighting {
	for i, hit := range site.Hits {
		if hit.Address == contact.host && view.Values[hit.Value].Value == contact.value {
			return &site.Hits[i]
		}
	}
	return nil
}

func (notice *simNotice) listAnswers(site identity.Site, host string) []simAnswer {
	return keepIf(notice.answers, func(a simAnswer) bool { return a.host == site.String()+" "+host })
}

// verifyOutcomes allows "dealt with" only for an outcome that the county has chosen, after all hits that are shown.
func (c *noticeClaims) verifyOutcomes(n *simNode, notice *simNotice, site *notices.Site) {
	for _, host := range site.Outcomes {
		if !host.IsDealtWith() {
			continue
		}
		var lastHit time.Time
		for _, hit := range site.Hits {
			if hit.Address == host.Address {
				lastHit = timeutil.Later(lastHit, hit.Last)
			}
		}
		answers := notice.listAnswers(site.Site, host.Address)
		isChosen := slices.ContainsFunc(answers, func(a simAnswer) bool {
			return string(a.outcome) == string(host.State) && !a.ended.Before(lastHit)
		})
		c.verifyClaim(n, "dealt with", isChosen, "%s at %s has %+v, last hit %s, after %+v", notice.number, site.Site, host, lastHit, answers)
	}
	if last := len(site.Tickets) - 1; last >= 0 && site.Tickets[last].IsDone {
		isOpen := func(h notices.HostResult) bool { return h.Ticket == site.Tickets[last].Number && !h.IsDealtWith() }
		c.verifyClaim(n, "the ticket is done", !slices.ContainsFunc(site.Outcomes, isOpen),
			"%s at %s has %+v", notice.number, site.Site, site.Outcomes)
	}
}

func (c *noticeClaims) checkKnown() error {
	for _, notice := range c.notices {
		if !notice.handling.isCertain {
			continue
		}
		view, err := c.readNotice(c.pickNode(notice.site), notice)
		if err != nil {
			return fmt.Errorf("notice %s: %w", notice.number, err)
		}
		for _, county := range c.counties {
			i := slices.IndexFunc(view.Sites, func(s notices.Site) bool { return s.Site == county.site() })
			if i < 0 {
				return fmt.Errorf("notice %s lacks %s", notice.number, county.cfg.Site)
			}
			if err := c.checkSiteKnown(notice, &view, &view.Sites[i]); err != nil {
				return fmt.Errorf("notice %s at %s: %w", notice.number, county.cfg.Site, err)
			}
		}
	}
	return nil
}

func (c *noticeClaims) checkSiteKnown(notice *simNotice, view *notices.View, site *notices.Site) error {
	if site.State == notices.Waiting || site.State == notices.NotSearched || !site.IsWhole && len(site.Omissions) == 0 {
		return fmt.Errorf("it is %s, and not searched in full", site.State)
	}
	if site.AwaitsTicket() {
		return fmt.Errorf("a hit has no ticket: %+v", site.Outcomes)
	}
	for _, contact := range c.listContacts(notice, site.Site) {
		// A closed notice is not searched for new hits.
		if !notice.closing.began.IsZero() && contact.seenAt.After(notice.handling.began) {
			continue
		}
		isNamed := func(o past.Omission) bool {
			return !o.From.After(contact.at) && !o.Until.Before(contact.at.Truncate(time.Second))
		}
		switch {
		case contact.isDropped && !slices.ContainsFunc(site.Omissions, isNamed):
			return fmt.Errorf("no gap of %+v covers %+v", site.Omissions, contact)
		case !contact.isDropped && findHit(view, site, contact) == nil:
			return fmt.Errorf("%+v is not found", contact)
		}
	}
	for _, host := range site.Outcomes {
		if err := c.checkOutcomeKnown(notice, site.Site, host); err != nil {
			return err
		}
	}
	return nil
}

// checkOutcomeKnown checks that a later hit has undone an outcome, and that the only outcome of a quiet host is shown.
func (c *noticeClaims) checkOutcomeKnown(notice *simNotice, site identity.Site, host notices.HostResult) error {
	answers := notice.listAnswers(site, host.Address)
	if len(answers) == 0 {
		return nil
	}
	last := answers[len(answers)-1]
	contacts := keepIf(c.listContacts(notice, site), func(k simContact) bool { return k.host == host.Address && !k.isDropped })
	if len(contacts) == 0 {
		return fmt.Errorf("%s has made no contact", host.Address)
	}
	lastSeen := contacts[len(contacts)-1].seenAt
	switch {
	case lastSeen.After(last.ended) && notice.closing.began.IsZero() && host.IsDealtWith():
		return fmt.Errorf("%+v has hit again at %s, after %+v", host, lastSeen, last)
	case lastSeen.Before(notice.handling.began) && len(answers) == 1 && last.isCertain && string(host.State) != string(last.outcome):
		return fmt.Errorf("%+v does not show %+v", host, last)
	}
	return nil
}
