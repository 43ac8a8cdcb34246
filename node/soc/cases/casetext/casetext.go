package casetext

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/alert"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/soc/cases"
)

// List writes a table of cases, each with its next deadline. A case is an incident, a ticket or a warning that is
// handled according to an emergency plan. A unit is a monitored organisation. The column "late" counts the deadlines
// that were met late or are overdue.
//
// In column titles, a trailing ">" aligns the column to the right, and a trailing "…" lets it be truncated.
func List(w io.Writer, rows []cases.Row) error {
	p := printerFor(w)
	t := terminal.NewTable("number", "opened", "level", "stage", "next due", "late>", "unit", "title…")
	for _, r := range rows {
		next := ""
		if r.NextDeadline != nil {
			next = p.due(r.NextDeadline)
		}
		t.Row(r.Number, formatMinute(r.Opened), p.level(&r), p.stage(&r), next, r.Late, r.Unit.Name, r.Title)
	}
	return t.Print(p.w)
}

// Punctuality writes a table of how punctually each authority or unit has reported its incidents. A "delayed" report
// was sent in time but received after the deadline, whereas a "late" one was sent after it. The columns "false" and
// "withheld" count reports that a higher site found to be false or concealed. The column "in" lists the newest cases in
// which the reporting was at fault.
func Punctuality(w io.Writer, rows []cases.ReportingStats) error {
	p := printerFor(w)
	t := terminal.NewTable("site", "who", "on time>", "delayed>", "late>", "missing>", "false>", "withheld>",
		"waived>", "in…")
	for _, r := range rows {
		t.Row(r.Site, p.term(r.Who), r.OnTime, r.Delayed, r.Late, r.Missing, r.False, r.Withheld, r.Waived,
			strings.Join(r.Cases, " "))
	}
	return t.Print(p.w)
}

// Brief writes the state of a case, its deadlines and its open questions. For a closed case it lists all that was not
// done.
func Brief(w io.Writer, v *cases.View) error {
	p := printerFor(w)
	owed := slices.DeleteFunc(slices.Clone(v.Obligations), func(o cases.Obligation) bool {
		return o.State == cases.StillOpen && o.Kind != cases.OwedAnswer && v.Closed.IsZero()
	})
	return p.writeCase(v, p.deadlines(v), p.hosts(v), p.obligations(owed))
}

// Full writes all details of a case.
func Full(w io.Writer, v *cases.View) error {
	p := printerFor(w)
	return p.writeCase(v, p.deadlines(v), p.hosts(v), p.tasks(v), p.approvals(v), receivers(v), p.confirmations(v), files(v),
		p.timeline(v), p.obligations(v.Obligations), p.nextActions(v))
}

// Fields writes the fields of a form. The column "from" names the person who filled in a field or, failing that, the
// data from which it was filled automatically.
func Fields(w io.Writer, fields []cases.FormItem) error {
	p := printerFor(w)
	t := terminal.NewTable("field", "from", "value")
	for _, f := range fields {
		t.Row(f.Name, cmp.Or(p.name(f.Who), p.T(f.Source)), cmp.Or(f.Value, p.T("MISSING")))
	}
	return t.Print(p.w)
}

// printer writes in the language of one reader. All kinds of case share their translations.
type printer struct {
	i18n.Printer
	w io.Writer
}

func printerFor(w io.Writer) printer {
	// "case" is the translation context (msgctxt).
	w = localize.WithContext(w, "case")
	return printer{terminal.PrinterOf(w), w}
}

// term returns a bilingual term of the emergency plan in the reader's language.
func (p printer) term(word cases.Word) string {
	if p.Language == i18n.Chinese {
		return cmp.Or(word.ZH, word.EN)
	}
	return word.EN
}

// writeCase writes a case's headline, any problem with its plan, who was notified, and then the tables.
func (p printer) writeCase(v *cases.View, tables ...*terminal.Table) error {
	title := v.Title
	if v.Drill {
		// The prefix means "drill".
		title = "【演练】" + title
	}
	if _, err := fmt.Fprintln(p.w, terminal.Clean(joinNonEmpty("  ", v.Number, title, p.level(&v.Row), p.term(v.Class),
		v.ClassCode, v.Unit.Name, p.Sprintf("stage: %s", p.term(v.Stage))))); err != nil {
		return err
	}
	if v.Plan.Conflict != "" {
		fmt.Fprintln(p.w, terminal.Clean(p.Sprintf("its plan is not allowed here: %s", p.Message(v.Plan.Conflict))))
	}
	if line := p.notificationSummary(v); line != "" {
		fmt.Fprintln(p.w, terminal.Clean(line))
	}
	for _, t := range tables {
		if t.Len() > 0 {
			fmt.Fprintln(p.w)
		}
		if err := t.Print(p.w); err != nil {
			return err
		}
	}
	return nil
}

// stage returns the stage of a case, with a warning if it is still open and its notification has reached nobody.
func (p printer) stage(r *cases.Row) string {
	if r.Delivery.Missed() && r.Closed.IsZero() {
		return p.term(r.Stage) + p.T(", nobody notified")
	}
	return p.term(r.Stage)
}

// notificationSummary describes who was notified of a ticket (a case that is sent to a unit). If the ticket has not
// been sent yet, it describes who would be notified.
func (p printer) notificationSummary(v *cases.View) string {
	messages := map[string]string{
		cases.DeliveryReached: "notified",
		cases.DeliveryPending: "notification pending",
		cases.DeliveryFailed:  "nobody was notified: every channel has failed",
		cases.DeliveryNobody:  "nobody was notified: the unit has no person with an account or a channel",
	}
	// A ticket that has not been sent has only a preview of its delivery.
	delivery := v.Delivery
	if v.Sent.IsZero() {
		delivery = v.DeliveryPreview
		messages = map[string]string{
			cases.DeliveryPending: "would notify",
			cases.DeliveryNobody:  "would notify nobody: the unit has no person with an account or a channel",
		}
	}
	var people []string
	for _, person := range delivery.People {
		var channels []string
		for _, channel := range person.Accepted {
			channels = append(channels, p.T(channel))
		}
		for _, channel := range person.Waiting {
			channels = append(channels, p.Sprintf("%s to be sent", p.T(channel)))
		}
		for _, channel := range person.Failed {
			channels = append(channels, p.Sprintf("%s failed", p.T(channel)))
		}
		people = append(people, person.Name+" ("+cmp.Or(joinNonEmpty(", ", channels...), p.T("no channel"))+")")
	}
	return joinNonEmpty(": ", p.T(messages[delivery.State]), joinNonEmpty(", ", people...))
}

// deadlines lists the deadlines of a case (its clocks): the action that is due, its state, and who owes it to whom.
func (p printer) deadlines(v *cases.View) *terminal.Table {
	t := terminal.NewTable("owed", "due", "state", "by whom, to whom…")
	for _, deadline := range v.Clocks {
		state := p.T(deadline.State)
		switch {
		case deadline.LateBy > 0:
			state = p.Sprintf("%s by %s", state, deadline.LateBy.Round(time.Second))
		case deadline.State == cases.Running && !deadline.Due.IsZero():
			state = p.Sprintf("%s left", deadline.Due.Sub(v.Now).Round(time.Second))
		}
		isPastAlarm := !deadline.Alarm.IsZero() && deadline.Alarm.Before(cmp.Or(v.Closed, v.Now))
		if isPastAlarm && slices.Contains([]string{cases.Overdue, cases.Late}, deadline.State) {
			state += p.T(", by the site's own measure")
		}
		if deadline.Unproven {
			state += p.T(", no receipt")
		}
		// The first column is the channel (Via) and the action that is due (What).
		t.Row(joinNonEmpty(" ", p.term(deadline.Via), p.term(deadline.What)), p.due(&deadline), state,
			joinNonEmpty(" → ", p.term(deadline.From), p.terms(deadline.To)))
	}
	return t
}

// obligations lists the unmet duties. The column "duty" holds the name by which it is waived.
func (p printer) obligations(list []cases.Obligation) *terminal.Table {
	t := terminal.NewTable("duty", "state", "not done…")
	for _, o := range list {
		state := p.T(o.State)
		switch {
		case o.State == cases.Missing:
			state = p.T("left undone")
		case o.State == cases.StillOpen && o.Kind == cases.OwedAnswer:
			state = p.T("a deadline depends on it")
		case o.State == cases.StillOpen:
			state = p.T("still owed")
		}
		what := joinNonEmpty(" → ", joinNonEmpty(": ", p.term(o.From), p.term(o.What)), p.terms(o.To))
		t.Row(o.ID, state, joinNonEmpty("; ", what, joinNonEmpty(": ", p.name(o.Who), o.Reason)))
	}
	return t
}

// hosts lists the hosts of a ticket with their outcomes.
func (p printer) hosts(v *cases.View) *terminal.Table {
	t := terminal.NewTable("host", "key", "outcome")
	for _, h := range v.CampaignHosts {
		if h.Key != "" {
			t.Row(joinNonEmpty(" ", h.Name, h.Address), h.Key, cmp.Or(p.term(h.Outcome.Describe()), p.T("no outcome yet")))
		}
	}
	return t
}

func (p printer) tasks(v *cases.View) *terminal.Table {
	t := terminal.NewTable("done", "who", "task…")
	for _, task := range v.Tasks {
		t.Row(formatMinute(task.Done), cmp.Or(p.name(task.Who), task.Owner), p.term(task.Description))
	}
	return t
}

// approvals lists the steps of each approval chain. The column "who" shows the approver. That is normally the user who
// entered the step (Who). If that user acted for someone else, it is the person who actually decided (DecidedBy).
func (p printer) approvals(v *cases.View) *terminal.Table {
	t := terminal.NewTable("approval", "step", "role", "at", "who")
	for _, chain := range v.Chains {
		for _, s := range chain.Steps {
			who := cmp.Or(s.DecidedBy, p.name(s.Who))
			if s.Unsigned {
				who += p.T(" (owes the signature)")
			}
			t.Row(p.term(chain.Subject), p.term(s.What), p.term(s.Role), formatMinute(s.At), who)
		}
	}
	return t
}

// receivers lists the sites and units to which a broadcast case, such as a warning, is addressed.
func receivers(v *cases.View) *terminal.Table {
	t := terminal.NewTable("receiver", "delivered", "confirmed", "by", "tasks done>")
	for _, r := range v.Receivers {
		t.Row(joinNonEmpty(" ", string(r.Site), r.Unit.Name), formatMinute(r.Delivered), formatMinute(r.Confirmed),
			joinNonEmpty(", ", r.Who, r.Via), len(r.Done))
	}
	return t
}

// confirmations lists the people at this site who must confirm a warning, and when each did.
func (p printer) confirmations(v *cases.View) *terminal.Table {
	t := terminal.NewTable("recipient", "unit", "confirmed", "via")
	for _, c := range v.Confirmations {
		t.Row(c.Name, c.Unit, cmp.Or(formatMinute(c.Confirmed), p.T("not confirmed")), p.T(c.Via))
	}
	return t
}

func files(v *cases.View) *terminal.Table {
	t := terminal.NewTable("file", "bytes>", "site", "SM3")
	for _, f := range v.Files {
		t.Row(f.Name, f.Bytes, f.Site, f.SM3)
	}
	return t
}

// timeline lists the events of a case. The column "who" reads "user", or "user for decider" if the user acted for
// someone else. The column "what" reads "action to recipients, key=value, ...: text".
func (p printer) timeline(v *cases.View) *terminal.Table {
	t := terminal.NewTable("at", "site", "who", "what")
	for _, line := range v.Timeline {
		details := []string{joinNonEmpty(p.T(" to "), p.term(line.What), p.terms(line.To))}
		for _, key := range slices.Sorted(maps.Keys(line.Attrs)) {
			// IDs and hashes mean nothing to a reader.
			if !slices.Contains([]string{"event", "digest", "sm3"}, key) {
				details = append(details, p.T(key)+"="+p.term(line.Attrs[key]))
			}
		}
		t.Row(formatMinute(line.At), line.Site, joinNonEmpty(p.T(" for "), p.name(line.Who), line.DecidedBy),
			joinNonEmpty(": ", joinNonEmpty(", ", details...), line.Text))
	}
	return t
}

// nextActions lists the actions that the user can take next, as arguments of the "enter" command. Each comes from a
// cases.Offer, which is a prefilled timeline entry that the user can submit.
func (p printer) nextActions(v *cases.View) *terminal.Table {
	t := terminal.NewTable(p.Sprintf("next: fengsui %s enter %s", v.Kind, terminal.Clean(v.Number)))
	seen := map[string]bool{}
	add := func(o *cases.Offer) {
		if o == nil || o.Entry.What == cases.Signed { // signing is possible only in the console
			return
		}
		line := p.arguments(o)
		if o.Entry.What == "retest asked for" && len(v.CampaignHosts) > 0 {
			line += " --host HOST=OUTCOME…"
		}
		if !seen[line] {
			seen[line] = true
			t.Row("  " + line)
		}
	}
	for _, deadline := range v.Clocks {
		add(deadline.Offer)
		add(deadline.Extend)
	}
	for _, task := range v.Tasks {
		add(task.Offer)
	}
	for _, f := range v.Forms {
		for _, s := range f.Approvals {
			add(s.Offer)
		}
	}
	for _, chain := range v.Chains {
		for _, s := range chain.Steps {
			add(s.Offer)
		}
	}
	for _, o := range v.Offers {
		add(&o)
	}
	for _, o := range v.Obligations {
		add(o.Answer)
		if o.MayWaive {
			add(&cases.Offer{Entry: cases.Entry{What: p.term(cases.NameEvent(cases.Waived))}, Prompts: []string{"duty", "reason"}})
		}
	}
	return t
}

// arguments formats an offered action as command-line arguments. The user must replace each "…".
func (p printer) arguments(o *cases.Offer) string {
	entry := &o.Entry
	if p.Language == i18n.Chinese {
		entry = cmp.Or(o.EntryZH, entry)
	}
	args := []string{shellQuote(entry.What)}
	for _, key := range slices.Sorted(maps.Keys(entry.Attrs)) {
		if !slices.Contains(o.Prompts, key) {
			args = append(args, shellQuote(key)+"="+shellQuote(entry.Attrs[key]))
		}
	}
	// Prompts names the values that the user must supply. The key "facts" stands for the facts about the incident, so
	// it is shown as FACT=…, where the user replaces FACT with the name of a fact.
	for _, key := range o.Prompts {
		if key == "text" {
			args = append(args, "--text …")
		} else {
			args = append(args, strings.Replace(key, "facts", "FACT", 1)+"=…")
		}
	}
	if entry.By != "" {
		args = append(args, "--by", shellQuote(entry.By))
	}
	for _, to := range entry.To {
		args = append(args, "--to", shellQuote(to))
	}
	// The user does not hold the role that this action needs, so --stated must name the holder of the role who decided.
	if o.OnBehalf {
		args = append(args, "--stated …")
	}
	if o.Refusal != nil {
		args = append(args,
			p.Sprintf(" # not yet: %s", p.term(cases.Word{ZH: o.Refusal.Chinese(), EN: o.Refusal.Error()})))
	}
	return strings.Join(args, " ")
}

// shellQuote quotes a term of an emergency plan for the shell. The plan may come from another site, so its terms are
// untrusted.
func shellQuote(word string) string {
	if !strings.ContainsFunc(word, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.'
	}) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// level returns the severity of a ticket, the colour of a warning, or the level of any other case.
func (p printer) level(r *cases.Row) string {
	if r.Kind == cases.KindTicket {
		return p.T(alert.Level(r.Severity).String())
	}
	return cmp.Or(p.term(r.Colour), r.Level.Key)
}

// due returns the time of a deadline or, if it has none, the plan's wording, such as "at once".
func (p printer) due(deadline *cases.Clock) string {
	if deadline.Provisional && !deadline.Due.IsZero() {
		return p.Sprintf("%s (provisional)", formatMinute(deadline.Due))
	}
	return cmp.Or(formatMinute(deadline.Due), p.term(deadline.Within))
}

func formatMinute(t time.Time) string { return beijing.FormatMinute(t, "") }

// name returns a person's display name. "(operator)" is a placeholder rather than an account name, so it is translated.
func (p printer) name(who cases.Person) string {
	if who.Name == "(operator)" {
		return p.T(who.Name)
	}
	return cmp.Or(who.FullName, who.Name)
}

func (p printer) terms(list []cases.Word) string {
	names := make([]string, len(list))
	for i, word := range list {
		names[i] = p.term(word)
	}
	return joinNonEmpty(p.term(cases.Word{ZH: "、", EN: ", "}), names...)
}

// joinNonEmpty joins the non-empty parts with sep.
func joinNonEmpty(sep string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), sep)
}
