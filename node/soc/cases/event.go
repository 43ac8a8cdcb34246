package cases

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
)

// These are topics of the act log, the log that is replicated between sites. Each event of a case is stored there as
// one entry, called an act, with the case number as its key. The topic determines which sites hold the act.
//
// A case is a matter that people work on under the emergency plan, such as an incident, a warning or a ticket.
const (
	topicShared = "case" // held by the case's site and the sites above
	// topicDown carries announcements to all sites below. They announce a warning or a period. A period is a case that
	// covers days of heightened protection or an exercise.
	topicDown   = acts.Down + "case"
	topicLocal  = acts.Local + "case"   // drafts, and the notices that this site has sent
	topicFile   = acts.Local + "file"   // the contents of attached files; for the key, see contentKey
	topicNumber = acts.Local + "number" // reserves case numbers, so that two nodes cannot use the same one
	// planSuffix is appended to the topic of a case's first event. The result is the topic that stores the case's
	// emergency plan, with the plan's digest as the key.
	planSuffix = ".plan"
)

func isEventTopic(topic string) bool { return oneOf(topic, topicShared, topicDown, topicLocal) }

// caseHeader holds the attributes that a case was opened with. Most of them apply to only some kinds of case.
type caseHeader struct {
	Kind       Kind              `json:"kind"`
	Site       identity.Site     `json:"site"`
	Plan       string            `json:"plan"` // the plan's digest
	Opened     time.Time         `json:"opened"`
	Title      string            `json:"title"`
	Unit       Unit              `json:"unit,omitzero"`
	Address    string            `json:"address,omitempty"`
	Asset      Asset             `json:"asset,omitzero"`
	Source     string            `json:"source,omitempty"`     // how the matter was found, such as "alert"
	Facts      map[string]string `json:"facts,omitempty"`      // inputs that the plan asks for
	Severity   int               `json:"severity,omitempty"`   // of a ticket: 1 (critical) to 4 (low)
	Colour     string            `json:"colour,omitempty"`     // a warning's intended level
	Targets    []identity.Site   `json:"targets,omitempty"`    // subtrees that a warning or period is for
	Indicators string            `json:"indicators,omitempty"` // name of a warning's indicator list
	Mode       string            `json:"mode,omitempty"`       // the kind of period, such as "exercise"
	From       time.Time         `json:"from,omitzero"`        // first day of a period
	Until      time.Time         `json:"until,omitzero"`       // last day of a period; when an answer is due
	Tasks      []string          `json:"tasks,omitempty"`      // work in addition to the plan's
	// Register is set if the case stores a list of records that the plan requires. It is the ID of that list.
	Register string `json:"register,omitempty"`
	Drill    bool   `json:"drill,omitempty"`
	// Incident is set on a ticket that goes to a whole site, for an incident of a site above.
	Incident string `json:"incident,omitempty"`
}

// eventTexts holds the user input of an event.
type eventTexts struct {
	Text string `json:"text,omitempty"`
	// DecidedBy names the person who made the decision, if another user entered it on their behalf.
	DecidedBy string `json:"stated,omitempty"`
	// Informant names the person who reported the matter, with contact details.
	Informant string `json:"informant,omitempty"`
	// Attrs holds the event's attributes, such as its level or the ID of an event that it refers to.
	Attrs map[string]string `json:"said,omitempty"`
	// Fields holds the values entered in the event's form.
	Fields map[string]string `json:"fields,omitempty"`
	// People lists the recipients of a notice, and is set together with event.Delivery. Like Informant, it never leaves
	// the site.
	People []Recipient `json:"people,omitempty"`
}

// event is one step in the history of a case, stored as the body of an act. Its JSON names are part of the storage
// format. The field What is the kind of event. By is the role that acted, To lists the receivers, and Who is the user
// who entered the event.
//
// The origin is the site where the event was entered. A unit is an organisation that a site looks after. A receipt is
// an event that acknowledges another one.
type event struct {
	What string    `json:"what"`
	At   time.Time `json:"at"`
	// Order is the number of the case's events that the origin knew of when this one was entered. It orders events with
	// equal times.
	Order uint32        `json:"turn"`
	Error time.Duration `json:"error,omitempty"` // not a failure, but the uncertainty of the origin's clock
	By    string        `json:"by,omitempty"`
	To    []string      `json:"to,omitempty"`
	Who   Person        `json:"who,omitzero"`
	Unit  string        `json:"unit,omitempty"` // the unit whose user entered it
	eventTexts
	EncryptedTexts []byte `json:"unmasked,omitempty"` // the texts before masking, encrypted with the origin's key
	// Header is set on the event that opens the case.
	Header *caseHeader `json:"head,omitempty"`
	// CaseTag says which case the event belongs to, if two have one number.
	CaseTag string `json:"case_tag,omitempty"`
	// Hop is set if the event records one step of an attack, from a source to a target.
	Hop       *Hop       `json:"hop,omitempty"`
	File      *File      `json:"file,omitempty"`
	Units     []Unit     `json:"units,omitempty"`  // the units to which a site has delivered a warning
	Merged    []string   `json:"merged,omitempty"` // draft fields in which concurrent edits were merged
	Signature *Signature `json:"signature,omitempty"`
	// NoSigner is set on an offline approval if no account but the recorder's could have signed it.
	NoSigner bool `json:"no_signer,omitempty"`
	// Basis is a snapshot of the case at the time of a decision.
	Basis basis `json:"basis,omitzero"`
	// on a receipt: the receiving site's signed proof of delivery
	SiteSignature []byte          `json:"voucher,omitempty"`
	Delivery      *deliveryReport `json:"reach,omitempty"` // on a ticket's receipt: the delivery status of its notice
	// JobKey names the scheduled job that this event marks as done.
	JobKey string `json:"chore,omitempty"`
	// ForwardToUnits means that the site forwards the event to the units that the event names.
	ForwardToUnits bool `json:"deliver,omitempty"`
	// Seal is set on the event that closes the case. It is a digest of the earlier events.
	Seal *storedSeal `json:"seal,omitempty"`
	// CampaignHosts are the hosts that an opening event or a note brings into the case.
	CampaignHosts []CampaignHost `json:"campaign_hosts,omitempty"`
	// HostOutcomes holds what an answer or a note has chosen for the hosts of a ticket, by their keys.
	HostOutcomes map[string]HostOutcome `json:"host_outcomes,omitempty"`
	// NoticeEntry is a part of the record of a received notice.
	NoticeEntry json.RawMessage `json:"notice_entry,omitempty"`

	act   acts.Act     // the act that stores the event, without its body
	usage storageUsage // the storage charged to Unit, if that is a unit of this site
	// corrected is set if a later event has corrected this one's time or attributes.
	corrected bool
}

func (e *event) id() string            { return e.act.ID }
func (e *event) origin() identity.Site { return e.act.Origin }

// time returns the event's time, or zero if e is nil.
func (e *event) time() time.Time {
	if e == nil {
		return time.Time{}
	}
	return e.At
}

// hasForm reports whether the event sent a completed form, one of the documents that the plan defines. Drafts and
// approvals also name a form, but do not send it.
func (e *event) hasForm() bool {
	return e.Attrs["form"] != "" && !oneOf(e.What, drafted, DocumentApproved)
}

func (e *event) setAttr(key, value string) {
	if e.Attrs == nil {
		e.Attrs = map[string]string{}
	}
	e.Attrs[key] = value
}

func compareEvents(a, b *event) int {
	if order := a.At.Compare(b.At); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.id(), b.id()))
}

// unmaskedContext returns the additional data that binds an event's encrypted original texts to its case.
func unmaskedContext(number string) []byte { return []byte("fengsui case v1 " + number) }

// encode serializes an event, masking personal data if the event leaves the site. The original texts are included in
// encrypted form, so this site's people can still read them.
func (e *Engine) encode(ev event) ([]byte, error) {
	masked := e.maskTexts(ev.eventTexts)
	leavesSite := ev.act.Case.Topic != topicLocal
	if leavesSite && !reflect.DeepEqual(masked, ev.eventTexts) {
		original, err := json.Marshal(ev.eventTexts)
		if err != nil {
			return nil, err
		}
		ev.eventTexts = masked
		ev.EncryptedTexts = e.Log.Sealer.Seal(nil, original, unmaskedContext(ev.act.Case.Key))
	}
	body, err := json.Marshal(ev)
	if len(body) > wire.ActBodyBytesMax {
		return nil, invalidf("an entry holds %d KiB with its form: shorten it, and add the rest as a file",
			wire.ActBodyBytesMax>>10)
	}
	return body, err
}

func (e *Engine) maskTexts(t eventTexts) eventTexts {
	out := eventTexts{
		Text:      e.Mask(t.Text),
		DecidedBy: e.Mask(t.DecidedBy),
		Attrs:     maps.Clone(t.Attrs),
		Fields:    maps.Clone(t.Fields),
	}
	for key, v := range t.Attrs {
		// These attributes hold IDs and digests. They are not masked, because their digits may look like a telephone
		// number.
		if !oneOf(key, "event", "task", "duty", "needs", "digest", "sm3", "replaces") {
			out.Attrs[key] = e.Mask(v)
		}
	}
	for name, v := range t.Fields {
		out.Fields[name] = e.Mask(v)
	}
	return out
}

// decode parses the event in an act. For this site's own events it restores the unmasked texts and computes the storage
// that a unit is charged for.
func (e *Engine) decode(a acts.Act) (*event, error) {
	ev := &event{}
	if err := json.Unmarshal(a.Body, ev); err != nil {
		return nil, err
	}
	// An event may be dated earlier than the act that stores it, but later only by the error of the clocks.
	if !isPlausibleTime(ev.At) || ev.At.After(a.At.Add(2*clockSlack)) {
		return nil, errors.New("the event time is implausible")
	}
	if a.Origin != e.Log.Site {
		// Check that another site's event can be encoded again. Some times can be parsed but not marshalled, and one
		// such time would break every list of cases.
		if _, err := json.Marshal(ev); err != nil {
			return nil, err
		}
	} else if ev.Unit != "" {
		ev.usage.events = int64(len(a.Body))
		if ev.File != nil && ev.File.StoredHere {
			ev.usage.files = ev.File.Bytes
		}
	}
	if a.Origin == e.Log.Site && ev.EncryptedTexts != nil {
		// If decryption fails, the site has lost that key, and the masked texts stay.
		if original, err := e.Log.Sealer.Open(nil, ev.EncryptedTexts, unmaskedContext(a.Case.Key)); err == nil {
			if err := json.Unmarshal(original, &ev.eventTexts); err != nil {
				return nil, err
			}
		}
	}
	a.Body = nil
	ev.act = a
	ev.EncryptedTexts = nil
	return ev, nil
}

func isPlausibleTime(t time.Time) bool { return t.Year() >= 1990 && t.Year() < 2200 }

// clockSlack is how far the clocks of two sites, or of a browser and its node, may differ.
const clockSlack = 5 * time.Minute

const minuteLayout = "2006-01-02 15:04"

// parseDueTime parses a time, or a date, which lasts until the end of that day.
func parseDueTime(text string, zone *time.Location) (plan.Due, bool) {
	for _, layout := range []string{time.DateOnly, minuteLayout, time.RFC3339} {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil && isPlausibleTime(t) {
			return plan.Due{At: t.In(zone), WholeDay: layout == time.DateOnly}, true
		}
	}
	return plan.Due{}, false
}
