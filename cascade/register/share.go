package register

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Shared holds the keys that the nodes of this site share, as recorded in this node's replica of the ledger.
//
// The site key is the key pair of the site's certificate authority. Its private half and the site's data encryption
// keys are the site's secrets. The ledger holds one copy of the secrets for each node, wrapped (encrypted) for it.
type Shared struct {
	Number  uint64 // number of the last change; 0 while the first node's initial keys are in use
	SiteKey *gmcrypto.PublicKey
	Chain   []*identity.Certificate // chain of the site key; empty until the parent has certified it
	Wrapped map[string][]byte       // secrets by node name, encrypted to that node's key
	Drawn   time.Time               // when keys were last generated

	Left    bool     // a node has left the site: it was revoked after Drawn, so new keys are needed
	Missing []string // approved nodes that have no entry in Wrapped

	nodes         map[string]*gmcrypto.PublicKey
	lastRevokedAt time.Time
}

// HasNode reports whether node is currently an approved node of this site.
func (s *Shared) HasNode(node string) bool { return s.nodes[node] != nil }

// Changed returns a channel that is closed when membership or the shared keys change.
func (s *Server) Changed() <-chan struct{} { return s.cfg.Ledger.WatchTopic(TopicTrust) }

// ChildConnectedAfter reports whether an online child site connected after the given time. Callers use this to check
// the local clock: the child's certificate was valid when it connected, so the two sites' clocks agree to within
// months.
func (s *Server) ChildConnectedAfter(after time.Time) bool {
	children, _ := readMembers(s.cfg.Ledger, wire.PurposeSite) // empty if the ledger cannot be read
	return slices.ContainsFunc(children, func(m *wire.Member) bool {
		return m.GetLink().GetOnline() && m.Link.Since > after.UnixNano()
	})
}

// Shared reads the shared keys from this replica.
func (s *Server) Shared() (*Shared, error) {
	k, err := readKeys(s.cfg.Ledger)
	if err != nil {
		return nil, err
	}
	nodes, err := readMembers(s.cfg.Ledger, wire.PurposeNode)
	if err != nil {
		return nil, err
	}
	out := &Shared{
		Number:  k.GetNumber(),
		Wrapped: map[string][]byte{},
		Drawn:   time.Unix(0, k.GetDrawn()),
		nodes:   map[string]*gmcrypto.PublicKey{},
	}
	out.Chain, err = parseChain(k.GetChain())
	if err != nil {
		return nil, err
	}
	// wrappedFor maps a node's name to the fingerprint of the key that its secrets were encrypted to.
	wrappedFor := map[string]string{}
	for _, w := range k.GetWrapped() {
		out.Wrapped[w.Node] = w.Secrets
		wrappedFor[w.Node] = string(w.Key)
	}
	for _, m := range nodes {
		// DecidedAt is when the node was approved or revoked.
		switch decided := time.Unix(0, m.DecidedAt); m.State {
		case wire.EnrolRevoked:
			out.Left = out.Left || decided.After(out.Drawn)
			if decided.After(out.lastRevokedAt) {
				out.lastRevokedAt = decided
			}
		case wire.EnrolApproved:
			r, err := identity.ParseRequest(m.Request)
			if err != nil {
				return nil, fmt.Errorf("the request on record of node %s: %w", m.Node, err)
			}
			out.nodes[m.Node] = r.Key
			// m.Key is the fingerprint of the node's enrolled key. A copy that was wrapped for another key is useless.
			if wrappedFor[m.Node] != string(m.Key) {
				delete(out.Wrapped, m.Node)
				out.Missing = append(out.Missing, m.Node)
			}
		}
	}
	return out, nil
}

// Share commits sh as the next version of the shared keys. It calls encrypt with each approved node's public key, to
// get the secrets encrypted for that node. An error with CodeConflict means that a concurrent change was committed
// first.
func (s *Server) Share(ctx context.Context, sh *Shared, encrypt func(node *gmcrypto.PublicKey) ([]byte, error)) error {
	if sh.lastRevokedAt.After(sh.Drawn) && sh.Left {
		// The revocation was dated by a clock that is ahead. Move Drawn up to that time, or Left would stay true
		// although new keys have been generated.
		sh.Drawn = sh.lastRevokedAt
	}
	k := &wire.SiteKeys{Number: sh.Number + 1, SiteKey: fingerprint(sh.SiteKey), Drawn: sh.Drawn.UnixNano()}
	for _, c := range sh.Chain {
		k.Chain = append(k.Chain, c.Raw())
	}
	for name, key := range sh.nodes {
		secrets, err := encrypt(key)
		if err != nil {
			return fmt.Errorf("wrapping the site's keys for %s: %w", name, err)
		}
		k.Wrapped = append(k.Wrapped, &wire.WrappedKeys{Node: name, Key: fingerprint(key), Secrets: secrets})
	}
	_, err := s.propose(ctx, KindKeys, k)
	return err
}
