package integration

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/cascade/acts"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/triage"
)

func (n *simNode) awaitStatesByHost(want map[string]compromise.State) {
	n.s.t.Helper()
	n.s.until(fmt.Sprintf("the hosts at %s to be %v", n.cfg.Site, want), func() error {
		got := map[string]compromise.State{}
		for _, h := range n.listHosts() {
			got[h.Address] = h.State
		}
		if !maps.Equal(got, want) {
			return fmt.Errorf("they are %v", got)
		}
		return nil
	})
}

// raiseScans raises alerts that prove nothing, and returns the open groups.
func (n *simNode) raiseScans(count int) (groups []triage.ID) {
	random := rand.New(rand.NewPCG(1, 2))
	for range count {
		a := newAttempt(100, random)
		a.Time = time.Now()
		n.raiseAlert(a)
	}
	n.s.settled()
	open := triage.Filter{States: []string{string(triage.StateOpen)}, Limit: count}
	for _, g := range sure(n.node.triage().Service.List(n.s.t.Context(), triage.Person{}, open)).Groups {
		groups = append(groups, g.ID)
	}
	return groups
}

func TestDecisionsOnHostsOutliveRoutineTriageAndARestore(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		s.historyBytes = 16 << 10
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county, key := city.healthCounty()
		for host := range 2 {
			county.raiseAlert(alertcodec.Known{}.Label(newCheckIn(addressOfHost(host), evidence.Conclusive)))
		}
		first, second := addressOfHost(0).String(), addressOfHost(1).String()
		province.awaitStatesByHost(map[string]compromise.State{first: compromise.Open, second: compromise.Open})
		backup := filepath.Join(s.dir, "copies")
		sure(county.node.backups().Backup(ctx, api.BackupRequest{To: backup}))
		officer := triage.Person{Site: county.node.Site, Name: "chen"}
		for address, verb := range map[string]compromise.Verb{first: compromise.Clean, second: compromise.MarkFalse} {
			sure(county.node.compromise().Service.Decide(ctx, officer, address, compromise.HostDecisionRequest{Verb: verb}))
		}
		s.pass(time.Minute)

		groups := county.raiseScans(100)
		history := county.node.triage().Decisions.History
		before := sure(history.End())
		sure(county.node.triage().Service.Decide(ctx, officer, triage.Decision{Verb: triage.Close, Groups: groups}))
		if stored := sure(history.End()) - before; stored != 1 {
			t.Errorf("closing %d groups has stored %d acts, want 1", len(groups), stored)
		}
		s.until("the bulk action at the province", func() error {
			g, _, err := province.node.triage().Service.Group(ctx, groups[0])
			if err == nil && g.State != triage.StateDone {
				err = fmt.Errorf("the group is %s", g.State)
			}
			return err
		})
		// The history evicts what expires first, so these acts stand for the triage of later days.
		for day := range 20 {
			s.pass(15 * time.Second)
			sure(history.Append(ctx, "close", acts.Draft{
				Case:    acts.Case{Topic: "triage", Home: county.node.Site, Key: fmt.Sprint(day)},
				Body:    make([]byte, 1000),
				Expires: time.Now().AddDate(0, 0, 401+day),
			}))
		}
		want := map[string]compromise.State{first: compromise.Cleaned, second: compromise.FalsePositive}
		for _, n := range []*simNode{province, city, county} {
			n.healthSays("decisions", "degraded", "were evicted")
			n.off()
			n.on()
			n.awaitStatesByHost(want)
			if left := sure(n.node.triage().Decisions.History.Read(triage.CaseOf(groups[0])))[0]; len(left) > 0 {
				t.Errorf("the history of %s still has the closing act, want it evicted", n.cfg.Site)
			}
			if g, _, err := n.node.triage().Service.Group(ctx, groups[0]); err != nil || g.State != triage.StateDone {
				t.Errorf("the group at %s is %s, %v, want it done", n.cfg.Site, g.State, err)
			}
		}
		if closed := sure(county.node.triage().Service.Closed(0)); closed[string(groups[0])].IsZero() {
			t.Errorf("the county counts %d closed groups, and not the evicted one", len(closed))
		}
		sure(county.node.triage().Service.Decide(ctx, officer, triage.Decision{Verb: triage.Reopen, Groups: groups[:1]}))
		if g, _, err := county.node.triage().Service.Group(ctx, groups[0]); err != nil || g.State != triage.StateOpen {
			t.Errorf("the reopened group is %s, %v, want it open", g.State, err)
		}
		county.healthRestore("n2", backup, key).awaitStatesByHost(want)
	})
}
