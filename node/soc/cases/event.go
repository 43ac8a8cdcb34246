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

// Topics of the log. The key of an event is the number of its case.
const (
	topicShared = "case"                // held from the case's site up
	topicDown   = acts.Down + "case"    // what a warning or period says to all below
	topicLocal  = acts.Local + "case"   // drafts, and whom this site has told
	topicFile   = acts.Local + "file"   // key: see fileKey
	topicNumber = acts.Local + "number" // see numberClaim
	planSuffix  = ".plan"               // behind the topic of an opening; key: the plan's digest
)

func isEventTopic(topic string) bool { return oneOf(topic, topicShared, topicDown, topicLocal) }

// head is what a case was opened with.
type head struct {
	Kind       Kind              `json:"kind"`
	Site       identity.Site     `json:"site"`
	Plan       string            `json:"plan"` // digest
	Opened     time.Time         `json:"opened"`
	Title      string            `json:"title"`
	Unit       Unit              `json:"unit,omitzero"`
	Address    string            `json:"address,omitempty"`
	Asset      Asset             `json:"asset,omitzero"`
	Source     string            `json:"source,omitempty"`
	Facts      map[string]string `json:"facts,omitempty"`
	Severity   int               `json:"severity,omitempty"`
	Colour     string            `json:"colour,omitempty"`
	Targets    []identity.Site   `json:"targets,omitempty"`
	Indicators string            `json:"indicators,omitempty"`
	Mode       string            `json:"mode,omitempty"`
	From       time.Time         `json:"from,omitzero"`
	Until      time.Time         `json:"until,omitzero"`
	Tasks      []string          `json:"tasks,omitempty"`
	Register   string            `json:"register,omitempty"`
	Drill      bool              `json:"drill,omitempty"`
}

// texts is what people have typed into an event.
type texts struct {
	Text      string            `json:"text,omitempty"`
	Stated    string            `json:"stated,omitempty"`
	Informant string            `json:"informant,omitempty"`
	Attrs     map[string]string `json:"said,omitempty"`
	Fields    map[string]string `json:"fields,omitempty"`
	People    []Recipient       `json:"people,omitempty"` // with Reach. Like the informant, they do not leave the site
}

// event is the body of an act. The names in JSON are a file format.
type event struct {
	What  string        `json:"what"`
	At    time.Time     `json:"at"`
	Order uint32        `json:"turn"`            // how many events its site knew: the order within one moment
	Error time.Duration `json:"error,omitempty"` // of its site's clock
	By    string        `json:"by,omitempty"`
	To    []string      `json:"to,omitempty"`
	Who   Person        `json:"who,omitzero"`
	Unit  string        `json:"unit,omitempty"` // whose user entered it
	texts
	Unmasked      []byte       `json:"unmasked,omitempty"` // the texts as they were typed, sealed with the key of its site
	Head          *head        `json:"head,omitempty"`
	Hop           *Hop         `json:"hop,omitempty"`
	File          *File        `json:"file,omitempty"`
	Units         []Unit       `json:"units,omitempty"`  // to which a site has delivered
	Merged        []string     `json:"merged,omitempty"` // fields of a draft
	Signature     *Signature   `json:"signature,omitempty"`
	Basis         basis        `json:"basis,omitzero"`
	SiteSignature []byte       `json:"voucher,omitempty"` // its site's signature, of a receipt
	Reach         *reachReport `json:"reach,omitempty"`   // of a ticket's receipt
	JobKey        string       `json:"chore,omitempty"`   // that it has done
	Deliver       bool         `json:"deliver,omitempty"` // its site passes it on to the units that it names
	Seal          *seal        `json:"seal,omitempty"`    // of a closing

	act       acts.Act     // without its body
	usage     storageUsage // of what a unit of this site has entered
	corrected bool
}

func (e *event) id() string            { return e.act.ID }
func (e *event) origin() identity.Site { return e.act.Origin }

// time is zero for an event that has not happened.
func (e *event) time() time.Time {
	if e == nil {
		return time.Time{}
	}
	return e.At
}

// hasForm tells an event that was sent with a form.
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
	if by := a.At.Compare(b.At); by != 0 {
		return by
	}
	return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.id(), b.id()))
}

func unmaskedContext(number string) []byte { return []byte("fengsui case v1 " + number) }

// encode masks what leaves the site. This site's own people go on reading what they typed.
func (e *Engine) encode(ev event) ([]byte, error) {
	if masked := e.maskTexts(ev.texts); ev.act.Case.Topic != topicLocal && !reflect.DeepEqual(masked, ev.texts) {
		typed, err := json.Marshal(ev.texts)
		if err != nil {
			return nil, err
		}
		ev.texts, ev.Unmasked = masked, e.Log.Sealer.Seal(nil, typed, unmaskedContext(ev.act.Case.Key))
	}
	body, err := json.Marshal(ev)
	if len(body) > wire.ActBodyBytesMax {
		return nil, invalidf("an entry holds %d KiB with its form: shorten it, and add the rest as a file", wire.ActBodyBytesMax>>10)
	}
	return body, err
}

func (e *Engine) maskTexts(t texts) texts {
	out := texts{Text: e.Mask(t.Text), Stated: e.Mask(t.Stated), Attrs: maps.Clone(t.Attrs), Fields: maps.Clone(t.Fields)}
	for key, v := range t.Attrs {
		if !oneOf(key, "event", "task", "needs", "digest", "sm3", "replaces") { // digits in these may look like a telephone number
			out.Attrs[key] = e.Mask(v)
		}
	}
	for name, v := range t.Fields {
		out.Fields[name] = e.Mask(v)
	}
	return out
}

func (e *Engine) decode(a acts.Act) (*event, error) {
	ev := &event{}
	if err := json.Unmarshal(a.Body, ev); err != nil {
		return nil, err
	}
	if !isPlausibleTime(ev.At) || ev.At.After(a.At.Add(2*clockSlack)) {
		return nil, errors.New("it cannot have happened then")
	}
	if a.Origin != e.Log.Site {
		if _, err := json.Marshal(ev); err != nil { // there are times that can be read but not written, and one would spoil every list
			return nil, err
		}
	} else if ev.Unit != "" {
		if ev.usage.events = int64(len(a.Body)); ev.File != nil && ev.File.Here {
			ev.usage.files = ev.File.Bytes
		}
	}
	if a.Origin == e.Log.Site && ev.Unmasked != nil {
		if typed, err := e.Log.Sealer.Open(nil, ev.Unmasked, unmaskedContext(a.Case.Key)); err == nil { // else the site has lost that key
			if err := json.Unmarshal(typed, &ev.texts); err != nil {
				return nil, err
			}
		}
	}
	a.Body = nil
	ev.act, ev.Unmasked = a, nil
	return ev, nil
}

func isPlausibleTime(t time.Time) bool { return t.Year() >= 1990 && t.Year() < 2200 }

// clockSlack is how far the clocks of two sites, or of a browser and its node, may differ.
const clockSlack = 5 * time.Minute

const minuteLayout = "2006-01-02 15:04"

// parseDueTime reads a day, which counts to its end, or a time.
func parseDueTime(text string, zone *time.Location) (plan.Due, bool) {
	for _, layout := range []string{time.DateOnly, minuteLayout, time.RFC3339} {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil && isPlausibleTime(t) {
			return plan.Due{At: t.In(zone), Dated: layout == time.DateOnly}, true
		}
	}
	return plan.Due{}, false
}
