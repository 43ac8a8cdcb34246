package ferry

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/ferry/feed"
)

const (
	pausesMax = 16
	lossesMax = 4
	// lossMargin allows for a backup that copies the ledger earlier than the state of the link.
	lossMargin = time.Hour
	// lossTTL is how long a neighbour is offered what it has lost.
	lossTTL = 30 * 24 * time.Hour
)

// loss is a period in which a neighbour wrote files that it no longer knows of.
type loss struct {
	feed.Period
	Noticed time.Time `json:"noticed"`
}

// recordPause notes that this site, as far as it knows, has written nothing between its last file and now.
func (out *outbound) recordPause() {
	pause := feed.Period{Until: time.Now().UnixNano() - 1}
	if !out.Written.IsZero() {
		pause.From = out.Written.UnixNano()
	}
	out.Pauses = slices.DeleteFunc(out.Pauses, func(p feed.Period) bool { return p.From == pause.From })
	out.Pauses = append(out.Pauses[max(len(out.Pauses)-pausesMax+1, 0):], pause)
}

// noticeLoss records a loss if a file was written in one of the neighbour's pauses. It returns that pause's index, or -1.
func (in *inbound) noticeLoss(written int64) int {
	i := slices.IndexFunc(in.Pauses, func(p feed.Period) bool { return p.Contains(written) })
	if i < 0 {
		return i
	}
	lost := feed.Period{From: max(in.Pauses[i].From-int64(lossMargin), 0), Until: written}
	if known := slices.IndexFunc(in.Losses, func(l loss) bool { return l.From == lost.From }); known >= 0 {
		lost.Until = max(lost.Until, in.Losses[known].Until)
		in.Losses = slices.Delete(in.Losses, known, known+1)
	}
	in.Losses = append(in.Losses[max(len(in.Losses)-lossesMax+1, 0):], loss{Period: lost, Noticed: time.Now()})
	return i
}

// adoptPauses compares the neighbour's newest file with the one before it.
func (r *runner) adoptPauses(in *inbound, m *manifest) {
	in.Pauses = m.Pauses
	if m.Series == in.Series {
		return
	}
	i := in.noticeLoss(in.Written)
	if i < 0 || i == len(in.Pauses)-1 {
		return
	}
	// No file of the first series after the loss has come, so it is not known which positions were used again.
	for name, f := range in.Feeds {
		source, _ := r.sourceOf(name)
		if _, holdsDecisions := source.(feed.Returner); holdsDecisions {
			f.Have = nil
		}
	}
}

// listSources returns the sources for a neighbour by their prefix. That of lost data is "SOURCE@FROM-UNTIL".
func (r *runner) listSources(in *inbound) map[string]feed.Source {
	in.Losses = slices.DeleteFunc(in.Losses, func(l loss) bool { return time.Since(l.Noticed) > lossTTL })
	sources := maps.Clone(r.Sources)
	for _, l := range in.Losses {
		for prefix, source := range r.Sources {
			if returner, ok := source.(feed.Returner); ok {
				sources[fmt.Sprintf("%s@%d-%d", prefix, l.From, l.Until)] = returner.SelectLost(l.Period)
			}
		}
	}
	return sources
}

// findSource returns the source for a prefix that listSources has given, here or at the neighbour, or else nil.
func (r *runner) findSource(prefix string) feed.Source {
	name, period, isLost := strings.Cut(prefix, "@")
	if !isLost {
		return r.Sources[name]
	}
	var lost feed.Period
	returner, ok := r.Sources[name].(feed.Returner)
	if _, err := fmt.Sscanf(period, "%d-%d", &lost.From, &lost.Until); err != nil || !ok {
		return nil
	}
	return returner.SelectLost(lost)
}
