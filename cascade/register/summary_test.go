package register

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// A child that invents 4095 sites below it, each as heavy as it may be, hides none of its sisters.
func TestInventedSitesHideNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := newSite(t, city, nil)
		liar, honest := top.child("440106"), top.child("440111")
		liar.stop()
		honest.stop()
		tell := func(c *child, below int, name string) {
			t.Helper()
			s := &wire.Summary{Site: string(c.code), Sites: []*wire.SiteState{{Site: string(c.code), Name: "child"}}}
			for i := range below {
				x := &wire.SiteState{
					Site:   fmt.Sprintf("%s%02d%02d", c.code, i/99+1, i%99+1),
					Name:   name,
					Parent: string(c.code),
				}
				if name != "" {
					x.Nodes = []*wire.NodeState{{Node: name, Address: name}}
				}
				s.Sites = append(s.Sites, x)
			}
			if _, err := top.server.propose(t.Context(), KindSummary, s); err != nil {
				t.Fatal(err)
			}
		}
		tell(liar, 4095, strings.Repeat("x", 20))
		tell(honest, 200, "")
		var sum *wire.Summary
		err := top.ledger.View(func(b *bbolt.Bucket) (err error) {
			sum, err = Subtree(b, &wire.SiteState{Site: string(city)})
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		count := map[identity.Site]int{}
		for _, s := range sum.Sites {
			for _, c := range []identity.Site{liar.code, honest.code} {
				if c.Contains(identity.Site(s.Site)) {
					count[c]++
				}
			}
		}
		if err := sum.Check(); err != nil || proto.Size(sum) > wire.SummaryBytesMax || count[honest.code] != 201 ||
			count[liar.code] < 1000 {
			t.Errorf("%d bytes, %v sites, %v", proto.Size(sum), count, err)
		}
	})
}

// A child that changes its heartbeat all the time, over any number of sessions, costs a commit a heartbeat.
func TestSummariesHaveAPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := newSite(t, city, nil)
		due := 0
		for range 600 { // two sessions, a change each second, ten minutes
			for range 2 {
				if top.server.reserveSummaryCommit("440106", time.Now(), true) {
					due++
				}
			}
			<-time.After(time.Second)
		}
		if due != 300 {
			t.Errorf("%d commits in ten minutes", due)
		}
		if top.server.reserveSummaryCommit("440106", time.Now(), false) ||
			!top.server.reserveSummaryCommit("440106", time.Now(), true) {
			t.Error("counts are to wait, a change of shape is not")
		}
	})
}
