package keyrotation

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/register"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
)

// Config is what a Manager needs; all of it is required.
type Config struct {
	Credentials   *enrol.Credentials
	Register      *register.Server
	NodeKeys      func() (enrol.NodeKeys, error)
	IsLeader      func() bool
	LeaderChanged func() <-chan struct{} // closed when IsLeader may answer otherwise
	// Open opens a stream for a renewal to the parent. It is not asked at the root.
	Open func(ctx context.Context) (net.Conn, error)
	// Renewed is told that the site's key has changed, and this node's certificate with it.
	Renewed func()
	// Parent is the newest chain that the parent's nodes have shown of their site; nil before, and at the root.
	Parent func() []*identity.Certificate
	Tree   *topology.Lineage
	Roots  Roots
	// Resign signs one document of this site anew that was signed with a replaced key, and tells whether there was one.
	Resign func(ctx context.Context) (bool, error)
	Logger *slog.Logger
}

// Roots is how the tree is told of its roots.
type Roots interface {
	// Announced is the line of roots, the newest first, that the topmost site told last; nil when it never did.
	Announced() ([]*identity.Certificate, error)
	// Changed is closed when Announced may answer otherwise.
	Changed() <-chan struct{}
	// Announce tells every site. It is asked at the topmost one.
	Announce(ctx context.Context, line []*identity.Certificate) error
}

// Manager keeps the keys of one node up to date, and, while that node leads, those of its site.
type Manager struct {
	cfg Config

	mu         sync.Mutex           // one thing is changed at a time
	adopted    uint64               // number of the keys taken over last
	site       *gmcrypto.PrivateKey // the site key among them, perhaps not certified yet
	lastNotDue time.Time            // when this node started, or last found that the root has time

	lastError atomic.Pointer[string] // why the keys are not as they should be; nil when they are
}

// LastError says why the site's keys are not as they should be yet; "" when they are.
func (m *Manager) LastError() string {
	if reason := m.lastError.Load(); reason != nil {
		return *reason
	}
	return ""
}

// New returns a Manager; nothing happens before Run.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, site: cfg.Credentials.SiteKey(), lastNotDue: time.Now()}
}

// Times at which a Manager looks without being woken: the clock may make something due, and what failed is tried again.
const (
	pollInterval = time.Minute
	retryDelay   = 2 * time.Second
)

// Run keeps them until ctx ends, and then returns nil.
func (m *Manager) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		changed, lead, rootsChanged := m.cfg.Register.Changed(), m.cfg.LeaderChanged(), m.cfg.Roots.Changed()
		wait := pollInterval
		more, err := m.step(ctx)
		m.lastError.Store(nil)
		if err != nil && ctx.Err() == nil {
			reason := err.Error()
			if hint := enrol.ClockHint(err, time.Now()); hint != "" {
				reason += " (" + hint + "; else the parent's clock is)"
			}
			m.lastError.Store(&reason)
			m.cfg.Logger.Warn("the site's keys are not as they should be yet", "error", err)
			wait = retryDelay
		}
		if more && err == nil {
			continue
		}
		late := time.NewTimer(wait)
		select {
		case <-ctx.Done():
		case <-changed:
		case <-lead:
		case <-rootsChanged:
		case <-late.C:
		}
		late.Stop()
	}
	return nil
}

// step adopts what is there and does the one next thing that is wanted; more says that something was done.
func (m *Manager) step(ctx context.Context) (more bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	shared, err := m.cfg.Register.Shared()
	if err != nil {
		return false, err
	}
	if m.cfg.Credentials.Superseded(shared.Chain) { // the parent that the site has joined certifies its key again
		shared.Chain = nil
	}
	if err := m.adopt(shared); err != nil {
		return false, err
	}
	announced, err := m.learnRoots()
	if err != nil {
		return false, err
	}
	c := m.cfg.Credentials
	if !m.cfg.IsLeader() || !shared.HasNode(c.Member.Node) { // who is revoked must not draw what the others will use
		return false, nil
	}
	top, now := c.IsTop(), time.Now()
	switch {
	case shared.Left:
		m.cfg.Logger.Info("a node has left: drawing new keys for the others")
		nodeKeys, err := m.cfg.NodeKeys()
		if err != nil {
			return false, err
		}
		secrets, err := c.RotatedSecrets(nodeKeys)
		if err != nil {
			return false, err
		}
		shared.Chain, shared.Drawn = nil, now
		if top {
			if shared.Chain, err = c.SuccessorRoots(secrets.SiteKey.Public(), now); err != nil {
				return false, err
			}
		}
		return true, m.commit(ctx, shared, secrets)
	case top && m.rootDue(now):
		return true, m.rotateRoot(ctx, shared)
	case top && len(c.Roots()) > 1 && !slices.EqualFunc(announced, c.Roots(), (*identity.Certificate).Equal):
		return true, m.cfg.Roots.Announce(ctx, c.Roots())
	case shared.Number > 0 && len(shared.Chain) == 0:
		return true, m.certify(ctx, shared)
	case shared.Number > 0 && len(shared.Missing) > 0:
		return true, m.commit(ctx, shared, m.currentSecrets())
	case !top && (!now.Before(renewAt(c.SiteCertificate())) || m.hasNewerIssuer(c.SiteChain()) || m.issuerNoLongerAbove(c.SiteChain())):
		return true, m.certify(ctx, shared)
	}
	return m.cfg.Resign(ctx)
}

// hasNewerIssuer tells whether the parent has a newer certificate than the one by which the site's own was issued: it has another key, or leads to another
// root. So what changes at the top of a tree arrives at its leaves, a tier at a time.
func (m *Manager) hasNewerIssuer(chain []*identity.Certificate) bool {
	for _, shown := range m.cfg.Parent() { // the parent of a site that was moved shows its issuer further up
		if shown.Site() == chain[1].Site() {
			return !shown.Equal(chain[1]) && !shown.NotBefore().Before(chain[1].NotBefore())
		}
	}
	return false
}

// issuerNoLongerAbove tells whether the site's certificate is by one that no longer stands above it, and the new parent is there to be asked.
func (m *Manager) issuerNoLongerAbove(chain []*identity.Certificate) bool {
	return m.cfg.Parent() != nil && !m.cfg.Tree.Above(chain[1].Site(), chain[0].Site())
}

// learnRoots takes over the roots that the tree was told of.
func (m *Manager) learnRoots() (announced []*identity.Certificate, err error) {
	if announced, err = m.cfg.Roots.Announced(); err != nil || len(announced) == 0 {
		return nil, err
	}
	changed, err := m.cfg.Credentials.UpdateRoots(announced, time.Now())
	if changed {
		m.cfg.Logger.Info("the tree has another root", "root", announced[0].Fingerprint().String(), "earlier", len(announced)-1)
	}
	return announced, err
}

// RenewRoot draws a new root and returns the line that begins with it, which every node takes over from the ledger. It may be asked at any node of the
// topmost site.
func (m *Manager) RenewRoot(ctx context.Context) ([]*identity.Certificate, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	shared, err := m.cfg.Register.Shared()
	if err != nil {
		return nil, err
	}
	if err := m.adopt(shared); err != nil {
		return nil, err
	}
	if shared.Number != m.adopted || !shared.HasNode(m.cfg.Credentials.Member.Node) {
		return nil, errBehind
	}
	err = m.rotateRoot(ctx, shared)
	return shared.Chain, err
}

// rotateRoot draws another root key, certified by the present one.
func (m *Manager) rotateRoot(ctx context.Context, shared *register.Shared) error {
	c, secrets := m.cfg.Credentials, m.currentSecrets()
	var err error
	if secrets.SiteKey, err = gmcrypto.GenerateKey(); err != nil {
		return err
	}
	if shared.Chain, err = c.SuccessorRoots(secrets.SiteKey.Public(), time.Now()); err != nil {
		return err
	}
	return m.commit(ctx, shared, secrets)
}

// rootRenewalDelay is how long the clock alone must have said that the root is due.
const rootRenewalDelay = 30 * 24 * time.Hour

// rootDue does not go by one look at one clock: a root drawn in the future would lock the whole tree out when that clock is set right.
func (m *Manager) rootDue(now time.Time) bool {
	at := renewAt(m.cfg.Credentials.Root())
	if now.Before(at) {
		m.lastNotDue = now
		return false
	}
	return m.cfg.Register.ChildConnectedAfter(at) || now.Sub(m.lastNotDue) > rootRenewalDelay // a monotonic span, which no jump lengthens
}

// renewAt is two thirds into a certificate's life.
func renewAt(c *identity.Certificate) time.Time {
	return c.NotBefore().Add(c.NotAfter().Sub(c.NotBefore()) * 2 / 3)
}

// currentSecrets is what the site's nodes share now, with the site key that may still wait for its certificate.
func (m *Manager) currentSecrets() enrol.Secrets {
	s := m.cfg.Credentials.Secrets(nil)
	s.SiteKey = m.site
	return s
}

// adopt takes over keys that this node has not seen yet.
func (m *Manager) adopt(shared *register.Shared) error {
	if shared.Number == m.adopted {
		return nil
	}
	sealed := shared.Wrapped[m.cfg.Credentials.Member.Node]
	if sealed == nil {
		return nil // the leader will see it
	}
	site, renewed, err := m.cfg.Credentials.Adopt(sealed, shared.Chain, time.Now())
	if err != nil {
		return fmt.Errorf("taking over the site's keys number %d: %w", shared.Number, err)
	}
	m.site, m.adopted = site, shared.Number
	if renewed {
		m.cfg.Logger.Info("the site has a new key, and this node a certificate by it", "number", shared.Number)
		m.cfg.Renewed()
	}
	return nil
}

// errBehind means that this node leads but holds no present keys: another must.
var errBehind = errors.New("this node has not got the site's present keys")

// errParentBehind means that the node asked has not taken over yet what another node of the parent has shown.
var errParentBehind = errors.New("the parent's node certifies with what the parent has replaced")

// certify has the parent certify the site key and commits the answer.
func (m *Manager) certify(ctx context.Context, shared *register.Shared) error {
	if shared.Number != m.adopted {
		return errBehind
	}
	conn, err := m.cfg.Open(ctx)
	if err != nil {
		return fmt.Errorf("asking the parent for a certificate: %w", err)
	}
	c := m.cfg.Credentials
	if shared.Chain, err = register.Renew(ctx, conn, c.Member.Site, c.SiteKey(), m.site, c.Trust); err != nil {
		return err
	}
	if m.hasNewerIssuer(shared.Chain) {
		return errParentBehind
	}
	return m.commit(ctx, shared, m.currentSecrets())
}

// commit wraps secrets for every listed node and puts them into the ledger.
func (m *Manager) commit(ctx context.Context, shared *register.Shared, secrets enrol.Secrets) error {
	shared.SiteKey = secrets.SiteKey.Public()
	return m.cfg.Register.Share(ctx, shared, secrets.Seal)
}
