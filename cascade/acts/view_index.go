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
	indexSlack = 1024 // acts that may be added before those that have left the log are dropped from the index
	indexStep  = 256  // places that a session takes from it at a time
	keyDown    = "down"
)

// index tells the session of a child which places in the log may concern it. Without it every child would have the parent read the acts of all the
// others, also at each reconnect. It holds at most twice the acts that the log held when it was built, and indexSlack.
type index struct {
	mu     sync.Mutex
	places *placesByKey
	end    *wire.LogPlace // up to which the log was read
	room   int            // acts that may be added before it is built anew
}

// placesByKey has rising places by keyHome, keyVia and keyDown. It is behind a pointer so that a Log stays comparable.
type placesByKey map[string][]uint64

func keyHome(prefix string) string { return "home " + prefix }

func keyVia(site string) string { return "via " + site }

// update reads what the log has taken since the last call.
func (x *index) update(b *bbolt.Bucket) error {
	end := placeAt(b, keyEnd)
	if x.end != nil && end.GetSeq() == x.end.GetSeq() && bytes.Equal(end.GetHead(), x.end.GetHead()) {
		return nil
	}
	last, err := decode(b.Get(logKey(x.end.GetSeq())))
	if err != nil {
		return err
	}
	anew := x.end == nil || x.room <= 0 || !bytes.Equal(last.GetHead(), x.end.GetHead()) // the log may have been restored
	after := x.end.GetSeq()
	if x.end = nil; anew {
		x.places, x.room, after = &placesByKey{}, 0, 0
	}
	c := b.Cursor()
	for k, v := c.Seek(logKey(after + 1)); bytes.HasPrefix(k, []byte(prefixLog)); k, v = c.Next() {
		a, err := decode(v)
		if err != nil {
			return err
		}
		x.add(numberOf(k[len(prefixLog):]), a)
	}
	if x.end = end; anew {
		x.room = indexSlack - x.room // as many again as it holds now
	}
	return nil
}

func (x *index) add(seq uint64, a *wire.StoredAct) {
	keys := []string{keyVia(a.GetVia())}
	for p := identity.Site(a.GetAct().GetHome()).Prefix(); len(p) >= 2; p = p[:len(p)-2] {
		keys = append(keys, keyHome(p))
	}
	if strings.HasPrefix(a.GetAct().GetTopic(), Down) {
		keys = append(keys, keyDown)
	}
	for _, key := range keys {
		(*x.places)[key] = append((*x.places)[key], seq)
	}
	x.room--
}

// next returns the first places behind after that are listed under any of the keys.
func (x *index) next(l *Log, keys []string, after uint64) (list []uint64, _ error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := l.Ledger.View(x.update); err != nil { // under the lock, so that no older state follows a newer one
		return nil, err
	}
	for _, key := range keys {
		places := (*x.places)[key]
		i, _ := slices.BinarySearch(places, after+1)
		list = append(list, places[i:min(i+indexStep, len(places))]...)
	}
	slices.Sort(list)
	list = slices.Compact(list)
	return list[:min(len(list), indexStep)], nil
}

// indexKeys lists the keys under which all acts lie that concern a child, or came from it.
func (s *session) indexKeys() []string {
	keys := []string{keyDown, keyVia(s.peer.String()), keyHome(s.peer.Prefix())}
	for _, ward := range s.chart.Wards(s.peer) {
		keys = append(keys, keyHome(ward.Prefix()))
	}
	return keys
}

// walkFor is walk that leaves out, for a child, acts which cannot concern it.
func (s *session) walkFor(keys []string, after uint64, f func(seq uint64, a *wire.StoredAct) bool) error {
	if s.upward {
		return s.walk(after, f)
	}
	for more := true; more; {
		places, err := s.index.next(s.Log, keys, after)
		if err != nil || len(places) == 0 {
			return err
		}
		more, after = len(places) == indexStep, places[len(places)-1]
		if err := s.Ledger.View(func(b *bbolt.Bucket) error {
			for _, seq := range places {
				v := b.Get(logKey(seq))
				if v == nil { // expired or released
					continue
				}
				if a, err := decode(v); err != nil || !f(seq, a) {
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
