package acts

import (
	"bytes"
	"slices"
	"strings"
	"sync"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

const (
	indexSlack     = 1024 // acts that may be added before those that have left the log are dropped from the index
	indexBatchSize = 256  // places that a session takes from it at a time
	keyDown        = "down"
)

// index tells the session of a child which places in the log may concern it. Without it every child would have the parent read the acts of all the
// others, also at each reconnect. It holds at most twice the acts that the log held when it was built, and indexSlack.
type index struct {
	mu        sync.Mutex
	positions *positionsByKey
	end       *wire.LogPlace // up to which the log was read
	addsLeft  int            // acts that may be added before it is built anew
}

// positionsByKey has rising places by keyHome, keyVia and keyDown. It is behind a pointer so that a Log stays comparable.
type positionsByKey map[string][]uint64

func keyHome(prefix string) string { return "home " + prefix }

func keyVia(site string) string { return "via " + site }

// update reads what the log has taken since the last call.
func (in *index) update(b *bbolt.Bucket) error {
	end := getPosition(b, keyEnd)
	if in.end != nil && end.GetSeq() == in.end.GetSeq() && bytes.Equal(end.GetHead(), in.end.GetHead()) {
		return nil
	}
	last, err := decodeAct(b.Get(logKey(in.end.GetSeq())))
	if err != nil {
		return err
	}
	rebuild := in.end == nil || in.addsLeft <= 0 || !bytes.Equal(last.GetHead(), in.end.GetHead()) // the log may have been restored
	after := in.end.GetSeq()
	if in.end = nil; rebuild {
		in.positions, in.addsLeft, after = &positionsByKey{}, 0, 0
	}
	c := b.Cursor()
	for k, v := c.Seek(logKey(after + 1)); bytes.HasPrefix(k, []byte(prefixLog)); k, v = c.Next() {
		a, err := decodeAct(v)
		if err != nil {
			return err
		}
		in.add(decodeUint64(k[len(prefixLog):]), a)
	}
	if in.end = end; rebuild {
		in.addsLeft = indexSlack - in.addsLeft // as many again as it holds now
	}
	return nil
}

func (in *index) add(seq uint64, a *wire.StoredAct) {
	keys := []string{keyVia(a.GetVia())}
	for p := identity.Site(a.GetAct().GetHome()).Prefix(); len(p) >= 2; p = p[:len(p)-2] {
		keys = append(keys, keyHome(p))
	}
	if strings.HasPrefix(a.GetAct().GetTopic(), Down) {
		keys = append(keys, keyDown)
	}
	for _, key := range keys {
		(*in.positions)[key] = append((*in.positions)[key], seq)
	}
	in.addsLeft--
}

// next returns the first places behind after that are listed under any of the keys.
func (in *index) next(l *Log, keys []string, after uint64) (list []uint64, _ error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if err := l.Ledger.View(in.update); err != nil { // under the lock, so that no older state follows a newer one
		return nil, err
	}
	for _, key := range keys {
		positions := (*in.positions)[key]
		i, _ := slices.BinarySearch(positions, after+1)
		list = append(list, positions[i:min(i+indexBatchSize, len(positions))]...)
	}
	slices.Sort(list)
	list = slices.Compact(list)
	return list[:min(len(list), indexBatchSize)], nil
}

// indexKeys lists the keys under which all acts lie that concern a child, or came from it.
func (s *session) indexKeys() []string {
	keys := []string{keyDown, keyVia(s.peer.String()), keyHome(s.peer.Prefix())}
	for _, ward := range s.topology.Wards(s.peer) {
		keys = append(keys, keyHome(ward.Prefix()))
	}
	return keys
}

// walkForPeer is walk that leaves out, for a child, acts which cannot concern it.
func (s *session) walkForPeer(keys []string, after uint64, f func(seq uint64, a *wire.StoredAct) bool) error {
	if s.upward {
		return s.walk(after, f)
	}
	for more := true; more; {
		positions, err := s.index.next(s.Log, keys, after)
		if err != nil || len(positions) == 0 {
			return err
		}
		more, after = len(positions) == indexBatchSize, positions[len(positions)-1]
		if err := s.Ledger.View(func(b *bbolt.Bucket) error {
			for _, seq := range positions {
				v := b.Get(logKey(seq))
				if v == nil { // expired or released
					continue
				}
				if a, err := decodeAct(v); err != nil || !f(seq, a) {
					more = false
					return err
				}
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}
