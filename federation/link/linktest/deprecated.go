package linktest

import (
	"testing"
)

// Guest is the earlier name of [SelfSigned].
//
// Deprecated: Use [SelfSigned].
func Guest(tb testing.TB, site, name string) *Node {
	return SelfSigned(tb, site, name)
}
