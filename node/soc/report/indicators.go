package report

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/stats"
)

// RecordStore gives reports access to the registers, which are the records that the emergency plan requires a site to
// keep.
type RecordStore interface {
	Registers(ctx context.Context, who cases.Caller, site identity.Site) ([]cases.RecordList, error)
	Record(ctx context.Context, who cases.Caller, id string, in cases.Entry) (cases.RecordList, error)
	Attachments(ctx context.Context, report string, from time.Time) ([]cases.Attachment, error)
}

// Indicators holds the performance indicators of one reporting period, in the four groups of the standard T/DSAG
// 003-2025 §7.6.
type Indicators struct {
	Period  stats.Period     `json:"period"`
	Groups  []IndicatorGroup `json:"groups"`
	Missing []string         `json:"missing,omitempty" doc:"sites that did not answer in full"`
}

// IndicatorGroup is one of the four groups. Assess stores it in the register "kpi", in the field that has the group's
// Chinese name.
type IndicatorGroup struct {
	Name       cases.Word  `json:"name"`
	Indicators []Indicator `json:"indicators"`
}

// Indicator is one computed performance indicator. For a percentage, Basis holds the fraction, such as "3/4".
type Indicator struct {
	Name cases.Word `json:"name"`
	// Value is "–" if there is nothing to count.
	Value string `json:"value" doc:"– where there is nothing to count"`
	Basis string `json:"basis,omitempty" doc:"of a share: part/whole"`
}

func ratioIndicator(zh, en string, part, total int64) Indicator {
	indicator := Indicator{Name: cases.Word{ZH: zh, EN: en}, Value: percent(part, total)}
	if total != 0 {
		indicator.Basis = fmt.Sprintf("%d/%d", part, total)
	}
	return indicator
}

// ratioOf returns the share of good items among those for which applies is true. A nil applies includes all items. zh
// and en are the indicator's names in Chinese and English.
func ratioOf[T any](zh, en string, all []T, applies, good func(T) bool) Indicator {
	var part, total int64
	for _, v := range all {
		if applies != nil && !applies(v) {
			continue
		}
		total++
		if good(v) {
			part++
		}
	}
	return ratioIndicator(zh, en, part, total)
}

func valueIndicator(zh, en, value string) Indicator {
	return Indicator{Name: cases.Word{ZH: zh, EN: en}, Value: value}
}

func minutesText(m stats.Mean) string {
	if m.Cases == 0 {
		return noValue
	}
	return strconv.FormatFloat(m.Minutes, 'f', 0, 64)
}

// Indicators computes the indicators of a reporting period. Those derived from the registers and from the directory of
// units and assets describe this site's current state. All others include the sites below.
func (svc *Service) Indicators(ctx context.Context, period string) (Indicators, error) {
	p, err := stats.ParsePeriod(period, time.Now())
	if err != nil {
		return Indicators{}, err
	}
	// Here and below, the empty scope or site stands for this site.
	summary, err := svc.Statistics(ctx, "", p, time.Now())
	if err != nil {
		return Indicators{}, err
	}
	score, err := svc.Score(ctx, "")
	if err != nil {
		return Indicators{}, fmt.Errorf("score the posture: %w", err)
	}
	registers, err := svc.Registers.Registers(ctx, cases.Caller{Staff: true}, "")
	if err != nil {
		return Indicators{}, err
	}
	dir, err := svc.Directory()
	if err != nil {
		return Indicators{}, err
	}
	totals, now := summary.Total, time.Now()
	// A register's Clocks are its open deadlines.
	hasDeadline := func(r cases.RecordList) bool { return len(r.Clocks) > 0 }
	notOverdue := func(r cases.RecordList) bool {
		return !slices.ContainsFunc(r.Clocks, func(clock cases.Clock) bool { return clock.State == cases.Overdue })
	}
	isTopLevel := func(u *directory.Unit) bool { return u.Parent == "" }
	// A contact is filed if the person is registered with the sites above as the unit's leader or responder.
	hasFiledContacts := func(u *directory.Unit) bool {
		return len(dir.FiledAs(u.ID, directory.FiledLeader)) > 0 &&
			len(dir.FiledAs(u.ID, directory.FiledResponder)) > 0
	}
	return Indicators{Period: p, Missing: summary.Missing, Groups: []IndicatorGroup{
		{Name: cases.Word{ZH: "安全管理指标", EN: "Management"}, Indicators: []Indicator{
			ratioOf("台账按期率", "Registers not overdue", registers, hasDeadline, notOverdue),
			ratioOf("责任人备案率", "Units with a filed leader and responder", dir.Units, isTopLevel, hasFiledContacts),
			// Misreported counts the incidents that were reported late or falsely, or not at all.
			ratioIndicator("事件规范报告率", "Incidents reported properly", totals[stats.Incidents]-totals[stats.Misreported],
				totals[stats.Incidents]),
		}},
		{Name: cases.Word{ZH: "安全建设指标", EN: "Construction"}, Indicators: []Indicator{
			ratioOf("资产信息完整率", "Assets with all six attributes", dir.Assets, nil, (*directory.Asset).IsComplete),
			ratioOf("资产按期核对率", "Assets checked within a month", dir.Assets, nil, func(a *directory.Asset) bool {
				return !a.IsOverdue(now)
			}),
		}},
		{Name: cases.Word{ZH: "运行能力指标", EN: "Operation"}, Indicators: []Indicator{
			ratioIndicator("工单办结率", "Tickets closed", totals[stats.Closed], totals[stats.Tickets]),
			ratioIndicator("工单按期率", "Tickets not late", totals[stats.Tickets]-totals[stats.Late],
				totals[stats.Tickets]),
			valueIndicator("平均发现用时（分钟）", "Mean minutes to detect", minutesText(summary.TimeToDetect)),
			valueIndicator("平均响应用时（分钟）", "Mean minutes to respond", minutesText(summary.TimeToRespond)),
		}},
		{Name: cases.Word{ZH: "安全态势指标", EN: "Posture"}, Indicators: []Indicator{
			valueIndicator("态势得分", "Posture score", scoreText(score)),
			// Findings counts the vulnerabilities that are still open.
			ratioIndicator("漏洞修复率", "Vulnerabilities fixed", totals[stats.Fixed],
				totals[stats.Fixed]+totals[stats.Findings]),
			valueIndicator("重大以上事件", "Major incidents", strconv.FormatInt(totals[stats.Major], 10)),
		}},
	}}, nil
}

// Assess records the indicators of a reporting period in the register "kpi". The emergency plan requires such a record
// every year.
func (svc *Service) Assess(ctx context.Context, who cases.Caller, period string) (cases.RecordList, error) {
	indicators, err := svc.Indicators(ctx, period)
	if err != nil {
		return cases.RecordList{}, err
	}
	entry := cases.Entry{Text: "统计期 " + indicators.Period.Name, Fields: map[string]string{}}
	// Each group becomes one field, with a line for each indicator.
	for _, g := range indicators.Groups {
		for i, indicator := range g.Indicators {
			line := indicator.Name.ZH + " " + indicator.Value
			if indicator.Basis != "" {
				line += "（" + indicator.Basis + "）"
			}
			if i > 0 {
				line = "\n" + line
			}
			entry.Fields[g.Name.ZH] += line
		}
	}
	return svc.Registers.Record(ctx, who, "kpi", entry)
}
