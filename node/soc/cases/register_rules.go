package cases

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/document/uservalue"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/soc/plan"
)

// A register is a list that the emergency plan requires a site to keep, and a plan.RecordList holds its rules. A
// register is stored in a case, and each of its records is an event of that case. A record is never edited: a
// correction is a new record whose attribute "replaces" names the earlier one.

// attrApproves is the attribute by which a record approves the record that it replaces.
const attrApproves = "approves"

func parseNumber(text string) (float64, bool) {
	n, err := strconv.ParseFloat(text, 64)
	return n, err == nil && math.Abs(n) <= 1e12 // also false for NaN
}

// storedDate converts a date as people write it, such as 2027年3月31日, to the form 2027-03-31 or 2027-03-31 09:30,
// which every release of this program can parse. Other text is returned unchanged.
func storedDate(text string, zone *time.Location) string {
	if _, ok := parseDueTime(text, zone); ok {
		return text
	}
	// ParseDate would read a bare number as a spreadsheet's serial date, which is not wanted here.
	looksLikeDate := strings.ContainsAny(text, "-/.年－／．") || len(text) == len("20270331")
	switch d, err := document.ParseDate(text, zone); {
	case err != nil || !looksLikeDate:
		return text
	case d.HasClock:
		return d.Time.In(zone).Format(minuteLayout)
	default:
		return d.Time.Format(time.DateOnly)
	}
}

func emptyFields(fields map[string]string, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return fields[name] != "" })
}

// missingFields lists the fields that keep a record from being complete. These include the empty fields of the
// register's checklist, and the fields that fail one of the register's requirements, which r.Needs lists.
func missingFields(r *plan.RecordList, fields map[string]string) []string {
	missing := emptyFields(fields, r.Checklist)
	for _, requirement := range r.Needs {
		// A requirement applies only to the records that match its If conditions.
		if !requirement.If.Holds(fields) {
			continue
		}
		// The fields in Filled must not be empty, and each condition in Is must hold for its field.
		missing = append(missing, emptyFields(fields, requirement.Filled)...)
		for _, cond := range requirement.Is {
			if !cond.Holds(fields[cond.Key]) {
				missing = append(missing, cond.Key)
			}
		}
	}
	return missing
}

// currentRecord returns the first matching record of this site that has not been replaced, or nil.
func (c *caseState) currentRecord(match func(*event) bool) *event {
	all := c.records(c.localSite)
	if i := slices.IndexFunc(all, match); i >= 0 {
		return all[i]
	}
	return nil
}

// applyRules converts a new record's values to their stored form, and returns an error if the record breaks a rule.
func (c *caseState) applyRules(r *plan.RecordList, record *event) error {
	replaced := c.currentRecord(func(o *event) bool { return o.id() == record.Attrs["replaces"] })
	// The record to be replaced is no longer current. That is an error in a register with approvals or a key.
	if replaced == nil && record.Attrs["replaces"] != "" && (r.Approval || len(r.Key) > 0) {
		return invalidf("the record has been changed meanwhile: read it again")
	}
	// An approval copies the record that it approves, so the remaining rules do not apply.
	if record.Attrs[attrApproves] != "" {
		return approveRecord(r, replaced, record)
	}
	record.Fields = maps.Clone(record.Fields)
	for name, v := range record.Fields {
		if plan.IsBlank(v) {
			delete(record.Fields, name)
		} else if slices.Contains(r.Key, name) {
			record.Fields[name] = strings.TrimSpace(v)
		}
	}
	if missing := emptyFields(record.Fields, slices.Concat(r.Key, r.Required)); len(missing) > 0 {
		// Word holds a text in Chinese and English. Clause cites the clause of the plan behind the refusal.
		return &Refusal{Message: Word{"必填项未填写", "required fields are empty"}, Missing: missing, Clause: r.Clause}
	}
	for _, column := range r.Columns {
		if err := c.storeColumn(column, record); err != nil {
			return err
		}
	}
	// A deadline starts at the date in the field that deadline.After names. It normally ends when the field that
	// deadline.Fill names is filled in. A deadline without Fill is a renewal, which runs until the start date is
	// replaced by a later one.
	for _, deadline := range r.Deadlines { // reject a future start date, which would postpone the renewal
		since, hasDate := parseDueTime(record.Fields[deadline.After], c.plan.Zone)
		isRenewal := deadline.Fill == ""
		if hasDate && isRenewal && since.At.After(c.now.Add(clockSlack)) {
			return invalidf("%s cannot be in the future: %s", deadline.After, record.Fields[deadline.After])
		}
	}
	if len(r.Key) == 0 {
		return nil
	}
	// A new record replaces the existing record with the same key. A correction must not take another record's key.
	sameKeyRecord := c.currentRecord(func(o *event) bool {
		return o.Attrs["register"] == r.ID && sameKey(r, o, record)
	})
	switch {
	// No other record has this key, so there is nothing to change.
	case sameKeyRecord == nil || sameKeyRecord == replaced:
	case replaced != nil:
		return invalidf("another record has the same %s", strings.Join(r.Key, ", "))
	default:
		record.setAttr("replaces", sameKeyRecord.id())
	}
	return nil
}

// sameKey reports whether two records have the same values in the register's key fields. A unit (an organisation that
// the site looks after) is compared by its ID, which is in the attribute "unit", so a renamed unit keeps its record.
func sameKey(r *plan.RecordList, a, b *event) bool {
	for _, name := range r.Key {
		if a.Fields[name] == b.Fields[name] {
			continue
		}
		isSameUnit := name == r.UnitField() && a.Attrs["unit"] == b.Attrs["unit"]
		if !isSameUnit {
			return false
		}
	}
	return true
}

// storeColumn validates the value of one column of a record, and converts it to its stored form.
func (c *caseState) storeColumn(column plan.Column, record *event) error {
	name := column.Field
	v := strings.TrimSpace(record.Fields[column.Field])
	if v == "" {
		return nil
	}
	switch column.Kind {
	case plan.ColumnNumber:
		// Fold converts full-width characters to ASCII, and removes invisible ones.
		v = usertext.Fold(v)
		if _, ok := parseNumber(v); !ok {
			return invalidf("%s takes a number, not %.60q", name, v)
		}
	case plan.ColumnDate:
		v = storedDate(v, c.plan.Zone)
		if _, ok := parseDueTime(v, c.plan.Zone); !ok {
			return invalidf("%s takes a time such as 2027-03-31 or 2027-03-31 09:30, not %.60q", name, v)
		}
	case plan.ColumnChoice:
		if !slices.Contains(column.Values, v) {
			return invalidf("%s takes one of [%s], not %.60q", name, strings.Join(column.Values, ", "), v)
		}
	case plan.ColumnAddress:
		network, err := uservalue.ParsePrefix(v)
		if err != nil {
			return invalidf("%s takes an address or a network, not %.60q", name, v)
		}
		v = netrange.Format(network.Masked())
	case plan.ColumnUnit:
		// If the directory has no units at all, any text is accepted. findUnit then returns it as both name and ID.
		units := c.directory.Units(c.localSite)
		unit, ok := findUnit(units, v)
		if !ok && len(units) > 0 {
			return invalidf("%s takes a unit of the directory, not %.60q", name, v)
		}
		v = unit.Name
		record.setAttr("unit", unit.ID)
	}
	record.Fields[name] = v
	return nil
}

// approveRecord makes approval a copy of old, the record that it approves. An earlier release of this program, which
// knows no approvals, shows such a copy as a correction.
func approveRecord(r *plan.RecordList, old, approval *event) error {
	switch {
	case !r.Approval || old == nil:
		return invalidf("there is no such record to approve")
	case old.Attrs[attrApproves] != "":
		return alreadyDone()
	case old.Who.Name == approval.Who.Name && !approval.needsNoSignature():
		return refusal("起草人不能自己批准", "who has drafted it cannot approve it")
	}
	if missing := missingFields(r, old.Fields); len(missing) > 0 {
		return &Refusal{
			Message: Word{"这些项没有填写或没有通过", "these items are empty or have not passed"},
			Missing: missing,
			Clause:  r.Clause,
		}
	}
	approval.Fields = old.Fields
	approval.Text = old.Text
	for _, key := range []string{"unit", AttrTickets} {
		delete(approval.Attrs, key)
		if old.Attrs[key] != "" {
			approval.setAttr(key, old.Attrs[key])
		}
	}
	return nil
}

// previous returns the version that a record replaces. It returns nil if that version is not an earlier event, because
// a record from a site below could name any event.
func (c *caseState) previous(e *event) *event {
	if old := c.byID[e.Attrs["replaces"]]; old != nil && compareEvents(old, e) < 0 {
		return old
	}
	return nil
}

// isApproved reports whether e is a valid approval. It checks the rules again, because a node of an earlier release
// writes records without checking them.
func (c *caseState) isApproved(r *plan.RecordList, e *event) bool {
	old := c.previous(e)
	return e.Attrs[attrApproves] != "" && old != nil && (old.Who.Name != e.Who.Name || e.needsNoSignature()) &&
		maps.Equal(old.Fields, e.Fields) &&
		len(missingFields(r, e.Fields)) == 0
}

// admitUnitRecord validates a record from a unit's user, who may write only the fields that are open to units, and only
// in the unit's own record.
func (c *caseState) admitUnitRecord(r *plan.RecordList, who Caller, in Entry) (*event, error) {
	unit := c.unitOf(who)
	replaces := in.Attrs["replaces"]
	fields := map[string]string{}
	if replaces != "" {
		old := c.currentRecord(func(e *event) bool { return e.id() == replaces && e.Attrs["unit"] == unit })
		if old == nil {
			return nil, invalidf("the record has been changed meanwhile: read it again")
		}
		maps.Copy(fields, old.Fields)
	}
	for name, v := range in.Fields {
		// r.Units names the fields that a unit's user may write. Any other field must keep its value.
		if slices.Contains(r.Units, name) {
			fields[name] = v
		} else if v != fields[name] {
			return nil, staffOnly()
		}
	}
	// The field Unit names the unit whose user entered an event. The attribute "unit" names the unit that it is about.
	if c.count(func(e *event) bool { return e.Unit == unit }) >= unitEventsMax {
		return nil, refusal("单位在这件事里的记录已到上限，请电话联系运营中心",
			"the unit has entered as many events as a case takes: telephone the centre")
	}
	fields[r.UnitField()] = unit
	// The restrictions for a unit's user were checked above. Validate the record itself as if the site's staff had
	// entered it.
	e, err := c.admit(Caller{Person: who.Person, Staff: true}, Entry{
		What:   RegisterEntryAdded,
		Text:   in.Text,
		Fields: fields,
		Attrs:  map[string]string{"register": r.ID, "replaces": replaces},
	})
	if err == nil {
		e.Unit = unit
	}
	return e, err
}

// choicesMax bounds the values that a reference column offers, the newest first.
const choicesMax = 500

// referenceValues returns the values that a reference column accepts: those of the field column.Other in the register
// column.Register.
func (e *Engine) referenceValues(ctx context.Context, column plan.Column) (values []string, _ error) {
	// An empty site means this site.
	c, err := e.loadRegister(ctx, Caller{Staff: true}, "", column.Register)
	if errors.Is(err, ErrUnknown) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	for _, record := range slices.Backward(c.records(c.localSite)) {
		v := strings.TrimSpace(record.Fields[column.Other])
		if v != "" && len(values) < choicesMax && !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	return values, nil
}

func (e *Engine) checkReferences(ctx context.Context, r *plan.RecordList, record *event) error {
	for _, column := range r.Columns {
		v := record.Fields[column.Field]
		if column.Kind != plan.ColumnReference || v == "" || record.Attrs[attrApproves] != "" {
			continue
		}
		if values, err := e.referenceValues(ctx, column); err != nil {
			return err
		} else if !slices.Contains(values, v) {
			return invalidf("%s takes a %s of the register %s, not %.60q", column.Field, column.Other, column.Register,
				v)
		}
	}
	return nil
}

// AttrTickets is the attribute in which a record lists the numbers of the tickets for its findings. It is no field, so
// that every register has it, also one that was begun under an earlier plan.
const AttrTickets = "tickets"

// checkTickets refuses a record that names anything but tickets, and stores their numbers with spaces between.
func (e *Engine) checkTickets(ctx context.Context, record *event) error {
	numbers := strings.FieldsFunc(usertext.Fold(record.Attrs[AttrTickets]), func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune(",;、", r)
	})
	numbers = slices.Compact(slices.Sorted(slices.Values(numbers)))
	for _, number := range numbers {
		c, err := e.load(ctx, Caller{Staff: true}, number)
		if err != nil && !errors.Is(err, ErrUnknown) {
			return err
		}
		if err != nil || c.Kind != KindTicket {
			return invalidf("%.40q is not the number of a ticket", number)
		}
	}
	delete(record.Attrs, AttrTickets)
	if len(numbers) > 0 {
		record.setAttr(AttrTickets, strings.Join(numbers, " "))
	}
	return nil
}

// checkIncidentNumber refuses a record about an incident that does not exist.
func (e *Engine) checkIncidentNumber(ctx context.Context, record *event) error {
	const field = "事件编号"
	number := strings.TrimSpace(usertext.Fold(record.Fields[field]))
	if number == "" {
		return nil
	}
	c, err := e.load(ctx, Caller{Staff: true}, number)
	if err != nil && !errors.Is(err, ErrUnknown) {
		return err
	}
	if err != nil || c.Kind != KindIncident {
		return invalidf("%.40q is not the number of an incident", number)
	}
	record.Fields[field] = number
	return nil
}

// OnboardingRegister is the ID of the checklist that a provider goes through for each new customer.
const OnboardingRegister = "onboarding"

// These are the answers to an item of the onboarding checklist.
const (
	ItemPassed = "通过"
	ItemFailed = "不通过"
)

// observeUnits returns the node's observations for the records of a register, by unit ID. Most registers have none.
func (e *Engine) observeUnits(r *plan.RecordList) (map[string][]Observation, error) {
	if r.ID != OnboardingRegister || e.ObserveUnits == nil {
		return nil, nil
	}
	return e.ObserveUnits()
}

// fillFromObservations answers the items of a new record that its author has left empty and the node can answer.
func (e *Engine) fillFromObservations(r *plan.RecordList, record *event) error {
	if record.Attrs[attrApproves] != "" {
		return nil
	}
	byUnit, err := e.observeUnits(r)
	for _, o := range byUnit[record.Attrs["unit"]] {
		if record.Fields[o.Field] == "" && slices.Contains(r.Column(o.Field).Values, o.Answer) {
			record.Fields[o.Field] = o.Answer
		}
	}
	return err
}

// kindFiling marks a record that files (officially submits) the site's emergency plan to the sites above.
//
// The first event of a case carries a caseHeader in its field Header. The header holds the case's fixed attributes and
// names an edition (a version) of the plan. That edition is replicated along with the event. A filing record carries a
// header of this kind only to have the plan replicated in the same way. It opens no case.
const kindFiling Kind = "filing"

func (c *caseState) filingHead() *caseHeader {
	return &caseHeader{
		Kind:  kindFiling,
		Site:  c.localSite,
		Plan:  c.edition.Digest,
		Title: fmt.Sprintf("%s（第 %d 版）", c.edition.Name.ZH, c.edition.Version),
	}
}

// FiledPlan returns the text of a filed plan. site is this site or one below, id is the ID of the register, and record
// is the ID of the filing record.
func (e *Engine) FiledPlan(ctx context.Context, who Caller, site identity.Site, id, record string) ([]byte, error) {
	if !who.Staff {
		return nil, staffOnly()
	}
	c, err := e.loadRegister(ctx, who, site, id)
	if err != nil {
		return nil, err
	}
	filing := c.byID[record]
	isFiling := filing != nil && filing.Header != nil && filing.Header.Kind == kindFiling
	// c.Site is the site that owns the register. Unlike c.localSite, it may be a site below this one.
	if !isFiling || filing.Header.Site != c.Site {
		return nil, fmt.Errorf("%w: the record %.60q has filed no plan", ErrUnknown, record)
	}
	edition, err := e.edition(filing)
	if err != nil {
		return nil, err
	}
	return edition.Document, nil
}
