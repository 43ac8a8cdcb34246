package cases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"fengsui/node/soc/plan"
)

// Suggestions holds values with which an incident's dialogs and forms can start. They are not part of the case until a
// person has read and submitted them.
type Suggestions struct {
	Forms     map[string]map[string]string `json:"forms" doc:"by the English name of a form, texts for its empty fields"`
	Answered  map[string]string            `json:"answered" doc:"by role, who last took a call there"`
	Approvers map[string]string            `json:"approvers" doc:"by role, whose decision was last recorded for it"`
}

const (
	maxEarlierIncidents = 5  // that are searched for earlier answers
	maxListedInField    = 20 // hosts or measures
)

// Suggest returns what is known for the open questions of an incident.
func (e *Engine) Suggest(ctx context.Context, who Caller, number string) (Suggestions, error) {
	if !who.Staff {
		return Suggestions{}, staffOnly()
	}
	c, err := e.load(ctx, who, number)
	if err != nil {
		return Suggestions{}, err
	}
	out := Suggestions{
		Forms:     map[string]map[string]string{},
		Answered:  map[string]string{},
		Approvers: map[string]string{},
	}
	if c.Kind != KindIncident || c.closingEvent() != nil {
		return out, nil
	}
	earlier, err := e.loadEarlierIncidents(ctx, who, c)
	if err != nil {
		return Suggestions{}, err
	}
	for _, incident := range append([]*caseState{c}, earlier...) {
		incident.collectNames(&out)
	}
	// The officer works for the standing body, and so takes the calls that it gets.
	for _, role := range c.plan.Notify.Standing {
		if out.Answered[role] == "" && who.Name != Operator && c.holdsRole(who, role) {
			out.Answered[role] = cmp.Or(who.FullName, who.Name)
		}
	}
	hops, err := e.refreshEvidence(ctx, c.attackPath())
	if err != nil {
		return Suggestions{}, err
	}
	known := c.describeTopics(who, hops)
	for _, f := range c.forms() {
		texts := map[string]string{}
		for _, field := range c.draft(f, &event{}) {
			text := known[topicOfField(field.Name)]
			if field.Value == "" && field.Version == 0 && text != "" {
				texts[field.Name] = fmt.Sprintf("%.*s", fieldMax, text)
			}
		}
		out.Forms[f.EN] = texts
	}
	return out, nil
}

// loadEarlierIncidents returns this site's latest other incidents, the newest first.
func (e *Engine) loadEarlierIncidents(ctx context.Context, who Caller, c *caseState) (list []*caseState, err error) {
	var numbers []string
	filter := Filter{Kind: KindIncident, Scope: c.localSite.String() + "!"}
	_, _, err = e.walk(ctx, who, filter, maxArchiveRowsPerPage, func(r *Row) bool {
		if r.Number != c.number && r.Outcome == "" {
			numbers = append(numbers, r.Number)
		}
		return len(numbers) < maxEarlierIncidents
	})
	if err != nil {
		return nil, err
	}
	for _, number := range numbers {
		incident, err := e.load(ctx, who, number)
		if err != nil {
			return nil, err
		}
		list = append(list, incident)
	}
	return list, nil
}

// collectNames adds the people whom this site's events name, for the roles that have no name yet.
func (c *caseState) collectNames(out *Suggestions) {
	for _, e := range slices.Backward(c.events) {
		if e.origin() != c.localSite {
			continue
		}
		if e.What == reported && e.Attrs["answered"] != "" && len(e.To) > 0 {
			out.Answered[e.To[0]] = cmp.Or(out.Answered[e.To[0]], e.Attrs["answered"])
		}
		if e.By != "" && e.DecidedBy != "" {
			out.Approvers[e.By] = cmp.Or(out.Approvers[e.By], e.DecidedBy)
		}
	}
}

// refreshEvidence looks up the current evidence of stored hops. A hop whose alerts have expired keeps none.
func (e *Engine) refreshEvidence(ctx context.Context, hops []Hop) ([]Hop, error) {
	for i, hop := range hops {
		if hop.Group == "" {
			continue
		}
		current, _, err := e.Alerts(ctx, hop.Group)
		if errors.Is(err, ErrInvalid) {
			continue
		}
		if err != nil {
			return nil, err
		}
		hops[i].Evidence = current.Evidence
		hops[i].HostCompromised = current.HostCompromised
		hops[i].Outcome = current.Outcome
	}
	return hops, nil
}

// fieldTopic is a question that forms ask in different words.
type fieldTopic int

const (
	topicUnknown fieldTopic = iota
	topicOrganisation
	topicArea
	topicCause
	topicNature
	topicHarm
	topicScope
	topicPublicOrder
	topicOutlook
	topicLoss
	topicMeasures
	topicOrigin
	topicRemarks
)

// topicOfField knows the fields of the shipped plans. Fields that call for a judgement of people, such as 责任
// (responsibility), have no topic and get no suggestion.
func topicOfField(name string) fieldTopic {
	switch name {
	case "事件所涉机构名称":
		return topicOrganisation
	case "地点", "区域范围":
		return topicArea
	case "事发原因", "起因", "原因", "经过", "风险或已发生的原因":
		return topicCause
	case "性质":
		return topicNature
	case "危害程度", "影响", "危害和影响", "造成的损失、影响":
		return topicHarm
	case "影响范围":
		return topicScope
	case "社会稳定情况", "社会反映":
		return topicPublicOrder
	case "事态发展趋势", "趋势":
		return topicOutlook
	case "可能造成的损失", "可能造成的危害":
		return topicLoss
	case "采取的应对措施", "现场控制情况":
		return topicMeasures
	case "信息来源":
		return topicOrigin
	case "其他与事件相关内容":
		return topicRemarks
	}
	return topicUnknown
}

// describeTopics returns a text for each topic, in Chinese like the documents. Where the case knows nothing, the text
// says so. A person's answer in one form takes precedence for the other forms.
func (c *caseState) describeTopics(who Caller, hops []Hop) map[fieldTopic]string {
	var hosts []string
	for _, asset := range c.affectedAssets() {
		hosts = append(hosts, asset.Label().ZH)
	}
	measures := listMeasures(hops)
	known := map[fieldTopic]string{
		topicOrganisation: cmp.Or(c.Unit.Name, c.placeName()),
		topicArea:         c.placeName(),
		topicCause:        cmp.Or(c.fieldValue("经过.攻击路径", &event{}), c.openingEvent().Text, "正在调查"),
		topicNature:       c.fieldValue("事件.类别", &event{}),
		topicHarm:         c.describeHarm(hops),
		topicScope:        "正在核实",
		topicPublicOrder:  "暂未掌握影响社会稳定的情况",
		topicOutlook:      "正在处置，持续监测",
		topicLoss:         "正在评估",
		topicMeasures:     joinLimited(append([]string{"已登记事件并开展核查"}, measures...), "；"),
		topicRemarks:      "联系人：" + cmp.Or(who.FullName, who.Name),
	}
	if who.Name == Operator {
		known[topicRemarks] = "无"
	}
	if len(hosts) > 0 {
		known[topicScope] = fmt.Sprintf("涉及 %d 台主机：%s", len(hosts), joinLimited(hosts, "、"))
	}
	if c.last(disposed) != nil {
		known[topicOutlook] = "处置已完成，持续监测"
	}
	if c.Source == "alert" {
		known[topicOrigin] = "安全监测告警"
	}
	if loss := c.facts()["loss"]; loss != "" {
		known[topicLoss] = "系统损失：" + localizeValue(c.plan, "loss", loss).ZH
	}
	for _, e := range c.all(drafted) {
		for name, text := range e.Fields {
			topic := topicOfField(name)
			if topic != topicUnknown && text != "" {
				known[topic] = text
			}
		}
	}
	return known
}

func (c *caseState) describeHarm(hops []Hop) string {
	harm := "正在核实"
	hasNotFailed := func(h Hop) bool { return h.Outcome != "failed" }
	showsCompromise := func(h Hop) bool { return h.Evidence.Strength != "" || h.hasSucceeded() }
	switch {
	case slices.ContainsFunc(hops, func(h Hop) bool { return h.HostCompromised }):
		harm = "已有主机失陷，具体危害正在核实"
	case slices.ContainsFunc(hops, showsCompromise):
		harm = "告警显示有主机可能已被攻陷，具体危害正在核实"
	case len(hops) > 0 && !slices.ContainsFunc(hops, hasNotFailed):
		harm = "告警显示攻击未成功"
	case len(hops) > 0:
		harm = "告警中未见攻击成功的证据，正在核实"
	}
	if level := c.level().officialName(); level != "" {
		return "定为" + level + "；" + harm
	}
	return harm
}

// listMeasures says that blocks were ordered, and not that they work, because an order may have no effect.
func listMeasures(hops []Hop) (measures []string) {
	for _, hop := range hops {
		if hop.Evidence.Blocked != "" {
			measures = append(measures, "已下令封禁 "+hop.Evidence.Blocked)
		}
		if hop.Evidence.Isolated {
			measures = append(measures, "已下令隔离 "+cmp.Or(hop.OwnAddress, hop.Target))
		}
	}
	slices.Sort(measures)
	return slices.Compact(measures)
}

func joinLimited(items []string, separator string) string {
	if len(items) <= maxListedInField {
		return strings.Join(items, separator)
	}
	return strings.Join(items[:maxListedInField], separator) + " 等"
}

// placeName returns the name of the case's site, or "" if it is unknown.
func (c *caseState) placeName() string {
	if c.siteName == nil {
		return ""
	}
	return c.siteName(c.Site)
}

// measureFacts returns the answers to the plan's questions that monitors have measured for an open incident. It omits
// those that the case has already, unless the measured number is larger.
func (e *Engine) measureFacts(ctx context.Context, c *caseState) (map[string]string, error) {
	asksForNumbers := slices.ContainsFunc(c.plan.Facts, func(f plan.Fact) bool { return f.Kind == plan.FactNumber })
	if c.Kind != KindIncident || c.closingEvent() != nil || !asksForNumbers {
		return nil, nil
	}
	hops, err := e.refreshEvidence(ctx, c.attackPath())
	if err != nil {
		return nil, err
	}
	known := c.facts()
	measured := map[string]string{}
	for _, hop := range hops {
		if hop.Evidence.Measure == nil {
			continue
		}
		for name, value := range hop.Evidence.Measure() {
			if _, isAsked := c.plan.Fact(name); isAsked && (known[name] == "" || isLarger(value, known[name])) {
				known[name] = value
				measured[name] = value
			}
		}
	}
	return measured, nil
}

func isLarger(a, b string) bool {
	x, errA := strconv.Atoi(a)
	y, errB := strconv.Atoi(b)
	return errA == nil && errB == nil && x > y
}

// addMeasuredFacts adds the measured facts to an entry that grades an incident. What the entry states wins.
func (e *Engine) addMeasuredFacts(ctx context.Context, c *caseState, in Entry) (Entry, error) {
	if !oneOf(c.storedEventName(in.What), verified, graded, regraded) {
		return in, nil
	}
	measured, err := e.measureFacts(ctx, c)
	if len(measured) == 0 {
		return in, err
	}
	for name := range in.Attrs {
		delete(measured, c.plan.StoredName("fact", name))
	}
	maps.Copy(measured, in.Attrs)
	in.Attrs = measured
	return in, nil
}

// adviseFromMeasurements lets the measured facts count for the level that a view advises.
func (e *Engine) adviseFromMeasurements(ctx context.Context, c *caseState, v *View) error {
	measured, err := e.measureFacts(ctx, c)
	if len(measured) > 0 {
		maps.Copy(v.Facts, measured)
		v.Advice = advise(c.plan, c.levelTables(), v.Facts)
	}
	return err
}
