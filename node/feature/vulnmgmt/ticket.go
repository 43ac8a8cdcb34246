package vulnmgmt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/vuln/catalog"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/docstore"
)

// Order asks for a ticket.
type Order struct {
	IDs  []string `json:"ids" minItems:"1" maxItems:"20" doc:"weaknesses of one host"`
	Unit string   `json:"unit,omitempty" maxLength:"100" doc:"default: the owner of the address"`
}

// Words of the plan.
const (
	ticketSource = "weakness"
	ticketClass  = "网络漏洞事件"
	impactField  = "影响程度"
	retestAsked  = "retest asked for"
	retested     = "retested"
)

// A ticket names each of its vulnerabilities at the end of a task. So the tie is in the ledger with the ticket, and reaches a county from a city.
var namesWeakness = regexp.MustCompile(`\[([a-z]{16})\]$`)

// program is the caller of what nobody has asked for.
var program = cases.Caller{Staff: true}

// Ticket sends vulnerabilities to the unit that owns their host, at this site or below.
func (r *Service) Ticket(ctx context.Context, who cases.Caller, o Order) (cases.Row, error) {
	r.ticketing.Lock()
	defer r.ticketing.Unlock()
	var list []Detail
	for _, id := range slices.Compact(slices.Sorted(slices.Values(o.IDs))) {
		d, err := r.Show(id, false)
		switch list = append(list, d); {
		case err != nil:
			return cases.Row{}, err
		case d.State != Open:
			return cases.Row{}, docstore.Invalidf("%s is not open but %s", id, strings.TrimSpace(string(d.State)+" "+d.Ticket))
		case d.Site != list[0].Site || d.Host != list[0].Host:
			return cases.Row{}, docstore.Invalidf("a ticket is about one host, and these are on %s and %s", list[0].Host, d.Host)
		}
	}
	if len(list) == 0 {
		return cases.Row{}, docstore.Invalidf("a ticket wants a weakness")
	}
	in := r.opening(list)
	if in.Unit = cmp.Or(o.Unit, r.cfg.Cases.Directory.Asset(in.Site, in.Address).Unit); in.Unit == "" {
		return cases.Row{}, docstore.Invalidf("no unit owns %s: enter it in the directory, or name a unit", in.Address)
	}
	v, err := r.cfg.Cases.Open(ctx, who, in)
	if err == nil && list[0].Here {
		err = r.tie(v.Number, in.Address, o.IDs)
	}
	return v.Row, err
}

// opening words a ticket. Papers are Chinese.
func (r *Service) opening(list []Detail) cases.Opening {
	slices.SortStableFunc(list, func(a, b Detail) int { return b.Priority - a.Priority })
	worst := list[0]
	in := cases.Opening{Kind: cases.KindTicket, Source: ticketSource, Site: worst.Site, Address: worst.Host, Severity: Level(worst.Severity)}
	if in.Title = cmp.Or(worst.Asset.Name, worst.Host) + "：" + cmp.Or(worst.TitleZH, worst.Title); len(list) > 1 {
		in.Title += fmt.Sprintf(" 等 %d 个漏洞", len(list))
	}
	var lines []string
	for _, d := range list {
		name, where := cmp.Or(d.Number, cut(cmp.Or(d.TitleZH, d.Title), 90)), d.Host
		if d.Port != 0 {
			where += fmt.Sprintf(" 的 %d 端口", d.Port)
		}
		lines = append(lines, fmt.Sprintf("%s：%s，%s（%s）。", where, strings.TrimSpace(d.Component+" "+name), severitiesZH[d.Severity], d.Tools))
		in.Tasks = append(in.Tasks, fmt.Sprintf("%s：%s [%s]", name, cmp.Or(d.Advice(d.Solution), "按厂商公告修复"), d.ID))
		in.Severity = min(in.Severity, Level(d.Severity))
	}
	in.Text = strings.Join(lines, "\n")

	// A site's own plan may have neither this class nor this field. Then the ticket waits for a person to complete it.
	plan := r.cfg.Cases.Plans.InForce()
	if _, ok := plan.Class(ticketClass); ok {
		in.Class = ticketClass
	}
	for _, form := range plan.Forms {
		for _, field := range form.Fields {
			if form.EN == "incident notice" && field.Name == impactField {
				in.Fields = map[string]string{impactField: impact(worst.Row)}
			}
		}
	}
	return in
}

func impact(w Row) string {
	text := severitiesZH[w.Severity]
	if w.Exploited {
		text += "，已有在野利用"
	}
	if w.Points.Exposed > 0 {
		text += "，互联网可访问"
	}
	if w.Points.Important > 0 {
		text += "，位于重要资产"
	}
	return text
}

func (r *Service) tie(number, host string, ids []string) error {
	return r.revise(func(c *course) {
		if slices.Contains(ids, c.ID) {
			c.Ticket = cmp.Or(c.Ticket, number)
		}
	}, host)
}

// Retest scans the port of a vulnerability again. That settles only what was concluded from a banner: the rest is retested by the tool that found it.
func (r *Service) Retest(ctx context.Context, id string) (Row, error) {
	row, err := r.find(id)
	if err != nil {
		return row, err
	}
	h := r.index.get(r.cfg.Site, row.Host)
	if row.Site != r.cfg.Site || !r.rescans(h, row.Flaw) {
		return row, &cases.Refusal{Say: cases.Word{
			ZH: "节点只能复测本站服务的版本；把 " + row.Tools + " 的新报告作为复测导入，或记录人工复测",
			EN: "a node retests only the versions of its site's services; import a new report of " + row.Tools + " as a retest, or enter one made by hand",
		}}
	}
	if err := r.cfg.Rescan(ctx, h.Addr, []uint16{row.Port}); err != nil {
		return row, &cases.Refusal{Say: cases.Word{ZH: "无法扫描 " + row.Host, EN: fmt.Sprintf("scan %s: %v", row.Host, err)}}
	}
	return r.find(id)
}

func (r *Service) rescans(h *Host, f Flaw) bool {
	return r.cfg.Rescan != nil && h != nil && h.Addr.IsValid() && f.Tools == catalog.Tool && f.Protocol == "tcp"
}

// followed is what the leader has read of an open ticket.
type followed struct {
	row     cases.Row
	ids     []string
	asked   time.Time // for a retest that has no result yet
	passed  bool
	scanned bool
}

func follow(v cases.View) *followed {
	t := &followed{row: v.Row}
	for _, task := range v.Tasks {
		if n, err := strconv.Atoi(task.ID); err == nil && n <= len(v.Tasks) { // not those that somebody has added
			if m := namesWeakness.FindStringSubmatch(task.Do.ZH); m != nil {
				t.ids = append(t.ids, m[1])
			}
		}
	}
	for _, l := range v.Timeline {
		switch l.What.EN {
		case retestAsked:
			t.asked = l.Entered
		case retested:
			t.asked, t.passed = time.Time{}, l.Said["result"].EN == "passed"
		}
	}
	return t
}

// followTickets brings tickets and vulnerabilities into agreement. tickets remembers from one call to the next.
func (r *Service) followTickets(ctx context.Context, tickets map[string]*followed) error {
	open := map[string]cases.Row{}
	if err := r.cfg.Cases.Each(ctx, program, cases.Filter{Kind: cases.KindTicket, State: "open", Scope: r.cfg.Site.String() + "!"}, func(row *cases.Row) bool {
		if row.Source == ticketSource {
			open[row.Number] = *row
		}
		return true
	}); err != nil {
		return err
	}
	maps.DeleteFunc(tickets, func(number string, t *followed) bool {
		return !open[number].Changed.Equal(t.row.Changed) || open[number].Stage != t.row.Stage
	})
	var faults []error
	for number := range open {
		if tickets[number] == nil {
			v, err := r.cfg.Cases.View(ctx, program, number)
			if faults = append(faults, err); err != nil {
				continue
			}
			tickets[number] = follow(v)
		}
		faults = append(faults, r.judge(ctx, tickets[number]))
	}
	ended := map[string]string{}
	for _, h := range r.index.ours() {
		for i := range h.items {
			if it := &h.items[i]; it.Ticket != "" && it.Mended == 0 && open[it.Ticket].Number == "" {
				ended[it.Ticket] = h.Host
			}
		}
	}
	for number, host := range ended {
		faults = append(faults, r.release(ctx, number, host))
	}
	return errors.Join(faults...)
}

// judge enters a passed retest and closes a ticket when all its vulnerabilities are mended, and a failed one when one was seen after the unit had asked.
func (r *Service) judge(ctx context.Context, t *followed) error {
	h := r.index.get(r.cfg.Site, t.row.Address)
	if h == nil || len(t.ids) == 0 {
		return nil
	}
	var mended, still []string
	var ports []uint16
	for _, it := range h.items {
		if !slices.Contains(t.ids, it.ID) {
			continue
		}
		f := it.flaw.Value()
		switch name := cmp.Or(f.Number, cut(cmp.Or(f.TitleZH, f.Title), 90)); {
		case it.Ticket == "":
			return r.tie(t.row.Number, h.Host, t.ids)
		case it.Mended != 0:
			mended = append(mended, name)
		case t.asked.IsZero() || !it.state(time.Now().UnixMilli()).Waits():
		case it.Seen > t.asked.UnixMilli():
			still = append(still, name)
		case r.rescans(h, f):
			ports = append(ports, f.Port)
		}
	}
	result := func(word, text string, names []string) cases.Entry {
		return cases.Entry{What: retested, Said: map[string]string{"result": word}, Text: text + strings.Join(names, "、")}
	}
	switch {
	case len(mended) == len(t.ids) && t.passed:
		return r.enter(ctx, t, cases.Entry{What: "closed"})
	case len(mended) == len(t.ids):
		return r.enter(ctx, t, result("passed", "复测未再发现：", mended))
	case len(still) > 0:
		return r.enter(ctx, t, result("failed", "复测仍然发现：", still))
	case len(ports) > 0 && !t.scanned:
		t.scanned = true
		if err := r.cfg.Rescan(ctx, h.Addr, ports); err != nil {
			r.cfg.Logger.Info("a retest is left to a person, for the host was not scanned", "ticket", t.row.Number, "error", err)
		}
	}
	return nil
}

func (r *Service) enter(ctx context.Context, t *followed, e cases.Entry) error {
	v, err := r.cfg.Cases.Enter(ctx, program, t.row.Number, e)
	if _, refused := errors.AsType[*cases.Refusal](err); refused {
		t.ids = nil // the plan leaves it to a person: nothing more is tried until the ticket changes
	}
	if err != nil {
		return fmt.Errorf("enter %q into ticket %s: %w", e.What, t.row.Number, err)
	}
	*t = *follow(v)
	return nil
}

// release ends the tie to a ticket that a person has closed. Their passed retest mends its vulnerabilities; without one these are open again.
func (r *Service) release(ctx context.Context, number, host string) error {
	v, err := r.cfg.Cases.View(ctx, program, number)
	if !errors.Is(err, cases.ErrUnknown) && (err != nil || v.Closed.IsZero()) {
		return err
	}
	passed := v.Outcome == "" && follow(v).passed
	return r.revise(func(c *course) {
		if c.Ticket == number && passed {
			c.mend(v.Closed)
		}
		if c.Ticket == number && c.Mended == 0 {
			c.Ticket = ""
		}
	}, host)
}
