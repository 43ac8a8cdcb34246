package source

import (
	"net"
	"testing"

	"fengsui/internal/testenv"
)

func TestRingThatCannotBeSetUpGivesAnError(t *testing.T) {
	testenv.System(t, "the right to capture")
	missing := &net.Interface{Index: 1 << 30}
	if _, err := openRing(missing, &LiveOptions{BlockBytes: 1 << 16}); err == nil {
		t.Fatal("a ring was opened on an interface that does not exist")
	}
}
