package api

import (
	"context"
	"net/http"
	"slices"

	"fengsui/node/auth/user"
)

// RouteRole is the path of one custom role, which the site has defined itself.
const RouteRole = RouteRoles + "/{role}"

// roleRoutes lets the security administrator define roles. The system administrator assigns them to users.
func roleRoutes(router *Router) {
	const tag = "users"
	users := router.Core.Users
	Handle(router, tag, Operation{
		Method:  "GET",
		Path:    RouteRoles,
		ID:      "roles",
		Need:    user.RightViewSite,
		Summary: "What each role may do, and what is asked of logins",
	}, func(context.Context, *NoInput) (RoleList, error) {
		// Rules are the site's login rules, and Bounds the permitted ranges of the numeric ones. SiteRights are the
		// rights that a custom role may have. ApprovalClasses are the classes of action for which the site can require
		// a second person's approval.
		out := RoleList{
			Rights:          user.Rights(),
			Rules:           users.Rules(),
			Bounds:          new(user.Rules).Bounds(),
			ApprovalClasses: user.ApprovalClasses(),
			SiteRights:      user.SiteRoleRights(),
		}
		for _, r := range user.Roles() {
			out.Roles = append(out.Roles, RoleRights{Role: r, Rights: append([]user.Right{}, r.Rights()...)})
		}
		customRoles, err := users.SiteRoles()
		for _, r := range customRoles {
			out.Roles = append(out.Roles, RoleRights{
				Role:        r.Role,
				Rights:      r.Rights,
				Custom:      true,
				Description: r.Description,
			})
		}
		return out, err
	})
	Handle(router, tag, Operation{
		Method:   "POST",
		Path:     RouteRoles,
		ID:       "set-role",
		Need:     user.RightRoles,
		Approval: user.ApproveUsers,
		Summary:  "Define a role of the site's own, or replace it",
	}, func(ctx context.Context, in *Body[user.SiteRole]) (struct{}, error) {
		if err := checkCanDefineRole(CallerOf(ctx), in.Body.Role); err != nil {
			return struct{}{}, err
		}
		return struct{}{}, accountProblem(users.SetRole(ctx, in.Body))
	})
	type role struct {
		Role user.Role `path:"role" maxLength:"64"`
	}
	Handle(router, tag, Operation{
		Method:   "DELETE",
		Path:     RouteRole,
		ID:       "remove-role",
		Need:     user.RightRoles,
		Approval: user.ApproveUsers,
		Summary:  "Remove one that nobody holds",
	}, func(ctx context.Context, in *role) (struct{}, error) {
		if err := checkCanDefineRole(CallerOf(ctx), in.Role); err != nil {
			return struct{}{}, err
		}
		return struct{}{}, accountProblem(users.RemoveRole(ctx, in.Role))
	})
}

// checkCanDefineRole returns an error if the caller may not define or remove the role. A holder of the role may not,
// because they could raise their own rights. A user who is temporarily admitted from a site above may not either,
// because the role would outlast the admission.
func checkCanDefineRole(caller *Caller, role user.Role) error {
	switch {
	case caller.isAdmittedFromAbove():
		return Problemf(CodeRefused, "ask somebody of this site", "a visitor cannot define roles")
	case caller.Session != nil && slices.Contains(caller.Session.Account.SiteRoles(), role):
		return ownRightsProblem()
	}
	return nil
}

// SetRole creates or replaces a custom role.
func (c *Client) SetRole(ctx context.Context, r user.SiteRole) error {
	_, err := Call[struct{}](ctx, c, http.MethodPost, RouteRoles, nil, r)
	return err
}

// RemoveRole removes a custom role that no account holds.
func (c *Client) RemoveRole(ctx context.Context, name string) error {
	_, err := Call[struct{}](ctx, c, http.MethodDelete, FillRoute(RouteRole, name), nil, nil)
	return err
}
