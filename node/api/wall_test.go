package api

import (
	"testing"

	"fengsui/node/auth/user"
)

func TestTheTokenOfAWallDisplayOpensOnlyWhatItShows(t *testing.T) {
	display := func(role user.Role) *Caller {
		account := user.Account{Roles: []user.Role{role}}
		return &Caller{Session: &user.Session{Account: account, TokenName: "hall", TokenRights: []user.Right{user.RightWall}}}
	}
	for _, c := range []struct {
		owner   user.Role
		o       Operation
		allowed bool
	}{
		{user.RoleAnalyst, Operation{ID: "me", OwnAccount: true}, true},
		{user.RoleAnalyst, Operation{ID: "alert-groups", Need: user.RightAlerts}, true},
		{user.RoleSystem, Operation{ID: "alert-groups", Need: user.RightAlerts}, false},
		{user.RoleAnalyst, Operation{ID: "fleet", Need: user.RightViewSite}, true},
		{user.RoleAnalyst, Operation{ID: "query", Need: user.RightAlerts}, false},
		{user.RoleAnalyst, Operation{ID: "open-case", Need: user.RightCases}, false},
		{user.RoleAnalyst, Operation{ID: "make-token", OwnAccount: true}, false},
		{user.RoleAnalyst, Operation{Need: user.RightRaw}, false},
	} {
		if refusal := display(c.owner).Refusal(&c.o); (refusal == nil) != c.allowed {
			t.Errorf("Refusal(%q, %q) for a display of %s = %v, want allowed = %v", c.o.ID, c.o.Need, c.owner, refusal, c.allowed)
		}
	}
}
