package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"fengsui/capture/event"
	wire "fengsui/capture/logs/agent"
	"fengsui/capture/normalize"
	"fengsui/cascade/register"
	cascade "fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/collector"
)

// Config says where logs come from and go to.
type Config struct {
	Data   string // positions
	Addr   string // of a node, host:port
	Site   identity.Site
	Root   gmcrypto.Fingerprint // by which the node is believed
	Token  string
	Rate   int // bytes a second; 0 = no bound
	Inputs []collector.Input
	Logger *slog.Logger
}

const (
	minRetryDelay  = time.Second
	maxRetryDelay  = time.Minute
	certBackdating = time.Hour
	maxLogAge      = 100 * 365 * 24 * time.Hour // the node decides which times it believes
)

// Run follows the inputs until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		return err
	}
	transport, err := openLink(":0", Home{cfg.Site, cfg.Root}, key, cfg.Logger)
	if err != nil {
		return err
	}
	defer func() { _ = transport.Close() }() // the process ends
	up := &uplink{cfg: &cfg, limiter: newLimiter(cfg.Rate), open: func(ctx context.Context) (net.Conn, error) {
		return transport.OpenStream(ctx, link.Target{Addr: cfg.Addr, Site: cfg.Site}, link.KindAgent)
	}}
	defer up.close()
	return forwardInputs(ctx, cfg.Inputs, up, cfg.Data, cfg.Logger)
}

func openLink(listen string, home Home, key *gmcrypto.PrivateKey, log *slog.Logger) (*link.Transport, error) {
	trust := register.VerifyParent(&cascade.Token{Parent: home.Site.String(), RootFingerprint: home.Root[:]}, time.Now)
	transport, err := link.Open(link.Config{
		Listen: listen, Advertise: "127.0.0.1:1", Key: key, Verify: trust, Logger: log, // nobody dials a guest
		Chain: func() []*identity.Certificate {
			cert, err := identity.NewEnrolmentCertificate(key, home.Site, "agent", time.Now().Add(-certBackdating))
			if err != nil {
				log.Error("a certificate could not be made", "error", err)
				return nil
			}
			return []*identity.Certificate{cert}
		},
	})
	if err != nil {
		return nil, fmt.Errorf("open the agent's line: %w", err)
	}
	return transport, nil
}

// forwardInputs gives what the inputs read to a journal, as it is: the node says what it means.
func forwardInputs(ctx context.Context, inputs []collector.Input, to collector.Journal, data string, log *slog.Logger) error {
	none, err := normalize.Compile(nil)
	if err != nil {
		return err
	}
	return collector.New(collector.Config{
		Inputs: inputs, Journal: to, Packs: normalize.NewPacks(none), Dir: filepath.Join(data, "positions"), Kept: maxLogAge, Logger: log, Forward: true,
	}).Run(ctx)
}

// uplink gives batches to the node. It takes the place of a node's journal: what it has taken is on the node's disk.
type uplink struct {
	cfg  *Config
	open func(context.Context) (net.Conn, error)

	mu           sync.Mutex
	conn         net.Conn
	packed, text []byte
	limiter      *rate.Limiter
}

// Append implements collector.Journal. It tries again until ctx ends.
func (u *uplink) Append(ctx context.Context, b *event.Batch) error {
	if err := ctx.Err(); err != nil { // who cannot wait may not begin either
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.packed, u.text = wire.AppendEvents(u.packed[:0], u.text, b)
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	for {
		err := u.send(ctx)
		if err == nil || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		pause := retry.Next()
		u.cfg.Logger.Warn("the node does not take logs and will be asked again", "node", u.cfg.Addr, "error", err, "after", pause)
		task.Sleep(ctx, pause)
	}
}

// send writes what is packed and waits until the node has it.
func (u *uplink) send(ctx context.Context) (err error) {
	defer func() {
		if err != nil {
			u.closeConnLocked()
		}
	}()
	if u.conn == nil {
		if u.conn, err = u.open(ctx); err != nil {
			return err
		}
		if _, err = u.conn.Write(wire.AppendToken(nil, u.cfg.Token)); err != nil {
			return err
		}
	}
	conn := u.conn
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	if err := pace(ctx, u.limiter, len(u.packed)); err != nil {
		return err
	}
	if _, err = conn.Write(u.packed); err != nil {
		return err
	}
	var answer [1]byte
	if _, err = io.ReadFull(conn, answer[:]); errors.Is(err, io.EOF) {
		return errors.New("it has ended the stream: is the token in its tokens_file?")
	}
	return err
}

// burstBytes is how far an agent may be ahead of its rate.
const burstBytes = 4 << 10

// newLimiter returns a limiter of so many bytes a second; 0 = no bound.
func newLimiter(perSecond int) *rate.Limiter {
	if perSecond <= 0 {
		return rate.NewLimiter(rate.Inf, burstBytes)
	}
	return rate.NewLimiter(rate.Limit(perSecond), burstBytes)
}

// pace waits until the earlier batches are paid for, and then charges this one. Charging first would leave
// an open stream idle for as long as a large batch costs.
func pace(ctx context.Context, l *rate.Limiter, size int) error {
	if d := l.ReserveN(time.Now(), 0).Delay(); d > 0 && !task.Sleep(ctx, d) {
		return ctx.Err()
	}
	for now := time.Now(); size > 0; size -= burstBytes { // a limiter refuses more than its burst at once
		l.ReserveN(now, min(size, burstBytes))
	}
	return nil
}

func (u *uplink) closeConnLocked() {
	if u.conn != nil {
		_ = u.conn.Close()
	}
	u.conn = nil
}

func (u *uplink) close() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.closeConnLocked()
}

// Offer implements collector.Journal: inputs that cannot wait are none of an agent's.
func (u *uplink) Offer(*event.Batch) bool { return false }

// Commit implements collector.Journal.
func (u *uplink) Commit(context.Context) error { return nil }
