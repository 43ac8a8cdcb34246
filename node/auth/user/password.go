package user

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"net/netip"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
)

// WeakPasswordError reports why a new password was rejected.
type WeakPasswordError struct{ Reason string }

// Error implements error.
func (w *WeakPasswordError) Error() string { return "the new password is not taken: " + w.Reason }

// SetPassword changes the user's own password. It ends all of the user's sessions, and returns a new token for the
// caller. API tokens end too, as they must after a theft, unless this is the routine change that the rules demand.
func (svc *Service) SetPassword(ctx context.Context, s *Session, oldPassword, newPassword string) (string, error) {
	a, err := svc.loadAccount(s.Account.Number)
	if err != nil {
		return "", err
	}
	// Source names the external authenticator, and is empty for an account with a local password.
	if a.Source != "" {
		return "", invalidf("this account has no password here: change it where it comes from")
	}
	// Verify the old password. That is skipped only if the user must set a new password and has logged in with a login
	// link. attemptAuthentication runs the check as one throttled authentication attempt.
	if !a.MustChangePassword || !s.ByLink() {
		from, _ := netip.ParseAddr(s.From) // without an address, failures count only against the account
		if _, err := svc.attemptAuthentication(ctx, a, from, StepPassword,
			svc.passwordCheck(s.Account.Name, oldPassword)); err != nil {
			return "", err
		}
	}
	rules := svc.Rules()
	if reason := rules.PasswordProblem(newPassword, s.Account.Name); reason != "" {
		return "", &WeakPasswordError{reason}
	}
	// The new password must differ from the current one, and from the PasswordHistory passwords before that. A verifier
	// is the stored hash of a password.
	verifiers := append([][]byte{a.Password}, a.PastPasswords...)
	for i, v := range verifiers {
		if i <= rules.PasswordHistory && svc.verifyPassword(newPassword, v) {
			return "", &WeakPasswordError{fmt.Sprintf("it is one of the last %d", rules.PasswordHistory+1)}
		}
	}
	// KindCredentials is the ledger command that changes an account's credentials.
	if _, err := svc.propose(ctx, KindCredentials, credentialCommand{
		Number:   a.Number,
		Password: svc.newVerifier(newPassword),
	}); err != nil {
		return "", err
	}
	if isPasswordChangeDue(a, rules, time.Now()) {
		if err := svc.carryOverTokens(ctx, a.Number, a.SessionEpoch); err != nil {
			return "", err
		}
	}
	a, err = svc.loadAccount(a.Number)
	if err != nil {
		return "", err
	}
	// The new session is marked as a renewal, so it is not audited as a login.
	const renewed = true
	return svc.startSession(ctx, a, s.From, s.Factors, renewed, time.Now())
}

// PasswordProblem describes why a new password breaks the rules, or returns "" if it is acceptable.
func (r Rules) PasswordProblem(password, name string) string {
	if n := utf8.RuneCountInString(password); n < r.Length {
		return fmt.Sprintf("it has %d letters, want at least %d", n, r.Length)
	}
	if len(password) > passwordBytesMax {
		return fmt.Sprintf("it is longer than %d bytes", passwordBytesMax)
	}
	if n := countCharClasses(password); n < r.Classes {
		return fmt.Sprintf("it has %d of four kinds of letters (a, A, 1, !), want %d", n, r.Classes)
	}
	lower := strings.ToLower(password)
	if len(name) > 2 && strings.Contains(lower, strings.ToLower(name)) {
		return "the name is in it"
	}
	normalized := strings.Map(func(c rune) rune { // undo substitutions such as Passw0rd
		switch c {
		case '0':
			return 'o'
		case '1', '!':
			return 'i'
		case '3':
			return 'e'
		case '4', '@':
			return 'a'
		case '5', '$':
			return 's'
		}
		return c
	}, lower)
	for _, w := range commonPasswordParts {
		// A common word is allowed if the rest of the password is long enough by itself.
		if strings.Contains(normalized, w) && len(password) < len(w)+r.Length {
			return fmt.Sprintf("%q is among the first that anybody tries", w)
		}
	}
	if longestRun(lower) > 4 {
		return "five letters in a row follow one another"
	}
	return ""
}

// commonPasswordParts are substrings of the most common leaked passwords, in the normalized form that PasswordProblem
// compares. The slice is read-only.
var commonPasswordParts = []string{
	"password", "qwerty", "asdfgh", "zxcvbn", "admin", "root", "letmein", "welcome",
	"iloveyou", "monkey", "dragon", "huawei", "fengsui", "changeme", "iqaz", "woaini", "guanli",
}

// countCharClasses counts the character classes in s: lower case, upper case, digits and others.
func countCharClasses(s string) int {
	var lower, upper, digit, other int
	for _, c := range s {
		switch {
		case unicode.IsDigit(c):
			digit = 1
		case unicode.IsUpper(c):
			upper = 1
		case unicode.IsLower(c):
			lower = 1
		default:
			other = 1
		}
	}
	return lower + upper + digit + other
}

// longestRun returns the length of the longest run of equal or consecutive characters, such as 12345 or edcba.
func longestRun(s string) int {
	longest := 0
	runLength := 1
	step := rune(0)
	previous := rune(-1)
	for _, c := range s {
		diff := c - previous
		adjacent := previous >= 0 && -1 <= diff && diff <= 1
		sameDirection := runLength == 1 || diff == step // the second character of a run sets its direction
		if adjacent && sameDirection {
			runLength++
			step = diff
		} else {
			runLength = 1
		}
		previous = c
		longest = max(longest, runLength)
	}
	return longest
}

const (
	passwordBytesMax = 256
	saltBytes        = 16
	verifierBytes    = 32
	verifierVersion  = 1
)

// These argon2id costs, 32 MiB and three passes, take a quarter of a second on the old hardware of a small site.
const (
	argonPasses = 3
	argonKiB    = 32 << 10
)

// newVerifier returns the stored form of a password. It consists of the version and the number of passes in one byte
// each, HashMemoryKiB in four bytes, the salt, and the hash. The hash is keyed with a secret of the site. An attacker
// who steals the ledger therefore also needs the site's key to test any guess.
func (svc *Service) newVerifier(password string) []byte {
	salt := make([]byte, saltBytes)
	_, _ = rand.Read(salt) // never fails
	v := binary.BigEndian.AppendUint32([]byte{verifierVersion, argonPasses}, svc.cfg.HashMemoryKiB)
	v = append(v, salt...)
	return append(v, svc.hashPassword(password, salt, argonPasses, svc.cfg.HashMemoryKiB)...)
}

// verifyPassword reports whether password matches the verifier, whose format newVerifier describes.
func (svc *Service) verifyPassword(password string, verifier []byte) bool {
	const headerBytes = 6
	if len(password) > passwordBytesMax || len(verifier) < headerBytes+saltBytes || verifier[0] != verifierVersion {
		return false
	}
	passes := uint32(verifier[1])
	kib := binary.BigEndian.Uint32(verifier[2:])
	// Refuse implausible costs: no passes, or more than 1 GiB of memory.
	if passes == 0 || kib > 1<<20 {
		return false
	}
	salt := verifier[headerBytes : headerBytes+saltBytes]
	storedHash := verifier[headerBytes+saltBytes:]
	return subtle.ConstantTimeCompare(storedHash, svc.hashPassword(password, salt, passes, kib)) == 1
}

func (svc *Service) hashPassword(password string, salt []byte, passes, kib uint32) []byte {
	svc.hashSlots <- struct{}{} // limits the memory that unauthenticated clients can consume
	defer func() { <-svc.hashSlots }()
	const threads = 1
	hash := argon2.IDKey([]byte(password), salt, passes, kib, threads, verifierBytes)
	// BlindIndex computes a keyed hash with the site's secret.
	return svc.cfg.Sealer.BlindIndex("password", hash)
}
