package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/node/auth/user"
	"fengsui/node/infra/paging"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

// Contacts is a site's directory without its assets. It holds the units (monitored organizations), their people, and
// the holders of the emergency plan's roles. A site files its directory by reporting it to the sites above.
type Contacts struct {
	Site identity.Site `json:"site"`
	// Sites lists this site, and the sites below that have filed a directory.
	Sites   []identity.Site     `json:"sites" doc:"this one, and those below that have filed theirs"`
	Units   []*directory.Unit   `json:"units"`
	Persons []*directory.Person `json:"persons"`
	Roles   []directory.Holding `json:"roles"`
	// UnitsMissingContacts lists the IDs of the units for which no leader or no responder has been filed. Offices
	// within a unit are not listed.
	UnitsMissingContacts []string `json:"unfiled" doc:"units, not offices, that lack a filed leader or a filed responder"`
}

// Contacts returns the contacts of this site, or those that a site below has filed. An empty site means this site.
func (svc *Service) Contacts(site identity.Site) (Contacts, error) {
	site = cmp.Or(site, svc.cfg.Site)
	// A view is one site's directory. Views returns all of them by site. Below returns one, which may be this site's.
	all, errAll := svc.Directory.Views()
	v, errSite := svc.Directory.Below(site)
	p, err := svc.cfg.Plan()
	if err = errors.Join(err, errAll, errSite); err != nil {
		return Contacts{}, err
	}
	// Holdings lists the plan's roles with their holders, and reports vacancies only for the roles of the given tier
	// (administrative level). For another site the tier stays empty, because only some of its people are known here.
	tier := ""
	if site == svc.cfg.Site { // this site's own directory is complete
		tier = tierOf(site, p)
	}
	c := Contacts{
		Site:                 site,
		Sites:                slices.Sorted(maps.Keys(all)),
		Units:                v.Units,
		Persons:              v.Persons,
		Roles:                v.Holdings(p, tier),
		UnitsMissingContacts: []string{},
	}
	for i, h := range c.Roles {
		// This role is optional, so a vacancy is not reported.
		if h.Role == plan.NoticeApprover {
			c.Roles[i].MustFill = false
			c.Roles[i].Shortfall = ""
		}
	}
	for _, u := range v.Units {
		if u.Parent != "" {
			continue // an office within a unit needs no contacts of its own
		}
		// FiledAs lists the unit's people who are registered with the sites above as its contacts in the given role.
		hasLeader := len(v.FiledAs(u.ID, directory.FiledLeader)) > 0
		hasResponder := len(v.FiledAs(u.ID, directory.FiledResponder)) > 0
		if !hasLeader || !hasResponder {
			c.UnitsMissingContacts = append(c.UnitsMissingContacts, u.ID)
		}
	}
	return c, nil
}

// OwnAssets lists the assets of an account's unit.
func (svc *Service) OwnAssets(a *user.Account) (directory.Inventory, error) {
	units, _, err := svc.UnitsAndRoles(a)
	if err != nil {
		return directory.Inventory{}, err
	}
	return svc.Directory.Search(directory.OfUnits(svc.cfg.Site, units), time.Now())
}

// tierOf returns the tier, or administrative level, whose roles the site must fill under the emergency plan. A county's
// plan calls the county's tier "here", the city's "up1", and the province's "up2". If the plan has no roles for the
// tier that this site has by that count, the site fills the roles of "here".
func tierOf(site identity.Site, p *plan.Plan) string {
	// Count the levels between the site and a county. A county's code has six digits, as in 440106, and each level
	// above has two digits fewer. A county itself yields "up0", which no plan has.
	siteTier := fmt.Sprint("up", (len("440106")-len(site.Prefix()))/2)
	if slices.ContainsFunc(p.Roles, func(r plan.Role) bool { return r.Tier == siteTier }) {
		return siteTier
	}
	return "here"
}

// Overview is the duty room's overview of watches (duty shifts), roster and notes.
type Overview struct {
	// Now is the current watch, or nil if no roster is in force.
	Now    *duty.Watch `json:"now,omitempty" doc:"none: no roster holds"`
	Next   *duty.Watch `json:"next,omitempty"`
	Monday time.Time   `json:"monday"`
	// Watches holds the watches that begin in the week that starts on Monday.
	Watches []duty.Watch `json:"watches" doc:"that begin in the week"`
	Roster  *duty.Roster `json:"roster,omitempty" doc:"the latest"`
	// Notes holds the duty notes from that week and from the day before it. It also holds older notes that each watch
	// still passes on to the next. Only users who may read alerts get the notes.
	Notes []*duty.Note `json:"notes" doc:"of the week and the day before it, and all that is still handed on; for who may read alerts"`
}

// DutyOverview returns the current and the next watch, together with the watches and notes of the week that contains
// within. A zero time selects the current week.
func (svc *Service) DutyOverview(within time.Time) (overview Overview, err error) {
	t := cmp.Or(within, time.Now()).In(chinatime.Zone())
	daysSinceMonday := (int(t.Weekday()) + 6) % 7
	overview.Monday = time.Date(t.Year(), t.Month(), t.Day()-daysSinceMonday, 0, 0, 0, 0, chinatime.Zone())
	nextMonday := overview.Monday.AddDate(0, 0, 7)
	var errNow, errNext, errWatches, errRoster, errNotes error
	overview.Now, errNow = svc.Duty.At(time.Now())
	if overview.Now != nil {
		overview.Next, errNext = svc.Duty.At(overview.Now.End)
	}
	overview.Watches, errWatches = svc.Duty.Watches(overview.Monday, nextMonday)
	overview.Watches = slices.DeleteFunc(overview.Watches, func(w duty.Watch) bool {
		return w.Start.Before(overview.Monday)
	})
	overview.Roster, errRoster = svc.Duty.Latest()
	overview.Notes, errNotes = svc.Duty.Notes(overview.Monday.AddDate(0, 0, -1), nextMonday)
	return overview, errors.Join(errNow, errNext, errWatches, errRoster, errNotes)
}

// notifyRosterGaps notifies the duty leader, once, of each understaffed watch in the next two days.
func (svc *Service) notifyRosterGaps(ctx context.Context) error {
	watches, err := svc.Duty.Watches(time.Now(), time.Now().Add(48*time.Hour))
	var messages []notify.Message
	for _, w := range watches {
		// w.Holders lists every post of the watch, such as leader or analyst, even if nobody holds it.
		vacant := slices.DeleteFunc(w.Holders, func(s duty.PostHolder) bool { return s.Person != "" })
		if when := w.Start.Format("01-02 15:04 ") + w.Shift; len(vacant) > 0 {
			messages = append(messages, notify.Message{
				// A message is sent only once for each key.
				Key:  fmt.Sprint("gap/", w.Start.Unix(), vacant),
				Kind: notify.KindDuty,
				To:   []notify.Address{{Post: duty.Leader}},
				Link: "/duty",
				Title: notify.Text{
					ZH: fmt.Sprintf("排班有空缺：%s少 %d 人", when, len(vacant)),
					EN: fmt.Sprintf("A gap in the roster: %s is short of %d", when, len(vacant)),
				},
				Urgent: time.Until(w.Start) < time.Hour,
			})
		}
	}
	if err != nil || messages == nil {
		return err
	}
	return svc.Notifier.Send(ctx, messages...)
}

// notifyFailingChannels notifies the duty officer of each failing channel once a day, over the channels that still
// work.
func (svc *Service) notifyFailingChannels(ctx context.Context) error {
	channels, err := svc.Notifier.Channels()
	for _, s := range channels {
		if name := s.Channel.ID; s.Error != "" && !s.Channel.Off {
			err = errors.Join(err, svc.Notifier.Send(ctx, notify.Message{
				Key:   "broken/" + name + time.Now().In(chinatime.Zone()).Format("/20060102"),
				Kind:  notify.KindDuty,
				To:    []notify.Address{{Post: duty.Officer}},
				Title: notify.Text{ZH: "通道发不出去：" + name, EN: "The channel " + name + " fails"},
				Link:  "/duty/notices?only=troubled",
			}))
		}
	}
	return err
}

// TestRequest is a request to test whether people can be reached, or whether a channel works.
type TestRequest struct {
	// To lists the recipients. If it is empty, the test goes to everyone on duty or, for a channel test, to the duty
	// officer.
	To []notify.Address `json:"to,omitempty" maxItems:"100" doc:"none: all who are on duty"`
	// Channel, if set, sends the test only through that channel, and asks for no confirmation.
	Channel string `json:"channel,omitempty" maxLength:"64" doc:"only through this one, and without asking for a confirmation"`
}

const (
	testKeyPrefix = "test/"
	testsMax      = 20 // per rateWindow, which is ten minutes
)

// SendTest sends a message that is marked as a test, and returns its notices, which record the deliveries to the
// recipients. by is the name of the user who runs the test.
func (svc *Service) SendTest(ctx context.Context, by string, t TestRequest) ([]*notify.Notice, error) {
	svc.testMu.Lock()
	defer svc.testMu.Unlock()
	channels, errChannels := svc.Notifier.Channels()
	// A message can have several notices, and Copy is set on all but the first. Skipping the copies counts each test
	// once.
	recent, err := svc.Notifier.Notices(func(n *notify.Notice) bool {
		return strings.HasPrefix(n.Key, testKeyPrefix) && !n.Copy && time.Since(n.At) < rateWindow
	})
	switch err = errors.Join(err, errChannels); {
	case err != nil:
		return nil, err
	case len(recent) >= testsMax:
		return nil, fmt.Errorf("%w: %d tests were sent within ten minutes", docstore.ErrFull, testsMax)
	case t.Channel != "" &&
		!slices.ContainsFunc(channels, func(s notify.ChannelStatus) bool { return s.Channel.ID == t.Channel }):
		return nil, fmt.Errorf("%w: the channel %q", docstore.ErrUnknown, t.Channel)
	}
	m := notify.Message{
		Key:               testKeyPrefix + docstore.NewID(),
		Kind:              notify.KindDuty,
		To:                t.To,
		TestChannel:       t.Channel,
		Urgent:            true,
		NeedsConfirmation: t.Channel == "",
		Title:             notify.Text{ZH: "试呼：收到请确认", EN: "Test call: please confirm"},
		Body: notify.Text{
			ZH: by + " 正在测试通知是否可达，并非真实事件。",
			EN: by + " is testing notifications. This is not an incident.",
		},
	}
	if !m.NeedsConfirmation {
		m.Title = notify.Text{ZH: "通道测试：" + t.Channel, EN: "Test of the channel " + t.Channel}
	}
	if len(m.To) == 0 {
		m.To = []notify.Address{{Post: duty.Officer}}
		// an error is ignored here, because Send returns it too
		if w, _ := svc.Duty.At(time.Now()); w != nil && m.NeedsConfirmation {
			for _, s := range w.Holders {
				m.To = append(m.To, notify.Address{Post: s.Post})
			}
		}
	}
	// Refuse the test if one of its recipients has had too many tests recently.
	if err := svc.checkTestRepeats(m, channels); err != nil {
		return nil, err
	}
	if err := svc.Notifier.Send(ctx, m); err != nil {
		return nil, err
	}
	return svc.Notifier.Notices(func(n *notify.Notice) bool { return n.Key == m.Key })
}

// Filter selects notices.
type Filter struct {
	// Only selects the notices that wait for a confirmation ("calling"), those that failed, went unanswered or had no
	// recipient ("troubled"), or those of tests ("test").
	Only string `query:"only" enum:"calling,troubled,test" doc:"troubled: a gateway failed, or nobody answered"`
	// Key selects the notices of one message.
	Key    string `query:"key" maxLength:"256" doc:"those of one message"`
	Offset int    `query:"offset" minimum:"0"`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000"`
}

// Receipts is a page of notices, the newest first. Each notice serves as the delivery receipt of a message.
type Receipts struct {
	Notices []*notify.Notice `json:"notices"`
	Total   int              `json:"total"`
}

// ListReceipts returns the delivery status of messages. maySeeAll is true for a caller who may read alerts and cases.
// Other callers get only the tests and the notices about the roster.
func (svc *Service) ListReceipts(filter Filter, maySeeAll bool) (Receipts, error) {
	list, err := svc.Notifier.Notices(func(n *notify.Notice) bool {
		switch {
		case !maySeeAll && n.Kind != notify.KindDuty:
			return false
		case filter.Key != "" && filter.Key != n.Key:
			return false
		case filter.Only == "calling":
			// Such a notice is still waiting for a confirmation.
			return n.State == notify.Calling
		case filter.Only == "troubled":
			return n.NeedsAttention()
		}
		// The only remaining value of Only is "test".
		return filter.Only == "" || strings.HasPrefix(n.Key, testKeyPrefix)
	})
	page, total := paging.Slice(list, filter.Offset, filter.Limit)
	return Receipts{page, total}, err
}
