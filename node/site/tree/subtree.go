package tree

import (
	"context"
	"net"
	"net/netip"
	"slices"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
)

// Protected lists the addresses that no block list may contain, because blocking them would disconnect this site. They
// are the addresses of this site's nodes, of its parent (as configured and as recorded at enrolment), and of every
// other site above to which it may connect.
func (t *Tree) Protected() []netip.Addr {
	// Parent.Via lists the parent's addresses in the current configuration.
	addrs := slices.Clone(t.Live.Load().Parent.Via)
	addrs = append(addrs, nodeAddressesOf(t.Enrolment())...)
	for _, target := range t.Lineage.Document().UplinkTargets(t.Site) {
		addrs = append(addrs, t.locateAncestor(target.Site).Addrs...)
	}
	// The mesh adds the addresses of this site's nodes, and removes the ports.
	return t.mesh.Protected(addrs)
}

// otherEventNodes lists the site's other nodes that have their own event store, and must therefore be searched too. It
// is empty if the nodes share an external store, because one node can then answer for all.
func (t *Tree) otherEventNodes() []string {
	if t.Config.Store.IsExternal() {
		return nil
	}
	return t.OtherNodes()
}

// knownSites lists every site below this one, with the child through which it is reached.
func (t *Tree) knownSites() ([]query.Place, error) {
	summary, err := t.Subtree()
	if err != nil {
		return nil, err
	}
	parent := map[string]string{}
	for _, s := range summary.GetSites() {
		parent[s.GetSite()] = s.GetParent()
	}
	var list []query.Place
	for _, s := range summary.GetSites() {
		via := s.GetSite()
		for range summary.GetSites() { // bounded, because the children's reports may contain a cycle
			if parent[via] == t.Site.String() {
				list = append(list, query.Place{Site: identity.Site(s.GetSite()), Via: identity.Site(via)})
				break
			}
			via = parent[via]
		}
	}
	return list, nil
}

func (t *Tree) forwardQuery(ctx context.Context, node string) (net.Conn, error) {
	return t.mesh.OpenNode(ctx, node, link.KindQuery)
}

// delegatingSearcher delegates to Tree.Hooks.Searcher. It reads that field at each call, because modules that open
// after this one set it.
type delegatingSearcher struct{ t *Tree }

// Search implements query.Searcher.
func (s delegatingSearcher) Search(
	ctx context.Context, q *wire.Query, found func(*wire.Row) bool,
) (uint64, *wire.Aggregates, error) {
	return s.t.Hooks.Searcher.Search(ctx, q, found)
}

// runObservationSync synchronizes the observation store, a last-writer-wins key-value store, with the site's other
// nodes until ctx ends.
func (t *Tree) runObservationSync(ctx context.Context) error {
	return t.Observations.Run(ctx, t.OtherNodes, func(ctx context.Context, node string) (net.Conn, error) {
		return t.mesh.OpenNode(ctx, node, link.KindObservations)
	})
}

// aliveNodes lists the other nodes of this site that are alive.
func (t *Tree) aliveNodes() []string {
	return slices.DeleteFunc(t.OtherNodes(), func(node string) bool { return !t.mesh.Alive(node) })
}
