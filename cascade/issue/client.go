package issue

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"

	"fengsui/cascade/blob"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// ClientConfig configures a Client. All fields except Tree and Blobs are required.
type ClientConfig struct {
	Site   identity.Site // this site
	Ledger *ledger.Handle
	Sealer Sealer
	Trust  Verifier
	Tree   *topology.Lineage // nil: derive the hierarchy from site codes
	Blobs  *blob.Store       // nil: large bodies are sent inside the session
	// Open returns a new stream to the parent site; it may block until there is a link.
	Open   func(ctx context.Context) (net.Conn, error)
	Logger *slog.Logger
	// Rejections, if it is not nil, receives the documents that are rejected on arrival.
	Rejections *Rejections
}

// ClientStats holds a Client's cumulative counters.
type ClientStats struct {
	Sessions  uint64 // streams opened
	Documents uint64 // committed
	Refused   uint64 // documents that failed verification or were not newer
	States    uint64 // reports of a document's state that the parent has acknowledged
	Failures  uint64 // sessions that ended with an error
}

// Client receives signed documents, such as policies, from the parent site and commits them to the ledger. It reports
// back the state of each document at this site and at the sites below. It should run on the site's leader.
type Client struct {
	cfg   ClientConfig
	stats struct{ sessions, documents, refused, states, failures atomic.Uint64 }
}

// NewClient returns a Client; nothing runs before Run.
func NewClient(cfg ClientConfig) (*Client, error) {
	if cfg.Site == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Trust == nil || cfg.Open == nil ||
		cfg.Logger == nil {
		return nil, errors.New("issue client: site, ledger, sealer, trust, open and logger are required")
	}
	return &Client{cfg: cfg}, nil
}

// Stats returns the counters.
func (c *Client) Stats() ClientStats {
	s := &c.stats
	return ClientStats{s.sessions.Load(), s.documents.Load(), s.refused.Load(), s.states.Load(), s.failures.Load()}
}

// Run maintains a session with the parent until ctx ends, and then returns nil.
func (c *Client) Run(ctx context.Context) error {
	defer c.cfg.Rejections.reset()
	// Keep runs one session after another, with backoff, and passes each session's error to the callback. Ended reports
	// whether that error is a normal close.
	wire.Keep(ctx, c.session, func(err error) {
		if !wire.Ended(err) {
			c.stats.failures.Add(1)
			c.cfg.Logger.Warn("issue: session with the parent ended, will open another", "err", err)
		}
	})
	return nil
}
