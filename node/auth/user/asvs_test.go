package user

import (
	"bytes"
	"strings"
	"testing"

	"golang.org/x/crypto/argon2"
)

func TestAPasswordIsTakenAsItIsAndKeptCostly(t *testing.T) {
	s := open(t)
	me, long := s.me(s.hire("li", RoleDuty)), strings.Repeat("烽火 Tai 9 ", 10)
	if _, err := s.SetPassword(t.Context(), me, "not the old one", long); !is[*DeniedError](err) {
		t.Fatalf("changed without the old one: %v", err)
	}
	_, err := s.SetPassword(t.Context(), me, good, long)
	s.must(err)
	for _, typed := range []string{long, long[:72], strings.TrimSpace(long), strings.ToLower(long)} {
		if _, err := s.login("li", typed, office); (err == nil) != (typed == long) {
			t.Errorf("%q: %v", typed, err)
		}
	}

	cfg := s.cfg
	cfg.HashMemoryKiB = 0
	kept := New(cfg).newVerifier(good)
	salt := kept[6:][:saltBytes] // behind version and costs
	if !bytes.HasSuffix(kept, cfg.Sealer.BlindIndex("password", argon2.IDKey([]byte(good), salt, 3, 32<<10, 1, 32))) {
		t.Error("what is kept is not Argon2id with three passes over 32 MiB, under the site's key")
	}
}

func TestSessionsAreEndedByTheirOwnerAndWithTheAccount(t *testing.T) {
	s, ctx := open(t), t.Context()
	desk, laptop := s.hire("li", RoleDuty), s.knock("li").Token
	s.hire("xu", RoleDuty)
	if s.EndSession(ctx, 2, s.me(laptop).ID) == nil {
		t.Error("somebody ends another's session")
	}
	if s.must(s.EndSession(ctx, 1, s.me(laptop).ID)); !s.ended(laptop) || s.ended(desk) {
		t.Error("the owner has ended the wrong one")
	}
	if _, err := s.Update(ctx, 1, Change{DisabledReason: new("has left")}); err != nil || !s.ended(desk) {
		t.Errorf("a session outlives its account: %v", err)
	}
}
