package compromise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/process"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/triage"
)

// maxNamedInAdvice limits the addresses or accounts that a host's next steps name.
const maxNamedInAdvice = 3

const dnsPort = 53

// NextAct is one recommended action for a host that is, or may be, compromised.
type NextAct struct {
	Action  string    `json:"action" enum:"verify,isolate,block,remove,passwords,patch,check_others,release"`
	Text    Text      `json:"text"`
	Note    Text      `json:"note,omitzero"`
	Done    bool      `json:"done,omitempty"`
	Address string    `json:"address,omitempty" doc:"isolate, block: which address"`
	Group   triage.ID `json:"group,omitempty" doc:"isolate, block: an alert group that has this address"`

	Block blockstate.Outcome `json:"block,omitzero" doc:"block: its state at all sites, if one is wanted at the host's"`
}

// Label names a host that takes part in a step of a timeline, as an attacker or a victim.
func (p *StoryParty) Label() string {
	host := cmp.Or(p.Address, p.Name)
	site := lead.FormatSite(p.Site, p.SiteName)
	if p.OtherSite && host != "" {
		return fmt.Sprintf("%s (%s)", host, site)
	}
	return cmp.Or(host, site)
}

// listInsideTargets returns the sites' other hosts that the host has attacked. It reads the groups, because a timeline
// lists only a few victims of each step.
func (svc *Service) listInsideTargets(groups []storyGroup) (list []string) {
	isListed := map[string]bool{}
	for _, g := range groups {
		if !g.attackerIsSelf || g.victimIsSelf || g.Stage == correlate.Reconnaissance || g.Stage == "" {
			continue
		}
		s := svc.sightingOf(g)
		victim := svc.victimParty(&s)
		label := victim.Label()
		if victim.Site != "" && !isListed[s.victim] && !isListed[label] { // only a site's own hosts have a Site
			isListed[s.victim] = true
			isListed[label] = true
			list = append(list, label)
		}
	}
	return list
}

// listNextHosts also has the hosts that the intruder's programs have reached without raising an alert.
func (s *HostStory) listNextHosts() []string {
	list := slices.Clone(s.targets)
	for _, f := range fact.Select(s.Facts, fact.NextHost) {
		// The label of another site's host has the site after the address.
		if !slices.ContainsFunc(list, func(label string) bool { return strings.HasPrefix(label+" ", f.Value+" ") }) {
			list = append(list, f.Value)
		}
	}
	return list
}

// joinNextHosts names the first of listNextHosts, and counts the others.
func (s *HostStory) joinNextHosts() Text {
	all := s.listNextHosts()
	return joinFirst(all, s.lacksGroups || s.FactsPartial && len(all) > len(s.targets))
}

// attacksInside reports whether the subject of the timeline attacks another host of a site in this step.
func (step *StoryStep) attacksInside() bool {
	if step.Attacker == nil || !step.Attacker.Self || step.Stage == correlate.Reconnaissance || step.Stage == "" {
		return false
	}
	return slices.ContainsFunc(step.Victims, func(victim StoryParty) bool { return victim.Site != "" && !victim.Self })
}

// formatStoryTime returns the opening words of a sentence about a time. It names the year unless that is the present one.
func formatStoryTime(at time.Time) Text {
	if beijing.Format(at, "2006") != beijing.Format(time.Now(), "2006") {
		return Text{ZH: beijing.Format(at, "2006 年 1 月 2 日 15:04"), EN: beijing.Format(at, "On 2 January 2006 at 15:04")}
	}
	return Text{ZH: beijing.Format(at, "1 月 2 日 15:04"), EN: beijing.Format(at, "On 2 January at 15:04")}
}

// summarize writes the opening sentences of a host's page. s holds the verdict on the host and its timeline of alerts.
func summarize(s *HostStory) Text {
	h := &s.Host
	// Threats is never empty, and begins with the threat that has the strongest evidence.
	found := formatStoryTime(cmp.Or(h.FirstLogged, h.Threats[0].First))
	zh := found.ZH + " "
	en := found.EN + ", "
	if entry := s.entry; entry != nil && entry.Proves != evidence.None {
		attacked := formatStoryTime(entry.First)
		zh = attacked.ZH + " 遭 " + entry.Attacker.Label() + " 攻击（" + entry.Title.ZH + "），"
		en = attacked.EN + ", " + entry.Attacker.Label() + " attacked it (" + entry.Title.EN + "), and "
	}
	if h.Threats[0].Strength == evidence.Conclusive {
		zh += "发现：" + h.ThreatZH + "。"
		en += "the host showed proof of: " + h.Threat + "."
	} else {
		zh += "出现可疑迹象：" + h.ThreatZH + "。"
		en += "the host showed signs of: " + h.Threat + "."
	}
	if len(s.targets) > 0 {
		count := formatCount(len(s.targets), s.lacksGroups)
		zh += "本机已攻击内网" + count.ZH + " 台主机。"
		en += " Inside hosts that it has attacked: " + count.EN + "."
	}
	switch {
	case h.Reopened:
		zh += "清除后再次出现。"
		en += " The activity has returned after the host was cleaned."
	// h.Last is the time of the latest finding, and h.Contained is the time when the host was first contained.
	case h.State == Contained && cmp.Or(h.LastLogged, h.Last).After(h.Contained):
		zh += "隔离后仍有活动，请检查隔离是否生效。"
		en += " It was active after it was contained: check that it is really cut off."
	case h.Active: // it had a finding in the last 15 minutes
		zh += "目前仍在活动。"
		en += " It is still active."
	case !h.LastLogged.IsZero() && !h.FirstLogged.IsZero():
		zh += "以上来自事后读取的旧日志，主机现状不明。"
		en += " This comes from old logs that were read later. The host's present state is not known."
	}
	forgery := h.warnOfForgery()
	correction := h.warnOfCorrection()
	ambiguity := h.warnOfAmbiguity()
	return Text{ZH: zh + forgery.ZH + correction.ZH + ambiguity.ZH, EN: en + forgery.EN + correction.EN + ambiguity.EN}
}

// planNextActs lists what to do about a host. groups are the alert groups in its timeline.
func planNextActs(s *HostStory, groups []storyGroup) []NextAct {
	h := &s.Host
	list := []NextAct{}
	if h.State.IsClosed() {
		return list
	}
	// The address is that of a relay, such as a proxy, and the affected host behind it is unknown.
	if h.BehindRelay {
		list = append(list, NextAct{Action: "verify", Text: Text{
			ZH: "在 " + h.Address + " 的日志中查出发起这些请求的主机",
			EN: "Look in the log of " + h.Address + " for the host that made these requests",
		}})
		return append(list, planBlocks(s, groups)...)
	}
	isDestructive := slices.ContainsFunc(groups, storyGroup.isDestructive)
	switch {
	case h.Unverified:
		list = append(list, NextAct{Action: "verify", Text: Text{
			ZH: "先在主机上核对这些日志是否属实，并查明发送方是谁",
			EN: "First check on the host that it has written these logs, and find out who the sender is",
		}})
	case h.Outdated:
		list = append(list, NextAct{Action: "verify", Text: Text{
			ZH: "先打开告警，核对其中的命令或攻击是否真的执行了",
			EN: "First open the alerts, and check that their command or attack has really run",
		}})
	// Certainty rises from Suspect through HighlySuspect to Compromised. Ransomware leaves no time for questions.
	case h.Certainty != Compromised && !isDestructive:
		list = append(list, NextAct{Action: "verify", Text: adviceFor(h.Role).verify})
	}
	// What the whole domain has lost comes before a controller's own state. Any other host is cut off first.
	remedies := planRemedies(h, groups)
	if h.Role == process.DomainController {
		list = append(list, remedies...)
		remedies = nil
	}
	if h.Certainty != Suspect || isDestructive {
		list = append(list, withoutAmbiguousAddress(planIsolation(h, groups), h))
	}
	list = slices.Concat(list, remedies, planBlocks(s, groups))
	if h.Certainty == Compromised || isDestructive {
		list = append(list, NextAct{Action: "remove", Text: findRemoval(h), Note: describeRemains(s, groups)})
	}
	if h.Certainty == Compromised {
		list = append(list, planPasswords(s, groups))
	}
	hasPatch := slices.ContainsFunc(list, func(next NextAct) bool { return next.Action == "patch" })
	if entry := s.entry; entry != nil && !hasPatch {
		list = append(list, planPatch(s, entry))
	}
	if documents := fact.Select(s.Facts, fact.Document); len(documents) > 0 && h.Certainty != Suspect {
		text := Text{ZH: "查明该文档的来源，以及还有谁收到", EN: "Find out where the document came from, and who else has received it"}
		list = append(list, NextAct{Action: "check_others", Text: withValue(text, documents)})
	}
	if named := s.joinNextHosts(); named != (Text{}) {
		list = append(list, NextAct{Action: "check_others", Text: Text{
			ZH: "排查被本机攻击的主机：" + named.ZH,
			EN: "Check the hosts that it has attacked: " + named.EN,
		}})
	}
	return list
}

// describeRemains names what the intruder has left on the host.
func describeRemains(s *HostStory, groups []storyGroup) Text {
	remains := listFootholds(s, groups)
	for _, file := range fact.Select(s.Facts, fact.File) {
		remains = appendNew(remains, file)
	}
	if len(remains) == 0 {
		return Text{}
	}
	for i := range remains {
		remains[i].Detail = ""
	}
	named := s.describeFacts(remains)
	return Text{ZH: "涉及" + named.ZH, EN: "Look for the " + named.EN}
}

func planPatch(s *HostStory, entry *StoryStep) NextAct {
	text := Text{ZH: "封堵入侵途径：", EN: "Close the way in: "}
	if entry.Proves == evidence.None {
		text = Text{ZH: "查明是否由此入侵：", EN: "Find out whether this was the way in: "}
	}
	if page, ok := s.findEntryPage(entry); ok {
		place := page.Describe()
		return NextAct{Action: "patch", Text: Text{ZH: text.ZH + place.ZH, EN: text.EN + place.EN}, Note: entry.Title}
	}
	return NextAct{Action: "patch", Text: Text{ZH: text.ZH + entry.Title.ZH, EN: text.EN + entry.Title.EN}}
}

func planIsolation(h *Host, groups []storyGroup) NextAct {
	advice := adviceFor(h.Role)
	next := NextAct{Action: "isolate", Text: advice.isolate, Note: advice.outage, Done: h.State == Contained}
	next.Address = h.Address
	if h.Important && next.Note == (Text{}) {
		next.Note = Text{ZH: "本机是重要资产，隔离会中断业务，请先通知所属单位", EN: "It is an important asset: tell its unit first"}
	}
	for _, g := range groups {
		if h.Address != "" && (g.Source == h.Address || g.Target == h.Address) {
			next.Group = g.ID
		}
	}
	return next
}

// planBlocks returns a block action for each outside attacker of the host, up to maxNamedInAdvice. An attack counts if
// it is evidence of compromise or probably succeeded. The attacker of the way in comes first, and then the strongest evidence.
func planBlocks(s *HostStory, groups []storyGroup) (list []NextAct) {
	var firstAttacker string
	if entry := s.entry; entry != nil {
		firstAttacker = entry.Attacker.Address
	}
	ordered := slices.SortedFunc(slices.Values(groups), func(a, b storyGroup) int {
		return cmp.Or(compareTrueFirst(a.Attacker == firstAttacker, b.Attacker == firstAttacker), compareTelling(a, b))
	})
	for _, g := range ordered {
		worked := g.proves != evidence.None || g.Outcome == alert.OutcomeSucceeded
		if !worked || !g.victimIsSelf || !g.HasOutsidePeer() || s.callsOrdinaryServer(g) {
			continue
		}
		// The source of a session is not among the group's addresses, so it cannot be blocked through the group.
		through := g.ID
		if g.Attacker != g.Source && g.Attacker != g.Target {
			through = ""
		}
		i := slices.IndexFunc(list, func(next NextAct) bool { return next.Address == g.Attacker })
		if i < 0 && len(list) == maxNamedInAdvice {
			list[len(list)-1].Note = Text{ZH: "还有其他攻击者，见时间线", EN: "The timeline has further attackers"}
			continue
		}
		if i < 0 {
			i = len(list)
			list = append(list, NextAct{
				Action:  "block",
				Text:    Text{ZH: "封禁 " + g.Attacker, EN: "Block " + g.Attacker},
				Address: g.Attacker,
			})
		}
		list[i].Group = cmp.Or(list[i].Group, through)
		list[i].Done = list[i].Done || g.blockedAddress == g.Attacker
	}
	return append(list, planServerBlocks(s, groups)...)
}

// callsOrdinaryServer reports whether a group only shows that the intruder's program uses a resolver or a common server.
func (s *HostStory) callsOrdinaryServer(g storyGroup) bool {
	isCommon := slices.ContainsFunc(s.Facts, func(f fact.Fact) bool { return f.IsCommon && f.Value == g.Attacker })
	return g.Detector == alert.Sigma && g.Attacker == g.Target && (isCommon || g.Port == dnsPort)
}

// planServerBlocks returns a block action for the first outside servers that only the host's events show.
func planServerBlocks(s *HostStory, groups []storyGroup) (list []NextAct) {
	for _, f := range s.listCalledServers() {
		isInAlert := slices.ContainsFunc(groups, func(g storyGroup) bool { return g.isEvidence() && g.Attacker == f.Value })
		if f.IsBlockable() && !isInAlert && len(list) < maxNamedInAdvice {
			text := Text{ZH: "封禁 " + f.Value, EN: "Block " + f.Value}
			list = append(list, NextAct{Action: "block", Text: text, Note: Text(f.Describe()), Address: f.Value})
		}
	}
	return list
}

func planPasswords(s *HostStory, groups []storyGroup) NextAct {
	text := Text{ZH: "修改在本机上使用或保存过的口令", EN: "Change the passwords that were used or stored on it"}
	accounts, _ := listUsedAccounts(groups)
	accounts = slices.DeleteFunc(accounts, func(account string) bool { return !hostmap.HasPassword(account) })
	if len(accounts) > 0 {
		named := joinFirst(accounts, s.lacksGroups && len(accounts) > maxNamedInAdvice)
		text = Text{ZH: text.ZH + "，首先是 " + named.ZH, EN: text.EN + ", beginning with " + named.EN}
	}
	return NextAct{Action: "passwords", Text: text}
}

// formatCount returns a number, or "at least" that number. The Chinese follows other Chinese without a space.
func formatCount(n int, isLowerBound bool) Text {
	if isLowerBound {
		return Text{ZH: fmt.Sprintf("至少 %d", n), EN: fmt.Sprintf("at least %d", n)}
	}
	return Text{ZH: fmt.Sprintf(" %d", n), EN: fmt.Sprint(n)}
}

// joinFirst joins the first maxNamedInAdvice items, and adds a count if there are more. isPartial says that the items
// may not be all.
func joinFirst(items []string, isPartial bool) Text {
	first := items[:min(len(items), maxNamedInAdvice)]
	text := Text{ZH: strings.Join(first, "、"), EN: strings.Join(first, ", ")}
	switch more := len(items) - len(first); {
	case more > 0:
		return Text{
			ZH: text.ZH + " 等" + formatCount(len(items), isPartial).ZH + " 个",
			EN: text.EN + " and " + formatCount(more, isPartial).EN + " more",
		}
	case isPartial && len(items) > 0:
		return Text{ZH: "至少有 " + text.ZH, EN: text.EN + " at least"}
	}
	return text
}
