package user

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"fengsui/node/auth/user/idp"
)

// Who vouches for an account that has no password here.
const (
	SourceLDAP  = "ldap"
	SourceOIDC  = "oidc"
	SourceAbove = "above" // a site above: see Admission
)

const directoriesContext = "fengsui user directories v1"

// ErrNoProvider says that nobody can log in through an OpenID provider now. Why stands in the node's log: it is not for strangers.
var ErrNoProvider = errors.New("there is no identity provider, or it does not answer")

func (svc *Service) directories() (d idp.Directories, err error) {
	var sealed []byte
	if err := svc.loadSetting(keyDirectories, &sealed); err != nil || sealed == nil {
		return d, err
	}
	plain, err := svc.cfg.Sealer.Open(nil, sealed, []byte(directoriesContext))
	if err != nil {
		return d, fmt.Errorf("read the settings of directories: %w", err)
	}
	err = json.Unmarshal(plain, &d)
	return d, err
}

// Directories returns those that the site believes, without their secrets.
func (svc *Service) Directories() (idp.Directories, error) {
	d, err := svc.directories()
	return d.Public(), err
}

// SetDirectories replaces them. A secret that is left out stays, for the same server.
func (svc *Service) SetDirectories(ctx context.Context, d idp.Directories) error {
	if err := d.Check(); err != nil {
		return invalidf("%v", err)
	}
	old, err := svc.directories()
	if err != nil {
		return err
	}
	d.KeepSecrets(old)
	plain, err := json.Marshal(d)
	if err != nil {
		return fmt.Errorf("encode the settings of directories: %w", err)
	}
	var servers []string
	if d.LDAP != nil {
		servers = append(servers, d.LDAP.URL)
	}
	if d.OIDC != nil {
		servers = append(servers, d.OIDC.Issuer)
	}
	return svc.setSetting(ctx, KindDirectories, svc.cfg.Sealer.Seal(nil, plain, []byte(directoriesContext)), "directories: "+cmp.Or(joinWithCommas(servers), "none"))
}

// loginLDAP returns the account of somebody whose password the directory takes.
func (svc *Service) loginLDAP(ctx context.Context, name, password string) (*storedAccount, failure) {
	d, err := svc.directories()
	if err == nil && d.LDAP == nil {
		return nil, failPassword
	}
	var p idp.Person
	if err == nil {
		p, err = d.LDAP.Login(ctx, name, password)
	}
	switch {
	case errors.Is(err, idp.ErrDenied):
		return nil, failPassword
	case err != nil:
		svc.log.Warn("the directory could not be asked", "error", err)
		return nil, failDirectory
	}
	return svc.syncDirectoryUser(ctx, SourceLDAP, p)
}

// BeginOIDC returns where a browser logs in, and a ticket that it keeps to itself until it is back.
func (svc *Service) BeginOIDC(ctx context.Context, from netip.Addr) (url, ticket string, err error) {
	d, err := svc.directories()
	if err != nil || d.OIDC == nil {
		return "", "", cmp.Or(err, ErrNoProvider)
	}
	flow, err := d.OIDC.Begin(ctx)
	if err != nil {
		svc.log.Warn("the identity provider could not be asked", "error", err)
		return "", "", ErrNoProvider
	}
	ticket, err = svc.challenges.add(pendingChallenge{purpose: forProvider, from: sourcePrefix(from), flow: flow}, time.Now())
	return flow.URL, ticket, err
}

// FinishOIDC is the first step of a login for who comes back from the provider.
func (svc *Service) FinishOIDC(ctx context.Context, ticket, state, code string, from netip.Addr) (LoginResult, error) {
	w, ok := svc.challenges.redeem(ticket, time.Now(), false)
	if !ok || w.purpose != forProvider {
		return LoginResult{}, ErrNoSession
	}
	p, err := w.flow.Finish(ctx, state, code)
	if err != nil {
		svc.log.Warn("a login through the identity provider has failed", "error", err)
		return LoginResult{}, svc.denyWithReason(ctx, nil, from, failProvider)
	}
	a, reason := svc.syncDirectoryUser(ctx, SourceOIDC, p)
	if reason == "" {
		reason = svc.checkBarred(a, time.Now())
	}
	if reason != "" {
		return LoginResult{}, svc.denyWithReason(ctx, a, from, reason)
	}
	return svc.continueLogin(ctx, a, from, SourceOIDC)
}

// syncDirectoryUser returns the account of somebody whom a directory vouches for, in the groups that it has them in today.
func (svc *Service) syncDirectoryUser(ctx context.Context, source string, p idp.Person) (*storedAccount, failure) {
	all, err := svc.Groups()
	if err != nil {
		return nil, failAccount
	}
	var groupNames []string
	for _, g := range all {
		if g.External != "" && slices.ContainsFunc(p.Groups, func(name string) bool { return idp.SameGroup(name, g.External) }) {
			groupNames = append(groupNames, g.Name)
		}
	}
	if len(groupNames) == 0 {
		svc.log.Warn("a login was refused: no group of this site has one of the person's groups as its external name", "source", source, "name", p.Name, "groups", p.Groups)
		return nil, failGroup
	}
	return svc.syncExternalAccount(ctx, Profile{Name: p.Name, Full: p.Full, Unit: p.Unit}, p.Subject, accountCommand{Source: source, Groups: groupNames})
}

// syncExternalAccount makes the account of somebody whom others vouch for, or brings it up to date. It never hands them one that was made for somebody else.
func (svc *Service) syncExternalAccount(ctx context.Context, p Profile, subject string, c accountCommand) (*storedAccount, failure) {
	c.Subject, c.Charter = svc.cfg.Sealer.BlindIndex("user subject", []byte(c.Source+" "+subject)), defaultConstraints()
	a, err := svc.loadAccountByName(p.Name)
	switch {
	case errors.Is(err, ErrUnknown):
		c.Index, c.Profile, err = svc.nameIndex(p.Name), svc.encryptProfile(p), p.check()
	case err != nil:
	case !bytes.Equal(a.Subject, c.Subject):
		return nil, failName
	case a.Admission == c.Admission && (c.Roles == nil || slices.Equal(a.Roles, c.Roles)) && (c.Groups == nil || slices.Equal(a.Groups, c.Groups)):
		return a, ""
	default:
		c.Number = a.Number
	}
	if err == nil {
		_, err = svc.propose(ctx, KindAccount, c)
	}
	if err == nil {
		a, err = svc.loadAccountByName(p.Name)
	}
	if err != nil {
		svc.log.Warn("an account could not be made or brought up to date", "source", c.Source, "error", err)
		return nil, failAccount
	}
	return a, ""
}
