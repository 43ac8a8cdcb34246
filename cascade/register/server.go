package register

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Issuer signs with this site's key. Chains are leaf first and include the root.
type Issuer interface {
	// IssueSite certifies the key of a child's authority.
	IssueSite(ctx context.Context, r identity.Request, name string) ([]*identity.Certificate, error)
	// IssueNode certifies the key of a further node of this site.
	IssueNode(ctx context.Context, r identity.Request) ([]*identity.Certificate, error)
}

// Secrets gives a new node what the site's nodes share, sealed to its key.
type Secrets interface {
	Secrets(pub *gmcrypto.PublicKey) ([]byte, error)
}

// ServerConfig is what a Server needs. All fields are required but Now, Leads, Alive, and those for charts.
type ServerConfig struct {
	Site    identity.Site
	Node    string // this node
	Ledger  *ledger.Handle
	Issuer  Issuer
	Secrets Secrets
	// Root returns the fingerprint of the trust root's certificate, for tokens.
	Root func() gmcrypto.Fingerprint
	// Nodes returns the present nodes of this site with the addresses others reach them at.
	Nodes func() []*wire.NodeAddress
	// Leads tells whether this node leads the site; the leader sets links offline whose node
	// is not Alive. Without them such a link stays online until its child connects again.
	Leads  func() bool
	Alive  func(node string) bool
	Now    func() time.Time // default time.Now
	Logger *slog.Logger

	// ClockTrusted reports whether children may check their clocks against this node's. Nil means no.
	ClockTrusted func() bool

	// Release is the version of this program, which a newcomer that is too old is told. Empty: nobody is checked.
	Release string

	Tree  *topology.Lineage
	Trust Trust // believes charts
	// Above opens a stream for a renewal to the parent: a site that was moved here is certified by one above its code.
	Above func(ctx context.Context) (net.Conn, error)
}

// ServerStats counts since the start.
type ServerStats struct {
	Enrolments uint64 // requests answered
	Refused    uint64 // requests and sessions refused
	Malformed  uint64 // streams ended by a frame that broke a rule
	Sessions   uint64 // heartbeat sessions served
	Open       int    // heartbeat sessions now
}

// Server answers enrolments and heartbeats, and carries out what operators decide.
type Server struct {
	cfg             ServerConfig
	enrolSlots      chan struct{} // a place for each enrolment under way
	mu              sync.Mutex
	sessions        map[identity.Site]map[[wire.IDBytes]byte]bool // heartbeat sessions held here
	lastSummaryAt   map[identity.Site]time.Time                   // when a summary was last committed, over all sessions
	urgentLimiters  map[identity.Site]*rate.Limiter               // of commits for changed problems
	latestSummaries map[identity.Site]*wire.Summary               // the newest of each child with a session here
	stats           struct{ enrolments, sessions atomic.Uint64 }
	ends            wire.Endings
}

// enrolmentsOpenMax bounds how many strangers may wait for a decision with a stream open.
const enrolmentsOpenMax = 64

// NewServer returns a Server.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Site == "" || cfg.Node == "" || cfg.Ledger == nil || cfg.Issuer == nil || cfg.Secrets == nil ||
		cfg.Root == nil || cfg.Nodes == nil || cfg.Logger == nil {
		return nil, errors.New("register server: site, node, ledger, issuer, secrets, root, nodes and logger are required")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	return &Server{
		cfg: cfg, enrolSlots: make(chan struct{}, enrolmentsOpenMax),
		sessions: map[identity.Site]map[[wire.IDBytes]byte]bool{}, lastSummaryAt: map[identity.Site]time.Time{},
		urgentLimiters: map[identity.Site]*rate.Limiter{}, latestSummaries: map[identity.Site]*wire.Summary{},
	}, nil
}

// Stats returns the counters.
func (s *Server) Stats() ServerStats {
	s.mu.Lock()
	open := 0
	for _, m := range s.sessions {
		open += len(m)
	}
	s.mu.Unlock()
	c := &s.stats
	return ServerStats{Enrolments: c.enrolments.Load(), Refused: s.ends.Refused(), Malformed: s.ends.Malformed(), Sessions: c.sessions.Load(), Open: open}
}

// serve binds a stream to ctx, reads its first frame, lets f answer it, and tells the peer why it ends.
func (s *Server) serve(ctx context.Context, conn net.Conn, peer identity.Peer, f func(context.Context, *wire.Conn, *wire.RegisterUp) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer wire.Bind(ctx, conn)()
	c := wire.NewSmallConn(conn)
	var up wire.RegisterUp
	err := c.ReadWithin(wire.HelloTimeout, &up)
	if err == nil {
		err = f(ctx, c, &up)
	}
	return s.ends.End(c, peer, err, func(st *wire.Status) wire.Message {
		return &wire.RegisterDown{Body: &wire.RegisterDown_End{End: st}}
	})
}

// errWrongStream refuses a request that came on a stream of another kind.
func errWrongStream(want string) error {
	return wire.Refuse(wire.CodeMalformed, "body: this stream is for %s", want)
}

// ServeEnrol answers a request to enrol, and closes conn. Anybody may ask. vouch is called once an invitation has been
// proved: until then the peer is a stranger who has cost nothing but a look at this replica.
func (s *Server) ServeEnrol(ctx context.Context, conn net.Conn, peer identity.Peer, onVerified func()) error {
	return s.serve(ctx, conn, peer, func(ctx context.Context, c *wire.Conn, up *wire.RegisterUp) error {
		if up.GetHeartbeat() != nil && peer.Role == identity.RoleNode { // only the first release sends them here
			return s.serveSession(ctx, c, peer, up.GetHeartbeat(), true)
		}
		if up.GetEnrol() == nil {
			return errWrongStream("enrolment")
		}
		return s.enrol(ctx, c, peer, up.GetEnrol(), onVerified)
	})
}

// ServeHeartbeats holds a child's session until it or ctx ends, and closes conn.
func (s *Server) ServeHeartbeats(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	return s.serve(ctx, conn, peer, func(ctx context.Context, c *wire.Conn, up *wire.RegisterUp) error {
		if up.GetHeartbeat() == nil {
			return errWrongStream("heartbeats")
		}
		return s.serveSession(ctx, c, peer, up.GetHeartbeat(), false)
	})
}

// propose commits a command and returns its outcome; a refusal is an *wire.Error.
func (s *Server) propose(ctx context.Context, kind uint16, m proto.Message) (*wire.Outcome, error) {
	value, err := ledger.ProposeEncoded(ctx, s.cfg.Ledger, kind, encode, m)
	if errors.Is(err, ledger.ErrEncoding) {
		return nil, err
	}
	if err != nil {
		return nil, wire.Refuse(wire.CodeUnavailable, "cannot commit now, try again: %w", err)
	}
	out := &wire.Outcome{}
	if err := proto.Unmarshal(value, out); err != nil {
		return nil, fmt.Errorf("outcome of command %d: %w", kind, err)
	}
	if isAccepted(out.Code) {
		return out, nil
	}
	return out, &wire.Error{Code: out.Code, Text: out.Text}
}

// isAccepted tells an outcome from a refusal.
func isAccepted(c wire.Code) bool {
	return c == wire.CodeOK || c == wire.CodePending || c == wire.CodeDuplicate
}

// Invitation is what an operator grants.
type Invitation struct {
	Purpose  wire.Purpose
	Site     identity.Site // who may enrol; for a node this site
	Node     string        // for a node: its name, empty = free choice
	Name     string        // for a site: what people call it
	Valid    time.Duration
	Approved bool // whoever uses it is in; otherwise a person decides then
	By       string
}

// Invite makes a one-time token. Only the token holds the secret: it cannot be shown again.
func (s *Server) Invite(ctx context.Context, inv Invitation) (token string, err error) {
	if inv.Purpose == wire.PurposeSite {
		if err := s.checkInvitable(inv.Site); err != nil {
			return "", err
		}
	}
	switch {
	case inv.Purpose == wire.PurposeNode && inv.Site != s.cfg.Site:
		return "", wire.Refuse(wire.CodeOutOfScope, "nodes can be invited into %s only", s.cfg.Site)
	case inv.Valid <= 0:
		return "", wire.Refuse(wire.CodeMalformed, "valid: must be positive")
	}
	id, secret := make([]byte, wire.IDBytes), make([]byte, wire.IDBytes)
	if _, err := rand.Read(id); err != nil {
		return "", fmt.Errorf("invite id: %w", err)
	}
	if _, err := rand.Read(secret); err != nil {
		return "", fmt.Errorf("invite secret: %w", err)
	}
	root, verifier, expires := s.cfg.Root(), Verifier(secret), s.cfg.Now().Add(inv.Valid)
	t := &wire.Token{
		Parent: string(s.cfg.Site), RootFingerprint: root[:], InviteId: id, Secret: secret,
		Purpose: inv.Purpose, Site: string(inv.Site), Node: inv.Node, Expires: expires.Unix(), Name: inv.Name,
	}
	for _, n := range s.cfg.Nodes() {
		if len(t.Addresses) < wire.AddressesMax {
			t.Addresses = append(t.Addresses, n.Address)
		}
	}
	if token, err = FormatToken(t); err != nil {
		return "", err
	}
	_, err = s.propose(ctx, KindInvite, &wire.Invite{
		Id: id, Verifier: verifier[:], Purpose: inv.Purpose, Site: string(inv.Site), Node: inv.Node,
		Expires: expires.UnixNano(), Approved: inv.Approved, By: inv.By,
	})
	if err != nil {
		return "", err
	}
	return token, nil
}

// checkInvitable refuses a code that is not this site's to give.
func (s *Server) checkInvitable(site identity.Site) error {
	topo := s.cfg.Tree.Chart()
	switch parent := topo.Place(site).Parent; {
	case parent != "" && parent != s.cfg.Site:
		return wire.Refuse(wire.CodeOutOfScope, "%s belongs below %s, by the word of %s", site, parent, topo.Top)
	case topo.RoleOf(s.cfg.Site, site) != topology.Parent:
		return wire.Refuse(wire.CodeOutOfScope, "%s is not below %s", site, s.cfg.Site)
	case topo.Place(s.cfg.Site).Drained:
		return wire.Refuse(wire.CodeForbidden, "%s is drained, and takes no children", s.cfg.Site)
	}
	reports, err := readReportsOn(s.cfg.Ledger, topo, s.cfg.Site, site)
	for _, r := range reports {
		if r.Parent != string(s.cfg.Site) && r.Live {
			return wire.Refuse(wire.CodeNameTaken, "%s is at work below %s: move it (fengsui topology move), or have it revoked there", site, r.Parent)
		}
	}
	return err
}

// Withdraw makes an invite useless.
func (s *Server) Withdraw(ctx context.Context, invite []byte) error {
	_, err := s.propose(ctx, KindWithdraw, &wire.CommandWithdraw{Id: invite})
	return err
}

// Decision is an operator's word about one that asked to enrol.
type Decision struct {
	Purpose wire.Purpose
	Site    identity.Site
	Node    string // for a node
	By      string
	Reason  string
}

// Approve certifies the key that asked and lets it in. A second approval changes nothing, unless the site has changed its
// key since: then it may do so again without waiting for a day.
func (s *Server) Approve(ctx context.Context, d Decision) error {
	m, err := s.member(d)
	if err != nil {
		return err
	}
	if m.State == wire.EnrolMoved || m.Standby {
		return wire.Refuse(wire.CodeConflict, "%s has another parent: fengsui topology move, at the topmost site", m.Site)
	}
	if m.State == wire.EnrolApproved {
		if m.Changed == 0 {
			return nil
		}
		return s.decide(ctx, d, wire.EnrolApproved) // a person has looked at its new key
	}
	_, err = s.approve(ctx, m, d.By, d.Reason, nil)
	return err
}

// Reject turns down one that waits.
func (s *Server) Reject(ctx context.Context, d Decision) error {
	return s.decide(ctx, d, wire.EnrolRejected)
}

// Revoke shuts out one that was approved, from its next frame on.
func (s *Server) Revoke(ctx context.Context, d Decision) error {
	return s.decide(ctx, d, wire.EnrolRevoked)
}

func (s *Server) decide(ctx context.Context, d Decision, state wire.EnrolState) error {
	m, err := s.member(d)
	if err != nil {
		return err
	}
	_, err = s.propose(ctx, KindDecide, &wire.CommandDecide{
		Purpose: d.Purpose, Site: string(d.Site), Node: d.Node, Key: m.Key, State: state, By: d.By, Reason: d.Reason,
	})
	return err
}

func (s *Server) member(d Decision) (*wire.Member, error) {
	m, err := readMember(s.cfg.Ledger, d.Purpose, d.Site, d.Node)
	if err == nil && m == nil {
		err = wire.Refuse(wire.CodeNotFound, "%s has not asked to enrol", memberName(string(d.Site), d.Node))
	}
	return m, err
}

// approve signs the member's request and commits the certificate. With an invite nobody but that has decided. When two do so at once, the
// first commit stands and both return it.
func (s *Server) approve(ctx context.Context, m *wire.Member, by, reason string, invite []byte) (*wire.Member, error) {
	r, err := identity.ParseRequest(m.Request)
	if err != nil {
		return nil, wire.Refuse(wire.CodeMalformed, "request: %w", err)
	}
	var chain []*identity.Certificate
	if m.Purpose == wire.PurposeSite {
		chain, err = s.certify(ctx, r, &wire.WardRequest{Request: m.Request, Name: m.Name})
	} else {
		chain, err = s.cfg.Issuer.IssueNode(ctx, r)
	}
	if err != nil {
		return nil, fmt.Errorf("certifying %s %s: %w", m.Site, m.Node, err)
	}
	cmd := &wire.CommandDecide{Purpose: m.Purpose, Site: m.Site, Node: m.Node, Key: m.Key, State: wire.EnrolApproved, By: by, Reason: reason, Invite: invite}
	for _, c := range chain {
		cmd.Chain = append(cmd.Chain, c.Raw())
	}
	out, err := s.propose(ctx, KindDecide, cmd)
	if err != nil {
		return nil, err
	}
	return out.Member, nil
}

// Start is one start of a node of this site.
type Start struct {
	Node     string
	Key      *gmcrypto.PublicKey
	Count    uint64 // kept by the node on its disk, one higher at each start
	Instance [wire.IDBytes]byte
	First    bool   // the site's first node, which nobody enrolled: its first start lists it
	Request  []byte // of the first node: its certificate request (identity.NewRequest)
}

// Started writes down that a node has started. CodeConflict means that another process has started with this count, so
// that this one runs on a copy of its disk; CodeRevoked and CodeForbidden that the node is not, or no longer, of this site.
func (s *Server) Started(ctx context.Context, st Start) error {
	_, err := s.propose(ctx, KindStart, &wire.CommandStart{
		Site: string(s.cfg.Site), Node: st.Node, Key: fingerprint(st.Key), Count: st.Count, Instance: st.Instance[:], First: st.First, Request: st.Request,
	})
	return err
}

// SetParent records who this site's parent is. Repeating it with the same content is cheap.
func (s *Server) SetParent(ctx context.Context, p *wire.Parent) error {
	old, err := readParent(s.cfg.Ledger)
	if err != nil {
		return err
	}
	if old != nil {
		same := proto.Clone(p).(*wire.Parent)
		if same.Since = old.Since; proto.Equal(same, old) {
			return nil
		}
	}
	_, err = s.propose(ctx, KindParent, p)
	return err
}
