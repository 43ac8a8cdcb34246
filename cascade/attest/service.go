package attest

import (
	"context"
	"fmt"
	"log/slog"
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
	// Dated is the latest time that the item claims for itself. Only Service.Receive reads it.
	Dated time.Time

	Own     bool // set by the caller of Service.Send if this site created the item
	Refused bool // set by Service.Receive if the item fails verification
}

// Signer signs with the site's key. Chain returns the certificate chain of that key.
type Signer interface {
	Sign(label gmcrypto.Label, msg []byte) ([]byte, error)
	Chain() [][]byte
}

// Store holds signing keys. All nodes of the site share it.
type Store interface {
	Get(id string) (data []byte, found bool, err error)
	// List returns the records whose IDs have a prefix, each with the time at which it was put.
	List(prefix string) (map[string]time.Time, error)
	// Put returns once this node can read the record. The parameter what is the text for the audit trail.
	Put(ctx context.Context, id, what string, data []byte) error
	// Sync waits until this node has caught up with its site's writes.
	Sync(ctx context.Context)
}

// Config configures a Service. All fields are required.
type Config struct {
	Site   identity.Site
	Signer Signer
	Trust  *identity.Trust
	Store  Store
	Logger *slog.Logger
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
}

const day = 24 * time.Hour

// New returns a Service.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, verified: map[[32]byte]*key{}}
}

// Refused counts the items that were refused since the start.
func (s *Service) Refused() uint64 { return s.refused.Load() }

// Unsigned counts those of the refused items that had no signature.
func (s *Service) Unsigned() uint64 { return s.unsigned.Load() }

// LastRefusal describes the last refusal, if there was one in the past day.
func (s *Service) LastRefusal() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.refusedAt) >= day {
		return ""
	}
	return s.lastRefusal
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
