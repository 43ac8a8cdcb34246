package threatintel

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore"
)

// These sources hold the indicators that a site has adopted from the sites below it. User-defined sources cannot have
// these names. Two reporting sites are independent unless they are in the subtree of the same direct child.
const (
	SourceAdopted     = "@adopted"     // adopted by an analyst, or reported by independent sites
	SourceUnconfirmed = "@unconfirmed" // reported by one trusted site
)

// Adopted is an indicator that this site has accepted from the sites below. It embeds a claim, which is one source's
// statement about one value. AlertOnly means that the indicator is unconfirmed: it raises alerts, but they trigger no
// automatic response.
type Adopted struct {
	claim.Claim
	Added     time.Time
	AlertOnly bool
}

// Adoptions supplies the adopted indicators.
type Adoptions interface {
	// Indicators lists the adopted indicators, oldest first, with a version number that changes when they do.
	Indicators() ([]Adopted, uint64, error)
	Watch() <-chan struct{}
	// Repeat returns the changes that repeat the adoptions between two catalogues, unless later decisions overtake them.
	Repeat(before, after []Adopted) ([]docstore.Change, error)
}

// Evidence describes how a site obtained an indicator.
type Evidence struct {
	// Basis is how the site came by the indicator. "hand" means that a user entered it.
	Basis string `json:"basis" enum:"hand,import,alert,honeypot,file"`
	// Source is the name of the source from which the indicator was imported, if Basis is "import".
	Source string `json:"source,omitempty" doc:"import: the name of the source"`
	// Alert is the ID of the alert group from which the indicator was taken. The ID is the same at every site. Title
	// and TitleZH are the group's title in English and Chinese.
	Alert   string    `json:"alert,omitempty" doc:"the group of alerts, which has the same ID at every tier"`
	Title   string    `json:"title,omitempty" doc:"of those alerts"`
	TitleZH string    `json:"title_zh,omitempty"`
	First   time.Time `json:"first,omitzero"`
	Last    time.Time `json:"last,omitzero"`
}

// Report is one site's report of a Candidate.
type Report struct {
	// Origin is the site that made the report. This site has verified the report's signature.
	Origin identity.Site `json:"origin" doc:"its signature was verified at this site"`
	// Via is the direct child that is responsible for Origin, or this site.
	Via         identity.Site `json:"via" doc:"the direct child that answers for the origin, or this site"`
	Confidence  int           `json:"confidence"`
	Description string        `json:"description,omitempty"`
	Received    time.Time     `json:"received"`
	Evidence
}

// Candidate is an indicator that sites below have reported. Its Profile holds the descriptive fields, such as the kind,
// the malware family and the severity.
type Candidate struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	claim.Profile
	State string `json:"state" enum:"new,adopted,rejected,held"`
	// HoldReason says why the candidate is held back as a likely false positive. A candidate is held back by a guard,
	// which is a check against warning lists (lists of values known to be harmless) or the site's own assets.
	HoldReason string `json:"why,omitempty" doc:"a guard holds it"`
	By         string `json:"by,omitempty" doc:"the person who has adopted or rejected it"`
	// Rule is the rule that adopted the candidate automatically, if any. "sites" means that enough independent sites
	// reported it, and "trusted" that a trusted site did.
	Rule      string `json:"rule,omitempty" enum:"sites,trusted" doc:"that has adopted it"`
	AlertOnly bool   `json:"alert_only,omitempty" doc:"its alerts trigger no automatic response"`
	// IndependentReporters counts how many of this site and its direct children have reported the candidate.
	IndependentReporters int `json:"independent" doc:"how many of this site and its direct children have reported it"`
	// Reports lists the reports, the earliest first.
	Reports   []Report   `json:"reports" doc:"the first first"`
	Sightings []Sighting `json:"sightings,omitempty"`
}

func (svc *Service) adopted() ([]Adopted, uint64, error) {
	if svc.cfg.Adoptions == nil {
		return nil, 0, nil
	}
	return svc.cfg.Adoptions.Indicators()
}

func (svc *Service) watchAdopted() <-chan struct{} {
	if svc.cfg.Adoptions == nil {
		return nil
	}
	return svc.cfg.Adoptions.Watch()
}

// adoptedCatalogueSources returns the adopted indicators as sources for the catalogue, the signed list of sources that
// is distributed to the sites below. The sources have the kind claim.ManualSource, so their claims are stored in the
// catalogue itself. Unlike manual entries, they are subject to all guards.
func adoptedCatalogueSources(adopted []Adopted) (list []catalogueSource) {
	for _, name := range []string{SourceAdopted, SourceUnconfirmed} {
		// Trust is the source's reliability in percent.
		s := catalogueSource{Name: name, Kind: claim.ManualSource, Trust: 100}
		for _, a := range adopted {
			source := SourceAdopted
			if a.AlertOnly {
				source = SourceUnconfirmed
			}
			if source == name {
				s.InlineClaims = append(s.InlineClaims, datedClaim{Claim: a.Claim, Added: a.Added})
			}
		}
		if s.InlineClaims != nil {
			list = append(list, s)
		}
	}
	return list
}

// discountUnconfirmed prevents the report of a single site from triggering a response. e combines the claims of all
// sources about one value, and is active if its matches raise alerts. If the unconfirmed claims are all that makes e
// active, e is marked AlertOnly. If the other claims make it active too, its confidence and severity are recomputed
// from those alone.
func (e *Entry) discountUnconfirmed(now time.Time) {
	isUnconfirmed := func(v claim.WeightedClaim) bool { return v.Source == SourceUnconfirmed }
	if !slices.ContainsFunc(e.WeightedClaims, isUnconfirmed) {
		return
	}
	confirmedClaims := slices.DeleteFunc(slices.Clone(e.WeightedClaims), isUnconfirmed)
	// Weigh combines the claims into one confidence and one standing, which holds a state such as Active.
	confidence, standing := claim.Weigh(confirmedClaims, now)
	if standing.State != claim.Active {
		e.AlertOnly = e.State == claim.Active
		return
	}
	// Join merges the descriptive fields of the claims.
	e.Profile = claim.Join(confirmedClaims)
	e.Standing = standing
	e.Confidence = confidence
	// Keep the unconfirmed claims, but move them to the end, because alerts name the source of the first claim.
	unconfirmedClaims := slices.DeleteFunc(e.WeightedClaims, func(v claim.WeightedClaim) bool {
		return !isUnconfirmed(v)
	})
	e.WeightedClaims = append(confirmedClaims, unconfirmedClaims...)
}

// GuardFunc returns a function that gives the reason why a value must not be shared or adopted, or "" if it may be.
func (svc *Service) GuardFunc() func(*claim.Claim) string {
	// svc.view holds the current snapshot of the intelligence store.
	v := svc.view.Load()
	ownGuard := sync.OnceValue(svc.ownAssetsGuard)
	return func(c *claim.Claim) string {
		if e := v.entryByKey(c.Key(), svc.cfg.Docs.Clock.Now()); e != nil && e.State == claim.Dismissed {
			return "dismissed as harmless"
		}
		// feedGuard is the guard for indicators from feeds, and includes the warning lists. ownGuard protects the hosts
		// that the site is known to have.
		return cmp.Or(guardReason(&v.feedGuard, c), guardReason(ownGuard(), c))
	}
}

// Sightings lists the sites that have seen a value, ordered by first sighting.
func (svc *Service) Sightings(key string) []Sighting {
	allSites := svc.scopeFilter("")
	return svc.sightings.bySite(key, allSites)
}

// Changed returns a channel that is closed when the intelligence store changes.
func (svc *Service) Changed() <-chan struct{} { return svc.view.Load().replaced }

// ParseValue parses an indicator's value, or its key in the form kind:value.
func ParseValue(text string) (claim.Claim, error) { return parseValueOrKey("", text) }
