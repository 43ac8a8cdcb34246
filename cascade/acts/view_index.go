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
	// indexSlack is how many acts (recorded actions on cases) the index may gain before a rebuild, in addition to
	// doubling in size.
	indexSlack     = 1024
	indexBatchSize = 256 // positions that a session fetches at a time
	// keyDown is the index key for acts whose topic begins with Down, the prefix "down.". Such acts are sent to every
	// site below their case's home site, the site that owns the case.
	keyDown = "down"
)

// index lists, for a parent site, the positions in its log of the acts that may concern each child site. Without the
// index, the parent would read the whole log for each child, and again at each reconnect.
//
// Deleted acts leave the index only when it is rebuilt. The index holds at most twice as many acts as the log had at
// the last rebuild, plus indexSlack.
type index struct {
	mu               sync.Mutex
	positions        *positionsByKey
	end              *wire.LogPlace // position up to which the log is indexed
	addsUntilRebuild int            // acts that may be added before the next rebuild
}

// positionsByKey maps each index key (see keyHome, keyVia and keyDown) to log positions in ascending order. The index
// holds the map by pointer, so that Log, which contains the index, stays a comparable type.
type positionsByKey map[string][]uint64

// keyHome returns the key for acts on cases of the sites whose codes begin with prefix.
func keyHome(prefix string) string { return "home " + prefix }

// keyVia returns the key for acts that were received from site.
func keyVia(site string) string { return "via " + site }

// update indexes the acts that were added to the log since the last call.
func (in *index) update(b *bbolt.Bucket) error {
	// A position is a sequence number (Seq) with the digest of the log up to that number (Head).
	end := getPosition(b, keyEnd)
	if in.end != nil && end.GetSeq() == in.end.GetSeq() && bytes.Equal(end.GetHead(), in.end.GetHead()) {
		return nil
	}
	lastIndexed, err := decodeAct(b.Get(logKey(in.end.GetSeq())))
	if err != nil {
		return err
	}
	// Rebuild if there is no index yet, if it has grown too much, or if the last indexed act no longer matches the log,
	// as after a restore.
	rebuild := in.end == nil || in.addsUntilRebuild <= 0 || !bytes.Equal(lastIndexed.GetHead(), in.end.GetHead())
	after := in.end.GetSeq()
	// If the update fails part-way, the nil forces a rebuild on the next call.
	in.end = nil
	if rebuild {
		in.positions = &positionsByKey{}
		in.addsUntilRebuild = 0
		after = 0
	}
	indexedActs := 0
	c := b.Cursor()
	for k, v := c.Seek(logKey(after + 1)); bytes.HasPrefix(k, []byte(prefixLog)); k, v = c.Next() {
		a, err := decodeAct(v)
		if err != nil {
			return err
		}
		in.add(decodeUint64(k[len(prefixLog):]), a)
		indexedActs++
	}
	in.end = end
	if rebuild {
		in.addsUntilRebuild = indexedActs + indexSlack
	}
	return nil
}

func (in *index) add(seq uint64, a *wire.StoredAct) {
	keys := []string{keyVia(a.GetVia())}
	// Index the act under its home site and each ancestor. A site's Prefix is its code without the trailing pairs of
	// zeros, and every level of the tree adds two digits to it.
	for prefix := identity.Site(a.GetAct().GetHome()).Prefix(); len(prefix) >= 2; prefix = prefix[:len(prefix)-2] {
		keys = append(keys, keyHome(prefix))
	}
	if strings.HasPrefix(a.GetAct().GetTopic(), Down) {
		keys = append(keys, keyDown)
	}
	for _, key := range keys {
		(*in.positions)[key] = append((*in.positions)[key], seq)
	}
	in.addsUntilRebuild--
}

// next returns, in ascending order, up to indexBatchSize log positions that are greater than after and are listed under
// any of the keys.
func (in *index) next(l *Log, keys []string, after uint64) (list []uint64, _ error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	// update under the lock, so that an older snapshot is never indexed after a newer one
	if err := l.Ledger.View(in.update); err != nil {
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

// indexKeys returns the index keys that cover all acts that concern the child or came from it.
func (s *session) indexKeys() []string {
	keys := []string{keyDown, keyVia(s.peer.String()), keyHome(s.peer.Prefix())}
	// CarriedOutsideCode returns the sites whose data passes through the child although their codes are not below the
	// child's.
	for _, site := range s.topology.CarriedOutsideCode(s.peer) {
		keys = append(keys, keyHome(site.Prefix()))
	}
	return keys
}

// walkForPeer calls visit with each act after the given log position until visit returns false, as Log.walk does. If
// the peer is the parent (s.peerIsParent), it walks the whole log. If the peer is a child, it uses the index to skip
// acts that cannot concern that child.
func (s *session) walkForPeer(keys []string, after uint64, visit func(seq uint64, a *wire.StoredAct) bool) error {
	if s.peerIsParent {
		return s.walk(after, visit)
	}
	for more := true; more; {
		positions, err := s.index.next(s.Log, keys, after)
		if err != nil || len(positions) == 0 {
			return err
		}
		more = len(positions) == indexBatchSize
		after = positions[len(positions)-1]
		if err := s.Ledger.View(func(b *bbolt.Bucket) error {
			for _, seq := range positions {
				v := b.Get(logKey(seq))
				if v == nil { // the act has left the log since it was indexed
					continue
				}
				a, err := decodeAct(v)
				if err != nil {
					return err
				}
				if !visit(seq, a) {
					more = false
					return nil
				}
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}
