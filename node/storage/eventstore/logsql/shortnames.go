package logsql

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/document/uservalue"
	"fengsui/capture/event"
)

// shortName describes a name such as src_ip. Its texts are compared in any case.
type shortName struct {
	valueType event.Type
	fields    []string // a term matches if one of them does
}

// shortNames is read-only.
var shortNames = map[string]shortName{
	"site":      {event.TypeText, []string{"fengsui.site"}},
	"sensor":    {event.TypeText, []string{"observer.name"}},
	"class":     {event.TypeText, []string{ledgerClass}},
	"id":        {event.TypeText, []string{"event.id"}},
	"detector":  {event.TypeText, []string{"rule.ruleset"}},
	"msg":       {event.TypeText, []string{"message"}},
	"category":  {event.TypeText, []string{"rule.category"}},
	"proto":     {event.TypeText, []string{"network.transport"}},
	"app_proto": {event.TypeText, []string{"network.protocol"}},
	"action":    {event.TypeText, []string{"event.action"}},
	"indicator": {event.TypeText, []string{"threat.indicator.name"}},
	"sid":       {event.TypeUint, []string{"rule.id"}},
	"gid":       {event.TypeUint, []string{ledgerGID}},
	"rev":       {event.TypeUint, []string{"rule.version"}},
	"severity":  {event.TypeUint, []string{ledgerPriority}},
	"flow_id":   {event.TypeUint, []string{"fengsui.flow.id"}},
	"count":     {event.TypeUint, []string{"event.count"}},
	"src_port":  {event.TypeUint, []string{"source.port"}},
	"dest_port": {event.TypeUint, []string{"destination.port"}},
	"port":      {event.TypeUint, []string{"source.port", "destination.port"}},
	"src_ip":    {event.TypeIP, []string{"source.ip"}},
	"dest_ip":   {event.TypeIP, []string{"destination.ip"}},
	"ip":        {event.TypeIP, []string{"source.ip", "destination.ip"}},
	"time":      {event.TypeTime, []string{"_time"}},
	"detected":  {event.TypeTime, []string{ledgerDetected}},
}

// synonyms maps other usual spellings to short names. It is read-only.
var synonyms = map[string]string{
	"dst_ip": "dest_ip", "dst_port": "dest_port", "sip": "src_ip", "dip": "dest_ip", "sport": "src_port", "dport": "dest_port",
	"地址": "ip", "ip地址": "ip", "端口": "port", "端口号": "port", "来源ip": "src_ip", "来源地址": "src_ip", "源ip地址": "src_ip",
	"目标ip": "dest_ip", "目标地址": "dest_ip", "目的ip地址": "dest_ip", "目标端口": "dest_port",
}

// alertLabels holds the headings of lists of alerts, and their usual variants. They are not in labels.txt, because the
// logs of devices have them in their text. It is read-only.
var alertLabels = map[string]string{
	"等级": severityField, "告警等级": severityField, "告警级别": severityField, "风险等级": severityField, "威胁等级": severityField,
	"攻击者": "fengsui.alert.attacker", "攻击ip": "fengsui.alert.attacker", "受害者": "fengsui.alert.victim", "受害ip": "fengsui.alert.victim",
	"采集节点": "observer.name", "类型": classField, "类别": classField, "告警类型": classField, "告警类别": classField, "攻击类型": classField,
	"威胁类型": classField, "阶段": stageField, "攻击阶段": stageField, "作者": alert.FieldAuthor, "单位": "organization.name",
	"资产": metadataPrefix + "fengsui_asset", "区域": metadataPrefix + "fengsui_zone",
}

func isAlertLabel(n *Node) bool {
	return !n.isFieldQuoted && alertLabels[strings.ToLower(n.Field)] != ""
}

func (e *expander) expandAlertLabel(n *Node, around polarity) (*Node, error) {
	standard, err := e.expandField(n.withField(alertLabels[strings.ToLower(n.Field)]), around)
	if e.searchesOnlyAlerts() {
		return standard, err
	}
	if err != nil {
		e.recordField(n)
	}
	own, err := e.expandField(n, around)
	return join(KindOr, standard, own), err
}

// alertTextFields are the fields of an alert in which a word also matches as a part of a longer one.
var alertTextFields = []string{"message", "rule.category", "threat.indicator.name", "fengsui.site", "observer.name"}

func listShortNames() []string { return slices.Sorted(maps.Keys(shortNames)) }

func canonicalShortName(name string) string {
	name = strings.ToLower(name)
	return cmp.Or(synonyms[name], name)
}

// lookUpShortName finds the field of a term. A quoted name is always that of a sender's own field.
func lookUpShortName(n *Node) (shortName, bool) {
	name, ok := shortNames[canonicalShortName(n.Field)]
	return name, ok && !n.isFieldQuoted
}

func isShortName(n *Node) bool {
	_, ok := lookUpShortName(n)
	return ok
}

func isShortTimeName(n *Node) bool {
	name, ok := lookUpShortName(n)
	return ok && name.valueType == event.TypeTime
}

func isKnownName(name string) bool {
	n := &Node{Field: name}
	return isStandardField(name) || isShortName(n) || isAlertLabel(n) || isBroadLabel(n)
}

// fieldOfShortName returns the one stored field that a name such as src_ip stands for.
func fieldOfShortName(name string) (field string, ok bool) {
	if field, ok := alertLabels[strings.ToLower(name)]; ok {
		return field, true
	}
	fields := shortNames[canonicalShortName(name)].fields
	if len(fields) != 1 || isLedgerField(fields[0]) {
		return "", false
	}
	return fields[0], true
}

// isEndpointName reports whether a short name is that of an address or a port.
func isEndpointName(name string) bool {
	name = canonicalShortName(name)
	return strings.HasSuffix(name, "ip") || strings.HasSuffix(name, "port")
}

// hasMeaningIn reports whether a short name stands for a standard field in a store, if the search covers more than alerts.
// After a colon few do, because programs write a sender's own fields that way.
func hasMeaningIn(store string, n *Node) bool {
	isTyped := n.Kind == kindComparison || n.Kind != KindEqual && n.Kind != KindIn && n.Text() != ""
	switch {
	case store == Alerts || store == AllStores:
		return isTyped
	case isEndpointName(n.Field):
		return n.Kind == kindComparison || isTyped && n.quote == 0
	}
	generalNames := []string{"msg", "proto", "app_proto", "action", "category", "indicator", "sid", "severity", "flow_id", "time"}
	return n.Kind == kindComparison && slices.Contains(generalNames, canonicalShortName(n.Field))
}

// expandShortName expands a term such as dest_port=80. In events and logs, a sender's own field of that name matches too.
func (e *expander) expandShortName(n *Node, around polarity) (*Node, error) {
	standard, err := e.expandStandardMeaning(n, around)
	if e.searchesOnlyAlerts() || e.store == Alerts && err == nil && hasMeaningIn(Alerts, n) {
		return standard, err
	}
	ownTerm := n.clone()
	ownTerm.isFieldQuoted = true
	switch {
	case err != nil && n.Kind == kindComparison && isEndpointName(n.Field):
		return nil, err
	case err != nil, !hasMeaningIn(e.store, n), e.store != AllStores && standard.hasTerm(isLedgerTerm):
		e.recordField(n)
		return e.expandField(ownTerm, around)
	case !hasMeaningIn(Logs, n):
		standard = join(KindAnd, newTerm(KindEqual, "event.dataset", "alert"), standard)
	case isShortTimeName(n): // the text of a sender's own field is no time to compare
		return standard, nil
	}
	own, err := e.expandField(ownTerm, polarity{})
	return join(KindOr, standard, own), err
}

func (e *expander) expandStandardMeaning(n *Node, around polarity) (*Node, error) {
	name, _ := lookUpShortName(n)
	isWholeValue := slices.Contains([]Kind{KindEqual, KindOrder, KindIn}, n.Kind) || n.Kind == KindPhrase && takesLists(n)
	if n.Kind == kindComparison || isWholeValue && n.Text() != "" {
		return expandEach(n, splitList(n), func(item *Node) (*Node, error) { return e.compareShortName(item, name) })
	}
	var parts []*Node
	for _, field := range name.fields {
		part, err := e.expandField(n.withField(field), around)
		if err != nil {
			return nil, err
		}
		if n.Kind == KindPhrase && n.Text() != "" {
			part = join(KindOr, newContains(field, n.Text()), findStoredValues(field, n.Text()))
		}
		parts = append(parts, part)
	}
	return join(KindOr, parts...), nil
}

func (e *expander) compareShortName(n *Node, name shortName) (*Node, error) {
	if n.Operator == "~" && name.valueType != event.TypeText {
		return nil, errorAt(e.input, n.nameEnd, "~ is for text, and %s is not", n.Field)
	}
	var parts []*Node
	for _, field := range name.fields {
		var part *Node
		var err error
		switch name.valueType {
		case event.TypeUint:
			part, err = e.compareShortNumber(n, field)
		case event.TypeIP:
			part, err = e.compareShortAddress(n, field)
		case event.TypeTime:
			part, err = e.compareShortTime(n, field)
		default:
			part = compareShortText(n, field)
		}
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	return join(KindOr, parts...), nil
}

func compareShortText(n *Node, field string) *Node {
	text := strings.ToLower(n.Text())
	switch {
	case n.Operator == "~":
		return newContains(field, text)
	case n.Operator != "=":
		return newOrder(ledgerTextPrefix+field, n.Operator, text)
	case text != "" && strings.Trim(text, "*") == "":
		return newConstant(true)
	case !strings.Contains(text, "*") && (field == "event.id" || !strings.ContainsFunc(text, hasCase)):
		return join(KindOr, newTerm(KindEqual, field, text), findStoredValues(field, text))
	case field == ledgerClass && text == "alarm":
		return newTerm(KindEqual, "event.kind", text)
	}
	whole := newTerm(KindRegexp, field, "(?i)^"+translateStars(text)+"$")
	if field == classField {
		return join(KindOr, whole, matchKindName(n.Text()))
	}
	return whole
}

func (e *expander) compareShortNumber(n *Node, field string) (*Node, error) {
	text := foldWidth(n.Text())
	if _, isName := parseSeverity(text); isName && field == ledgerPriority {
		return e.compareNumber(n.withField(severityField))
	}
	if ends := numberRange.FindStringSubmatch(text); ends != nil && n.Operator == "=" && CompareValues(ends[1], ends[2]) <= 0 {
		return newRange(field, ends[1], ends[2]), nil
	}
	if text == "*" && n.Operator == "=" {
		return newTerm(KindPrefix, field, ""), nil
	}
	number, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return nil, errorAt(e.input, n.valueStart, "%s is a number, and %q is not", n.Field, n.Text())
	}
	text = formatNumber(number)
	// An alert without a port or a rule number has the number 0, which is not stored.
	if e.store == Alerts && holds(cmp.Compare(0, number), n.Operator) {
		opposite := map[string]string{"=": ">", "<=": ">", "<": ">=", ">=": "<"}[n.Operator]
		return negate(newOrder(field, opposite, text)), nil
	}
	if n.Operator == "=" {
		return newTerm(KindEqual, field, text), nil
	}
	return newOrder(field, n.Operator, text), nil
}

// holds reports whether the result of a three-way comparison satisfies an operator.
func holds(order int, operator string) bool {
	switch {
	case order < 0:
		return strings.Contains(operator, "<")
	case order > 0:
		return strings.Contains(operator, ">")
	}
	return strings.Contains(operator, "=")
}

func (e *expander) compareShortAddress(n *Node, field string) (*Node, error) {
	network, err := uservalue.ParseNetwork(n.Text())
	switch {
	case n.Operator != "=":
		return nil, errorAt(e.input, n.nameEnd, "%s takes = and != only", n.Field)
	case err == nil:
		return e.matchAddresses(field, network), nil
	case strings.Contains(n.Text(), "*") && strings.Trim(n.Text(), "0123456789.*") == "":
		return newWildcardFilter(field, n.Text()), nil
	}
	return nil, errorAt(e.input, n.valueStart, "%s is an address or a prefix, and %q is not", n.Field, n.Text())
}

func (e *expander) compareShortTime(n *Node, field string) (*Node, error) {
	if duration, err := uservalue.ParseDuration(n.Text()); err == nil && duration > 0 && n.Operator != "=" {
		return nil, errorAt(e.input, n.valueStart, "%q may be an age or a time: write now-%s for the time that long ago",
			n.Text(), uservalue.FormatDuration(duration))
	}
	condition, err := formatInstant(n.Text(), time.Now())
	condition = n.Operator + condition
	if n.Operator == "=" {
		condition, err = formatTimeCondition(n.Operator, n.Text(), time.Now())
	}
	if err != nil {
		return nil, errorAt(e.input, n.valueStart, "%s is a time (2026-11-21T08:00:00+08:00, now-15m), and %q is not", n.Field, n.Text())
	}
	if field != "_time" {
		return newTerm(KindEqual, field, condition), nil
	}
	return &Node{Kind: KindTime, Field: field, source: condition}, nil
}
