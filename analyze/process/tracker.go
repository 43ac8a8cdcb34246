// Package process tracks the processes and logon sessions of hosts, and adds to each event its parent, origin, session
// and chain.
//
// A chain is the events that share a process tree or a logon session, or that are linked by a file that one wrote and
// the other ran. An event has the IDs of all its chains.
//
// Process IDs are reused, events come late, and the tables are empty after a start. An entry ends with its
// process's exit, with a boot, or when an event contradicts it.
package process

import (
	"cmp"
	"hash/fnv"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
	"fengsui/capture/event"
	"fengsui/capture/normalize"
)

// The hosts are spread over shards, so that one host's flood displaces the entries of few others. When a table of a
// shard is full, it forgets the entry that was used longest ago.
const (
	shardCount          = 64
	defaultMaxProcesses = 64 * 6144
	processesPerSession = 3
	processesPerFile    = 12
	maxScriptsPerShard  = 16
	maxHostsPerShard    = 512

	// Logs rarely say that a process has ended, so forgetting an entry is a loss only if it is younger than this.
	minRetention = time.Hour

	maxAncestors = 8
	maxChains    = 6
	maxPathBytes = 160 // of a remembered path; a longer one loses its middle
	maxNameBytes = 64
)

// Tracker holds the tables of all hosts. The zero value is empty. It is safe for concurrent use.
type Tracker struct {
	// MaxProcesses limits the processes of all hosts, and in proportion their sessions and files. 0 is the default.
	// It must be set before the first event.
	MaxProcesses int

	shards [shardCount]shard
}

// Usage returns the number of processes, and how many processes and sessions were forgotten within their first hour.
func (t *Tracker) Usage() (processes int64, lost uint64) {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		if s.processes != nil {
			processes += int64(s.processes.Len())
		}
		lost += s.lost
		s.mu.Unlock()
	}
	return processes, lost
}

// key identifies a process, a session, a file or a script of one host.
type key struct{ host, id uint64 }

type shard struct {
	mu        sync.Mutex
	processes *simplelru.LRU[key, *process]
	sessions  *simplelru.LRU[key, *session]
	files     *simplelru.LRU[key, writtenFile]
	scripts   *simplelru.LRU[key, scriptPart]
	pipeEnds  *simplelru.LRU[key, []pipeEnd] // by the serial of their parent
	hosts     *simplelru.LRU[uint64, *hostState]
	eventTime int64 // of the event that is being observed
	lost      uint64
}

func (s *shard) countEviction(entryTime int64) {
	if s.eventTime-entryTime < int64(minRetention) {
		s.lost++
	}
}

func newTable[K comparable, V any](size int, onEvict func(K, V)) *simplelru.LRU[K, V] {
	table, _ := simplelru.NewLRU[K, V](max(size, 1), onEvict) // it fails only for a size that is not positive
	return table
}

// lockShard returns the locked shard of a host.
func (t *Tracker) lockShard(host uint64) *shard {
	s := &t.shards[(host>>32)%shardCount]
	s.mu.Lock()
	if s.processes == nil {
		size := cmp.Or(t.MaxProcesses, defaultMaxProcesses) / shardCount
		s.processes = newTable(size, func(_ key, p *process) { s.countEviction(p.started) })
		s.sessions = newTable(size/processesPerSession, func(_ key, sess *session) { s.countEviction(sess.seen) })
		s.files = newTable[key, writtenFile](size/processesPerFile, nil)
		s.scripts = newTable[key, scriptPart](maxScriptsPerShard, nil)
		s.pipeEnds = newTable[key, []pipeEnd](maxPipesPerShard, nil)
		s.hosts = newTable[uint64, *hostState](maxHostsPerShard, nil)
	}
	return s
}

// hash returns a hash of a text that also depends on seed. It is the same on all nodes.
func hash(seed uint64, text string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(text)) // it never fails
	const oddMultiplier = 0x9e3779b97f4a7c15
	return (h.Sum64() ^ seed*oddMultiplier) * oddMultiplier
}

// chains holds the IDs of the chains that something belongs to. Unused elements are 0.
type chains [maxChains]uint64

func (c *chains) add(ids ...uint64) {
	for _, id := range ids {
		if free := slices.Index(c[:], 0); free >= 0 && !slices.Contains(c[:], id) {
			c[free] = id
		}
	}
}

// contextFields are the fields that a Tracker adds.
var contextFields = []event.Name{
	event.ProcessOrigin, event.ProcessAncestors, event.ProcessAncestorPids, event.ProcessElevatedBy,
	event.ProcessWrittenBy, event.SessionAccount, event.SessionKind, event.SessionSource, event.Chain, event.HostRole,
	event.ProcessRunBy, event.PowershellPrecedingText, event.ProcessPipeline,
}

// IsTracked reports whether an event is from a log that names processes or sessions.
func IsTracked(e *event.Event) bool {
	kind, _ := classify(e)
	return kind != untracked
}

// NeedsOrder reports whether the tables learn from an event, so that it should be observed in the order of time.
func NeedsOrder(e *event.Event) bool {
	kind, _ := classify(e)
	return kind != untracked && kind != otherAction
}

// Observe learns from an event, and adds its context. It replaces any context that the event came with.
func (t *Tracker) Observe(e *event.Event) {
	kind, isWindows := classify(e)
	if kind == untracked {
		return
	}
	r := readRecord(e, kind, isWindows)
	if r.hasContext {
		for _, name := range contextFields {
			e.Remove(name)
		}
	}
	s := t.lockShard(r.host)
	defer s.mu.Unlock()
	s.eventTime = r.time
	r.hostState = s.findHost(r.host)
	if r.showsBoot() {
		r.hostState.addBoot(r.time)
	}
	sess := r.adoptSession(s.findSession(&r))
	var p *process
	switch r.kind {
	case processStart:
		p = s.startProcess(&r, sess, e)
	case processExit:
		p = s.endProcess(&r)
	case imageLoad:
		p = s.findActor(&r, sess)
		s.noteLoadedImage(&r, p, e)
	default:
		p = s.findActor(&r, sess)
	}
	var ids chains
	if p != nil {
		ids = p.chains
		sess = cmp.Or(sess, p.session)
		s.describeProcess(r.host, p, e)
	}
	if sess != nil {
		ids.add(sess.chain)
		sess.describe(e)
	}
	switch r.kind {
	case fileWrite:
		s.noteFile(&r, p, ids)
	case scriptBlock:
		s.continueScript(&r, e)
	}
	var texts []string
	for _, id := range ids {
		if id != 0 {
			texts = append(texts, strconv.FormatUint(id>>16, 36))
		}
	}
	e.Strs(event.Chain, texts)
	e.Str(event.HostRole, string(s.noteRole(r.host, roleShownBy(&r))))
}

// describeProcess adds the origin and the ancestors of a process to an event.
func (s *shard) describeProcess(host uint64, p *process, e *event.Event) {
	e.Str(event.ProcessOrigin, string(p.origin))
	e.Str(event.ProcessRunBy, p.runner.String())
	var names []string
	var pids []int64
	for ancestor := s.findParent(host, p); ancestor != nil && len(names) < maxAncestors; ancestor = s.findParent(host, ancestor) {
		if ancestor.executable == "" {
			break
		}
		if names == nil && e.Find(event.ProcessParentExecutable) == nil && e.Find(event.ProcessParentPid) != nil {
			e.Str(event.ProcessParentExecutable, ancestor.executable)
			normalize.DeriveNames(e)
		}
		names = append(names, program.Describe(ancestor.executable).Name)
		pids = append(pids, int64(ancestor.pid))
	}
	e.Strs(event.ProcessAncestors, names)
	e.Ints(event.ProcessAncestorPids, pids)
}

// session is a logon session.
type session struct {
	chain   uint64
	account string
	kind    string
	source  netip.Addr
	seen    int64 // the time of its latest event

	server program.Kind // of the last server that was started in it
	sudo   *process     // has not yet started its command
	// isForged is set if an unprivileged process has opened it, which Linux allows to one that has no session.
	isForged bool
}

// maxSessionPause is the silence after which a session's ID is taken to mean a new session, as it does after a reboot.
const maxSessionPause = 24 * time.Hour

// findSession returns the session of a record, or nil if it has none that a person or a job has opened.
func (s *shard) findSession(r *record) *session {
	if r.sessionID == "" {
		return nil
	}
	k := key{r.host, hash(0, r.sessionID)}
	sess, ok := s.sessions.Get(k)
	ok = ok && !s.findHost(r.host).hasBootedBetween(sess.seen, r.time)
	if !ok || r.opensSession && r.time > sess.seen+int64(time.Minute) || r.time-sess.seen > int64(maxSessionPause) {
		sess = &session{chain: hash(r.host+uint64(r.time), r.sessionID)}
		s.sessions.Add(k, sess)
	}
	sess.seen = max(sess.seen, r.time)
	if r.kind == logon {
		sess.isForged = sess.isForged || r.opensSession && readPrivilege(r.userID) == unprivileged
		sess.account = cmp.Or(shorten(r.account, maxNameBytes), sess.account)
		sess.kind = cmp.Or(r.logonKind, sess.kind)
		sess.source = cmp.Or(r.source, sess.source)
	}
	// An administrator's logon has a second session for elevated programs.
	if r.linkedSessionID != "" {
		s.sessions.Add(key{r.host, hash(0, r.linkedSessionID)}, sess)
	}
	return sess
}

// adoptSession completes a record from its session, which may be nil. It returns nil if the session is forged.
func (r *record) adoptSession(sess *session) *session {
	if sess != nil && sess.isForged {
		r.hasNoSession = true
		r.login = noLogin
		return nil
	}
	r.isOnDesktop = r.desktopID != "" || sess != nil && (sess.kind == consoleLogon || sess.kind == remoteDesktopLogon)
	return sess
}

func (sess *session) describe(e *event.Event) {
	e.Str(event.SessionAccount, sess.account)
	e.Str(event.SessionKind, sess.kind)
	e.Addr(event.SessionSource, sess.source)
}

// scriptPart is what the parts of a PowerShell script have left open so far.
type scriptPart struct {
	number    uint64
	remainder string
}

// continueScript lets a part of a script be read as a continuation of the part before it.
func (s *shard) continueScript(r *record, e *event.Event) {
	k := key{r.host, hash(0, r.scriptID)}
	preceding := ""
	if previous, ok := s.scripts.Get(k); ok && previous.number+1 == r.part {
		preceding = previous.remainder
		// An empty field cannot be stored, and its absence means that the earlier part is missing.
		e.Str(event.PowershellPrecedingText, cmp.Or(preceding, ";"))
	} else if r.part > 1 {
		return
	}
	if r.part >= r.partCount {
		s.scripts.Remove(k)
		return
	}
	s.scripts.Add(k, scriptPart{r.part, cmdline.Remainder(preceding + e.Text(event.PowershellFileScriptBlockText))})
}

// shorten returns a copy of a text of at most limit bytes. It keeps both ends.
func shorten(text string, limit int) string {
	if len(text) <= limit {
		return strings.Clone(text)
	}
	return text[:limit/2] + text[len(text)-limit/2:]
}
