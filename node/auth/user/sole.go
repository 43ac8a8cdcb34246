package user

import (
	"context"
	"slices"
	"time"
)

// SoleOfficerRoles are those of a site's only security officer. The audit stays apart.
func SoleOfficerRoles() []Role { return []Role{RoleSystem, RoleSecurity, RoleDuty, RoleAnalyst} }

// IsSoleOfficer tells whether roles join the offices of the system and the security administrator.
func IsSoleOfficer(roles []Role) bool {
	return slices.Contains(roles, RoleSystem) && slices.Contains(roles, RoleSecurity)
}

// soleOfficerConstraints lets one person hold those two offices. A charter travels in its command, so every version of the program applies it alike.
func soleOfficerConstraints() roleConstraints {
	c := defaultConstraints()
	c.Exclusive = slices.DeleteFunc(c.Exclusive, func(pair [2]Role) bool { return IsSoleOfficer(pair[:]) })
	return c
}

// constraintsFor is the charter by which an account is changed: who holds both offices may keep them, and nobody gets the second one.
func constraintsFor(held []Role) roleConstraints {
	if IsSoleOfficer(held) {
		return soleOfficerConstraints()
	}
	return defaultConstraints()
}

// AddSoleOfficer is Add for a site's only security officer, who may be system and security administrator at once.
func (svc *Service) AddSoleOfficer(ctx context.Context, p Profile, roles []Role, until time.Time, groups ...string) (Account, string, error) {
	return svc.addAccount(ctx, soleOfficerConstraints(), p, union(roles, SoleOfficerRoles()), until, groups)
}
