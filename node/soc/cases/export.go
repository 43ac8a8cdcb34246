package cases

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/plan"
)

// Export holds everything that is needed to recompute a case's deadlines and whether they were met, as one site held
// it. Its JSON names are part of the file format.
type Export struct {
	Number   string          `json:"number"`
	Site     identity.Site   `json:"site"`
	At       time.Time       `json:"at"`
	Events   []archivedEvent `json:"events"`
	Calendar string          `json:"calendar"` // the calendar of working days, as text
	Plan     []byte          `json:"plan"`     // the emergency plan, packed; the case's first event has its digest

	// StatutoryHolidays says that these were days off in the years that Calendar does not cover.
	StatutoryHolidays bool `json:"statutory_holidays,omitempty"`
}

// Export returns a case in the form that may leave the site: masked, and without drafts. Only the site's own staff may
// export it.
func (e *Engine) Export(ctx context.Context, who Caller, number string) (*Export, error) {
	if !who.Staff {
		return nil, staffOnly()
	}
	c, err := e.load(ctx, who, number)
	if err != nil {
		return nil, err
	}
	// c.edition is the case's emergency plan, together with the texts of the plans that it is based on.
	x := &Export{Number: number, Site: c.localSite, At: c.now, Calendar: c.calendar.Text(), Plan: c.edition.Pack()}
	x.StatutoryHolidays = true
	for _, ev := range c.allEvents {
		// Each event is stored as an act, a replicated record whose Case.Home names the site that it is filed under. An
		// event filed under another site than the case's own is exported only if the replay of the case accepted it,
		// which c.byID shows. The reason is that any site below can write under this case number, and one forged
		// receipt (an event that acknowledges another one) would invalidate the whole file.
		a := ev.act
		isAcceptable := a.Case.Home == c.Site || c.byID[a.ID] != nil
		// topicLocal holds drafts and the notices that this site has sent, which never leave the site.
		if a.Case.Topic != topicLocal && isAcceptable {
			archived := archivedEvent{
				ID:      a.ID,
				Topic:   a.Case.Topic,
				Home:    a.Case.Home,
				Origin:  a.Origin, // the site that recorded the event
				Entered: a.At,
				Event:   *ev,
			}
			archived.Event.eventTexts = e.maskTexts(ev.eventTexts)
			x.Events = append(x.Events, archived)
		}
	}
	return x, nil
}

// Evaluate replays the case as its site did at the time of the export. It uses no other input. It returns the case's
// summary and its clocks, each of which tracks one deadline.
func (e *Export) Evaluate() (Row, []Clock, error) {
	sites := []identity.Site{e.Site}
	var events []*event
	for _, archived := range e.Events {
		archived.Event.act = acts.Act{
			ID:     archived.ID,
			Case:   acts.Case{Topic: archived.Topic, Home: archived.Home, Key: e.Number},
			Origin: archived.Origin,
			At:     archived.Entered,
		}
		events = append(events, &archived.Event)
		sites = append(sites, archived.Home, archived.Origin)
	}
	if slices.ContainsFunc(sites, func(s identity.Site) bool {
		_, err := identity.ParseSite(s.String())
		return err != nil
	}) {
		return Row{}, nil, invalidf("the export names a site that cannot be")
	}
	// Find the event that opened the case. Its Header holds the attributes that the case was opened with, including the
	// digest of the plan.
	opening := findOpening(e.Number, events)
	if opening == nil {
		return Row{}, nil, invalidf("the export lacks the opening of its case")
	}
	edition, err := activeplan.Unpack(e.Plan, opening.Header.Plan)
	calendar, errCalendar := plan.ReadCalendar("its calendar", strings.NewReader(e.Calendar))
	if err := errors.Join(err, errCalendar); err != nil {
		return Row{}, nil, err
	}
	if !e.StatutoryHolidays {
		calendar = calendar.WithoutStatutoryHolidays()
	}
	c := &caseState{
		caseHeader:       opening.Header,
		number:           e.Number,
		localSite:        e.Site,
		now:              e.At.In(edition.Zone),
		edition:          edition,
		plan:             opening.Header.planOf(edition), // the parts of the plan that concern this case
		calendar:         calendar,
		directory:        noDirectory{},
		maskPersonalData: func(text string) string { return text },
		allEvents:        events,
	}
	c.replay()
	var list []Clock
	clocks := c.allDeadlines()
	for _, k := range clocks {
		list = append(list, k.Clock)
	}
	return c.row(clocks), list, nil
}

// noDirectory is an empty Directory, because an export is evaluated without the site's organisations, assets and
// holders of roles.
type noDirectory struct{}

func (noDirectory) Units(identity.Site, ...string) []Unit { return nil }
func (noDirectory) Asset(identity.Site, string) Asset     { return Asset{} }
func (noDirectory) HasHolder(string) bool                 { return false }
