package cloud

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/zone"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

const (
	zonePairsMax    = 5_000  // per node and hour
	alertBucketsMax = 20_000 // for the alerts of one day
	// distinct source addresses, and likewise target addresses, that are counted per bucket
	addressesMax         = 32
	latestAlertsMax      = 10
	trafficFlushInterval = time.Minute
	secondsPerHour       = 3600
)

// zonePair is the source and destination zone of a flow or an alert. At least one of them is a VPC, whose zone is named
// tenant/vpc. TrafficKind is boundary, in-vpc, inter-vpc or management.
type zonePair struct {
	From        string `json:"from,omitempty"`
	To          string `json:"to,omitempty"`
	TrafficKind string `json:"view"`
}

// Volume is an amount of traffic.
type Volume struct {
	Flows uint64 `json:"flows"`
	Bytes uint64 `json:"bytes"`
}

func (v *Volume) add(more Volume) {
	v.Flows = v.Flows + more.Flows
	v.Bytes = v.Bytes + more.Bytes
}

// hourlyTraffic is the traffic that one node saw in one hour. Last is the time of the latest write.
type hourlyTraffic struct {
	Node      string       `json:"node"`
	Last      time.Time    `json:"last"`
	Pairs     []pairVolume `json:"ways"`
	Truncated bool         `json:"rough,omitempty"` // there were more pairs than zonePairsMax
}

type pairVolume struct {
	zonePair
	Volume
}

// meter sums flows in memory until they are stored.
type meter struct {
	mu         sync.Mutex
	volumes    map[zonePair]*Volume
	overflowed bool
	wake       chan struct{}
}

// countFlow adds a flow event to the volume of its zone pair, if either zone is a VPC.
func (m *meter) countFlow(e *event.Event) {
	if e.Kind != event.KindFlow {
		return
	}
	var from, to, trafficKind []byte
	flow := Volume{Flows: 1}
	for _, f := range e.Fields() {
		switch f.Name() {
		case event.ObserverIngressZone:
			from = e.Raw(&f)
		case event.ObserverEgressZone:
			to = e.Raw(&f)
		case event.ZoneClass:
			trafficKind = e.Raw(&f)
		case event.SourceBytes, event.DestinationBytes:
			flow.Bytes += f.Number()
		}
	}
	// Only the zone of a VPC has a slash in its name.
	if bytes.IndexByte(from, '/') < 0 && bytes.IndexByte(to, '/') < 0 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	switch sum := m.volumes[zonePair{string(from), string(to), string(trafficKind)}]; {
	case sum != nil:
		sum.add(flow)
	case len(m.volumes) == zonePairsMax:
		m.overflowed = true
	default:
		m.volumes[zonePair{string(from), string(to), string(trafficKind)}] = new(flow)
		task.Signal(m.wake)
	}
}

// runTrafficWriter stores the first flows after an idle period promptly, and then once a minute.
func (svc *Service) runTrafficWriter(ctx context.Context) {
	var lastWrite time.Time
	// Each round waits until there are flows to store, and then until a minute has passed since the last write, but for
	// at least a second. When ctx ends, both waits are skipped, so that the remaining flows are still written.
	for ; ctx.Err() == nil; lastWrite = time.Now() {
		select {
		case <-ctx.Done():
		case <-svc.trafficMeter.wake:
		}
		task.Sleep(ctx, max(time.Until(lastWrite.Add(trafficFlushInterval)), time.Second))
		if err := svc.writeTraffic(time.Now()); err != nil {
			svc.cfg.Logger.Warn("one minute of cloud traffic is missing from the statistics", "error", err)
		}
	}
}

// writeTraffic adds the volumes in memory to this node's stored traffic of the current hour.
func (svc *Service) writeTraffic(now time.Time) error {
	svc.trafficMeter.mu.Lock()
	volumes := svc.trafficMeter.volumes
	truncated := svc.trafficMeter.overflowed
	svc.trafficMeter.volumes = map[zonePair]*Volume{}
	svc.trafficMeter.overflowed = false
	svc.trafficMeter.mu.Unlock()
	if len(volumes) == 0 {
		return nil
	}
	key := fmt.Sprint(svc.cfg.Node, "/", now.Unix()/secondsPerHour)
	stored, _, err := svc.traffic.Get(svc.cfg.Site, key)
	if err != nil {
		return err
	}
	for i, storedPair := range stored.Pairs {
		if more := volumes[storedPair.zonePair]; more != nil {
			stored.Pairs[i].add(*more)
			delete(volumes, storedPair.zonePair)
		}
	}
	for pair, v := range volumes {
		stored.Pairs = append(stored.Pairs, pairVolume{pair, *v})
	}
	return svc.traffic.Put(key, hourlyTraffic{
		Node:      svc.cfg.Node,
		Last:      now,
		Pairs:     stored.Pairs[:min(len(stored.Pairs), zonePairsMax)],
		Truncated: stored.Truncated || truncated || len(stored.Pairs) > zonePairsMax,
	})
}

// Threat is the part of an alert that a tenant may see.
type Threat struct {
	ID      string        `json:"id"`
	Origin  identity.Site `json:"origin"`
	At      time.Time     `json:"at"`
	Level   int           `json:"level" doc:"1 critical to 4 low"`
	Msg     string        `json:"msg"`
	TitleZH string        `json:"title_zh,omitempty"`
	Source  string        `json:"source,omitempty"`
	Target  string        `json:"target,omitempty"`
}

type alertBucketKey struct {
	zonePair
	origin identity.Site
	hour   int64
}

// alertBucket summarizes the alerts of one zone pair in one hour. sources and targets count the most frequent addresses
// (see tally), and latest holds the newest alerts.
type alertBucket struct {
	// levels counts the alerts by level, from critical to low.
	levels           [4]int
	sources, targets map[string]int
	latest           []Threat
}

// threatCounter counts the last day's alerts that concern clouds. Alerts are read from the ledger on demand, each only
// once.
type threatCounter struct {
	mu           sync.Mutex
	buckets      map[alertBucketKey]*alertBucket
	lastOverflow time.Time // when an alert was last dropped because the buckets were full
}

func (tc *threatCounter) dropBefore(before time.Time) {
	maps.DeleteFunc(tc.buckets, func(k alertBucketKey, _ *alertBucket) bool {
		return k.hour < before.Unix()/secondsPerHour
	})
}

// count adds an alert to the bucket of its zone pair and hour. It ignores an alert that involves no VPC or has overlong
// zone labels. The caller holds mu.
func (tc *threatCounter) count(t Threat, labels map[string][]string) {
	label := func(name string) string { return strings.Join(labels[name], " ") }
	key := alertBucketKey{
		zonePair: zonePair{
			From:        label(zone.LabelSource),
			To:          label(zone.LabelDestination),
			TrafficKind: label(zone.LabelClass),
		},
		origin: t.Origin,
		hour:   t.At.Unix() / secondsPerHour,
	}
	const labelBytesMax = 256
	involvesVPC := strings.Contains(key.From+key.To, "/")
	if !involvesVPC || len(key.From+key.To+key.TrafficKind) > labelBytesMax {
		return
	}
	bucket := tc.buckets[key]
	if bucket == nil {
		if len(tc.buckets) == alertBucketsMax {
			tc.lastOverflow = time.Now()
			return
		}
		bucket = &alertBucket{sources: map[string]int{}, targets: map[string]int{}}
		tc.buckets[key] = bucket
	}
	t.Level = min(max(t.Level, 1), 4)
	// The precision of each format truncates the text to that many characters.
	t.Msg = fmt.Sprintf("%.120s", t.Msg)
	t.TitleZH = fmt.Sprintf("%.60s", label("title_zh"))
	bucket.levels[t.Level-1]++
	bucket.latest = keepNewestThreats(append(bucket.latest, t))
	tally(bucket.sources, t.Source)
	tally(bucket.targets, t.Target)
}

// tally counts a value with the Misra-Gries algorithm, and ignores an empty value. If the value is new and counts is
// full, all other values are decremented instead. This keeps the frequent values no matter when they first appear.
func tally(counts map[string]int, value string) {
	switch {
	case value == "":
	case counts[value] > 0 || len(counts) < addressesMax:
		counts[value]++
	default:
		for other := range counts {
			counts[other]--
			if counts[other] == 0 {
				delete(counts, other)
			}
		}
	}
}

func keepNewestThreats(list []Threat) []Threat {
	slices.SortFunc(list, func(a, b Threat) int { return b.At.Compare(a.At) })
	return list[:min(len(list), latestAlertsMax)]
}
