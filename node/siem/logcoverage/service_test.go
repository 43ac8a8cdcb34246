package logcoverage

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/builtin/catalog"
	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const site = "440106"

type testNode struct {
	*Service
	t       *testing.T
	ahead   time.Duration
	packets uint64
	off     string // the ID of a detection
}

func startNode(t *testing.T, name string, store *lwwstore.Store) *testNode {
	t.Helper()
	n := &testNode{t: t}
	var err error
	n.Service, err = newService(Config{
		Site: site, Node: name, Observations: store,
		Packets: func() uint64 { return n.packets },
		Detections: func() (list []api.BuiltinDetection, _ error) {
			for _, d := range catalog.Detections() {
				list = append(list, api.BuiltinDetection{ID: d.ID, Techniques: d.Techniques, On: d.ID != n.off})
			}
			return list, nil
		},
	}, 40)
	if err != nil {
		t.Fatal(err)
	}
	n.now = func() time.Time { return time.Now().Add(n.ahead) }
	return n
}

func windowsEvent(host, channel string, id uint64) *event.Event {
	e := &event.Event{}
	e.Reset("windows", time.Now())
	e.Class = event.ClassLog
	e.Str(event.WinlogComputerName, host)
	e.Str(event.WinlogChannel, channel)
	e.Uint(event.WinlogEventID, id)
	return e
}

func commandEvent(host string) *event.Event {
	e := windowsEvent(host, "Security", 4688)
	e.Str(event.ProcessCommandLine, "cmd")
	return e
}

func (n *testNode) receive(events ...*event.Event) {
	n.t.Helper()
	observer := n.NewObserver()
	for _, e := range events {
		observer.Event(e)
	}
	if err := n.flush(); err != nil {
		n.t.Fatal(err)
	}
}

func (n *testNode) wantStates(host string, want map[string]string) LogHostDetail {
	n.t.Helper()
	detail, err := n.Host(host)
	if err != nil {
		n.t.Fatal(err)
	}
	got := map[string]string{}
	for _, log := range detail.Logs {
		got[log.ID] = log.State
	}
	for id, state := range want {
		if got[id] != state {
			n.t.Errorf("%s: %s is %q, want %q", host, id, got[id], state)
		}
	}
	return detail
}

func TestAHostShowsWhatIsMissingAndWhatIsOnlyRare(t *testing.T) {
	n := startNode(t, "n1", lwwstoretest.New(t, site))
	n.receive(windowsEvent("PC1.corp.example", "Security", 4688), windowsEvent("pc1", "Security", 4720))
	detail := n.wantStates("PC1", map[string]string{
		"processes": Arriving, "accounts": Arriving, "command-lines": Missing, "defender": NotSeen,
		"sysmon-pipes": Missing, "linux-auth": "", "web": "",
	})
	i := slices.IndexFunc(detail.Blind, func(d DetectionCoverage) bool { return slices.Contains(d.Logs, "command-lines") })
	if i < 0 {
		t.Fatal("no detection is blind for lack of command lines")
	}
	n.off = detail.Blind[i].ID
	before := n.wantStates("pc1", nil)
	if before.Host.Blind != detail.Host.Blind-1 {
		t.Errorf("a detection that is off still counts: %+v", before.Host)
	}
	adds := before.Logs[slices.IndexFunc(before.Logs, func(l HostLog) bool { return l.ID == "command-lines" })].Adds

	n.ahead = logWindow
	n.receive(commandEvent("pc1"))
	after := n.wantStates("pc1", map[string]string{"command-lines": Arriving, "accounts": Arriving})
	if adds == 0 || after.Host.Working != before.Host.Working+adds {
		t.Errorf("%+v, then %+v; command lines were to add %d", before.Host, after.Host, adds)
	}

	n.ahead = 2 * logWindow
	silent := n.wantStates("pc1", map[string]string{"processes": Stopped, "accounts": Stopped, "defender": Missing})
	if !silent.Host.Silent || silent.Host.Working != 0 {
		t.Errorf("%+v", silent.Host)
	}
	if _, err := n.Host("pc2"); !errors.Is(err, ErrUnknownHost) {
		t.Errorf("got %v for an unknown host", err)
	}
}

func TestRecordsOfNodesAreMergedAndSurviveARestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "observations.db")
	store := lwwstoretest.OpenPath(t, site, path)
	startNode(t, "n1", store).receive(windowsEvent("pc1", "System", 7036))
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	n := startNode(t, "n2", lwwstoretest.OpenPath(t, site, path))
	n.receive(windowsEvent("pc1", "Security", 4624))
	n.wantStates("pc1", map[string]string{"system": Arriving, "logons": Arriving})
	if list, err := n.Hosts(LogHostFilter{}); err != nil || list.Total != 1 || list.Windows.Sending != 1 {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestAFloodOfNamesKeepsEstablishedHosts(t *testing.T) {
	n := startNode(t, "n1", lwwstoretest.New(t, site))
	n.receive(commandEvent("pc1"))
	n.ahead = establishedAfter
	n.receive(commandEvent("pc1"))
	for round := range 12 {
		var flood []*event.Event
		for i := range 50 {
			flood = append(flood, commandEvent(fmt.Sprintf("forged-%d-%d", round, i)))
		}
		n.receive(flood...)
	}
	n.wantStates("pc1", map[string]string{"command-lines": Arriving})
	if len(n.records) > 2*n.maxRecords || n.store.Evicted() == 0 || n.refused.Load() == 0 {
		t.Errorf("%d records, %d evicted, %d refused", len(n.records), n.store.Evicted(), n.refused.Load())
	}
}

func TestTheMatrixFollowsTheData(t *testing.T) {
	n := startNode(t, "n1", lwwstoretest.New(t, site))
	want := func(id, reach string, traffic bool) {
		t.Helper()
		matrix, err := n.Matrix()
		if err != nil {
			t.Fatal(err)
		}
		got := matrix.Techniques[slices.IndexFunc(matrix.Techniques, func(t AttackTechnique) bool { return t.ID == id })]
		if got.Reach != reach || got.Traffic != traffic {
			t.Errorf("%s: reach %s, traffic %t; want %s, %t", id, got.Reach, got.Traffic, reach, traffic)
		}
	}
	want("T1216", "none", false)
	want("T1595", "none", false)
	n.receive(commandEvent("pc1"))
	want("T1216", "all", false)
	n.packets = 1
	n.receive(windowsEvent("pc2", "Security", 4624))
	want("T1216", "some", false)
	want("T1595", "none", true)
	n.ahead = trafficWindow
	want("T1595", "none", false)
}

func TestTheMatrixListsEveryTechniqueOnce(t *testing.T) {
	matrix, err := startNode(t, "n1", lwwstoretest.New(t, site)).Matrix()
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]int{}
	all := slices.Concat(matrix.Techniques, matrix.Undetected)
	for _, technique := range all {
		for _, tactic := range technique.Tactics {
			counts[tactic]++
		}
	}
	var got []int
	for _, tactic := range matrix.Tactics {
		got = append(got, counts[tactic.ID])
	}
	// These are the lengths of the columns in version 19 of the Enterprise matrix.
	want := []int{12, 9, 11, 20, 22, 13, 30, 18, 17, 34, 9, 17, 18, 9, 15}
	if len(all) != 222 || !slices.Equal(got, want) {
		t.Errorf("got %d techniques in columns of %v, want 222 in %v", len(all), got, want)
	}
	// Buying access happens outside the monitored network.
	if !slices.ContainsFunc(matrix.Undetected, func(t AttackTechnique) bool { return t.ID == "T1650" }) {
		t.Error("T1650 has a detection, want it among the undetected techniques")
	}
	for _, technique := range matrix.Techniques {
		if len(technique.Detections) == 0 {
			t.Errorf("%s has no detection, want it among the undetected techniques", technique.ID)
		}
	}
}

func TestAKnownHostCostsNoAllocation(t *testing.T) {
	observer := startNode(t, "n1", lwwstoretest.New(t, site)).NewObserver()
	e := commandEvent("PC1.corp.example")
	if allocations := testing.AllocsPerRun(100, func() { observer.Event(e) }); allocations > 0 {
		t.Errorf("%v allocations for each event", allocations)
	}
}
