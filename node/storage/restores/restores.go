// Package restores keeps a record in the document store of each time that a site (a cluster of nodes) was restored,
// either from a backup or from the data of one of its nodes, or has noticed that a snapshot was rolled back.
//
// A restored site has lost everything that it did after the restored state was saved. It therefore asks its parent site
// to send back the data that the parent received from it in that time.
//
// A restore from a backup also skips a range of account numbers,
// which may have been given out already.
package restores

import (
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/storage/docstore"
)

// Record describes one restore.
type Record struct {
	docstore.Head
	At              time.Time `json:"at"`
	CompleteThrough time.Time `json:"through"` // the restored state is complete up to this time
	// public keys with which the site signed data after CompleteThrough
	Keys [][]byte `json:"keys"`
	// the node that Node replaces; cleared once the lost node's work has been reassigned to Node
	LostNode string `json:"from,omitempty"`
	Node     string `json:"node"`

	ParentAnsweredAt time.Time `json:"asked,omitzero"`     // zero until the parent has answered
	Returned         []string  `json:"returned,omitempty"` // the data that the parent returned
	NeedsReview      []string  `json:"by_hand,omitempty"`  // items that an operator must check

	// IsRollBack means that the site has noticed at At that an old copy of its data was started.
	IsRollBack bool `json:"roll_back,omitempty"`
	// LacksObservations is set until the parent has returned the site's observations.
	LacksObservations bool `json:"lacks_observations,omitempty"`
	// Policies lists what the site had signed in the lost period, according to the parent's audit trail.
	Policies []Policy `json:"policies,omitempty"`
}

// Policy names a version of one of the site's policies.
type Policy struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Version uint64 `json:"version"`
}

// Log holds the restore records of a site.
type Log struct{ *docstore.Collection[*Record] }

// Open returns the log. It does no I/O.
func Open(s *docstore.Store) Log {
	// Each restore begins a new epoch of the site's history, and a site may have fewer epochs than this.
	const maxRecords = 1000
	return Log{docstore.Open[*Record](s, "restores", maxRecords)}
}

// EncodeCommand returns the body of the document store command that adds r. It works while the site is not running.
func EncodeCommand(r Record, sealer *gmcrypto.Sealer) ([]byte, error) {
	s := &docstore.Store{Sealer: sealer}
	r.ID = docstore.NewID()
	r.LacksObservations = true
	// "site" and "restored" are the object and the action that the audit trail shows.
	return s.Encode("site", "restored", Open(s).Put(&r))
}

// List returns the records, the oldest first.
func (l Log) List() ([]*Record, error) {
	all, err := l.All()
	return slices.SortedFunc(maps.Values(all), func(a, b *Record) int { return a.At.Compare(b.At) }), err
}

// Last returns the time of the latest restore, or the zero time if there was none.
func (l Log) Last() (time.Time, error) {
	list, err := l.List()
	if len(list) == 0 {
		return time.Time{}, err
	}
	return list[len(list)-1].At, err
}
