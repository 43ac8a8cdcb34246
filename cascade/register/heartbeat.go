package register

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
)

// HeartbeatConfig configures a Heartbeat. All fields are required except OnReply.
type HeartbeatConfig struct {
	// Open returns a new stream to the parent site; it may block until there is a link.
	Open func(ctx context.Context) (net.Conn, error)
	// Summary returns the state of this site's subtree, starting with the site itself; see WholeSubtree. The result is
	// trimmed to the size that a parent accepts.
	Summary func() (*wire.Summary, error)
	// OnReply is called with each reply. A reply lists the parent's current nodes, so that the record of the parent can
	// be updated.
	OnReply func(*wire.HeartbeatReply)
	Logger  *slog.Logger
}

// Heartbeat maintains a child's heartbeat session with its parent.
type Heartbeat struct {
	cfg   HeartbeatConfig
	mu    sync.Mutex
	state HeartbeatState
}

// HeartbeatState is the state of the session with the parent.
type HeartbeatState struct {
	Connected bool
	Since     time.Time     // when Connected last changed
	Last      time.Time     // last answer
	RoundTrip time.Duration // of the last answer
	Offset    time.Duration // parent's clock minus ours
	Err       error         // why the last session ended
}

// NewHeartbeat returns a Heartbeat; nothing runs before Run.
func NewHeartbeat(cfg HeartbeatConfig) (*Heartbeat, error) {
	if cfg.Open == nil || cfg.Summary == nil || cfg.Logger == nil {
		return nil, errors.New("heartbeat: open, summary and logger are required")
	}
	if cfg.OnReply == nil {
		cfg.OnReply = func(*wire.HeartbeatReply) {}
	}
	return &Heartbeat{cfg: cfg}, nil
}

// State returns the current state of the session.
func (h *Heartbeat) State() HeartbeatState {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state
}

// Run maintains a session, reconnecting as needed, until ctx ends. It then returns nil.
func (h *Heartbeat) Run(ctx context.Context) error {
	// Keep runs the first function repeatedly, with backoff, and passes each session's error to the second. The
	// backoff is reset after a session in which the parent answered.
	wire.Keep(ctx, func(ctx context.Context) (bool, error) {
		answered, err := h.runSession(ctx)
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.state.Connected {
			h.state.Connected = false
			h.state.Since = time.Now()
		}
		h.state.Err = err
		return answered, err
	}, func(err error) {
		if !wire.Ended(err) { // a normal close by either side needs no warning
			h.cfg.Logger.Warn("heartbeat: session ended, will open another", "err", err)
		}
	})
	return nil
}

// runSession sends heartbeats on a new stream until the stream fails or ctx ends. A heartbeat includes the summary only
// if it has changed. answered reports whether the parent replied at least once.
func (h *Heartbeat) runSession(ctx context.Context) (answered bool, err error) {
	conn, err := h.cfg.Open(ctx)
	if err != nil {
		return false, fmt.Errorf("opening heartbeat stream: %w", err)
	}
	// Close the stream when ctx ends or this function returns.
	defer wire.Bind(ctx, conn)()
	c := wire.NewSmallConn(conn) // small buffers suffice, because the session is mostly idle
	tick := time.NewTicker(wire.HeartbeatEvery)
	defer tick.Stop()
	var lastSent *wire.Summary
	for number := uint64(1); ; number++ {
		beat := &wire.Heartbeat{Version: wire.Version, Number: number}
		s, err := h.cfg.Summary()
		if err != nil {
			return answered, fmt.Errorf("summing up the subtree: %w", err)
		}
		s = fitSummary(s)
		if lastSent == nil || !proto.Equal(s, lastSent) {
			beat.Summary = s
			lastSent = s
		}
		sent := time.Now()
		beat.SentAt = sent.UnixNano()
		if err := c.Write(&wire.RegisterUp{Body: &wire.RegisterUp_Heartbeat{Heartbeat: beat}}); err != nil {
			return answered, err
		}
		var down wire.RegisterDown
		if err := c.ReadWithin(wire.HeartbeatLost, &down); err != nil {
			return answered, fmt.Errorf("waiting for the parent's answer: %w", err)
		}
		if end := down.GetEnd(); end != nil {
			return answered, fmt.Errorf("the parent ended the session: %w", end.Err())
		}
		reply := down.GetHeartbeat()
		if reply.GetNumber() != number {
			return answered, wire.Refuse(wire.CodeMalformed, "heartbeat %d answered with %d", number, reply.GetNumber())
		}
		answered = true
		h.recordReply(sent, time.Now(), reply)
		h.cfg.OnReply(reply)
		select {
		case <-tick.C:
		case <-ctx.Done():
			return answered, ctx.Err()
		}
	}
}

// minOffsetChange keeps the estimated clock offset stable, because every change of the offset causes a new summary to
// be sent. A new estimate must differ by more than this, in addition to the measurement error.
const minOffsetChange = 10 * time.Millisecond

// recordReply updates the session state from a reply.
//
// It estimates the clock offset as the parent's time minus the midpoint of the round trip. The error is at most half
// the round trip. The previous estimate is kept unless the new one differs by more than that error plus
// minOffsetChange. A delayed reply therefore does not look like a clock problem.
func (h *Heartbeat) recordReply(sent, received time.Time, r *wire.HeartbeatReply) {
	h.mu.Lock()
	defer h.mu.Unlock()
	trip := received.Sub(sent)
	offset := time.Unix(0, r.GetTime()).Sub(sent.Add(trip / 2))
	if !h.state.Connected || (offset-h.state.Offset).Abs() > trip/2+minOffsetChange {
		h.state.Offset = offset.Round(time.Millisecond)
	}
	if !h.state.Connected {
		h.state.Connected = true
		h.state.Since = received
	}
	h.state.Last = received
	h.state.RoundTrip = trip
	h.state.Err = nil
}
