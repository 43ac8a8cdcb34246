package attest

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Kind is a kind of data. It is signed and stored, so it never changes.
type Kind string

// These are the kinds of data that are signed. Observations are things that a site has observed, such as discovered
// assets. Acts are the actions that people take on a case.
const (
	Observations Kind = "observations"
	Acts         Kind = "acts"
	CaseEvents   Kind = "case events"
)

// Item is one piece of data to sign or verify. Origin is the site that created it.
type Item struct {
	Origin identity.Site
	Digest [32]byte // covers all data that the origin attests
	Proof  []byte   // nil: unsigned

	Own     bool // set by the caller of Service.Send if this site created the item
	Refused bool // set by Service.Receive if the item fails verification
}

// Signer signs with the site's key. Chain returns the certificate chain of that key.
type Signer interface {
	Sign(label gmcrypto.Label, msg []byte) ([]byte, error)
	Chain() [][]byte
}

// Record is an entry of a Store.
type Record struct {
	Data    []byte
	Changed time.Time
}

// Store holds signing keys and signature requirements. All nodes of the site share it.
type Store interface {
	Get(id string) (Record, bool, error)
	Count(prefix string) (int, error)
	// Put returns once this node can read the record. The parameter what is the text for the audit trail.
	Put(ctx context.Context, id, what string, data []byte) error
	// Sync waits until this node has caught up with its site's writes.
	Sync(ctx context.Context)
}

// Config configures a Service. All fields except AcceptUnsigned are required.
type Config struct {
	Site   identity.Site
	Signer Signer
	Trust  *identity.Trust
	Store  Store
	Logger *slog.Logger
	// Upgraded reports whether all nodes of this site sign, and are not expected to be rolled back to a release that
	// does not.
	Upgraded func() bool
	// Standby reports whether relay is only the backup parent of origin, and origin is online at its usual parent.
	// relay is the site that passed the data on. The origin's data should not arrive through relay in that state, and
	// is refused if the state persists.
	Standby func(relay, origin identity.Site) bool
	// AcceptUnsigned lists sites that were rolled back to an earlier release. Unsigned items are accepted from them and
	// through them.
	AcceptUnsigned []string
}

// Service signs the data that this site creates, and verifies the data of other sites. Each node has one.
type Service struct {
	cfg               Config
	refused, unsigned atomic.Uint64

	mu          sync.Mutex
	verified    map[[32]byte]*key // verified keys, by the digest of their certificate chain
	lastRefusal string
	refusedAt   time.Time
	loggedAt    time.Time
	unsignedAt  map[identity.Site]time.Time
}

const (
	day                = 24 * time.Hour
	maxUnsignedOrigins = 256 // bounds Service.unsignedAt
)

// New returns a Service.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, verified: map[[32]byte]*key{}, unsignedAt: map[identity.Site]time.Time{}}
}

// Refused counts the items that were refused since the start.
func (s *Service) Refused() uint64 { return s.refused.Load() }

// Unsigned counts the items that were accepted without a signature since the start.
func (s *Service) Unsigned() uint64 { return s.unsigned.Load() }

// Status returns a description of the last refusal, if there was one in the past day. It also returns the sites from
// which unsigned items were accepted in the past day.
func (s *Service) Status() (refusal string, unsigned []identity.Site) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.refusedAt) < day {
		refusal = s.lastRefusal
	}
	maps.DeleteFunc(s.unsignedAt, func(_ identity.Site, at time.Time) bool { return time.Since(at) > day })
	return refusal, slices.Sorted(maps.Keys(s.unsignedAt))
}

// Exceptions returns Config.AcceptUnsigned as one string. A caller that reads items from a peer stores this string with
// its read position, and discards the position when the string changes. The peer then sends its items again, including
// those that were refused under the earlier configuration.
func (s *Service) Exceptions() string {
	if s == nil {
		return ""
	}
	return strings.Join(s.cfg.AcceptUnsigned, ",")
}

// refuse marks an item as refused and records the reason. It logs at most once a minute.
func (s *Service) refuse(kind Kind, relay identity.Site, it *Item, reason error) {
	it.Refused = true
	s.refused.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastRefusal = fmt.Sprintf("one of the %s of %s from %s was refused: %v", kind, it.Origin, relay, reason)
	s.refusedAt = time.Now()
	if time.Since(s.loggedAt) >= time.Minute {
		s.loggedAt = time.Now()
		s.cfg.Logger.Warn("data of another site was refused", "kind", string(kind), "origin", it.Origin, "via", relay,
			"error", reason, "total", s.refused.Load())
	}
}

func (s *Service) acceptUnsigned(origin identity.Site) {
	s.unsigned.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.unsignedAt[origin]; known || len(s.unsignedAt) < maxUnsignedOrigins {
		s.unsignedAt[origin] = time.Now()
	}
}
