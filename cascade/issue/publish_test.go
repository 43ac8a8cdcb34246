package issue

import "testing"

// A site restored from a backup does not know what it issued since; those below do. The next version is newer than all
// of theirs.
func TestNextVersionIsNewerThanAnyoneHolds(t *testing.T) {
	tr := newTree(t)
	publisher, ledger := tr.places[province].publisher, tr.places[province].ledger
	tell := func(name string, version uint64) {
		t.Helper()
		c := statesCommand(version, int64(version%1000), version)
		c.States[0].State.Name = name
		if err := proposeStates(t.Context(), ledger.Handle, c); err != nil {
			t.Fatal(err)
		}
	}
	f := func(name string, want uint64) {
		t.Helper()
		d, err := publisher.Issue(t.Context(), Draft{Kind: "ruleset", Name: name, Body: []byte("b")})
		if err != nil || d.GetVersion() != want {
			t.Errorf("%s: issued version %d, want %d: %v", name, d.GetVersion(), want, err)
		}
	}
	f("held", 1)
	tell("held", 3)
	f("held", 4)
	f("held", 5)
	tell("unknown here", 2)
	f("unknown here", 3)
	tell("held", 1<<64-1) // a child that lies does not end the numbers
	f("held", 6)
}
