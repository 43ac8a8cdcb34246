package issue

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
)

// labelsMax limits a site's labels. A label is a name for a set of sites, by which a document's targets can be chosen.
// Labels and holds (see Hold) are local to a site, and are never sent to other sites.
const labelsMax = 256

// Hold pins a site to one version of a document, such as a rule set that a site above has issued. It lasts until it is
// released, or until a mandatory or withdrawn version arrives. Why is the reason for the hold.
type Hold struct {
	Version uint64 // 0: no version is applied
	Why     string
}

type holdCommand struct {
	Key     Key    `json:"key"`
	Version uint64 `json:"version"`
	Why     []byte `json:"why"` // encrypted; nil releases the hold
}

type labelCommand struct {
	Label string   `json:"label"`
	Sites []string `json:"sites"`
}

// SetHold holds a document at this site, or releases it if h is nil. If the table rejects the change, the error is a
// *ledger.Refusal.
func (s Store) SetHold(ctx context.Context, key Key, h *Hold) error {
	c := holdCommand{Key: key}
	if h != nil {
		c.Version, c.Why = h.Version, s.Sealer.Seal(nil, []byte(wire.Clip(h.Why)), holdKey(key))
	}
	return s.propose(ctx, KindHold, c)
}

// SetLabel assigns a label to exactly the given sites. An empty list deletes the label.
func (s Store) SetLabel(ctx context.Context, label string, sites []string) error {
	return s.propose(ctx, KindLabel, labelCommand{label, sites})
}

func (s Store) propose(ctx context.Context, kind uint16, command any) error {
	_, err := s.Ledger.ProposeJSON(ctx, kind, command)
	return commitError(err)
}

// holdKey returns the bucket key of a document's hold: the document's key prefix with prefixHold as its first byte.
func holdKey(k Key) []byte { return append([]byte{prefixHold}, documentPrefix(k)[1:]...) }

// holdOf reads a document's hold, which is stored as an 8-byte version followed by the encrypted reason.
func holdOf(b *bbolt.Bucket, key Key) (version uint64, encryptedReason []byte, held bool) {
	v := b.Get(holdKey(key))
	if len(v) < 8 {
		return 0, nil, false
	}
	return binary.BigEndian.Uint64(v), v[8:], true
}

func applyHold(b *bbolt.Bucket, body []byte) error {
	var c holdCommand
	if err := json.Unmarshal(body, &c); err != nil {
		return fmt.Errorf("hold command: %w", err)
	}
	newest, err := newestOf(b, c.Key)
	if err != nil {
		return err
	}
	terms := TermsOf(newest.GetHeader())
	isRelease := c.Why == nil
	switch {
	case isRelease && b.Get(holdKey(c.Key)) == nil:
		return fmt.Errorf("%s is not held here", c.Key)
	case isRelease:
		return b.Delete(holdKey(c.Key))
	case terms.Mandatory:
		return fmt.Errorf("%s is mandatory: only its issuer can take it back", c.Key)
	case terms.Withdrawn:
		return fmt.Errorf("%s is withdrawn", c.Key)
	case newest == nil, // the document is unknown
		c.Version != 0 && b.Get(documentKey(c.Key, c.Version)) == nil: // the version to hold is not stored
		return fmt.Errorf("version %d of %s is not kept here", c.Version, c.Key)
	}
	return b.Put(holdKey(c.Key), append(binary.BigEndian.AppendUint64(nil, c.Version), c.Why...))
}

func labelsOf(b *bbolt.Bucket) map[string][]string {
	labels := map[string][]string{}
	cur := b.Cursor()
	for k, v := cur.Seek([]byte{prefixLabel}); len(k) > 0 && k[0] == prefixLabel; k, v = cur.Next() {
		labels[string(k[1:])] = strings.Fields(string(v))
	}
	return labels
}

func applyLabel(b *bbolt.Bucket, body []byte) error {
	var c labelCommand
	if err := json.Unmarshal(body, &c); err != nil {
		return fmt.Errorf("label command: %w", err)
	}
	key := append([]byte{prefixLabel}, c.Label...)
	switch {
	case c.Label == "" || len(c.Label) > wire.NameBytesMax || len(c.Sites) > wire.DocumentTargetsMax:
		return fmt.Errorf("a label has a name of 1 to %d bytes and at most %d sites", wire.NameBytesMax,
			wire.DocumentTargetsMax)
	case len(c.Sites) == 0:
		return b.Delete(key)
	case b.Get(key) == nil && len(labelsOf(b)) >= labelsMax:
		return fmt.Errorf("there are %d labels already: remove one", labelsMax)
	}
	return b.Put(key, []byte(strings.Join(c.Sites, " ")))
}
