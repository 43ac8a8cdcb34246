package register

import (
	"bytes"
	"cmp"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// isNewerTopology reports whether a supersedes b. A topology document is the signed description of the tree of sites:
// it gives the parents and keys of sites. The wire types call it a chart, and CommandChart is its stored form.
//
// Rooted is the date of the root certificate that signed the document. That date is compared before the version, so a
// stolen key of an earlier root cannot override its successor by using a high version.
func isNewerTopology(a, b *wire.CommandChart) bool {
	return cmp.Or(cmp.Compare(a.GetRooted(), b.GetRooted()), cmp.Compare(a.GetVersion(), b.GetVersion())) > 0
}

// applyTopology stores a newer topology document, and updates the site's children to match it in the same transaction.
func applyTopology(b *bbolt.Bucket, at time.Time, cmd *wire.CommandChart) (*wire.Outcome, error) {
	topo, err := topology.Parse(cmd.GetChart().GetBody())
	if err != nil {
		return nil, err
	}
	current := &wire.CommandChart{}
	if _, err := get(b, keyTopology, current); err != nil {
		return nil, err
	}
	if proto.Equal(cmd, current) {
		return &wire.Outcome{Code: wire.CodeDuplicate}, nil
	}
	if !isNewerTopology(cmd, current) {
		return refusal(wire.CodeStaleVersion, "the chart is at version %d here", current.GetVersion()), nil
	}
	members, err := Members(b, wire.PurposeSite)
	if err != nil {
		return nil, err
	}
	thisSite := identity.Site(cmd.GetSite())
	// A member is this site's record of a child site. Add a member for each unknown site that the document allows to
	// connect here. A new member starts as EnrolMoved, the state of a site that is not admitted here. The next loop
	// sets its final state.
	for _, site := range topo.Sites() {
		if topo.RoleOf(thisSite, site) != "" && b.Get(memberKey(wire.PurposeSite, string(site), "")) == nil {
			members = append(members, &wire.Member{
				Purpose: wire.PurposeSite,
				Site:    string(site),
				Name:    topo.Place(site).Name,
				State:   wire.EnrolMoved,
				AskedAt: at.UnixNano(),
			})
		}
	}
	for _, m := range members {
		before := m.State
		updateMemberFromTopology(m, topo, thisSite)
		if m.State != before {
			m.DecidedAt = at.UnixNano()
			m.DecidedBy = string(topo.Top) // the topmost site of the tree
			// Link is the member's heartbeat session, as this site last saw it.
			if m.GetLink().GetOnline() {
				m.Link.Online = false
				m.Link.Since = at.UnixNano()
			}
		}
		if err := put(b, memberKey(wire.PurposeSite, m.Site, ""), m); err != nil {
			return nil, err
		}
	}
	return &wire.Outcome{Code: wire.CodeOK}, put(b, keyTopology, cmd)
}

// updateMemberFromTopology updates a member to match the topology document. Two local facts take precedence over the
// document. If this site is the member's parent, the key that it has recorded for the member stays. If this site has
// revoked the member's key, that key stays revoked.
func updateMemberFromTopology(m *wire.Member, topo *topology.Document, thisSite identity.Site) {
	site := identity.Site(m.Site)
	entry := topo.Place(site)
	hasEntry := entry.Parent != ""      // the document has an entry that gives the member a parent
	role := topo.RoleOf(thisSite, site) // this site's role for the member, such as parent or backup
	mayConnect := role != ""
	enrolledHere := len(m.InviteId) > 0
	sameKey := bytes.Equal(m.Key, entry.Key)

	// A pending, rejected or revoked member normally stays unchanged. It is updated only if it now belongs to another
	// parent under a new key, and the document lets it connect here.
	if m.State != wire.EnrolApproved && m.State != wire.EnrolMoved {
		hasOtherKey := len(entry.Key) > 0 && !sameKey
		if !hasOtherKey || !mayConnect || role == topology.Parent {
			return
		}
	}

	switch {
	// The member may not connect here, or it was known only from an entry that the document no longer has.
	case !mayConnect, !hasEntry && !enrolledHere:
		m.State = wire.EnrolMoved
		m.Standby = false
		m.Reason = "its parent is " + cmp.Or(string(entry.Parent), "another")
	// Retired means that the entry's key must not be accepted. That key is the member's current or previous one.
	case entry.Retired && (sameKey || bytes.Equal(m.Previous, entry.Key)):
		m.State = wire.EnrolRevoked
		m.Reason = "retired"
	// The member is already a regular child, so this site's own record stands. Standby marks a member that may connect
	// here although another site is its parent.
	case role == topology.Parent && m.State == wire.EnrolApproved && !m.Standby:
		return
	// The member enrolled here and the document no longer moves it, so it is a regular child again.
	case !hasEntry:
		m.State = wire.EnrolApproved
		m.Standby = false
		m.Reason = ""
	// The member's parent has reported no key for it, so it cannot be authenticated.
	case len(entry.Key) == 0:
		m.State = wire.EnrolMoved
		m.Key = nil
		m.Previous = nil
		m.Reason = string(entry.Parent) + " does not vouch for it"
	// Admit the member with the document's key. If that is a new key, drop the previous key, and the certificate
	// request and certificate chain of the replaced key.
	default:
		if !sameKey {
			m.Key = entry.Key
			m.Previous = nil
			m.Request = nil
			m.Chain = nil
		}
		m.State = wire.EnrolApproved
		m.Standby = role != topology.Parent
		m.Reason = ""
	}
}

// storedTopology parses the stored topology document. It returns nil if there is none.
func storedTopology(b *bbolt.Bucket) (*topology.Document, error) {
	if b == nil {
		return nil, nil
	}
	current := &wire.CommandChart{}
	if found, err := get(b, keyTopology, current); err != nil || !found {
		return nil, err
	}
	return topology.Parse(current.GetChart().GetBody())
}

// parsedTopology is a topology document with the bytes that it was parsed from.
type parsedTopology struct {
	stored []byte
	topo   *topology.Document
}

// cachedTopology returns the stored topology document, and parses it again only if its bytes have changed.
func (t *Table) cachedTopology(b *bbolt.Bucket) (*topology.Document, error) {
	stored := b.Get(keyTopology)
	if last := t.topologyCache.Load(); last != nil && bytes.Equal(last.stored, stored) {
		return last.topo, nil
	}
	topo, err := storedTopology(b)
	if err == nil {
		t.topologyCache.Store(&parsedTopology{stored: bytes.Clone(stored), topo: topo})
	}
	return topo, err
}

// readTopologyRecord returns the stored form of the topology document, which is empty if there is none.
func readTopologyRecord(l *ledger.Handle) (*wire.CommandChart, error) {
	current := &wire.CommandChart{}
	return current, l.View(func(b *bbolt.Bucket) (err error) {
		if b != nil {
			_, err = get(b, keyTopology, current)
		}
		return err
	})
}
