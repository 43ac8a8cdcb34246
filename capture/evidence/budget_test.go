package evidence

import (
	"fmt"
	"testing"
	"time"
)

// crowd opens n groups, each of a rule and source of its own, and returns the files that they got.
func (b *bench) crowd(level Level, n int) (kept []string) {
	for range n {
		name := b.alert(level, fmt.Sprint("rule", b.n), fmt.Sprint("source", b.n))
		if _, err := b.read(name); err == nil {
			kept = append(kept, name)
		}
	}
	return kept
}

func TestOpenGroupsKeepTheirFilesAndLeaveRoomAbove(t *testing.T) {
	for _, cfg := range []StoreConfig{{BytesMax: small}, {FilesMax: 128}} {
		b := newBench(t, cfg)
		var kept []string
		for i, want := range []int{64, 32, 24, 8} {
			got := b.crowd(Low-Level(i), 200)
			if kept = append(kept, got...); len(got) != want {
				t.Errorf("level %d got %d files, want %d", Low-Level(i), len(got), want)
			}
		}
		b.lacks(b.alert(Critical, "one more", "a"), NoSpace)
		b.has("of an open group", kept...)
		if st := b.bounded(); st.Removed > 0 || st.NoRoom != 801-128 || st.LastNoRoom.IsZero() {
			t.Errorf("%+v", st)
		}
	}
}

func TestAFloodLeavesRoomAtItsOwnLevel(t *testing.T) {
	b := newBench(t, StoreConfig{BytesMax: small})
	kept := b.crowd(Medium, 200)
	for _, level := range []Level{High, Critical} {
		for i := range 200 {
			b.alert(level, "worm", fmt.Sprint(i))
			b.alert(level, fmt.Sprint(i), "scanner")
		}
		kept = append(kept, b.alert(level, "webshell", "attacker"))
	}
	b.has("beside the floods", kept...)
	b.bounded()
}

func TestClosedAndForgottenGroupsMakeRoom(t *testing.T) {
	b := newBench(t, StoreConfig{BytesMax: small})
	b.decided.Incidents = []string{"shell attacker"}
	incident := b.alert(Low, "shell", "attacker")
	b.alert(Low, "policy", "pc1")
	b.crowd(Low, 100)
	review := func() {
		if err := b.store.Review(); err != nil {
			t.Fatal(err)
		}
	}
	b.decided.Closed["policy pc1"] = start
	if review(); len(b.crowd(Low, 5)) != 1 {
		t.Error("a closed group did not make room for one")
	}
	for month := range 4 {
		b.clock = b.clock.Add(openGroupTTL)
		review()
		kept := b.crowd(Low, 100)
		if b.has("of this month", append(kept, incident)...); len(kept) != 63 || b.bounded().Displaced > 0 {
			t.Errorf("month %d: %d files, %+v", month, len(kept), b.store.Stats())
		}
	}
}

func TestAnIncidentKeepsAFloodThatFilledTheStore(t *testing.T) {
	b := newBench(t, StoreConfig{BytesMax: small})
	for range 300 {
		b.alert(Low, "scan", "scanner")
	}
	b.decided.Incidents = []string{"scan scanner"}
	if err := b.store.Review(); err != nil {
		t.Fatal(err)
	}
	before := b.store.Stats()
	b.lacks(b.alert(Low, "scan", "scanner"), NoSpace)
	if high, critical := b.crowd(High, 50),
		b.crowd(Critical, 50); len(high) < 8 || len(critical) < 8 || b.bounded().Removed != before.Removed {
		t.Errorf("%d high and %d critical files, %+v", len(high), len(critical), b.store.Stats())
	}
}

func TestAGroupKeepsItsFirstFileOfEachLevel(t *testing.T) {
	b := newBench(t, StoreConfig{FilesMax: 16})
	kept := []string{b.alert(Medium, "injection", "a"), b.alert(Critical, "injection", "a")}
	for range 50 {
		b.alert(Critical, "injection", "a")
	}
	b.has("the attempt and the success", kept...)
}

func TestAnEarlyFileGrowsOnlyIntoFreeRoom(t *testing.T) {
	b := newBench(t, StoreConfig{BytesMax: 4 * blockBytes, Vault: vault(t)})
	kept := b.crowd(Critical, 3)
	b.open, b.early = true, true
	kept = append(kept, b.alert(Critical, "shell", "attacker"))
	b.now = b.now.Add(time.Second)
	b.packet(b.n, string(make([]byte, 2*blockBytes)))
	b.rec.Close()
	b.store.Flush()
	if b.has("in a full store", kept...); b.bounded().NoRoom > 0 {
		t.Errorf("%+v", b.store.Stats())
	}
}

func TestLoweredLimitsLeaveRoomForSevereAlerts(t *testing.T) {
	b := newBench(t, StoreConfig{FilesMax: 64, Vault: vault(t)})
	b.crowd(Low, 32)
	b.cfg.FilesMax = 32
	if b.restart(); b.store.Review() != nil || len(b.crowd(High, 5)) != 2 || len(b.crowd(Critical, 5)) != 2 ||
		b.bounded().Displaced != 4 {
		t.Errorf("%+v", b.store.Stats())
	}
}
