// Package restores records in the document store when a site began anew from a backup or from one node. What the site did after that state is unknown to
// it, so numbers skip ahead, and the parent is asked for what it has received.
package restores

import (
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/storage/docstore"
)

// Record is one new beginning.
type Record struct {
	docstore.Head
	At      time.Time `json:"at"`
	Through time.Time `json:"through"`        // the state holds what was done until then
	Keys    [][]byte  `json:"keys"`           // public keys with which the site signed what came after
	From    string    `json:"from,omitempty"` // the node whose place Node takes; "" once its work has moved
	Node    string    `json:"node"`

	ParentAnsweredAt time.Time `json:"asked,omitzero"`     // when the parent had answered
	Returned         []string  `json:"returned,omitempty"` // what came back
	NeedsReview      []string  `json:"by_hand,omitempty"`  // what a person has to look at
}

// Log is the records of a site.
type Log struct{ *docstore.Collection[*Record] }

// Open returns the log. It reads nothing before it is asked.
func Open(s *docstore.Store) Log {
	const maxRecords = 1000 // more than a site can have epochs
	return Log{docstore.Open[*Record](s, "restores", maxRecords)}
}

// EncodeCommand is the command of the document store that adds a record.
func EncodeCommand(r Record, sealer *gmcrypto.Sealer) ([]byte, error) {
	s := &docstore.Store{Sealer: sealer}
	r.ID = docstore.NewID()
	return s.Encode("site", "restored", Open(s).Put(&r))
}

// List returns the records, the oldest first.
func (l Log) List() ([]*Record, error) {
	all, err := l.All()
	return slices.SortedFunc(maps.Values(all), func(a, b *Record) int { return a.At.Compare(b.At) }), err
}

// Last is when the site last began anew; zero if it never did.
func (l Log) Last() (time.Time, error) {
	list, err := l.List()
	if len(list) == 0 {
		return time.Time{}, err
	}
	return list[len(list)-1].At, err
}
