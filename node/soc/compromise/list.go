package compromise

import (
	"cmp"
	"context"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/process"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/paging"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/triage"
)

// activeWindow is how long after its last alert a host counts as still active.
const activeWindow = 15 * time.Minute

// Host is the API form of a host and its verdict, which is the conclusion on whether the host is compromised. The
// findings that support a verdict are called its grounds. A finding summarises the alerts of one detection.
type Host struct {
	ID      ID            `json:"id" doc:"the same at every tier"`
	Site    identity.Site `json:"site"`
	Address string        `json:"address" doc:"empty if only its name is known"`
	Name    string        `json:"name" doc:"that of its asset, or else its host name; may be empty"`
	// HostName is discovered in traffic or given by logs. The sites above know only a name that logs gave.
	HostName    string `json:"host_name,omitempty"`
	Unit        string `json:"unit,omitempty" doc:"the name of the unit that owns it"`
	Registered  bool   `json:"registered,omitempty" doc:"it is in the asset directory"`
	Important   bool   `json:"important,omitempty"`
	BehindRelay bool   `json:"behind_relay,omitempty" doc:"the address is a relay, and the verdict is about a host behind it"`

	FormerNames []string          `json:"former_names,omitempty" doc:"only at its own site"`
	VLANs       []uint16          `json:"vlans,omitempty" doc:"in which its evidence was seen"`
	User        string            `json:"user,omitempty" doc:"to whom a VPN server gave the address; only at its own site"`
	Ambiguity   hostmap.Ambiguity `json:"ambiguity,omitempty" enum:"shared_address,reassigned_address,shared_name"`

	Role process.Role `json:"role,omitempty" enum:"domain_controller,gateway,dns,mail,database,web_server,workstation"`

	Certainty Certainty `json:"certainty" enum:"compromised,highly_suspect,suspect"`
	State     State     `json:"state" enum:"open,contained,cleaned,false"`
	Level     int       `json:"level" doc:"of its most severe finding: 1 critical to 4 low"`
	Threat    string    `json:"threat" doc:"the name of the first of threats"`
	ThreatZH  string    `json:"threat_zh"`
	// Threats is never empty.
	Threats  []HostThreat `json:"threats" doc:"the one with the strongest evidence first"`
	Evidence Text         `json:"evidence" doc:"the most telling finding, in words"`
	Group    triage.ID    `json:"group" doc:"the newest alert group of that finding"`

	Senders    []EvidenceSender `json:"senders,omitempty" doc:"who delivered the logs among its evidence; at most 16"`
	Unverified bool             `json:"unverified,omitempty" doc:"its certainty rests only on unverified senders"`
	Outdated   bool             `json:"outdated,omitempty" doc:"it is compromised only by detections that have since been corrected"`

	StillIsolated bool `json:"still_isolated,omitempty" doc:"it is closed, and its isolation has not been lifted"`

	Isolation blockstate.Outcome `json:"isolation,omitzero" doc:"absent if none is wanted or in force"`

	FirstLogged time.Time `json:"first_logged,omitzero" doc:"the time of its first finding's event, if that was read from an old log"`
	LastLogged  time.Time `json:"last_logged,omitzero" doc:"the time of its last finding's event, if that was read from an old log"`

	First     time.Time     `json:"first"`
	Last      time.Time     `json:"last"`
	Active    bool          `json:"active,omitempty" doc:"it had a finding in the last 15 minutes"`
	Confirmed bool          `json:"confirmed,omitempty" doc:"a person has found it compromised"`
	Reopened  bool          `json:"reopened,omitempty" doc:"conclusive activity has resumed after it was cleaned"`
	Contained time.Time     `json:"contained,omitzero" doc:"when it was first contained or cleaned"`
	Closed    time.Time     `json:"closed,omitzero"`
	Case      string        `json:"case,omitempty" doc:"the number of an open incident or ticket about it"`
	CaseKind  string        `json:"case_kind,omitempty" enum:"incident,ticket"`
	Statement *HostDecision `json:"statement,omitempty" doc:"set if it is contained only because a person says so"`
	Derived   bool          `json:"derived,omitempty" doc:"its site keeps no verdicts, so this site has derived it from the alerts"`

	publicName string // the name under which the sites above know it
	past       *host  // set if it is described as it was in a period
}

// HostThreat is one threat on a host.
type HostThreat struct {
	Kind     evidence.Kind     `json:"kind"`
	Name     Text              `json:"name"`
	Strength evidence.Strength `json:"strength" enum:"suspicious,conclusive"`
	First    time.Time         `json:"first"`
	Last     time.Time         `json:"last"`
}

// Label returns the host's name and address for people.
func (h *Host) Label() Text {
	label := Text{ZH: cmp.Or(h.Name, h.Address), EN: cmp.Or(h.Name, h.Address)}
	if h.Name != "" && h.Address != "" {
		label = Text{ZH: h.Name + "（" + h.Address + "）", EN: h.Name + " (" + h.Address + ")"}
	}
	if where := h.Whereabouts(); where.EN != "" {
		label = Text{ZH: label.ZH + "［" + where.ZH + "］", EN: label.EN + " [" + where.EN + "]"}
	}
	if h.BehindRelay {
		return Text{ZH: label.ZH + " 背后的某台主机", EN: "a host behind " + label.EN}
	}
	return label
}

// PublicLabel returns the Chinese text of Label as the sites above see it, for documents that leave the site.
func (h *Host) PublicLabel() string {
	public := *h
	public.User = ""
	public.Name = h.publicName
	return public.Label().ZH
}

// HostFilter selects hosts. A list matches if any of its values does.
type HostFilter struct {
	Scope       triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! after the code, that site alone"`
	SiteOnly    bool         `query:"site_only" doc:"leave out the sites below the scope's site, which defaults to this one"`
	Certainties []string     `query:"certainty,explode" maxItems:"3" enum:"compromised,highly_suspect,suspect"`
	States      []string     `query:"state,explode" maxItems:"4" enum:"open,contained,cleaned,false" doc:"default: open and contained"`
	Kind        string       `query:"kind" maxLength:"32" doc:"a kind of threat"`
	Text        string       `query:"q" maxLength:"256" doc:"words, all in its address, names, unit, threats, peers or senders"`
	From        time.Time    `query:"from" doc:"only hosts that were not closed before this time"`
	To          time.Time    `query:"to" doc:"only hosts that were first found before this time"`
	Offset      int          `query:"offset" minimum:"0"`
	Limit       int          `query:"limit" default:"100" minimum:"1" maximum:"10000"`

	StillIsolated bool `query:"still_isolated" doc:"only closed hosts whose isolation has not been lifted"`
}

// Owns reports whether an address of this site was the caller's at a time. A nil Owns allows all hosts of all sites.
type Owns func(netip.Addr, time.Time) bool

// HostList is a page of hosts, the most urgent first.
type HostList struct {
	Hosts []Host `json:"hosts"`
	Total int    `json:"total" doc:"hosts that pass the filter"`
	Below int    `json:"below,omitempty" doc:"with site_only: the hosts of the sites below that would pass it"`
	// Counts ignores all conditions of the filter but its scope.
	Counts        HostCounts `json:"counts" doc:"of all hosts in the scope"`
	StillIsolated int        `json:"still_isolated,omitempty" doc:"the closed hosts in the scope whose isolation has not been lifted"`
}

// HostCounts counts the open and contained hosts at each level of certainty, and the recently cleaned hosts.
type HostCounts struct {
	Compromised   int `json:"compromised"`
	HighlySuspect int `json:"highly_suspect"`
	Suspect       int `json:"suspect"`
	Unhandled     int `json:"unhandled" doc:"compromised, and not yet contained"`
	Cleaned       int `json:"cleaned" doc:"cleaned in the last seven days"`
}

func (c *HostCounts) add(v *verdict, now time.Time) {
	switch {
	case v.state == Cleaned && now.Sub(v.closed) < 7*24*time.Hour:
		c.Cleaned++
	case v.state.IsClosed(): // false positives and hosts cleaned earlier are not counted
	case v.certainty == Compromised:
		c.Compromised++
		if v.state == Open {
			c.Unhandled++
		}
	case v.certainty == HighlySuspect:
		c.HighlySuspect++
	default:
		c.Suspect++
	}
}

// directories holds the asset directory of each site.
type directories = map[identity.Site]Directory

// List returns a page of the hosts that pass a filter.
func (svc *Service) List(ctx context.Context, filter HostFilter, owns Owns) (HostList, error) {
	if err := svc.checkScope(filter.Scope); err != nil {
		return HostList{}, err
	}
	views, err := svc.cfg.Directories()
	if err != nil {
		return HostList{}, err
	}
	if len(filter.States) == 0 {
		filter.States = []string{string(Open), string(Contained)}
		if filter.StillIsolated {
			filter.States = []string{string(Cleaned), string(FalsePositive)}
		}
	}
	var members map[ID]bool // nil unless the text names a campaign
	if id, ok := strings.CutPrefix(strings.TrimSpace(filter.Text), campaignQueryPrefix); ok {
		filter.Text = ""
		if members, err = svc.collectMemberIDs(filter.Scope, ID(id)); err != nil {
			return HostList{}, err
		}
	}
	out := HostList{Hosts: []Host{}}
	scopeSite, _ := filter.Scope.Site()
	scopeSite = cmp.Or(scopeSite, svc.cfg.Site)
	now := time.Now()
	err = svc.read(func(ix *index) {
		matching := make([]*host, 0, len(ix.hosts))
		for _, h := range ix.hosts {
			if !svc.isVisible(h, filter.Scope) || !svc.isOwned(h, owns) {
				continue
			}
			out.Counts.add(&h.verdict, now)
			isStillIsolated := ix.isStillIsolated(h)
			if isStillIsolated {
				out.StillIsolated++
			}
			if filter.matches(&h.verdict) && (isStillIsolated || !filter.StillIsolated) && (members == nil || members[h.id()]) {
				matching = append(matching, h)
			}
		}
		matching = svc.filterByWords(matching, views, filter.Text)
		ranks := make([]rank, 0, len(matching))
		for _, h := range matching {
			if filter.SiteOnly && h.site != scopeSite {
				out.Below++
			} else {
				ranks = append(ranks, rankOf(h, views))
			}
		}
		slices.SortFunc(ranks, compareRanks)
		ranks, out.Total = paging.Slice(ranks, filter.Offset, cmp.Or(filter.Limit, paging.DefaultLimit))
		for _, r := range ranks {
			out.Hosts = append(out.Hosts, svc.describe(r.host, views))
		}
	})
	if err != nil {
		return HostList{}, err
	}
	return out, svc.addCases(ctx, out.Hosts)
}

// EachCompromised calls visit for every host in a scope that is compromised and not closed. visit must not call the
// Service.
func (svc *Service) EachCompromised(scope string, visit func(site identity.Site, addr netip.Addr, name string)) error {
	return svc.read(func(ix *index) {
		for _, h := range ix.hosts {
			v := &h.verdict
			// Each entry's record holds the findings about one of the host's addresses or names. The address of a
			// relay, such as a proxy, is not that of the compromised host.
			isRelay := h.entries[0].record().BehindRelay
			if v.certainty == Compromised && !v.state.IsClosed() && !isRelay && svc.isVisible(h, triage.Scope(scope)) {
				visit(h.site, h.address(), h.loggedName())
			}
		}
	})
}

// EachOpenVerdict calls visit for every host of this site whose verdict is not closed. visit must not call the Service.
func (svc *Service) EachOpenVerdict(visit func(address netip.Addr, name, certainty string)) error {
	return svc.read(func(ix *index) {
		for _, h := range ix.hosts {
			isRelay := h.entries[0].record().BehindRelay
			if h.site == svc.cfg.Site && !h.verdict.state.IsClosed() && !isRelay {
				visit(h.address(), h.loggedName(), string(h.verdict.certainty))
			}
		}
	})
}

// isOwned reports whether a host's findings lie in the time in which its address was the caller's.
func (svc *Service) isOwned(h *host, owns Owns) bool {
	if owns == nil {
		return true
	}
	address := h.address()
	return h.site == svc.cfg.Site && address.IsValid() && owns(address, h.verdict.first) && owns(address, h.verdict.last)
}

func (f *HostFilter) matches(v *verdict) bool {
	hasKind := func(g ground) bool { return string(g.Threat.Kind) == f.Kind }
	return slices.Contains(f.States, string(v.state)) &&
		(len(f.Certainties) == 0 || slices.Contains(f.Certainties, string(v.certainty))) &&
		(f.Kind == "" || slices.ContainsFunc(v.grounds, hasKind)) &&
		(v.closed.IsZero() || !v.closed.Before(f.From)) &&
		(f.To.IsZero() || v.first.Before(f.To))
}

// rank holds the sort keys of a host, so that sorting need not follow pointers.
type rank struct {
	host *host
	// class combines several sort keys into one number, and the lowest comes first. In order of precedence, it favours
	// hosts that are not closed, more certainly compromised, not yet contained, in a graver role, more severe, and
	// important.
	class int
	last  int64 // time of the latest finding, in Unix nanoseconds
}

func rankOf(h *host, views directories) rank {
	v := &h.verdict
	bit := func(set bool) int {
		if set {
			return 1
		}
		return 0
	}
	// Each step multiplies by the number of values that the next key can have. The level is at most 4.
	class := bit(v.state.IsClosed())
	class = class*len(certainties) + slices.Index(certainties, v.certainty)
	class = class*2 + bit(v.state != Open)
	asset, _ := h.asset(views)
	class = class*len(process.Roles) + h.role(asset).Rank()
	class = class*5 + v.level
	class = class*2 + bit(!asset.IsImportant)
	return rank{host: h, class: class, last: v.last.UnixNano()}
}

func compareRanks(a, b rank) int {
	if order := cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(b.last, a.last)); order != 0 {
		return order
	}
	return cmp.Compare(a.host.id(), b.host.id())
}

// address returns the host's latest address, from the first entry that has one. An entry holds the findings about one
// of the host's addresses or names. The result is invalid if only the host's name is known.
func (h *host) address() netip.Addr {
	for _, e := range h.entries {
		if address := e.record().Address; address.IsValid() {
			return address
		}
	}
	return netip.Addr{}
}

// loggedName returns the host's name as its logs give it, or "" if they give none.
func (h *host) loggedName() (name string) {
	for _, e := range h.entries {
		name = cmp.Or(name, e.record().Name)
	}
	return name
}

// asset returns the host's entry in its site's directory, and whether it has one.
func (h *host) asset(views directories) (Asset, bool) {
	if view := views[h.site]; view != nil {
		return view.FindAsset(h.address())
	}
	return Asset{}, false
}

// setLabels fills in the address, names and unit of a host.
func (svc *Service) setLabels(out *Host, h *host, views directories) {
	first := h.entries[0].record()
	out.HostName = h.loggedName()
	for _, e := range h.entries {
		out.Ambiguity = cmp.Or(out.Ambiguity, e.record().Ambiguity)
		for _, vlan := range e.record().VLANs {
			out.VLANs = appendLimited(out.VLANs, vlan, maxVLANs)
		}
	}
	svc.setOwnLabels(out, h)
	out.Name = cmp.Or(first.Asset, out.HostName) // Asset is the asset name that came with the alerts
	out.publicName = cmp.Or(first.Asset, h.loggedName())
	address := h.address()
	if !address.IsValid() {
		out.publicName = out.Name
		return
	}
	out.Address = address.String()
	if asset, ok := h.asset(views); ok {
		out.Name = cmp.Or(asset.Name, out.Name)
		out.publicName = out.Name
		out.Registered = true
		out.Important = asset.IsImportant
	}
	if view := views[h.site]; view != nil {
		out.Unit = view.FindUnit(address)
	}
}

// describe converts a host that has a verdict to its API form.
func (svc *Service) describe(h *host, views directories) Host {
	v := &h.verdict
	strongest := v.grounds[0]
	asset, _ := h.asset(views)
	isRecent := time.Since(v.lastHappened) < activeWindow
	out := Host{
		ID:          h.id(),
		Site:        h.site,
		BehindRelay: h.entries[0].record().BehindRelay,
		Certainty:   v.certainty,
		State:       v.state,
		Level:       v.level,
		Threats:     threatsOf(v.grounds),
		Evidence:    strongest.describe(),
		Group:       strongest.Groups[len(strongest.Groups)-1].ID,
		Senders:     listSenders(v.grounds, h.addresses()),
		Unverified:  v.unverified,
		Outdated:    v.restsOnOutdated(),
		Role:        h.role(asset),
		First:       v.first,
		Last:        v.last,
		Active:      !v.state.IsClosed() && !v.restsOnChecks() && isRecent && v.lastHappened.After(v.contained),
		Confirmed:   v.confirmed,
		Reopened:    v.reopened,
		Contained:   v.contained,
		Closed:      v.closed,
		Statement:   v.statement,
		Derived:     h.entries[0].reported == nil, // the host's own site has sent no record
	}
	if v.firstHappened.Before(v.first) {
		out.FirstLogged = v.firstHappened
	}
	if v.lastHappened.Before(v.last) {
		out.LastLogged = v.lastHappened
	}
	out.StillIsolated = svc.index.isStillIsolated(h)
	if isolation := svc.index.findIsolation(h); isolation != nil {
		out.Isolation = isolation.Outcome
	}
	out.Threat = out.Threats[0].Name.EN
	out.ThreatZH = out.Threats[0].Name.ZH
	svc.setLabels(&out, h, views)
	return out
}

// threatsOf groups sorted findings by threat. A finding that names no malware family joins a threat of its kind.
func threatsOf(grounds []ground) (list []HostThreat) {
	for _, g := range grounds {
		name := g.Threat.Name()
		i := slices.IndexFunc(list, func(t HostThreat) bool {
			return t.Name == name || t.Kind == g.Threat.Kind && g.Threat.Family.EN == ""
		})
		if i < 0 {
			i = len(list)
			list = append(list, HostThreat{Kind: g.Threat.Kind, Name: name, Strength: g.strength()})
		}
		list[i].First = timeutil.Earlier(list[i].First, g.First)
		list[i].Last = timeutil.Later(list[i].Last, g.Last)
	}
	return list
}

// addCases sets the open incident or ticket of each host. An incident takes precedence.
func (svc *Service) addCases(ctx context.Context, hosts []Host) error {
	if len(hosts) == 0 {
		return nil
	}
	byAddress := map[string][]*Host{}
	byGroup := map[string][]*Host{}
	for i := range hosts {
		if h := &hosts[i]; h.Address != "" {
			byAddress[h.Address] = append(byAddress[h.Address], h)
		} else {
			byGroup[string(h.Group)] = append(byGroup[string(h.Group)], h)
		}
	}
	return svc.cfg.EachOpenCase(ctx, func(row Case) {
		concerned := slices.Clone(byAddress[row.Address])
		for _, group := range row.Groups {
			concerned = append(concerned, byGroup[group]...)
		}
		for _, h := range concerned {
			// The same address may occur at several sites. A case may also belong to a site above the host's. Its alert
			// groups then identify the host's site, because a group's ID begins with a site code.
			isAboutSite := row.Site == h.Site || slices.ContainsFunc(row.Groups, func(group string) bool {
				return strings.HasPrefix(group, h.Site.String()+"-")
			})
			if isAboutSite && h.CaseKind != kindIncident {
				h.Case = row.Number
				h.CaseKind = row.Kind
			}
		}
	})
}

// maxSearchWorkers leaves the other cores of a large machine to detection.
const maxSearchWorkers = 4

// filterByWords returns the hosts that match every word of a search text. It overwrites the slice hosts. views holds
// the asset directory of each site.
func (svc *Service) filterByWords(hosts []*host, views directories, text string) []*host {
	if strings.TrimSpace(text) == "" {
		return hosts
	}
	workers := min(runtime.GOMAXPROCS(0), maxSearchWorkers)
	parts := slices.Collect(slices.Chunk(hosts, len(hosts)/workers+1))
	var running task.Group
	for i := range parts {
		running.Go(func() {
			search := newWordSearch(text)
			parts[i] = slices.DeleteFunc(parts[i], func(h *host) bool { return !svc.containsWords(h, views, search) })
		})
	}
	running.Wait()
	return slices.Concat(parts...)
}

// wordSearch matches the words of a search against one host after another. Its findIn methods remove from missing the
// words that occur in their argument. It reuses its memory, because it may examine 100 000 hosts.
type wordSearch struct {
	words       []string
	missing     []string                   // the words not yet found for the current host
	threatNames map[evidence.Threat]string // in both languages and in lower case
}

func newWordSearch(text string) *wordSearch {
	return &wordSearch{words: strings.Fields(foldText(text)), threatNames: map[evidence.Threat]string{}}
}

// foldText returns a text in lower case and without full-width forms.
func foldText(text string) string { return strings.ToLower(usertext.Fold(text)) }

func (s *wordSearch) findInTexts(texts ...string) {
	for _, text := range texts {
		if text != "" {
			s.findInLowerCase(foldText(text))
		}
	}
}

func (s *wordSearch) findInThreat(threat evidence.Threat) {
	names, ok := s.threatNames[threat]
	if !ok {
		name := threat.Name()
		names = foldText(name.ZH + " " + name.EN)
		s.threatNames[threat] = names
	}
	s.findInLowerCase(names)
}

func (s *wordSearch) findInLowerCase(text string) {
	s.missing = slices.DeleteFunc(s.missing, func(word string) bool { return strings.Contains(text, word) })
}

// containsWords reports whether every word of the search occurs in the host's labels (its address, names and owning
// organisation), or in the findings (grounds) for which the host is considered compromised or suspect.
func (svc *Service) containsWords(h *host, views directories, search *wordSearch) bool {
	search.missing = append(search.missing[:0], search.words...)
	for _, g := range h.verdict.grounds {
		search.findInThreat(g.Threat)
		search.findInTexts(g.Peer, g.Account)
		for i := range g.Senders {
			search.findInTexts(g.Senders[i].Sender)
		}
	}
	// Search the labels last, because they require look-ups in the directory.
	if len(search.missing) > 0 {
		var labels Host
		svc.setLabels(&labels, h, views)
		search.findInTexts(labels.Address, labels.Name, labels.HostName, labels.Unit, labels.User)
		search.findInTexts(labels.FormerNames...)
	}
	return len(search.missing) == 0
}
