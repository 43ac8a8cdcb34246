package blocking

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ctxsync"
	"fengsui/node/api"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollout"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	// checkInterval is how often Run looks at the device's orders and at isolations, or retries after an error.
	checkInterval   = time.Second
	minPassInterval = 50 * time.Millisecond
	// protectionInterval is how often Run looks for new networks, gateways and resolvers that must be spared.
	protectionInterval = 30 * time.Second
)

// Firewall is the firewall of the node's own machine. [enforce.Enforcer] implements it.
type Firewall interface {
	policy.Enforcer
	Status() enforce.Status
	Capacity() int
	ListInherited() []netip.Prefix
	TurnOn()
	TurnOff() error
	SelfTest(context.Context) error
}

// Devices are the site's response devices. They fetch their work with [Service.DeviceList] and
// [Service.DeviceOrders].
type Devices interface {
	// ListBlockers returns the names of the devices that can block.
	ListBlockers() ([]string, error)
	// TestBlocker logs in to a device and asks whether it blocks an address. It changes nothing.
	TestBlocker(ctx context.Context, device string, address netip.Addr) error
	// CheckList returns the addresses of the list that the device has confirmed, and why it does not block another.
	// That error is [EntryErrors] if it concerns only some addresses.
	CheckList(DeviceList) ([]netip.Prefix, error)
	// ListHeld returns the entries of the list for which a device has open orders, and how many more orders fit, as if
	// people had given no block straight to a device.
	ListHeld(device string) (held []policy.Block, free int, err error)
	// RequestAgain asks the device of an order for the same action, with the duration and the reason of a request. It
	// returns the new order, or nil if the plan has it wait for approval or makes it a dry run.
	RequestAgain(context.Context, blockstate.Person, *orders.Order, *OrderRequest) (*orders.Order, error)
	// ListPlaces returns the state on each device of the given orders, and of those that the device was given directly.
	ListPlaces(blockstate.Action, []blockstate.Order) ([]blockstate.Place, error)
	// ListEntries returns what the devices have or may have, whether or not it is still wanted.
	ListEntries(blockstate.Action) ([]blockstate.Place, error)
}

// Sources connects the Service to the parts of the node that open after it.
type Sources struct {
	Hosts func() hostmap.Model
	// LiftDirect ends the orders on a target that went straight to devices and agents. action may be "". The notices
	// name what the caller may not end.
	LiftDirect func(ctx context.Context, action blockstate.Action, target string, lift orders.Change) (
		lifted []blockstate.Effect, notices []string, err error)
	// Agents returns the state of the agents that are told to isolate their hosts, or could do so for the given orders.
	Agents  func([]blockstate.Order) ([]blockstate.Place, error)
	Devices func() Devices
}

// Config configures a Service. All fields but FileMode are required.
type Config struct {
	Sources
	Site         identity.Site
	Node         string
	Tree         *topology.Lineage
	Orders       *orders.Store
	Now          func() time.Time // the time by which orders expire
	Observations *lwwstore.Store
	Docs         *docstore.Store
	// FileMode is the value of enforce.mode if the configuration sets it, and "" otherwise. Firewall starts in that
	// mode, or in the mode off.
	FileMode string
	Firewall Firewall
	Jobs     *background.Runner
	// Reapply has the block lists applied again. It must not block.
	Reapply func()

	// Sites returns this site and those below it.
	Sites func() (api.TopologySite, error)
	// PolicyStatus returns the state of a policy that mirrors orders, or the zero value if this site does not have it.
	PolicyStatus func(issuer identity.Site, d orders.Document) api.PolicyStatus
	// ReadProtection returns what is protected at this site or at one below it.
	ReadProtection func(identity.Site, Method) (Protection, error)
	Membership     func() Membership
	// ListHosts returns what an address, a name or a host's ID means at each site that may have such a host.
	ListHosts func(reference string) ([]HostAtSite, error)
	// BlockLists returns the lists that people have issued, here and above.
	BlockLists func() ([]rollout.BlockList, error)
}

// Service carries out the site's blocks and isolations. It is the [policy.Builder] of the node's block lists.
type Service struct {
	cfg      Config
	choices  *docstore.Collection[*storedChoice]
	override atomic.Pointer[override]
	lists    *policy.Blocklists

	recentProtection atomic.Pointer[recentProtection]
	inheritedLists   atomic.Pointer[map[policy.Key]orders.InheritedList] // of the last Build

	admissionMu ctxsync.Mutex // held by an open Admission
	counts      orderCounts   // guarded by admissionMu

	wantedMu sync.Mutex
	wanted   wantedBlocks

	mu     sync.Mutex
	choice storedChoice // the choice that this node follows; its Method is "" until it was first read
	// blocks is the device's list of the last Apply. It counts only if hasBlocks is set, which a change of the choice clears.
	blocks    []policy.Block
	hasBlocks bool

	// Only Run uses these.
	isPolling        bool
	deviceProblem    string
	protectionReadAt time.Time
	ordersChangedAt  time.Time // an old order may have only just arrived
	lastSaved        *[]policy.Block

	installed       atomic.Pointer[[]policy.Block]       // the blocks that the machine's firewall last accepted
	appliedVersion  atomic.Int64                         // of the orders that the firewall or the device's list last took
	savedSelections *lwwstore.Collection[[]netip.Prefix] // by node

	appliedPlace   atomic.Pointer[policy.Place] // with which the lists were last applied
	applied        chan struct{}                // signalled by Apply
	hasApplied     atomic.Bool                  // since firewallStatus was read
	firewallMu     sync.Mutex
	firewallStatus enforce.Status
	firewallReadAt time.Time

	deviceOrders  atomic.Pointer[[]blockstate.Order]
	storedReports *lwwstore.Collection[report]
	reportsMu     sync.Mutex
	reports       map[blockstate.Key]report // by site and key of the report; only those with places

	storedBlockReports *lwwstore.Collection[blockReport]
	blockReports       map[identity.Site]map[string]*storedPage // guarded by reportsMu
	nodeReport         nodeReport                               // only Run uses it
	siteReport         reportWriter                             // only Run uses it
	listCache          listCache
}

// New returns a Service, which reads the site's choice when it is first used. Call it before the observation store runs.
func New(cfg Config) (*Service, error) {
	s := &Service{
		cfg:          cfg,
		choices:      docstore.Open[*storedChoice](cfg.Docs, "blocking methods", 1),
		applied:      make(chan struct{}, 1),
		reports:      map[blockstate.Key]report{},
		blockReports: map[identity.Site]map[string]*storedPage{},
	}
	s.lists = &policy.Blocklists{Site: cfg.Site.String(), Enforcer: s, DescribePlace: func() (policy.Place, error) {
		place, err := s.DescribePlace()
		s.appliedPlace.Store(&place)
		return place, err
	}}
	s.storedReports = lwwstore.NewCollection[report](cfg.Observations,
		lwwstore.Options{Name: "isolations", ReplicateUp: true, MaxKeysPerOrigin: 64, TTL: 7 * 24 * time.Hour})
	s.storedBlockReports = lwwstore.NewCollection[blockReport](cfg.Observations,
		lwwstore.Options{Name: "blocks", ReplicateUp: true, MaxKeysPerOrigin: 64, TTL: 90 * 24 * time.Hour})
	s.savedSelections = lwwstore.NewCollection[[]netip.Prefix](cfg.Observations,
		lwwstore.Options{Name: "firewall-selections", MaxKeysPerOrigin: 64})
	return s, errors.Join(s.storedReports.Watch(s.noteReport), s.storedBlockReports.Watch(s.noteBlockReport))
}

// Run follows the choice and the orders, and reports their state, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	watchDocuments := func() <-chan struct{} {
		if s.isPolling {
			return s.choices.Watch() // the timer covers the other documents
		}
		return s.cfg.Docs.Ledger.Watch()
	}
	s.cfg.Jobs.Run(ctx, background.Job{
		Name:      "follow blocks and isolations",
		Pass:      s.followOrders,
		EveryNode: true,
		Watch:     append(s.cfg.Orders.Watches(), watchDocuments, s.cfg.Tree.Changed, background.OnSignal(s.applied)),
		Pause:     minPassInterval,
		Retry:     task.Backoff{First: checkInterval, Max: checkInterval},
	})
	return nil
}

func (s *Service) followOrders(context.Context) (next time.Duration, err error) {
	errChoice := s.followChoice()
	w, err := s.readWanted()
	if err != nil {
		return 0, errors.Join(errChoice, err)
	}
	errPlace := s.reapplyIfStale(w)
	isIsolating, errIsolations := s.updateReports(w.isolations)
	isIsolating = isIsolating || len(w.hosts) > 0
	isBlocking, errBlocks := s.updateBlockReports(w)
	// A device answers later than Apply returns, so the lists get their verdicts anew when its state changes.
	usesDevice := s.Method() == Device
	problem := ""
	if usesDevice {
		_, failed, err := s.checkDevice()
		problem = fmt.Sprint(len(failed), err)
	}
	if problem != s.deviceProblem {
		s.deviceProblem = problem
		s.cfg.Reapply()
	}
	switch selection := s.lists.Selection(); {
	case s.isPolling || usesDevice || isIsolating:
		next = checkInterval
	case !w.nextEnd.IsZero():
		next = min(firewallInterval, max(w.nextEnd.Sub(s.cfg.Now()), checkInterval))
	case isBlocking || len(selection.Blocks)+len(selection.Skipped) > 0:
		next = firewallInterval
	}
	s.isPolling = usesDevice || isIsolating
	return next, errors.Join(errChoice, errPlace, errIsolations, errBlocks, s.saveSelection())
}

// reapplyIfStale has the lists applied again if the orders or the protected addresses have changed.
func (s *Service) reapplyIfStale(w *wanted) error {
	applied, method := s.appliedPlace.Load(), s.Method()
	if applied == nil || method != Machine && method != Device {
		return nil
	}
	if applied.OrdersVersion != w.version || !slices.Equal(applied.Orders, w.entries) {
		s.ordersChangedAt = time.Now()
		s.cfg.Reapply()
		return nil
	}
	if time.Since(s.protectionReadAt) < protectionInterval {
		return nil
	}
	s.protectionReadAt = time.Now()
	protection, err := s.ReadProtection(s.cfg.Site)
	if err == nil && (!slices.Equal(protection.Own, applied.Own) || !slices.Equal(protection.Essential, applied.Essential)) {
		s.cfg.Reapply()
	}
	return err
}

// followChoice switches this node to the stored choice, if that has changed.
func (s *Service) followChoice() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	stored, err := s.effectiveChoice()
	if err != nil {
		return err
	}
	if stored.Choice == s.choice.Choice && stored.Version == s.choice.Version {
		return nil
	}
	if err := s.switchFirewallLocked(stored); err != nil {
		return err
	}
	s.choice = stored
	s.hasBlocks = false
	s.cfg.Reapply()
	return nil
}

func (s *Service) switchFirewallLocked(next storedChoice) error {
	if s.cfg.FileMode != "" {
		return nil
	}
	if next.Method == Machine {
		s.cfg.Firewall.TurnOn()
		return nil
	}
	// The table outlives the process. Only a firewall that is on removes it, so it is switched on first.
	justStarted := s.choice.Method == ""
	if justStarted && next.UsedMachine {
		s.cfg.Firewall.TurnOn()
	}
	return s.cfg.Firewall.TurnOff()
}

// Method returns the method that this node follows.
func (s *Service) Method() Method {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.choice.Method == "" {
		return s.resolveMethod(Unset)
	}
	return s.resolveMethod(s.choice.Method)
}

// Apply implements [policy.Enforcer]. With a device, it returns nil unless the device blocks nothing because of
// failures, or an order awaits approval.
func (s *Service) Apply(ctx context.Context, blocks []policy.Block) error {
	defer task.Signal(s.applied)
	method := s.Method()
	forDevice := blocks
	if list, _ := s.DeviceList(); list.Device != "" && method != Device {
		var err error
		forDevice, err = s.selectForDevice(list.Device, blocks)
		if err != nil {
			return err
		}
	}
	// The choice may have changed since the blocks were selected. They are then applied again.
	place := cmp.Or(s.appliedPlace.Load(), &policy.Place{})
	s.mu.Lock()
	s.blocks = forDevice
	s.hasBlocks = s.choice.Method != "" && place.IsDevice == (s.resolveMethod(s.choice.Method) == Device)
	s.mu.Unlock()
	if method == Device {
		s.appliedVersion.Store(int64(place.OrdersVersion))
		_, _, err := s.checkDevice()
		return err
	}
	err := s.cfg.Firewall.Apply(ctx, blocks)
	if err == nil {
		s.installed.Store(&blocks)
		s.appliedVersion.Store(int64(place.OrdersVersion))
	}
	s.hasApplied.Store(true)
	if method == None && errors.Is(err, enforce.ErrOff) {
		return declinedError{err}
	}
	return err
}

// declinedError replaces the firewall's refusal, whose advice is to make the choice that has been made.
type declinedError struct{ refusal error }

func (declinedError) Error() string { return policy.ReasonDeclined }

func (e declinedError) Unwrap() error { return e.refusal }

// Status returns the state of the blocks, wherever they are enforced. With a device, its Mode is "device".
func (s *Service) Status() enforce.Status {
	if s.Method() != Device {
		return s.cfg.Firewall.Status()
	}
	list, _ := s.DeviceList()
	confirmed, _, err := s.checkDevice()
	status := enforce.Status{Mode: string(Device), State: enforce.StateInForce, Entries: confirmed, Since: list.Chosen}
	if err != nil {
		status.State = enforce.StateFailed
		status.Reason = err.Error()
	}
	return status
}

// Build implements [policy.Builder].
func (s *Service) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	// The first lists are applied before Run has started. They must not be refused for want of the choice.
	followErr := s.followChoice()
	install, refused := s.lists.Build(s.exemptLifted(docs))
	return func(ctx context.Context) (int, error) {
		size, err := install(ctx)
		return size, errors.Join(followErr, err)
	}, refused
}

// ListSkipped implements [policy.PartialBuilder].
func (s *Service) ListSkipped(list policy.Key) policy.Skipped { return s.listAllSkipped()[list] }

// CountWanted returns the number of entries that this node should block, whether or not it can.
func (s *Service) CountWanted() int { return len(s.lists.Selection().Blocks) }
