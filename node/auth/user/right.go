package user

import "slices"

// Right is one thing that a role may let somebody do. The words stand in documents and tokens and never change.
type Right string

// Rights.
const (
	RightLook     Right = "look"     // the site, its lines, its numbers; no alert in detail
	RightAlerts   Right = "alerts"   // read alerts and search
	RightTriage   Right = "triage"   // take alerts, mark them false, hand them on
	RightRaw      Right = "raw"      // packets, payload excerpts, masked values
	RightPolicies Right = "policies" // read policies and rules
	RightIssue    Right = "issue"    // issue and take back policies
	RightSites    Right = "sites"    // invite, approve, revoke sites
	RightSystem   Right = "system"   // nodes, backups, replays, limits
	RightUsers    Right = "users"    // add, change and stop accounts
	RightRoles    Right = "roles"    // set the rules for logins, and agree to what takes an approver
	RightAudit    Right = "audit"    // read, check and export the audit
	RightPeople   Right = "people"   // see who has an account
	RightOwn      Right = "own"      // read the alerts about the networks of one's groups
	RightCases    Right = "cases"    // work on incidents, warnings and tickets: with RightAlerts on all, else on those of one's unit
)

// Rights lists all of them.
func Rights() []Right {
	return []Right{RightLook, RightAlerts, RightTriage, RightRaw, RightPolicies, RightIssue, RightSites, RightSystem, RightUsers, RightRoles, RightAudit, RightPeople, RightOwn, RightCases}
}

// Role is a set of rights that goes with an office.
type Role string

// Roles. The first three are the three offices (三员) of which one person holds at most one.
const (
	RoleSystem   Role = "system"   // 系统管理员
	RoleSecurity Role = "security" // 安全管理员
	RoleAuditor  Role = "auditor"  // 审计员
	RoleDuty     Role = "duty"     // 值班员
	RoleAnalyst  Role = "analyst"  // 分析员
	RoleLeader   Role = "leader"   // 网信办: decides, and sees what that takes
	RoleUnit     Role = "unit"     // 单位: sees only its own
)

// Roles lists the built-in ones, as a person would. The audit knows a role by its place here: append.
func Roles() []Role {
	return []Role{RoleSystem, RoleSecurity, RoleAuditor, RoleDuty, RoleAnalyst, RoleLeader, RoleUnit}
}

// Rights returns what a role lets somebody do.
func (r Role) Rights() []Right {
	switch r {
	case RoleSystem:
		return []Right{RightLook, RightPolicies, RightSites, RightSystem, RightUsers, RightPeople}
	case RoleSecurity:
		return []Right{RightLook, RightAlerts, RightPolicies, RightIssue, RightRoles, RightPeople}
	case RoleAuditor:
		return []Right{RightAudit}
	case RoleDuty:
		return []Right{RightLook, RightAlerts, RightTriage, RightPolicies, RightCases}
	case RoleAnalyst:
		return []Right{RightLook, RightAlerts, RightTriage, RightRaw, RightPolicies, RightCases}
	case RoleLeader:
		return []Right{RightLook, RightAlerts, RightCases}
	case RoleUnit:
		return []Right{RightOwn, RightCases}
	}
	return nil
}

// May tells whether one of the built-in roles gives a right. For a person, ask Account.May: it also knows the site's own roles.
func May(roles []Role, right Right) bool {
	return slices.ContainsFunc(roles, func(r Role) bool { return slices.Contains(r.Rights(), right) })
}

// IsAdministrative tells whether a role is one of the three offices.
func (r Role) IsAdministrative() bool {
	return r == RoleSystem || r == RoleSecurity || r == RoleAuditor
}

// defaultConstraints is what this version of the program holds of roles.
func defaultConstraints() (c roleConstraints) {
	for i, a := range Roles() {
		if slices.Contains(a.Rights(), RightUsers) {
			c.Managers = append(c.Managers, a)
		}
		for _, b := range Roles()[i+1:] {
			if a.IsAdministrative() && b.IsAdministrative() || a == RoleAuditor { // whoever checks does nothing that is checked
				c.Exclusive = append(c.Exclusive, [2]Role{a, b})
			}
		}
	}
	return c
}

// checkRoles refuses all but built-in roles.
func checkRoles(roles []Role) error { return checkKnownRoles(roles, Roles()) }

func checkKnownRoles(roles, known []Role) error {
	if len(roles) > len(known) {
		return invalidf("%d roles are more than there are", len(roles))
	}
	for _, r := range roles {
		if !slices.Contains(known, r) {
			return invalidf("there is no role %q: want %s", r, joinWithCommas(known))
		}
	}
	return nil
}
