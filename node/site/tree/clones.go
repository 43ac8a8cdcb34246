package tree

import (
	"context"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/site/tree/clones"
)

func (t *Tree) openCloneGuard() {
	t.clones = clones.New(clones.Config{
		Site: t.Site,
		Node: t.Config.Node,
		Docs: t.Documents(),
		// A later module sets t.Alerts.
		Raise:               func(a *alert.Alert) { t.Alerts.Raise(a) },
		IsAlive:             t.mesh.Alive,
		ListLinkedElsewhere: t.listLinkedElsewhere,
	})
	t.Health.AddProblems("clones", t.clones.Check)
}

func (t *Tree) listLinkedElsewhere() (map[identity.Site]bool, error) {
	elsewhere := map[identity.Site]bool{}
	if len(t.OtherNodes()) == 0 {
		return elsewhere, nil
	}
	sites, err := t.Sites(context.Background())
	for _, s := range sites {
		child := identity.Site(s.Site)
		elsewhere[child] = s.Link == "online" && s.Holder != t.Config.Node
	}
	return elsewhere, err
}
