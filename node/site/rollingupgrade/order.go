package rollingupgrade

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/blob"
)

// Stages of a node.
const (
	Unknown  = "unknown" // it has not said anything
	Fetching = "fetching"
	Ready    = "ready"
	Trying   = "trying"
	Done     = "done"
	Failed   = "failed"
)

const (
	withinMax  = time.Hour
	bundlesMax = 4
)

// ErrRequest marks what whoever asked must mend.
var ErrRequest = errors.New("refused")

func refusef(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrRequest, fmt.Errorf(format, args...))
}

// Terms say where and how an upgrade is carried out.
type Terms struct {
	Below  bool          `json:"below,omitempty" doc:"also the sites below"`
	Older  bool          `json:"older,omitempty" doc:"also on nodes that run a newer version, or one that cannot be compared"`
	Settle time.Duration `json:"settle_ns" doc:"how long a node must be healthy without a break"`
	Within time.Duration `json:"within_ns" doc:"after this it goes back"`
}

func (t Terms) check() error {
	if t.Settle < time.Second || t.Within <= t.Settle || t.Within > withinMax {
		return refusef("settle is %s and within %s, want 1s ≤ settle < within ≤ %s", t.Settle, t.Within, withinMax)
	}
	return nil
}

// Order is the body of the document. One without bundles calls the earlier ones off.
type Order struct {
	Terms
	// ID is the time it was given, and above that of all orders known then. The document's version will not do: that rises when it is signed anew.
	ID      int64               `json:"id"`
	Version string              `json:"version"`
	Bundles map[string]blob.Ref `json:"bundles"` // by processor
}

// Progress is how far one node is.
type Progress struct {
	Site   string `json:"site"`
	Node   string `json:"node"`
	Stage  string `json:"stage" enum:"unknown,fetching,ready,trying,done,failed"`
	Detail string `json:"detail,omitempty"`
	Alive  bool   `json:"alive"`

	Version   string `json:"version,omitempty" doc:"of the program that the node was last known to run"`
	Overtaken bool   `json:"overtaken,omitempty" doc:"with the stage done: the node keeps a program that was installed after the order"`
}

// waitReason says why it is not a node's turn among those of its site; "" = it is. Nobody goes before all have spoken of this order, so none of them is still
// in the trial of an earlier one.
func waitReason(self string, site []Progress) string {
	if i := slices.IndexFunc(site, func(p Progress) bool { return p.Stage == Failed && p.Node != self }); i >= 0 {
		return "stays as it is, since " + site[i].Node + " has failed"
	}
	for _, p := range site {
		switch {
		case p.Node == self:
		case !p.Alive && p.Stage != Trying:
			return "waits for " + p.Node + ", which is down"
		case p.Stage != Done && (p.Stage != Ready || p.Node < self):
			return "waits for " + p.Node
		}
	}
	return ""
}
