package issue

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// The functions in this file read documents (versioned policies) and their states from a bbolt bucket, within one
// transaction. A state indicates whether a site or node has applied a document. The results are copies, which stay valid
// after the transaction ends. The exported functions treat a nil bucket as empty.
//
// Each key in the bucket begins with one byte for the type of record, such as prefixDocument or prefixState. For these
// two types, the document's issuer, kind and name follow. Replacing the first byte of a document's prefix therefore
// gives the prefix of its states.

func toSite(s string) identity.Site { return identity.Site(s) }

func parseDocument(v []byte) (*wire.StoredDocument, error) {
	d := &wire.StoredDocument{}
	if err := proto.Unmarshal(v, d); err != nil {
		return nil, fmt.Errorf("stored document: %w", err)
	}
	return d, nil
}

// Documents returns the newest version of every document, ordered by issuer, kind and name,
// without bodies.
func Documents(b *bbolt.Bucket) ([]*wire.StoredDocument, error) {
	if b == nil {
		return nil, nil
	}
	var list []*wire.StoredDocument
	for _, key := range documentKeys(b) {
		d, err := newestOf(b, key)
		if err != nil {
			return nil, err
		}
		list = append(list, d)
	}
	return list, nil
}

// countDocuments counts the distinct documents that have keys with the given prefix (prefixDocument or prefixState).
func countDocuments(b *bbolt.Bucket, prefix byte) int {
	n := 0
	cur := b.Cursor()
	for k, _ := cur.Seek([]byte{prefix}); len(k) > 0 && k[0] == prefix; n++ {
		// Find the end of the issuer, kind and name, each of which is terminated by a zero byte.
		const terminatedFields = 3
		end := 0
		for range terminatedFields {
			end += bytes.IndexByte(k[end:], 0) + 1
		}
		next := bytes.Clone(k[:end])
		next[end-1] = 1 // raising the last terminator gives a key past all keys of this document
		k, _ = cur.Seek(next)
	}
	return n
}

// versionsOf returns the stored versions of a document, oldest first.
func versionsOf(b *bbolt.Bucket, key Key) ([]*wire.StoredDocument, error) {
	var list []*wire.StoredDocument
	prefix := documentPrefix(key)
	cur := b.Cursor()
	for k, v := cur.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = cur.Next() {
		d, err := parseDocument(v)
		if err != nil {
			return nil, err
		}
		list = append(list, d)
	}
	return list, nil
}

// History returns the stored versions of a document, newest first.
func History(b *bbolt.Bucket, key Key) ([]*wire.StoredDocument, error) {
	if b == nil {
		return nil, nil
	}
	list, err := versionsOf(b, key)
	slices.Reverse(list)
	return list, err
}

// Newest returns the newest version of a document, nil when there is none.
func Newest(b *bbolt.Bucket, key Key) (*wire.StoredDocument, error) {
	if b == nil {
		return nil, nil
	}
	return newestOf(b, key)
}

func newestOf(b *bbolt.Bucket, key Key) (*wire.StoredDocument, error) {
	var last []byte
	prefix := documentPrefix(key)
	cur := b.Cursor()
	for k, v := cur.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = cur.Next() {
		last = v
	}
	if last == nil {
		return nil, nil
	}
	return parseDocument(last)
}

// Body returns the decrypted body of a stored document. A body is stored in numbered pieces, each encrypted on its own.
// A missing piece is an error, even if the bucket is nil.
func Body(b *bbolt.Bucket, s Sealer, d *wire.StoredDocument) ([]byte, error) {
	body := make([]byte, 0, min(d.GetHeader().GetBodySize(), wire.DocumentBodyBytesMax))
	for i := range d.GetPieces() {
		var sealed []byte
		if b != nil {
			sealed = b.Get(pieceKey(d.GetBodyId(), i))
		}
		if sealed == nil {
			return nil, fmt.Errorf("body of %s version %d: piece %d is missing", KeyOf(d.GetHeader()),
				d.GetHeader().GetVersion(), i)
		}
		var err error
		// Open appends the decrypted piece to body.
		body, err = s.Open(body, sealed, pieceAAD(d.GetBodyId(), i))
		if err != nil {
			return nil, fmt.Errorf("body of %s version %d: piece %d: %w", KeyOf(d.GetHeader()),
				d.GetHeader().GetVersion(), i, err)
		}
	}
	return body, nil
}

func getState(b *bbolt.Bucket, key []byte) (*wire.StoredState, error) {
	v := b.Get(key)
	if v == nil {
		return nil, nil
	}
	s := &wire.StoredState{}
	if err := proto.Unmarshal(v, s); err != nil {
		return nil, fmt.Errorf("stored state: %w", err)
	}
	return s, nil
}

// States returns the state of a document at every known site and node, ordered by site and node. A state with an empty
// node is that of the site as a whole.
func States(b *bbolt.Bucket, s Sealer, key Key) ([]*wire.DocumentState, error) {
	if b == nil {
		return nil, nil
	}
	prefix := documentPrefix(key)
	prefix[0] = prefixState
	var list []*wire.DocumentState
	cur := b.Cursor()
	for k, _ := cur.Seek(prefix); bytes.HasPrefix(k, prefix); k, _ = cur.Next() {
		stored, err := getState(b, k)
		if err != nil {
			return nil, err
		}
		state, err := openState(s, stored)
		if err != nil {
			return nil, err
		}
		list = append(list, state)
	}
	return list, nil
}

// Highest returns the highest version of a document that is stored here or was reported by a site below, or zero if
// there is none. A reported version can exceed the stored one after a restore from backup.
func Highest(b *bbolt.Bucket, key Key) (uint64, error) {
	newest, err := Newest(b, key)
	if err != nil || b == nil {
		return 0, err
	}
	highest := newest.GetHeader().GetVersion()
	prefix := documentPrefix(key)
	prefix[0] = prefixState
	cur := b.Cursor()
	for k, _ := cur.Seek(prefix); bytes.HasPrefix(k, prefix); k, _ = cur.Next() {
		s, err := getState(b, k)
		if err != nil {
			return 0, err
		}
		highest = max(highest, s.GetState().GetVersion())
	}
	return highest, nil
}

// changeLogOf returns the ID of this site's change log and the number of its last change. The log numbers the changes
// of states, so that they can be reported to the parent site in order. The ID is zero until the first change.
func changeLogOf(b *bbolt.Bucket) (log [16]byte, last uint64, err error) {
	v := b.Get(keyLog)
	if v == nil {
		return log, 0, nil
	}
	// The record holds the 16-byte ID and the 8-byte change number.
	if len(v) != 24 {
		return log, 0, fmt.Errorf("log of changes: %d bytes, want 24", len(v))
	}
	return [16]byte(v), binary.BigEndian.Uint64(v[16:]), nil
}

// committedPositionOf returns how much of a child site's change log has been committed here. The result, a
// wire.StateMark, holds the ID of that log and the position reached in it. It is empty if nothing has been committed.
func committedPositionOf(b *bbolt.Bucket, child identity.Site) (*wire.StateMark, error) {
	m := &wire.StateMark{}
	if err := proto.Unmarshal(b.Get(append([]byte{prefixChildPosition}, child...)), m); err != nil {
		return nil, fmt.Errorf("mark of %s: %w", child, err)
	}
	return m, nil
}

// changesAfter returns up to limit states whose change number is greater than after, oldest first, and the number of
// the last change examined.
func changesAfter(b *bbolt.Bucket, after uint64, limit int) (list []*wire.StoredState, through uint64, err error) {
	through = after
	if b == nil {
		return nil, through, nil
	}
	cur := b.Cursor()
	// A change key has 9 bytes: the prefix and the change number. Its value is the key of the changed state.
	isChangeKey := func(k []byte) bool { return len(k) == 9 && k[0] == prefixChange }
	for k, v := cur.Seek(changeKey(after + 1)); isChangeKey(k) && len(list) < limit; k, v = cur.Next() {
		s, err := getState(b, v)
		if err != nil {
			return nil, after, err
		}
		if s != nil {
			list = append(list, s)
		}
		through = binary.BigEndian.Uint64(k[1:])
	}
	return list, through, nil
}
