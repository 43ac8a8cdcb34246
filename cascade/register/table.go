package register

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// Command kinds of the table. The numbers are stored on disk, so they must not change. The comment beside each kind
// names the protobuf message in the command's body (see wire/state.proto). The result of a command is an encoded
// wire.Outcome.
const (
	KindInvite   uint16 = 100 // wire.Invite
	KindClaim    uint16 = 101 // wire.CommandClaim: an enrolment request
	KindDecide   uint16 = 102 // wire.CommandDecide: approves, rejects or revokes a member
	KindLink     uint16 = 103 // wire.CommandLink: a child's heartbeat session began or ended
	KindSummary  uint16 = 104 // wire.Summary of a child
	KindParent   uint16 = 105 // wire.Parent
	KindWithdraw uint16 = 106 // wire.CommandWithdraw: cancels an invite
	KindStart    uint16 = 107 // wire.CommandStart: a node has started
	KindKeys     uint16 = 108 // wire.SiteKeys: the keys that the site's nodes share
	KindRenew    uint16 = 109 // wire.CommandRenew: a child's key is certified again
	KindTopology uint16 = 110 // wire.CommandChart: the topology document
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 {
	return []uint16{
		KindInvite, KindClaim, KindDecide, KindLink, KindSummary,
		KindParent, KindWithdraw, KindStart, KindKeys, KindRenew, KindTopology,
	}
}

const commandVersion = 1

// TopicTrust is the ledger topic that signals changes to membership and keys. Code that authorizes peers or manages
// members and keys watches this topic. Link states and summaries change constantly, so they do not trigger it.
const TopicTrust = "trust"

// Table is the part of the site's replicated state that holds invites, members, summaries and the site's parent. A
// member is a child site or a node of this site; its purpose (wire.Purpose) says which. A child's link is the state of
// its heartbeat session with this site. A summary is a child's report on the sites in its subtree.
//
// The table's keys and their values are:
//
//	'i' invite id              wire.Invite
//	'm' purpose site 0 node    wire.Member, including its link
//	's' site                   wire.Summary
//	'p'                        wire.Parent
//	'k'                        wire.SiteKeys
//	'c'                        wire.CommandChart, the topology document
type Table struct {
	// topologyCache holds the parsed topology document, which records where the tree of sites differs from the tree
	// that the site codes imply. It is cached because every summary is checked against the document, and the document
	// grows with the number of sites.
	topologyCache atomic.Pointer[parsedTopology]
}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply applies one command and returns its encoded wire.Outcome. A body that does not decode or is malformed causes an
// error. A refusal, such as for an expired invite, is not an error: callers find it in the Outcome's code.
func (t *Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Version > commandVersion {
		return nil, fmt.Errorf("register command %d has version %d, known up to %d: upgrade this node", c.Kind,
			c.Version, commandVersion)
	}
	switch c.Kind {
	case KindClaim, KindDecide, KindParent, KindStart, KindKeys, KindRenew, KindTopology:
		tx.Wake(TopicTrust)
	}
	switch c.Kind {
	case KindInvite:
		return applyCommand(tx, c, &wire.Invite{}, applyInvite)
	case KindClaim:
		return applyCommand(tx, c, &wire.CommandClaim{}, applyClaim)
	case KindDecide:
		return applyCommand(tx, c, &wire.CommandDecide{}, applyDecide)
	case KindLink:
		return applyCommand(tx, c, &wire.CommandLink{}, applyLink)
	case KindSummary:
		return applyCommand(tx, c, &wire.Summary{}, t.applySummary)
	case KindParent:
		return applyCommand(tx, c, &wire.Parent{}, applyParent)
	case KindWithdraw:
		return applyCommand(tx, c, &wire.CommandWithdraw{}, applyWithdraw)
	case KindStart:
		return applyCommand(tx, c, &wire.CommandStart{}, applyStart)
	case KindKeys:
		return applyCommand(tx, c, &wire.SiteKeys{}, applyKeys)
	case KindRenew:
		return applyCommand(tx, c, &wire.CommandRenew{}, applyRenew)
	case KindTopology:
		return applyCommand(tx, c, &wire.CommandChart{}, applyTopology)
	}
	return nil, fmt.Errorf("command kind %d does not belong to register", c.Kind)
}

// applyCommand decodes the command's body into m, passes m to apply, and encodes the outcome. If m names a site,
// applyCommand also notifies the watchers of the ledger topic that is named after that site.
func applyCommand[M proto.Message](
	tx *ledger.Tx,
	c *ledger.Command,
	m M,
	apply func(*bbolt.Bucket, time.Time, M) (*wire.Outcome, error),
) ([]byte, error) {
	if err := proto.Unmarshal(c.Body, m); err != nil {
		return nil, fmt.Errorf("register command: %w", err)
	}
	if withSite, ok := any(m).(interface{ GetSite() string }); ok {
		tx.Wake(withSite.GetSite())
	}
	out, err := apply(tx.Bucket(), c.At, m)
	if err != nil {
		return nil, err
	}
	return encode(out)
}

// encode is deterministic: replicas and replays must write the same bytes.
func encode(m proto.Message) ([]byte, error) {
	v, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encoding: %w", err)
	}
	return v, nil
}

func put(b *bbolt.Bucket, key []byte, m proto.Message) error {
	v, err := encode(m)
	if err != nil {
		return err
	}
	if err := b.Put(key, v); err != nil {
		return fmt.Errorf("writing %c: %w", key[0], err)
	}
	return nil
}

// get decodes the value of key into m and reports whether the key exists.
func get(b *bbolt.Bucket, key []byte, m proto.Message) (bool, error) {
	v := b.Get(key)
	if v == nil {
		return false, nil
	}
	if err := proto.Unmarshal(v, m); err != nil {
		return false, fmt.Errorf("reading %c: %w", key[0], err)
	}
	return true, nil
}

const (
	prefixInvite  = 'i'
	prefixMember  = 'm'
	prefixSummary = 's'
)

var (
	keyParent   = []byte{'p'}
	keyKeys     = []byte{'k'}
	keyTopology = []byte{'c'}
)

func inviteKey(id []byte) []byte { return append([]byte{prefixInvite}, id...) }

func memberKey(purpose wire.Purpose, site, node string) []byte {
	k := append([]byte{prefixMember, byte(purpose)}, site...)
	return append(append(k, 0), node...)
}

func summaryKey(site string) []byte { return append([]byte{prefixSummary}, site...) }

func refusal(code wire.Code, format string, args ...any) *wire.Outcome {
	return &wire.Outcome{Code: code, Text: wire.Clip(fmt.Sprintf(format, args...))}
}

func checkSite(s string) error {
	if _, err := identity.ParseSite(s); err != nil {
		return fmt.Errorf("register command: %w", err)
	}
	return nil
}

// applyInvite stores a new invite, a one-time secret with which a site or node asks to enrol. The secret itself is not
// stored; Verifier is its SM3 hash.
func applyInvite(b *bbolt.Bucket, at time.Time, invite *wire.Invite) (*wire.Outcome, error) {
	if len(invite.GetId()) != wire.IDBytes || len(invite.GetVerifier()) != wire.DigestBytes ||
		invite.GetPurpose() == 0 {
		return nil, fmt.Errorf("invite: id of %d bytes, verifier of %d bytes, purpose %d", len(invite.GetId()),
			len(invite.GetVerifier()), invite.GetPurpose())
	}
	if err := checkSite(invite.Site); err != nil {
		return nil, err
	}
	if b.Get(inviteKey(invite.Id)) != nil {
		return &wire.Outcome{Code: wire.CodeOK}, nil // the same command was submitted twice
	}
	now := at.UnixNano()
	if invite.Expires <= now {
		return refusal(wire.CodeInviteExpired, "the invite would have expired already"), nil
	}
	if denied, err := evictInviteIfFull(b, now); err != nil || denied != nil {
		return denied, err
	}
	invite.Created = now
	invite.UsedBy = nil
	invite.UsedAt = 0
	invite.Withdrawn = false
	return &wire.Outcome{Code: wire.CodeOK}, put(b, inviteKey(invite.Id), invite)
}

// evictInviteIfFull deletes the oldest unusable invite if the table holds wire.InvitesMax invites. It returns a refusal
// if all of them are still usable.
func evictInviteIfFull(b *bbolt.Bucket, now int64) (*wire.Outcome, error) {
	count, c := 0, b.Cursor()
	for k, _ := c.Seek([]byte{prefixInvite}); len(k) > 0 && k[0] == prefixInvite; k, _ = c.Next() {
		count++
	}
	if count < wire.InvitesMax {
		return nil, nil
	}
	var oldest *wire.Invite
	for k, v := c.Seek([]byte{prefixInvite}); len(k) > 0 && k[0] == prefixInvite; k, v = c.Next() {
		invite := &wire.Invite{}
		if err := proto.Unmarshal(v, invite); err != nil {
			return nil, fmt.Errorf("reading invite: %w", err)
		}
		unusable := invite.Withdrawn || invite.Expires <= now || len(invite.UsedBy) > 0
		isOlder := oldest == nil || invite.Created < oldest.Created
		if unusable && isOlder {
			oldest = invite
		}
	}
	if oldest == nil {
		return refusal(wire.CodeBusy, "%d invites are open: withdraw some", count), nil
	}
	if err := b.Delete(inviteKey(oldest.Id)); err != nil {
		return nil, fmt.Errorf("dropping an old invite: %w", err)
	}
	return nil, nil
}

func applyWithdraw(b *bbolt.Bucket, _ time.Time, cmd *wire.CommandWithdraw) (*wire.Outcome, error) {
	invite := &wire.Invite{}
	found, err := get(b, inviteKey(cmd.GetId()), invite)
	if err != nil {
		return nil, err
	}
	if !found {
		return refusal(wire.CodeNotFound, "no such invite"), nil
	}
	invite.Withdrawn = true
	return &wire.Outcome{Code: wire.CodeOK}, put(b, inviteKey(invite.Id), invite)
}

// applyDecide changes a member from pending to approved or rejected, from rejected to approved, or from approved to
// revoked. Repeating a decision succeeds. Any other change is refused as a conflict, such as a rejection that arrives
// after an approval.
func applyDecide(b *bbolt.Bucket, at time.Time, cmd *wire.CommandDecide) (*wire.Outcome, error) {
	key := memberKey(cmd.GetPurpose(), cmd.GetSite(), cmd.GetNode())
	member := &wire.Member{}
	found, err := get(b, key, member)
	switch {
	case err != nil:
		return nil, err
	case !found:
		return refusal(wire.CodeNotFound, "%s has not asked to enrol", memberName(cmd.Site, cmd.Node)), nil
	case !bytes.Equal(member.Key, cmd.Key):
		return refusal(wire.CodeConflict, "%s %s has meanwhile asked with another key: look again", cmd.Site,
			cmd.Node), nil
	// The member is already approved, but has since changed its key. member.Changed is the time of that change, or 0 if
	// there is none. Approving the member again records that an operator has reviewed the change.
	case member.State == cmd.State && cmd.State == wire.EnrolApproved && member.Changed != 0:
		// While Changed is set, another key change within minKeyChangeInterval is refused. Clearing it therefore also
		// lets the member change its key again.
		member.Changed, member.Reason = 0, wire.Clip(cmd.Reason)
		return &wire.Outcome{Code: wire.CodeOK, Member: member}, put(b, key, member)
	case member.State == cmd.State:
		return &wire.Outcome{Code: wire.CodeOK, Member: member}, nil
	}
	if len(cmd.Invite) > 0 { // automatic approval by a pre-approved invite, which must not have been withdrawn
		invite := &wire.Invite{}
		found, err = get(b, inviteKey(cmd.Invite), invite)
		if err != nil {
			return nil, err
		}
		if !found || invite.Withdrawn || !invite.Approved {
			return refusal(wire.CodeInviteExpired, "the invite was withdrawn: ask for a new one"), nil
		}
	}
	approvable := member.State == wire.EnrolPending || member.State == wire.EnrolRejected
	// An approval must carry the certificate chain that was issued to the member.
	approves := cmd.State == wire.EnrolApproved && approvable && len(cmd.Chain) > 0
	rejects := cmd.State == wire.EnrolRejected && member.State == wire.EnrolPending
	revokes := cmd.State == wire.EnrolRevoked && member.State == wire.EnrolApproved
	if !approves && !rejects && !revokes {
		return refusal(wire.CodeConflict, "%s %s is %s", cmd.Site, cmd.Node, stateName(member.State)), nil
	}
	if approves {
		member.Chain = cmd.Chain
	}
	if revokes && member.Link != nil && member.Link.Online {
		member.Link.Online = false
		member.Link.Since = at.UnixNano()
	}
	member.State = cmd.State
	member.DecidedAt = at.UnixNano()
	member.DecidedBy = cmd.By
	member.Reason = wire.Clip(cmd.Reason)
	return &wire.Outcome{Code: wire.CodeOK, Member: member}, put(b, key, member)
}

func stateName(s wire.EnrolState) string {
	switch s {
	case wire.EnrolPending:
		return "pending"
	case wire.EnrolApproved:
		return "approved"
	case wire.EnrolRejected:
		return "rejected"
	case wire.EnrolRevoked:
		return "revoked"
	case wire.EnrolMoved:
		return "moved"
	}
	return "unknown"
}

// approvedSite returns an approved child, or a refusal if the site is not one.
func approvedSite(b *bbolt.Bucket, site string) (*wire.Member, *wire.Outcome, error) {
	m := &wire.Member{}
	found, err := get(b, memberKey(wire.PurposeSite, site, ""), m)
	if err != nil {
		return nil, nil, err
	}
	if !found || m.State != wire.EnrolApproved {
		return nil, refusal(wire.CodeNotFound, "%s is not an approved child", site), nil
	}
	return m, nil, nil
}

// applyLink records that a child's heartbeat session began or ended. The link's Since time changes only when the link
// goes online or offline. The end of a session is ignored if a newer session has already replaced it.
func applyLink(b *bbolt.Bucket, at time.Time, cmd *wire.CommandLink) (*wire.Outcome, error) {
	m, denied, err := approvedSite(b, cmd.GetSite())
	if err != nil || denied != nil {
		return denied, err
	}
	old := m.Link
	switch {
	case cmd.Online:
		m.Link = &wire.Link{Online: true, Node: cmd.Node, Session: cmd.Session, Since: at.UnixNano()}
		if old != nil && old.Online {
			m.Link.Since = old.Since
		}
	// A session has ended, but it is not the one that is recorded as online.
	case old == nil || !old.Online || !bytes.Equal(old.Session, cmd.Session):
		return &wire.Outcome{Code: wire.CodeDuplicate, Member: m}, nil
	default:
		m.Link = &wire.Link{Node: old.Node, Session: old.Session, Since: at.UnixNano()}
	}
	return &wire.Outcome{Code: wire.CodeOK, Member: m}, put(b, memberKey(wire.PurposeSite, m.Site, ""), m)
}

// applySummary stores the summary of an approved child.
func (t *Table) applySummary(b *bbolt.Bucket, _ time.Time, s *wire.Summary) (*wire.Outcome, error) {
	if err := s.Check(); err != nil {
		return nil, fmt.Errorf("summary: %w", err)
	}
	topo, err := t.cachedTopology(b)
	if err != nil {
		return nil, err
	}
	// s.Sites[0] describes the child itself. Its Chart field is the version of the child's topology document, and
	// topo.Number is this site's version.
	//
	// If the versions are equal, the child may list only sites whose data it is, or once was, allowed to relay. If they
	// differ, the summary is accepted without this check. Sites outside the child's subtree are then filtered out when
	// the summary is read.
	for _, x := range s.Sites {
		if s.Sites[0].Chart == topo.Number() && !topo.EverCarried(identity.Site(s.Site), identity.Site(x.Site)) {
			return refusal(wire.CodeOutOfScope, "%s tells of %s, which is not below it", s.Site, x.Site), nil
		}
	}
	if _, denied, err := approvedSite(b, s.Site); err != nil || denied != nil {
		return denied, err
	}
	return &wire.Outcome{Code: wire.CodeOK}, put(b, summaryKey(s.Site), s)
}

// applyParent stores the record of this site's parent. If the parent is the same site as before, applyParent keeps the
// original Since time. It also keeps the more recently certified of the two records' SiteKey values.
func applyParent(b *bbolt.Bucket, at time.Time, p *wire.Parent) (*wire.Outcome, error) {
	if err := checkSite(p.GetSite()); err != nil {
		return nil, err
	}
	for _, n := range p.Nodes {
		if err := n.Check(); err != nil {
			return nil, fmt.Errorf("parent: %w", err)
		}
	}
	if len(p.Nodes) > wire.SiteNodesMax || len(p.RootFingerprint) != wire.DigestBytes {
		return nil, fmt.Errorf("parent: %d nodes, root fingerprint of %d bytes", len(p.Nodes), len(p.RootFingerprint))
	}
	old := &wire.Parent{}
	known, err := get(b, keyParent, old)
	if err != nil {
		return nil, err
	}
	p.Since = at.UnixNano()
	if known && old.Site == p.Site {
		p.Since = old.Since
		if old.Certified > p.Certified { // the node that submitted the command had not seen the newest key
			p.SiteKey = old.SiteKey
			p.Certified = old.Certified
		}
	}
	return &wire.Outcome{Code: wire.CodeOK, Parent: p}, put(b, keyParent, p)
}
