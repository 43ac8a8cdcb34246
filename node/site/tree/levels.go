package tree

import (
	"context"
	"slices"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
)

func indexOfSite(levels []*wire.SiteLevel, site identity.Site) int {
	return slices.IndexFunc(levels, func(l *wire.SiteLevel) bool { return l.Site == site.String() })
}

func (t *Tree) findLevelAbove(site identity.Site) ability.Level {
	above := t.listLevelsAbove()
	if i := indexOfSite(above, site); i >= 0 {
		return ability.FromWire(above[i].Level)
	}
	return ability.Unknown
}

// IsLackedHereOrAbove reports whether a node of this site, or a site above it, is known to lack an ability.
func (t *Tree) IsLackedHereOrAbove(a ability.Ability) bool {
	return slices.ContainsFunc(t.listLevelsForChildren(), func(l *wire.SiteLevel) bool { return ability.FromWire(l.Level).Lacks(a) })
}

// listLevelsAbove returns the sites above, nearest first. The list ends with the topmost site, or with one whose level
// is unknown.
func (t *Tree) listLevelsAbove() []*wire.SiteLevel {
	parent := t.Parent()
	if parent.GetSite() == "" {
		return nil
	}
	// A link that has become one-way leaves the stored levels as they were.
	stored := t.Enrolment().GetLevels()
	if t.IsLinkOneWay() || indexOfSite(stored, identity.Site(parent.Site)) != 0 {
		return []*wire.SiteLevel{{Site: parent.Site}}
	}
	return stored
}

// listLevelsForChildren returns the levels of this site and of those above it.
func (t *Tree) listLevelsForChildren() []*wire.SiteLevel {
	own := &wire.SiteLevel{Site: t.Site.String(), Level: uint32(t.mesh.SiteLevel())}
	levels := append([]*wire.SiteLevel{own}, t.listLevelsAbove()...)
	if len(levels) > wire.SiteLevelsMax {
		// The last entry must not pass for the topmost site.
		last := wire.SiteLevelsMax - 1
		return append(levels[:last], &wire.SiteLevel{Site: levels[last].Site})
	}
	return levels
}

// readLevels returns what a child that is linked by files gets in place of the replies to its heartbeats.
func (f *folders) readLevels(to identity.Site) ([]byte, error) {
	if f.tree.isParent(to) {
		return nil, nil
	}
	return register.EncodeLevels(f.tree.listLevelsForChildren())
}

// applyLevels stores the levels in the parent's file. data is nil if the parent is too old to send any.
func (f *folders) applyLevels(ctx context.Context, from identity.Peer, data []byte) error {
	parent := f.tree.Enrolment()
	if parent == nil || !f.tree.isParent(from.Site) {
		return nil
	}
	var err error
	parent.Levels, err = register.DecodeLevels(data)
	if err == nil {
		err = f.tree.Register.SetParent(ctx, parent)
	}
	// A failure must not cost the file its records, and the next file has the levels again.
	if err != nil && ctx.Err() == nil {
		f.tree.Log.Warn("the parent's levels could not be saved", "error", err)
	}
	return nil
}
