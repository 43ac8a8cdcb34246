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
	// IssueSite certifies a child's CA key.
	IssueSite(ctx context.Context, r identity.Request, name string) ([]*identity.Certificate, error)
	// IssueNode certifies the key of an additional node of this site.
	IssueNode(ctx context.Context, r identity.Request) ([]*identity.Certificate, error)
}

// Secrets provides the secrets that the site's nodes share, encrypted to a new node's key.
type Secrets interface {
	Secrets(pub *gmcrypto.PublicKey) ([]byte, error)
}

// ServerConfig configures a Server. Site, Node, Ledger, Issuer, Secrets, Root, Nodes and Logger are required. The
// fields Tree, Trust and Above are needed for topology documents, the signed documents that assign each site its
// parent.
type ServerConfig struct {
	Site    identity.Site
	Node    string // this node
	Ledger  *ledger.Handle
	Issuer  Issuer
	Secrets Secrets
	// Root returns the fingerprint of the trust root's certificate, for tokens.
	Root func() gmcrypto.Fingerprint
	// Nodes returns the current nodes of this site with their advertised addresses.
	Nodes func() []*wire.NodeAddress
	// Leads reports whether this node is the site's leader, and Alive reports whether another node of the site is up.
	// The leader marks a child's link offline if the node that serves the link is down. If either function is nil, such
	// a link stays online until its child reconnects.
	Leads  func() bool
	Alive  func(node string) bool
	Now    func() time.Time // default time.Now
	Logger *slog.Logger

	// ClockTrusted reports whether children may check their clocks against this node's. Nil means no.
	ClockTrusted func() bool
	// Levels returns the levels of this site and of those above it, for the children. Nil sends none.
	Levels func() []*wire.SiteLevel

	// Release is the version of this program, which is sent to a peer that is too old. If it is empty, applicants of
	// every release may enrol.
	Release string
	// OnOldChild is called when a child is first refused for its release. It may be nil.
	OnOldChild func()

	Tree  *topology.Lineage // holds the current topology document
	Trust Trust             // verifies topology documents
	// Above opens a certificate renewal stream to the parent. This site can certify only sites whose site code falls
	// under its own. For any other site that was moved here, it forwards the request to the parent.
	Above func(ctx context.Context) (net.Conn, error)
}

// ServerStats holds the counters since the server started.
type ServerStats struct {
	Enrolments uint64 // requests answered
	Refused    uint64 // requests and sessions refused
	Malformed  uint64 // streams ended by an invalid frame
	Sessions   uint64 // heartbeat sessions served
	Open       int    // heartbeat sessions currently open
}

// Server handles enrolments and heartbeats, and carries out operators' decisions. An applicant is a child site, or an
// additional node of this site, that asks to enrol. The ledger keeps a member record (wire.Member) for each applicant,
// from its first request on.
type Server struct {
	cfg        ServerConfig
	enrolSlots chan struct{} // semaphore for enrolments in progress
	mu         sync.Mutex
	sessions   map[identity.Site]map[[wire.IDBytes]byte]bool // IDs of the heartbeat sessions on this node, by child
	// lastSummaryAt holds, for each child, when its summary was last committed in any session. A summary is the child's
	// report on its own subtree.
	lastSummaryAt map[identity.Site]time.Time
	// urgentLimiters limits, for each child, the extra commits that are made when the child's health problems change.
	urgentLimiters  map[identity.Site]*rate.Limiter
	latestSummaries map[identity.Site]*wire.Summary // for each child with a session on this node
	stats           struct{ enrolments, sessions atomic.Uint64 }
	// sessionEnds tells peers why their streams end, and counts refused and malformed requests.
	sessionEnds wire.Endings

	untrustedTopology *topology.Document // guarded by mu; see [Server.UntrustedTopology]
}

// enrolmentsOpenMax limits how many applicants may wait for a decision with an open stream.
const enrolmentsOpenMax = 64

// NewServer returns a Server.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Site == "" || cfg.Node == "" || cfg.Ledger == nil || cfg.Issuer == nil || cfg.Secrets == nil ||
		cfg.Root == nil || cfg.Nodes == nil || cfg.Logger == nil {
		return nil, errors.New(
			"register server: site, node, ledger, issuer, secrets, root, nodes and logger are required")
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
	return ServerStats{
		Enrolments: c.enrolments.Load(),
		Refused:    s.sessionEnds.Refused(),
		Malformed:  s.sessionEnds.Malformed(),
		Sessions:   c.sessions.Load(),
		Open:       open,
	}
}

// serve binds a stream to ctx, reads its first frame and passes it to f. It then sends the peer the reason why the
// stream ends.
func (s *Server) serve(
	ctx context.Context,
	conn net.Conn,
	peer identity.Peer,
	f func(context.Context, *wire.Conn, *wire.RegisterUp) error,
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer wire.Bind(ctx, conn)()
	c := wire.NewSmallConn(conn)
	var up wire.RegisterUp
	err := c.ReadWithin(wire.HelloTimeout, &up)
	if err == nil {
		err = f(ctx, c, &up)
	}
	return s.sessionEnds.End(c, peer, err, func(st *wire.Status) wire.Message {
		return &wire.RegisterDown{Body: &wire.RegisterDown_End{End: st}}
	})
}

// errWrongStream returns the refusal for a request that arrived on a stream of another kind.
func errWrongStream(want string) error {
	return wire.Refuse(wire.CodeMalformed, "body: this stream is for %s", want)
}

// ServeEnrol handles an enrolment request and closes conn. Any peer may call it. onVerified is called once the peer has
// proved that it holds an invite. Until then the peer is unauthenticated, and costs only a read of this replica.
func (s *Server) ServeEnrol(ctx context.Context, conn net.Conn, peer identity.Peer, onVerified func()) error {
	return s.serve(ctx, conn, peer, func(ctx context.Context, c *wire.Conn, up *wire.RegisterUp) error {
		// Release 0.1.0 sends its heartbeats on this stream, and gets its refusal here.
		if up.GetHeartbeat() != nil && peer.Role == identity.RoleNode {
			return s.serveSession(ctx, c, peer, up.GetHeartbeat())
		}
		if up.GetEnrol() == nil {
			return errWrongStream("enrolment")
		}
		return s.enrol(ctx, c, peer, up.GetEnrol(), onVerified)
	})
}

// ServeHeartbeats serves a child's heartbeat session until the session or ctx ends, and closes conn.
func (s *Server) ServeHeartbeats(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	return s.serve(ctx, conn, peer, func(ctx context.Context, c *wire.Conn, up *wire.RegisterUp) error {
		if up.GetHeartbeat() == nil {
			return errWrongStream("heartbeats")
		}
		return s.serveSession(ctx, c, peer, up.GetHeartbeat())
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

// isAccepted reports whether c is a normal outcome rather than a refusal.
func isAccepted(c wire.Code) bool {
	return c == wire.CodeOK || c == wire.CodePending || c == wire.CodeDuplicate
}

// Invitation describes an invite that an operator creates. Valid is how long the invite can be used, and By names the
// operator.
type Invitation struct {
	Purpose  wire.Purpose  // whether a child site or a node is invited
	Site     identity.Site // the site that may enrol; for a node, this site
	Node     string        // for a node: its name; empty allows any name
	Name     string        // for a site: its display name
	Valid    time.Duration
	Approved bool // approve automatically; otherwise an operator decides on the request
	By       string
}

// Invite makes a one-time token. Only the token holds the secret: it cannot be shown again.
func (s *Server) Invite(ctx context.Context, inv Invitation) (token string, err error) {
	if err := s.checkScope(inv.Purpose, inv.Site); err != nil {
		return "", err
	}
	if inv.Valid <= 0 {
		return "", wire.Refuse(wire.CodeMalformed, "valid: must be positive")
	}
	id := make([]byte, wire.IDBytes)
	secret := make([]byte, wire.IDBytes)
	if _, err := rand.Read(id); err != nil {
		return "", fmt.Errorf("invite id: %w", err)
	}
	if _, err := rand.Read(secret); err != nil {
		return "", fmt.Errorf("invite secret: %w", err)
	}
	root := s.cfg.Root()
	// The ledger stores only a verifier that is derived from the secret, and never the secret itself.
	verifier := Verifier(secret)
	expires := s.cfg.Now().Add(inv.Valid)
	t := &wire.Token{
		Parent: string(s.cfg.Site), RootFingerprint: root[:], InviteId: id, Secret: secret,
		Purpose: inv.Purpose, Site: string(inv.Site), Node: inv.Node, Expires: expires.Unix(), Name: inv.Name,
	}
	for _, n := range s.cfg.Nodes() {
		if len(t.Addresses) < wire.AddressesMax {
			t.Addresses = append(t.Addresses, n.Address)
		}
	}
	token, err = FormatToken(t)
	if err != nil {
		return "", err
	}
	_, err = s.propose(ctx, KindInvite, &wire.Invite{
		Id: id, Verifier: verifier[:], Purpose: inv.Purpose, Site: string(inv.Site), Node: inv.Node,
		Expires: expires.UnixNano(), Approved: inv.Approved, By: inv.By, Name: inv.Name,
	})
	if err != nil {
		return "", err
	}
	return token, nil
}

// AddInvite stores an invite whose token was made elsewhere, such as at a site above. Repeating it changes nothing.
func (s *Server) AddInvite(ctx context.Context, invite *wire.Invite) error {
	if len(invite.GetId()) != wire.IDBytes || len(invite.GetVerifier()) != wire.DigestBytes {
		return wire.Refuse(wire.CodeMalformed, "the invite has no valid id or verifier")
	}
	if err := s.checkScope(invite.GetPurpose(), identity.Site(invite.GetSite())); err != nil {
		return err
	}
	_, err := s.propose(ctx, KindInvite, invite)
	return err
}

// checkScope returns an error if this site may not invite the given site, or a node of it.
func (s *Server) checkScope(purpose wire.Purpose, site identity.Site) error {
	switch {
	case purpose == wire.PurposeSite:
		return s.checkInvitable(site)
	case purpose == wire.PurposeNode && site != s.cfg.Site:
		return wire.Refuse(wire.CodeOutOfScope, "nodes can be invited into %s only", s.cfg.Site)
	}
	return nil
}

// checkInvitable returns an error if this site may not invite a child with the given code.
func (s *Server) checkInvitable(site identity.Site) error {
	topo := s.cfg.Tree.Document()
	// Place returns a site's entry in the topology document. Its Parent is empty if the document assigns none.
	switch parent := topo.Place(site).Parent; {
	case s.awaitsReleaseByParent(topo, site): // The enrolment itself waits for the release.
	case parent != "" && parent != s.cfg.Site:
		return wire.Refuse(wire.CodeOutOfScope, "%s belongs below %s, by the word of %s", site, parent, topo.Top)
	case topo.RoleOf(s.cfg.Site, site) != topology.Parent:
		return wire.Refuse(wire.CodeOutOfScope, "%s is not below %s", site, s.cfg.Site)
	// A drained site is one that the topology document has closed to children.
	case topo.Place(s.cfg.Site).Drained:
		return wire.Refuse(wire.CodeForbidden, "%s is drained, and takes no children", s.cfg.Site)
	}
	// Refuse a code that is already in use by a connected site below another parent. Each report is one child's view of
	// the site with that code. Live means that every link on the way to that site is online.
	reports, err := readReportsOn(s.cfg.Ledger, topo, s.cfg.Site, site)
	for _, r := range reports {
		if r.Parent != string(s.cfg.Site) && r.Live {
			return wire.Refuse(wire.CodeNameTaken,
				"%s is at work below %s: move it (fengsui topology move), or have it revoked there", site, r.Parent)
		}
	}
	return err
}

// awaitsReleaseByParent reports whether only a default direct route ties a site to a parent below this site. That is no
// order about its place: the route ends some seconds after the parent has revoked the site, which may then enrol here.
func (s *Server) awaitsReleaseByParent(topo *topology.Document, site identity.Site) bool {
	place := topo.Place(site)
	return place.Parent != "" && !place.IsOrdered() && s.cfg.Site == topo.Top && place.Parent != topo.Top
}

// Withdraw cancels an invite.
func (s *Server) Withdraw(ctx context.Context, invite []byte) error {
	_, err := s.propose(ctx, KindWithdraw, &wire.CommandWithdraw{Id: invite})
	return err
}

// Decision is an operator's decision on a site or node that asked to enrol.
type Decision struct {
	Purpose wire.Purpose
	Site    identity.Site
	Node    string // for a node
	By      string
	Reason  string
}

// Approve certifies the applicant's key and admits the applicant.
//
// Approving a member again normally changes nothing. If the member has changed its key since, the approval records that
// an operator has reviewed the new key. Without such a review, a member must wait a day before it may change its key
// again.
func (s *Server) Approve(ctx context.Context, d Decision) error {
	m, err := s.member(d)
	if err != nil {
		return err
	}
	// A member that has moved away has another parent. So does a standby member, which is a site that connects here
	// only as a fallback. This site cannot approve either.
	if m.State == wire.EnrolMoved || m.Standby {
		return wire.Refuse(wire.CodeConflict, "%s has another parent: fengsui topology move, at the topmost site",
			m.Site)
	}
	if m.State == wire.EnrolApproved {
		// Changed is the time of a key change that no operator has reviewed yet.
		if m.Changed == 0 {
			return nil
		}
		return s.decide(ctx, d, wire.EnrolApproved) // an operator has reviewed the new key
	}
	_, err = s.approve(ctx, m, d.By, d.Reason, nil /* invite */)
	return err
}

// Reject rejects a pending request.
func (s *Server) Reject(ctx context.Context, d Decision) error {
	return s.decide(ctx, d, wire.EnrolRejected)
}

// Revoke revokes an approved member. It takes effect from the member's next frame.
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

// approve signs the member's request and commits the certificate. If invite is set, that invite alone grants the
// approval, without an operator. Of two concurrent approvals the first commit wins, and both calls return it.
func (s *Server) approve(ctx context.Context, m *wire.Member, by, reason string, invite []byte) (*wire.Member, error) {
	r, err := identity.ParseRequest(m.Request)
	if err != nil {
		return nil, wire.Refuse(wire.CodeMalformed, "request: %w", err)
	}
	var chain []*identity.Certificate
	if m.Purpose == wire.PurposeSite {
		// certify signs the request here, or forwards it to the parent as a WardRequest, a request on behalf of another
		// site.
		chain, err = s.certify(ctx, r, &wire.WardRequest{Request: m.Request, Name: m.Name})
	} else {
		chain, err = s.cfg.Issuer.IssueNode(ctx, r)
	}
	if err != nil {
		return nil, fmt.Errorf("certifying %s %s: %w", m.Site, m.Node, err)
	}
	cmd := &wire.CommandDecide{
		Purpose: m.Purpose,
		Site:    m.Site,
		Node:    m.Node,
		Key:     m.Key,
		State:   wire.EnrolApproved,
		By:      by,
		Reason:  reason,
		Invite:  invite,
	}
	for _, c := range chain {
		cmd.Chain = append(cmd.Chain, c.Raw())
	}
	out, err := s.propose(ctx, KindDecide, cmd)
	if err != nil {
		return nil, err
	}
	return out.Member, nil
}

// Start describes one start of a node of this site.
type Start struct {
	Node     string
	Key      *gmcrypto.PublicKey
	Count    uint64             // stored on the node's disk and incremented at each start
	Instance [wire.IDBytes]byte // identifies the process, so that it can safely repeat its proposal
	First    bool               // the site's first node, which never enrols: its first start registers it
	Request  []byte             // for the first node: its certificate request (identity.NewRequest)
}

// Started records that a node has started. CodeConflict means that another process has started with this count, so this
// process runs on a copy of that node's disk. CodeRevoked and CodeForbidden mean that the node is not, or is no longer,
// a member of this site.
func (s *Server) Started(ctx context.Context, st Start) error {
	_, err := s.propose(ctx, KindStart, &wire.CommandStart{
		Site:     string(s.cfg.Site),
		Node:     st.Node,
		Key:      fingerprint(st.Key),
		Count:    st.Count,
		Instance: st.Instance[:],
		First:    st.First,
		Request:  st.Request,
	})
	return err
}

// SetParent records this site's parent. Repeating it with the same content commits nothing.
func (s *Server) SetParent(ctx context.Context, p *wire.Parent) error {
	old, err := readParent(s.cfg.Ledger)
	if err != nil {
		return err
	}
	if old != nil {
		// Compare p with the stored parent, ignoring the time Since.
		withOldSince := proto.Clone(p).(*wire.Parent)
		withOldSince.Since = old.Since
		if proto.Equal(withOldSince, old) {
			return nil
		}
	}
	_, err = s.propose(ctx, KindParent, p)
	return err
}
