package user

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/internal/timeutil"
)

// MaxAccounts is the number of accounts that a site can ever create.
const MaxAccounts = accountsMax

const (
	maxTokenNotice   = 30 * day
	endedTokenNotice = 7 * day // how long a token is still reported after its end
	shortTokenTTL    = 7 * day // a token of up to this lifetime is meant to end
	maxLockoutNotice = 14 * day
	noticeDivisor    = 4 // a notice takes at most the last quarter of a period
)

// isPasswordChangeDue reports whether a password has expired, or is in the last quarter of its validity.
func isPasswordChangeDue(a *storedAccount, r Rules, now time.Time) bool {
	validity := time.Duration(r.PasswordDays) * day
	return now.Sub(timeutil.FromNanos(a.Set)) >= validity-validity/noticeDivisor
}

// carryOverTokens stores the tokens of oldEpoch again after their owner has changed the password, which has advanced the account's epoch
// by one. They stay invalid if anything else has advanced it too. Separate commands are used so that nodes of earlier
// releases reach the same state.
func (svc *Service) carryOverTokens(ctx context.Context, account, oldEpoch uint32) error {
	// Reading them after the change leaves out those that were revoked before it. EndToken handles later revocations.
	tokens, err := svc.loadTokensOfEpoch(account, oldEpoch, time.Now())
	if err != nil {
		return err
	}
	const timeout = 30 * time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout) // a closed browser must not end the tokens
	defer cancel()
	var errs []error
	for _, t := range tokens {
		t.SessionEpoch++
		if _, err := svc.propose(ctx, KindToken, tokenCommand{Digest: t.digest[:], Create: &t.tokenRecord}); err != nil {
			errs = append(errs, fmt.Errorf("the password is changed, but the token %q has ended: %w", t.Name, err))
		}
	}
	return errors.Join(errs...)
}

// EndingToken is an API token, or a program's certificate, that ends soon or has just ended.
type EndingToken struct {
	Account uint32
	Name    string
	Until   time.Time
}

// ListEndingTokens returns the tokens that need a successor, the earliest first. A successor is a later token of the
// same account and name.
func (svc *Service) ListEndingTokens(now time.Time) (list []EndingToken, _ error) {
	tokens, err := svc.loadLongLivedTokens()
	for _, t := range tokens {
		until := timeutil.FromNanos(t.Until)
		lifetime, left := time.Duration(t.Until-t.CreatedAt), until.Sub(now)
		if left > min(maxTokenNotice, lifetime/noticeDivisor) || left < -endedTokenNotice {
			continue
		}
		isSuccessor := func(other tokenRecord) bool {
			return other.User == t.User && other.Name == t.Name && other.Until > t.Until
		}
		if !slices.ContainsFunc(tokens, isSuccessor) {
			list = append(list, EndingToken{Account: t.User, Name: t.Name, Until: until})
		}
	}
	slices.SortFunc(list, func(a, b EndingToken) int { return a.Until.Compare(b.Until) })
	return list, err
}

// FindAdministratorLockout returns when the last account that can manage accounts is locked as unused, or expires. It
// returns zero while that is far off, or if the site has no such account.
func (svc *Service) FindAdministratorLockout(now time.Time) (at time.Time, _ error) {
	accounts, _, err := svc.loadAllAccounts(now)
	rules, constraints := svc.Rules(), defaultConstraints()
	for _, a := range accounts {
		if !constraints.isManager(a) {
			continue
		}
		usableUntil := dormantFrom(a, rules)
		if a.ExpiresAt != 0 {
			usableUntil = timeutil.Earlier(usableUntil, timeutil.FromNanos(a.ExpiresAt))
		}
		at = timeutil.Later(at, usableUntil)
	}
	if at.Sub(now) > min(maxLockoutNotice, time.Duration(rules.DormantDays)*day/noticeDivisor) {
		return time.Time{}, err
	}
	return at, err
}
