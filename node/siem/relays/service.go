// Package relays stores the relays that a site's staff have declared, and keeps each node's table of them up to date. A
// relay is a machine that acts on behalf of others, such as a proxy or a NAT gateway. The package also collects the
// nodes' suggestions of undeclared relays. Package analyze/relay applies the table to traffic.
//
// A scanner can also be declared for a whole subtree, which silences its work for all rules: see [Scanners].
package relays

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/relay"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/infra/background"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	maxRelays = 4096
	// These are the shortest prefixes that may be declared. A declared relay is trusted to name its client, so a wider
	// network would let a large part of the internet choose whom its attacks are blamed on.
	minIPv4Bits, minIPv6Bits = 8, 16
)

// Declaration states that an address or a network is a relay of a certain kind.
type Declaration struct {
	Address string     `json:"address" format:"address-range" maxLength:"64" doc:"an address or a network, such as 10.0.0.8 or 203.0.113.0/24"`
	Kind    relay.Kind `json:"kind" enum:"proxy,load_balancer,cdn,dns_forwarder,nat,mail_gateway,log_relay,scanner,jump_host"`
	Note    string     `json:"note,omitempty" maxLength:"200"`
}

// Relay is a stored declaration. Its ID is derived from its address, so that no address is declared twice.
type Relay struct {
	docstore.Head
	Declaration
}

// List holds a site's declared relays and the undeclared addresses that behave like relays, each sorted by address.
type List struct {
	Declared  []Relay            `json:"declared"`
	Suggested []relay.Suggestion `json:"suggested"`
	Scanners  []Scanner          `json:"scanners" doc:"declared for a whole subtree, by this site or one above"`
}

// Config configures a Service.
type Config struct {
	Site         identity.Site
	Docs         *docstore.Store // holds the declarations
	Observations *lwwstore.Store // a replicated last-write-wins store, which holds the suggestions
	Table        *relay.Table    // the table that the node's detection uses
	Suggester    *relay.Suggester
	Scanners     *Scanners
	Jobs         *background.Runner
}

// Service manages a site's relays on one of its nodes. It is safe for concurrent use.
type Service struct {
	cfg         Config
	relays      *docstore.Collection[*Relay]
	suggestions *lwwstore.Collection[relay.Suggestion]
	silenced    *relay.Table // the scanners of all sites

	loadMu sync.Mutex // keeps an older set of declarations from replacing a newer one
}

// New returns a Service. The table stays empty until Load or Run is called.
func New(cfg Config) *Service {
	return &Service{
		cfg:         cfg,
		relays:      docstore.Open[*Relay](cfg.Docs, "relays", maxRelays),
		silenced:    relay.NewTable(),
		suggestions: openSuggestions(cfg.Observations),
	}
}

// Run reloads the table whenever a declaration changes on any node, and periodically shares this node's suggestions
// with the other nodes, until ctx ends. The other jobs run alongside.
func (s *Service) Run(ctx context.Context, others ...background.Job) error {
	var lastShared time.Time
	share := func(context.Context) error {
		now := time.Now()
		if err := s.shareSuggestions(lastShared); err != nil {
			return err
		}
		lastShared = now
		return nil
	}
	confirm := func(context.Context) error {
		inForce, err := s.cfg.Scanners.ListInForce()
		if err != nil {
			return err
		}
		return s.cfg.Scanners.confirm(inForce)
	}
	scanners := &s.cfg.Scanners.cfg
	jobs := append(slices.Clone(others),
		background.Job{
			Name:  "confirm scanners",
			Watch: []background.Watch{scanners.Log.Watch, scanners.Tree.Changed},
			Pause: time.Second,
			Pass:  background.Every(shareInterval, confirm),
		},
		background.Job{
			Name:      "load relays",
			EveryNode: true,
			Watch:     []background.Watch{s.relays.Watch, scanners.Log.Watch, scanners.Tree.Changed},
			Pass:      func(context.Context) (time.Duration, error) { return 0, s.Load() },
		},
		background.Job{
			Name:      "share suggested relays",
			EveryNode: true,
			Delay:     shareInterval,
			Pass:      background.Every(shareInterval, share),
		},
	)
	s.cfg.Jobs.Run(ctx, jobs...)
	return nil
}

// Load puts the stored declarations into the table.
func (s *Service) Load() error {
	s.loadMu.Lock()
	defer s.loadMu.Unlock()
	stored, err := s.relays.All()
	if err != nil {
		return err
	}
	scanners, err := s.cfg.Scanners.ListInForce()
	if err != nil {
		return err
	}
	silenced := map[netip.Prefix]relay.Kind{}
	for i := range scanners {
		for _, network := range scanners[i].network.Prefixes() {
			silenced[network] = relay.Scanner
		}
	}
	kinds := maps.Clone(silenced)
	for _, r := range stored {
		network, err := uservalue.ParsePrefix(r.Address)
		if err != nil {
			return err
		}
		kinds[network] = r.Kind
	}
	s.cfg.Table.Replace(kinds)
	s.silenced.Replace(silenced)
	return nil
}

// Set declares an address or a network, or replaces its declaration. A range is stored as its networks, of which Set
// returns the first.
func (s *Service) Set(ctx context.Context, d Declaration) (Relay, error) {
	network, err := uservalue.ParseNetwork(d.Address)
	if err != nil {
		return Relay{}, docstore.Invalidf("%v", err)
	}
	addresses := network.CIDRs()
	for _, address := range addresses {
		if err := checkNetwork(netrange.Parse(address)); err != nil {
			return Relay{}, err
		}
	}
	if !slices.Contains(relay.Kinds(), d.Kind) {
		return Relay{}, docstore.Invalidf("%.64q is not a kind of relay", d.Kind)
	}
	d.Note = strings.TrimSpace(d.Note)
	err = docstore.Retry(func() error {
		stored, err := s.relays.All()
		if err != nil {
			return err
		}
		var changes []docstore.Change
		for _, address := range addresses {
			next := &Relay{Head: docstore.Head{ID: IDOf(address)}, Declaration: d}
			next.Address = address
			if old := stored[next.ID]; old != nil {
				next.Head = old.Head
			}
			changes = append(changes, s.relays.Put(next))
		}
		// The two strings name the object and the action in the audit trail.
		return s.cfg.Docs.Commit(ctx, "relay "+network.String(), fmt.Sprintf("declared as %s", d.Kind), changes...)
	})
	if err != nil {
		return Relay{}, err
	}
	saved, err := s.relays.Get(IDOf(addresses[0]))
	if err != nil {
		return Relay{}, err
	}
	return *saved, s.Load()
}

// Remove deletes the declaration with the given ID.
func (s *Service) Remove(ctx context.Context, id string) error {
	r, err := s.relays.Get(id)
	if err != nil {
		return err
	}
	if err := s.cfg.Docs.Commit(ctx, "relay "+r.Address, "removed", s.relays.Remove(r)); err != nil {
		return err
	}
	return s.Load()
}

// List returns the declared and the suggested relays.
func (s *Service) List() (List, error) {
	stored, err := s.relays.All()
	if err != nil {
		return List{}, err
	}
	list := List{Declared: []Relay{}}
	for _, r := range stored {
		list.Declared = append(list.Declared, *r)
	}
	slices.SortFunc(list.Declared, func(a, b Relay) int { return compareAddresses(a.Address, b.Address) })
	list.Scanners, err = s.cfg.Scanners.List()
	if err != nil {
		return List{}, err
	}
	list.Suggested, err = s.listSuggestions()
	return list, err
}

// IDOf returns the ID under which an address or a network is declared.
func IDOf(address string) string {
	if network, err := uservalue.ParsePrefix(address); err == nil {
		address = netrange.Format(network)
	}
	return strings.ReplaceAll(address, "/", "_")
}

// checkNetwork refuses a network that is unlikely to be meant as a relay.
func checkNetwork(network netip.Prefix) error {
	minBits := minIPv6Bits
	if network.Addr().Is4() {
		minBits = minIPv4Bits
	}
	if network.Bits() < minBits {
		return docstore.Invalidf("%s is too wide for a relay: the widest is /%d", network, minBits)
	}
	if network != network.Masked() {
		return docstore.Invalidf("%s is ambiguous: write %s for the host or %s for its network",
			network, network.Addr(), network.Masked())
	}
	return nil
}

func compareAddresses(a, b string) int {
	// Both were validated before they were stored.
	x, _ := uservalue.ParsePrefix(a)
	y, _ := uservalue.ParsePrefix(b)
	return cmp.Or(x.Addr().Compare(y.Addr()), cmp.Compare(x.Bits(), y.Bits()))
}
