package ledger

import (
	"errors"
	"time"
)

// FlagIgnoreUnknown lets a replica that does not know a command's kind skip it. Without
// it such a replica stops, because guessing would make its state differ from the others'.
const FlagIgnoreUnknown uint8 = 1 << 0

// FlagReserve lets a command be proposed when the leader's disk is nearly full: for what
// frees space or must not wait. Applying it is no different.
const FlagReserve uint8 = 1 << 1

// FlagKeepExpired marks a command whose proposer does not trust its own clock. A table then deletes nothing because of the command's time.
const FlagKeepExpired uint8 = 1 << 2

// Command is one change of the replicated state, complete in itself: applying it needs
// no clock, no randomness and no configuration. Kinds are numbers that never change
// meaning; node/storage/schema lists them all.
type Command struct {
	Kind    uint16
	Version uint8     // of the body's layout, chosen by the owner of the kind; a proposer's 0 means 1
	Flags   uint8     // FlagIgnoreUnknown, FlagReserve, FlagKeepExpired; other bits are kept and mean nothing
	At      time.Time // stamped by the proposer, nanosecond precision, UTC after decoding
	ID      [16]byte  // stamped by the proposer; a retry carries the same one
	Actor   Actor     // who asked for it
	Detail  []byte    // more about the actor, sealed by the proposer, at most DetailBytesMax
	Body    []byte    // opaque here, at most fsm.BodyBytesMax
}

// ExpiryTime returns the time by which a table may delete expired entries. With FlagKeepExpired it is so early that none has expired.
func (c *Command) ExpiryTime() time.Time {
	if c.Flags&FlagKeepExpired != 0 {
		return time.Unix(0, 0)
	}
	return c.At
}

// DetailBytesMax bounds what a command says of its actor beyond the Actor.
const DetailBytesMax = 1 << 10

// Actor is who asked for a command, in the clear, so that every replica writes the same
// line about it.
type Actor struct {
	Type   ActorType
	Number uint32 // the user's number, the operator's uid; 0 for parts
	Roles  uint16 // the roles it acted in, a bit each
}

// ActorType says what kind of actor it is. The numbers are a file format.
type ActorType uint8

// Who may ask for a command.
const (
	ActorPart     ActorType = 0 // a part of the program, on its own
	ActorUser     ActorType = 1 // a person who has logged in
	ActorSite     ActorType = 2 // another site, through its node
	ActorNode     ActorType = 3 // another node of this site
	ActorOperator ActorType = 4 // whoever holds the local socket
)

// String returns the word for people.
func (t ActorType) String() string {
	switch t {
	case ActorPart:
		return "part"
	case ActorUser:
		return "user"
	case ActorSite:
		return "site"
	case ActorNode:
		return "node"
	case ActorOperator:
		return "operator"
	}
	return "unknown"
}

// Result is what a table answered to one command.
type Result struct {
	Value []byte // nil when the table returned none
	Err   error  // nil, or a *Refusal: the command had no effect
}

// Refusal is a table's deterministic "no": every replica answers the same, and the
// command has had no effect. It survives the way from the leader to a follower.
type Refusal struct {
	Code uint32 // the table's own number, from its error's Code() uint32; 0 when it has none
	Text string // for people; cut at 1024 bytes on the wire
}

// Codes that the state machine itself gives. Those of tables are below them.
const (
	CodeUnknownKind = 0xFFFF_FFFF // skipped: this replica does not know the kind, and the flags allow that
	CodePanic       = 0xFFFF_FFFE // the table panicked
	CodeFollowUps   = 0xFFFF_FFFD // more follow-up commands than one command may have
)

// Error returns the table's text.
func (r *Refusal) Error() string { return r.Text }

// Is tells whether target is a Refusal with the same code (and, for code 0, the same text).
func (r *Refusal) Is(target error) bool {
	t, ok := target.(*Refusal) // the chain is walked by errors.Is; this compares one link
	return ok && t.Code == r.Code && (r.Code != 0 || t.Text == r.Text)
}

// RefusalOf turns a table's error into what can cross the wire, so that a caller on the
// leader and one on a follower see the same.
func RefusalOf(err error) *Refusal {
	var r *Refusal
	if errors.As(err, &r) {
		return r
	}
	var coded interface {
		error
		Code() uint32
	}
	if errors.As(err, &coded) {
		return &Refusal{Code: coded.Code(), Text: err.Error()}
	}
	return &Refusal{Text: err.Error()}
}
