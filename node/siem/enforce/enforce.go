package enforce

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"fengsui/node/config"
	"fengsui/node/site/policy"
)

// TableName is the nftables table (family inet) that belongs to Fengsui.
const TableName = "fengsui"

// States of an Enforcer.
const (
	StateOff     = "off"      // mode off
	StateIdle    = "idle"     // ready, nothing applied yet
	StateInForce = "in force" // the kernel holds exactly the list applied last
	StateRefused = "refused"  // the last list was refused, or any would be; what was in force before still is
	StateFailed  = "failed"   // the kernel does not hold what it should
)

// Reasons a list is refused for, for errors.Is on a Refusal.
var (
	ErrOff         = errors.New("enforcement is off")
	ErrCapability  = errors.New("the process lacks a capability")
	ErrUnsupported = errors.New("the kernel does not support nftables")
	ErrGuard       = errors.New("the list would hurt the node itself")
)

// Refusal says why a list was not put into force. The list in force before, if any, still is.
type Refusal struct {
	Kind   error  // ErrOff, ErrCapability, ErrUnsupported or ErrGuard
	Reason string // for people: what is missing and what would help
}

// Error returns the reason.
func (r *Refusal) Error() string { return r.Reason }

// Unwrap returns the kind.
func (r *Refusal) Unwrap() error { return r.Kind }

// Config of an Enforcer.
type Config struct {
	Mode       string // config.EnforceOff or config.EnforceNftables
	Namespace  string // config.NamespaceHost or config.NamespacePrivate
	Site, Node string // who enforces, for the reasons
	Logger     *slog.Logger

	// Mesh is the address of the node's own UDP socket, which is let through whatever the list says. Zero exempts nothing.
	Mesh netip.AddrPort
	// Now is the clock by which blocks end, and time.Now when nil. The timeouts in the kernel follow it, so it should be the clock by which
	// policies expire, and must not follow a jump of the system clock that nobody has confirmed.
	Now func() time.Time
	// OnGap is called by Run when blocks are back after a gap, and once before that if they cannot be put back at the first attempt.
	OnGap func(Gap)
	// Reapply is called by Run when the result of the last Apply is out of date: blocks cannot be put back, they are back after that, or the
	// clock was set.
	Reapply func()
}

// Status is what is in force now, as the kernel tells it.
type Status struct {
	Mode    string
	State   string
	Reason  string         // why not in force; "" otherwise
	Entries []netip.Prefix // in force, sorted, overlapping and adjoining ones merged
	Packets uint64         // dropped since the Enforcer was made
	Bytes   uint64
	Since   time.Time // of the state
	Gaps    []Gap     // the latest since the Enforcer was made, oldest first
}

// layout is all that decides the table's chains and the kind of its sets.
type layout struct {
	mesh     netip.AddrPort
	timeouts bool
}

// kernel is the part that differs between systems: one table in one namespace.
type kernel interface {
	// replace puts exactly these ranges into force in one transaction; build says that the table is not there or not as it
	// should be and must be made anew, which sets its counters to 0.
	replace(ranges []addrRange, l layout, build bool) error
	read() (tableState, error)   // errNoTable when it is not there
	generation() (uint32, error) // changes with every transaction on any table, but not when an element times out
	remove() error               // nil when it is not there
	close() error
}

// tableState is the table as read back.
type tableState struct {
	ranges         []addrRange // with the time that each has left
	fingerprint    string      // of its chains and rules
	dormant        bool
	packets, bytes uint64 // of the drop rules since the table was built
}

// errNoTable says that the kernel has no table of ours.
var errNoTable = errors.New("table inet " + TableName + " is not there")

// Enforcer puts lists into force, one at a time.
type Enforcer struct {
	cfg  Config
	open func(namespace string) (kernel, error)

	mu      sync.Mutex
	kernel  kernel // nil until it could be opened
	layout  layout
	written *tableWrite     // nil before the first list
	pending *[]policy.Block // a newer list that the kernel has not taken; Run tries it again
	refusal error           // of the last Apply
	since   time.Time
	closed  bool

	generation uint32 // of the firewall when the table was last found intact
	lastIntact time.Time
	outage     *outage // nil while the table is intact
	gaps       []Gap
	unreported []Gap // for OnGap

	packets, bytes           uint64 // dropped by all tables so far
	tablePackets, tableBytes uint64 // the counters of the present table when it was last read
}

// New returns an Enforcer. Missing rights are no error here: they are told by Status and by every Apply.
func New(cfg Config) (*Enforcer, error) { return newEnforcer(cfg, openKernel) }

func newEnforcer(cfg Config, open func(string) (kernel, error)) (*Enforcer, error) {
	if cfg.Mode != config.EnforceOff && cfg.Mode != config.EnforceNftables {
		return nil, fmt.Errorf("enforce mode %q: want %s or %s", cfg.Mode, config.EnforceOff, config.EnforceNftables)
	}
	if cfg.Namespace == "" {
		cfg.Namespace = config.NamespaceHost
	}
	if cfg.Namespace != config.NamespaceHost && cfg.Namespace != config.NamespacePrivate {
		return nil, fmt.Errorf("enforce namespace %q: want %s or %s", cfg.Namespace, config.NamespaceHost, config.NamespacePrivate)
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.NewTextHandler(io.Discard, nil))
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.OnGap == nil {
		cfg.OnGap = func(Gap) {}
	}
	if cfg.Reapply == nil {
		cfg.Reapply = func() {}
	}
	e := &Enforcer{cfg: cfg, open: open, layout: layout{mesh: cfg.Mesh, timeouts: true}, since: cfg.Now()}
	if err := e.ensureOpenLocked(); err != nil {
		e.refusal = err
		if cfg.Mode != config.EnforceOff {
			cfg.Logger.Warn("block lists cannot be enforced here", "err", err)
		}
	}
	return e, nil
}

// ensureOpenLocked opens the kernel where that has not succeeded yet.
func (e *Enforcer) ensureOpenLocked() error {
	if e.closed {
		return errors.New("enforcement has been closed")
	}
	if e.cfg.Mode == config.EnforceOff {
		return &Refusal{ErrOff, "enforcement is off at " + e.nodeName() + "; set enforce.mode to nftables"}
	}
	if e.kernel != nil {
		return nil
	}
	k, err := e.open(e.cfg.Namespace)
	if err != nil {
		return e.addNodeName(err)
	}
	e.kernel = k
	return nil
}

func (e *Enforcer) nodeName() string {
	if e.cfg.Site == "" {
		return "this node"
	}
	return e.cfg.Site + "/" + e.cfg.Node
}

// addNodeName names the place in a refusal that came from below; other errors pass.
func (e *Enforcer) addNodeName(err error) error {
	var r *Refusal
	if errors.As(err, &r) {
		return &Refusal{r.Kind, r.Reason + " at " + e.nodeName()}
	}
	return fmt.Errorf("nftables at %s: %w", e.nodeName(), err)
}

// outageError says that the blocks are gone from the kernel and cannot be put back.
type outageError struct{ error }

// Unwrap returns the cause, and the mark by which policies learn that no version is in force.
func (e outageError) Unwrap() []error { return []error{e.error, policy.ErrNoneInForce} }

func notRestored(damage, repairErr error) error {
	return outageError{fmt.Errorf("%w; it cannot be restored: %w", damage, repairErr)}
}

// Apply replaces the list in force by blocks; an empty list blocks nothing. It returns nil only when the kernel, asked
// afterwards, holds exactly this list. Otherwise the error's text says why not, and what was in force before still is, unless
// the error is [policy.ErrNoneInForce].
func (e *Enforcer) Apply(ctx context.Context, blocks []policy.Block) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	err := e.applyLocked(blocks)
	if e.outage == nil && (err == nil || e.refusal == nil) {
		e.since = e.cfg.Now()
	}
	e.refusal = err
	return err
}

func (e *Enforcer) applyLocked(blocks []policy.Block) error {
	if err := e.ensureOpenLocked(); err != nil {
		return err
	}
	e.pending = nil
	prefixes := make([]netip.Prefix, len(blocks))
	for i, b := range blocks {
		prefixes[i] = b.Prefix
	}
	if err := checkSafe(prefixes, e.cfg.Namespace == config.NamespaceHost); err != nil {
		return err
	}
	if e.written != nil && e.firewallChangedLocked() {
		e.inspectLocked() // a gap is recorded also when a new list ends it
	}
	err := e.writeLocked(blocks)
	if err == nil {
		return nil
	}
	e.pending = &blocks
	if e.written != nil {
		e.inspectLocked()
	}
	if e.outage == nil {
		return err
	}
	e.noteFailedRepairLocked(err)
	return e.outage.cause()
}

// Status asks the kernel what is in force.
func (e *Enforcer) Status() Status {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := Status{Mode: e.cfg.Mode, State: StateIdle}
	if e.kernel != nil && e.written != nil {
		s.State = StateInForce
		s.Entries = e.entriesLocked(e.inspectLocked())
	}
	switch {
	case e.cfg.Mode == config.EnforceOff:
		s.State, s.Reason = StateOff, e.refusal.Error()
	case e.outage != nil:
		s.State, s.Reason = StateFailed, e.outage.cause().Error()
	case e.refusal != nil:
		s.State, s.Reason = StateRefused, e.refusal.Error()
	}
	s.Since, s.Packets, s.Bytes, s.Gaps = e.since, e.packets, e.bytes, e.gapsLocked()
	return s
}

// entriesLocked lists the prefixes that a table blocks. Its sets count for nothing without the rules that use them.
func (e *Enforcer) entriesLocked(got tableState) (entries []netip.Prefix) {
	if e.compareRules(got) != nil {
		return nil
	}
	var joined []addrRange
	for _, r := range got.ranges {
		joined = appendRange(joined, addrRange{r.from, r.to, forever})
	}
	for _, r := range joined {
		entries = append(entries, r.prefixes()...)
	}
	return entries
}

// Remove takes the table out of the kernel.
func (e *Enforcer) Remove(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.ensureOpenLocked(); err != nil {
		return err
	}
	if before, err := e.kernel.read(); err == nil {
		e.addCountersLocked(before)
	}
	if err := e.kernel.remove(); err != nil {
		return e.addNodeName(err)
	}
	e.written, e.pending, e.outage, e.refusal = nil, nil, nil, nil
	e.since = e.cfg.Now()
	return nil
}

// Close releases what talks to the kernel. In namespace host the table stays; a private namespace ends. Closing twice is fine.
func (e *Enforcer) Close() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil
	}
	e.closed = true
	if e.kernel == nil {
		return nil
	}
	err := e.kernel.close()
	e.kernel = nil
	if err != nil {
		return fmt.Errorf("close nftables: %w", err)
	}
	return nil
}
