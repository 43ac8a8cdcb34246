package deferred

import (
	"bytes"
	"encoding/json"
	"testing"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
)

func TestRoundsFollowEachOtherAndQuestionsAreBounded(t *testing.T) {
	var commands []ledger.Command
	refusals := map[int]string{}
	add := func(id byte, round uint64, sealed []byte, refusedAs string) {
		body, err := json.Marshal(command{Head{ID: bytes.Repeat([]byte{id}, 16), Round: round}, sealed})
		if err != nil {
			t.Fatal(err)
		}
		refusals[len(commands)] = refusedAs
		commands = append(commands, ledger.Command{Kind: KindSave, Body: body})
	}
	answer := []byte("sealed")
	for id := range byte(maxQueriesPerOwner) {
		add(id, 1, answer, "")
	}
	add(99, 1, answer, "one too many")
	add(0, 2, answer, "")
	add(0, 2, answer, "the same round of a former leader")
	add(0, 0, nil, "")
	add(0, 3, answer, "an answer after the cancel")
	add(99, 1, answer, "")
	for i, r := range fsmtest.RoundTrip(t, fsm.Spec{Name: "deferred", Kinds: Kinds(), Table: Table{}}, commands...) {
		if (r.Err != nil) != (refusals[i] != "") {
			t.Errorf("command %d %s: %v", i, refusals[i], r.Err)
		}
	}
}
