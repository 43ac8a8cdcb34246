package cases

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// kindOf returns the kind of case that a form is for. A form is an official document, such as a report or a notice,
// whose fields the emergency plan defines. f.For lists the kinds of event with which the form is sent.
//
// Throughout this file, an event's What is its kind, and its By is the role that acted. A role is held either by an
// office (a government body) or by a unit (a monitored organization). Names have a Chinese form (ZH) and an English
// form (EN).
func kindOf(f *plan.Form) Kind {
	switch {
	case matchesEvent(f.For, warningIssued):
		return KindWarning
	case matchesEvent(f.For, noticeSent):
		return KindTicket
	}
	return KindIncident
}

func (c *caseState) forms() (list []*plan.Form) {
	for i := range c.plan.Forms {
		if f := &c.plan.Forms[i]; kindOf(f) == c.Kind && len(f.For) > 0 {
			list = append(list, f)
		}
	}
	return list
}

func (c *caseState) form(name string) *plan.Form {
	for _, f := range c.forms() {
		if oneOf(name, f.ZH, f.EN) {
			return f
		}
	}
	return nil
}

// formOf returns the form that an event requires, or nil. A report made by telephone needs none. Neither does a report
// that a unit wrote on its own letterhead. The event's attribute "form", if set, is the English name of its form.
func (c *caseState) formOf(e *event) *plan.Form {
	if e.What == reported {
		isCall := e.Attrs["via"] != inWriting
		onOwnLetterhead := c.isUnitRole(e.By) && e.Attrs["form"] == ""
		if isCall || onOwnLetterhead {
			return nil
		}
	}
	what := e.What
	// Lowering a warning uses the same form as raising it. Without a new form, the text in force would still name the
	// warning's old colour, which is its severity.
	if what == warningLowered {
		what = warningRaised
	}
	for _, f := range c.forms() {
		nameMatches := e.Attrs["form"] == "" || e.Attrs["form"] == f.EN
		if nameMatches && (what == DocumentApproved || matchesEvent(f.For, what)) {
			return f
		}
	}
	return nil
}

// draft returns this site's current text of a form, as it would be sent with the event sentWith.
//
// Fields that no person has edited are filled in from the case. The first approval freezes those values. Otherwise an
// unrelated change, such as a task completed at another site, would alter the text and invalidate its approvals. The
// values are unfrozen when the case is regraded or corrected, or a warning is announced.
func (c *caseState) draft(f *plan.Form, sentWith *event) []FormItem {
	var frozen map[string]string
	fields := make([]FormItem, len(f.Fields))
	for _, e := range c.events {
		isThisFormHere := e.origin() == c.localSite && e.Attrs["form"] == f.EN
		switch {
		case oneOf(e.What, regraded, Corrected) || isAnnouncement(e.What):
			frozen = nil
		case e.What == DocumentApproved && isThisFormHere:
			frozen = e.Fields
		}
		for i, field := range f.Fields {
			v, setsField := e.Fields[field.Name]
			if !setsField || e.Attrs["form"] != f.EN {
				continue
			}
			switch {
			case e.What == drafted: // a person edited the field
				fields[i] = FormItem{
					Value:   v,
					Who:     e.Who,
					At:      e.At,
					Version: fields[i].Version + 1,
					Merged:  oneOf(field.Name, e.Merged...),
				}
			case e.hasForm() && fields[i].Version == 0:
				// The event sent this form, and nobody has edited the field. A site that forwards a document thus
				// starts from the text that it received.
				fields[i].Value = v
			}
		}
	}
	for i, field := range f.Fields {
		fields[i].Name = field.Name
		// Version counts a field's edits. An unedited field takes the first of these that is not empty: its frozen
		// value, its value from the case, and the received text.
		if fields[i].Version == 0 {
			fields[i].Value = cmp.Or(frozen[field.Name], c.fieldValue(field.From, sentWith), fields[i].Value)
			fields[i].Source = field.From
		}
	}
	return fields
}

var severities = map[int]string{1: "危急", 2: "高危", 3: "中危", 4: "低危"}

// fieldValue returns the value of a form field from the named source in the case. Documents are in Chinese.
func (c *caseState) fieldValue(source string, sentWith *event) string {
	var parts []string
	add := func(texts ...string) {
		for _, text := range texts {
			if text != "" && !oneOf(text, parts...) {
				parts = append(parts, text)
			}
		}
	}
	// The plan names each source in Chinese as subject.attribute. The subjects are 资产 (asset), 事件 (incident), 预警
	// (warning), 任务 (task), 告警 (alert) and 经过 (timeline).
	switch source {
	case "资产.单位":
		add(c.Unit.Name)
	case "资产.部署位置":
		add(c.listPlaces()...)
	case "资产.业务系统", "资产.受影响":
		for _, asset := range c.affectedAssets() {
			add(asset.System)
		}
	case "事件.说明":
		add(c.openingEvent().Text)
	case "事件.类别":
		class, _ := c.plan.Class(c.evalCase.Facts["class"])
		add(class.Group.ZH, class.ZH)
		return strings.Join(parts, " / ")
	case "事件.等级":
		add(cmp.Or(c.level().officialName(), severities[c.Severity]))
	case "预警.级别":
		if colour, ok := c.plan.Colour(cmp.Or(sentWith.Attrs["colour"], c.nextColour().EN)); ok {
			add(colour.ZH + "色，" + levelOf(c.plan, colour.Level).officialName())
		}
	case "预警.起始":
		add(c.formatMinute(timeutil.Earlier(c.first(warningIssued).time(), c.now)))
	case "预警.发布机关":
		// issuer returns the role that announces the warning's next colour.
		add(c.officeName(cmp.Or(sentWith.By, c.issuer())).ZH)
	case "任务.已完成", "任务.全部":
		for _, t := range c.tasks("") { // "" selects the site's own progress, not that of a unit
			if source == "任务.全部" || !t.Done.IsZero() {
				add(t.Description.ZH)
			}
		}
	case "告警.目标":
		add(c.Address)
	case "告警.来源":
		// List the attackers. c.Address is the victim, and hop.Asset names the known asset at a hop's target.
		for _, hop := range c.attackPath() {
			if hop.Source != c.Address {
				add(hop.Source)
			} else if hop.Asset == "" { // the victim is contacting an address that is no known asset
				add(hop.Target)
			}
		}
		// A vulnerability, a check and a ticket without alerts have no attacker, so the field says 无 (none).
		isTicketByHand := c.Kind == KindTicket && c.first(AlertsAdded, HopAdded) == nil
		if len(parts) == 0 && (isTicketByHand || oneOf(c.Source, "weakness", "check")) {
			add("无")
		}
	case "告警":
		add(c.listSteps(c.affectedAssets(), c.attackPath()))
	case "经过.攻击路径":
		add(c.narrate())
	default:
		// Any other timeline source names a kind of event. Its value is the time of the first such event.
		if name, ok := strings.CutPrefix(source, "经过."); ok {
			add(c.formatMinute(c.first(c.plan.StoredName("event", name)).time()))
		}
	}
	return strings.Join(parts, "；")
}

// listPlaces returns where the affected assets stand. If the directory does not say, the place is the case's site.
func (c *caseState) listPlaces() (places []string) {
	for _, asset := range c.affectedAssets() {
		if asset.Place != "" {
			places = append(places, asset.Place)
		}
	}
	if places == nil {
		return []string{c.placeName()}
	}
	return places
}

// officialName returns the level as official documents write it, for example Ⅲ级（较大）.
func (l Level) officialName() string {
	if l.Rank == 0 {
		return ""
	}
	unicodeNumerals := map[string]string{"I": "Ⅰ", "II": "Ⅱ", "III": "Ⅲ", "IV": "Ⅳ"}
	return cmp.Or(unicodeNumerals[l.Key], l.Key) + "级（" + l.Name.ZH + "）"
}

func (c *caseState) formatMinute(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.In(c.plan.Zone).Format(minuteLayout)
}

// finalText returns the text that is signed and leaves the site, with sensitive data masked, and the names of the empty
// fields. A value in overrides replaces the draft's value.
func (c *caseState) finalText(
	draft []FormItem, overrides map[string]string,
) (text map[string]string, missing []string) {
	text = map[string]string{}
	for _, f := range draft {
		text[f.Name] = c.maskPersonalData(strings.TrimSpace(cmp.Or(overrides[f.Name], f.Value)))
		if plan.IsBlank(text[f.Name]) {
			missing = append(missing, f.Name)
		}
	}
	return text, missing
}

// digestOf returns the digest that identifies one text of a form, which maps field names to values.
func digestOf(text map[string]string) string {
	return fmt.Sprintf("%x", gmcrypto.SM3(fmt.Appendf(nil, "%q", text))) // fmt sorts the keys
}

func fieldNames(f *plan.Form) (list []string) {
	for _, field := range f.Fields {
		list = append(list, field.Name)
	}
	return list
}

func checkFields(given map[string]string, known []string) error {
	for name, v := range given {
		if !oneOf(name, known...) {
			return invalidf("there is no field %.60q, only [%s]", name, strings.Join(known, ", "))
		}
		if utf8.RuneCountInString(v) > fieldMax {
			return invalidf("%s is longer than %d characters: add the rest as a file", name, fieldMax)
		}
	}
	return nil
}

// checkFormFields refuses values for fields that a form does not have, and impossible times.
func (c *caseState) checkFormFields(f *plan.Form, given map[string]string) error {
	if err := checkFields(given, fieldNames(f)); err != nil {
		return err
	}
	if err := f.CheckTimes(given, c.now.Add(clockSlack).In(c.plan.Zone)); err != nil {
		return invalidf("%v", err)
	}
	return nil
}

// fillForm attaches the form's text to an event. It refuses a form with empty fields or a missing approval. If the
// event is itself an approval, fillForm checks that it is the next approval step. An entry in a register (a list of
// records that the site must keep) has fields but no form, and is handled by fillRecord.
func (c *caseState) fillForm(e *event, overrides map[string]string) error {
	if e.What == RegisterEntryAdded {
		return c.fillRecord(e, overrides)
	}
	f := c.formOf(e)
	if f == nil {
		if len(overrides) > 0 || e.Attrs["form"] != "" {
			return invalidf("%q takes no such form", e.What)
		}
		return nil
	}
	if err := c.checkFormFields(f, overrides); err != nil {
		return err
	}
	e.setAttr("form", f.EN)
	// This program sends an office's report itself, so the event's time is now. Passing the zero time asks for that.
	if e.What == reported && c.isOffice(e.By) {
		e.At = c.eventTime(time.Time{})
	}
	var missing []string
	e.Fields, missing = c.finalText(c.draft(f, e), overrides)
	if missing != nil {
		return c.fromPlanRefusal(&eval.Refusal{Reason: eval.FieldMissing, Missing: missing, Clause: f.Clause})
	}
	// The digest, if given, identifies the text that the user has read.
	if readDigest := e.Attrs["digest"]; readDigest != "" && readDigest != digestOf(e.Fields) {
		return refusal("内容刚被改过，请再看一遍", "the text has changed: read it again")
	}
	steps, approvals := c.approvals(f, c.localSite, e.Fields)
	switch {
	case len(approvals) == len(steps) && e.What == DocumentApproved:
		return alreadyDone()
	// The text has all its approvals, or it is a unit's report, which needs none.
	case len(approvals) == len(steps), e.What == reported && c.isUnitRole(e.By):
		return nil
	}
	next := steps[len(approvals)]
	// An approval that names no role is taken to be the next step.
	isNextApproval := e.What == DocumentApproved && (e.By == "" || e.By == next.Who)
	if isNextApproval {
		e.By = next.Who
		// An approver who changes the text while approving it would be approving their own words, which is refused. The
		// rule does not apply to a decision recorded on another person's behalf (DecidedBy), or to the command line's
		// shared Operator account.
		draftText, _ := c.finalText(c.draft(f, e), nil /* overrides */)
		approvesInPerson := e.DecidedBy == "" && e.Who.Name != Operator
		if approvesInPerson && !maps.Equal(draftText, e.Fields) {
			return selfApprovalRefusal()
		}
		return nil
	}
	notApproved := c.fromPlanRefusal(&eval.Refusal{Reason: eval.NotApproved, Needs: next.Who, Clause: f.Clause})
	// Needs names the role whose approval is missing. In Chinese, append the action that this role must take.
	notApproved.Needs.ZH += next.Event.ZH
	return notApproved
}

// approvals returns the approval steps that a form needs at a site, and the events of the steps already taken for the
// given text.
func (c *caseState) approvals(
	f *plan.Form, site identity.Site, text map[string]string,
) (steps []plan.ApprovalStep, taken []*event) {
	steps = slices.DeleteFunc(slices.Clone(f.Approve), func(s plan.ApprovalStep) bool {
		// Drop the steps of roles at other sites, and the notice approver's step if this text needs none.
		if !c.isRoleAt(s.Who, site) {
			return true
		}
		return s.Who == plan.NoticeApprover && !c.needsApprover(site, text)
	})
	for _, s := range steps {
		e := c.lastMatching(func(e *event) bool {
			approvesStep := e.What == DocumentApproved && e.origin() == site && e.By == s.Who
			// One approval cannot count for two steps.
			return approvesStep && maps.Equal(e.Fields, text) && !oneOf(e, taken...)
		})
		if e == nil {
			break
		}
		taken = append(taken, e)
	}
	return steps, taken
}

// approvalSteps returns the approval steps of a form's text for display, each with the approval that completed it, if
// any.
func (c *caseState) approvalSteps(who Caller, f *plan.Form, site identity.Site, text map[string]string) (list []Step) {
	steps, taken := c.approvals(f, site, text)
	// Pad with nil for the steps that have not been taken yet.
	taken = append(taken, make([]*event, len(steps)-len(taken))...)
	for i, s := range steps {
		list = append(list, c.showStep(who, s, taken[i]))
	}
	return list
}

// showForm returns this site's draft of a form, with offers for its next approval and for sending it. An offer is a
// prefilled request that the caller can submit. clocks are the case's deadlines.
func (c *caseState) showForm(who Caller, f *plan.Form, clocks []Clock) Form {
	out := Form{Name: Word(f.Word), Clause: f.Clause, Fields: c.draft(f, &event{})}
	out.Begun = slices.ContainsFunc(out.Fields, func(f FormItem) bool { return f.Version > 0 })
	text, missing := c.finalText(out.Fields, nil)
	out.Missing = missing
	out.Digest = digestOf(text)
	out.Approvals = c.approvalSteps(who, f, c.localSite, text)
	if i := slices.IndexFunc(out.Approvals, func(s Step) bool { return s.At.IsZero() }); i >= 0 {
		next := &out.Approvals[i]
		next.Offer = c.offer(who, Entry{
			What:  DocumentApproved,
			By:    next.Role.EN,
			Attrs: map[string]string{"form": f.EN, "digest": out.Digest},
		})
	}
	offerToSend := func(in Entry) {
		alreadyOffered := slices.ContainsFunc(out.Send, func(o Offer) bool {
			return o.Entry.By == in.By && slices.Equal(o.Entry.To, in.To)
		})
		if !alreadyOffered {
			out.Send = appendOffer(out.Send, c.offer(who, in))
		}
	}
	// f.For lists the events that send the form. A notice or a warning gets a single offer to send it. A report gets
	// one offer for each deadline by which a role at this site must send this form.
	if what := f.For[0].Event; what != reported {
		if c.Kind == KindWarning {
			what = c.nextAnnouncement()
		}
		offerToSend(Entry{What: what})
		return out
	}
	writtenReportAttrs := map[string]string{"via": inWriting, "form": f.EN}
	for _, deadline := range clocks {
		if deadline.Offer != nil && deadline.Offer.Form == f.EN && c.isRoleAt(deadline.From.EN, c.localSite) {
			offerToSend(deadline.Offer.Entry)
		}
	}
	// Offer to send the new version to the receivers of earlier versions.
	for _, e := range c.all(reported) {
		if e.origin() == c.localSite && e.Attrs["form"] == f.EN && !c.wasSent(e.By, text) {
			offerToSend(Entry{What: reported, By: e.By, To: e.To, Attrs: writtenReportAttrs})
		}
	}
	return out
}

// wasSent reports whether the role by has already sent a report with exactly this text.
func (c *caseState) wasSent(by string, text map[string]string) bool {
	return c.lastMatching(func(e *event) bool {
		return e.What == reported && e.By == by && maps.Equal(e.Fields, text)
	}) != nil
}

func inFormOrder(f *plan.Form, text map[string]string) (fields []FormItem) {
	for _, name := range fieldNames(f) {
		fields = append(fields, FormItem{Name: name, Value: text[name]})
	}
	return fields
}

// reports lists the documents that were sent. Each distinct text is one version, however many receivers it has.
func (c *caseState) reports(who Caller) (list []Report) {
	previousByForm := map[string]Report{}
	for _, e := range c.events {
		if !e.hasForm() || c.form(e.Attrs["form"]) == nil {
			continue
		}
		f := c.form(e.Attrs["form"])
		r := c.report(e)
		r.Form, r.Fields = Word(f.Word), inFormOrder(f, e.Fields)
		previous := previousByForm[f.EN]
		r.Version = previous.Version
		r.Changed = previous.Changed
		if !slices.Equal(previous.Fields, r.Fields) {
			r.Version = previous.Version + 1
			r.Changed = nil
			for i, field := range previous.Fields {
				if field != r.Fields[i] {
					r.Changed = append(r.Changed, field.Name)
				}
			}
		}
		r.Approvals = c.approvalSteps(who, f, e.origin(), e.Fields)
		// If the sending event is itself signed, as the announcement of a warning is, it is shown as the last step.
		if takesSignature(e.What) {
			r.Approvals = append(r.Approvals, c.stepOf(who, e))
		}
		if e.What == reported {
			r.Receipts = c.receipts(e)
			// Offer to acknowledge the receipt of a report from a site below, until a person at this site has done so.
			byPersonHere := func(receipt Receipt) bool { return receipt.Site == c.localSite && receipt.Who != Person{} }
			if c.tree.Above(c.localSite, e.origin()) && !slices.ContainsFunc(r.Receipts, byPersonHere) {
				r.Offer = c.offer(who, Entry{What: ReceiptSigned, Attrs: map[string]string{"event": e.id()}})
			}
		}
		list = append(list, r)
		previousByForm[f.EN] = r
	}
	return list
}

func (c *caseState) report(e *event) Report {
	return Report{
		ID:      e.id(),
		Version: 1,
		At:      e.At.In(c.plan.Zone),
		Site:    e.origin(),
		Who:     e.Who,
		By:      c.officeName(e.By),
		To:      c.officeNames(e.To),
	}
}

// document returns a report with the data needed to print it. The form that finishes a review also gets the attack path
// and the vulnerabilities.
func (c *caseState) document(r Report) Document {
	doc := Document{Report: r, Case: c.row(c.allDeadlines())}
	if f := c.form(r.Form.EN); f != nil && matchesEvent(f.For, reviewFinished) {
		doc.Assets = c.affectedAssets()
		for _, e := range c.all(systemCleaned) {
			doc.Cleanups = append(doc.Cleanups, Cleanup{At: e.At, Text: c.maskPersonalData(e.Text)})
		}
		doc.Path = c.attackPath()
		doc.Vulnerabilities = c.vulnerabilities()
	}
	for _, t := range c.plan.Texts {
		if t.Form == r.Form.ZH {
			doc.Template = t.Body
		}
	}
	return doc
}

// basis is a snapshot of the case when a decision was made. It is stored with the decision, so that later events cannot
// change a signed document.
type basis struct {
	Level     string `json:"level,omitempty"`
	Signature string `json:"signature,omitempty"` // digest of the previous signature
}

func (c *caseState) currentBasis() basis {
	b := basis{Level: c.level().officialName()}
	if e := c.lastMatching(func(e *event) bool { return e.Signature != nil }); e != nil {
		b.Signature = e.Signature.Digest
	}
	return b
}

// documentToSign returns the document that is signed with an event. If the event has a form, that is the document.
// Otherwise it is an approval sheet, which states the decision and the digest of the case's previous signature.
//
// The document must not change when the case continues or late events arrive, or the signature would no longer verify.
func (c *caseState) documentToSign(e *event) Document {
	r := c.report(e)
	if f := c.form(e.Attrs["form"]); f != nil {
		r.Form, r.Fields = Word(f.Word), inFormOrder(f, e.Fields)
		return c.document(r)
	}
	opinion := e.Text
	if e.origin() == c.localSite { // events from other sites are already masked
		opinion = c.maskPersonalData(opinion)
	}
	r.Form = Word{"审批单", "approval"}
	// The fields are the case number, the case's title, the subject, the level, the decision, the opinion and the
	// previous signature. Empty fields are left out.
	for _, item := range []FormItem{
		{Name: "编号", Value: trimTag(c.number)},
		{Name: "事由", Value: c.Title},
		{Name: "事项", Value: c.localize("subject", e.Attrs["subject"]).ZH},
		{Name: "级别", Value: e.Basis.Level},
		// The decision uses the plan's name of the office, because a site can be renamed.
		{Name: "决定", Value: c.localize("role", e.By).ZH + c.localize("event", e.What).ZH},
		{Name: "意见", Value: opinion},
		{Name: "前一签名", Value: e.Basis.Signature},
	} {
		if item.Value != "" {
			r.Fields = append(r.Fields, item)
		}
	}
	return c.document(r)
}

// editEvent returns the event for a change to a draft. If another person has changed a field since the version that the
// writer edited, both texts are kept, with the other person's first.
func (c *caseState) editEvent(who Caller, f *plan.Form, in Edit) *event {
	e := &event{
		What:       drafted,
		Who:        who.Person,
		eventTexts: eventTexts{Attrs: map[string]string{"form": f.EN}, Fields: maps.Clone(in.Fields)},
	}
	for _, current := range c.draft(f, e) {
		v, edited := in.Fields[current.Name]
		// in.Seen holds the version of each field that the writer edited. Merged marks a field that already combines
		// the texts of two people.
		basedOnOlderVersion := in.Seen[current.Name] < current.Version
		hasOthersText := current.Who != who.Person || current.Merged
		if edited && basedOnOlderVersion && hasOthersText && !strings.Contains(v, current.Value) {
			e.Fields[current.Name] = current.Value + "\n" + v
			e.Merged = append(e.Merged, current.Name)
		}
	}
	return e
}
