package acts

import (
	"bytes"
	"errors"
	"slices"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Read returns the acts of each case. A case is something that people work on together, and an act is one action that a
// person has taken on it. The acts are sorted in an order that is the same at every site.
func (l *Log) Read(cases ...Case) ([][]Act, error) {
	out := make([][]Act, len(cases))
	return out, l.Ledger.View(func(b *bbolt.Bucket) error {
		for i, c := range cases {
			// The entries under a case's key are an index. Their values are the sequence numbers of its acts in the
			// log.
			for _, encodedSeq := range scanPrefix(b, caseKey(c)) {
				stored, err := decodeAct(b.Get(logKey(decodeUint64(encodedSeq))))
				if err == nil {
					err = l.unseal(stored)
				}
				if err != nil {
					return err
				}
				out[i] = append(out[i], l.toPublicAct(stored))
			}
			slices.SortFunc(out[i], Compare)
		}
		return nil
	})
}

// Holds reports whether the log has any act of the case.
func (l *Log) Holds(c Case) (found bool, err error) {
	err = l.Ledger.View(func(b *bbolt.Bucket) error {
		found = countPrefix(b, caseKey(c)) > 0
		return nil
	})
	return found, err
}

// filterMissing returns those acts in list that are not yet in the log. The acts must be decrypted. It modifies list.
func (l *Log) filterMissing(list []*wire.Act) ([]*wire.Act, error) {
	err := l.Ledger.View(func(b *bbolt.Bucket) error {
		// The log's index has a key for each act, which consists of its case, its origin site and its ID.
		list = slices.DeleteFunc(list, func(a *wire.Act) bool { return b.Get(append(originKey(a), idOf(a)...)) != nil })
		return nil
	})
	return list, err
}

// Changes calls each for every act after the given position in this site's log, and returns the position of the last
// one. A position is an act's sequence number in the log, and 0 is the start.
func (l *Log) Changes(after uint64, each func(c Case, origin identity.Site)) (uint64, error) {
	err := l.walk(after, func(seq uint64, s *wire.StoredAct) bool {
		after = seq
		each(caseOf(s.GetAct()), identity.Site(s.GetAct().GetOrigin()))
		return true
	})
	return after, err
}

// Follow is like [Log.Changes], but passes the acts themselves, decrypted, and only those of the wanted topics. It sets
// each act's Place to the act's position in the log, and via to the site that it was received from. A topic is a kind
// of case.
func (l *Log) Follow(after uint64, wanted func(topic string) bool, each func(Act)) (uint64, error) {
	var unsealErr error
	err := l.walk(after, func(seq uint64, s *wire.StoredAct) bool {
		if wanted(s.GetAct().GetTopic()) {
			unsealErr = l.unseal(s)
			if unsealErr != nil {
				return false
			}
			a := l.toPublicAct(s)
			a.Place = seq
			a.Via = identity.Site(s.GetVia())
			each(a)
		}
		after = seq
		return true
	})
	return after, errors.Join(err, unsealErr)
}

// Released returns the number of acts that [Log.Release] has removed from the log. Release is used with logs whose acts
// never expire, to remove acts that the caller has stored elsewhere.
//
// lastCount is the number that the caller has last seen. If the number has changed, Released calls inspect, so that the
// caller can find out which acts are gone. inspect receives a function that reports whether the log still has the act
// at a position.
func (l *Log) Released(lastCount uint64, inspect func(held func(place uint64) bool)) (uint64, error) {
	err := l.Ledger.View(func(b *bbolt.Bucket) error {
		if n := decodeUint64(b.Get([]byte(keyReleased))); n != lastCount {
			lastCount = n
			inspect(func(place uint64) bool { return b.Get(logKey(place)) != nil })
		}
		return nil
	})
	return lastCount, err
}

// Watch returns a channel that is closed when the log may have changed.
func (l *Log) Watch() <-chan struct{} { return l.Ledger.Watch() }

// End returns the position of the newest act.
func (l *Log) End() (uint64, error) {
	end, err := l.position(keyEnd)
	return end.GetSeq(), err
}

// Dropped returns the number of acts that this site has dropped or evicted for lack of space.
func (l *Log) Dropped() (n uint64) {
	_ = l.Ledger.View(func(b *bbolt.Bucket) error { // an unreadable ledger is reported elsewhere
		n = decodeUint64(b.Get([]byte(keyDroppedCount)))
		return nil
	})
	return n
}

// walk calls f with each act after the given position, still encrypted, until f returns false.
func (l *Log) walk(after uint64, f func(seq uint64, s *wire.StoredAct) bool) error {
	return l.Ledger.View(func(b *bbolt.Bucket) error {
		c := b.Cursor()
		for k, v := c.Seek(logKey(after + 1)); bytes.HasPrefix(k, []byte(prefixLog)); k, v = c.Next() {
			s, err := decodeAct(v)
			if err != nil || !f(decodeUint64(k[len(prefixLog):]), s) {
				return err
			}
		}
		return nil
	})
}

func (l *Log) position(key string) (p *wire.LogPlace, err error) {
	err = l.Ledger.View(func(b *bbolt.Bucket) error {
		p = getPosition(b, key)
		return nil
	})
	return p, err
}

// resumePosition returns the position after which to resume sending acts to a peer. committed is the point up to which
// the peer has committed this log.
//
// A wire.LogPlace consists of a position (Seq) and the digest of the log up to that position (Head). If this log has no
// position with the peer's digest, resumePosition returns 0, so that the peer receives the log from its start.
func (l *Log) resumePosition(peer identity.Site, committed *wire.LogPlace) (after uint64, err error) {
	err = l.Ledger.View(func(b *bbolt.Bucket) error {
		// Check the position that the peer last acknowledged first, because [Log.Release] may have removed the act at
		// that position.
		acked := getPosition(b, prefixAcked+peer.String())
		if acked != nil && bytes.Equal(acked.GetHead(), committed.GetHead()) {
			after = acked.GetSeq()
			return nil
		}
		stored, err := decodeAct(b.Get(logKey(committed.GetSeq())))
		if err == nil && bytes.Equal(stored.GetHead(), committed.GetHead()) {
			after = committed.GetSeq()
		}
		return err
	})
	return after, err
}
