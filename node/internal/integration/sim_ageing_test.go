package integration

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/node/auth/user"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

func TestWhatAgesSaysSoInTime(t *testing.T) {
	const day = 24 * time.Hour
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		s.pass(time.Until(time.Date(2026, 10, 15, 0, 0, 0, 0, time.UTC)))
		n := s.add("440106", "n1", "")
		n.ready()
		admin, _, err := n.node.Users.Add(ctx, user.Profile{Name: "admin"}, []user.Role{user.RoleSystem}, time.Time{})
		sure(n.node.Users.MakeToken(ctx, sure(admin, err).Number, "backup", []user.Right{user.RightSystem}, 60*day))
		n.issueText("ruleset", "base", `alert tcp any any -> any 23 (msg:"telnet"; sid:1;)`)
		s.pass(5 * time.Second)
		warnings := map[string]string{
			"calendar":      "no holiday calendar for 2027",
			"rule_age":      "dates from 2026-10-15",
			"tokens":        `"backup" of account 1 ends on 2026-12-14`,
			"administrator": "on 2026-12-14",
		}
		for id := range warnings {
			healthWants(t, id+" at first", n.healthFinding(id), "met: ")
		}

		s.sleep(50*day, n)
		for id, want := range warnings {
			n.healthSays(id, "ok", want)
			healthWants(t, id, n.healthFinding(id), "missing: ", want)
		}
		n.awaitOutput("topology actions", "", "an API token ends")
		healthWants(t, "the doctor", sure(n.node.doctor.Service.Diagnose(ctx)).Findings, "缺少 2027 年的节假日日历", "将于 2026-12-14 到期")

		s.sleep(29*day, n)
		n.ready()
		n.healthSays("administrator", "degraded", "since 2026-12-14")
		n.wantOutput("register add", "holders 第一责任人=王 岗位职责=全面负责 变更日期=2026-12-30")
		n.wantOutput("register list", "", "2027-01-05 23:59 (provisional)")
		n.wantOutput("register list", "--lang zh", "2027-01-05 23:59（暂定）")
		n.issueText("calendar", "2027", "2027-01-01,,off\n2027-01-04,,off\n")
		n.awaitOutput("register list", "", "2027-01-06 23:59")
		if got := fmt.Sprint(n.runCommand("register list", "--json", "")); strings.Contains(got, "provisional") {
			t.Errorf("with a calendar: got %s, want no provisional date", got)
		}
		healthWants(t, "the calendar", n.healthFinding("calendar"), "met: ")
	})
}

func TestACollectionThatFillsSaysSoInTime(t *testing.T) {
	type note struct{ docstore.Head }
	bubble(t, func(s *sim) {
		n := s.add("440106", "n1", "")
		n.ready()
		store := n.node.Documents()
		add := func(c *docstore.Collection[*note], count int) error {
			var changes []docstore.Change
			for range count {
				changes = append(changes, c.Put(&note{docstore.Head{ID: docstore.NewID()}}))
			}
			return store.Commit(s.t.Context(), "notes", "added", changes...)
		}
		notes := docstore.Open[*note](store, "notes", 100)
		sure(0, add(notes, 89))
		sure(0, add(docstore.OpenRolling[*note](store, "recent notes", 100), 100))
		healthWants(s.t, "at 89 %", n.healthFinding("limits"), "met: ")

		sure(0, add(notes, 1))
		marks := lwwstore.NewCollection[int](n.node.Observations, lwwstore.Options{Name: "marks", MaxKeysPerOrigin: 10})
		for i := range 9 {
			sure(0, marks.Put(strconv.Itoa(i), i))
		}
		healthWants(s.t, "at 90 %", n.healthFinding("limits"), "missing: ", "notes", "observations/marks")

		if err := add(notes, 11); !errors.Is(err, docstore.ErrFull) {
			s.t.Fatalf("beyond the limit: got %v, want ErrFull", err)
		}
		if got := n.node.Limits.ListWarnings(time.Now())[0]; got.Name != "notes" || got.Lost != 1 {
			s.t.Errorf("got the warning %+v, want one loss of notes", got)
		}
	})
}
