package upload

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/cascadetest"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const (
	province = identity.Site("440000")
	city     = identity.Site("440100")
	county   = identity.Site("440106")
	county2  = identity.Site("440111")
)

// authority signs in the name of a site.
type authority struct {
	key   *gmcrypto.PrivateKey
	chain []*identity.Certificate
}

func (a authority) Sign(l gmcrypto.Label, msg []byte) ([]byte, error) { return a.key.Sign(l, msg) }

func (a authority) Chain() (list [][]byte) {
	for _, c := range a.chain {
		list = append(list, c.Raw())
	}
	return list
}

// world is what all tests share: it costs a second to make, and changes nothing.
type world struct {
	codec *journal.Codec
	trust *identity.Trust
	sites map[identity.Site]authority
}

var shared = sync.OnceValue(func() *world {
	from, valid := time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC), 50*365*24*time.Hour // also the time inside a bubble
	w := &world{sites: map[identity.Site]authority{}}
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	var err error
	w.codec, err = journal.NewCodec()
	must(err)
	// what it makes at first use must not belong to a bubble
	b, err := w.codec.Form([]journal.Record{record(county, wire.ClassAlert, 0, 10)})
	must(err)
	_, err = w.codec.Unpack(b.Packed)
	must(err)
	key := func() *gmcrypto.PrivateKey {
		k, err := gmcrypto.GenerateKey()
		must(err)
		return k
	}
	root := authority{key: key()}
	cert, err := identity.NewRoot(root.key, province, "", from, valid)
	must(err)
	root.chain = []*identity.Certificate{cert}
	w.sites[province], w.trust = root, identity.NewTrust(cert)
	for _, below := range [][2]identity.Site{{city, province}, {county, city}, {county2, city}} {
		parent, a := w.sites[below[1]], authority{key: key()}
		cert, err := identity.IssueSite(parent.key, parent.chain[0], below[0], "", a.key.Public(), from, valid)
		must(err)
		a.chain = append([]*identity.Certificate{cert}, parent.chain...)
		w.sites[below[0]] = a
	}
	return w
})

// tier is one site: its ledger, a node that forms batches, a server, and a client once it has a parent.
type tier struct {
	t      testing.TB
	site   identity.Site
	ledger *fsmtest.Table
	sealer *gmcrypto.Sealer
	server *Server
	client *Client
	link   *cascadetest.Link // to the parent
	away   journal.Archive   // nil: nothing leaves the state

	process journal.Process
	formed  map[wire.Class]uint64

	cancel context.CancelFunc
	wg     sync.WaitGroup
}

func newTier(t testing.TB, site identity.Site) *tier {
	t.Helper()
	key := gmcrypto.SM3([]byte(site))
	sealer, err := gmcrypto.NewSealer(key[:16])
	if err != nil {
		t.Fatal(err)
	}
	s := &tier{
		t:       t,
		site:    site,
		sealer:  sealer,
		process: journal.NewProcess(time.Now()),
		formed:  map[wire.Class]uint64{},
	}
	s.ledger = fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()})
	s.server = s.newServer()
	return s
}

func (ti *tier) newServer() *Server {
	ti.t.Helper()
	w := shared()
	v, err := NewServer(ServerConfig{
		Site:   ti.site,
		Ledger: ti.ledger.Handle,
		Sealer: ti.sealer,
		Codec:  w.codec,
		Signer: w.sites[ti.site],
		Trust:  w.trust,
		Away:   ti.away,
		Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		ti.t.Fatal(err)
	}
	return v
}

func (ti *tier) peer() identity.Peer {
	return identity.Peer{Site: ti.site, Node: "n1", Role: identity.RoleNode}
}

// under connects s to its parent; nothing moves before start.
func (ti *tier) under(parent *tier) *tier {
	ti.t.Helper()
	ti.link = cascadetest.NewLink(func(ctx context.Context, conn net.Conn) error {
		return parent.server.Serve(ctx, conn, ti.peer())
	})
	ti.client = ti.newClient()
	ti.t.Cleanup(func() { ti.stop(); ti.link.Close() })
	return ti
}

// moved leads the line to another parent.
func (ti *tier) moved(parent *tier) {
	ti.link.SetServe(func(ctx context.Context, conn net.Conn) error { return parent.server.Serve(ctx, conn, ti.peer()) })
	ti.link.Drop()
}

func (ti *tier) newClient() *Client {
	ti.t.Helper()
	w := shared()
	c, err := NewClient(ClientConfig{
		Origin: ti.site,
		Ledger: ti.ledger.Handle,
		Sealer: ti.sealer,
		Codec:  w.codec,
		Signer: w.sites[ti.site],
		Trust:  w.trust,
		Away:   ti.away,
		Open:   ti.link.Open,
		Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		ti.t.Fatal(err)
	}
	return c
}

func (ti *tier) start() {
	ctx, cancel := context.WithCancel(context.Background())
	ti.cancel = cancel
	client := ti.client
	ti.wg.Go(func() {
		if err := client.Run(ctx); err != nil {
			ti.t.Errorf("client of %s: %v", ti.site, err)
		}
	})
}

func (ti *tier) stop() {
	if ti.cancel != nil {
		ti.cancel()
		ti.wg.Wait()
		ti.cancel = nil
	}
}

// record makes the i-th record of a class at a site; its payload says so.
func record(site identity.Site, class wire.Class, i, size int) journal.Record {
	sum := gmcrypto.SM3([]byte(site), []byte{byte(class)}, binary.BigEndian.AppendUint64(nil, uint64(i)))
	payload := fmt.Appendf(nil, "%s %s %d ", site, class, i)
	for len(payload) < size {
		payload = append(payload, sum[len(payload)%32]&0x3f+' ')
	}
	return journal.Record{
		ID:    journal.ID(sum[:16]),
		At:    1_700_000_000_000_000_000 + int64(i),
		Type:  "alert",
		Parts: []journal.Part{{Tag: journal.TagEvent, Data: payload}},
	}
}

// formed makes a batch as a node offers it to its site.
func (ti *tier) form(class wire.Class, from, n, size int) ledger.Command {
	ti.t.Helper()
	list := make([]journal.Record, 0, n)
	for i := range n {
		list = append(list, record(ti.site, class, from+i, size))
	}
	b, err := shared().codec.Form(list)
	if err != nil {
		ti.t.Fatal(err)
	}
	ti.formed[class]++
	f := journal.Formed{
		Origin:  ti.site,
		Class:   class,
		Process: ti.process,
		Number:  ti.formed[class],
		Outline: b.Outline,
		Sealed:  b.Seal(ti.sealer, class),
	}
	return commandOf(&f)
}

func commandOf(f *journal.Formed) ledger.Command {
	return ledger.Command{Kind: journal.KindAppend, Body: f.Encode()}
}

// produce appends n records of a class from the i-th on, as one batch, and returns their lane.
func (ti *tier) produce(class wire.Class, from, n, size int) journal.Stream {
	ti.t.Helper()
	return ti.append(class, ti.form(class, from, n, size))
}

func (ti *tier) append(class wire.Class, c ledger.Command) journal.Stream {
	ti.t.Helper()
	value, err := ti.ledger.Propose(context.Background(), c)
	if err != nil {
		ti.t.Fatal(err)
	}
	a, err := journal.DecodeAnswer(value)
	if err != nil || a.Verdict != journal.Taken {
		ti.t.Fatalf("%+v, %v", a, err)
	}
	return journal.Stream{Origin: ti.site, Epoch: a.Epoch, Class: class}
}

// held opens everything a tier holds of an origin's class, and returns which records that are, and how many were given
// up.
func (ti *tier) held(origin identity.Site, class wire.Class) (list []string, gaps int) {
	ti.t.Helper()
	var entries []*journal.Entry
	err := ti.ledger.View(func(b *bbolt.Bucket) error {
		page, err := journal.Read(b, class, 1, 1<<40)
		entries = page.Entries
		return err
	})
	if err != nil {
		ti.t.Fatal(err)
	}
	for _, e := range entries {
		if e.Origin != origin {
			continue
		}
		if e.Gap != nil {
			gaps += e.Records
			continue
		}
		packed, err := e.Packed(ti.sealer)
		if err != nil {
			ti.t.Fatalf("at %s: %v", ti.site, err)
		}
		records, err := shared().codec.Unpack(packed)
		if err != nil {
			ti.t.Fatalf("at %s: %v", ti.site, err)
		}
		for _, r := range records {
			list = append(list, string(r.ID[:]))
		}
	}
	return list, gaps
}

// check wants exactly the records 0..n-1 of a site's class at s, each once.
func (ti *tier) check(origin identity.Site, class wire.Class, n int) {
	ti.t.Helper()
	got, _ := ti.held(origin, class)
	want := make([]string, 0, n)
	for i := range n {
		r := record(origin, class, i, 0)
		want = append(want, string(r.ID[:]))
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		ti.t.Errorf("%s holds %d records of %s, %s (%d different ones), want %d", ti.site, len(got), origin,
			class.Word(), len(slices.Compact(slices.Clone(got))), n)
	}
}

func (ti *tier) lane(k journal.Stream) (l *journal.StreamState) {
	ti.t.Helper()
	err := ti.ledger.View(func(b *bbolt.Bucket) (err error) {
		l, err = journal.StreamOf(b, k)
		return err
	})
	if err != nil {
		ti.t.Fatal(err)
	}
	return l
}

func (ti *tier) lanes(origin identity.Site) (list []*journal.StreamState) {
	ti.t.Helper()
	err := ti.ledger.View(func(b *bbolt.Bucket) (err error) {
		list, err = journal.Streams(b, 0)
		return err
	})
	if err != nil {
		ti.t.Fatal(err)
	}
	list = slices.DeleteFunc(list, func(l *journal.StreamState) bool { return l.Origin != origin })
	slices.SortFunc(list, func(a, b *journal.StreamState) int { return cmp.Compare(a.Epoch, b.Epoch) })
	return list
}

// until blocks until the tier's journal is as f wants it.
func (ti *tier) until(f func() bool) {
	ti.t.Helper()
	// sessions that try again for ever keep a bubble from noticing that nothing moves
	for late := time.After(time.Hour); ; {
		changed := ti.ledger.Watch()
		if f() {
			return
		}
		select {
		case <-changed:
		case <-late:
			ti.t.Fatalf("the journal of %s did not get there in an hour", ti.site)
		}
	}
}

// await blocks until a tier holds so many records of a lane.
func (ti *tier) await(k journal.Stream, n uint64) {
	ti.t.Helper()
	ti.until(func() bool { return ti.lane(k).Produced() >= n })
}

// awaitDelivered blocks until a tier's ledger has been told that the parent holds so many records of a lane.
func (ti *tier) awaitDelivered(k journal.Stream, n uint64) {
	ti.t.Helper()
	ti.until(func() bool { return ti.lane(k).Delivered() >= n })
}
