package linktest

import (
	"testing"
	"time"
)

// Guest is the earlier name of [SelfSigned].
//
// Deprecated: Use [SelfSigned].
func Guest(tb testing.TB, site, name string) *Node {
	return SelfSigned(tb, site, name)
}

// Spread is the earlier name of [Network.SetJitter].
//
// Deprecated: Use [Network.SetJitter].
func (n *Network) Spread(d time.Duration) {
	n.SetJitter(d)
}
