package triage

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
)

// Workload is how the groups of one site have been dealt with.
type Workload struct {
	Groups, Unassigned int
	Taken              int   // groups on which somebody has acted
	WaitSeconds        int64 // the sum of their waits, from the first alert to the first act
}

// Workloads are those of the sites that have groups.
type Workloads struct {
	Sites   map[identity.Site]Workload
	Partial bool // some groups are missing
}

// Workloads counts the groups that List gives for the same scope and time.
func (d *Service) Workloads(ctx context.Context, scope string, from, to time.Time) (Workloads, error) {
	now := time.Now().UTC()
	groups, listing, err := d.during(ctx, &Filter{Scope: Scope(scope), From: from, To: to}, now)
	if err != nil {
		return Workloads{}, err
	}
	standings, err := d.standingsOf(groups)
	if err != nil {
		return Workloads{}, err
	}
	out := Workloads{Sites: map[identity.Site]Workload{}, Partial: !listing.Partial.IsZero()}
	var touched []*Group
	var cases []acts.Case
	for i, g := range groups {
		w := out.Sites[g.Origin]
		if w.Groups++; standings[i].at(now, g).State == StateOpen {
			w.Unassigned++
		}
		if out.Sites[g.Origin] = w; standings[i] != nil {
			touched, cases = append(touched, g), append(cases, g.ID.asCase())
		}
	}
	read, err := d.cfg.Log.Read(cases...)
	if err != nil {
		return Workloads{}, err
	}
	for i, g := range touched {
		if at, ok := derive(read[i]).taken(); ok {
			w := out.Sites[g.Origin]
			w.Taken, w.WaitSeconds = w.Taken+1, w.WaitSeconds+int64(max(at.Sub(g.First), 0)/time.Second)
			out.Sites[g.Origin] = w
		}
	}
	return out, nil
}

// taken tells when somebody first answered for a group. A note does not, nor does handing it on.
func (c course) taken() (time.Time, bool) {
	for _, a := range c.acts {
		if !a.Undone && slices.Contains([]Verb{Take, False, Close, Block}, a.Verb) {
			return a.At, true
		}
	}
	return time.Time{}, false
}
