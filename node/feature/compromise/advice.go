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
	"fengsui/node/infra/beijing"
	"fengsui/node/soc/triage"
)

// maxNamedInAdvice limits the addresses or accounts that a host's next steps name.
const maxNamedInAdvice = 3

// NextAct is one recommended action for a host that is, or may be, compromised.
type NextAct struct {
	Action string `json:"action" enum:"verify,isolate,block,remove,passwords,patch,check_others"`
	Text   Text   `json:"text"`
	Note   Text   `json:"note,omitzero"`
	Done   bool   `json:"done,omitempty"`
	// Isolating and blocking are carried out as triage decisions on an alert group. Address and Group are the arguments
	// for that decision.
	Address string    `json:"address,omitempty" doc:"isolate, block: which address"`
	Group   triage.ID `json:"group,omitempty" doc:"isolate, block: an alert group that has this address"`
}

// label names a host that takes part in a step of a timeline, as an attacker or a victim.
func (p *StoryParty) label() string { return cmp.Or(p.Address, p.Name) }

// entryStep returns the step of the host's timeline by which the attacker came in, or nil if none is known.
//
// A candidate is an attack by another host, at an entry stage, that began at most a second after the host's first
// finding. Self marks the party that is this host. The first candidate that is evidence of compromise (Proves) wins.
// Failing that, the last candidate that probably succeeded is returned as a guess; its Proves is evidence.None.
func (s *HostStory) entryStep() (entry *StoryStep) {
	entryStages := []correlate.Stage{correlate.Access, correlate.Execution, correlate.Movement}
	for i := range s.Steps {
		step := &s.Steps[i]
		isFromOther := step.Attacker != nil && !step.Attacker.Self
		cameFirst := step.First.Sub(s.Host.First) <= time.Second
		if !isFromOther || !cameFirst || !slices.Contains(entryStages, step.Stage) {
			continue
		}
		if step.Proves != evidence.None {
			return step
		}
		if step.Outcome == alert.OutcomeSucceeded {
			entry = step
		}
	}
	return entry
}

// insideTargets returns the site's other hosts that the host has attacked.
func (s *HostStory) insideTargets() (list []string) {
	for _, step := range s.Steps {
		if step.Attacker == nil || !step.Attacker.Self || step.Stage == correlate.Reconnaissance || step.Stage == "" {
			continue
		}
		for _, victim := range step.Victims {
			if victim.Site != "" && !victim.Self { // only a site's own hosts have a Site
				list = appendNew(list, victim.label())
			}
		}
	}
	return list
}

// summarize writes the opening sentences of a host's page. s holds the verdict on the host and its timeline of alerts.
func summarize(s *HostStory) Text {
	h := &s.Host
	// Threats is never empty, and begins with the threat that has the strongest evidence.
	found := h.Threats[0].First
	zh := beijing.Format(found, "1 月 2 日 15:04") + " "
	en := beijing.Format(found, "On 2 January at 15:04") + ", "
	if entry := s.entryStep(); entry != nil && entry.Proves != evidence.None {
		zh = beijing.Format(entry.First, "1 月 2 日 15:04") + " 遭 " + entry.Attacker.label() + " 攻击（" + entry.Title.ZH + "），"
		en = beijing.Format(entry.First, "On 2 January at 15:04") + ", " + entry.Attacker.label() + " attacked it (" +
			entry.Title.EN + "), and "
	}
	if h.Threats[0].Strength == evidence.Conclusive {
		zh += "发现：" + h.ThreatZH + "。"
		en += "the host showed proof of: " + h.Threat + "."
	} else {
		zh += "出现可疑迹象：" + h.ThreatZH + "。"
		en += "the host showed signs of: " + h.Threat + "."
	}
	if n := len(s.insideTargets()); n > 0 {
		zh += fmt.Sprintf("本机已攻击内网 %d 台主机。", n)
		en += fmt.Sprintf(" Inside hosts that it has attacked: %d.", n)
	}
	switch {
	case h.Reopened:
		zh += "清除后再次出现。"
		en += " The activity has returned after the host was cleaned."
	// h.Last is the time of the latest finding, and h.Contained is the time when the host was first contained.
	case h.State == Contained && h.Last.After(h.Contained):
		zh += "隔离后仍有活动，请检查隔离是否生效。"
		en += " It was active after it was contained: check that it is really cut off."
	case h.Active: // it had a finding in the last 15 minutes
		zh += "目前仍在活动。"
		en += " It is still active."
	}
	warning := h.warnOfForgery()
	return Text{ZH: zh + warning.ZH, EN: en + warning.EN}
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
		return append(list, planBlocks(groups)...)
	}
	switch {
	case h.Unverified:
		list = append(list, NextAct{Action: "verify", Text: Text{
			ZH: "先在主机上核对这些日志是否属实，并查明发送方是谁",
			EN: "First check on the host that it has written these logs, and find out who the sender is",
		}})
	// Certainty rises from Suspect through HighlySuspect to Compromised.
	case h.Certainty != Compromised:
		list = append(list, NextAct{Action: "verify", Text: Text{
			ZH: "向使用人核实，并在主机上查明产生这些行为的进程",
			EN: "Ask its user, and find the process on the host that causes this",
		}})
	}
	if h.Certainty != Suspect {
		list = append(list, planIsolation(h, groups))
	}
	list = append(list, planBlocks(groups)...)
	if h.Certainty == Compromised {
		list = append(list, NextAct{Action: "remove", Text: removalAdvice(h.Threats[0].Kind)})
		list = append(list, planPasswords(s))
	}
	if entry := s.entryStep(); entry != nil {
		list = append(list, planPatch(entry))
	}
	if targets := s.insideTargets(); len(targets) > 0 {
		named := joinFirst(targets)
		list = append(list, NextAct{Action: "check_others", Text: Text{
			ZH: "排查被本机攻击的主机：" + named.ZH,
			EN: "Check the hosts that it has attacked: " + named.EN,
		}})
	}
	return list
}

func planPatch(entry *StoryStep) NextAct {
	text := Text{ZH: "封堵入侵途径：", EN: "Close the way in: "}
	if entry.Proves == evidence.None {
		text = Text{ZH: "查明是否由此入侵：", EN: "Find out whether this was the way in: "}
	}
	return NextAct{Action: "patch", Text: Text{ZH: text.ZH + entry.Title.ZH, EN: text.EN + entry.Title.EN}}
}

func planIsolation(h *Host, groups []storyGroup) NextAct {
	next := NextAct{
		Action: "isolate",
		Text:   Text{ZH: "隔离本机", EN: "Cut the host off the network"},
		Done:   h.State == Contained,
	}
	if h.Important {
		next.Note = Text{ZH: "本机是重要资产，隔离会中断业务，请先通知所属单位", EN: "It is an important asset: tell its unit first"}
	}
	for _, g := range groups {
		if h.Address != "" && (g.Source == h.Address || g.Target == h.Address) {
			next.Address = h.Address
			next.Group = g.ID
		}
	}
	return next
}

// planBlocks returns a block action for each outside attacker of the host, up to maxNamedInAdvice. An attack counts if
// it is evidence of compromise or probably succeeded. compareTelling puts the strongest evidence first.
func planBlocks(groups []storyGroup) (list []NextAct) {
	for _, g := range slices.SortedFunc(slices.Values(groups), compareTelling) {
		worked := g.proves != evidence.None || g.Outcome == alert.OutcomeSucceeded
		if !worked || !g.victimIsSelf || !hasOutsideAttacker(g.Group) {
			continue
		}
		i := slices.IndexFunc(list, func(next NextAct) bool { return next.Address == g.Attacker })
		if i < 0 && len(list) == maxNamedInAdvice {
			continue
		}
		if i < 0 {
			i = len(list)
			list = append(list, NextAct{
				Action:  "block",
				Text:    Text{ZH: "封禁 " + g.Attacker, EN: "Block " + g.Attacker},
				Address: g.Attacker,
				Group:   g.ID,
			})
		}
		list[i].Done = list[i].Done || g.status.BlockedAddress == g.Attacker
	}
	return list
}

func planPasswords(s *HostStory) NextAct {
	text := Text{ZH: "修改在本机上使用或保存过的口令", EN: "Change the passwords that were used or stored on it"}
	if len(s.Accounts) > 0 {
		named := joinFirst(s.Accounts)
		text = Text{ZH: text.ZH + "，首先是 " + named.ZH, EN: text.EN + ", beginning with " + named.EN}
	}
	return NextAct{Action: "passwords", Text: text}
}

// joinFirst joins the first maxNamedInAdvice items, and adds a count if there are more.
func joinFirst(items []string) Text {
	first := items[:min(len(items), maxNamedInAdvice)]
	text := Text{ZH: strings.Join(first, "、"), EN: strings.Join(first, ", ")}
	if more := len(items) - len(first); more > 0 {
		return Text{ZH: fmt.Sprintf("%s 等 %d 个", text.ZH, len(items)), EN: fmt.Sprintf("%s and %d more", text.EN, more)}
	}
	return text
}

func removalAdvice(kind evidence.Kind) Text {
	switch kind {
	case evidence.WebShell:
		return Text{
			ZH: "留存后门文件和访问日志，清除后门，再重启中间件以清除内存马",
			EN: "Keep the web shell and the access log, remove the shell, and restart the server to clear one in memory",
		}
	case evidence.Mining:
		return Text{
			ZH: "结束挖矿进程，并清除使其重启的计划任务和服务",
			EN: "Stop the miner, and remove the scheduled tasks and services that restart it",
		}
	case evidence.Ransomware:
		return Text{
			ZH: "不要关机或重启；留存内存和勒索信，确认备份完好后再恢复",
			EN: "Do not switch it off. Keep its memory and the ransom note, and restore from a backup that you have checked",
		}
	case evidence.Worm:
		return Text{
			ZH: "重装系统并安装补丁后再接入网络，同时限制内网的 445 端口",
			EN: "Reinstall and patch it before it returns, and restrict port 445 inside the network",
		}
	case evidence.Exploit, evidence.ReverseShell, evidence.CredentialTheft:
		return Text{
			ZH: "留存日志和内存，排查新增的文件、账号和计划任务",
			EN: "Keep its logs and memory, and look for new files, accounts and scheduled tasks",
		}
	}
	return Text{ZH: "留存内存和恶意样本，再重装系统", EN: "Keep its memory and the malware, then reinstall it"}
}
