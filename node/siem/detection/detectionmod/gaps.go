package detectionmod

import (
	"fmt"

	"fengsui/analyze/alert"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/enforce"
)

// raiseGap raises an alert that records a period in which this node's firewall did not enforce its blocked addresses.
func (m *Module) raiseGap(gap enforce.Gap) {
	m.Alerts.Raise(gapAlert(m.Config.Node, gap))
}

// gapAlert builds the alert for a gap. gap.Until is zero while the blocks have not been restored. The alert comes from
// no detector, so it uses alert.Collection, as the alerts about silent log sources do.
func gapAlert(node string, gap enforce.Gap) *alert.Alert {
	from := beijing.Stamp(gap.From)
	a := &alert.Alert{Detector: alert.Collection, Class: "Blocks not in force", Entity: "firewall:" + node}
	var chinese string
	if gap.Until.IsZero() {
		a.Rule = "blocks-lost"
		a.Grade = alert.High
		a.Msg = fmt.Sprintf("the blocks of %s have not been in force since %s: %s", node, from, gap.Reason)
		chinese = fmt.Sprintf("节点 %s 的封禁自 %s 起失效，且无法恢复", node, from)
	} else {
		until := beijing.Stamp(gap.Until)
		a.Rule = "blocks-restored"
		a.Grade = alert.Medium
		a.Msg = fmt.Sprintf("the blocks of %s were interrupted between %s and %s, and have been restored: %s", node,
			from, until, gap.Reason)
		chinese = fmt.Sprintf("节点 %s 的封禁在 %s 至 %s 之间曾中断，现已恢复", node, from, until)
	}
	a.Severity = int(a.Grade)
	a.Metadata = map[string][]string{"title_zh": {chinese}}
	return a
}
