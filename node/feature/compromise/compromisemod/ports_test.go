package compromisemod

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/storage/docstore/docstoretest"
)

func TestDirectoryNamesTheUnitOfAnAddress(t *testing.T) {
	views, err := directorytest.County(t, docstoretest.New(t)).Views()
	if err != nil {
		t.Fatal(err)
	}
	if got := (assetDirectory{views["440106"]}).FindUnit(netip.MustParseAddr("10.1.0.5")); got != "教育局" {
		t.Errorf("got the unit %q, want 教育局", got)
	}
}

func TestIncidentCountsItsOpenTasks(t *testing.T) {
	got := toIncident(&cases.View{Tasks: []cases.Task{{ID: "1"}, {ID: "2", Done: time.Now()}}})
	if got.Tasks != 2 || got.OpenTasks != 1 {
		t.Errorf("got %d tasks, %d of them open; want 2 and 1", got.Tasks, got.OpenTasks)
	}
}
