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

// directoryOf returns a site's directory, which lists its assets, its people and its units. A unit is an organisation
// that the site looks after. Below returns this site's own directory, or the copy that a lower site has submitted.
//
// If the directory cannot be read, directoryOf returns an empty one, because a case must open anyway. Service.Run
// also reads the directory periodically, and logs the error.
func (svc *Service) directoryOf(site identity.Site) *directory.View {
	v, _ := svc.Directory.Below(site)
	return cmp.Or(v, &directory.View{})
}

// Units implements cases.Directory. It lists the site's units that have any of the roles, or all units if no role is
// given.
func (svc *Service) Units(site identity.Site, roles ...string) (list []cases.Unit) {
	for _, u := range svc.directoryOf(site).Units {
		if len(roles) == 0 || slices.ContainsFunc(u.Roles, func(r string) bool { return slices.Contains(roles, r) }) {
			list = append(list, cases.Unit{ID: u.ID, Name: u.Name})
		}
	}
	return list
}

// Asset implements cases.Directory. For an address that is not a registered asset, it may still find the unit by its
// network.
func (svc *Service) Asset(site identity.Site, address string) cases.Asset {
	v := svc.directoryOf(site)
	addr, _ := netip.ParseAddr(address) // an invalid address matches nothing
	a := cmp.Or(v.AssetAt(addr), &directory.Asset{})
	result := cases.Asset{
		Name:   a.Name,
		System: a.System,
		Place:  a.Place,
		Unit:   v.UnitAt(addr),
		// CII marks critical information infrastructure.
		CII:   a.CII,
		Vital: a.Importance == directory.EspeciallyImportant,
	}
	result.Important = result.Vital || a.Importance == directory.Important
	// Translate the directory's data classifications into the terms of the emergency plan. The first match, which is
	// the most sensitive, wins.
	for _, mapping := range [][2]string{
		{"state_secret", "state secret"},
		{"sensitive", "important sensitive information"},
		{"key_data", "key data"},
	} {
		if slices.Contains(a.Data, mapping[0]) {
			result.Data = cmp.Or(result.Data, mapping[1])
		}
	}
	return result
}

// HasHolder implements cases.Directory. It reports whether anyone is assigned to a role of the emergency plan. It
// returns true if the directory cannot be read, because false would allow any user to act in the role.
func (svc *Service) HasHolder(role string) bool {
	v, err := svc.Directory.View()
	return err != nil || v.Held(role)
}

// UnitsAndRoles returns an account's place in the organisation: its units and roles. At a site without units, the
// account's groups serve as units.
func (svc *Service) UnitsAndRoles(a *user.Account) (units, roles []string, err error) {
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

// Notify sends the notices of cases to their recipients.
func (svc *Service) Notify(ctx context.Context, notices []cases.Notice) error {
	messages := make([]notify.Message, len(notices))
	for i := range notices {
		messages[i] = svc.messageOf(&notices[i])
	}
	return svc.Notifier.Send(ctx, messages...)
}

// Outcome implements cases.Messenger. It returns the delivery result of the notice with the given key.
func (svc *Service) Outcome(key string) (*cases.Outcome, error) {
	return outcomeOf(svc.Notifier.Result(caseKeyPrefix + key))
}

// Preview implements cases.Messenger. It returns the recipients that a notice would reach, without sending it.
func (svc *Service) Preview(n cases.Notice) (*cases.Outcome, error) {
	return outcomeOf(svc.Notifier.Preview(svc.messageOf(&n)))
}

func outcomeOf(r *notify.Result, err error) (*cases.Outcome, error) {
	if r == nil {
		return nil, err
	}
	// Next is the time of the next delivery attempt. It is zero when all deliveries have ended.
	out := &cases.Outcome{Next: r.Next}
	for _, a := range r.People {
		out.People = append(out.People, cases.Recipient(a))
	}
	return out, err
}

// caseKeyPrefix separates the message keys of cases from those of other messages.
const caseKeyPrefix = "case/"

func (svc *Service) messageOf(n *cases.Notice) notify.Message {
	m := notify.Message{
		Key:    caseKeyPrefix + n.Key,
		Kind:   string(n.Case.Kind),
		Urgent: n.Urgent,
		Drill:  n.Case.Drill,
		Title:  notify.Text{ZH: n.Title.ZH, EN: n.Title.EN},
		Body:   notify.Text{ZH: n.Case.Number + " " + n.Case.Title},
		// The recipient must acknowledge only an urgent notice of an incident, and only if the notice is not about a
		// deadline and not addressed to roles. For all other notices, the case itself follows up with its deadlines and
		// receipts.
		NeedsConfirmation: n.Case.Kind == cases.KindIncident && n.Urgent && !n.IsDeadline && len(n.Roles) == 0,
	}
	// The title becomes the subject of a mail, which must say which ticket it is about.
	if n.Case.Kind == cases.KindTicket && n.Case.Title != "" {
		m.Title = notify.Text{ZH: n.Case.Title + "（" + n.Title.ZH + "）", EN: n.Case.Title + " (" + n.Title.EN + ")"}
	}
	// A case of the kind KindPeriod declares a time of heightened protection. Its notices are sent as warnings.
	if n.Case.Kind == cases.KindPeriod {
		m.Kind = string(cases.KindWarning)
	}
	// Link to the case's page in the console, such as /incidents/NUMBER.
	m.Link = "/" + m.Kind + "s/" + n.Case.Number
	// A register is a logbook that the emergency plan requires. All registers share one page.
	if n.Case.Kind == cases.KindRegister {
		m.Link = "/reports/registers"
	}
	if n.IsDeadline {
		m.Kind = notify.KindDeadline
	}
	if n.ToDutyOfficer {
		// A post is a position on the duty roster.
		m.To = append(m.To, notify.Address{Post: duty.Officer})
	}
	if n.Leader { // the notice is also for the leader on duty
		m.To = append(m.To, notify.Address{Post: duty.Leader})
	}
	for _, role := range n.Roles {
		// The duty officer covers vacant roles, so a vacant role is left out if the officer is notified anyway.
		if !n.ToDutyOfficer || svc.HasHolder(role) {
			m.To = append(m.To, notify.Address{Role: role})
		}
	}
	for _, unit := range n.Units {
		m.To = append(m.To, notify.Address{Unit: unit})
		if n.ToWholeUnits {
			m.To = append(m.To, svc.unitAddresses(unit)...)
		}
	}
	if n.ToDutyAnalyst {
		m.To = append(m.To, notify.Address{Post: duty.Analyst})
	}
	for _, p := range n.People {
		m.To = append(m.To, notify.Address{Person: p.ID, Account: p.Account})
	}
	if n.Text != "" { // The notice carries its own text, for units that cannot open the case.
		m.Body = notify.Text{ZH: n.Text}
		m.Link = ""
		return m
	}
	notifyPlan := svc.notifyPlan()
	// With ClocksBreakQuiet, the plan makes notices about deadlines urgent, so that they are sent during quiet hours
	// too.
	if n.IsDeadline && notifyPlan.ClocksBreakQuiet {
		m.Urgent = true
	}
	// Add the recipients and delivery methods of the plan's matching rules. The argument 0 is the severity, which only
	// alerts have. TimeLeft states that half or none of the time until a deadline remains.
	svc.applyPlanRules(&m, notifyPlan.MatchingRules(m.Kind, 0, n.TimeLeft))
	return m
}

// maxUnitRecipients limits the persons, and separately the accounts, in one message to a whole unit.
const maxUnitRecipients = 500

// unitAddresses returns an address for each person and each account of a unit. The accounts are those in the unit's
// user group. A unit that is not in the directory is itself taken as the name of a group.
func (svc *Service) unitAddresses(unit string) (list []notify.Address) {
	v, group := svc.directoryOf(svc.cfg.Site), unit
	if u := v.Unit(unit); u != nil {
		group = u.Group
	}
	staff := v.Staff(unit)
	accounts := svc.accountsByGroup()[group]
	for _, p := range staff[:min(len(staff), maxUnitRecipients)] {
		list = append(list, notify.Address{Person: p.ID})
	}
	for _, name := range accounts[:min(len(accounts), maxUnitRecipients)] {
		// Skip an account that belongs to a person with a unit. That person is notified as a member of that unit's
		// staff instead.
		if p := v.ByAccount(name); p == nil || p.Unit == "" {
			list = append(list, notify.Address{Account: name})
		}
	}
	return list
}

// Notified lists the people to whom a notice of a case has gone.
func (svc *Service) Notified(key string) (list []cases.Addressee, err error) {
	notices, err := svc.Notifier.NoticesByKey(caseKeyPrefix + key)
	for _, n := range notices {
		// A notice escalates in rounds, each with its own recipients. At is zero for a round that has not started.
		for _, round := range n.Rounds {
			for _, p := range round.People {
				if !round.At.IsZero() {
					list = append(list, cases.Addressee{
						ID:      p.Person,
						Account: p.Account,
						Name:    p.Name,
						Unit:    n.For.Unit,
					})
				}
			}
		}
	}
	return list, err
}
