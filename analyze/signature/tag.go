package signature

import (
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// TaggedPacket is called for each tagged packet. When a rule with the tag keyword alerts, the following packets of the
// same flow or host are tagged, for a number of packets, bytes or seconds. The function gets the packet, its flow (nil
// if it has none), and the IDs of the rule.
type TaggedPacket func(p *packet.Packet, f *flow.Flow, gid, sid uint32)

// OnTagged sets the callback for packets that rules have tagged. Without one, tags have no effect.
func (w *Worker) OnTagged(report TaggedPacket) { w.onTaggedPacket = report }

// tagMetric is the unit that a tag counts.
type tagMetric uint8

const (
	tagPackets tagMetric = iota
	tagBytes
	tagSeconds
)

// defaultTagPackets is the number of packets for which a tag without a count lasts.
const defaultTagPackets = 256

// tagsMax limits the tags of one flow or host, and hostsTaggedMax the tagged hosts.
const (
	tagsMax        = 32
	hostsTaggedMax = 1 << 16
)

// tagIdleTime is how long a tag that counts packets or bytes keeps its place in a full table while its host is silent.
const tagIdleTime = 10 * time.Minute

// tagSpec is a tag keyword.
type tagSpec struct {
	onHost   bool
	onSource bool // with onHost: tag the packet's source rather than its destination
	metric   tagMetric
	count    uint64
}

// activeTag is a tag that is in force on a flow or a host.
type activeTag struct {
	gid, sid    uint32
	metric      tagMetric
	remaining   uint64    // packets or bytes
	until       time.Time // its end for the metric seconds; otherwise tagIdleTime after its last packet
	startPacket uint64    // number of the packet that began it
}

// consume reports whether the tag applies to the packet and whether it is exhausted, and deducts the packet from it.
func (t *activeTag) consume(p *packet.Packet) (applies, exhausted bool) {
	// Neither the packet that raised the alert nor a synthetic packet at the end of a flow counts.
	if p.Number == t.startPacket || p.Pseudo {
		return false, false
	}
	if t.metric == tagSeconds {
		return !p.Time.After(t.until), p.Time.After(t.until)
	}
	t.until = p.Time.Add(tagIdleTime)
	if t.metric == tagBytes {
		n := uint64(len(p.Data))
		if n >= t.remaining {
			return true, true
		}
		t.remaining -= n
		return true, false
	}
	// The remaining metric is tagPackets.
	t.remaining--
	return true, t.remaining == 0
}

// hostTags are the tags of hosts, shared by the workers of an engine.
type hostTags struct {
	hostCount atomic.Int64  // len(hosts), so that packets can skip the lock
	refused   atomic.Uint64 // tags for which the table had no room
	mu        sync.Mutex
	hosts     map[netip.Addr][]activeTag
	sweptAt   time.Time // packet time of the last search for expired tags
}

// startTags activates the tags of a rule that has alerted.
func (w *Worker) startTags(s *sig) {
	if w.onTaggedPacket == nil {
		return
	}
	for _, spec := range s.tags {
		t := activeTag{gid: s.GID, sid: s.SID, metric: spec.metric, remaining: spec.count, startPacket: w.pkt.Number}
		t.until = w.pkt.Time.Add(tagIdleTime)
		if spec.metric == tagSeconds {
			t.until = w.pkt.Time.Add(time.Duration(spec.count) * time.Second)
		}
		switch {
		case spec.onHost && w.pkt.IPVersion != 0:
			addr := w.pkt.Dst
			if spec.onSource {
				addr = w.pkt.Src
			}
			w.shared.tags.add(addr, t, w.pkt.Time)
		case !spec.onHost && w.flow != nil:
			// rare returns the part of the flow's state that is allocated only when needed.
			rareState := w.rare()
			rareState.tags = addTag(rareState.tags, t)
		}
	}
}

// addTag renews the tag of the same rule, or adds it.
func addTag(tags []activeTag, t activeTag) []activeTag {
	for i := range tags {
		if tags[i].gid == t.gid && tags[i].sid == t.sid && tags[i].metric == t.metric {
			tags[i] = t
			return tags
		}
	}
	if len(tags) >= tagsMax {
		return tags
	}
	return append(tags, t)
}

func (h *hostTags) add(addr netip.Addr, t activeTag, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.hosts == nil {
		h.hosts = map[netip.Addr][]activeTag{}
	}
	if h.hosts[addr] == nil && len(h.hosts) >= hostsTaggedMax {
		h.removeExpired(now)
		if len(h.hosts) >= hostsTaggedMax {
			h.refused.Add(1)
			return
		}
	}
	h.hosts[addr] = addTag(h.hosts[addr], t)
	h.hostCount.Store(int64(len(h.hosts)))
}

// removeExpired removes the hosts whose tags have all expired. It walks the table at most once a second.
func (h *hostTags) removeExpired(now time.Time) {
	if now.Sub(h.sweptAt).Abs() < time.Second {
		return
	}
	h.sweptAt = now
	isInForce := func(t activeTag) bool { return !now.After(t.until) }
	maps.DeleteFunc(h.hosts, func(_ netip.Addr, tags []activeTag) bool { return !slices.ContainsFunc(tags, isInForce) })
}

// reportTagged reports the packet once for each tag that applies to it.
func (w *Worker) reportTagged() {
	if w.onTaggedPacket == nil {
		return
	}
	// A flow's tags are in the rarely needed part of its state, which is nil until it is first used.
	if w.flowState != nil && w.flowState.rare != nil {
		w.flowState.rare.tags = w.applyTags(w.flowState.rare.tags)
	}
	h := &w.shared.tags
	if h.hostCount.Load() == 0 || w.pkt.IPVersion == 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, addr := range [2]netip.Addr{w.pkt.Src, w.pkt.Dst} {
		tags := h.hosts[addr]
		if tags == nil {
			continue
		}
		tags = w.applyTags(tags)
		if len(tags) > 0 {
			h.hosts[addr] = tags
		} else {
			delete(h.hosts, addr)
		}
	}
	h.hostCount.Store(int64(len(h.hosts)))
}

// applyTags reports the current packet for each of the tags that applies to it, and returns the tags that are not
// exhausted.
func (w *Worker) applyTags(tags []activeTag) []activeTag {
	kept := tags[:0]
	for i := range tags {
		t := tags[i]
		applies, exhausted := t.consume(w.pkt)
		if applies {
			w.onTaggedPacket(w.pkt, w.flow, t.gid, t.sid)
		}
		if !exhausted {
			kept = append(kept, t)
		}
	}
	return kept
}

// optTag reads tag:session|host[,count,packets|bytes|seconds][,src|dst].
func optTag(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	spec := tagSpec{count: defaultTagPackets}
	switch parts[0] {
	case "session":
	case "host":
		spec.onHost = true
	default:
		return errorAt(0, "tag is session or host")
	}
	rest := parts[1:]
	if n := len(rest); n > 0 && (rest[n-1] == "src" || rest[n-1] == "dst") {
		if !spec.onHost {
			return errorAt(0, "a session has no src or dst")
		}
		spec.onSource = rest[n-1] == "src"
		rest = rest[:n-1]
	}
	switch len(rest) {
	case 0:
	case 2:
		n, err := parseUint(rest[0], 1<<32-1)
		if err != nil || n == 0 {
			return errorAt(len(parts[0])+1, "count %q is no number above 0", rest[0])
		}
		metric, ok := map[string]tagMetric{
			"packets": tagPackets,
			"bytes":   tagBytes,
			"seconds": tagSeconds,
		}[strings.ToLower(rest[1])]
		if !ok {
			return errorAt(0, "tag counts packets, bytes or seconds")
		}
		spec.count = n
		spec.metric = metric
	default:
		return errorAt(0, "want tag:session|host[,count,packets|bytes|seconds][,src|dst]")
	}
	b.out.tags = append(b.out.tags, spec)
	return nil
}
