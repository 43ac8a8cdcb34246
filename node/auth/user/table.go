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

// Command kinds of the table. The numbers are a file format.
const (
	KindAccount     uint16 = 500 // who somebody is and may do
	KindProof       uint16 = 501 // how somebody proves to be that
	KindSession     uint16 = 502 // logged in, logged out
	KindLock        uint16 = 503 // after too many failures, and back
	KindToken       uint16 = 504 // for a program that acts for somebody
	KindRules       uint16 = 505 // what is asked of passwords and logins
	KindGroup       uint16 = 506
	KindAdmission   uint16 = 507 // people of a site above are let in
	KindDirectories uint16 = 508 // who else may vouch for people
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 {
	return []uint16{KindAccount, KindProof, KindSession, KindLock, KindToken, KindRules, KindGroup, KindAdmission, KindDirectories}
}

// Bounds of what is remembered.
const (
	accountsMax        = 10_000
	sessionsMax        = 16 // of one person; the oldest gives way
	tokensMax          = 64 // of one person
	groupsMax          = 1000
	admissionsMax      = 256
	factorsMax         = 8
	maxPasswordHistory = 10 // verifiers of earlier passwords
	maxCommandVersion  = 1
)

// Keys of the bucket. Numbers are big endian, values are JSON: fields are only ever added.
//
//	a number(4)    stored
//	n index(16)    number of the account with that name
//	s digest(32)   sessionRecord, by the SM3 of what the browser holds
//	t digest(32)   tokenRecord
//	g name         Group
//	v id           admissionRecord
//	r              Rules
//	d              directory.Directories, sealed
//	l              the last number given(4)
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

var keyLast = []byte{'l'}

// storedAccount is an account as it lies in the ledger. What tells who somebody is, or proves it, is sealed.
type storedAccount struct {
	Number   uint32         `json:"number"`
	Revision uint32         `json:"revision"` // counts changes: who wants one says which it saw
	Epoch    uint32         `json:"epoch"`    // sessions of an earlier one are over
	Index    []byte         `json:"index"`    // blind, of the name
	Profile  []byte         `json:"profile"`  // sealed
	Roles    []Role         `json:"roles"`
	Made     int64          `json:"made"`
	Until    int64          `json:"until,omitempty"`   // the account ends then
	Stopped  string         `json:"stopped,omitempty"` // why
	Password []byte         `json:"password,omitempty"`
	Set      int64          `json:"set,omitempty"`   // when the password was
	Fresh    bool           `json:"fresh,omitempty"` // given by somebody else: to be changed first of all
	Past     [][]byte       `json:"past,omitempty"`
	Factors  []storedFactor `json:"factors,omitempty"`
	Recovery [][]byte       `json:"recovery,omitempty"` // blind, of the codes not used yet
	Locked   int64          `json:"locked,omitempty"`   // until then
	Seen     int64          `json:"seen,omitempty"`     // last login
	From     []byte         `json:"from,omitempty"`     // sealed, of that

	Opened    int64    `json:"opened,omitempty"` // when an administrator last let them in again
	Groups    []string `json:"groups,omitempty"`
	Inherited []Role   `json:"inherited,omitempty"` // from those
	Source    string   `json:"source,omitempty"`    // who vouches for them; "": their password
	Subject   []byte   `json:"subject,omitempty"`   // blind: as whom
	Admission string   `json:"admission,omitempty"` // by which a visitor came
	Passed    int64    `json:"passed,omitempty"`    // when the last pass they showed was made
	Key       []byte   `json:"key,omitempty"`       // sealed: their own, to sign with
}

// roles returns the account's own, and then those that only its groups give it.
func (a *storedAccount) roles() []Role {
	all := append([]Role{}, a.Roles...)
	for _, r := range a.Inherited {
		if !slices.Contains(all, r) {
			all = append(all, r)
		}
	}
	return all
}

// storedFactor is a second way to prove oneself.
type storedFactor struct {
	ID     string `json:"id"`
	Kind   string `json:"kind"`
	Name   string `json:"name,omitempty"`
	Secret []byte `json:"secret"` // sealed
	Added  int64  `json:"added"`
	Used   int64  `json:"used,omitempty"` // the last step of time whose code was taken: none is good twice
}

// sessionRecord is a login that stands.
type sessionRecord struct {
	User    uint32 `json:"user"`
	Epoch   uint32 `json:"epoch"`
	Began   int64  `json:"began"`
	Until   int64  `json:"until"`
	From    []byte `json:"from"` // sealed
	Factors string `json:"factors"`
}

// tokenRecord lets a program act for somebody, within rights that it names.
type tokenRecord struct {
	User   uint32  `json:"user"`
	Epoch  uint32  `json:"epoch"`
	Name   string  `json:"name"`
	Rights []Right `json:"rights"`
	Made   int64   `json:"made"`
	Until  int64   `json:"until"`

	Certificate bool `json:"certificate,omitempty"` // is shown instead of a secret
}

// Bodies of the commands.
type (
	accountCommand struct {
		Number    uint32          `json:"number,omitempty"` // 0: a new one
		If        uint32          `json:"if,omitempty"`     // the revision it is a change of; 0: whichever
		Index     []byte          `json:"index,omitempty"`
		Profile   []byte          `json:"profile,omitempty"`
		Roles     []Role          `json:"roles,omitzero"`  // nil: as they are
		Groups    []string        `json:"groups,omitzero"` // the same
		Until     *int64          `json:"until,omitempty"`
		Stopped   *string         `json:"stopped,omitempty"` // "": goes on
		First     []byte          `json:"first,omitempty"`   // verifier of a new one's first password
		Source    string          `json:"source,omitempty"`
		Subject   []byte          `json:"subject,omitempty"`
		Admission string          `json:"admission,omitempty"`
		Charter   roleConstraints `json:"charter"`
	}
	proofCommand struct {
		Number   uint32        `json:"number"`
		Password []byte        `json:"password,omitempty"`
		Fresh    bool          `json:"fresh,omitempty"`
		Add      *storedFactor `json:"add,omitempty"`
		Drop     string        `json:"drop,omitempty"`  // a factor's id
		Reset    bool          `json:"reset,omitempty"` // all factors, recovery codes, sessions and locks go
		Keep     []byte        `json:"keep,omitempty"`  // the session that adds a factor
		Recovery [][]byte      `json:"recovery,omitempty"`
		Spent    []byte        `json:"spent,omitempty"` // a recovery code that was used
		Used     string        `json:"used,omitempty"`  // a factor that was used, in Step
		Step     int64         `json:"step,omitempty"`
		Key      []byte        `json:"key,omitempty"` // to sign with
	}
	sessionCommand struct {
		Digest  []byte         `json:"digest"`
		Begin   *sessionRecord `json:"begin,omitempty"`   // nil: it ends
		User    uint32         `json:"user,omitempty"`    // all sessions of this one end
		Renewed bool           `json:"renewed,omitempty"` // it replaces the one that has changed the password: nobody has logged in
	}
	lockCommand struct {
		Number   uint32 `json:"number"`
		Until    int64  `json:"until"`              // 0: it is opened again
		Failures uint32 `json:"failures,omitempty"` // that led to it
	}
	tokenCommand struct {
		Digest []byte       `json:"digest"`
		Make   *tokenRecord `json:"make,omitempty"` // nil: it ends
	}
)

// Refusal codes of the table.
const (
	codeNone uint32 = iota
	codeNameTaken
	codeUnknown
	codeStale
	codeConflict
	codeFull
	codeAlreadyUsed
	codeLastRemaining
	codeMissing
)

func refuse(code uint32, format string, args ...any) error {
	return &ledger.Refusal{Code: code, Text: fmt.Sprintf(format, args...)}
}

// Table holds the people of a site. It has no state of its own: all of it lies in the bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply carries out one command and answers with the account's number.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Version > maxCommandVersion {
		return nil, fmt.Errorf("user command %d has version %d, known up to %d: upgrade this node", c.Kind, c.Version, maxCommandVersion)
	}
	b := tx.Bucket()
	switch c.Kind {
	case KindAccount:
		return apply(b, c, applyAccount)
	case KindProof:
		return apply(b, c, applyProof)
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

func apply[T any](b *bbolt.Bucket, c *ledger.Command, f func(*bbolt.Bucket, time.Time, *T) (uint32, error)) ([]byte, error) {
	var body T
	if err := json.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("user command %d: %w", c.Kind, err)
	}
	n, err := f(b, c.At, &body)
	return binary.BigEndian.AppendUint32(nil, n), err
}

// applyExpiring is apply for a command that also deletes the entries which have expired by the command's expiry time.
func applyExpiring[T any](b *bbolt.Bucket, c *ledger.Command, f func(b *bbolt.Bucket, at, expiry time.Time, body *T) (uint32, error)) ([]byte, error) {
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
	if c.If != 0 && c.If != a.Revision {
		return 0, refuse(codeStale, "somebody else changed the account meanwhile")
	}
	managed, roles := c.Charter.isManager(a), union(a.roles())
	if err := c.applyTo(b, a); err != nil {
		return 0, err
	}
	if c.Stopped != nil || !slices.Equal(roles, union(a.roles())) {
		a.Epoch++
	}
	if managed && !c.Charter.isManager(a) && !slices.ContainsFunc(readAccounts(b), func(x *storedAccount) bool { return x.Number != a.Number && c.Charter.isManager(x) }) {
		return 0, refuse(codeLastRemaining, "nobody else may manage accounts: give somebody that right first")
	}
	return a.Number, writeAccount(b, a)
}

// applyTo makes an account what the command says, without writing it.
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
		a.Until = *c.Until
	}
	if c.Stopped != nil {
		a.Stopped = *c.Stopped
	}
	if c.Admission != "" {
		a.Admission = c.Admission
	}
	return inheritRoles(a, readGroups(b), &c.Charter)
}

// addAccount makes a new account.
func addAccount(b *bbolt.Bucket, at time.Time, c *accountCommand) (uint32, error) {
	if len(c.Index) == 0 || len(c.Profile) == 0 || len(c.Roles)+len(c.Groups) == 0 {
		return 0, errors.New("a new account without a name or a role")
	}
	if b.Get(nameKey(c.Index)) != nil {
		return 0, refuse(codeNameTaken, "the name is taken")
	}
	a := &storedAccount{Number: decodeNumber(b.Get(keyLast)) + 1, Index: c.Index, Source: c.Source, Subject: c.Subject, Made: at.UnixNano(), Epoch: 1}
	if c.First != nil {
		a.Password, a.Set, a.Fresh = c.First, a.Made, true
	}
	if a.Number > accountsMax {
		return 0, refuse(codeFull, "%d accounts were made here: more are not possible", accountsMax)
	}
	if err := c.applyTo(b, a); err != nil {
		return 0, err
	}
	n := binary.BigEndian.AppendUint32(nil, a.Number)
	return a.Number, errors.Join(b.Put(keyLast, n), b.Put(nameKey(c.Index), n), writeAccount(b, a))
}

func applyProof(b *bbolt.Bucket, at time.Time, c *proofCommand) (uint32, error) {
	a, err := readAccount(b, c.Number)
	if err != nil {
		return 0, err
	}
	if c.Password != nil {
		if a.Password != nil {
			a.Past = append([][]byte{a.Password}, a.Past[:min(len(a.Past), maxPasswordHistory-1)]...)
		}
		a.Password, a.Set, a.Fresh, a.Epoch, a.Locked = c.Password, at.UnixNano(), c.Fresh, a.Epoch+1, 0
	}
	if c.Reset {
		a.Factors, a.Recovery, a.Locked, a.Opened, a.Epoch = nil, nil, 0, at.UnixNano(), a.Epoch+1
	}
	if c.Reset || c.Key != nil { // who resets an account must not come by its key
		a.Key = c.Key
	}
	if c.Drop != "" {
		if a.Factors = slices.DeleteFunc(a.Factors, func(f storedFactor) bool { return f.ID == c.Drop }); len(a.Factors) == 0 {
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
	if c.Recovery != nil {
		a.Recovery = c.Recovery
	}
	if c.Spent != nil && !removeValue(&a.Recovery, c.Spent) || c.Used != "" && !a.advanceReplayCounter(c.Used, c.Step) {
		return 0, errAlreadyUsed
	}
	if c.Add != nil && len(a.Factors) == 1 { // whoever else came in by the password alone must not rise with the account
		a.Epoch++
		if s, ok := getRecord[sessionRecord](b, prefixSession, c.Keep); ok && s.User == a.Number && s.Epoch+1 == a.Epoch {
			s.Epoch = a.Epoch
			err = putByDigest(b, prefixSession, c.Keep, s)
		}
	}
	return a.Number, errors.Join(err, writeAccount(b, a))
}

// advanceReplayCounter moves the mark of a factor on, and tells whether the step was a new one.
func (a *storedAccount) advanceReplayCounter(factor string, step int64) bool {
	counter := &a.Passed
	if factor != passFactor {
		i := slices.IndexFunc(a.Factors, func(f storedFactor) bool { return f.ID == factor })
		if i < 0 {
			return false
		}
		counter = &a.Factors[i].Used
	}
	fresh := step > *counter
	*counter = max(*counter, step)
	return fresh
}

func applyLock(b *bbolt.Bucket, at time.Time, c *lockCommand) (uint32, error) {
	a, err := readAccount(b, c.Number)
	if err != nil {
		return 0, err
	}
	if a.Locked = c.Until; c.Until == 0 {
		a.Opened = at.UnixNano()
	}
	return a.Number, writeAccount(b, a)
}
