package user

import (
	"context"
	"encoding/json"
	"net/netip"
	"time"

	"fengsui/node/auth/user/passkey"
)

// FactorPasskey is the kind of second login factor that is a key pair in a device, used through the browser (WebAuthn).
const FactorPasskey = "passkey"

// Challenge is a WebAuthn challenge that the browser passes to an authenticator. The response must be sent back with
// the ID, which can be used once.
type Challenge struct {
	ID      string
	Options json.RawMessage
}

// OfferPasskey returns a challenge for registering a new passkey for the console at origin.
func (svc *Service) OfferPasskey(s *Session, origin string) (Challenge, error) {
	return svc.challenge(s.Account.Number, origin, passkey.BeginRegistration)
}

// ChallengeTicket returns a passkey challenge for a user who has passed the first step of a login. The ticket is the
// proof of that step.
func (svc *Service) ChallengeTicket(ticket, origin string) (Challenge, error) {
	// Keep the ticket, because the second step still needs it.
	a, _, err := svc.accountForTicket(ticket, forFactor, keepChallenge)
	if err != nil {
		return Challenge{}, err
	}
	return svc.challenge(a.Number, origin, passkey.BeginLogin)
}

// ChallengeSession returns a passkey challenge for a user whose session is locked.
func (svc *Service) ChallengeSession(s *Session, origin string) (Challenge, error) {
	return svc.challenge(s.Account.Number, origin, passkey.BeginLogin)
}

// challenge starts a WebAuthn registration or login for an account with begin, and stores it as a pending challenge.
func (svc *Service) challenge(
	number uint32, origin string, begin func(passkey.Owner) (*passkey.Ceremony, error),
) (Challenge, error) {
	a, err := svc.loadAccount(number)
	if err != nil {
		return Challenge{}, err
	}
	account, err := svc.decryptAccount(a)
	if err != nil {
		return Challenge{}, err
	}
	keys, err := svc.factors(a, FactorPasskey)
	if err != nil {
		return Challenge{}, err
	}
	// The WebAuthn user handle is NameIndex, a keyed hash of the account's name.
	owner := passkey.Owner{
		Site:   svc.cfg.Issuer,
		Origin: origin,
		Handle: a.NameIndex,
		Name:   account.Name,
		Keys:   map[string][]byte{},
	}
	// For a passkey, Secret holds the registered credential with its public key.
	for _, f := range keys {
		owner.Keys[f.ID] = f.Secret
	}
	c, err := begin(owner)
	if err != nil {
		return Challenge{}, invalidf("%v", err)
	}
	id, err := svc.challenges.add(pendingChallenge{purpose: forPasskey, user: number, ceremony: c}, time.Now())
	return Challenge{ID: id, Options: c.Options}, err
}

// BindPasskey stores the key that a device has created in response to OfferPasskey. It returns new recovery codes if
// the account has none.
func (svc *Service) BindPasskey(
	ctx context.Context, s *Session, challengeID, name string, answer []byte,
) ([]string, error) {
	pending, ok := svc.challenges.redeem(challengeID, time.Now(), consumeChallenge)
	if !ok || pending.purpose != forPasskey || pending.user != s.Account.Number {
		return nil, invalidf("the challenge is over: begin again")
	}
	key, signCount, err := pending.ceremony.FinishRegistration(answer)
	if err != nil {
		return nil, invalidf("%v", err)
	}
	return svc.bindFactor(ctx, s, FactorPasskey, name, key, int64(signCount))
}

// AnswerPasskey performs the second step of a login with a device's response to ChallengeTicket.
func (svc *Service) AnswerPasskey(
	ctx context.Context, ticket, challengeID string, answer []byte, from netip.Addr,
) (LoginResult, error) {
	return svc.finishLogin(ctx, ticket, from, svc.passkeyCheck(challengeID, answer))
}

// UnlockWithPasskey unlocks a locked session with a device's response to ChallengeSession.
func (svc *Service) UnlockWithPasskey(
	ctx context.Context, token, challengeID string, answer []byte, from netip.Addr,
) error {
	return svc.unlockSession(ctx, token, from, svc.passkeyCheck(challengeID, answer))
}

// passkeyCheck returns a check that consumes the challenge and verifies the device's answer. The check returns
// FactorPasskey if the answer is accepted, and "" with no error if it is rejected.
func (svc *Service) passkeyCheck(challengeID string, answer []byte) factorCheck {
	return func(ctx context.Context, a *storedAccount, now time.Time) (string, error) {
		pending, ok := svc.challenges.redeem(challengeID, now, consumeChallenge)
		if !ok || pending.purpose != forPasskey || pending.user != a.Number {
			return "", nil
		}
		id, signCount, err := pending.ceremony.FinishLogin(answer)
		if err != nil {
			// id is then empty, so the loop below finds no key and rejects the answer.
			svc.log.Info("a passkey was rejected", "account", a.Number, "error", err)
		}
		// Find the key that signed the answer. For a passkey, LastStep is the last signature counter that was accepted.
		for _, f := range a.Factors {
			if f.ID != id {
				continue
			}
			switch {
			case signCount == 0 && f.LastStep == 0: // the device has no signature counter
				return FactorPasskey, nil
			case int64(signCount) > f.LastStep:
				// Only a higher counter is accepted, because any other indicates a cloned device. consumeProof stores
				// the new counter, so that this answer cannot be replayed.
				return svc.consumeProof(ctx, FactorPasskey, credentialCommand{
					Number:       a.Number,
					UsedFactorID: id,
					Step:         int64(signCount),
				})
			}
		}
		return "", nil
	}
}
