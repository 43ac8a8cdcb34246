package doctor

import (
	"cmp"

	"fengsui/node/api"
	"fengsui/node/feature/doctor/blindspot"
)

// blindSpotFindings turns the node's blind spots (reasons why it may miss attacks) into findings, the results in the
// doctor's report. Each blind spot belongs to a subject, such as "rules" or "traffic". A subject gets one finding for
// each of its blind spots. If it has none and applies to this node, it gets one passing finding (api.Met).
func (f *facts) blindSpotFindings() (list []api.Finding) {
	d := f.Status.Detection
	// subjectOf maps the ID of a blind spot to its subject, which is also the ID of its finding. All other blind spots
	// are faults of the mirror port, the switch port that copies traffic to this node.
	subjectOf := map[string]string{
		blindspot.NoSource:       "sources",
		blindspot.NoRules:        "rules",
		blindspot.NoTraffic:      "traffic",
		blindspot.NoNotification: "notification",
		blindspot.NobodyOnDuty:   "duty",
		blindspot.SenderClock:    "traffic",
		blindspot.PacketDrops:    "traffic",
		blindspot.TrafficMemory:  "traffic",
	}
	// Each entry is the passing finding of one subject: metIf(true, …) marks it as passing and sets its evidence text.
	// Texts are given in Chinese and then in English.
	for _, healthy := range []finding{
		newFinding("sources", "流量和日志来源", "Sources").metIf(true, "%d 个流量来源，%d 个日志输入",
			"capture sources: %d; log inputs: %d", len(f.Status.Capture), len(f.Status.Inputs)),
		newFinding("rules", "检测规则", "Rules").metIf(true, "共 %d 条，含 %d 条特征规则、%d 条 Sigma 规则、%d 个行为场景",
			"%d in all, including %d signatures, %d Sigma rules, %d scenarios",
			d.CountRules(), d.CountSignatures(), d.CountSigma(), d.Scenarios),
		newFinding("traffic", "流量和日志", "Traffic and logs").metIf(true, "未发现中断的来源", "no source was found silent"),
		newFinding("mirror", "镜像质量", "Mirror port").metIf(true, "未发现镜像故障", "no fault was found in captured traffic"),
		newFinding("notification", "告警通知", "Notification").metIf(true, "已配置告警通知通道", "alerts go out on a channel"),
		newFinding("duty", "值班", "Duty").metIf(true, "当前有人值班", "somebody is on duty"),
	} {
		// The calls of runChecks below only convert a finding to an api.Finding and set its time.
		before := len(list)
		for _, s := range f.Status.BlindSpots {
			if cmp.Or(subjectOf[s.ID], "mirror") == healthy.ID {
				list = append(list, f.runChecks(func(*facts) finding { return healthy.withBlindSpot(s) })...)
			}
		}
		hasBlindSpot := len(list) > before
		if f.subjectApplies(healthy.ID) && !hasBlindSpot {
			list = append(list, f.runChecks(func(*facts) finding { return healthy })...)
		}
	}
	return list
}

// subjectApplies reports whether the subject with the given finding ID is relevant to this node.
func (f *facts) subjectApplies(id string) bool {
	switch id {
	case "traffic":
		return blindspot.HasSource(f.Status.Capture, f.Status.Inputs)
	case "mirror":
		return len(f.Status.Capture) > 0
	case "notification", "duty":
		return !f.config.Probe // a probe node only monitors, and its parent sends the notifications
	}
	return true
}

// withBlindSpot replaces the finding's state, evidence and advice with those of a blind spot.
func (f finding) withBlindSpot(s api.BlindSpot) finding {
	f.State = map[string]string{
		api.SeverityBlind:   api.Missing,
		api.SeverityWarning: api.Unknown,
		api.SeverityNote:    api.Met,
	}[s.Severity]
	f.Evidence = api.Wording{ZH: s.Title.ZH + "：" + s.Detail.ZH, EN: s.Title.EN + ": " + s.Detail.EN}
	if f.State != api.Met {
		f.Advice = s.Advice
	}
	return f
}
