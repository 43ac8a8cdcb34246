package user

import (
	"context"
	"encoding/base32"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

func sealer(t *testing.T) *gmcrypto.Sealer {
	t.Helper()
	s, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func viewed(each func([]byte, *sessionRecord)) func(*bbolt.Bucket) error {
	return func(b *bbolt.Bucket) error {
		forEachRecord(b, prefixSession, each)
		return nil
	}
}

// site is a book over a ledger that can be made read-only.
type site struct {
	*Service
	t        *testing.T
	real     *fsmtest.Ledger
	readOnly bool
}

// Propose implements ledger.Proposer.
func (s *site) Propose(ctx context.Context, cmds ...ledger.Command) ([]ledger.Result, error) {
	if s.readOnly {
		return nil, &ledger.ReadOnly{Why: "there is no majority", Since: time.Now()}
	}
	return s.real.Propose(ctx, cmds...)
}

func open(t *testing.T) *site {
	s := &site{t: t, real: fsmtest.NewLedger(t, spec())}
	s.Service = New(Config{
		Ledger:        ledger.New(s.real.FSM, s).Table("users"),
		Sealer:        sealer(t),
		Issuer:        "天河区",
		Rules:         DefaultRules(),
		HashMemoryKiB: 64,
	})
	return s
}

var office = netip.MustParseAddr("10.101.3.11")

// login takes the first step with the right letters.
func (s *site) login(name, password string, from netip.Addr) (LoginResult, error) {
	s.t.Helper()
	id, png, err := s.NewCaptcha(office)
	if err != nil || len(png) < 500 {
		s.t.Fatalf("picture of %d bytes, %v", len(png), err)
	}
	w, _ := s.challenges.redeem(id, time.Now(), true)
	return s.Login(s.t.Context(), name, password, id, " "+w.answer, from)
}

// factor binds a one-time code and returns a function that tells the present one.
func (s *site) factor(token, kind string) (func() string, []string) {
	s.t.Helper()
	me, err := s.Session(token, true)
	if err != nil {
		s.t.Fatal(err)
	}
	offer, err := s.OfferFactor(me, kind)
	if err != nil {
		s.t.Fatal(err)
	}
	secret, err := base32.StdEncoding.WithPadding(base32.NoPadding).DecodeString(offer.Secret)
	if err != nil {
		s.t.Fatal(err)
	}
	now := func() string { return otpCode(kind, secret, time.Now().Unix()/30) }
	recovery, err := s.BindFactor(s.t.Context(), me, offer, "telephone", now())
	if err != nil {
		s.t.Fatal(err)
	}
	return now, recovery
}

const good = "Lan tai 7 Feng"

func TestFromTheFirstPasswordToAFactorAndBackIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := open(t), t.Context()
		a, first, err := s.Add(ctx, Profile{Name: "Chen", FullName: "陈志远", Unit: "值班室"}, []Role{RoleDuty}, time.Time{})
		if err != nil || a.Number != 1 {
			t.Fatalf("%+v, %v", a, err)
		}
		w, err := s.login("chen", first, office)
		if err != nil || w.Token == "" || w.FullName != "陈志远" {
			t.Fatalf("first login: %+v, %v", w, err)
		}
		me, err := s.Session(w.Token, true)
		if err != nil || strings.Join(me.Todo, " ") != "password factor" || me.From != "10.101.3.11" {
			t.Fatalf("first session: %+v, %v", me, err)
		}
		var weak *WeakPasswordError
		for _, p := range []string{
			"short", "alllowercaseletters", "Chen is here 123", "P@ssw0rd-1234", "Abc-12345-xyz", first,
		} {
			if _, err := s.SetPassword(ctx, me, first, p); !errors.As(err, &weak) {
				t.Errorf("%q was taken: %v", p, err)
			}
		}
		token, err := s.SetPassword(ctx, me, first, good)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.Session(w.Token, true); !errors.Is(err, ErrNoSession) {
			t.Errorf("the session of the old password: %v", err)
		}
		now, recovery := s.factor(token, FactorSM3)
		if me, err = s.Session(token, true); err != nil || len(me.Todo) != 0 || len(recovery) != recoveryCodeCount {
			t.Errorf("after both: %+v, %d recovery codes, %v", me, len(recovery), err)
		}
		for i, answer := range []func() string{now, func() string { return strings.ToUpper(recovery[3]) }} {
			<-time.After(time.Minute)
			w, err := s.login("chen", good, office)
			if err != nil || w.Token != "" || len(w.Kinds) != 1 || w.Kinds[0] != FactorSM3 {
				t.Fatalf("login with a factor bound: %+v, %v", w, err)
			}
			given := answer()
			again, err := s.login("chen", good, office)
			if err != nil {
				t.Fatal(err)
			}
			in, err := s.LoginWithCode(ctx, w.Ticket, given, office)
			if err != nil || in.Token == "" {
				t.Fatalf("answer %d: %+v, %v", i, in, err)
			}
			var no *DeniedError
			if _, err := s.LoginWithCode(ctx, again.Ticket, given, office); !errors.As(err, &no) {
				t.Errorf("answer %d was good twice: %v", i, err)
			}
			if _, err := s.LoginWithCode(ctx, w.Ticket, given, office); !errors.Is(err, ErrNoSession) {
				t.Errorf("a ticket was good twice: %v", err)
			}
		}
		if list, err := s.Sessions(1); err != nil || len(list) != 3 {
			t.Errorf("%d sessions, %v", len(list), err)
		}
	})
}

func TestFiveFailuresLockTheAccountEverywhereAndTellNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := open(t), t.Context()
		_, first, err := s.Add(ctx, Profile{Name: "li"}, []Role{RoleDuty}, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"li", "nobody"} {
			for left := 4; left >= 0; left-- {
				var no *DeniedError
				_, err := s.login(name, "wrong", office)
				if !errors.As(err, &no) || no.AttemptsLeft != left || no.Until.IsZero() != (left > 0) {
					t.Fatalf("%s with %d left: %+v, %v", name, left, no, err)
				}
			}
		}
		if _, err := s.login("li", first, office); err == nil {
			t.Error("the right password opened a locked account")
		}
		other := New(s.cfg) // another node of the site
		id, _, _ := other.NewCaptcha(office)
		w, _ := other.challenges.redeem(id, time.Now(), true)
		if _, err := other.Login(ctx, "li", first, id, w.answer, office); err == nil {
			t.Error("the account is locked at one node only")
		}
		<-time.After(11 * time.Minute)
		if _, err := s.login("li", first, office); err != nil {
			t.Errorf("after the lock has ended: %v", err)
		}
		for range 4 * DefaultRules().Failures {
			_, _ = s.login("name"+time.Now().String(), "x", netip.MustParseAddr("2001:db8::1"))
			<-time.After(time.Millisecond)
		}
		if _, err := s.login("li", first, netip.MustParseAddr("2001:db8::2")); err == nil {
			t.Error("a house that tries name after name is not shut out")
		}
		if _, err := s.login("li", first, office); err != nil {
			t.Errorf("the office suffers for it: %v", err)
		}
	})
}

func TestAQuietSessionWaitsForAFactor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := open(t), t.Context()
		_, first, err := s.Add(ctx, Profile{Name: "wu"}, []Role{RoleAnalyst}, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		w, err := s.login("wu", first, office)
		if err != nil {
			t.Fatal(err)
		}
		locked := func(want bool) {
			t.Helper()
			if me, err := s.Session(w.Token, true); err != nil || me.Locked != want {
				t.Errorf("locked %t, want %t, %v", me != nil && me.Locked, want, err)
			}
		}
		for range 3 {
			<-time.After(9 * time.Minute)
			locked(false)
		}
		<-time.After(5 * time.Minute)
		if _, err := s.Session(w.Token, false); err != nil { // the page refreshes itself
			t.Fatal(err)
		}
		<-time.After(6 * time.Minute)
		locked(true)
		locked(true)
		var no *DeniedError
		if err := s.UnlockSession(ctx, w.Token, "wrong", office); !errors.As(err, &no) {
			t.Errorf("woken by a wrong password: %v", err)
		}
		if err := s.UnlockSession(ctx, w.Token, first, office); err != nil {
			t.Errorf("not woken by the right one: %v", err)
		}
		locked(false)
		if err := s.Logout(ctx, w.Token); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Session(w.Token, true); !errors.Is(err, ErrNoSession) {
			t.Errorf("after the end: %v", err)
		}
	})
}

func TestPeopleGetInWithoutAMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := open(t), t.Context()
		_, first, err := s.Add(ctx, Profile{Name: "fang"}, []Role{RoleDuty}, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		w, err := s.login("fang", first, office)
		if err != nil {
			t.Fatal(err)
		}
		now, _ := s.factor(w.Token, FactorTOTP)
		s.readOnly = true
		<-time.After(time.Minute)
		if w, err = s.login("fang", first, office); err != nil {
			t.Fatal(err)
		}
		if w, err = s.LoginWithCode(ctx, w.Ticket, now(), office); err != nil {
			t.Fatal(err)
		}
		if me, err := s.Session(w.Token, true); err != nil || me.Account.Name != "fang" {
			t.Errorf("%+v, %v", me, err)
		}
		if err := s.Logout(ctx, w.Token); err != nil {
			t.Error(err)
		}
		if _, err := s.Session(w.Token, true); !errors.Is(err, ErrNoSession) {
			t.Errorf("after the end: %v", err)
		}
	})
}

func TestATokenDoesWhatItNamesWhileItsOwnerMay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := open(t), t.Context()
		if _, _, err := s.Add(ctx, Profile{Name: "liu"}, []Role{RoleSystem}, time.Time{}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.MakeToken(ctx, 1, "x", []Right{RightAudit}, time.Hour); err == nil {
			t.Error("a right that its owner has not was given")
		}
		token, err := s.MakeToken(ctx, 1, "backup", []Right{RightSystem}, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		if me, err := s.Session(token, true); err != nil || me.TokenName != "backup" || len(me.TokenRights) != 1 {
			t.Errorf("%+v, %v", me, err)
		}
		<-time.After(61 * time.Minute)
		if _, err := s.Session(token, true); !errors.Is(err, ErrNoSession) {
			t.Errorf("after its time: %v", err)
		}
	})
}

func TestAnOldPasswordIsChangedBeforeAnythingElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t)
		s.cfg.Rules.PasswordDays = 30
		_, first, err := s.Add(t.Context(), Profile{Name: "luo"}, []Role{RoleDuty}, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		w, err := s.login("luo", first, office)
		if err != nil {
			t.Fatal(err)
		}
		me, err := s.Session(w.Token, true)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.SetPassword(t.Context(), me, first, good); err != nil {
			t.Fatal(err)
		}
		<-time.After(31 * 24 * time.Hour)
		if w, err = s.login("luo", good, office); err != nil {
			t.Fatal(err)
		}
		if me, err = s.Session(w.Token, true); err != nil || len(me.Todo) == 0 || me.Todo[0] != TodoPassword {
			t.Errorf("after a month: %+v, %v", me, err)
		}
	})
}

func TestASiteSetsClassesAndTheTimeOfALock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t)
		token, r := s.hire("li", RoleDuty), DefaultRules()
		r.Classes, r.Failures, r.LockoutMinutes = 4, 3, 60
		s.must(s.SetRules(t.Context(), r))
		if _, err := s.SetPassword(t.Context(), s.me(token), good, "Yumen9GuanWaiLiu"); !is[*WeakPasswordError](err) {
			t.Errorf("three classes of four: %v", err)
		}
		for range r.Failures {
			_, _ = s.login("li", "wrong", office)
		}
		for _, locked := range []bool{true, false} {
			<-time.After(31 * time.Minute)
			if _, err := s.login("li", good, office); (err != nil) != locked {
				t.Errorf("at %s: %v", time.Now(), err)
			}
		}
	})
}

func TestANewTokenNeverEndsAnother(t *testing.T) {
	s, ctx := open(t), t.Context()
	_, _, err := s.Add(ctx, Profile{Name: "liu"}, []Role{RoleSystem}, time.Time{})
	s.must(err)
	makeToken := func() (string, error) { return s.MakeToken(ctx, 1, "agent", []Right{RightSystem}, time.Hour) }
	oldest, err := makeToken()
	s.must(err)
	for range tokensMax - 1 {
		_, err = makeToken()
		s.must(err)
	}
	if _, err := makeToken(); !is[*InvalidError](err) {
		t.Errorf("MakeToken beyond the limit = %v, want a refusal", err)
	}
	session, err := s.Session(oldest, true)
	s.must(err)
	s.must(s.EndToken(ctx, 1, session.ID))
	_, err = makeToken()
	s.must(err)
}
