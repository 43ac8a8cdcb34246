package user

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user/signature"
	"fengsui/node/auth/user/signature/signaturetest"
)

func TestASignatureTakesTheSecondFactorAndOutlivesTheOffice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, root := open(t), linktest.Root(t, "440000")
		s.cfg.Site, s.cfg.Signer = "440100", signaturetest.Site{CA: root.Child(t, "440100")}
		token := s.hire("xu", RoleLeader)
		code, _ := s.factor(token, FactorTOTP)
		me := s.me(token)
		sign := func(when string, want error) *signature.Signature {
			t.Helper()
			got, err := s.Sign(t.Context(), me, signature.Statement{Case: "42", Document: gmcrypto.SM3([]byte("报告"))})
			if !errors.Is(err, want) {
				t.Fatalf("%s: %v, want %v", when, err, want)
			}
			return got
		}
		s.must(s.UnlockSession(t.Context(), token, good, office))
		sign("after the password", ErrKeyLocked)
		<-time.After(time.Minute)
		s.must(s.UnlockSession(t.Context(), token, code(), office))
		first := sign("after a code", nil)
		<-time.After(keyUnlockDuration + time.Second)
		sign("a while later", ErrKeyLocked)
		s.must(s.UnlockSession(t.Context(), token, code(), office))
		if !bytes.Equal(sign("after another code", nil).Key, first.Key) {
			t.Error("one person has two keys")
		}
		_, err := s.Update(t.Context(), me.Account.Number, Change{Roles: []Role{RoleUnit}})
		s.must(err)
		sign("having lost the role in the middle of a call", ErrNotEntitled)
		_, err = s.Reset(t.Context(), me.Account.Number)
		s.must(err)
		if a, _ := s.loadAccount(me.Account.Number); a.SigningKey != nil {
			t.Error("who resets an account could sign with its key")
		}

		<-time.After(50 * 365 * day)
		trust := identity.NewTrust(root.Chain[0])
		s.must(first.Verify(trust))
	})
}

func TestForgedSignatures(t *testing.T) {
	root, stranger := linktest.Root(t, "440000"), linktest.Root(t, "440000")
	city, trust := root.Child(t, "440100"), identity.NewTrust(root.Chain[0])
	signed := func(before *linktest.CA, name string) *signature.Signature {
		s, err := signature.Sign(signature.Claim{Site: "440100", Name: name, At: time.Now()}, stranger.Key,
			signaturetest.Site{CA: before})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for what, forge := range map[string]func(s *signature.Signature){
		"":                 func(*signature.Signature) {},
		"another document": func(s *signature.Signature) { s.Document[0]++ },
		"another time":     func(s *signature.Signature) { s.At = s.At.Add(-time.Second) },
		"the site alone":   func(s *signature.Signature) { s.Own = s.Witness },
		"another's name":   func(s *signature.Signature) { s.Witness = signed(city, "li").Witness },
		"another city":     func(s *signature.Signature) { *s = *signed(root.Child(t, "440300"), "xu") },
		"another tree":     func(s *signature.Signature) { *s = *signed(stranger.Child(t, "440100"), "xu") },
		"no chain":         func(s *signature.Signature) { s.Chain = nil },
	} {
		s := signed(city, "xu")
		forge(s)
		if err := s.Verify(trust); (err == nil) != (what == "") {
			t.Errorf("%q: %v", what, err)
		}
	}
}
