package user

import (
	"errors"
	"testing"
	"time"
)

func TestARemovedAccountLeavesOnlyItsNumberAndName(t *testing.T) {
	s, ctx := open(t), t.Context()
	token := s.hire("li", RoleDuty)
	s.factor(token, "totp")
	number := s.me(token).Account.Number
	s.must(s.SetGroup(ctx, Group{Name: "night", Roles: []Role{RoleAnalyst}}))
	profile := Profile{FullName: "李明", Unit: "教育局", Phone: "13800000000"}
	_, err := s.Update(ctx, number, Change{Profile: &profile})
	s.must(err)
	otherToken := s.hire("wang", RoleDuty)
	other := s.me(otherToken).Account.Number
	_, err = s.Update(ctx, other, Change{Groups: []string{"night"}})
	s.must(err)

	s.must(s.Remove(ctx, number))
	s.must(s.Remove(ctx, other))

	if list, err := s.Accounts(); err != nil || len(list) != 0 {
		t.Errorf("got the accounts %+v and %v, want none", list, err)
	}
	for n, name := range map[uint32]string{number: "li", other: "wang"} {
		a, err := s.Account(n)
		s.must(err)
		if a.Profile != (Profile{Name: name}) || len(a.Roles)+len(a.Groups)+len(a.Factors)+a.Recovery != 0 {
			t.Errorf("got %+v, want only the name %s", a, name)
		}
	}
	if got := s.AuditNameResolver()(auditObject(number)); got != "li" {
		t.Errorf("the audit got the name %q, want li", got)
	}
	if !s.ended(token) {
		t.Error("got a valid session, want it ended")
	}
	if _, err := s.login("li", good, office); !is[*DeniedError](err) {
		t.Errorf("login: got %v, want a denial", err)
	}
	if _, err := s.Update(ctx, number, Change{DisabledReason: new("")}); !errors.Is(err, ErrUnknown) {
		t.Errorf("enabling: got %v, want ErrUnknown", err)
	}
	_, _, err = s.Add(ctx, Profile{Name: "LI"}, []Role{RoleDuty}, time.Time{})
	expect(t, err, "a removed account keeps this name")
}

// A node of an earlier release offers to enable a removed account, which must not bring back the old password.
func TestARemovedAccountThatIsEnabledAgainHasNoOldPassword(t *testing.T) {
	s, ctx := open(t), t.Context()
	number := s.me(s.hire("li", RoleDuty)).Account.Number
	s.must(s.Remove(ctx, number))
	_, err := s.propose(ctx, KindAccount, accountCommand{Number: number, Roles: []Role{RoleDuty}, DisabledReason: new("")})
	s.must(err)
	if _, err := s.login("li", good, office); !is[*DeniedError](err) {
		t.Errorf("got %v, want a denial", err)
	}
}

func TestRemovalsThatAreRefusedChangeNothing(t *testing.T) {
	s, ctx := open(t), t.Context()
	token := s.hire("admin", RoleSystem)
	admin := s.me(token).Account.Number
	expect(t, s.Remove(ctx, admin), "nobody else may manage accounts")
	if s.ended(token) {
		t.Error("got the last administrator logged out, want the session kept")
	}
	external, reason := s.syncExternalAccount(ctx, Profile{Name: "zhou"}, "uid=zhou",
		accountCommand{Source: SourceLDAP, Roles: []Role{RoleDuty}})
	if reason != "" {
		t.Fatal(reason)
	}
	expect(t, s.Remove(ctx, external.Number), "remove it there")
	_, err := s.Update(ctx, external.Number, Change{DisabledReason: new(RemovedReason)})
	expect(t, err, "reserved")
	if err := s.Remove(ctx, 99); !errors.Is(err, ErrUnknown) {
		t.Errorf("got %v, want ErrUnknown", err)
	}
	if list, err := s.Accounts(); err != nil || len(list) != 2 {
		t.Errorf("got %d accounts and %v, want 2", len(list), err)
	}
}
