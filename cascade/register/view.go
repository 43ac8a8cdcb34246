package register

import (
	"bytes"
	"fmt"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// The functions in this file read the register, the ledger table that records the enrolment of child sites and of this
// site's nodes. They return copies, which stay valid after the transaction. Those that take a bucket treat nil as an
// empty table.

// decodeAll decodes all values whose key begins with prefix.
func decodeAll[M proto.Message](b *bbolt.Bucket, prefix []byte, newMessage func() M) ([]M, error) {
	if b == nil {
		return nil, nil
	}
	var out []M
	c := b.Cursor()
	for k, v := c.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = c.Next() {
		m := newMessage()
		if err := proto.Unmarshal(v, m); err != nil {
			return nil, fmt.Errorf("reading %c: %w", prefix[0], err)
		}
		out = append(out, m)
	}
	return out, nil
}

// Members returns all members of one kind that ever asked to enrol. With PurposeSite these are the child sites, ordered
// by code. With PurposeNode they are the nodes that asked to join this site, ordered by name.
func Members(b *bbolt.Bucket, purpose wire.Purpose) ([]*wire.Member, error) {
	return decodeAll(b, []byte{prefixMember, byte(purpose)}, func() *wire.Member { return &wire.Member{} })
}

// MemberOf returns one member, nil when it is not known. node is empty for a site.
func MemberOf(b *bbolt.Bucket, purpose wire.Purpose, site identity.Site, node string) (*wire.Member, error) {
	if b == nil {
		return nil, nil
	}
	m := &wire.Member{}
	found, err := get(b, memberKey(purpose, string(site), node), m)
	if err != nil || !found {
		return nil, err
	}
	return m, nil
}

// Invites returns the stored invites, including used ones.
func Invites(b *bbolt.Bucket) ([]*wire.Invite, error) {
	return decodeAll(b, []byte{prefixInvite}, func() *wire.Invite { return &wire.Invite{} })
}

// ParentOf returns the site's record of its parent, nil for a root.
func ParentOf(b *bbolt.Bucket) (*wire.Parent, error) {
	if b == nil {
		return nil, nil
	}
	p := &wire.Parent{}
	found, err := get(b, keyParent, p)
	if err != nil || !found {
		return nil, err
	}
	return p, nil
}

func readMember(l *ledger.Handle, purpose wire.Purpose, site identity.Site, node string) (m *wire.Member, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		m, err = MemberOf(b, purpose, site, node)
		return err
	})
	return m, err
}

// precheckClaim returns the outcome that a claim would have on this node's replica, without changing anything. A claim
// is a request to enrol with an invite.
func precheckClaim(l *ledger.Handle, at time.Time, cmd *wire.CommandClaim) (out *wire.Outcome, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		if b == nil {
			out = refusal(wire.CodeInviteUnknown, "no such invite here")
			return nil
		}
		out, _, err = evaluateClaim(b, at, cmd)
		return err
	})
	return out, err
}

func readMembers(l *ledger.Handle, purpose wire.Purpose) (list []*wire.Member, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		list, err = Members(b, purpose)
		return err
	})
	return list, err
}

func readParent(l *ledger.Handle) (p *wire.Parent, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		p, err = ParentOf(b)
		return err
	})
	return p, err
}

// memberName formats a site, or one of its nodes, for a message.
func memberName(site, node string) string {
	if node == "" {
		return site
	}
	return site + "/" + node
}

// RevokeBody returns the body of a KindDecide command that revokes m.
func RevokeBody(m *wire.Member, by, reason string) ([]byte, error) {
	b, err := proto.Marshal(&wire.CommandDecide{
		Purpose: m.Purpose,
		Site:    m.Site,
		Node:    m.Node,
		Key:     m.Key,
		State:   wire.EnrolRevoked,
		By:      by,
		Reason:  reason,
	})
	if err != nil {
		return nil, fmt.Errorf("revoke %s: %w", memberName(m.Site, m.Node), err)
	}
	return b, nil
}

// KeysOf returns the keys that the site's nodes share, with one encrypted copy for each node. It returns nil as long as
// the site still uses the initial keys of its first node.
func KeysOf(b *bbolt.Bucket) (*wire.SiteKeys, error) {
	if b == nil {
		return nil, nil
	}
	k := &wire.SiteKeys{}
	found, err := get(b, keyKeys, k)
	if err != nil || !found {
		return nil, err
	}
	return k, nil
}

func readKeys(l *ledger.Handle) (k *wire.SiteKeys, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		k, err = KeysOf(b)
		return err
	})
	return k, err
}

// TopologyOf returns the stored topology document, or nil if there is none.
func TopologyOf(b *bbolt.Bucket) (*topology.Document, error) { return storedTopology(b) }
