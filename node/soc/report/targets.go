package report

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"fengsui/gmcrypto"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/stats"
	"fengsui/node/storage/docstore"
)

// These are the results of an indicator that has a value.
const (
	TargetMet    = "met"
	TargetMissed = "missed"
)

// Limits of a site's own indicators. All of them fit into one field of the register "kpi".
const (
	maxOwnIndicators   = 30
	maxIndicatorName   = 40 // characters
	maxIndicatorValues = 120
	maxIndicatorNumber = 1e9
)

// Target is the value that an indicator must reach or, with AtMost, must not exceed.
type Target struct {
	Value   float64 `json:"value"`
	AtMost  bool    `json:"at_most,omitempty" doc:"lower is better; absent: the value must be reached"`
	Percent bool    `json:"percent,omitempty"`
}

// String returns the target as "≥ 95%".
func (t Target) String() string {
	if t.AtMost {
		return "≤ " + t.formatNumber(t.Value)
	}
	return "≥ " + t.formatNumber(t.Value)
}

func (t Target) formatNumber(n float64) string {
	text := strconv.FormatFloat(n, 'f', -1, 64)
	if t.Percent {
		text += "%"
	}
	return text
}

// evaluateValue compares a value as it is shown, so that a reader reaches the same result. It returns "" for no value.
func (t Target) evaluateValue(shown string) string {
	value, err := strconv.ParseFloat(strings.TrimSuffix(shown, "%"), 64)
	switch {
	case err != nil:
		return ""
	case t.AtMost && value > t.Value, !t.AtMost && value < t.Value:
		return TargetMissed
	}
	return TargetMet
}

// indicatorGroups are the four groups of T/DSAG 003-2025 §7.6.
var indicatorGroups = []cases.Word{
	{ZH: "安全管理指标", EN: "Management"},
	{ZH: "安全建设指标", EN: "Construction"},
	{ZH: "运行能力指标", EN: "Operation"},
	{ZH: "安全态势指标", EN: "Posture"},
}

// computedIndicator defines an indicator whose value the node computes.
type computedIndicator struct {
	id, group, zh, en string
	target            Target // the default; the standard prints none
}

var computedIndicators = []computedIndicator{
	{"registers", "Management", "台账按期率", "Registers not overdue", Target{Value: 95, Percent: true}},
	{"contacts", "Management", "责任人备案率", "Units with a filed leader and responder", Target{Value: 100, Percent: true}},
	{"reported", "Management", "事件规范报告率", "Incidents reported properly", Target{Value: 100, Percent: true}},
	{"complete", "Construction", "资产信息完整率", "Assets with all six attributes", Target{Value: 95, Percent: true}},
	{"checked", "Construction", "资产按期核对率", "Assets checked within a month", Target{Value: 90, Percent: true}},
	{"closed", "Operation", "工单办结率", "Tickets closed", Target{Value: 90, Percent: true}},
	{"punctual", "Operation", "工单按期率", "Tickets not late", Target{Value: 90, Percent: true}},
	{"detect", "Operation", "平均发现用时（分钟）", "Mean minutes to detect", Target{Value: 60, AtMost: true}},
	{"respond", "Operation", "平均响应用时（分钟）", "Mean minutes to respond", Target{Value: 30, AtMost: true}},
	{"posture", "Posture", "态势得分", "Posture score", Target{Value: 80}},
	{"fixed", "Posture", "漏洞修复率", "Vulnerabilities fixed", Target{Value: 90, Percent: true}},
	{"major", "Posture", "重大以上事件", "Major incidents", Target{Value: 0, AtMost: true}},
}

// findComputed returns the computed indicator with a name in either language, or nil. The unit may be left out.
func findComputed(name string) *computedIndicator {
	for i := range computedIndicators {
		c := &computedIndicators[i]
		if name == c.zh || name+"（分钟）" == c.zh || strings.EqualFold(name, c.en) {
			return c
		}
	}
	return nil
}

// IndicatorSetting is the stored form of a site's target for a computed indicator, or of an indicator of its own.
type IndicatorSetting struct {
	docstore.Head
	Name   string             `json:"name,omitempty"` // empty for a computed indicator
	Group  string             `json:"group,omitempty"`
	Target Target             `json:"target"`
	Values map[string]float64 `json:"values,omitempty"` // by the name of the period
}

// OpenIndicatorSettings returns the collection for Service.IndicatorSettings.
func OpenIndicatorSettings(store *docstore.Store) *docstore.Collection[*IndicatorSetting] {
	return docstore.Open[*IndicatorSetting](store, "performance indicators", len(computedIndicators)+maxOwnIndicators)
}

// fillSheet adds the computed indicators and then the site's own to a sheet, and checks each against its target.
func (svc *Service) fillSheet(sheet *Indicators, measured map[string]measurement) error {
	settings, err := svc.IndicatorSettings.All()
	if err != nil {
		return err
	}
	byGroup := map[string][]Indicator{}
	for _, c := range computedIndicators {
		m := measured[c.id]
		indicator := Indicator{Name: cases.Word{ZH: c.zh, EN: c.en}, Value: m.value, Basis: m.basis, Target: c.target}
		if setting := settings[c.id]; setting != nil {
			indicator.Target = setting.Target
			indicator.Changed = true
		}
		byGroup[c.group] = append(byGroup[c.group], indicator)
	}
	byName := func(a, b *IndicatorSetting) int { return cmp.Compare(a.Name, b.Name) }
	for _, s := range slices.SortedFunc(maps.Values(settings), byName) {
		if s.Name == "" {
			continue
		}
		indicator := Indicator{Name: cases.Word{ZH: s.Name, EN: s.Name}, Value: noValue, Target: s.Target, Own: true}
		if value, ok := s.Values[sheet.Period.Name]; ok {
			indicator.Value = s.Target.formatNumber(value)
		}
		byGroup[s.Group] = append(byGroup[s.Group], indicator)
	}
	results := map[string]int{}
	for _, name := range indicatorGroups {
		indicators := byGroup[name.EN]
		for i := range indicators {
			indicators[i].Result = indicators[i].Target.evaluateValue(indicators[i].Value)
			results[indicators[i].Result]++
		}
		sheet.Groups = append(sheet.Groups, IndicatorGroup{Name: name, Indicators: indicators})
	}
	sheet.Met = results[TargetMet]
	sheet.Missed = results[TargetMissed]
	return nil
}

// IndicatorChange sets the target of an indicator, adds one of the site's own, or enters the value of such a one.
// What it leaves out stays as it is.
type IndicatorChange struct {
	Name    string   `json:"name" maxLength:"100" doc:"of a computed indicator, in Chinese or English, or of the site's own"`
	Group   string   `json:"group,omitempty" maxLength:"40" doc:"of the site's own: management, construction, operation or posture"`
	AtLeast *float64 `json:"at_least,omitempty"`
	AtMost  *float64 `json:"at_most,omitempty"`
	Percent bool     `json:"percent,omitempty" doc:"of the site's own, with its target: it is a share from 0 to 100"`
	Value   *float64 `json:"value,omitempty" doc:"of the site's own, in the period"`
	Period  string   `json:"period,omitempty" format:"period" maxLength:"30" doc:"default: this year"`
	Remove  bool     `json:"remove,omitempty" doc:"removes the site's own, or restores the default target of a computed one"`
}

// ChangeIndicator applies a change. Its errors wrap those of package docstore.
func (svc *Service) ChangeIndicator(ctx context.Context, change IndicatorChange) error {
	change.Name = strings.TrimSpace(change.Name)
	period, err := stats.ParsePeriod(cmp.Or(change.Period, stats.Year), time.Now())
	if err != nil {
		return err
	}
	if err := change.check(); err != nil {
		return err
	}
	// IDs are stored in plaintext, so that of a site's own indicator is a digest of its name.
	digest := gmcrypto.SM3([]byte(change.Name))
	id := fmt.Sprintf("%x", digest[:8])
	computed := findComputed(change.Name)
	if computed != nil {
		id = computed.id
	}
	return docstore.Retry(func() error {
		all, err := svc.IndicatorSettings.All()
		if err != nil {
			return err
		}
		object := "performance indicator " + id
		setting := IndicatorSetting{Head: docstore.Head{ID: id}}
		if stored := all[id]; stored != nil {
			setting = *stored
		}
		switch {
		case change.Remove && all[id] != nil:
			return svc.Documents.Commit(ctx, object, "remove", svc.IndicatorSettings.Remove(&setting))
		case change.Remove && computed != nil:
			return nil
		case change.Remove:
			return fmt.Errorf("%w: there is no indicator %q", docstore.ErrUnknown, change.Name)
		case computed != nil:
			err = change.applyToComputed(&setting, computed)
		case all[id] == nil && countOwn(all) >= maxOwnIndicators:
			err = fmt.Errorf("%w: a site has at most %d indicators of its own", docstore.ErrFull, maxOwnIndicators)
		default:
			err = change.applyToOwn(&setting, period.Name)
		}
		if err != nil {
			return err
		}
		return svc.Documents.Commit(ctx, object, "saved", svc.IndicatorSettings.Put(&setting))
	})
}

func countOwn(settings map[string]*IndicatorSetting) (count int) {
	for _, s := range settings {
		if s.Name != "" {
			count++
		}
	}
	return count
}

func (c *IndicatorChange) hasTarget() bool { return c.AtLeast != nil || c.AtMost != nil }

func (c *IndicatorChange) check() error {
	isInvisible := func(r rune) bool { return !unicode.IsGraphic(r) }
	setsSomething := c.hasTarget() || c.Value != nil || c.Group != ""
	switch {
	case !plan.HasContent(c.Name) || strings.ContainsFunc(c.Name, isInvisible) ||
		utf8.RuneCountInString(c.Name) > maxIndicatorName:
		return docstore.Invalidf("an indicator's name is one line of at most %d characters", maxIndicatorName)
	case c.AtLeast != nil && c.AtMost != nil:
		return docstore.Invalidf("a target is either a minimum or a maximum")
	case c.Remove == setsSomething:
		return docstore.Invalidf("give the indicator a target, a value or a group, or else remove it")
	}
	return nil
}

func (c *IndicatorChange) buildTarget(isPercent bool) Target {
	if c.AtMost != nil {
		return Target{Value: *c.AtMost, AtMost: true, Percent: isPercent}
	}
	return Target{Value: *c.AtLeast, Percent: isPercent}
}

func checkIndicatorNumber(n float64, isOutOf100 bool) error {
	limit := maxIndicatorNumber
	if isOutOf100 {
		limit = 100
	}
	if math.IsNaN(n) || n < 0 || n > limit {
		return docstore.Invalidf("this indicator takes numbers from 0 to %d, not %s", int(limit), fmt.Sprint(n))
	}
	return nil
}

func (c *IndicatorChange) applyToComputed(s *IndicatorSetting, computed *computedIndicator) error {
	if c.Value != nil || c.Group != "" || c.Percent && !computed.target.Percent {
		return docstore.Invalidf("the node computes %q: only its target can be set", c.Name)
	}
	s.Target = c.buildTarget(computed.target.Percent)
	switch {
	case computed.target.AtMost && !s.Target.AtMost:
		return docstore.Invalidf("for %q less is better: give it a maximum (--at-most)", c.Name)
	case !computed.target.AtMost && s.Target.AtMost:
		return docstore.Invalidf("for %q more is better: give it a minimum (--at-least)", c.Name)
	}
	return checkIndicatorNumber(s.Target.Value, s.Target.Percent || computed.id == "posture")
}

func (c *IndicatorChange) applyToOwn(s *IndicatorSetting, period string) error {
	if s.Name == "" && (c.Group == "" || !c.hasTarget()) {
		return docstore.Invalidf("there is no indicator %q yet: to add it, give its group and its target", c.Name)
	}
	s.Name = c.Name
	if c.Group != "" {
		i := slices.IndexFunc(indicatorGroups, func(g cases.Word) bool {
			return strings.EqualFold(c.Group, g.EN) || c.Group == g.ZH || c.Group+"指标" == g.ZH
		})
		if i < 0 {
			return docstore.Invalidf("the group is management, construction, operation or posture, not %.40q", c.Group)
		}
		s.Group = indicatorGroups[i].EN
	}
	if c.hasTarget() {
		s.Target = c.buildTarget(c.Percent || s.Target.Percent)
	}
	// The stored map is shared with other readers.
	values := map[string]float64{}
	maps.Copy(values, s.Values)
	if c.Value != nil {
		values[period] = *c.Value
	}
	if len(values) > maxIndicatorValues {
		return fmt.Errorf("%w: an indicator has values for at most %d periods", docstore.ErrFull, maxIndicatorValues)
	}
	s.Values = values
	for _, n := range append(slices.Collect(maps.Values(values)), s.Target.Value) {
		if err := checkIndicatorNumber(n, s.Target.Percent); err != nil {
			return err
		}
	}
	return nil
}
