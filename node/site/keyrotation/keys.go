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
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/infra/background"
)

// Config configures a Manager. All fields are required.
type Config struct {
	Credentials *enrol.Credentials
	// Register records the site's nodes and their shared keys in the ledger, the site's replicated store.
	Register *register.Server
	NodeKeys func() (enrol.NodeKeys, error)
	Jobs     *background.Runner
	// Open opens a stream on which this site asks its parent for a certificate. It is not called at the top site.
	Open func(ctx context.Context) (net.Conn, error)
	// OnRenewed is called after the site's key, and with it this node's certificate, has changed.
	OnRenewed func()
	// ParentChain returns the newest site chain that the parent's nodes have presented. It returns nil before the first
	// contact, and at the top site.
	ParentChain func() []*identity.Certificate
	Tree        *topology.Lineage
	Roots       Roots
	// ReSign signs one document of this site again that was signed with a replaced key, and reports whether there was
	// one.
	ReSign func(ctx context.Context) (bool, error)
	Logger *slog.Logger
}

// Roots distributes the root certificates through the tree of sites. The roots form a succession, in which each is
// signed by the one that it replaces.
type Roots interface {
	// Announced returns the roots that the top site last announced, the newest first, or nil if it never did.
	Announced() ([]*identity.Certificate, error)
	// Changed returns a channel that is closed when the result of Announced may have changed.
	Changed() <-chan struct{}
	// Announce sends the roots to every site. It is called at the top site.
	Announce(ctx context.Context, roots []*identity.Certificate) error
}

// Manager keeps the keys of one node up to date and, while that node is the leader, those of its site. The nodes of a
// site share a set of secrets that includes the site key. Each change of these secrets is a new generation. The ledger
// holds one wrapped copy for each node, encrypted to that node's key.
type Manager struct {
	cfg Config

	mu         sync.Mutex           // serializes changes
	adopted    uint64               // generation number of the keys that this node adopted last
	siteKey    *gmcrypto.PrivateKey // the site key of that generation, which may not be certified yet
	lastNotDue time.Time            // when this node started, or last found the root not due for renewal

	lastError atomic.Pointer[string] // why the keys are not up to date; nil if they are
}

// LastError returns why the site's keys are not up to date yet, or "" if they are.
func (m *Manager) LastError() string {
	if reason := m.lastError.Load(); reason != nil {
		return *reason
	}
	return ""
}

// New returns a Manager; nothing happens before Run.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, siteKey: cfg.Credentials.SiteKey(), lastNotDue: time.Now()}
}

// A Manager also runs without being woken, because time alone can make a renewal due, and failures are retried.
const (
	pollInterval = time.Minute
	retryDelay   = 2 * time.Second
)

// Run maintains the keys until ctx ends, and then returns nil.
func (m *Manager) Run(ctx context.Context) error {
	m.cfg.Jobs.Run(ctx, background.Job{
		Name:      "maintain the site's keys",
		Pass:      m.runPass,
		EveryNode: true,
		NoAlarm:   true, // see LastError
		Watch:     []background.Watch{m.cfg.Register.Changed, m.cfg.Roots.Changed},
		Retry:     task.Backoff{First: retryDelay / 8, Max: retryDelay},
	})
	return nil
}

func (m *Manager) runPass(ctx context.Context) (next time.Duration, err error) {
	more, err := m.step(ctx)
	m.lastError.Store(nil)
	if err != nil && ctx.Err() == nil {
		reason := err.Error()
		// A certificate that is expired or not yet valid may mean that this machine's clock is wrong, or else the
		// parent's.
		if hint := enrol.ClockHint(err, time.Now()); hint != "" {
			reason += " (" + hint + "; else the parent's clock is)"
		}
		m.lastError.Store(&reason)
	}
	if more {
		return background.AtOnce, err
	}
	return pollInterval, err
}

// step adopts the site's current keys and, on the leader, performs the first maintenance task that is due. more reports
// whether it performed one.
//
// The keys come from the register's record of the shared keys (shared). Its Number is the generation of the keys, and
// its Chain is the certificate chain of the site key. Chain is empty until that key is certified. At the top site,
// Chain is the succession of roots.
func (m *Manager) step(ctx context.Context) (more bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	shared, err := m.cfg.Register.Shared()
	if err != nil {
		return false, err
	}
	if m.cfg.Credentials.Superseded(shared.Chain) { // the site has joined a parent, which must certify its key again
		shared.Chain = nil
	}
	if err := m.adopt(shared); err != nil {
		return false, err
	}
	announced, err := m.learnRoots()
	if err != nil {
		return false, err
	}
	cred := m.cfg.Credentials
	// a revoked node must not generate the keys that the others will use
	if !m.cfg.Jobs.IsLeader() || !shared.HasNode(cred.Member.Node) {
		return false, nil
	}
	isTop, now := cred.IsTop(), time.Now()
	switch {
	// A node has left the site: it was revoked after the current keys were generated. That node knows the keys, so they
	// must be replaced.
	case shared.Left:
		m.cfg.Logger.Info("a node has left: generating new keys for the others")
		nodeKeys, err := m.cfg.NodeKeys()
		if err != nil {
			return false, err
		}
		secrets, err := cred.RotatedSecrets(nodeKeys)
		if err != nil {
			return false, err
		}
		shared.Chain = nil
		// Drawn is the time at which the keys were generated.
		shared.Drawn = now
		if isTop {
			// The top site has no parent to certify the new key, so that key becomes the next root.
			shared.Chain, err = cred.SuccessorRoots(secrets.SiteKey.Public(), now)
			if err != nil {
				return false, err
			}
		}
		return true, m.commit(ctx, shared, secrets)
	case isTop && m.rootDue(now):
		return true, m.rotateRoot(ctx, shared)
	// The root has been replaced, and the current list of roots has not been announced yet.
	case isTop && len(cred.Roots()) > 1 && !slices.EqualFunc(announced, cred.Roots(), (*identity.Certificate).Equal):
		return true, m.cfg.Roots.Announce(ctx, cred.Roots())
	// The site key has no certificate yet. Number is 0 while the first node's initial keys are in use.
	case shared.Number > 0 && len(shared.Chain) == 0:
		return true, m.certify(ctx, shared)
	// Some nodes have no wrapped copy of the secrets yet.
	case shared.Number > 0 && len(shared.Missing) > 0:
		return true, m.commit(ctx, shared, m.currentSecrets())
	// The site's certificate is due for renewal, or its issuer has a newer certificate or is no longer above this site.
	case !isTop && m.needsNewCertificate(now):
		return true, m.certify(ctx, shared)
	}
	return m.cfg.ReSign(ctx)
}

// needsNewCertificate reports whether a site below the top must ask its parent for a new certificate.
func (m *Manager) needsNewCertificate(now time.Time) bool {
	cred := m.cfg.Credentials
	isDue := !now.Before(renewAt(cred.SiteCertificate()))
	return isDue || m.hasNewerIssuer(cred.SiteChain()) || m.issuerNoLongerAbove(cred.SiteChain())
}

// hasNewerIssuer reports whether the parent has a newer certificate than the one that issued the site's own, with
// another key or another root. A change at the top of the tree thus reaches its leaves one tier at a time. chain[0] is
// the site's certificate, and chain[1] is that of its issuer.
func (m *Manager) hasNewerIssuer(chain []*identity.Certificate) bool {
	// If the site has moved to another parent, the issuer may be further up in the new parent's chain.
	for _, cert := range m.cfg.ParentChain() {
		if cert.Site() == chain[1].Site() {
			return !cert.Equal(chain[1]) && !cert.NotBefore().Before(chain[1].NotBefore())
		}
	}
	return false
}

// issuerNoLongerAbove reports whether the site's certificate was issued by a site that is no longer above it, and the
// new parent is known.
func (m *Manager) issuerNoLongerAbove(chain []*identity.Certificate) bool {
	return m.cfg.ParentChain() != nil && !m.cfg.Tree.Above(chain[1].Site(), chain[0].Site())
}

// learnRoots adopts the roots that were announced to the tree.
func (m *Manager) learnRoots() (announced []*identity.Certificate, err error) {
	announced, err = m.cfg.Roots.Announced()
	if err != nil || len(announced) == 0 {
		return nil, err
	}
	changed, err := m.cfg.Credentials.UpdateRoots(announced, time.Now())
	if changed {
		m.cfg.Logger.Info("the tree's root of trust has changed", "root", announced[0].Fingerprint().String(),
			"earlier", len(announced)-1)
	}
	return announced, err
}

// RenewRoot generates a new root and returns the sequence of roots that begins with it. Every node adopts it from the
// ledger. RenewRoot may be called at any node of the top site.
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

// rotateRoot generates a new root key, certified by the current one.
func (m *Manager) rotateRoot(ctx context.Context, shared *register.Shared) error {
	c, secrets := m.cfg.Credentials, m.currentSecrets()
	var err error
	secrets.SiteKey, err = gmcrypto.GenerateKey()
	if err != nil {
		return err
	}
	shared.Chain, err = c.SuccessorRoots(secrets.SiteKey.Public(), time.Now())
	if err != nil {
		return err
	}
	return m.commit(ctx, shared, secrets)
}

// rootRenewalDelay is how long the root must have been due by the local clock alone before it is renewed.
const rootRenewalDelay = 30 * 24 * time.Hour

// rootDue reports whether the root should be renewed. It does not rely on one reading of one clock, because a root
// dated in the future would lock out the whole tree once that clock is corrected.
func (m *Manager) rootDue(now time.Time) bool {
	at := renewAt(m.cfg.Credentials.Root())
	if now.Before(at) {
		m.lastNotDue = now
		return false
	}
	// A child that connected after the due time confirms the clock. Otherwise wait for rootRenewalDelay of monotonic
	// time, which a clock jump does not affect.
	return m.cfg.Register.ChildConnectedAfter(at) || now.Sub(m.lastNotDue) > rootRenewalDelay
}

// renewAt returns the time at two thirds of a certificate's validity.
func renewAt(c *identity.Certificate) time.Time {
	return c.NotBefore().Add(c.NotAfter().Sub(c.NotBefore()) * 2 / 3)
}

// currentSecrets returns the secrets that the site's nodes share now, including a site key that may still await its
// certificate.
func (m *Manager) currentSecrets() enrol.Secrets {
	// The nil argument leaves out the list of the site's nodes and their keys.
	s := m.cfg.Credentials.Secrets(nil)
	s.SiteKey = m.siteKey
	return s
}

// adopt installs the keys that this node has not seen yet.
func (m *Manager) adopt(shared *register.Shared) error {
	if shared.Number == m.adopted {
		return nil
	}
	sealed := shared.Wrapped[m.cfg.Credentials.Member.Node]
	if sealed == nil {
		return nil // the leader will notice, and wrap them for this node
	}
	siteKey, renewed, err := m.cfg.Credentials.AdoptSecrets(sealed, shared.Chain, time.Now())
	if err != nil {
		return fmt.Errorf("adopting generation %d of the site's keys: %w", shared.Number, err)
	}
	m.siteKey = siteKey
	m.adopted = shared.Number
	if renewed {
		m.cfg.Logger.Info("the site has a new key, and this node has a certificate signed by it",
			"number", shared.Number)
		m.cfg.OnRenewed()
	}
	return nil
}

// errBehind means that this node lacks the current keys, so another node must do the work.
var errBehind = errors.New("this node has not got the site's present keys")

// errParentBehind means that the parent's node that answered has not yet adopted the certificate that another of its
// nodes presented.
var errParentBehind = errors.New("the parent's node signs certificates with a key that the parent has replaced")

// certify asks the parent to certify the site key, and commits the certificate.
func (m *Manager) certify(ctx context.Context, shared *register.Shared) error {
	if shared.Number != m.adopted {
		return errBehind
	}
	conn, err := m.cfg.Open(ctx)
	if err != nil {
		return fmt.Errorf("asking the parent for a certificate: %w", err)
	}
	c := m.cfg.Credentials
	shared.Chain, err = register.Renew(ctx, conn, c.Member.Site, c.SiteKey(), m.siteKey, c.Trust)
	if err != nil {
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
	// Share calls Seal with each node's public key to make that node's wrapped copy.
	return m.cfg.Register.Share(ctx, shared, secrets.Seal)
}
