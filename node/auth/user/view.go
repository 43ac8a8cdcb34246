package user

import (
	"encoding/json"
	"errors"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
)

// view calls f with the table of users in the ledger, the site's replicated database. It converts the ledger's refusal
// for an unknown account to ErrUnknown.
func (svc *Service) view(f func(bucket *bbolt.Bucket) error) error {
	err := svc.cfg.Ledger.View(f)
	var r *ledger.Refusal
	if errors.As(err, &r) && r.Code == codeUnknown {
		return ErrUnknown
	}
	return err
}

// loadAccount returns the account with the given number.
func (svc *Service) loadAccount(accountNumber uint32) (a *storedAccount, err error) {
	err = svc.view(func(bucket *bbolt.Bucket) (err error) {
		a, err = readAccount(bucket, accountNumber)
		return err
	})
	return a, err
}

// loadAccountByName returns the account with the given login name.
func (svc *Service) loadAccountByName(name string) (a *storedAccount, err error) {
	err = svc.view(func(bucket *bbolt.Bucket) (err error) {
		a, err = readAccountByName(bucket, svc.nameIndex(name))
		return err
	})
	return a, err
}

// loadAllAccounts returns all accounts, and the number of valid sessions of each, by account number.
//
// A session is valid if it has not expired and its SessionEpoch equals its account's SessionEpoch. Incrementing
// SessionEpoch invalidates all earlier sessions and tokens of the account.
func (svc *Service) loadAllAccounts(now time.Time) (list []*storedAccount, sessions map[uint32]int, err error) {
	sessions = map[uint32]int{}
	err = svc.view(func(bucket *bbolt.Bucket) error {
		list = readAccounts(bucket)
		epochs := map[uint32]uint32{}
		for _, a := range list {
			epochs[a.Number] = a.SessionEpoch
		}
		forEachRecord(bucket, prefixSession, func(_ []byte, s *sessionRecord) {
			if s.Until > now.UnixNano() && s.SessionEpoch == epochs[s.User] {
				sessions[s.User]++
			}
		})
		return nil
	})
	return list, sessions, err
}

// NumbersUsed returns how many of the site's account numbers are used up. This includes the numbers that were skipped
// after a restore from backup. It returns 0 while the ledger cannot be read.
func (svc *Service) NumbersUsed() (n uint64) {
	_ = svc.view(func(bucket *bbolt.Bucket) error { // callers see the same error when they read the accounts
		n = uint64(decodeNumber(bucket.Get(keyLastNumber)))
		return nil
	})
	return n
}

// loadCredential returns the session or token with the given digest, and its account. prefix is the key prefix of
// sessions or of tokens. If uncommitted is not nil, it is used instead of the stored record. Such a record exists only
// in memory, because the ledger had no quorum to store it. accountNumberOf returns the account number of a record.
func loadCredential[T any](
	svc *Service, prefix byte, digest [32]byte, uncommitted *T, accountNumberOf func(*T) uint32,
) (r T, a *storedAccount, err error) {
	err = svc.view(func(bucket *bbolt.Bucket) (err error) {
		found := uncommitted != nil
		if found {
			r = *uncommitted
		} else {
			r, found = getRecord[T](bucket, prefix, digest[:])
		}
		if !found {
			return ErrNoSession
		}
		a, err = readAccount(bucket, accountNumberOf(&r))
		return err
	})
	return r, a, err
}

// sessionEntry is a session with its digest.
type sessionEntry struct {
	digest [32]byte
	sessionRecord
}

// sessionsOf returns an account, and those of its valid sessions that are stored in the ledger.
func (svc *Service) sessionsOf(accountNumber uint32, now time.Time) (a *storedAccount, list []sessionEntry, err error) {
	err = svc.view(func(bucket *bbolt.Bucket) (err error) {
		a, err = readAccount(bucket, accountNumber)
		if err != nil {
			return err
		}
		forEachRecord(bucket, prefixSession, func(digest []byte, s *sessionRecord) {
			if s.User == accountNumber && s.SessionEpoch == a.SessionEpoch && s.Until > now.UnixNano() {
				list = append(list, sessionEntry{[32]byte(digest), *s})
			}
		})
		return nil
	})
	return a, list, err
}

// tokenEntry is a token with its digest.
type tokenEntry struct {
	digest [32]byte
	tokenRecord
}

// tokensOf returns the valid tokens of an account.
func (svc *Service) tokensOf(accountNumber uint32, now time.Time) (list []tokenEntry, err error) {
	err = svc.view(func(bucket *bbolt.Bucket) error {
		a, err := readAccount(bucket, accountNumber)
		if err != nil {
			return err
		}
		forEachRecord(bucket, prefixToken, func(digest []byte, r *tokenRecord) {
			if r.User == accountNumber && r.SessionEpoch == a.SessionEpoch && r.Until > now.UnixNano() {
				list = append(list, tokenEntry{[32]byte(digest), *r})
			}
		})
		return nil
	})
	return list, err
}

// loadTokensOfEpoch returns an account's unexpired tokens of one epoch.
func (svc *Service) loadTokensOfEpoch(account, epoch uint32, now time.Time) (list []tokenEntry, err error) {
	err = svc.view(func(bucket *bbolt.Bucket) error {
		forEachRecord(bucket, prefixToken, func(digest []byte, r *tokenRecord) {
			if r.User == account && r.SessionEpoch == epoch && r.Until > now.UnixNano() {
				list = append(list, tokenEntry{[32]byte(digest), *r})
			}
		})
		return nil
	})
	return list, err
}

// loadLongLivedTokens returns the long-lived tokens of all accounts, except those that were revoked. Until is brought
// forward to the expiry of the account, or to the change of password that has ended the token.
func (svc *Service) loadLongLivedTokens() (list []tokenRecord, err error) {
	err = svc.view(func(bucket *bbolt.Bucket) error {
		forEachRecord(bucket, prefixToken, func(_ []byte, r *tokenRecord) {
			a, err := readAccount(bucket, r.User)
			switch {
			case err != nil, time.Duration(r.Until-r.CreatedAt) <= shortTokenTTL:
				return
			case r.SessionEpoch+1 == a.SessionEpoch && a.Set > r.CreatedAt:
				r.Until = min(r.Until, a.Set)
			case r.SessionEpoch != a.SessionEpoch:
				return
			}
			if a.ExpiresAt != 0 {
				r.Until = min(r.Until, a.ExpiresAt)
			}
			list = append(list, *r)
		})
		return nil
	})
	return list, err
}

// loadSetting reads one of the site's settings into v. If the setting is not stored, v is unchanged.
func (svc *Service) loadSetting(key byte, v any) error {
	return svc.view(func(bucket *bbolt.Bucket) error {
		if raw := bucket.Get([]byte{key}); raw != nil {
			return json.Unmarshal(raw, v)
		}
		return nil
	})
}

// listRecords returns all records under a prefix.
func listRecords[T any](svc *Service, prefix byte) ([]T, error) {
	list := []T{}
	err := svc.view(func(bucket *bbolt.Bucket) error {
		forEachRecord(bucket, prefix, func(_ []byte, r *T) { list = append(list, *r) })
		return nil
	})
	return list, err
}
