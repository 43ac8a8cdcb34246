package approval

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
)

func spec() fsm.Spec { return fsm.Spec{Name: "requests", Kinds: Kinds(), Table: NewTable()} }

func command(t *testing.T, hour int, person uint32, s step) ledger.Command {
	s.Operation, s.Call = "revoke-site", []byte("sealed")
	body, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	return ledger.Command{
		Kind:    KindStep,
		Version: 1,
		At:      time.Unix(int64(1_800_000_000+3600*hour), 0).UTC(),
		Actor:   ledger.Actor{Type: ledger.ActorUser, Number: person},
		Body:    body,
	}
}

func TestTable(t *testing.T) {
	ask := step{To: Waiting, Digest: []byte("d")}
	steps := []struct {
		command ledger.Command
		want    string
	}{
		{command(t, 0, 1, ask), "request 1 asked: revoke-site"},
		{command(t, 0, 1, ask), "request 1 asked"},
		{command(t, 0, 1, step{Number: 1, To: Done}), "request 1 is waiting"},
		{command(t, 0, 1, step{Number: 1, To: Agreed}), "nobody is their own second person"},
		{command(t, 0, 2, step{Number: 1, To: Withdrawn}), "request 1 is somebody else's"},
		{command(t, 0, 1, step{Number: 1, To: Waiting}), "request 1 explained"},
		{command(t, 23, 2, step{Number: 1, To: Agreed}), "request 1 agreed"},
		{command(t, 23, 3, step{Number: 1, To: Declined}), "request 1 is agreed"},
		{command(t, 30, 2, step{Number: 1, To: Done}), "request 1 is somebody else's"},
		{command(t, 30, 1, step{Number: 1, To: Done}), "request 1 carried out"},
		{command(t, 30, 1, step{Number: 1, To: Done}), "request 1 is done"},
		{command(t, 30, 1, ask), "request 2 asked"},
		{command(t, 54, 2, step{Number: 2, To: Agreed}), "request 2 is lapsed"},
		{command(t, 54, 2, step{Number: 9, To: Agreed}), "there is no such request"},
	}
	var list []ledger.Command
	for _, s := range steps {
		list = append(list, s.command)
	}
	for i, r := range fsmtest.RoundTrip(t, spec(), list...) {
		got := fmt.Sprintln(DescribeCommand(list[i].Body, r.Value))
		if r.Err != nil {
			got = r.Err.Error()
		}
		if !strings.HasPrefix(got, steps[i].want) {
			t.Errorf("step %d: %q, want %q", i, got, steps[i].want)
		}
	}
}

func TestRequestsAreBounded(t *testing.T) {
	f := fsmtest.Open(t, spec())
	for day := range maxStoredRequests/maxOpenPerUser + 1 {
		var list []ledger.Command
		for i := range byte(maxOpenPerUser + 1) {
			list = append(list, command(t, 24*day, 1, step{To: Waiting, Digest: []byte{i}}))
		}
		for i, r := range fsmtest.Apply(t, f, list...) {
			if (r.Err != nil) != (i == maxOpenPerUser) {
				t.Fatalf("day %d, request %d: %v", day, i, r.Err)
			}
		}
	}
	if all, err := (&Service{Ledger: ledger.New(f, nil).Table("requests")}).loadRequests(); err != nil ||
		len(all) != maxStoredRequests || all[0].Number != maxOpenPerUser+1 {
		t.Errorf("%d are kept, %v", len(all), err)
	}
}

func TestNoFieldHidesInALongCall(t *testing.T) {
	long := func(s string) string { return strings.Repeat(s, BodyBytesMax) }
	for _, before := range []string{long(" "), `"body":"` + long("A") + `",`} {
		if short, err := truncateBody([]byte("{" + before + `"roles":["system"]}`)); err != nil ||
			len(short) > BodyBytesMax || !strings.Contains(string(short), "system") {
			t.Errorf("%.20q: %d bytes, %v", before, len(short), err)
		}
	}
	if _, err := truncateBody([]byte(`{"name":"` + long("A") + `"}`)); err == nil {
		t.Error("a field that cannot be shown was taken")
	}
}
