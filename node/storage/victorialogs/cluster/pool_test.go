package cluster

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fakeEngine keeps rows in memory, and loses those that a test says.
type fakeEngine struct {
	mu       sync.Mutex
	rows     []row
	life     uint64
	status   Status
	noAnswer bool // the next insert is taken, and its answer is lost
	full     bool
}

func (e *fakeEngine) with(f func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f()
}

func (e *fakeEngine) Generation() (life uint64) {
	e.with(func() { life = e.life })
	return life
}

func (e *fakeEngine) Status() (s Status, _ error) {
	e.with(func() { s = e.status })
	return s, nil
}

func (e *fakeEngine) RoundTrip(r *http.Request) (*http.Response, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	var out bytes.Buffer
	switch r.URL.Path {
	case pathInsert:
		if e.full {
			return &http.Response{StatusCode: http.StatusTooManyRequests, Body: http.NoBody}, nil
		}
		unpack, _ := zstd.NewReader(r.Body)
		defer unpack.Close()
		plain, _ := io.ReadAll(unpack)
		rows, err := splitRows(plain)
		if e.rows = append(e.rows, rows...); err != nil || e.noAnswer {
			e.noAnswer = false
			return nil, io.ErrUnexpectedEOF
		}
	case pathQuery:
		for _, r := range e.rows {
			json.NewEncoder(&out).Encode(map[string]string{
				"_time":        time.Unix(0, r.at).Format(time.RFC3339Nano),
				"fengsui.node": r.node,
				columnSequence: r.sequence,
			})
		}
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(&out)}, nil
}

// fakeMerger answers with the storage nodes that it was told to ask.
type fakeMerger struct{}

func (fakeMerger) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{
		StatusCode: http.StatusOK,
		Body:       io.NopCloser(strings.NewReader(r.Header.Get(NodesHeader))),
	}, nil
}

type site struct {
	*Pool
	t       *testing.T
	cfg     Config
	stop    func()
	sent    int
	mu      sync.Mutex
	listed  []string
	engines map[string]*fakeEngine
}

func testKey(t *testing.T) *tls.Config {
	text, err := NewKey()
	check(t, err)
	file := filepath.Join(t.TempDir(), "key")
	check(t, os.WriteFile(file, text, 0o600))
	key, err := LoadKey(file)
	check(t, err)
	return key
}

func newSite(t *testing.T, hold time.Duration) *site {
	s := &site{t: t, engines: map[string]*fakeEngine{}}
	s.cfg = Config{
		Class:           "logs",
		Sender:          "440000/n1",
		Dir:             t.TempDir(),
		TLS:             testKey(t),
		RetentionDays:   184,
		DurabilityDelay: hold,
		Merger:          fakeMerger{},
		Logger:          slog.New(slog.DiscardHandler),
	}
	s.cfg.Nodes = func() []string {
		s.mu.Lock()
		defer s.mu.Unlock()
		return slices.Clone(s.listed)
	}
	s.start()
	return s
}

func (s *site) start() {
	pool, err := New(s.cfg)
	check(s.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { pool.Run(ctx) })
	s.Pool, s.stop = pool, func() { cancel(); running.Wait() }
	s.t.Cleanup(s.stop)
	s.look()
}

func (s *site) look() { check(s.t, s.Check(s.t.Context())) }

func (s *site) relist(f func([]string) []string) {
	s.mu.Lock()
	s.listed = f(s.listed)
	s.mu.Unlock()
	s.look()
}

func (s *site) serve(e *fakeEngine, key *tls.Config) string {
	server := httptest.NewUnstartedServer(http.StripPrefix("/logs", NewServer(e)))
	server.TLS, server.Config.ErrorLog = key.Clone(), slog.NewLogLogger(slog.DiscardHandler, 0)
	server.StartTLS()
	s.t.Cleanup(server.Close)
	address := server.Listener.Addr().String()
	s.engines[address] = e
	s.relist(func(list []string) []string { return append(list, address) })
	return address
}

func (s *site) add(free uint64) (*fakeEngine, string) {
	e := &fakeEngine{life: 1, status: Status{ID: rand.Text(), RetentionDays: 184, Free: free}}
	return e, s.serve(e, s.cfg.TLS)
}

func (s *site) remove(address string) {
	s.relist(func(list []string) []string {
		return slices.DeleteFunc(list, func(a string) bool { return a == address })
	})
}

func testRow(b []byte, sequence int) []byte {
	text := func(b []byte, s string) []byte { return append(append(b, byte(len(s))), s...) }
	b = binary.BigEndian.AppendUint64(text(append(b, make([]byte, 8)...), "stream"), 1e18)
	return text(text(text(text(append(b, 2), "fengsui.node"), "440000/n1"), columnSequence), strconv.Itoa(sequence))
}

func (s *site) post(ctx context.Context, path string, body []byte) (int, string, error) {
	answer, err := s.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodPost, path, bytes.NewReader(body)))
	if err != nil {
		return 0, "", err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(text), err
}

// send inserts batches of two rows.
func (s *site) send(batches int) {
	s.t.Helper()
	for range batches {
		if code, _, err := s.post(s.t.Context(), pathInsert,
			testRow(testRow(nil, s.sent), s.sent+1)); err != nil || code != http.StatusOK {
			s.t.Fatalf("insert: %d, %v", code, err)
		}
		s.sent += 2
	}
}

// eachOnce checks that the listed storage nodes have every row once, and are all searched.
func (s *site) eachOnce() {
	s.t.Helper()
	s.look()
	found := make([]int, s.sent)
	for _, address := range s.cfg.Nodes() {
		e := s.engines[address]
		e.with(func() {
			for _, r := range e.rows {
				n, _ := strconv.Atoi(r.sequence)
				found[n]++
			}
		})
	}
	if _, _, err := s.post(s.t.Context(), pathQuery,
		nil); err != nil || !slices.Equal(found, slices.Repeat([]int{1}, s.sent)) {
		s.t.Fatalf("rows are found %v times; search: %v", found, err)
	}
}

func (e *fakeEngine) count() (n int) {
	e.with(func() { n = len(e.rows) })
	return n
}

// kill loses all but the first rows.
func (e *fakeEngine) kill(written int) { e.with(func() { e.life, e.rows = 0, e.rows[:written] }) }
func (e *fakeEngine) restart()         { e.with(func() { e.life = 2 }) }

func TestAddedStorageNodeTakesItsShareByFreeDisk(t *testing.T) {
	s := newSite(t, time.Hour)
	old, _ := s.add(1 << 30)
	s.send(10)
	added, _ := s.add(3 << 30)
	s.send(40)
	if a, b := old.count()-20, added.count(); a < 16 || a > 24 {
		t.Errorf("of 80 rows the fuller one got %d and the emptier %d", a, b)
	}
	s.eachOnce()
}

func TestKilledStorageNodeGetsOnlyWhatItLost(t *testing.T) {
	for _, restartSender := range []bool{false, true} {
		s := newSite(t, time.Hour)
		_, alive := s.add(1)
		e, dead := s.add(1)
		s.send(10)
		e.kill(3) // half a batch, too
		s.send(10)
		s.look()
		if _, _, err := s.post(t.Context(), pathQuery, nil); err == nil || !strings.Contains(err.Error(), dead) {
			t.Errorf("a search that must be whole: %v", err)
		}
		ctx, gap := AllowPartial(t.Context())
		if _, asked, err := s.post(ctx, pathQuery, nil); err != nil || !strings.Contains(gap(), dead) ||
			strings.Contains(asked, dead) || !strings.Contains(asked, alive) {
			t.Errorf("a search that may be partial asked %q, lacks %q: %v", asked, gap(), err)
		}
		if restartSender {
			s.stop()
			s.start()
		}
		e.restart()
		s.eachOnce()
	}
}

func TestRestartBetweenTwoChecksIsNoticed(t *testing.T) {
	s := newSite(t, time.Hour)
	e, _ := s.add(1)
	s.send(3)
	e.with(func() { e.life, e.rows = 2, nil })
	s.eachOnce()
}

func TestBatchWhoseAnswerIsLostIsStoredOnce(t *testing.T) {
	s := newSite(t, time.Hour)
	e, _ := s.add(1)
	s.add(1)
	e.with(func() { e.noAnswer = true })
	s.send(4)
	s.eachOnce()
}

func TestInsertOfAnEarlierSessionIsRefused(t *testing.T) {
	s := newSite(t, time.Hour)
	e, _ := s.add(1)
	m := s.listMembers()[0]
	_, old := s.outboxAndSession(m)
	s.markDown(m, context.DeadlineExceeded)
	s.look()
	if err := s.insertAt(t.Context(), old,
		s.encoder.EncodeAll(testRow(nil, 1), nil)); !hasStatus(err, http.StatusConflict) || e.count() != 0 {
		t.Errorf("%d rows, %v", e.count(), err)
	}
}

func TestLastBatchesOfARemovedStorageNodeGoToAnother(t *testing.T) {
	s := newSite(t, time.Hour)
	s.add(1)
	e, address := s.add(1)
	s.send(6)
	e.kill(0)
	s.remove(address)
	s.eachOnce()
}

func TestStorageNodeWithANewAddressKeepsItsBatches(t *testing.T) {
	s := newSite(t, time.Hour)
	s.add(1)
	e, address := s.add(1)
	s.send(6)
	e.kill(2)
	s.serve(e, s.cfg.TLS)
	s.remove(address)
	e.restart()
	s.eachOnce()
}

func TestFullStorageNodeIsPassedOver(t *testing.T) {
	s := newSite(t, time.Hour)
	a, _ := s.add(1)
	b, _ := s.add(1)
	a.with(func() { a.full = true })
	s.send(4)
	a.with(func() { a.full, a.life = false, 2 }) // what it refused must not come again
	s.eachOnce()
	for _, e := range []*fakeEngine{a, b} {
		e.with(func() { e.full, e.status.Full = true, true })
	}
	if code, _, err := s.post(t.Context(), pathInsert, testRow(nil, 0)); code != http.StatusTooManyRequests {
		t.Errorf("all are full: %d, %v", code, err)
	}
}

func TestOutboxIsEmptiedOnlyByALivingEngine(t *testing.T) {
	s := newSite(t, 0)
	e, _ := s.add(1)
	s.send(1)
	if s.look(); !s.Drained() {
		t.Error("a written batch is kept")
	}
	e.kill(2)
	box, _ := s.outboxAndSession(s.listMembers()[0])
	check(t, box.add(s.encoder.EncodeAll(testRow(nil, 2), nil)))
	box.markAcked()
	if s.look(); s.Drained() {
		t.Error("a batch of a dead engine is gone")
	}
}

func TestUnfitStorageNodesAreDown(t *testing.T) {
	s := newSite(t, time.Hour)
	fault := func(address, want string) {
		t.Helper()
		s.look()
		i := slices.IndexFunc(s.Nodes(), func(n Node) bool { return n.Address == address })
		if err := s.Nodes()[i].Err; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	e, _ := s.add(1)
	fault(s.serve(e, s.cfg.TLS), "same storage node")
	fault(s.serve(&fakeEngine{life: 1, status: Status{ID: rand.Text(), RetentionDays: 30}}, s.cfg.TLS), "30 days")
	fault(s.serve(&fakeEngine{life: 1}, testKey(t)), "certificate")
}

func TestStorageNodeServesOnlyHoldersOfItsKey(t *testing.T) {
	s := newSite(t, time.Hour)
	_, address := s.add(1)
	for name, certificates := range map[string][]tls.Certificate{
		"no key":      nil,
		"another key": testKey(t).Certificates,
	} {
		key := s.cfg.TLS.Clone()
		key.Certificates = certificates
		other, err := New(Config{Class: "logs", TLS: key})
		check(t, err)
		if _, err := other.fetchStatus(t.Context(), session{address: address}, pathOpen); err == nil {
			t.Errorf("%s was served", name)
		}
	}
}

func FuzzSplitRows(f *testing.F) {
	f.Add(testRow(testRow(nil, 1), 2))
	f.Add(testRow(nil, 1)[:20])
	f.Fuzz(func(t *testing.T, b []byte) {
		rows, err := splitRows(b)
		var joined []byte
		for _, r := range rows {
			joined = append(joined, r.bytes...)
		}
		if !errors.Is(err, errDamagedBatch) && !bytes.Equal(joined, b) {
			t.Errorf("rows of %x are %x", b, joined)
		}
	})
}
