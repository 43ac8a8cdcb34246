package blocking

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// checkInterval is how often Run looks at the device's orders and at isolations, or retries after an error.
const checkInterval = time.Second

// Firewall is the firewall of the node's own machine. [enforce.Enforcer] implements it.
type Firewall interface {
	policy.Enforcer
	Status() enforce.Status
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
	CheckList(DeviceList) ([]netip.Prefix, error)
	// ListPlaces returns the state on each device of the given orders, and of those that the device was given directly.
	ListPlaces(blockstate.Action, []blockstate.Order) ([]blockstate.Place, error)
}

// Sources connects the Service to the parts of the node that open after it.
type Sources struct {
	// Orders returns the unexpired orders that people have given for alerts of this site and of those below.
	Orders      func(blockstate.Action) ([]blockstate.Order, error)
	WatchOrders background.Watch
	// Agents returns the state of the agents that are told to isolate their hosts, or could do so for the given orders.
	Agents  func([]blockstate.Order) ([]blockstate.Place, error)
	Devices func() Devices
}

// Config configures a Service. All fields but FileMode are required.
type Config struct {
	Sources
	Site         identity.Site
	Node         string
	Observations *lwwstore.Store
	Docs         *docstore.Store
	// FileMode is the value of enforce.mode if the configuration sets it, and "" otherwise. Firewall starts in that
	// mode, or in the mode off.
	FileMode string
	Firewall Firewall
	Jobs     *background.Runner
	// Reapply has the block lists applied again. It must not block.
	Reapply func()
}

// Service carries out the site's blocks and isolations. It is the [policy.Enforcer] of the node's block lists.
type Service struct {
	cfg      Config
	choices  *docstore.Collection[*storedChoice]
	override atomic.Pointer[override]

	mu     sync.Mutex
	choice storedChoice // the choice that this node follows; its Method is "" until it was first read
	// blocks is the list of the last Apply. It counts only if hasBlocks is set, which a change of the choice clears.
	blocks    []policy.Block
	hasBlocks bool

	// Only Run uses these.
	isPolling     bool
	deviceProblem string

	hasApplied     atomic.Bool // since firewallStatus was read
	firewallMu     sync.Mutex
	firewallStatus enforce.Status
	firewallReadAt time.Time

	deviceOrders  atomic.Pointer[[]blockstate.Order]
	storedReports *lwwstore.Collection[report]
	reportsMu     sync.Mutex
	reports       map[blockstate.Key]report // by site and key of the report; only those with places
}

// New returns a Service, which reads the site's choice when it is first used. Call it before the observation store runs.
func New(cfg Config) (*Service, error) {
	s := &Service{cfg: cfg, choices: docstore.Open[*storedChoice](cfg.Docs, "blocking methods", 1), reports: map[blockstate.Key]report{}}
	s.storedReports = lwwstore.NewCollection[report](cfg.Observations,
		lwwstore.Options{Name: "isolations", ReplicateUp: true, MaxKeysPerOrigin: 64, TTL: 7 * 24 * time.Hour})
	return s, s.storedReports.Watch(s.noteReport)
}

// Run follows the choice and the orders, and reports the state of isolations, until ctx ends.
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
		Watch:     []background.Watch{watchDocuments, s.cfg.WatchOrders},
		Retry:     task.Backoff{First: checkInterval, Max: checkInterval},
	})
	return nil
}

func (s *Service) followOrders(context.Context) (next time.Duration, err error) {
	errChoice := s.followChoice()
	orders, err := s.cfg.Orders(blockstate.Isolate)
	isIsolating := false
	if err == nil {
		isIsolating, err = s.updateReports(s.selectOwn(orders))
	}
	// A device answers later than Apply returns, so the lists get their verdicts anew when its state changes.
	usesDevice := s.Method() == Device
	problem := ""
	if usesDevice {
		problem = s.Status().Reason
	}
	if problem != s.deviceProblem {
		s.deviceProblem = problem
		s.cfg.Reapply()
	}
	if s.isPolling || usesDevice || isIsolating {
		next = checkInterval
	}
	s.isPolling = usesDevice || isIsolating
	return next, errors.Join(errChoice, err)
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

// Apply implements [policy.Enforcer]. With a device, it returns nil unless an order has failed or awaits approval.
func (s *Service) Apply(ctx context.Context, blocks []policy.Block) error {
	s.mu.Lock()
	s.blocks = blocks
	s.hasBlocks = s.choice.Method != ""
	s.mu.Unlock()
	method := s.Method()
	if method == Device {
		list, _ := s.DeviceList()
		_, err := s.cfg.Devices().CheckList(list)
		return err
	}
	err := s.cfg.Firewall.Apply(ctx, blocks)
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
	confirmed, err := s.cfg.Devices().CheckList(list)
	status := enforce.Status{Mode: string(Device), State: enforce.StateInForce, Entries: confirmed, Since: list.Chosen}
	if err != nil {
		status.State = enforce.StateFailed
		status.Reason = err.Error()
	}
	return status
}

// Builder returns the builder of block lists. lists must have this Service as its Enforcer.
func (s *Service) Builder(lists *policy.Blocklists) policy.Builder { return builder{s, lists} }

type builder struct {
	service *Service
	lists   *policy.Blocklists
}

// Build implements [policy.Builder].
func (b builder) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	// The first lists are applied before Run has started. They must not be refused for want of the choice.
	followErr := b.service.followChoice()
	install, refused := b.lists.Build(docs)
	if len(refused) == 0 && b.service.Method() == Device {
		refused = checkListsForDevice(docs, b.service.cfg.Site.String())
	}
	return func(ctx context.Context) (int, error) {
		size, err := install(ctx)
		return size, errors.Join(followErr, err)
	}, refused
}
