package user

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/bbolt"
)

// applySession applies a session command and returns the number of the affected account. There are three cases:
//
// If c.Begin is set, it stores that new session. Otherwise, if c.User is not 0, it ends all of that user's sessions.
// Otherwise it ends the one session with c.Digest. A session is stored under the digest of its secret token.
//
// An account's epoch is a counter, and its sessions are valid only while they carry the current value. Incrementing the
// epoch therefore ends them all.
//
// at is the time of the command, and is recorded as the time of the login. When a session is stored, all sessions that
// expire at or before expiryCutoff are deleted.
func applySession(b *bbolt.Bucket, at, expiryCutoff time.Time, c *sessionCommand) (uint32, error) {
	if c.Begin == nil {
		if c.User != 0 {
			a, err := readAccount(b, c.User)
			if err != nil {
				return 0, err
			}
			a.SessionEpoch++
			return a.Number, writeAccount(b, a)
		}
		s, _ := getRecord[sessionRecord](b, prefixSession, c.Digest)
		return s.User, b.Delete(digestKey(prefixSession, c.Digest))
	}
	a, err := readAccount(b, c.Begin.User)
	if err != nil {
		return 0, err
	}
	// The epoch has advanced since the user authenticated, for example because the password changed.
	if c.Begin.SessionEpoch != a.SessionEpoch {
		return 0, refuse(codeStale, "the account was changed meanwhile")
	}
	fieldsOf := func(s *sessionRecord) (owner, epoch uint32, began, until int64) {
		return s.User, s.SessionEpoch, s.Began, s.Until
	}
	const keep = sessionsMax - 1 // leaves space for the new session
	if err := pruneRecords(b, prefixSession, expiryCutoff, keep, fieldsOf, a); err != nil {
		return 0, err
	}
	a.LastLoginAt = at.UnixNano()
	a.LastLoginFrom = c.Begin.From
	return a.Number, errors.Join(writeAccount(b, a), putByDigest(b, prefixSession, c.Digest, c.Begin))
}

// applyToken stores a new API token if c.Create is set, and otherwise deletes the token with c.Digest. It returns the
// number of the token's account.
func applyToken(b *bbolt.Bucket, _, expiryCutoff time.Time, c *tokenCommand) (uint32, error) {
	if c.Create == nil {
		t, _ := getRecord[tokenRecord](b, prefixToken, c.Digest)
		return t.User, b.Delete(digestKey(prefixToken, c.Digest))
	}
	a, err := readAccount(b, c.Create.User)
	if err != nil {
		return 0, err
	}
	fieldsOf := func(t *tokenRecord) (owner, epoch uint32, began, until int64) {
		return t.User, t.SessionEpoch, t.CreatedAt, t.Until
	}
	const keep = tokensMax - 1 // leaves space for the new token
	if err := pruneRecords(b, prefixToken, expiryCutoff, keep, fieldsOf, a); err != nil {
		return 0, err
	}
	return a.Number, putByDigest(b, prefixToken, c.Digest, c.Create)
}

// pruneRecords deletes the sessions or tokens under prefix that expire at or before expiryCutoff. It also deletes
// account a's records from an earlier epoch; tokens carry the same epoch as sessions. It then deletes a's oldest
// records until at most keep remain. fieldsOf extracts the needed fields from a record.
func pruneRecords[T any](
	b *bbolt.Bucket,
	prefix byte,
	expiryCutoff time.Time,
	keep int,
	fieldsOf func(*T) (owner, epoch uint32, began, until int64),
	a *storedAccount,
) error {
	type ownRecord struct {
		key   []byte
		began int64
	}
	var own []ownRecord
	var toDelete [][]byte
	cur := b.Cursor()
	for k, v := cur.Seek([]byte{prefix}); bytes.HasPrefix(k, []byte{prefix}); k, v = cur.Next() {
		var r T
		if err := json.Unmarshal(v, &r); err != nil {
			return fmt.Errorf("reading %x: %w", k, err)
		}
		owner, epoch, began, until := fieldsOf(&r)
		expired := until <= expiryCutoff.UnixNano()
		revoked := owner == a.Number && epoch != a.SessionEpoch
		switch {
		case expired, revoked:
			toDelete = append(toDelete, bytes.Clone(k))
		case owner == a.Number:
			own = append(own, ownRecord{bytes.Clone(k), began})
		}
	}
	// Sort oldest first, with the key as a tie-breaker.
	slices.SortFunc(own, func(x, y ownRecord) int {
		if x.began != y.began {
			return cmp.Compare(x.began, y.began)
		}
		return bytes.Compare(x.key, y.key)
	})
	for i := 0; i < len(own)-keep; i++ {
		toDelete = append(toDelete, own[i].key)
	}
	for _, k := range toDelete {
		if err := b.Delete(k); err != nil {
			return fmt.Errorf("forgetting %x: %w", k, err)
		}
	}
	return nil
}

func accountKey(n uint32) []byte { return binary.BigEndian.AppendUint32([]byte{prefixAccount}, n) }

func nameKey(index []byte) []byte { return append([]byte{prefixName}, index...) }

func digestKey(prefix byte, digest []byte) []byte { return append([]byte{prefix}, digest...) }

func readAccount(b *bbolt.Bucket, n uint32) (*storedAccount, error) {
	v := b.Get(accountKey(n))
	if v == nil {
		return nil, refuse(codeUnknown, "there is no account %d", n)
	}
	a := &storedAccount{}
	if err := json.Unmarshal(v, a); err != nil {
		return nil, fmt.Errorf("reading account %d: %w", n, err)
	}
	return a, nil
}

func writeAccount(b *bbolt.Bucket, a *storedAccount) error {
	a.Revision++ // for optimistic locking
	v, err := json.Marshal(a)
	if err != nil {
		return fmt.Errorf("encoding account %d: %w", a.Number, err)
	}
	return b.Put(accountKey(a.Number), v)
}

func putByDigest(b *bbolt.Bucket, prefix byte, digest []byte, r any) error {
	if len(digest) != 32 {
		return errors.New("a digest of another length")
	}
	return putJSON(b, digestKey(prefix, digest), r)
}

func putJSON(b *bbolt.Bucket, key []byte, r any) error {
	v, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encoding a record: %w", err)
	}
	return b.Put(key, v)
}

// getRecord reads a session or token. ok is false if there is none.
func getRecord[T any](b *bbolt.Bucket, prefix byte, digest []byte) (r T, ok bool) {
	v := b.Get(digestKey(prefix, digest))
	return r, v != nil && json.Unmarshal(v, &r) == nil
}

// forEachRecord calls each for every record under prefix, with the rest of its key.
func forEachRecord[T any](b *bbolt.Bucket, prefix byte, each func(digest []byte, r *T)) {
	cur := b.Cursor()
	for k, v := cur.Seek([]byte{prefix}); bytes.HasPrefix(k, []byte{prefix}); k, v = cur.Next() {
		var r T
		if json.Unmarshal(v, &r) == nil {
			each(bytes.Clone(k[1:]), &r)
		}
	}
}

// readAccounts reads all accounts, sorted by number.
func readAccounts(b *bbolt.Bucket) []*storedAccount {
	var list []*storedAccount
	forEachRecord(b, prefixAccount, func(_ []byte, a *storedAccount) { list = append(list, a) })
	return list
}

// readAccountByName finds an account by the blind index of its name, a hash that allows lookup without storing the name
// in clear text.
func readAccountByName(b *bbolt.Bucket, index []byte) (*storedAccount, error) {
	v := b.Get(nameKey(index))
	if len(v) != 4 {
		return nil, refuse(codeUnknown, "there is no account of that name")
	}
	return readAccount(b, binary.BigEndian.Uint32(v))
}

// removeValue removes v from a list, and reports whether it was present.
func removeValue(list *[][]byte, v []byte) bool {
	i := slices.IndexFunc(*list, func(x []byte) bool { return bytes.Equal(x, v) })
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}
