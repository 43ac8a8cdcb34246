package logcopy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/node/storage/eventstore/wal"
)

const keep = 184 * 24 * time.Hour

// site is nodes with real journals and files, joined by pipes, on a simulated clock.
type site struct {
	t      *testing.T
	sealer *gmcrypto.Sealer
	sent   []string // acknowledged messages

	mu      sync.Mutex
	members []string
	nodes   map[string]*node
}

type node struct {
	*Service
	site    *site
	name    string
	dir     string
	store   *memoryStore
	journal *wal.Journal
	stop    func()

	ctx          context.Context // under the site's mutex, like the next two; nil while it is off
	old, stalled bool            // it refuses the stream; it never answers
	served       sync.WaitGroup
}

// inSite runs f on three nodes.
func inSite(t *testing.T, f func(s *site, n1, n2, n3 *node)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "n1", "n2", "n3")
		defer s.end()
		f(s, s.nodes["n1"].on(), s.nodes["n2"].on(), s.nodes["n3"].on())
	})
}

func newSite(t *testing.T, names ...string) *site {
	s := &site{t: t, members: names, nodes: map[string]*node{}}
	var err error
	s.sealer, err = gmcrypto.NewSealer(make([]byte, 16))
	s.must(err)
	for _, name := range names {
		s.nodes[name] = &node{site: s, name: name, dir: t.TempDir(), store: &memoryStore{}}
	}
	return s
}

func (s *site) end() {
	for _, n := range s.nodes {
		n.off()
	}
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) change(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *site) pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (n *node) peers() []string {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(n.site.members), func(name string) bool { return name == n.name })
}

func (n *node) dial(_ context.Context, name string) (net.Conn, error) {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	to := n.site.nodes[name]
	if to.ctx == nil {
		return nil, errors.New("it is down")
	}
	near, far := net.Pipe()
	if to.old {
		return near, far.Close()
	}
	ctx, service := to.ctx, to.Service
	to.served.Go(func() { service.Serve(ctx, n.name, stallingConn{far, to, ctx.Done()}) })
	return near, nil
}

type stallingConn struct {
	net.Conn
	of    *node
	ended <-chan struct{}
}

func (c stallingConn) Write(p []byte) (int, error) {
	var stalled bool
	if c.of.site.change(func() { stalled = c.of.stalled }); stalled {
		<-c.ended
	}
	return c.Conn.Write(p)
}

func (n *node) on(change ...func(*Config)) *node {
	var err error
	n.journal, err = wal.Open(wal.Config{
		Dir:          filepath.Join(n.dir, "events"),
		BytesMax:     4 << 20,
		SegmentBytes: 256 << 10,
		FreeMin:      1,
		Sealer:       n.site.sealer,
	})
	n.site.must(err)
	journal, store := n.journal, n.store
	cfg := Config{
		Dir:             filepath.Join(n.dir, "copies"),
		Node:            n.name,
		Journal:         journal,
		Sealer:          n.site.sealer,
		Peers:           n.peers,
		Dial:            n.dial,
		Store:           func(origin string) Store { return storeView{store, origin} },
		IsRejected:      func(error) bool { return false },
		Stored:          func() uint64 { return journal.Stats().Accepted.Sum() },
		StoreFlushDelay: 15 * time.Second,
		Retention:       func() time.Duration { return keep },
		CopyTimeout:     5 * time.Second,
		FileBytes:       600,
		FreeMin:         1,
		Logger:          slog.New(slog.DiscardHandler),
	}
	for _, f := range change {
		f(&cfg)
	}
	service, err := Open(cfg)
	n.site.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	n.site.change(func() { n.ctx, n.Service = ctx, service })
	done := make(chan error)
	go func() { done <- service.Run(ctx) }()
	n.stop = func() {
		n.site.change(func() { n.ctx = nil })
		cancel()
		n.site.must(errors.Join(<-done, journal.Close()))
		n.served.Wait()
	}
	return n
}

func (n *node) off() {
	if n.stop != nil {
		n.stop()
		n.stop = nil
	}
}

// destroy loses the node's disk.
func (n *node) destroy() {
	n.off()
	n.site.must(os.RemoveAll(n.dir))
	n.site.must(os.Mkdir(n.dir, 0o700))
	n.store = &memoryStore{}
}

// take has the node acknowledge batches of ten logs, each beside a flow, and returns how long that took.
func (n *node) take(batches int) time.Duration {
	began := time.Now()
	for range batches {
		var b event.Batch
		var e event.Event
		for i := range 10 {
			n.site.sent = append(n.site.sent, fmt.Sprintf("phone 13812345678 line %06d", len(n.site.sent)))
			e.Reset("syslog", time.Now())
			if e.Class = event.ClassLog; i%5 == 4 {
				e.Class = event.ClassAlert // of a device
			}
			e.Str(event.Message, n.site.sent[len(n.site.sent)-1])
			b.Add(&e)
		}
		e.Reset("flow", time.Now())
		e.Class = event.ClassTraffic
		b.Add(&e)
		n.site.must(n.journal.Append(n.site.t.Context(), &b))
		for i := range 10 {
			var shown event.Event
			var one event.Batch
			b.Event(i, &shown)
			one.Add(&shown)
			n.site.must(storeView{n.store, n.name}.Insert(n.site.t.Context(), shown.Class, &one))
		}
		n.site.must(n.Commit(n.site.t.Context()))
		<-time.After(time.Microsecond) // files are named by the clock
	}
	return time.Since(began)
}

// held is how many bytes of an owner's files lie on the node.
func (n *node) held(owner string) (bytes int64) {
	files, err := (&folder{dir: filepath.Join(n.dir, "copies", owner)}).list()
	n.site.must(err)
	for size := range maps.Values(files) {
		bytes += size
	}
	return bytes
}

// whole checks that the stores have every acknowledged log once, and that the running nodes are healthy.
func (s *site) whole() {
	s.t.Helper()
	var found []string
	for _, n := range s.nodes {
		found = append(found, n.store.messages()...)
		if st := n.Status(); n.stop != nil && (st.Problem != "" || st.Waiting > 0 || n.Missing() != "") {
			s.t.Errorf("%s: %+v, %q", n.name, st, n.Missing())
		}
	}
	if slices.Sort(found); !slices.Equal(found, s.sent) {
		s.t.Fatalf("%d logs are found, %d of them different; %d were acknowledged", len(found),
			len(slices.Compact(found)), len(s.sent))
	}
}

type storedLog struct {
	origin, message string
	sequence        uint64
	class           event.Class
}

type memoryStore struct {
	mu     sync.Mutex
	rows   []storedLog
	deaths uint64
}

func (m *memoryStore) messages() (list []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range m.rows {
		list = append(list, r.message)
	}
	return list
}

// crash loses the newer half.
func (m *memoryStore) crash() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.rows = m.rows[:len(m.rows)/2]
	m.deaths++
}

type storeView struct {
	*memoryStore
	origin string
}

func (v storeView) Insert(_ context.Context, class event.Class, b *event.Batch) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		v.rows = append(v.rows, storedLog{v.origin, e.Text(event.Message), e.Sequence, class})
	}
	return nil
}

func (v storeView) Has(_ context.Context, class event.Class, first, last uint64) (held []uint64, _ error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, r := range v.rows {
		if r.origin == v.origin && r.class == class && first <= r.sequence && r.sequence <= last {
			held = append(held, r.sequence)
		}
	}
	slices.Sort(held)
	return held, nil
}

func (v storeView) Generation(event.Class) uint64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.deaths + 1
}
