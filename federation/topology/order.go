package topology

import "fengsui/gmcrypto/identity"

// Verb is the operation that an Order requests.
type Verb string

// The verbs.
const (
	Move   Verb = "move"   // moves Site below To; if To is the current parent, cancels a move in progress
	BackUp Verb = "backup" // makes To the backup parent of Site; an empty To removes it
	Drain  Verb = "drain"  // Site accepts no more children, and its children move below To
	Reopen Verb = "reopen" // a drained Site accepts children again
	Retire Verb = "retire" // Site leaves the tree
)

// Order is a change to the tree requested by an operator at the top site.
//
// Two options apply only to BackUp. Children sets the backup parent for each child of Site instead of Site itself.
// Direct lets urgent data go to the top site if no other parent answers.
type Order struct {
	Verb     Verb          `json:"verb" enum:"move,backup,drain,reopen,retire"`
	Site     identity.Site `json:"site" pattern:"^[0-9]{6,18}$"`
	To       identity.Site `json:"to,omitempty" pattern:"^[0-9]{6,18}$"`
	Children bool          `json:"children,omitempty" doc:"backup: for each child of the site, not for itself"`
	Direct   bool          `json:"direct,omitempty" doc:"backup: what is urgent may go to the topmost site"`
	// Key is the fingerprint of the moving site's key. Normally the old parent attests that key. The operator sets Key
	// if the old parent is not trusted.
	Key string `json:"key,omitempty" pattern:"^[0-9a-f]{64}$" doc:"move: fingerprint of the site's key, where its parent's word is not to count"`
	// Force applies the order without waiting for the sites involved, even if some of their records have not been
	// delivered yet.
	Force bool `json:"force,omitempty" doc:"wait for nobody, though records may stay behind"`
}

// NotMoving reports whether the site has no move in progress: it has neither a future parent to connect to (Next) nor a
// previous parent that still forwards its data (Former).
func (p Place) NotMoving() bool { return p.Next == "" && p.Former == "" }

// IsOrdered reports whether an operator has given an order about the site. Any other Place only holds the direct route
// that a county gets by default.
func (p Place) IsOrdered() bool { return !p.Since.IsZero() }
