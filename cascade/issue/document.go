package issue

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Label is the domain-separation label of document signatures (see gmcrypto.Label).
const Label gmcrypto.Label = "fengsui document v1"

// Key identifies a document across all its versions. A document is a signed policy, such as a rule set, that a site
// (the issuer) sends to the sites below it.
type Key struct {
	Issuer identity.Site
	Kind   string // "ruleset", "indicators", "blocklist" …
	Name   string
}

// String returns the document's name as used in logs and errors.
func (k Key) String() string { return fmt.Sprintf("%s/%s/%s", k.Issuer, k.Kind, k.Name) }

// KeyOf returns the key of the document that d refers to.
func KeyOf(d interface {
	GetIssuer() string
	GetKind() string
	GetName() string
},
) Key {
	return Key{identity.Site(d.GetIssuer()), d.GetKind(), d.GetName()}
}

// Digest returns the hash that the issuer signs. It is SM3 over the document's key, version, targets and creation time,
// and the size and digest of its body. If the document has terms (conditions on where and when it is in force), they
// are covered too.
//
// Variable-length fields are length-prefixed, so no two documents have the same encoding.
func Digest(d *wire.Document) [32]byte {
	appendString := func(b []byte, s string) []byte {
		return append(binary.BigEndian.AppendUint32(b, uint32(len(s))), s...)
	}
	b := appendString(nil, d.GetIssuer())
	b = appendString(b, d.GetKind())
	b = appendString(b, d.GetName())
	b = binary.BigEndian.AppendUint64(b, d.GetVersion())
	b = binary.BigEndian.AppendUint32(b, uint32(len(d.GetTargets())))
	for _, t := range d.GetTargets() {
		b = appendString(b, t)
	}
	b = binary.BigEndian.AppendUint64(b, uint64(d.GetCreated()))
	b = binary.BigEndian.AppendUint64(b, d.GetBodySize())
	b = appendString(b, string(d.GetBodyDigest()))
	// Because the terms are signed, a site that does not support them computes a different digest and rejects the
	// document.
	if len(d.GetTerms()) > 0 { // omitted if empty
		b = appendString(b, string(d.GetTerms()))
	}
	return gmcrypto.SM3(b)
}

// Verifier checks a chain of certificates, leaf first, against this site's trust anchors.
type Verifier interface {
	Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error)
}

// SignedBy verifies the document's certificate chain and returns the claimed signer. It does not check the signature
// itself.
func SignedBy(d *wire.Document, trust Verifier, now time.Time) (identity.Peer, error) {
	chain := make([]*identity.Certificate, 0, len(d.GetChain()))
	for i, der := range d.GetChain() {
		c, err := identity.ParseDER(der)
		if err != nil {
			return identity.Peer{}, wire.Refuse(wire.CodeSignature, "chain[%d]: %w", i, err)
		}
		chain = append(chain, c)
	}
	peer, err := trust.Verify(chain, now)
	if err != nil {
		return peer, wire.Refuse(wire.CodeSignature, "chain: %w", err)
	}
	return peer, nil
}

// verifyHeader authenticates a document received from the parent, by its own signature or by that of its endorser.
func verifyHeader(d *wire.Document, site identity.Site, tree *topology.Lineage, trust Verifier, now time.Time) error {
	err := verifySigner(d, site, tree, trust, now)
	if err != nil && endorses(d.GetEndorser(), d) {
		return verifySigner(d.GetEndorser(), site, tree, trust, now)
	}
	return err
}

// verifySigner checks that the chain reaches a trusted root, that its leaf is the issuer's authority certificate, that
// the issuer is above this site, and that the signature is valid.
func verifySigner(d *wire.Document, site identity.Site, tree *topology.Lineage, trust Verifier, now time.Time) error {
	peer, err := SignedBy(d, trust, now)
	if err != nil {
		return err
	}
	issuer := identity.Site(d.GetIssuer())
	if peer.Role != identity.RoleSite || peer.Site != issuer {
		return wire.Refuse(wire.CodeIssuer, "signed by %s (%s), not by the authority of %s", peer.Site, peer.Role,
			issuer)
	}
	if !tree.Above(issuer, site) {
		return wire.Refuse(wire.CodeIssuer, "issued by %s, which is not above %s", issuer, site)
	}
	digest := Digest(d)
	if err := peer.Key.Verify(Label, digest[:], d.GetSignature()); err != nil {
		return wire.Refuse(wire.CodeSignature, "signature of %s: %w", issuer, err)
	}
	return nil
}

// verifyWithBody calls verifyHeader and also checks body against the signed size and digest.
func verifyWithBody(
	d *wire.Document,
	body []byte,
	site identity.Site,
	tree *topology.Lineage,
	trust Verifier,
	now time.Time,
) error {
	if err := verifyHeader(d, site, tree, trust, now); err != nil {
		return err
	}
	return verifyBody(d, body)
}

func verifyBody(d *wire.Document, body []byte) error {
	if sum := gmcrypto.SM3(body); uint64(len(body)) != d.GetBodySize() || !slices.Equal(sum[:], d.GetBodyDigest()) {
		return wire.Refuse(wire.CodeDigest, "the body is not the one that was signed")
	}
	return nil
}

// Sealer encrypts and decrypts stored data. *gmcrypto.Sealer implements it.
type Sealer interface {
	Seal(dst, plaintext, aad []byte) []byte
	Open(dst, sealed, aad []byte) ([]byte, error)
}

// pieceAAD returns the additional authenticated data for one encrypted piece of a document's body. It binds the piece
// to the body and to its position there.
func pieceAAD(bodyID []byte, index uint32) []byte {
	return binary.BigEndian.AppendUint32(append([]byte("issue body "), bodyID...), index)
}

// reasonAAD returns the additional authenticated data for the encrypted Reason of a state. It binds the text to its
// document, site and node.
func reasonAAD(s *wire.DocumentState) []byte {
	return fmt.Appendf(nil, "issue reason %s %s %s %s %s", s.GetIssuer(), s.GetKind(), s.GetName(), s.GetSite(),
		s.GetNode())
}

// sealState returns the stored form of a document's state at one site or node. The state's Reason, the text that
// explains it, is encrypted in that form.
func sealState(s Sealer, state *wire.DocumentState) *wire.StoredState {
	stored := proto.CloneOf(state)
	stored.Reason = ""
	out := &wire.StoredState{State: stored}
	if state.GetReason() != "" {
		out.Reason = s.Seal(nil, []byte(state.GetReason()), reasonAAD(stored))
	}
	return out
}

// openState reverses sealState.
func openState(s Sealer, stored *wire.StoredState) (*wire.DocumentState, error) {
	out := proto.CloneOf(stored.GetState())
	if len(stored.GetReason()) == 0 {
		return out, nil
	}
	reason, err := s.Open(nil, stored.GetReason(), reasonAAD(out))
	if err != nil {
		return nil, fmt.Errorf("decrypting the reason of %s at %s/%s: %w", KeyOf(out), out.GetSite(), out.GetNode(),
			err)
	}
	out.Reason = string(reason)
	return out, nil
}

// errNotNewer means a commit did not happen because the ledger holds that version or a newer one.
var errNotNewer = errors.New("not newer than the stored version")
