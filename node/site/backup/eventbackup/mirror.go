package eventbackup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/task"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/keptcopy"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/format"
)

const (
	mirrorInterval = 30 * time.Second
	idleInterval   = time.Hour // between two passes over a store that has not changed
	dialTimeout    = 5 * time.Second
	// holderTimeout is how long a copy may fail before health says so and another node gets it. It outlasts a restart.
	holderTimeout = 5 * time.Minute
)

// Mirror keeps a second copy of a node's packets and files on another node of its site, and holds the copies of the others.
// When it starts, it fetches what this node's disk lacks.
type Mirror struct {
	Dir      string // for the copies of other nodes
	Node     string
	Vault    sealfile.Vault
	Peers    func() []string // the site's other nodes
	Dial     func(ctx context.Context, node string) (net.Conn, error)
	Disabled bool     // makes no copies, but fetches and holds them
	Adopt    []string // removed nodes whose copies this node takes over
	Logger   *slog.Logger
	Kept     []Kept // set before Run

	// Only Run uses these.
	stores  []*mirroredStore
	fetched map[string]bool // the nodes whose copies this node has fetched since it started
	cleared map[string]bool // the nodes that hold no copy of this node's stores
	holder  string

	mu           sync.Mutex // guards the following
	lastErr      error
	failingSince time.Time
	losses       losses
}

type mirroredStore struct {
	Kept
	copier *keptcopy.Copier
	// The marker as it was at the start, as it is on disk, and as it should be.
	startSerial, savedSerial, serial uint64

	copiedState uint64 // the fingerprint of the store and its copy when they last agreed
	copiedAt    time.Time
}

// Run keeps the copies up to date until ctx ends.
func (m *Mirror) Run(ctx context.Context) {
	var lastPeers []string
	var dueAt time.Time
	for task.Tick(ctx, pollInterval) {
		peers := m.listHolders()
		if slices.Equal(peers, lastPeers) && time.Now().Before(dueAt) {
			continue
		}
		lastPeers, dueAt = peers, time.Now().Add(mirrorInterval)
		if m.Update(ctx) != nil {
			dueAt = time.Now().Add(mirrorInterval / 3)
		}
	}
}

// Update makes one pass. Calls must not overlap.
func (m *Mirror) Update(ctx context.Context) error {
	if m.stores == nil {
		m.openStores()
	}
	peers := m.listHolders()
	hasFetchedAll := m.fetchAll(ctx, peers)
	err := m.copyToHolder(ctx, peers)
	if hasFetchedAll && len(peers) > 0 {
		err = cmp.Or(err, m.saveMarkers())
		if err == nil && m.holder != "" {
			m.clearFormerHolders(ctx, peers)
		}
	}
	var owners []string
	for _, peer := range m.Peers() {
		owners = append(owners, nodePrefix+peer)
	}
	err = cmp.Or(err, removeExpiredPacks(m.openDirectory(), m.Kept, owners...))

	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil && m.lastErr == nil {
		m.failingSince = time.Now()
	}
	m.lastErr = err
	return err
}

func (m *Mirror) openStores() {
	m.fetched = map[string]bool{}
	m.cleared = map[string]bool{}
	for _, k := range m.Kept {
		// Without a readable marker, all packs are fetched.
		text, _ := os.ReadFile(filepath.Join(k.Dir, format.CopyMarkerFile))
		serial, err := strconv.ParseUint(string(text), 10, 64)
		if err != nil {
			serial = 0
		}
		m.stores = append(m.stores,
			&mirroredStore{Kept: k, copier: k.newCopier(m.Vault), startSerial: serial, savedSerial: serial, serial: serial})
	}
}

func (m *Mirror) saveMarkers() error {
	for _, store := range m.stores {
		store.serial = max(store.serial, store.copier.LastSerial())
		if store.serial == store.savedSerial {
			continue
		}
		path := filepath.Join(store.Dir, format.CopyMarkerFile)
		if err := durable.WriteFile(path, strconv.AppendUint(nil, store.serial, 10), 0o600); err != nil {
			return err
		}
		store.savedSerial = store.serial
	}
	return nil
}

// listHolders returns the nodes that can hold a copy. The list begins after this node's name, which spreads the copies.
func (m *Mirror) listHolders() []string {
	names := slices.Sorted(slices.Values(m.Peers()))
	own, _ := slices.BinarySearch(names, m.Node)
	return slices.Concat(names[own:], names[:own])
}

func (m *Mirror) openDirectory() maintenance.Directory {
	return maintenance.Directory{
		Root:         m.Dir,
		MeasureSpace: func() (int64, error) { return measureFreeSpace(filepath.Dir(m.Dir), freePercentSharedDisk) },
	}
}

// visit calls work with the copies that a node holds.
func (m *Mirror) visit(ctx context.Context, node string, work func(keptcopy.Destination) error) error {
	if node == m.Node {
		return work(m.openDirectory())
	}
	dialCtx, cancel := context.WithTimeout(ctx, dialTimeout)
	conn, err := m.Dial(dialCtx, node)
	cancel()
	if err == nil {
		defer func() { _ = conn.Close() }() // each request has been answered
		defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
		peer := &remote{stream: backup.WithIdleTimeout(conn)}
		defer peer.finish()
		err = work(peer)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", node, err)
	}
	return nil
}

// fetchAll fetches the copies from the nodes that have not been asked yet, and reports whether all have answered.
func (m *Mirror) fetchAll(ctx context.Context, peers []string) bool {
	hasFetchedAll := true
	for _, node := range append(slices.Clone(peers), m.Node) {
		if m.fetched[node] {
			continue
		}
		err := m.visit(ctx, node, func(from keptcopy.Destination) error { return m.fetch(ctx, node, from) })
		m.fetched[node] = err == nil
		if err != nil {
			m.Logger.Debug("the copies of packets and files could not be fetched", "error", err)
			hasFetchedAll = false
		}
	}
	return hasFetchedAll
}

func (m *Mirror) fetch(ctx context.Context, node string, from keptcopy.Destination) error {
	for _, store := range m.stores {
		restored, err := m.restore(ctx, from, m.Node, store, store.startSerial)
		if err != nil {
			return err
		}
		store.serial = max(store.serial, restored.LastSerial)
		if restored.LastSerial != 0 && m.holder == "" {
			m.holder = node
		}
		for _, owner := range m.Adopt {
			if owner == m.Node || slices.Contains(m.Peers(), owner) {
				continue
			}
			if _, err := m.restore(ctx, from, owner, store, 0); err != nil {
				return err
			}
			if err := removeCopy(from, owner, store.Class); err != nil {
				return err
			}
		}
	}
	return nil
}

// restore imports the packs of an owner whose serial is above after.
func (m *Mirror) restore(
	ctx context.Context, from keptcopy.Destination, owner string, into *mirroredStore, after uint64,
) (keptcopy.Restored, error) {
	restored, err := keptcopy.Restore(ctx, from, filepath.Join(nodePrefix+owner, into.Class), after, into.Source, m.Vault)
	if restored.Items > 0 || len(restored.Damaged) > 0 {
		m.Logger.Warn("packets or files were restored from their second copy",
			"class", into.Class, "owner", owner, "count", restored.Items, "damaged", restored.Damaged)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.losses.record(into.Class, keptcopy.Summary{Damaged: len(restored.Damaged)})
	return restored, err
}

func removeCopy(from keptcopy.Destination, owner, class string) error {
	return keptcopy.RemoveExpired(from, filepath.Join(nodePrefix+owner, class), func(_, _ time.Time) bool { return true })
}

// copyToHolder updates the copy. It turns to the next node if the present holder has failed for too long.
func (m *Mirror) copyToHolder(ctx context.Context, peers []string) error {
	if m.Disabled || len(peers) == 0 || !slices.ContainsFunc(m.Kept, Kept.needsCopy) {
		return nil
	}
	m.mu.Lock()
	isOverdue := m.isOverdue()
	m.mu.Unlock()
	candidates := peers
	if slices.Contains(peers, m.holder) {
		candidates = []string{m.holder}
		if isOverdue {
			candidates = append(candidates, slices.DeleteFunc(slices.Clone(peers), func(node string) bool { return node == m.holder })...)
		}
	}
	var firstErr error
	for _, node := range candidates {
		m.cleared[node] = false
		err := m.visit(ctx, node, func(to keptcopy.Destination) error { return m.copyTo(ctx, node, to) })
		if err == nil {
			m.holder = node
			return nil
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return firstErr
}

func (m *Mirror) copyTo(ctx context.Context, node string, to keptcopy.Destination) error {
	// A copy must not be changed while it may hold what this node lacks.
	if !m.fetched[node] {
		if err := m.fetch(ctx, node, to); err != nil {
			return err
		}
		m.fetched[node] = true
	}
	for _, store := range m.stores {
		dir := filepath.Join(nodePrefix+m.Node, store.Class)
		state, err := fingerprint(store.Source, to, dir)
		if err != nil {
			return err
		}
		state += maphash.String(fingerprintSeed, node)
		if state == store.copiedState && time.Since(store.copiedAt) < idleInterval {
			continue
		}
		summary, err := store.copier.Copy(ctx, to, dir)
		m.mu.Lock()
		m.losses.record(store.Class, summary)
		m.mu.Unlock()
		if errors.Is(err, maintenance.ErrNoSpace) {
			err = fmt.Errorf("%w; copies leave %d %% of that node's volume free", err, freePercentSharedDisk)
		}
		if err != nil {
			return fmt.Errorf("%s, of which %d have no copy: %w", store.Class, summary.Uncopied, err)
		}
		// The state is from before the pass, so it is that of a complete copy only if nothing was lacking.
		if summary.Copied == 0 {
			store.copiedState, store.copiedAt = state, time.Now()
		}
	}
	return nil
}

// fingerprint returns a number that changes when a store or the listing of its copy does.
func fingerprint(source keptcopy.Source, to keptcopy.Destination, dir string) (sum uint64, err error) {
	sizes, err := to.List(dir)
	for name, size := range sizes {
		sum += maphash.String(fingerprintSeed, name) + uint64(size)
	}
	for it := range source.Items {
		sum += maphash.String(fingerprintSeed, it.Name)
	}
	return sum, err
}

var fingerprintSeed = maphash.MakeSeed()

// clearFormerHolders removes this node's copies from all nodes but the holder. A node that fails is tried in the next pass.
func (m *Mirror) clearFormerHolders(ctx context.Context, peers []string) {
	for _, node := range peers {
		if node == m.holder || m.cleared[node] {
			continue
		}
		err := m.visit(ctx, node, func(from keptcopy.Destination) (err error) {
			for _, store := range m.stores {
				err = cmp.Or(err, removeCopy(from, m.Node, store.Class))
			}
			return err
		})
		m.cleared[node] = err == nil
	}
}

// Serve answers the requests of another node of the site, whose name the link has authenticated.
func (m *Mirror) Serve(ctx context.Context, from string, conn net.Conn) {
	defer func() { _ = conn.Close() }() // each request has been answered
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	s := session{stream: backup.WithIdleTimeout(conn), dir: m.openDirectory()}
	s.isRefused = func(req request) bool { return !m.mayRequest(from, req) }
	if err := s.serve(); err != nil {
		m.Logger.Debug("a request for copies of packets and files failed", "node", from, "error", err)
	}
}

// mayRequest reports whether a request concerns a node's own packs, or takes over those of a node that has left the site.
func (m *Mirror) mayRequest(from string, req request) bool {
	if req.Op == "room" {
		return true
	}
	store, _, _ := strings.Cut(req.Path, "/")
	owner, isOfNode := strings.CutPrefix(store, nodePrefix)
	if !isOfNode || !keptPath.MatchString(req.Path) {
		return false
	}
	// An empty list of peers does not prove that the owner has left.
	peers := m.Peers()
	hasLeft := len(peers) > 0 && owner != m.Node && !slices.Contains(peers, owner)
	return owner == from || hasLeft && req.Op != "write"
}

func (m *Mirror) isOverdue() bool {
	return m.lastErr != nil && time.Since(m.failingSince) >= holderTimeout
}

// Check is the health check.
func (m *Mirror) Check() []telemetry.Problem {
	m.mu.Lock()
	defer m.mu.Unlock()
	problems := m.losses.listProblems(sitehealth.EvidencePacksDamaged)
	if m.isOverdue() {
		problems = append(sitehealth.EvidenceUncopied.Degraded(m.lastErr), problems...)
	}
	return problems
}
