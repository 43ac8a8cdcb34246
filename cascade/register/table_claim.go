package register

import (
	"bytes"
	"crypto/hmac"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
)

// evaluateClaim decides the outcome of a claim (an enrolment request) without changing anything. A replica calls it
// before proposing the claim, so that a request without a valid invite costs no Raft commit. Apply calls it again. The
// returned invite is nil unless the request is new and must be stored.
//
// A Member is the stored record of a node or child site that has asked to enrol. Its field Request is its certificate
// request, and its Purpose distinguishes a node from a child site. cmd.Key is the fingerprint of the key in that
// request. cmd.ChannelKey is the fingerprint of the key with which the peer authenticated its connection.
//
// A repeated request with the same key gets the same answer, even if the invite has since expired. The exception is a
// withdrawn invite, which no longer approves a pending request.
func evaluateClaim(
	b *bbolt.Bucket, at time.Time, cmd *wire.CommandClaim,
) (out *wire.Outcome, invite *wire.Invite, err error) {
	req := cmd.GetRequest()
	invite = &wire.Invite{}
	found, err := get(b, inviteKey(req.GetInviteId()), invite)
	if err != nil {
		return nil, nil, err
	}
	if !found {
		return refusal(wire.CodeInviteUnknown, "no such invite here"), nil, nil
	}
	// The peer proves that it knows the invite's secret with an HMAC over the request and the key of its secure
	// channel. The HMAC's key is invite.Verifier, the hash of the secret. A peer that fails this check learns nothing
	// else about the invite.
	if want := proof(invite.Verifier, req, cmd.ChannelKey); !hmac.Equal(want[:], req.Proof) {
		return refusal(wire.CodeProof, "the token's secret was not proved"), nil, nil
	}
	nodeAllowed := invite.Node == "" || invite.Node == cmd.Node
	if invite.Purpose != req.Purpose || invite.Site != cmd.Site || !nodeAllowed {
		return refusal(wire.CodeForbidden, "the invite is for %s %s", invite.Site, invite.Node), nil, nil
	}
	member := &wire.Member{}
	known, err := get(b, memberKey(req.Purpose, cmd.Site, cmd.Node), member)
	if err != nil {
		return nil, nil, err
	}
	// CodeOK tells the caller that the invite grants approval without an operator.
	code := wire.CodePending
	if invite.Approved && !invite.Withdrawn {
		code = wire.CodeOK
	}
	sameKey := known && bytes.Equal(member.Key, cmd.Key)
	askedWithThisInvite := member.State != wire.EnrolRevoked && bytes.Equal(member.InviteId, invite.Id)
	isRepeat := sameKey && (member.State == wire.EnrolApproved || askedWithThisInvite)
	if isRepeat {
		return &wire.Outcome{Code: code, Member: member}, nil, nil
	}
	switch {
	case sameKey && member.State == wire.EnrolRevoked:
		return refusal(wire.CodeRevoked, "this key was revoked: enrol with a new one"), nil, nil
	case len(invite.UsedBy) > 0 && !bytes.Equal(invite.UsedBy, cmd.Key):
		return refusal(wire.CodeInviteUsed, "the invite was used by another key: ask for a new one"), nil, nil
	case invite.Withdrawn:
		return refusal(wire.CodeInviteExpired, "the invite was withdrawn: ask for a new one"), nil, nil
	case at.UnixNano() >= invite.Expires:
		return refusal(wire.CodeInviteExpired, "the invite expired at %s: ask for a new one",
			time.Unix(0, invite.Expires).UTC().Format(time.RFC3339)), nil, nil
	case known && member.State == wire.EnrolApproved:
		return refusal(wire.CodeNameTaken, "%s %s is enrolled with another key: revoke that first", cmd.Site,
			cmd.Node), nil, nil
	}
	return &wire.Outcome{Code: code, Member: &wire.Member{
		Purpose: req.Purpose, Site: cmd.Site, Node: cmd.Node, Name: req.Name, Key: cmd.Key, Request: req.Request,
		InviteId: invite.Id, State: wire.EnrolPending, Addresses: req.Addresses, AskedAt: at.UnixNano(),
	}}, invite, nil
}

func checkClaim(cmd *wire.CommandClaim) error {
	if err := cmd.GetRequest().Check(); err != nil {
		return fmt.Errorf("claim: %w", err)
	}
	if len(cmd.GetKey()) != wire.DigestBytes || len(cmd.GetChannelKey()) != wire.DigestBytes {
		return fmt.Errorf("claim: keys of %d and %d bytes", len(cmd.GetKey()), len(cmd.GetChannelKey()))
	}
	return checkSite(cmd.Site)
}

func applyClaim(b *bbolt.Bucket, at time.Time, cmd *wire.CommandClaim) (*wire.Outcome, error) {
	if err := checkClaim(cmd); err != nil {
		return nil, err
	}
	out, invite, err := evaluateClaim(b, at, cmd)
	if err != nil || invite == nil {
		return out, err
	}
	invite.UsedBy = cmd.Key
	invite.UsedAt = at.UnixNano()
	if err := put(b, inviteKey(invite.Id), invite); err != nil {
		return nil, err
	}
	return out, put(b, memberKey(out.Member.Purpose, cmd.Site, cmd.Node), out.Member)
}

// applyStart records that a node has started. cmd.Count is the node's own count of its starts, and cmd.Instance
// identifies the process. If another process has already reported that count, two copies of one disk are running, and
// the second is refused. The site's first node never enrols, so its first start registers it.
func applyStart(b *bbolt.Bucket, at time.Time, cmd *wire.CommandStart) (*wire.Outcome, error) {
	if err := checkSite(cmd.GetSite()); err != nil {
		return nil, err
	}
	if cmd.Node == "" || len(cmd.Key) != wire.DigestBytes || len(cmd.Instance) != wire.IDBytes || cmd.Count == 0 ||
		len(cmd.Request) > wire.CertBytesMax {
		return nil, errors.New("start: node, key, instance or count missing")
	}
	key := memberKey(wire.PurposeNode, cmd.Site, cmd.Node)
	member := &wire.Member{}
	known, err := get(b, key, member)
	switch {
	case err != nil:
		return nil, err
	case !known && cmd.First:
		member = &wire.Member{
			Purpose:   wire.PurposeNode,
			Site:      cmd.Site,
			Node:      cmd.Node,
			Name:      cmd.Node,
			Key:       cmd.Key,
			State:     wire.EnrolApproved,
			Request:   cmd.Request,
			AskedAt:   at.UnixNano(),
			DecidedAt: at.UnixNano(),
			Reason:    "the site's first node",
		}
	case !known:
		return refusal(wire.CodeForbidden, "%s is not enrolled at %s", cmd.Node, cmd.Site), nil
	case member.State != wire.EnrolApproved || !bytes.Equal(member.Key, cmd.Key):
		return refusal(wire.CodeRevoked, "%s is %s, or enrolled with another key", memberName(cmd.Site, cmd.Node),
			stateName(member.State)), nil
	// The same process has proposed its start again.
	case bytes.Equal(member.Instance, cmd.Instance):
		return &wire.Outcome{Code: wire.CodeOK, Member: member}, nil
	case cmd.Count <= member.Starts:
		return refusal(wire.CodeConflict, "%s has started %d times, this copy of it counts %d",
			memberName(cmd.Site, cmd.Node), member.Starts, cmd.Count), nil
	}
	member.Starts = cmd.Count
	member.Instance = cmd.Instance
	return &wire.Outcome{Code: wire.CodeOK, Member: member}, put(b, key, member)
}
