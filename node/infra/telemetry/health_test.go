package telemetry

import (
	"context"
	"fmt"
	"strings"
	"testing"
)

func TestAPanicFailsOnlyItsCheck(t *testing.T) {
	h := NewHealth()
	h.Add("broken", func(context.Context) (State, string) { panic("out of range") })
	h.SetBlindSpots(func(context.Context) any { panic("out of range") })
	if got := h.Report(t.Context()).Findings[0]; got.State != Failing || !strings.Contains(got.Detail, "out of range") {
		t.Errorf("got %+v, want a failure that names the panic", got)
	}
	if got := h.blindSpots(t.Context()); got != nil {
		t.Errorf("got the blind spots %v, want none", got)
	}
}

func TestAFindingHasACodeAndNoKey(t *testing.T) {
	const address = "https://soc/k7Qx"
	got := NewFinding("share", Problem{Detail: "a remark"}, Problem{State: Degraded, Args: []string{address}, Detail: address})
	if len(got.Problems) != 1 || got.Problems[0].Code != "share" || strings.Contains(fmt.Sprint(got), "k7Qx") {
		t.Errorf("got %+v, want one problem with the code share and no key", got)
	}
}
