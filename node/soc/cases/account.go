package cases

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/evidence"
)

// Limits of an account of events, which must fit into one field of a form.
const (
	maxHostsInAccount     = 10
	maxActivitiesOfHost   = 3
	maxAttackersInAccount = 3
	maxQuotedLength       = 80 // characters of an alert's title, or of a step that a person has entered
)

const accountTimeLayout = "1 月 2 日 15:04"

// narrate returns the account of events for a form: what happened to each host, in whole Chinese sentences. The steps
// that people have entered follow those from alerts.
func (c *caseState) narrate() string {
	assets := c.affectedAssets()
	hopsByHost := map[int][]Hop{} // by the index in assets, which is -1 for no host
	var hosts []int
	var entered []Hop
	for _, hop := range c.attackPath() {
		if hop.Group == "" {
			entered = append(entered, hop)
			continue
		}
		host := findAsset(assets, affectedAddress(c.directory, c.Site, hop))
		if hopsByHost[host] == nil {
			hosts = append(hosts, host)
		}
		hopsByHost[host] = append(hopsByHost[host], hop)
	}
	var text strings.Builder
	for _, host := range hosts[:min(len(hosts), maxHostsInAccount)] {
		text.WriteString(c.narrateHost(assets, host, hopsByHost[host]))
	}
	if more := len(hosts) - maxHostsInAccount; more > 0 {
		fmt.Fprintf(&text, "另有 %d 台主机也出现了相关告警。", more)
	}
	text.WriteString(c.listSteps(assets, entered))
	return fmt.Sprintf("%.*s", fieldMax, text.String())
}

// narrateHost says what happened to one host, who did it, and how that is known. hops has the earliest first.
func (c *caseState) narrateHost(assets []AffectedAsset, host int, hops []Hop) string {
	subject := "监测对象"
	if host >= 0 {
		subject = assets[host].Label().ZH
	}
	text := hops[0].At.In(c.plan.Zone).Format(accountTimeLayout) + " 起，"
	activities := listActivities(hops)
	text += joinChinese(subject, activities[0])
	if len(activities) > 1 {
		text += "，并" + strings.Join(activities[1:], "、")
	}
	text += "。"
	var attackers []string
	for _, hop := range hops {
		isOtherHost := hop.Source != "" && (host < 0 || findAsset(assets, hop.Source) != host)
		if label := labelHost(assets, hop.Source); isOtherHost && !slices.Contains(attackers, label) {
			attackers = append(attackers, label)
		}
	}
	if len(attackers) > 0 {
		names := strings.Join(attackers[:min(len(attackers), maxAttackersInAccount)], "、")
		if len(attackers) > maxAttackersInAccount {
			names = joinChinese(names, fmt.Sprintf("等 %d 个地址", len(attackers)))
		}
		text += joinChinese("攻击来自", names) + "。"
	}
	gravest := slices.MinFunc(hops, compareGravity)
	if len(hops) == 1 {
		return text + fmt.Sprintf("依据是告警“%.*s”。", maxQuotedLength, gravest.Description)
	}
	return text + fmt.Sprintf("依据是“%.*s”等 %d 组告警。", maxQuotedLength, gravest.Description, len(hops))
}

const suspected = "疑似"

// compareGravity sorts the hops that prove most first, and then the most severe.
func compareGravity(a, b Hop) int {
	switch {
	case a.Proves.Exceeds(b.Proves):
		return -1
	case b.Proves.Exceeds(a.Proves):
		return 1
	}
	return cmp.Compare(a.Level, b.Level)
}

// listActivities returns the gravest distinct activities in hops, the gravest first. It returns at least one.
func listActivities(hops []Hop) (activities []string) {
	for _, hop := range slices.SortedStableFunc(slices.Values(hops), compareGravity) {
		// A hop that an earlier release has stored names no activity.
		activity := cmp.Or(hop.Activity, "出现安全告警")
		isCovered := slices.ContainsFunc(activities, func(known string) bool {
			return strings.TrimPrefix(known, suspected) == strings.TrimPrefix(activity, suspected)
		})
		// That a host was broken into says nothing new after a graver activity.
		isImplied := len(activities) > 0 && strings.HasSuffix(activity, threatActivities[evidence.Intrusion].predicate.ZH)
		if !isCovered && !isImplied && len(activities) < maxActivitiesOfHost {
			activities = append(activities, activity)
		}
	}
	return activities
}

// listSteps returns one sentence for each hop, with its time, its ends and its alert.
func (c *caseState) listSteps(assets []AffectedAsset, hops []Hop) string {
	var text strings.Builder
	for _, hop := range hops[:min(len(hops), maxListedInField)] {
		ends := labelHost(assets, cmp.Or(hop.Target, hop.Source))
		switch {
		case hop.Source != "" && hop.Target != "":
			ends = joinChinese(joinChinese(joinChinese(labelHost(assets, hop.Source), "对"), ends), "的访问")
		case ends == "":
			ends = "监测对象"
		}
		event := fmt.Sprintf("触发告警“%.*s”", maxQuotedLength, hop.Description)
		if hop.Group == "" {
			event = fmt.Sprintf("经人工核查记为“%.*s”", maxQuotedLength, hop.Description)
		}
		fmt.Fprintf(&text, "%s，%s。", hop.At.In(c.plan.Zone).Format(accountTimeLayout), joinChinese(ends, event))
	}
	if more := len(hops) - maxListedInField; more > 0 {
		fmt.Fprintf(&text, "其余 %d 项从略。", more)
	}
	return fmt.Sprintf("%.*s", fieldMax, text.String())
}

// labelHost returns the name and address of an affected host, or the address as it is if it belongs to none.
func labelHost(assets []AffectedAsset, address string) string {
	if i := findAsset(assets, address); i >= 0 {
		return assets[i].Label().ZH
	}
	return address
}
