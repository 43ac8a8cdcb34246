package limits

import "testing"

func TestFullTablesFitTheBudgetOfEveryMachine(t *testing.T) {
	for memory := int64(64 * mib); memory < 1<<50; memory += memory / 50 {
		m := Machine{Memory: memory}
		values := m.Defaults()
		if got := values.SumMemory() + m.TrafficBytes(); got > m.Budget() {
			t.Errorf("with %d MiB, the tables take %d MiB, want at most %d", memory/mib, got/mib, m.Budget()/mib)
		}
		for id, l := range Settable() {
			if values[id] < l.Min || values[id] > l.Value {
				t.Errorf("with %d MiB, %s = %d, want %d to %d", memory/mib, l.Key, values[id], l.Min, l.Value)
			}
		}
	}
	if got := (Machine{Memory: 1e9}).Budget(); got > 5e8 {
		t.Errorf("the budget of 1 GB is %d bytes, want at most half", got)
	}
}

func TestTheBudgetKeepsStoredItems(t *testing.T) {
	if got := (Machine{Memory: 3600 * mib}).Defaults()[IntelMemory]; got != 755*mib {
		t.Errorf("a machine of 4 GB has %d MiB for intelligence, want 755", got/mib)
	}
	if got := (Machine{Memory: 1e9}).Defaults()[Machines]; got != 50_000 {
		t.Errorf("a machine of 1 GB keeps %d machines, want 50,000", got)
	}
}

func TestAKeyWinsAndLeavesTheOtherShares(t *testing.T) {
	m := Machine{Memory: gib}
	want := m.Defaults()
	want[Flows] = 5_000_000
	if got := NewSet(Values{Flows: 5_000_000}, m).values; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
