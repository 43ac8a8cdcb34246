package searchrule

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/node/api"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	defaultWindow = 10 * time.Minute
	maxWindow     = 24 * time.Hour
	maxRuleBytes  = 64 << 10
	maxTitleRunes = 60 // of a proposed title
)

// SigmaDraftRequest names the search or the event that is to become a rule.
type SigmaDraftRequest struct {
	Expr   string        `json:"expr,omitempty" maxLength:"16384" doc:"the search; not used with an event"`
	Store  string        `json:"store" enum:"events,logs,all,alerts" doc:"where it searches; alerts are refused"`
	Event  api.Event     `json:"event,omitempty" doc:"one row of a search's result"`
	Fields []string      `json:"fields,omitempty" maxItems:"50" doc:"of the event; absent: the proposed ones"`
	Title  string        `json:"title,omitempty" maxLength:"200" doc:"absent: one is proposed"`
	Level  string        `json:"level,omitempty" enum:",low,medium,high,critical" doc:"absent: medium"`
	Window time.Duration `json:"window_ns,omitempty" doc:"the time within which a rule counts; absent: 10 minutes"`
}

// SigmaDraft is a rule that has not been issued.
type SigmaDraft struct {
	Text   string        `json:"text" doc:"the rule in YAML"`
	Title  api.Wording   `json:"title"`
	Level  string        `json:"level"`
	Window time.Duration `json:"window_ns,omitempty" doc:"only for a rule that counts"`
	Fields []EventValue  `json:"fields,omitempty" doc:"the fields of the event that a rule can test"`
	Notes  []api.Wording `json:"notes,omitempty" doc:"how the rule differs from the search, and where it cannot run"`
}

// Draft converts a search or an event into a rule. Its errors are problems of the API.
func Draft(r SigmaDraftRequest) (SigmaDraft, error) {
	d := document{store: r.Store, level: cmp.Or(r.Level, "medium"), window: cmp.Or(r.Window, defaultWindow)}
	if err := d.checkSettings(); err != nil {
		return SigmaDraft{}, err
	}
	var draft SigmaDraft
	var required []*condition
	var err error
	if len(r.Event) > 0 {
		required, draft.Fields, err = d.readEvent(r.Event, r.Fields)
	} else {
		required, draft.Notes, err = d.readSearch(r.Expr)
	}
	if err != nil {
		return SigmaDraft{}, err
	}
	if len(required) == 0 {
		return SigmaDraft{}, errNoCondition()
	}
	if title := strings.Join(strings.Fields(strings.ToValidUTF8(r.Title, "")), " "); title != "" {
		d.title = api.Wording{ZH: title, EN: title}
	}
	d.source, required = findStandardSource(d.store, required, d.count.fields())
	d.detection = joinConditions(opAnd, required...)

	draft.Text = d.yaml()
	draft.Title = d.title
	draft.Level = d.level
	draft.Notes = append(draft.Notes, d.notes()...)
	if d.count != nil {
		draft.Window = d.window
	}
	if len(draft.Text) > maxRuleBytes {
		return SigmaDraft{}, api.Problemf(api.CodeBadRequest, "use fewer terms", "the rule would be longer than %d bytes",
			maxRuleBytes)
	}
	_, refused := sigma.Compile([]sigma.File{{Name: "rule.yml", Text: []byte(draft.Text)}}, rule.Options{})
	if len(refused) > 0 {
		return SigmaDraft{}, api.Problemf(api.CodeBadRequest, "", "the rule is refused: %v", refused[0])
	}
	return draft, nil
}

func (d *document) checkSettings() error {
	switch {
	case d.store == "alerts":
		return api.Problemf(api.CodeBadRequest, "search traffic or logs", "rules match traffic and logs, not alerts")
	case !slices.Contains([]string{rule.StoreEvents, rule.StoreLogs, rule.StoreAll}, d.store):
		return api.Problemf(api.CodeBadRequest, "", "store %q is not known: write events, logs or all", d.store)
	case !slices.Contains([]string{"low", "medium", "high", "critical"}, d.level):
		return api.Problemf(api.CodeBadRequest, "", "the level is %q, want low, medium, high or critical", d.level)
	case d.window < time.Second || d.window > maxWindow || d.window%time.Second != 0:
		return api.Problemf(api.CodeBadRequest, "", "the window is %s, want whole seconds from 1s to 24h", d.window)
	}
	return nil
}

// readSearch returns the conditions that a search requires of an event, and notes on its terms.
func (d *document) readSearch(expr string) (required []*condition, notes []api.Wording, err error) {
	typed := strings.TrimSpace(logsql.OriginalInput(expr))
	expansion := logsql.ExpandForRule(d.store, logsql.OriginalInput(expr))
	if expansion.Err != nil {
		return nil, nil, api.Problemf(api.CodeBadRequest, "", "%v", expansion.Err)
	}
	if expansion.Search == nil {
		return nil, nil, unsupported(typed)
	}
	terms, pipes := splitSearch(expansion)
	d.count, err = readCount(pipes)
	if err != nil {
		return nil, nil, err
	}
	if d.store == rule.StoreAll {
		terms, err = d.readStoreTerm(terms)
		if err != nil {
			return nil, nil, err
		}
	}
	for _, term := range terms {
		// Hours of the day and days of the week are conditions on an event, and must not be dropped.
		isPeriod := term.Kind == logsql.KindTime && !strings.Contains(term.String(), "_range")
		if isPeriod {
			notes = append(notes, api.Wordingf("时间条件 %s 已去掉：规则对今后的每条事件生效。",
				"The time filter %s is left out: a rule applies to every new event.", term.String()))
		}
		if isPeriod || term.Kind == logsql.KindAll {
			continue
		}
		translated, err := translate(term)
		if err != nil {
			return nil, nil, err
		}
		required = append(required, translated)
	}
	if len(required) == 0 && d.count != nil && len(d.count.fields()) > 0 {
		required = append(required, newLeaf(d.count.fields()[0], "|exists", "true"))
	}
	for _, field := range expansion.UnknownFields {
		if field == storeField {
			continue
		}
		notes = append(notes, api.Wordingf("并非所有事件都有字段 %s，请通过试运行确认。",
			"Not all events have the field %s. Try the rule to be sure.", field))
	}
	d.description = typed
	d.title = api.Wordingf("命中检索：%s", "Search matched: %s", shorten(typed))
	return required, notes, nil
}

// readStoreTerm narrows a rule on all stores to the one store that a term requires, and returns the other terms.
func (d *document) readStoreTerm(terms []*logsql.Node) (others []*logsql.Node, err error) {
	for _, term := range terms {
		isOneValue := (term.Kind == logsql.KindEqual || term.Kind == logsql.KindIn) && len(term.Args) == 1
		switch {
		case term.Field == storeField && isOneValue && d.store == rule.StoreAll:
			d.store = term.Text()
		case readsField(term, storeField):
			return nil, unsupported(storeField + ":")
		default:
			others = append(others, term)
		}
	}
	if slices.Contains(d.count.fields(), storeField) {
		return nil, unsupported("by (" + storeField + ")")
	}
	return others, d.checkSettings()
}

// readEvent returns the conditions for the chosen fields of an event, and the fields that could be chosen.
func (d *document) readEvent(row api.Event, chosen []string) ([]*condition, []EventValue, error) {
	if len(row) > maxEventFields {
		return nil, nil, api.Problemf(api.CodeBadRequest, "", "the event has more than %d fields", maxEventFields)
	}
	if d.store == rule.StoreAll && row[storeField] != "" {
		d.store = row[storeField]
		if err := d.checkSettings(); err != nil {
			return nil, nil, err
		}
		row = maps.Clone(row)
		delete(row, storeField)
	}
	if len(chosen) == 0 {
		chosen = proposeFields(row)
	}
	required, err := eventConditions(row, chosen)
	if err != nil {
		return nil, nil, err
	}
	var pairs, tellingValues []string
	for _, field := range chosen {
		pairs = append(pairs, field+"="+row[field])
		if !slices.Contains(sourceFields, field) {
			tellingValues = append(tellingValues, row[field])
		}
	}
	d.description = strings.Join(pairs, " ")
	subject := cmp.Or(strings.Join(tellingValues, " "), d.description)
	d.title = api.Wordingf("发现同类事件：%s", "Similar event: %s", shorten(subject))
	return required, listFields(row, chosen), nil
}

// shorten returns a text on one line, at a length that suits a title.
func shorten(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if utf8.RuneCountInString(text) <= maxTitleRunes {
		return text
	}
	return string([]rune(text)[:maxTitleRunes]) + "…"
}

// notes describes the limits of the finished rule.
func (d *document) notes() (notes []api.Wording) {
	if d.count != nil {
		notes = append(notes, api.Wording{
			ZH: "每个节点在时间窗口内各自计数；分组不区分大小写，缺少分组字段的事件不计入。",
			EN: "Each node counts by itself. Groups ignore case, and omit events that lack their field.",
		})
	}
	if d.source == (rule.Source{}) {
		notes = append(notes, api.Wording{ZH: "此规则不限日志源。", EN: "The rule reads every log source."})
	}
	return notes
}
