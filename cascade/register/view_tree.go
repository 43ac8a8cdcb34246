package register

import (
	"slices"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// Report is a site's state as reported by one child, or this site's own view of that child. A site may have several
// reports if it is moving to another parent or has a backup parent, because it is then reachable through several
// children.
type Report struct {
	*wire.SiteState
	Live bool // every link between this site and the reported site is online

	rank int // of several reports on a site, the highest rank is shown
}

// reportsByChild returns one list of reports for each child of thisSite. A list holds only the sites that the child is
// allowed to report on, with parents before their children. Sites are identified by their site codes.
func reportsByChild(b *bbolt.Bucket, thisSite string) ([][]Report, error) {
	topo, err := storedTopology(b)
	if err != nil {
		return nil, err
	}
	members, err := Members(b, wire.PurposeSite)
	if err != nil {
		return nil, err
	}
	return reportsOf(b, thisSite, topo, members)
}

// reportsOf is like reportsByChild, but only for the given children.
func reportsOf(b *bbolt.Bucket, thisSite string, topo *topology.Document, members []*wire.Member) ([][]Report, error) {
	// Only approved children count. A standby child uses this site only as its backup parent, and counts only while it
	// is connected here.
	members = slices.DeleteFunc(members, func(m *wire.Member) bool {
		offlineStandby := m.Standby && !m.GetLink().GetOnline()
		return m.State != wire.EnrolApproved || m.Site == thisSite || offlineStandby
	})
	reserved := map[string]bool{} // codes of direct children, which no other child may report
	for _, m := range members {
		// The topology document lists the sites that the top site has repositioned, for example below another parent.
		// Place returns an empty Parent for all other sites. The code of a repositioned child is not reserved, because
		// another child may now report it.
		reserved[m.Site] = topo.Place(identity.Site(m.Site)).Parent == ""
	}
	var all [][]Report
	for _, m := range members {
		// If the child has sent no summary yet, this default remains, and lists only the child itself.
		reported := &wire.Summary{Sites: []*wire.SiteState{{Site: m.Site, Name: m.Name}}}
		if _, err := get(b, summaryKey(m.Site), reported); err != nil {
			return nil, err
		}
		// The first entry is the child itself. Its parent, key and link state come from this site's own record.
		child := reported.Sites[0]
		child.Parent = thisSite
		child.Key = m.Key
		child.Online = m.GetLink().GetOnline()
		child.Since = m.GetLink().GetSince()

		// Accept the reported sites from the top down, starting with this site as the root.
		accepted := map[string]Report{thisSite: {Live: true}}
		var list []Report
		for _, s := range reported.Sites {
			site := identity.Site(s.Site)
			parent := identity.Site(s.Parent)
			parentReport, hasParent := accepted[s.Parent]
			if !hasParent {
				continue // its parent was skipped
			}
			// Below the child, skip a site whose code is reserved or whose reported parent the topology does not allow.
			if s != child && (reserved[s.Site] || topo.RoleOf(parent, site) == "") {
				continue
			}
			if len(s.Health) > wire.HealthBytesMax {
				s.Health = nil
			}
			// A site inherits its parent's rank, unless the topology document has repositioned it.
			r := Report{SiteState: s, Live: parentReport.Live && s.Online, rank: parentReport.rank}
			if p := topo.Place(site); p.Parent != "" {
				r.rank = repositionedRank(r, p)
			}
			accepted[s.Site] = r
			list = append(list, r)
		}
		all = append(all, list)
	}
	return all, nil
}

// repositionedRank scores a report on a repositioned site. A live report always ranks above one that is not live. As a
// tie-breaker, a report ranks higher if it names the parent that the topology document assigns.
func repositionedRank(r Report, place topology.Place) (n int) {
	if r.Live {
		n += 2
	}
	if r.Parent == string(place.Parent) {
		n++
	}
	return n
}

// readSummary replaces summary with the stored summary of its site, if there is one.
func readSummary(l *ledger.Handle, summary *wire.Summary) error {
	return l.View(func(b *bbolt.Bucket) error {
		_, err := get(b, summaryKey(summary.Site), summary)
		return err
	})
}

// Reports returns the reports from all children of a site, limited to the sites that each may report on.
func Reports(l *ledger.Handle, thisSite identity.Site) (list []Report, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		all, err := reportsByChild(b, string(thisSite))
		list = slices.Concat(all...)
		return err
	})
	return list, err
}

// membersOnPathTo returns those children of this site that either are the given site or may relay its data, ordered by
// site code. It does not read the records of other children.
func membersOnPathTo(b *bbolt.Bucket, topo *topology.Document, site identity.Site) (list []*wire.Member, _ error) {
	for _, code := range topo.Ancestors(site) {
		m, err := MemberOf(b, wire.PurposeSite, code, "")
		if err != nil {
			return nil, err
		}
		if m != nil {
			list = append(list, m)
		}
	}
	return list, nil
}

// ChildOf returns the child that is site or an ancestor of site. If there is none, it returns site. If there are
// several, the one with the highest site code wins. A child that has moved to another parent does not count.
func ChildOf(b *bbolt.Bucket, topo *topology.Document, site identity.Site) (identity.Site, error) {
	members, err := membersOnPathTo(b, topo, site)
	for _, member := range slices.Backward(members) {
		if member.Standby && !member.GetLink().GetOnline() {
			continue // its records come through its parent
		}
		if child := identity.Site(member.Site); member.State != wire.EnrolMoved && topo.Contains(child, site) {
			return child, nil
		}
	}
	return site, err
}

// readReportsOn returns the children's reports on one site.
func readReportsOn(l *ledger.Handle, topo *topology.Document, thisSite, site identity.Site) (list []Report, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		members, err := membersOnPathTo(b, topo, site)
		if err != nil {
			return err
		}
		all, err := reportsOf(b, string(thisSite), topo, members)
		list = slices.DeleteFunc(slices.Concat(all...), func(r Report) bool { return r.Site != string(site) })
		return err
	})
	return list, err
}

// Subtree is like WholeSubtree, but trims the result to the size that a parent accepts.
func Subtree(b *bbolt.Bucket, self *wire.SiteState, thirdParty ...*wire.SiteState) (*wire.Summary, error) {
	summary, err := WholeSubtree(b, self, thirdParty...)
	return fitSummary(summary), err
}

// WholeSubtree combines this site's own state with its approved children, their link states as seen here, and the
// subtrees that they last reported. The result serves as the summary for this site's parent and as the tree for its
// console. A site below an offline site keeps its last reported state. thirdParty lists further children that are not
// in the register, the stored list of this site's enrolled members.
func WholeSubtree(b *bbolt.Bucket, self *wire.SiteState, thirdParty ...*wire.SiteState) (*wire.Summary, error) {
	reportLists, err := reportsByChild(b, self.GetSite())
	if err != nil {
		return nil, err
	}
	best := map[string]Report{self.GetSite(): {SiteState: self}}
	for _, r := range slices.Concat(reportLists...) {
		if other, seen := best[r.Site]; !seen || r.rank > other.rank {
			best[r.Site] = r
		}
	}
	out := &wire.Summary{Site: self.GetSite(), Sites: []*wire.SiteState{self}}
	// Include each site's best report, but only if the report on its parent was taken from the same child's list.
	for _, list := range reportLists {
		included := map[string]bool{self.GetSite(): true}
		for _, r := range list {
			if included[r.Parent] && best[r.Site].SiteState == r.SiteState {
				out.Sites = append(out.Sites, r.SiteState)
				included[r.Site] = true
			}
		}
	}
	for _, s := range thirdParty {
		if _, taken := best[s.Site]; !taken {
			out.Sites = append(out.Sites, s)
		}
	}
	return out, nil
}
