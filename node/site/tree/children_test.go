//go:build linux

package tree_test

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

const (
	patience       = 3 * time.Minute // for any one step
	enrolAtOnce    = 32
	batchAlerts    = 10
	backlogBatches = 2
	blockedCount   = 1000
	blockListName  = "attackers"
)

// province is a parent node in a process of its own, and its children in this one.
type province struct {
	*parent
	codec    *journal.Codec
	disk     testing.TB // gives the children their directories
	children []*child
	lists    int // block lists issued
}

// inMemory puts the children's ledgers into a memory file system: thousands of machines do not share the parent's disk.
type inMemory struct{ testing.TB }

func (m inMemory) TempDir() string {
	dir, err := os.MkdirTemp("/dev/shm", "fengsui-child")
	if err != nil {
		return m.TB.TempDir()
	}
	m.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

func newProvince(t *testing.T) *province {
	return &province{parent: startParent(t), codec: must(journal.NewCodec())(t), disk: inMemory{t}}
}

// each calls f for some children, so many at a time.
func (p *province) each(children []*child, atOnce int, f func(context.Context, *child) error) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for _, c := range children {
		group.Go(func() error {
			if err := f(ctx, c); err != nil {
				return fmt.Errorf("%s: %w", c.site, err)
			}
			return nil
		})
	}
	check(p.t, group.Wait())
}

// until calls f until it returns nil.
func (p *province) until(what string, every time.Duration, f func() error) {
	p.t.Helper()
	late, again := time.After(patience), time.Tick(every)
	for err := f(); err != nil; err = f() {
		select {
		case <-again:
		case <-late:
			p.t.Fatalf("waiting for %s: %v", what, err)
		}
	}
}

// grow enrols children until there are so many. Each new one connects and delivers a first batch.
func (p *province) grow(size int) {
	p.t.Helper()
	if len(p.children) == 0 {
		p.until("a leader", 10*time.Millisecond, func() error {
			_, err := p.Invite(p.t.Context(), api.InviteRequest{Purpose: "node"})
			return err
		})
	}
	before, now := len(p.children), make(chan struct{})
	close(now)
	for i := before; i < size; i++ {
		c := newChild(i, p.codec, fsmtest.NewLedger(p.disk, childTables()...))
		p.children = append(p.children, c)
		p.t.Cleanup(func() {
			if c.disconnect != nil {
				c.disconnect()
			}
		})
	}
	p.each(p.children[before:], enrolAtOnce, func(ctx context.Context, c *child) error {
		if err := c.enrol(ctx, p.parent); err != nil {
			return err
		}
		if err := c.produce(ctx, 1); err != nil {
			return err
		}
		return c.connect(p.addr, now)
	})
	p.awaitDelivery()
}

// blockAtEach issues a block list for each of some children alone, as triage does.
func (p *province) blockAtEach(children []*child) {
	p.t.Helper()
	p.each(children, enrolAtOnce, func(ctx context.Context, c *child) error {
		name := "own-" + c.site.String()
		issued, err := p.IssuePolicy(ctx, api.PolicyRequest{
			Kind:    policy.KindBlocklist,
			Name:    name,
			Targets: []string{c.site.String()},
			Body:    []byte("45.0.0.1\n"),
		})
		if err == nil {
			_, err = c.apply(ctx, issue.Key{Issuer: parentSite, Kind: policy.KindBlocklist, Name: name}, issued.Version)
		}
		return err
	})
}

func (p *province) awaitDelivery() {
	p.t.Helper()
	for _, c := range p.children {
		p.until("the alerts of "+c.site.String(), 10*time.Millisecond, c.delivered)
	}
}

// awaitLinks waits until the parent shows every child's link in a state.
func (p *province) awaitLinks(want string) {
	p.t.Helper()
	p.until("links that are "+want, p.pollEvery(), func() error {
		top := must(p.Topology(p.t.Context()))(p.t)
		if others := slices.DeleteFunc(slices.Clone(top.Children), func(s api.TopologySite) bool {
			return s.Link == want && (want != "online" || s.Health.State == api.SiteOK)
		}); len(others) > 0 {
			return fmt.Errorf("%d are not, such as %+v", len(others), others[0])
		}
		if len(top.Children) != len(p.children) {
			return fmt.Errorf("%d of %d children are listed", len(top.Children), len(p.children))
		}
		return nil
	})
}

// pollEvery keeps looking at all children a small part of the parent's work.
func (p *province) pollEvery() time.Duration {
	return 20*time.Millisecond + time.Duration(len(p.children))*time.Millisecond/2
}

// block issues a block list, and returns when every child has verified and committed it. The function returned has them
// compare and apply it.
func (p *province) block(count int) (apply func()) {
	p.t.Helper()
	p.lists++
	var list []byte
	for i := range count {
		list = fmt.Appendf(list, "45.%d.%d.%d\n", p.lists, i/100, 2*(i%100)+1)
	}
	issued := must(p.IssuePolicy(p.t.Context(), api.PolicyRequest{
		Kind:   policy.KindBlocklist,
		Name:   blockListName,
		Body:   list,
		Shrink: true,
	}))(p.t)
	key := issue.Key{Issuer: parentSite, Kind: policy.KindBlocklist, Name: blockListName}
	p.each(p.children, enrolAtOnce, func(ctx context.Context, c *child) error {
		_, err := c.receive(ctx, key, issued.Version)
		return err
	})
	return func() {
		p.each(p.children, len(p.children), func(ctx context.Context, c *child) error {
			body, err := c.apply(ctx, key, issued.Version)
			if err == nil && !bytes.Equal(body, list) {
				return fmt.Errorf("it has another list: %.100q", body)
			}
			return err
		})
	}
}

// applied is nil when the parent shows the newest block list as applied by every child.
func (p *province) applied() error {
	status, count := must(p.PolicyStatus(p.t.Context(), "", policy.KindBlocklist, blockListName))(p.t), 0
	for _, s := range status.Sites {
		if s.Site != parentSite && s.State == "applied" {
			count++
		}
	}
	if count != len(p.children) {
		return fmt.Errorf("of %d children: %v", len(p.children), status.Policy.Sites)
	}
	return nil
}

// ask puts one query to all children. Each has one match.
func (p *province) ask() error {
	r := must(p.Query(p.t.Context(), api.QueryRequest{
		Expr:     "*",
		Scope:    "subtree",
		Deadline: time.Minute,
		Limit:    100,
	}))(p.t)
	silent := slices.DeleteFunc(slices.Clone(r.Sites), func(s api.SiteAnswer) bool { return s.Status == "answered" })
	if len(r.Sites) != 1+len(p.children) || len(silent) > 0 || len(r.Rows) != min(100, len(p.children)) {
		return fmt.Errorf("%d rows of %d sites, of which %d did not answer: %+v", len(r.Rows), len(r.Sites),
			len(silent), silent[:min(3, len(silent))])
	}
	return nil
}

// cut ends every link while a batch is on its way, and gives each child a backlog. The function returned lets all
// connect at once, and returns when all have delivered.
func (p *province) cut() (reconnect func()) {
	p.t.Helper()
	start := make(chan struct{})
	p.each(p.children, enrolAtOnce, func(ctx context.Context, c *child) error {
		if err := c.produce(ctx, batchAlerts); err != nil {
			return err
		}
		if err := c.disconnect(); err != nil {
			return err
		}
		for range backlogBatches {
			if err := c.produce(ctx, batchAlerts); err != nil {
				return err
			}
		}
		return c.connect(p.addr, start)
	})
	p.awaitLinks("offline")
	return func() {
		close(start)
		p.awaitDelivery()
	}
}

// reconcile wants the parent to hold every alert of every child exactly once, and returns how many these are.
func (p *province) reconcile() int {
	p.t.Helper()
	var held, produced []string
	for _, a := range must(p.AllAlertIDs(p.t.Context(), api.AlertFilter{}))(p.t) {
		if a.Origin != parentSite {
			held = append(held, a.Origin+" "+a.ID)
		}
	}
	for _, c := range p.children {
		for _, id := range c.alerts {
			produced = append(produced, c.site.String()+" "+id)
		}
	}
	slices.Sort(held)
	slices.Sort(produced)
	if count := len(held); !slices.Equal(held, produced) {
		p.t.Fatalf("the parent holds %d alerts, %d different ones; the children have produced %d", count,
			len(slices.Compact(held)), len(produced))
	}
	return len(held)
}

// allocations is what the parent allocates for f: the least of several tries, which leaves out what it does by the
// clock.
func (p *province) allocations(f func()) float64 {
	least := uint64(math.MaxUint64)
	for range 5 {
		before := p.usage("").Allocations
		f()
		least = min(least, p.usage("").Allocations-before)
	}
	return float64(least)
}

func TestParentWorkGrowsLinearlyWithChildren(t *testing.T) {
	p := newProvince(t)
	sizes := []int{4, 16, 48}
	work, documents := map[string][]float64{}, 0
	for _, size := range sizes {
		before := len(p.children)
		p.grow(size)
		p.blockAtEach(p.children[before:])
		p.block(blockedCount)()
		p.until("reports", p.pollEvery(), p.applied)
		documents += size + (size - before) // the list for all, and the new children's own
		if before > 0 {
			documents += size - before // the new ones got the earlier list for all first
		}
		p.cut()()
		p.awaitLinks("online")
		p.until("query sessions", p.pollEvery(), p.ask)
		p.reconcile()
		if sent := p.counter("fengsui_documents_sent_total"); sent != documents {
			t.Errorf("%d children: %d documents were sent, want %d", size, sent, documents)
		}
		for _, listed := range must(p.Policies(t.Context()))(t) {
			if len(listed.Targets) == 1 && !maps.Equal(listed.Sites, map[string]int{"applied": 1}) {
				t.Errorf("%s is meant for one site, and is shown as %v", listed.Name, listed.Sites)
			}
		}
		for name, f := range map[string]func(){
			"a query to all":          func() { check(t, p.ask()) },
			"the topology":            func() { must(p.Topology(t.Context()))(t) },
			"the status of a policy":  func() { check(t, p.applied()) },
			"the list of policies":    func() { must(p.Policies(t.Context()))(t) },
			"a scrape of the metrics": func() { must(p.Metrics(t.Context()))(t) },
		} {
			work[name] = append(work[name], p.allocations(f))
		}
	}
	// were it quadratic, a further child would cost 3.2 times as much in the second step as in the first
	for name, w := range work {
		first, second := (w[1]-w[0])/float64(sizes[1]-sizes[0]), (w[2]-w[1])/float64(sizes[2]-sizes[1])
		t.Logf("%s: %.0f, then %.0f allocations for each further child", name, first, second)
		if second > 2*first {
			t.Errorf("%s: %v allocations for %v children", name, w, sizes)
		}
	}
}
