package link

import (
	"context"
	"net"
	"sync"
	"time"

	"golang.org/x/net/ipv4"
)

// pauseDetector notices that the process has been frozen, for example by SIGSTOP or with its container.
//
// The acknowledgements that wait in the sockets must then not reach QUIC. quic-go would take the whole pause for a
// round trip, and stretch its timeouts accordingly. After a pause of some hours, its pacer divides by zero.
type pauseDetector struct {
	mu         sync.Mutex
	lastCheck  time.Time
	drainUntil time.Time
}

func newPauseDetector() *pauseDetector { return &pauseDetector{lastCheck: time.Now()} }

// run checks the clock regularly, so that a time without packets is not taken for a pause.
func (d *pauseDetector) run(ctx context.Context) {
	ticker := time.NewTicker(pauseCheckInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			d.checkForPause()
		}
	}
}

// checkForPause reports whether a pause has just ended. The caller then drops the packets that it has read.
func (d *pauseDetector) checkForPause() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	if now.Sub(d.lastCheck) > pauseMin {
		d.drainUntil = now.Add(pauseDrainTime)
	}
	d.lastCheck = now
	return now.Before(d.drainUntil)
}

// udpSocket drops the packets that have waited through a pause. It embeds the socket so that quic-go can still use
// segmentation offload and ECN.
type udpSocket struct {
	*net.UDPConn
	batches *ipv4.PacketConn // reads IPv6 too
	pauses  *pauseDetector
}

func newUDPSocket(conn *net.UDPConn, pauses *pauseDetector) *udpSocket {
	return &udpSocket{UDPConn: conn, batches: ipv4.NewPacketConn(conn), pauses: pauses}
}

// ReadBatch is the method through which quic-go reads packets.
func (s *udpSocket) ReadBatch(messages []ipv4.Message, flags int) (int, error) {
	for {
		n, err := s.batches.ReadBatch(messages, flags)
		if err != nil || !s.pauses.checkForPause() {
			return n, err
		}
	}
}
