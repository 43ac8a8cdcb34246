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
	"fengsui/node/infra/terminal"
	"fengsui/node/soc/cases"
)

// Header names the columns of Row.
func Header() []string {
	return []string{"number", "opened", "level", "stage", "next due", "late>", "unit", "title…"}
}

// Row is a case in a list.
func Row(r cases.Row) []any {
	next := ""
	if r.Urgent != nil {
		next = due(r.Urgent)
	}
	return []any{r.Number, minute(r.Opened), level(&r), stage(&r), next, r.Late, r.Unit.Name, r.Title}
}

// Brief writes where a case stands, and its clocks.
func Brief(w io.Writer, v *cases.View) error { return write(w, v, clocks(v)) }

// Whole writes all of a case.
func Whole(w io.Writer, v *cases.View) error {
	return write(w, v, clocks(v), tasks(v), approvals(v), receivers(v), files(v), timeline(v), next(v))
}

// Fields is the table of a form.
func Fields(fields []cases.FormItem) *terminal.Table {
	t := terminal.NewTable("field", "from", "value")
	for _, f := range fields {
		t.Row(f.Name, cmp.Or(name(f.Who), f.Source), cmp.Or(f.Value, "MISSING"))
	}
	return t
}

func write(w io.Writer, v *cases.View, tables ...*terminal.Table) error {
	title := v.Title
	if v.Drill {
		title = "【演练】" + title
	}
	if _, err := fmt.Fprintln(w, terminal.Clean(join("  ", v.Number, title, level(&v.Row), v.Class.EN, v.Unit.Name, "stage: "+v.Stage.EN))); err != nil {
		return err
	}
	if v.Plan.Conflict != "" {
		fmt.Fprintln(w, terminal.Clean("its plan is not allowed here: "+v.Plan.Conflict))
	}
	if line := reach(v); line != "" {
		fmt.Fprintln(w, terminal.Clean(line))
	}
	for _, t := range tables {
		if t.Len() > 0 {
			fmt.Fprintln(w)
		}
		if err := t.Print(w); err != nil {
			return err
		}
	}
	return nil
}

func stage(r *cases.Row) string {
	if r.Reach.Missed() && r.Closed.IsZero() {
		return r.Stage.EN + ", nobody notified"
	}
	return r.Stage.EN
}

// reach says whom a ticket has reached, or before it is sent whom it would.
func reach(v *cases.View) string {
	says := map[string]string{
		cases.Reached: "notified", cases.ReachPending: "notification pending", cases.ReachFailed: "nobody was notified: every channel has failed",
		cases.ReachNobody: "nobody was notified: the unit has no person with an account or a channel",
	}
	r := v.Reach
	if v.Sent.IsZero() {
		r, says = v.Preview, map[string]string{cases.ReachPending: "would notify", cases.ReachNobody: "would notify nobody: the unit has no person with an account or a channel"}
	}
	var people []string
	for _, p := range r.People {
		ways := slices.Clone(p.Via)
		for _, way := range p.Waiting {
			ways = append(ways, way+" to be sent")
		}
		for _, way := range p.Failed {
			ways = append(ways, way+" failed")
		}
		people = append(people, p.Name+" ("+cmp.Or(join(", ", ways...), "no way")+")")
	}
	return join(": ", says[r.State], join(", ", people...))
}

func clocks(v *cases.View) *terminal.Table {
	t := terminal.NewTable("owed", "due", "state", "by whom, to whom…")
	for _, c := range v.Clocks {
		state := c.State
		switch {
		case c.LateBy > 0:
			state += " by " + c.LateBy.Round(time.Second).String()
		case c.State == cases.Running && !c.Due.IsZero():
			state = c.Due.Sub(v.Now).Round(time.Second).String() + " left"
		}
		if c.Unproven {
			state += ", no receipt"
		}
		t.Row(join(" ", c.Via.EN, c.What.EN), due(&c), state, join(" → ", c.From.EN, words(c.To)))
	}
	return t
}

func tasks(v *cases.View) *terminal.Table {
	t := terminal.NewTable("done", "who", "task…")
	for _, task := range v.Tasks {
		t.Row(minute(task.Done), cmp.Or(name(task.Who), task.Owner), task.Do.EN)
	}
	return t
}

func approvals(v *cases.View) *terminal.Table {
	t := terminal.NewTable("approval", "step", "role", "at", "who")
	for _, chain := range v.Chains {
		for _, s := range chain.Steps {
			who := cmp.Or(s.Stated, name(s.Who))
			if s.Unsigned {
				who += " (owes the signature)"
			}
			t.Row(chain.Subject.EN, s.What.EN, s.Role.EN, minute(s.At), who)
		}
	}
	return t
}

func receivers(v *cases.View) *terminal.Table {
	t := terminal.NewTable("receiver", "delivered", "confirmed", "by", "tasks done>")
	for _, r := range v.Receivers {
		t.Row(join(" ", string(r.Site), r.Unit.Name), minute(r.Delivered), minute(r.Confirmed), join(", ", r.Who, r.Via), len(r.Done))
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

func timeline(v *cases.View) *terminal.Table {
	t := terminal.NewTable("at", "site", "who", "what")
	for _, l := range v.Timeline {
		what := []string{join(" to ", l.What.EN, words(l.To))}
		for _, key := range slices.Sorted(maps.Keys(l.Said)) {
			if !slices.Contains([]string{"event", "digest", "sm3"}, key) {
				what = append(what, key+"="+l.Said[key].EN)
			}
		}
		t.Row(minute(l.At), l.Site, join(" for ", name(l.Who), l.Stated), join(": ", join(", ", what...), l.Text))
	}
	return t
}

func next(v *cases.View) *terminal.Table {
	t := terminal.NewTable(fmt.Sprintf("next: fengsui %s enter %s", v.Kind, terminal.Clean(v.Number)))
	seen := map[string]bool{}
	add := func(o *cases.Offer) {
		if o == nil || o.Entry.What == cases.Signed { // a signature is given in the console
			return
		}
		if line := arguments(o); !seen[line] {
			seen[line] = true
			t.Row("  " + line)
		}
	}
	for _, c := range v.Clocks {
		add(c.Offer)
		add(c.Extend)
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
	return t
}

// arguments writes an offer as it is typed; … is for the person to fill.
func arguments(o *cases.Offer) string {
	args := []string{quote(o.Entry.What)}
	for _, key := range slices.Sorted(maps.Keys(o.Entry.Said)) {
		if !slices.Contains(o.Ask, key) {
			args = append(args, quote(key)+"="+quote(o.Entry.Said[key]))
		}
	}
	for _, key := range o.Ask {
		args = append(args, strings.Replace(key, "facts", "FACT", 1)+"=…")
	}
	if o.Entry.By != "" {
		args = append(args, "--by", quote(o.Entry.By))
	}
	for _, to := range o.Entry.To {
		args = append(args, "--to", quote(to))
	}
	if o.Foreign {
		args = append(args, "--stated …")
	}
	if o.Refusal != nil {
		args = append(args, " # not yet: "+o.Refusal.Error())
	}
	return strings.Join(args, " ")
}

// quote keeps a shell from reading anything into a word of a plan, which may be another site's.
func quote(word string) string {
	if !strings.ContainsFunc(word, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' }) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

func level(r *cases.Row) string {
	if r.Kind == cases.KindTicket {
		return alert.Level(r.Severity).String()
	}
	return cmp.Or(r.Colour.EN, r.Level.Key)
}

func due(c *cases.Clock) string { return cmp.Or(minute(c.Due), c.Within.EN) }

func minute(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Local().Format("2006-01-02 15:04")
}

func name(p cases.Person) string { return cmp.Or(p.Full, p.Name) }

func words(list []cases.Word) string {
	names := make([]string, len(list))
	for i, w := range list {
		names[i] = w.EN
	}
	return join(", ", names...)
}

// join leaves out what is empty.
func join(between string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), between)
}
