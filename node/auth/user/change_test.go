package user

import (
	"reflect"
	"testing"
)

func TestAChangeIsReadBackFromItsAuditLine(t *testing.T) {
	for _, c := range []accountCommand{
		{DisabledReason: new("left, roles none")},
		{DisabledReason: new(""), Roles: []Role{RoleDuty, RoleAnalyst}},
		{Roles: []Role{}, Groups: []string{"night", "roles"}, Until: new(int64(1)), DisabledReason: new("gone")},
		{Groups: []string{}, Until: new(int64(1))},
		{},
	} {
		c.Number = 1
		if got, want := ParseChange(c.auditText()),
			(Change{
				Roles:          c.Roles,
				Groups:         c.Groups,
				DisabledReason: c.DisabledReason,
			}); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, want %+v", c.auditText(), got, want)
		}
	}
}
