// Package exchange exchanges incidents and warnings with third-party platforms. A platform's report becomes a case of
// this site exactly once, and is then handled under the site's emergency response plan like any other case. A stored
// receipt for each report lets a repeated report be recognized. Each platform is identified by a site code of its own.
// docs/en/platforms.md is the contract.
package exchange

import (
	"context"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/docstore"
)

const (
	listMax                 = 100 // incidents or warnings in one response
	openCasesPerPlatformMax = 20  // cases that one platform's reports may keep open
	receiptsPerPlatformMax  = 200 // beyond this, the oldest receipts whose cases are not open are removed
	platformsMax            = 64  // per site
)

// Service serves third-party platforms. It is safe for concurrent use.
type Service struct {
	cases    *cases.Engine
	store    *docstore.Store
	receipts *docstore.Collection[*receipt]
}

// New returns a Service, which reads the store lazily. The collection of receipts is sized at twice the amount that all
// platforms together may keep.
func New(engine *cases.Engine, store *docstore.Store) *Service {
	return &Service{
		engine,
		store,
		docstore.Open[*receipt](store, "platform-reports", 2*platformsMax*receiptsPerPlatformMax),
	}
}

// SharedIncident is the status of an incident at this site, as shown to a platform.
type SharedIncident struct {
	Number   string     `json:"number"`
	ID       string     `json:"id,omitempty" doc:"under which the platform has reported it; absent: the site opened it from the platform's alerts"`
	Title    string     `json:"title"`
	Class    cases.Word `json:"class,omitzero"`
	Level    int        `json:"level,omitempty" doc:"1 is the gravest; absent: not graded yet"`
	Stage    cases.Word `json:"stage"`
	Occurred time.Time  `json:"occurred"`
	Changed  time.Time  `json:"changed"`
}

// SharedWarning is an early warning in force, as shown to a platform. Its Colour states its severity.
type SharedWarning struct {
	Number  string            `json:"number"`
	Issuer  identity.Site     `json:"issuer"`
	Title   string            `json:"title"`
	Colour  string            `json:"colour"`
	Issued  time.Time         `json:"issued"`
	Changed time.Time         `json:"changed"`
	Fields  map[string]string `json:"fields" doc:"of its latest notice, by the names of the issuer's plan"`
}

// platformCaller returns the caller that reads and writes cases for a platform. It has staff rights, so this package
// must decide which data the platform gets.
func platformCaller(platform identity.Site) cases.Caller {
	return cases.Caller{Person: cases.Person{Name: "platform " + platform.String()}, Staff: true}
}

// Incidents lists the newest open incidents that a platform has reported, or that are based on its alerts.
func (s *Service) Incidents(ctx context.Context, platform identity.Site) ([]SharedIncident, error) {
	receipts, err := s.receiptsOf(platform)
	if err != nil {
		return nil, err
	}
	referenceByNumber := map[string]string{} // maps a case number to the platform's own ID for the incident
	list := []SharedIncident{}
	for _, r := range receipts {
		referenceByNumber[r.Number] = r.Reference
	}
	// The ID of an alert group begins with the code of the site or platform that raised its alerts.
	isPlatformAlertGroup := func(group string) bool { return strings.HasPrefix(group, platform.String()+"-") }
	err = s.cases.Each(ctx, platformCaller(platform), cases.Filter{Kind: cases.KindIncident, State: "open"},
		func(r *cases.Row) bool {
			if id := referenceByNumber[r.Number]; id != "" || slices.ContainsFunc(r.Groups, isPlatformAlertGroup) {
				list = append(list, SharedIncident{
					Number:   r.Number,
					ID:       id,
					Title:    r.Title,
					Class:    r.Class,
					Level:    r.Level.Rank,
					Stage:    r.Stage,
					Occurred: r.Occurred,
					Changed:  r.Changed,
				})
			}
			return len(list) < listMax
		})
	return list, err
}

// Warnings lists the newest warnings in force that apply to a platform's site code, with personal data masked.
func (s *Service) Warnings(ctx context.Context, platform identity.Site) ([]SharedWarning, error) {
	views, err := s.cases.WarningsFor(ctx, platform, listMax)
	list := []SharedWarning{}
	for _, v := range views {
		w := SharedWarning{
			Number:  v.Number,
			Issuer:  v.Site,
			Title:   v.Title,
			Colour:  v.Colour.EN,
			Issued:  v.Sent,
			Changed: v.Changed,
			Fields:  map[string]string{},
		}
		// Reports holds the notices that were sent for the warning. The last one is its current text.
		if n := len(v.Reports); n > 0 {
			for _, f := range v.Reports[n-1].Fields {
				w.Fields[f.Name] = s.cases.Mask(f.Value)
			}
		}
		list = append(list, w)
	}
	return list, err
}
