package ledger

import (
	"errors"
	"time"
)

// FlagIgnoreUnknown lets a replica that does not know a command's kind skip it. Without
// it such a replica stops, because guessing would make its state differ from the others'.
const FlagIgnoreUnknown uint8 = 1 << 0

// FlagReserve allows a command to be proposed when the leader's disk is nearly full. It is for commands that free space
// or cannot wait, and does not affect how they are applied.
const FlagReserve uint8 = 1 << 1

// FlagKeepExpired marks a command whose proposer does not trust its own clock. The table that applies the command then
// does not use the command's time to delete expired entries. A table is a part of the replicated state machine, and
// each kind of command belongs to one table.
const FlagKeepExpired uint8 = 1 << 2

// FlagKeepDecisions tells a table to spare what is still in force when it trims its history. A node sets it on every
// command. The commands in a stored log may lack it, and a table must then trim exactly as it did when they were written.
const FlagKeepDecisions uint8 = 1 << 3

// Command is one self-contained change to the replicated state. Applying it needs no clock, randomness or
// configuration. Kinds are numbers that never change meaning; node/storage/schema lists them all.
type Command struct {
	Kind    uint16
	Version uint8     // of the body's layout, chosen by the owner of the kind; a proposer's 0 means 1
	Flags   uint8     // the Flag constants; other bits are preserved and ignored
	At      time.Time // stamped by the proposer, nanosecond precision, UTC after decoding
	ID      [16]byte  // stamped by the proposer; a retry carries the same one
	Actor   Actor     // who requested the command
	Detail  []byte    // more about the actor, encrypted by the proposer, at most DetailBytesMax
	Body    []byte    // opaque here, at most fsm.BodyBytesMax
}

// ExpiryTime returns the time by which a table may delete expired entries. With FlagKeepExpired it is so early that
// none has expired.
func (c *Command) ExpiryTime() time.Time {
	if c.Flags&FlagKeepExpired != 0 {
		return time.Unix(0, 0)
	}
	return c.At
}

// DetailBytesMax bounds the size of Command.Detail.
const DetailBytesMax = 1 << 10

// Actor identifies who requested a command. It is not encrypted, so that every replica writes the same audit record.
type Actor struct {
	Type   ActorType
	Number uint32 // the user's number or the operator's uid; 0 for ActorPart
	Roles  uint16 // bit mask of the roles that the actor used
}

// ActorType is the kind of an actor. The numbers are a file format.
type ActorType uint8

// The types of actors.
const (
	ActorPart     ActorType = 0 // a part of the node (one of its services), acting on its own
	ActorUser     ActorType = 1 // a person who has logged in
	ActorSite     ActorType = 2 // another site, through its node
	ActorNode     ActorType = 3 // another node of this site
	ActorOperator ActorType = 4 // a caller on the local socket
)

// String returns the type's display name.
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

// Result is a table's response to one command.
type Result struct {
	Value []byte // nil when the table returned none
	Err   error  // nil, or a *Refusal: the command had no effect
}

// Refusal is a table's deterministic rejection of a command. Every replica returns the same refusal, and the command
// has no effect. A refusal is preserved when the leader sends it to a follower.
type Refusal struct {
	Code uint32 // the table's own number, from its error's Code() uint32; 0 when it has none
	Text string // human-readable; truncated to 1024 bytes on the wire
}

// Refusal codes of the state machine itself. Tables use lower codes.
const (
	CodeUnknownKind = 0xFFFF_FFFF // skipped: this replica does not know the kind, and the flags allow that
	CodePanic       = 0xFFFF_FFFE // the table panicked
	CodeFollowUps   = 0xFFFF_FFFD // the command queued too many follow-up commands; see Tx.Then
)

// Error returns the table's text.
func (r *Refusal) Error() string { return r.Text }

// Is reports whether target is a Refusal with the same code (and, for code 0, the same text).
func (r *Refusal) Is(target error) bool {
	t, ok := target.(*Refusal) // errors.Is walks the chain; this compares a single error
	return ok && t.Code == r.Code && (r.Code != 0 || t.Text == r.Text)
}

// RefusalOf converts a table's error into a Refusal, which can be sent over the wire, so that callers on the leader and
// on followers see the same error.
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
