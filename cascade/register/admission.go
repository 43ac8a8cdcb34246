package register

import (
	"bytes"
	"context"
	"fmt"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

func fingerprint(k *gmcrypto.PublicKey) []byte {
	f := k.Fingerprint()
	return f[:]
}

// buildClaim turns an enrolment request into a claim. A claim is the command, committed to the site's replicated
// ledger, with which an applicant redeems its invite. buildClaim checks that the channel (the applicant's connection)
// has authenticated a key, and that the applicant can be a child site or a node of this site.
func (s *Server) buildClaim(peer identity.Peer, req *wire.EnrolRequest) (*wire.CommandClaim, identity.Request, error) {
	var certRequest identity.Request
	if _, err := wire.CheckVersion(req.GetVersion()); err != nil {
		return nil, certRequest, err
	}
	certRequest, err := identity.ParseRequest(req.GetRequest())
	if err != nil {
		return nil, certRequest, wire.Refuse(wire.CodeMalformed, "enrol.request: %w", err)
	}
	topo := s.cfg.Tree.Document()
	switch {
	case peer.Key == nil:
		return nil, certRequest, wire.Refuse(wire.CodeForbidden, "the channel proved no key")
	// The applicant retries after CodeBusy.
	case req.Purpose == wire.PurposeSite && s.awaitsReleaseByParent(topo, certRequest.Site):
		return nil, certRequest, wire.Refuse(wire.CodeBusy,
			"%s is still on record below %s: have it revoked there, or move it (fengsui topology move)",
			certRequest.Site, topo.Place(certRequest.Site).Parent)
	// A site's request must name no node, and the topology must allow this site to be the applicant's parent.
	case req.Purpose == wire.PurposeSite &&
		(certRequest.Node != "" || topo.RoleOf(s.cfg.Site, certRequest.Site) != topology.Parent):
		return nil, certRequest, wire.Refuse(wire.CodeOutOfScope, "%s/%s cannot be a child site of %s",
			certRequest.Site, certRequest.Node,
			s.cfg.Site)
	case req.Purpose == wire.PurposeNode && (certRequest.Node == "" || certRequest.Site != s.cfg.Site):
		return nil, certRequest, wire.Refuse(wire.CodeOutOfScope, "%s/%s cannot be a node of %s", certRequest.Site,
			certRequest.Node, s.cfg.Site)
	}
	return &wire.CommandClaim{
		Request:    req,
		Key:        fingerprint(certRequest.Key),
		ChannelKey: fingerprint(peer.Key),
		Site:       string(certRequest.Site),
		Node:       certRequest.Node,
	}, certRequest, nil
}

// enrol answers an enrolment request with its current state, and again when it is decided. It calls onVerified once the
// applicant has proved that it holds an invite.
func (s *Server) enrol(
	ctx context.Context, c *wire.Conn, peer identity.Peer, req *wire.EnrolRequest, onVerified func(),
) error {
	cmd, certRequest, err := s.buildClaim(peer, req)
	if err != nil {
		return err
	}
	// Check the claim against the local replica first, so that an invalid invite costs no commit.
	precheck, err := precheckClaim(s.cfg.Ledger, s.cfg.Now(), cmd)
	if err != nil {
		return err
	}
	if !isAccepted(precheck.Code) {
		return &wire.Error{Code: precheck.Code, Text: precheck.Text}
	}
	select {
	case s.enrolSlots <- struct{}{}:
		defer func() { <-s.enrolSlots }()
	default:
		return wire.Refuse(wire.CodeBusy, "too many enrolments under way: try again in a minute")
	}
	onVerified()
	if err := s.checkApplicantRelease(req, certRequest); err != nil {
		return err
	}
	claimed, err := s.propose(ctx, KindClaim, cmd)
	if err != nil {
		return err
	}
	s.stats.enrolments.Add(1)
	// A Member is the stored entry of an enrolled or applying site or node.
	member := claimed.Member
	// A child that was certified before this site joined a parent needs a certificate under the current root.
	if s.isUnderOtherRoot(member) {
		member, err = s.recertify(ctx, member, certRequest, req.GetRequest())
		if err != nil {
			return err
		}
		return s.reply(c, member, certRequest.Key)
	}
	// CodeOK for a pending member means that the invite grants approval without an operator. The two strings are
	// recorded as the approver and the reason.
	if member.State == wire.EnrolPending && claimed.Code == wire.CodeOK {
		member, err = s.approve(ctx, member, "invite", "approved with the invite", req.GetInviteId())
		if err != nil {
			return err
		}
	}
	return s.awaitDecision(ctx, c, member, certRequest.Key)
}

// awaitDecision sends the enrolment state to the applicant each time it changes, until the request is decided or the
// applicant disconnects.
func (s *Server) awaitDecision(ctx context.Context, c *wire.Conn, member *wire.Member, key *gmcrypto.PublicKey) error {
	ctx, cancel := context.WithCancel(ctx)
	disconnected := make(chan struct{})
	go func() { // the deferred function waits for it
		defer close(disconnected)
		// The applicant sends nothing more, so this read returns when it disconnects.
		var more wire.RegisterUp
		_ = c.Read(&more)
		cancel()
	}()
	defer func() {
		cancel()
		c.Interrupt()
		<-disconnected
	}()
	// Zero is not a valid state, so the first pass always sends a reply.
	sentState := wire.EnrolState(0)
	for {
		changed := s.cfg.Ledger.Watch()
		current, err := readMember(s.cfg.Ledger, member.Purpose, identity.Site(member.Site), member.Node)
		if err != nil {
			return err
		}
		// Ignore a stored member that is older than member, because this node's replica may not have applied the claim
		// yet.
		if current != nil && lastChangedAt(current) >= lastChangedAt(member) {
			if !bytes.Equal(current.Key, member.Key) {
				return wire.Refuse(wire.CodeNameTaken, "another key has meanwhile asked for %s %s", member.Site,
					member.Node)
			}
			member = current
		}
		if member.State != sentState {
			sentState = member.State
			if err := s.reply(c, member, key); err != nil {
				return err
			}
			if decided := sentState != wire.EnrolPending; decided {
				return nil
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// lastChangedAt returns the time of the member's latest request or decision.
func lastChangedAt(member *wire.Member) int64 { return max(member.GetAskedAt(), member.GetDecidedAt()) }

// reply sends the state of an enrolment. For an approved one it includes the certificate chain and, for a node, the
// site's secrets.
func (s *Server) reply(c *wire.Conn, member *wire.Member, key *gmcrypto.PublicKey) error {
	r := &wire.EnrolReply{State: member.State, Site: string(s.cfg.Site), Text: member.Reason}
	for _, n := range s.cfg.Nodes() {
		if len(r.Addresses) < wire.AddressesMax {
			r.Addresses = append(r.Addresses, n.Address)
		}
	}
	switch member.State {
	case wire.EnrolApproved:
		r.Code = wire.CodeOK
		r.Chain = member.Chain
		if member.Purpose == wire.PurposeNode {
			var err error
			r.Secrets, err = s.cfg.Secrets.Secrets(key)
			if err != nil {
				return fmt.Errorf("sealing the site's secrets: %w", err)
			}
		}
	case wire.EnrolPending:
		r.Code = wire.CodePending
		r.Text = "waits for approval at " + string(s.cfg.Site)
	case wire.EnrolRejected:
		r.Code = wire.CodeRejected
	default:
		r.Code = wire.CodeRevoked
	}
	return c.Write(&wire.RegisterDown{Body: &wire.RegisterDown_Enrol{Enrol: r}})
}
