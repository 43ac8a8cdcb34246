package user

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/node/storage/docstore"
)

// Site-defined roles are kept in the document store. Accounts and groups hold only the names of their roles. A node
// that runs an earlier release can therefore apply the replicated account commands like any other node. It grants no
// rights for a role name that it does not know.

// SiteRole is a role that a site has defined itself.
type SiteRole struct {
	Role        Role    `json:"role" minLength:"1" maxLength:"64"`
	Rights      []Right `json:"rights" minItems:"1"`
	Description string  `json:"description,omitempty" maxLength:"200"`
}

type roleDocument struct {
	docstore.Head
	SiteRole
}

// Limits of site-defined roles.
const (
	siteRolesMax            = 64
	maxAssignedRoles        = 16 // per account or group
	roleBytesMax            = 64
	maxRoleDescriptionRunes = 200
	rolesCollection         = "roles"
)

// AuditRolePrefix is the prefix of the audit object for a site-defined role.
const AuditRolePrefix = "role "

// reservedRoleNames cannot be used for site-defined roles. The command line and the audit trail use "none" for an empty
// list. The others are the Chinese names of built-in roles, which would mislead the approver of a change.
var reservedRoleNames = []Role{"none", "系统管理员", "安全管理员", "审计员", "值班员", "分析员", "领导", "单位"}

// IsBuiltIn reports whether r is a built-in role rather than a site-defined one.
func (r Role) IsBuiltIn() bool { return slices.Contains(Roles(), r) }

// SiteRoleRights lists the rights that a site-defined role may have. The other rights are reserved for the three
// administrative roles.
func SiteRoleRights() []Right {
	return []Right{
		RightViewSite, RightAlerts, RightTriage, RightRaw, RightPolicies, RightListUsers, RightOwnAlerts, RightCases,
	}
}

// prerequisites returns the rights of which a role needs at least one in addition to r. A user must be able to see the
// data to act on it.
func (r Right) prerequisites() []Right {
	switch r {
	case RightAlerts, RightPolicies, RightListUsers:
		return []Right{RightViewSite}
	case RightTriage, RightRaw:
		return []Right{RightAlerts}
	case RightCases:
		return []Right{RightAlerts, RightOwnAlerts}
	}
	return nil
}

func (r *SiteRole) check() error {
	isInvalid := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '-' && c != '_' }
	switch lower := Role(strings.ToLower(string(r.Role))); {
	case r.Role == "" || len(r.Role) > roleBytesMax || strings.ContainsFunc(string(r.Role), isInvalid):
		return invalidf("the role name %.80q: want up to %d bytes of letters, digits, - and _", r.Role, roleBytesMax)
	case lower.IsBuiltIn() || slices.Contains(reservedRoleNames, lower):
		return invalidf("the role name %s is reserved, and built-in roles cannot be changed: choose another name",
			r.Role)
	case utf8.RuneCountInString(r.Description) > maxRoleDescriptionRunes:
		return invalidf("the description of a role has at most %d characters", maxRoleDescriptionRunes)
	case len(r.Rights) == 0:
		return invalidf("a role needs a right")
	}
	for _, right := range r.Rights {
		switch needs := right.prerequisites(); {
		case !slices.Contains(Rights(), right):
			return invalidf("there is no right %.80q: want %s", right, joinWithCommas(SiteRoleRights()))
		case !slices.Contains(SiteRoleRights(), right):
			return invalidf(
				"the right %s stays with the system administrator, the security administrator or the auditor: want %s",
				right, joinWithCommas(SiteRoleRights()))
		case needs != nil &&
			!slices.ContainsFunc(needs, func(right Right) bool { return slices.Contains(r.Rights, right) }):
			return invalidf("the right %s needs one of these beside it: %s", right, joinWithCommas(needs))
		}
	}
	return nil
}

// roleDocuments returns the site-defined roles by name. A service without a document store has none.
func (svc *Service) roleDocuments() (map[string]*roleDocument, error) {
	if svc.roles == nil {
		return nil, nil
	}
	return svc.roles.All()
}

// SiteRoles lists the site-defined roles, sorted by name.
func (svc *Service) SiteRoles() ([]SiteRole, error) {
	all, err := svc.roleDocuments()
	list := make([]SiteRole, 0, len(all))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		list = append(list, all[name].SiteRole)
	}
	return list, err
}

// SetRole creates or replaces a role. The new rights apply from each holder's next call.
func (svc *Service) SetRole(ctx context.Context, r SiteRole) error {
	if svc.roles == nil {
		return invalidf("this node keeps no roles of the site's own")
	}
	if err := r.check(); err != nil {
		return err
	}
	// With a single list, union sorts it and removes duplicates.
	r.Rights = union(r.Rights)
	err := docstore.Retry(func() error {
		all, err := svc.roles.All()
		if err != nil {
			return err
		}
		d := &roleDocument{docstore.Head{ID: string(r.Role)}, r}
		if old := all[d.ID]; old != nil {
			d.Version = old.Version
		}
		return svc.cfg.Documents.Commit(ctx, AuditRolePrefix+d.ID, "rights: "+joinWithCommas(r.Rights),
			svc.roles.Put(d))
	})
	if errors.Is(err, docstore.ErrFull) {
		return refuse(codeFull, "%d roles are as many as a site may define", siteRolesMax)
	}
	return err
}

// RemoveRole removes a role. It fails if an account or group has the role, so that a later role of the same name starts
// without holders.
func (svc *Service) RemoveRole(ctx context.Context, name Role) error {
	return docstore.Retry(func() error {
		all, err := svc.roleDocuments()
		if err != nil {
			return err
		}
		if all[string(name)] == nil {
			return refuse(codeMissing, "the site has defined no role %.80q", name)
		}
		if err := svc.checkUnassigned(name); err != nil {
			return err
		}
		return svc.cfg.Documents.Commit(ctx, AuditRolePrefix+string(name),
			"removed", svc.roles.Remove(all[string(name)]))
	})
}

func (svc *Service) checkUnassigned(name Role) error {
	groups, err := svc.Groups()
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(groups, func(g Group) bool { return slices.Contains(g.Roles, name) }); i >= 0 {
		return refuse(codeConflict, "the group %s has the role %s: take it away first", groups[i].Name, name)
	}
	people, err := svc.Accounts()
	// Own lists the roles that an account has directly, not through a group.
	if i := slices.IndexFunc(people, func(a Account) bool { return slices.Contains(a.Own, name) }); i >= 0 {
		return refuse(codeConflict, "the account %s has the role %s: take it away first", people[i].Name, name)
	}
	return err
}

// siteRolesOf returns those among roles that are not built in.
func siteRolesOf(roles []Role) []Role { return slices.DeleteFunc(slices.Clone(roles), Role.IsBuiltIn) }

// SiteRoles returns those of the account's roles that its site has defined.
func (a *Account) SiteRoles() []Role { return siteRolesOf(a.Roles) }

// HasRight reports whether one of the account's roles grants right. RolesGrant covers the built-in roles, and a.granted
// holds the rights from site-defined roles.
func (a *Account) HasRight(right Right) bool {
	if right == RightTAXII {
		right = RightPolicies
	}
	return RolesGrant(a.Roles, right) || slices.Contains(a.granted, right)
}

// siteRoleRights returns the rights granted by the site-defined roles among roles. An auditor must not hold a
// site-defined role, and gets no rights from one. The check is repeated here because a node of an earlier release may
// have put an auditor into a group that has such a role.
func (svc *Service) siteRoleRights(roles []Role) (rights []Right) {
	siteRoles := siteRolesOf(roles)
	if len(siteRoles) == 0 || slices.Contains(roles, RoleAuditor) {
		return nil
	}
	all, err := svc.roleDocuments()
	if err != nil {
		svc.log.Error("the site's own roles cannot be read, and give no rights meanwhile", "error", err)
		return nil
	}
	for _, name := range siteRoles {
		if d := all[string(name)]; d != nil {
			rights = union(rights, d.Rights)
		}
	}
	return slices.DeleteFunc(rights, func(r Right) bool { return !slices.Contains(SiteRoleRights(), r) })
}

// withSiteRoles checks that all roles are built in or site-defined. It returns c with additional constraints, which
// make each site-defined role mutually exclusive with the auditor role.
func (svc *Service) withSiteRoles(c roleConstraints, roles []Role) (roleConstraints, error) {
	defined, err := svc.SiteRoles()
	if err != nil {
		return c, err
	}
	known := Roles()
	for _, r := range defined {
		known = append(known, r.Role)
		c.Exclusive = append(c.Exclusive, [2]Role{RoleAuditor, r.Role})
	}
	if len(roles) > maxAssignedRoles {
		return c, invalidf("an account or a group has at most %d roles", maxAssignedRoles)
	}
	return c, checkKnownRoles(roles, known)
}
