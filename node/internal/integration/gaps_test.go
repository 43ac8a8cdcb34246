package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/notices"
	"fengsui/node/feature/notices/noticesmod"
	"fengsui/node/storage/format"
)

func TestACountyThatHasLostItsStoreIsNeverClear(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two nodes, one of them with engines")
	}
	t.Parallel()
	w := newWorld(t)
	province := w.add("440000", "n1", "").start()
	county := w.startCountyWithPast(province, "440106")
	var stored uint64
	w.until("the journal lets go of the traffic", func() error {
		status, err := county.Status(t.Context())
		if err != nil || status.Events.Classes[0].Stored == 0 || status.Events.Classes[0].Waiting > 0 {
			return fmt.Errorf("%+v, %w", status.Events, err)
		}
		stored = status.Events.Classes[0].Stored
		return nil
	})
	county.stop()
	if err := os.RemoveAll(filepath.Join(county.cfg.Data, format.StoreDir, "events")); err != nil {
		t.Fatal(err)
	}
	county.start()

	request := api.QueryRequest{Store: "events", Expr: "45.4.4.6", Scope: "440106", Count: true}
	w.until("the gap in the answer", func() error {
		answer, err := province.Query(t.Context(), request)
		if answer.Complete {
			t.Fatalf("got the complete answer %+v, want a partial one", answer.Sites)
		}
		if err != nil || len(answer.Sites[0].Gaps) != 1 || answer.Sites[0].Gaps[0].Events != stored {
			return fmt.Errorf("got %+v and %w, want one gap of %d events", answer.Sites, err, stored)
		}
		return nil
	})
	request.Strict = true
	if _, err := province.Query(t.Context(), request); api.CodeOf(err) != api.CodeIncomplete {
		t.Errorf("got %v for a strict search, want that it is incomplete", err)
	}
	number := province.handleNotice("恶意地址：45.4.4.6", 1).Number
	province.awaitNoticeSites(number, "not_searched [], tickets: 0", "partial [], tickets: 0")
	site := sure(noticesmod.Show.Call(t.Context(), province.Client, noticesmod.NumberInput{Number: number})).Sites[1]
	want := fmt.Sprintf("丢失 %d 条流量记录", stored)
	if len(site.Omissions) != 1 || !strings.Contains(notices.DescribeOmission(site.Omissions[0]).ZH, want) {
		t.Errorf("got the omissions %+v, want %s", site.Omissions, want)
	}
}

func TestARestoredSiteNamesTheTimeSinceItsBackup(t *testing.T) {
	engine := startSimEngine(t)
	bubble(t, func(s *sim) {
		s.engine = engine
		n, key := s.root("440100")
		s.pass(10 * time.Minute)
		backup := n.backupNow(key)
		s.pass(10 * time.Minute)
		n.backupRestore(backup)
		s.pass(10 * time.Minute)
		n.wantOutput("query", "45.4.4.6 --in events --since 5m --count --strict", "answered")
		n.wantOutput("query", "45.4.4.6 --in events --since 1h --until 25m --count --strict", "answered")
		n.wantOutput("query", "45.4.4.6 --in alerts --since 5m --count --strict", "answered")
		for _, store := range []string{"events", "alerts"} {
			result := n.runCommand("query", "45.4.4.6 --in "+store+" --since 1h --count --strict", "")
			if result.err == nil || !strings.Contains(result.String(), "partial") {
				t.Errorf("%s: got %s, want a partial answer for the time since the backup", store, result)
			}
		}
	})
}
