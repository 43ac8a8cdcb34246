package triage

import (
	"reflect"
	"testing"

	"fengsui/node/infra/limits"
)

// A group that outgrows its estimate takes a small machine above its memory budget.
func TestTheMemoryBudgetCoversAGroup(t *testing.T) {
	const outsideBytes = 400 // the allocator's rounding, the ID, texts and places in the indexes
	if need := reflect.TypeFor[Group]().Size() + outsideBytes; need > groupBytes {
		t.Errorf("a group takes about %d bytes, but groupBytes is %d", need, groupBytes)
	}
	if got := limits.Settable()[limits.AlertGroups].ItemBytes; got != groupBytes {
		t.Errorf("the budget counts %d bytes for a group, want %d", got, groupBytes)
	}
}
