package user

import (
	"encoding/json"
	"errors"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
)

// view reads the table; a refusal that means "there is none" becomes ErrUnknown.
func (b *Service) view(f func(t *bbolt.Bucket) error) error {
	err := b.cfg.Ledger.View(f)
	var r *ledger.Refusal
	if errors.As(err, &r) && r.Code == codeUnknown {
		return ErrUnknown
	}
	return err
}

// numbered returns an account by its number.
func (b *Service) numbered(n uint32) (a *stored, err error) {
	err = b.view(func(t *bbolt.Bucket) (err error) {
		a, err = read(t, n)
		return err
	})
	return a, err
}

// called returns an account by its name.
func (b *Service) called(name string) (a *stored, err error) {
	err = b.view(func(t *bbolt.Bucket) (err error) {
		a, err = byName(t, b.index(name))
		return err
	})
	return a, err
}

// everybody returns all accounts, and how many sessions each has.
func (b *Service) everybody(now time.Time) (list []*stored, sessions map[uint32]int, err error) {
	sessions = map[uint32]int{}
	err = b.view(func(t *bbolt.Bucket) error {
		list = accounts(t)
		epochs := map[uint32]uint32{}
		for _, a := range list {
			epochs[a.Number] = a.Epoch
		}
		records(t, prefixSession, func(_ []byte, s *sessionRecord) {
			if s.Until > now.UnixNano() && s.Epoch == epochs[s.User] {
				sessions[s.User]++
			}
		})
		return nil
	})
	return list, sessions, err
}

// NumbersUsed is how many of the site's account numbers are taken or were skipped. It is 0 while the ledger cannot be read.
func (b *Service) NumbersUsed() (n uint64) {
	_ = b.view(func(t *bbolt.Bucket) error { // whoever reads the accounts gets the error
		n = uint64(number(t.Get(keyLast)))
		return nil
	})
	return n
}

// holder returns a session or token by its digest, and whose it is. known is one that lies nowhere but in memory.
func holder[T any](b *Service, prefix byte, digest [32]byte, known *T, user func(*T) uint32) (r T, a *stored, err error) {
	err = b.view(func(t *bbolt.Bucket) (err error) {
		ok := known != nil
		if ok {
			r = *known
		} else {
			r, ok = record[T](t, prefix, digest[:])
		}
		if !ok {
			return ErrNoSession
		}
		a, err = read(t, user(&r))
		return err
	})
	return r, a, err
}

// standing is a session with its digest.
type standing struct {
	digest [32]byte
	sessionRecord
}

// sessionsOf returns the sessions of an account that are good now.
func (b *Service) sessionsOf(user uint32, now time.Time) (a *stored, list []standing, err error) {
	err = b.view(func(t *bbolt.Bucket) (err error) {
		if a, err = read(t, user); err != nil {
			return err
		}
		records(t, prefixSession, func(digest []byte, s *sessionRecord) {
			if s.User == user && s.Epoch == a.Epoch && s.Until > now.UnixNano() {
				list = append(list, standing{[32]byte(digest), *s})
			}
		})
		return nil
	})
	return a, list, err
}

// lent is a token with its digest.
type lent struct {
	digest [32]byte
	tokenRecord
}

// tokensOf returns the tokens of an account that are good now.
func (b *Service) tokensOf(user uint32, now time.Time) (list []lent, err error) {
	err = b.view(func(t *bbolt.Bucket) error {
		a, err := read(t, user)
		if err != nil {
			return err
		}
		records(t, prefixToken, func(digest []byte, r *tokenRecord) {
			if r.User == user && r.Epoch == a.Epoch && r.Until > now.UnixNano() {
				list = append(list, lent{[32]byte(digest), *r})
			}
		})
		return nil
	})
	return list, err
}

// setting reads one of the site's settings into v, which stays as it is when there is none.
func (b *Service) setting(key byte, v any) error {
	return b.view(func(t *bbolt.Bucket) error {
		if raw := t.Get([]byte{key}); raw != nil {
			return json.Unmarshal(raw, v)
		}
		return nil
	})
}

// listed returns everything under a prefix.
func listed[T any](b *Service, prefix byte) ([]T, error) {
	list := []T{}
	err := b.view(func(t *bbolt.Bucket) error {
		records(t, prefix, func(_ []byte, r *T) { list = append(list, *r) })
		return nil
	})
	return list, err
}
