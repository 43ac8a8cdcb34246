package user

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/auth/user/assertion"
	"fengsui/node/storage/docstore"
)

// Config configures a Service.
type Config struct {
	Ledger *ledger.Handle
	Sealer *gmcrypto.Sealer
	Issuer string       // the site's name, as authenticators show it
	Rules  Rules        // used until the site sets its own
	Logger *slog.Logger // nil = discard
	// WaitApplied waits until this node has applied the committed writes, so that it can read them. It is nil if no
	// wait is needed.
	WaitApplied   func(ctx context.Context)
	HashMemoryKiB uint32 // memory cost of a password hash; 0 = 32 MiB

	Documents *docstore.Store // stores site-defined roles; nil = the site has none

	Site     identity.Site
	Signer   assertion.Signer        // signs the assertions that log this site's users in at sites below
	Trust    assertion.Trust         // verifies the assertions that users from a site above present
	Tree     *topology.Lineage       // the tree of sites
	Audit    Audit                   // nil = only commands are audited
	ReadOnly func() *ledger.ReadOnly // returns why the ledger is read-only, or nil; optional, lets writes fail early
}

// Audit records the events that are not ledger commands.
type Audit interface {
	// WithUserActor and WithAnonymousActor return a context whose actor is a logged-in user or an unauthenticated
	// client.
	WithUserActor(ctx context.Context, s *Session) context.Context
	WithAnonymousActor(ctx context.Context, from netip.Addr) context.Context
	// RecordEvent records a successful action on an object.
	RecordEvent(ctx context.Context, object, what string)
	// RecordFailedLogin records a failed login from an address, with the reason.
	RecordFailedLogin(ctx context.Context, from netip.Addr, object, why string)
}

// nopAudit is the Audit used if none is configured.
type nopAudit struct{}

// WithUserActor implements Audit.
func (nopAudit) WithUserActor(ctx context.Context, _ *Session) context.Context { return ctx }

// WithAnonymousActor implements Audit.
func (nopAudit) WithAnonymousActor(ctx context.Context, _ netip.Addr) context.Context { return ctx }

// RecordEvent implements Audit.
func (nopAudit) RecordEvent(context.Context, string, string) {}

// RecordFailedLogin implements Audit.
func (nopAudit) RecordFailedLogin(context.Context, netip.Addr, string, string) {}

// Service manages the accounts of a site and authenticates their users.
type Service struct {
	cfg        Config
	log        *slog.Logger
	hashSlots  chan struct{}
	throttle   loginThrottle
	sessions   localSessions
	challenges challengeStore
	pending    pendingQueue
	roles      *docstore.Collection[*roleDocument]
}

// maxConcurrentHashes is the number of password hashes that may be computed at once.
const maxConcurrentHashes = 2

// New returns a Service.
func New(cfg Config) *Service {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.HashMemoryKiB == 0 {
		cfg.HashMemoryKiB = argonKiB
	}
	if cfg.Audit == nil {
		cfg.Audit = nopAudit{}
	}
	if cfg.ReadOnly == nil {
		cfg.ReadOnly = func() *ledger.ReadOnly { return nil }
	}
	var roles *docstore.Collection[*roleDocument]
	if cfg.Documents != nil {
		roles = docstore.Open[*roleDocument](cfg.Documents, rolesCollection, siteRolesMax)
	}
	return &Service{
		cfg: cfg, roles: roles, log: cfg.Logger, hashSlots: make(chan struct{}, maxConcurrentHashes),
		throttle: loginThrottle{attemptInProgress: map[uint32]chan struct{}{}},
		sessions: localSessions{activity: map[[32]byte]sessionActivity{}, uncommitted: map[[32]byte]sessionRecord{}},
		pending:  pendingQueue{added: make(chan struct{}, 1)},
	}
}

// Site returns the site that the accounts belong to.
func (svc *Service) Site() identity.Site { return svc.cfg.Site }

// Profile holds a user's personal details.
type Profile struct {
	Name     string `json:"name"` // login name
	FullName string `json:"full,omitempty"`
	Unit     string `json:"unit,omitempty"`
	Phone    string `json:"phone,omitempty"`
}

// Account is the decrypted view of a user's account. Number identifies the account within the site, and Made is the
// time at which it was created.
type Account struct {
	Number, Revision uint32
	Profile
	Roles    []Role // all roles, including those of its groups
	Own      []Role // roles assigned to the account itself
	Groups   []string
	Source   string // the external authenticator; "": a local password
	Unused   bool   // locked after too long without a login; set only by Accounts
	Made     time.Time
	Until    time.Time // expiry; zero: none
	Stopped  string    // the reason that it is disabled; "": enabled
	Locked   time.Time // end of the lockout
	Fresh    bool      // the password must be changed before anything else
	Password time.Time // when the password was set; zero: none yet
	Factors  []Factor
	Recovery int // unused recovery codes
	// Seen is the time of the last login, and From is its source address.
	Seen     time.Time
	From     string
	Sessions int

	granted []Right // rights from site-defined roles
}

// Factor is a second authentication factor.
type Factor struct {
	ID, Kind, Name string
	Added          time.Time
}

// ErrUnknown means that there is no such account.
var ErrUnknown = errors.New("there is no such account")

// profileAAD is the additional authenticated data with which profiles are encrypted.
const profileAAD = "fengsui user profile v1"

// nameIndex returns the blind index of a login name: a keyed hash by which the account is found without storing the
// name in plaintext.
func (svc *Service) nameIndex(name string) []byte {
	return svc.cfg.Sealer.BlindIndex("user name", []byte(strings.ToLower(name)))
}

func (svc *Service) decryptAccount(a *storedAccount) (Account, error) {
	out := Account{
		Number:   a.Number,
		Revision: a.Revision,
		Roles:    a.roles(),
		Made:     timeutil.FromNanos(a.CreatedAt),
		Until:    timeutil.FromNanos(a.ExpiresAt),
		Stopped:  a.DisabledReason,
		Locked:   timeutil.FromNanos(a.LockedUntil),
		Fresh:    a.MustChangePassword,
		Password: timeutil.FromNanos(a.Set),
		Recovery: len(a.RecoveryCodes),
		Seen:     timeutil.FromNanos(a.LastLoginAt),
		Own:      a.Roles,
		Groups:   a.Groups,
		Source:   a.Source,
	}
	out.granted = svc.siteRoleRights(out.Roles)
	p, err := svc.cfg.Sealer.Open(nil, a.Profile, []byte(profileAAD))
	if err == nil {
		err = json.Unmarshal(p, &out.Profile)
	}
	if err != nil {
		return out, fmt.Errorf("read the profile of account %d: %w", a.Number, err)
	}
	if from, err := svc.cfg.Sealer.Open(nil, a.LastLoginFrom, []byte(addressAAD)); err == nil {
		out.From = string(from)
	}
	for _, f := range a.Factors {
		out.Factors = append(out.Factors, Factor{ID: f.ID, Kind: f.Kind, Name: f.Name, Added: timeutil.FromNanos(f.Added)})
	}
	return out, nil
}

// Accounts lists the accounts that have not been removed, sorted by number.
func (svc *Service) Accounts() ([]Account, error) {
	list, sessions, err := svc.loadAllAccounts(time.Now())
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(list, func(a *storedAccount) bool { return a.DisabledReason == RemovedReason })
	out := make([]Account, len(list))
	rules := svc.Rules()
	for i, a := range list {
		out[i], err = svc.decryptAccount(a)
		if err != nil {
			return nil, err
		}
		out[i].Sessions = sessions[a.Number]
		out[i].Unused = isDormant(a, rules, time.Now())
	}
	return out, nil
}

// Account returns the account with the given number, also if it has been removed.
func (svc *Service) Account(number uint32) (Account, error) {
	a, err := svc.loadAccount(number)
	if err != nil {
		return Account{}, err
	}
	return svc.decryptAccount(a)
}

// AccountByName returns the account with the given login name.
func (svc *Service) AccountByName(name string) (Account, error) {
	a, err := svc.loadAccountByName(name)
	if err != nil {
		return Account{}, err
	}
	return svc.decryptAccount(a)
}

// Change describes an update of an account. Nil fields are left unchanged.
type Change struct {
	IfRevision     uint32 // expected revision (optimistic locking); 0: any
	Profile        *Profile
	Roles          []Role
	Groups         []string
	Until          *time.Time
	DisabledReason *string
}

// Add creates an account that expires at until, or never if until is zero. It returns the account and its first
// password, which must be changed at the first login.
func (svc *Service) Add(
	ctx context.Context, p Profile, roles []Role, until time.Time, groups ...string,
) (Account, string, error) {
	return svc.addAccount(ctx, defaultConstraints(), p, roles, until, groups)
}

func (svc *Service) addAccount(
	ctx context.Context,
	constraints roleConstraints,
	p Profile,
	roles []Role,
	until time.Time,
	groups []string,
) (Account, string, error) {
	constraints, err := svc.withSiteRoles(constraints, roles)
	if err = errors.Join(p.check(), err); err != nil {
		return Account{}, "", err
	}
	if len(roles)+len(groups) == 0 {
		return Account{}, "", invalidf("an account needs a role or a group")
	}
	if !until.IsZero() && !until.After(time.Now()) {
		return Account{}, "", invalidf("the account would have expired already: give a time in the future")
	}
	if old, err := svc.AccountByName(p.Name); err == nil && old.IsRemoved() {
		return Account{}, "", refuse(codeNameTaken, "a removed account keeps this name for the audit: choose another")
	}
	password := firstPassword()
	c := accountCommand{
		NameIndex: svc.nameIndex(p.Name),
		Profile:   svc.encryptProfile(p),
		Roles:     roles,
		Groups:    groups,
		// A verifier is the stored hash of a password.
		FirstPassword: svc.newVerifier(password),
		Constraints:   constraints,
	}
	if !until.IsZero() {
		ns := until.UnixNano()
		c.Until = &ns
	}
	number, err := svc.propose(ctx, KindAccount, c)
	if err != nil {
		return Account{}, "", err
	}
	a, err := svc.Account(number)
	return a, password, err
}

func (svc *Service) encryptProfile(p Profile) []byte {
	plain, err := json.Marshal(p)
	if err != nil {
		panic("user: a profile is four texts: " + err.Error())
	}
	return svc.cfg.Sealer.Seal(nil, plain, []byte(profileAAD))
}

// checkName rejects names that are ambiguous or cannot be typed.
func checkName(name string) error {
	isForbidden := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) || r == '/' || r == ':' }
	if name == "" || len(name) > 64 || strings.ContainsFunc(name, isForbidden) {
		return invalidf("the name %q: want up to 64 bytes without spaces, slashes and colons", name)
	}
	return nil
}

func (p *Profile) check() error {
	if len(p.FullName) > 384 || len(p.Unit)+len(p.Phone) > 1024 {
		return invalidf("the full name has at most 384 bytes, unit and telephone 1024")
	}
	return checkName(p.Name)
}

// Update changes an account. A change of its roles ends its existing sessions.
func (svc *Service) Update(ctx context.Context, number uint32, c Change) (Account, error) {
	old, err := svc.Account(number)
	// The constraints say which roles may not be held together. They depend on the account's current roles, because an
	// account that already has both administrator roles may keep them.
	constraints, rolesErr := svc.withSiteRoles(constraintsFor(old.Own), c.Roles)
	if err = errors.Join(err, rolesErr); err != nil {
		return old, err
	}
	if old.IsRemoved() {
		return Account{}, ErrUnknown
	}
	if c.DisabledReason != nil && *c.DisabledReason == RemovedReason {
		return old, invalidf("this reason is reserved for removed accounts: give another")
	}
	// The roles and groups of an external account come from its source, such as a directory server, and cannot be
	// changed here. For a user from a site above, the same applies to the expiry.
	changesExternalRoles := old.Source != "" && (c.Roles != nil || c.Groups != nil)
	changesExternalExpiry := old.Source == SourceAbove && c.Until != nil
	if changesExternalRoles || changesExternalExpiry {
		return old, invalidf("what this account may do follows from its groups in the directory, or from its admission: change those")
	}
	cmd := accountCommand{
		Number:         number,
		IfRevision:     c.IfRevision,
		Roles:          c.Roles,
		Groups:         c.Groups,
		DisabledReason: c.DisabledReason,
		Constraints:    constraints,
	}
	if c.Profile != nil {
		c.Profile.Name = old.Name // immutable, because sessions, tokens and the audit identify users by it
		if err := c.Profile.check(); err != nil {
			return old, err
		}
		cmd.Profile = svc.encryptProfile(*c.Profile)
	}
	if c.Until != nil {
		ns := timeutil.ToNanos(*c.Until) // 0 means that the account never expires
		cmd.Until = &ns
	}
	if _, err := svc.propose(ctx, KindAccount, cmd); err != nil {
		return Account{}, err
	}
	return svc.Account(number)
}

// Reset removes a user's second factors, recovery codes and locks. For a local account, it also sets and returns a new
// first password.
func (svc *Service) Reset(ctx context.Context, number uint32) (password string, err error) {
	a, err := svc.loadAccount(number)
	if err != nil {
		return "", err
	}
	// This command removes the account's second factors, recovery codes and locks.
	c := credentialCommand{Number: number, Reset: true}
	if a.Source == "" {
		password = firstPassword()
		c.Password = svc.newVerifier(password)
		c.MustChangePassword = true
	}
	if _, err = svc.propose(ctx, KindCredentials, c); err != nil {
		return "", err
	}
	svc.throttle.reset(number)
	return password, nil
}

// firstPasswordTTL is how long a first password, which another person has seen, is valid.
const firstPasswordTTL = 7 * day

func firstPassword() string {
	s := randomText(16)
	return s[:4] + "-" + s[4:8] + "-" + s[8:12] + "-" + s[12:]
}

// setSetting replaces one of the site's settings.
func (svc *Service) setSetting(ctx context.Context, kind uint16, value any, auditText string) error {
	raw, err := json.Marshal(value)
	if err == nil {
		_, err = svc.propose(ctx, kind, settingCommand{Value: raw, AuditText: auditText})
	}
	return err
}

// Unlock unlocks an account that was locked after failures or for being unused.
func (svc *Service) Unlock(ctx context.Context, number uint32) error {
	svc.throttle.reset(number)
	// A lock command with only the account's number removes the lock.
	_, err := svc.propose(ctx, KindLock, lockCommand{Number: number})
	return err
}

// propose commits a command to the ledger, the site's replicated database, and returns the number of the affected
// account.
func (svc *Service) propose(ctx context.Context, kind uint16, body any) (uint32, error) {
	if readOnlyErr := svc.cfg.ReadOnly(); readOnlyErr != nil {
		return 0, readOnlyErr
	}
	v, err := svc.cfg.Ledger.ProposeJSON(ctx, kind, body)
	var r *ledger.Refusal
	if errors.As(err, &r) && r.Code == codeUnknown {
		return 0, ErrUnknown
	}
	if err != nil {
		return 0, err
	}
	if svc.cfg.WaitApplied != nil {
		svc.cfg.WaitApplied(ctx)
	}
	return decodeNumber(v), nil
}
