package savedsearch

import (
	"encoding/json"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
)

// KindSaved is the command that creates, updates or deletes a search. The number is stored on disk and must not change.
const KindSaved uint16 = 560

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindSaved} }

// Storage limits.
const (
	idBytes     = 16
	maxPerOwner = 200
	maxPerSite  = 20_000
	sealedMax   = 2 * bodyMax
)

// record is a search as stored in the bucket, under its ID. Sealed is the encrypted search. Shared makes it visible to
// the whole site. Changed is the time of the last change, in Unix nanoseconds.
type record struct {
	Owner   uint32 `json:"owner"` // user number; 0 if saved from the command line
	Shared  bool   `json:"shared,omitempty"`
	Changed int64  `json:"changed"`
	Sealed  []byte `json:"sealed"`
}

// command stores a search, or deletes it if Sealed is nil. IsNew permits creating the search; without it, an unknown ID
// is refused.
type command struct {
	ID     []byte `json:"id"`
	IsNew  bool   `json:"fresh,omitempty"`
	Shared bool   `json:"shared,omitempty"`
	Sealed []byte `json:"sealed,omitempty"`
}

// Refusal codes of the table.
const (
	codeUnknown uint32 = iota + 1
	codeFull
)

// Table is the table of saved searches in the ledger, the site's replicated state store. All of its state is in its
// bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply applies one command. A user may change only their own searches. The command line may change any search, which
// then keeps its owner.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Kind != KindSaved || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to saved searches: upgrade this node",
			c.Kind, c.Version)
	}
	var body command
	if err := json.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("saved search: %w", err)
	}
	if len(body.ID) != idBytes || len(body.Sealed) > sealedMax {
		return nil, errors.New("saved search: its id or its size is wrong")
	}
	const commandLine uint32 = 0 // stands for every actor that is not a user
	actor := commandLine
	if c.Actor.Type == ledger.ActorUser {
		actor = c.Actor.Number
	}
	owner := actor
	b := tx.Bucket()
	stored := b.Get(body.ID)
	if stored != nil {
		var r record
		if err := json.Unmarshal(stored, &r); err != nil {
			return nil, fmt.Errorf("saved search: %w", err)
		}
		if actor != commandLine && r.Owner != actor {
			return nil, &ledger.Refusal{Code: codeUnknown, Text: "it is not yours"}
		}
		owner = r.Owner
	}
	switch {
	case stored == nil && !body.IsNew:
		return nil, &ledger.Refusal{Code: codeUnknown, Text: "there is none"}
	case body.Sealed == nil:
		return nil, b.Delete(body.ID)
	case stored == nil:
		// The search is new, so check the limits.
		ownerCount, siteCount := 0, 0
		if err := forEachRecord(b, func(_ []byte, r *record) error {
			siteCount++
			if r.Owner == owner {
				ownerCount++
			}
			return nil
		}); err != nil {
			return nil, err
		}
		if ownerCount >= maxPerOwner || siteCount >= maxPerSite {
			return nil, &ledger.Refusal{Code: codeFull, Text: "there are too many"}
		}
	}
	v, err := json.Marshal(record{Owner: owner, Shared: body.Shared, Changed: c.At.UnixNano(), Sealed: body.Sealed})
	if err != nil {
		return nil, fmt.Errorf("saved search: %w", err)
	}
	return nil, b.Put(body.ID, v)
}

func forEachRecord(b *bbolt.Bucket, f func(id []byte, r *record) error) error {
	return b.ForEach(func(k, v []byte) error {
		var r record
		if err := json.Unmarshal(v, &r); err != nil {
			return fmt.Errorf("read saved search %x: %w", k, err)
		}
		return f(k, &r)
	})
}

// Describe returns the search that a command concerns and the action taken, for the audit trail.
func Describe(body []byte) (object, action string) {
	var c command
	if json.Unmarshal(body, &c) != nil {
		return "", ""
	}
	switch {
	case c.Sealed == nil:
		action = "forgotten"
	case c.Shared:
		action = "saved for the whole site"
	default:
		action = "saved"
	}
	return fmt.Sprintf("search %x", c.ID), action
}
