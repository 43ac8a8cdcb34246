package register

import (
	"context"
	"errors"
	"fmt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// isUnderOtherRoot reports whether a child's stored certificate does not chain to the current root. That happens when
// this site joined a parent after certifying the child.
func (s *Server) isUnderOtherRoot(m *wire.Member) bool {
	chain, err := parseChain(m.Chain)
	if err != nil || m.Purpose != wire.PurposeSite || m.State != wire.EnrolApproved || m.Standby {
		return false
	}
	_, err = identity.NewPinned(s.cfg.Root()).Verify(chain, s.cfg.Now())
	return errors.Is(err, identity.ErrUntrusted)
}

// recertify certifies the member's stored key again, under the current root.
func (s *Server) recertify(
	ctx context.Context, m *wire.Member, r identity.Request, rawRequest []byte,
) (*wire.Member, error) {
	chain, err := s.certify(ctx, r, &wire.WardRequest{Request: rawRequest, Name: m.Name})
	if err != nil {
		return nil, fmt.Errorf("certifying %s: %w", m.Site, err)
	}
	cmd := &wire.CommandRenew{Site: m.Site, Key: m.Key, Next: m.Key, Request: rawRequest}
	for _, c := range chain {
		cmd.Chain = append(cmd.Chain, c.Raw())
	}
	out, err := s.propose(ctx, KindRenew, cmd)
	return out.GetMember(), err
}
