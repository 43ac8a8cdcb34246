package register

import (
	"bytes"
	"errors"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// ErrOtherKey is wrapped in the refusal of a child whose key is not the one on record.
var ErrOtherKey = errors.New("another site key than the one enrolled")

// What a door asks: who a peer is by this replica's word of now. The answers are nil, or an *wire.Error that says why not.
// Each reads one record and is quick enough to be asked for every stream.

// CheckNode is nil for a node of this site that is listed under its name with the key it has proved. CodeNotFound means that
// nobody of that name is listed here, which a replica that lags behind says too.
func CheckNode(l *ledger.Handle, peer identity.Peer) error {
	m, err := readMember(l, wire.PurposeNode, peer.Site, peer.Node)
	switch {
	case err != nil:
		return err
	case m == nil:
		return wire.Refuse(wire.CodeNotFound, "%s is not listed", peer)
	case m.State == wire.EnrolRevoked:
		return wire.Refuse(wire.CodeRevoked, "%s was revoked", peer)
	case m.State != wire.EnrolApproved:
		return wire.Refuse(wire.CodeForbidden, "%s is %s", peer, stateName(m.State))
	case peer.Key == nil || !bytes.Equal(m.Key, fingerprint(peer.Key)):
		return wire.Refuse(wire.CodeForbidden, "%s is listed with another key", peer)
	}
	return nil
}

// NodeKnown tells whether the register says anything about a node of this site, be it that it was revoked.
func NodeKnown(l *ledger.Handle, site identity.Site, node string) (bool, error) {
	m, err := readMember(l, wire.PurposeNode, site, node)
	return m != nil, err
}

// NodeRevoked tells whether a node of this site was revoked, and nobody has taken its name since.
func NodeRevoked(l *ledger.Handle, site identity.Site, node string) (bool, error) {
	m, err := readMember(l, wire.PurposeNode, site, node)
	return m.GetState() == wire.EnrolRevoked, err
}

// Starts tells how often a node of this site has started, as known here. Those of another machine that had its name before do
// not count: a replica that is catching up still knows that one.
func Starts(l *ledger.Handle, node identity.Peer) (uint64, error) {
	m, err := readMember(l, wire.PurposeNode, node.Site, node.Node)
	if err != nil || node.Key == nil || !bytes.Equal(m.GetKey(), fingerprint(node.Key)) {
		return 0, err
	}
	return m.GetStarts(), nil
}

// CheckChild is nil for a node of an approved child that comes with the site key enrolled.
func CheckChild(l *ledger.Handle, peer identity.Peer) error {
	m, err := readMember(l, wire.PurposeSite, peer.Site, "")
	switch {
	case err != nil:
		return err
	case m == nil:
		return wire.Refuse(wire.CodeForbidden, "%s is not a child of this site", peer.Site)
	case m.State == wire.EnrolRevoked:
		return wire.Refuse(wire.CodeRevoked, "%s was revoked", peer.Site)
	case m.State != wire.EnrolApproved:
		return wire.Refuse(wire.CodeForbidden, "%s is %s", peer.Site, stateName(m.State))
	case len(peer.Chain) < 2 || !bytes.Equal(fingerprint(peer.Chain[1].PublicKey()), m.Key):
		return wire.Refuse(wire.CodeForbidden, "%s comes with %w", peer, ErrOtherKey)
	}
	return nil
}

// CheckRenewer is nil for a node that may ask for the chart, or for its site's certificate anew: of a child, also one that was moved
// away, with the site key on record or the one before. Its certificates may have lapsed.
func CheckRenewer(l *ledger.Handle, peer identity.Peer) error {
	m, err := readMember(l, wire.PurposeSite, peer.Site, "")
	switch {
	case err != nil:
		return err
	case m.GetState() == wire.EnrolRevoked:
		return wire.Refuse(wire.CodeRevoked, "%s was revoked", peer.Site)
	case m.GetState() != wire.EnrolApproved && m.GetState() != wire.EnrolMoved || len(peer.Chain) < 2:
		return wire.Refuse(wire.CodeForbidden, "%s is not an approved child of this site", peer.Site)
	}
	if key := fingerprint(peer.Chain[1].PublicKey()); !bytes.Equal(key, m.Key) && !bytes.Equal(key, m.Previous) {
		return wire.Refuse(wire.CodeForbidden, "%s comes with %w", peer, ErrOtherKey)
	}
	return nil
}

// CheckAncestor is nil for a node of a site above, unless it comes with a key of the parent that another has replaced: a node that
// left the parent still knows that one, but nobody above certifies it again. So the newest certificate seen counts.
func CheckAncestor(l *ledger.Handle, topo *topology.Chart, here identity.Site, peer identity.Peer) error {
	p, err := readParent(l)
	if err != nil {
		return err
	}
	isParent, newest := p.GetSite() == string(peer.Site), topo.Station(peer.Site)
	if !isParent && !topo.Carried(peer.Site, here) {
		return wire.Refuse(wire.CodeForbidden, "%s is not above %s", peer.Site, here)
	}
	if isParent && p.Certified >= newest.Certified {
		newest.Key, newest.Certified = p.SiteKey, p.Certified
	}
	if len(newest.Key) == 0 || len(peer.Chain) < 2 {
		return nil
	}
	if site := peer.Chain[1]; !bytes.Equal(fingerprint(site.PublicKey()), newest.Key) && site.NotBefore().Unix() <= newest.Certified {
		return wire.Refuse(wire.CodeRevoked, "%s comes with a key that %s has replaced", peer, peer.Site)
	}
	return nil
}

// RecordParentKey notes in a record of the parent which site key its node has shown.
func RecordParentKey(p *wire.Parent, node identity.Peer) {
	if len(node.Chain) < 2 || string(node.Site) != p.GetSite() {
		return
	}
	if site := node.Chain[1]; site.NotBefore().Unix() > p.Certified {
		p.SiteKey, p.Certified = fingerprint(site.PublicKey()), site.NotBefore().Unix()
	}
}

// NodeKeys is the keys of this site's nodes by name, as listed here.
func NodeKeys(l *ledger.Handle) (map[string]gmcrypto.Fingerprint, error) {
	nodes, err := readMembers(l, wire.PurposeNode)
	keys := map[string]gmcrypto.Fingerprint{}
	for _, m := range nodes {
		if m.State == wire.EnrolApproved && len(m.Key) == wire.DigestBytes {
			keys[m.Node] = gmcrypto.Fingerprint(m.Key)
		}
	}
	return keys, err
}
