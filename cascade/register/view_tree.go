package register

import (
	"slices"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// Report is what one child has told of a site, or this site sees of that child. A site that moves or has a backup parent may have several.
type Report struct {
	*wire.SiteState
	Live bool // every link on the way to it is online

	rank int // of several the highest is shown
}

// reports returns, child by child, what each may speak of, parents before their children.
func reports(b *bbolt.Bucket, here string) ([][]Report, error) {
	chart, err := chartOf(b)
	if err != nil {
		return nil, err
	}
	members, err := Members(b, wire.PurposeSite)
	if err != nil {
		return nil, err
	}
	return reportsOf(b, here, chart, members)
}

// reportsOf is reports for some of the children.
func reportsOf(b *bbolt.Bucket, here string, chart *topology.Chart, members []*wire.Member) ([][]Report, error) {
	members = slices.DeleteFunc(members, func(m *wire.Member) bool {
		return m.State != wire.EnrolApproved || m.Site == here || m.Standby && !m.GetLink().GetOnline()
	})
	own := map[string]bool{} // codes that nobody else may use
	for _, m := range members {
		own[m.Site] = chart.Place(identity.Site(m.Site)).Parent == ""
	}
	var all [][]Report
	for _, m := range members {
		told := &wire.Summary{Sites: []*wire.SiteState{{Site: m.Site, Name: m.Name}}}
		if _, err := get(b, summaryKey(m.Site), told); err != nil {
			return nil, err
		}
		child := told.Sites[0]
		child.Parent, child.Key, child.Online, child.Since = here, m.Key, m.GetLink().GetOnline(), m.GetLink().GetSince()
		kept := map[string]Report{here: {Live: true}}
		var list []Report
		for _, s := range told.Sites {
			site, parent := identity.Site(s.Site), identity.Site(s.Parent)
			above, hangs := kept[s.Parent]
			if !hangs || s != child && (own[s.Site] || chart.RoleOf(parent, site) == "") {
				continue
			}
			if len(s.Health) > wire.HealthBytesMax {
				s.Health = nil
			}
			r := Report{SiteState: s, Live: above.Live && s.Online, rank: above.rank}
			if p := chart.Place(site); p.Parent != "" {
				r.rank = rank(r, p)
			}
			kept[s.Site], list = r, append(list, r)
		}
		all = append(all, list)
	}
	return all, nil
}

// rank prefers where a site is heard to where it belongs, and that to anywhere else.
func rank(r Report, p topology.Place) (n int) {
	if r.Live {
		n += 2
	}
	if r.Parent == string(p.Parent) {
		n++
	}
	return n
}

// readSummary replaces sum by the stored summary of its site, if there is one.
func readSummary(l *ledger.Handle, sum *wire.Summary) error {
	return l.View(func(b *bbolt.Bucket) error {
		_, err := get(b, summaryKey(sum.Site), sum)
		return err
	})
}

// Reports returns all that the children of a site have told and may speak of.
func Reports(l *ledger.Handle, here identity.Site) (list []Report, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		all, err := reports(b, string(here))
		list = slices.Concat(all...)
		return err
	})
	return list, err
}

// membersAbove returns the children that are a site, or may carry it, ordered by code. It reads no others.
func membersAbove(b *bbolt.Bucket, chart *topology.Chart, site identity.Site) (list []*wire.Member, _ error) {
	for _, code := range chart.Ancestors(site) {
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

// ChildOf is the child that is a site or has it under its command; the site itself where there is none.
func ChildOf(b *bbolt.Bucket, chart *topology.Chart, site identity.Site) (identity.Site, error) {
	members, err := membersAbove(b, chart, site)
	for _, m := range slices.Backward(members) {
		if child := identity.Site(m.Site); m.State != wire.EnrolMoved && chart.Contains(child, site) {
			return child, nil
		}
	}
	return site, err
}

// readReportsOn returns what the children have told of one site.
func readReportsOn(l *ledger.Handle, chart *topology.Chart, here, site identity.Site) (list []Report, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		members, err := membersAbove(b, chart, site)
		if err != nil {
			return err
		}
		all, err := reportsOf(b, string(here), chart, members)
		list = slices.DeleteFunc(slices.Concat(all...), func(r Report) bool { return r.Site != string(site) })
		return err
	})
	return list, err
}

// Subtree is WholeSubtree, cut to what a parent takes.
func Subtree(b *bbolt.Bucket, self *wire.SiteState, foreign ...*wire.SiteState) (*wire.Summary, error) {
	sum, err := WholeSubtree(b, self, foreign...)
	return fit(sum), err
}

// WholeSubtree joins what this site says of itself with its approved children, their links as seen
// here, and what they last told of theirs: the summary for this site's own parent, and the tree
// for its console. A site below one that is offline keeps the state last told.
// foreign are further children, which the register does not know.
func WholeSubtree(b *bbolt.Bucket, self *wire.SiteState, foreign ...*wire.SiteState) (*wire.Summary, error) {
	all, err := reports(b, self.GetSite())
	if err != nil {
		return nil, err
	}
	best := map[string]Report{self.GetSite(): {SiteState: self}}
	for _, r := range slices.Concat(all...) {
		if other, twice := best[r.Site]; !twice || r.rank > other.rank {
			best[r.Site] = r
		}
	}
	out := &wire.Summary{Site: self.GetSite(), Sites: []*wire.SiteState{self}}
	for _, list := range all {
		named := map[string]bool{self.GetSite(): true}
		for _, r := range list {
			if named[r.Parent] && best[r.Site].SiteState == r.SiteState {
				out.Sites, named[r.Site] = append(out.Sites, r.SiteState), true
			}
		}
	}
	for _, s := range foreign {
		if _, taken := best[s.Site]; !taken {
			out.Sites = append(out.Sites, s)
		}
	}
	return out, nil
}
