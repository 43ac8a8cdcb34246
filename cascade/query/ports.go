package query

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// ErrCut, wrapped by a Searcher's error, says that it stopped before it had looked through
// everything: what it found and counted so far still goes into the answer, as partial.
var ErrCut = errors.New("search ended before it had seen everything")

// ErrBehind is like ErrCut for a site that has taken events which cannot be searched yet. The asker reads the error's text.
var ErrBehind = errors.New("its store takes nothing now")

// StoreNodes is the store of questions about the nodes themselves: each that lives is asked, whoever keeps its events.
const StoreNodes = "nodes"

// Searcher looks through this site's own records.
type Searcher interface {
	// Search calls found for the newest matches, the newest first, as long as it returns true, and counts all. It computes what Query.figure asks
	// for. It returns soon after ctx ends. An expression it does not understand is a *wire.Error with CodeQuery.
	Search(ctx context.Context, q *wire.Query, found func(*wire.Row) bool) (matched uint64, aggregates *wire.Figures, err error)
}

// Place is a site below this one, and the child of this site on the way to it (itself, for a child).
type Place struct {
	Site, Via identity.Site
}

// HubConfig is what a Hub needs. Site, Searcher, Known and Logger are required. Who may open a session is decided before it
// is served.
type HubConfig struct {
	Site     identity.Site
	Tree     *topology.Lineage // nil: by the codes
	Searcher Searcher
	// Known lists every site below this one, so that one that says nothing is still named.
	Known func() ([]Place, error)
	// Locate names the other nodes of this site that may hold a child's session, the likeliest first; Forward opens
	// a stream to a node's Hub.Serve. Nil where a site has one node.
	Locate  func(child identity.Site) (nodes []string)
	Forward func(ctx context.Context, node string) (net.Conn, error)
	// Others lists the other nodes of this site that keep events of their own; nil or empty where there are none.
	Others func() []string
	// Living lists the other nodes of this site that are alive, for StoreNodes. It may be nil.
	Living func() []string
	// Foreign returns who answers for a child that holds no session because it is no site of ours, nil for any other. It may be nil itself.
	Foreign func(child identity.Site) Searcher
	// Holdings says how far this site holds its own alerts, for AskWithCopies above. It may be nil, and return nil.
	Holdings func() *wire.Holdings
	Logger   *slog.Logger
}

// Answer is what is known when the deadline comes, or earlier when everybody has answered.
type Answer struct {
	ID      [wire.IDBytes]byte
	Rows    []*wire.Row        // the newest first, no row twice, at most Query.limit
	Sites   []*wire.SiteAnswer // one for every site in scope, by code
	Matched uint64             // over all sites; more than len(Rows) when the limit cut
	Figures *wire.Figures      // what Query.figure asked for, nil when it did not
	Took    time.Duration

	// Copied names the sites for which a copy stood in, with how many of their matches it gave.
	Copied map[identity.Site]uint64 `json:",omitempty"`
}

// Complete tells whether every site in scope looked through all its records.
func (a *Answer) Complete() bool {
	for _, s := range a.Sites {
		if s.GetCompleteness() != wire.Answered {
			return false
		}
	}
	return true
}

// Stats counts since the start.
type Stats struct {
	Asked     uint64 // questions put to this hub
	Sessions  uint64 // children's sessions served
	Offline   uint64 // sites that could not be asked
	Late      uint64 // sites that did not answer in time
	Malformed uint64 // frames that broke a rule; each ended its session
	Refused   uint64 // sessions refused
}
