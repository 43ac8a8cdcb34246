package hunt

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// AlertRule is the rule of the alerts about past occurrences.
const AlertRule = "intel-retro-hunt"

// MaxFilterValues is the largest number of indicator values that are searched without a [Sweep].
const MaxFilterValues = 2000

const (
	week = 7 * claim.Day
	// maxRows limits the groups of one answer.
	maxRows = 50_000
)

// Store is an event store.
type Store interface {
	// Flush makes the most recently stored events visible to queries.
	Flush(context.Context, event.Class) error
	Query(context.Context, event.Class, victorialogs.Query, func(victorialogs.Row) error) error
	Retention(event.Class) time.Duration
}

// Flush makes all traffic and logs that a store has taken visible.
func Flush(ctx context.Context, store Store) error {
	return errors.Join(store.Flush(ctx, event.ClassTraffic), store.Flush(ctx, event.ClassLog))
}

func filterNode(node string) []string { return []string{fmt.Sprintf("{%s=%q}", event.Node, node)} }

// findOldest returns a time before which the store has no events.
func findOldest(store Store, class event.Class) time.Time {
	return time.Now().Add(-store.Retention(class) - week)
}

// NewQuery returns a function that answers the queries of package past from the events of one node, named SITE/NODE.
func NewQuery(store Store, node string) past.QueryFunc {
	site, _, _ := strings.Cut(node, "/")
	return func(ctx context.Context, r api.QueryRequest) (result api.QueryResult, err error) {
		class := event.ClassTraffic
		if r.Store == logsql.Logs {
			class = event.ClassLog
		}
		if r.Step > 0 { // to search an empty month costs less than to find out that it is empty
			for at := r.Until.Add(-r.Step); at.After(findOldest(store, class)); at = at.Add(-r.Step) {
				result.Steps = append(result.Steps, api.StepCount{At: at, Count: 1})
			}
		} else {
			q := victorialogs.Query{Start: r.Since, End: r.Until, ExtraFilters: filterNode(node)}
			q.Query = fmt.Sprint(r.Expr, " | limit ", maxRows)
			err = store.Query(ctx, class, q, func(row victorialogs.Row) error {
				group := api.Event{}
				for _, value := range row {
					group[value.Name] = value.Text
				}
				result.Events = append(result.Events, group)
				return nil
			})
		}
		result.Truncated = len(result.Events) == maxRows
		result.Sites = []api.SiteAnswer{{Site: site, Status: "answered", Rows: uint64(len(result.Events))}}
		return result, err
	}
}

// LacksDigest reports whether a node has stored a file in traffic without this kind of digest.
func LacksDigest(ctx context.Context, store Store, node, kind string) (lacks bool, err error) {
	q := victorialogs.Query{Query: past.FilterWithoutDigest(logsql.Events, kind) + " | limit 1", ExtraFilters: filterNode(node)}
	err = store.Query(ctx, event.ClassTraffic, q, func(victorialogs.Row) error {
		lacks = true
		return nil
	})
	return lacks, err
}

// Group is a set of events that have the same value in one indicator field.
type Group struct {
	// Place names the event field and the kind of indicator that it holds.
	Place intel.Place
	Event event.Event // holds the fields that the events share
	past.Tally
}

// digestList stands for [intel.DigestListField], which has no name in the dictionary of fields.
var digestList intel.Place

// Sweep calls yield for each value that may be an indicator in the events that a node stored before a time. It reads a
// week at a time, the newest first. The Group is reused between calls.
func Sweep(ctx context.Context, store Store, node string, before time.Time, yield func(*Group)) error {
	for _, class := range []event.Class{event.ClassTraffic, event.ClassLog} {
		for end := before; end.After(findOldest(store, class)); end = end.Add(-week) {
			for _, place := range append(intel.Places(), digestList) {
				q := victorialogs.Query{Start: end.Add(-week), End: end, ExtraFilters: filterNode(node)}
				if err := sweepPlace(ctx, store, class, q, place, yield); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// sweepPlace groups the events by the field of place. If the field is matched together with the destination port, or
// holds only the host of a URL, the port or the rest of the URL is part of the grouping too.
func sweepPlace(ctx context.Context, store Store, class event.Class, q victorialogs.Query, place intel.Place, yield func(*Group)) error {
	groupBy := []string{intel.DigestListField}
	if place != digestList {
		groupBy[0] = place.Field.String()
	}
	if place.Port {
		groupBy = append(groupBy, event.DestinationPort.String())
	}
	if place.Kind == intel.URL {
		groupBy = append(groupBy, event.URLOriginal.String())
	}
	q.Query = groupBy[0] + ":* | stats by (" + strings.Join(groupBy, ", ") + ") count() events, min(_time) earliest, max(_time) latest"
	g := Group{Place: place}
	return store.Query(ctx, class, q, func(r victorialogs.Row) error {
		count, err := strconv.ParseUint(r.Get("events"), 10, 64)
		first, firstErr := time.Parse(time.RFC3339Nano, r.Get("earliest"))
		last, lastErr := time.Parse(time.RFC3339Nano, r.Get("latest"))
		if err = errors.Join(err, firstErr, lastErr); err != nil {
			return fmt.Errorf("read what the store has counted: %w", err)
		}
		g.Tally = past.Tally{First: first, Last: last, Events: count}
		g.Event.Reset("", last)
		g.Event.Class = class
		for _, name := range groupBy {
			g.Event.Str(g.Event.Name(name), r.Get(name))
		}
		if place != digestList {
			yield(&g)
		}
		intel.EachListedDigest(r.Get(intel.DigestListField), func(listed intel.Place, digest string) {
			g.Place = listed
			g.Event.Str(listed.Field, digest)
			yield(&g)
		})
		return nil
	})
}
