package peerauth

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/federation/link"
	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
)

func TestUnrecordedKeyCountsUntilTheNodeHasRegistered(t *testing.T) {
	site := linktest.Root(t, "440000")
	n1, twin, stranger := site.Node(t, "n1"), site.Node(t, "n1"), site.Node(t, "n9")
	for _, name := range []string{"n1", enrol.AnyNode} {
		l := fsmtest.OpenTable(t, fsm.Spec{Name: "register", Kinds: register.Kinds(), Table: register.NewTable()})
		d := New("440000", l.Handle, nil, NodeKeys{name: {}})
		admits := func(n *linktest.Node) bool { return d.Admit(peerOf(n, identity.RoleNode), link.KindRaft) == nil }
		if roll, err := d.NodeKeys(); err != nil || len(roll) != 0 || !admits(n1) ||
			admits(stranger) != (name == enrol.AnyNode) {
			t.Errorf("%s, before: n1 %v, n9 %v; others are told %v, %v", name, admits(n1), admits(stranger), roll, err)
		}
		key := n1.Key.Public().Fingerprint()
		b, err := proto.Marshal(&wire.CommandStart{
			Site:     "440000",
			Node:     "n1",
			Key:      key[:],
			Count:    1,
			Instance: make([]byte, wire.IDBytes),
			First:    true,
		})
		if err == nil {
			_, err = l.Propose(t.Context(), ledger.Command{Kind: register.KindStart, Body: b})
		}
		if err != nil || !admits(n1) || admits(twin) || admits(stranger) {
			t.Errorf("%s, after: n1 %v, another key %v, n9 %v, %v", name, admits(n1), admits(twin), admits(stranger),
				err)
		}
	}
}
