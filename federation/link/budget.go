package link

import (
	"fmt"
	"sync/atomic"
)

// siteUsage is what all nodes of one other site use of this node together: a site that opens a thousand sessions, or reads
// nothing, costs its own budget and nobody else's.
type siteUsage struct {
	conns   int // guarded by the registry's lock
	streams atomic.Int64
	unread  atomic.Int64 // bytes of writes that wait until the site reads
}

// acquireSiteSlotLocked gives a connection of another site its place in that site's budget, or says that there is none.
func (r *registry) acquireSiteSlotLocked(c *conn) bool {
	if !c.isOtherSite {
		return true
	}
	usage := r.sites[c.peer.Site]
	if usage == nil {
		usage = &siteUsage{}
		r.sites[c.peer.Site] = usage
	}
	if usage.conns >= siteConnectionsMax {
		return false
	}
	usage.conns++
	c.usage = usage
	return true
}

func (r *registry) releaseSiteSlotLocked(c *conn) {
	if c.usage == nil {
		return
	}
	if c.usage.conns--; c.usage.conns == 0 {
		delete(r.sites, c.peer.Site)
	}
}

// acquireStreamSlot counts a stream that the peer has opened, or says that it has too many. The caller leaves when it has ended.
func (c *conn) acquireStreamSlot() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.peerStreamsSeen++
	limit := peerStreamsMax
	if c.isSelfSigned() {
		limit = selfSignedStreamsMax
	}
	if c.serving >= limit {
		return false
	}
	if c.usage != nil && c.usage.streams.Add(1) > siteStreamsMax {
		c.usage.streams.Add(-1)
		return false
	}
	c.serving++
	c.active++
	return true
}

func (c *conn) releaseStreamSlot() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.serving--
	if c.usage != nil {
		c.usage.streams.Add(-1)
	}
}

// reserveUnread notes n bytes that are being written to a site below and returns what takes them off again. A site that leaves too
// much unread loses the stream; a single write always passes.
func (s *Stream) reserveUnread(n int) (release func(), err error) {
	usage := s.conn.usage
	if usage == nil || s.conn.dialed {
		return func() {}, nil
	}
	release = func() { usage.unread.Add(-int64(n)) }
	if total := usage.unread.Add(int64(n)); total > siteUnreadBytesMax && total > int64(n) {
		release()
		s.reset(streamBusy)
		return nil, fmt.Errorf("%w: %s leaves %d bytes unread", ErrBusy, s.conn.peer.Site, total)
	}
	return release, nil
}
