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

// Roll is the keys of a site's nodes by name.
type Roll = map[string]gmcrypto.Fingerprint

// Authorizer admits peers of one node.
type Authorizer struct {
	site     identity.Site
	register *ledger.Handle
	tree     *topology.Lineage

	mu      sync.Mutex
	learned Roll
	ready   bool
	oldKeys map[identity.Site]time.Time // when an approved child last came with another key than its present one
}

// New returns the door of a node of a site, which is not ready yet. roll is what the node was told when it enrolled.
func New(site identity.Site, l *ledger.Handle, tree *topology.Lineage, roll Roll) *Authorizer {
	d := &Authorizer{site: site, register: l, tree: tree, learned: Roll{}, oldKeys: map[identity.Site]time.Time{}}
	d.Learn(roll)
	return d
}

// Learn takes in the roll that a listed node of this site has told.
func (d *Authorizer) Learn(roll Roll) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.Copy(d.learned, roll)
}

// Ready says whether the register here holds what the site had decided when this node last found its leader.
func (d *Authorizer) Ready(yes bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ready = yes
}

func (d *Authorizer) isReady() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.ready
}

// Admit is nil when the peer may have what the kind stands for.
func (d *Authorizer) Admit(p identity.Peer, k link.Kind) error {
	node := p.Role == identity.RoleNode
	own, below := node && p.Site == d.site, node && p.Site != d.site && d.tree.Carried(d.site, p.Site)
	forRenewal := slices.Contains([]link.Kind{link.KindLink, link.KindRenew, link.KindTopology}, k)
	if p.Lapsed && !own && !forRenewal {
		return fmt.Errorf("%s has a certificate that has expired: it may ask for renewal only", p)
	}
	if needsReadyNode(k, own, below) && !d.isReady() {
		return fmt.Errorf("%s: %w", p, link.ErrNotReady)
	}
	switch k {
	case link.KindLink:
		switch {
		case below:
			return d.noteKey(p, register.CheckRenewer(d.register, p))
		case own:
			return d.node(p)
		case node && !p.Lapsed:
			return register.CheckAncestor(d.register, d.tree.Document(), d.site, p)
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
			return register.CheckRenewer(d.register, p)
		}
	case link.KindRaft, link.KindGossip, link.KindForward, link.KindMember, link.KindSegment, link.KindLogCopy:
		if own {
			return d.node(p)
		}
	case link.KindHeartbeat, link.KindHealth:
		if below {
			return d.noteKey(p, register.CheckChild(d.register, p))
		}
	case link.KindUpload, link.KindIssue, link.KindBackup, link.KindActs, link.KindCases, link.KindFormer:
		if below {
			return register.CheckChild(d.register, p)
		}
	case link.KindQuery, link.KindBlob, link.KindObservations:
		switch {
		case own:
			return d.node(p)
		case below:
			return register.CheckChild(d.register, p)
		}
	}
	return fmt.Errorf("%s has no business with %s streams of %s", p, k, d.site)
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

// noteKey passes a refusal on, and remembers it if the key was its reason. The register bounds how many are remembered.
func (d *Authorizer) noteKey(p identity.Peer, refusal error) error {
	if errors.Is(refusal, register.ErrOtherKey) {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.oldKeys[p.Site] = time.Now()
	}
	return refusal
}

// OldKey tells when a child was last refused for its key; zero if never.
func (d *Authorizer) OldKey(site identity.Site) time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.oldKeys[site]
}

// node admits a node of this site by the register, or, where that does not know the name yet, by the roll learned.
func (d *Authorizer) node(p identity.Peer) error {
	err := register.CheckNode(d.register, p)
	if wire.CodeOf(err) != wire.CodeNotFound || p.Key == nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	// A zero fingerprint is a node whose key was not recorded when the site was made: its certificate vouches for it until it has registered.
	if key, ok := d.learned[p.Node]; ok && (key == p.Key.Fingerprint() || key == gmcrypto.Fingerprint{}) {
		return nil
	}
	if _, ok := d.learned[enrol.AnyNode]; ok { // this node has never heard from its site
		if listed, fault := register.NodeKeys(d.register); fault == nil && len(listed) == 0 {
			return nil
		}
	}
	return err
}

// Roll is what this node knows of its site's nodes: for others to learn.
func (d *Authorizer) Roll() (Roll, error) {
	listed, err := register.NodeKeys(d.register)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	roll := maps.Clone(d.learned)
	for name, key := range roll {
		if m, err := register.NodeKnown(d.register, d.site, name); err != nil || m || key == (gmcrypto.Fingerprint{}) {
			delete(roll, name) // the register's word goes first, also when it is that a node was revoked
		}
	}
	maps.Copy(roll, listed)
	return roll, nil
}

// The pause between two rounds through everything that stands grows with the last round: while many children enrol, one would follow the other.
const (
	readmitPause    = 100 * time.Millisecond
	readmitPauseMax = 2 * time.Second
	readmitRest     = 10 // times as long as the round took
)

// Run puts the chart into force and calls readmit after each change of the register, until ctx ends, and then returns nil.
func (d *Authorizer) Run(ctx context.Context, readmit func()) error {
	for {
		changed := d.register.WatchTopic(register.TopicTrust)
		if err := register.ActivateTopology(d.register, d.tree); err != nil {
			return err
		}
		began := time.Now()
		readmit()
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(min(max(readmitPause, readmitRest*time.Since(began)), readmitPauseMax)):
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
	}
}
