package threatintel

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/victorialogs"
)

const (
	sweepEvery  = time.Hour        // at most: it reads all that is stored
	secondLook  = 15 * time.Second // for the events that were on their way into the store
	alertsAHunt = 100
)

// progress says for each source when the newest claim was added that a node has hunted for.
type progress map[string]time.Time

// hunter looks in stored events for what is new: in what people have entered, or in parts. The two go apart, so that no person waits for a sweep.
func (l *Service) hunter(hand bool) chore {
	name := l.cfg.Node + map[bool]string{true: "/hand", false: "/parts"}[hand]
	var swept time.Time
	var last quarry
	return func(ctx context.Context, v *view) (time.Duration, error) {
		done, _, err := l.hunts.Get(l.cfg.Site, name)
		if err != nil || l.cfg.Events == nil {
			return 0, err
		}
		q, err := l.quarry(v, hand, done)
		switch {
		case err != nil:
			return 0, err
		case maps.EqualFunc(q.through, done, time.Time.Equal):
			if wait := secondLook - time.Since(last.known); wait > 0 {
				return wait, nil
			}
			q, last = last, quarry{}
			return 0, l.hunt(ctx, v, q)
		case len(q.claims) <= hunt.Few:
			last = quarry{claims: append(last.claims[max(0, len(last.claims)+len(q.claims)-hunt.Few):], q.claims...), known: q.known}
		case time.Since(swept) < sweepEvery:
			return sweepEvery - time.Since(swept), nil
		}
		if err = l.hunt(ctx, v, q); len(q.claims) > hunt.Few && !errors.Is(err, victorialogs.ErrDown) {
			swept = time.Now()
		}
		if err != nil {
			return 0, err
		}
		return secondLook, l.hunts.Put(name, q.through)
	}
}

type quarry struct {
	claims  []claim.Claim // more than hunt.Few stand for all there are
	known   time.Time     // later events have met them as they came
	through progress
}

func (l *Service) quarry(v *view, hand bool, done progress) (quarry, error) {
	q := quarry{known: time.Now(), through: progress{}}
	for i, s := range v.sources {
		if (s.Kind == claim.ManualSource) != hand {
			continue
		}
		q.through[s.id()] = s.newest()
		if err := l.reader(v).since(i, done[s.id()], func(d dated) bool {
			if !d.Revoked && !d.Benign && d.Confidence > 0 && hunt.Can(d.Kind) {
				q.claims = append(q.claims, d.Claim)
			}
			return len(q.claims) <= hunt.Few
		}); err != nil {
			return q, err
		}
	}
	return q, nil
}

// hunt records what it finds, and raises an alert for each value that the site has met without knowing.
func (l *Service) hunt(ctx context.Context, v *view, q quarry) error {
	entries, sums := map[string]*Entry{}, map[string]Sighting{}
	var met []*Entry
	seek := v.everything(func(e *Entry) { met = append(met, e) })
	if err := hunt.Search(ctx, l.cfg.Events, l.cfg.Site.String()+"/"+l.cfg.Node, q.claims, q.known, func(g *hunt.Group) {
		met = met[:0]
		seek.At(g.Place, &g.Event)
		for _, e := range met {
			if sum := sums[e.Key]; e.InForce() && (sum.Stored > 0 || len(sums) < sightingsMax) {
				sum.add(Sighting{First: g.First, Last: g.Last, Stored: g.Count})
				entries[e.Key], sums[e.Key] = e, sum
			}
		}
	}); err != nil {
		return fmt.Errorf("look for indicators in stored events: %w", err)
	}
	raised := 0
	for _, e := range slices.SortedFunc(maps.Values(entries), func(a, b *Entry) int { return b.Confidence - a.Confidence }) {
		sum, before := sums[e.Key], l.sightings.of(e.Key, l.within(l.cfg.Site.String()+"!"))
		news := len(before) == 0 || before[0].First.Sub(sum.First) > time.Minute
		if news || before[0].Hits == 0 {
			l.sightings.note(e, sum) // else it was known, and these events were counted as hits
		}
		if news && e.State == claim.Active && raised < alertsAHunt {
			a := e.explain(e.indicator().Alert(time.Now(), ""))
			a.Metadata["title_zh"] = []string{"回查发现：" + a.Metadata["title_zh"][0]}
			a.Rule, a.Msg = "intel-retro-hunt", "Met before it was known: "+a.Msg
			a.Metadata["first_seen"], a.Metadata["stored_events"] = []string{sum.First.Format(time.RFC3339)}, []string{fmt.Sprint(sum.Stored)}
			l.cfg.Raise(a)
			raised++
		}
	}
	l.sightings.flush()
	return nil
}

// hunted lists the sites of which a node has looked for a value in its stored events.
func (l *Service) hunted(v *view, about *claim.Claim, within func(identity.Site) bool) (sites []string, err error) {
	places := v.places(about)
	err = l.hunts.Each("", "", func(it lwwstore.Item[progress]) bool {
		for _, at := range places {
			if s := v.sources[at.Source]; within(it.Origin) && hunt.Can(about.Kind) && !it.Value[s.id()].Before(s.added(at)) {
				sites = append(sites, it.Origin.String())
			}
		}
		return true
	})
	return slices.Compact(sites), err
}

// within reads a scope: a site with all below it, with "!" behind it alone, and without one everything.
func (l *Service) within(scope string) func(identity.Site) bool {
	top, alone := strings.CutSuffix(scope, "!")
	return func(s identity.Site) bool {
		return top == "" || s.String() == top || !alone && l.cfg.Tree.Contains(identity.Site(top), s)
	}
}
