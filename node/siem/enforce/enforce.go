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
	StateRefused = "refused"  // the last list was refused, or any list would be; the previous one stays in force
	StateFailed  = "failed"   // the kernel's table differs from the applied list
)

// These are the reasons for refusing a list. Test a Refusal for them with errors.Is.
var (
	ErrOff         = errors.New("enforcement is off")
	ErrCapability  = errors.New("the process lacks a capability")
	ErrUnsupported = errors.New("the kernel does not support nftables")
	ErrUnsafeList  = errors.New("the list would block the node's own traffic")
)

// ErrNoTimeouts is the Status.Fallback on a kernel that cannot end timed blocks by itself.
var ErrNoTimeouts = errors.New("timed blocks end only while the node runs; Linux 4.18 or later ends them by itself")

// Refusal is the error for a list that was not applied. The previous list, if any, stays in force.
type Refusal struct {
	Kind   error  // ErrOff, ErrCapability, ErrUnsupported or ErrUnsafeList
	Reason string // human-readable cause and remedy
}

// Error returns the reason.
func (r *Refusal) Error() string { return r.Reason }

// Unwrap returns the kind.
func (r *Refusal) Unwrap() error { return r.Kind }

// Config configures an Enforcer.
type Config struct {
	Mode       string // config.EnforceOff or config.EnforceNftables
	Namespace  string // config.NamespaceHost, or config.NamespacePrivate for a new, empty network namespace
	Site, Node string // name this node in error messages
	FromFile   bool   // the configuration file sets Mode, which changes the advice in the mode off
	Logger     *slog.Logger

	// Mesh is the address of the UDP socket through which the node talks to other nodes. It is exempt from all blocks.
	// The zero value exempts nothing.
	Mesh netip.AddrPort
	// MeshTCP exempts the TCP port at the address Mesh too. It is set if the node listens there.
	MeshTCP bool
	// Now is the clock by which blocks expire, or time.Now if nil. The kernel's timeouts follow it, so it should be the
	// clock by which policies expire, and must not follow an unconfirmed jump of the system clock.
	Now func() time.Time
	// OnGap is called by Run when the blocks have been restored after a gap, which is a period in which the kernel did
	// not hold them. It is also called once earlier if the first attempt to restore them fails.
	OnGap func(Gap)
	// Reapply is called by Run when the result of the last Apply is out of date: the blocks cannot be restored, they
	// have been restored after such a failure, or the clock was set.
	Reapply func()
}

// Status describes the blocks that are currently in force, as read from the kernel.
type Status struct {
	Mode    string
	State   string
	Reason  string         // why not in force; "" otherwise
	Entries []netip.Prefix // in force, sorted, overlapping and adjoining ones merged
	Packets uint64         // dropped since the Enforcer was created
	Bytes   uint64
	Since   time.Time // when State last changed
	Gaps    []Gap     // the most recent gaps since the Enforcer was created, oldest first

	// Fallback says what works differently because the kernel is old. It is nil otherwise.
	Fallback error
	// StopsBridged means that Entries also hold for the frames that the machine's bridges forward.
	StopsBridged bool
}

// layout holds the settings that determine the table's chains and the type of its sets.
type layout struct {
	mesh    netip.AddrPort
	meshTCP bool
	// timeouts is set if the kernel itself expires timed blocks.
	timeouts bool
}

// kernel is the platform-specific access to one table in one namespace.
type kernel interface {
	// replace makes the table block exactly these ranges, in one transaction. If build is set, the table is missing or
	// altered and is recreated, which resets its counters.
	replace(ranges []addrRange, l layout, build bool) error
	// update changes some ranges, in one transaction.
	update(u setUpdate, l layout) error
	read() (tableState, error)      // errNoTable if the table does not exist
	readRules() (tableState, error) // like read, without the ranges
	takeTouched() bool              // whether another program may have changed the table since the last call
	remove() error                  // nil if the table does not exist
	close() error
}

// tableState is the table as read back from the kernel. dormant is the nftables flag that disables a table.
type tableState struct {
	ranges         []addrRange // each with its remaining time
	fingerprint    string      // of its chains and rules
	dormant        bool
	packets, bytes uint64 // of the drop rules since the table was built

	bridge *bridgeState // nil if the kernel cannot filter bridges
}

// bridgeState is the table of the family bridge as read back from the kernel.
type bridgeState struct {
	isIntact bool // its chains are as they were written
	ranges   []addrRange
}

// errNoTable means that our table does not exist in the kernel.
var errNoTable = errors.New("table inet " + TableName + " is not there")

// Enforcer applies block lists to the kernel, one list at a time.
//
// An outage is damage to the table that has not been repaired yet. inspectLocked reads the table back, and begins an
// outage if the table is not as it was written. An outage is reported as a gap only if the table held blocks.
type Enforcer struct {
	cfg      Config // its Mode is guarded by mu
	open     func(namespace string) (kernel, error)
	openTest func(namespace string) (kernel, error) // opens the table of SelfTest

	mu           sync.Mutex
	kernel       kernel // nil until it could be opened
	layout       layout
	lastWrite    *tableWrite     // nil before the first list
	retryList    *[]policy.Block // a newer list that could not be written; Run retries it
	lastApplyErr error           // error of the last Apply
	stateSince   time.Time
	closed       bool

	isSuspect  bool // another program may have changed the table since it was last found intact
	lastIntact time.Time
	outage     *outage // the current loss of the blocks; nil while the table is intact
	gaps       []Gap
	unreported []Gap // gaps that have not been passed to OnGap yet

	packets, bytes                 uint64 // dropped by all tables so far
	lastReadPackets, lastReadBytes uint64 // the counters of the present table when it was last read
}

// New returns an Enforcer. Missing privileges are not an error here. They are reported by Status and by every Apply.
func New(cfg Config) (*Enforcer, error) {
	e, err := newEnforcer(cfg, openKernel)
	if err != nil {
		return nil, err
	}
	e.openTest = func(namespace string) (kernel, error) { return openTable(namespace, testTableName) }
	return e, nil
}

func openKernel(namespace string) (kernel, error) { return openTable(namespace, TableName) }

func newEnforcer(cfg Config, open func(string) (kernel, error)) (*Enforcer, error) {
	if cfg.Mode != config.EnforceOff && cfg.Mode != config.EnforceNftables {
		return nil, fmt.Errorf("enforce mode %q: want %s or %s", cfg.Mode, config.EnforceOff, config.EnforceNftables)
	}
	if cfg.Namespace == "" {
		cfg.Namespace = config.NamespaceHost
	}
	if cfg.Namespace != config.NamespaceHost && cfg.Namespace != config.NamespacePrivate {
		return nil, fmt.Errorf("enforce namespace %q: want %s or %s", cfg.Namespace, config.NamespaceHost,
			config.NamespacePrivate)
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
	e := &Enforcer{cfg: cfg, open: open, layout: layout{mesh: cfg.Mesh, timeouts: true}, stateSince: cfg.Now()}
	e.layout.meshTCP = cfg.MeshTCP
	if err := e.ensureOpenLocked(); err != nil {
		e.lastApplyErr = err
		if cfg.Mode != config.EnforceOff {
			cfg.Logger.Warn("block lists cannot be enforced here", "err", err)
		}
	}
	return e, nil
}

// ensureOpenLocked opens the connection to the kernel, if that has not succeeded yet.
func (e *Enforcer) ensureOpenLocked() error {
	if e.closed {
		return errors.New("enforcement has been closed")
	}
	if e.cfg.Mode == config.EnforceOff && e.cfg.FromFile {
		return &Refusal{ErrOff, "enforcement is off at " + e.nodeName() + "; set enforce.mode to nftables"}
	}
	if e.cfg.Mode == config.EnforceOff {
		return &Refusal{ErrOff, "enforcement is off at " + e.nodeName() +
			"; choose a blocking method in its setup checklist, or with fengsui enforce method"}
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

// addNodeName adds this node's name to an error from the kernel. A Refusal stays a Refusal.
func (e *Enforcer) addNodeName(err error) error {
	var r *Refusal
	if !errors.As(err, &r) {
		return fmt.Errorf("nftables at %s: %w", e.nodeName(), err)
	}
	if errors.Is(r.Kind, ErrUnsupported) {
		return &Refusal{r.Kind, fmt.Sprintf("%s at %s; blocking on the machine needs Linux 3.18 or later with nftables",
			r.Reason, e.nodeName())}
	}
	return &Refusal{r.Kind, r.Reason + " at " + e.nodeName()}
}

// outageError means that the blocks are gone from the kernel and cannot be restored.
type outageError struct{ error }

// Unwrap returns the cause and policy.ErrNoneInForce, which signals that no version of the policy is in force.
func (e outageError) Unwrap() []error { return []error{e.error, policy.ErrNoneInForce} }

// notRestored returns the error for damage to the table whose repair has failed.
func notRestored(damage, repairErr error) error {
	return outageError{fmt.Errorf("%w; it cannot be restored: %w", damage, repairErr)}
}

// Apply replaces the list in force with blocks. An empty list blocks nothing. It returns nil only if the kernel holds
// exactly this list. After an error the previous list stays in force, unless the error matches [policy.ErrNoneInForce].
// The caller must not change blocks afterwards.
func (e *Enforcer) Apply(ctx context.Context, blocks []policy.Block) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	err := e.applyLocked(blocks)
	// Reset stateSince when a list was applied, or at the first of consecutive refusals. During an outage, stateSince
	// remains the time at which the outage began.
	if e.outage == nil && (err == nil || e.lastApplyErr == nil) {
		e.stateSince = e.cfg.Now()
	}
	e.lastApplyErr = err
	return err
}

func (e *Enforcer) applyLocked(blocks []policy.Block) error {
	if err := e.ensureOpenLocked(); err != nil {
		return err
	}
	e.retryList = nil
	if e.lastWrite != nil && e.isSuspectLocked() {
		// Check the table before it is overwritten, so that a gap is recorded even if the new list ends it.
		e.inspectLocked()
	}
	if e.updateLocked(blocks) {
		return nil
	}
	prefixes := make([]netip.Prefix, len(blocks))
	for i, b := range blocks {
		prefixes[i] = b.Prefix
	}
	checkOwnAddrs := e.cfg.Namespace == config.NamespaceHost
	if err := checkSafe(prefixes, checkOwnAddrs); err != nil {
		return err
	}
	err := e.writeLocked(blocks)
	if err == nil {
		return nil
	}
	// The write has failed. Keep the list for Run to retry, and check whether the previous list is still in force.
	e.retryList = &blocks
	if e.lastWrite != nil {
		e.inspectLocked()
	}
	// Without an outage, the previous list is still in force. With one, this write also counts as a failed repair.
	if e.outage == nil {
		return err
	}
	e.noteFailedRepairLocked(err)
	return e.outage.cause()
}

// Status reads the current state from the kernel.
func (e *Enforcer) Status() Status {
	e.mu.Lock()
	defer e.mu.Unlock()
	status := Status{Mode: e.cfg.Mode, State: StateIdle}
	if e.kernel != nil && e.lastWrite != nil {
		status.State = StateInForce
		var table tableState
		table, status.Entries = e.readEntriesLocked()
		status.StopsBridged = table.bridge != nil && e.outage == nil
		if !e.layout.timeouts {
			status.Fallback = ErrNoTimeouts
		}
	}
	switch {
	case e.cfg.Mode == config.EnforceOff:
		status.State = StateOff
		status.Reason = e.lastApplyErr.Error()
	case e.outage != nil:
		status.State = StateFailed
		status.Reason = e.outage.cause().Error()
	case e.lastApplyErr != nil:
		status.State = StateRefused
		status.Reason = e.lastApplyErr.Error()
	}
	status.Since, status.Packets, status.Bytes, status.Gaps = e.stateSince, e.packets, e.bytes, e.gapsLocked()
	return status
}

// readEntriesLocked lists the prefixes that the kernel blocks. It reads the sets only if another program may have
// changed them, because that takes long with many entries.
func (e *Enforcer) readEntriesLocked() (tableState, []netip.Prefix) {
	if e.outage == nil && !e.isSuspectLocked() {
		if table, err := e.kernel.readRules(); err == nil && e.compareRules(table) == nil {
			e.addCountersLocked(table)
			return table, listPrefixes(e.lastWrite.ranges, time.Since(e.lastWrite.began))
		}
	}
	table := e.inspectLocked()
	return table, e.entriesLocked(table)
}

// ListInherited returns what the table of an earlier process blocks, sorted and merged, until a list is applied.
func (e *Enforcer) ListInherited() []netip.Prefix {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.lastWrite != nil || e.ensureOpenLocked() != nil {
		return nil
	}
	table, err := e.kernel.read()
	if err != nil {
		return nil // usually there is no table, and Apply reports any other fault
	}
	return e.entriesLocked(table)
}

// entriesLocked lists the prefixes that a table blocks. It returns none if the rules that use the sets are not intact.
func (e *Enforcer) entriesLocked(table tableState) []netip.Prefix {
	if e.compareRules(table) != nil {
		return nil
	}
	return listPrefixes(table.ranges, 0)
}

// Remove deletes the table from the kernel.
func (e *Enforcer) Remove(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.ensureOpenLocked(); err != nil {
		return err
	}
	return e.removeLocked()
}

func (e *Enforcer) removeLocked() error {
	if before, err := e.kernel.read(); err == nil {
		e.addCountersLocked(before)
	}
	if err := e.kernel.remove(); err != nil {
		return e.addNodeName(err)
	}
	e.lastWrite = nil
	e.retryList = nil
	e.outage = nil
	e.lastApplyErr = nil
	e.stateSince = e.cfg.Now()
	return nil
}

// Close closes the connection to the kernel. A table in the host's namespace stays, and a private namespace disappears.
// A second call does nothing.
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
