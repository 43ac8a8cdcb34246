package register

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// renew asks top as a node of the child would, with a present and a wanted key.
func (c *child) renew(
	top *site, peer identity.Peer, present, next *gmcrypto.PrivateKey,
) ([]*identity.Certificate, error) {
	a, b := net.Pipe()
	done := make(chan error, 1)
	go func() { done <- top.server.ServeRenew(context.Background(), b, peer) }()
	chain, err := Renew(c.t.Context(), a, c.code, present, next, identity.NewTrust(top.chain[len(top.chain)-1]))
	<-done
	return chain, err
}

func TestRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := newSite(t, province, nil)
		mid := top.child(city)
		mid.stop()
		old, peer := mid.key, mid.peer("n1")
		f := func(name string, err error, want wire.Code) {
			t.Helper()
			if wire.CodeOf(err) != want {
				t.Errorf("%s: %v, want %s", name, err, want)
			}
		}
		_, err := mid.renew(top, peer, old, old)
		f("the same key anew", err, wire.CodeOK)
		_, err = mid.renew(top, peer, newKey(t), newKey(t))
		f("without the key on record", err, wire.CodeProof)
		next := newKey(t)
		chain, err := mid.renew(top, peer, old, next)
		f("another key", err, wire.CodeOK)
		f("the old key at other doors", CheckChild(top.ledger.Handle, peer), wire.CodeForbidden)
		f("the old key at the door of renewals", CheckRenewer(top.ledger.Handle, peer), wire.CodeOK)
		again, err := mid.renew(top, peer, old, next)
		f("when the answer was lost", err, wire.CodeOK)
		if err == nil && !again[0].Equal(chain[0]) {
			t.Error("the lost answer became another one")
		}
		_, err = mid.renew(top, peer, old, newKey(t))
		f("a thief with the old key", err, wire.CodeProof)
		mid.key, mid.chain = next, chain
		peer = mid.peer("n1")
		f("the new key", CheckChild(top.ledger.Handle, peer), wire.CodeOK)
		third := newKey(t)
		_, err = mid.renew(top, peer, next, third)
		f("a second change within a day", err, wire.CodeForbidden)
		if why := top.member(city).Reason; !strings.Contains(why, "fengsui site approve") {
			t.Errorf("the register does not say that a person must look: %q", why)
		}
		if err := top.server.Approve(t.Context(), Decision{
			Purpose: wire.PurposeSite,
			Site:    city,
			By:      "li",
		}); err != nil {
			t.Fatal(err)
		}
		_, err = mid.renew(top, peer, next, third)
		f("after a person has looked", err, wire.CodeOK)
		if why := top.member(city).Reason; why != "" {
			t.Errorf("the register still says %q", why)
		}
		<-time.After(25 * time.Hour)
		if err := top.server.Revoke(t.Context(), Decision{Purpose: wire.PurposeSite, Site: city}); err != nil {
			t.Fatal(err)
		}
		_, err = mid.renew(top, peer, third, newKey(t))
		f("revoked", err, wire.CodeRevoked)
	})
}

// A parent whose clock stood ahead for a moment certified a new key from then on. The child refuses that, and gets
// another certificate when the clock is back.
func TestRenewalByAClockAhead(t *testing.T) {
	top := newSite(t, province, nil)
	mid := top.child(city)
	mid.stop()
	old, next, peer := mid.key, newKey(t), mid.peer("n1")
	top.ahead = 24 * time.Hour
	if _, err := mid.renew(top, peer, old, next); !errors.Is(err, identity.ErrNotYetValid) {
		t.Errorf("a certificate that begins tomorrow: %v", err)
	}
	top.ahead = 0
	if _, err := mid.renew(top, peer, old, next); err != nil {
		t.Errorf("when the clock is back: %v", err)
	}
}
