package tree

import (
	"fengsui/cascade/acts"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/schema"
)

// openLastingLog opens LastingLog. Its table, stream and feed are named after cases, which were its first use.
func (t *Tree) openLastingLog() {
	t.LastingLog = &acts.Log{
		Site:       t.Site,
		Tree:       &t.Lineage,
		Ledger:     t.Table(schema.TableCases),
		Sealer:     t.Cred.Sealer,
		Logger:     t.Log.With("part", "cases"),
		Lasting:    true,
		Signatures: t.Signatures,
	}
	t.Replicate(link.KindCases, t.LastingLog.Serve, t.LastingLog.Uplink)
	t.CarryActs("cases", t.LastingLog)
}

// ListNeighbours returns the sites with which acts are exchanged: the parent, and the children that are not
// third-party platforms.
func (t *Tree) ListNeighbours() (neighbours []identity.Site, err error) {
	subtree, err := t.Subtree()
	if err != nil {
		return nil, err
	}
	platforms, err := t.Hooks.Platforms.Platforms()
	if err != nil {
		return nil, err
	}
	isPlatform := map[identity.Site]bool{}
	for _, p := range platforms {
		isPlatform[p.Site] = true
	}
	if parent := t.Parent().GetSite(); parent != "" {
		neighbours = append(neighbours, identity.Site(parent))
	}
	for _, s := range subtree.GetSites() {
		if site := identity.Site(s.GetSite()); s.GetParent() == t.Site.String() && !isPlatform[site] {
			neighbours = append(neighbours, site)
		}
	}
	return neighbours, nil
}
