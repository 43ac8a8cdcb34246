package upload

import (
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// These functions convert between journal types and wire messages. The messages' Check methods have already validated
// all lengths.
//
// A branch is an unbroken range of a hash-chained record stream. It is a journal.Link in memory and a wire.Strand on
// the wire. First and Last are the sequence numbers at its ends, and Before and After are the chain's hashes before
// and after it. journal.Ends lists the branches of one stream.

func branchesToWire(e journal.Ends) []*wire.Strand {
	list := make([]*wire.Strand, 0, len(e))
	for _, s := range e {
		list = append(list, &wire.Strand{First: s.First, Before: s.Before[:], Last: s.Last, After: s.After[:]})
	}
	return list
}

func endsFromWire(list []*wire.Strand) journal.Ends {
	e := make(journal.Ends, 0, len(list))
	for _, s := range list {
		e = append(e, journal.Link{
			First:  s.GetFirst(),
			Before: journal.Hash(s.GetBefore()),
			Last:   s.GetLast(),
			After:  journal.Hash(s.GetAfter()),
		})
	}
	return e
}

// streamFromWire returns the stream of the given record class that m refers to. The origin is the site that produced
// the records, and the epoch is a period of that site's history; a restore begins a new one.
func streamFromWire(m interface {
	GetOrigin() string
	GetEpoch() uint32
}, class wire.Class,
) journal.Stream {
	return journal.Stream{Origin: identity.Site(m.GetOrigin()), Epoch: m.GetEpoch(), Class: class}
}

func hashFromWire(b []byte) (h journal.Hash) {
	copy(h[:], b)
	return h
}
