package cli

import (
	"slices"

	"fengsui/node/api"
	"fengsui/node/infra/limits"
	"fengsui/node/module/command"
)

// limitLines returns the status lines for the node's limits, as alternating labels and texts for command.PrintPairs. It
// shows the size of the observation store, which holds observed data outside the ledger. It shows other limits only if
// they are nearly reached or have caused losses. Caches are skipped, because they are full by design.
func limitLines(e command.Env, list []api.LimitStatus) (out []any) {
	settable := limits.Settable()
	for _, l := range list {
		isNormal := func(row limits.Limit) bool { return row.Key == l.Key && (row.Cache || row.Rolling && l.Lost == 0) }
		if slices.ContainsFunc(settable[:], isNormal) {
			continue
		}
		// The observation store has two limits. The limit for this site's observations is always shown. The limit for
		// those of the sites below is shown once there are any.
		label := "limit"
		isOwnObservations := l.Key == settable[limits.Observations].Key
		hasObservationsBelow := l.Key == settable[limits.ObservationsBelow].Key && l.Used > 0
		if isOwnObservations || hasObservationsBelow {
			label = "observed"
		} else if l.Lost == 0 && !limits.NearlyFull(l.Used, l.Max) {
			continue
		}
		line := e.Sprintf("%d of %d (%s)", l.Used, l.Max, l.Key)
		if l.Bytes {
			line = e.Sprintf("%d of %d MB (%s)", l.Used>>20, l.Max>>20, l.Key)
		}
		if l.Lost > 0 && l.Key == settable[limits.FoldedAlerts].Key {
			line += e.Sprintf(", %d alerts kept without folding", l.Lost)
		} else if l.Lost > 0 {
			line += e.Sprintf(", %d items dropped", l.Lost)
		}
		out = append(out, label, line)
	}
	return out
}
