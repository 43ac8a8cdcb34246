package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/node/soc/stats"
)

func TestOnlyAnUpgradedSiteKeepsMoreReportsAndExpiresIssuedOnes(t *testing.T) {
	table := fsmtest.OpenTable(t, spec())
	newCommand := func(c command, flags uint8) ledger.Command {
		return ledger.Command{Kind: KindWrite, Flags: flags, Body: must(json.Marshal(c))}
	}
	issued := record{Issued: true, Workflow: []byte("sealed")}
	var fill []ledger.Command
	for i := range legacyReportsMax {
		fill = append(fill, newCommand(command{record: issued, ID: fmt.Sprint(i)}, 0))
	}
	for commands := range slices.Chunk(fill, 250) {
		must(table.Site.Propose(t.Context(), commands...))
	}
	for i, step := range []struct {
		command   command
		flags     uint8
		isRefused bool
	}{
		{command{record: issued, ID: "new"}, 0, true},
		{command{record: issued, ID: "new"}, ledger.FlagKeepDecisions, false},
		{command{record: record{Revision: 1}, ID: "0", Action: actionExpire}, 0, true},
		{command{record: record{Revision: 1}, ID: "0", Action: Discard}, ledger.FlagKeepDecisions, true},
		{command{record: record{Revision: 1}, ID: "0", Action: actionExpire}, ledger.FlagKeepDecisions, false},
	} {
		if _, err := table.Handle.Propose(t.Context(), newCommand(step.command, step.flags)); (err != nil) != step.isRefused {
			t.Errorf("step %d: got %v, want a refusal: %t", i, err, step.isRefused)
		}
	}
}

func TestTheOldestDailyReportGivesWayAfterThreeYears(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		const limit = 2
		ctx := t.Context()
		next := must(s.Begin(ctx, staff("chen"), "day"))
		store := func(id, purpose string, yearsAgo int) {
			head := Head{ID: id, State: Draft, Period: stats.Period{Purpose: purpose, To: time.Now().AddDate(-yearsAgo, 0, -1)}}
			must(0, s.commit(ctx, "begin", &report{Workflow: workflow{Head: head}, Content: &content{}}, nil))
		}
		store("monthly", "", 9)
		store("recent", stats.Daily, 2)
		if err := s.makeSpaceFor(ctx, &next.Head, limit); err == nil {
			t.Error("makeSpaceFor() = nil with only recent daily reports, want a refusal")
		}
		store("old", stats.Daily, 3)
		must(0, s.makeSpaceFor(ctx, &next.Head, limit))
		if _, err := s.loadOwn("old"); !errors.Is(err, ErrUnknown) || len(must(s.listOwn())) != 3 {
			t.Errorf("got %v and %d reports, want only the old daily one deleted", err, len(must(s.listOwn())))
		}
		if got := s.ListLimits()[0]; got.Used != 2 || got.Lost != 1 {
			t.Errorf("got the limit %+v, want 2 used and 1 lost", got)
		}
	})
}
