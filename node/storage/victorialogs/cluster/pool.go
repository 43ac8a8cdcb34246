package cluster

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/zstd"

	"fengsui/federation/durable"
	"fengsui/federation/task"
	"fengsui/node/infra/clockguard"
)

const (
	checkInterval = time.Second
	checkTimeout  = 5 * time.Second
	insertTimeout = 15 * time.Second
	resendTimeout = 2 * time.Minute
	// addressFile lies in the outbox of a storage node that is listed.
	addressFile = "address"
)

// Config is what a Pool needs.
type Config struct {
	Class   string          // events, logs or alerts
	Sender  string          // names this process at the storage nodes
	Nodes   func() []string // host:port of each; asked every second
	Dir     string          // has an outbox for each, named by Status.ID
	TLS     *tls.Config
	Days    int               // a storage node must keep events this long
	Hold    time.Duration     // after which an engine has written what it took
	Version string            // of the engine's protocol for inserts
	Merger  http.RoundTripper // the local engine that merges answers
	Logger  *slog.Logger
	Clock   *clockguard.Guard // while it is trusted, the storage nodes are told the time; nil tells them none

	Second   bool   // this pool is the second of two copies
	OtherDir string // Dir of the other copy, even if that is not in use now
}

// Pool is the storage nodes of one class.
type Pool struct {
	cfg            Config
	http           *http.Transport
	encoder        *zstd.Encoder
	decoder        *zstd.Decoder
	generation     atomic.Uint64
	checkRequests  chan chan struct{} // asks for a check, and is told of its end
	firstCheckDone chan struct{}      // closed after the first
	once           sync.Once
	lacking        func() uint8 // see Copies.lackingMask

	mu      sync.Mutex
	members []*member
	orphans []string // outboxes of storage nodes that are no longer listed

	suspicion string // see Suspicion
	history   history
}

// member is a listed storage node.
type member struct {
	address string
	writeMu sync.Mutex // held while rows are sent to it

	// Under the pool's mutex:
	box               *outbox // nil until it has answered for the first time
	token             string  // of the session; "" while it is down
	downReason        error   // why it is
	status            Status
	load              float64   // bytes sent for each byte that is free there
	statusRequestedAt time.Time // see setStatusRequestedAt
}

// session is a storage node as it was when it had all of its outbox.
type session struct{ address, token string }

// New prepares a pool; no storage node is asked before Run.
func New(cfg Config) (*Pool, error) {
	p := &Pool{cfg: cfg, checkRequests: make(chan chan struct{}), firstCheckDone: make(chan struct{})}
	p.http = &http.Transport{TLSClientConfig: cfg.TLS, TLSHandshakeTimeout: checkTimeout, MaxIdleConnsPerHost: 4, IdleConnTimeout: 30 * time.Second, DisableCompression: true}
	p.generation.Store(1)
	p.lacking = func() uint8 { return 0 }
	if err := p.loadHistory(); err != nil {
		return nil, err
	}
	var err error
	if p.encoder, err = zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20)); err != nil {
		return nil, err
	}
	p.decoder, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(bodyMax))
	return p, err
}

// Run watches the storage nodes until ctx ends.
func (p *Pool) Run(ctx context.Context) {
	defer p.http.CloseIdleConnections()
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for done, lastProblem := make(chan struct{}), ""; ; {
		problem := ""
		if err := p.check(ctx); err != nil && ctx.Err() == nil {
			if problem = err.Error(); problem != lastProblem {
				p.cfg.Logger.Error("the batches for storage nodes cannot be kept", "error", err)
			}
		}
		p.once.Do(func() { close(p.firstCheckDone) })
		close(done)
		done, lastProblem = make(chan struct{}), problem
		select {
		case <-ctx.Done():
			for _, m := range p.listMembers() {
				p.retire(m)
			}
			return
		case done = <-p.checkRequests:
		case <-tick.C:
		}
	}
}

// Check returns when every storage node has been asked anew.
func (p *Pool) Check(ctx context.Context) error {
	done := make(chan struct{})
	select {
	case p.checkRequests <- done:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return await(ctx, done)
}

func await(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Generation stays the same as long as no batch that was taken can be lost. To make that true it flushes the outboxes.
func (p *Pool) Generation() uint64 {
	for _, m := range p.listMembers() {
		if box, _ := p.state(m); box != nil {
			_ = p.noteOutboxError(box.sync()) // the number tells
		}
	}
	return p.generation.Load()
}

// noteOutboxError begins another life if an outbox has failed: the event journal then asks what the storage nodes have.
func (p *Pool) noteOutboxError(err error) error {
	if err != nil {
		p.generation.Add(1)
	}
	return err
}

func (p *Pool) listMembers() []*member {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.members)
}

func (p *Pool) state(m *member) (*outbox, session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return m.box, session{m.address, m.token}
}

func (p *Pool) markDown(m *member, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if (m.token != "" || errors.Is(m.downReason, errNotAsked)) && !errors.Is(err, context.Canceled) && !errors.Is(err, errResending) {
		p.cfg.Logger.Warn("a storage node is down: the others take its events, and its copy is not complete", "address", m.address, "error", err)
	}
	m.token, m.downReason = "", err
}

var (
	errNotAsked  = errors.New("it has not been asked yet")
	errResending = errors.New("it gets the last events of a removed storage node")
)

// retire lets nothing more go to a storage node.
func (p *Pool) retire(m *member) {
	m.writeMu.Lock()
	defer m.writeMu.Unlock()
	p.markDown(m, context.Canceled)
	if box, _ := p.state(m); box != nil {
		_ = p.noteOutboxError(box.close()) // the number tells
	}
}

func (p *Pool) check(ctx context.Context) error {
	if err := p.syncMembers(p.cfg.Nodes()); err != nil {
		return err
	}
	if err := p.readSuspicion(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all := task.Group{Stop: cancel}
	for _, m := range p.listMembers() {
		all.Go(func() { p.checkMember(ctx, m) })
	}
	all.Wait()
	p.Generation()
	return p.adoptOrphans(ctx)
}

// syncMembers makes the members those that are listed, each with the outbox that its address had.
func (p *Pool) syncMembers(addresses []string) error {
	old := p.listMembers()
	if slices.EqualFunc(old, addresses, func(m *member, a string) bool { return m.address == a }) {
		return nil
	}
	members := make([]*member, len(addresses))
	for i, address := range addresses {
		members[i] = &member{address: address, downReason: errNotAsked}
	}
	for _, m := range old {
		if i := slices.Index(addresses, m.address); i >= 0 {
			members[i] = m
		} else {
			p.retire(m)
		}
	}
	if err := durable.EnsureDir(p.cfg.Dir, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(p.cfg.Dir)
	if err != nil {
		return err
	}
	var orphans []string
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		dir := filepath.Join(p.cfg.Dir, e.Name())
		address, err := os.ReadFile(filepath.Join(dir, addressFile))
		if i := slices.Index(addresses, string(address)); i < 0 {
			orphans = append(orphans, dir)
			if err == nil {
				err = p.noteRemoval(dir)
			}
			if err == nil {
				err = durable.Remove(filepath.Join(dir, addressFile))
			}
		} else if !slices.Contains(old, members[i]) {
			members[i].box = &outbox{dir: dir}
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.members, p.orphans = members, orphans
	return nil
}

func (p *Pool) checkMember(ctx context.Context, m *member) {
	if box, sess := p.state(m); sess.token != "" {
		requestedAt := time.Now()
		p.setStatusRequestedAt(m, requestedAt)
		status, err := p.fetchStatus(ctx, sess, pathStatus+"?"+p.senderParams().Encode())
		p.setStatusRequestedAt(m, time.Time{})
		if err == nil && status.ID != filepath.Base(box.dir) {
			err = errors.New("its directory was replaced")
		}
		if err == nil {
			p.mu.Lock()
			m.status = status
			p.mu.Unlock()
			err = p.noteOutboxError(box.release(requestedAt.Add(-p.cfg.Hold), p.rememberNewest))
		}
		if err == nil {
			return
		}
		if p.markDown(m, err); errors.Is(err, context.DeadlineExceeded) { // searches wait for this check
			return
		}
	}
	if err := p.connect(ctx, m); err != nil {
		p.markDown(m, err)
	}
}

// connect opens a session, and makes the storage node usable once it has all of its outbox.
func (p *Pool) connect(ctx context.Context, m *member) error {
	m.writeMu.Lock()
	defer m.writeMu.Unlock()
	query := p.senderParams()
	query.Set("sender", p.cfg.Sender)
	status, err := p.fetchStatus(ctx, session{address: m.address}, pathOpen+"?"+query.Encode())
	if err != nil {
		return err
	}
	if status.Days < p.cfg.Days {
		return fmt.Errorf("it keeps %s for %d days, and %d are required: start it with a larger --%s", p.cfg.Class, status.Days, p.cfg.Days, p.cfg.Class)
	}
	box, err := p.identify(m, status.ID)
	if err != nil {
		return err
	}
	sess := session{m.address, status.Session}
	if err := p.detectRollback(ctx, m, sess, box); err != nil {
		return err
	}
	sent, err := p.resend(ctx, sess, box)
	if err != nil {
		return err
	}
	p.cfg.Logger.Info("a storage node answers", "address", m.address, "events_sent_again", sent)
	p.mu.Lock()
	defer p.mu.Unlock()
	m.token, m.downReason, m.status = status.Session, nil, status
	for _, other := range p.members { // or the new one would get everything until it had caught up
		other.load = 0
	}
	return nil
}

var validID = regexp.MustCompile(`^[A-Z2-7]{26}$`)

// identify returns the outbox of a storage node, unless it is listed twice or its events would be found twice.
func (p *Pool) identify(m *member, id string) (*outbox, error) {
	if !validID.MatchString(id) {
		return nil, errors.New("it is no storage node")
	}
	if err := p.checkNotInFirstCopy(id); err != nil {
		return nil, err
	}
	dir := filepath.Join(p.cfg.Dir, id)
	p.mu.Lock()
	defer p.mu.Unlock()
	if m.box != nil && m.box.dir == dir {
		return m.box, nil
	}
	for _, other := range p.members {
		if other.box != nil && other.box.dir == dir {
			return nil, fmt.Errorf("it is the same storage node as %s: list it once", other.address)
		}
	}
	if m.box == nil {
		if err := p.admitLocked(id); err != nil {
			return nil, err
		}
	}
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return nil, err
	}
	if m.box != nil {
		if err := p.replaceOutboxLocked(m, dir); err != nil {
			return nil, err
		}
	}
	if err := durable.WriteFile(filepath.Join(dir, addressFile), []byte(m.address), 0o600); err != nil {
		return nil, err
	}
	m.box, p.orphans = &outbox{dir: dir}, slices.DeleteFunc(p.orphans, func(orphan string) bool { return orphan == dir })
	return m.box, nil
}

// adoptOrphans moves the outboxes of removed storage nodes to one that is up. It waits until all have answered once: one of them may only have a new address.
func (p *Pool) adoptOrphans(ctx context.Context) error {
	p.mu.Lock()
	orphans, to := slices.Clone(p.orphans), p.pickLocked()
	unknown := slices.ContainsFunc(p.members, func(m *member) bool { return m.box == nil })
	p.mu.Unlock()
	if len(orphans) == 0 || to == nil || unknown {
		return nil
	}
	to.writeMu.Lock()
	p.markDown(to, errResending)
	box, _ := p.state(to)
	var err error
	for _, dir := range orphans {
		err = errors.Join(err, moveSegments(dir, box.dir))
	}
	to.writeMu.Unlock()
	if err == nil {
		p.mu.Lock()
		p.orphans = nil
		p.mu.Unlock()
	}
	p.checkMember(ctx, to)
	return err
}

func moveSegments(from, to string) error {
	paths, err := segmentsIn(from)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, path := range paths {
		if err := durable.Move(path, filepath.Join(to, filepath.Base(path))); err != nil {
			return err
		}
	}
	return os.RemoveAll(from)
}

// Drained tells that no outbox holds anything.
func (p *Pool) Drained() bool {
	for _, m := range p.listMembers() {
		if box, _ := p.state(m); box != nil {
			if paths, err := segmentsIn(box.dir); err != nil || len(paths) > 0 {
				return false
			}
		}
	}
	return true
}

// Node is the state of a storage node.
type Node struct {
	Address    string
	Second     bool  // it belongs to the second copy
	Err        error // nil while it is up
	Size, Free uint64
	// UntrustedTime is as in Status.
	UntrustedTime time.Time
}

// Nodes lists the storage nodes.
func (p *Pool) Nodes() (list []Node) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.members {
		list = append(list, Node{
			Address: m.address, Second: p.cfg.Second, Err: m.downReason,
			Size: m.status.Size, Free: m.status.Free, UntrustedTime: m.status.UntrustedTime,
		})
	}
	return list
}
