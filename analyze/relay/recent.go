package relay

import (
	"bytes"
	"hash/maphash"
	"net/netip"
	"sync/atomic"
	"time"

	"fengsui/internal/strutil"
)

const (
	// requestWindow is how long after a client's request a relay's request for the same name is attributed to that
	// client. A relay is a DNS forwarder or a forward proxy, which repeats the requests of its clients.
	requestWindow = 5 * time.Second
	// maxRecentRequests is the number of slots. A request replaces the one in its slot, whose client is then unknown.
	maxRecentRequests = 1 << 15
	maxNameBytes      = 255
)

// recentRequests remembers who has asked a DNS forwarder or a forward proxy for which name. The client's request
// and the relay's onward request are different flows and may reach different workers, so the slots are shared and
// replaced atomically.
type recentRequests struct {
	seed    maphash.Seed
	slots   [maxRecentRequests]atomic.Pointer[recentRequest]
	evicted atomic.Uint64
}

// recentRequest holds the consecutive requests of one client for one name. It is immutable.
type recentRequest struct {
	key         uint64
	client      netip.Addr
	first, last time.Time
	otherClient time.Time // when another client last asked for the name
}

// EvictedRequests returns how many requests were forgotten early for lack of space.
func (t *Table) EvictedRequests() uint64 { return t.recent.evicted.Load() }

// hashRequest returns the key of a request. It ignores the name's case, because resolvers vary it at random. relay is
// the whole network that a user has declared as the relay, because a relay may listen on one of its addresses and ask
// from another.
func (r *recentRequests) hashRequest(relay netip.Prefix, name []byte) uint64 {
	type requestKey struct {
		relay netip.Prefix
		name  uint64
	}
	var buffer [maxNameBytes]byte
	// Drop the final dot of a DNS name, and the brackets around an IPv6 address.
	name = bytes.Trim(name, ".[]")
	lower := strutil.AppendLower(buffer[:0], name[:min(len(name), len(buffer))])
	return maphash.Comparable(r.seed, requestKey{relay, maphash.Bytes(r.seed, lower)})
}

func (r *recentRequests) addRequest(relay netip.Prefix, name []byte, client netip.Addr, at time.Time) {
	key := r.hashRequest(relay, name)
	slot := &r.slots[key%maxRecentRequests]
	for {
		old := slot.Load()
		next := &recentRequest{key: key, client: client, first: at, last: at}
		switch {
		case old == nil:
		case old.key != key:
			if at.Sub(old.last).Abs() <= requestWindow {
				r.evicted.Add(1)
			}
		case old.client != client:
			next.otherClient = old.last
		case !at.Before(old.first): // the same client has asked again
			next.first = old.first
			next.otherClient = old.otherClient
		}
		if slot.CompareAndSwap(old, next) {
			return
		}
	}
}

// findClient returns the client that asked relay for name shortly before at. The result is invalid if nobody did, or
// if several did: naming the wrong host is worse than naming none.
func (r *recentRequests) findClient(relay netip.Prefix, name []byte, at time.Time) netip.Addr {
	key := r.hashRequest(relay, name)
	request := r.slots[key%maxRecentRequests].Load()
	if request == nil || request.key != key {
		return netip.Addr{}
	}
	isRecent := !at.Before(request.first) && at.Sub(request.last) <= requestWindow
	if !isRecent || at.Sub(request.otherClient) <= requestWindow {
		return netip.Addr{}
	}
	return request.client
}
