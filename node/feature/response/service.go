package response

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/response/driver"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// ErrNotAllowed means that the caller lacks the authority for an action. All other refusals are errors of package
// docstore.
var ErrNotAllowed = errors.New("not allowed")

const (
	devicesMax       = 64
	maxOpenOrders    = 1000 // orders that have not ended; an order is one action on one device, such as a block
	ordersRetained   = 2000 // beyond this the oldest are deleted; the audit trail keeps them
	ordersMax        = 5000 // hard limit on the stored orders
	defaultListLimit = 200  // orders in an Overview if the filter sets no limit
)

// Incidents gives a Service access to the site's incident cases. Each lists cases, View reads one, and Enter records an
// event in one.
type Incidents interface {
	Each(context.Context, cases.Caller, cases.Filter, func(*cases.Row) bool) error
	View(ctx context.Context, who cases.Caller, number string) (cases.View, error)
	Enter(ctx context.Context, who cases.Caller, number string, in cases.Entry) (cases.View, error)
}

// Alerts gives a Service access to the alert groups of triage.
type Alerts interface {
	List(context.Context, triage.Person, triage.Filter) (triage.Listing, error)
}

// Config configures a Service. All fields are required.
type Config struct {
	Site   identity.Site
	Docs   *docstore.Store
	Jobs   *background.Runner
	Logger *slog.Logger
	// Agents executes a command on the site's own hosts.
	Agents driver.Agents

	// Plan returns the site's emergency plan, which holds the rules for responding to alerts.
	Plan      func() *plan.Plan
	Incidents Incidents
	Alerts    Alerts
	LastAlert func() (string, error) // returns a value that changes with every alert

	// Standing holds the site's standing orders.
	Standing *orders.Store
	// Give is [blocking.Service.GiveToDevices].
	Give func(context.Context, []orders.Order) error
	// DeviceList returns the addresses of the site's block lists, if the site blocks on a device. It returns false
	// while that is not known.
	DeviceList func() (blocking.DeviceList, bool)
	// Isolations returns the isolations that people have ordered for alerts. It returns false while they are not known.
	Isolations func() ([]blockstate.Order, bool)

	// HasHolder reports whether anyone holds a role of the emergency plan.
	HasHolder func(role string) bool
	Inside    func(netip.Addr) bool // reports whether the address belongs to a network that the site protects
	// Blockable is [blocking.Service.CheckBlockable] for this site.
	Blockable func(a netip.Addr, isConfirmed bool) error
	// AddressOf returns the latest address of the site's host with a name, or the zero value if none is known.
	AddressOf func(name string) netip.Addr

	// Records returns the records of a register, which is a list that the emergency plan requires the site to keep.
	Records func(ctx context.Context, register string) ([]cases.Record, error)
	UnitAt  func(address string) string // returns the ID of the unit that owns the address

	// NeedsTwoPersons reports whether isolating a host needs the approval of a second person.
	NeedsTwoPersons func() bool
	// FromLogs reports whether the group's newest alert may come from a log line. An order for such an alert waits
	// until a staff member confirms it.
	FromLogs func(context.Context, *triage.Group) bool
	// LacksHandshake reports whether the group's newest alert has [alert.LabelNoHandshake]. Its order waits too.
	LacksHandshake func(context.Context, *triage.Group) bool
	Resolve        func(ctx context.Context, host string) ([]netip.Addr, error) // resolves a device's host name

	Audit  func(ctx context.Context, object, what string)
	Raise  func(*alert.Alert)
	Notify func(context.Context, ...notify.Message) error
}

// Service manages the devices and orders of a site on one of its nodes.
type Service struct {
	// Done counts the actions that a device has shown to be in force. Failures counts the alerts that this service has
	// raised. HeldOrders counts the orders that had to wait for an approval beyond those of the emergency plan, because
	// their alert came from logs or because they need a second person.
	Done, Failures, HeldOrders atomic.Uint64

	cfg     Config
	devices *docstore.Collection[*Device]
	orders  *docstore.Collection[*Order]

	addresses hostAddresses // caches the addresses of the devices that are configured with a host name
}

// New returns a Service. No order is carried out before Run.
func New(cfg Config) *Service {
	return &Service{
		cfg:     cfg,
		devices: docstore.Open[*Device](cfg.Docs, "devices", devicesMax),
		orders:  docstore.Open[*Order](cfg.Docs, "linkage orders", ordersMax),
	}
}

// Filter selects the orders that contain Text in their target address, device, rule, case or reason.
type Filter struct {
	Text  string `query:"q" maxLength:"200" doc:"in address, device, rule, case or reason"`
	Limit int    `query:"limit" minimum:"0" maximum:"5000" doc:"default 200"`
}

// Overview lists the devices, rules and orders.
type Overview struct {
	Devices []Device      `json:"devices"`
	Rules   []Rule        `json:"rules" doc:"of the plan in force"`
	Orders  []Order       `json:"orders" doc:"open ones first, then the newest; without what was said"`
	States  map[State]int `json:"states" doc:"of all orders"`
	Failing int           `json:"troubled" doc:"open orders that a device does not follow"`
}

// Overview returns the devices, the rules, and the orders that match f.
func (s *Service) Overview(f Filter) (Overview, error) {
	overview := Overview{Devices: []Device{}, Rules: rulesOf(s.cfg.Plan()), Orders: []Order{}, States: map[State]int{}}
	devices, errDevices := s.devices.All()
	orders, err := s.orders.All()
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		overview.Devices = append(overview.Devices, devices[name].withoutSecret())
	}
	var ended []Order
	for _, o := range slices.Backward(sortedByAge(orders)) {
		overview.States[o.State]++
		if o.isOpen() && o.LastError != "" {
			overview.Failing++
		}
		searchable := strings.Join([]string{o.Target, o.Device, o.Rule, o.Case, o.Reason}, " ")
		if !strings.Contains(searchable, f.Text) {
			continue
		}
		row := *o
		row.Exchanges = nil
		if o.isOpen() {
			overview.Orders = append(overview.Orders, row)
		} else {
			ended = append(ended, row)
		}
	}
	overview.Orders = append(overview.Orders, ended...)
	overview.Orders = overview.Orders[:min(len(overview.Orders), cmp.Or(f.Limit, defaultListLimit))]
	return overview, errors.Join(errDevices, err)
}

// sortedByAge returns the orders, the oldest first.
func sortedByAge(orders map[string]*Order) []*Order {
	return slices.SortedFunc(maps.Values(orders), func(a, b *Order) int {
		return cmp.Or(a.Requested.Compare(b.Requested), cmp.Compare(a.ID, b.ID))
	})
}

// openOrders returns the matching orders that have not ended, the oldest first.
func (s *Service) openOrders(matches func(*Order) bool) ([]*Order, error) {
	all, err := s.orders.All()
	found := map[string]*Order{}
	for id, o := range all {
		if o.isOpen() && matches(o) {
			found[id] = o
		}
	}
	return sortedByAge(found), err
}

// Detector is the detector name in the alerts of this package. The API and the audit trail call this feature "linkage".
const Detector = "linkage"

// raiseAlert raises an alert of high severity, so that the staff on duty are called.
func (s *Service) raiseAlert(rule, entity string, title notify.Text, detail string) {
	s.Failures.Add(1)
	s.cfg.Raise(&alert.Alert{
		Detector: Detector,
		Rule:     rule,
		Entity:   entity,
		Grade:    alert.High,
		Severity: int(alert.High), // the Suricata-style priority; Grade, if set, decides the alert's level
		Msg:      title.EN,
		Line:     detail,
		Metadata: map[string][]string{"title_zh": {title.ZH}},
	})
}
