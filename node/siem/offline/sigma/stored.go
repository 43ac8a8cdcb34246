package sigma

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/analyze/sigma"
	"fengsui/capture/event"
	"fengsui/node/api"
)

// Querier answers queries about stored events. A node's API client implements it.
type Querier interface {
	Query(ctx context.Context, r api.QueryRequest) (api.QueryResult, error)
}

// Stored selects the stored events to evaluate.
type Stored struct {
	Querier      Querier
	Stores       []string // names of the stores to query: "logs", "events" or both
	Since, Until time.Time
	Scope        string // "site" for this site, "subtree" to include those below, or a site code
	Deadline     time.Duration
}

// classes maps store names to event classes.
var classes = map[string]event.Class{"logs": event.ClassLog, "events": event.ClassTraffic}

// pageRows is how many events are fetched at once.
const pageRows = 1000

// evaluateStored queries the events that each rule could match, and evaluates them.
func (r *run) evaluateStored(ctx context.Context) error {
	for _, rule := range r.set.Rules() {
		for _, store := range r.Stored.Stores {
			// Filter translates the rule into a query for the events that it could match. It returns false if the
			// rule's log source has no events in this store.
			filter, applies := rule.Filter(classes[store])
			if !applies {
				continue
			}
			if err := r.queryRule(ctx, rule, store, filter); err != nil {
				return fmt.Errorf("rule %s: %w", rule.Key(), err)
			}
		}
	}
	return nil
}

func (r *run) queryRule(ctx context.Context, rule *sigma.Rule, store, filter string) error {
	q := api.QueryRequest{
		Expr:     filter,
		Store:    store,
		Since:    r.Stored.Since,
		Until:    r.Stored.Until,
		Scope:    r.Stored.Scope,
		Deadline: r.Stored.Deadline,
		Limit:    pageRows,
	}
	for {
		answer, err := r.Stored.Querier.Query(ctx, q)
		if err != nil {
			return err
		}
		for _, s := range answer.Sites {
			if s.Status != "answered" {
				r.incompleteSites[s.Site] = strings.TrimSpace(s.Status + " " + s.Reason)
			}
		}
		for _, row := range answer.Events {
			r.eventCount++
			// r.file names the input from which the current event comes, and findings are counted under that name. A
			// stored event has no file, so the name of the node that stored it is used.
			r.file = row[event.Node.String()]
			r.evaluateRow(rule, store, row)
		}
		q.After = answer.Next
		if q.After == "" || len(answer.Events) == 0 {
			return nil
		}
	}
}

// evaluateRow evaluates a stored event against the rule that it was fetched for. Matches of other rules are ignored,
// because those rules fetch the event themselves.
func (r *run) evaluateRow(rule *sigma.Rule, store string, row api.Event) {
	e := &r.storedEvent
	FillEvent(e, row)
	e.Class = classes[store]
	r.evaluator.Evaluate(e, func(matched *sigma.Rule) {
		if matched != rule {
			return
		}
		// Report ordinary rules at once. A rule with a Window is a correlation over time, and a Silent rule only
		// provides input for correlations. Their findings come later, from the buffered events.
		if !rule.Silent && rule.Window == nil {
			r.recordFinding(r.evaluator.NewFinding(rule, e))
		}
		// Several rules may fetch the same event, so buffer it for correlations only once. The node's name (in r.file)
		// and the sequence number identify the event.
		id := r.file + "/" + strconv.FormatUint(e.Sequence, 10)
		if (rule.FeedsCorrelation() || rule.AddsUp()) && !r.bufferedIDs[id] {
			r.bufferedIDs[id] = true
			r.bufferEvent(e)
		}
	})
}

// FillEvent sets e from a stored event.
func FillEvent(e *event.Event, row api.Event) {
	at, _ := time.Parse(time.RFC3339Nano, row["@timestamp"]) // the store writes only this format
	e.Reset(row["event.dataset"], at)
	e.Sequence, _ = strconv.ParseUint(row["event.sequence"], 10, 64)
	for name, value := range row {
		if items := parseList(value); items != nil {
			e.Strs(e.Name(name), items)
		} else {
			e.Str(e.Name(name), value)
		}
	}
}

// parseList parses a list, which the store keeps as JSON. It returns nil if value is not a list.
func parseList(value string) (items []string) {
	if !strings.HasPrefix(value, "[") {
		return nil
	}
	list, err := fastjson.Parse(value)
	if err != nil {
		return nil // plain text that begins with a bracket
	}
	for _, item := range list.GetArray() {
		items = append(items, valueText(item))
	}
	return items
}

func valueText(v *fastjson.Value) string {
	if v.Type() == fastjson.TypeString {
		return string(v.GetStringBytes())
	}
	return v.String()
}
