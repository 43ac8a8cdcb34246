package api

import (
	"context"
	"slices"
	"time"

	"fengsui/node/auth/user"
	"fengsui/node/auth/user/idp"
)

// Days returns n days as a duration.
func Days(n int) time.Duration { return time.Duration(n) * 24 * time.Hour }

// userRoutes registers the routes that manage accounts and access.
//
// Need is the right that a caller must have. RightUsers allows adding, changing and removing accounts. RightRoles
// allows setting the login rules and approving requests. The node's operator calls through the local socket and has no
// session.
//
// An operation with Approval waits for a second person's approval if the site's rules require that. If it also has
// RequesterRepeats, its response is meant only for the requester. The requester then repeats the call after the
// approval to obtain that response.
func userRoutes(r *Router) {
	accessRoutes(r)
	requestRoutes(r)
	roleRoutes(r)
	const tag = "users"
	users := r.Core.Users
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteUsers,
		ID:      "users",
		Need:    user.RightListUsers,
		Summary: "Everybody who has an account here",
	}, func(context.Context, *NoInput) ([]User, error) {
		list, err := users.Accounts()
		out := []User{}
		for i := range list {
			out = append(out, userOf(&list[i]))
		}
		return out, err
	})
	Handle(r, tag, Operation{
		Method:           "POST",
		Path:             RouteUsers,
		ID:               "add-user",
		Approval:         user.ApproveUsers,
		RequesterRepeats: true,
		Need:             user.RightUsers,
		Status:           201,
		Summary:          "Make an account; its first password is shown once",
	}, func(ctx context.Context, in *Body[NewUser]) (FirstPassword, error) {
		u := in.Body
		if err := checkCanAssignRoles(CallerOf(ctx), u.Roles); err != nil {
			return FirstPassword{}, err
		}
		add := users.Add
		// SoleOfficer is for a site that has only one security officer. That account combines administrator roles that
		// are otherwise separated, so only the node's operator, who calls through the local socket, may create it.
		if u.SoleOfficer {
			if !CallerOf(ctx).Local() {
				return FirstPassword{}, Problemf(CodeNotAllowed, "ask the node's operator: fengsui user add --sole",
					"an account with two separated administrator roles cannot be created from the console")
			}
			add = users.AddSoleOfficer
		}
		a, password, err := add(ctx, user.Profile{Name: u.Name, FullName: u.FullName, Unit: u.Unit, Phone: u.Phone},
			u.Roles,
			u.Until, u.Groups...)
		if err != nil {
			return FirstPassword{}, accountProblem(err)
		}
		return FirstPassword{userOf(&a), password}, nil
	})
	type change struct {
		Number uint32 `path:"number"`
		Body   UserChange
	}
	Handle(r, tag, Operation{
		Method:   "PATCH",
		Path:     RouteUser,
		ID:       "change-user",
		Approval: user.ApproveUsers,
		Need:     user.RightUsers,
		Summary:  "Change or stop an account",
	}, func(ctx context.Context, in *change) (User, error) {
		if err := checkCanManageAccount(ctx, users, in.Number, in.Body.Roles); err != nil {
			return User{}, err
		}
		// Users may not change their own roles, groups or expiry time.
		session := CallerOf(ctx).Session
		isOwnAccount := session != nil && session.Account.Number == in.Number
		changesRights := in.Body.Roles != nil || in.Body.Groups != nil || in.Body.Until != nil
		if isOwnAccount && changesRights {
			return User{}, ownRightsProblem()
		}
		c, err := buildUserChange(users, in.Number, &in.Body)
		if err != nil {
			return User{}, accountProblem(err)
		}
		a, err := users.Update(ctx, in.Number, c)
		return userOf(&a), accountProblem(err)
	})
	Handle(r, tag, Operation{
		Method:           "POST",
		Path:             RouteUserReset,
		ID:               "reset-user",
		Approval:         user.ApproveUsers,
		RequesterRepeats: true,
		Need:             user.RightUsers,
		Summary:          "Give a new first password and take the second factors away",
	}, func(ctx context.Context, in *userNumberInput) (FirstPassword, error) {
		if err := checkCanManageAccount(ctx, users, in.Number, nil); err != nil {
			return FirstPassword{}, err
		}
		password, err := users.Reset(ctx, in.Number)
		if err != nil {
			return FirstPassword{}, accountProblem(err)
		}
		a, err := users.Account(in.Number)
		// A caller without a session is the node's operator. A reset by the operator raises an alert, because it could
		// be the takeover of an account.
		if CallerOf(ctx).Session == nil {
			r.Core.OnOperatorReset(&a)
		}
		return FirstPassword{userOf(&a), password}, accountProblem(err)
	})
	// Create a one-time login link for an account that has not been used yet. The link replaces the account's first
	// password, and is valid only on this node.
	Handle(r, tag, Operation{
		Method:           "POST",
		Path:             RouteUserLink,
		ID:               "link-user",
		Approval:         user.ApproveUsers,
		RequesterRepeats: true,
		Audited:          true,
		Need:             user.RightUsers,
		Summary:          "Make a link that opens a new account once, at this node",
	}, func(ctx context.Context, in *userNumberInput) (LoginLink, error) {
		if err := checkCanManageAccount(ctx, users, in.Number, nil); err != nil {
			return LoginLink{}, err
		}
		link, err := users.NewLoginLink(in.Number)
		if err != nil {
			return LoginLink{}, Problemf(CodeConflict, "", "%v", err)
		}
		return LoginLink{link}, nil
	})
	userRemovalRoute(r)
	userSessionRoutes(r)
}

// userRemovalRoute registers the route that removes an account.
func userRemovalRoute(r *Router) {
	users := r.Core.Users
	Handle(r, "users", Operation{
		Method:   "DELETE",
		Path:     RouteUser,
		ID:       "remove-user",
		Approval: user.ApproveUsers,
		Need:     user.RightUsers,
		Summary:  "Remove an account for good; the audit keeps its number and name",
	}, func(ctx context.Context, in *userNumberInput) (struct{}, error) {
		if err := checkCanManageAccount(ctx, users, in.Number, nil); err != nil {
			return struct{}{}, err
		}
		if session := CallerOf(ctx).Session; session != nil && session.Account.Number == in.Number {
			return struct{}{}, ownRightsProblem()
		}
		return struct{}{}, accountProblem(users.Remove(ctx, in.Number))
	})
}

// userSessionRoutes registers the routes that unlock an account, and list and end its sessions.
func userSessionRoutes(r *Router) {
	const tag = "users"
	users := r.Core.Users
	Handle(r, tag, Operation{
		Method:  "POST",
		Path:    RouteUserUnlock,
		ID:      "unlock-user",
		Need:    user.RightUsers,
		Summary: "Open an account that was locked by failures, or because it was not used",
	}, func(ctx context.Context, in *userNumberInput) (struct{}, error) {
		if err := checkCanManageAccount(ctx, users, in.Number, nil); err != nil {
			return struct{}{}, err
		}
		return struct{}{}, accountProblem(users.Unlock(ctx, in.Number))
	})
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteUserSessions,
		ID:      "user-sessions",
		Need:    user.RightListUsers,
		Summary: "Where somebody is logged in",
	}, func(_ context.Context, in *userNumberInput) ([]Session, error) {
		list, err := users.Sessions(in.Number)
		return sessionsOf(list, "" /* currentID */), accountProblem(err)
	})
	Handle(r, tag, Operation{
		Method:  "DELETE",
		Path:    RouteUserSessions,
		ID:      "end-user-sessions",
		Need:    user.RightUsers,
		Summary: "Log somebody out everywhere",
	}, func(ctx context.Context, in *userNumberInput) (struct{}, error) {
		if err := checkCanManageAccount(ctx, users, in.Number, nil); err != nil {
			return struct{}{}, err
		}
		return struct{}{}, accountProblem(users.EndAllSessions(ctx, in.Number))
	})
}

// isAdmittedFromAbove reports whether the caller is a user of a site above who has been admitted to this site for a
// limited time. Messages call such a user a visitor.
func (c *Caller) isAdmittedFromAbove() bool {
	return c.Session != nil && c.Session.Account.Source == user.SourceAbove
}

func ownRightsProblem() error {
	return Problemf(CodeRefused, "ask another administrator", "you cannot change your own permissions")
}

// accessRoutes registers the access settings that go beyond single accounts: login rules, groups, admissions (temporary
// access for users of a site above) and external user directories.
func accessRoutes(r *Router) {
	const tag = "users"
	users := r.Core.Users
	// Replace the site's rules for passwords and logins.
	Handle(r, tag, Operation{
		Method:          "PUT",
		Path:            RouteLoginRules,
		ID:              "set-login-rules",
		Need:            user.RightRoles,
		Approval:        user.ApproveRules,
		NeedsRecentAuth: true,
		Summary:         "Change what is asked of passwords and logins",
	}, func(ctx context.Context, in *Body[user.Rules]) (struct{}, error) {
		return struct{}{}, accountProblem(users.SetRules(ctx, in.Body))
	})
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteUserGroups,
		ID:      "groups",
		Need:    user.RightListUsers,
		Summary: "The groups of people",
	}, func(context.Context, *NoInput) ([]user.Group, error) {
		return users.Groups()
	})
	Handle(r, tag, Operation{
		Method:   "POST",
		Path:     RouteUserGroups,
		ID:       "set-group",
		Need:     user.RightUsers,
		Approval: user.ApproveUsers,
		Summary:  "Make a group or replace it",
	}, func(ctx context.Context, in *Body[user.Group]) (struct{}, error) {
		// Changing a group to which the caller belongs would change the caller's own rights.
		session := CallerOf(ctx).Session
		if session != nil && slices.Contains(session.Account.Groups, in.Body.Name) {
			return struct{}{}, ownRightsProblem()
		}
		return struct{}{}, accountProblem(users.SetGroup(ctx, in.Body))
	})
	type group struct {
		Name string `path:"name"`
	}
	Handle(r, tag, Operation{
		Method:   "DELETE",
		Path:     RouteUserGroup,
		ID:       "remove-group",
		Need:     user.RightUsers,
		Approval: user.ApproveUsers,
		Summary:  "Remove a group",
	}, func(ctx context.Context, in *group) (struct{}, error) {
		return struct{}{}, accountProblem(users.RemoveGroup(ctx, in.Name))
	})
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteAdmissions,
		ID:      "admissions",
		Need:    user.RightListUsers,
		Summary: "Who of the sites above may come in",
	}, func(context.Context, *NoInput) ([]user.Admission, error) {
		return users.Admissions()
	})
	// Create an admission. If it names a user of a site above, it gives that user roles here. Otherwise it delegates
	// roles: any user who holds one of them at the site above also holds it here.
	Handle(r, tag, Operation{
		Method:   "POST",
		Path:     RouteAdmissions,
		ID:       "admit",
		Need:     user.RightUsers,
		Approval: user.ApproveUsers,
		Summary:  "Let somebody of a site above in, or delegate roles to it, for a time",
	}, func(ctx context.Context, in *Body[user.Admission]) (user.Admission, error) {
		caller := CallerOf(ctx)
		if caller.isAdmittedFromAbove() {
			return user.Admission{}, Problemf(CodeRefused, "ask somebody of this site", "a visitor cannot admit others")
		}
		if err := checkCanAssignRoles(caller, in.Body.Roles); err != nil {
			return user.Admission{}, err
		}
		a, err := users.Admit(ctx, in.Body)
		return a, accountProblem(err)
	})
	type admission struct {
		ID string `path:"id" maxLength:"16"`
	}
	// End an admission before it expires.
	Handle(r, tag, Operation{
		Method:   "DELETE",
		Path:     RouteAdmission,
		ID:       "end-admission",
		Approval: user.ApproveUsers,
		Need:     user.RightUsers,
		Summary:  "End that before its time",
	}, func(ctx context.Context, in *admission) (struct{}, error) {
		return struct{}{}, accountProblem(users.EndAdmission(ctx, in.ID))
	})
	Handle(r, tag, Operation{
		Method:  "GET",
		Path:    RouteDirectories,
		ID:      "directories",
		Need:    user.RightListUsers,
		Summary: "The LDAP server and the OpenID provider that people may come from",
	}, func(context.Context, *NoInput) (idp.Directories, error) {
		return users.Directories()
	})
	// Replace the settings of the external user directories (LDAP and OpenID). A secret that the request omits keeps
	// its stored value.
	Handle(r, tag, Operation{
		Method:  "PUT",
		Path:    RouteDirectories,
		ID:      "set-directories",
		Need:    user.RightRoles,
		Summary: "Replace them, at the local socket only; a secret that is left out stays",
	}, func(ctx context.Context, in *Body[idp.Directories]) (struct{}, error) {
		// Only the node's operator, who has no session, may configure directories.
		if CallerOf(ctx).Session != nil {
			return struct{}{}, Problemf(CodeRefused, "ask the node's operator: fengsui user directories",
				"whoever configures a directory can log in as any user in it")
		}
		return struct{}{}, accountProblem(users.SetDirectories(ctx, in.Body))
	})
}

// buildUserChange merges the requested changes with the account's unchanged profile fields.
func buildUserChange(users *user.Service, number uint32, u *UserChange) (user.Change, error) {
	c := user.Change{
		IfRevision:     u.Revision,
		Roles:          u.Roles,
		Groups:         u.Groups,
		Until:          u.Until,
		DisabledReason: u.DisabledReason,
	}
	if u.FullName == nil && u.Unit == nil && u.Phone == nil {
		return c, nil
	}
	a, err := users.Account(number)
	if err != nil {
		return c, err
	}
	p := a.Profile
	// Overwrite each profile field that the request sets.
	for _, x := range []struct{ to, from *string }{{&p.FullName, u.FullName}, {&p.Unit, u.Unit}, {&p.Phone, u.Phone}} {
		if x.from != nil {
			*x.to = *x.from
		}
	}
	c.Profile = &p
	return c, nil
}

// userOf converts an account to its API form. The API has more descriptive names for several fields. For example, Fresh
// becomes MustChangePassword.
func userOf(a *user.Account) User {
	return User{
		Number:              a.Number,
		Revision:            a.Revision,
		Name:                a.Name,
		FullName:            a.FullName,
		Unit:                a.Unit,
		Phone:               a.Phone,
		Roles:               a.Roles,
		Created:             a.Made,
		Until:               a.Until,
		DisabledReason:      a.Stopped,
		LockedUntil:         a.Locked,
		MustChangePassword:  a.Fresh,
		Factors:             factorsOf(a),
		LastLogin:           a.Seen,
		LastLoginFrom:       a.From,
		Sessions:            a.Sessions,
		DirectRoles:         append([]user.Role{}, a.Own...),
		Groups:              append([]string{}, a.Groups...),
		Source:              a.Source,
		LockedForInactivity: a.Unused,
	}
}

// checkCanAssignRoles stops a caller from creating or taking over an account whose role supervises the caller's own.
// The node's operator, who has no session, may assign any role, and appoints the three administrators (三员): system
// administrator, security administrator and auditor. A system administrator assigns the other roles.
func checkCanAssignRoles(caller *Caller, roles []user.Role) error {
	if caller.Session == nil {
		return nil
	}
	for _, r := range roles {
		// A user who is temporarily admitted from a site above must not control an administrator's account.
		if r.IsAdministrative() && caller.isAdmittedFromAbove() {
			return Problemf(CodeNotAllowed, "ask somebody of this site",
				"a visitor cannot manage an account of the role %s: it would outlast the admission", r)
		}
		// Only a caller with the right to manage roles may control the account of a security administrator or an
		// auditor.
		if (r == user.RoleSecurity || r == user.RoleAuditor) && !caller.Session.Account.HasRight(user.RightRoles) {
			return Problemf(CodeNotAllowed, "ask the node's operator: fengsui user",
				"you cannot manage an account of the role %s: that role supervises yours", r)
		}
	}
	return nil
}

// checkCanManageAccount is like checkCanAssignRoles for an existing account, and also considers its current roles.
func checkCanManageAccount(ctx context.Context, users *user.Service, number uint32, roles []user.Role) error {
	a, err := users.Account(number)
	if err != nil {
		return accountProblem(err)
	}
	if a.IsRemoved() {
		return accountProblem(user.ErrUnknown)
	}
	return checkCanAssignRoles(CallerOf(ctx), append(a.Roles, roles...))
}

// userNumberInput is the input of a route that concerns one account.
type userNumberInput struct {
	Number uint32 `path:"number"`
}
