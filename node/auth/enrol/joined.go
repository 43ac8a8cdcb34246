package enrol

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"syscall"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// These files exist only while an existing site joins a parent. In doing so, the site switches to the credentials that
// the parent has certified.
const (
	joinKeyFile       = "join.key.sealed" // a new site key, saved before it is sent to the parent
	pendingSwitchFile = "join.json"       // the new contents of all changing files, so that they change atomically
)

const joinKeySealAAD = "fengsui join key v1"

// Joined holds a node's data from before its site joined the current parent.
type Joined struct {
	Former        []FormerRoots          `json:"former,omitempty"`
	AbandonedKeys []gmcrypto.Fingerprint `json:"dropped,omitempty"` // abandoned site keys
	// Chain is this node's certificate chain under the root that the site last gave up, in PEM. It is presented to
	// agents that still pin that root.
	Chain string `json:"chain,omitempty"`
}

// FormerRoots holds the root certificates that a site trusted until it joined its parent. It is the stored and
// transmitted form of identity.Former.
type FormerRoots struct {
	Site  identity.Site `json:"site"`
	Roots string        `json:"roots"` // PEM
	Until time.Time     `json:"until"`
}

// Parse parses and checks the certificates.
func (f *FormerRoots) Parse() (identity.Former, error) {
	site, err := identity.ParseSite(f.Site.String())
	if err != nil {
		return identity.Former{}, err
	}
	roots, err := identity.ParsePEM([]byte(f.Roots))
	if err == nil {
		// The roots must be successive: newest first, each signed by the next.
		err = identity.CheckSuccession(roots)
	}
	if err != nil {
		return identity.Former{}, fmt.Errorf("the former roots of %s: %w", site, err)
	}
	return identity.Former{Site: site, Roots: roots, Until: f.Until}, nil
}

// Superseded reports whether a certificate chain of this site dates from before the site joined its parent. The ledger
// (the site's replicated store) may still hold such a chain, which must not be used again.
func (c *Credentials) Superseded(chain []*identity.Certificate) bool {
	if c.Member.Joined == nil || len(chain) == 0 {
		return false
	}
	// Present returns the trust in the current roots only, without the former ones.
	_, err := c.Trust.Present().Verify(chain, time.Now())
	return errors.Is(err, identity.ErrUntrusted) || c.isAbandonedKey(chain[0].PublicKey())
}

func (c *Credentials) isAbandonedKey(key *gmcrypto.PublicKey) bool {
	return c.Member.Joined != nil && slices.Contains(c.Member.Joined.AbandonedKeys, key.Fingerprint())
}

// joinKey loads the new site key of an interrupted join, or creates and saves one.
func (c *Credentials) joinKey() (*gmcrypto.PrivateKey, error) {
	sealed, err := c.store.read(joinKeyFile)
	if err == nil {
		pem, err := c.Sealer.Open(nil, sealed, []byte(joinKeySealAAD))
		if err != nil {
			return nil, fmt.Errorf("open %s: %w", c.store.path(joinKeyFile), err)
		}
		return gmcrypto.ParseKey(pem, nil)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		return nil, err
	}
	pem, err := gmcrypto.MarshalKey(key, nil)
	if err != nil {
		return nil, err
	}
	return key, c.store.writeOwned(joinKeyFile, c.Sealer.Seal(nil, pem, []byte(joinKeySealAAD)))
}

// pendingSwitch is the content of pendingSwitchFile. Each field is the new content of one credential file.
type pendingSwitch struct {
	SiteKey []byte `json:"site_key"` // encrypted
	Trust   []byte `json:"trust"`
	Node    []byte `json:"node"`
	Member  []byte `json:"member"`
}

// switchTo writes the credentials that the parent has certified to disk. It first saves them all in pendingSwitchFile,
// so that an interrupted switch can be finished. c keeps the old credentials in memory.
//
// key is the site's CA key from here on. token is the parent's invitation, and enrolled is the parent's answer: its
// site code, its addresses, and the certificate chain for key.
func (c *Credentials) switchTo(
	key *gmcrypto.PrivateKey, enrolled *register.Enrolled, token *wire.Token, now time.Time,
) error {
	var joined Joined
	if c.Member.Joined != nil {
		joined = *c.Member.Joined
	}
	// authority returns the site's current CA key and its certificate chain.
	oldKey, oldChain := c.authority()
	if !oldKey.Public().Equal(key.Public()) {
		joined.AbandonedKeys = append(joined.AbandonedKeys, oldKey.Public().Fingerprint())
	}
	root := enrolled.Chain[len(enrolled.Chain)-1]
	roots := c.Roots()
	// The parent has a different root of trust. Record the old roots, and issue one last node certificate under them
	// for agents that pin them.
	if !slices.ContainsFunc(roots, root.Equal) {
		joined.Former = append(joined.Former, FormerRoots{
			Site:  c.Member.Site,
			Roots: string(identity.MarshalPEM(roots)),
			Until: now.UTC(),
		})
		roots = []*identity.Certificate{root}
		joined.Chain = ""
		// Backdating allows for clocks that are behind.
		validFrom := now.Add(-backdating)
		validity := identity.Overlap // as long as a replaced root stays trusted
		// An error is ignored. Issuing fails if the old CA has expired, and then no agent would accept the certificate
		// anyway.
		legacyCert, err := identity.IssueNode(oldKey, oldChain[0], c.Member.Node, c.NodeKey.Public(), validFrom,
			validity)
		if err == nil {
			joined.Chain = string(identity.MarshalPEM(append([]*identity.Certificate{legacyCert}, oldChain...)))
		}
	}
	chain, err := issueNode(key, enrolled.Chain, c.Member.Node, c.NodeKey.Public(), now)
	if err != nil {
		return err
	}
	// Member describes this node's membership of its site. Invite identifies the invitation that it last enrolled with.
	member := c.Member
	member.Joined, member.Invite = &joined, inviteID(token)
	member.Parent = &ParentSite{
		Site:            enrolled.Site,
		Addrs:           enrolled.Addresses,
		RootFingerprint: root.Fingerprint().String(),
	}
	if len(enrolled.Addresses) == 0 {
		member.Parent.Addrs = token.GetAddresses()
	}
	// The node's certificate file omits the last element of the chain. That is the root, which is in the trust file.
	files := pendingSwitch{Trust: identity.MarshalPEM(roots), Node: identity.MarshalPEM(chain[:len(chain)-1])}
	files.SiteKey, err = sealSiteKeys(member.Site, c.Sealer, key)
	if err != nil {
		return err
	}
	files.Member, err = json.MarshalIndent(member, "", "  ")
	if err != nil {
		return fmt.Errorf("write %s: %w", memberFile, err)
	}
	all, err := json.Marshal(files)
	if err != nil {
		return fmt.Errorf("write %s: %w", pendingSwitchFile, err)
	}
	if err := c.store.writeOwned(pendingSwitchFile, all); err != nil {
		return err
	}
	return c.store.finishSwitch()
}

// finishSwitch writes out the files recorded in pendingSwitchFile, if it exists, and removes it.
func (s store) finishSwitch() error {
	b, err := s.read(pendingSwitchFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var f pendingSwitch
	if json.Unmarshal(b, &f) != nil || min(len(f.SiteKey), len(f.Trust), len(f.Node), len(f.Member)) == 0 {
		return fmt.Errorf("%s is damaged: remove it, and run `fengsui node init` with the same token again",
			s.path(pendingSwitchFile))
	}
	for name, content := range map[string][]byte{
		siteKeyFile: f.SiteKey,
		trustFile:   f.Trust,
		nodeCrtFile: f.Node,
		memberFile:  f.Member,
	} {
		if err := s.writeOwned(name, content); err != nil {
			return err
		}
	}
	if err := s.remove(joinKeyFile); err != nil {
		return err
	}
	return s.remove(pendingSwitchFile)
}

func (s store) remove(name string) error {
	if err := durable.Remove(s.path(name)); err != nil {
		return err
	}
	return durable.SyncDir(s.dir)
}

// writeOwned writes a file that the node's user can read. If root runs the command, the file gets the same owner as the
// node's key file.
func (s store) writeOwned(name string, data []byte) error {
	if err := s.write(name, data); err != nil || os.Geteuid() != 0 {
		return err
	}
	info, err := os.Stat(s.path(nodeKeyFile))
	if err != nil {
		return err
	}
	if owner, ok := info.Sys().(*syscall.Stat_t); ok && owner.Uid != 0 {
		return os.Lchown(s.path(name), int(owner.Uid), int(owner.Gid))
	}
	return nil
}
