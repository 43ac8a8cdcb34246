package cases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/node/auth/approval"
	"fengsui/node/soc/plan"
)

// RecordListDetails holds the data derived from the rules of a register, which is a list of records that the emergency
// plan requires a site to keep. It is filled only when a single register is requested.
type RecordListDetails struct {
	Case    string         `json:"case,omitempty" doc:"the case that keeps the records' files"`
	Columns []RecordColumn `json:"columns,omitempty" doc:"the fields that the caller may write"`
	Sums    []RecordSums   `json:"sums,omitempty"`
	// Approval means that a second person must approve each record. They do so by posting an entry with the attributes
	// "replaces" and "approves".
	Approval bool `json:"approval,omitempty" doc:"somebody else approves each record: post said.replaces and said.approves"`
	// MayRecordApproval means that no other account can approve, so that the caller may record an offline approval.
	MayRecordApproval bool `json:"may_record_approval,omitempty" doc:"post stated and said.approval as well"`
	// Unfiled applies to a register that records the filing (official submission) of emergency plans. It means that the
	// plan in force is not the one that was filed last.
	Unfiled bool `json:"unfiled,omitempty" doc:"the register files plans, and the one in force at this site is not its newest"`
}

// RecordColumn describes the values that a field accepts. An empty Kind means free text.
type RecordColumn struct {
	Name     string   `json:"name"`
	Kind     string   `json:"kind,omitempty" enum:"number,date,address,unit,choice,suggested,reference" doc:"absent: text"`
	Values   []string `json:"values,omitempty"`
	Required bool     `json:"required,omitempty"`
}

// RecordSums groups the records by the value of the field named By, and counts them. Of optionally names a numeric
// field, whose mean and maximum are computed for each group.
type RecordSums struct {
	By string `json:"by"`
	Of string `json:"of,omitempty" doc:"the field of mean and max"`
	// Above is the threshold that the Max of each row must exceed.
	Above int `json:"above,omitempty" doc:"what the max of each row must exceed"`
	// Rows has one row for each value of the field By. It includes the units (monitored organisations) and choices that
	// have no record.
	Rows []RecordSum `json:"rows" doc:"with units and choices that have no record"`
}

// RecordSum is one row of RecordSums. Incomplete counts the records that have missing fields. NumericCount counts the
// records with a number in the field Of, from which Mean and Max are computed.
type RecordSum struct {
	Value        string  `json:"value"`
	Count        int     `json:"count"`
	Incomplete   int     `json:"incomplete,omitempty" doc:"records that miss something"`
	NumericCount int     `json:"numbers,omitempty" doc:"records that have a number"`
	Mean         float64 `json:"mean,omitempty"`
	Max          float64 `json:"max,omitempty"`
	// BelowThreshold is true if Max does not exceed RecordSums.Above.
	BelowThreshold bool `json:"short,omitempty" doc:"max does not exceed what it must"`
}

// RecordDetails holds the data derived for a record from its register's rules and from its earlier versions.
//
// Unit is the ID of the unit that the record belongs to. Version counts from 1, and an approval does not increase it.
// Missing lists the fields that are still empty or fail a requirement of the register. Ages gives, by field, the age in
// days of each date that must be renewed regularly. Changes covers the last 20 versions, newest first. Plan is the name
// and version of the emergency plan whose filing the record documents, if any.
type RecordDetails struct {
	Unit     string         `json:"unit,omitempty" doc:"the ID of the unit whose record it is"`
	Version  int            `json:"version,omitempty" doc:"from 1; an approval is no new version"`
	Missing  []string       `json:"missing,omitempty" doc:"fields that are still empty, or have not passed"`
	Approver Person         `json:"approver,omitzero"`
	Approved time.Time      `json:"approved,omitzero"`
	Expired  bool           `json:"expired,omitempty"`
	Ages     map[string]int `json:"ages,omitempty" doc:"in days, of the dates that must be renewed"`
	Changes  []RecordChange `json:"changes,omitempty" doc:"of the last 20 versions, the newest first"`
	Plan     string         `json:"plan,omitempty" doc:"name and version of the plan that it files"`
	// Offline is set if the approval was given on paper or by telephone. Approver is then the person who recorded it.
	Offline *approval.OfflineApproval `json:"offline,omitempty"`

	Files    []File         `json:"files,omitempty"`
	Tickets  []RecordTicket `json:"tickets,omitempty" doc:"for its findings: post their numbers as said.tickets"`
	Observed []Observation  `json:"observed,omitempty" doc:"what the node knows now about items of the checklist"`
}

// RecordTicket is a ticket that follows up a finding of a record.
type RecordTicket struct {
	Number string `json:"number"`
	Open   bool   `json:"open,omitempty" doc:"it is not closed yet"`
}

// Observation is what the node knows about one item of a unit's onboarding checklist.
type Observation struct {
	Field    string `json:"field"`
	Answer   string `json:"answer,omitempty" doc:"absent: a person must check it"`
	Evidence Word   `json:"evidence"`
	// Contradicts is true if the record says that the item has passed, and the node knows otherwise.
	Contradicts bool `json:"contradicts,omitempty" doc:"the record says passed, and the node knows otherwise"`
}

// addTickets adds to each record the tickets that it names.
func (e *Engine) addTickets(ctx context.Context, c *caseState, records []Record) error {
	listNumbers := func(r Record) []string { return strings.Fields(c.byID[r.ID].Attrs[AttrTickets]) }
	if !slices.ContainsFunc(records, func(r Record) bool { return len(listNumbers(r)) > 0 }) {
		return nil
	}
	isOpen := map[string]bool{}
	for _, drill := range []bool{false, true} {
		filter := Filter{Kind: KindTicket, State: "open", Drill: drill}
		if err := e.Each(ctx, Caller{Staff: true}, filter, func(ticket *Row) bool {
			isOpen[ticket.Number] = true
			return true
		}); err != nil {
			return err
		}
	}
	for i := range records {
		for _, number := range listNumbers(records[i]) {
			records[i].Tickets = append(records[i].Tickets, RecordTicket{Number: number, Open: isOpen[number]})
		}
	}
	return nil
}

// addObservations adds to each record what the node knows about its unit.
func (e *Engine) addObservations(r *plan.RecordList, records []Record) error {
	byUnit, err := e.observeUnits(r)
	for i := range records {
		record := &records[i]
		for _, o := range byUnit[record.Unit] {
			o.Contradicts = o.Answer == ItemFailed && record.Fields[o.Field] == ItemPassed
			record.Observed = append(record.Observed, o)
		}
	}
	return err
}

// ApprovalState says whether a record of a register with approvals is approved.
func (d *RecordDetails) ApprovalState() Word {
	switch {
	case d.InForce():
		return Word{"已批准", "approved"}
	case d.Expired:
		return Word{"已到期", "expired"}
	case len(d.Missing) > 0:
		return Word{"待补充", "incomplete"}
	}
	return Word{"待审批", "awaiting approval"}
}

// InForce reports whether the record is approved and has not expired.
func (d *RecordDetails) InForce() bool { return !d.Approved.IsZero() && !d.Expired }

// RecordChange is one field that a version has changed.
type RecordChange struct {
	At    time.Time `json:"at"`
	Who   Person    `json:"who,omitzero"`
	Field string    `json:"field"`
	Old   string    `json:"old,omitempty"`
	New   string    `json:"new,omitempty"`
}

const versionsShown = 20

// showRecord builds the API form of a record of the register r. Each version or approval of a record is an event, and
// latest is the newest one. In the result, Who is the user who wrote the record, and By is the unit or role for which
// they acted, as a Word: a name in Chinese and English.
func (c *caseState) showRecord(r *plan.RecordList, latest *event, units []Unit) Record {
	unit, _ := findUnit(units, latest.Attrs["unit"])
	out := Record{
		ID:     latest.id(),
		At:     latest.At,
		Who:    latest.Who,
		By:     cmp.Or(Word{ZH: unit.Name, EN: unit.Name}, c.officeName(latest.By)),
		Text:   latest.Text,
		Fields: latest.Fields,
	}
	// Whether a record was late is evaluated for the original record, so a correction uses the result of the record
	// that it replaces. Verdicts holds, by event ID, whether each event met the plan's deadline for it. missedDeadline
	// checks the register's own deadlines, against the completion times that the record's fields state.
	evaluatedID := cmp.Or(latest.Attrs["replaces"], latest.id())
	out.Late = c.evaluated.Verdicts[evaluatedID].Late || c.missedDeadline(r, latest)
	out.Unit = latest.Attrs["unit"]
	out.Missing = missingFields(r, latest.Fields)
	if r.Approval && c.isApproved(r, latest) {
		// latest is the approval, so the author and time of the record are those of the version before it.
		written := c.previous(latest)
		out.Approver, out.Approved = latest.Who, latest.At
		out.Offline = c.offlineApproval(latest)
		out.Who, out.At = written.Who, written.At
	}
	// r.Settled names the field that marks a record as finished. A finished record does not expire.
	if due := c.expiry(r, latest); !due.At.IsZero() && latest.Fields[r.Settled] == "" {
		out.Expired = c.now.After(due.LastInstant())
	}
	for _, d := range r.Deadlines {
		// r.Deadlines has two kinds of entries. One with Fill requires that field to be filled in time. One without
		// Fill requires the date in the field d.After to be renewed regularly, so report that date's age in days.
		if since, ok := parseDueTime(latest.Fields[d.After], c.plan.Zone); ok && d.Fill == "" {
			if out.Ages == nil {
				out.Ages = map[string]int{}
			}
			out.Ages[d.After] = int(c.now.Sub(since.At).Hours() / 24)
		}
	}
	// A record that documents the filing of an emergency plan has a header whose title is the plan's name and
	// version.
	if h := latest.Header; h != nil && h.Kind == kindFiling {
		out.Plan = fmt.Sprintf("%.*s", titleMax, h.Title)
	}
	// Walk back through the versions to count them and list their changes. Approvals are not versions.
	for version := latest; version != nil; version = c.previous(version) {
		if version.Attrs[attrApproves] != "" {
			continue
		}
		out.Version++
		if c.previous(version) == nil || out.Version > versionsShown {
			continue
		}
		for _, name := range r.Fields {
			if oldValue := c.previous(version).Fields[name]; oldValue != version.Fields[name] {
				out.Changes = append(out.Changes, RecordChange{
					At:    version.At,
					Who:   version.Who,
					Field: name,
					Old:   oldValue,
					New:   version.Fields[name],
				})
			}
		}
	}
	return out
}

// offeredValues lists the values that a column offers without consulting another register.
func offeredValues(column plan.Column, units []Unit) (values []string) {
	if column.Kind != plan.ColumnUnit {
		return column.Values
	}
	for _, u := range units {
		values = append(values, u.Name)
	}
	return values
}

func (e *Engine) columnsOf(
	ctx context.Context, who Caller, r *plan.RecordList, units []Unit,
) (list []RecordColumn, err error) {
	for _, name := range r.Fields {
		// A caller who is not on the site's staff is a unit's user, and may write only the fields that r.Units lists.
		if !who.Staff && !slices.Contains(r.Units, name) {
			continue
		}
		column := r.Column(name)
		out := RecordColumn{
			Name:     name,
			Kind:     column.Kind,
			Values:   offeredValues(column, units),
			Required: slices.Contains(r.Key, name) || slices.Contains(r.Required, name),
		}
		if name == r.Expires {
			out.Kind = plan.ColumnDate
		}
		if column.Kind == plan.ColumnReference {
			out.Values, err = e.referenceValues(ctx, column)
			if err != nil {
				return nil, err
			}
		}
		list = append(list, out)
	}
	return list, nil
}

// summarizeRecords groups records by the field rule.By, and computes the mean and maximum of the field rule.Of in each
// group.
func summarizeRecords(r *plan.RecordList, rule plan.Sum, records []Record, units []Unit) RecordSums {
	rows := map[string]RecordSum{}
	column := r.Column(rule.By)
	for _, v := range offeredValues(column, units) {
		rows[v] = RecordSum{}
	}
	for _, record := range records {
		value := record.Fields[rule.By]
		// Group by the unit's current name, because the unit may have been renamed.
		if unit, ok := findUnit(units, record.Unit); ok && column.Kind == plan.ColumnUnit {
			value = unit.Name
		}
		row := rows[value]
		row.Count++
		if len(record.Missing) > 0 {
			row.Incomplete++
		}
		if n, ok := parseNumber(record.Fields[rule.Of]); ok {
			row.NumericCount++
			if row.NumericCount == 1 || n > row.Max {
				row.Max = n
			}
			row.Mean += (n - row.Mean) / float64(row.NumericCount)
		}
		rows[value] = row
	}
	out := RecordSums{By: rule.By, Of: rule.Of, Above: rule.Above, Rows: []RecordSum{}}
	for _, value := range slices.Sorted(maps.Keys(rows)) {
		row := rows[value]
		row.Value = value
		row.BelowThreshold = rule.Above > 0 && row.Max <= float64(rule.Above)
		out.Rows = append(out.Rows, row)
	}
	return out
}

// KeyedRecords returns the records of one of this site's registers, for other packages that act on them. It returns
// none if the plan has no register with that id, or if the register has no key (fields that identify a record).
func (e *Engine) KeyedRecords(ctx context.Context, id string) ([]Record, error) {
	r := registerOf(e.Plans.InForce().Plan, id)
	if r == nil || len(r.Key) == 0 {
		return nil, nil
	}
	// The empty site code selects this site. A register is stored as a case.
	c, err := e.loadRegister(ctx, Caller{Staff: true}, "", id)
	if err != nil {
		return nil, err
	}
	// The nil argument is the list of units, which only supplies display names.
	return c.showRecords(r, c.localSite, Caller{Staff: true}, nil), nil
}

// Attachment holds the records of a register that are attached to a periodic report.
type Attachment struct {
	Name    Word       `json:"name"`
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows" doc:"the newest 100"`
	Count   int        `json:"count"`
}

// Limits of an attachment.
const (
	attachedMax = 100
	cellMax     = 200 // characters
)

// Attachments returns the records that this site's registers attach to a kind of report, with personal data masked. It
// omits records that were marked as finished before the time from.
func (e *Engine) Attachments(ctx context.Context, report string, from time.Time) (list []Attachment, _ error) {
	registers := e.Plans.InForce().Registers
	staff := Caller{Staff: true}
	for i := range registers {
		r := &registers[i]
		// r.Attach lists the rules that select records for reports. Keep the rules for this kind of report.
		rules := slices.DeleteFunc(slices.Clone(r.Attach), func(a plan.Attachment) bool {
			return !slices.Contains(a.To, report)
		})
		if len(rules) == 0 {
			continue
		}
		c, err := e.loadRegister(ctx, staff, "", r.ID)
		if errors.Is(err, ErrUnknown) { // the plan has just changed
			continue
		} else if err != nil {
			return nil, err
		}
		a := Attachment{Name: Word(r.What), Columns: r.Fields} // What is the register's name
		if r.Approval {
			a.Columns = append(slices.Clip(a.Columns), "审批")
		}
		for _, record := range c.showRecords(r, c.localSite, staff, nil) {
			settledEarlier := record.Fields[r.Settled] != "" && record.At.Before(from)
			selectsRecord := func(rule plan.Attachment) bool { return rule.If.Holds(record.Fields) }
			if settledEarlier || !slices.ContainsFunc(rules, selectsRecord) {
				continue
			}
			a.Count++
			if a.Count > attachedMax {
				continue
			}
			var row []string
			for _, name := range r.Fields {
				row = append(row, fmt.Sprintf("%.*s", cellMax, e.Mask(record.Fields[name])))
			}
			if r.Approval {
				row = append(row, record.ApprovalState().ZH)
			}
			a.Rows = append(a.Rows, row)
		}
		if a.Count > 0 {
			list = append(list, a)
		}
	}
	return list, nil
}
