package rollingupgrade

import (
	"fmt"
	"slices"

	"fengsui/deploy/release"
	"fengsui/gmcrypto/identity"
)

// checkDowngrade refuses an order without AllowOlder that would, or might, downgrade a node.
//
// Each node also checks this itself, but releases that are named by a commit cannot. A node that can, and that runs a
// newer version, is skipped as long as there is another node to upgrade, so that a pilot site does not hold up the
// tree.
func (svc *Service) checkDowngrade(o Order, targets []string, subtree []Progress) error {
	if o.AllowOlder {
		return nil
	}
	if len(targets) == 0 {
		switch release.Compare(o.Version, svc.Version) {
		case release.Older:
			return refusef("%s is older than %s, which runs here; to go back on purpose add --older",
				release.Describe(o.Version), release.Describe(svc.Version))
		case release.Unknown:
			return refusef("%w", incomparableVersionsError(o.Version, svc.Version, svc.Site.String()+"/"+svc.Node))
		}
	}
	var firstDowngradeErr error
	hasUpgradableNode := false
	for _, p := range subtree {
		if p.Version == "" || !svc.isAddressed(o, targets, identity.Site(p.Site)) {
			continue
		}
		node := p.Site + "/" + p.Node
		switch release.Compare(o.Version, p.Version) {
		case release.Unknown:
			return refusef("%w", incomparableVersionsError(o.Version, p.Version, node))
		case release.Older:
			err := refusef("%s is older than %s, which runs on %s; to go back on purpose add --older",
				release.Describe(o.Version), release.Describe(p.Version), node)
			if !release.IsNumber(o.Version) || !release.IsNumber(p.Version) {
				return err
			}
			if firstDowngradeErr == nil {
				firstDowngradeErr = err
			}
		default:
			hasUpgradableNode = true
		}
	}
	if hasUpgradableNode {
		return nil
	}
	return firstDowngradeErr
}

// isAddressed reports whether an order that is about to be issued concerns a site at or below this one.
func (svc *Service) isAddressed(o Order, targets []string, site identity.Site) bool {
	if len(targets) == 0 {
		return o.IncludeSubtree || site == svc.Site
	}
	return slices.ContainsFunc(targets, func(target string) bool {
		return svc.Tree.Contains(identity.Site(target), site)
	})
}

func incomparableVersionsError(ordered, running, node string) error {
	return fmt.Errorf("cannot tell whether %s is newer than %s, which runs on %s; to install it anyway add --older",
		release.Describe(ordered), release.Describe(running), node)
}
