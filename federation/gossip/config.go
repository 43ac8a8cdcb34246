package gossip

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"time"

	"github.com/hashicorp/memberlist"

	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
)

// Config holds the parameters of Open.
type Config struct {
	// Node is this node's name in its site, as in its certificate.
	Node string
	// Site is this node's site. Messages from other sites are ignored.
	Site identity.Site
	// Transport carries all gossip traffic. It must be open, and running by the time of the first Join.
	Transport *link.Transport
	// Meta is this node's metadata. An empty Addr defaults to the transport's advertised address.
	Meta Meta
	// Tuning sets the timing of failure detection and gossip. The zero value means DefaultTuning.
	Tuning Tuning
	// Logger receives messages for the operator, and memberlist's own log at debug level.
	Logger *slog.Logger
}

// Tuning trades speed of detection against traffic and false alarms. A dead node is detected after about
// (nodes-1)·ProbeInterval/2 + ProbeInterval + SuspicionMult·ProbeInterval. The last term is the suspicion timeout,
// which can grow to twice that length. The comment on each field ends with its default.
type Tuning struct {
	ProbeInterval time.Duration // between probes of one random member each; 400 ms
	// wait for a probe's answer before asking other nodes to probe; must be below ProbeInterval; 200 ms
	ProbeTimeout     time.Duration
	SuspicionMult    int           // probe intervals in which a suspected node may refute the suspicion; 3
	GossipInterval   time.Duration // between gossip rounds; 100 ms
	PushPullInterval time.Duration // between full exchanges with one random member; 15 s
}

// DefaultTuning suits the nodes of one operations centre.
func DefaultTuning() Tuning {
	return Tuning{
		ProbeInterval: 400 * time.Millisecond, ProbeTimeout: 200 * time.Millisecond, SuspicionMult: 3,
		GossipInterval: 100 * time.Millisecond, PushPullInterval: 15 * time.Second,
	}
}

func (c *Config) validate() error {
	var errs []error
	if c.Node == "" {
		errs = append(errs, errors.New("node name missing"))
	}
	if c.Site == "" {
		errs = append(errs, errors.New("site missing"))
	}
	if c.Transport == nil {
		errs = append(errs, errors.New("transport missing"))
	}
	if c.Logger == nil {
		errs = append(errs, errors.New("logger missing"))
	}
	if c.Tuning == (Tuning{}) {
		c.Tuning = DefaultTuning()
	}
	t := c.Tuning
	if t.ProbeInterval <= 0 || t.ProbeTimeout <= 0 || t.ProbeTimeout >= t.ProbeInterval {
		errs = append(errs, fmt.Errorf("probe timeout %v must lie between 0 and the probe interval %v", t.ProbeTimeout,
			t.ProbeInterval))
	}
	if t.SuspicionMult < 1 || t.GossipInterval <= 0 || t.PushPullInterval <= 0 {
		errs = append(errs, errors.New("suspicion multiple, gossip interval and push-pull interval must be positive"))
	}
	return errors.Join(errs...)
}

// Fixed settings for memberlist.
const (
	streamTimeout        = 2 * time.Second // dialling and state exchange
	handoffQueueMax      = 1024
	suspicionMaxMultiple = 2
	labelPrefix          = "fengsui/" // memberlist drops packets that carry another site's label
)

// memberlistConfig builds memberlist's configuration.
func (c *Config) memberlistConfig(
	transport *link.GossipTransport, d *delegate, output io.Writer,
) (*memberlist.Config, error) {
	ip, port, err := transport.FinalAdvertiseAddr("", 0)
	if err != nil {
		return nil, err
	}
	m := memberlist.DefaultLANConfig()
	m.Name = c.Node
	m.Label = labelPrefix + string(c.Site)
	m.Transport = transport
	// memberlist looks at these even when it does not open a socket itself.
	m.BindAddr = ip.String()
	m.BindPort = port
	m.AdvertiseAddr = ip.String()
	m.AdvertisePort = port
	m.UDPBufferSize = link.GossipPacketBytes
	m.TCPTimeout = streamTimeout
	m.ProbeInterval = c.Tuning.ProbeInterval
	m.ProbeTimeout = c.Tuning.ProbeTimeout
	m.SuspicionMult = c.Tuning.SuspicionMult
	m.SuspicionMaxTimeoutMult = suspicionMaxMultiple
	m.GossipInterval = c.Tuning.GossipInterval
	m.PushPullInterval = c.Tuning.PushPullInterval
	// A node that restarts at another address may reclaim its name as soon as it is known to be dead.
	m.DeadNodeReclaimTime = time.Nanosecond
	m.HandoffQueueDepth = handoffQueueMax
	m.EnableCompression = false
	// The transport already encrypts all traffic.
	m.GossipVerifyIncoming = false
	m.GossipVerifyOutgoing = false
	m.Delegate = d
	m.Events = d
	m.Conflict = d
	m.LogOutput = output
	return m, nil
}

// hostPort returns a node's address as host:port.
func hostPort(n *memberlist.Node) string {
	return net.JoinHostPort(n.Addr.String(), strconv.Itoa(int(n.Port)))
}
