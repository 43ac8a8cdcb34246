package user

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/auth/user/assertion"
)

// Admission allows users of a site above to log in here as visitors, for a limited time. A visitor logs in with a pass,
// which is the home site's signed statement about the user.
//
// If Name is set, the admission gives Roles to that one user. Otherwise it delegates Roles: any user who holds one of
// them at the site above also holds it here.
type Admission struct {
	ID    string    `json:"id,omitempty"`
	Site  string    `json:"site" maxLength:"16"`
	Name  string    `json:"name,omitempty" maxLength:"64"`
	Roles []Role    `json:"roles"`
	Until time.Time `json:"until" format:"expiry"`
}

const (
	admissionDaysMax = 366
	admissionContext = "fengsui user admission v1"
	passFactor       = "pass"
)

// Admit creates an admission for users of a site above.
func (svc *Service) Admit(ctx context.Context, a Admission) (Admission, error) {
	site, err := identity.ParseSite(a.Site)
	remaining := time.Until(a.Until)
	switch {
	case err != nil || !svc.cfg.Tree.Above(site, svc.cfg.Site):
		return a, invalidf("%q is no site above %s", a.Site, svc.cfg.Site)
	case remaining <= 0 || remaining > admissionDaysMax*day:
		return a, invalidf("an admission ends within the next %d days", admissionDaysMax)
	case len(a.Roles) == 0:
		return a, invalidf("an admission needs a role")
	}
	a.ID = randomText(8)
	// union sorts the roles and removes duplicates.
	a.Roles = union(a.Roles)
	record := admissionRecord{ID: a.ID, Site: site.String(), Roles: a.Roles, Until: a.Until.UnixNano()}
	if err = checkRoles(a.Roles); err == nil && a.Name != "" {
		// An admission for one user must not give that user conflicting roles. The user's name is stored encrypted.
		constraints := defaultConstraints()
		record.Name = svc.cfg.Sealer.Seal(nil, []byte(a.Name), []byte(admissionContext))
		err = cmp.Or(checkName(a.Name), constraints.check(a.Roles))
	}
	if err == nil {
		_, err = svc.propose(ctx, KindAdmission, admissionCommand{Admission: record})
	}
	return a, err
}

// EndAdmission ends an admission early, together with the sessions of the visitors that it admitted.
func (svc *Service) EndAdmission(ctx context.Context, id string) error {
	_, err := svc.propose(ctx, KindAdmission, admissionCommand{Admission: admissionRecord{ID: id}, End: true})
	return err
}

// Admissions lists the unexpired admissions. Those of named users come first, and those with the same name are sorted
// by latest expiry first.
func (svc *Service) Admissions() ([]Admission, error) {
	all, err := listRecords[admissionRecord](svc, prefixAdmission)
	out := []Admission{}
	for _, r := range all {
		var name []byte
		if r.Name != nil {
			name, err = svc.cfg.Sealer.Open(nil, r.Name, []byte(admissionContext))
			if err != nil {
				return nil, fmt.Errorf("read admission %s: %w", r.ID, err)
			}
		}
		if until := timeutil.FromNanos(r.Until); until.After(time.Now()) {
			out = append(out, Admission{ID: r.ID, Site: r.Site, Name: string(name), Roles: r.Roles, Until: until})
		}
	}
	slices.SortStableFunc(out, func(x, y Admission) int {
		return cmp.Or(cmp.Compare(y.Name, x.Name), y.Until.Compare(x.Until))
	})
	return out, err
}

// rolesFor returns the roles that the admission gives to the bearer of a pass.
func (a *Admission) rolesFor(p *assertion.Pass) []Role {
	switch {
	case a.Site != p.From.String():
		return nil
	case a.Name == "":
		return slices.DeleteFunc(slices.Clone(a.Roles), func(r Role) bool {
			return !slices.Contains(p.Roles, string(r))
		})
	case strings.EqualFold(a.Name, p.Name):
		return a.Roles
	}
	return nil
}

// IssuePass returns a signed pass with which a user who is logged in here can log in at a site below.
func (svc *Service) IssuePass(ctx context.Context, s *Session, to string) (string, error) {
	site, err := identity.ParseSite(to)
	switch {
	case err != nil || !svc.cfg.Tree.Above(svc.cfg.Site, site):
		return "", invalidf("%q is no site below %s", to, svc.cfg.Site)
	// The account is itself a visitor's. Only the user's home site can issue a pass.
	case s.Account.Source == SourceAbove:
		return "", invalidf("a visitor fetches passes at home")
	}
	p := assertion.Pass{
		From:     svc.cfg.Site,
		To:       site,
		Name:     s.Account.Name,
		FullName: s.Account.FullName,
		// Issuer is this site's name, which becomes the visitor's organisation.
		Unit:   svc.cfg.Issuer,
		Issued: time.Now(),
	}
	for _, r := range s.Account.Roles {
		if r.IsBuiltIn() { // site-defined roles have no meaning at other sites
			p.Roles = append(p.Roles, string(r))
		}
	}
	svc.cfg.Audit.RecordEvent(ctx, site.String(), "pass made")
	return p.Sign(svc.cfg.Signer)
}

// LoginVisitor logs in the bearer of a pass, which is a site's signed statement about one of its users. A valid
// admission must cover that user.
func (svc *Service) LoginVisitor(ctx context.Context, encodedPass string, from netip.Addr) (LoginResult, error) {
	now := time.Now()
	p, err := assertion.Verify(encodedPass, svc.cfg.Site, svc.cfg.Tree, svc.cfg.Trust, now)
	if err != nil {
		svc.auditFailure(ctx, nil, from, failInvalidPass)
		return LoginResult{}, &DeniedError{Step: StepExternal, Reason: err.Error()}
	}
	admissions, err := svc.Admissions()
	if err != nil {
		return LoginResult{}, err
	}
	i := slices.IndexFunc(admissions, func(admission Admission) bool { return len(admission.rolesFor(p)) > 0 })
	if i < 0 {
		return LoginResult{}, svc.denyWithReason(ctx, nil, from, failNoAdmission)
	}
	cmd := accountCommand{
		Source:    SourceAbove,
		Admission: admissions[i].ID,
		Roles:     admissions[i].rolesFor(p),
		Until:     new(admissions[i].Until.UnixNano()),
	}
	// Create or update the visitor's account, and then check that it is not inactive, locked or otherwise barred. An
	// empty denialReason means that the login may proceed. The visitor's name serves both as the account's name and as
	// the user's identifier at the external source.
	account, denialReason := svc.syncExternalAccount(ctx, Profile{
		Name:     visitorName(p),
		FullName: p.FullName,
		Unit:     p.Unit,
	},
		visitorName(p), cmd)
	if denialReason == "" {
		denialReason = svc.checkBarred(account, now)
	}
	if denialReason != "" {
		return LoginResult{}, svc.denyWithReason(ctx, account, from, denialReason)
	}
	// Run passCheck as a throttled authentication attempt. The check records the pass as used, so that it cannot be
	// replayed. StepExternal names the stage of the login that a denial refers to.
	if _, err := svc.attemptAuthentication(ctx, account, from, StepExternal, svc.passCheck(encodedPass)); err != nil {
		return LoginResult{}, err
	}
	token, err := svc.beginSession(ctx, account, from.String(), passFactor+" of "+p.From.String(), now)
	return LoginResult{Token: token, FullName: p.FullName}, err
}

// visitorName returns the name of a visitor's account.
func visitorName(p *assertion.Pass) string { return p.Name + "@" + p.From.String() }

// passCheck returns a check that accepts a pass only if it names the account's user and is newer than the last pass
// used. The check returns passFactor if it accepts the pass, and "" otherwise.
func (svc *Service) passCheck(encodedPass string) factorCheck {
	return func(ctx context.Context, account *storedAccount, now time.Time) (string, error) {
		p, err := assertion.Verify(encodedPass, svc.cfg.Site, svc.cfg.Tree, svc.cfg.Trust, now)
		namesThisUser := err == nil && account.Source == SourceAbove &&
			slices.Equal(account.NameIndex, svc.nameIndex(visitorName(p)))
		if namesThisUser && p.Issued.UnixNano() > account.LastPassIssuedAt {
			// consumeProof records that a one-time credential was used. Its Step field is a value that must increase
			// with each use, which for a pass is the issue time.
			return svc.consumeProof(ctx, passFactor, credentialCommand{
				Number:       account.Number,
				UsedFactorID: passFactor,
				Step:         p.Issued.UnixNano(),
			})
		}
		return "", nil
	}
}
