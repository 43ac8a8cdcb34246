package deferred

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// KindSave is the command that stores or deletes a deferred query, together with its answer so far. A deferred query is
// one that is kept open for the sites that have yet to answer. The number is part of the stored format.
const KindSave uint16 = 400

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindSave} }

const (
	maxQueriesPerOwner = 16 // per user
	maxQueriesPerSite  = 128
	retention          = 7 * 24 * time.Hour // counted from a query's expiry
)

// Key prefixes in the bucket:
//
//	h id   Head
//	s id   the query and its answer, encrypted
const (
	prefixHead   = 'h'
	prefixSealed = 's'
)

// Head is the unencrypted metadata of a deferred query. Its field Round is the version of the stored query, which
// starts at 1.
type Head struct {
	ID    []byte `json:"id"`
	Owner uint32 `json:"owner"` // user ID; 0 = the command line
	// Asked is when the query was submitted. Until is when it stops waiting for the missing sites.
	Asked   time.Time `json:"asked"`
	Until   time.Time `json:"until"`
	Missing []string  `json:"missing"` // sites that have yet to answer
	Round   uint64    `json:"round"`   // version; incremented by each write
}

// Open reports whether the query is still waiting for sites.
func (h Head) Open(now time.Time) bool { return len(h.Missing) > 0 && now.Before(h.Until) }

// State returns "open", "answered", or "expired" if the query ended with sites still missing.
func (h Head) State(now time.Time) string {
	switch {
	case h.Open(now):
		return "open"
	case len(h.Missing) == 0:
		return "answered"
	}
	return "expired"
}

type command struct {
	Head
	Sealed []byte `json:"sealed"` // nil = delete the query
}

func key(prefix byte, id []byte) []byte { return append([]byte{prefix}, id...) }

// Table is the table of deferred queries in the ledger, the site's replicated state. All its state is in its bbolt
// bucket. Error messages call a query a "question".
type Table struct{}

// Apply applies one command. It accepts a write only if its Head.Round is one more than the stored one. This optimistic
// lock prevents two leaders from both adding to an answer.
func (Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	var body command
	// c.Version is the version of the command's format, not of the query.
	if err := json.Unmarshal(c.Body, &body); err != nil || c.Version > 1 || len(body.ID) != wire.IDBytes {
		return nil, errors.New("a deferred question that this node cannot read")
	}
	b := tx.Bucket()
	if body.Sealed == nil {
		return nil, errors.Join(b.Delete(key(prefixHead, body.ID)), b.Delete(key(prefixSealed, body.ID)))
	}
	all, err := listHeads(b)
	if err != nil {
		return nil, err
	}
	ownerCount, storedRound := 0, uint64(0)
	for _, h := range all {
		if bytes.Equal(h.ID, body.ID) {
			storedRound = h.Round
		}
		if h.Owner == body.Owner {
			ownerCount++
		}
	}
	switch {
	case body.Round != storedRound+1:
		return nil, errors.New("the question was cancelled or added to meanwhile")
	// A stored version of 0 means that the query is new. The limits apply only to a new query.
	case storedRound == 0 && (ownerCount >= maxQueriesPerOwner || len(all) >= maxQueriesPerSite):
		return nil, fmt.Errorf("a person keeps at most %d deferred questions, a site %d: cancel one",
			maxQueriesPerOwner, maxQueriesPerSite)
	}
	head, err := json.Marshal(body.Head)
	if err != nil {
		return nil, err
	}
	return nil, errors.Join(b.Put(key(prefixHead, body.ID), head), b.Put(key(prefixSealed, body.ID), body.Sealed))
}

// listHeads returns the metadata of all queries, newest first.
func listHeads(b *bbolt.Bucket) (list []Head, err error) {
	cur := b.Cursor()
	for k, v := cur.Seek([]byte{prefixHead}); len(k) > 0 && k[0] == prefixHead; k, v = cur.Next() {
		var h Head
		if err := json.Unmarshal(v, &h); err != nil {
			return nil, fmt.Errorf("read deferred question %x: %w", k[1:], err)
		}
		list = append(list, h)
	}
	slices.SortStableFunc(list, func(a, b Head) int { return b.Asked.Compare(a.Asked) })
	return list, nil
}

// List returns the queries for which wanted returns true, newest first. It decrypts only those.
func (s *Service) List(wanted func(Head) bool) (list []Query, err error) {
	err = s.Ledger.View(func(bucket *bbolt.Bucket) error {
		all, err := listHeads(bucket)
		for _, h := range all {
			if !wanted(h) {
				continue
			}
			q := Query{Head: h}
			plain, err := s.Sealer.Open(nil, bucket.Get(key(prefixSealed, h.ID)), aad(h.ID))
			if err == nil {
				err = json.Unmarshal(plain, &q)
			}
			if err != nil {
				return fmt.Errorf("open deferred question %x: %w", h.ID, err)
			}
			list = append(list, q)
		}
		return err
	})
	return list, err
}

// DescribeCommand returns, for the audit trail, the query that a command concerns and the action that it performs.
func DescribeCommand(body []byte) (object, action string) {
	var c command
	if json.Unmarshal(body, &c) != nil {
		return "", ""
	}
	action = "cancelled"
	if c.Sealed != nil {
		action = fmt.Sprintf("kept open for %d sites", len(c.Missing))
	}
	return fmt.Sprintf("question %.16x", c.ID), action
}
