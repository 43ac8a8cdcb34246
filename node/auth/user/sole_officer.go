package user

import (
	"context"
	"slices"
	"time"
)

// SoleOfficerRoles returns the roles of a site's only security officer. The auditor role stays separate.
func SoleOfficerRoles() []Role { return []Role{RoleSystem, RoleSecurity, RoleDuty, RoleAnalyst} }

// IsSoleOfficer reports whether roles include both the system administrator and the security administrator.
func IsSoleOfficer(roles []Role) bool {
	return slices.Contains(roles, RoleSystem) && slices.Contains(roles, RoleSecurity)
}

// soleOfficerConstraints allows one person to be both system and security administrator. It removes that pair from
// Exclusive, the pairs of roles that no account may hold together. Constraints are sent in each replicated command, so
// that every version of the program applies them identically.
func soleOfficerConstraints() roleConstraints {
	c := defaultConstraints()
	c.Exclusive = slices.DeleteFunc(c.Exclusive, func(pair [2]Role) bool { return IsSoleOfficer(pair[:]) })
	return c
}

// constraintsFor returns the constraints for updating an account with the given roles. An account that has both
// administrator roles may keep them, but no other account may gain the second one.
func constraintsFor(held []Role) roleConstraints {
	if IsSoleOfficer(held) {
		return soleOfficerConstraints()
	}
	return defaultConstraints()
}

// AddSoleOfficer is like Add, for a site's only security officer, who may be both system and security administrator.
func (svc *Service) AddSoleOfficer(
	ctx context.Context, p Profile, roles []Role, until time.Time, groups ...string,
) (Account, string, error) {
	return svc.addAccount(ctx, soleOfficerConstraints(), p, union(roles, SoleOfficerRoles()), until, groups)
}
