package register

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

func countyCode(i int) string { return fmt.Sprintf("44%02d%02d", i/99+1, i%99+1) }

// withChildren calls f with a register of so many approved counties, each with its invite and summary.
func withChildren(t *testing.T, count int, f func(b *bbolt.Bucket)) {
	db := must[*bbolt.DB](t)(bbolt.Open(t.TempDir()+"/db", 0o600, &bbolt.Options{NoSync: true}))
	defer db.Close()
	tx := must[*bbolt.Tx](t)(db.Begin(true))
	defer tx.Rollback()
	b := must[*bbolt.Bucket](t)(tx.CreateBucket([]byte("register")))
	for i := range count {
		site := countyCode(i)
		told := &wire.SiteState{
			Site: site, Name: "天河区", Nodes: []*wire.NodeState{{Node: "n1", Address: "10.106.0.11:7400", Alive: true}},
			Health: EncodeHealth(&wire.SiteHealth{Captures: 1, Enforcement: "on"}),
		}
		for key, m := range map[string]proto.Message{
			string(memberKey(wire.PurposeSite, site, "")): &wire.Member{
				Site:  site,
				State: wire.EnrolApproved,
				Key:   make([]byte, wire.DigestBytes),
				Link:  &wire.Link{Online: true},
			},
			string(summaryKey(site)):        &wire.Summary{Site: site, Sites: []*wire.SiteState{told}},
			string(inviteKey([]byte(site))): &wire.Invite{Site: site},
		} {
			if err := put(b, []byte(key), m); err != nil {
				t.Fatal(err)
			}
		}
	}
	f(b)
}

func TestWorkForOneChildDoesNotGrowWithTheOthers(t *testing.T) {
	for name, work := range map[string]func(b *bbolt.Bucket){
		"finding the child of an origin": func(b *bbolt.Bucket) {
			if child, err := ChildOf(b, nil, "44010601"); child != county || err != nil {
				t.Errorf("%s, %v", child, err)
			}
		},
		"storing an invite": func(b *bbolt.Bucket) {
			if full, err := evictInviteIfFull(b, time.Now().UnixNano()); full != nil || err != nil {
				t.Errorf("%v, %v", full, err)
			}
		},
	} {
		var allocations []float64
		for _, count := range []int{10, 200} {
			withChildren(t, count, func(b *bbolt.Bucket) {
				allocations = append(allocations, testing.AllocsPerRun(10, func() { work(b) }))
			})
		}
		if allocations[1] > allocations[0]+10 {
			t.Errorf("%s: %v allocations with 10 and 200 children", name, allocations)
		}
	}
}

func TestChildOfFollowsTheChart(t *testing.T) {
	chart := &topology.Document{Top: province, Places: map[identity.Site]topology.Place{
		"44010101": {Parent: "440102", Backup: "440103"},
		"44990101": {Parent: "440103"},
	}}
	withChildren(t, 3, func(b *bbolt.Bucket) {
		for origin, want := range map[identity.Site]identity.Site{
			"440101":     "440101",
			"44010102":   "440101",
			"44010101":   "440102",
			"4401010107": "440102",
			"44990101":   "440103",
			"449901":     "449901",
			province:     province,
		} {
			if got, err := ChildOf(b, chart, origin); got != want || err != nil {
				t.Errorf("%s is below %s, want %s: %v", origin, got, want, err)
			}
		}
	})
}

func TestManyChildrenAreAllShownAndTheSummaryFits(t *testing.T) {
	for _, count := range []int{1400, wire.SummarySitesMax + 100} {
		withChildren(t, count, func(b *bbolt.Bucket) {
			whole := must[*wire.Summary](t)(WholeSubtree(b, &wire.SiteState{Site: string(province)}))
			sent := fitSummary(whole)
			if len(whole.Sites) != 1+count ||
				slices.ContainsFunc(whole.Sites[1:], func(s *wire.SiteState) bool {
					return s.Health == nil || s.Nodes == nil
				}) {
				t.Errorf("%d children: the site's own view has %d sites, or lacks details", count, len(whole.Sites))
			}
			if err := sent.Check(); err != nil || proto.Size(sent) > wire.SummaryBytesMax || len(sent.Sites) <= 1400 {
				t.Errorf("%d children: %d sites in %d bytes go to the parent: %v", count, len(sent.Sites),
					proto.Size(sent), err)
			}
		})
	}
}
