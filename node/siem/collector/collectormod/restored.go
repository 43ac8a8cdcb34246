package collectormod

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/node/siem/collector"
	"fengsui/node/storage/restores"
	"fengsui/node/storage/victorialogs"
)

// listLastTags passes the tag of the last stored line of each of an input's files to visit, if this node was restored.
func (m *Module) listLastTags(ctx context.Context, input string, visit func(file, tag string)) error {
	const timeout = 5 * time.Minute
	records, err := restores.Open(m.Documents()).List()
	isRestored := slices.ContainsFunc(records, func(r *restores.Record) bool { return r.Node == m.Config.Node })
	if err != nil || !isRestored || m.events.Store == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := m.events.Store.Ready(ctx); err != nil {
		return err
	}
	query := fmt.Sprintf("%[1]s:=%[2]q %[3]s:* | fields %[3]s, %[4]s, %[5]s, event.sequence"+
		" | sort by (event.sequence desc) partition by (%[4]s, %[5]s) limit 1",
		event.Collector, input, collector.TagField, event.Node, event.Sender)
	return m.events.Store.Query(ctx, event.ClassLog, victorialogs.Query{Query: query}, func(r victorialogs.Row) error {
		visit(r.Get(event.Sender.String()), r.Get(collector.TagField))
		return nil
	})
}
