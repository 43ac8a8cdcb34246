package policy

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"
)

type heldPrefixes []netip.Prefix

func (h *heldPrefixes) Apply(_ context.Context, list []Block) error {
	*h = prefixesOf(list)
	return nil
}

func prefixesOf(blocks []Block) (list []netip.Prefix) {
	for _, b := range blocks {
		list = append(list, b.Prefix)
	}
	return list
}

func TestTriageBlocksEndByTheNodesOwnClock(t *testing.T) {
	start := time.Date(2027, 3, 1, 8, 0, 0, 0, time.UTC)
	line := func(address string, hours time.Duration) string {
		return address + " at 440106 # group" + Until(start.Add(hours*time.Hour)) + "\n"
	}
	triage := line("192.0.2.1", 1) + line("192.0.2.2", 1) + line("192.0.2.2", 3) +
		"192.0.2.3 at 440106 # of an older release\n"
	heads := []DocumentVersions{
		head(KindBlocklist, "triage-440106", triage),
		head(KindBlocklist, "by-hand", line("192.0.2.4", 1)),
	}
	var held heldPrefixes
	var now time.Time
	a := New(map[string]Builder{
		KindBlocklist: &Blocklists{Site: "440106", Enforcer: &held},
	},
		nil)
	a.Now = func() time.Time { return now }
	for _, step := range []struct {
		at   time.Duration
		want string
	}{
		{0, "[192.0.2.1/32 192.0.2.2/32 192.0.2.3/32 192.0.2.4/32] 1h0m0s"},
		{time.Hour, "[192.0.2.2/32 192.0.2.3/32 192.0.2.4/32] 2h0m0s"},
		{3 * time.Hour, "[192.0.2.3/32 192.0.2.4/32] 1m0s"},
		{2 * time.Hour, "[192.0.2.2/32 192.0.2.3/32 192.0.2.4/32] 1h0m0s"}, // the clock was set back
	} {
		now = start.Add(step.at)
		_, err := a.ApplyKind(t.Context(), KindBlocklist, heads)
		next, _ := a.NextExpiry(KindBlocklist)
		if got := fmt.Sprint(held, next); err != nil || got != step.want {
			t.Errorf("after %v: %s, want %s: %v", step.at, got, step.want, err)
		}
	}
	if list := parseBlocklist(Document{Body: []byte(triage)}, "440106"); len(list.entries) != 4 || len(list.invalid) > 0 {
		t.Errorf("a reader that knows no ends takes %v: %v", list.entries, list.invalid)
	}
}

type enforcerFunc func([]Block) error

func (f enforcerFunc) Apply(_ context.Context, list []Block) error { return f(list) }

func applierWith(enforcer enforcerFunc) *Applier {
	return New(map[string]Builder{
		KindBlocklist: &Blocklists{Site: "440106", Enforcer: enforcer},
	},
		nil)
}

func TestBlocksCarryTheirEnds(t *testing.T) {
	start := time.Date(2027, 3, 1, 8, 0, 0, 0, time.UTC)
	after := func(hours time.Duration) time.Time { return start.Add(hours * time.Hour) }
	triage := head(KindBlocklist,
		"triage-440106",
		"192.0.2.1 #"+Until(after(1))+"\n192.0.2.2 #"+Until(after(3))+"\n192.0.2.3 #"+Until(after(1))+"\n")
	timed := head(KindBlocklist, "timed", "192.0.2.1\n192.0.2.2\n192.0.2.4\n")
	timed.Until = map[uint64]time.Time{timed.Versions[0]: after(2)}
	permanent := head(KindBlocklist, "permanent", "192.0.2.3\n192.0.2.4 #"+Until(after(1))+"\n")
	var got []Block
	a := applierWith(func(list []Block) error {
		got = list
		return nil
	})
	a.Now = func() time.Time { return start }
	if _, err := a.ApplyKind(t.Context(), KindBlocklist, []DocumentVersions{triage, timed, permanent}); err != nil {
		t.Fatal(err)
	}
	want := []Block{
		{netip.MustParsePrefix("192.0.2.1/32"), after(2)},
		{netip.MustParsePrefix("192.0.2.2/32"), after(3)},
		{netip.MustParsePrefix("192.0.2.3/32"), time.Time{}},
		{netip.MustParsePrefix("192.0.2.4/32"), time.Time{}},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestEachRowOfAUsersListEndsAtItsOwnTime(t *testing.T) {
	now := time.Date(2027, 3, 1, 8, 0, 0, 0, time.UTC)
	end := now.Add(time.Hour)
	list := head(KindBlocklist, "rows",
		"192.0.2.1 # scanner"+FormatRowEnd(end)+"\n192.0.2.2 #"+FormatRowEnd(NoEnd)+"\n192.0.2.3 # fengsui:until=soon\n")
	var got []Block
	a := applierWith(func(list []Block) error {
		got = list
		return nil
	})
	a.Now = func() time.Time { return now }
	want := []Block{{netip.MustParsePrefix("192.0.2.1/32"), end}, {Prefix: netip.MustParsePrefix("192.0.2.2/32")}}
	for _, want := range [][]Block{want, want[1:]} {
		if _, err := a.ApplyKind(t.Context(), KindBlocklist, []DocumentVersions{list}); err != nil || !slices.Equal(got, want) {
			t.Fatalf("at %v the blocks are %v, %v, want %v", now, got, err, want)
		}
		wait, _ := a.NextExpiry(KindBlocklist)
		now = now.Add(wait)
	}
}

func TestNoVersionIsInForceWhileTheFirewallHasLostIt(t *testing.T) {
	var failure error
	a := applierWith(func([]Block) error { return failure })
	heads := []DocumentVersions{head(KindBlocklist, "scanners", "192.0.2.1\n")}
	for _, step := range []struct {
		failure error
		inForce bool
	}{{nil, true}, {errors.New("the new list is refused"), true}, {ErrNoneInForce, false}, {nil, true}} {
		failure = step.failure
		a.Invalidate(KindBlocklist)
		verdicts, err := a.ApplyKind(t.Context(), KindBlocklist, heads)
		if err != nil || verdicts[0].Applied != (failure == nil) || (verdicts[0].InForce != 0) != step.inForce {
			t.Errorf("after %v: %+v, %v", failure, verdicts, err)
		}
	}
}
