package integration

import (
	"fmt"
	"testing"
)

// TestEveryNodeKnowsThatTheLineIsCut: only the leader holds the line, and the console of each node has to say how it
// is.
func TestEveryNodeKnowsThatTheLineIsCut(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		n2 := county.peer("n2")
		s.until("two voters", func() error { return county.has(2) })
		cut := func(want bool) func() error {
			return func() error {
				for _, n := range []*simNode{county, n2} {
					if p := n.node.tree.ParentStatus(); p == nil || p.DisconnectedSince.IsZero() == want {
						return fmt.Errorf("%s says %+v", n.node.Config.Node, p)
					}
				}
				return nil
			}
		}
		s.until("a line", cut(false))
		city.off()
		s.until("both know that it is cut", cut(true))
		city.on()
		s.until("both know that it is back", cut(false))
	})
}
