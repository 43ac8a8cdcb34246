package integration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

func TestASiteDefinesARoleAndNobodyRaisesTheirOwnRights(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.add("440106", "n1", "")
		operator := n.operatorDesk()
		security, system := operator.hire("liang", user.RoleSecurity), operator.hire("liu", user.RoleSystem)
		role := func(rights ...user.Right) user.SiteRole { return user.SiteRole{Role: "观察员", Rights: rights} }
		holds := api.UserChange{Roles: []user.Role{user.RoleSecurity, "观察员"}}

		system.call(api.CodeNotAllowed, "POST /roles", role(user.RightViewSite), nil)
		security.call(api.CodeBadRequest, "POST /roles", role(user.RightViewSite, user.RightAudit), nil)
		security.call("", "POST /roles", role(user.RightViewSite), nil)
		wu := system.hire("wu", "观察员")
		wu.call("", "GET /roles", nil, nil)
		wu.call(api.CodeNotAllowed, "GET /alerts", nil, nil)
		security.call("", "POST /roles", role(user.RightViewSite, user.RightAlerts), nil)
		wu.call("", "GET /alerts", nil, nil)
		wu.call(api.CodeNotFound, "GET /triage/groups/1/similar", nil, nil)
		var me api.Me
		if wu.call("", "GET /me", nil,
			&me); !slices.Equal(me.Rights, []user.Right{user.RightViewSite, user.RightAlerts}) {
			s.t.Errorf("rights %v", me.Rights)
		}
		security.call("", "POST /roles", role(user.RightViewSite), nil)
		wu.call(api.CodeNotAllowed, "GET /alerts", nil, nil)

		system.call(api.CodeRefused, fmt.Sprint("PATCH /users/", system.number),
			api.UserChange{Roles: []user.Role{user.RoleSystem, "观察员"}}, nil)
		operator.call(api.CodeConflict,
			"POST /users", api.NewUser{Name: "zheng", Roles: []user.Role{user.RoleAuditor, "观察员"}}, nil)
		operator.call("", fmt.Sprint("PATCH /users/", security.number), holds, nil)
		s.pass(time.Minute) // for a new one-time code
		security.login()
		security.call(api.CodeRefused, "POST /roles", role(user.RightViewSite, user.RightAlerts, user.RightRaw), nil)

		operator.call(api.CodeConflict, "DELETE /roles/观察员", nil, nil)
		operator.call("", fmt.Sprint("PATCH /users/", security.number), api.UserChange{Roles: holds.Roles[:1]}, nil)
		system.call("", fmt.Sprint("PATCH /users/", wu.number), api.UserChange{Roles: []user.Role{user.RoleUnit}}, nil)
		wu.call(api.CodeLogin, "GET /me", nil, nil)
		operator.call("", "DELETE /roles/观察员", nil, nil)
		s.until("the audit", func() error {
			return auditHas(n.auditOf("440106", time.Time{}), "user 1|role 观察员|rights: alerts, look|",
				"user 2|user 3|account made, roles 观察员|", "role 观察员|removed|", "call: set-role|not_allowed")
		})
	})
}

func TestLoginsLocksPoliciesAndAccountsAreAuditedAtEveryNode(t *testing.T) {
	bubble(t, func(s *sim) {
		n1 := s.add("440106", "n1", "")
		n2 := n1.peer("n2")
		s.until("two voters", func() error { return n1.has(2) })
		operator := n1.operatorDesk()
		security, system := operator.hire("liang", user.RoleSecurity), operator.hire("liu", user.RoleSystem)
		chen := system.hire("chen", user.RoleDuty)
		for range user.DefaultRules().Failures {
			chen.mistype()
		}
		security.call("",
			"POST /policies", api.PolicyRequest{Kind: "blocklist", Name: "b", Body: []byte("203.0.113.7\n")}, nil)
		system.call("", "PATCH /users/3", api.UserChange{Roles: []user.Role{user.RoleAnalyst}}, nil)
		system.call("", "PATCH /users/3", api.UserChange{DisabledReason: new("has left")}, nil)
		for _, n := range []*simNode{n1, n2} {
			s.until("the audit at "+n.cfg.Node, func() error {
				return auditHas(n.auditOf("440106", time.Time{}), "user 3|user 3|logged in with password|",
					"stranger|user 3|login|wrong name or password", " after 5 failures|",
					"user 1|440106/blocklist/b|", "user 2|user 3|account made, roles duty|",
					"user 2|user 3|roles analyst|", "user 2|user 3|stopped: has left|")
			})
		}
	})
}
