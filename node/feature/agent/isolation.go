package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/node/feature/agent/protocol"
)

const (
	isolationCheckInterval = time.Second
	maxClockDrift          = 5 * time.Second // beyond it, the end in the isolation's file is written again
)

// Firewall is the host's: enforce.Isolator.
type Firewall interface {
	Isolate(nodes []netip.AddrPort, allow []netip.Prefix, lasts time.Duration) error
	Isolated() bool
	// Remaining returns the time until the kernel ends the isolation, or zero if it has no such timeout.
	Remaining() time.Duration
	Release() error
}

// isolation is one that is in force. Its file is the truth: it brings the isolation back after a reboot, and who removes it ends it.
type isolation struct {
	Decided time.Time        `json:"decided"`        // by the site's clock
	Until   time.Time        `json:"until"`          // by the host's
	Left    time.Duration    `json:"left,omitempty"` // when the file was written
	Nodes   []netip.AddrPort `json:"nodes"`
	Allow   []netip.Prefix   `json:"allow,omitempty"`
}

// Release ends an isolation at the host itself. It needs neither network nor a running agent; the site hears of it at the next visit.
func Release(data string, firewall Firewall) error {
	return errors.Join(os.RemoveAll(filepath.Join(data, isolationFile)), firewall.Release())
}

func (g *guard) isolate(ctx context.Context, o *protocol.Order) error {
	nodes := g.keeper.current().Nodes
	if len(nodes) == 0 {
		nodes = resolve(ctx, slices.Concat(g.state.Nodes, g.state.Sisters))
	}
	if len(nodes) == 0 {
		return errors.New("no address of a node is known, so the site could not let the host back")
	}
	return g.keeper.begin(isolation{Decided: o.Decided, Nodes: nodes, Allow: o.Allow}, min(o.For, protocol.IsolationMax))
}

func resolve(ctx context.Context, nodes []string) (list []netip.AddrPort) {
	for _, node := range nodes { // one that cannot be found is left out
		host, port, _ := net.SplitHostPort(node)
		number, _ := strconv.ParseUint(port, 10, 16)
		addrs, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		for _, a := range addrs {
			if at := netip.AddrPortFrom(a.Unmap(), uint16(number)); !slices.Contains(list, at) {
				list = append(list, at)
			}
		}
	}
	return list
}

// isolationKeeper keeps an isolation in the kernel for the time that was ordered. It measures that time with the monotonic clock, as the kernel
// does, so setting the host's clock neither shortens nor lengthens it. It is safe for concurrent use.
type isolationKeeper struct {
	data      string
	allowed   bool // by the host's owner
	firewall  Firewall
	log       *slog.Logger
	wallClock func() time.Time
	begun     chan struct{} // wakes run

	mu         sync.Mutex
	hold       isolation
	deadline   time.Time // monotonic; zero while the host is not to be isolated
	lastIntact time.Time // zero until this process has seen the isolation in force
	lastGap    string
}

func newIsolationKeeper(terms Terms) *isolationKeeper {
	return &isolationKeeper{
		data:      terms.Data,
		allowed:   slices.Contains(terms.Allow, protocol.DoIsolate),
		firewall:  terms.Firewall,
		log:       terms.Logger,
		wallClock: func() time.Time { return time.Now().Round(0) },
		begun:     make(chan struct{}, 1),
	}
}

// run checks an isolation every second until ctx ends. Visits to the site are too far apart for that: a patch may take many minutes.
func (k *isolationKeeper) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-k.begun:
		}
		for len(k.current().Nodes) > 0 && task.Sleep(ctx, isolationCheckInterval) {
			_ = k.keep() // the next visit calls keep too, and reports an error that lasts
		}
	}
}

// current returns the isolation that should be in force, or the zero value.
func (k *isolationKeeper) current() isolation {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.hold
}

// describeLastGap returns the last interruption of the current isolation as a sentence, or "".
func (k *isolationKeeper) describeLastGap() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.lastGap
}

// begin puts a new isolation into force, in place of any other.
func (k *isolationKeeper) begin(hold isolation, lasts time.Duration) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.firewall.Isolate(hold.Nodes, hold.Allow, lasts); err != nil {
		return err
	}
	k.holdLocked(hold, lasts)
	k.lastIntact = k.wallClock()
	return k.saveLocked()
}

// release ends the isolation.
func (k *isolationKeeper) release() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.releaseLocked()
}

// keep makes the kernel agree with the file: after a reboot, after somebody has reloaded the firewall, after Release.
func (k *isolationKeeper) keep() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.deadline.IsZero() {
		err := k.resumeLocked()
		if errors.Is(err, os.ErrNotExist) {
			return nil
		}
		if err != nil {
			return errors.Join(err, k.releaseLocked())
		}
	}
	// Release removes the file before the table. Reading them in the other order keeps it from being taken for a firewall reload.
	intact := k.firewall.Isolated()
	_, err := os.Stat(k.path())
	left := time.Until(k.deadline)
	if errors.Is(err, os.ErrNotExist) || left <= 0 || !k.allowed {
		return k.releaseLocked()
	}
	if intact {
		k.lastIntact = k.wallClock()
	} else if err := k.restoreLocked(left); err != nil {
		return err
	}
	drift := k.wallClock().Add(time.Until(k.deadline)).Sub(k.hold.Until)
	if drift.Abs() > maxClockDrift {
		return k.saveLocked() // after a reboot only the wall clock is left to go by
	}
	return nil
}

// resumeLocked takes over the isolation of an earlier process. The wall clock decides what is left of it only if the kernel does not know.
func (k *isolationKeeper) resumeLocked() error {
	var hold isolation
	if err := load(k.path(), &hold); err != nil {
		return err
	}
	left := k.firewall.Remaining()
	if left <= 0 {
		left = min(hold.Until.Sub(k.wallClock()), cmp.Or(hold.Left, protocol.IsolationMax))
	}
	k.holdLocked(hold, min(left, protocol.IsolationMax))
	return nil
}

func (k *isolationKeeper) holdLocked(hold isolation, left time.Duration) {
	k.hold = hold
	k.deadline = time.Now().Add(left)
	select {
	case k.begun <- struct{}{}:
	default:
	}
}

// restoreLocked writes the table again, and records the gap.
func (k *isolationKeeper) restoreLocked(left time.Duration) error {
	if left < isolationCheckInterval {
		return nil // the kernel rounds its timeout, so it may end a moment before the deadline
	}
	if err := k.firewall.Isolate(k.hold.Nodes, k.hold.Allow, left); err != nil {
		return err
	}
	from, until := k.lastIntact, k.wallClock()
	k.lastIntact = until
	if from.IsZero() {
		k.log.Info("the isolation was restored at the agent's start", "left", left.Round(time.Second))
		return nil
	}
	k.log.Warn("the isolation was changed from outside, and was restored after a gap", "from", from, "until", until)
	k.lastGap = fmt.Sprintf("keep the isolation: it was interrupted between %s and %s, and has been restored",
		from.Format(time.RFC3339), until.Format(time.RFC3339))
	return nil
}

func (k *isolationKeeper) saveLocked() error {
	hold := k.hold
	hold.Left = time.Until(k.deadline)
	hold.Until = k.wallClock().Add(hold.Left)
	if err := save(k.path(), hold); err != nil {
		return err
	}
	k.hold = hold
	return nil
}

func (k *isolationKeeper) releaseLocked() error {
	k.hold = isolation{}
	k.deadline, k.lastIntact = time.Time{}, time.Time{}
	k.lastGap = ""
	return Release(k.data, k.firewall)
}

func (k *isolationKeeper) path() string { return filepath.Join(k.data, isolationFile) }
