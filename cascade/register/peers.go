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

// ErrOtherKey is wrapped in the refusal of a child whose key differs from the stored one.
var ErrOtherKey = errors.New("a site key different from the enrolled one")

// The Check functions authorize a peer against the register, the ledger table that lists this site's nodes and child
// sites. Each has a member record, whose Key is the fingerprint of the enrolled key. The functions use the current
// state of this replica, and return nil or a *wire.Error with the reason. Each reads one record and is fast enough to
// call for every stream.

// CheckNode returns nil if peer is a node of this site that is listed under its name with the key that it authenticated
// with. CodeNotFound means that no node of that name is listed, which can also happen on a lagging replica.
func CheckNode(l *ledger.Handle, peer identity.Peer) error {
	member, err := readMember(l, wire.PurposeNode, peer.Site, peer.Node)
	switch {
	case err != nil:
		return err
	case member == nil:
		return wire.Refuse(wire.CodeNotFound, "%s is not listed", peer)
	case member.State == wire.EnrolRevoked:
		return wire.Refuse(wire.CodeRevoked, "%s was revoked", peer)
	case member.State != wire.EnrolApproved:
		return wire.Refuse(wire.CodeForbidden, "%s is %s", peer, stateName(member.State))
	case peer.Key == nil || !bytes.Equal(member.Key, fingerprint(peer.Key)):
		return wire.Refuse(wire.CodeForbidden, "%s is listed with another key", peer)
	}
	return nil
}

// NodeKnown reports whether the register has a record of a node of this site, even a revoked one.
func NodeKnown(l *ledger.Handle, site identity.Site, node string) (bool, error) {
	member, err := readMember(l, wire.PurposeNode, site, node)
	return member != nil, err
}

// NodeRevoked reports whether a node of this site was revoked and its name has not been reused since.
func NodeRevoked(l *ledger.Handle, site identity.Site, node string) (bool, error) {
	member, err := readMember(l, wire.PurposeNode, site, node)
	return member.GetState() == wire.EnrolRevoked, err
}

// Starts returns how many times a node of this site has started, according to this replica. It returns 0 if the name is
// listed with another key. That happens when a lagging replica still lists an earlier machine of the same name.
func Starts(l *ledger.Handle, node identity.Peer) (uint64, error) {
	member, err := readMember(l, wire.PurposeNode, node.Site, node.Node)
	if err != nil || node.Key == nil || !bytes.Equal(member.GetKey(), fingerprint(node.Key)) {
		return 0, err
	}
	return member.GetStarts(), nil
}

// CheckChild returns nil if peer is a node of an approved child and presents the enrolled site key.
func CheckChild(l *ledger.Handle, peer identity.Peer) error {
	member, err := readMember(l, wire.PurposeSite, peer.Site, "")
	switch {
	case err != nil:
		return err
	case member == nil:
		return wire.Refuse(wire.CodeForbidden, "%s is not a child of this site", peer.Site)
	case member.State == wire.EnrolRevoked:
		return wire.Refuse(wire.CodeRevoked, "%s was revoked", peer.Site)
	case member.State != wire.EnrolApproved:
		return wire.Refuse(wire.CodeForbidden, "%s is %s", peer.Site, stateName(member.State))
	// Chain[0] is the node's certificate, and Chain[1] is the certificate of its site.
	case len(peer.Chain) < 2 || !bytes.Equal(fingerprint(peer.Chain[1].PublicKey()), member.Key):
		return wire.Refuse(wire.CodeForbidden, "%s comes with %w", peer, ErrOtherKey)
	}
	return nil
}

// CheckRenewer returns nil if peer may request the topology document or a renewal of its site's certificate. It must be
// a node of a child, or of a child that was moved away, and present the stored site key or the previous one. Its
// certificates may have expired.
func CheckRenewer(l *ledger.Handle, peer identity.Peer) error {
	member, err := readMember(l, wire.PurposeSite, peer.Site, "")
	isOrWasChild := member.GetState() == wire.EnrolApproved || member.GetState() == wire.EnrolMoved
	switch {
	case err != nil:
		return err
	case member.GetState() == wire.EnrolRevoked:
		return wire.Refuse(wire.CodeRevoked, "%s was revoked", peer.Site)
	case !isOrWasChild || len(peer.Chain) < 2:
		return wire.Refuse(wire.CodeForbidden, "%s is not an approved child of this site", peer.Site)
	}
	if key := fingerprint(peer.Chain[1].PublicKey()); !bytes.Equal(key, member.Key) &&
		!bytes.Equal(key, member.Previous) {
		return wire.Refuse(wire.CodeForbidden, "%s comes with %w", peer, ErrOtherKey)
	}
	return nil
}

// CheckAncestor returns nil if peer is a node of a site above this one, and does not present a site key that has been
// replaced.
//
// A site's key is replaced so that a node that was removed from the site can no longer use it. The old key gets no new
// certificate after that. A key that differs from the latest known key is therefore accepted only if its certificate is
// newer.
func CheckAncestor(l *ledger.Handle, topo *topology.Document, here identity.Site, peer identity.Peer) error {
	parent, err := readParent(l)
	if err != nil {
		return err
	}
	isParent := parent.GetSite() == string(peer.Site)
	// A site other than the parent counts as above this one if the topology allows it to relay this site's data, or
	// once allowed it to.
	if !isParent && !topo.EverCarried(peer.Site, here) {
		return wire.Refuse(wire.CodeForbidden, "%s is not above %s", peer.Site, here)
	}
	// Find the latest known key of the peer's site. Both the site's Station entry in the topology document and this
	// site's record of its parent may hold one. In each, Certified is the Unix time of the key's certificate.
	newest := topo.Station(peer.Site)
	if isParent && parent.Certified >= newest.Certified {
		newest.Key = parent.SiteKey
		newest.Certified = parent.Certified
	}
	// Without a known key or a site certificate, there is nothing to compare.
	if len(newest.Key) == 0 || len(peer.Chain) < 2 {
		return nil
	}
	siteCert := peer.Chain[1]
	isOtherKey := !bytes.Equal(fingerprint(siteCert.PublicKey()), newest.Key)
	if isOtherKey && siteCert.NotBefore().Unix() <= newest.Certified {
		return wire.Refuse(wire.CodeRevoked, "%s comes with a key that %s has replaced", peer, peer.Site)
	}
	return nil
}

// RecordParentKey stores in p the site key that a node of the parent presented, if its certificate is newer than the
// recorded one.
func RecordParentKey(p *wire.Parent, node identity.Peer) {
	if len(node.Chain) < 2 || string(node.Site) != p.GetSite() {
		return
	}
	if siteCert := node.Chain[1]; siteCert.NotBefore().Unix() > p.Certified {
		p.SiteKey, p.Certified = fingerprint(siteCert.PublicKey()), siteCert.NotBefore().Unix()
	}
}

// NodeKeys returns the key fingerprints of this site's approved nodes, by node name.
func NodeKeys(l *ledger.Handle) (map[string]gmcrypto.Fingerprint, error) {
	nodes, err := readMembers(l, wire.PurposeNode)
	keys := map[string]gmcrypto.Fingerprint{}
	for _, member := range nodes {
		if member.State == wire.EnrolApproved && len(member.Key) == wire.DigestBytes {
			keys[member.Node] = gmcrypto.Fingerprint(member.Key)
		}
	}
	return keys, err
}
