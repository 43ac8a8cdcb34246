package worklist

import (
	"cmp"
	"slices"
	"strconv"

	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/process"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/triage"
)

var nothingDone = Text{ZH: "尚未处置", EN: "nothing done yet"}

func (s *State) listHosts() (items []WorkItem) {
	for i := range s.Hosts {
		h := &s.Hosts[i]
		item := WorkItem{
			Kind: KindHost, ID: string(h.ID), Certainty: h.Certainty, Since: h.First,
			Title:  Text(h.Label()),
			Detail: joinParts(Text{ZH: h.ThreatZH, EN: h.Threat}, s.nameOtherSite(h.Site), quote(h.Unit)),
			Done:   describeHandling(h),
			rank:   rankSuspect,
		}
		item.Action, item.Next = chooseHostStep(h)
		if h.Isolation.State != "" {
			item.Orders = []WorkOrder{{Action: blockstate.Isolate, Outcome: h.Isolation}}
		}
		if h.State == compromise.Open && (h.Certainty == compromise.Compromised || hasRansomware(h)) {
			item.rank = rankCompromised
			item.IsUrgent = true
		}
		items = append(items, item)
	}
	return items
}

func (s *State) nameOtherSite(site identity.Site) Text {
	if site == s.Site {
		return Text{}
	}
	return s.nameSite(site)
}

func hasRansomware(h *compromise.Host) bool {
	return slices.ContainsFunc(h.Threats, func(t compromise.HostThreat) bool { return t.Kind == evidence.Ransomware })
}

func describeHandling(h *compromise.Host) Text {
	var parts []Text
	if h.Reopened {
		parts = append(parts, Text{ZH: "清除后再次出现", EN: "back after it was cleaned"})
	}
	if h.State == compromise.Contained && h.Isolation.State == "" {
		parts = append(parts, Text{ZH: "已登记为隔离", EN: "stated to be contained"})
	}
	switch cases.Kind(h.CaseKind) {
	case cases.KindIncident:
		parts = append(parts, Text{ZH: "已建立事件", EN: "in an incident"})
	case cases.KindTicket:
		parts = append(parts, Text{ZH: "已派单", EN: "in a ticket"})
	}
	if parts == nil && h.Isolation.State == "" {
		return nothingDone
	}
	return joinParts(parts...)
}

func chooseHostStep(h *compromise.Host) (action string, next Text) {
	isDoubtful := h.Certainty != compromise.Compromised || h.BehindRelay || h.Outdated
	isVital := h.Role == process.DomainController || h.Role == process.Gateway || h.Role == process.DNSServer
	switch {
	case h.State == compromise.Contained:
		return "clean", Text{ZH: "清除恶意程序，再标记为已清除", EN: "remove the malware, then mark it as cleaned"}
	case h.Isolation.State != "":
		return "", Text{ZH: "确认主机已真正断网", EN: "make sure that the host is really cut off"}
	case isDoubtful:
		return "verify", Text{ZH: "核实是否失陷", EN: "verify whether it is compromised"}
	case isVital:
		return "", Text{ZH: "先看隔离会影响哪些业务", EN: "first see what isolating it would stop"}
	case !canBeIsolated(h):
		return "", Text{ZH: "找到这台主机并断网", EN: "find the host and disconnect it"}
	}
	return "isolate", Text{ZH: "隔离主机", EN: "isolate the host"}
}

// canBeIsolated reports whether an address or a name means this host alone.
func canBeIsolated(h *compromise.Host) bool {
	if h.Ambiguity == hostmap.SharedAddress {
		return false
	}
	hasOwnAddress := h.Address != "" && h.Ambiguity != hostmap.ReassignedAddress
	return hasOwnAddress || h.HostName != "" && h.Ambiguity != hostmap.SharedName
}

// Undo is a false verdict from which this site has derived orders, indicators or cases that are still in force.
type Undo struct {
	Host  compromise.Host
	Items int
}

func (s *State) listUndos() (items []WorkItem) {
	for i := range s.Undos {
		h := &s.Undos[i].Host
		items = append(items, WorkItem{
			Kind: KindUndo, ID: string(h.ID), Since: h.Closed, Action: "undo",
			Title:  formatText("已判为误报：%s", "%s is a false positive", Text(h.Label())),
			Detail: joinParts(s.nameOtherSite(h.Site), quote(h.Unit)),
			Done:   formatText("仍有 %d 项处置有效", "measures still in force: %d", s.Undos[i].Items),
			Next:   Text{ZH: "撤销相关处置", EN: "undo what was derived from the verdict"},
			rank:   rankCase,
		})
	}
	return items
}

// StrayIsolation is an isolation whose site lists no such host, so that no host's page leads to it.
type StrayIsolation struct {
	blockstate.Effect
	// Owner is the other site that claims the address, if there is one.
	Owner identity.Site
}

func (s *State) listIsolations() (items []WorkItem) {
	for i := range s.Isolations {
		e := &s.Isolations[i]
		item := WorkItem{
			Kind: KindIsolation, ID: e.Target, Since: e.Since,
			Title:  formatText("%s 的隔离尚未解除", "The isolation of %s has not been lifted", e.Target),
			Orders: []WorkOrder{{Action: blockstate.Isolate, Outcome: e.Outcome}},
			Next:   Text{ZH: "不再需要时解除隔离", EN: "lift it if it is no longer needed"},
			rank:   rankCase,
		}
		reason := Text{ZH: "该主机不在本级的失陷主机中", EN: "its site does not list the host as compromised"}
		switch {
		case e.Owner != "":
			reason = formatText("该主机属于%s", "the host belongs to %s", s.nameSite(e.Owner))
		case len(e.By) == 0:
			reason = Text{ZH: "没有人员下达过这条指令", EN: "no person is known to have ordered it"}
		default:
			item.rank = rankLater
		}
		item.Detail = joinParts(s.nameOtherSite(e.Site), reason)
		items = append(items, item)
	}
	return items
}

func (s *State) listIntrusions() (items []WorkItem) {
	for i := range s.Intrusions {
		c := &s.Intrusions[i]
		if c.IsFamilyOnly {
			continue
		}
		item := WorkItem{
			Kind: KindIntrusion, ID: string(c.ID), IsUrgent: true, Since: c.First, Action: "respond",
			Title:  Text(c.Title()),
			Detail: s.describeExtent(c),
			Next:   Text{ZH: "跟踪各站点的处置", EN: "follow the work of each site"},
			rank:   rankIntrusion,
		}
		if incident := s.findIncident(c); incident != nil {
			item.Done = joinParts(Text{ZH: "已建立事件", EN: "in an incident"}, s.describeTickets(incident.Number))
		} else {
			item.Next = Text{ZH: "建立事件并派单", EN: "open an incident, with tickets"}
		}
		for _, address := range c.Controllers {
			outcome := s.FindBlock(address)
			if outcome.State == "" {
				item.Next = Text{ZH: "全网封禁控制端", EN: "block its servers everywhere"}
			} else if len(item.Orders) < maxNamed {
				item.Orders = append(item.Orders, WorkOrder{Action: blockstate.Block, Target: address, Outcome: outcome})
			}
		}
		if item.Orders == nil {
			item.Done = cmp.Or(item.Done, nothingDone)
		}
		items = append(items, item)
	}
	return items
}

func (s *State) describeExtent(c *compromise.Campaign) Text {
	size := formatText("%d 个站点、%d 台主机", "%d sites, %d hosts", len(c.Sites), c.Hosts)
	if c.AtLeast {
		size = formatText("%d 个站点、至少 %d 台主机", "%d sites, at least %d hosts", len(c.Sites), c.Hosts)
	}
	extent := joinParts(size, s.nameSites(c.Sites))
	unsearched := slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Pending, c.Unsearched))))
	if len(unsearched) == 0 {
		return extent
	}
	return joinParts(extent, formatText("%d 个站点未回查", "sites not searched: %d", len(unsearched)))
}

// findIncident returns this site's open incident about an intrusion, or nil.
func (s *State) findIncident(c *compromise.Campaign) *cases.Row {
	isRoot := func(h cases.CampaignHost) bool { return h.ID == string(c.ID) }
	for i := range s.Cases {
		if r := &s.Cases[i]; r.Kind == cases.KindIncident && r.Site == s.Site && slices.ContainsFunc(r.CampaignHosts, isRoot) {
			return r
		}
	}
	return nil
}

// listAlerts returns an item for the critical alert groups that nobody has taken, and one for the high ones.
func (s *State) listAlerts() (items []WorkItem) {
	levels := []struct {
		level int
		name  Text
		rank  rank
	}{
		{1, Text{ZH: "危急告警", EN: "Critical alert groups"}, rankSuspect},
		{2, Text{ZH: "高危告警", EN: "High-severity alert groups"}, rankRoutine},
	}
	for _, l := range levels {
		untaken := slices.DeleteFunc(slices.Clone(s.Alerts), func(u triage.Untaken) bool { return u.Level != l.level })
		if len(untaken) == 0 {
			continue
		}
		slices.SortStableFunc(untaken, func(a, b triage.Untaken) int { return b.Count - a.Count })
		item := WorkItem{
			Kind: KindAlerts, ID: strconv.Itoa(l.level), IsUrgent: l.level == 1, Since: untaken[0].Oldest,
			Done: Text{ZH: "无人认领", EN: "nobody has taken them"},
			Next: Text{ZH: "认领并研判", EN: "take and judge them"},
			rank: l.rank,
		}
		count := 0
		var sites []identity.Site
		for _, u := range untaken {
			count += u.Count
			sites = append(sites, u.Site)
			if u.Oldest.Before(item.Since) {
				item.Since = u.Oldest
			}
		}
		item.Title = formatText("%s %d 组", "%s: %d", l.name, count)
		if !slices.Equal(sites, []identity.Site{s.Site}) {
			item.Detail = s.nameSites(sites)
		}
		items = append(items, item)
	}
	return items
}
