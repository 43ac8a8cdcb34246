// Package actlog holds the types of package acts, for code that must not link the log's storage.
package actlog

import (
	"context"
	"errors"
	"time"

	"fengsui/gmcrypto/identity"
)

// ErrChanged means that a case has gained acts since the author of a draft read it.
var ErrChanged = errors.New("somebody else has acted on it meanwhile")

// Case identifies the subject of acts, the actions that people take. Topic selects the kind of case, and Key the case
// within that topic. Home is the site that the case belongs to. A Case is stored unencrypted in ledgers and in the
// audit trail.
type Case struct {
	Topic string
	Home  identity.Site
	Key   string
}

// Act is one action taken on a case.
type Act struct {
	ID     string // 32 hex digits, the same at every site
	Case   Case
	Place  uint64 // position in this site's log; set only by Follow
	Origin identity.Site
	At     time.Time // by the origin's clock
	Body   []byte

	Expires  time.Time // zero in a lasting log
	Unsigned bool      // received without its origin's signature

	// Order is the primary sort key within a case. It is the act's time in Unix nanoseconds, raised if necessary above
	// the order of every act that the origin had seen.
	Order int64
	// Via is the site that the act was received from. Only Follow sets it.
	Via identity.Site
}

// Draft is an act to be appended.
type Draft struct {
	Case    Case
	Seen    []Act // the case's acts that the author had read when making the draft
	Body    []byte
	Expires time.Time // ignored by a log of lasting acts

	// Unjudged turns off optimistic locking for this draft. The act is then appended even if the case has gained acts
	// that are not in Seen.
	Unjudged bool
	// UsesReserve lets the draft into the last part of a lasting log's quota, where other drafts are refused. Set it
	// if the draft ends a decision, so that a full log never keeps one in force.
	UsesReserve bool
	// Stands marks a decision that stays in force. A log that combines an expiring and a lasting log never evicts it.
	Stands bool
	// MayBundle lets such a log store the draft in one act with similar drafts, each of which is on another case.
	MayBundle bool

	// At is the act's time, and defaults to the present. MinOrder is a lower bound for its Order. A draft with At
	// always results in the same act, so appending it again changes nothing.
	At       time.Time
	MinOrder int64
}

// Log is a site's log of acts. acts.Log implements it, and documents the methods.
type Log interface {
	Append(ctx context.Context, auditLabel string, drafts ...Draft) ([]string, error)
	Read(cases ...Case) ([][]Act, error)
	Changes(after uint64, each func(c Case, origin identity.Site)) (uint64, error)
	Follow(after uint64, wanted func(topic string) bool, each func(Act)) (uint64, error)
	End() (uint64, error)
	Watch() <-chan struct{}
}
