package user

import (
	"reflect"
	"testing"
)

func TestAChangeIsReadBackFromItsAuditLine(t *testing.T) {
	for _, c := range []accountCommand{
		{Stopped: new("left, roles none")},
		{Stopped: new(""), Roles: []Role{RoleDuty, RoleAnalyst}},
		{Roles: []Role{}, Groups: []string{"night", "roles"}, Until: new(int64(1)), Stopped: new("gone")},
		{Groups: []string{}, Until: new(int64(1))},
		{},
	} {
		c.Number = 1
		if got, want := ParseChange(c.auditText()),
			(Change{Roles: c.Roles, Groups: c.Groups, Stopped: c.Stopped}); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, want %+v", c.auditText(), got, want)
		}
	}
}
