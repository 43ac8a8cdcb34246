package dispatch

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
)

// viewOf is empty while the directory cannot be read, which Run says: a case must open all the same.
func (svc *Service) viewOf(site identity.Site) *directory.View {
	v, _ := svc.Directory.Below(site)
	return cmp.Or(v, &directory.View{})
}

// Units implements cases.Directory.
func (svc *Service) Units(site identity.Site, roles ...string) (list []cases.Unit) {
	for _, u := range svc.viewOf(site).Units {
		if len(roles) == 0 || slices.ContainsFunc(u.Roles, func(r string) bool { return slices.Contains(roles, r) }) {
			list = append(list, cases.Unit{ID: u.ID, Name: u.Name})
		}
	}
	return list
}

// Asset implements cases.Directory. Of an address that is no asset it may still know the unit, by its network.
func (svc *Service) Asset(site identity.Site, address string) cases.Asset {
	v := svc.viewOf(site)
	at, _ := netip.ParseAddr(address) // what is none is not found
	a := cmp.Or(v.AssetAt(at), &directory.Asset{})
	known := cases.Asset{Name: a.Name, System: a.System, Place: a.Place, Unit: v.UnitAt(at), CII: a.CII, Vital: a.Importance == directory.EspeciallyImportant}
	known.Important = known.Vital || a.Importance == directory.Important
	for _, mark := range [][2]string{{"state_secret", "state secret"}, {"sensitive", "important sensitive information"}, {"key_data", "key data"}} {
		if slices.Contains(a.Data, mark[0]) {
			known.Data = cmp.Or(known.Data, mark[1])
		}
	}
	return known
}

// HasHolder implements cases.Directory. In doubt a role is held, for anybody may act in one that is not.
func (svc *Service) HasHolder(role string) bool {
	v, err := svc.Directory.View()
	return err != nil || v.Held(role)
}

// Place returns the units and the roles of an account. At a site without units, groups of accounts stand for them.
func (svc *Service) Place(a *user.Account) (units, roles []string, err error) {
	v, err := svc.Directory.View()
	if err != nil {
		return nil, nil, err
	}
	m := v.Member(a.Name, a.Groups, time.Now())
	if m.Unit != "" {
		units = []string{m.Unit}
	} else if len(v.Units) == 0 {
		units = a.Groups
	}
	return units, m.Roles, nil
}

// Notify tells people what their cases have to say.
func (svc *Service) Notify(ctx context.Context, notices []cases.Notice) error {
	messages := make([]notify.Message, len(notices))
	for i := range notices {
		messages[i] = svc.messageOf(&notices[i])
	}
	return svc.Notifier.Send(ctx, messages...)
}

// Outcome implements cases.Messenger.
func (svc *Service) Outcome(key string) (*cases.Outcome, error) {
	return outcomeOf(svc.Notifier.Result(caseKeyPrefix + key))
}

// Preview implements cases.Messenger.
func (svc *Service) Preview(n cases.Notice) (*cases.Outcome, error) {
	return outcomeOf(svc.Notifier.Preview(svc.messageOf(&n)))
}

func outcomeOf(r *notify.Result, err error) (*cases.Outcome, error) {
	if r == nil {
		return nil, err
	}
	out := &cases.Outcome{Next: r.Next}
	for _, a := range r.People {
		out.People = append(out.People, cases.Recipient(a))
	}
	return out, err
}

// caseKeyPrefix keeps the keys of cases apart from those of other messages.
const caseKeyPrefix = "case/"

func (svc *Service) messageOf(n *cases.Notice) notify.Message {
	m := notify.Message{
		Key: caseKeyPrefix + n.Key, Kind: string(n.Case.Kind), Urgent: n.Urgent, Drill: n.Case.Drill,
		Title: notify.Text{ZH: n.Title.ZH, EN: n.Title.EN}, Body: notify.Text{ZH: n.Case.Number + " " + n.Case.Title},
		// All else is chased by the case itself, with its clocks and receipts.
		Confirm: n.Case.Kind == cases.KindIncident && n.Urgent && !n.Clock && len(n.Roles) == 0,
	}
	if n.Case.Kind == cases.KindPeriod {
		m.Kind = string(cases.KindWarning)
	}
	if m.Link = "/" + m.Kind + "s/" + n.Case.Number; n.Case.Kind == cases.KindRegister {
		m.Link = "/reports/registers"
	}
	if n.Clock {
		m.Kind = notify.KindClock
	}
	if n.Duty {
		m.To = append(m.To, notify.Address{Post: duty.Officer})
	}
	if n.Leader {
		m.To = append(m.To, notify.Address{Post: duty.Leader})
	}
	for _, role := range n.Roles {
		if !n.Duty || svc.HasHolder(role) { // otherwise the officer stands in
			m.To = append(m.To, notify.Address{Role: role})
		}
	}
	for _, unit := range n.Units {
		if m.To = append(m.To, notify.Address{Unit: unit}); n.Everyone {
			m.To = append(m.To, svc.unitAddresses(unit)...)
		}
	}
	if n.Analyst {
		m.To = append(m.To, notify.Address{Post: duty.Analyst})
	}
	for _, p := range n.People {
		m.To = append(m.To, notify.Address{Person: p.ID, Account: p.Account})
	}
	if n.Text != "" { // for units that cannot open the case
		m.Body, m.Link = notify.Text{ZH: n.Text}, ""
		return m
	}
	planned := svc.notifyPlan()
	m.Urgent = m.Urgent || n.Clock && planned.ClocksBreakQuiet
	svc.applyPlanRules(&m, planned.Fitting(m.Kind, 0, n.Left))
	return m
}

// maxUnitRecipients bounds the persons, and the accounts, that one message to a whole unit names.
const maxUnitRecipients = 500

// unitAddresses addresses each person and each account of a unit.
func (svc *Service) unitAddresses(unit string) (list []notify.Address) {
	v, group := svc.viewOf(svc.cfg.Site), unit
	if u := v.Unit(unit); u != nil {
		group = u.Group
	}
	staff, accounts := v.Staff(unit), svc.members()[group]
	for _, p := range staff[:min(len(staff), maxUnitRecipients)] {
		list = append(list, notify.Address{Person: p.ID})
	}
	for _, name := range accounts[:min(len(accounts), maxUnitRecipients)] {
		if p := v.ByAccount(name); p == nil || p.Unit == "" {
			list = append(list, notify.Address{Account: name})
		}
	}
	return list
}

// Notified lists the people to whom a notice of a case has gone.
func (svc *Service) Notified(key string) (list []cases.Addressee, err error) {
	notices, err := svc.Notifier.Of(caseKeyPrefix + key)
	for _, n := range notices {
		for _, r := range n.Rounds {
			for _, p := range r.People {
				if !r.At.IsZero() {
					list = append(list, cases.Addressee{ID: p.Person, Account: p.Account, Name: p.Name, Unit: n.For.Unit})
				}
			}
		}
	}
	return list, err
}
