package savedsearch

import (
	"bytes"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

func spec() fsm.Spec { return fsm.Spec{Name: "searches", Kinds: Kinds(), Table: NewTable()} }

func TestTable(t *testing.T) {
	n := byte(0)
	command := func(user uint32, c command) ledger.Command {
		body, err := json.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		n++
		return ledger.Command{
			Kind:    KindSaved,
			Version: 1,
			At:      time.Unix(1_800_000_000+int64(n), 0),
			ID:      [16]byte{n},
			Actor:   ledger.Actor{Type: ledger.ActorUser, Number: user},
			Body:    body,
		}
	}
	id := bytes.Repeat([]byte{1}, idBytes)
	steps := []struct {
		command ledger.Command
		want    uint32
	}{
		{command(1, change(id, true, "a")), 0},
		{command(1, change(id, false, "b")), 0},
		{command(2, change(id, false, "c")), codeUnknown}, // not hers
		{command(2, change(id, false, "")), codeUnknown},
		{command(1, change(bytes.Repeat([]byte{2}, idBytes), false, "d")), codeUnknown}, // never made
		{command(1, change(id, false, "")), 0},
		{command(1, change(id, false, "")), codeUnknown},
	}
	var list []ledger.Command
	for _, s := range steps {
		list = append(list, s.command)
	}
	for i, r := range fsmtest.RoundTrip(t, spec(), list...) {
		var refused *ledger.Refusal
		if code := uint32(0); errors.As(r.Err, &refused) != (steps[i].want != 0) ||
			refused != nil && refused.Code != steps[i].want || r.Err != nil && refused == nil {
			t.Errorf("step %d: %v, want %d, %d", i, r.Err, steps[i].want, code)
		}
	}
}

func change(id []byte, fresh bool, sealed string) command {
	c := command{ID: id, IsNew: fresh}
	if sealed != "" {
		c.Sealed = []byte(sealed)
	}
	return c
}

func TestEverybodyHasTheirOwnAndWhatIsShared(t *testing.T) {
	sealer, err := gmcrypto.NewSealer(bytes.Repeat([]byte{7}, gmcrypto.DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	b := &Service{Ledger: fsmtest.OpenTable(t, spec()).Handle, Sealer: sealer}
	zhang := ledger.WithActor(t.Context(), ledger.Actor{Type: ledger.ActorUser, Number: 1}, nil)
	li := ledger.WithActor(t.Context(), ledger.Actor{Type: ledger.ActorUser, Number: 2}, nil)
	own, err := b.Save(zhang, Search{Name: "mine", Body: []byte("x")})
	if err != nil {
		t.Fatal(err)
	}
	shared, err := b.Save(zhang, Search{Name: "ours", Shared: true, Body: []byte("y")})
	if err != nil {
		t.Fatal(err)
	}
	names := func(owner uint32) (out string) {
		list, err := b.List(owner)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range list {
			out += s.Name + " " + string(s.Body) + ","
		}
		return out
	}
	if names(1) != "mine x,ours y," || names(2) != "ours y," {
		t.Errorf("%s; %s", names(1), names(2))
	}
	if _, err := b.Save(li, Search{ID: shared, Name: "hers now"}); !errors.Is(err, ErrUnknown) {
		t.Errorf("somebody else changed it: %v", err)
	}
	if err := b.Remove(li, own); !errors.Is(err, ErrUnknown) {
		t.Errorf("somebody else removed it: %v", err)
	}
	if _, err := b.Save(zhang, Search{ID: own, Name: "better", Body: []byte("z")}); err != nil {
		t.Error(err)
	}
	if err := b.Remove(t.Context(), shared); err != nil { // the command line
		t.Error(err)
	}
	if names(1) != "better z," {
		t.Error(names(1))
	}
	for i := 1; ; i++ {
		if _, err := b.Save(zhang, Search{Name: "more"}); errors.Is(err, ErrFull) && i == maxPerOwner {
			break
		} else if err != nil || i > maxPerOwner {
			t.Fatalf("search %d: %v", i, err)
		}
	}
}
