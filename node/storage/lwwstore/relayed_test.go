package lwwstore

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/s2"

	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

func openProvince(t *testing.T) *Store {
	var tree topology.Lineage
	tree.Set(&topology.Document{Top: "440000", Places: map[identity.Site]topology.Place{"440106": {Parent: "440300"}}})
	sealer, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(Config{Site: "440000", Path: filepath.Join(t.TempDir(), "shelves.db"), Sealer: sealer, Tree: &tree})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func score(origin string) entry {
	return entry{
		itemKey:     itemKey{"scores", identity.Site(origin), "a"},
		at:          1,
		replicateUp: true,
		compressed:  s2.Encode(nil, []byte("1")),
	}
}

func TestInventedCountiesTakeOnlyTheirInventorsRoom(t *testing.T) {
	s := openProvince(t)
	s.quotaShift = 20 // a city has 4 KiB
	var list []entry
	for i := 10; i < 99; i++ {
		list = append(list, score(fmt.Sprint("4401", i)))
	}
	if err := s.write(append(list, score("440304"), score("440106"), score("44010601")),
		&peerCursor{peer: "p"}); err != nil {
		t.Fatal(err)
	}
	for origin, want := range map[string]bool{
		"440110":   true,
		"440198":   false,
		"440304":   true,
		"440106":   true,
		"44010601": true,
	} {
		if e, err := s.get(score(origin).itemKey); err != nil || e.isTombstone() == want {
			t.Errorf("%s is held: %v, %v", origin, !e.isTombstone(), err)
		}
	}
}

func TestAHeldRowGainsItsProofAndIsPassedOnAgain(t *testing.T) {
	s, e, told := openProvince(t), score("440304"), 0
	s.watchers["scores"] = []func(entry){func(entry) { told++ }}
	var sent uint64
	for i, proof := range [][]byte{nil, []byte("proof"), nil, []byte("proof")} {
		e.proof = proof
		if err := s.write([]entry{e}, &peerCursor{peer: "p"}); err != nil {
			t.Fatal(err)
		}
		list, last, err := s.changesSince(sent, true)
		if sent = last; err != nil || (len(list) == 1) != (i < 2) || i < 2 && string(list[0].proof) != string(proof) ||
			told != 1 {
			t.Errorf("write %d: %v is passed on, the watcher was told %d times, %v", i, list, told, err)
		}
	}
}
