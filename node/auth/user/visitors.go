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
	"fengsui/node/auth/user/assertion"
)

// Admission lets people of a site above in, for a time. With a name it is for that person, in these roles. Without one it delegates the roles:
// whoever holds one of them above holds it here.
type Admission struct {
	ID    string    `json:"id,omitempty"`
	Site  string    `json:"site" maxLength:"16"`
	Name  string    `json:"name,omitempty" maxLength:"64"`
	Roles []Role    `json:"roles"`
	Until time.Time `json:"until"`
}

const (
	admissionDaysMax = 366
	admissionContext = "fengsui user admission v1"
	passFactor       = "pass"
)

// Admit lets people of a site above in.
func (b *Service) Admit(ctx context.Context, a Admission) (Admission, error) {
	site, err := identity.ParseSite(a.Site)
	switch left := time.Until(a.Until); {
	case err != nil || !b.cfg.Tree.Above(site, b.cfg.Site):
		return a, invalidf("%q is no site above %s", a.Site, b.cfg.Site)
	case left <= 0 || left > admissionDaysMax*day:
		return a, invalidf("an admission ends within the next %d days", admissionDaysMax)
	case len(a.Roles) == 0:
		return a, invalidf("an admission needs a role")
	}
	a.ID, a.Roles = randomText(8), union(a.Roles)
	r := admissionRecord{ID: a.ID, Site: site.String(), Roles: a.Roles, Until: a.Until.UnixNano()}
	if err = checkRoles(a.Roles); err == nil && a.Name != "" {
		c := ourCharter()
		r.Name, err = b.cfg.Sealer.Seal(nil, []byte(a.Name), []byte(admissionContext)), cmp.Or(checkName(a.Name), c.check(a.Roles))
	}
	if err == nil {
		_, err = b.propose(ctx, KindAdmission, admissionCommand{Admission: r})
	}
	return a, err
}

// EndAdmission ends one before its time, and the sessions of those who came by it.
func (b *Service) EndAdmission(ctx context.Context, id string) error {
	_, err := b.propose(ctx, KindAdmission, admissionCommand{Admission: admissionRecord{ID: id}, End: true})
	return err
}

// Admissions lists those that stand: first those of named people, and the longest first.
func (b *Service) Admissions() ([]Admission, error) {
	all, err := listed[admissionRecord](b, prefixAdmission)
	out := []Admission{}
	for _, r := range all {
		var name []byte
		if r.Name != nil {
			if name, err = b.cfg.Sealer.Open(nil, r.Name, []byte(admissionContext)); err != nil {
				return nil, fmt.Errorf("read admission %s: %w", r.ID, err)
			}
		}
		if until := moment(r.Until); until.After(time.Now()) {
			out = append(out, Admission{ID: r.ID, Site: r.Site, Name: string(name), Roles: r.Roles, Until: until})
		}
	}
	slices.SortStableFunc(out, func(x, y Admission) int { return cmp.Or(cmp.Compare(y.Name, x.Name), y.Until.Compare(x.Until)) })
	return out, err
}

// grants returns the roles that an admission gives to the bearer of a pass.
func (a *Admission) grants(p *assertion.Pass) []Role {
	switch {
	case a.Site != p.From.String():
		return nil
	case a.Name == "":
		return slices.DeleteFunc(slices.Clone(a.Roles), func(r Role) bool { return !slices.Contains(p.Roles, string(r)) })
	case strings.EqualFold(a.Name, p.Name):
		return a.Roles
	}
	return nil
}

// Pass vouches for somebody who is logged in here, to a site below.
func (b *Service) Pass(ctx context.Context, s *Session, to string) (string, error) {
	site, err := identity.ParseSite(to)
	switch {
	case err != nil || !b.cfg.Tree.Above(b.cfg.Site, site):
		return "", invalidf("%q is no site below %s", to, b.cfg.Site)
	case s.Account.Source == SourceAbove:
		return "", invalidf("a visitor fetches passes at home")
	}
	p := assertion.Pass{From: b.cfg.Site, To: site, Name: s.Account.Name, Full: s.Account.Full, Unit: b.cfg.Issuer, Issued: time.Now()}
	for _, r := range s.Account.Roles {
		if r.BuiltIn() { // a site's own roles mean nothing elsewhere
			p.Roles = append(p.Roles, string(r))
		}
	}
	b.cfg.Audit.Happened(ctx, site.String(), "pass made")
	return p.Sign(b.cfg.Signer)
}

// Visit logs in the bearer of a pass, if an admission stands for them.
func (b *Service) Visit(ctx context.Context, text string, from netip.Addr) (Welcome, error) {
	now := time.Now()
	p, err := assertion.Verify(text, b.cfg.Site, b.cfg.Tree, b.cfg.Trust, now)
	if err != nil {
		b.failed(ctx, nil, from, failPass)
		return Welcome{}, &Denied{What: StepOthers, Why: err.Error()}
	}
	all, err := b.Admissions()
	if err != nil {
		return Welcome{}, err
	}
	i := slices.IndexFunc(all, func(a Admission) bool { return len(a.grants(p)) > 0 })
	if i < 0 {
		return Welcome{}, b.turnAway(ctx, nil, from, failAdmission)
	}
	terms := accountCommand{Source: SourceAbove, Admission: all[i].ID, Roles: all[i].grants(p), Until: new(all[i].Until.UnixNano())}
	a, why := b.mirror(ctx, Profile{Name: visitor(p), Full: p.Full, Unit: p.Unit}, visitor(p), terms)
	if why == "" {
		why = b.barred(a, now)
	}
	if why != "" {
		return Welcome{}, b.turnAway(ctx, a, from, why)
	}
	if _, err := b.try(ctx, a, from, StepOthers, b.byPass(text)); err != nil {
		return Welcome{}, err
	}
	token, err := b.begin(ctx, a, from.String(), passFactor+" of "+p.From.String(), now)
	return Welcome{Token: token, Full: p.Full}, err
}

// visitor is the name of a visitor's account.
func visitor(p *assertion.Pass) string { return p.Name + "@" + p.From.String() }

func (b *Service) byPass(text string) prover {
	return func(ctx context.Context, a *stored, now time.Time) (string, error) {
		p, err := assertion.Verify(text, b.cfg.Site, b.cfg.Tree, b.cfg.Trust, now)
		if err == nil && a.Source == SourceAbove && slices.Equal(a.Index, b.index(visitor(p))) && p.Issued.UnixNano() > a.Passed {
			return b.spend(ctx, passFactor, proofCommand{Number: a.Number, Used: passFactor, Step: p.Issued.UnixNano()})
		}
		return "", nil
	}
}
