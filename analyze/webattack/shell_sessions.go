package webattack

import (
	"hash/maphash"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Web shells that encrypt their traffic are found by their behaviour. An exchange (a request with its response) is
// opaque if its content looks encrypted or encoded. Such exchanges are accumulated for each endpoint, a path on a
// server. They yield signs, which are weighted observations for or against a web shell. The weights add up to a score.
const (
	// The table of endpoints is set-associative: it has endpointSets sets of endpointWays entries. A full set evicts
	// its least recently used entry.
	endpointSets = 1024
	endpointWays = 4
	maxPages     = 8192

	manyClients          = 3
	longSessionExchanges = 5
	minOutputExchanges   = 3       // exchanges after which a shell's own output confirms a suspicion
	minCodeBytes         = 1024    // smallest request that can carry the code that executes its command
	minLoaderBytes       = 8 << 10 // smallest loader, a first request that uploads the code for all later commands
	maxCommandBytes      = 512     // largest request that only calls a function which a loader has uploaded

	// sessionTimeout ends an idle session. It is also the interval at which a continuing session is reported again.
	sessionTimeout = time.Hour
	// pathLearningTime is how long traffic is watched before the paths that pages call are taken to be known.
	pathLearningTime = 7 * 24 * time.Hour

	// These are the scores from which certaintyOf suspects a web shell, and from which it is certain of one.
	suspectScore = 7
	certainScore = 9
)

// certainty is the confidence that an endpoint is a web shell.
type certainty uint8

const (
	noShell certainty = iota
	suspectedShell
	certainShell
)

// opaqueExchange is a request with opaque data, and its response. It holds hashes instead of the traffic's bytes.
type opaqueExchange struct {
	endpoint     uint64
	client       netip.Addr
	at           time.Time
	signs        signSet
	requestBytes uint64
	request      uint64 // hash of the body, or of the headers that carry the opaque data
	// requestStart and responseStart are the hashes of the first bytes of the opaque data.
	requestStart, responseStart uint64
	response                    uint64 // hash of the response's data
	emptyResponse               bool
}

// trackedPath is an endpoint: a path on a server that has been sent opaque data.
type trackedPath struct {
	key      uint64
	lastSeen time.Time
	isLate   bool // it has appeared after pathLearningTime
	clients  [manyClients]netip.Addr
	session  shellSession
}

// shellSession summarizes the recent exchanges of an endpoint. Its four hashes are those of the last counted exchange.
type shellSession struct {
	exchanges                   int
	request, response           uint64
	requestStart, responseStart uint64
	signs                       signSet // the signs that span exchanges
	beganWithLoader             bool
	hadSmallRequest             bool
	reported                    certainty
	reportedAt                  time.Time
}

// shellTracker follows the endpoints of all workers, because the connections of one session reach different workers.
type shellTracker struct {
	seed maphash.Seed
	// pages holds the pathKey of each ordinary page that a server has delivered. Web shell clients make up a Referer
	// header to look like a browser, and this table tells such a page from a real one. A collision replaces the older
	// page.
	pages [maxPages]atomic.Uint64
	// firstPageTime is when the first page was seen, in Unix seconds, or 0.
	firstPageTime atomic.Int64

	mu        sync.Mutex
	endpoints *[endpointSets][endpointWays]trackedPath // allocated on first use
}

func newShellTracker() *shellTracker { return &shellTracker{seed: maphash.MakeSeed()} }

func (t *shellTracker) hash(s string) uint64 { return maphash.String(t.seed, s) }

// pathKey identifies a path on a server.
func (t *shellTracker) pathKey(server netip.AddrPort, path string) uint64 {
	return maphash.Comparable(t.seed, server) ^ t.hash(path)
}

func (t *shellTracker) addPage(key uint64, at time.Time) {
	// Most pages are known already. Skipping their store avoids invalidating the other processors' caches.
	if slot := &t.pages[key%maxPages]; slot.Load() != key {
		slot.Store(key)
		t.firstPageTime.CompareAndSwap(0, at.Unix())
	}
}

func (t *shellTracker) hasPage(key uint64) bool { return t.pages[key%maxPages].Load() == key }

// shellReport is the evidence for an alert.
type shellReport struct {
	certainty certainty
	signs     signSet
	exchanges int
}

// record adds an exchange to its endpoint. The certainty of the result is noShell unless an alert is due.
func (t *shellTracker) record(x *opaqueExchange) shellReport {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.findEndpointLocked(x.endpoint)
	if x.at.Sub(e.lastSeen).Abs() > sessionTimeout {
		e.session = shellSession{}
	}
	if first := t.firstPageTime.Load(); first != 0 && e.lastSeen.IsZero() {
		e.isLate = x.at.Sub(time.Unix(first, 0)) > pathLearningTime
	}
	e.lastSeen = x.at
	clients := e.addClient(x.client)
	s := &e.session
	if !s.addExchange(x) {
		return shellReport{}
	}
	signs := x.signs | s.signs
	signs.addIf(!s.hadSmallRequest, signLargeRequests)
	signs.addIf(s.exchanges >= longSessionExchanges, signLongSession)
	// Further clients of the same path count against a web shell.
	signs.addIf(clients > 1, signSecondClient)
	signs.addIf(clients >= manyClients, signManyClients)
	// An intruder can name a real page too, but cannot make his script an old one.
	if e.isLate && clients == 1 {
		signs &^= 1 << signPage
	}
	signs = signs.resolvePageHeader()

	found := certaintyOf(signs, s.exchanges)
	isReportedRecently := found <= s.reported && x.at.Sub(s.reportedAt) < sessionTimeout
	if found == noShell || isReportedRecently {
		return shellReport{}
	}
	s.reported = found
	s.reportedAt = x.at
	return shellReport{certainty: found, signs: signs, exchanges: s.exchanges}
}

// certaintyOf grades a session by its score. A session with a single exchange is graded one step lower.
func certaintyOf(signs signSet, exchanges int) certainty {
	score := signs.score()
	// Tagged output is a response that is enclosed in a web shell's start and end markers.
	showsOutput := signs.has(signTaggedOutput) || signs.has(signCommandOutput)
	switch {
	case score >= certainScore && exchanges > 1:
		return certainShell
	case score >= suspectScore && showsOutput && exchanges >= minOutputExchanges:
		return certainShell
	case score >= certainScore, score >= suspectScore && exchanges > 1:
		return suspectedShell
	}
	return noShell
}

func (t *shellTracker) findEndpointLocked(key uint64) *trackedPath {
	if t.endpoints == nil {
		t.endpoints = new([endpointSets][endpointWays]trackedPath)
	}
	set := &t.endpoints[key%endpointSets]
	oldest := &set[0]
	for i := range set {
		if set[i].key == key {
			return &set[i]
		}
		if set[i].lastSeen.Before(oldest.lastSeen) {
			oldest = &set[i]
		}
	}
	*oldest = trackedPath{key: key}
	return oldest
}

// addClient remembers a client, and returns the number of clients up to manyClients.
func (e *trackedPath) addClient(client netip.Addr) int {
	count := slices.Index(e.clients[:], netip.Addr{})
	if count < 0 {
		return manyClients
	}
	if slices.Contains(e.clients[:count], client) {
		return count
	}
	e.clients[count] = client
	return count + 1
}

// addExchange adds x to the session, and reports whether x counts. It does not count if its response is empty, or if it
// repeats the previous request, as a heartbeat does.
func (s *shellSession) addExchange(x *opaqueExchange) bool {
	if x.emptyResponse {
		if s.exchanges == 0 && x.requestBytes >= minLoaderBytes {
			s.beganWithLoader = true
		}
		return false
	}
	if x.request == s.request {
		return false
	}
	s.exchanges++
	s.signs.addIf(s.beganWithLoader && x.requestBytes <= maxCommandBytes, signLoader)
	// With a fixed key and no nonce, plaintexts with a common prefix give ciphertexts with a common prefix.
	responsesBeginAlike := x.responseStart == s.responseStart && x.response != s.response
	s.signs.addIf(x.requestStart == s.requestStart || responsesBeginAlike, signFixedKey)
	if x.requestBytes < minCodeBytes {
		s.hadSmallRequest = true
	}
	s.request = x.request
	s.requestStart = x.requestStart
	s.response = x.response
	s.responseStart = x.responseStart
	return true
}

func isLocalAddress(addr netip.Addr) bool {
	addr = addr.Unmap()
	return addr.IsPrivate() || addr.IsLoopback() || addr.IsLinkLocalUnicast()
}
