package honeypot

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
	"fengsui/node/feature/honeypot/emulator"
	"fengsui/node/infra/background"
	"fengsui/node/soc/notify"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	honeypotsMax         = 64
	storedConnectionsMax = 10_000
	dailySummariesMax    = 100_000
	reportsMax           = 156 // weekly reports for three years
	day                  = 24 * time.Hour
)

// Config configures a Service.
type Config struct {
	Site         identity.Site
	Name, Node   string // the site's display name; this node's name
	Docs         *docstore.Store
	Observations *lwwstore.Store
	Memory       int64 // memory limit in bytes of the process that runs the honeypots; 0: no limit
	Jobs         *background.Runner
	Nodes        func() map[string]bool // the site's nodes, and whether each is alive
	LookupAsset  func(netip.Addr) (asset string, inside bool)
	Raise        func(*alert.Alert)
	Notify       func(context.Context, ...notify.Message) error
	Logger       *slog.Logger
}

// Service manages a site's honeypots on one of its nodes.
type Service struct {
	ConnectionCount atomic.Uint64
	// DroppedCount counts connections that were not served, or whose transcript or daily summary could not be stored.
	DroppedCount  atomic.Uint64
	unlistedCount atomic.Uint64 // connections that were counted without their source
	maxTallies    int64

	cfg         Config
	honeypots   *docstore.Collection[*storedHoneypot]
	reports     *docstore.Collection[*Report]
	states      *lwwstore.Collection[State]
	connections *lwwstore.Collection[Connection]
	// dailySummaries holds one summary (a Source) of the activity of each source address on each day.
	dailySummaries *lwwstore.Collection[Source]
}

// New returns a Service. Nothing listens before Run. The collection of reports has one spare place, because a new
// report is added before the oldest is removed.
func New(cfg Config) *Service {
	return &Service{
		cfg:        cfg,
		maxTallies: dailySummariesMax,
		honeypots:  docstore.Open[*storedHoneypot](cfg.Docs, "decoys", honeypotsMax),
		reports:    docstore.OpenRolling[*Report](cfg.Docs, "decoy reports", reportsMax+1),
		states:     lwwstore.NewCollection[State](cfg.Observations, lwwstore.Options{Name: "decoy-states"}),
		connections: lwwstore.NewCollection[Connection](cfg.Observations, lwwstore.Options{
			Name:             "decoy-touches",
			MaxKeysPerOrigin: storedConnectionsMax,
			Rolling:          true,
			TTL:              190 * day,
		}),
		dailySummaries: lwwstore.NewCollection[Source](cfg.Observations, lwwstore.Options{
			Name:             "decoy-tallies",
			MaxKeysPerOrigin: 2 * dailySummariesMax, // findTally applies the limit
			TTL:              30 * day,
		}),
	}
}

// Honeypot is the configuration of one emulated service. Its ID is its name. The embedded Head holds that ID, and the
// time of the last change (Changed). Host is the host name that the emulated service presents to clients.
type Honeypot struct {
	docstore.Head
	Service string `json:"service" enum:"ssh,web,smb,redis,mysql"`
	Listen  string `json:"listen" maxLength:"64" doc:"an address of the node with a port, such as 10.0.0.99:22"`
	// Node defaults to the node that receives the request.
	Node string `json:"node,omitempty" maxLength:"64" doc:"default: the one that is asked"`
	Host string `json:"host,omitempty" maxLength:"32" doc:"the name that it gives itself"`
	// Ignore lists the addresses and networks whose connections are closed without an alert, such as the site's own
	// scanners.
	Ignore []string  `json:"ignore,omitempty" format:"networks" maxItems:"100" doc:"your own scanners: disconnected without an alert"`
	Off    bool      `json:"off,omitempty"`
	Since  time.Time `json:"since,omitzero" readOnly:"true" doc:"when it was switched on"`
	State  State     `json:"state,omitzero" readOnly:"true" doc:"absent until its node has answered"`
}

// storedHoneypot is a honeypot as it is stored. Its host keys are derived from Seed, which is kept when the
// configuration changes.
type storedHoneypot struct {
	Honeypot
	Seed []byte `json:"seed"`
}

// State is the status of a honeypot, as last reported by its node.
type State struct {
	// ConfigChanged is the Changed time of the honeypot configuration that this state refers to.
	ConfigChanged time.Time `json:"for" doc:"the change of the decoy that it answers"`
	Address       string    `json:"address,omitempty" doc:"where it listens"`
	// Namespaces is set if the process is confined by namespaces in addition to seccomp.
	Namespaces bool   `json:"namespaces,omitempty" doc:"its process has them, besides the filter of system calls"`
	Problem    string `json:"trouble,omitempty"`
}

var (
	honeypotNamePattern = lazyregexp.New(`^[\pL\d][\pL\d_.-]{0,31}$`)
	hostNamePattern     = lazyregexp.New(`^[\w.-]{1,32}$`)
)

func (h *Honeypot) check() error {
	switch _, listenErr := netip.ParseAddrPort(h.Listen); {
	case !honeypotNamePattern.MatchString(h.ID) || !hostNamePattern.MatchString(h.Host):
		return docstore.Invalidf("honeypot and host names have up to 32 letters, digits and _.-")
	case !slices.Contains(emulator.Services(), h.Service):
		return docstore.Invalidf("the services are %s", strings.Join(emulator.Services(), ", "))
	case listenErr != nil:
		return docstore.Invalidf("%q is not an address with a port, such as 10.0.0.99:22 or 0.0.0.0:6379", h.Listen)
	}
	for _, text := range h.Ignore {
		if !netrange.Parse(text).IsValid() {
			return docstore.Invalidf("%.64q is neither an address nor a network", text)
		}
	}
	return nil
}

// Set adds or updates a honeypot.
func (svc *Service) Set(ctx context.Context, honeypot Honeypot) error {
	honeypot.Node = cmp.Or(honeypot.Node, svc.cfg.Node)
	// By default, the honeypot presents the host name of an ordinary server.
	honeypot.Host = cmp.Or(honeypot.Host, "app-02")
	honeypot.State = State{}
	honeypot.Since = time.Now()
	all, err := svc.honeypots.All()
	if err = errors.Join(err, honeypot.check()); err != nil {
		return err
	}
	if _, member := svc.cfg.Nodes()[honeypot.Node]; !member && !honeypot.Off {
		return docstore.Invalidf("the site has no node %q: choose one of %s", honeypot.Node,
			strings.Join(slices.Sorted(maps.Keys(svc.cfg.Nodes())), ", "))
	}
	stored := &storedHoneypot{Honeypot: honeypot, Seed: []byte(rand.Text())}
	auditText := "set " + honeypot.Service + " at " + honeypot.Listen
	if old := all[honeypot.ID]; old != nil {
		stored.Seed = old.Seed
		if !old.Off {
			stored.Since = old.Since
		}
	}
	if honeypot.Off {
		auditText = "switched off"
	}
	return svc.cfg.Docs.Commit(ctx, "decoy "+honeypot.ID, auditText, svc.honeypots.Put(stored))
}

// Remove deletes a honeypot. Its recorded connections are kept.
func (svc *Service) Remove(ctx context.Context, name string) error {
	c, err := svc.honeypots.Get(name)
	if err != nil {
		return err
	}
	if err := svc.cfg.Docs.Commit(ctx, "decoy "+name, "removed", svc.honeypots.Remove(c)); err != nil {
		return err
	}
	return svc.states.Delete(name)
}

// Honeypots lists the honeypots with their states, sorted by name.
func (svc *Service) Honeypots() ([]Honeypot, error) {
	all, err := svc.honeypots.All()
	list := []Honeypot{}
	nodes := svc.cfg.Nodes()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		honeypot := all[name].Honeypot
		state, _, getErr := svc.states.Get(svc.cfg.Site, name)
		err = errors.Join(err, getErr)
		if state.ConfigChanged.Equal(honeypot.Changed) { // the state refers to the current configuration
			honeypot.State = state
		}
		// A node that is down or has left the site cannot update its last reported state, so override that state.
		switch alive, member := nodes[honeypot.Node]; {
		case alive || honeypot.Off:
			// The reported state stands.
		case member:
			honeypot.State = State{
				ConfigChanged: honeypot.Changed,
				Problem:       "the node " + honeypot.Node + " does not answer",
			}
		default:
			honeypot.State = State{
				ConfigChanged: honeypot.Changed,
				Problem:       "the node " + honeypot.Node + " has left the site: set the decoy out on another",
			}
		}
		list = append(list, honeypot)
	}
	return list, err
}
