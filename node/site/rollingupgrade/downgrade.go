package rollingupgrade

import (
	"fmt"
	"slices"

	"fengsui/deploy/release"
	"fengsui/gmcrypto/identity"
)

// checkDowngrade refuses an upgrade order that would, or might, downgrade a node, unless the order sets AllowOlder.
// An order tells nodes to install the release o.Version. targets lists the sites that the order names, if any, and
// subtree holds the version of each node at or below this site.
//
// If both versions are semantic version numbers, a node detects a downgrade by itself and skips the order. Such a node
// causes a refusal only if the order applies to no other node. A pilot site that already runs a newer version therefore
// does not block the upgrade of the other sites. A node cannot make this check if either release is named by a commit,
// so such a downgrade is always refused here.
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
