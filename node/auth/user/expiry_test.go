package user

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func (s *site) makeToken(name string, lifetime time.Duration) string {
	s.t.Helper()
	token, err := s.MakeToken(s.t.Context(), 1, name, []Right{RightSystem}, lifetime)
	s.must(err)
	return token
}

func TestTokensOutliveOnlyTheRoutineChangeOfPassword(t *testing.T) {
	for days, isRoutine := range map[time.Duration]bool{1: false, 22: false, 23: true, 31: true} {
		synctest.Test(t, func(t *testing.T) {
			s := open(t)
			s.cfg.Rules.PasswordDays = 30
			s.hire("admin", RoleSystem)
			tokens := []string{s.makeToken("backup", 365*day), s.makeToken("monitor", 365*day)}
			until := time.Now().Add(365 * day)
			<-time.After(days * day)
			_, err := s.SetPassword(t.Context(), s.me(s.knock("admin").Token), good, "Another 7 Passes!")
			s.must(err)
			for _, token := range tokens {
				got, err := s.Session(token, true)
				if isValid := err == nil && got.Until.Equal(until); isValid != isRoutine {
					t.Errorf("a change after %d days: got %+v, %v; want valid = %t", int(days), got, err, isRoutine)
				}
			}
			if ended, err := s.ListEndingTokens(time.Now()); err != nil || (len(ended) == 0) != isRoutine {
				t.Errorf("a change after %d days: ListEndingTokens() = %v, %v; want just the ended tokens", int(days), ended, err)
			}
		})
	}
}

func TestATokenRevokedDuringAChangeOfPasswordIsNotRevived(t *testing.T) {
	s := open(t)
	session := s.hire("admin", RoleSystem)
	token := s.makeToken("backup", 365*day)
	before, err := s.tokensOf(1, time.Now())
	s.must(err)
	_, err = s.SetPassword(t.Context(), s.me(session), good, "Another 7 Passes!")
	s.must(err)
	s.must(s.revokeToken(t.Context(), before[0]))

	// This is the command of a carry-over that read the token before the revocation.
	carried := before[0]
	carried.SessionEpoch++
	_, err = s.propose(t.Context(), KindToken, tokenCommand{Digest: carried.digest[:], Create: &carried.tokenRecord})
	s.must(err)
	if _, err := s.Session(token, true); !errors.Is(err, ErrNoSession) {
		t.Errorf("the revoked token gives %v, want ErrNoSession", err)
	}
}

func TestAnEndingTokenIsListedUntilItHasASuccessor(t *testing.T) {
	s := open(t)
	s.hire("admin", RoleSystem)
	s.makeToken("backup", 200*day)
	s.makeToken("once", time.Hour)
	check := func(days time.Duration, want int) {
		t.Helper()
		if got, err := s.ListEndingTokens(time.Now().Add(days * day)); err != nil || len(got) != want {
			t.Errorf("after %d days: got %v, %v; want %d tokens", int(days), got, err, want)
		}
	}
	for days, want := range map[time.Duration]int{1: 0, 169: 0, 171: 1, 206: 1, 208: 0} {
		check(days, want)
	}
	s.makeToken("backup", 365*day)
	check(171, 0)
}

func TestALockoutIsForeseenForTheLastAdministrator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t)
		add := func(name string, role Role, until time.Time) {
			_, _, err := s.Add(t.Context(), Profile{Name: name}, []Role{role}, until)
			s.must(err)
		}
		check := func(when string, want time.Time) {
			t.Helper()
			if got, err := s.FindAdministratorLockout(time.Now()); err != nil || !got.Equal(want) {
				t.Errorf("%s: got %v, %v; want %v", when, got, err, want)
			}
		}
		began := time.Now()
		check("without accounts", time.Time{})
		add("first", RoleSystem, time.Time{})
		check("at first", time.Time{})
		<-time.After(50 * day)
		add("officer", RoleDuty, time.Time{})
		check("after 50 days", began.Add(60*day))
		add("temporary", RoleSystem, began.Add(62*day))
		check("with an account that expires", began.Add(62*day))
		add("second", RoleSystem, time.Time{})
		check("with a new administrator", time.Time{})
	})
}
