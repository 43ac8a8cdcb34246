package user

import "slices"

// Right is a permission that a role can grant. The values are stored in documents and tokens, and must never change.
type Right string

// Rights.
const (
	RightViewSite  Right = "look"     // view the site, its links and statistics, but no alert details
	RightAlerts    Right = "alerts"   // read alerts and search
	RightTriage    Right = "triage"   // claim alerts, mark them as false positives, hand them over
	RightRaw       Right = "raw"      // see packets, payload excerpts and values that are otherwise masked
	RightPolicies  Right = "policies" // read policies and rules
	RightIssue     Right = "issue"    // issue and withdraw policies
	RightSites     Right = "sites"    // invite, approve, revoke sites
	RightSystem    Right = "system"   // manage nodes, backups, replays and limits
	RightUsers     Right = "users"    // add, change and disable accounts
	RightRoles     Right = "roles"    // set the login rules, and approve actions that need an approver
	RightAudit     Right = "audit"    // read, check and export the audit
	RightListUsers Right = "people"   // list accounts
	RightOwnAlerts Right = "own"      // read the alerts about the networks of one's groups
	// RightCases allows work on incidents, warnings and tickets. It covers all of them if the user also has
	// RightAlerts, and otherwise only those of the user's unit (organization).
	RightCases Right = "cases"

	// RightWall makes a token that of a wall display. No role grants it, and the token has no other right.
	RightWall Right = "wall"
	// RightTAXII lets a token read intelligence by TAXII. It is a part of RightPolicies, and no role lists it.
	RightTAXII Right = "taxii"
)

// Rights lists all rights.
func Rights() []Right {
	return []Right{
		RightViewSite, RightAlerts, RightTriage, RightRaw, RightPolicies, RightIssue, RightSites,
		RightSystem, RightUsers, RightRoles, RightAudit, RightListUsers, RightOwnAlerts, RightCases,
	}
}

// Role is a named set of rights.
type Role string

// Built-in roles. The first three are the administrative roles (三员), of which one person may hold at most one.
const (
	RoleSystem   Role = "system"   // system administrator (系统管理员)
	RoleSecurity Role = "security" // security administrator (安全管理员)
	RoleAuditor  Role = "auditor"  // auditor (审计员)
	RoleDuty     Role = "duty"     // duty officer (值班员)
	RoleAnalyst  Role = "analyst"  // analyst (分析员)
	RoleLeader   Role = "leader"   // decision maker (网信办); sees the data needed to decide
	RoleUnit     Role = "unit"     // member of a unit (单位); sees only that unit's data
)

// Roles lists the built-in roles in display order. The audit trail identifies a role by its index here, so new roles
// must be appended.
func Roles() []Role {
	return []Role{RoleSystem, RoleSecurity, RoleAuditor, RoleDuty, RoleAnalyst, RoleLeader, RoleUnit}
}

// Rights returns the rights of a built-in role.
func (r Role) Rights() []Right {
	switch r {
	case RoleSystem:
		return []Right{RightViewSite, RightPolicies, RightSites, RightSystem, RightUsers, RightListUsers}
	case RoleSecurity:
		return []Right{RightViewSite, RightAlerts, RightPolicies, RightIssue, RightRoles, RightListUsers}
	case RoleAuditor:
		return []Right{RightAudit}
	case RoleDuty:
		return []Right{RightViewSite, RightAlerts, RightTriage, RightPolicies, RightCases}
	case RoleAnalyst:
		return []Right{RightViewSite, RightAlerts, RightTriage, RightRaw, RightPolicies, RightCases}
	case RoleLeader:
		return []Right{RightViewSite, RightAlerts, RightCases}
	case RoleUnit:
		return []Right{RightOwnAlerts, RightCases}
	}
	return nil
}

// RolesGrant reports whether one of the built-in roles grants right. For a user, call [Account.HasRight], which also
// covers site-defined roles.
func RolesGrant(roles []Role, right Right) bool {
	return slices.ContainsFunc(roles, func(r Role) bool { return slices.Contains(r.Rights(), right) })
}

// IsAdministrative reports whether r is one of the three administrative roles.
func (r Role) IsAdministrative() bool {
	return r == RoleSystem || r == RoleSecurity || r == RoleAuditor
}

// defaultConstraints returns the rules that this version of the program imposes on accounts' roles: which roles exclude
// each other, and which roles can manage users.
func defaultConstraints() (c roleConstraints) {
	for i, a := range Roles() {
		if slices.Contains(a.Rights(), RightUsers) {
			// A site must keep at least one account with a role that can manage users.
			c.Managers = append(c.Managers, a)
		}
		for _, b := range Roles()[i+1:] {
			// Separation of duties: no account may hold two administrative roles, and an auditor holds no other role.
			bothAdministrative := a.IsAdministrative() && b.IsAdministrative()
			if bothAdministrative || a == RoleAuditor {
				c.Exclusive = append(c.Exclusive, [2]Role{a, b})
			}
		}
	}
	return c
}

// checkRoles returns an error unless all roles are built in.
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
