package rollingupgrade

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/blob"
)

// Stages of a node's upgrade. The node downloads the new version (Fetching), and waits for its turn (Ready). It then
// runs the new version on trial (Trying), and rolls back if that version does not become healthy.
const (
	Unknown  = "unknown" // the node has not reported yet
	Fetching = "fetching"
	Ready    = "ready"
	Trying   = "trying"
	Done     = "done"
	Failed   = "failed"
)

const (
	maxTrialDuration = time.Hour
	bundlesMax       = 4
)

// ErrRequest marks errors that the caller must fix in the request.
var ErrRequest = errors.New("refused")

func refusef(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrRequest, fmt.Errorf(format, args...))
}

// Terms define where and how an upgrade is carried out.
type Terms struct {
	IncludeSubtree bool          `json:"below,omitempty" doc:"also the sites below"`
	AllowOlder     bool          `json:"older,omitempty" doc:"also on nodes that run a newer version, or one that cannot be compared"`
	HealthyFor     time.Duration `json:"settle_ns" doc:"how long a node must be healthy without a break"`
	// Within is how long the new version has to become healthy before the node rolls back.
	Within time.Duration `json:"within_ns" doc:"after this it goes back"`
}

func (t Terms) check() error {
	if t.HealthyFor < time.Second || t.Within <= t.HealthyFor || t.Within > maxTrialDuration {
		return refusef("settle is %s and within %s, want 1s ≤ settle < within ≤ %s", t.HealthyFor, t.Within,
			maxTrialDuration)
	}
	return nil
}

// Order is the body of an upgrade document, which instructs nodes to install a version. Each bundle holds that version
// for one processor architecture. An order without bundles cancels the earlier orders.
type Order struct {
	Terms
	// ID is the time of issue in Unix nanoseconds, increased if necessary to exceed the IDs of all known orders. The
	// version number of the enclosing document cannot serve as the ID, because it increases whenever the document is
	// signed again.
	ID      int64               `json:"id"`
	Version string              `json:"version"`
	Bundles map[string]blob.Ref `json:"bundles"` // by processor architecture
}

// Progress is the upgrade state of one node.
type Progress struct {
	Site   string `json:"site"`
	Node   string `json:"node"`
	Stage  string `json:"stage" enum:"unknown,fetching,ready,trying,done,failed"`
	Detail string `json:"detail,omitempty"`
	Alive  bool   `json:"alive"`

	Version string `json:"version,omitempty" doc:"of the program that the node was last known to run"`
	// Overtaken is set if the node has ignored the order, because its program was installed after the order was issued.
	// Its stage is then Done.
	Overtaken bool `json:"overtaken,omitempty" doc:"with the stage done: the node keeps a program that was installed after the order"`
	ByFiles   bool `json:"by_files,omitempty" doc:"a link on the way is made of files, so the bundle cannot reach the node"`
}

// waitReason returns why the node self must wait for the other nodes of its site, or "" if it may upgrade now. No node
// starts before all nodes have reported on this order. That ensures that no node is still in the trial of an earlier
// order.
func waitReason(self string, nodes []Progress) string {
	if i := slices.IndexFunc(nodes, func(p Progress) bool { return p.Stage == Failed && p.Node != self }); i >= 0 {
		return "stays as it is, since " + nodes[i].Node + " has failed"
	}
	for _, p := range nodes {
		switch {
		case p.Node == self:
		// A node on trial restarts to switch versions, so it is not reported as down. The next case waits for it.
		case !p.Alive && p.Stage != Trying:
			return "waits for " + p.Node + ", which is down"
		// Nodes take turns in the order of their names. Earlier ones must be done, and later ones at least ready.
		case p.Stage != Done && (p.Stage != Ready || p.Node < self):
			return "waits for " + p.Node
		}
	}
	return ""
}
