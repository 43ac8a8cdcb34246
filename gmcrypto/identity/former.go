package identity

import (
	"slices"
	"time"
)

// Former holds the root certificates under which a site signed before it joined the current tree of sites.
type Former struct {
	Site  Site           // the roots apply to this site and to the sites whose codes lie below its code
	Roots []*Certificate // roots of the tree that the site left
	Until time.Time      // when the site joined the current tree
}

// SetFormer makes t also accept a site's chain that leads to one of its former roots, when it is verified for a time
// before the site joined the current tree. This keeps the site's earlier signatures valid. A node's chain is never
// accepted that way, so a former root cannot authenticate a connection.
func (t *Trust) SetFormer(list []Former) {
	formers := make([]formerTrust, len(list))
	for i, f := range list {
		formers[i] = formerTrust{f.Site, f.Until, NewTrust(f.Roots...)}
	}
	t.formerTrusts.Store(&formers)
}

// Present returns a Trust that shares t's current roots, including later changes to them, and accepts no former roots.
func (t *Trust) Present() *Trust {
	return &Trust{anchors: t.anchors, allowEnrolling: t.allowEnrolling, signatures: t.signatures}
}

type formerTrust struct {
	site  Site
	until time.Time
	trust *Trust
}

func (t *Trust) verifyFormer(chain []*Certificate, at time.Time) (peer Peer, ok bool) {
	formers := t.formerTrusts.Load()
	if formers == nil || chain[0].Role() != RoleSite {
		return peer, false
	}
	ok = slices.ContainsFunc(*formers, func(f formerTrust) bool {
		if !f.site.Contains(chain[0].Site()) || at.After(f.until) {
			return false
		}
		var err error
		peer, err = f.trust.Verify(chain, at)
		return err == nil
	})
	return peer, ok
}
