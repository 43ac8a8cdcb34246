package link

import (
	"fmt"
	"sync/atomic"
)

// siteUsage tracks the resources of this node that all nodes of one remote site use together. A site that opens a
// thousand sessions, or stops reading, exhausts only its own budget.
type siteUsage struct {
	conns   int // guarded by registry.mu
	streams atomic.Int64
	unread  atomic.Int64 // bytes in writes that are blocked until the site reads
}

// acquireSiteSlotLocked counts a connection with another site against that site's budget. It returns false if the
// budget is exhausted.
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
	c.usage.conns--
	if c.usage.conns == 0 {
		delete(r.sites, c.peer.Site)
	}
}

// acquireStreamSlot counts a stream that the peer has opened. It returns false if the peer has too many. After a
// success, the caller must call releaseStreamSlot when the stream ends.
func (c *conn) acquireStreamSlot() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	// peerStreamsSeen counts every stream that the peer has ever opened, including those refused here.
	c.peerStreamsSeen++
	limit := peerStreamsMax
	// A self-signed peer is not a node of any site.
	if c.isSelfSigned() {
		limit = selfSignedStreamsMax
	}
	if c.peerStreamsOpen >= limit {
		return false
	}
	if c.usage != nil && c.usage.streams.Add(1) > siteStreamsMax {
		c.usage.streams.Add(-1)
		return false
	}
	// peerStreamsOpen counts the open streams that the peer opened, and activeStreams counts the open streams of both
	// sides.
	c.peerStreamsOpen++
	c.activeStreams++
	return true
}

// releaseStreamSlot frees the slot that acquireStreamSlot took. It leaves activeStreams to streamEnded.
func (c *conn) releaseStreamSlot() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.peerStreamsOpen--
	if c.usage != nil {
		c.usage.streams.Add(-1)
	}
}

// reserveUnread charges a write of n bytes to the remote site's budget of unread bytes, and returns a function that
// releases the charge. It applies only to connections that another site has dialled.
//
// If the site leaves too much data unread, the stream is reset. A write of any size is allowed if no other write to the
// site is pending.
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
