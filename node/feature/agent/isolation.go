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
	maxClockDrift          = 5 * time.Second // with more drift, the end time in the isolation's file is rewritten
)

// Firewall controls the host's firewall. enforce.Isolator implements it.
type Firewall interface {
	Isolate(nodes []netip.AddrPort, allow []netip.Prefix, duration time.Duration) error
	Isolated() bool
	// Remaining returns the time until the kernel ends the isolation, or zero if it has no such timeout.
	Remaining() time.Duration
	Release() error
}

// isolation is an active network isolation. Its file is the source of truth: it restores the isolation after a reboot,
// and removing it ends the isolation.
type isolation struct {
	Decided time.Time        `json:"decided"`        // when it was ordered, by the site's clock
	Until   time.Time        `json:"until"`          // when it ends, by the host's wall clock
	Left    time.Duration    `json:"left,omitempty"` // time remaining when the file was written
	Nodes   []netip.AddrPort `json:"nodes"`
	Allow   []netip.Prefix   `json:"allow,omitempty"`
}

// Release ends an isolation locally. It needs neither the network nor a running agent. The site learns of it at the
// next check-in.
func Release(dataDir string, firewall Firewall) error {
	return errors.Join(os.RemoveAll(filepath.Join(dataDir, isolationFile)), firewall.Release())
}

// isolate executes an order to cut the host off from the network. The site's nodes stay reachable, so that the site can
// release the host.
func (e *enrolledAgent) isolate(ctx context.Context, o *protocol.Order) error {
	// A host that is already isolated keeps the node addresses of that isolation. Otherwise resolve both the nodes
	// given at enrolment and those that the site has announced since.
	nodes := e.isolation.current().Nodes
	if len(nodes) == 0 {
		nodes = resolveNodes(ctx, e.knownAddresses())
	}
	if len(nodes) == 0 {
		return errors.New("no node address is known, so the site could not release the host from isolation")
	}
	return e.isolation.begin(isolation{Decided: o.Decided, Nodes: nodes, Allow: o.Allow},
		min(o.Duration, protocol.IsolationMax))
}

func resolveNodes(ctx context.Context, nodes []string) (list []netip.AddrPort) {
	for _, node := range nodes { // nodes that do not resolve are skipped
		host, port, _ := net.SplitHostPort(node)
		portNumber, _ := strconv.ParseUint(port, 10, 16)
		addrs, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		for _, a := range addrs {
			if endpoint := netip.AddrPortFrom(a.Unmap(), uint16(portNumber)); !slices.Contains(list, endpoint) {
				list = append(list, endpoint)
			}
		}
	}
	return list
}

// isolationManager keeps an isolation active in the kernel for the ordered duration. Like the kernel, it uses the
// monotonic clock, so setting the host's clock neither shortens nor lengthens the isolation. It is safe for concurrent
// use.
type isolationManager struct {
	dataDir   string
	allowed   bool // the host's owner permits isolation
	firewall  Firewall
	log       *slog.Logger
	wallClock func() time.Time
	activated chan struct{} // wakes run when an isolation becomes active

	mu             sync.Mutex
	active         isolation
	deadline       time.Time // monotonic; zero while the host is not to be isolated
	lastIntact     time.Time // zero until this process has seen the isolation in force
	lastGapMessage string
}

func newIsolationManager(opts Options) *isolationManager {
	return &isolationManager{
		dataDir:  opts.Data,
		allowed:  slices.Contains(opts.Allow, protocol.DoIsolate),
		firewall: opts.Firewall,
		log:      opts.Logger,
		// Round(0) strips the monotonic clock reading.
		wallClock: func() time.Time { return time.Now().Round(0) },
		activated: make(chan struct{}, 1),
	}
}

// run reconciles an active isolation every second until ctx ends. The agent also reconciles at each check-in, its
// periodic contact with the site. That is not enough, because installing a patch may delay the next check-in by many
// minutes.
func (m *isolationManager) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.activated:
		}
		for len(m.current().Nodes) > 0 && task.Sleep(ctx, isolationCheckInterval) {
			_ = m.reconcile() // the next check-in also calls reconcile, and reports a persistent error
		}
	}
}

// current returns the isolation that should be in force, or the zero value.
func (m *isolationManager) current() isolation {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.active
}

// describeLastGap returns a message about the last interruption of the current isolation, or "". The agent reports it
// to the site as a fault, so the message begins with the operation that failed: "keep the isolation".
func (m *isolationManager) describeLastGap() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lastGapMessage
}

// begin puts a new isolation into force, in place of any other.
func (m *isolationManager) begin(iso isolation, duration time.Duration) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.firewall.Isolate(iso.Nodes, iso.Allow, duration); err != nil {
		return err
	}
	m.setActiveLocked(iso, duration)
	m.lastIntact = m.wallClock()
	return m.saveLocked()
}

// release ends the isolation.
func (m *isolationManager) release() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.releaseLocked()
}

// reconcile makes the kernel's firewall match the isolation's file, for example after a reboot, a firewall reload or
// Release.
func (m *isolationManager) reconcile() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	// This process has no active isolation, but an earlier one may have left a file. Without a file there is nothing to
	// do. If the file is unreadable, the host is released.
	if m.deadline.IsZero() {
		err := m.resumeLocked()
		if errors.Is(err, os.ErrNotExist) {
			return nil
		}
		if err != nil {
			return errors.Join(err, m.releaseLocked())
		}
	}
	// Release removes the file before the firewall table. Check them in the opposite order, so that a release is not
	// mistaken for a firewall reload.
	intact := m.firewall.Isolated()
	_, err := os.Stat(m.path())
	left := time.Until(m.deadline)
	if errors.Is(err, os.ErrNotExist) || left <= 0 || !m.allowed {
		return m.releaseLocked()
	}
	if intact {
		m.lastIntact = m.wallClock()
	} else if err := m.restoreLocked(left); err != nil {
		return err
	}
	// drift is how far the actual end of the isolation is from the saved end time. It grows when the host's clock is
	// set.
	drift := m.wallClock().Add(time.Until(m.deadline)).Sub(m.active.Until)
	if drift.Abs() > maxClockDrift {
		return m.saveLocked() // keep Until accurate, because only the wall clock is available after a reboot
	}
	return nil
}

// resumeLocked takes over the isolation of an earlier process. It gets the remaining time from the kernel, and uses the
// wall clock only as a fallback.
func (m *isolationManager) resumeLocked() error {
	var iso isolation
	if err := loadJSON(m.path(), &iso); err != nil {
		return err
	}
	left := m.firewall.Remaining()
	if left <= 0 {
		// The wall clock may have been set back, so allow no more time than was left when the file was written. If the
		// file does not have that value, the maximum duration is the limit.
		left = min(iso.Until.Sub(m.wallClock()), cmp.Or(iso.Left, protocol.IsolationMax))
	}
	m.setActiveLocked(iso, min(left, protocol.IsolationMax))
	return nil
}

func (m *isolationManager) setActiveLocked(iso isolation, left time.Duration) {
	m.active = iso
	m.deadline = time.Now().Add(left)
	task.Signal(m.activated)
}

// restoreLocked rewrites the firewall table and records the interruption.
func (m *isolationManager) restoreLocked(left time.Duration) error {
	if left < isolationCheckInterval {
		return nil // the kernel rounds its timeout, so it may end a moment before the deadline
	}
	if err := m.firewall.Isolate(m.active.Nodes, m.active.Allow, left); err != nil {
		return err
	}
	from, until := m.lastIntact, m.wallClock()
	m.lastIntact = until
	if from.IsZero() {
		m.log.Info("the isolation was restored at the agent's start", "left", left.Round(time.Second))
		return nil
	}
	m.log.Warn("the isolation was changed from outside, and was restored after a gap", "from", from, "until", until)
	m.lastGapMessage = fmt.Sprintf("keep the isolation: it was interrupted between %s and %s, and has been restored",
		from.Format(time.RFC3339), until.Format(time.RFC3339))
	return nil
}

func (m *isolationManager) saveLocked() error {
	iso := m.active
	iso.Left = time.Until(m.deadline)
	iso.Until = m.wallClock().Add(iso.Left)
	if err := saveJSON(m.path(), iso); err != nil {
		return err
	}
	m.active = iso
	return nil
}

func (m *isolationManager) releaseLocked() error {
	m.active = isolation{}
	m.deadline = time.Time{}
	m.lastIntact = time.Time{}
	m.lastGapMessage = ""
	return Release(m.dataDir, m.firewall)
}

func (m *isolationManager) path() string { return filepath.Join(m.dataDir, isolationFile) }
