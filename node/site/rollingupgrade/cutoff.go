package rollingupgrade

import (
	"fengsui/deploy/release"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/node/api"
)

// checkCutOff refuses an order that would bring a site to a release that is refused, or that refuses an old site below it.
func (svc *Service) checkCutOff(o Order, targets []string, tree api.TopologySite) error {
	if ability.IsTooOld(o.Version) {
		return refusef("%s cannot share a tree with this release: go back no further than %s",
			release.Describe(o.Version), ability.MinimumRelease)
	}
	if !ability.RefusesOldPeers(o.Version) {
		return nil
	}
	// upgraded is the nearest site at or above the parent that would begin to refuse, or "".
	var visit func(parent api.TopologySite, upgraded string) error
	visit = func(parent api.TopologySite, upgraded string) error {
		isRefusing := parent.AbilityLevel.Can(ability.RefuseOldPeers)
		if !isRefusing && svc.isAddressed(o, targets, identity.Site(parent.Site)) {
			upgraded = parent.Site
		}
		for _, child := range parent.Children {
			var err error
			switch {
			case child.TooOld && isRefusing: // it is cut off already, and so gets no order
			case child.TooOld && upgraded != "":
				err = refusef("%s runs release %s, and would be cut off from %s: first upgrade it to %s",
					child.Site, release.Describe(child.OldVersion), upgraded, ability.MinimumRelease)
			default:
				err = visit(child, upgraded)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	return visit(tree, "")
}
