package peerauth

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/link"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
)

// NodeKeys is the keys of a site's nodes by name.
type NodeKeys = map[string]gmcrypto.Fingerprint

// Authorizer admits peers of one node.
type Authorizer struct {
	site     identity.Site
	register *ledger.Handle
	tree     *topology.Lineage

	mu      sync.Mutex
	learned NodeKeys
	ready   bool
	oldKeys map[identity.Site]time.Time // when an approved child last came with another key than its present one
}

// New returns the door of a node of a site, which is not ready yet. roll is what the node was told when it enrolled.
func New(site identity.Site, l *ledger.Handle, tree *topology.Lineage, nodeKeys NodeKeys) *Authorizer {
	d := &Authorizer{site: site, register: l, tree: tree, learned: NodeKeys{}, oldKeys: map[identity.Site]time.Time{}}
	d.Learn(nodeKeys)
	return d
}

// Learn takes in the roll that a listed node of this site has told.
func (a *Authorizer) Learn(nodeKeys NodeKeys) {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.Copy(a.learned, nodeKeys)
}

// SetReady says whether the register here holds what the site had decided when this node last found its leader.
func (a *Authorizer) SetReady(yes bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ready = yes
}

func (a *Authorizer) isReady() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.ready
}

// Admit is nil when the peer may have what the kind stands for.
func (a *Authorizer) Admit(p identity.Peer, k link.Kind) error {
	node := p.Role == identity.RoleNode
	own, below := node && p.Site == a.site, node && p.Site != a.site && a.tree.Carried(a.site, p.Site)
	forRenewal := slices.Contains([]link.Kind{link.KindLink, link.KindRenew, link.KindTopology}, k)
	if p.Lapsed && !own && !forRenewal {
		return fmt.Errorf("%s has a certificate that has expired: it may ask for renewal only", p)
	}
	if needsReadyNode(k, own, below) && !a.isReady() {
		return fmt.Errorf("%s: %w", p, link.ErrNotReady)
	}
	switch k {
	case link.KindLink:
		switch {
		case below:
			return a.recordKeyRefusal(p, register.CheckRenewer(a.register, p))
		case own:
			return a.admitNode(p)
		case node && !p.Lapsed:
			return register.CheckAncestor(a.register, a.tree.Document(), a.site, p)
		case p.Role == identity.RoleEnrolling:
			return nil
		}
	case link.KindEnrol, link.KindAgent:
		return nil
	case link.KindHost: // node/feature/hosts knows the keys
		if p.Role == identity.RoleEnrolling {
			return nil
		}
	case link.KindRenew, link.KindTopology:
		if below {
			return register.CheckRenewer(a.register, p)
		}
	case link.KindRaft, link.KindGossip, link.KindForward, link.KindMember, link.KindSegment, link.KindLogCopy:
		if own {
			return a.admitNode(p)
		}
	case link.KindHeartbeat, link.KindHealth:
		if below {
			return a.recordKeyRefusal(p, register.CheckChild(a.register, p))
		}
	case link.KindUpload, link.KindIssue, link.KindBackup, link.KindActs, link.KindCases, link.KindFormer:
		if below {
			return register.CheckChild(a.register, p)
		}
	case link.KindQuery, link.KindBlob, link.KindObservations:
		switch {
		case own:
			return a.admitNode(p)
		case below:
			return register.CheckChild(a.register, p)
		}
	}
	return fmt.Errorf("%s has no business with %s streams of %s", p, k, a.site)
}

// needsReadyNode reports whether a stream must wait until this node is ready. The peer is a node of this site (own), a
// node of a site below, or neither.
func needsReadyNode(k link.Kind, own, below bool) bool {
	switch k {
	case link.KindEnrol, link.KindAgent:
		return false
	case link.KindSegment, link.KindLogCopy, link.KindQuery, link.KindBlob, link.KindObservations:
		return own || below
	}
	return below
}

// recordKeyRefusal passes a refusal on, and remembers it if the key was its reason. The register bounds how many are remembered.
func (a *Authorizer) recordKeyRefusal(p identity.Peer, refusal error) error {
	if errors.Is(refusal, register.ErrOtherKey) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.oldKeys[p.Site] = time.Now()
	}
	return refusal
}

// LastKeyRefusal tells when a child was last refused for its key; zero if never.
func (a *Authorizer) LastKeyRefusal(site identity.Site) time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.oldKeys[site]
}

// admitNode admits a node of this site by the register, or, where that does not know the name yet, by the roll learned.
func (a *Authorizer) admitNode(p identity.Peer) error {
	err := register.CheckNode(a.register, p)
	if wire.CodeOf(err) != wire.CodeNotFound || p.Key == nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	// A zero fingerprint is a node whose key was not recorded when the site was made: its certificate vouches for it until it has registered.
	if key, ok := a.learned[p.Node]; ok && (key == p.Key.Fingerprint() || key == gmcrypto.Fingerprint{}) {
		return nil
	}
	if _, ok := a.learned[enrol.AnyNode]; ok { // this node has never heard from its site
		if listed, readErr := register.NodeKeys(a.register); readErr == nil && len(listed) == 0 {
			return nil
		}
	}
	return err
}

// NodeKeys is what this node knows of its site's nodes: for others to learn.
func (a *Authorizer) NodeKeys() (NodeKeys, error) {
	listed, err := register.NodeKeys(a.register)
	if err != nil {
		return nil, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	nodeKeys := maps.Clone(a.learned)
	for name, key := range nodeKeys {
		if m, err := register.NodeKnown(a.register, a.site, name); err != nil || m || key == (gmcrypto.Fingerprint{}) {
			delete(nodeKeys, name) // the register's word goes first, also when it is that a node was revoked
		}
	}
	maps.Copy(nodeKeys, listed)
	return nodeKeys, nil
}

// The pause between two rounds through everything that stands grows with the last round: while many children enrol, one would follow the other.
const (
	readmitPause       = 100 * time.Millisecond
	readmitPauseMax    = 2 * time.Second
	readmitPauseFactor = 10 // times as long as the round took
)

// Run puts the chart into force and calls readmit after each change of the register, until ctx ends, and then returns nil.
func (a *Authorizer) Run(ctx context.Context, readmit func()) error {
	for {
		changed := a.register.WatchTopic(register.TopicTrust)
		if err := register.ActivateTopology(a.register, a.tree); err != nil {
			return err
		}
		began := time.Now()
		readmit()
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(min(max(readmitPause, readmitPauseFactor*time.Since(began)), readmitPauseMax)):
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
	}
}
