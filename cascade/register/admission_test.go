package register

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
)

func TestWhoIsWho(t *testing.T) {
	top := newSite(t, province, nil)
	mid := top.child(city)
	mid.stop()
	f := func(name string, got error, want wire.Code) {
		t.Helper()
		if wire.CodeOf(got) != want {
			t.Errorf("%s: %v, want %s", name, got, want)
		}
	}
	good := mid.peer("n3")
	f("child", CheckChild(top.ledger.Handle, good), wire.CodeOK)
	f("unknown site",
		CheckChild(top.ledger.Handle, identity.Peer{
			Site:  county,
			Node:  "n1",
			Role:  identity.RoleNode,
			Chain: good.Chain,
		}),
		wire.CodeForbidden)
	other := newSite(t, city, top) // certified by the province once, but not the key enrolled
	f("another key of the site", CheckChild(top.ledger.Handle, (&child{site: other}).peer("n1")), wire.CodeForbidden)

	// Nodes: the first lists itself, others are enrolled; a certificate alone, from a stolen site key, lists nobody.
	own := &child{site: top}
	n1 := own.peer("n1")
	f("not listed yet", CheckNode(top.ledger.Handle, n1), wire.CodeNotFound)
	start := func(p identity.Peer, count uint64, instance byte, first bool) error {
		return top.server.Started(t.Context(), Start{
			Node:     p.Node,
			Key:      p.Key,
			Count:    count,
			Instance: [wire.IDBytes]byte{instance},
			First:    first,
		})
	}
	f("first start", start(n1, 1, 1, true), wire.CodeOK)
	f("told again", start(n1, 1, 1, true), wire.CodeOK)
	f("listed", CheckNode(top.ledger.Handle, n1), wire.CodeOK)
	f("minted under its name", CheckNode(top.ledger.Handle, own.peer("n1")), wire.CodeForbidden)
	f("minted under a new name", CheckNode(top.ledger.Handle, own.peer("n9")), wire.CodeNotFound)
	f("a minted node starts", start(own.peer("n9"), 1, 9, false), wire.CodeForbidden)
	f("a second copy of its disk", start(n1, 1, 2, true), wire.CodeConflict)
	f("the next start", start(n1, 2, 3, true), wire.CodeOK)
	for _, c := range []struct {
		name string
		node identity.Peer
		want uint64
	}{{"itself", n1, 2}, {"a new machine under its name", own.peer("n1"), 0}, {"nobody", own.peer("n9"), 0}} {
		if got, err := Starts(top.ledger.Handle, c.node); got != c.want || err != nil {
			t.Errorf("starts of %s: %d, %v, want %d", c.name, got, err, c.want)
		}
	}
	if err := top.server.Revoke(t.Context(), Decision{
		Purpose: wire.PurposeNode,
		Site:    province,
		Node:    "n1",
	}); err != nil {
		t.Fatal(err)
	}
	f("revoked", CheckNode(top.ledger.Handle, n1), wire.CodeRevoked)
	f("a revoked node starts", start(n1, 3, 4, true), wire.CodeRevoked)
}

// Whoever has no invitation costs no commit and is vouched for by nobody.
func TestStrangersCostNoCommit(t *testing.T) {
	random := testenv.RandomBytes(t)
	synctest.Test(t, func(t *testing.T) {
		top := newSite(t, province, nil)
		token := top.invite(Invitation{Purpose: wire.PurposeSite, Site: city, Approved: true})
		before := top.ledger.Site.Commits()
		for i := range 20 {
			tok := must[*wire.Token](t)(ParseToken(token))
			if i%2 == 0 {
				_, _ = random.Read(tok.InviteId)
			} else {
				_, _ = random.Read(tok.Secret)
			}
			if _, err := top.newcomer(city, "").enrol(t, must[string](t)(FormatToken(tok))); err == nil {
				t.Fatal("a stranger is in")
			}
		}
		if n := top.ledger.Site.Commits() - before; n != 0 || top.vouched.Load() != 0 {
			t.Errorf("20 strangers made %d commits, %d were vouched for", n, top.vouched.Load())
		}
		if _, err := top.newcomer(city, "").enrol(t, token); err != nil || top.vouched.Load() != 1 {
			t.Errorf("the one invited: %v, %d vouched for", err, top.vouched.Load())
		}
	})
}

// A withdrawn invite approves nothing, not even the key that already waits with another one.
func TestWithdrawnInviteApprovesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := newSite(t, province, nil)
		n := top.newcomer(city, "")
		waiting := top.invite(Invitation{Purpose: wire.PurposeSite, Site: city})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := Enrol(ctx, EnrolConfig{
			Token:      must[*wire.Token](t)(ParseToken(waiting)),
			Request:    n.request,
			ChannelKey: n.channel.Public(),
			Name:       "name",
			Open:       n.link.Open,
		}); err == nil {
			t.Fatal("let in without a decision")
		}
		withdrawn := top.invite(Invitation{Purpose: wire.PurposeSite, Site: city, Approved: true})
		id := must[*wire.Token](t)(ParseToken(withdrawn)).InviteId
		if err := top.server.Withdraw(t.Context(), id); err != nil {
			t.Fatal(err)
		}
		if _, err := n.enrol(t, withdrawn); wire.CodeOf(err) != wire.CodeInviteExpired {
			t.Errorf("the withdrawn invite gave %v", err)
		}
		// Nor when it is withdrawn between the request and its approval.
		m := top.member(city)
		_, err := top.server.approve(t.Context(), m, "invite", "", id)
		if wire.CodeOf(err) != wire.CodeInviteExpired || top.member(city).State != wire.EnrolPending {
			t.Errorf("approved by a withdrawn invite: %v", err)
		}
	})
}

func FuzzClaim(f *testing.F) {
	b, err := proto.Marshal(&wire.CommandClaim{
		Request: &wire.EnrolRequest{Version: 1, InviteId: make([]byte, wire.IDBytes)},
		Key:     make([]byte, wire.DigestBytes),
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(KindClaim, b)
	f.Add(KindStart, bytes.Repeat([]byte{10, 1, 'x'}, 3))
	l := fsmtest.OpenTable(f, spec())
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		_, _ = l.Propose(t.Context(), ledger.Command{Kind: kind, Body: body})
	})
}
