package identity

import (
	"bytes"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/gmcrypto"
)

// maxCachedSignatures bounds a Trust's cache of verified signatures. Each key takes 64 bytes.
const maxCachedSignatures = 4096

// Peer is the identity proved by a verified chain. Each site has an authority: a certificate with RoleSite, which signs
// the certificates of the site's nodes and the authorities of the sites below it.
type Peer struct {
	Site  Site
	Node  string // empty for a site authority
	Role  Role
	Key   *gmcrypto.PublicKey
	Chain []*Certificate // leaf first, trusted root last
	// Lapsed means that the chain is valid except that it has expired, so the peer may only request renewal. Verify
	// never sets it; a caller that tolerates ErrExpired does.
	Lapsed bool
	// Show, if set, is the certificate chain that this side, as the server, presents to the peer in place of its usual
	// chain. Verify never sets it; a caller does so for host agents.
	Show []*Certificate
}

// Path returns the sites from which the peer's authority derives: its own site first, then the site that certified it,
// and so on up to the root.
func (p Peer) Path() []Site {
	path := []Site{p.Site}
	for _, c := range p.Chain {
		if c.Role() == RoleSite && c.Site() != path[len(path)-1] {
			path = append(path, c.Site())
		}
	}
	return path
}

// String is the peer's full name, such as "440106/n1".
func (p Peer) String() string {
	s := string(p.Site)
	if p.Node != "" {
		s += "/" + p.Node
	}
	if p.Role == RoleEnrolling {
		s += " (guest)"
	}
	return s
}

// Trust is a set of trust anchors, the root authorities to which a chain must lead. The set changes only when Follow
// replaces a root with its successor. That change also applies to every Trust derived with WithEnrollingPeers. A Trust
// is safe for concurrent use.
type Trust struct {
	anchors        *atomic.Pointer[map[gmcrypto.Fingerprint]anchor] // the map is never written to
	allowEnrolling bool
	signatures     *signatureCache
	// formerTrusts holds the roots that sites had before they joined this tree of sites (see SetFormer). It is not
	// shared with derived trusts.
	formerTrusts atomic.Pointer[[]formerTrust]
}

// NewTrust returns a Trust with the given authorities as anchors. Certificates of other roles are ignored, because they
// cannot issue certificates.
func NewTrust(roots ...*Certificate) *Trust {
	anchors := make(map[gmcrypto.Fingerprint]anchor, len(roots))
	for _, c := range roots {
		if c != nil && c.Role() == RoleSite {
			anchors[c.Fingerprint()] = anchor{cert: c}
		}
	}
	return newTrust(anchors)
}

func newTrust(anchors map[gmcrypto.Fingerprint]anchor) *Trust {
	t := &Trust{
		anchors:    &atomic.Pointer[map[gmcrypto.Fingerprint]anchor]{},
		signatures: &signatureCache{seen: make(map[[64]byte]struct{})},
	}
	t.anchors.Store(&anchors)
	return t
}

// NewPinned returns a Trust whose anchors are known only by fingerprint, such as the one in an enrolling peer's
// invitation. A chain must then include the root itself.
func NewPinned(roots ...gmcrypto.Fingerprint) *Trust {
	anchors := make(map[gmcrypto.Fingerprint]anchor, len(roots))
	for _, f := range roots {
		anchors[f] = anchor{}
	}
	return newTrust(anchors)
}

// WithEnrollingPeers returns a Trust with the same anchors that also accepts self-signed enrolment certificates, as a
// Peer with RoleEnrolling. Callers must check the role before granting anything but enrolment.
func (t *Trust) WithEnrollingPeers() *Trust {
	return &Trust{anchors: t.anchors, allowEnrolling: true, signatures: t.signatures}
}

// Verify verifies a chain, or returns a *ChainError with the reason for rejecting it. The chain is leaf first; the root
// may be omitted unless it is known only by fingerprint.
//
// Validity periods are checked last. With ErrExpired and ErrNotYetValid, and with no other error, the Peer is filled
// in: all other checks passed, so a renewal may use it. Verify never panics.
func (t *Trust) Verify(chain []*Certificate, now time.Time) (Peer, error) {
	if len(chain) == 0 || len(chain) > ChainMax {
		return Peer{}, fmt.Errorf("chain of %d certificates, want 1 to %d: %w", len(chain), ChainMax, ErrMalformed)
	}
	for i, c := range chain {
		if c == nil {
			return Peer{}, fmt.Errorf("certificate %d of the chain is missing: %w", i+1, ErrMalformed)
		}
	}
	if chain[0].Role() == RoleEnrolling {
		return t.verifyEnrolling(chain)
	}
	path, root, err := t.pathToAnchor(chain)
	if err != nil {
		// A site's chain may lead to a root that the site had before it joined this tree; see SetFormer.
		if peer, ok := t.verifyFormer(chain, now); ok {
			return peer, nil
		}
		return Peer{}, err
	}
	for i := 1; i < len(path); i++ {
		// replacedAt is zero while no successor of the anchor is known.
		allowSuccessor := root.replacedAt.IsZero()
		if err := t.checkStep(path, i, allowSuccessor); err != nil {
			return Peer{}, err
		}
	}
	leaf := path[0]
	peer := Peer{Site: leaf.Site(), Node: leaf.Node(), Role: leaf.Role(), Key: leaf.PublicKey(), Chain: path}
	if err := checkTime(path, now); err != nil {
		return peer, err
	}
	// An anchor that has been replaced stays trusted only for a limited time.
	return peer, root.checkRotation(path, now)
}

// verifyEnrolling checks the self-signature of an enrolment certificate, which proves possession of the key. The name
// and validity period prove nothing and are not checked.
func (t *Trust) verifyEnrolling(chain []*Certificate) (Peer, error) {
	c := chain[0]
	if !t.allowEnrolling {
		return Peer{}, newChainError(chain, 0, ErrEnrolmentOnly)
	}
	if len(chain) != 1 {
		return Peer{}, newChainError(chain, 1,
			fmt.Errorf("%w: nothing may follow an enrolling peer's certificate", ErrMalformed))
	}
	// c.x is the parsed X.509 certificate.
	if err := c.x.CheckSignature(c.x.SignatureAlgorithm, c.x.RawTBSCertificate, c.x.Signature); err != nil {
		return Peer{}, newChainError(chain, 0, ErrSignature)
	}
	return Peer{Site: c.Site(), Node: c.Node(), Role: RoleEnrolling, Key: c.PublicKey(), Chain: []*Certificate{c}}, nil
}

// pathToAnchor returns the chain up to its first trust anchor. If it contains none, the result is the whole chain plus
// the anchor that its last certificate names as issuer.
func (t *Trust) pathToAnchor(chain []*Certificate) ([]*Certificate, anchor, error) {
	anchors := *t.anchors.Load()
	for i, c := range chain {
		if a, ok := anchors[c.Fingerprint()]; ok && c.Role() == RoleSite {
			return append([]*Certificate(nil), chain[:i+1]...), a, nil
		}
	}
	last := chain[len(chain)-1]
	var issuer anchor
	for _, a := range anchors {
		// Among several certificates for one key, prefer the one that expires last.
		if a.cert != nil && namesIssuer(last, a.cert) &&
			(issuer.cert == nil || a.cert.NotAfter().After(issuer.cert.NotAfter())) {
			issuer = a
		}
	}
	switch {
	case issuer.cert == nil:
		return nil, issuer, newChainError(chain, len(chain)-1, ErrUntrusted)
	case len(chain) == ChainMax:
		return nil, issuer, newChainError(chain, len(chain)-1, ErrPathLength)
	}
	return append(append([]*Certificate(nil), chain...), issuer.cert), issuer, nil
}

// namesIssuer reports whether c names parent as its issuer. This package's certificate format ties each key identifier
// to one key, so a parent with a matching identifier has the right key.
func namesIssuer(c, parent *Certificate) bool {
	return bytes.Equal(c.x.RawIssuer, parent.x.RawSubject) && bytes.Equal(c.x.AuthorityKeyId, parent.x.SubjectKeyId)
}

// checkStep checks that path[i] was allowed to sign path[i-1] and did so.
//
// An authority normally signs only the authorities of lower sites. The exception is a successor: a new root of the top
// site that is signed by an earlier root of that site. allowSuccessor permits path[i-1] to be a successor. It is false
// once the anchor's successor is known, because an anchor has only one.
func (t *Trust) checkStep(path []*Certificate, i int, allowSuccessor bool) error {
	child, parent := path[i-1], path[i]
	otherSitesBelow := 0 // certificates of other sites' authorities below parent; a successor does not count
	for _, c := range path[:i] {
		if c.Role() == RoleSite && c.Site() != parent.Site() {
			otherSitesBelow++
		}
	}
	// Only the top site may sign a successor for itself.
	allowSuccessor = allowSuccessor && child.Site() == parent.Site() && parent.Site() == path[len(path)-1].Site()
	switch {
	case parent.Role() != RoleSite:
		return newChainError(path, i, fmt.Errorf("%w: a %s signs no certificates", ErrKeyUsage, parent.Role()))
	case child.Role() == RoleEnrolling:
		return newChainError(path, i-1, ErrEnrolmentOnly)
	case child.Role() == RoleSite && !parent.Site().Above(child.Site()) && !allowSuccessor:
		return newChainError(path, i-1, fmt.Errorf("%w: %s is not below %s", ErrLevel, child.Site(), parent.Site()))
	case child.Role() == RoleNode && parent.Site() != child.Site():
		return newChainError(path, i-1,
			fmt.Errorf("%w: a node of %s signed by %s", ErrLevel, child.Site(), parent.Site()))
	case otherSitesBelow > parent.x.MaxPathLen:
		return newChainError(path, i,
			fmt.Errorf("%w: %d authorities below it, %d allowed", ErrPathLength, otherSitesBelow, parent.x.MaxPathLen))
	case !namesIssuer(child, parent):
		return newChainError(path, i-1, fmt.Errorf("%w: it names another issuer", ErrSignature))
	}
	if err := t.signatures.check(child, parent); err != nil {
		return newChainError(path, i-1, err)
	}
	return nil
}

func checkTime(path []*Certificate, now time.Time) error {
	for i, c := range path {
		if now.Before(c.NotBefore()) {
			return newChainError(path, i,
				fmt.Errorf("%w (begins %s)", ErrNotYetValid, c.NotBefore().Format(time.RFC3339)))
		}
		if now.After(c.NotAfter()) {
			return newChainError(path, i, fmt.Errorf("%w (ended %s)", ErrExpired, c.NotAfter().Format(time.RFC3339)))
		}
	}
	return nil
}

func newChainError(chain []*Certificate, i int, reason error) error {
	return &ChainError{Index: i, Subject: chain[i].String(), Reason: reason}
}

// signatureCache caches valid signatures, so that a storm of reconnections costs one verification per peer rather than
// one per authority above it. Entries never go stale; validity periods are checked elsewhere.
type signatureCache struct {
	mu   sync.Mutex
	seen map[[64]byte]struct{}
}

func (c *signatureCache) check(child, parent *Certificate) error {
	var id [64]byte
	childFingerprint := child.Fingerprint()
	parentFingerprint := parent.Fingerprint()
	copy(id[:32], childFingerprint[:])
	copy(id[32:], parentFingerprint[:])
	c.mu.Lock()
	_, known := c.seen[id]
	c.mu.Unlock()
	if known {
		return nil
	}
	if err := child.checkSignedBy(parent); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.seen) >= maxCachedSignatures {
		clear(c.seen)
	}
	c.seen[id] = struct{}{}
	return nil
}
