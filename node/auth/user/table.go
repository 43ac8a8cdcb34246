package user

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
)

// Command kinds of the table, which holds a site's accounts in the ledger (the site's replicated state store). The
// numbers are stored on disk and must not change.
const (
	KindAccount     uint16 = 500 // profile, roles and groups
	KindCredentials uint16 = 501 // passwords and other credentials
	KindSession     uint16 = 502 // login and logout
	KindLock        uint16 = 503 // lockout and unlock
	KindToken       uint16 = 504 // API tokens
	KindRules       uint16 = 505 // password and login rules
	KindGroup       uint16 = 506
	KindAdmission   uint16 = 507 // admissions: time-limited permissions for users of a site above to log in here
	KindDirectories uint16 = 508 // external identity providers
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 {
	return []uint16{
		KindAccount, KindCredentials, KindSession, KindLock,
		KindToken, KindRules, KindGroup, KindAdmission, KindDirectories,
	}
}

// Storage limits.
const (
	accountsMax        = 10_000
	sessionsMax        = 16 // per account; the oldest is evicted
	tokensMax          = 64 // per account
	groupsMax          = 1000
	admissionsMax      = 256
	factorsMax         = 8
	maxPasswordHistory = 10 // hashes of earlier passwords
	maxCommandVersion  = 1
)

// Key layout of the bucket. Numbers are big-endian. Values are JSON, and fields may only be added.
//
//	a number(4)    storedAccount
//	n index(16)    number of the account with that name
//	s digest(32)   sessionRecord, by the SM3 of the session token
//	t digest(32)   tokenRecord
//	g name         Group
//	v id           admissionRecord
//	r              Rules
//	d              idp.Directories, encrypted
//	l              the last account number assigned(4)
const (
	prefixAccount   = 'a'
	prefixName      = 'n'
	prefixSession   = 's'
	prefixToken     = 't'
	prefixGroup     = 'g'
	prefixAdmission = 'v'
	keyRules        = 'r'
	keyDirectories  = 'd'
)

var keyLastNumber = []byte{'l'}

// storedAccount is an account as stored in the ledger. Personal details and credentials are encrypted or hashed.
type storedAccount struct {
	Number   uint32 `json:"number"`
	Revision uint32 `json:"revision"` // incremented on each write, for optimistic locking
	// A session or token is valid only while it holds the same value, so incrementing this counter invalidates them.
	SessionEpoch   uint32 `json:"epoch"`
	NameIndex      []byte `json:"index"`   // blind index (keyed hash) of the name, for lookup
	Profile        []byte `json:"profile"` // encrypted
	Roles          []Role `json:"roles"`
	CreatedAt      int64  `json:"made"`
	ExpiresAt      int64  `json:"until,omitempty"`   // when the account expires
	DisabledReason string `json:"stopped,omitempty"` // the reason that it is disabled
	Password       []byte `json:"password,omitempty"`
	Set            int64  `json:"set,omitempty"` // Set is the time at which the password was set, in Unix nanoseconds.
	// the password was set by another person and must be changed first
	MustChangePassword bool           `json:"fresh,omitempty"`
	PastPasswords      [][]byte       `json:"past,omitempty"`
	Factors            []storedFactor `json:"factors,omitempty"`
	RecoveryCodes      [][]byte       `json:"recovery,omitempty"` // blind indexes of the unused recovery codes
	LockedUntil        int64          `json:"locked,omitempty"`   // locked until this time
	LastLoginAt        int64          `json:"seen,omitempty"`     // last login
	LastLoginFrom      []byte         `json:"from,omitempty"`     // encrypted source address of the last login

	UnlockedAt     int64    `json:"opened,omitempty"` // when an administrator last unlocked or reset the account
	Groups         []string `json:"groups,omitempty"`
	InheritedRoles []Role   `json:"inherited,omitempty"` // roles from Groups
	Source         string   `json:"source,omitempty"`    // the external authenticator; "": a local password
	Subject        []byte   `json:"subject,omitempty"`   // blind index of the identity at Source
	// ID of the Admission that lets this user from a site above log in
	Admission string `json:"admission,omitempty"`
	// issue time of the last pass (signed login from a site above) that was used
	LastPassIssuedAt int64  `json:"passed,omitempty"`
	SigningKey       []byte `json:"key,omitempty"` // encrypted personal signing key
}

// roles returns the account's direct roles, followed by those that it has only through groups.
func (a *storedAccount) roles() []Role {
	all := append([]Role{}, a.Roles...)
	for _, r := range a.InheritedRoles {
		if !slices.Contains(all, r) {
			all = append(all, r)
		}
	}
	return all
}

// storedFactor is a second factor as stored in the ledger.
type storedFactor struct {
	ID       string `json:"id"`
	Kind     string `json:"kind"`
	Name     string `json:"name,omitempty"`
	Secret   []byte `json:"secret"` // encrypted
	Added    int64  `json:"added"`
	LastStep int64  `json:"used,omitempty"` // last accepted time step or counter, to prevent replay
}

// sessionRecord is a session as stored in the ledger. User is the account number, and SessionEpoch is the account's
// SessionEpoch for which the session is valid. Factors names the ways in which the user authenticated.
type sessionRecord struct {
	User         uint32 `json:"user"`
	SessionEpoch uint32 `json:"epoch"`
	Began        int64  `json:"began"`
	Until        int64  `json:"until"`
	From         []byte `json:"from"` // encrypted source address
	Factors      string `json:"factors"`
}

// tokenRecord is an API token, which lets a program act for a user with the listed rights.
type tokenRecord struct {
	User         uint32  `json:"user"`
	SessionEpoch uint32  `json:"epoch"`
	Name         string  `json:"name"`
	Rights       []Right `json:"rights"`
	CreatedAt    int64   `json:"made"`
	Until        int64   `json:"until"`

	Certificate bool `json:"certificate,omitempty"` // the credential is a certificate instead of a secret
}

// These are the bodies of the commands. In accountCommand, Constraints holds the rules about roles that the table
// enforces. The rules travel in the command, so that nodes of different releases apply it identically.
type (
	accountCommand struct {
		Number         uint32          `json:"number,omitempty"` // 0: create an account
		IfRevision     uint32          `json:"if,omitempty"`     // expected revision; 0: any
		NameIndex      []byte          `json:"index,omitempty"`
		Profile        []byte          `json:"profile,omitempty"`
		Roles          []Role          `json:"roles,omitzero"`  // nil: unchanged
		Groups         []string        `json:"groups,omitzero"` // nil: unchanged
		Until          *int64          `json:"until,omitempty"`
		DisabledReason *string         `json:"stopped,omitempty"` // "": enable the account
		FirstPassword  []byte          `json:"first,omitempty"`   // hash of a new account's first password
		Source         string          `json:"source,omitempty"`
		Subject        []byte          `json:"subject,omitempty"`
		Admission      string          `json:"admission,omitempty"`
		Constraints    roleConstraints `json:"charter"`
	}
	credentialCommand struct {
		Number             uint32        `json:"number"`
		Password           []byte        `json:"password,omitempty"`
		MustChangePassword bool          `json:"fresh,omitempty"`
		Add                *storedFactor `json:"add,omitempty"`
		RemoveFactorID     string        `json:"drop,omitempty"` // ID of a factor to remove
		// remove all factors, recovery codes, sessions and locks
		Reset bool `json:"reset,omitempty"`
		// Keep is the digest of the session that adds the factor. That session stays valid when the others are ended.
		Keep             []byte   `json:"keep,omitempty"`
		RecoveryCodes    [][]byte `json:"recovery,omitempty"`
		UsedRecoveryCode []byte   `json:"spent,omitempty"` // a recovery code that was used
		// ID of a factor that was used; Step is the time step or counter value of that use
		UsedFactorID string `json:"used,omitempty"`
		Step         int64  `json:"step,omitempty"`
		SigningKey   []byte `json:"key,omitempty"` // encrypted signing key
	}
	sessionCommand struct {
		Digest []byte         `json:"digest"`
		Begin  *sessionRecord `json:"begin,omitempty"` // nil: end the session
		User   uint32         `json:"user,omitempty"`  // end all sessions of this account
		// the session replaces the one in which the password was changed, and does not count as a new login
		Renewed bool `json:"renewed,omitempty"`
	}
	lockCommand struct {
		Number   uint32 `json:"number"`
		Until    int64  `json:"until"`              // 0: unlock
		Failures uint32 `json:"failures,omitempty"` // number of failures that caused the lock
	}
	tokenCommand struct {
		Digest []byte       `json:"digest"`
		Create *tokenRecord `json:"make,omitempty"` // nil: revoke the token
	}
)

// Refusal codes of the table.
const (
	codeNone uint32 = iota
	codeNameTaken
	codeUnknown  // there is no such account
	codeStale    // the revision has changed
	codeConflict // the rules about roles and rights forbid the change
	codeFull
	codeAlreadyUsed
	codeLastRemaining // the last account that can manage accounts, or the last second factor, would be removed
	codeMissing       // something other than an account does not exist, such as a group or a session
)

func refuse(code uint32, format string, args ...any) error {
	return &ledger.Refusal{Code: code, Text: fmt.Sprintf(format, args...)}
}

// Table is the ledger table of a site's accounts. All of its state is in its bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply applies one command and returns the number of the affected account.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Version > maxCommandVersion {
		return nil, fmt.Errorf("user command %d has version %d, known up to %d: upgrade this node", c.Kind, c.Version,
			maxCommandVersion)
	}
	b := tx.Bucket()
	switch c.Kind {
	case KindAccount:
		return apply(b, c, applyAccount)
	case KindCredentials:
		return apply(b, c, applyCredentials)
	case KindSession:
		return applyExpiring(b, c, applySession)
	case KindLock:
		return apply(b, c, applyLock)
	case KindToken:
		return applyExpiring(b, c, applyToken)
	case KindRules:
		return apply(b, c, applySetting(keyRules))
	case KindGroup:
		return apply(b, c, applyGroup)
	case KindAdmission:
		return applyExpiring(b, c, applyAdmission)
	case KindDirectories:
		return apply(b, c, applySetting(keyDirectories))
	}
	return nil, fmt.Errorf("command kind %d does not belong to user", c.Kind)
}

// apply decodes the command's body and passes it to f. It returns the account number from f as four bytes.
func apply[T any](
	b *bbolt.Bucket, c *ledger.Command, f func(*bbolt.Bucket, time.Time, *T) (uint32, error),
) ([]byte, error) {
	var body T
	if err := json.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("user command %d: %w", c.Kind, err)
	}
	n, err := f(b, c.At, &body)
	return binary.BigEndian.AppendUint32(nil, n), err
}

// applyExpiring is like apply, for a command that also deletes expired sessions, tokens or admissions. f may delete
// those that have expired by the time expiry. That is normally the command's time, at. If the node that proposed the
// command did not trust its own clock, expiry is so early that nothing is deleted.
func applyExpiring[T any](
	b *bbolt.Bucket,
	c *ledger.Command,
	f func(b *bbolt.Bucket, at, expiry time.Time, body *T) (uint32, error),
) ([]byte, error) {
	return apply(b, c, func(b *bbolt.Bucket, at time.Time, body *T) (uint32, error) {
		return f(b, at, c.ExpiryTime(), body)
	})
}

func applyAccount(b *bbolt.Bucket, at time.Time, c *accountCommand) (uint32, error) {
	if c.Admission != "" && b.Get(textKey(prefixAdmission, c.Admission)) == nil {
		return 0, refuse(codeMissing, "the admission has ended")
	}
	if c.Number == 0 {
		return addAccount(b, at, c)
	}
	a, err := readAccount(b, c.Number)
	if err != nil {
		return 0, err
	}
	if c.IfRevision != 0 && c.IfRevision != a.Revision {
		return 0, refuse(codeStale, "somebody else changed the account meanwhile")
	}
	wasManager := c.Constraints.isManager(a)
	// union sorts the roles, so that the lists can be compared.
	oldRoles := union(a.roles())
	if err := c.applyTo(b, a); err != nil {
		return 0, err
	}
	// Disabling or enabling the account, or changing its roles, ends its sessions.
	if c.DisabledReason != nil || !slices.Equal(oldRoles, union(a.roles())) {
		a.SessionEpoch++
	}
	// Refuse to remove the last account that can manage accounts.
	isOtherManager := func(other *storedAccount) bool {
		return other.Number != a.Number && c.Constraints.isManager(other)
	}
	stopsManaging := wasManager && !c.Constraints.isManager(a)
	if stopsManaging && !slices.ContainsFunc(readAccounts(b), isOtherManager) {
		return 0, refuse(codeLastRemaining, "nobody else may manage accounts: give somebody that right first")
	}
	return a.Number, writeAccount(b, a)
}

// applyTo applies the command's changes to a in memory, without storing it.
func (c *accountCommand) applyTo(b *bbolt.Bucket, a *storedAccount) error {
	if c.Profile != nil {
		a.Profile = c.Profile
	}
	if c.Roles != nil {
		a.Roles = c.Roles
	}
	if c.Groups != nil {
		a.Groups = c.Groups
	}
	if c.Until != nil {
		a.ExpiresAt = *c.Until
	}
	if c.DisabledReason != nil {
		a.DisabledReason = *c.DisabledReason
	}
	if c.Admission != "" {
		a.Admission = c.Admission
	}
	return inheritRoles(a, readGroups(b), &c.Constraints)
}

// addAccount creates an account.
func addAccount(b *bbolt.Bucket, at time.Time, c *accountCommand) (uint32, error) {
	if len(c.NameIndex) == 0 || len(c.Profile) == 0 || len(c.Roles)+len(c.Groups) == 0 {
		return 0, errors.New("a new account without a name or a role")
	}
	if b.Get(nameKey(c.NameIndex)) != nil {
		return 0, refuse(codeNameTaken, "the name is taken")
	}
	a := &storedAccount{
		Number:       decodeNumber(b.Get(keyLastNumber)) + 1,
		NameIndex:    c.NameIndex,
		Source:       c.Source,
		Subject:      c.Subject,
		CreatedAt:    at.UnixNano(),
		SessionEpoch: 1,
	}
	if c.FirstPassword != nil {
		a.Password = c.FirstPassword
		a.Set = a.CreatedAt
		a.MustChangePassword = true
	}
	if a.Number > accountsMax {
		return 0, refuse(codeFull, "%d accounts were made here: more are not possible", accountsMax)
	}
	if err := c.applyTo(b, a); err != nil {
		return 0, err
	}
	n := binary.BigEndian.AppendUint32(nil, a.Number)
	return a.Number, errors.Join(b.Put(keyLastNumber, n), b.Put(nameKey(c.NameIndex), n), writeAccount(b, a))
}

func applyCredentials(b *bbolt.Bucket, at time.Time, c *credentialCommand) (uint32, error) {
	a, err := readAccount(b, c.Number)
	if err != nil {
		return 0, err
	}
	if c.Password != nil {
		if a.Password != nil {
			// The history is newest first, and loses its oldest entry when it is full.
			kept := a.PastPasswords[:min(len(a.PastPasswords), maxPasswordHistory-1)]
			a.PastPasswords = append([][]byte{a.Password}, kept...)
		}
		a.Password = c.Password
		a.Set = at.UnixNano()
		a.MustChangePassword = c.MustChangePassword
		a.SessionEpoch = a.SessionEpoch + 1
		a.LockedUntil = 0
	}
	if c.Reset {
		a.Factors = nil
		a.RecoveryCodes = nil
		a.LockedUntil = 0
		a.UnlockedAt = at.UnixNano()
		a.SessionEpoch = a.SessionEpoch + 1
	}
	// A reset has no SigningKey, so this removes the stored key. An administrator who resets an account must not gain
	// its signing key.
	if c.Reset || c.SigningKey != nil {
		a.SigningKey = c.SigningKey
	}
	if c.RemoveFactorID != "" {
		a.Factors = slices.DeleteFunc(a.Factors, func(f storedFactor) bool { return f.ID == c.RemoveFactorID })
		if len(a.Factors) == 0 {
			return 0, refuse(codeLastRemaining, "the last second factor cannot be taken away: bind another one first")
		}
	}
	if c.Add != nil {
		if len(a.Factors) >= factorsMax {
			return 0, refuse(codeFull, "%d factors are as many as somebody may have", factorsMax)
		}
		c.Add.Added = at.UnixNano()
		a.Factors = append(a.Factors, *c.Add)
	}
	if c.RecoveryCodes != nil {
		a.RecoveryCodes = c.RecoveryCodes
	}
	// Consume the recovery code or the one-time step, and refuse the command if it was used before.
	if c.UsedRecoveryCode != nil {
		if wasUnused := removeValue(&a.RecoveryCodes, c.UsedRecoveryCode); !wasUnused {
			return 0, errAlreadyUsed
		}
	}
	if c.UsedFactorID != "" {
		if isNew := a.advanceReplayCounter(c.UsedFactorID, c.Step); !isNew {
			return 0, errAlreadyUsed
		}
	}
	// Adding the first factor ends the other password-only sessions, which must not gain full access. The session that
	// added the factor gets the new SessionEpoch, and so stays valid.
	if c.Add != nil && len(a.Factors) == 1 {
		oldEpoch := a.SessionEpoch
		a.SessionEpoch++
		s, ok := getRecord[sessionRecord](b, prefixSession, c.Keep)
		if ok && s.User == a.Number && s.SessionEpoch == oldEpoch {
			s.SessionEpoch = a.SessionEpoch
			err = putByDigest(b, prefixSession, c.Keep, s)
		}
	}
	return a.Number, errors.Join(err, writeAccount(b, a))
}

// advanceReplayCounter raises the last used step of a factor, and reports whether step was new. For a pass (a signed
// login from a site above), the step is the time when it was issued.
func (a *storedAccount) advanceReplayCounter(factor string, step int64) bool {
	counter := &a.LastPassIssuedAt
	if factor != passFactor {
		i := slices.IndexFunc(a.Factors, func(f storedFactor) bool { return f.ID == factor })
		if i < 0 {
			return false
		}
		counter = &a.Factors[i].LastStep
	}
	isNew := step > *counter
	*counter = max(*counter, step)
	return isNew
}

func applyLock(b *bbolt.Bucket, at time.Time, c *lockCommand) (uint32, error) {
	a, err := readAccount(b, c.Number)
	if err != nil {
		return 0, err
	}
	a.LockedUntil = c.Until
	if c.Until == 0 {
		a.UnlockedAt = at.UnixNano()
	}
	return a.Number, writeAccount(b, a)
}
