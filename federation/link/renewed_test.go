package link_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/link/linktest"
)

// A child learns of its parent's new key only from a new connection. One that was being made at the change must not
// stay.
func TestRenewalDuringAHandshakeRetiresThatConnection(t *testing.T) {
	for _, renewing := range []string{"parent", "child"} {
		t.Run(renewing, func(t *testing.T) {
			top := linktest.Root(t, "440000")
			var once sync.Once
			var renews atomic.Pointer[node]
			admit := func(who string) func(*link.Config) {
				return door(func(peer, link.Kind) error { // asked after the certificates were shown
					if who == renewing {
						once.Do(renews.Load().Renewed)
					}
					return nil
				})
			}
			nodes := map[string]*node{
				"parent": start(t, top.Node(t, "n1"), linktest.Verify(top), admit("parent")),
				"child":  start(t, top.Child(t, "440100").Node(t, "n1"), linktest.Verify(top), admit("child")),
			}
			renews.Store(nodes[renewing])
			linktest.Eventually(t, 10*time.Second, "a second connection", func() bool {
				mustEcho(t, nodes["child"], nodes["parent"], []byte("hello"))
				return nodes["parent"].Stats().Accepted == 2
			})
		})
	}
}
