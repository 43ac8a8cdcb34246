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

// newer orders charts by their root first: whoever stole an earlier root's key cannot outbid its successor with a high version.
func newer(a, b *wire.CommandChart) bool {
	return cmp.Or(cmp.Compare(a.GetRooted(), b.GetRooted()), cmp.Compare(a.GetVersion(), b.GetVersion())) > 0
}

// applyChart keeps a newer chart, and in the same transaction makes the site's children those that it says.
func applyChart(b *bbolt.Bucket, at time.Time, cmd *wire.CommandChart) (*wire.Outcome, error) {
	chart, err := topology.Parse(cmd.GetChart().GetBody())
	if err != nil {
		return nil, err
	}
	held := &wire.CommandChart{}
	if _, err := get(b, keyChart, held); err != nil {
		return nil, err
	}
	if proto.Equal(cmd, held) {
		return &wire.Outcome{Code: wire.CodeDuplicate}, nil
	}
	if !newer(cmd, held) {
		return refused(wire.CodeStaleVersion, "the chart is at version %d here", held.GetVersion()), nil
	}
	members, err := Members(b, wire.PurposeSite)
	if err != nil {
		return nil, err
	}
	here := identity.Site(cmd.GetSite())
	for _, site := range chart.Sites() {
		if chart.RoleOf(here, site) != "" && b.Get(memberKey(wire.PurposeSite, string(site), "")) == nil {
			members = append(members, &wire.Member{
				Purpose: wire.PurposeSite, Site: string(site), Name: chart.Place(site).Name, State: wire.EnrolMoved, AskedAt: at.UnixNano(),
			})
		}
	}
	for _, m := range members {
		before := m.State
		if place(m, chart, here); m.State != before {
			m.DecidedAt, m.DecidedBy = at.UnixNano(), string(chart.Top)
			if m.GetLink().GetOnline() {
				m.Link.Online, m.Link.Since = false, at.UnixNano()
			}
		}
		if err := put(b, memberKey(wire.PurposeSite, m.Site, ""), m); err != nil {
			return nil, err
		}
	}
	return &wire.Outcome{Code: wire.CodeOK}, put(b, keyChart, cmd)
}

// place makes of a member what the chart says. A parent's own record of a key stands, and so does everybody's revocation of one.
func place(m *wire.Member, chart *topology.Chart, here identity.Site) {
	site := identity.Site(m.Site)
	p, role := chart.Place(site), chart.RoleOf(here, site)
	same := bytes.Equal(m.Key, p.Key)
	switch {
	case m.State != wire.EnrolApproved && m.State != wire.EnrolMoved && (same || len(p.Key) == 0 || role == "" || role == topology.Parent):
	case role == "" || p.Parent == "" && len(m.InviteId) == 0:
		m.State, m.Standby, m.Reason = wire.EnrolMoved, false, "its parent is "+cmp.Or(string(p.Parent), "another")
	case p.Retired && (same || bytes.Equal(m.Previous, p.Key)):
		m.State, m.Reason = wire.EnrolRevoked, "retired"
	case role == topology.Parent && m.State == wire.EnrolApproved && !m.Standby:
	case p.Parent == "": // back where it enrolled
		m.State, m.Standby, m.Reason = wire.EnrolApproved, false, ""
	case len(p.Key) == 0:
		m.State, m.Key, m.Previous, m.Reason = wire.EnrolMoved, nil, nil, string(p.Parent)+" does not vouch for it"
	default:
		if !same {
			m.Key, m.Previous, m.Request, m.Chain = p.Key, nil, nil, nil
		}
		m.State, m.Standby, m.Reason = wire.EnrolApproved, role != topology.Parent, ""
	}
}

// chartOf returns the chart held, nil when there is none.
func chartOf(b *bbolt.Bucket) (*topology.Chart, error) {
	if b == nil {
		return nil, nil
	}
	held := &wire.CommandChart{}
	if found, err := get(b, keyChart, held); err != nil || !found {
		return nil, err
	}
	return topology.Parse(held.GetChart().GetBody())
}

// parsedChart is a chart with the bytes that it was read from.
type parsedChart struct {
	stored []byte
	chart  *topology.Chart
}

// chartOf parses the chart held only when its bytes are others than last time.
func (t *Table) chartOf(b *bbolt.Bucket) (*topology.Chart, error) {
	stored := b.Get(keyChart)
	if last := t.chart.Load(); last != nil && bytes.Equal(last.stored, stored) {
		return last.chart, nil
	}
	chart, err := chartOf(b)
	if err == nil {
		t.chart.Store(&parsedChart{bytes.Clone(stored), chart})
	}
	return chart, err
}

// readChart returns the chart as it is stored; empty when there is none.
func readChart(l *ledger.Handle) (*wire.CommandChart, error) {
	held := &wire.CommandChart{}
	return held, l.View(func(b *bbolt.Bucket) (err error) {
		if b != nil {
			_, err = get(b, keyChart, held)
		}
		return err
	})
}
