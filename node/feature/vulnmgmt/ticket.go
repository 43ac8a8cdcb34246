package vulnmgmt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/vuln/catalog"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/docstore"
)

// TicketRequest is a request to create a ticket. A ticket asks a unit (the organization that owns a host) to fix
// vulnerabilities. IDs must name vulnerabilities of one host. Unit defaults to the owner of the host's address.
type TicketRequest struct {
	IDs  []string `json:"ids" minItems:"1" maxItems:"20" doc:"weaknesses of one host"`
	Unit string   `json:"unit,omitempty" maxLength:"100" doc:"default: the owner of the address"`
	// Verified records the caller's verdict. A scanner's report alone is none.
	Verified bool `json:"verified,omitempty" doc:"the caller has verified the weaknesses"`
}

// These names must match those in the site's emergency plan, which defines the forms and steps of tickets. ticketClass
// means "network vulnerability incident", and impactField means "degree of impact".
const (
	ticketSource         = "weakness"
	ticketClass          = "网络漏洞事件"
	impactField          = "影响程度"
	retestRequestedEvent = "retest asked for"
	retestedEvent        = "retested"
)

// taskVulnIDPattern matches the vulnerability ID in brackets at the end of a task's text. A ticket has one task for
// each vulnerability. Because the IDs are part of the ticket's text, they are replicated with it, and reach a
// subordinate site when its parent creates the ticket.
var taskVulnIDPattern = lazyregexp.New(`\[([a-z]{16})\]$`)

// systemCaller is the caller for actions that the program takes on its own.
var systemCaller = cases.Caller{Staff: true}

// CreateTicket creates a ticket for vulnerabilities, addressed to the unit that owns their host, at this site or below.
func (svc *Service) CreateTicket(ctx context.Context, caller cases.Caller, request TicketRequest) (cases.Row, error) {
	svc.ticketMu.Lock()
	defer svc.ticketMu.Unlock()
	var list []Detail
	for _, id := range slices.Compact(slices.Sorted(slices.Values(request.IDs))) {
		d, err := svc.Show(id, false /* withEvidence */)
		list = append(list, d)
		switch {
		case err != nil:
			return cases.Row{}, err
		case d.State != Open:
			return cases.Row{}, docstore.Invalidf("%s is not open but %s", id,
				strings.TrimSpace(string(d.State)+" "+d.Ticket))
		case d.Site != list[0].Site || d.Host != list[0].Host:
			return cases.Row{}, docstore.Invalidf("a ticket is about one host, and these are on %s and %s",
				list[0].Host, d.Host)
		}
	}
	if len(list) == 0 {
		return cases.Row{}, docstore.Invalidf("a ticket requires a vulnerability")
	}
	draft := svc.draftTicket(list)
	draft.Verified = request.Verified
	unit, err := svc.responsibleUnit(list, svc.cfg.Cases.Directory.Asset(draft.Site, draft.Address).Unit)
	if err != nil && request.Unit == "" {
		return cases.Row{}, err
	}
	draft.Unit = cmp.Or(request.Unit, unit)
	if draft.Unit == "" {
		return cases.Row{}, docstore.Invalidf("no unit owns %s: enter it in the directory, or name a unit",
			draft.Address)
	}
	v, err := svc.cfg.Cases.Open(ctx, caller, draft)
	// Here means that the vulnerabilities belong to this site. If they belong to a site below, that site links them to
	// the ticket itself, in updateTicket.
	if err == nil && list[0].Here {
		err = svc.linkTicket(v.Number, draft.Address, request.IDs)
	}
	return v.Row, err
}

// draftTicket composes the request that opens a ticket. Its text is in Chinese, like all official documents. The ticket
// is named after the vulnerability with the highest priority. It takes the severity of the most severe vulnerability,
// which is the lowest level number.
func (svc *Service) draftTicket(list []Detail) cases.OpenRequest {
	slices.SortStableFunc(list, func(a, b Detail) int { return b.Priority - a.Priority })
	topPriority := list[0]
	request := cases.OpenRequest{
		Kind:     cases.KindTicket,
		Source:   ticketSource,
		Site:     topPriority.Site,
		Address:  topPriority.Host,
		Severity: Level(topPriority.Severity),
	}
	request.Title = cmp.Or(topPriority.Asset.Name, topPriority.Host) +
		"：" + cmp.Or(topPriority.TitleZH, topPriority.Title)
	if len(list) > 1 {
		request.Title += fmt.Sprintf(" 等 %d 个漏洞", len(list))
	}
	var lines []string
	for _, d := range list {
		// A vulnerability's Number is its CVE, CNVD or CNNVD number, if it has one.
		name := cmp.Or(d.Number, strutil.Shorten(cmp.Or(d.TitleZH, d.Title), 90))
		where := d.Place()
		if d.Port != 0 {
			where += fmt.Sprintf(" 的 %d 端口", d.Port)
		}
		lines = append(lines, fmt.Sprintf("%s：%s，%s（%s）。", where, strings.TrimSpace(d.Component+" "+name),
			severitiesZH[d.Severity], d.Tools))
		// Advice gives one line of remediation advice. The fallback means "fix it as the vendor's advisory describes".
		request.Tasks = append(request.Tasks,
			fmt.Sprintf("%s：%s [%s]", name, cmp.Or(d.Advice(d.Solution), "按厂商公告修复"), d.ID))
		request.Severity = min(request.Severity, Level(d.Severity))
	}
	request.Text = strings.Join(lines, "\n")

	// A site's own plan may lack this class and this field. The ticket then waits for a user to complete it.
	plan := svc.cfg.Cases.Plans.InForce()
	if _, ok := plan.Class(ticketClass); ok {
		request.Class = ticketClass
	}
	for _, form := range plan.Forms {
		for _, field := range form.Fields {
			if form.EN == "incident notice" && field.Name == impactField {
				request.Fields = map[string]string{impactField: impact(topPriority.Row)}
			}
		}
	}
	return request
}

// impact describes a vulnerability's impact in Chinese: its severity, and whether it is exploited in the wild,
// reachable from the Internet, or on an important asset.
func impact(row Row) string {
	text := severitiesZH[row.Severity]
	if row.Exploited {
		text += "，已有在野利用"
	}
	// Points holds the amount that each factor adds to the vulnerability's priority.
	if row.Points.Exposed > 0 {
		text += "，互联网可访问"
	}
	if row.Points.Important > 0 {
		text += "，位于重要资产"
	}
	return text
}

// linkTicket records the ticket number in those of a host's vulnerabilities that ids lists, unless they already have a
// ticket. svc.rebuild applies the function to each of the host's vulnerabilities, and stores the result.
func (svc *Service) linkTicket(number, host string, ids []string) error {
	return svc.rebuild(func(vulnerability *tracking) {
		if slices.Contains(ids, vulnerability.ID) {
			vulnerability.Ticket = cmp.Or(vulnerability.Ticket, number)
		}
	}, host)
}

// Retest scans a vulnerability's port again. That works only for vulnerabilities inferred from a banner; others must be
// retested by the tool that found them.
func (svc *Service) Retest(ctx context.Context, id string) (Row, error) {
	row, err := svc.find(id)
	if err != nil {
		return row, err
	}
	h := svc.index.get(svc.cfg.Site, row.Host)
	if row.Site != svc.cfg.Site || !svc.canRescan(h, row.Definition) {
		return row, &cases.Refusal{Message: cases.Word{
			ZH: "节点只能复测本站服务的版本；把 " + row.Tools + " 的新报告作为复测导入，或记录人工复测",
			EN: "a node retests only the versions of its site's services; import a new report of " + row.Tools +
				" as a retest, or enter one made by hand",
		}}
	}
	if err := svc.cfg.Rescan(ctx, h.Addr, []uint16{row.Port}); err != nil {
		return row, &cases.Refusal{
			Message: cases.Word{ZH: "无法扫描 " + row.Host, EN: fmt.Sprintf("scan %s: %v", row.Host, err)},
		}
	}
	return svc.find(id)
}

// canRescan reports whether this node can retest a vulnerability. It must be on a TCP port, and must have been found
// only by matching the service's banner against the catalog.
func (svc *Service) canRescan(h *Host, def Definition) bool {
	return svc.cfg.Rescan != nil && h != nil && h.Addr.IsValid() && def.Tools == catalog.Tool && def.Protocol == "tcp"
}

// ticketState is a cached view of an open ticket. It is kept on the site's leader node.
type ticketState struct {
	row             cases.Row
	vulnIDs         []string
	retestRequested time.Time // when the pending retest was requested; zero if there is none
	retestPassed    bool
	rescanStarted   bool
}

func newTicketState(v cases.View) *ticketState {
	t := &ticketState{row: v.Row}
	for _, task := range v.Tasks {
		// Only the ticket's original tasks have the IDs 1, 2, 3 and so on. Skip the tasks that a user added later.
		if n, err := strconv.Atoi(task.ID); err == nil && n <= len(v.Tasks) {
			if m := taskVulnIDPattern.FindStringSubmatch(task.Description.ZH); m != nil {
				t.vulnIDs = append(t.vulnIDs, m[1])
			}
		}
	}
	for _, event := range v.Timeline {
		switch event.What.EN {
		case retestRequestedEvent:
			t.retestRequested = event.Entered
		case retestedEvent:
			t.retestRequested = time.Time{}
			t.retestPassed = event.Attrs["result"].EN == "passed"
		}
	}
	return t
}

// syncTickets reconciles tickets with the state of their vulnerabilities. tickets is a cache that persists between
// calls.
func (svc *Service) syncTickets(ctx context.Context, tickets map[string]*ticketState) error {
	open := map[string]cases.Row{}
	if err := svc.cfg.Cases.Each(ctx, systemCaller, cases.Filter{
		Kind:  cases.KindTicket,
		State: "open",
		// The suffix "!" excludes the sites below this one.
		Scope: svc.cfg.Site.String() + "!",
	}, func(row *cases.Row) bool {
		if row.Source == ticketSource {
			open[row.Number] = *row
		}
		return true
	}); err != nil {
		return err
	}
	// Drop the cached tickets that have changed or are no longer open.
	maps.DeleteFunc(tickets, func(number string, t *ticketState) bool {
		return !open[number].Changed.Equal(t.row.Changed) || open[number].Stage != t.row.Stage
	})
	var errs []error
	for number := range open {
		if tickets[number] == nil {
			v, err := svc.cfg.Cases.View(ctx, systemCaller, number)
			errs = append(errs, err)
			if err != nil {
				continue
			}
			tickets[number] = newTicketState(v)
		}
		errs = append(errs, svc.updateTicket(ctx, tickets[number]))
	}
	// Find the tickets that are no longer open but still have unfixed vulnerabilities. The map gives each ticket's
	// host. A vulnerability's FixedAt is the time of its fix, or 0 if it is unfixed.
	closedTickets := map[string]string{}
	for _, h := range svc.index.localHosts() {
		for i := range h.items {
			vulnerability := &h.items[i]
			awaitsTicket := vulnerability.Ticket != "" && vulnerability.FixedAt == 0
			if awaitsTicket && open[vulnerability.Ticket].Number == "" {
				closedTickets[vulnerability.Ticket] = h.Host
			}
		}
	}
	for number, host := range closedTickets {
		errs = append(errs, svc.unlinkTicket(ctx, number, host))
	}
	return errors.Join(errs...)
}

// updateTicket advances a ticket according to the state of its vulnerabilities. Once all are fixed, it records a passed
// retest, and on the next call it closes the ticket. If one was seen again after the unit requested a retest, it
// records a failed retest. Otherwise, while a retest is pending, it rescans their ports once where that is possible.
func (svc *Service) updateTicket(ctx context.Context, t *ticketState) error {
	h := svc.index.get(svc.cfg.Site, t.row.Address)
	if h == nil || len(t.vulnIDs) == 0 {
		return nil
	}
	var fixed, unfixed []string
	var ports []uint16
	for _, vulnerability := range h.items {
		if !slices.Contains(t.vulnIDs, vulnerability.ID) {
			continue
		}
		def := vulnerability.definition.Value() // definition is a unique.Handle, because many hosts share it
		switch name := cmp.Or(def.Number, strutil.Shorten(cmp.Or(def.TitleZH, def.Title), 90)); {
		case vulnerability.Ticket == "":
			// The vulnerabilities are not linked to the ticket yet. Link them, and leave the rest to the next call.
			return svc.linkTicket(t.row.Number, h.Host, t.vulnIDs)
		case vulnerability.FixedAt != 0:
			fixed = append(fixed, name)
		case t.retestRequested.IsZero() || !vulnerability.state(time.Now().UnixMilli()).NeedsFix():
			continue // no retest is pending, or the vulnerability needs no fix
		case vulnerability.LastSeen > t.retestRequested.UnixMilli():
			unfixed = append(unfixed, name)
		case svc.canRescan(h, def):
			ports = append(ports, def.Port)
		}
	}
	retestEntry := func(outcome, text string, names []string) cases.Entry {
		return cases.Entry{
			What:  retestedEvent,
			Attrs: map[string]string{"result": outcome},
			Text:  text + strings.Join(names, "、"),
		}
	}
	switch {
	case len(fixed) == len(t.vulnIDs) && t.retestPassed:
		return svc.addEntry(ctx, t, cases.Entry{What: "closed"})
	case len(fixed) == len(t.vulnIDs):
		return svc.addEntry(ctx, t, retestEntry("passed", "复测未再发现：", fixed))
	case len(unfixed) > 0:
		return svc.addEntry(ctx, t, retestEntry("failed", "复测仍然发现：", unfixed))
	case len(ports) > 0 && !t.rescanStarted:
		t.rescanStarted = true
		if err := svc.cfg.Rescan(ctx, h.Addr, ports); err != nil {
			svc.cfg.Logger.Info("a retest must be done manually because the host was not scanned",
				"ticket", t.row.Number,
				"error", err)
		}
	}
	return nil
}

func (svc *Service) addEntry(ctx context.Context, t *ticketState, e cases.Entry) error {
	v, err := svc.cfg.Cases.Enter(ctx, systemCaller, t.row.Number, e)
	if _, refused := errors.AsType[*cases.Refusal](err); refused {
		// The emergency plan allows only a user to make this entry. Clearing the IDs makes updateTicket skip the ticket
		// until the ticket changes.
		t.vulnIDs = nil
	}
	if err != nil {
		return fmt.Errorf("enter %q into ticket %s: %w", e.What, t.row.Number, err)
	}
	*t = *newTicketState(v)
	return nil
}

// unlinkTicket handles a ticket that a user has closed. If its retest passed, its vulnerabilities are marked as fixed.
// Otherwise they are reopened.
func (svc *Service) unlinkTicket(ctx context.Context, number, host string) error {
	v, err := svc.cfg.Cases.View(ctx, systemCaller, number)
	// A ticket that no longer exists is treated as closed.
	if !errors.Is(err, cases.ErrUnknown) {
		if err != nil {
			return err
		}
		if v.Closed.IsZero() {
			return nil
		}
	}
	// Outcome is set if the ticket was dismissed, for example as a false alarm. The vulnerabilities count as fixed only
	// if the ticket was closed normally and its retest passed.
	passed := v.Outcome == "" && newTicketState(v).retestPassed
	return svc.rebuild(func(vulnerability *tracking) {
		if vulnerability.Ticket == number && passed {
			vulnerability.markFixed(v.Closed)
		}
		if vulnerability.Ticket == number && vulnerability.FixedAt == 0 {
			vulnerability.Ticket = ""
		}
	}, host)
}
