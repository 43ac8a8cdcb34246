package user

import (
	"bytes"
	"context"
	"encoding/base32"
	"encoding/binary"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Offer is a new secret for one-time codes, a second login factor. It is bound to the account (stored with it) only
// after a valid code proves that the user's authenticator has the secret.
type Offer struct {
	Kind   string
	URL    string // for the QR code that an authenticator scans
	Secret string // the same secret, for manual entry
}

// OfferFactor generates a secret. Nothing is stored until BindFactor is called. kind selects time-based codes that use
// SHA-1 (FactorTOTP) or the Chinese hash function SM3 (FactorSM3).
func (svc *Service) OfferFactor(s *Session, kind string) (Offer, error) {
	if kind != FactorTOTP && kind != FactorSM3 {
		return Offer{}, invalidf("there is no factor %q: want %s or %s", kind, FactorTOTP, FactorSM3)
	}
	secret := newSecret()
	return Offer{
		Kind:   kind,
		URL:    otpURL(kind, svc.cfg.Issuer, s.Account.Name, secret),
		Secret: base32.StdEncoding.EncodeToString(secret),
	}, nil
}

// BindFactor stores an offered factor if firstCode is valid. It returns new recovery codes if the account has none.
func (svc *Service) BindFactor(ctx context.Context, s *Session, o Offer, name, firstCode string) ([]string, error) {
	secret, err := base32.StdEncoding.DecodeString(strings.ToUpper(o.Secret))
	if err != nil || len(secret) != secretBytes {
		return nil, invalidf("the secret is not one that was offered")
	}
	// matchingStep returns the TOTP time step for which the code is valid, or 0 if there is none.
	step := matchingStep(o.Kind, secret, strings.ReplaceAll(firstCode, " ", ""), time.Now())
	if step == 0 {
		// Failures is the number of failures that lock an account. A wrong code here uses up none of these attempts.
		return nil, &DeniedError{Step: StepCode, AttemptsLeft: svc.Rules().Failures}
	}
	return svc.bindFactor(ctx, s, o.Kind, name, secret, step)
}

// LoginWithCode performs the second step of a login with a one-time code or a recovery code. ticket is the secret that
// the first step returned, and given is the code that the user entered.
func (svc *Service) LoginWithCode(ctx context.Context, ticket, given string, from netip.Addr) (LoginResult, error) {
	return svc.finishLogin(ctx, ticket, from, svc.codeCheck(given))
}

// normalizeCode lowercases a code and removes spaces and dashes.
func normalizeCode(code string) string {
	return strings.ToLower(strings.NewReplacer(" ", "", "-", "").Replace(code))
}

// codeCheck returns a check that accepts a one-time code from a later time step than the last one used, or an unused
// recovery code. The check records the code as used and returns the kind of factor, or returns "" for a wrong code.
func (svc *Service) codeCheck(given string) factorCheck {
	given = normalizeCode(given)
	return func(ctx context.Context, a *storedAccount, now time.Time) (string, error) {
		list, err := svc.factors(a, FactorTOTP, FactorSM3)
		if err != nil {
			return "", err
		}
		for _, f := range list {
			if step := matchingStep(f.Kind, f.Secret, given, now); step > f.LastStep {
				// consumeProof commits the command, which marks the code as used in the account with this Number. It
				// returns f.Kind, or "" if the code had been used before.
				return svc.consumeProof(ctx, f.Kind, credentialCommand{
					Number:       a.Number,
					UsedFactorID: f.ID,
					Step:         step,
				})
			}
		}
		hash := svc.recoveryHash(a.Number, given)
		if slices.ContainsFunc(a.RecoveryCodes, func(x []byte) bool { return bytes.Equal(x, hash) }) {
			return svc.consumeProof(ctx, recoveryFactor, credentialCommand{Number: a.Number, UsedRecoveryCode: hash})
		}
		return "", nil
	}
}

// recoveryHash returns the keyed hash under which a user's recovery code is stored.
func (svc *Service) recoveryHash(user uint32, code string) []byte {
	return svc.cfg.Sealer.BlindIndex("recovery code", append(binary.BigEndian.AppendUint32(nil, user), code...))
}
