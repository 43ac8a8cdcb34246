package cases

import (
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan/eval"
)

// Vulnerability is a vulnerability exploited in an incident, with its last retest.
type Vulnerability struct {
	Name     string    `json:"name"`
	Retested time.Time `json:"retested,omitzero"`
	Passed   bool      `json:"passed,omitempty"`
	Text     string    `json:"text,omitempty" doc:"of the retest"`
}

// vulnerabilities builds the list from the events that add or retest a vulnerability. An event is one step in the
// history of a case, and its field What is its kind.
func (c *caseState) vulnerabilities() (list []Vulnerability) {
	for _, e := range c.all(VulnerabilityAdded, retested) {
		// other sites may retest it and see only the masked name, so compare masked names
		name := c.maskPersonalData(e.Attrs["vulnerability"])
		i := slices.IndexFunc(list, func(v Vulnerability) bool { return v.Name == name })
		switch {
		case name == "":
		case e.What == VulnerabilityAdded && i < 0:
			list = append(list, Vulnerability{Name: name})
		case e.What == retested && i >= 0:
			list[i] = Vulnerability{
				Name:     name,
				Retested: e.At,
				Passed:   e.Attrs["result"] == "passed",
				Text:     c.maskPersonalData(e.Text),
			}
		}
	}
	return list
}

// A seal is a digest of a case's events, taken when the case is closed. It lets other sites check that they hold the
// same events. These limits make it fit in the closing event.
const (
	sealedMax   = 2000 // only the last events are covered
	sealedIDLen = 12   // length of each ID prefix
)

// storedSeal is the digest that a closing event carries of the events before it. Its JSON names are part of the storage
// format.
type storedSeal struct {
	Events []string `json:"events"` // ID prefixes
	SM3    string   `json:"sm3"`
}

// Seal compares this site's copy of a closed case with that of the site that closed it.
type Seal struct {
	Site identity.Site `json:"site" doc:"that has closed it"`
	SM3  string        `json:"sm3" doc:"of that site's events"`
	// Here is the digest of the same events as this site holds them. It equals SM3 if the copies agree.
	Here    string `json:"here" doc:"of the same events at this site, in the ledger or the archive"`
	Events  int    `json:"events"`
	Missing int    `json:"missing,omitempty" doc:"of these, not at this site"`
}

func shortID(e *event) string { return fmt.Sprintf("%.*s", sealedIDLen, e.id()) }

// sealDigest hashes events without their free texts. These differ between sites, because an event's origin (the site
// where it was entered) holds them without masking personal data. The texts are covered by the IDs, which are digests
// of the events as replicated.
func sealDigest(events []*event) string {
	var text []byte
	for _, e := range events {
		// By is the role that acted, To lists the receivers, and Who is the user who entered the event.
		text = fmt.Appendf(text, "%q %q %q %d %q %q %q\n", e.id(), e.origin(), e.What, e.At.UnixNano(), e.By, e.To,
			e.Who.Name)
	}
	return sm3Of(text)
}

// computeSeal returns the seal for a closing event. It covers the committed, readable events that the case's site
// shares with the sites above.
func (c *caseState) computeSeal() *storedSeal {
	shared := slices.DeleteFunc(slices.Clone(c.allEvents), func(e *event) bool {
		isCommitted := e.act.Place != 0 // e.act is the event's entry in the replicated log, and Place is its position
		isReadable := e.What != ""      // an event that could not be decoded, or was voided, has no kind
		isShared := e.act.Case.Topic == topicShared && e.act.Case.Home == c.Site
		return !isCommitted || !isReadable || !isShared
	})
	shared = shared[max(0, len(shared)-sealedMax):]
	s := &storedSeal{SM3: sealDigest(shared)}
	for _, e := range shared {
		s.Events = append(s.Events, shortID(e))
	}
	return s
}

// checkSeal recomputes the closing event's digest from this site's events. It returns the zero Seal if the case has no
// seal.
func (c *caseState) checkSeal() Seal {
	end := c.closingEvent()
	if end == nil || end.Seal == nil {
		return Seal{}
	}
	byShortID := make(map[string]*event, len(c.allEvents))
	for _, e := range c.allEvents {
		byShortID[shortID(e)] = e
	}
	var found []*event
	for _, id := range end.Seal.Events {
		if e := byShortID[id]; e != nil {
			found = append(found, e)
		}
	}
	return Seal{
		Site:    end.origin(),
		SM3:     end.Seal.SM3,
		Here:    sealDigest(found),
		Events:  len(end.Seal.Events),
		Missing: len(end.Seal.Events) - len(found),
	}
}

// States of an Obligation, besides Waived.
const (
	StillOpen = "open"
	Missing   = "missing" // it can no longer be done
)

// Kinds of an Obligation.
const (
	OwedDeadline = "deadline"
	OwedTask     = "task"
	OwedAnswer   = "answer"
)

// Obligation is something that a case required and that has not been done.
type Obligation struct {
	ID     string `json:"id" doc:"the duty of an entry \"waived\""`
	Kind   string `json:"kind" enum:"deadline,task,answer" doc:"an answer is a fact on which a deadline depends"`
	What   Word   `json:"what"`
	From   Word   `json:"from,omitzero"`
	To     []Word `json:"to,omitempty" doc:"those who are still waiting"`
	Clause string `json:"clause,omitempty"`
	State  string `json:"state" enum:"open,waived,missing"`
	Reason string `json:"reason,omitempty" doc:"of the waiver"`
	Who    Person `json:"who,omitzero" doc:"has waived it"`
	Answer *Offer `json:"answer,omitempty" doc:"the entry that gives the answer"`
	// MayWaive is false for the duty of an office above this site.
	MayWaive bool `json:"may_waive,omitempty" doc:"this site may waive it now"`
}

// obligations lists what an incident or a period still owes, or owed when it was closed. clocks are its deadlines.
func (c *caseState) obligations(clocks []clock) (list []Obligation) {
	if !oneOf(c.Kind, KindIncident, KindPeriod) || c.actingSite() != c.Site {
		return nil
	}
	for _, deadline := range clocks {
		if deadline.derived.Rule != nil && !deadline.Optional && oneOf(deadline.State, Running, Paused, Overdue, Waived) {
			list = append(list, c.describeOwedDeadline(deadline))
		}
	}
	end := c.closingEvent()
	// The reason for a dismissal also explains the work that was left.
	if end != nil && end.What == Dismissed {
		return list
	}
	for _, o := range c.listOwedWork() {
		waiver := c.lastMatching(func(e *event) bool { return e.What == Waived && e.Attrs["duty"] == o.ID })
		o.setState(waiver, end != nil)
		list = append(list, o)
	}
	return list
}

func (o *Obligation) setState(waiver *event, isPast bool) {
	switch {
	case waiver != nil:
		o.State = Waived
		o.Reason = waiver.Attrs["reason"]
		o.Who = waiver.Who
	case isPast:
		o.State = Missing
	default:
		o.State = StillOpen
		o.MayWaive = true
	}
}

func (c *caseState) describeOwedDeadline(deadline clock) Obligation {
	o := Obligation{
		ID:     dutyID(&deadline.derived),
		Kind:   OwedDeadline,
		What:   deadline.What,
		From:   deadline.From,
		To:     deadline.To,
		Clause: deadline.Clause,
	}
	if len(deadline.To) > 0 && !deadline.derived.Done() {
		o.To = c.officeNames(deadline.derived.Open)
	}
	if via := deadline.Via; via.EN != "" {
		o.What = Word{via.ZH + o.What.ZH, via.EN + " " + o.What.EN}
	}
	o.setState(deadline.waiver, deadline.Past)
	o.MayWaive = o.MayWaive && depth(c.localSite) <= c.depthOf(deadline.derived.From)
	return o
}

// listOwedWork returns the obligations that have no deadline, without their state.
func (c *caseState) listOwedWork() (list []Obligation) {
	for _, t := range c.tasks("") {
		if t.Done.IsZero() && !t.optional {
			what := c.renameLeadingOffice(t.Description)
			list = append(list, Obligation{ID: t.ID, Kind: OwedTask, What: what, Clause: t.Clause})
		}
	}
	if c.Kind == KindPeriod {
		if c.first(Summarised) == nil {
			list = append(list, Obligation{ID: "summary", Kind: OwedTask, What: Word{"提交总结", "write the summary"}})
		}
		return list
	}
	for _, q := range c.evaluated.Unanswered {
		what := c.localize("fact", q.Fact)
		if q.Fact == "class" {
			what.ZH = "事件类别"
		}
		list = append(list, Obligation{ID: "fact." + q.Fact, Kind: OwedAnswer, What: what, Clause: q.Clause})
	}
	return list
}

// showObligations returns the obligations, with an offer for each question that is still open.
func (c *caseState) showObligations(who Caller, clocks []clock) []Obligation {
	list := c.obligations(clocks)
	for i, o := range list {
		if o.Kind != OwedAnswer || o.State != StillOpen {
			continue
		}
		var prompts []string
		if o.What.EN == "class" {
			prompts = []string{"class"}
		}
		list[i].Answer = c.offer(who, Entry{What: "state"}, prompts...)
	}
	return list
}

// dutyID names a deadline in a waiver. A rule that binds several roles has one deadline for each.
func dutyID(derived *eval.Clock) string {
	if len(derived.Rule.From) > 1 {
		return derived.ID + "/" + derived.From
	}
	return derived.ID
}

// findWaiver returns the waiver that was entered while the deadline ran, or nil. A site cannot waive the duty of an
// office above it.
func (c *caseState) findWaiver(derived *eval.Clock) *event {
	if derived.Rule == nil {
		return nil
	}
	id := dutyID(derived)
	return c.lastMatching(func(e *event) bool {
		if e.What != Waived || e.Attrs["duty"] != id || depth(e.origin()) > c.depthOf(derived.From) {
			return false
		}
		return !e.At.Before(derived.Start) && (derived.Ended.IsZero() || !e.At.After(derived.Ended))
	})
}

// checkWaiver verifies that a waiver names something that this site may waive now.
func (c *caseState) checkWaiver(e *event) error {
	id := e.Attrs["duty"]
	isWaivable := func(o Obligation) bool { return o.ID == id && o.MayWaive }
	// A closed case is refused later, as read-only.
	if c.closingEvent() == nil && !slices.ContainsFunc(c.obligations(c.allDeadlines()), isWaivable) {
		return invalidf("%.100q is no open duty that this site can waive; the case lists them as owed", id)
	}
	return nil
}
