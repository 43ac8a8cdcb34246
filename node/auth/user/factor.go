package user

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// factorContext is the additional authenticated data with which the secrets of factors are encrypted.
const factorContext = "fengsui user factor v1"

// recoveryFactor is the factor kind reported for a login with a recovery code.
const recoveryFactor = "recovery code"

// recoveryCodeCount is the number of recovery codes issued at a time.
const recoveryCodeCount = 10

// recoveryCodeLength is the number of characters in a recovery code.
const recoveryCodeLength = 8

// factorCheck verifies a presented credential against an account. It returns the kind of factor that was verified, or
// "" if the credential is wrong.
type factorCheck func(ctx context.Context, a *storedAccount, now time.Time) (kind string, err error)

// factors returns an account's factors of the given kinds, with their secrets decrypted.
func (svc *Service) factors(a *storedAccount, kinds ...string) ([]storedFactor, error) {
	var list []storedFactor
	for _, f := range a.Factors {
		if !slices.Contains(kinds, f.Kind) {
			continue
		}
		var err error
		f.Secret, err = svc.cfg.Sealer.Open(nil, f.Secret, []byte(factorContext))
		if err != nil {
			return nil, fmt.Errorf("read a factor of account %d: %w", a.Number, err)
		}
		list = append(list, f)
	}
	return list, nil
}

// consumeProof records that a one-time proof was used, so that it cannot be replayed. A proof is a one-time code, a
// recovery code, a passkey's signature counter, or a login pass that a site above has signed for one of its users. Like
// a factorCheck, consumeProof returns kind, or "" if the proof had been used before.
func (svc *Service) consumeProof(ctx context.Context, kind string, c credentialCommand) (string, error) {
	// If the ledger does not answer, the command is queued and retried later. Its first field is a key that identifies
	// the proof, so that a second use is detected even before the command is committed.
	_, err := svc.proposeOrQueue(ctx, pendingCommand{
		fmt.Sprintf("proof %d %s %d %x", c.Number, c.UsedFactorID, c.Step, c.UsedRecoveryCode), KindCredentials, c,
	})
	if errors.Is(err, errAlreadyUsed) {
		return "", nil
	}
	return kind, err
}

// bindFactor stores a factor that the user has just proved to hold. lastStep is the time step or signature counter of
// that proof. It returns new recovery codes if the account has none.
func (svc *Service) bindFactor(
	ctx context.Context, s *Session, kind, name string, secret []byte, lastStep int64,
) (codes []string, err error) {
	// Number identifies the account. Adding an account's first factor ends all its sessions except Keep, the session
	// that adds the factor.
	c := credentialCommand{Number: s.Account.Number, Keep: s.digest[:], Add: &storedFactor{
		ID:       randomText(12),
		Kind:     kind,
		Name:     name,
		Secret:   svc.cfg.Sealer.Seal(nil, secret, []byte(factorContext)),
		LastStep: lastStep,
	}}
	// Account.Recovery is a count of the account's recovery codes.
	if s.Account.Recovery == 0 {
		codes, c.RecoveryCodes = svc.newRecoveryCodes(s.Account.Number)
	}
	if _, err = svc.propose(ctx, KindCredentials, c); err != nil {
		return nil, err
	}
	return codes, nil
}

// UnbindFactor removes a second factor. The last one cannot be removed, because the account would be left with a single
// factor.
func (svc *Service) UnbindFactor(ctx context.Context, s *Session, id string) error {
	if !slices.ContainsFunc(s.Account.Factors, func(f Factor) bool { return f.ID == id }) {
		return refuse(codeMissing, "there is no such factor")
	}
	_, err := svc.propose(ctx, KindCredentials, credentialCommand{Number: s.Account.Number, RemoveFactorID: id})
	return err
}

// RenewRecovery replaces the user's recovery codes. They cannot be retrieved later.
func (svc *Service) RenewRecovery(ctx context.Context, s *Session) ([]string, error) {
	codes, hashes := svc.newRecoveryCodes(s.Account.Number)
	if _, err := svc.propose(ctx, KindCredentials, credentialCommand{
		Number:        s.Account.Number,
		RecoveryCodes: hashes,
	}); err != nil {
		return nil, err
	}
	return codes, nil
}

func (svc *Service) newRecoveryCodes(user uint32) (codes []string, hashes [][]byte) {
	for range recoveryCodeCount {
		text := randomText(recoveryCodeLength)
		codes = append(codes, text[:4]+"-"+text[4:])
		hashes = append(hashes, svc.recoveryHash(user, text))
	}
	return codes, hashes
}

// randomText returns a random string of up to 26 characters, each with five bits of entropy.
func randomText(length int) string { return strings.ToLower(rand.Text()[:length]) }
