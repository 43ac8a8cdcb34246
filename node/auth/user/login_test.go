package user

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// hire makes an account, logs in and sets the password good.
func (s *site) hire(name string, roles ...Role) (token string) {
	s.t.Helper()
	_, first, err := s.Add(s.t.Context(), Profile{Name: name}, roles, time.Time{})
	s.must(err)
	w, err := s.login(name, first, office)
	s.must(err)
	token, err = s.SetPassword(s.t.Context(), s.me(w.Token), first, good)
	s.must(err)
	return token
}

func (s *site) me(token string) *Session {
	s.t.Helper()
	me, err := s.Session(token, true)
	s.must(err)
	return me
}

// knock takes the first step with the password good.
func (s *site) knock(name string) LoginResult {
	s.t.Helper()
	w, err := s.login(name, good, office)
	s.must(err)
	return w
}

func (s *site) ended(token string) bool {
	_, err := s.Session(token, true)
	return errors.Is(err, ErrNoSession)
}

func is[E error](err error) bool {
	var target E
	return errors.As(err, &target)
}

func TestRulesAreTheSitesWithinTheirBounds(t *testing.T) {
	s := open(t)
	for i, bound := range new(Rules).Bounds() {
		for _, n := range []int{bound.Min - 1, bound.Max + 1} {
			r := DefaultRules()
			*r.Bounds()[i].Value = n
			if err := s.SetRules(t.Context(), r); !is[*InvalidError](err) {
				t.Errorf("%s %d: %v", bound.Name, n, err)
			}
		}
	}
	token, r := s.hire("li", RoleDuty), DefaultRules()
	r.Length, r.Failures = 20, 3
	s.must(New(s.cfg).SetRules(t.Context(), r)) // at another node
	if _, err := s.SetPassword(t.Context(), s.me(token), good, "Yu men 9 Guan!"); !is[*WeakPasswordError](err) {
		t.Errorf("14 letters: %v", err)
	}
	for range 3 { // guessing the old password is guessing too
		_, _ = s.SetPassword(t.Context(), s.me(token), "wrong", "")
	}
	if _, err := s.login("li", good, office); !is[*DeniedError](err) {
		t.Errorf("after three failures: %v", err)
	}
}

func TestGroupsGiveRolesButNoOffice(t *testing.T) {
	s, ctx := open(t), t.Context()
	s.hire("li", RoleDuty)
	s.hire("zheng", RoleAuditor)
	if err := s.SetGroup(ctx, Group{Name: "night", Roles: []Role{RoleSecurity}}); !is[*InvalidError](err) {
		t.Errorf("a group of an office: %v", err)
	}
	s.must(s.SetGroup(ctx, Group{Name: "night"}))
	member := func(n uint32, groups ...string) error {
		_, err := s.Update(ctx, n, Change{Groups: append([]string{}, groups...)})
		return err
	}
	s.must(errors.Join(member(1, "night"), member(2, "night")))
	analysts := Group{Name: "night", Roles: []Role{RoleAnalyst}}
	if err := s.SetGroup(ctx, analysts); err == nil || RolesGrant(s.me(s.knock("li").Token).Account.Roles, RightRaw) {
		t.Errorf("the auditor's group was given a role: %v", err)
	}
	s.must(errors.Join(member(2), s.SetGroup(ctx, analysts)))
	if member(2, "night") == nil {
		t.Error("the auditor has joined the analysts")
	}
	token := s.knock("li").Token
	if roles := s.me(token).Account.Roles; !slices.Equal(roles, []Role{RoleDuty, RoleAnalyst}) {
		t.Errorf("a member has %v", roles)
	}
	if s.must(s.RemoveGroup(ctx,
		"night")); !s.ended(token) || RolesGrant(s.me(s.knock("li").Token).Account.Roles, RightRaw) {
		t.Error("a role has outlived its group")
	}
}

func TestGuessesThatComeTogetherAreCountedOneByOne(t *testing.T) {
	s := open(t)
	s.hire("li", RoleDuty)
	var all sync.WaitGroup
	var spared atomic.Int32
	for range 15 {
		all.Go(func() {
			var no *DeniedError
			if _, err := s.LoginWithoutCaptcha(t.Context(), "li",
				"wrong", office); errors.As(err, &no) && no.Until.IsZero() {
				spared.Add(1)
			}
		})
	}
	if all.Wait(); spared.Load() != 4 {
		t.Errorf("%d guesses came before the lock, want 4", spared.Load())
	}
}

func TestWhoKnowsOnlyThePasswordDoesNotRiseWithTheAccount(t *testing.T) {
	s := open(t)
	owner := s.hire("li", RoleDuty)
	thief := s.knock("li").Token
	_, recovery := s.factor(owner, FactorTOTP)
	if !s.ended(thief) || len(s.me(owner).Todo) != 0 {
		t.Error("want the owner's session whole, and the other one ended")
	}
	ticket := s.knock("li").Ticket
	_, err := s.Reset(t.Context(), 1)
	s.must(err)
	if _, err := s.LoginWithCode(t.Context(), ticket, recovery[0], office); !errors.Is(err, ErrNoSession) {
		t.Errorf("a ticket from before the reset: %v", err)
	}
	if a, err := s.Account(1); err != nil || a.Recovery != 0 {
		t.Errorf("%d recovery codes have outlived the reset, %v", a.Recovery, err)
	}
}

func TestTimeEndsProofsFirstPasswordsAndUnusedAccounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t)
		token := s.hire("li", RoleDuty)
		_, first, err := s.Add(t.Context(), Profile{Name: "xu"}, []Role{RoleDuty}, time.Time{})
		s.must(err)
		for _, want := range []bool{false, true} {
			if <-time.After(9 * time.Minute); s.me(token).AuthStale != want {
				t.Errorf("want stale: %t", want)
			}
		}
		<-time.After(firstPasswordTTL)
		if _, err := s.login("xu", first, office); !is[*DeniedError](err) {
			t.Errorf("a first password after a week: %v", err)
		}
		<-time.After(60 * day)
		if _, err := s.login("li", good, office); !is[*DeniedError](err) {
			t.Errorf("an account after two months: %v", err)
		}
		s.must(s.Unlock(t.Context(), 1))
		s.knock("li")
	})
}

func TestWhatIsUsedUpWithoutAMajorityStaysUsedUp(t *testing.T) {
	s, ctx := open(t), t.Context()
	token := s.hire("li", RoleDuty)
	_, recovery := s.factor(token, FactorTOTP)
	s.readOnly = true
	_, err := s.LoginWithCode(ctx, s.knock("li").Ticket, recovery[0], office)
	s.must(errors.Join(err, s.Logout(ctx, token)))
	holds := func(where string) {
		if _, err := s.LoginWithCode(ctx, s.knock("li").Ticket, recovery[0],
			office); !is[*DeniedError](err) || !s.ended(token) {
			t.Errorf("%s: the code again: %v; the session has ended: %t", where, err, s.ended(token))
		}
	}
	holds("at this node")
	if s.readOnly = false; !s.flushPending(ctx) {
		t.Fatal("not everything was written")
	}
	s.Service = New(s.cfg)
	holds("at another node, later")
}
