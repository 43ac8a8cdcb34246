package prevalence

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/infra/background"
	"fengsui/node/infra/limits"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

const (
	// settleTime is how long a hit waits for the request that follows a connection, and for the clients of a resolver.
	settleTime = 2 * time.Second
	// contactRetention is how long a contact or a lookup is remembered after it was last seen.
	contactRetention = time.Hour

	// These limit the different hits that wait, and likewise those that are remembered.
	maxHitsPerFact = 5000
	maxHits        = 100_000
	// Beyond maxHits, each fact still has reservedHitsPerFact, so that the facts of one county cannot displace others.
	reservedHitsPerFact = 10
)

func hasSpace(ofFact, total int) bool {
	return ofFact < reservedHitsPerFact || ofFact < maxHitsPerFact && total < maxHits
}

// hitBuffer takes the hits of the packet workers. It is safe for concurrent use.
type hitBuffer struct {
	wake chan struct{}

	mu     sync.Mutex
	byFact map[fact.Key]map[watch.Hit]past.Tally
	count  int
	lost   uint64
}

func newHitBuffer() *hitBuffer {
	return &hitBuffer{wake: make(chan struct{}, 1), byFact: map[fact.Key]map[watch.Hit]past.Tally{}}
}

func (b *hitBuffer) add(hit watch.Hit, at time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	hits := b.byFact[hit.Fact]
	if hits == nil {
		hits = map[watch.Hit]past.Tally{}
		b.byFact[hit.Fact] = hits
	}
	seen, isKnown := hits[hit]
	if !isKnown && !hasSpace(len(hits), b.count) {
		b.lost++
		return
	}
	if !isKnown {
		b.count++
	}
	hits[hit] = seen.Add(past.Tally{First: at.UTC(), Last: at.UTC()})
	task.Signal(b.wake)
}

func (b *hitBuffer) takeAll() map[fact.Key]map[watch.Hit]past.Tally {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := b.byFact
	b.byFact = map[fact.Key]map[watch.Hit]past.Tally{}
	b.count = 0
	return taken
}

func (b *hitBuffer) describeLimit() limits.Fixed {
	b.mu.Lock()
	defer b.mu.Unlock()
	return limits.Fixed{Name: "matches of the traces to watch for", Used: int64(b.count), Max: maxHits, Lost: b.lost}
}

// recentHits holds what a node has lately seen of one fact.
type recentHits struct {
	*past.HostSet
	// arrivals says when each contact first and last reached this job. Its events may be much older.
	arrivals map[past.Contact]past.Tally
	// pending holds the contacts that have been seen since they were last evaluated.
	pending map[past.Contact]bool
}

// hitEvaluator holds the state of the job that makes leads of hits.
type hitEvaluator struct {
	*leadSender
	recent map[fact.Key]*recentHits
}

func (svc *Service) newHitJob() background.Job {
	j := &hitEvaluator{leadSender: svc.newLeadSender(), recent: map[fact.Key]*recentHits{}}
	return background.Job{
		Name: "make leads of watched traces", Pass: j.pass, EveryNode: true,
		Watch: []background.Watch{background.OnSignal(svc.hits.wake)}, Pause: passInterval,
	}
}

func (j *hitEvaluator) pass(ctx context.Context) (time.Duration, error) {
	now := time.Now()
	j.addHits(now, j.forgetOld(now))
	settled := map[fact.Key]map[past.Contact]bool{}
	var wait time.Duration
	for key, r := range j.recent {
		wait = cmp.Or(wait, contactRetention)
		for c := range r.pending {
			if now.Sub(r.arrivals[c].First) < settleTime {
				wait = passInterval
				continue
			}
			if settled[key] == nil {
				settled[key] = map[past.Contact]bool{}
			}
			settled[key][c] = true
		}
	}
	err := j.sendLeads(ctx, slices.Collect(maps.Keys(settled)), func(key fact.Key, known Address) ([]fact.HostMatch, bool) {
		return j.recent[key].evaluate(j.cfg.Site, key, known, settled[key])
	})
	if err != nil {
		return 0, err
	}
	for key, contacts := range settled {
		maps.DeleteFunc(j.recent[key].pending, func(c past.Contact, _ bool) bool { return contacts[c] })
	}
	return wait, nil
}

// evaluate returns the hosts for which some of the contacts make a lead, and whether hosts share an address.
func (r *recentHits) evaluate(site identity.Site, key fact.Key, known Address, contacts map[past.Contact]bool) ([]fact.HostMatch, bool) {
	sets := map[identity.Site]*past.HostSet{site: r.HostSet}
	names := newNaming(key, known, sets)
	isShared := len(names.findOtherNames(sets)) > 0
	return r.ListHosts(site, func(all []past.Contact) []past.Contact {
		return slices.DeleteFunc(names.keepMatching(all), func(c past.Contact) bool { return !contacts[c] })
	}), isShared
}

// forgetOld drops the facts that are no longer watched for, and old contacts. It returns the number of those that remain.
func (j *hitEvaluator) forgetOld(now time.Time) (count int) {
	for key, r := range j.recent {
		// A full table keeps only what has not been evaluated, so that new hosts always find space.
		isFull := len(r.arrivals) >= maxHitsPerFact/2
		for c, arrived := range r.arrivals {
			if age := now.Sub(arrived.Last); !r.pending[c] && (age >= contactRetention || isFull && age > 2*settleTime) {
				delete(r.arrivals, c)
				delete(r.Contacts, c)
			}
		}
		if len(r.arrivals) == 0 || j.detector.FindItem(key) == nil {
			delete(j.recent, key)
			continue
		}
		count += len(r.arrivals)
	}
	return count
}

func (j *hitEvaluator) addHits(now time.Time, count int) {
	var lost uint64
	for key, hits := range j.hits.takeAll() {
		r := j.recent[key]
		if r == nil {
			r = &recentHits{HostSet: past.NewHostSet(), arrivals: map[past.Contact]past.Tally{}, pending: map[past.Contact]bool{}}
			j.recent[key] = r
		}
		for hit, seen := range hits {
			c := past.Contact{Host: past.NewHost(hit.Client, hit.Host), Port: hit.Port, Name: hit.Name, Via: hit.Via}
			if _, isKnown := r.arrivals[c]; !isKnown {
				if !hasSpace(len(r.arrivals), count) {
					lost++
					continue
				}
				count++
			}
			if hit.Server.IsValid() && hit.Server != hit.Client && len(r.Servers) < maxHitsPerFact {
				r.Servers[hit.Server.String()] = true
			}
			r.Contacts[c] = r.Contacts[c].Add(seen)
			r.arrivals[c] = r.arrivals[c].Add(past.Tally{First: now, Last: now})
			r.pending[c] = true
		}
	}
	j.hits.mu.Lock()
	defer j.hits.mu.Unlock()
	j.hits.lost += lost
}
