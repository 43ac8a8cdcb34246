package compromise

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/compromise/campaign"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/triage"
)

// ErrUnknownCampaign means that no campaign has a host with the given ID.
var ErrUnknownCampaign = errors.New("no intrusion across sites has this ID")

// campaignQueryPrefix and a campaign's ID make the search text that lists its hosts.
const campaignQueryPrefix = "campaign:"

// cleanedMemberTTL is how long a cleaned host stays in its campaign, which may be connected only through it.
const cleanedMemberTTL = 30 * 24 * time.Hour

// Campaign is one intrusion. It names no host.
type Campaign struct {
	ID          ID              `json:"id" doc:"that of the host that was found first; that of any other member opens it too"`
	Threat      Text            `json:"threat"`
	Controllers []string        `json:"controllers,omitempty" doc:"public addresses that its hosts call; at most 32"`
	Sites       []identity.Site `json:"sites"`
	Hosts       int             `json:"hosts"`
	AtLeast     bool            `json:"at_least,omitempty" doc:"a site has more hosts than it has passed on"`
	Query       string          `json:"query,omitempty" doc:"as the parameter q, it lists the hosts"`
	First       time.Time       `json:"first"`
	Last        time.Time       `json:"last"`

	Spread       []campaign.SiteStep `json:"spread" doc:"its sites in order of time"`
	Pending      []identity.Site     `json:"pending,omitempty" doc:"sites that are searched as soon as they can answer"`
	Unsearched   []identity.Site     `json:"unsearched,omitempty" doc:"sites that refuse the search, or cannot be asked"`
	IsFamilyOnly bool                `json:"family_only,omitempty" doc:"only the family of their malware joins its sites"`
	IsOutbreak   bool                `json:"outbreak,omitempty" doc:"many hosts have begun to share one of its facts"`
}

// CampaignMember is a host of a campaign. It has no ID and no verdict until its own site lists it.
type CampaignMember struct {
	ID        ID             `json:"id,omitempty"`
	Site      identity.Site  `json:"site"`
	Address   string         `json:"address"`
	Name      string         `json:"name"`
	Unit      string         `json:"unit,omitempty"`
	Certainty Certainty      `json:"certainty,omitempty" enum:"compromised,highly_suspect,suspect"`
	State     State          `json:"state,omitempty" enum:"open,contained,cleaned"`
	Threat    Text           `json:"threat,omitzero"`
	Group     triage.ID      `json:"group,omitempty" doc:"the newest alert group of its most telling finding"`
	First     time.Time      `json:"first" doc:"of its earliest known activity"`
	Link      *campaign.Link `json:"link,omitempty" doc:"absent for the host that was found first"`

	BehindRelay bool `json:"behind_relay,omitempty" doc:"the address is a relay, and the verdict is about a host behind it"`
}

// Label returns the member's name and address for people.
func (m *CampaignMember) Label() Text {
	return (&Host{Name: m.Name, Address: m.Address, BehindRelay: m.BehindRelay}).Label()
}

// CampaignDetails is a campaign with its hosts and facts.
type CampaignDetails struct {
	Campaign
	Members      []CampaignMember      `json:"members" doc:"in order of time; at most 200 of each site"`
	Facts        []campaign.SharedFact `json:"facts" doc:"the rare ones first; at most 64 of each site"`
	OmittedHosts int                   `json:"omitted_hosts,omitempty"`
	OmittedFacts int                   `json:"omitted_facts,omitempty"`
}

// Title returns the kind of the intrusion and its threat, as lists and incidents name it.
func (c *Campaign) Title() Text {
	kind := Text{ZH: "入侵", EN: "Intrusion"}
	switch {
	case c.IsOutbreak:
		kind = Text{ZH: "集中爆发", EN: "Outbreak"}
	case len(c.Sites) > 1:
		kind = Text{ZH: "跨站点入侵", EN: "Intrusion across sites"}
	}
	return Text{ZH: kind.ZH + "：" + c.Threat.ZH, EN: kind.EN + ": " + c.Threat.EN}
}

// ListCampaigns returns the campaigns of a scope that still have a host to clean, the widest first.
func (svc *Service) ListCampaigns(scope triage.Scope) ([]Campaign, error) {
	list := []Campaign{}
	err := svc.readCampaigns(scope, nil /* wanted */, func(ix *index, c *campaign.Campaign) {
		if !c.IsOver() {
			list = append(list, ix.summarizeCampaign(c))
		}
	})
	return list, err
}

// FindCampaign returns the campaign to which a host belongs. A host above suspect has one, even if it is alone in it.
func (svc *Service) FindCampaign(id ID) (CampaignDetails, error) {
	list, err := svc.FindCampaigns(id)
	if len(list) == 0 {
		return CampaignDetails{}, cmp.Or(err, ErrUnknownCampaign)
	}
	return list[0], err
}

// FindCampaigns returns the campaigns to which any of some hosts belongs.
func (svc *Service) FindCampaigns(ids ...ID) (list []CampaignDetails, err error) {
	views, err := svc.cfg.Directories()
	if err != nil {
		return nil, err
	}
	err = svc.readCampaigns("", ids, func(ix *index, c *campaign.Campaign) {
		if slices.ContainsFunc(ids, func(id ID) bool { return c.HasHost(ix.resolveHostID(id)) }) {
			list = append(list, svc.describeCampaign(ix, c, views))
		}
	})
	return list, err
}

// resolveHostID returns the ID of the host that has a record, or "".
func (ix *index) resolveHostID(record ID) string {
	if e := ix.entries[record]; e != nil {
		return string(e.host.id())
	}
	return ""
}

// readCampaigns calls visit for each campaign of a scope, with the index locked. An intrusion within one site is
// among them only if it is an outbreak, or has one of the wanted hosts.
func (svc *Service) readCampaigns(scope triage.Scope, wanted []ID, visit func(*index, *campaign.Campaign)) error {
	if err := svc.checkScope(scope); err != nil {
		return err
	}
	leads, err := svc.readLeads()
	if err != nil {
		return err
	}
	return svc.read(func(ix *index) {
		e := svc.collectEvidence(ix, scope, leads, svc.cfg.Clock.Now())
		for _, id := range wanted {
			e.Wanted = append(e.Wanted, ix.resolveHostID(id))
		}
		for _, c := range campaign.Find(e) {
			visit(ix, &c)
		}
	})
}

func (svc *Service) readLeads() ([]lead.Lead, error) {
	if svc.cfg.ListLeads == nil {
		return nil, nil
	}
	return svc.cfg.ListLeads()
}

func (svc *Service) collectEvidence(ix *index, scope triage.Scope, leads []lead.Lead, now time.Time) campaign.Evidence {
	e := campaign.Evidence{
		Hosts:          make([]campaign.Host, 0, len(ix.hosts)),
		FindPrevalence: svc.findPrevalenceByOwner,
		IsInScope: func(site identity.Site) bool {
			return svc.cfg.Tree.Contains(svc.cfg.Site, site) && scope.Covers(svc.cfg.Tree, site)
		},
	}
	type attackSource struct {
		victimSite identity.Site
		address    string
	}
	attackerSites := map[attackSource]identity.Site{}
	for i := range leads {
		if l := &leads[i]; l.Attack != nil {
			attackerSites[attackSource{l.Attack.Site, cmp.Or(l.Attack.NAT, l.Address).String()}] = l.Site
		} else if l.Sighting == nil {
			match := fact.HostMatch{Site: l.Site, Address: formatValidAddress(l.Address), Name: l.Name, First: l.First}
			e.Leads = append(e.Leads, campaign.Sighting{Fact: l.Fact, Host: match})
		}
	}
	for i := range leads {
		if s := leads[i].Sighting; s != nil && s.IsInbound {
			peer := s.Peer.Addr().String()
			site := attackerSites[attackSource{s.Site, peer}]
			if site == "" && svc.readRanges().FindOwner(s.Peer.Addr()) == s.Site {
				site = s.Site
			}
			key := attackSource{leads[i].Site, peer}
			attackerSites[key] = cmp.Or(attackerSites[key], site)
		}
	}
	e.Attacks = ix.listAttacksThroughNAT(leads)
	for _, h := range ix.hosts {
		if !svc.isVisible(h, scope) {
			continue
		}
		candidate := h.toCampaignHost(now)
		e.Hosts = append(e.Hosts, candidate)
		for _, g := range h.verdict.grounds {
			attack := campaign.Attack{
				Victim: candidate.ID, AttackerID: ix.resolveHostID(g.PeerID),
				AttackerSite: attackerSites[attackSource{h.site, g.Peer}], AttackerAddress: g.Peer,
			}
			if !g.AsAttacker && (attack.AttackerID != "" || attack.AttackerSite != "") {
				e.Attacks = append(e.Attacks, attack)
			}
		}
		// A finding names only its newest peer, and the facts also the earlier ones.
		for _, f := range candidate.Facts {
			if site := attackerSites[attackSource{h.site, f.Value}]; f.Role == fact.Attacker && site != "" {
				e.Attacks = append(e.Attacks, campaign.Attack{Victim: candidate.ID, AttackerSite: site, AttackerAddress: f.Value})
			}
		}
	}
	return e
}

func formatValidAddress(address netip.Addr) string {
	if !address.IsValid() {
		return ""
	}
	return address.String()
}

func (h *host) toCampaignHost(now time.Time) campaign.Host {
	v := &h.verdict
	out := campaign.Host{
		ID: string(h.id()), Site: h.site, Addresses: h.addresses(), Name: h.loggedName(), First: v.firstHappened, Found: v.first,
		IsSerious:  v.certainty != Suspect,
		IsCleaned:  v.state == Cleaned,
		IsExcluded: v.state == FalsePositive || v.state == Cleaned && now.Sub(v.closed) > cleanedMemberTTL,
	}
	if !out.IsSerious || out.IsExcluded {
		return out
	}
	out.Facts = h.listFacts()
	for _, g := range v.grounds {
		// The facts omit a peer that is innocent, such as the resolver that was asked for a malicious name.
		peer := fact.Key{Kind: fact.Address, Value: g.controller()}
		if i := slices.IndexFunc(out.Facts, func(f fact.Fact) bool { return f.Key == peer }); i >= 0 {
			out.Controllers = append(out.Controllers, out.Facts[i])
		}
		if g.Threat.Kind.IsMalware() {
			out.Family = cmp.Or(out.Family, g.Threat.Family.EN)
		}
	}
	return out
}

func (ix *index) summarizeCampaign(c *campaign.Campaign) Campaign {
	out := Campaign{
		ID: ID(c.Root.ID), Query: campaignQueryPrefix + c.Root.ID, Hosts: len(c.Members) + len(c.Omitted), First: c.Members[0].First,
		Spread: c.ListSteps(), Pending: c.Pending, Unsearched: c.Unsearched, IsOutbreak: c.IsOutbreak,
	}
	out.AtLeast = c.IsLowerBound
	for _, step := range out.Spread {
		out.Sites = append(out.Sites, step.Site)
	}
	slices.Sort(out.Sites)
	for _, m := range c.Members {
		out.IsFamilyOnly = out.IsFamilyOnly || m.Link != nil && m.Link.Kind == campaign.SameFamily
		out.Last = timeutil.Later(out.Last, m.First)
		if e := ix.entries[ID(m.ID)]; e != nil {
			out.Last = timeutil.Later(out.Last, e.host.verdict.last)
		}
	}
	grounds := ix.entries[out.ID].host.verdict.grounds
	main := slices.IndexFunc(grounds, func(g ground) bool { return !out.IsFamilyOnly || g.Threat.Family.EN == c.Root.Family })
	if !out.IsFamilyOnly {
		// Every campaign is an intrusion, so any other threat makes a better title.
		main = max(0, slices.IndexFunc(grounds, func(g ground) bool {
			return g.Threat.Kind != evidence.Intrusion && (!g.isLead() || g.IsSighting)
		}))
	}
	out.Threat = grounds[main].Threat.Name()
	for _, f := range c.Facts {
		if f.Kind == fact.Address && f.Rarity == campaign.Rare && !f.IsShared && len(out.Controllers) < correlate.NamesMax {
			out.Controllers = append(out.Controllers, f.Value)
		}
	}
	return out
}

func (svc *Service) describeCampaign(ix *index, c *campaign.Campaign, views directories) CampaignDetails {
	out := CampaignDetails{
		Campaign: ix.summarizeCampaign(c), Facts: append([]campaign.SharedFact{}, c.Facts...),
		OmittedHosts: len(c.Omitted), OmittedFacts: c.OmittedFacts,
	}
	for _, m := range c.Members {
		member := CampaignMember{Site: m.Site, Name: m.Name}
		if e := ix.entries[ID(m.ID)]; e != nil {
			h := svc.describe(e.host, views)
			member = CampaignMember{
				ID: h.ID, Site: h.Site, Address: h.Address, Name: h.publicName, Unit: h.Unit, BehindRelay: h.BehindRelay,
				Certainty: h.Certainty, State: h.State, Threat: h.Threats[0].Name, Group: h.Group,
			}
		} else if len(m.Addresses) > 0 {
			member.Address = m.Addresses[0]
		}
		member.First = m.First
		member.Link = m.Link
		out.Members = append(out.Members, member)
	}
	return out
}

// collectMemberIDs returns all hosts of the campaign to which a host belongs. The result is never nil.
func (svc *Service) collectMemberIDs(scope triage.Scope, id ID) (map[ID]bool, error) {
	ids := map[ID]bool{}
	err := svc.readCampaigns(scope, []ID{id}, func(ix *index, c *campaign.Campaign) {
		if !c.HasHost(ix.resolveHostID(id)) {
			return
		}
		for _, m := range c.Members {
			ids[ID(m.ID)] = true
		}
		for _, h := range c.Omitted {
			ids[ID(h.ID)] = true
		}
	})
	return ids, err
}

// findPrevalenceByOwner returns the result of a search, with each host at its own site instead of where it was seen.
func (svc *Service) findPrevalenceByOwner(key fact.Key) (fact.Prevalence, bool) {
	if svc.cfg.FindPrevalence == nil {
		return fact.Prevalence{}, false
	}
	prevalence, isSearched := svc.cfg.FindPrevalence(key)
	prevalence.Matches = slices.Clone(prevalence.Matches)
	for i, match := range prevalence.Matches {
		if match.Name == "" {
			prevalence.Matches[i].Site = svc.FindHostSite(match.Site, parsePeer(match.Address))
		}
	}
	return prevalence, isSearched
}
