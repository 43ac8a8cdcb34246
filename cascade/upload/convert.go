package upload

import (
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// These functions convert between journal types and wire messages. The messages' Check methods have already validated
// all lengths.
//
// A branch is an unbroken range of a record stream. It is a journal.Link in memory and a wire.Strand on the wire.
// journal.Ends lists the branches of one stream.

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
