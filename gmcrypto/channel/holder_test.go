package channel

import (
	"errors"
	"net"
	"testing"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Keys whose secret the program cannot reach, as those of a hardware module, do all that a node needs of a key.
func TestHeldKeysCertifySignDecryptAndShakeHands(t *testing.T) {
	held := func(k *gmcrypto.PrivateKey) *gmcrypto.PrivateKey { return gmcrypto.HeldKey(k.Public(), k.Holder()) }
	h, key := newHouse(t), held(newKey(t))
	if _, err := gmcrypto.MarshalKey(key, nil); !errors.Is(err, gmcrypto.ErrHeld) || key.SM2() != nil {
		t.Fatalf("the secret can be reached: %v", err)
	}
	if _, err := identity.NewRequest(key, "440100", "n2"); err != nil {
		t.Fatal(err)
	}
	cert := must[*identity.Certificate](t)(identity.IssueNode(held(h.cityKey), h.city, "n2", key.Public(), h.now,
		testYear))
	cc, sc := net.Pipe()
	ch, sh := sides(h.config(member{key, []*identity.Certificate{cert, h.city, h.root}}), h.config(h.province))
	if c, s := handshakeOn(t, ch, sh, cc, sc); c.err != nil || s.err != nil {
		t.Fatalf("client: %v; server: %v", c.err, s.err)
	}
	ok, msg := must[[]byte](t), []byte("烽燧")
	if err := key.Public().Verify("test", msg, ok(key.Sign("test", msg))); err != nil {
		t.Error(err)
	}
	if got := ok(key.Decrypt(ok(key.Public().Encrypt(msg)))); string(got) != string(msg) {
		t.Errorf("decrypted %q", got)
	}
}
