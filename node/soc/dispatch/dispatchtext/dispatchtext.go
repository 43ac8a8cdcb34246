// Package dispatchtext formats a site's directory, duty roster and delivery receipts for a terminal. It does not
// contact a node.
package dispatchtext

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/notify/gateway"
)

// Printer formats text in one reader's language. It uses the translation context "dispatch", which the directory, duty
// and notification commands share.
type Printer struct {
	i18n.Printer
	out io.Writer
}

// For returns the Printer for the reader of w.
func For(w io.Writer) Printer {
	w = localize.WithContext(w, "dispatch")
	return Printer{terminal.PrinterOf(w), w}
}

func (p Printer) render(t *terminal.Table) string {
	if t.Len() == 0 {
		// This prints nothing, but notifies the output stream that the table is empty. The command can then tell the
		// user that there are no results.
		_ = t.Print(p.out)
		return ""
	}
	var b strings.Builder
	_ = t.Print(localize.WithLanguageOf(p.out, &b)) // writing to a Builder cannot fail
	return b.String()
}

func formatMinute(t time.Time) string { return beijing.Format(t, "01-02 15:04") }

// nameResolver returns a function that replaces IDs and stored role names with display names.
func nameResolver(c dispatch.Contacts) func(kind string, ids ...string) string {
	names := map[[2]string]string{}
	for _, u := range c.Units {
		names[[2]string{"unit", u.ID}] = u.Name
	}
	for _, p := range c.Persons {
		names[[2]string{"person", p.ID}] = p.Name
	}
	for _, r := range c.Roles {
		names[[2]string{"role", r.Role}] = r.ZH
	}
	return func(kind string, ids ...string) string {
		list := make([]string, len(ids))
		for i, id := range ids {
			list[i] = cmp.Or(names[[2]string{kind, id}], id)
		}
		return strings.Join(list, ", ")
	}
}

// Units formats the list of units.
func (p Printer) Units(c dispatch.Contacts) string {
	t := terminal.NewTable("id", "version", "unit", "within", "filing", "networks", "roles")
	name := nameResolver(c)
	for _, u := range c.Units {
		filing := "whole"
		// A unit is an organization. Its filing (registration) is incomplete if it names no leader or no responder.
		if slices.Contains(c.UnitsMissingContacts, u.ID) {
			filing = "incomplete"
		}
		// A cell of the type terminal.Word is translated.
		t.Row(u.ID, u.Version, u.Name, name("unit", u.Parent), terminal.Word(filing), strings.Join(u.Networks, ", "),
			name("role", u.Roles...))
	}
	return p.render(t)
}

// Persons formats the list of persons.
func (p Printer) Persons(c dispatch.Contacts) string {
	t := terminal.NewTable("id", "version", "name", "unit", "phone", "mail", "account", "filed", "deputy", "roles")
	name := nameResolver(c)
	for _, person := range c.Persons {
		t.Row(person.ID, person.Version, person.Name, name("unit", person.Unit), person.Phone, person.Mail,
			person.Account, p.filingRole(person.FiledRole),
			name("person", person.Deputy), name("role", person.Roles...))
	}
	return p.render(t)
}

// filingRole translates the role in which a person is filed, that is, reported to the sites above. It uses the
// translation context "directory", because "leader" is translated differently for a unit than for a shift.
func (p Printer) filingRole(role string) string {
	return i18n.Printer{Language: p.Language, Context: "directory"}.T(role)
}

// Roles formats the roles that the site must fill or that have a holder.
func (p Printer) Roles(c dispatch.Contacts) string {
	t := terminal.NewTable("role", "stored as", "lacks", "held by")
	name := nameResolver(c)
	for _, r := range c.Roles {
		// MustFill means that this site must fill the role. Shortfall is "nobody" if the role lacks a holder, and
		// "deputy" if it lacks a deputy.
		if r.MustFill || len(r.Persons) > 0 {
			lacks := map[string]terminal.Word{"nobody": "a holder", "deputy": "a deputy"}[r.Shortfall]
			t.Row(r.ZH, r.Role, lacks, terminal.Cut(name("person", r.Persons...), 60))
		}
	}
	return p.render(t)
}

// Assets formats a page of assets.
func (p Printer) Assets(found directory.Inventory) string {
	t := terminal.NewTable("site", "id", "ip", "name", "type", "system", "place", "unit", "owner", "marks")
	for _, f := range found.Assets {
		a := f.Asset
		// The labels are the asset's importance and kinds of data, both translated, followed by its tags.
		labels := slices.Concat([]string{p.T(a.Importance)}, a.Data, a.Tags)
		for i, kind := range a.Data {
			labels[1+i] = p.T(kind)
		}
		// CII is critical information infrastructure.
		if a.CII {
			labels = append(labels, p.T("CII"))
		}
		t.Row(f.Site.String(), a.ID, a.IP, a.Name, a.Type, a.System, a.Place, f.Unit, a.Owner,
			strings.Join(labels, ", "))
	}
	return p.render(t) + p.Sprintf("%d of %d\n", len(found.Assets), found.Total)
}

// Overview formats the week's shifts and the duty log.
func (p Printer) Overview(overview dispatch.Overview) string {
	watches := overview.Watches
	// A Watch is one occurrence of a shift. Include the current one if it began before the week that is shown.
	if overview.Now != nil && overview.Now.Start.Before(overview.Monday) {
		watches = append([]duty.Watch{*overview.Now}, watches...)
	}
	out := p.watchTable(watches, overview.Now)
	if overview.Roster == nil {
		out = p.T("nobody is on duty: there is no roster (see: fengsui help duty roster)\n")
	}
	log := terminal.NewTable("id", "at", "kind", "by", "text", "done")
	for _, n := range overview.Notes {
		log.Row(n.ID, formatMinute(n.At), terminal.Word(n.Kind), n.By, n.Text, n.Outcome)
	}
	if log.Len() > 0 {
		out += "\n" + p.render(log)
	}
	return out
}

func (p Printer) weekday(t time.Time) string {
	t = t.In(chinatime.Zone())
	if p.Language == i18n.Chinese {
		return "周" + string([]rune("日一二三四五六")[t.Weekday()])
	}
	return beijing.Format(t, "Mon")
}

func (p Printer) watchTable(watches []duty.Watch, current *duty.Watch) string {
	week := terminal.NewTable(append([]string{"", "from", "shift"}, duty.Posts()...)...)
	for _, w := range watches {
		// A row has a marker for the current shift, the start, the shift's name, and then one column for each of the
		// four posts: leader, officer, analyst and backup.
		row := []any{" ", p.weekday(w.Start) + " " + formatMinute(w.Start), w.Shift, "", "", "", ""}
		if current != nil && w.Start.Equal(current.Start) {
			row[0] = p.T("now")
		}
		for _, holder := range w.Holders {
			const firstPostColumn = 3
			row[firstPostColumn+slices.Index(duty.Posts(), holder.Post)] = cmp.Or(holder.Name, p.T("NOBODY"))
		}
		week.Row(row...)
	}
	return p.render(week)
}

// Channels formats the list of channels.
func (p Printer) Channels(list []notify.ChannelStatus) string {
	t := terminal.NewTable("name", "way", "address", "on", "accepted", "waiting", "failed", "last error")
	for _, s := range list {
		s.Error = p.Message(s.Error)
		// Unchecked counts the messages that were sent through an SMS gateway whose response is not checked.
		if s.Error == "" && s.Unchecked > 0 {
			s.Error = p.Sprintf("%d %v", s.Unchecked, gateway.ErrUnchecked)
		}
		address := s.Channel.Address
		if s.Channel.Proxy != "" {
			address = p.Sprintf("%s through the proxy %s", address, s.Channel.Proxy)
		}
		if s.Policy != "" {
			address += " (" + s.Policy + ")"
		}
		t.Row(s.Channel.ID, terminal.Word(s.Channel.Kind), address,
			terminal.Word(fmt.Sprint(!s.Channel.Off)), s.Accepted, s.Waiting, s.Failed, s.Error)
	}
	return p.render(t)
}

// Receipts formats each notice, followed by its deliveries.
func (p Printer) Receipts(r dispatch.Receipts) string {
	var b strings.Builder
	line := func(format string, args ...any) {
		b.WriteString(strings.TrimRight(terminal.Clean(p.Sprintf(format, args...)), " ") + "\n")
	}
	deliveryLine := func(at time.Time, who, channel, state, why string) {
		line("  %s  %s %s %s  %s", formatMinute(at), terminal.Pad(who, 10), terminal.Pad(channel, 10),
			terminal.Pad(p.T(state), 8), p.Message(why))
	}
	inbox := p.T("inbox")
	for _, n := range r.Notices {
		title := n.Title.EN
		if p.Language == i18n.Chinese {
			title = cmp.Or(n.Title.ZH, title)
		}
		line("%s  %s  %s", n.ID, p.T(n.State), title)
		// A round is one step of the notice's escalation, in which several people are notified at once.
		for _, round := range n.Rounds {
			names := map[string]string{}
			// A recipient who has an account also gets the notice in the console's inbox.
			for _, recipient := range round.People {
				names[recipient.Person] = recipient.Name
				if !recipient.Read.IsZero() {
					deliveryLine(recipient.Read, recipient.Name, inbox, "read", "")
				} else if recipient.Account != "" && !round.At.IsZero() {
					deliveryLine(round.At, recipient.Name, inbox, "unread", "")
				}
			}
			// A delivery that names no person is shown as addressed to all.
			names[""] = p.T("all")
			for _, d := range round.Deliveries {
				// The last column shows d.Error, so remarks go there too. Summarized means that the message was
				// combined with others.
				if d.State == notify.Unchecked {
					d.Error = gateway.ErrUnchecked.Error()
				} else if d.Summarized {
					d.Error = "in a summary"
				}
				deliveryLine(d.At, names[d.Person], d.Channel, d.State, d.Error)
			}
		}
		if a := n.Answer; a != nil {
			line("  %s  confirmed by %s  %s", formatMinute(a.At), a.By, a.Note)
		}
	}
	if len(r.Notices) < r.Total || r.Total == 0 {
		line("%d of %d notices", len(r.Notices), r.Total)
	}
	return b.String()
}
