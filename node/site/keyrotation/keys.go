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
	Credentials *enrol.Credentials
	Register    *register.Server
	Roll        func() (enrol.NodeKeys, error)
	Leads       func() bool
	LeadChanged func() <-chan struct{} // closed when Leads may answer otherwise
	// Open opens a stream for a renewal to the parent. It is not asked at the root.
	Open func(ctx context.Context) (net.Conn, error)
	// Renewed is told that the site's key has changed, and this node's certificate with it.
	Renewed func()
	// Parent is the newest chain that the parent's nodes have shown of their site; nil before, and at the root.
	Parent func() []*identity.Certificate
	Tree   *topology.Lineage
	Roots  Roots
	// SignAnew signs one document of this site anew that was signed with a replaced key, and tells whether there was one.
	SignAnew func(ctx context.Context) (bool, error)
	Logger   *slog.Logger
}

// Roots is how the tree is told of its roots.
type Roots interface {
	// Told is the line of roots, the newest first, that the topmost site told last; nil when it never did.
	Told() ([]*identity.Certificate, error)
	// Changed is closed when Told may answer otherwise.
	Changed() <-chan struct{}
	// Tell tells every site. It is asked at the topmost one.
	Tell(ctx context.Context, line []*identity.Certificate) error
}

// Manager keeps the keys of one node up to date, and, while that node leads, those of its site.
type Manager struct {
	cfg Config

	mu      sync.Mutex           // one thing is changed at a time
	adopted uint64               // number of the keys taken over last
	site    *gmcrypto.PrivateKey // the site key among them, perhaps not certified yet
	undue   time.Time            // when this node started, or last found that the root has time

	fault atomic.Pointer[string] // why the keys are not as they should be; nil when they are
}

// Fault says why the site's keys are not as they should be yet; "" when they are.
func (k *Manager) Fault() string {
	if why := k.fault.Load(); why != nil {
		return *why
	}
	return ""
}

// New returns a Manager; nothing happens before Run.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, site: cfg.Credentials.SiteKey(), undue: time.Now()}
}

// Times at which a Manager looks without being woken: the clock may make something due, and what failed is tried again.
const (
	lookAgain = time.Minute
	tryAgain  = 2 * time.Second
)

// Run keeps them until ctx ends, and then returns nil.
func (k *Manager) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		changed, lead, told := k.cfg.Register.Changed(), k.cfg.LeadChanged(), k.cfg.Roots.Changed()
		wait := lookAgain
		more, err := k.step(ctx)
		k.fault.Store(nil)
		if err != nil && ctx.Err() == nil {
			why := err.Error()
			if hint := enrol.ClockHint(err, time.Now()); hint != "" {
				why += " (" + hint + "; else the parent's clock is)"
			}
			k.fault.Store(&why)
			k.cfg.Logger.Warn("the site's keys are not as they should be yet", "error", err)
			wait = tryAgain
		}
		if more && err == nil {
			continue
		}
		late := time.NewTimer(wait)
		select {
		case <-ctx.Done():
		case <-changed:
		case <-lead:
		case <-told:
		case <-late.C:
		}
		late.Stop()
	}
	return nil
}

// step adopts what is there and does the one next thing that is wanted; more says that something was done.
func (k *Manager) step(ctx context.Context) (more bool, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	shared, err := k.cfg.Register.Shared()
	if err != nil {
		return false, err
	}
	if k.cfg.Credentials.Superseded(shared.Chain) { // the parent that the site has joined certifies its key again
		shared.Chain = nil
	}
	if err := k.adopt(shared); err != nil {
		return false, err
	}
	told, err := k.learn()
	if err != nil {
		return false, err
	}
	c := k.cfg.Credentials
	if !k.cfg.Leads() || !shared.HasNode(c.Member.Node) { // who is revoked must not draw what the others will use
		return false, nil
	}
	top, now := c.IsTop(), time.Now()
	switch {
	case shared.Left:
		k.cfg.Logger.Info("a node has left: drawing new keys for the others")
		roll, err := k.cfg.Roll()
		if err != nil {
			return false, err
		}
		drawn, err := c.RotatedSecrets(roll)
		if err != nil {
			return false, err
		}
		shared.Chain, shared.Drawn = nil, now
		if top {
			if shared.Chain, err = c.SuccessorRoots(drawn.SiteKey.Public(), now); err != nil {
				return false, err
			}
		}
		return true, k.commit(ctx, shared, drawn)
	case top && k.rootDue(now):
		return true, k.succeed(ctx, shared)
	case top && len(c.Roots()) > 1 && !slices.EqualFunc(told, c.Roots(), (*identity.Certificate).Equal):
		return true, k.cfg.Roots.Tell(ctx, c.Roots())
	case shared.Number > 0 && len(shared.Chain) == 0:
		return true, k.certify(ctx, shared)
	case shared.Number > 0 && len(shared.Missing) > 0:
		return true, k.commit(ctx, shared, k.present())
	case !top && (!now.Before(renewAt(c.SiteCertificate())) || k.overtaken(c.SiteChain()) || k.moved(c.SiteChain())):
		return true, k.certify(ctx, shared)
	}
	return k.cfg.SignAnew(ctx)
}

// overtaken tells whether the parent has a newer certificate than the one by which the site's own was issued: it has another key, or leads to another
// root. So what changes at the top of a tree arrives at its leaves, a tier at a time.
func (k *Manager) overtaken(chain []*identity.Certificate) bool {
	for _, shown := range k.cfg.Parent() { // the parent of a site that was moved shows its issuer further up
		if shown.Site() == chain[1].Site() {
			return !shown.Equal(chain[1]) && !shown.NotBefore().Before(chain[1].NotBefore())
		}
	}
	return false
}

// moved tells whether the site's certificate is by one that no longer stands above it, and the new parent is there to be asked.
func (k *Manager) moved(chain []*identity.Certificate) bool {
	return k.cfg.Parent() != nil && !k.cfg.Tree.Above(chain[1].Site(), chain[0].Site())
}

// learn takes over the roots that the tree was told of.
func (k *Manager) learn() (told []*identity.Certificate, err error) {
	if told, err = k.cfg.Roots.Told(); err != nil || len(told) == 0 {
		return nil, err
	}
	news, err := k.cfg.Credentials.UpdateRoots(told, time.Now())
	if news {
		k.cfg.Logger.Info("the tree has another root", "root", told[0].Fingerprint().String(), "earlier", len(told)-1)
	}
	return told, err
}

// RenewRoot draws a new root and returns the line that begins with it, which every node takes over from the ledger. It may be asked at any node of the
// topmost site.
func (k *Manager) RenewRoot(ctx context.Context) ([]*identity.Certificate, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	shared, err := k.cfg.Register.Shared()
	if err != nil {
		return nil, err
	}
	if err := k.adopt(shared); err != nil {
		return nil, err
	}
	if shared.Number != k.adopted || !shared.HasNode(k.cfg.Credentials.Member.Node) {
		return nil, errBehind
	}
	err = k.succeed(ctx, shared)
	return shared.Chain, err
}

// succeed draws another root key, certified by the present one.
func (k *Manager) succeed(ctx context.Context, shared *register.Shared) error {
	c, secrets := k.cfg.Credentials, k.present()
	var err error
	if secrets.SiteKey, err = gmcrypto.GenerateKey(); err != nil {
		return err
	}
	if shared.Chain, err = c.SuccessorRoots(secrets.SiteKey.Public(), time.Now()); err != nil {
		return err
	}
	return k.commit(ctx, shared, secrets)
}

// rootPatience is how long the clock alone must have said that the root is due.
const rootPatience = 30 * 24 * time.Hour

// rootDue does not go by one look at one clock: a root drawn in the future would lock the whole tree out when that clock is set right.
func (k *Manager) rootDue(now time.Time) bool {
	at := renewAt(k.cfg.Credentials.Root())
	if now.Before(at) {
		k.undue = now
		return false
	}
	return k.cfg.Register.ChildConnectedAfter(at) || now.Sub(k.undue) > rootPatience // a monotonic span, which no jump lengthens
}

// renewAt is two thirds into a certificate's life.
func renewAt(c *identity.Certificate) time.Time {
	return c.NotBefore().Add(c.NotAfter().Sub(c.NotBefore()) * 2 / 3)
}

// present is what the site's nodes share now, with the site key that may still wait for its certificate.
func (k *Manager) present() enrol.Secrets {
	s := k.cfg.Credentials.Secrets(nil)
	s.SiteKey = k.site
	return s
}

// adopt takes over keys that this node has not seen yet.
func (k *Manager) adopt(shared *register.Shared) error {
	if shared.Number == k.adopted {
		return nil
	}
	sealed := shared.Wrapped[k.cfg.Credentials.Member.Node]
	if sealed == nil {
		return nil // the leader will see it
	}
	site, renewed, err := k.cfg.Credentials.Adopt(sealed, shared.Chain, time.Now())
	if err != nil {
		return fmt.Errorf("taking over the site's keys number %d: %w", shared.Number, err)
	}
	k.site, k.adopted = site, shared.Number
	if renewed {
		k.cfg.Logger.Info("the site has a new key, and this node a certificate by it", "number", shared.Number)
		k.cfg.Renewed()
	}
	return nil
}

// errBehind means that this node leads but holds no present keys: another must.
var errBehind = errors.New("this node has not got the site's present keys")

// errParentBehind means that the node asked has not taken over yet what another node of the parent has shown.
var errParentBehind = errors.New("the parent's node certifies with what the parent has replaced")

// certify has the parent certify the site key and commits the answer.
func (k *Manager) certify(ctx context.Context, shared *register.Shared) error {
	if shared.Number != k.adopted {
		return errBehind
	}
	conn, err := k.cfg.Open(ctx)
	if err != nil {
		return fmt.Errorf("asking the parent for a certificate: %w", err)
	}
	c := k.cfg.Credentials
	if shared.Chain, err = register.Renew(ctx, conn, c.Member.Site, c.SiteKey(), k.site, c.Trust); err != nil {
		return err
	}
	if k.overtaken(shared.Chain) {
		return errParentBehind
	}
	return k.commit(ctx, shared, k.present())
}

// commit wraps secrets for every listed node and puts them into the ledger.
func (k *Manager) commit(ctx context.Context, shared *register.Shared, secrets enrol.Secrets) error {
	shared.SiteKey = secrets.SiteKey.Public()
	return k.cfg.Register.Share(ctx, shared, secrets.Seal)
}
