package register

import (
	"context"
	"errors"
	"fmt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// isUnderOtherRoot reports whether the stored certificate of m, an enrolled member, does not chain to the current root
// certificate. That happens when this site certified a child site, and later joined a parent and adopted its root.
//
// The result is false unless m is an approved child site. It is also false for a standby member, which may connect here
// but has another site as its parent.
func (s *Server) isUnderOtherRoot(m *wire.Member) bool {
	chain, err := parseChain(m.Chain)
	if err != nil || m.Purpose != wire.PurposeSite || m.State != wire.EnrolApproved || m.Standby {
		return false
	}
	_, err = identity.NewPinned(s.cfg.Root()).Verify(chain, s.cfg.Now())
	return errors.Is(err, identity.ErrUntrusted)
}

// recertify certifies the member's stored key again, under the current root. r is the member's parsed certificate
// request, and rawRequest is its encoded form.
func (s *Server) recertify(
	ctx context.Context, m *wire.Member, r identity.Request, rawRequest []byte,
) (*wire.Member, error) {
	// If this site cannot sign for the member, certify sends the WardRequest to the parent. A WardRequest asks for a
	// certificate on behalf of another site.
	chain, err := s.certify(ctx, r, &wire.WardRequest{Request: rawRequest, Name: m.Name})
	if err != nil {
		return nil, fmt.Errorf("certifying %s: %w", m.Site, err)
	}
	// Commit the new chain to the site's replicated state, as a renewal in which the next key equals the current key.
	cmd := &wire.CommandRenew{Site: m.Site, Key: m.Key, Next: m.Key, Request: rawRequest}
	for _, c := range chain {
		cmd.Chain = append(cmd.Chain, c.Raw())
	}
	out, err := s.propose(ctx, KindRenew, cmd)
	return out.GetMember(), err
}
