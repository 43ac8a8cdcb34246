package journal

import (
	"sync"

	"fengsui/gmcrypto/sm3batch"
)

// scratch holds reusable buffers for forming or checking one batch. Values returned to the package's callers must not
// point into it.
type scratch struct {
	plain, packed []byte
	records       []Record
	parts         []Part

	hashes       sm3batch.Batch
	sums, leaves []Hash
	leaf         []byte
}

var scratchPool = sync.Pool{New: func() any { return new(scratch) }}

func getScratch() *scratch {
	s, _ := scratchPool.Get().(*scratch) // the pool holds nothing else
	return s
}

func (s *scratch) release() { scratchPool.Put(s) }

// appendLeaves appends the leaf hash of each record to dst. A leaf hash covers the record's header and the hash of each
// of its parts. A withheld part is one whose content a relaying site has replaced with its hash, so that hash is used
// as it is.
//
// All parts are hashed in one SM3 batch, and then all leaves in another.
func (s *scratch) appendLeaves(dst []Hash, records []Record) []Hash {
	for i := range records {
		for j := range records[i].Parts {
			if p := &records[i].Parts[j]; p.withheld == nil {
				s.hashes.Add(p.salt, p.Data)
			}
		}
	}
	s.sums = s.hashes.Sums(s.sums[:0])
	sums := s.sums
	for i := range records {
		s.leaf = records[i].appendLeafHeader(s.leaf[:0])
		for j := range records[i].Parts {
			if p := &records[i].Parts[j]; p.withheld != nil {
				s.leaf = append(s.leaf, p.withheld[:]...)
			} else {
				s.leaf = append(s.leaf, sums[0][:]...)
				sums = sums[1:]
			}
		}
		s.hashes.Add(s.leaf)
	}
	return s.hashes.Sums(dst)
}

// root returns the hash over the leaf hashes of the records. It represents the batch in its stream's hash chain.
func (s *scratch) root(records []Record) Hash {
	s.leaves = s.appendLeaves(s.leaves[:0], records)
	var root Hash
	root, s.leaf = hashLeaves(s.leaf, s.leaves)
	return root
}
